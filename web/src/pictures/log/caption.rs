//! The line below the laboratory's grid. It tells one place of the logs in full, or explains the marks.

use quorumscope_core::spec::Ability;
use quorumscope_core::view::logs::{Version, deletions, lost, overwritten, returned, versions};
use quorumscope_core::view::{View, change};
use quorumscope_core::zab::Pair;
use yew::prelude::*;

use super::heads::{differs, refusal};
use super::sheet::Sheet;
use super::{LogGridProps, marks, words};
use crate::input::intent::Target;
use crate::pictures::ring::apart::named;

pub(super) fn caption(props: &LogGridProps, sheet: &Sheet) -> Html {
    let view = &*props.view;
    let indices = || sheet.columns.iter().map(|column| column.index);
    let selected = match props.selected {
        Some(Target::Entry { index, .. }) => place(view, index),
        _ => None,
    };
    let text = selected
        .or_else(|| change::of(view).map(|_| marks::key(view, sheet)))
        .or_else(|| has_returned(view))
        .or_else(|| was_committed(view, sheet).filter(|_| props.selected.is_none()))
        .or_else(|| deleted(view))
        .or_else(|| pointers(props))
        .or_else(|| place(view, indices().find(|index| differs(view, *index))?))
        .or_else(|| {
            let mut errors = indices().filter(|index| is_error(view, *index));
            errors
                .next()
                .map(|_| html! { <><b>{ "Refused: " }</b>{ words::ERROR }</> })
        })
        .unwrap_or_else(|| marks::key(view, sheet));
    html! { <p class="log-caption" tabindex="0">{ text }</p> }
}

fn is_error(view: &View, index: u64) -> bool {
    let mut servers = view.servers.iter();
    servers.any(|server| view.labels.is_error(server.id, index))
}

/// Tells a client's write that was overwritten, and that is in the leader's log again.
fn has_returned(view: &View) -> Option<Html> {
    let write = returned(view)?;
    let text = format!(
        "“{}” was deleted at the red mark. {} has submitted its client's request again, as entry {}.",
        write.label, write.origin, write.index
    );
    Some(html! { <><b class="deleted">{ "Deleted, then written again. " }</b>{ text }</> })
}

/// Names an overwritten write in sight, for which a low cell has no room.
fn was_committed(view: &View, sheet: &Sheet) -> Option<Html> {
    let old = overwritten(view)
        .iter()
        .find(|old| sheet.shows(old.index))?;
    let text = format!("Entry {} was the committed write {}.", old.index, old.write);
    Some(html! { <><b class="deleted">{ "Overwritten. " }</b>{ text }</> })
}

/// Names the red marks, if any row has one.
fn deleted(view: &View) -> Option<Html> {
    let servers = view.servers.iter().map(|server| server.id);
    let servers: Vec<_> = servers
        .filter(|id| {
            deletions(view)
                .iter()
                .any(|deletion| deletion.server == *id)
        })
        .collect();
    let deed = match servers.len() {
        0 => return None,
        1 => "has deleted entries that the leader lacks",
        _ => "have deleted entries that the leader lacks",
    };
    let lost = lost(view).map(|clause| format!(" {clause}."));
    Some(
        html! { <><b class="deleted">{ "Deleted. " }</b>{ format!("{} {deed}, from the red mark on.", named(&servers)) }{ lost }</> },
    )
}

/// Names the leader's marks, if any row has them.
fn pointers(props: &LogGridProps) -> Option<Html> {
    let mut known = props
        .view
        .servers
        .iter()
        .filter_map(|server| props.known(server.id));
    let (leader, _) = known.next()?;
    let [matched, next] = if props.view.protocol.runs_raft() {
        ["● matchIndex", "▲ nextIndex"]
    } else {
        ["● acknowledged", "▲ next"]
    };
    Some(html! {
        <><b>{ matched }</b>{ format!(": {leader} knows that the log matches up to here. ") }<b>{ next }</b>{ format!(": {leader} sends this next.") }</>
    })
}

fn place(view: &View, index: u64) -> Option<Html> {
    let versions = versions(view, index);
    let has_slots = view.protocol.has(Ability::Slots);
    let name = match versions.first()?.entry.zxid {
        Some(zxid) => format!("Transaction {}", Pair(zxid)),
        None if has_slots => format!("Slot {index}"),
        None => format!("Entry {index}"),
    };
    let version = |Version {
                       entry,
                       servers,
                       committed,
                   }: &Version<'_>| {
        let request = view.labels.entry_request(servers[0], index);
        let operation = match entry.zxid {
            Some(_) => format!("{}{request}", entry.label),
            None if let Some(slot) = view.labels.slot(servers[0], index) => slot.value.clone(),
            None => format!("{}{request}, of term {}", entry.label, entry.term),
        };
        let holders = if servers.len() == view.servers.len() {
            "Every server".to_owned()
        } else {
            named(servers)
        };
        let decided = if has_slots { "chosen" } else { "committed" };
        let progress = match committed.len() {
            0 if entry.committed => String::new(),
            0 => format!(", not known to be {decided}"),
            all if all == servers.len() => format!(", {decided}"),
            _ => format!(", known by {} to be {decided}", named(committed)),
        };
        format!(" {holders}: {operation}{progress}.")
    };
    let failure = refusal(view, index)
        .map(|error| format!(" The committed operation failed with {error}."))
        .or_else(|| is_error(view, index).then(|| format!(" {}", words::ERROR)));
    Some(
        html! { <><b>{ name }{ if versions.len() > 1 { " differs." } else { "." } }</b>{ for versions.iter().map(version) }{ failure }</> },
    )
}
