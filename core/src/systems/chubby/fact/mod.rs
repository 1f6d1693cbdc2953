//! What happens in servers and clients, and how the story tells it.

mod client;
mod master;

use std::fmt::Display;

use crate::explain::{Explain, Rule, Weight};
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

/// `a`, `a and b`, `a, b and c`, `a, b, c and 4 more`.
pub(super) fn list<T: Display>(items: impl ExactSizeIterator<Item = T>) -> String {
    const SHOWN: usize = 3;
    let more = items.len().saturating_sub(SHOWN);
    let mut words: Vec<_> = items.take(SHOWN).map(|it| it.to_string()).collect();
    words.extend((more > 0).then(|| format!("{more} more")));
    match words.split_last() {
        Some((last, rest @ [_, ..])) => format!("{} and {last}", rest.join(", ")),
        _ => words.concat(),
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

impl Explain for Fact {
    fn what(&self) -> String {
        self.told().what()
    }

    fn why(&self) -> Option<String> {
        self.told().why()
    }

    fn rule(&self) -> Option<Rule> {
        self.told().rule()
    }

    fn weight(&self) -> Weight {
        self.told().weight()
    }
}
