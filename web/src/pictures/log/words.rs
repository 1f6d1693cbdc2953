//! What the log says of itself in words: to those who cannot see it, and beside a pointer.

use quorumscope_core::ids::ServerId;
use quorumscope_core::view::{
    EntryKind, EntryView, PeerView, ServerView, View, abbreviate, meaning_of,
};
use quorumscope_core::zab::Pair;

use super::slots;
use crate::input::intent::Target;
use crate::inspector::slots::has_slots;
use crate::menus::offers;
use crate::svg::lettering::{elide, fitted, width};

/// Why a log of Zab has a transaction for a refused write.
pub(super) const ERROR: &str =
    "Zab's leader logs a write that fails as an error, which changes no znode.";

/// An explanation beside a pointer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Hint {
    /// What it is.
    pub(crate) title: String,
    /// What there is to say of it.
    pub(crate) text: String,
}

/// Explains what is pointed at; `known` is what a leader knows of that server's log.
pub(crate) fn hint(
    view: &View,
    target: &Target,
    known: Option<(ServerId, PeerView)>,
) -> Option<Hint> {
    let (server, index) = match target {
        Target::Server(server) => (*server, None),
        Target::Entry { server, index } => (*server, Some(*index)),
        _ => return None,
    };
    let server = view.servers.get(server.position())?;
    match index {
        None if has_slots(server) => Some(slots::of_log(server)),
        Some(index) if has_slots(server) && index <= server.snapshot.base => {
            Some(slots::of_snapshot(server))
        }
        Some(index) if has_slots(server) => {
            let entry = server.log.iter().find(|entry| entry.index == index)?;
            Some(slots::of_slot(view, server, entry))
        }
        None if offers::is_system(view) => Some(of_records(server)),
        None => Some(of_log(server, known)),
        Some(index) if index <= server.snapshot.base => Some(of_snapshot(server)),
        Some(index) => {
            let entry = server.log.iter().find(|entry| entry.index == index)?;
            Some(Hint {
                title: match entry.zxid {
                    Some(zxid) => format!("Transaction {}: {}", Pair(zxid), entry.label),
                    None if entry.kind == EntryKind::Record => {
                        format!("Record {index}: {}", entry.label)
                    }
                    None => format!("Entry {index}, term {}: {}", entry.term, entry.label),
                },
                text: [
                    idle(entry),
                    (view.labels.is_error(server.id, index)).then(|| ERROR.to_owned()),
                    members(view, server, entry),
                    Some(progress(server, entry, view.violations.is_empty())),
                    view.labels
                        .refusal(server.id, index)
                        .map(|error| format!("The operation failed with {error}.")),
                ]
                .into_iter()
                .flatten()
                .collect::<Vec<_>>()
                .join(" "),
            })
        }
    }
}

/// What an entry is for that does nothing.
fn idle(entry: &EntryView) -> Option<String> {
    let meaning = (entry.kind == EntryKind::NoOp).then(|| meaning_of("no-op"));
    meaning.flatten().map(str::to_owned)
}

fn of_log(server: &ServerView, known: Option<(ServerId, PeerView)>) -> Hint {
    let id = server.id;
    let count = match server.last {
        0 => "no entry".to_owned(),
        1 => "1 entry".to_owned(),
        many => format!("{many} entries"),
    };
    let known = known.map(|(leader, known)| match (server.protocol.traits().zxids, known.snapshot) {
        (_, Some(way)) => format!(
            "{leader} is sending it a snapshot: {} of {} bytes have arrived.",
            way.stored, way.bytes
        ),
        (true, None) => format!(
            "{id} has acknowledged entries up to {} to {leader}.",
            known.match_index
        ),
        (false, None) => format!(
            "{leader} knows that {id} has the entries up to {} (matchIndex), and sends it entry {} next (nextIndex).",
            known.match_index, known.next_index
        ),
    });
    Hint {
        title: format!("The log of {id} has {count}."),
        text: known.unwrap_or_else(|| {
            if server.up && server.commit == 0 {
                format!("{id} knows of no committed entry.")
            } else if server.up {
                format!(
                    "{id} knows that entries up to {} are committed.",
                    server.commit
                )
            } else {
                format!("{id} is down. Its log is safe on its disk.")
            }
        }),
    }
}

/// The log of a server in a small system.
fn of_records(server: &ServerView) -> Hint {
    let id = server.id;
    Hint {
        title: match server.durable {
            0 => format!("{id} has no record on its disk."),
            1 => format!("{id} has 1 record on its disk."),
            many => format!("{id} has {many} records on its disk."),
        },
        text: format!("After a crash, {id} remembers only the records on its disk."),
    }
}

fn of_snapshot(server: &ServerView) -> Hint {
    let taken = server.snapshot;
    Hint {
        title: format!("Snapshot of entries 1 to {}", taken.index),
        text: format!(
            "{} keeps the state after entry {} ({} {}) in {} bytes, so its log can begin at entry {}.",
            server.id,
            taken.index,
            server.protocol.traits().term,
            taken.term,
            taken.bytes,
            taken.base + 1
        ),
    }
}

/// What a configuration means; nothing of another entry.
fn members(view: &View, server: &ServerView, entry: &EntryView) -> Option<String> {
    if entry.kind != EntryKind::Configuration {
        return None;
    }
    Some(match view.labels.joint(server.id, entry.index) {
        Some(joint) => {
            let [old, new] = [&joint.old, &joint.new].map(|voters| {
                let names: Vec<_> = voters.iter().map(ToString::to_string).collect();
                names.join(" ")
            });
            format!("Until the change is complete, it takes a majority of {old} and one of {new}.")
        }
        None => "From here on, these servers are the members.".to_owned(),
    })
}

/// How far an entry has got on a server. Unless the run `is_safe`, a leader may have overwritten a committed entry.
fn progress(server: &ServerView, entry: &EntryView, is_safe: bool) -> String {
    let id = server.id;
    match (entry.committed, entry.applied, entry.durable) {
        _ if !server.up => format!("It is on the disk of {id}, which is down."),
        (.., true) if entry.kind == EntryKind::Record => format!("It is on the disk of {id}."),
        (true, true, _) if !is_safe => format!(
            "{id} counts this index as committed and applied. After a violation, it may have applied another entry here."
        ),
        (true, true, _) => format!("{id} knows that it is committed, and has applied it."),
        (true, false, _) => format!("{id} knows that it is committed, and applies it next."),
        (false, _, true) => format!("{id} has stored it, but does not know it to be committed."),
        (false, _, false) => {
            format!("{id} has it in memory. Its disk has not confirmed it yet.")
        }
    }
}

/// An entry for those who cannot see it. The words that are drawn on it are among them.
pub(crate) fn name(server: ServerId, entry: &EntryView) -> String {
    if entry.kind == EntryKind::Record {
        let place = if entry.durable {
            "on disk"
        } else {
            "not yet on disk"
        };
        return format!("{server} record {} {}, {place}", entry.index, entry.label);
    }
    let state = match (entry.committed, entry.applied, entry.durable) {
        (true, true, _) => "committed and applied",
        (true, false, _) => "committed",
        (false, _, true) => "not committed",
        (false, _, false) => "not committed, not yet on disk",
    };
    let place = match entry.zxid {
        Some(zxid) => format!("transaction {}, epoch", Pair(zxid)),
        None => format!("entry {}, term", entry.index),
    };
    let kind = match entry.kind {
        EntryKind::Configuration => ", a configuration",
        _ => "",
    };
    format!(
        "{server} {place} {} {}{kind}, {state}",
        entry.term, entry.label
    )
}

/// As much of an operation as fits. The name of its znode tells neighbouring entries apart, so the verb goes first.
pub(super) fn shortened(operation: &str, room: f64, size: f64) -> Option<String> {
    let fits = |text: &str| width(text, size) <= room;
    let mut words = operation.split(' ').take(2);
    let path = words.find(|word| word.starts_with('/'));
    let Some(path) = path.filter(|_| !fits(operation)) else {
        return fitted(operation, room, size);
    };
    let (verb, _) = operation.split_once('/')?;
    let name = abbreviate(
        path.rsplit('/')
            .find(|name| !name.is_empty())
            .unwrap_or(path),
    );
    let shorter = [
        format!("{verb}{path}"),
        format!("{verb}{name}"),
        path.to_owned(),
        name.clone(),
    ];
    let whole = shorter.into_iter().find(|text| fits(text));
    whole.or_else(|| Some(elide(&name, room, size)).filter(|rest| rest.chars().count() >= 3))
}

/// What is drawn on the block that stands for a snapshot. It ends before the entries that the log still holds.
pub(crate) fn on_snapshot(server: &ServerView) -> String {
    match server.zab {
        // Under Zab, `1–2` would read like the zxid above the column.
        Some(_) => format!("first {} in a snapshot", server.snapshot.base),
        None => format!("1–{} in a snapshot", server.snapshot.base),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(kind: EntryKind, label: &str) -> EntryView {
        EntryView {
            index: 3,
            term: 2,
            zxid: None,
            kind,
            label: label.to_owned(),
            committed: false,
            applied: false,
            durable: true,
        }
    }

    #[test]
    fn an_operation_loses_its_verb_before_the_name_of_its_znode() {
        for text in ["create /workers/anna", "create anna", "anna"] {
            let room = width(text, 12.0);
            assert_eq!(
                shortened("create /workers/anna ephemeral", room, 12.0).unwrap(),
                text
            );
        }
        assert_eq!(
            shortened("create /l/A1x1-lock-0000000007", 60.0, 12.0).unwrap(),
            "A1x1…07"
        );
    }

    #[test]
    fn the_name_of_an_entry_contains_what_is_drawn_on_it() {
        let name = name(ServerId::new(1), &entry(EntryKind::Command, "create /app"));
        assert_eq!(name, "S1 entry 3, term 2 create /app, not committed");
    }
}
