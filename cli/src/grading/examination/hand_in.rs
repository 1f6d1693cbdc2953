//! What the link holds that a reader hands in.

use std::collections::HashMap;

use quorumscope_core::script::link::decode;
use serde::{Deserialize, Serialize};

use super::situation::{document, right_choice};
use super::{Drawn, EDITIONS, Edition, Mark, QUESTIONS, Situation, draw_from, find_links};
use crate::document::question::Question;

/// The questions that were judged before. Many readers of a class have the same ones.
pub type Situations = HashMap<Drawn, Situation>;

/// An answer.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Answer {
    /// The place of the choice, from 0.
    Choice(usize),
    /// A recording of what was done to solve a task.
    Acts(String),
}

/// Somebody's answers. The score is no part of them: they are judged anew.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct HandIn {
    /// The edition of the examination.
    pub edition: String,
    /// The behaviour of the servers that were asked.
    pub behaviour: u32,
    /// The number of the examination.
    pub number: u64,
    /// The name of the student.
    pub name: String,
    /// The answers, in the order of the questions; none where there is no answer.
    pub answers: Vec<Option<Answer>>,
}

impl HandIn {
    /// Finds a link in a line of text, and gives what it holds with the rest of the line; none if the line has no
    /// link. The error says what is wrong with it.
    pub fn find(line: &str) -> Option<Result<(Self, String), String>> {
        let link = find_links(line).into_iter().next()?;
        let rest = format!("{} {}", &line[..link.span.start], &line[link.span.end..]);
        Some(Self::read(&link.code, &EDITIONS).map(|read| (read, rest)))
    }

    /// The numbers of the questions without a right answer, from 1.
    pub fn wrong(&self, known: &mut Situations) -> Vec<usize> {
        wrong_questions(&self.marks(&EDITIONS, known))
    }

    /// How each answer counts in its edition. Only a hand-in that a program has built can name an unknown edition,
    /// and it is judged by the current one.
    pub(crate) fn marks(&self, editions: &[Edition], known: &mut Situations) -> Vec<Mark> {
        let edition = editions.iter().find(|edition| edition.id == self.edition);
        let edition = edition.unwrap_or(&editions[0]);
        let answers = draw_from(edition, self.number)
            .into_iter()
            .zip(&self.answers);
        let marks = answers.map(
            |(drawn, answer)| match (answer, right_choice(edition, drawn)) {
                (Some(Answer::Choice(choice)), Some(right)) if *choice == right => Mark::Right,
                (None, _) | (_, Some(_)) => Mark::Wrong,
                (Some(answer), None) => {
                    if known.get(&drawn).is_none_or(|it| it.edition != edition.id) {
                        known.insert(drawn, Situation::of(edition, drawn));
                    }
                    known[&drawn].mark(answer)
                }
            },
        );
        marks.collect()
    }

    /// The index of each question among all of its edition.
    pub(crate) fn drawn(&self) -> impl Iterator<Item = usize> {
        draw_from(self.archived(), self.number)
            .into_iter()
            .map(|drawn| drawn.question)
    }

    /// All questions of its edition.
    pub(crate) fn questions(&self) -> Vec<Question> {
        let questions = document(self.archived(), 1).questions;
        questions
            .into_iter()
            .map(|(question, _)| question)
            .collect()
    }

    fn archived(&self) -> &'static Edition {
        let edition = EDITIONS.iter().find(|edition| edition.id == self.edition);
        edition.unwrap_or(&EDITIONS[0])
    }

    pub(crate) fn read(code: &str, editions: &[Edition]) -> Result<Self, String> {
        let text = decode(code).map_err(|error| error.to_string())?;
        let read: Self = serde_json::from_str(&text)
            .map_err(|error| format!("the link holds no answers: {error}"))?;
        if editions.iter().all(|edition| edition.id != read.edition) {
            return Err("the link comes from another release with an edition of the examination that is unknown here. Use the `quorumscope` of the page's release, or a later one".to_owned());
        }
        if read.answers.len() != QUESTIONS {
            let found = read.answers.len();
            return Err(format!(
                "the link holds {found} answers instead of {QUESTIONS}"
            ));
        }
        Ok(read)
    }
}

/// The numbers of the questions that earn no point, from 1.
pub(crate) fn wrong_questions(marks: &[Mark]) -> Vec<usize> {
    let wrong = (1..).zip(marks).filter(|(_, mark)| !mark.is_right());
    wrong.map(|(number, _)| number).collect()
}
