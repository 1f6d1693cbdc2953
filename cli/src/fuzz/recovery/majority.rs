//! Only a majority is sound, and all other faults last. That majority must elect a leader, keep it, commit, and serve
//! the clients that have lived through the faults. `TigerBeetle`'s simulator calls this its liveness mode.
//!
//! The phase has two rounds. The first keeps the faults that the adversary has left. The second begins with a whole
//! cluster, whose clients have something to lose.

use quorumscope_core::ids::ServerId;
use quorumscope_core::view::leader_of;

use super::calm::{self, Failed, PATIENCE};
use super::demands::{insist, wait_for_backtracking};
use super::excuses;
use super::tenants::{self, Tenants};
use crate::fuzz::dice::{Beside, Dice};
use crate::fuzz::faults::lasting::Majority;
use crate::fuzz::trial::Trial;

/// Several election timeouts, and several limits of Zab's leader.
const STABLE: &str = "leader for 1500ms";

/// Runs both rounds. What did not come about is the error.
pub(crate) fn outlast(trial: &mut Trial) -> Result<(), Failed> {
    let mut dice = Beside::Majority.dice(trial.world.settings().seed);
    keep_old_faults(trial, &mut dice)?;
    if trial.is_safe() {
        strike_anew(trial, &mut dice)?;
    }
    Ok(())
}

fn keep_old_faults(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    let majority = Majority::draw(&trial.world, dice);
    majority.repair(trial);
    majority.afflict(trial, dice);
    tenants::reconnect(trial, &majority);
    let outcome = keep_leader(trial, &majority)
        .and_then(|()| tenants::settle(trial))
        .and_then(|()| tenants::write(trial, &majority, "outlasted"));
    judge(trial, &majority, outcome, false)
}

fn strike_anew(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    calm::end_faults(trial);
    // The next phase judges a cluster without faults.
    if calm::wait_until(trial, calm::ALIVE, PATIENCE).is_err() {
        return Ok(());
    }
    let majority = Majority::draw(&trial.world, dice);
    let is_slow = majority.strain(trial, dice);
    let is_jolted = dice.percent(50);
    let mut tenants = Tenants::move_in(trial, &majority, dice, is_jolted);
    // Clients ping at regular times after their last request.
    trial.pass(dice.span(1_000, 700_000));
    let is_leader_sound = leader_of(&trial.world).is_some_and(|id| majority.sound.contains(&id));
    tenants.weigh_claims(
        trial,
        &majority,
        is_slow || is_jolted && !is_leader_sound,
        is_jolted,
    );
    majority.afflict(trial, dice);
    let mut has_promoted = false;
    if is_jolted {
        trial.pass(dice.span(1, 500_000));
        majority.jolt(trial, dice);
    } else if dice.percent(30) {
        has_promoted = majority.promote_dead_learner(trial, dice);
    }
    let outcome = keep_leader(trial, &majority)
        .and_then(|()| tenants::write(trial, &majority, tenants::NEWS))
        .and_then(|()| tenants.ask(trial))
        .and_then(|()| tenants.move_out(trial, dice));
    judge(trial, &majority, outcome, has_promoted)
}

fn keep_leader(trial: &mut Trial, majority: &Majority) -> Result<(), Failed> {
    insist(trial, STABLE, PATIENCE)?;
    wait_for_backtracking(trial, &majority.sound);
    Ok(())
}

/// Excuses a failure whose cause is known. A change of members that was under way may have taken the majority from the
/// sound servers, but the promotion of a dead learner must not.
fn judge(
    trial: &Trial,
    majority: &Majority,
    outcome: Result<(), Failed>,
    has_promoted: bool,
) -> Result<(), Failed> {
    let Err(mut failed) = outcome else {
        return Ok(());
    };
    let is_outvoted = !has_promoted && !majority.decides(&trial.world);
    if is_outvoted || excuses::stalls_in_reality(trial, majority) {
        return Ok(());
    }
    let sound: Vec<_> = majority.sound.iter().map(ServerId::to_string).collect();
    failed.premise = format!("a majority is sound ({})", sound.join(", "));
    Err(failed)
}

#[cfg(test)]
mod tests {
    use quorumscope_core::script::parse;

    use super::*;
    use crate::fuzz::trial::shows;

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
