//! The lines of a question or a task beside a figure, as `static/element/questions.js` reads them.

use super::Mistake;
use super::block::Line;
use super::passage::Passage;
use super::typography::quoted;

/// How long a hint waits that does not say so, in seconds.
const HINT_AFTER: u32 = 45;

/// Something that is asked beside a figure.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Question {
    /// The byte of the file at which it begins.
    pub at: usize,
    /// Whether it is a task: any way to bring its condition about counts.
    pub is_task: bool,
    /// What it says.
    pub text: Passage,
    /// The answers.
    pub choices: Vec<Choice>,
    /// The figure that answers, if it is named.
    pub figure: Option<Passage>,
    /// What is done once the reader has answered, line by line.
    pub runs: Vec<Passage>,
    /// When the answer is judged, or the task is done.
    pub until: Option<Passage>,
    /// Why the task is done then.
    pub because: Passage,
    /// Texts for those who are stuck.
    pub hints: Vec<Hint>,
    /// The words that are given more than once, and count once.
    pub repeated: Vec<Line>,
}

/// A text for those who are stuck.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Hint {
    /// What it says.
    pub text: Passage,
    /// When it appears.
    pub when: When,
}

/// When a hint appears.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum When {
    /// So many seconds after the figure has first played.
    After(u32),
    /// As soon as this is true: the reader has gone a wrong way.
    If(Passage),
}

/// An answer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Choice {
    /// What it says.
    pub text: Passage,
    /// When it is right; none if the line does not say.
    pub condition: Option<Passage>,
    /// The explanation of why this answer is right or wrong.
    pub because: Passage,
}

/// Reads the lines of a question; none if there are none.
pub fn read(lines: &[Line]) -> Option<Question> {
    let first = lines.first()?;
    let mut question = Question {
        at: first.at,
        is_task: false,
        text: Passage::default(),
        choices: Vec::new(),
        figure: None,
        runs: Vec::new(),
        until: None,
        because: Passage::default(),
        hints: Vec::new(),
        repeated: Vec::new(),
    };
    for line in lines {
        let (said, rest) = quoted(&line.value);
        match line.word.as_str() {
            "ask" | "task" => {
                question.is_task = line.word == "task";
                question.text = said;
            }
            "choice" => question.choices.push(choice(said, &rest)),
            "hint" => question.hints.push(Hint {
                text: said,
                when: after_if(&rest).map_or_else(
                    || When::After(seconds(rest.text())),
                    |condition| When::If(condition.trimmed()),
                ),
            }),
            "run" => question.runs.push(line.value.clone()),
            word => {
                let (place, value) = if word == "in" {
                    (&mut question.figure, line.value.clone())
                } else {
                    let (condition, because) = reasoned(&line.value);
                    question.because = because;
                    (&mut question.until, condition)
                };
                if place.replace(value).is_some() {
                    question.repeated.push(line.clone());
                }
            }
        }
    }
    Some(question)
}

/// `TEXT if CONDITION because TEXT`, behind its first text.
fn choice(text: Passage, rest: &Passage) -> Choice {
    let (condition, because) = after_if(rest).map_or_else(Default::default, |written| {
        let (condition, because) = reasoned(&written);
        (Some(condition), because)
    });
    Choice {
        text,
        condition,
        because,
    }
}

/// What follows `if`.
fn after_if(rest: &Passage) -> Option<Passage> {
    let words = rest.text();
    let condition = words
        .strip_prefix("if")
        .filter(|rest| rest.starts_with(char::is_whitespace))?;
    Some(rest.part(words.len() - condition.len()..words.len()))
}

/// `CONDITION because TEXT`.
fn reasoned(rest: &Passage) -> (Passage, Passage) {
    let words = rest.text();
    let reason = words.match_indices("because").find(|(at, word)| {
        let (before, after) = (&words[..*at], &words[at + word.len()..]);
        before.ends_with(char::is_whitespace) && after.starts_with(char::is_whitespace)
    });
    let Some((at, word)) = reason else {
        return (rest.trimmed(), Passage::default());
    };
    let said = rest.part(at + word.len()..words.len()).trimmed();
    (rest.part(0..at).trimmed(), quoted(&said).0)
}

/// Points out a comma in the delay of a hint, which would otherwise fall back to the default delay.
pub(super) fn ambiguous_delay(line: &Line) -> Option<Mistake> {
    let (_, rest) = quoted(&line.value);
    let delay = rest.text().strip_prefix("after")?.split('s').next()?;
    let what = "The delay of a hint is a whole number of seconds without a comma: `after 40s`.";
    (line.word == "hint" && delay.contains(',')).then(|| Mistake::new(rest.start(), what))
}

/// The seconds of `after 40s`.
fn seconds(rest: &str) -> u32 {
    let after = rest.split_once("after").map(|(_, after)| after.trim());
    let number = after.and_then(|after| after.split_once('s'));
    let number = number.and_then(|(number, _)| number.trim_end().parse().ok());
    number.unwrap_or(HINT_AFTER)
}
