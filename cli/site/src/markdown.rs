//! The Markdown of a chapter: footnotes, struck text, formulas and the anchors of headings.

use std::collections::HashMap;
use std::ops::Range;
use std::thread;

use math_core::{LatexToMathML, MathCoreConfig, MathDisplay};
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

use crate::chapter;
use crate::syntax::markdown::{OPTIONS, code, language};

/// The converter recurses into each group. It gets a stack that holds the deepest formula of this length.
const MAX_FORMULA_BYTES: usize = 1_000;
const STACK_BYTES: usize = 64 << 20;

/// Common commands of LaTeX that the converter lacks, each with the nearest that it has.
const SYNONYMS: [(&str, &str); 8] = [
    (r"\boxed", r"\underline"),
    ("{smallmatrix", "{matrix"),
    (r"\mbox", r"\text"),
    (r"\hbox", r"\text"),
    (r"\dotsc", r"\ldots"),
    (r"\dotsb", r"\cdots"),
    (r"\dotsm", r"\cdots"),
    ("{eqnarray", "{align"),
];

/// The events of a text, with its footnotes at the end. `prefix` keeps their ids apart from others in the page.
pub(crate) fn events<'a>(text: &'a str, prefix: &str) -> Vec<Event<'a>> {
    let (mut body, mut notes) = (Vec::new(), Vec::new());
    let mut is_in_note = false;
    let note = |name| format!("{prefix}note-{name}").into();
    for (event, range) in crate::callouts::boxed(text, parse(text)) {
        let is_last_of_note = event == Event::End(TagEnd::FootnoteDefinition);
        is_in_note |= matches!(event, Event::Start(Tag::FootnoteDefinition(_)));
        let out = if is_in_note { &mut notes } else { &mut body };
        out.push(match event {
            Event::InlineMath(_) | Event::DisplayMath(_) => match mathml(&event) {
                Ok(mathml) => Event::InlineHtml(mathml.into()),
                Err(_) => Event::Text(text[range].into()),
            },
            // The parser's own box has no name for screen readers.
            Event::TaskListMarker(is_done) => {
                let checked = if is_done { " checked" } else { "" };
                Event::InlineHtml(
                    format!("<input type=\"checkbox\" aria-label=\"Done\" disabled{checked}> ")
                        .into(),
                )
            }
            Event::FootnoteReference(name) => Event::FootnoteReference(note(name)),
            Event::Start(Tag::FootnoteDefinition(name)) => {
                Event::Start(Tag::FootnoteDefinition(note(name)))
            }
            other => other,
        });
        is_in_note &= !is_last_of_note;
    }
    body.extend(notes);
    body
}

/// One line of Markdown as HTML, without a paragraph around it.
pub(crate) fn inline(line: &str) -> String {
    let events = events(line, "").into_iter().filter(|event| {
        !matches!(
            event,
            Event::Start(Tag::Paragraph) | Event::End(TagEnd::Paragraph)
        )
    });
    let mut html = String::new();
    pulldown_cmark::html::push_html(&mut html, events);
    html.replace('\n', " ")
}

/// The byte of each formula that stays text because it cannot be read, with the reason.
pub fn unreadable_formulas(text: &str) -> Vec<(usize, String)> {
    let formulas = parse(text).into_iter();
    let formulas =
        formulas.filter(|(event, _)| matches!(event, Event::InlineMath(_) | Event::DisplayMath(_)));
    formulas
        .filter_map(|(event, range)| Some((range.start, mathml(&event).err()?)))
        .collect()
}

/// Parses a text with formulas and curly quotes, and takes back the readings that its author has probably not meant.
pub(crate) fn parse(text: &str) -> Vec<(Event<'_>, Range<usize>)> {
    let mut events = Vec::new();
    let mut braces = None;
    let typeset = OPTIONS | Options::ENABLE_SMART_PUNCTUATION | Options::ENABLE_MATH;
    for (mut event, range) in Parser::new_ext(text, typeset).into_offset_iter() {
        let next = text[range.end..].chars().next().unwrap_or(' ');
        let ends_price = text[..range.start].ends_with(|last: char| last.is_ascii_digit())
            && ["$/", "$,", "$.", "$;", "$)", "$-"]
                .iter()
                .any(|start| text[range.start..].starts_with(start));
        match &mut event {
            // One tilde means "about".
            Event::Start(Tag::Strikethrough) | Event::End(TagEnd::Strikethrough)
                if !text[range.start..].starts_with("~~") =>
            {
                event = Event::Text("~".into());
            }
            // As in Pandoc, `$5-$10` is no formula. Nor are `5$/h or 6$/h` and `$HOME/$USER`.
            Event::InlineMath(latex)
                if !latex.starts_with('\\')
                    && (ends_price || next.is_ascii_digit() || next.is_ascii_uppercase()) =>
            {
                event = Event::Text(text[range.clone()].into());
            }
            // The braces of a heading such as "The set {a, b}" name no id.
            Event::Start(Tag::Heading {
                id: None,
                classes,
                attrs,
                ..
            }) if !classes.is_empty() || !attrs.is_empty() => {
                classes.clear();
                attrs.clear();
                let line = text[range.clone()].lines().next().unwrap_or_default();
                braces = line
                    .rfind('{')
                    .map(|at| format!(" {}", line[at..].trim_end()));
            }
            Event::End(TagEnd::Heading(_)) if let Some(braces) = braces.take() => {
                events.push((Event::Text(braces.into()), range.clone()));
            }
            _ => {}
        }
        events.push((event, range));
    }
    events
}

fn mathml(formula: &Event<'_>) -> Result<String, String> {
    let (latex, display) = match formula {
        Event::DisplayMath(latex) => (&**latex, MathDisplay::Block),
        Event::InlineMath(latex) => (&**latex, MathDisplay::Inline),
        _ => unreachable!("only formulas are converted"),
    };
    if latex.len() > MAX_FORMULA_BYTES {
        return Err(format!("it has more than {MAX_FORMULA_BYTES} bytes"));
    }
    let latex = &SYNONYMS
        .iter()
        .fold(latex.to_owned(), |latex, (lacking, known)| {
            latex.replace(lacking, known)
        });
    let convert = || {
        let converter = LatexToMathML::new(MathCoreConfig::default()).expect("there are no macros");
        let converted = converter.convert_with_local_state(latex, display);
        converted
            .map(|result| result.mathml)
            .map_err(|error| error.error_message())
    };
    thread::scope(|scope| {
        let worker = thread::Builder::new()
            .stack_size(STACK_BYTES)
            .spawn_scoped(scope, convert);
        let joined = worker.map_err(|error| error.to_string())?.join();
        joined.unwrap_or_else(|_| Err("the converter has failed".to_owned()))
    })
}

/// Gives an id to each heading that has none. `taken` are the names of the page's figures.
pub(crate) fn name_headings(events: &mut [Event<'_>], taken: &[&str]) {
    let mut counts = HashMap::<String, usize>::new();
    for start in 0..events.len() {
        if !matches!(events[start], Event::Start(Tag::Heading { .. })) {
            continue;
        }
        let inner = events[start..]
            .iter()
            .take_while(|event| !matches!(event, Event::End(TagEnd::Heading(_))));
        let words = inner.filter_map(|event| match event {
            Event::Text(text) | Event::Code(text) => Some(&**text),
            _ => None,
        });
        let mut anchor = chapter::anchor(&words.collect::<String>());
        let earlier = *counts
            .entry(anchor.clone())
            .and_modify(|count| *count += 1)
            .or_default();
        if earlier > 0 {
            anchor = format!("{anchor}-{earlier}");
        }
        // The element names figures without an id `fig-1`, `fig-2` and so on.
        if taken.contains(&&*anchor) || anchor.starts_with("fig-") || anchor.is_empty() {
            anchor.insert_str(0, "on-");
        }
        if let Event::Start(Tag::Heading { id: id @ None, .. }) = &mut events[start] {
            *id = Some(anchor.into());
        }
    }
}

/// The language of a code block. A course also takes `{name}` for it, although `check` objects, because other sites do not.
pub(crate) fn language_of<'a>(kind: &'a CodeBlockKind<'_>) -> &'a str {
    language(kind).trim_matches(['{', '.', '}'])
}

/// Replaces each code block that `is_wanted` by the HTML that `replace` makes of its lines.
pub(crate) fn replace_blocks<'a>(
    events: Vec<Event<'a>>,
    is_wanted: fn(&CodeBlockKind<'a>) -> bool,
    mut replace: impl FnMut(&str) -> String,
) -> Vec<Event<'a>> {
    let (mut events, mut replaced) = (events.into_iter(), Vec::new());
    while let Some(event) = events.next() {
        replaced.push(match event {
            Event::Start(Tag::CodeBlock(kind)) if is_wanted(&kind) => {
                Event::Html(replace(&code(&mut events)).into())
            }
            other => other,
        });
    }
    replaced
}

#[cfg(test)]
mod tests {
    use super::*;

    fn html(text: &str) -> String {
        let mut events = events(text, "");
        name_headings(&mut events, &["four"]);
        let mut html = String::new();
        pulldown_cmark::html::push_html(&mut html, events.into_iter());
        html
    }

    #[test]
    fn extensions_work_and_leave_ordinary_text_alone() {
        for (text, expected) in [
            ("$2f + 1$", "<math><mn>2</mn><mi>f</mi>"),
            ("$$\\frac{N}{2}$$", "<math display=\"block\"><mfrac>"),
            ("$\\text{<b>}$", "&lt;b&gt;"),
            ("3$\\times$ faster", "3<math>"),
            ("$5 and $10", "<p>$5 and $10</p>"),
            ("$5-$10, or $HOME/$USER", "<p>$5-$10, or $HOME/$USER</p>"),
            ("$\\nonsense <b>$", "<p>$\\nonsense &lt;b&gt;$</p>"),
            ("~~old~~ ~5 ms to ~9 ms", "<del>old</del> ~5 ms to ~9 ms"),
            (
                "A[^x]\n\n[^x]: Note\n\nLast",
                "<p>Last</p>\n<div class=\"footnote-definition\" id=\"note-x\">",
            ),
            (
                "### Chord's ring\n\n## Chord's ring",
                "<h2 id=\"chords-ring-1\">",
            ),
            ("## Votes {#own}", "<h2 id=\"own\">Votes</h2>"),
            ("## The set {a, b}", ">The set {a, b}</h2>"),
            ("## Files {.md}", ">Files {.md}</h2>"),
            ("~one~ at 5$/h or 6$/h", "<p>~one~ at 5$/h or 6$/h</p>"),
            ("## Four", "<h2 id=\"on-four\">"),
        ] {
            assert!(html(text).contains(expected), "{text}: {}", html(text));
        }
        assert_eq!(unreadable_formulas("a $x$ $\\nonsense$")[0].0, 6);
        let deep = format!("${}x{}$", "{".repeat(499), "}".repeat(499));
        assert!(html(&deep).contains("<mi>x</mi>"));
    }
}
