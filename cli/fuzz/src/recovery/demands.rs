//! Runs the lines by which a system says what must work once the faults have ended.

use quorumscope_core::ids::ServerId;
use quorumscope_core::raft::{Index, ProgressState};
use quorumscope_core::script::{Names, Step, holds, parse_line_with};
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;
use quorumscope_core::view::leader_of;

use super::calm::{Failed, wait_until};
use super::silence::silence;
use crate::dice::Beside;
use crate::trial::Trial;

/// How long an `until` without `within` may take: many times the longest backoff of a Paxos proposer.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(60);

/// Runs commands, `wait`, `until` and `expect` as a script would, and `silence SERVER …` by [`silence`].
pub(crate) fn demand(trial: &mut Trial, lines: &[String]) -> Result<(), Failed> {
    let names = Names::for_grammar(trial.world.settings().protocol);
    let mut dice = Beside::Silence.dice(trial.world.settings().seed);
    for line in lines {
        if !trial.is_safe() {
            break;
        }
        if let Some(candidates) = line.strip_prefix("silence ") {
            silence(trial, &mut dice, &candidates.split(' ').collect::<Vec<_>>());
            continue;
        }
        let step = parse_line_with(line, 1, &names).ok().flatten();
        match step.unwrap_or_else(|| panic!("\"{line}\" is no step")) {
            Step::Command { command, .. } => {
                trial.command(&command);
            }
            Step::Wait(duration) => pass_on_record(trial, duration),
            Step::Until { condition, within } => {
                let timeout = within.unwrap_or(RECOVERY_TIMEOUT);
                wait_until(trial, &condition.to_string(), timeout)?;
            }
            Step::Expect(condition) => {
                pass_on_record(trial, Duration::ZERO);
                if !holds(&condition, &trial.world) {
                    let what = format!("\"{condition}\" does not hold");
                    return Err(Failed::new(what, Step::Expect(condition)));
                }
            }
            _ => panic!("\"{line}\" cannot be part of a recovery check"),
        }
    }
    Ok(())
}

/// Waits for a condition, so that the script of a finding begins to wait at the same instant.
pub(super) fn insist(trial: &mut Trial, what: &str, patience: Duration) -> Result<(), Failed> {
    pass_on_record(trial, Duration::ZERO);
    wait_until(trial, what, patience)
}

/// Lets time pass while the leader keeps lowering `nextIndex` for one of the followers. Figure 2 of the Raft paper needs
/// a round trip for each entry that a follower lacks, which for a long log takes longer than any demand waits.
pub(super) fn wait_for_backtracking(trial: &mut Trial, followers: &[ServerId]) {
    if trial.world.settings().raft.algorithm.fast_backtracking {
        return;
    }
    for &follower in followers {
        while let Some(before) = probed_index(&trial.world, follower) {
            trial.pass(Duration::from_secs(2));
            if probed_index(&trial.world, follower).is_none_or(|after| after >= before) {
                break;
            }
        }
    }
}

/// The leader's `nextIndex` for a follower, while it still looks for the place where their logs agree.
pub(super) fn probed_index(world: &World, follower: ServerId) -> Option<Index> {
    let leader = world.server(leader_of(world)?)?.raft()?;
    let progress = leader.progress(follower)?;
    (progress.state() == ProgressState::Probe).then(|| progress.next_index())
}

/// Lets time pass, and makes the recording pass it, too. A recording has times only on its commands, so without one that
/// changes nothing, the script of a finding would make its demand too early.
fn pass_on_record(trial: &mut Trial, duration: Duration) {
    trial.pass(duration);
    if trial.is_safe() {
        trial.order("drop none");
    }
}

#[cfg(test)]
mod tests {
    use quorumscope_core::script::parse;

    use super::*;

    #[test]
    fn the_demands_wait_only_while_a_leader_walks_back_through_its_log() {
        let waited = |setting: &str, fault: &str| {
            let header = format!("servers 3\nset fast-backtracking {setting}");
            let mut trial = Trial::new(parse(&header).unwrap().header);
            let writes = "request S1; ".repeat(200);
            let script = format!(
                "timeout S1; wait 200ms; crash S3; {writes}wait 2s; crash S1; restart S3; timeout S2; until S2 leader; {fault}"
            );
            let lines: Vec<_> = script.split("; ").map(str::to_owned).collect();
            assert!(demand(&mut trial, &lines).is_ok());
            let start = trial.world.now();
            wait_for_backtracking(&mut trial, &[ServerId::new(2), ServerId::new(3)]);
            trial.world.now().since(start).as_millis()
        };
        // 200 round trips of 20 to 30 ms.
        assert_eq!(waited("off", "wait 1ms"), 6_000);
        assert_eq!(waited("off", "cut S3 -> S2"), 2_000);
        assert_eq!(waited("on", "wait 1ms"), 0);
    }
}
