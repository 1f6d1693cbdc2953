//! Cuts a file of Rust into tokens, so that the manual can read its tables without waiting for the core to compile.

use std::iter::Peekable;
use std::str::Chars;

/// A piece of Rust. Spaces and ordinary comments are left out.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Token {
    /// A name, a keyword or a number.
    Word(String),
    /// The value of a string literal.
    Text(String),
    /// One line of a `///` comment.
    Doc(String),
    Mark(char),
}

impl Token {
    pub(super) fn word(&self) -> Option<&str> {
        match self {
            Self::Word(word) => Some(word),
            _ => None,
        }
    }

    pub(super) fn text(&self) -> Option<&str> {
        match self {
            Self::Text(text) => Some(text),
            _ => None,
        }
    }

    /// Whether the token is this word or this mark.
    pub(super) fn is(&self, written: &str) -> bool {
        match self {
            Self::Word(word) => word == written,
            Self::Mark(mark) => written.chars().eq([*mark]),
            Self::Text(_) | Self::Doc(_) => false,
        }
    }
}

/// The tokens of `code`. Raw strings and the literal `'"'` are misread, so neither may stand before a table.
pub(super) fn tokens(code: &str) -> Vec<Token> {
    let is_of_word = |letter: &char| letter.is_alphanumeric() || *letter == '_';
    let mut letters = code.chars().peekable();
    let mut tokens = Vec::new();
    while let Some(letter) = letters.next() {
        if letter == '"' {
            tokens.push(Token::Text(literal(&mut letters)));
        } else if letter == '/' && letters.next_if_eq(&'/').is_some() {
            let comment: String = letters.by_ref().take_while(|next| *next != '\n').collect();
            let doc = comment.strip_prefix('/');
            tokens.extend(doc.map(|doc| Token::Doc(doc.trim().to_owned())));
        } else if is_of_word(&letter) {
            let mut word = letter.to_string();
            word.extend(std::iter::from_fn(|| letters.next_if(is_of_word)));
            tokens.push(Token::Word(word));
        } else if !letter.is_whitespace() {
            tokens.push(Token::Mark(letter));
        }
    }
    tokens
}

/// Reads a string literal after its opening quote.
fn literal(letters: &mut Peekable<Chars<'_>>) -> String {
    let mut text = String::new();
    while let Some(letter) = letters.next_if(|next| *next != '"') {
        if letter != '\\' {
            text.push(letter);
        } else if letters.next_if_eq(&'\n').is_some() {
            while letters.next_if(char::is_ascii_whitespace).is_some() {}
        } else {
            text.extend(letters.next());
        }
    }
    letters.next();
    text
}

/// The tokens after the first place at which these words and marks follow each other.
pub(super) fn after<'a>(tokens: &'a [Token], start: &[&str]) -> Option<&'a [Token]> {
    let mut windows = tokens.windows(start.len());
    let place = windows.position(|window| window.iter().zip(start).all(|(a, b)| a.is(b)))?;
    Some(&tokens[place + start.len()..])
}

/// The parts of `tokens` between the separators that stand outside of brackets, up to the bracket that closes them.
pub(super) fn items(tokens: &[Token], separator: char) -> Vec<&[Token]> {
    let mut items = Vec::new();
    let mut start = 0;
    let mut depth = 0;
    for (place, token) in tokens.iter().enumerate() {
        match token {
            Token::Mark('(' | '[' | '{') => depth += 1,
            Token::Mark(')' | ']' | '}') if depth == 0 => {
                items.push(&tokens[start..place]);
                break;
            }
            Token::Mark(')' | ']' | '}') => depth -= 1,
            Token::Mark(mark) if *mark == separator && depth == 0 => {
                items.push(&tokens[start..place]);
                start = place + 1;
            }
            _ => {}
        }
    }
    items.retain(|item| !item.is_empty());
    items
}

/// The string literals among `tokens`.
pub(super) fn texts(tokens: &[Token]) -> Vec<&str> {
    tokens.iter().filter_map(Token::text).collect()
}

/// The `///` comments among `tokens`, on one line.
pub(super) fn doc(tokens: &[Token]) -> String {
    let lines = tokens.iter().filter_map(|token| match token {
        Token::Doc(line) if !line.is_empty() => Some(line.as_str()),
        _ => None,
    });
    lines.collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_ends_at_its_own_bracket_whatever_its_texts_and_comments_hold() {
        let code = r#"
            // table! { "a comment" }
            table! {
                /// First,
                /// second.
                row("a \"; }\" \
                     b", [1; 2]);
                row("http://c");
            }
            "outside";
        "#;
        let tokens = tokens(code);
        let rows = items(after(&tokens, &["table", "!", "{"]).unwrap(), ';');
        let texts: Vec<_> = rows.iter().map(|row| texts(row)).collect();
        assert_eq!(texts, [["a \"; }\" b"], ["http://c"]]);
        assert_eq!(doc(rows[0]), "First, second.");
    }
}
