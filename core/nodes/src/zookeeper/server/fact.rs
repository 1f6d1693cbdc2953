//! What happens between a server and its clients, and how it is told.

use std::sync::Arc;

use crate::explain::{Explain, Rule, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::{ClientId, ConnectionId, ServerId};
use crate::time::Duration;
use crate::zookeeper::{SessionId, WatchEvent, Xid};

/// What happened between a server and its clients.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum ServerFact {
    /// The leader has not heard of a session's client for its whole timeout.
    SessionSilent {
        /// The session.
        session: SessionId,
    },
    /// Under Zab, the leader was asked whether a session may go on at a server.
    Revalidated {
        /// The session.
        session: SessionId,
        /// The server that its client has come to.
        server: ServerId,
        /// It may.
        is_alive: bool,
    },
    /// A session's expiry was applied here.
    SessionExpired {
        /// The session.
        session: SessionId,
    },
    /// The leader has seen that a container has lost its last child.
    Sweeps {
        /// The znode.
        path: Arc<str>,
    },
    /// A change has triggered watches of this server's clients.
    WatchesFired {
        /// What they are told.
        event: WatchEvent,
        /// How many are told.
        told: u32,
    },
    /// A client connection was closed from this side.
    ClosedConnection {
        /// The connection.
        connection: ConnectionId,
        /// Why the server closed the connection.
        reason: CloseReason,
    },
    /// A watch was triggered, but its client may not read the znode.
    EventWithheld {
        /// The event that was not sent.
        event: WatchEvent,
    },
    /// A read-only server was asked to resume a session that the ensemble knows.
    GlobalSessionRefused {
        /// The session that the client came with.
        session: SessionId,
    },
    /// A Raft server has read a new configuration file, which overrides its log.
    ConfigurationForced {
        /// The members in the file.
        configuration: Box<crate::raft::Configuration>,
    },
    /// A server has closed a connection, because it applied a client's write while an earlier one still waited.
    SkippedWrite {
        /// The connection.
        connection: ConnectionId,
        /// The write that was due.
        skipped: Xid,
        /// The write that was applied instead.
        applied: Xid,
    },
    /// A variant of Raft has decided differently from correct Raft.
    Deviated(Box<crate::raft::Deviation>),
    /// A Raft leader has a majority again, and has restarted the timers of all sessions.
    TimersRestarted,
    /// The leader has seen that a znode's time to live has run out.
    TimeToLiveOver {
        /// The znode.
        path: Arc<str>,
        /// Its time to live.
        ttl: Duration,
    },
}

/// Why a server closes a client connection.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum CloseReason {
    /// It knows no leader.
    NoLeader,
    /// Under Zab: the server knows its leader, but is still in discovery.
    InDiscovery,
    /// Under Zab: the server knows its leader, but is still in synchronisation.
    InSynchronisation,
    /// The client has seen a later state than this server has.
    ClientIsAhead,
    /// The session has expired.
    Expired,
    /// The session goes on over another connection.
    SessionMoved,
    /// The id that this server gave to a new session is another's.
    SessionIdTaken,
    /// The server took over a snapshot.
    Overtaken,
    /// The client sent more than a message may hold.
    FrameTooLarge,
    /// The client could not prove who it is.
    AuthFailed,
    /// The server has found a leader. Before that, it served only reads.
    LeaderFound,
    /// The server had another leader until now.
    LeaderChanged,
    /// The server was the leader until now.
    NoLongerLeads,
    /// Under Raft: the server leads, but no majority has answered it lately.
    NoMajority,
    /// Under Raft: the server leads and is answered, but has long been unable to commit.
    CannotCommit,
    /// Under Raft: this leader of the server says that it has no majority.
    LeaderWithoutMajority(ServerId),
    /// Under Raft: this leader of the server says that it does not hear the server.
    LeaderUnreachable(ServerId),
    /// Under Raft: the server, which starts no election, has long heard nothing from this leader.
    LeaderSilent(ServerId),
    /// Under Raft: the server has long been unable to apply what is committed.
    Stalled,
    /// Under Raft: the server is with a majority again. Before that, it served only reads.
    BackWithMajority,
}

impl CloseReason {
    /// The clause that follows "because", with the server as "it".
    pub fn words(self) -> String {
        match self {
            Self::NoLeader => "it knows no leader".into(),
            Self::InDiscovery => "it has not finished discovery and synchronisation yet".into(),
            Self::InSynchronisation => "it has not finished synchronisation yet".into(),
            Self::ClientIsAhead => {
                "the client has seen a later state than this server holds".into()
            }
            Self::Expired => "the session has ended".into(),
            Self::SessionMoved => "the session continues over another connection".into(),
            Self::SessionIdTaken => {
                "the id of the new session was taken already: this server's clock was set back"
                    .into()
            }
            Self::Overtaken => {
                "it installed a snapshot, and cannot tell what became of the client's requests"
                    .into()
            }
            Self::FrameTooLarge => "a message was larger than 1 MiB".into(),
            Self::AuthFailed => "the client could not prove who it is".into(),
            Self::LeaderFound => {
                "it has just found a leader, and the client has to connect again".into()
            }
            Self::LeaderChanged => "it has a new leader".into(),
            Self::NoLongerLeads => "it no longer leads".into(),
            Self::NoMajority => "it leads, but a majority no longer answers its heartbeats".into(),
            Self::CannotCommit => {
                "it leads, but no majority has stored its entries for ten election timeouts".into()
            }
            Self::LeaderWithoutMajority(leader) => {
                format!("its leader {leader} no longer has a working majority")
            }
            Self::LeaderUnreachable(leader) => format!(
                "its messages do not reach the leader {leader} in time, so the client's session could expire"
            ),
            Self::LeaderSilent(leader) => {
                format!("it no longer hears its leader {leader}")
            }
            Self::Stalled => {
                "it has been unable to get or store entries for ten election timeouts".into()
            }
            Self::BackWithMajority => {
                "it is with a majority again, and the client has to connect again".into()
            }
        }
    }
}

impl Explain for ServerFact {
    fn what(&self) -> String {
        match self {
            Self::SessionSilent { session } => format!("proposes to expire session {session}"),
            Self::Revalidated {
                session,
                server,
                is_alive: true,
            } => format!("allows session {session} to continue at {server}"),
            Self::Revalidated {
                session, server, ..
            } => format!("does not allow session {session} to continue at {server}"),
            Self::SessionExpired { session } => {
                format!("ends session {session} and deletes its ephemeral znodes")
            }
            Self::Deviated(deviation) => deviation.words(),
            Self::TimersRestarted => "gives every session its full timeout".into(),
            Self::Sweeps { path } | Self::TimeToLiveOver { path, .. } => {
                format!("proposes to delete {path}")
            }
            Self::WatchesFired { event, told: 1 } => {
                format!("tells a client with a watch: {event}")
            }
            Self::WatchesFired { event, told } => {
                format!("tells {told} clients with watches: {event}")
            }
            Self::ClosedConnection { .. } | Self::SkippedWrite { .. } => {
                "closes a client's connection".into()
            }
            Self::ConfigurationForced { configuration } => {
                format!("uses the configuration {configuration} from its file")
            }
            Self::EventWithheld { event } => {
                format!("does not send {event} to a client with a watch")
            }
            Self::GlobalSessionRefused { session } => {
                format!("refuses to resume session {session}")
            }
        }
    }

    fn why(&self) -> Option<String> {
        Some(match self {
            Self::SessionSilent { .. } => {
                "it has heard nothing from the client for the whole session timeout".into()
            }
            Self::Revalidated { is_alive: true, .. } => {
                "the session is alive, and its client has connected there".into()
            }
            Self::Deviated(_) => return None,
            Self::TimersRestarted => {
                "it has a majority again, and no client was served without one".into()
            }
            Self::Revalidated { .. } => "the session no longer exists".into(),
            Self::SessionExpired { .. } => "its expiry is committed".into(),
            Self::Sweeps { .. } => "it is a container, and its last child is gone".into(),
            Self::TimeToLiveOver { ttl, .. } => format!(
                "it has no children, and was not changed for its time to live of {} ms",
                ttl.as_millis()
            ),
            Self::WatchesFired { .. } => "the change has been applied here".into(),
            Self::ConfigurationForced { .. } => "the file overrides the members in its log".into(),
            Self::EventWithheld { .. } => "the client has no permission to read that znode".into(),
            Self::GlobalSessionRefused { .. } => {
                "a read-only server has no leader, and only the leader can keep the session alive"
                    .into()
            }
            Self::SkippedWrite { .. } => {
                "it has skipped one of the client's writes, and applied a later one".into()
            }
            Self::ClosedConnection { reason, .. } => reason.words(),
        })
    }

    fn rule(&self) -> Option<Rule> {
        Some(match self {
            Self::SessionSilent { .. } => Rule {
                text: "Only the leader expires sessions, and it does so through the log",
                source: "ZooKeeper, Sessions",
            },
            Self::Revalidated { .. } => Rule {
                text: "The leader knows at which server a session is, and refuses what comes by way of another",
                source: "ZooKeeper, LearnerHandler, REVALIDATE",
            },
            Self::SessionExpired { .. } => Rule {
                text: "An ephemeral znode lives as long as the session that created it",
                source: "ZooKeeper §2.1",
            },
            Self::ClosedConnection {
                reason: CloseReason::ClientIsAhead,
                ..
            } => Rule {
                text: "A client never sees the state go back, whichever server it talks to",
                source: "ZooKeeper, Consistency Guarantees: Single System Image",
            },
            Self::ClosedConnection {
                reason:
                    CloseReason::NoMajority
                    | CloseReason::CannotCommit
                    | CloseReason::LeaderWithoutMajority(_)
                    | CloseReason::LeaderSilent(_),
                ..
            } => Rule {
                text: "A server that is not with a majority sends its clients away, so that they stop relying on their sessions",
                source: "ZooKeeper, Consistency Guarantees: Timeliness",
            },
            Self::Sweeps { .. } | Self::TimeToLiveOver { .. } => Rule {
                text: "An emptied container and a znode past its time to live are deleted by the leader, through the log",
                source: "ZooKeeper, Programmer's Guide, Container Nodes and TTL Nodes",
            },
            Self::WatchesFired { .. } => Rule {
                text: "A client sees the event of a watch before it sees the new state",
                source: "ZooKeeper, Programmer's Guide, Watches",
            },
            Self::ConfigurationForced { .. } => Rule {
                text: "An operator can force new members on a cluster that has lost its majority, and may lose committed entries",
                source: "etcd, --force-new-cluster",
            },
            Self::EventWithheld { .. } => Rule {
                text: "A client receives events only for znodes that it may read",
                source: "ZooKeeper, ZOOKEEPER-4799",
            },
            Self::GlobalSessionRefused { .. } => Rule {
                text: "A read-only server does not resume a session that the ensemble has opened",
                source: "ZooKeeper, ReadOnlyZooKeeperServer.validateSession",
            },
            Self::ClosedConnection { .. }
            | Self::SkippedWrite { .. }
            | Self::TimersRestarted
            | Self::Deviated(_) => {
                return None;
            }
        })
    }

    fn weight(&self) -> Weight {
        match self {
            Self::SessionExpired { .. }
            | Self::SessionSilent { .. }
            | Self::ConfigurationForced { .. }
            | Self::SkippedWrite { .. }
            | Self::TimersRestarted
            | Self::Deviated(_) => Weight::Turn,
            Self::ClosedConnection { .. }
            | Self::Revalidated { .. }
            | Self::EventWithheld { .. }
            | Self::GlobalSessionRefused { .. }
            | Self::Sweeps { .. }
            | Self::TimeToLiveOver { .. }
            | Self::WatchesFired { .. } => Weight::Step,
        }
    }

    fn gist(&self) -> Gist {
        match self {
            Self::SessionSilent { .. } => FactKind::Expiry.gist(),
            Self::Sweeps { path } | Self::TimeToLiveOver { path, .. } => {
                FactKind::Expiry.gist().key(Some(path))
            }
            Self::SessionExpired { .. } => FactKind::Effect
                .gist()
                .verbs("ends a session", "end a session"),
            Self::WatchesFired { event, .. } => FactKind::Routine.gist().key(Some(&event.path)),
            Self::EventWithheld { event } => FactKind::Refusal.gist().key(Some(&event.path)),
            Self::ClosedConnection {
                connection,
                reason: CloseReason::ClientIsAhead,
            } => Gist {
                peer: ClientId::from_position(connection.client_position() as usize)
                    .map(Into::into),
                ..FactKind::Refusal.gist()
            },
            Self::ClosedConnection { .. } | Self::Revalidated { is_alive: true, .. } => {
                FactKind::Routine.gist()
            }
            Self::Revalidated { .. } | Self::GlobalSessionRefused { .. } => {
                FactKind::Refusal.gist()
            }
            Self::ConfigurationForced { .. }
            | Self::TimersRestarted
            | Self::SkippedWrite { .. } => FactKind::Other.gist(),
            Self::Deviated(_) => FactKind::Other
                .gist()
                .verbs("departs from Raft", "depart from Raft"),
        }
    }
}
