//! What a crash would cost, in sentences.

use super::MachineView;
use super::contents::Contents;
use crate::sentence::listed;
use crate::sentence::{Part, Sentence, Topic, Urgency, verb, words};
use crate::sim::Node;

/// `a, b and c`, or nothing for an empty list.
pub(super) fn list(phrases: &[String]) -> Option<String> {
    (!phrases.is_empty()).then(|| listed(phrases))
}

pub(super) fn loss(node: &Node, contents: &Contents) -> String {
    let id = node.id();
    if !node.is_up() {
        let disk = &contents.disk;
        return if disk.values.is_empty() && disk.records.is_empty() {
            format!("{id} has crashed, and its disk is empty. It will restart as a new server.")
        } else {
            format!("{id} has crashed, and its memory is gone. It will restart from its disk.")
        };
    }
    let cost = match (list(&contents.unsaved), list(&contents.volatile)) {
        (Some(unsaved), Some(volatile)) => format!("{unsaved}. It also loses {volatile}"),
        (Some(unsaved), None) => unsaved,
        (None, Some(volatile)) => match contents.record_word {
            Some(record) => format!("no {record}, only {volatile}"),
            None => volatile,
        },
        (None, None) => "nothing".into(),
    };
    format!("If {id} crashes now, it loses {cost}.")
}

/// One sentence about the disks, then the sentences about the cluster.
pub(super) fn state_line(servers: &[MachineView], cluster: Vec<Sentence>) -> Vec<Sentence> {
    let (urgency, parts) = match (at_risk(servers), crashed(servers)) {
        (Some(parts), _) | (None, Some(parts)) => (Urgency::Notable, parts),
        (None, None) => (Urgency::Calm, words!["No server is waiting for its disk."]),
    };
    // A small system's sentences have no glossary, because it explains the words of Raft.
    let is_system = cluster.iter().all(|it| it.topic == Topic::System);
    let topic = if is_system {
        Topic::System
    } else {
        Topic::Servers
    };
    let own = Sentence {
        topic,
        urgency,
        parts,
    };
    [vec![own], cluster].concat()
}

/// The first server with unsaved writes, together with those that would lose the same.
fn at_risk(servers: &[MachineView]) -> Option<Vec<Part>> {
    let unsaved = servers.iter().find_map(|it| it.unsaved.as_deref())?;
    let alike = servers
        .iter()
        .filter(|it| it.unsaved.as_deref() == Some(unsaved));
    let ids: Vec<_> = alike.map(|it| it.id).collect();
    let are = verb(ids.len(), " is still writing ", " are still writing ");
    Some(words![&ids[..], are, unsaved, " to disk."])
}

fn crashed(servers: &[MachineView]) -> Option<Vec<Part>> {
    let ids: Vec<_> = servers.iter().filter(|it| !it.up).map(|it| it.id).collect();
    let rest = verb(
        ids.len(),
        " has crashed. Only its disk is left.",
        " have crashed. Only their disks are left.",
    );
    (!ids.is_empty()).then(|| words![&ids[..], rest])
}
