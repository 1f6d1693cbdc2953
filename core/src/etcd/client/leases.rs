//! Leases that the client keeps alive: it renews each three times in its time to live.

use super::calls::Purpose;
use super::{Answer, Client, Context, Failure, Loss, tell};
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
    /// When the client leaves its server, unless the renewal that is under way has an answer by then.
    leave_at: Option<Time>,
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

    pub(super) fn keep_alive(&mut self, lease: LeaseId, ttl: i64, now: Time) {
        let ttl = seconds(ttl);
        let kept = KeptLease {
            renew_at: Some(now + ttl.fraction(1, 3)),
            expires: now + ttl,
            ttl,
            leave_at: None,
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
        kept.leave_at = None;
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
        let now = cx.now;
        let is_due = |at: &mut Time| *at <= now;
        // A server with slow links to the leader answers every probe, so only the late renewal reveals it.
        let leases = self.leases.values_mut();
        let late = leases.filter_map(|kept| kept.leave_at.take_if(is_due));
        if late.count() > 0
            && self.link.state() == ClientState::Connected
            && self.link.has_alternative()
        {
            self.fail_over(Loss::Slow, cx);
            for kept in self.leases.values_mut() {
                kept.renew_at = Some(cx.now);
            }
            self.abandon_calls(|purpose| matches!(purpose, Purpose::Renew(_)));
        }
        let mut due = Vec::new();
        for (&lease, kept) in &mut self.leases {
            if kept.renew_at.take_if(is_due).is_some() {
                kept.leave_at = Some(cx.now + kept.ttl.fraction(1, 2));
                due.push(lease);
            }
        }
        for lease in due {
            self.call(Request::LeaseKeepAlive(lease), Purpose::Renew(lease), cx);
        }
    }

    pub(super) fn next_lease_due(&self) -> Option<Time> {
        let times = |kept: &KeptLease| [kept.renew_at, kept.leave_at, Some(kept.expires)];
        self.leases.values().flat_map(times).flatten().min()
    }

    /// `told` says whether the cluster has reported the end of the lease, or the client assumes it.
    fn lose_lease(&mut self, lease: LeaseId, told: bool, cx: &mut Context<'_>) {
        self.leases.remove(&lease);
        tell(cx, ClientFact::LeaseLost { lease, told });
        self.end_session(lease, cx);
    }
}
