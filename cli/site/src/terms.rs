//! Marks the words of a chapter that the glossary explains.

use pulldown_cmark::{Event, TagEnd};

use crate::glossary::{Piece, Reader};

/// A text in which each word of the glossary is explained where it first stands: not in headings,
/// links and code.
pub(crate) fn explained<'a>(
    text: impl Iterator<Item = Event<'a>>,
) -> impl Iterator<Item = Event<'a>> {
    let mut reader = Reader::default();
    let mut within = 0;
    text.flat_map(move |event| {
        let is_apart = |tag: &TagEnd| {
            matches!(
                tag,
                TagEnd::Heading(_) | TagEnd::Link | TagEnd::Image | TagEnd::CodeBlock
            )
        };
        match &event {
            Event::Start(tag) if is_apart(&tag.to_end()) => within += 1,
            Event::End(tag) if is_apart(tag) => within -= 1,
            Event::Text(text) if within == 0 => {
                let (mut pieces, mut done) = (Vec::new(), 0);
                for (at, word) in other_senses(text) {
                    pieces.extend(reader.read(&text[done..at]));
                    pieces.push(Piece::Plain(word));
                    done = at + word.len();
                }
                pieces.extend(reader.read(&text[done..]));
                return pieces.into_iter().map(piece).collect();
            }
            _ => {}
        }
        vec![event]
    })
}

/// The meaning is no part of the text, so that neither a copy nor a reader without styles has it there.
fn piece(piece: Piece<'_>) -> Event<'static> {
    match piece {
        Piece::Plain(text) => Event::Text(text.to_owned().into()),
        Piece::Word(word, meaning) => {
            let meaning = meaning.replace('&', "&amp;").replace('"', "&quot;");
            let word = format!("<dfn tabindex=\"0\" data-means=\"{meaning}\">{word}</dfn>");
            Event::InlineHtml(word.into())
        }
    }
}

/// The places where `log` and `term` have their everyday or mathematical sense, in their order.
fn other_senses(text: &str) -> Vec<(usize, &str)> {
    let mut found = Vec::new();
    let mut at = 0;
    for piece in text.split_inclusive(|letter: char| !letter.is_alphabetic()) {
        let word = piece.trim_end_matches(|letter: char| !letter.is_alphabetic());
        let (before, after) = (&text[..at], &text[at + word.len()..]);
        let follows = |ends: &[&str]| ends.iter().any(|end| before.ends_with(end));
        let next = after
            .trim_start()
            .split(|letter: char| !letter.is_alphanumeric())
            .next()
            .unwrap_or_default();
        let is_variable =
            next.len() == 1 && !matches!(next, "a" | "I") && next.contains(char::is_alphabetic);
        let is_other = match word {
            "log" => {
                is_variable
                    || next == "log"
                    || after.starts_with(['(', '_', '^'])
                    || follows(&["O(", "Θ(", "Ω("])
            }
            "terms" => next == "of" && follows(&["in ", "In "]),
            "term" => follows(&["long ", "short ", "technical "]) || after.starts_with(" “"),
            _ => false,
        };
        found.extend(is_other.then_some((at, word)));
        at += piece.len();
    }
    found
}

#[cfg(test)]
mod tests {
    use pulldown_cmark::html;

    use super::*;

    #[test]
    fn words_are_explained_in_running_text_only_and_once() {
        let text = "# A leader\n\nThe [leader](x.html) leads. Each leader has `leader` & \"term\".";
        let mut page = String::new();
        html::push_html(&mut page, explained(pulldown_cmark::Parser::new(text)));
        assert!(page.starts_with("<h1>A leader</h1>"), "{page}");
        assert!(
            page.contains("<a href=\"x.html\">leader</a> <dfn "),
            "{page}"
        );
        assert_eq!(page.matches("<dfn ").count(), 2, "{page}");
        assert!(page.contains("<code>leader</code> &amp; \"<dfn "), "{page}");
    }
}
