//! The operation at the head of a column of the log.

use quorumscope_core::view::{EntryKind, EntryView, ServerView, View, abbreviate};
use yew::prelude::*;

use super::folding::with_ranges;
use super::sheet::Sheet;
use crate::inspector::slots::ballot_and_value;
use crate::state::log_window::end_of;
use crate::svg::lettering::{elide, fitted, width};
use crate::svg::number::num;

/// How much wider bold letters are.
const BOLD: f64 = 1.08;
/// How much wider than its column a configuration may be before it is shortened.
const CONDENSED: f64 = 1.3;

/// What an entry does, without the ballot of Multi-Paxos.
pub(crate) fn operation<'a>(view: &'a View, server: &ServerView, entry: &'a EntryView) -> &'a str {
    let ballot = ballot_and_value(view, server, entry.index);
    ballot.map_or(&entry.label, |(_, value)| value)
}

/// The operation of a column: that of a committed entry, or else of the highest term.
pub(crate) fn of_column(view: &View, index: u64) -> Option<&str> {
    let entries = view
        .servers
        .iter()
        .filter_map(|server| Some((server, server.entry(index)?)));
    let (server, entry) = entries.max_by_key(|(_, entry)| (entry.committed, entry.term))?;
    Some(operation(view, server, entry))
}

/// The error with which the committed entry of a column was applied. After a violation, servers may have applied different entries.
fn refusal(view: &View, index: u64) -> Option<&'static str> {
    let mut servers = view.servers.iter().filter(|_| view.violations.is_empty());
    servers.find_map(|server| view.labels.refusal(server.id, index))
}

fn is_configuration(view: &View, index: u64) -> bool {
    let head = of_column(view, index);
    view.servers.iter().any(|server| {
        let mut entries = server.log.iter().filter(|entry| entry.index == index);
        entries.any(|entry| {
            entry.content() == EntryKind::Configuration
                && Some(operation(view, server, entry)) == head
        })
    })
}

/// The verb of a column's operation, and what it acts on.
fn lines(view: &View, index: u64) -> Option<(&str, &str)> {
    let operation = of_column(view, index)?;
    if is_configuration(view, index) {
        return Some(("config", operation));
    }
    let parted = operation.split_once(' ');
    Some(
        parted
            .filter(|(verb, _)| verb.starts_with(char::is_alphabetic))
            .unwrap_or((operation, "")),
    )
}

/// How wide a column must be for no head before the last to be shortened.
pub(super) fn wanted_width(view: &View, sheet: &Sheet) -> f64 {
    let heads = (sheet.window.first..end_of(view).min(sheet.window.last()))
        .filter_map(|index| lines(view, index));
    heads
        .map(|(_, object)| width(object, BOLD * sheet.letters) + 6.0)
        .fold(0.0, f64::max)
}

/// The verb behind `place`, and below it what the operation acts on. A path keeps its end.
pub(super) fn words(view: &View, index: u64, place: &str, sheet: &Sheet) -> Option<Html> {
    let operation = of_column(view, index)?;
    let (verb, object) = lines(view, index)?;
    let (x, size) = (sheet.left(index) + 2.0, sheet.letters);
    // The last head may reach into the empty columns beside it.
    let room = if index == end_of(view) {
        sheet.width - x
    } else {
        sheet.entry() - 2.0
    };
    let refusal = refusal(view, index);
    let failed = refusal.map(|_| [format!("{place} {verb} failed"), format!("{place} failed")]);
    let plain = [
        format!("{place} {verb}"),
        format!("{} {verb}", place.replace(' ', "")),
        verb.to_owned(),
    ];
    let first = failed
        .into_iter()
        .flatten()
        .chain(plain)
        .find(|line| width(line, size) <= room)
        .unwrap_or_else(|| elide(verb, room, size));
    let bold = BOLD * size;
    let short = match object.rsplit_once('/') {
        Some((parent, name)) if !parent.is_empty() && elide(object, room, bold) != object => {
            format!("…/{}", abbreviate(name))
        }
        _ if is_configuration(view, index) && width(object, bold) > room => {
            fitted(&with_ranges(object), CONDENSED * room, bold).unwrap_or_default()
        }
        _ => object.to_owned(),
    };
    // Half a list of members would mislead, so its letters get narrower before a name is left out.
    let is_condensed = is_configuration(view, index) && width(&short, bold) > room;
    let short = if is_condensed {
        short
    } else {
        elide(&short, room, bold)
    };
    let length = is_condensed.then(|| num(room - 2.0).to_string());
    let x = num(x).to_string();
    Some(html! {
        <>
            <title>{ refusal.map_or_else(|| operation.to_owned(), |error| format!("{operation} is committed, but failed with {error}")) }</title>
            <text x={x.clone()} y={num(0.24 * sheet.top).to_string()}>{ first }{ " " }</text>
            <text class="object" data-refused={refusal} {x} y={num(0.68 * sheet.top).to_string()} textLength={length} lengthAdjust="spacingAndGlyphs">{ short }</text>
        </>
    })
}
