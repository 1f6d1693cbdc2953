//! Why two majorities of a Raft cluster meet: the servers that stored an entry, and those that elected the next leader.

use super::{Bracket, Card, Entry, Happening, Overlap};
use crate::ids::ServerId;
use crate::raft::RaftFact;
use crate::scene::Tone;
use crate::sim::{Fact, Lie, Record, World};
use crate::view::{Scope, View};

/// The majority behind a commit or an election.
pub(super) fn bracket(record: &Record) -> Option<Bracket> {
    let who = record.who?;
    let (members, text, is_read) = match &record.fact {
        Fact::Raft(RaftFact::Committed {
            through, holders, ..
        }) => (holders, format!("these stored entry {through}"), false),
        Fact::Raft(RaftFact::BecameLeader { term, votes, .. }) => {
            (votes, format!("these elected {who} in term {term}"), true)
        }
        _ => return None,
    };
    Some(Bracket {
        who,
        members: members.clone(),
        phrase: (text, Tone::Good),
        is_read,
    })
}

pub(super) fn of(world: &World, entries: &[Entry]) -> Overlap {
    if world
        .nodes()
        .iter()
        .all(|node| world.replica(node.id()).is_none())
        && entries
            .iter()
            .all(|entry| !matches!(entry.what, Happening::Majority(_)))
    {
        return Overlap::default();
    }
    let majorities = entries.iter().rev().filter_map(|entry| match &entry.what {
        Happening::Majority(bracket) => Some(bracket),
        _ => None,
    });
    // The latest election, with the last commit before it. Until there is such a pair, the latest commit stands alone.
    let mut earlier = majorities.clone().skip_while(|bracket| !bracket.is_read);
    let lie_of = |id| {
        world
            .liars()
            .find(|(liar, _)| *liar == id)
            .map(|(_, lie)| lie)
    };
    // Where a server votes twice, the majorities that matter are those of two elections.
    let has_double_votes = world.liars().any(|(_, lie)| lie == Lie::Votes);
    let brackets = match (
        earlier.next(),
        earlier.find(|bracket| bracket.is_read == has_double_votes),
    ) {
        (Some(second), Some(first)) if has_double_votes => {
            let first = Bracket {
                is_read: false,
                ..first.clone()
            };
            vec![first, second.clone()]
        }
        (Some(election), Some(commit)) => vec![commit.clone(), election.clone()],
        _ => majorities.take(1).cloned().collect(),
    };
    let is_shared = |id: ServerId| {
        brackets
            .iter()
            .filter(|bracket| bracket.members.contains(&id))
            .count()
            == 2
    };
    let servers = View::of(
        world,
        &Scope {
            log: (1, 0),
            details: false,
        },
    )
    .servers;
    let cards = servers.iter().map(|server| {
        let (state, tone) = match lie_of(server.id) {
            Some(Lie::Votes) => ("lies: votes twice", Tone::Bad),
            Some(_) => ("lies: stores nothing", Tone::Bad),
            None if is_shared(server.id) => (server.role, Tone::Good),
            None => (server.role, Tone::Plain),
        };
        let shared = if is_shared(server.id) {
            ", in both"
        } else {
            ""
        };
        let phrase = (format!("{state}{shared}"), tone);
        Card::of(server.id, 0, server.id.to_string(), phrase)
    });
    let newest = servers
        .iter()
        .max_by_key(|server| server.configuration.index);
    let voters = newest.map_or(0, |server| server.configuration.voters.len());
    let majority = voters / 2 + 1;
    let rule = match world.liars().next() {
        Some(_) => "Two majorities share a server, but that may be a liar.".to_owned(),
        None => {
            format!("{majority} + {majority} > {voters}, so any two majorities share a server.")
        }
    };
    Overlap {
        cards: cards.collect(),
        rule,
        brackets,
    }
}
