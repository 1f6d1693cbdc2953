//! Leases that the client keeps alive: it renews each three times in its time to live.

use super::calls::Purpose;
use super::{Answer, Client, Context, Failure, tell};
use crate::etcd::api::{Error, LeaseId, Reply, Request, Response};
use crate::etcd::fact::ClientFact;
use crate::etcd::timing::seconds;
use crate::sim::host::ClientState;
use crate::time::{Duration, Time};

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct KeptLease {
    /// `None` while a renewal is under way.
    renew_at: Option<Time>,
    /// When the client gives the lease up, unless a renewal is confirmed.
    expires: Time,
    ttl: Duration,
    /// When the renewal that is under way counts as late.
    late_at: Option<Time>,
    pub(super) is_late: bool,
}

/// The time to live that a renewal has confirmed. It is 0 if the lease has ended.
const fn ttl_of(reply: &Reply) -> i64 {
    match reply.response {
        Response::LeaseKeepAlive { ttl, .. } => ttl,
        _ => 0,
    }
}

impl Client {
    /// The leases that the client keeps alive, also those of its locks.
    pub(crate) fn leases(&self) -> impl Iterator<Item = LeaseId> {
        self.leases.keys().copied()
    }

    /// The shortest time to live among those leases.
    pub(crate) fn shortest_ttl(&self) -> Option<Duration> {
        self.leases.values().map(|kept| kept.ttl).min()
    }

    pub(super) fn keep_alive(&mut self, lease: LeaseId, ttl: i64, now: Time) {
        let ttl = seconds(ttl);
        let kept = KeptLease {
            renew_at: Some(now + ttl.fraction(1, 3)),
            expires: now + ttl,
            ttl,
            late_at: None,
            is_late: false,
        };
        self.leases.insert(lease, kept);
    }

    pub(super) fn on_first_renewal(
        &mut self,
        lease: LeaseId,
        result: Result<Reply, Error>,
        cx: &mut Context<'_>,
    ) {
        let answer = result.and_then(|reply| match ttl_of(&reply) {
            0 => Err(Error::LeaseNotFound),
            ttl => {
                self.keep_alive(lease, ttl, cx.now);
                Ok(Answer::Reply(reply))
            }
        });
        self.finish_running(answer.map_err(Failure::Etcd), cx);
    }

    pub(super) fn on_renewal(
        &mut self,
        lease: LeaseId,
        result: &Result<Reply, Error>,
        cx: &mut Context<'_>,
    ) {
        let Some(kept) = self.leases.get_mut(&lease) else {
            return;
        };
        match result.as_ref().map(ttl_of) {
            Ok(0) => self.lose_lease(lease, true, cx),
            Ok(ttl) => self.keep_alive(lease, ttl, cx.now),
            Err(_) => kept.renew_at = Some(cx.now + self.timing.election.fraction(1, 2)),
        }
    }

    pub(super) fn tend_leases(&mut self, cx: &mut Context<'_>) {
        while let Some((&lease, _)) = self.leases.iter().find(|(_, it)| it.expires <= cx.now) {
            self.lose_lease(lease, false, cx);
        }
        let is_due = |at: &mut Time| *at <= cx.now;
        let may_detour = self.link.state() == ClientState::Connected && self.link.has_alternative();
        let (mut due, mut late) = (Vec::new(), Vec::new());
        for (&lease, kept) in self.leases.iter_mut() {
            if kept.renew_at.take_if(is_due).is_some() {
                // A renewal that is refused and repeated is late from its first attempt on.
                kept.late_at.get_or_insert(cx.now + kept.ttl.fraction(1, 2));
                due.push(lease);
            }
            if kept.late_at.take_if(is_due).is_some() && may_detour {
                kept.is_late = true;
                late.push(lease);
            }
        }
        for lease in due {
            self.call(Request::LeaseKeepAlive(lease), Purpose::Renew(lease), cx);
        }
        for lease in late {
            self.begin_detour(lease, self.link.next_server(), cx);
        }
        self.end_detours(cx);
    }

    pub(super) fn next_lease_due(&self) -> Option<Time> {
        let times = |kept: &KeptLease| [kept.renew_at, kept.late_at, Some(kept.expires)];
        self.leases.values().flat_map(times).flatten().min()
    }

    /// `told` says whether the cluster has reported the end of the lease, or the client assumes it.
    fn lose_lease(&mut self, lease: LeaseId, told: bool, cx: &mut Context<'_>) {
        self.leases.remove(&lease);
        tell(cx, ClientFact::LeaseLost { lease, told });
        let failure = if told {
            Failure::SessionExpired
        } else {
            Failure::Unrenewed
        };
        self.end_session(lease, failure, cx);
    }
}
