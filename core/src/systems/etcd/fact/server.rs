//! What happens in a server.

use std::sync::Arc;

use super::{
    COMPACTION, CONSENSUS, LEASES, MEMBERS, REVISIONS, SERIALIZABLE, WATCHES, brief, list,
};
use crate::etcd::api::{Bytes, Error, LeaseId, Request, Revision};
use crate::etcd::rules::{
    NEW_LEADER_EXTENDS_LEASES, ONLY_LEADER_EXPIRES_LEASES, READS_ASK_MAJORITY,
};
use crate::etcd::state::CallId;
use crate::explain::{Explain, Rule, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::{ClientId, ServerId};
use crate::time::Duration;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum ServerFact {
    Forwarded {
        leader: ServerId,
        request: Arc<Request>,
    },
    /// A request that changes a key has a revision.
    Applied {
        call: Option<CallId>,
        request: Arc<Request>,
        outcome: Result<Option<Revision>, Error>,
        comparison_failed: bool,
        /// The key of the comparison that has failed, if that key does not exist.
        missing: Option<Bytes>,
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
        call: CallId,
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
    HoldsBack,
    ShutDown,
    Stalled,
}

impl Explain for ServerFact {
    fn what(&self) -> String {
        match self {
            Self::HoldsBack => "does not answer from its own store yet".into(),
            Self::ShutDown => "shuts down its service for clients".into(),
            Self::Stalled => "closes the connections of its clients".into(),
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
                call: CallId { client, .. },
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

    fn plural(&self) -> Option<String> {
        Some(match self {
            Self::Applied {
                request,
                outcome: Ok(Some(revision)),
                ..
            } => format!("apply `{}` as revision {revision}", brief(request)),
            Self::Applied {
                request,
                outcome: Ok(None),
                ..
            } => format!("apply `{}` without a new revision", brief(request)),
            Self::Compacted { revision } => {
                format!("discard the history before revision {revision}")
            }
            _ => return None,
        })
    }

    fn why(&self) -> Option<String> {
        Some(match self {
            Self::Forwarded { .. } => "only the leader appends to the log".into(),
            Self::HoldsBack => "it has not caught up with a leader since it started".into(),
            Self::ShutDown => "it was removed from the cluster".into(),
            Self::Stalled => {
                "it has been unable to get or store entries for ten election timeouts".into()
            }
            Self::Applied {
                missing: Some(key),
                outcome: Ok(_),
                ..
            } => format!(
                "the key {key} does not exist, so a comparison fails and the second branch runs"
            ),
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
            } if request.is_write() => "it has not seen this call committed".into(),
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
            Self::EventsSent { .. } | Self::Stalled => WATCHES,
            Self::HoldsBack | Self::ShutDown => MEMBERS,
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

    fn gist(&self) -> Gist {
        let of = |kind: FactKind, call: &CallId| kind.gist().call(call.key()).peer(call.client);
        match self {
            Self::Applied {
                call: Some(call),
                request,
                outcome: Err(_),
                ..
            }
            | Self::Applied {
                call: Some(call),
                request,
                outcome: Ok(None),
                comparison_failed: true,
                ..
            } => of(FactKind::Refusal, call).key(request.key()),
            Self::Applied {
                call: Some(call),
                request,
                ..
            } => of(FactKind::Effect, call).key(request.key()),
            Self::Applied { request, .. } if matches!(**request, Request::Put(_)) => {
                FactKind::Effect.gist().key(request.key())
            }
            Self::TimedOut { call, .. } => of(FactKind::Timeout, call),
            Self::LeaseEnded { keys, .. } => FactKind::Effect.gist().key(keys.first()),
            Self::Compacted { .. } => FactKind::Effect.gist(),
            Self::LeaseExpired { .. } => FactKind::Expiry.gist(),
            Self::LeasesExtended { .. } => FactKind::Recovery.gist(),
            Self::HoldsBack => FactKind::Wait.gist(),
            Self::ReadsAlone { client, .. } => FactKind::Reply.gist().peer(*client),
            Self::EventsSent { client, .. } => FactKind::Other.gist().peer(*client),
            Self::Forwarded { .. } | Self::Applied { .. } => FactKind::Routine.gist(),
            Self::LeaseRenewed { .. } | Self::ShutDown | Self::Stalled => FactKind::Other.gist(),
        }
    }
}
