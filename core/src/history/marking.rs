//! Marks the recording that a student has handed in for a task, for the page and for `grade`.

use super::{BEHAVIOUR, Goal, Player};
use crate::script::{Setting, parse_duration};
use crate::time::{Duration, Time};
use crate::view::Scope;

/// A recording is replayed up to this simulated time: one hour.
const REPLAY_LIMIT: Time = Time::from_millis(3_600_000);

/// A replay stops at each violation, and is resumed at most so often.
const MAX_STOPS: usize = 32;

/// Up to this behaviour, the page did not look at a goal after every event. Its recordings keep the rules of their time.
const LAST_SAMPLED: u32 = 11;

/// Under those rules, an assignment's goal with a span is looked at after each of so many parts of that span.
const SAMPLES: u64 = 10;

/// The lines that a hand-in of behaviour 17 adds to a set-up. The student's recording from that release lacks them.
const KEPT_ANSWERS: [&str; 2] = ["set quick-reconnect off", "off serve_only_with_majority"];

/// What a task is part of.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Paper {
    /// The examination of the built-in course.
    Examination,
    /// A lecturer's assignment.
    Assignment,
}

/// How an answer counts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TaskMark {
    /// It is right.
    Right,
    /// It is wrong.
    Wrong,
    /// The recording comes from a release with this behaviour, and this release cannot reproduce its run. It counts
    /// as right, because the page stores a recording only when the task is solved.
    Credited(u32),
    /// The recording is no valid script, and counts as wrong.
    Unreadable,
}

impl TaskMark {
    /// Whether the answer gets its point.
    pub const fn is_right(self) -> bool {
        matches!(self, Self::Right | Self::Credited(_))
    }
}

impl Paper {
    /// The behaviour of the first release that had such a paper.
    const fn first_behaviour(self) -> u32 {
        match self {
            Self::Examination => 9,
            Self::Assignment => 11,
        }
    }
}

impl Goal {
    /// Marks a recording. `setup` is the recording of the run as the student met it.
    pub fn mark(&self, paper: Paper, setup: &str, recording: &str) -> TaskMark {
        // The student has solved the task with the sessions of the recording's release.
        let opened = Player::open(recording)
            .and_then(|run| Player::open_as_handed_in(recording, run.header().behaviour));
        let Ok(mut run) = opened else {
            return TaskMark::Unreadable;
        };
        let (start, behaviour) = (end_of(setup), run.header().behaviour);
        let (mut setup, recorded) = (steps(setup), steps(recording));
        if behaviour.is_some_and(|own| own < BEHAVIOUR) {
            setup.retain(|line| !KEPT_ANSWERS.contains(line) || recorded.contains(line));
        }
        let Some(end) = run.script_end().filter(|_| extends(&setup, &recorded)) else {
            return TaskMark::Wrong;
        };
        // A student can rewind a figure to before its start.
        let mut own = recorded[setup.len()..]
            .iter()
            .filter_map(|line| timed(line));
        let is_in_time = own.all(|(at, _)| at >= start) && end <= REPLAY_LIMIT;
        let is_sampled = behaviour.is_none_or(|behaviour| behaviour <= LAST_SAMPLED);
        let is_solved = match paper {
            Paper::Examination if is_sampled => self.holds_at_a_stop(&mut run, end),
            Paper::Assignment if !is_in_time => false,
            Paper::Assignment if is_sampled => {
                end >= start + self.span() && self.holds_in_samples(&mut run, end)
            }
            _ => {
                run.watch(self, start);
                advance_to(&mut run, end.min(REPLAY_LIMIT));
                run.watch(self, start).reached.is_some()
            }
        };
        // The digest is compared when the script ends.
        advance_to(&mut run, end.min(REPLAY_LIMIT));
        run.advance(Duration::ZERO);
        // A corrected fault may move the times of the setup, too.
        let diverged = behaviour
            .filter(|own| *own >= paper.first_behaviour() && run.view(&Scope::default()).diverged);
        let may_differ = diverged.is_some()
            || paper == Paper::Examination && run.view(&Scope::default()).diverged;
        match diverged {
            _ if is_solved && (may_differ || recorded.starts_with(&setup)) => TaskMark::Right,
            Some(behaviour) => TaskMark::Credited(behaviour),
            None => TaskMark::Wrong,
        }
    }

    /// The examination's former rule: the goal holds at a violation, or at the end.
    fn holds_at_a_stop(&self, run: &mut Player, end: Time) -> bool {
        let mut is_solved = false;
        for _ in 0..MAX_STOPS {
            run.advance(REPLAY_LIMIT.since(run.now()));
            is_solved |= run.holds(self.condition());
            if run.now() >= end.min(REPLAY_LIMIT) {
                break;
            }
        }
        is_solved
    }

    /// An assignment's former rule: the goal holds at the end, and at even intervals in the span before it.
    fn holds_in_samples(&self, run: &mut Player, end: Time) -> bool {
        (0..=SAMPLES).rev().all(|left| {
            advance_to(run, end - self.span().fraction(left, SAMPLES));
            run.holds(self.condition())
        })
    }
}

fn advance_to(run: &mut Player, instant: Time) {
    for _ in 0..MAX_STOPS {
        let advanced = run.advance(instant.since(run.now()));
        if advanced.now >= instant && advanced.stop.is_none_or(|stop| stop == super::Stop::End) {
            break;
        }
    }
}

/// The header and the commands of a recording, without the lines that depend on the release.
fn steps(recording: &str) -> Vec<&str> {
    let is_step = |line: &&str| {
        // An older recording implies such a setting, and today's recording of the same set-up spells it out.
        let setting = line.strip_prefix("set ").and_then(|rest| rest.parse().ok());
        !line.is_empty()
            && !setting
                .as_ref()
                .is_some_and(Setting::keeps_earlier_behaviour)
            && !matches!(line.split(' ').next(), Some("behaviour" | "expect" | "end"))
    };
    recording.lines().filter(is_step).collect()
}

fn end_of(recording: &str) -> Time {
    let end = recording
        .lines()
        .rev()
        .find_map(|line| line.strip_prefix("end "));
    Time::ZERO
        + end
            .and_then(|rest| parse_duration(rest.split(' ').next()?).ok())
            .unwrap_or_default()
}

/// The time and the command of a line of a recording.
fn timed(line: &str) -> Option<(Time, &str)> {
    let (time, command) = line.strip_prefix("at ")?.split_once(' ')?;
    Some((Time::ZERO + parse_duration(time).ok()?, command))
}

/// Whether a recording has the steps of the setup, at any times, and then at least one command of the student.
fn extends(setup: &[&str], recorded: &[&str]) -> bool {
    fn untimed(line: &str) -> &str {
        timed(line).map_or(line, |(_, command)| command)
    }
    let own = recorded.get(setup.len()..).unwrap_or_default();
    setup
        .iter()
        .zip(recorded)
        .all(|(one, other)| untimed(one) == untimed(other))
        && !own.is_empty()
        && own.iter().all(|line| timed(line).is_some())
}
