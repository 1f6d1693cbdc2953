//! Scripts that run without a screen.

use quorumscope_core::history::{BEHAVIOUR, Player, Stop};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{Scope, ViolationView};

use crate::source::Source;

/// How much simulated time passes between two looks at what happened.
const STRIDE: Duration = Duration::from_millis(100);

/// How a run came to its end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Finished {
    /// All steps were done, and what time was asked for has passed.
    Done,
    /// The time came before all steps were done.
    Early,
    /// A property was violated, and the run halted.
    Violated,
}

/// Runs an opened script to its end, passing over what waits for a reader; and until `until`, if
/// that is said, whether the script ends before or after. `look` sees the run as it goes on.
pub fn run_to_end(
    player: &mut Player,
    until: Option<Time>,
    mut look: impl FnMut(&Player),
) -> Finished {
    loop {
        let left = until.map_or(STRIDE, |until| until.since(player.now()).min(STRIDE));
        let stop = player.advance(left).stop;
        look(player);
        let (done, steps) = player.progress();
        let at_last = done == steps || (player.waiting().is_some() && done + 1 == steps);
        let over = until.is_some_and(|until| player.now() >= until);
        match stop {
            Some(Stop::Violation) => return Finished::Violated,
            _ if at_last && (over || until.is_none()) => return Finished::Done,
            _ if over && stop != Some(Stop::Waits) => return Finished::Early,
            Some(Stop::Waits) => {
                player.go_on();
                // The words come before what follows them at the same instant.
                look(player);
            }
            Some(Stop::End) | None => {}
        }
    }
}

/// The line that names the release of a recording, if the run has changed since or cannot be verified. A change shows
/// only at the `end`, so a copy of the player runs there, past any violation.
pub(crate) fn release_notice(player: &Player) -> Option<String> {
    player
        .header()
        .behaviour
        .filter(|behaviour| *behaviour != BEHAVIOUR)?;
    let mut copy = player.clone();
    while copy.release_notice().is_none() && copy.script_end().is_some() {
        let (done, steps) = copy.progress();
        if done == steps {
            break;
        }
        copy.go_on();
        copy.advance(STRIDE);
    }
    copy.release_notice()
}

/// What did not come out as it should, each with its place in the script.
pub(crate) fn complaints(source: &Source, player: &Player) -> Vec<String> {
    let failures = player.failures().iter().map(|failure| {
        let at = format!("at {}: {}", failure.time, failure.what);
        source.at(failure.line, at)
    });
    let violations = violations(player).into_iter();
    failures
        .chain(violations.map(|told| format!("{}: {told}", source.name)))
        .collect()
}

/// The violations that the script does not expect, each in one sentence.
pub(crate) fn violations(player: &Player) -> Vec<String> {
    let scope = Scope {
        log: (1, 0),
        details: false,
    };
    let seen = player.view(&scope).violations;
    let unexpected = seen.iter().filter(|violation| !violation.expected);
    unexpected.map(told).collect()
}

/// A violation in one sentence.
fn told(violation: &ViolationView) -> String {
    let ViolationView {
        invariant,
        time,
        event,
        what,
        ..
    } = violation;
    format!("at {time}, event {event}: {invariant} is violated: {what}")
}
