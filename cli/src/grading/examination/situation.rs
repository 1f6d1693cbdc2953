//! A question of the examination with the cluster that answers it.

use quorumscope_core::figure;
use quorumscope_core::history::{Goal, Paper, Player};
use quorumscope_core::script::Names;

use super::{Answer, Drawn, EDITIONS, Edition, Mark};
use crate::document::passage::Passage;
use crate::document::question::Question;
use crate::document::{Document, Format, chapter};

/// The line of each script that the drawing replaces.
const SEED: &str = "\nseed 1\n";

/// How many questions there are to draw from.
pub(super) fn question_count(edition: &Edition) -> usize {
    match edition.key.len() {
        0 => document(edition, 1).questions.len(),
        count => count,
    }
}

/// The index of the right choice, if the key has one.
pub(super) fn right_choice(edition: &Edition, drawn: Drawn) -> Option<usize> {
    let mut digits = edition.key.get(drawn.question)?.chars();
    Some(digits.nth(drawn.seed as usize - 1)?.to_digit(10)? as usize)
}

/// All questions, with this seed in their scripts.
pub(super) fn document(edition: &Edition, seed: u64) -> Document {
    let text = edition.text().replace(SEED, &format!("\nseed {seed}\n"));
    let (_, head) = chapter::read(&text);
    Document::read(&text[head..], head, Format::Markdown)
}

/// A question, the run in which its reader meets it, and how that run goes on.
pub struct Situation {
    /// The id of its edition.
    pub(super) edition: String,
    question: Question,
    start: Player,
    right: Vec<bool>,
}

impl Situation {
    /// Lets the cluster answer a question of the current edition.
    ///
    /// # Panics
    ///
    /// If there is no such question.
    pub fn new(drawn: Drawn) -> Self {
        Self::of(&EDITIONS[0], drawn)
    }

    pub(super) fn of(edition: &Edition, drawn: Drawn) -> Self {
        const TRIED: &str = "a test tries every question with every seed";
        let mut document = document(edition, drawn.seed);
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
            edition: edition.id.clone(),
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
        let lines: Vec<_> = self.question.runs.iter().map(Passage::text).collect();
        run.solve(&self.goal()?, &lines).ok()?;
        Some(run.script())
    }

    fn goal(&self) -> Option<Goal> {
        let names = Names::for_grammar(self.start.world().settings().protocol);
        Goal::parse(self.question.until.as_ref()?.text(), &names).ok()
    }

    /// Judges an answer.
    pub fn is_right(&self, answer: &Answer) -> bool {
        self.mark(answer).is_right()
    }

    pub(super) fn mark(&self, answer: &Answer) -> Mark {
        match answer {
            Answer::Choice(place) if self.right.get(*place) == Some(&true) => Mark::Right,
            Answer::Acts(recording) if self.is_task() => {
                let setup = self.start.clone().script();
                self.goal().map_or(Mark::Wrong, |goal| {
                    goal.mark(Paper::Examination, &setup, recording)
                })
            }
            _ => Mark::Wrong,
        }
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
