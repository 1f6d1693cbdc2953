//! The operation at the head of a column of the log.

use quorumscope_core::view::{EntryView, ServerView, View};
use yew::prelude::*;

use super::sheet::Sheet;
use crate::inspector::slots::ballot_and_value;
use crate::svg::lettering::{abbreviate, elide};
use crate::svg::number::num;

/// What an entry does, without the ballot of Multi-Paxos.
pub(crate) fn operation<'a>(view: &'a View, server: &ServerView, entry: &'a EntryView) -> &'a str {
    let ballot = ballot_and_value(view, server, entry.index);
    ballot.map_or(&entry.label, |(_, value)| value)
}

/// The operation of a column: that of a committed entry, or else of the highest term.
pub(crate) fn of_column(view: &View, index: u64) -> Option<&str> {
    let entries = view.servers.iter().filter_map(|server| {
        let entry = server
            .log
            .iter()
            .find(|entry| entry.index == index && entry.kind != "hole")?;
        Some((server, entry))
    });
    let (server, entry) = entries.max_by_key(|(_, entry)| (entry.committed, entry.term))?;
    Some(operation(view, server, entry))
}

/// The verb behind `place`, and below it what the operation acts on. A path keeps its end.
pub(super) fn words(operation: &str, place: &str, x: f64, sheet: &Sheet) -> Html {
    let (verb, object) = operation
        .split_once(' ')
        .filter(|(verb, _)| verb.starts_with(char::is_alphabetic))
        .unwrap_or((operation, ""));
    let (room, size) = (sheet.entry() - 2.0, sheet.letters);
    let first = elide(&format!("{place} {verb}"), room, size);
    let bold = 1.08 * size;
    let short = match object.rsplit_once('/') {
        Some((parent, name)) if !parent.is_empty() && elide(object, room, bold) != object => {
            format!("…/{}", abbreviate(name))
        }
        _ => object.to_owned(),
    };
    let x = num(x).to_string();
    html! {
        <>
            <title>{ operation }</title>
            <text x={x.clone()} y={num(0.24 * sheet.top).to_string()}>{ first }{ " " }</text>
            <text class="object" {x} y={num(0.68 * sheet.top).to_string()}>{ elide(&short, room, bold) }</text>
        </>
    }
}
