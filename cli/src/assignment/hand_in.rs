//! The link that a student hands in for an assignment, and its score.

use quorumscope_core::history::{BEHAVIOUR, Player, release_of};
use quorumscope_core::script::parse_duration;
use quorumscope_core::time::{Duration, Time};
use serde::Deserialize;

use super::Assignment;
use crate::check::Trial;
use crate::examination::{Answer, Drawn, MAX_STOPS, Mark, REPLAY_LIMIT, draw_some, steps};

/// A goal that must last is looked at after each of so many parts of its time. The page looks once a frame.
const SAMPLES: u64 = 10;

/// A student's answers.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
pub(crate) struct HandIn {
    /// The address of the assignment's page.
    pub(crate) assignment: String,
    /// The assignment's version.
    edition: String,
    /// The behaviour of the servers that were asked.
    pub(crate) behaviour: u32,
    /// The number that has drawn the questions and their seeds.
    pub(crate) number: u64,
    pub(crate) name: String,
    /// The seed that each question had, if it was not that of its script.
    seeds: Vec<Option<u64>>,
    pub(crate) answers: Vec<Option<Answer>>,
}

impl HandIn {
    /// The index of each question among all of the assignment, with its mark. The error says why there is no score.
    pub(crate) fn marks(&self, assignment: &Assignment) -> Result<Vec<(usize, Mark)>, String> {
        let page = &assignment.page;
        if self.edition != page.version {
            return Err(format!(
                "not scored, because the link is for version {} of {}, and the folder has version {}. A script, a \
                 condition or the order has changed. Grade it with the folder as it was",
                self.edition.escape_debug(),
                assignment.name,
                page.version
            ));
        }
        let variants = page.questions[0].variants.len() as u64;
        let drawn = draw_some(page.questions.len(), page.draw, variants, self.number);
        let variant = |drawn: &Drawn| drawn.seed as usize - 1;
        let seeds = drawn
            .iter()
            .map(|drawn| page.questions[drawn.question].variants[variant(drawn)].seed);
        if self.answers.len() != drawn.len() || !seeds.eq(self.seeds.iter().copied()) {
            let cause = if self.behaviour == BEHAVIOUR {
                "It was edited, or another release or another solution of a task has chosen other seeds".to_owned()
            } else {
                format!(
                    "Grade it with {}, which built its page",
                    release_of(self.behaviour)
                )
            };
            return Err(format!(
                "not scored, because the link does not have the questions and seeds of number {}. {cause}",
                self.number
            ));
        }
        let marks = drawn.iter().zip(&self.answers).map(|(drawn, answer)| {
            let trial = assignment.trial(drawn.question, variant(drawn));
            let mark = match answer {
                Some(Answer::Choice(choice)) if trial.right.contains(choice) => Mark::Right,
                Some(Answer::Acts(recording)) => replay(trial, recording),
                _ => Mark::Wrong,
            };
            (drawn.question, mark)
        });
        Ok(marks.collect())
    }
}

/// Judges the recording of a task. It counts only if it continues the assigned start, and ends at the goal.
fn replay(trial: &Trial, recording: &str) -> Mark {
    let Ok(mut run) = Player::open(recording) else {
        return Mark::Unreadable;
    };
    let (setup, begun) = (trial.start.clone().script(), trial.start.now());
    let recorded = steps(recording);
    let is_after_start = |line: &&str| {
        let time = line
            .strip_prefix("at ")
            .and_then(|rest| parse_duration(rest.split(' ').next()?).ok());
        time.is_some_and(|time| Time::ZERO + time >= begun)
    };
    let own = recorded
        .strip_prefix(&steps(&setup)[..])
        .unwrap_or_default();
    let end = run.script_end().filter(|end| *end <= REPLAY_LIMIT);
    let (Some((goal, span)), Some(end)) = (&trial.goal, end) else {
        return Mark::Wrong;
    };
    if own.is_empty() || !own.iter().all(is_after_start) || end < begun + *span {
        return Mark::Wrong;
    }
    let is_solved = (0..=SAMPLES).rev().all(|left| {
        let instant =
            Time::ZERO + Duration::from_micros(end.as_micros() - span.as_micros() * left / SAMPLES);
        // A run stops at each violation.
        for _ in 0..MAX_STOPS {
            run.advance(instant.since(run.now()));
            if run.now() >= instant {
                break;
            }
        }
        run.holds(goal)
    });
    if is_solved { Mark::Right } else { Mark::Wrong }
}
