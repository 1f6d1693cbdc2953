//! The choices of a question, and the conditions and reasons in its lines.

use super::passage::Passage;
use super::typography::quoted;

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

/// The words that mark a choice, and the conditions that they stand for.
const MARKS: [(&str, &str); 2] = [("right", "true"), ("wrong", "false")];

impl Choice {
    /// Reads what follows the word `choice`: a text, a mark or `if CONDITION`, and then `because TEXT`.
    pub fn read(value: &Passage) -> Self {
        let (text, rest) = quoted(value);
        let (rule, because) = reasoned(&rest);
        let word = rule.text().split('#').next().unwrap_or_default().trim();
        let constant = MARKS.iter().find(|(mark, _)| *mark == word);
        let constant = constant.map(|(_, constant)| Passage::new(constant, rule.start()));
        let condition = constant.or_else(|| Some(after_if(&rule)?.trimmed()));
        Self {
            text,
            condition,
            because,
        }
    }

    /// Whether the author decides if this choice is right, and not the cluster.
    pub fn is_marked(&self) -> bool {
        self.mark().is_some()
    }

    /// `true` for the mark `right`, and `false` for `wrong`.
    pub fn mark(&self) -> Option<bool> {
        self.condition.as_ref()?.text().parse().ok()
    }
}

/// What follows `if`.
pub fn after_if(rest: &Passage) -> Option<Passage> {
    let words = rest.text();
    let condition = words
        .strip_prefix("if")
        .filter(|rest| rest.starts_with(char::is_whitespace))?;
    Some(rest.part(words.len() - condition.len()..words.len()))
}

/// `CONDITION because TEXT`.
pub fn reasoned(rest: &Passage) -> (Passage, Passage) {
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
