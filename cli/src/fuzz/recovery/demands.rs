//! Runs the lines by which a system says what must work once the faults have ended.

use quorumscope_core::script::{Names, Step, holds, parse_line_with};
use quorumscope_core::time::Duration;

use super::calm::{Failed, wait_until};
use super::silence::silence;
use crate::fuzz::dice::Beside;
use crate::fuzz::trial::Trial;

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

/// Lets time pass, and makes the recording pass it, too. A recording has times only on its commands, so without one that
/// changes nothing, the script of a finding would make its demand too early.
fn pass_on_record(trial: &mut Trial, duration: Duration) {
    trial.pass(duration);
    if trial.is_safe() {
        trial.order("drop none");
    }
}
