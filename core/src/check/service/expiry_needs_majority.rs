//! No session expires for a time in which no majority existed.
//!
//! ZooKeeper's leader steps down soon after it has lost its quorum, and the next leader gives every session its full
//! timeout. A leader that is paused cannot step down, and expires the overdue sessions when it resumes, so an outage
//! with a paused leader is not judged.

use super::expiries::{Expiry, Stage};
use super::timing::{Timing, Unjudged};
use crate::check::{Clash, Invariant, Property};
use crate::explain::Rule;
use crate::ids::EventId;
use crate::sim::health::{Health, Obstacle};
use crate::sim::{Node, World};
use crate::time::Time;

/// A time without a majority, between one fault or repair and the next.
#[derive(Clone, Copy, Debug)]
struct Outage {
    began: Time,
    /// By this time, every leader has noticed the outage.
    noticed: Time,
    ended: Time,
    /// Whether the run met the assumptions on time meanwhile.
    is_timely: bool,
}

#[derive(Clone, Debug, Default)]
pub(in crate::check) struct ExpiryNeedsMajority {
    /// The latest disturbance that was looked at.
    seen: Option<(Time, EventId)>,
    /// While no majority exists: since when, and the newest commit. A change of members can end an outage without a
    /// repair, but not without a commit.
    lasting: Option<(Time, (u64, u64))>,
    /// The latest outage that was long enough to be noticed.
    latest: Option<Outage>,
    pub(in crate::check) unjudged: Unjudged,
}

impl Invariant for ExpiryNeedsMajority {
    const PROPERTY: Property = Property {
        name: "expiry_needs_majority",
        title: "Expiry needs a majority",
        rule: Rule {
            text: "no session expires while there is no majority, and every session has its full \
                   timeout when a majority returns",
            source: "ZooKeeper, Leader.lead and SessionTrackerImpl",
        },
    };

    fn follow_expiry(&mut self, world: &World, stage: &Stage) -> Result<(), Clash> {
        let (Stage::Committed(expiry), Some(outage)) = (stage, self.latest) else {
            return Ok(());
        };
        let Expiry { client, leader, .. } = *expiry;
        if !(outage.noticed..outage.ended + expiry.timeout).contains(&expiry.proposed_at)
            || world.past.disturbances.has_shared_session
        {
            return Ok(());
        }
        if !outage.is_timely || Timing::of(world, world.now().since(outage.began)).is_none() {
            self.unjudged.note(world);
            return Ok(());
        }
        let Outage { began, ended, .. } = outage;
        Err(Clash {
            what: format!(
                "{leader} expires the session of client {client} for a time in which no majority existed"
            ),
            facts: [
                (leader, format!("had no majority from {began} to {ended}")),
                (
                    leader,
                    format!("proposed the expiry at {}", expiry.proposed_at),
                ),
            ],
        })
    }
}

impl ExpiryNeedsMajority {
    /// Follows the outages through an event or a command.
    pub(in crate::check) fn follow(&mut self, world: &World) {
        let (now, commit) = (world.now(), world.past.commit);
        if let Some(lasting) = self.lasting.as_mut().filter(|(_, known)| *known != commit) {
            *lasting = (now, commit);
        }
        if self.seen != world.past.disturbances.latest {
            self.seen = world.past.disturbances.latest;
            self.follow_disturbance(world);
        }
    }

    #[cold]
    fn follow_disturbance(&mut self, world: &World) {
        let (now, settings) = (world.now(), world.settings());
        if let Some((began, _)) = self.lasting.take() {
            let met = Timing::of(world, now.since(began));
            let timing = met.unwrap_or_else(|| Timing::of_settings(settings));
            let mut noticed = began + timing.unheard_limit + (timing.period + timing.latency) * 2;
            if !settings.protocol.runs_raft() {
                // A Zab leader counts a learner that is still synchronising for all of `init-limit`.
                noticed += settings.tick * u64::from(settings.zab.init_limit);
            }
            if noticed <= now {
                self.latest = Some(Outage {
                    began,
                    noticed,
                    ended: now,
                    is_timely: met.is_some(),
                });
            }
        }
        let is_paused_leader = |node: &Node| node.is_paused() && world.leads(node.id());
        if !has_majority(world) && !world.nodes().iter().any(is_paused_leader) {
            self.lasting = Some((now, world.past.commit));
        }
    }
}

/// Whether some server exchanges messages with a majority. A server with a full disk still answers heartbeats.
fn has_majority(world: &World) -> bool {
    let health = Health { world };
    health.nodes().map(Node::id).any(|id| {
        let answers = |voter| matches!(health.fault(id, voter), None | Some(Obstacle::DiskFull));
        health.elects(id, answers)
    })
}
