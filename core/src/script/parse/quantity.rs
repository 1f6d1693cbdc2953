//! Quantities as people type them: `200 ms`, `10 %`, `5 µs`, `150-300 ms`.

use super::error::{Found, Problem, Unexpected};
use super::lexer::{Kind, Token};
use crate::bandwidth;
use crate::script::ast::value;

/// The most words of one quantity: `10 ms .. 15 ms`.
const MAX_WORDS: usize = 5;

/// What may stand between the ends of a span.
const SEPARATORS: [&str; 3] = ["...", "..", "-"];

fn is_unit(word: &str) -> bool {
    matches!(word, "s" | "ms" | "us" | "%" | "ppm")
        || value::SIZES.iter().any(|(unit, _)| *unit == word)
        || bandwidth::UNITS.iter().any(|(unit, _)| *unit == word)
}

fn is_digit(character: char) -> bool {
    character.is_ascii_digit()
}

/// The quantity at the start of `tokens` as one word in its canonical spelling, and the number of its tokens.
pub(super) fn join(tokens: &[Token<'_>]) -> Option<(String, usize)> {
    let (mut text, mut count) = (String::new(), 0);
    for token in tokens.iter().take(MAX_WORDS) {
        let Kind::Word(word) = token.kind else { break };
        // Keyboards have both the micro sign and the Greek letter.
        let word = word.replace(['\u{b5}', '\u{3bc}'], "u");
        let is_part = matches!(&*text, "" | "+")
            || (text.ends_with(is_digit) && word.split(['.', '-']).next().is_some_and(is_unit))
            || SEPARATORS
                .iter()
                .any(|separator| text.ends_with(separator) || word.starts_with(separator));
        if !is_part {
            break;
        }
        text.push_str(&word);
        count += 1;
    }
    let ends = SEPARATORS
        .iter()
        .find_map(|separator| text.split_once(separator));
    if let Some((least, most)) = ends.filter(|(least, _)| !least.is_empty()) {
        let unit = most
            .rsplit(is_digit)
            .next()
            .filter(|_| least.ends_with(is_digit));
        text = [least, unit.unwrap_or_default(), "..", most].concat();
    }
    (count > 0).then_some((text, count))
}

/// Refuses a comma in a number, because `1,500s` means 1.5s to some readers and 1500s to others.
pub(in crate::script) fn refuse_comma(word: &str) -> Result<(), Problem> {
    let expected = "a number without a comma (write decimals as 1.5 and thousands as 1500)";
    match word.split_once(',') {
        Some((before, after)) if before.ends_with(is_digit) && after.starts_with(is_digit) => {
            Err(Problem::Unexpected(Unexpected {
                expected: vec![expected.to_owned()],
                found: Some(Found::Word(word.to_owned())),
                suggestion: None,
            }))
        }
        _ => Ok(()),
    }
}
