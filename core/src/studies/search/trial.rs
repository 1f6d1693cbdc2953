//! Judges one run: it violates an invariant, leaves the cluster stuck, or does no harm.

use super::demand::Demand;
use crate::history::{Attempt, Ended};
use crate::script::{Script, Setting, Step};
use crate::sim::health::Health;
use crate::sim::{Node, World};
use crate::time::{Duration, Time};
use crate::view::leader_of;

/// The property that a stuck cluster lacks. It is no invariant, because no finite run can refute it.
pub(super) const LIVENESS: &str = "liveness";

/// After the last act, a cluster gets so many of its longest election timeouts to settle,
const SETTLING: u64 = 2;
/// and it is stuck if it has not worked at any moment from then until so many have passed.
const PATIENCE: u64 = 12;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Outcome {
    Harmless,
    /// The property, and when it was seen to fail.
    Failed(&'static str, Time),
}

#[derive(Clone, Debug)]
pub(super) struct Trial {
    attempt: Attempt,
    /// From when on the cluster has to work, if progress is judged.
    settled: Option<Time>,
    /// The same acts under correct Raft, until they are tried. A cluster that is stuck there, too, proves nothing.
    control: Option<Script>,
    limit: Time,
    /// The script's last step, if its failure is looked for.
    demand: Option<Demand>,
}

impl Trial {
    /// Looks for a violation until `limit`.
    pub(super) fn of_safety(script: Script, limit: Time) -> Option<Self> {
        Some(Self {
            attempt: Attempt::new(script, limit)?,
            settled: None,
            control: None,
            limit,
            demand: None,
        })
    }

    /// Looks for a violation, and for a standstill after the last of the script's timed acts.
    pub(super) fn of_progress(script: Script) -> Option<Self> {
        let (settled, limit) = (after_acts(&script, SETTLING), deadline(&script));
        Some(Self {
            settled: Some(settled),
            control: Some(with_correct_rules(script.clone())),
            ..Self::of_safety(script, limit)?
        })
    }

    /// Looks for the failure of a demand after the script's steps.
    pub(super) fn of_demand(script: &Script, demand: &Demand) -> Option<Self> {
        Some(Self {
            demand: Some(demand.clone()),
            ..Self::of_safety(demand.after(script)?, Time::MAX)?
        })
    }

    pub(super) fn go_on(&mut self, events: u32) -> Option<Outcome> {
        // Every event is looked at, so that the outcome does not depend on the size of a slice.
        (0..events).find_map(|_| self.step())
    }

    fn step(&mut self) -> Option<Outcome> {
        let ended = self.attempt.go_on(1);
        let world = self.attempt.world();
        if let Some(Ended::Violated(violation)) = ended {
            return Some(Outcome::Failed(violation.invariant, violation.time));
        }
        if self.settled.is_some_and(|settled| settled <= world.now()) && works(world) {
            return Some(match self.control {
                Some(_) => Outcome::Harmless,
                None => Outcome::Failed(LIVENESS, self.limit),
            });
        }
        ended?;
        if (self.demand.as_ref()).is_some_and(|demand| demand.fails_alike(&self.attempt)) {
            return Some(Outcome::Failed(LIVENESS, world.now()));
        }
        let control = self.control.take().filter(|_| is_whole(world));
        match control.and_then(|script| Attempt::new(script, self.limit)) {
            Some(attempt) => self.attempt = attempt,
            None => return Some(Outcome::Harmless),
        }
        None
    }
}

/// The time at which a cluster that still does not work is called stuck.
pub(super) fn deadline(script: &Script) -> Time {
    after_acts(script, PATIENCE)
}

fn after_acts(script: &Script, timeouts: u64) -> Time {
    let last = script.steps.iter().rev().find_map(|step| match step.value {
        Step::Command { at, .. } => at,
        _ => None,
    });
    let (_, timeout) = script
        .header
        .world()
        .unwrap_or_default()
        .raft
        .election_timeout;
    last.unwrap_or(Time::ZERO) + Duration::from_micros(timeout.as_micros() * timeouts)
}

pub(super) fn with_correct_rules(mut script: Script) -> Script {
    script.header.rules_off.clear();
    script
        .header
        .settings
        .retain(|setting| !matches!(setting, Setting::Variant(_)));
    script
}

/// Whether there is a leader, and it has committed every entry of its own term.
pub(super) fn works(world: &World) -> bool {
    let leader = leader_of(world).and_then(|leader| Health { world }.raft(leader));
    leader.is_some_and(|leader| {
        let last = leader.log().last_index();
        leader.commit_index() == last || leader.log().term_at(last) != Some(leader.term())
    })
}

/// Whether all servers run, and no link is cut or slowed.
pub(super) fn is_whole(world: &World) -> bool {
    let servers = || world.nodes().iter().map(Node::id);
    servers().all(|from| {
        servers().all(|to| {
            Health { world }.fault(from, to).is_none()
                && (from == to
                    || world.network().link(from.into(), to.into()).latency
                        == world.settings().link.latency)
        })
    })
}
