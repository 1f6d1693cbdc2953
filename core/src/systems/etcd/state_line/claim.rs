//! What the state line claims of etcd, and the one place where that is worded. `tests/native/claims` checks each kind.

use crate::etcd::fact::{list, prize};
use crate::ids::{ClientId, ServerId};
use crate::sentence::{Part, verb, words};
use crate::sim::health::Health;
use crate::time::Duration;
use crate::view::claim::Hitch;

pub use super::claims_of;

/// One sentence. Keys, leases and operations are written as in the language.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Claim {
    /// The committed revision, with its number of keys and of leases.
    Store {
        revision: i64,
        keys: usize,
        leases: usize,
    },
    /// The history before this revision is gone.
    Compacted(i64),
    /// No running server has applied this revision.
    Unapplied(i64),
    /// The only watch, with its keys and the revision of its last event.
    Watch {
        client: ClientId,
        keys: String,
        last: Option<i64>,
    },
    /// The clients have so many watches.
    Watches(Vec<ClientId>, usize),
    /// A watch on these keys has ended, for the reason that the server gave.
    LostWatch {
        client: ClientId,
        keys: String,
        reason: String,
    },
    /// The servers are no members any more.
    Removed(Vec<ServerId>),
    /// An operation has ended with this error, which may state a limit.
    Failed {
        client: ClientId,
        operation: String,
        error: &'static str,
        limit: Option<&'static str>,
    },
    /// A read that may be old has had this answer.
    Read {
        client: ClientId,
        operation: String,
        answer: String,
    },
    /// A transaction has compared this key, which does not exist.
    MissingKey(ClientId, String),
    /// The flag says whether the paused client has leases.
    Paused { client: ClientId, has_leases: bool },
    /// The client has no connection, and tries this server.
    Connecting {
        client: ClientId,
        server: ServerId,
        obstacle: Option<Obstacle>,
    },
    /// The client waits for this server's answer to an operation.
    Waiting {
        client: ClientId,
        server: ServerId,
        operation: String,
        obstacle: Option<Obstacle>,
    },
    /// The client's server has its own revision, not the latest. The flag says whether the client has watches.
    Lags {
        client: ClientId,
        server: ServerId,
        own: i64,
        latest: i64,
        has_watches: bool,
    },
    /// Only a leader expires leases, and there is none.
    LeasesWait,
    /// The leader's clock is too fast, by this much.
    FastClock(ServerId, String),
    /// A lease of this length is too short for this round trip.
    SlowClient {
        client: ClientId,
        ttl: Duration,
        round_trip: Duration,
    },
    /// The leader has proposed to revoke a lease with these keys.
    Revoking {
        leader: ServerId,
        lease: String,
        keys: Vec<String>,
    },
    /// The leader's timer for a lease with these keys has at most this time left. Its keeper, if it has one, is cut off.
    Expires {
        lease: String,
        keys: Vec<String>,
        within: Duration,
        keeper: Option<ClientId>,
    },
    /// The clients of a lock or an election.
    Lock(String, Line),
    /// The oldest key below a lock's name belongs to this other lock or election, or has no lease.
    ForeignKey {
        name: String,
        key: String,
        owner: Option<(String, bool)>,
    },
}

/// Why a client gets no answer from its server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Obstacle {
    Unreachable(Hitch),
    NoMember,
    Starting,
    NoLeader,
}

/// The clients that take part in one lock or election.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Line {
    pub holds: Vec<ClientId>,
    /// They believe that they hold the lock, but their keys are gone.
    pub mistaken: Vec<ClientId>,
    pub waits: Vec<ClientId>,
    pub is_election: bool,
}

impl Claim {
    #[allow(
        clippy::too_many_lines,
        reason = "the table has one row for each kind of claim"
    )]
    pub(super) fn words(self, health: Health<'_>) -> Vec<Part> {
        let but = |id, at, obstacle: Option<Obstacle>| match obstacle {
            None => words!["."],
            Some(Obstacle::Unreachable(hitch)) => {
                words![", but ", health.hitch(id, at, hitch), "."]
            }
            Some(Obstacle::NoMember) => words![", but ", at, " is not a member."],
            Some(Obstacle::Starting) => {
                words![", but ", at, " has not caught up since it started."]
            }
            Some(Obstacle::NoLeader) => words![", but ", at, " knows no leader."],
        };
        match self {
            Self::Store {
                revision,
                keys,
                leases,
            } => {
                let keys = match keys {
                    0 => "no keys".into(),
                    _ => format!("{keys} {}", verb(keys, "key", "keys")),
                };
                let leases = match leases {
                    0 => String::new(),
                    _ => format!(" and {leases} {}", verb(leases, "lease", "leases")),
                };
                words![format!(
                    "The store is at revision {revision} and has {keys}{leases}."
                )]
            }
            Self::Compacted(revision) => words![format!(
                "Its history before revision {revision} is compacted."
            )],
            Self::Unapplied(_) => words!["No running server has applied that yet."],
            Self::Watch {
                client: id,
                keys,
                last,
            } => {
                let last = last.map(|revision| format!(" and has received revision {revision}"));
                words![id, " watches ", keys, last.unwrap_or_default(), "."]
            }
            Self::Watches(ids, watches) => {
                let have = verb(ids.len(), " has ", " have ");
                words![&ids[..], have, watches, " watches."]
            }
            Self::LostWatch {
                client: id,
                keys,
                reason: why,
            } => {
                words![id, " has lost its watch on ", keys, ": ", why, "."]
            }
            Self::Removed(ids) => {
                let serve = verb(
                    ids.len(),
                    " was removed from the cluster and serves",
                    " were removed from the cluster and serve",
                );
                words![&ids[..], serve, " no clients."]
            }
            Self::Failed {
                client: id,
                operation,
                error,
                limit,
            } => {
                let limit = limit.map(|limit| format!(": {limit}")).unwrap_or_default();
                words![id, format!(" got {error} for `{operation}`{limit}.")]
            }
            Self::Read {
                client: id,
                operation: read,
                answer,
            } => {
                words![id, format!(" read with `{read}` and got {answer}.")]
            }
            Self::MissingKey(id, key) => words![
                id,
                format!("'s comparison has failed, and the key {key} does not exist.")
            ],
            Self::Paused {
                client: id,
                has_leases,
            } => {
                let renews = if has_leases {
                    " It renews no lease."
                } else {
                    ""
                };
                words![id, " is paused and does not notice what happens.", renews]
            }
            Self::Connecting {
                client: id,
                server: at,
                obstacle: None,
            } => words![id, " is connecting to ", at, "."],
            Self::Connecting {
                client: id,
                server: at,
                obstacle,
            } => {
                words![id, " tries to connect", but(id, at, obstacle)]
            }
            Self::Waiting {
                client: id,
                server: at,
                operation,
                obstacle,
            } => {
                let answer = format!(" to answer `{operation}`");
                words![id, " waits for ", at, answer, but(id, at, obstacle)]
            }
            Self::Lags {
                client: id,
                server: at,
                own,
                latest,
                has_watches,
            } => {
                let lag =
                    format!(", which is at revision {own} of {latest}. A serializable read by ");
                let end = if has_watches {
                    " may return old data, and its watches lag behind."
                } else {
                    " may return old data."
                };
                words![id, " is connected to ", at, lag, id, end]
            }
            Self::LeasesWait => words!["No lease expires while there is no leader."],
            Self::FastClock(leader, excess) => {
                let early = format!(" {excess}. So leases may expire early.");
                words!["The clock of ", leader, early]
            }
            Self::SlowClient {
                client: id,
                ttl,
                round_trip,
            } => words![
                id,
                format!(
                    "'s link is too slow for a lease of {ttl}: a renewal takes {round_trip} or more."
                )
            ],
            Self::Revoking {
                leader,
                lease,
                keys,
            } => {
                let keys = format!(", which holds {}.", list(keys.iter()));
                words![leader, " has proposed to revoke lease ", lease, keys]
            }
            Self::Expires {
                lease,
                keys,
                within: left,
                keeper,
            } => {
                let neglect = match keeper {
                    Some(id) => words![id, " is cut off and cannot renew lease ", lease, "."],
                    None => words!["No client keeps lease ", lease, " alive."],
                };
                let keys = format!(" left. The lease holds {}.", list(keys.iter()));
                words![
                    neglect,
                    " The leader's timer for it has at most ",
                    left,
                    keys
                ]
            }
            Self::Lock(name, line) => line.words(prize(&name, line.is_election)),
            Self::ForeignKey { name, key, owner } => {
                let owner = owner.map_or("has no lease".into(), |(name, is_election)| {
                    format!("belongs to {}", prize(&name, is_election))
                });
                words![format!(
                    "Every key below {name}/ counts as a contender, and the oldest is {key}, which {owner}."
                )]
            }
        }
    }
}

impl Line {
    fn words(&self, prize: String) -> Vec<Part> {
        let (holds, waits) = (&self.holds[..], &self.waits[..]);
        let hold = words![holds, verb(holds.len(), " holds ", " hold ")];
        let wait = words![waits, verb(waits.len(), " waits", " wait")];
        match (self.mistaken.first(), holds, waits) {
            (None, [], _) => words![wait, " for ", prize, "."],
            (None, _, []) => words![hold, prize, "."],
            (None, ..) => words![hold, prize, ", and ", wait, " for it."],
            (Some(first), ..) => {
                let belief = format!(" believes that it holds {prize}, but its key is gone.");
                match holds {
                    [] => words![*first, belief],
                    _ => words![*first, belief, " ", hold, "it now."],
                }
            }
        }
    }
}
