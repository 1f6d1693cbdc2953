//! The lines of a question or a task beside a figure, as `static/element/questions.js` reads them.

use quorumscope_core::script::limits::{MAX_CHOICES, MAX_TEXT};
use quorumscope_core::script::{Error, parse_duration};
use quorumscope_core::time::Duration;
pub use quorumscope_site::syntax::choice::Choice;
use quorumscope_site::syntax::choice::{after_if, reasoned};

use super::block::{LOST, Line};
use super::passage::Passage;
use super::typography::quoted;
use super::{Mistake, WARNING};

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
    /// So many seconds after the figure has first played, rounded up.
    After(u32),
    /// As soon as this is true: the reader has gone a wrong way.
    If(Passage),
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
            "choice" => question.choices.push(Choice::read(&line.value)),
            "hint" | LOST => question.hints.push(Hint {
                text: said,
                when: after_if(&rest).map_or_else(
                    || When::After(seconds(&rest)),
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

/// Points out a hint whose delay cannot be read. The page gives such a hint the default delay. Stored courses must keep
/// passing, so this is a warning, unless the delay has a comma, which every release has refused.
pub(super) fn wrong_delay(line: &Line) -> Option<Mistake> {
    let (_, rest) = quoted(&line.value);
    if line.word == LOST && after_if(&rest).is_none() {
        let what = "A line `lost` says when the goal is out of reach. Put `if` and a condition after its text.";
        return Some(Mistake::new(line.at, what));
    }
    if line.word != "hint" || after_if(&rest).is_some() {
        return None;
    }
    let Mistake { at, what } = delay(&rest).err()?;
    let written = rest
        .text()
        .strip_prefix("after")
        .and_then(|after| after.split('s').next());
    Some(if written.is_some_and(|written| written.contains(',')) {
        Mistake::new(at, what)
    } else {
        Mistake::new(
            at,
            format!("{WARNING}{what} The hint waits {HINT_AFTER} seconds."),
        )
    })
}

/// Points out where a question exceeds a script's limits. Stored courses must keep passing, so these are warnings.
pub(super) fn excesses(question: &Question) -> Vec<Mistake> {
    let mut texts = vec![("question", &question.text), ("reason", &question.because)];
    for choice in &question.choices {
        texts.extend([("choice", &choice.text), ("reason", &choice.because)]);
    }
    texts.extend(question.hints.iter().map(|hint| ("hint", &hint.text)));
    texts.retain(|(_, text)| text.text().len() > MAX_TEXT);
    let too_long = texts.into_iter().map(|(name, text)| {
        let bytes = text.text().len();
        let what = format!(
            "{WARNING}this {name} has {bytes} bytes, and the limit is {MAX_TEXT}. Shorten it."
        );
        Mistake::new(text.start(), what)
    });
    let too_many = question.choices.get(MAX_CHOICES).map(|choice| {
        let count = question.choices.len();
        let what = format!("{WARNING}this question has {count} choices, and the limit is {MAX_CHOICES}. Leave some out.");
        Mistake::new(choice.text.start(), what)
    });
    too_long.chain(too_many).collect()
}

/// The seconds of `after 40s`.
fn seconds(rest: &Passage) -> u32 {
    let delay = delay(rest).ok().flatten();
    delay.map_or(HINT_AFTER, |delay| {
        delay.as_micros().div_ceil(1_000_000) as u32
    })
}

/// Reads what follows the text of a hint without a condition: `after DURATION`, or nothing.
fn delay(rest: &Passage) -> Result<Option<Duration>, Mistake> {
    let words = rest.text().split('#').next().unwrap_or_default().trim();
    if words.is_empty() {
        return Ok(None);
    }
    let Some((_, written)) = words.split_once("after") else {
        let what =
            "After its text, a hint has a delay such as `after 40s`, or `if` and a condition.";
        return Err(Mistake::new(rest.start(), what));
    };
    // Released pages may go on after the `s` of the unit: `after 40 seconds of trying`.
    let written = written.split_inclusive('s').next().unwrap_or_default();
    let mistake = |Error { problem, .. }| {
        let what = format!("The delay of a hint cannot be used: {problem}.");
        Mistake::new(rest.start(), what)
    };
    parse_duration(written).map(Some).map_err(mistake)
}
