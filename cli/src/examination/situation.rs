//! A question of the examination with the cluster that answers it.

use std::sync::LazyLock;

use quorumscope_core::figure;
use quorumscope_core::history::{BEHAVIOUR, Player};
use quorumscope_core::time::Duration;

use super::{Answer, Drawn, TEXT};
use crate::document::passage::Passage;
use crate::document::question::Question;
use crate::document::{Document, Format, chapter};

/// The longest run of a task that is replayed, in simulated time.
const LONGEST: Duration = Duration::from_secs(600);

/// The line of each script that the drawing replaces.
const SEED: &str = "\nseed 1\n";

/// How many questions there are to draw from.
pub(super) fn count() -> usize {
    static COUNT: LazyLock<usize> = LazyLock::new(|| read(1).questions.len());
    *COUNT
}

/// Whether a question is a task.
#[cfg(test)]
pub(super) fn is_task(question: usize) -> bool {
    read(1).questions[question].0.is_task
}

/// All questions, with this seed in their scripts.
fn read(seed: u64) -> Document {
    let text = TEXT.replace(SEED, &format!("\nseed {seed}\n"));
    let (_, head) = chapter::read(&text);
    Document::read(&text[head..], head, Format::Markdown)
}

/// A question, the run in which its reader meets it, and how that run goes on.
pub struct Situation {
    question: Question,
    start: Player,
    right: Vec<bool>,
}

impl Situation {
    /// Lets the cluster answer a question.
    ///
    /// # Panics
    ///
    /// If there is no such question.
    pub fn new(drawn: Drawn) -> Self {
        const TRIED: &str = "a test tries every question with every seed";
        let mut document = read(drawn.seed);
        let (question, figure) = document.questions.swap_remove(drawn.question);
        let figure = &document.figures[figure.expect(TRIED)];
        let script = figure.script.text();
        let mut start = Player::open(script).expect(TRIED);
        let written = figure.setting("start").map_or("", Passage::text);
        figure::reach(&mut start, script, written).expect(TRIED);
        let mut run = start.clone();
        if !question.is_task {
            go_on(&mut run, &question).expect(TRIED);
        }
        let choices = question.choices.iter();
        let right = choices.map(|choice| holds(&mut run, choice.condition.as_ref()));
        let right = right.collect();
        Self {
            question,
            start,
            right,
        }
    }

    /// What is asked.
    pub fn text(&self) -> &str {
        self.question.text.text()
    }

    /// Whether it is a task.
    pub fn is_task(&self) -> bool {
        self.question.is_task
    }

    /// Of each choice, whether it is right.
    pub fn right(&self) -> &[bool] {
        &self.right
    }

    /// The run as its reader meets it.
    pub fn start(&self) -> &Player {
        &self.start
    }

    /// A recording that solves the task; none if what the task says about it does not.
    pub fn solution(&self) -> Option<String> {
        let mut run = self.start.clone();
        go_on(&mut run, &self.question)?;
        Some(run.script())
    }

    /// Judges an answer.
    pub fn is_right(&self, answer: &Answer) -> bool {
        match answer {
            Answer::Choice(place) => self.right.get(*place) == Some(&true),
            Answer::Acts(recording) => self.is_task() && self.is_solved_by(recording),
        }
    }

    /// Whether the task is done at the end of a recording, which has to begin as the reader met the run.
    fn is_solved_by(&self, recording: &str) -> bool {
        let start = self.start.clone().script();
        let (begun, _) = start.rsplit_once("\nend ").unwrap_or_default();
        let Ok(mut run) = Player::open(recording) else {
            return false;
        };
        run.advance(LONGEST);
        let recorded = format!(
            "behaviour {}\n",
            run.header().behaviour.unwrap_or(BEHAVIOUR)
        );
        recording.starts_with(&begun.replace(&format!("behaviour {BEHAVIOUR}\n"), &recorded))
            && run.failures().is_empty()
            && holds(&mut run, self.question.until.as_ref())
    }
}

/// Lets a run go on as the question says, until it is answered.
fn go_on(run: &mut Player, question: &Question) -> Option<()> {
    for line in &question.runs {
        run.run(line.text()).ok()?;
    }
    if let Some(until) = &question.until {
        run.run(&format!("until {}", until.text())).ok()?;
    }
    Some(())
}

fn holds(run: &mut Player, condition: Option<&Passage>) -> bool {
    let expect = |condition: &Passage| format!("expect {}", condition.text());
    condition.is_some_and(|condition| run.run(&expect(condition)).is_ok())
}
