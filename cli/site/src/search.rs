//! The sections of the chapters, and the index that `search.js` reads.

use pulldown_cmark::{Event, HeadingLevel, Tag, TagEnd};
use serde_json::json;

use crate::course::{Chapter, EXAMINATION};
use crate::glossary::glossary;

/// The index is a script, because a page on a disk cannot fetch a file.
pub(crate) const INDEX: &str = "search-index.js";

/// A heading, and the words below it.
#[derive(Default)]
pub(crate) struct Section {
    anchor: String,
    heading: String,
    text: String,
}

/// Cuts a chapter into sections, and gives each heading an anchor. `taken` are the names of its figures.
pub(crate) fn sections(events: &mut [Event<'_>], taken: &[&str]) -> Vec<Section> {
    let mut sections = Vec::new();
    let mut section = Section::default();
    let mut heading = None;
    for place in 0..events.len() {
        match &events[place] {
            Event::Start(Tag::Heading {
                level: HeadingLevel::H2,
                ..
            }) => {
                sections.push(std::mem::take(&mut section));
                heading = Some(place);
            }
            Event::Text(text) | Event::Code(text) if heading.is_some() => section.heading += text,
            Event::Text(text) | Event::Code(text) => section.text += text,
            Event::End(TagEnd::Heading(_)) if let Some(start) = heading.take() => {
                let words = section
                    .heading
                    .split(|letter: char| !letter.is_alphanumeric());
                let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
                section.anchor = words.join("-").to_lowercase();
                let is_used = |anchor: &str| {
                    sections
                        .iter()
                        .any(|other: &Section| other.anchor == anchor)
                };
                // The element names figures without an id `fig-1`, `fig-2` and so on.
                while is_used(&section.anchor)
                    || taken.contains(&&*section.anchor)
                    || section.anchor.starts_with("fig-")
                {
                    section.anchor.insert_str(0, "on-");
                }
                if let Event::Start(Tag::Heading { id, .. }) = &mut events[start] {
                    *id = Some(section.anchor.clone().into());
                }
            }
            Event::End(
                TagEnd::Paragraph | TagEnd::Item | TagEnd::TableCell | TagEnd::Heading(_),
            )
            | Event::SoftBreak
            | Event::HardBreak => section.text.push(' '),
            _ => {}
        }
    }
    sections.push(section);
    sections
}

/// The script with all sections and the glossary.
pub(crate) fn index(chapters: &[Chapter]) -> String {
    let chapters = chapters
        .iter()
        .filter(|chapter| chapter.name != EXAMINATION);
    let chapters = chapters.map(|chapter| {
        let head = &chapter.head;
        let sections = chapter.sections.iter();
        let sections = sections.map(|section| json!({ "anchor": section.anchor, "heading": section.heading, "text": section.text }));
        let short = chapter.placement.short.as_deref().unwrap_or_default();
        json!({
            "page": format!("{}.html", chapter.name),
            "title": plain(&head.title),
            "about": plain(&format!("{short} {} {}", head.part, head.question)),
            "sections": sections.collect::<Vec<_>>(),
        })
    });
    let words =
        glossary().map(|word| json!({ "name": word.name, "also": word.also, "text": word.text }));
    let index =
        json!({ "chapters": chapters.collect::<Vec<_>>(), "glossary": words.collect::<Vec<_>>() });
    format!(
        "document.dispatchEvent(new CustomEvent(\"quorum-search-index\", {{ detail: {index} }}));\n"
    )
}

/// The text of a head, which is kept as HTML.
fn plain(html: &str) -> String {
    html.replace("&lt;", "<")
        .replace("&gt;", ">")
        .replace("&amp;", "&")
}
