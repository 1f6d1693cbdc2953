//! Undoes what word processors and copying do to the head of a block, as `static/element/typography.js` does.

use super::passage::Passage;

/// Whether a character takes no room on the screen. A test holds this against the core's function of the same name.
pub fn is_invisible(character: char) -> bool {
    "\u{1a}\u{ad}\u{fe0e}\u{fe0f}\u{feff}".contains(character)
        || matches!(character, '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}')
}

/// Whether a character is a quotation mark, straight or from a word processor.
pub fn is_quote(character: char) -> bool {
    matches!(character, '"' | '“' | '”' | '„' | '«' | '»')
}

/// The possible lengths in bytes of the quoted text at the start of `text`. The length up to the partner of the opening
/// quote comes first, then the lengths up to each quote of any style.
fn quoted_lengths(text: &str) -> Vec<usize> {
    let mut characters = text.char_indices();
    let Some((_, opening)) = characters.next().filter(|(_, first)| is_quote(*first)) else {
        return Vec::new();
    };
    let (mut depth, mut partner, mut lengths) = (0_usize, None, Vec::new());
    while let Some((at, character)) = characters.next() {
        let length = at + character.len_utf8();
        match (opening, character) {
            (_, '\\') => _ = characters.next(),
            ('“', '“') => depth += 1,
            ('“', '”') if depth > 0 => depth -= 1,
            ('“', '”') | ('"', '"') => partner = partner.or(Some(length)),
            _ => {}
        }
        lengths.extend(is_quote(character).then_some(length));
    }
    partner.into_iter().chain(lengths).collect()
}

/// Splits a value into its leading quoted text and the rest. A value without quotes is all text.
pub fn quoted(value: &Passage) -> (Passage, Passage) {
    let text = value.text();
    let lengths = quoted_lengths(text);
    // The words that may follow a text show which quote ends it.
    let fits = |length: &&usize| {
        let next = text[**length..].split_whitespace().next();
        next.is_none_or(|word| {
            word.starts_with('#') || matches!(word, "if" | "after" | "right" | "wrong")
        })
    };
    let Some(&length) = lengths.iter().find(fits).or(lengths.first()) else {
        return (value.clone(), Passage::default());
    };
    let inner = value.part(text.ceil_char_boundary(1)..text.floor_char_boundary(length - 1));
    (
        inner.without_escapes("\\"),
        value.part(length..text.len()).trimmed(),
    )
}

/// The value of a setting without its quotation marks. In `«Raft» and «Zab»`, the marks belong to the value.
pub fn unquoted(value: &Passage) -> Passage {
    const OTHER_QUOTES: [char; 3] = ['„', '«', '»'];
    let text = value.text();
    let inner = text
        .strip_prefix(is_quote)
        .and_then(|rest| rest.strip_suffix(is_quote));
    let inner =
        inner.filter(|inner| !(text.starts_with(OTHER_QUOTES) && inner.contains(OTHER_QUOTES)));
    let start = text.ceil_char_boundary(1);
    let range = inner.map_or(0..text.len(), |inner| start..start + inner.len());
    value.part(range).without_escapes("\\\"")
}

/// Removes invisible characters, and makes special spaces and hyphens plain. Quoted texts, paths and unquoted prose
/// are the author's data, so their characters stay.
pub fn normalize(line: &Passage) -> Passage {
    let text = line.text();
    let word = text.split([' ', '\t', ':', '=']).next();
    let is_prose = matches!(word, Some("caption" | "ask" | "task")) && !text.contains(is_quote);
    if is_prose || text.is_ascii() {
        return line.clone();
    }
    let mut plain = Passage::new("", line.start());
    let mut at = 0;
    while let Some(character) = text[at..].chars().next() {
        let rest = &text[at..];
        let data_length = if character == '/' && text[..at].ends_with(char::is_whitespace) {
            rest.split_whitespace().next().map(str::len)
        } else {
            quoted_lengths(rest).first().copied()
        };
        let end = at + data_length.unwrap_or(character.len_utf8());
        match character {
            '\u{2010}' | '\u{2011}' => plain.push_for("-", line.origin(at)),
            _ if is_invisible(character) => {}
            _ if character.is_whitespace() && !character.is_ascii() => {
                plain.push_for(" ", line.origin(at));
            }
            _ => plain.push_part(line, at..end),
        }
        at = end;
    }
    plain
}
