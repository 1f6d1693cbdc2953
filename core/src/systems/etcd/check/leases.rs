//! A lease lasts at least as long as its client may assume.

use super::{Checker, LEASES_LAST, Verdict, Witness, violated};
use crate::etcd::api::{LeaseId, Request, Response};
use crate::etcd::state::Command;
use crate::etcd::{fast_clock, seconds};
use crate::ids::{ClientId, ServerId};
use crate::sim::World;
use crate::time::Time;

/// The latest lease that had an id.
#[derive(Clone, Copy, Debug)]
pub(super) struct Life {
    promise: Option<Promise>,
    end: Option<End>,
    /// When the lease before it ended, if the id was used before.
    previous_end: Option<Time>,
}

#[derive(Clone, Copy, Debug)]
struct Promise {
    to: ClientId,
    by: ServerId,
    until: Time,
}

#[derive(Clone, Copy, Debug)]
struct End {
    at: Time,
    by: ServerId,
    /// Otherwise a client revoked the lease.
    expired: bool,
}

/// A client counts from the moment at which it sent its request, and allows for a leader whose clock runs fast.
fn promise(world: &World, to: ClientId, by: ServerId, sent: Time, ttl: i64) -> Promise {
    let drift = u64::from(world.settings().raft.max_drift_ppm);
    Promise {
        to,
        by,
        until: sent + seconds(ttl).fraction(1_000_000, 1_000_001 + drift),
    }
}

impl Life {
    fn check(self, world: &World, lease: LeaseId) -> Verdict {
        match (self.promise, self.end) {
            (Some(Promise { to, by, until }), Some(end)) if end.expired && end.at < until => {
                let fast = fast_clock(world, end.by)
                    .map(|excess| format!(", because the clock of {} {excess}", end.by));
                violated(
                    LEASES_LAST,
                    format!(
                        "lease {lease} expires {} before the time that {to} was promised{}",
                        until.since(end.at),
                        fast.unwrap_or_default()
                    ),
                    [
                        (by, format!("confirmed the lease until {until}")),
                        (end.by, format!("revoked it at {}", end.at)),
                    ],
                )
            }
            _ => Ok(()),
        }
    }
}

impl Checker {
    /// Follows a committed command that has succeeded.
    pub(super) fn follow_lease(
        &mut self,
        world: &World,
        command: &Command,
        response: &Response,
        by: ServerId,
    ) -> Verdict {
        if let Response::LeaseGrant { id, ttl } = *response {
            let asked = command
                .call
                .and_then(|id| Some((id.client, self.writes.get(&id)?.sent)));
            let promise = asked.map(|(client, sent)| promise(world, client, by, sent, ttl));
            let previous_end = self.leases.get(&id).and_then(|it| Some(it.end?.at));
            self.leases.insert(
                id,
                Life {
                    promise,
                    end: None,
                    previous_end,
                },
            );
        }
        if let Request::LeaseRevoke(id) = *command.request
            && let Some(life) = self.leases.get_mut(&id)
        {
            life.end = Some(End {
                at: world.now(),
                by,
                expired: command.call.is_none(),
            });
            return life.check(world, id);
        }
        Ok(())
    }

    pub(super) fn check_renewal(
        &mut self,
        world: &World,
        witness: Witness,
        sent: Time,
        response: &Response,
    ) -> Verdict {
        let Response::LeaseKeepAlive { id, ttl: ttl @ 1.. } = *response else {
            return Ok(());
        };
        // If the id was granted again meanwhile, the renewal may belong to either lease.
        let Some(life) = self
            .leases
            .get_mut(&id)
            .filter(|it| it.previous_end.is_none_or(|end| end < sent))
        else {
            return Ok(());
        };
        let new = promise(world, witness.client, witness.server, sent, ttl);
        if life.promise.is_none_or(|old| old.until < new.until) {
            life.promise = Some(new);
        }
        life.check(world, id)
    }
}
