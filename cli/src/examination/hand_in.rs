//! What the link holds that a reader hands in.

use std::collections::HashMap;

use quorumscope_core::history::BEHAVIOUR;
use quorumscope_core::script::link::decode;
use serde::{Deserialize, Serialize};

use super::{Drawn, QUESTIONS, Situation, TEXT, draw, edition};

/// What stands before the answers in a link.
const FRAGMENT: &str = "#hand-in=";

/// The questions that were judged before. Many readers of a class have the same ones.
pub type Situations = HashMap<Drawn, Situation>;

/// An answer.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Answer {
    /// The place of the choice, from 0.
    Choice(usize),
    /// A recording of what was done to solve a task.
    Acts(String),
}

/// Somebody's answers. The score is no part of them: the clusters judge them anew.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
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
        let at = line.find(FRAGMENT)?;
        let code = &line[at + FRAGMENT.len()..];
        let is_code = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_');
        let end = code.find(|letter| !is_code(letter)).unwrap_or(code.len());
        let is_apart =
            |letter: char| letter.is_whitespace() || matches!(letter, ',' | ';' | '"' | '<' | '(');
        let address = line[..at].rsplit(is_apart).next().unwrap_or_default();
        let start = at - address.len();
        let rest = format!("{} {}", &line[..start], &code[end..]);
        Some(Self::read(&code[..end]).map(|read| (read, rest)))
    }

    /// The numbers of the questions without a right answer, from 1.
    pub fn wrong(&self, known: &mut Situations) -> Vec<usize> {
        let answers = draw(self.number).into_iter().zip(&self.answers);
        let wrong = (1..).zip(answers).filter(|(_, (drawn, answer))| {
            let situation = known.entry(*drawn);
            let situation = situation.or_insert_with(|| Situation::new(*drawn));
            !answer
                .as_ref()
                .is_some_and(|answer| situation.is_right(answer))
        });
        wrong.map(|(number, _)| number).collect()
    }

    fn read(code: &str) -> Result<Self, String> {
        let text = decode(code).map_err(|error| error.to_string())?;
        let read: Self = serde_json::from_str(&text)
            .map_err(|error| format!("the link holds no answers: {error}"))?;
        if read.edition != edition(TEXT) || read.behaviour > BEHAVIOUR {
            return Err("the link comes from another release of the examination. Use the `quorumscope` of the same release as the page".to_owned());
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
