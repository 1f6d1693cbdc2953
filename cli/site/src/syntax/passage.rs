//! Text that knows where each of its characters stands in the file that it comes from.

use std::ops::Range;

/// A piece of text, and the byte of the file at which each of its bytes stands.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Passage {
    text: String,
    /// One for each byte of `text`, and one for what follows it.
    origins: Vec<usize>,
}

impl Passage {
    /// A text that stands at `from` in its file as it is.
    pub fn new(text: &str, from: usize) -> Self {
        Self {
            text: text.to_owned(),
            origins: (from..=from + text.len()).collect(),
        }
    }

    /// The text alone.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The byte of the file at which the text begins.
    pub fn start(&self) -> usize {
        self.origin(0)
    }

    /// The byte of the file at which the byte `at` of this text stands.
    pub fn origin(&self, at: usize) -> usize {
        let last = self.origins.last().copied().unwrap_or_default();
        self.origins.get(at).copied().unwrap_or(last)
    }

    /// Adds a text that stands at `from` in the file as it is.
    pub fn push(&mut self, text: &str, from: usize) {
        self.origins.pop();
        self.text.push_str(text);
        self.origins.extend(from..=from + text.len());
    }

    /// Adds a text that stands for something else at `from`.
    pub fn push_for(&mut self, text: &str, from: usize) {
        self.origins.pop();
        self.text.push_str(text);
        self.origins.extend(vec![from; text.len() + 1]);
    }

    /// Says where the file goes on after the text.
    pub fn end_at(&mut self, end: usize) {
        self.origins.pop();
        self.origins.push(end);
    }

    /// Adds a byte range of another passage.
    pub fn push_part(&mut self, other: &Self, part: Range<usize>) {
        self.origins.pop();
        self.text.push_str(&other.text[part.clone()]);
        self.origins
            .extend((part.start..=part.end).map(|at| other.origin(at)));
    }

    /// A byte range of the text.
    pub fn part(&self, part: Range<usize>) -> Self {
        let mut taken = Self::default();
        taken.push_part(self, part);
        taken
    }

    /// Without the spaces at both ends.
    pub fn trimmed(&self) -> Self {
        let start = self.text.len() - self.text.trim_start().len();
        self.part(start..start.max(self.text.trim_end().len()))
    }

    /// With `\"` as a quotation mark; with every backslash taken for an escape if `escape` is one alone. Then `\u{e4}` is `ä`.
    pub fn without_escapes(&self, escape: &str) -> Self {
        let mut plain = Self::new("", self.start());
        let mut from = 0;
        while let Some(at) = self.text[from..].find(escape) {
            let at = from + at;
            plain.push_part(self, from..at);
            if let Some((character, length)) = numbered_character(&self.text[at..]) {
                plain.push_for(&character.to_string(), self.origin(at));
                from = at + length;
                continue;
            }
            let next = self.text[at + 1..].chars().next();
            from = at + 1 + next.map_or(0, char::len_utf8);
            plain.push_part(self, at + 1..from);
        }
        plain.push_part(self, from..self.text.len());
        plain
    }

    /// The lines, without their ends.
    pub fn lines(&self) -> Vec<Self> {
        let mut start = 0;
        let parts = self.text.split('\n').map(|line| {
            let part = start..start + line.strip_suffix('\r').unwrap_or(line).len();
            start += line.len() + 1;
            self.part(part)
        });
        parts.collect()
    }

    /// The byte of the file at which a character stands, by its line and column from 1.
    pub fn origin_of(&self, line: u32, column: u32) -> usize {
        let lines = self.lines();
        let Some(line) = lines.get(line.saturating_sub(1) as usize) else {
            return self.origin(self.text.len());
        };
        let before = line
            .text
            .char_indices()
            .nth(column.saturating_sub(1) as usize);
        line.origin(before.map_or(line.text.len(), |(at, _)| at))
    }
}

/// The character of an escape such as `\u{e4}` at the start of a text, and the escape's length.
fn numbered_character(text: &str) -> Option<(char, usize)> {
    let (digits, rest) = text.strip_prefix("\\u{")?.split_once('}')?;
    let character = char::from_u32(u32::from_str_radix(digits, 16).ok()?)?;
    Some((character, text.len() - rest.len()))
}

/// Line and column of a byte of a text, both from 1, the column in characters. A byte-order mark is none.
pub fn place_of(text: &str, at: usize) -> (usize, usize) {
    let before = &text[..text.floor_char_boundary(at)];
    let start = before.rfind('\n').map_or(0, |end| end + 1);
    let letters = before[start..].chars().filter(|c| *c != '\u{feff}');
    (before.matches('\n').count() + 1, letters.count() + 1)
}
