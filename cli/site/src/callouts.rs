//! Boxes with a title: GitHub's alerts, and the callouts of Obsidian and Quarto.

use std::ops::Range;

use pulldown_cmark::{Event, Tag, TagEnd};

type Placed<'a> = (Event<'a>, Range<usize>);

/// The HTML before the title, after it, and at the end of the box. A folded box often holds an answer.
pub(crate) fn tags(kind: &str, is_folded: bool) -> (String, &'static str, &'static str) {
    let tone = match &*kind.to_lowercase() {
        "warning" | "caution" | "attention" | "danger" | "error" | "failure" | "bug" => "warning",
        "tip" | "hint" | "success" | "check" | "done" => "tip",
        _ => "note",
    };
    if is_folded {
        (
            format!("<details class=\"callout {tone}\"><summary>"),
            "</summary>",
            "</details>",
        )
    } else {
        (
            format!("<div class=\"callout {tone}\"><p>"),
            "</p>",
            "</div>",
        )
    }
}

/// The title of a box that names none.
pub(crate) fn title(kind: &str) -> String {
    let (first, rest) = kind.split_at(kind.ceil_char_boundary(1));
    first.to_uppercase() + &rest.to_lowercase()
}

/// The kind in `> [!kind]`, and what follows it.
fn marker(quotation: &str) -> Option<(&str, &str)> {
    let rest = quotation
        .trim_start()
        .strip_prefix('>')?
        .trim_start()
        .strip_prefix("[!")?;
    rest.split_once(']')
        .filter(|(kind, _)| !kind.contains(['[', '\n']))
}

/// Turns each quotation that begins with `[!kind]` into a box.
///
/// The parser knows GitHub's five kinds. In Obsidian any word is a kind, and a title may follow it.
pub(crate) fn boxed<'a>(text: &'a str, events: Vec<Placed<'a>>) -> Vec<Placed<'a>> {
    let (mut events, mut boxed, mut ends) = (events.into_iter().peekable(), Vec::new(), Vec::new());
    while let Some((event, range)) = events.next() {
        let html = |html: &str| (Event::Html(html.to_owned().into()), range.clone());
        match event {
            Event::Start(Tag::BlockQuote(known))
                if let Some((kind, rest)) = marker(&text[range.clone()]) =>
            {
                let (start, middle, end) = tags(kind, rest.starts_with('-'));
                let from = range.end
                    - rest
                        .trim_start_matches(['-', '+'])
                        .trim_start_matches(' ')
                        .len();
                ends.push(Some(end));
                boxed.push(html(&start));
                let before = boxed.len();
                let mut paragraph = events
                    .next_if(|(next, _)| known.is_none() && *next == Event::Start(Tag::Paragraph));
                while paragraph.is_some()
                    && let Some((event, range)) = events.next()
                {
                    match event {
                        Event::End(TagEnd::Paragraph) => paragraph = None,
                        Event::SoftBreak | Event::HardBreak => break,
                        _ if range.end <= from => {}
                        _ if range.start < from => {
                            boxed.push((Event::Text(text[from..range.end].into()), range));
                        }
                        _ => boxed.push((event, range)),
                    }
                }
                if boxed.len() == before {
                    boxed.push((Event::Text(title(kind).into()), range.clone()));
                }
                // The search must not join the title to the next word.
                boxed.extend([html(middle), (Event::SoftBreak, range.clone())]);
                boxed.extend(paragraph);
            }
            Event::Start(Tag::BlockQuote(_)) => {
                ends.push(None);
                boxed.push((event, range));
            }
            Event::End(TagEnd::BlockQuote(_)) if let Some(end) = ends.pop().flatten() => {
                boxed.push(html(end));
            }
            _ => boxed.push((event, range)),
        }
    }
    boxed
}
