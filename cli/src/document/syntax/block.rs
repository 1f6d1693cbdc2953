//! The head of a fenced block: settings of its figure, and the lines of a question.
//!
//! The page reads blocks with `static/element/blocks.js`. A browser test compares what both make of the same
//! blocks.

use quorumscope_core::script;

use super::passage::Passage;
use super::typography::{is_quote, normalize, unquoted};
use crate::document::settings::{header, shown};

/// The words that begin a line of a question.
pub const WORDS: [&str; 7] = ["ask", "task", "choice", "in", "run", "until", "hint"];

/// The word of a task's line that says when its goal is out of reach. The length of [`WORDS`] belongs to its type.
pub(crate) const LOST: &str = "lost";

/// A line of the head: its first word in small letters, and what follows it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Line {
    /// The first word.
    pub word: String,
    /// The byte of the file at which it stands.
    pub at: usize,
    /// The rest of the line.
    pub value: Passage,
}

/// A fenced block, read.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Block {
    /// The settings of the figure, without the quotation marks round their values.
    pub options: Vec<Line>,
    /// The lines of the question.
    pub question: Vec<Line>,
    /// The script. What stands before it has left empty lines.
    pub script: Passage,
}

/// Reads a block. Its head ends at its first empty line: settings of the figure, and the lines of a question.
/// The script is the rest.
pub fn read(block: &Passage) -> Block {
    let written = block.lines();
    let lines: Vec<_> = written.iter().map(normalize).collect();
    let is_empty = |line: &Passage| line.text().trim().is_empty();
    let is_comment = |line: &Passage| line.text().trim().starts_with('#');
    let first = lines
        .iter()
        .position(|line| !is_empty(line) && !is_comment(line));
    let first = first.unwrap_or(lines.len());
    let end = (first + 1..lines.len()).find(|&place| is_empty(&lines[place]));
    let head: Vec<Line> = lines[..end.unwrap_or(lines.len())]
        .iter()
        .map(parted)
        .collect();
    let is_option = |word: &str| word == "id" || shown().any(|it| it == word);
    let last = head.iter().rposition(|line| is_option(&line.word));
    let is_before_last = |place| last.is_some_and(|last| place < last);
    let mut read = Block::default();
    let mut is_taken = vec![false; lines.len()];
    for (place, line) in head.into_iter().enumerate() {
        let word = line.word.as_str();
        if place < first
            || is_comment(&lines[place])
            || (word == "quorumscope" && is_before_last(place))
        {
            continue;
        }
        // The language has some of these words, too, and its `ask` has the answers on the same line.
        let asks = if read.question.is_empty() {
            matches!(word, "ask" | "task") && !is_in_one_line(line.value.text())
        } else {
            WORDS.contains(&word) || word == LOST
        };
        let begins_line = || script::FORMS.iter().any(|form| form.word() == word);
        // Before the last option, and where the language has no such word, it is an option that is mistyped.
        let is_set = is_option(word)
            || is_before_last(place)
            || (!word.is_empty() && !header(word) && !begins_line());
        if asks {
            read.question.push(line);
        } else if is_set {
            let value = unquoted(&line.value);
            read.options.push(Line { value, ..line });
        } else {
            break;
        }
        is_taken[place] = true;
    }
    for (place, line) in written.iter().enumerate() {
        if place > 0 {
            read.script.push_for("\n", line.start());
        }
        if !is_taken[place] {
            read.script.push_part(line, 0..line.text().len());
        }
    }
    read
}

/// The first word of a line, and the rest: `height: 300` is as good as `height 300`.
fn parted(line: &Passage) -> Line {
    let text = line.text();
    let start = text.len() - text.trim_start().len();
    let is_letter = |c: char| c.is_ascii_alphabetic() || c == '-';
    let length = text[start..].find(|c| !is_letter(c));
    let end = length.map_or(text.len(), |length| start + length);
    let rest = &text[end..];
    let goes_on = rest.trim_start();
    let sign = usize::from(goes_on.starts_with([':', '=']));
    let is_apart = rest.is_empty() || sign > 0 || rest.starts_with(char::is_whitespace);
    if !is_apart || text[start..].starts_with('-') {
        return Line {
            word: String::new(),
            at: line.start(),
            value: Passage::default(),
        };
    }
    Line {
        word: text[start..end].to_ascii_lowercase(),
        at: line.origin(start),
        value: line
            .part(text.len() - goes_on.len() + sign..text.len())
            .trimmed(),
    }
}

/// Whether the answers of a question stand on its own line, as in the language of scripts.
fn is_in_one_line(value: &str) -> bool {
    value.match_indices("choice").any(|(at, word)| {
        let (before, after) = (&value[..at], &value[at + word.len()..]);
        let is_apart =
            before.ends_with(char::is_whitespace) && after.starts_with(char::is_whitespace);
        is_apart
            && before.trim_end().ends_with(is_quote)
            && after.trim_start().starts_with(is_quote)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(lines: &[Line]) -> Vec<(&str, &str)> {
        let lines = lines.iter();
        lines
            .map(|line| (&line.word[..], line.value.text()))
            .collect()
    }

    #[test]
    fn a_head_has_settings_and_a_question_and_the_script_keeps_its_lines() {
        let text = "id: fig-1\nShow ring\ncaption “Two \\\"of\\\" three.”\ntask \"Go\"\nuntil leader\n\nservers 3\nuntil leader";
        let block = read(&Passage::new(text, 100));
        let options = [
            ("id", "fig-1"),
            ("show", "ring"),
            ("caption", "Two \"of\" three."),
        ];
        assert_eq!(words(&block.options), options);
        assert_eq!(
            words(&block.question),
            [("task", "\"Go\""), ("until", "leader")]
        );
        assert_eq!(block.script.text(), "\n\n\n\n\n\nservers 3\nuntil leader");
        let place = text.find("servers").unwrap() + 100;
        assert_eq!(block.script.origin_of(7, 1), place);
        assert_eq!(block.options[1].at, 110);
    }

    #[test]
    fn a_block_without_settings_is_a_script_and_a_slip_before_a_setting_is_one() {
        let block = read(&Passage::new("quorumscope 1\nservers 3\nuntil leader", 0));
        assert_eq!(words(&block.options), []);
        assert_eq!(
            block.script.text(),
            "quorumscope 1\nservers 3\nuntil leader"
        );
        let block = read(&Passage::new("servers 3\nshwo ring\nheight 300", 0));
        let options = [("servers", "3"), ("shwo", "ring"), ("height", "300")];
        assert_eq!(words(&block.options), options);
    }

    #[test]
    fn a_question_of_the_language_stays_in_the_script() {
        let text = "ask \"Who?\" choice \"S1\" if S1 leader choice \"S2\" if S2 leader";
        assert_eq!(read(&Passage::new(text, 0)).script.text(), text);
    }
}
