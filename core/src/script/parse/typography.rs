//! Undoes what word processors and copying from a page do to a line.
//!
//! Quoted texts and paths are the user's data, so their characters stay as they are.

/// Whether a character takes no room on the screen: a zero-width space, a soft hyphen, a direction mark and the like.
/// The language ignores these characters outside quoted texts and paths.
pub const fn is_invisible(character: char) -> bool {
    matches!(
        character,
        '\u{1a}' | '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}'
            | '\u{fe0e}' | '\u{fe0f}' | '\u{feff}'
    )
}

const fn is_curly_quote(character: char) -> bool {
    matches!(character, '“' | '”' | '„' | '«' | '»')
}

/// What the user typed before autocorrection made this character of it.
const fn replacement(character: char) -> Option<&'static str> {
    Some(match character {
        '\u{2010}'..='\u{2015}' | '−' => "-",
        // Word takes its arrow from the font Wingdings.
        '→' | '⟶' | '➔' | '➡' | '\u{f0e0}' => "->",
        '…' => "...",
        '≤' => "<=",
        '≥' => ">=",
        '≠' => "!=",
        _ if is_invisible(character) => "",
        _ if character.is_whitespace() => " ",
        _ => return None,
    })
}

/// A line with plain punctuation.
#[derive(Default)]
pub(crate) struct Normalized {
    pub(crate) text: String,
    /// For each byte of `text`, the offset of the character that it comes from.
    origins: Vec<usize>,
}

impl Normalized {
    pub(crate) fn new(line: &str) -> Self {
        let mut plain = Self::default();
        let mut at = 0;
        let mut is_path = false;
        while let Some(character) = line[at..].chars().next() {
            if character == '"' || (is_curly_quote(character) && !is_path) {
                at = plain.push_quoted(line, at, character);
                is_path = false;
                continue;
            }
            is_path |= character == '/' && plain.text.ends_with(' ');
            is_path &= !character.is_whitespace();
            let original = &line[at..at + character.len_utf8()];
            let replaced = replacement(character).filter(|_| !is_path);
            plain.push(replaced.unwrap_or(original), at);
            at += original.len();
        }
        plain
    }

    /// The offset in the original line of a byte of `text`; `None` at the end.
    pub(super) fn origin(&self, at: usize) -> Option<usize> {
        self.origins.get(at).copied()
    }

    fn push(&mut self, text: &str, origin: usize) {
        self.text.push_str(text);
        self.origins.resize(self.text.len(), origin);
    }

    /// Copies the text that `opening` begins at `start`, between straight quotes. Returns the offset after the text.
    fn push_quoted(&mut self, line: &str, start: usize, opening: char) -> usize {
        self.push("\"", start);
        let start = start + opening.len_utf8();
        let rest = &line[start..];
        let end = closing_quote(rest, opening);
        let mut is_escaped = false;
        for (at, character) in rest.char_indices() {
            let original = &rest[at..at + character.len_utf8()];
            if Some(at) == end {
                self.push("\"", start + at);
                return start + at + original.len();
            }
            let plain = match character {
                '"' if !is_escaped => "\\\"",
                _ if is_escaped && is_curly_quote(character) => "\"",
                _ => original,
            };
            self.push(plain, start + at);
            is_escaped = character == '\\' && !is_escaped;
        }
        line.len()
    }
}

/// The offset of the quote that ends a text. That is the partner of `opening`, or else the last quote of any style.
fn closing_quote(text: &str, opening: char) -> Option<usize> {
    let partner = match opening {
        '„' if text.split('„').next()?.contains('“') => '“',
        '“' | '„' => '”',
        '«' => '»',
        '»' => '«',
        same => same,
    };
    let (mut depth, mut last) = (0_usize, None);
    let mut characters = text.char_indices();
    while let Some((at, character)) = characters.next() {
        match character {
            '\\' => _ = characters.next(),
            _ if character == partner && depth == 0 => return Some(at),
            _ if character == partner => depth -= 1,
            _ if character == opening => depth += 1,
            _ => {}
        }
        if character == '"' || is_curly_quote(character) {
            last = Some(at);
        }
    }
    last
}
