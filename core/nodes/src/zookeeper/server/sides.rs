//! What a server of ZooKeeper's service asks its replica, whichever protocol that runs.

use super::on_raft::side::RaftSide;
use super::on_zab::side::ZabSide;
use super::{ByProtocol, CloseReason};
use crate::ids::ServerId;
use crate::raft::Content;
use crate::time::{Duration, Time};
use crate::zab::Phase;
use crate::zookeeper::{Command, Request, Service, Session, SessionId, Update, Zxid};

/// The questions that a server asks whichever replica it has.
impl ByProtocol<RaftSide, ZabSide> {
    pub(super) const fn id(&self) -> ServerId {
        match self {
            Self::Raft(side) => side.id(),
            Self::Zab(side) => side.id(),
        }
    }

    pub(super) const fn service(&self) -> &Service {
        match self {
            Self::Raft(side) => side.service(),
            Self::Zab(side) => side.service(),
        }
    }

    /// The zxid with which a handshake is compared. A new Zab leader is at the start of its epoch, and so is ahead of every
    /// truncated write that a client may have read (`Leader.startZkServer`).
    pub(super) fn last_processed(&self) -> Zxid {
        let applied = self.service().last_zxid();
        match self {
            Self::Raft(_) => applied,
            Self::Zab(side) => applied.max(side.replica().last_zxid()),
        }
    }

    /// The leader under whom clients can be served here.
    pub(super) fn leader(&self) -> Option<ServerId> {
        match self {
            Self::Raft(side) => side.leader(),
            Self::Zab(side) => side.leader(),
        }
    }

    /// Why [`Self::leader`] is `None`. A Zab server knows its leader two phases before it serves clients.
    pub(super) fn lack_of_leader(&self) -> CloseReason {
        match self {
            Self::Zab(side) => match side.replica().phase() {
                Phase::Discovery => CloseReason::InDiscovery,
                Phase::Synchronisation => CloseReason::InSynchronisation,
                Phase::Election | Phase::Broadcast => CloseReason::NoLeader,
            },
            Self::Raft(_) => CloseReason::NoLeader,
        }
    }

    /// Whether it leads, and may propose.
    pub(super) fn leads(&self) -> bool {
        match self {
            Self::Raft(side) => side.leads(),
            Self::Zab(side) => side.leads(),
        }
    }

    /// Whether it has no leader, not even one that it is only getting to know.
    pub(super) fn is_looking(&self) -> bool {
        match self {
            Self::Raft(side) => side.leader().is_none(),
            Self::Zab(side) => side.is_looking(),
        }
    }

    /// Whether nothing can be proposed though it leads, because it is handing over.
    pub(super) fn hands_over(&self) -> bool {
        match self {
            Self::Raft(side) => side.hands_over(),
            Self::Zab(_) => false,
        }
    }

    /// As leader: proposes what nobody has asked for; whether that is under way.
    pub(super) fn propose_own(&mut self, now: Time, command: Command) -> bool {
        match self {
            Self::Raft(side) => side.propose(now, command),
            Self::Zab(side) => side.request(None, command),
        }
    }

    /// The read that is answered once enough is known of what others have done: a linearizable one
    /// under Raft; under Zab, which has none, a sync, unless that is to be a transaction.
    pub(super) fn waits_for_others(&self, request: &Request) -> Option<Request> {
        match (self, request) {
            (Self::Raft(_), Request::Linearizable(read)) => Some(Request::clone(read)),
            (Self::Zab(side), Request::Sync { .. }) if !side.replica().settings().quorum_sync => {
                Some(request.clone())
            }
            _ => None,
        }
    }

    /// Whether a request is done by more than the transaction that it asks for: a change of the
    /// ensemble under Raft, which is decided first and then brought about.
    pub(super) const fn takes_several_steps(&self, request: &Request) -> bool {
        matches!((self, request), (Self::Raft(_), Request::Reconfig(_)))
    }

    /// Whether a session moves to another server through the log. Under Zab, the leader decides that alone.
    pub(super) const fn logs_session_moves(&self) -> bool {
        matches!(self, Self::Raft(_))
    }

    /// Whether a ping waits behind the unanswered requests of its connection, so that a client with a
    /// stuck write times out (ZooKeeper, `CommitProcessor`). Under Raft the server repeats a write until
    /// it is committed, so the client may keep waiting.
    pub(super) const fn queues_pings(&self) -> bool {
        matches!(self, Self::Zab(_))
    }

    /// How long a session's client may be silent, where it is connected with `server`. Under Zab, a server knows that only
    /// of its own connections.
    pub(super) fn session_timeout(&self, id: SessionId, server: ServerId) -> Option<Duration> {
        let session = self.service().session(id);
        match self {
            Self::Raft(_) => session.map(|session| session.timeout_at(server)),
            Self::Zab(side) => side.arrivals.timeout(id).or(session.map(Session::timeout)),
        }
    }

    /// Whether a handshake with the session's password waits in the log for its commit. Its client cannot ping until then,
    /// so its silence says nothing. Under Zab, the leader answers a handshake at once.
    pub(super) fn has_open_handshake(&self, id: SessionId) -> bool {
        let (Self::Raft(side), Some(session)) = (self, self.service().session(id)) else {
            return false;
        };
        let log = side.replica().log();
        log.range(side.applied().next(), log.last_index()).any(|entry| {
            matches!(
                &entry.content,
                Content::Command(Command { session: of, update: Update::AttachSession { password, .. }, .. })
                    if *of == id && *password == session.password()
            )
        })
    }

    /// Whether the replica wants nothing more done for now.
    pub(super) fn is_settled(&self) -> bool {
        match self {
            Self::Raft(side) => side.is_settled(),
            Self::Zab(side) => side.is_settled(),
        }
    }
}
