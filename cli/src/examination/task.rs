//! Judges the recording of a task, whichever release made it. `static/examination.js` follows the same rules.

use quorumscope_core::history::Player;
use quorumscope_core::time::Time;
use quorumscope_core::view::Scope;

/// A recording is replayed up to this simulated time: one hour.
pub(crate) const REPLAY_LIMIT: Time = Time::from_millis(3_600_000);

/// A replay stops at each violation, and is resumed at most so often.
pub(crate) const MAX_STOPS: usize = 32;

/// The behaviour of the first release that had an examination.
const FIRST_BEHAVIOUR: u32 = 9;

/// How an answer counts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Mark {
    Right,
    Wrong,
    /// The recording comes from a release with this behaviour, and this release cannot reproduce its run. It counts
    /// as right, because the page stores a recording only when the task is solved.
    Credited(u32),
    /// The recording is no valid script, and counts as wrong.
    Unreadable,
}

impl Mark {
    pub(crate) fn is_right(self) -> bool {
        matches!(self, Self::Right | Self::Credited(_))
    }
}

/// Judges a recording. `setup` is the recording of the run as the student met it.
pub(super) fn judge(setup: &str, recording: &str, goal: impl Fn(&mut Player) -> bool) -> Mark {
    let Ok(mut run) = Player::open(recording) else {
        return Mark::Unreadable;
    };
    let (setup, recorded) = (steps(setup), steps(recording));
    let Some(end) = run.script_end().filter(|_| extends(&setup, &recorded)) else {
        return Mark::Wrong;
    };
    let mut is_solved = false;
    for _ in 0..MAX_STOPS {
        run.advance(REPLAY_LIMIT.since(run.now()));
        is_solved |= goal(&mut run);
        if run.now() >= end.min(REPLAY_LIMIT) {
            break;
        }
    }
    let diverged = run.view(&Scope::default()).diverged;
    // A corrected fault may move the times of the setup, too.
    if is_solved && (diverged || recorded.starts_with(&setup)) {
        return Mark::Right;
    }
    match run.header().behaviour {
        Some(behaviour @ FIRST_BEHAVIOUR..) if diverged => Mark::Credited(behaviour),
        _ => Mark::Wrong,
    }
}

/// The header and the commands of a recording, without the lines that depend on the release.
pub(crate) fn steps(recording: &str) -> Vec<&str> {
    let is_step = |line: &&str| {
        let keyword = line.split(' ').next();
        !line.is_empty() && !matches!(keyword, Some("behaviour" | "expect" | "end"))
    };
    recording.lines().filter(is_step).collect()
}

/// Whether a recording has the steps of the setup, at any times, and then at least one command of the student.
fn extends(setup: &[&str], recorded: &[&str]) -> bool {
    fn command(line: &str) -> Option<&str> {
        Some(line.strip_prefix("at ")?.split_once(' ')?.1)
    }
    let mut pairs = setup.iter().zip(recorded);
    let own = recorded.get(setup.len()..).unwrap_or_default();
    pairs.all(|(a, b)| command(a).unwrap_or(a) == command(b).unwrap_or(b))
        && !own.is_empty()
        && own.iter().all(|line| command(line).is_some())
}
