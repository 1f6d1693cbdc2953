//! A line that `serve` runs: a step of the language, or one with a word that only `serve` knows.
//!
//! The parser reads such a line with a stand-in of the same width, so its errors keep their columns.

use quorumscope_core::script::{Error, Step};

use crate::faults::is_fault;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Word {
    /// `until fired` or `expect fired`.
    Fired,
}

/// How the word is written, and its stand-in.
const FIRED: (&str, &str) = ("fired", "S1 up");

#[derive(Clone, Debug)]
pub(crate) struct Line {
    pub(crate) number: u32,
    /// The step, with the stand-in if the line has a word.
    pub(crate) step: Step,
    pub(crate) word: Option<Word>,
}

/// The text for the parser, and the word that was replaced in it.
pub(crate) fn with_stand_in(text: &str) -> (String, Option<Word>) {
    let code = text.split('#').next().unwrap_or_default();
    let words: Vec<&str> = code.split_whitespace().collect();
    let (word, (own, stand_in)) = match words[..] {
        ["until" | "expect", "fired"] | ["until", "fired", "within", ..] => (Word::Fired, FIRED),
        _ => return (text.to_owned(), None),
    };
    (text.replacen(own, stand_in, 1), Some(word))
}

/// What to write instead of a larger condition with `fired`.
pub(crate) const FIRED_ALONE: &str = "`fired` stands alone, without `not`, `and`, `or` or `for`. Write `expect fired` or `until fired within 5s`";

/// Whether the parser has stumbled over `fired` in the condition of this line.
pub(crate) fn misuses_fired(text: &str, error: &Error) -> bool {
    let rest = text.chars().skip((error.column as usize).saturating_sub(1));
    let word: String = rest.take(error.width as usize).collect();
    word == FIRED.0 && matches!(text.split_whitespace().next(), Some("until" | "expect"))
}

impl Line {
    /// The line's command as it was written, if it is a fault.
    pub(crate) fn fault(&self) -> Option<String> {
        match &self.step {
            Step::Command { command, .. } if is_fault(command) => Some(self.spell(command)),
            _ => None,
        }
    }

    /// The line, or a part of it, with its own word again.
    pub(crate) fn spell(&self, part: &impl ToString) -> String {
        let (own, stand_in) = match self.word {
            Some(Word::Fired) => FIRED,
            None => return part.to_string(),
        };
        part.to_string().replacen(stand_in.trim_end(), own, 1)
    }
}
