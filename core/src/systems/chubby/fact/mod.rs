//! What happens in servers and clients, and how the story tells it.

mod client;
mod master;

use crate::explain::{Explain, Rule, explain_by};
pub(super) use crate::kit::list;
use crate::paxos;

pub(crate) use client::ClientFact;
pub(crate) use master::MasterFact;

const LEASES: Rule = Rule {
    text: "the master does not end a session before its lease has ended, and each reply to a KeepAlive extends the lease",
    source: "Chubby §2.8",
};
const CACHES: Rule = Rule {
    text: "a client reads from its cache until the master invalidates the copy or the client's lease ends",
    source: "Chubby §2.7",
};
const EVENTS: Rule = Rule {
    text: "an event is delivered after its action, so a read that follows it sees the new data",
    source: "Chubby §2.5",
};

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Fact {
    Paxos(paxos::Fact),
    Master(Box<MasterFact>),
    Client(Box<ClientFact>),
}

impl From<paxos::Fact> for Fact {
    fn from(fact: paxos::Fact) -> Self {
        Self::Paxos(fact)
    }
}

/// A span in whole milliseconds.
fn millis(span: crate::time::Duration) -> String {
    format!("{} ms", span.as_millis())
}

impl Fact {
    fn told(&self) -> &dyn Explain {
        match self {
            Self::Paxos(fact) => fact,
            Self::Master(fact) => &**fact,
            Self::Client(fact) => &**fact,
        }
    }
}

explain_by!(Fact, told);
