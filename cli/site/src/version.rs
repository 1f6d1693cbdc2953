//! The version of an assignment, which is a checksum of all that a score depends on.
//!
//! Hand-ins hold it. The tool and the build of this project's course both compute it here.

use crate::edition::checksum;
use crate::syntax::block::{Line, SETTINGS, listed};
use crate::syntax::choice::{Choice, reasoned};
use crate::syntax::passage::Passage;

/// What decides whether a choice is right.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Criterion {
    /// Its author, with `right` or `wrong`.
    Mark(bool),
    /// The run, with this condition.
    Condition(String),
}

/// All of a question that a score depends on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Structure {
    /// The settings and lines that make its run.
    run: String,
    /// The choices, in the order in which they are written.
    pub choices: Vec<Criterion>,
}

impl Structure {
    /// Takes a figure's settings, the lines of its question and its script, without their wording, layout and comments.
    pub fn new<'a>(
        settings: impl Iterator<Item = (&'a str, &'a str)>,
        question: &[Line],
        script: &str,
    ) -> Self {
        let header = listed(SETTINGS, "HEADER");
        let kept = settings.filter(|(name, _)| *name == "start" || header.contains(name));
        let mut settings: Vec<_> = kept
            .map(|(name, value)| format!("{name} {value}"))
            .collect();
        settings.sort();
        let values = |word: &'static str| {
            let lines = question.iter().filter(move |line| line.word == word);
            lines.map(|line| &line.value)
        };
        let choices = values("choice")
            .map(Choice::read)
            .filter_map(|choice| match choice.mark() {
                Some(mark) => Some(Criterion::Mark(mark)),
                None => significant(choice.condition?.text()).map(Criterion::Condition),
            });
        let kind = question
            .iter()
            .rfind(|line| matches!(&*line.word, "ask" | "task"));
        let is_task = kind.is_some_and(|line| line.word == "task");
        let until = values("until").next_back().map(|value| reasoned(value).0);
        let sections: [Vec<&str>; 4] = [
            settings.iter().map(String::as_str).collect(),
            script.lines().collect(),
            // A task's `run` lines are only a sample solution.
            values("run")
                .filter(|_| !is_task)
                .map(Passage::text)
                .collect(),
            until.iter().map(Passage::text).collect(),
        ];
        let sections = sections.map(|lines| {
            let lines: Vec<_> = lines.into_iter().filter_map(significant).collect();
            lines.join("\n")
        });
        Self {
            run: sections.join("\n--\n"),
            choices: choices.collect(),
        }
    }

    /// The question's part of the text whose checksum is the version.
    pub fn text(&self) -> String {
        let choices = self.choices.iter().map(|choice| match choice {
            Criterion::Mark(true) => "true",
            Criterion::Mark(false) => "false",
            Criterion::Condition(condition) => condition,
        });
        format!(
            "{}\n--\n{}",
            self.run,
            choices.collect::<Vec<_>>().join("\n")
        )
    }

    /// The indexes of the choices that have a mark.
    pub fn marked(&self, mark: bool) -> Vec<usize> {
        (0..self.choices.len())
            .filter(|index| self.choices[*index] == Criterion::Mark(mark))
            .collect()
    }
}

/// The version of an assignment, from the [text](Structure::text) of each question's structure.
pub fn version(draw: usize, seeds: usize, structures: &[String]) -> String {
    checksum(&format!("{draw} {seeds}\n{}", structures.join("\n\n")))
}

/// The version of the questions that a student saw, given the assignment, version and behaviour in the student's link.
pub fn seen_version<'a>(assignment: &str, version: &'a str, behaviour: u32) -> &'a str {
    let (named, in_behaviour, seen) = MISNAMED;
    let is_misnamed =
        (assignment, version, behaviour) == (crate::SECOND_EXAMINATION, named, in_behaviour);
    if is_misnamed { seen } else { version }
}

/// Links to the second examination with the first version and this behaviour answer the questions of the other version.
pub(crate) const MISNAMED: (&str, u32, &str) = ("b5f6448f", 18, "3139ba13");

/// The words of a line before its comment, unless it only speaks to the reader or names a run.
fn significant(line: &str) -> Option<String> {
    let mut is_quoted = false;
    let words = line.split_whitespace().take_while(|word| {
        let is_comment = !is_quoted && word.starts_with('#');
        is_quoted ^= word.replace("\\\"", "").matches('"').count() % 2 == 1;
        !is_comment
    });
    let words: Vec<_> = words.collect();
    match words[..] {
        [] | ["say" | "title" | "about", ..] => None,
        ["---", ..] => Some("---".to_owned()),
        ["pause", text, ..] if text.starts_with('"') => Some("pause".to_owned()),
        _ => Some(words.join(" ")),
    }
}
