//! What happens in a client.

use std::sync::Arc;

use super::{
    COMPACTION, CONSENSUS, LEASES, LOCKS, SERIALIZABLE, WATCHES, brief, list_events, prize,
};
use crate::etcd::api::{Bytes, Error, Event, KeyRange, LeaseId, Request, Revision};
use crate::etcd::client::{Answer, Failure, Loss};
use crate::etcd::language::Operation;
use crate::etcd::rules::{
    CANCEL_COMPACTED_WATCHES, FENCE_CHECKS_REVISION, NEVER_RETRY_WRITES, READS_ASK_MAJORITY,
    RESUME_FROM_NEXT_REVISION, WAITER_CHECKS_OWN_KEY,
};
use crate::explain::{Explain, Rule, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::ServerId;
use crate::sentence::verb;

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
        number: u64,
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
    WatchFailed {
        keys: KeyRange,
        error: Error,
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
                ..
            } => success(operation, answer),
            Self::Answered {
                operation,
                result: Err(failure),
                ..
            } => format!("gets {} for `{}`", failure.name(), brief(operation)),
            Self::Received { events } => format!("receives {}", list_events(events)),
            Self::Resumed { keys, from: 0 } => {
                format!("resumes its watch on {keys} from the server's present")
            }
            Self::Resumed { keys, from } => {
                format!("resumes its watch on {keys} from revision {from}")
            }
            Self::WatchCompacted { keys, .. } | Self::WatchFailed { keys, .. } => {
                format!("loses its watch on {keys}")
            }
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
            } => format!("{server} could not complete its request"),
            Self::Left {
                server,
                loss: Loss::Learner,
                ..
            } => format!("{server} is a learner"),
            Self::Left {
                server,
                loss: Loss::Slow,
                ..
            } => format!("another server has confirmed a renewal sooner than {server}"),
            Self::WatchFailed { error, .. } => error.explain().into(),
            Self::Retried {
                error: Error::Learner,
                ..
            } => "a learner has refused the request, so it has not happened".into(),
            Self::Sent { motive, .. } => (*motive)?.into(),
            Self::Retried { request, .. } if request.is_write() => {
                "it assumes that the write has failed".into()
            }
            Self::Retried { .. } => "the request is safe to repeat".into(),
            Self::Answered {
                operation: Operation::Request(request),
                result: Err(Failure::Etcd(error)),
                ..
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
                format!("it last saw no key older than its own, from revision {revision}")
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
            Self::Answered {
                operation, result, ..
            } => match (operation, result) {
                (_, Ok(Answer::Holds(_)))
                | (Operation::Unlock { .. } | Operation::Resign { .. }, Ok(_)) => LOCKS,
                (Operation::Fenced { .. }, _) => FENCE_CHECKS_REVISION.rule(),
                (_, Err(Failure::Unrenewed)) => LEASES,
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
            Self::Received { .. } | Self::WatchFailed { .. } => WATCHES,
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

    fn gist(&self) -> Gist {
        match self {
            Self::Connected { server } | Self::Left { server, .. } => {
                FactKind::Connection.gist().peer(*server)
            }
            Self::Sent {
                server, request, ..
            } => FactKind::Request.gist().peer(*server).key(request.key()),
            Self::Retried { request, .. } => FactKind::Retry.gist().key(request.key()),
            Self::Answered {
                number, operation, ..
            } => FactKind::Answer
                .gist()
                .operation(*number)
                .key(operation.key().map(|(key, _)| key)),
            Self::Received { events } => FactKind::Notification
                .gist()
                .key(events.first().map(|event| &event.kv.key)),
            Self::Resumed { keys, .. } => FactKind::Recovery.gist().key(Some(&keys.key)),
            Self::WatchCompacted { keys, .. } | Self::WatchFailed { keys, .. } => {
                FactKind::Refusal.gist().key(Some(&keys.key))
            }
            Self::Queued { name, .. } => FactKind::Wait.gist().key(Some(name)),
            Self::LockLost { name, .. } | Self::Observed { name, .. } => {
                FactKind::Status.gist().key(Some(name))
            }
            Self::Closed { .. } | Self::LeaseLost { .. } => FactKind::Status.gist(),
        }
    }
}
