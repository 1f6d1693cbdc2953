//! What happens in servers and clients, and how the story tells it.

mod client;
mod server;

use std::fmt::Display;

use super::api::Event;
use crate::explain::{Explain, Rule, explain_by};
pub(crate) use crate::kit::list;

pub(crate) use client::ClientFact;
pub(crate) use server::ServerFact;

const REVISIONS: Rule = Rule {
    text: "the store has one revision, and each request that changes a key raises it by 1",
    source: "etcd, Data model",
};
const COMPACTION: Rule = Rule {
    text: "a compaction discards the versions that were replaced or deleted before a revision",
    source: "etcd, Data model",
};
const CONSENSUS: Rule = Rule {
    text: "a write is complete once it is committed through consensus; after a timeout, its outcome is unknown",
    source: "etcd, API guarantees",
};
const SERIALIZABLE: Rule = Rule {
    text: "a serializable read is served by one server, and may return stale data",
    source: "etcd, API guarantees",
};
const LEASES: Rule = Rule {
    text: "a lease expires if the cluster gets no keep-alive within its time to live, and its keys are deleted with it",
    source: "etcd, Lease API",
};
const WATCHES: Rule = Rule {
    text: "a watch delivers events in the order of their revisions, each once, and never splits a revision",
    source: "etcd, API guarantees",
};
const MEMBERS: Rule = Rule {
    text: "a server serves clients only while it is a member, and only once it has caught up after its start",
    source: "etcd, EtcdServer",
};
const LOCKS: Rule = Rule {
    text: "the key with the lowest create revision holds the lock, and each waiter watches the key before its own",
    source: "etcd, concurrency.Mutex",
};

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Fact {
    Server(ServerFact),
    Client(Box<ClientFact>),
}

/// A request as a sentence quotes it. A long one is cut short; the inspector shows all of it.
pub(super) fn brief(request: &impl Display) -> String {
    const MAX_CHARS: usize = 72;
    let text = request.to_string();
    let Some((end, _)) = text.char_indices().nth(MAX_CHARS) else {
        return text;
    };
    let end = text[..end]
        .rfind(" (")
        .or(text[..end].rfind(" --"))
        .unwrap_or(end);
    format!("{} …", &text[..end])
}

/// `PUT a (revision 2) and DELETE b (revision 3)`.
pub(super) fn list_events(events: &[Event]) -> String {
    list(events.iter().map(|event| {
        let kind = if event.is_delete() { "DELETE" } else { "PUT" };
        format!("{kind} {} (revision {})", event.kv.key, event.revision())
    }))
}

impl Fact {
    fn told(&self) -> &dyn Explain {
        match self {
            Self::Server(fact) => fact,
            Self::Client(fact) => &**fact,
        }
    }
}

explain_by!(Fact, told);

/// `the lock printer`, `the leadership of primary`.
pub(super) fn prize(name: &dyn std::fmt::Display, is_election: bool) -> String {
    format!(
        "the {} {name}",
        if is_election { "leadership of" } else { "lock" }
    )
}
