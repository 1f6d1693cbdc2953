//! Adds the glossary's tips to the words of a chapter.
//!
//! A program cannot tell "watch the entry" from "leave a watch". So a word gets a tip by itself only if it has one sense,
//! and otherwise only where the author writes `<dfn>watch</dfn>`.

use pulldown_cmark::{Event, TagEnd};
use quorumscope_glossary::{find_in, is_unambiguous, meaning_of};

/// A text with a tip on each marked word, and on the first use of each unambiguous word outside headings, links and code.
pub(crate) fn explained<'a>(
    text: impl Iterator<Item = Event<'a>>,
) -> impl Iterator<Item = Event<'a>> {
    let events: Vec<_> = text.collect();
    let (mut output, mut meanings, mut within) = (Vec::new(), Vec::new(), 0);
    let is_apart = |tag: &TagEnd| {
        matches!(
            tag,
            TagEnd::Heading(_) | TagEnd::Link | TagEnd::Image | TagEnd::CodeBlock
        )
    };
    let mut rest = &events[..];
    while let [event, later @ ..] = rest {
        if let [
            Event::InlineHtml(open),
            Event::Text(word),
            Event::InlineHtml(close),
            after @ ..,
        ] = rest
            && (&**open, &**close) == ("<dfn>", "</dfn>")
            && let Some(meaning) = meaning_of(word)
        {
            meanings.push(meaning);
            output.push(tip(word, meaning));
            rest = after;
            continue;
        }
        rest = later;
        match event {
            Event::Start(tag) if is_apart(&tag.to_end()) => within += 1,
            Event::End(tag) if is_apart(tag) => within -= 1,
            Event::Text(text) if within == 0 => {
                output.extend(with_tips(text, &mut meanings));
                continue;
            }
            _ => {}
        }
        output.push(event.clone());
    }
    output.into_iter()
}

/// Explains the unambiguous words of a text, except those whose `meanings` the page has given already.
fn with_tips(text: &str, meanings: &mut Vec<&'static str>) -> Vec<Event<'static>> {
    let plain = |text: &str| Event::Text(text.to_owned().into());
    let (mut events, mut done) = (Vec::new(), 0);
    for (place, meaning) in find_in(text) {
        let word = &text[place.clone()];
        if is_unambiguous(word) && !meanings.contains(&meaning) {
            meanings.push(meaning);
            events.extend([plain(&text[done..place.start]), tip(word, meaning)]);
            done = place.end;
        }
    }
    events.push(plain(&text[done..]));
    events
}

/// The meaning is no part of the text, so that neither a copy nor a reader without styles has it there.
fn tip(word: &str, meaning: &str) -> Event<'static> {
    let meaning = meaning.replace('&', "&amp;").replace('"', "&quot;");
    Event::InlineHtml(format!("<dfn tabindex=\"0\" data-means=\"{meaning}\">{word}</dfn>").into())
}

#[cfg(test)]
mod tests {
    use pulldown_cmark::html;

    use super::*;

    /// The words of a text that get a tip.
    fn tips(text: &str) -> Vec<String> {
        let mut page = String::new();
        html::push_html(&mut page, explained(pulldown_cmark::Parser::new(text)));
        let rests = page.split("data-means").skip(1);
        rests
            .map(|rest| rest.split(['>', '<']).nth(1).unwrap().to_owned())
            .collect()
    }

    #[test]
    fn words_are_explained_in_running_text_only_and_once() {
        let text = "# A znode\n\nA [znode](x.html) or `znode`.\n\nZnodes have a zxid.\n\nA znode.";
        assert_eq!(tips(text), ["Znodes", "zxid"]);
    }

    #[test]
    fn an_ambiguous_word_is_explained_only_where_it_is_marked() {
        let text = "Watch the election in the extended version. Cap the diff. Leave **<dfn>watches</dfn>** on a <dfn>cat</dfn>.";
        assert_eq!(tips(text), ["watches"]);
    }
}
