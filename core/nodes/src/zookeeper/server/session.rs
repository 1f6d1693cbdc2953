//! Sessions at their server: the handshake, the move from another server, the end.

use super::connection::{Access, Connection};
use super::{CloseReason, Fact, Output, Server, ServerFact};
use crate::ids::ConnectionId;
use crate::random::Bits;
use crate::time::{Duration, Time};
use crate::zookeeper::frame::{Credentials, ToClient};
use crate::zookeeper::{Change, ErrorCode, Password, Reply, Session, SessionId, Update, Xid, Zxid};

/// What a client says first.
#[derive(Clone, Copy)]
pub(super) struct Handshake {
    pub(super) session: Option<Credentials>,
    pub(super) timeout: Duration,
    pub(super) last_zxid: Zxid,
    pub(super) read_only: bool,
    pub(super) accepts_resuming: bool,
}

/// A client that came with a session, while it waits to hear whether it may go on.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Arrival {
    /// How many answers the leader still owes about earlier connections of the session. They arrive first.
    pub(super) earlier_answers: u32,
    pub(super) connection: ConnectionId,
    pub(super) password: Password,
    pub(super) timeout: Duration,
}

/// A transaction that was applied, as the connections of a server are to hear of it.
#[derive(Debug)]
pub(super) struct Applied {
    pub(super) session: SessionId,
    pub(super) xid: Xid,
    pub(super) zxid: Zxid,
    pub(super) kind: Kind,
    pub(super) reply: Reply,
    pub(super) changes: Vec<Change>,
    /// Whether this server took it in.
    pub(super) is_own: bool,
    /// The connection of this server that asked for it, if it waits for the answer.
    pub(super) connection: Option<ConnectionId>,
}

/// What a transaction does to its session.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    /// It begins.
    Opens,
    /// It goes on over another connection.
    Resumes,
    /// It ends.
    Closes { expired: bool },
    /// It only asks.
    Writes,
}

impl Server {
    /// The handshake. A session is opened through the log, and moved here through the log as well,
    /// or with the leader's consent: so no server that is behind can mistake a living session for
    /// an expired one.
    pub(super) fn on_connect(
        &mut self,
        now: Time,
        random: Bits,
        id: ConnectionId,
        handshake: Handshake,
        out: &mut Vec<Output>,
    ) {
        let stands_alone = self.leader().is_none();
        if stands_alone && !(handshake.read_only && self.is_read_only(now)) {
            return self.refuse(id, self.reason_not_to_serve(), out);
        }
        let is_behind = self.protocol.last_processed() < handshake.last_zxid
            && !self.catches_up_by_handshake(handshake.last_zxid);
        if is_behind && self.protocol.service().rules().refuse_client_ahead {
            return self.refuse(id, CloseReason::ClientIsAhead, out);
        }
        if let Some(Credentials { session, .. }) = handshake.session {
            if self.is_late(session, id) {
                return self.refuse(id, CloseReason::SessionMoved, out);
            }
            // A handshake with a session's ID closes that session's old connection, even if the
            // password is wrong (ZooKeeper, `processConnectRequest`).
            self.close_session_connections(session, None, CloseReason::SessionMoved, out);
        }
        self.connections.insert(id, Connection::new(id));
        let (least, most) = self.settings.session_timeouts;
        let timeout = handshake.timeout.max(least).min(most);
        if stands_alone {
            return self.serve_read_only(id, handshake.session, timeout, random, out);
        }
        let (session, xid, update) = match handshake.session {
            None => (
                self.new_session_id(),
                Xid::ZERO,
                Update::CreateSession {
                    timeout,
                    password: Password::from_bits(random.0),
                },
            ),
            Some(session) if !self.protocol.logs_session_moves() => {
                return self.ask_for_session(session, timeout, id, out);
            }
            Some(Credentials { session, password }) => (
                session,
                Xid::ZERO,
                Update::AttachSession {
                    timeout,
                    password,
                    moves: self.moves_of(session),
                },
            ),
        };
        // A commit can take longer than this server's share of the client's timeout.
        if handshake.session.is_some() && handshake.accepts_resuming {
            let (connection, frame) = (id, ToClient::Resuming);
            out.push(Output::Frame { connection, frame });
        }
        self.submit_for(now, id, session, xid, update, out);
    }

    /// Why a server without a working leader turns a handshake away.
    fn reason_not_to_serve(&self) -> CloseReason {
        self.dismissal.unwrap_or(self.protocol.lack_of_leader())
    }

    /// Under Raft without no-ops: whether this server has stored all that a client has seen, and only lacks an entry of the
    /// present term to commit it (Raft §5.4.2). The handshake is such an entry, and is answered only after the earlier ones
    /// are applied. A refusal would leave the client waiting for another client's write.
    fn catches_up_by_handshake(&self, seen: Zxid) -> bool {
        self.raft().is_some_and(|replica| {
            let last = replica.log().last_position();
            !replica.settings().algorithm.no_op
                && last.term < replica.term()
                && Zxid::new(0, last.index.number() as u32) >= seen
        })
    }

    /// Under Raft: whether the client that shakes hands has opened a later connection since, by which
    /// its session is served here. ZooKeeper's clients do not number their connections.
    fn is_late(&self, session: SessionId, handshake: ConnectionId) -> bool {
        let mut serving = self.serving.of(session);
        self.protocol.logs_session_moves() && serving.any(|served| served.is_later_than(handshake))
    }

    /// How often a session has moved, as far as this server knows.
    pub(super) fn moves_of(&self, session: SessionId) -> u32 {
        let known = self.protocol.service().session(session);
        known.map_or(0, Session::moves)
    }

    /// Mostly unique without asking anyone: see [`SessionId::first_of`]. A clock that was set back
    /// makes ids again that this server handed out before and does not know of yet; then the log
    /// refuses the second session of that name.
    fn new_session_id(&mut self) -> SessionId {
        let own = self.next_session;
        let id = match self.protocol.service().last_opened_like(own) {
            Some(last) => own.max(last.next()),
            None => own,
        };
        self.next_session = id.next();
        id
    }

    /// Whether this server has been without a leader long enough to serve read-only clients, which
    /// accept stale data (ZooKeeper, `ReadOnlyZooKeeperServer`).
    pub fn is_read_only(&self, now: Time) -> bool {
        let looking = self.looking_since.map(|since| now.since(since));
        looking.is_some_and(|looking| looking >= self.settings.tick)
    }

    /// Opens a local session, which no other server knows. A session of the ensemble is refused, so its
    /// client tries another server (`ReadOnlyZooKeeperServer.validateSession`).
    fn serve_read_only(
        &mut self,
        id: ConnectionId,
        session: Option<Credentials>,
        timeout: Duration,
        random: Bits,
        out: &mut Vec<Output>,
    ) {
        match session.map(|credentials| credentials.session) {
            None => {
                let local = Credentials {
                    session: self.new_session_id(),
                    password: Password::from_bits(random.0),
                };
                self.welcome(id, local, timeout, Access::ReadOnlyLocal, out);
            }
            Some(session) if self.protocol.service().session(session).is_some() => {
                let fact = ServerFact::GlobalSessionRefused { session };
                out.push(Output::Fact(Fact::Server(fact)));
                self.refuse(id, self.reason_not_to_serve(), out);
            }
            Some(_) => self.tell_expired(id, out),
        }
    }

    /// The ensemble serves the client.
    pub(super) fn welcome_fully(
        &mut self,
        id: ConnectionId,
        session: Credentials,
        timeout: Duration,
        out: &mut Vec<Output>,
    ) {
        self.welcome(id, session, timeout, Access::Full, out);
    }

    fn welcome(
        &mut self,
        id: ConnectionId,
        session: Credentials,
        timeout: Duration,
        access: Access,
        out: &mut Vec<Output>,
    ) {
        let Some(connection) = self.connections.get_mut(&id) else {
            return;
        };
        connection.serve(session.session, access);
        self.serving.enter(session.session, id);
        let frame = ToClient::Connected {
            session,
            timeout,
            read_only: access != Access::Full,
        };
        out.push(Output::Frame {
            connection: id,
            frame,
        });
    }

    pub(super) fn tell_expired(&mut self, id: ConnectionId, out: &mut Vec<Output>) {
        out.push(Output::Frame {
            connection: id,
            frame: ToClient::Expired,
        });
        self.refuse(id, CloseReason::Expired, out);
    }

    /// What a transaction means for the connections of this server, now that it is applied.
    pub(super) fn after_apply(&mut self, now: Time, applied: Applied, out: &mut Vec<Output>) {
        let Applied {
            session,
            connection,
            ..
        } = applied;
        match applied.kind {
            Kind::Writes => {}
            Kind::Closes { expired } => {
                self.track_session(now, session);
                if applied.reply.is_ok() {
                    self.after_close(session, connection, expired, out);
                }
            }
            Kind::Opens | Kind::Resumes => {
                // A wrong password gets this answer, and must not keep another client's session alive.
                if applied.reply != Err(ErrorCode::SessionExpired) {
                    self.track_session(now, session);
                }
                return self.after_open(&applied, out);
            }
        }
        if applied.is_own {
            self.pass_earlier_writes(now, session, out);
        }
        if let Some(id) = connection {
            self.answer_write(now, id, applied.xid, applied.zxid, applied.reply, out);
        }
    }

    /// Answers a request to open or resume a session. On success, the server that took the request
    /// first closes its other connections for that session.
    fn after_open(&mut self, applied: &Applied, out: &mut Vec<Output>) {
        let Applied {
            session,
            connection,
            ..
        } = *applied;
        let is_open = applied.reply.is_ok();
        if applied.is_own && is_open {
            let reason = CloseReason::SessionMoved;
            self.close_session_connections(session, connection, reason, out);
        }
        let Some(id) = connection.filter(|id| self.connections.contains_key(id)) else {
            return;
        };
        let known = self.protocol.service().session(session);
        let known = known.map(|known| (known.password(), known.timeout()));
        match known.filter(|_| is_open) {
            Some((password, timeout)) => {
                let credentials = Credentials { session, password };
                self.welcome(id, credentials, timeout, Access::Full, out);
            }
            // The client is free to try again, here or elsewhere, with what it came with.
            None if applied.reply == Err(ErrorCode::SessionMoved) => {
                self.refuse(id, CloseReason::SessionMoved, out);
            }
            None if applied.kind == Kind::Opens => {
                self.refuse(id, CloseReason::SessionIdTaken, out);
            }
            None => self.tell_expired(id, out),
        }
    }

    /// Closes this server's connections for a session that has ended. The connection `origin`, which
    /// asked to end the session, stays open to receive its answer.
    fn after_close(
        &mut self,
        session: SessionId,
        origin: Option<ConnectionId>,
        expired: bool,
        out: &mut Vec<Output>,
    ) {
        if expired {
            let fact = ServerFact::SessionExpired { session };
            out.push(Output::Fact(Fact::Server(fact)));
        }
        self.close_session_connections(session, origin, CloseReason::Expired, out);
    }

    /// Closes the connections that serve a session, all but one.
    fn close_session_connections(
        &mut self,
        session: SessionId,
        except: Option<ConnectionId>,
        reason: CloseReason,
        out: &mut Vec<Output>,
    ) {
        let serving: Vec<ConnectionId> = self.serving.of(session).collect();
        for id in serving.into_iter().filter(|id| Some(*id) != except) {
            self.refuse(id, reason, out);
        }
    }
}
