//! Only a majority is sound, and all other faults last. That majority must elect a leader, keep it, commit, and serve
//! the clients that have lived through the faults. `TigerBeetle`'s simulator calls this its liveness mode.
//!
//! The phase has three rounds, and each demand must be met within [`PATIENCE`].
//!
//! 1. The faults that the adversary has left last. A leader stays, and a write succeeds. Every old client gets its
//!    answers, or is told that its session has ended.
//! 2. All servers recover, and the [`Tenants`] move in. Then another minority fails. The links may be slow, a sound
//!    server may fail for a while, or an operator may try to promote a dead learner.
//! 3. All servers recover again, and then suffer an [`outage`].

use quorumscope_core::ids::ServerId;
use quorumscope_core::spec::Ability;

use super::calm::{self, Failed, PATIENCE};
use super::demands::{insist, wait_for_backtracking};
use super::excuses::{self, Demand, Excuse};
use super::outage;
use super::tenants::{self, Tenants};
use crate::dice::{Beside, Dice};
use crate::faults::lasting::{LATE, Majority};
use crate::trial::Trial;

/// Several election timeouts, and several limits of Zab's leader.
const STABLE: &str = "leader for 1500ms";

/// The znode or key that the tenants of the second round watch.
const NEWS: &str = "tidings";

/// Runs all rounds. What did not come about is the error.
pub(crate) fn outlast(trial: &mut Trial) -> Result<(), Failed> {
    let mut dice = Beside::Majority.dice(trial.world.settings().seed);
    keep_old_faults(trial, &mut dice)?;
    for round in [strike_anew, outage::survive] {
        if trial.is_safe() && becomes_whole(trial) {
            round(trial, &mut dice)?;
        }
    }
    Ok(())
}

/// Ends all faults, and returns whether the cluster has recovered. If it has not, the next phase judges it.
fn becomes_whole(trial: &mut Trial) -> bool {
    calm::end_faults(trial);
    // Late answers that are still on their way would pass for signs of life during the next fault.
    trial.pass(LATE);
    calm::wait_until(trial, calm::ALIVE, PATIENCE).is_ok()
}

fn keep_old_faults(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    let majority = Majority::draw(&trial.world, dice);
    majority.repair(trial);
    majority.afflict(trial, dice);
    tenants::reconnect(trial);
    let outcome = keep_leader(trial, &majority)
        .and_then(|()| tenants::settle(trial))
        .and_then(|()| tenants::write(trial, &majority, "outlasted"));
    judge(trial, &majority, outcome, false)
}

fn strike_anew(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    let majority = Majority::draw(&trial.world, dice);
    let is_slow = majority.strain(trial, dice);
    let is_jolted = dice.percent(50);
    let mut tenants = Tenants::move_in(trial, NEWS, 40, dice);
    if is_slow {
        tenants.excuse_all(Excuse::SlowLinks);
    }
    tenants.note_failing(trial, &majority.faulty);
    majority.afflict(trial, dice);
    tenants.note_silent_servers(&trial.world, &majority);
    let mut has_promoted = false;
    if is_jolted {
        trial.pass(dice.span(1, 500_000));
        if !trial.world.settings().protocol.has(Ability::Znodes) {
            tenants.excuse_all(Excuse::LeaseNotRenewed);
        }
        majority.jolt(trial, dice);
        tenants.note_silent_servers(&trial.world, &majority);
        majority.end_jolt(trial, dice);
    } else if dice.percent(30) {
        has_promoted = majority.promote_dead_learner(trial, dice);
    }
    let outcome = keep_leader(trial, &majority)
        .and_then(|()| tenants::write(trial, &majority, NEWS))
        .and_then(|()| tenants.ask(trial, &majority))
        .and_then(|()| tenants.move_out(trial, dice));
    judge(trial, &majority, outcome, has_promoted)
}

fn keep_leader(trial: &mut Trial, majority: &Majority) -> Result<(), Failed> {
    let mut outcome = insist(trial, STABLE, PATIENCE);
    // A leader serves no clients while it cannot commit, and it cannot commit while it walks back through a long log.
    if outcome.is_err() && !trial.world.settings().raft.algorithm.fast_backtracking {
        wait_for_backtracking(trial, &majority.sound);
        outcome = insist(trial, STABLE, PATIENCE);
    }
    outcome.map_err(|failed| failed.of(Demand::Leader))?;
    wait_for_backtracking(trial, &majority.sound);
    Ok(())
}

/// Excuses a failure whose cause is known. A change of members that was under way may have taken the majority from the
/// sound servers, but the promotion of a dead learner must not.
fn judge(
    trial: &mut Trial,
    majority: &Majority,
    outcome: Result<(), Failed>,
    has_promoted: bool,
) -> Result<(), Failed> {
    let outcome = outcome.or_else(|failed| {
        let is_outvoted =
            !has_promoted && excuses::is_outvoted(&trial.world, majority, failed.kind);
        let excuse = is_outvoted.then_some(Excuse::MembersChanged);
        let excuse = excuse.or_else(|| excuses::standstill(trial, majority, failed.kind));
        trial.excuses.insert(excuse.ok_or(failed)?);
        tenants::leave_servers_without_majority(trial)
    });
    outcome.map_err(|failed| {
        let sound: Vec<_> = majority.sound.iter().map(ServerId::to_string).collect();
        let premise = format!("a majority is sound ({})", sound.join(", "));
        Failed { premise, ..failed }
    })
}

#[cfg(test)]
mod tests {
    use quorumscope_core::script::parse;

    use super::*;
    use crate::trial::shows;

    #[test]
    fn a_majority_that_keeps_no_leader_is_a_finding_that_replays() {
        // A vote comes back in time, but check-quorum then deposes the leader before its first answer.
        let header = "servers 3\nset check-quorum on\nset latency 90ms";
        let mut trial = Trial::new(parse(header).unwrap().header);
        let end = outlast(&mut trial);
        let finding = trial.outcome(1, end.err()).finding.unwrap();
        assert!(
            finding.what.starts_with("a majority is sound (S"),
            "{}",
            finding.what
        );
        assert!(finding.script.contains("until leader for 1.5s"));
        assert!(shows(&finding));
    }
}
