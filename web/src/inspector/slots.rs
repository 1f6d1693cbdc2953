//! What the inspector says of a Multi-Paxos replica and of its slots.

use quorumscope_core::spec::Ability;
use quorumscope_core::view::{EntryView, ServerView, View, Vote};

use super::facts::{Fact, fact, listed, millis};

/// Whether a server runs Multi-Paxos. In the small module, none does.
pub(crate) fn has_slots(server: &ServerView) -> bool {
    crate::FULL && server.protocol.has(Ability::Slots)
}

/// The ballot of a slot and its value, unless the slot is a hole.
pub(crate) fn ballot_and_value<'a>(
    view: &'a View,
    server: &ServerView,
    index: u64,
) -> Option<(&'a str, &'a str)> {
    let slot = view
        .labels
        .slot(server.id, index)
        .filter(|_| has_slots(server))?;
    Some((&slot.ballot, &slot.value))
}

pub(crate) const fn progress(entry: &EntryView) -> &'static str {
    match (entry.committed, entry.applied, entry.durable) {
        (true, true, _) => "chosen and executed",
        (true, false, _) => "chosen, but not yet executed",
        (false, _, true) => "accepted, but not known to be chosen",
        (false, _, false) => "accepted, but not yet on disk",
    }
}

pub(crate) fn of_server(server: &ServerView) -> Vec<Fact> {
    let none = || "none".to_owned();
    let role = if server.leads() {
        "master"
    } else {
        server.role
    };
    let members = &server.configuration;
    let has_lost_disk = members.part == "learner" && members.voters.contains(&server.id);
    let votes = match members.part {
        "voter" => "yes",
        _ if has_lost_disk => "no, it has lost its disk",
        _ => "no",
    };
    let promised = server.voted_for.map(|by| format!("{}.{by}", server.term));
    let mut facts = vec![
        fact(
            "role",
            if server.paused {
                format!("{role}, paused")
            } else {
                role.to_owned()
            },
        ),
        fact("promised ballot", promised.unwrap_or_else(none)),
        fact(
            "master, as it believes",
            server.leader.map_or_else(none, |it| it.to_string()),
        ),
        fact("executed up to slot", server.applied),
        fact("last slot", server.last),
        fact("snapshot up to slot", server.snapshot.index),
        fact("voters", listed(&members.voters)),
        fact("votes", votes),
        fact(
            super::facts::ELECTION_TIMER,
            server.timer.map_or_else(none, |it| millis(it.remaining)),
        ),
    ];
    facts.extend(
        server
            .lease
            .map(|it| fact(super::facts::LEASE, millis(it.remaining))),
    );
    facts.extend(server.ballots.iter().map(|it| {
        let promise = match it.vote {
            Vote::Have => "received",
            Vote::Coming => "given, not yet received",
            Vote::No => "refused",
            Vote::Open => "missing",
        };
        fact(format!("promise of {}", it.peer), promise)
    }));
    facts
}

pub(crate) fn of_slot(view: &View, holder: &ServerView, entry: &EntryView) -> Vec<Fact> {
    let mut facts = match ballot_and_value(view, holder, entry.index) {
        Some((ballot, value)) => vec![
            fact("holds", value),
            fact("ballot", ballot),
            fact("here it is", progress(entry)),
        ],
        None => vec![fact("holds", "nothing: the slot is a hole")],
    };
    // Only acceptances in one and the same ballot add up to a majority.
    let mut copies: Vec<(&str, Vec<_>)> = Vec::new();
    for server in &view.servers {
        let Some((ballot, _)) = ballot_and_value(view, server, entry.index) else {
            continue;
        };
        match copies.iter_mut().find(|(it, _)| *it == ballot) {
            Some((_, holders)) => holders.push(server.id),
            None => copies.push((ballot, vec![server.id])),
        }
    }
    facts.extend(
        copies
            .iter()
            .map(|(ballot, holders)| fact(format!("in ballot {ballot} on"), listed(holders))),
    );
    facts
}
