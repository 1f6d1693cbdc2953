//! The title and the length of a chapter whose head does not give them.

use std::collections::HashMap;
use std::ops::Range;

use pulldown_cmark::{Event, HeadingLevel, Tag, TagEnd};

use super::{Dialect, anchor};
use crate::contents::Source;
use crate::folder::{page_path, split};
use crate::{chapter, markdown};

const WORDS_PER_MINUTE: usize = 200;

/// Whether the `---` at the beginning of a text is a rule, as between slides, and opens no head.
pub(super) fn is_rule(text: &str) -> bool {
    let is_name =
        |name: &str| !name.contains(|letter: char| letter.is_uppercase() || " #*".contains(letter));
    let (fields, is_yaml) = (
        chapter::fields(text),
        chapter::read_given(text).1.is_empty(),
    );
    let has_heading = text[..chapter::read(text).1].contains("\n#");
    (fields.is_empty() && has_heading)
        || !(is_yaml || fields.iter().any(|field| is_name(&field.name)))
}

pub(super) fn complete(chapters: &mut [Source], dialect: Dialect) {
    let heading = |source: &Source| {
        let events = markdown::parse(&source.text[chapter::read(&source.text).1..]);
        let events: Vec<_> = events.into_iter().map(|(event, _)| event).collect();
        let (range, words) = first_heading(&events)?;
        let top = level(&events[range.start])?;
        let is_alone = events[range.end..]
            .iter()
            .filter_map(level)
            .all(|other| other > top);
        // Obsidian shows the file's name as the title, so a first heading there is often just a section.
        let is_title = match (top, dialect) {
            (HeadingLevel::H1, Dialect::Obsidian) => is_alone && range.start == 0,
            (HeadingLevel::H1, _) => is_alone || range.start == 0,
            _ => is_alone && range.start == 0 && dialect != Dialect::Obsidian,
        };
        (is_title && !words.is_empty())
            .then(|| (split(page_path(&source.path)).0.to_owned(), words))
    };
    let headings: Vec<_> = chapters.iter().map(heading).collect();
    let mut counts = HashMap::<_, usize>::new();
    for heading in headings.iter().flatten() {
        *counts.entry(heading).or_default() += 1;
    }
    for (source, heading) in chapters.iter_mut().zip(&headings) {
        if source.head.title.is_empty() {
            source.head.title = match (heading, split(page_path(&source.path)).1) {
                // A heading that several files of a folder share, such as the course's name, tells none apart.
                (Some(heading), _) if counts[heading] == 1 => heading.1.clone(),
                (_, "") => "Notes".to_owned(),
                (_, name) => name.replace('_', " "),
            };
        }
        if source.head.minutes == 0 {
            source.head.minutes = source
                .text
                .split_whitespace()
                .count()
                .div_ceil(WORDS_PER_MINUTE)
                .max(1) as u32;
        }
    }
}

fn level(event: &Event<'_>) -> Option<HeadingLevel> {
    match event {
        Event::Start(Tag::Heading { level, .. }) => Some(*level),
        _ => None,
    }
}

/// The events and the words of the first heading.
pub(crate) fn first_heading(events: &[Event<'_>]) -> Option<(Range<usize>, String)> {
    let start = events.iter().position(|event| level(event).is_some())?;
    let end = start
        + events[start..]
            .iter()
            .position(|event| matches!(event, Event::End(TagEnd::Heading(_))))?;
    let words = events[start..end].iter().map(|event| match event {
        Event::Text(text) | Event::Code(text) | Event::InlineMath(text) => &**text,
        Event::SoftBreak | Event::HardBreak => " ",
        _ => "",
    });
    Some((start..end + 1, words.collect::<String>().trim().to_owned()))
}

/// Removes a first heading that repeats the page's title, and moves the others below the title's level.
pub(crate) fn put_below(title: &str, events: &mut Vec<Event<'_>>) {
    if let Some((range, words)) = first_heading(events)
        && chapter::anchor(&words) == chapter::anchor(title)
        && let Event::Start(Tag::Heading { id: Some(id), .. }) = &events[range.start]
    {
        let anchor = Event::Html(anchor(id).into());
        events.splice(range, [anchor]);
    }
    let top = events
        .iter()
        .filter_map(level)
        .min()
        .unwrap_or(HeadingLevel::H2);
    for event in events {
        if let Event::Start(Tag::Heading { level, .. }) | Event::End(TagEnd::Heading(level)) = event
        {
            *level = HeadingLevel::try_from(*level as usize + 2 - top as usize)
                .unwrap_or(HeadingLevel::H6);
        }
    }
}
