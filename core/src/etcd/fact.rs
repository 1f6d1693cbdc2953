//! What happens in servers and clients, and how the story tells it.

use std::fmt::Display;
use std::sync::Arc;

use super::api::{Bytes, Error, Event, KeyRange, LeaseId, Request, Revision};
use super::client::{Answer, Failure, Loss};
use super::language::Operation;
use super::rules::{
    CANCEL_COMPACTED_WATCHES, FENCE_CHECKS_REVISION, NEVER_RETRY_WRITES, NEW_LEADER_EXTENDS_LEASES,
    ONLY_LEADER_EXPIRES_LEASES, READS_ASK_MAJORITY, RESUME_FROM_NEXT_REVISION,
    WAITER_CHECKS_OWN_KEY,
};
use crate::explain::{Explain, Rule, Weight};
use crate::ids::{ClientId, ServerId};
use crate::sentence::verb;
use crate::time::Duration;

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
const LOCKS: Rule = Rule {
    text: "the key with the lowest create revision holds the lock, and each waiter watches the key before its own",
    source: "etcd, concurrency.Mutex",
};

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Fact {
    Server(ServerFact),
    Client(Box<ClientFact>),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum ServerFact {
    Forwarded {
        leader: ServerId,
        request: Arc<Request>,
    },
    /// A request that changes a key has a revision.
    Applied {
        request: Arc<Request>,
        outcome: Result<Option<Revision>, Error>,
        comparison_failed: bool,
    },
    Compacted {
        revision: Revision,
    },
    ReadsAlone {
        client: ClientId,
        revision: Revision,
        serializable: bool,
    },
    /// `sent` says whether a leader was given the request.
    TimedOut {
        client: ClientId,
        request: Arc<Request>,
        after: Duration,
        sent: bool,
    },
    LeaseRenewed {
        lease: LeaseId,
        ttl: i64,
        confirms: bool,
    },
    LeasesExtended {
        leases: usize,
        extra: Duration,
    },
    LeaseExpired {
        lease: LeaseId,
        ttl: i64,
        leads: bool,
    },
    LeaseEnded {
        lease: LeaseId,
        keys: Vec<Bytes>,
        revision: Revision,
    },
    EventsSent {
        client: ClientId,
        revisions: (Revision, Revision),
    },
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum ClientFact {
    Connected {
        server: ServerId,
    },
    Left {
        server: ServerId,
        loss: Loss,
        was_up: bool,
    },
    Closed {
        leases: usize,
    },
    Sent {
        server: ServerId,
        request: Arc<Request>,
        /// Why the library sends a request that the application has not asked for.
        motive: Option<&'static str>,
    },
    Retried {
        request: Arc<Request>,
        error: Error,
    },
    Answered {
        operation: Operation,
        result: Result<Answer, Failure>,
    },
    Received {
        events: Vec<Event>,
    },
    /// `from` is 0 if the watch resumes from the server's present.
    Resumed {
        keys: KeyRange,
        from: Revision,
    },
    WatchCompacted {
        keys: KeyRange,
        next: Revision,
        compacted: Revision,
    },
    /// `told` says whether the cluster has reported the end of the lease.
    LeaseLost {
        lease: LeaseId,
        told: bool,
    },
    Queued {
        name: Bytes,
        behind: Bytes,
        is_election: bool,
    },
    LockLost {
        name: Bytes,
        is_election: bool,
    },
    Observed {
        name: Bytes,
        leader: Option<Bytes>,
    },
}

/// `a`, `a and b`, `a, b and c`, `a, b, c and 4 more`.
pub(crate) fn list<T: Display>(items: impl ExactSizeIterator<Item = T>) -> String {
    const SHOWN: usize = 3;
    let more = items.len().saturating_sub(SHOWN);
    let mut words: Vec<_> = items.take(SHOWN).map(|it| it.to_string()).collect();
    words.extend((more > 0).then(|| format!("{more} more")));
    match words.split_last() {
        Some((last, rest @ [_, ..])) => format!("{} and {last}", rest.join(", ")),
        _ => words.concat(),
    }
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

impl Explain for ServerFact {
    fn what(&self) -> String {
        match self {
            Self::Forwarded { leader, request } => {
                format!("forwards `{}` to {leader}", brief(request))
            }
            Self::Applied {
                request, outcome, ..
            } => match outcome {
                Ok(Some(revision)) => {
                    format!("applies `{}` as revision {revision}", brief(request))
                }
                Ok(None) => format!("applies `{}` without a new revision", brief(request)),
                Err(error) => format!("rejects `{}` with {}", brief(request), error.name()),
            },
            Self::Compacted { revision } => {
                format!("discards the history before revision {revision}")
            }
            Self::ReadsAlone {
                client, revision, ..
            } => {
                format!("answers {client} from its own store, at revision {revision}")
            }
            Self::TimedOut {
                client,
                request,
                after,
                ..
            } => {
                format!("gives up on {client}'s `{}` after {after}", brief(request))
            }
            Self::LeaseRenewed {
                lease,
                ttl,
                confirms: true,
            } => {
                format!(
                    "renews lease {lease} for {ttl} s, and checks with a read that it still leads"
                )
            }
            Self::LeaseRenewed { lease, ttl, .. } => format!("renews lease {lease} for {ttl} s"),
            Self::LeasesExtended { leases: 1, extra } => {
                format!("restarts the lease at its full time, plus {extra}")
            }
            Self::LeasesExtended { leases, extra } => {
                format!("restarts all {leases} leases at their full time, plus {extra}")
            }
            Self::LeaseExpired { lease, .. } => format!("proposes to revoke lease {lease}"),
            Self::LeaseEnded { lease, keys, .. } if keys.is_empty() => {
                format!("removes lease {lease}, which has no keys")
            }
            Self::LeaseEnded {
                lease,
                keys,
                revision,
            } => {
                format!(
                    "deletes {} with lease {lease}, as revision {revision}",
                    list(keys.iter())
                )
            }
            Self::EventsSent {
                client,
                revisions: (first, last),
            } if first == last => {
                format!("sends {client} the events of revision {first}")
            }
            Self::EventsSent {
                client,
                revisions: (first, last),
            } => {
                format!("sends {client} the events of revisions {first} to {last}")
            }
        }
    }

    fn why(&self) -> Option<String> {
        Some(match self {
            Self::Forwarded { .. } => "only the leader appends to the log".into(),
            Self::Applied {
                comparison_failed: true,
                ..
            } => "a comparison fails, so the second branch runs".into(),
            Self::Applied {
                outcome: Ok(None), ..
            } => "the request changes no key".into(),
            Self::Applied {
                outcome: Err(error),
                ..
            } => error.explain().into(),
            Self::ReadsAlone {
                serializable: true, ..
            } => "this read does not need the leader".into(),
            Self::ReadsAlone { .. } => {
                "it believes that it leads, and does not ask a majority".into()
            }
            Self::TimedOut {
                request,
                sent: true,
                ..
            } if request.is_write() => "it has not seen the write committed".into(),
            Self::TimedOut { request, .. } if request.is_write() => {
                "no leader took the write".into()
            }
            Self::TimedOut { .. } => "it got no answer from a leader with a majority".into(),
            Self::LeasesExtended { .. } => {
                "renewals are not in the log, so a new leader cannot know the last one".into()
            }
            Self::LeaseExpired {
                ttl, leads: true, ..
            } => format!("it has seen no renewal for {ttl} s"),
            Self::LeaseExpired { .. } => {
                "it still times leases, although it no longer leads".into()
            }
            Self::LeaseEnded { .. } => "the revocation of the lease is committed".into(),
            _ => return None,
        })
    }

    fn rule(&self) -> Option<Rule> {
        Some(match self {
            Self::Forwarded { .. } => CONSENSUS,
            Self::TimedOut { request, .. } if request.is_write() => CONSENSUS,
            Self::Applied { .. } => REVISIONS,
            Self::Compacted { .. } => COMPACTION,
            Self::ReadsAlone {
                serializable: true, ..
            } => SERIALIZABLE,
            Self::ReadsAlone { .. } | Self::TimedOut { .. } => READS_ASK_MAJORITY.rule(),
            Self::LeasesExtended { .. } => NEW_LEADER_EXTENDS_LEASES.rule(),
            Self::LeaseExpired { leads: false, .. } => ONLY_LEADER_EXPIRES_LEASES.rule(),
            Self::LeaseRenewed { .. } | Self::LeaseExpired { .. } | Self::LeaseEnded { .. } => {
                LEASES
            }
            Self::EventsSent { .. } => WATCHES,
        })
    }

    fn weight(&self) -> Weight {
        match self {
            Self::LeaseEnded { keys, .. } if keys.is_empty() => Weight::Step,
            Self::Forwarded { .. }
            | Self::Applied { .. }
            | Self::ReadsAlone { .. }
            | Self::LeaseRenewed { .. }
            | Self::EventsSent { .. } => Weight::Step,
            _ => Weight::Turn,
        }
    }
}

/// `the lock printer`, `the leadership of primary`.
pub(super) fn prize(name: &Bytes, is_election: bool) -> String {
    format!(
        "the {} {name}",
        if is_election { "leadership of" } else { "lock" }
    )
}

fn success(operation: &Operation, answer: &Answer) -> String {
    match (operation, answer) {
        (Operation::Watch(watch), Answer::Watching(from)) => {
            format!("watches {} from revision {from}", watch.range())
        }
        (Operation::Lock { name, .. }, Answer::Holds(_)) => format!("holds the lock {name}"),
        (Operation::Elect { name, .. }, Answer::Holds(_)) => format!("wins the election {name}"),
        (Operation::Unlock { name }, _) => format!("releases the lock {name}"),
        (Operation::Resign { name }, _) => format!("resigns from the election {name}"),
        (Operation::Observe { name }, _) => format!("observes the election {name}"),
        (Operation::KeepAlive(lease), _) => format!("keeps lease {lease} alive from now on"),
        (Operation::StopKeepAlive(lease), _) => format!("stops renewing lease {lease}"),
        (Operation::CancelWatch(Some(keys)), _) => format!("stops watching {keys}"),
        (Operation::CancelWatch(None), _) => "cancels its watches".into(),
        _ => format!("completes `{}`: {answer}", brief(operation)),
    }
}

impl Explain for ClientFact {
    fn what(&self) -> String {
        match self {
            Self::Connected { server } => format!("connects to {server}"),
            Self::Left {
                server,
                was_up: false,
                ..
            } => format!("cannot connect to {server}"),
            Self::Left {
                server,
                loss: Loss::Broken,
                ..
            } => format!("loses its connection to {server}"),
            Self::Left { server, .. } => format!("leaves {server}"),
            Self::Closed { leases: 0 } => "closes its connection".into(),
            Self::Closed { leases } => {
                format!(
                    "closes its connection and lets its {} expire",
                    verb(*leases, "lease", "leases")
                )
            }
            Self::Sent {
                server, request, ..
            } => format!("sends `{}` to {server}", brief(request)),
            Self::Retried { request, error } => {
                format!("retries `{}` after {}", brief(request), error.name())
            }
            Self::Answered {
                operation,
                result: Ok(answer),
            } => success(operation, answer),
            Self::Answered {
                operation,
                result: Err(failure),
            } => format!("gets {} for `{}`", failure.name(), brief(operation)),
            Self::Received { events } => format!("receives {}", list_events(events)),
            Self::Resumed { keys, from: 0 } => {
                format!("resumes its watch on {keys} from the server's present")
            }
            Self::Resumed { keys, from } => {
                format!("resumes its watch on {keys} from revision {from}")
            }
            Self::WatchCompacted { keys, .. } => format!("loses its watch on {keys}"),
            Self::LeaseLost { lease, told: true } => format!("learns that lease {lease} has ended"),
            Self::LeaseLost { lease, .. } => format!("gives up lease {lease}"),
            Self::Queued {
                name, is_election, ..
            } => format!("waits for {}", prize(name, *is_election)),
            Self::LockLost { name, is_election } => {
                format!("no longer counts on {}", prize(name, *is_election))
            }
            Self::Observed {
                name,
                leader: Some(value),
            } => format!("sees that {value} leads the election {name}"),
            Self::Observed { name, .. } => format!("sees that the election {name} has no leader"),
        }
    }

    fn why(&self) -> Option<String> {
        Some(match self {
            Self::Left {
                server,
                loss: Loss::Silent,
                ..
            } => format!("{server} does not answer"),
            Self::Left {
                server,
                loss: Loss::Unavailable,
                ..
            } => format!("{server} cannot reach a leader in time"),
            Self::Sent { motive, .. } => (*motive)?.into(),
            Self::Retried { request, .. } if request.is_write() => {
                "it assumes that the write has failed".into()
            }
            Self::Retried { .. } => "the request is safe to repeat".into(),
            Self::Answered {
                operation: Operation::Request(request),
                result: Err(Failure::Etcd(error)),
            } if error.is_unavailable() && !request.is_write() => {
                "none of its attempts got an answer from the cluster".into()
            }
            Self::Answered {
                result: Err(failure),
                ..
            } => failure.explain().into(),
            Self::Answered {
                result: Ok(Answer::Holds(revision)),
                ..
            } => {
                format!("its key, from revision {revision}, was the oldest when it last looked")
            }
            Self::Resumed { from: 1.., .. } => "it needs nothing before that revision".into(),
            Self::WatchCompacted {
                next, compacted, ..
            } => {
                format!(
                    "the watch needs revision {next}, but the history before revision {compacted} is compacted"
                )
            }
            Self::LeaseLost { told: false, .. } => {
                "no renewal was confirmed within the time to live".into()
            }
            Self::Queued { behind, .. } => format!("the key {behind} is older than its own"),
            Self::LockLost { .. } => {
                "its key may be gone, and another client may have taken over".into()
            }
            _ => return None,
        })
    }

    fn rule(&self) -> Option<Rule> {
        Some(match self {
            Self::Retried { .. } => NEVER_RETRY_WRITES.rule(),
            Self::Answered { operation, result } => match (operation, result) {
                (_, Ok(Answer::Holds(_)))
                | (Operation::Unlock { .. } | Operation::Resign { .. }, Ok(_)) => LOCKS,
                (Operation::Fenced { .. }, _) => FENCE_CHECKS_REVISION.rule(),
                (_, Err(Failure::SessionExpired)) => WAITER_CHECKS_OWN_KEY.rule(),
                (_, Err(Failure::Etcd(Error::Compacted))) => COMPACTION,
                (Operation::Watch(_), _) => WATCHES,
                (Operation::KeepAlive(_) | Operation::StopKeepAlive(_), _) => LEASES,
                (Operation::Request(request), _) if request.is_write() => CONSENSUS,
                (Operation::Request(request), _) if request.is_serializable() => SERIALIZABLE,
                (Operation::Request(Request::Range(_) | Request::Txn(_)), _) => {
                    READS_ASK_MAJORITY.rule()
                }
                _ => return None,
            },
            Self::Received { .. } => WATCHES,
            Self::Resumed { .. } => RESUME_FROM_NEXT_REVISION.rule(),
            Self::WatchCompacted { .. } => CANCEL_COMPACTED_WATCHES.rule(),
            Self::LeaseLost { .. } | Self::LockLost { .. } => LEASES,
            Self::Queued { .. } | Self::Observed { .. } => LOCKS,
            Self::Connected { .. }
            | Self::Left { .. }
            | Self::Closed { .. }
            | Self::Sent { .. } => return None,
        })
    }

    fn weight(&self) -> Weight {
        match self {
            Self::Sent { request, .. } if matches!(**request, Request::LeaseKeepAlive(_)) => {
                Weight::Quiet
            }
            Self::Sent { .. } | Self::Left { was_up: false, .. } => Weight::Step,
            _ => Weight::Turn,
        }
    }
}
