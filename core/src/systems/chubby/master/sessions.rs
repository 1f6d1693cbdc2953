//! Sessions, their leases, and the `KeepAlive`s that extend them (§2.8).

use std::collections::VecDeque;

use imbl::{OrdMap, OrdSet};

use super::{Master, tell};
use crate::chubby::Rules;
use crate::chubby::api::{Handle, Path, SessionId};
use crate::chubby::database::{Command, Database};
use crate::chubby::fact::MasterFact;
use crate::chubby::server::Context;
use crate::chubby::wire::{KeepAlive, Lease, Notice, ToClient};
use crate::ids::ConnectionId;
use crate::time::{Duration, Time};

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Session {
    /// The master does not end the session before this time. It never moves back.
    pub(crate) lease_end: Time,
    /// The nodes that the client may cache, and for which no invalidation is under way.
    pub(crate) cached: OrdSet<Path>,
    /// A client has at most one handle on a node.
    pub(crate) handles: OrdMap<Path, Handle>,
    /// The handles of earlier epochs that were closed in this one, by number.
    pub(super) closed: OrdSet<u64>,
    /// The notices that the client has not acknowledged.
    pub(super) notices: VecDeque<Notice>,
    acknowledged: u64,
    /// How many notices have been sent, the acknowledged ones included.
    sent: u64,
    pub(super) is_stored: bool,
    /// The client's latest connection. Frames that are late on an earlier one are ignored.
    connection: ConnectionId,
    is_connected: bool,
    held: Option<Held>,
    /// When the master answers the `KeepAlive` at the latest, so that the client's own lease does not end.
    renew_at: Time,
}

/// A `KeepAlive` that the master has not answered yet.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Held {
    since: Time,
    is_urgent: bool,
}

impl Session {
    pub(super) fn new(lease_end: Time, is_stored: bool) -> Self {
        Self {
            lease_end,
            cached: OrdSet::new(),
            handles: OrdMap::new(),
            closed: OrdSet::new(),
            notices: VecDeque::new(),
            acknowledged: 0,
            sent: 0,
            is_stored,
            connection: ConnectionId::NONE,
            is_connected: false,
            held: None,
            renew_at: Time::ZERO,
        }
    }

    /// Whether the master holds a `KeepAlive`, whose answer will extend the lease once more.
    pub(crate) const fn has_keep_alive(&self) -> bool {
        self.held.is_some()
    }

    /// Whether the client has yet to acknowledge an invalidation of one of these nodes.
    pub(super) fn owes_acknowledgement(&self, paths: &[Path]) -> bool {
        self.notices
            .iter()
            .any(|it| matches!(it, Notice::Invalidate(path) if paths.contains(path)))
    }

    /// Notes the connection of a frame, and returns whether the client may still be using it.
    pub(super) fn connect(&mut self, connection: ConnectionId) -> bool {
        if self.connection.is_later_than(connection) {
            return false;
        }
        if self.connection != connection {
            self.held = None;
        }
        (self.connection, self.is_connected) = (connection, true);
        true
    }

    pub(super) fn disconnect(&mut self) -> Option<ConnectionId> {
        self.held = None;
        std::mem::take(&mut self.is_connected).then_some(self.connection)
    }

    pub(super) const fn hold(&mut self, since: Time, is_urgent: bool) {
        self.held = Some(Held { since, is_urgent });
    }

    pub(super) fn extend(&mut self, session: SessionId, lease_end: Time, cx: &mut Context<'_>) {
        self.lease_end = self.lease_end.max(lease_end);
        let lasts = self.lease_end.since(cx.now);
        tell(cx, MasterFact::LeaseGranted { session, lasts });
    }

    /// The `KeepAlive`, once the session may be used.
    fn answerable(&self, rules: Rules) -> Option<Held> {
        self.held
            .filter(|_| self.is_stored || !rules.store_every_session)
    }

    pub(super) fn next_due(&self, rules: Rules) -> Time {
        match self.answerable(rules) {
            Some(_) => self.renew_at,
            None => self.lease_end,
        }
    }
}

impl Master {
    /// The lease that the master grants now. It never exceeds what the next master will assume.
    pub(crate) fn lease(&self, database: &Database) -> Duration {
        let allowed = database
            .allowed_lease()
            .min(self.proposed_lease.unwrap_or(database.allowed_lease()));
        self.timing
            .lease_for(self.sessions.len())
            .min(allowed)
            .max(self.timing.lease)
    }

    /// Records a longer lease before granting it, and a shorter one after the longer ones have run down.
    pub(super) fn adapt_lease(&mut self, database: &Database, cx: &mut Context<'_>) {
        let lease = self.timing.lease_for(self.sessions.len());
        if self.proposed_lease.is_none()
            && lease != database.allowed_lease().max(self.timing.lease)
            && self
                .sessions
                .values()
                .all(|it| it.lease_end <= cx.now + lease)
        {
            self.proposed_lease = Some(lease);
            self.proposals.push(Command::AllowLease(lease));
        }
    }

    pub(super) fn open_session(&mut self, id: SessionId, database: &Database, cx: &Context<'_>) {
        if self.sessions.contains_key(&id) || !database.is_new(id) {
            return;
        }
        self.sessions
            .insert(id, Session::new(cx.now + self.lease(database), false));
        if self.rules.store_every_session {
            self.proposals.push(Command::OpenSession(id));
        }
    }

    pub(in crate::systems::chubby) fn on_disconnected(&mut self, connection: ConnectionId) {
        for session in self
            .sessions
            .values_mut()
            .filter(|it| it.connection == connection)
        {
            session.disconnect();
        }
    }

    pub(super) fn on_keep_alive(
        &mut self,
        keep_alive: KeepAlive,
        database: &Database,
        cx: &Context<'_>,
    ) {
        let Some(session) = self.sessions.get_mut(&keep_alive.session) else {
            return;
        };
        while session.acknowledged < keep_alive.acknowledged
            && session.notices.pop_front().is_some()
        {
            session.acknowledged += 1;
        }
        session.hold(cx.now, keep_alive.is_urgent);
        for (path, handle) in keep_alive.refresh {
            session.refresh(path, handle, database);
        }
    }

    pub(super) fn answer_keep_alives(&mut self, database: &Database, cx: &mut Context<'_>) {
        let lease = self.lease(database);

        for (id, session) in self.sessions.iter_mut() {
            let Some(held) = session.answerable(self.rules) else {
                continue;
            };
            if !held.is_urgent && session.notices.is_empty() && cx.now < session.renew_at {
                continue;
            }
            // A client that does not acknowledge gets no extension, so it cannot hold up a write for ever.
            if session.sent <= session.acknowledged {
                session.extend(*id, cx.now + lease, cx);
                session.renew_at = cx.now + self.timing.hold(lease);
            }
            session.sent = session.acknowledged + session.notices.len() as u64;
            session.held = None;
            let reply = Lease {
                session: *id,
                epoch: self.epoch,
                lasts: session.lease_end.since(held.since),
                notices: session.notices.iter().cloned().collect(),
                through: session.sent,
                members: self.members.clone(),
            };
            cx.respond(session.connection, ToClient::Lease(reply));
        }
    }

    pub(super) fn expire_sessions(&mut self, cx: &mut Context<'_>) {
        let now = cx.now;
        while let Some((&id, session)) = self.sessions.iter().find(|(_, it)| it.lease_end <= now) {
            if session.held.is_some() {
                cx.respond(session.connection, ToClient::Expired(id));
            }
            tell(cx, MasterFact::SessionExpired { session: id });
            self.end_session(id, Command::ExpireSession(id));
        }
    }

    pub(super) fn end_session(&mut self, id: SessionId, command: Command) {
        if let Some(session) = self.sessions.remove(&id) {
            self.orphans.extend(session.handles.keys().cloned());
        }
        self.inbox.retain(|(_, call)| call.session != id);
        self.cancel_jobs(|call| call.session == id);
        self.proposals.push(command);
    }
}
