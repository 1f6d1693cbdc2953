//! One question with its own figure, run and judged as `check` does it.

use std::path::Path;

use quorumscope_core::history::{Goal, Player};

use super::condition::names_of;
use super::figure::{self, Remarks};
use super::question;
use crate::document::question::Question;
use crate::document::{Document, Format};

/// A question that holds.
pub(crate) struct Trial {
    pub(crate) question: Question,
    /// The run as its reader meets it.
    pub(crate) start: Player,
    /// The indexes of the right choices.
    pub(crate) right: Vec<usize>,
    /// What a task asks for.
    pub(crate) goal: Option<Goal>,
}

impl Trial {
    /// Runs the lines of a block that has both a script and a question. A hand-in of an earlier release gives the
    /// `behaviour`. The error is the first mistake.
    pub(crate) fn of(block: &str, behaviour: Option<u32>) -> Result<Self, String> {
        let text = format!("~~~~~~~~quorumscope\n{block}\n~~~~~~~~\n");
        let mut document = Document::read(&text, 0, Format::Markdown);
        let (Some(figure), Some((question, _))) =
            (document.figures.pop(), document.questions.pop())
        else {
            return Err("It has no figure.".to_owned());
        };
        let mistakes = &mut document.mistakes;
        let runs = figure::run(
            &figure,
            Path::new("."),
            behaviour,
            mistakes,
            &mut Remarks::default(),
        );
        let start = runs.map(|runs| runs.start);
        let judged = question::judge(&question, start.as_ref(), mistakes);
        let Some(start) = start.filter(|_| mistakes.is_empty()) else {
            return Err(mistakes
                .first()
                .map(|mistake| mistake.what.clone())
                .unwrap_or_default());
        };
        let goal = question
            .is_task
            .then(|| question::read_goal(&question, &names_of(&start), mistakes));
        Ok(Self {
            question,
            start,
            right: judged.map(|judged| judged.choices).unwrap_or_default(),
            goal: goal.flatten(),
        })
    }
}
