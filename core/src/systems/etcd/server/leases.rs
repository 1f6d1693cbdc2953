//! The clock of leases (etcd's `lessor`).
//!
//! Grants and revocations are in the log, but renewals are not. So only the leader knows how long a lease still lasts.

use std::sync::Arc;

use imbl::{OrdMap, OrdSet};

use super::requests::Reader;
use super::{Context, Server};
use crate::etcd::api::{LeaseId, Reply, Request, Response};
use crate::etcd::fact::{Fact, ServerFact};
use crate::etcd::state::{CallId, Command};
use crate::etcd::store::Store;
use crate::etcd::timing::seconds;
use crate::etcd::wire::Peer;
use crate::ids::ServerId;
use crate::raft::{Content, Term};
use crate::time::Time;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Lessor {
    /// The term in which this server began to time leases, as long as it does.
    primary: Option<Term>,
    /// When each lease expires, as far as this server has heard.
    deadlines: OrdMap<LeaseId, Time>,
    /// The deadlines in order, without the leases whose revocation is under way.
    queue: OrdSet<(Time, LeaseId)>,
}

impl Lessor {
    pub(super) fn of(store: &Store, now: Time) -> Self {
        let mut lessor = Self::default();
        for (id, lease) in store.leases() {
            lessor.renew(id, lease.ttl, now);
        }
        lessor
    }

    pub(super) fn renew(&mut self, id: LeaseId, ttl: i64, now: Time) {
        self.set_deadline(id, now + seconds(ttl));
    }

    fn set_deadline(&mut self, id: LeaseId, deadline: Time) {
        self.forget(id);
        self.deadlines.insert(id, deadline);
        self.queue.insert((deadline, id));
    }

    pub(super) fn forget(&mut self, id: LeaseId) {
        if let Some(deadline) = self.deadlines.remove(&id) {
            self.queue.remove(&(deadline, id));
        }
    }

    /// Whether there is no lease to time, and no change of leadership to follow.
    pub(super) fn is_idle(&self, led: Option<Term>) -> bool {
        self.primary == led && (led.is_none() || self.queue.is_empty())
    }

    pub(super) fn next_due(&self) -> Option<Time> {
        self.primary.and(self.queue.get_min()).map(|(at, _)| *at)
    }
}

impl Server {
    /// When each lease expires, on this server's clock. Only the leader has deadlines.
    pub(crate) fn deadlines(&self) -> impl Iterator<Item = (LeaseId, Time)> {
        let deadlines = self.lessor.primary.map(|_| &self.lessor.deadlines);
        deadlines.into_iter().flatten().map(|(id, at)| (*id, *at))
    }

    /// Follows changes of leadership, and revokes the leases whose time is up.
    pub(super) fn tend_leases(&mut self, cx: &mut Context<'_>) {
        let led = self.led_term();
        if self.lessor.primary != led && self.rules.only_leader_expires_leases {
            self.lessor.primary = None;
        }
        // A leader knows every lease once it has applied an entry of its own term.
        if led.is_some()
            && self.lessor.primary != led
            && self.replica.log().term_at(self.applied) == led
        {
            self.promote(cx);
        }
        while self.lessor.next_due().is_some_and(|at| at <= cx.now)
            && let Some((_, lease)) = self.lessor.queue.remove_min()
        {
            self.expire(lease, cx);
        }
    }

    fn promote(&mut self, cx: &mut Context<'_>) {
        self.lessor.primary = self.led_term();
        let (extra, extends) = (self.timing.election, self.rules.new_leader_extends_leases);
        for (id, lease) in self.state.store.leases() {
            let known = self.lessor.deadlines.get(&id).filter(|_| !extends);
            let deadline = known.map_or(cx.now + extra + seconds(lease.ttl), |at| *at);
            self.lessor.set_deadline(id, deadline);
        }
        let leases = self.lessor.deadlines.len();
        if extends && leases > 0 {
            cx.tell(Fact::Server(ServerFact::LeasesExtended { leases, extra }));
        }
    }

    fn expire(&mut self, lease: LeaseId, cx: &mut Context<'_>) {
        // A second revocation could hit a new lease with the same id.
        if self.is_ending(lease) {
            return;
        }
        let (command, leads) = (Command::expiry(lease), self.led_term().is_some());
        match self.replica.leader() {
            Some(leader) if !leads => {
                let term = self.replica.term();
                cx.send(leader, Peer::Propose { term, command });
            }
            Some(leader) if self.propose(leader, command, cx) => {}
            _ => return self.lessor.set_deadline(lease, cx.now + self.timing.resend),
        }
        let ttl = self.store().lease(lease).map_or(0, |it| it.ttl);
        cx.tell(Fact::Server(ServerFact::LeaseExpired { lease, ttl, leads }));
    }

    /// Whether the log has a revocation of the lease that is not applied yet.
    pub(crate) fn is_ending(&self, lease: LeaseId) -> bool {
        let log = self.replica.log();
        log.range(self.applied.next(), log.last_index()).any(|entry| {
            matches!(&entry.content, Content::Command(it) if *it.request == Request::LeaseRevoke(lease))
        })
    }

    /// Handles a keep-alive or a question about the time to live. Their origin repeats both until a leader answers.
    pub(super) fn on_lease_query(
        &mut self,
        origin: ServerId,
        call: CallId,
        request: Arc<Request>,
        cx: &mut Context<'_>,
    ) {
        let Some(term) = self.led_term() else {
            return;
        };
        // The time counts from the arrival, so the lease cannot expire while the leader asks the majority.
        if let Request::LeaseKeepAlive(lease) = *request
            && let Some(ttl) = self.store().lease(lease).map(|it| it.ttl)
            && !self.is_ending(lease)
        {
            self.lessor.renew(lease, ttl, cx.now);
            let confirms = self.rules.renewals_ask_majority;
            cx.tell(Fact::Server(ServerFact::LeaseRenewed {
                lease,
                ttl,
                confirms,
            }));
        }
        if !self.rules.renewals_ask_majority && self.lessor.primary == Some(term) {
            return self.answer_lease_query(origin, call, &request, cx);
        }
        let reader = Reader::Lease {
            origin,
            call,
            request,
            term,
        };
        if !self.readers.values().any(|it| *it == reader) {
            self.begin_read(reader, cx);
        }
    }

    pub(super) fn answer_lease_query(
        &mut self,
        origin: ServerId,
        call: CallId,
        request: &Request,
        cx: &mut Context<'_>,
    ) {
        // A renewal that comes too late waits for the revocation, and then finds no lease.
        if matches!(*request, Request::LeaseKeepAlive(lease) if self.is_ending(lease)) {
            return;
        }
        let Ok(mut reply) = self.store().read(request) else {
            return;
        };
        if let Response::LeaseTimeToLive { id, ttl, .. } = &mut reply.response
            && let Some(deadline) = self.lessor.deadlines.get(id)
        {
            *ttl = (deadline.since(cx.now).as_millis() / 1_000) as i64;
        }
        if origin == self.replica.id() {
            self.answer(call, Ok(reply), cx);
        } else {
            let reply = Box::new(reply);
            cx.send(origin, Peer::LeaseAnswer { call, reply });
        }
    }

    pub(super) fn on_lease_answer(&mut self, call: CallId, reply: Reply, cx: &mut Context<'_>) {
        let revision = self.store().revision();
        self.answer(call, Ok(Reply { revision, ..reply }), cx);
    }
}
