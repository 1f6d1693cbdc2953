//! Why two majorities of a Raft cluster meet: the servers that stored an entry, and those that elected the next leader.

use super::{Bracket, Card, Entry, Happening, Overlap, Source};
use crate::ids::ServerId;
use crate::quorum::Quorum;
use crate::raft::RaftFact;
use crate::scene::Tone;
use crate::sim::{Fact, Lie, Record, World};
use crate::view::{Scope, ServerView, View};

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
    let scope = Scope::of_log(1, 0);
    let servers = View::of(world, &scope).servers;
    if let Some(joint) = joint(&servers) {
        return joint;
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
    let mut terms = entries
        .iter()
        .rev()
        .filter_map(|entry| match (&entry.what, &entry.source) {
            (Happening::Majority(_), Source::Election(term)) => Some(*term),
            _ => None,
        });
    let has_two_leaders = terms.next().is_some_and(|term| terms.next() == Some(term));
    let has_double_votes = has_two_leaders || world.liars().any(|(_, lie)| lie == Lie::Votes);
    let brackets = match (
        earlier.next(),
        earlier.find(|bracket| bracket.is_read == has_double_votes),
    ) {
        (Some(second), Some(first)) if has_double_votes => {
            let first = Bracket {
                is_read: false,
                ..first.clone()
            };
            let mut second = second.clone();
            if has_two_leaders {
                second.phrase.1 = Tone::Bad;
            }
            vec![first, second]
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
    let cards = servers.iter().map(|server| {
        let (state, tone) = match lie_of(server.id) {
            Some(Lie::Votes) => ("lies: votes twice", Tone::Bad),
            Some(_) => ("lies: stores nothing", Tone::Bad),
            None if is_shared(server.id) && has_two_leaders => ("voted twice", Tone::Bad),
            None if is_shared(server.id) => (server.role, Tone::Good),
            None => (server.role, Tone::Plain),
        };
        let shared = if is_shared(server.id) && tone != Tone::Bad {
            ", in both"
        } else {
            ""
        };
        let phrase = (format!("{state}{shared}"), tone);
        let votes = brackets.iter().zip([1, 5]).filter(|(bracket, _)| {
            (bracket.is_read || brackets.len() == 2)
                && has_double_votes
                && bracket.members.contains(&server.id)
        });
        Card {
            chips: votes
                .map(|(bracket, hue)| (format!("for {}", bracket.who), hue))
                .collect(),
            ..Card::of(server.id, 0, server.id.to_string(), phrase)
        }
    });
    Overlap {
        cards: cards.collect(),
        rule: rule(world, &servers),
        brackets,
        passed: None,
    }
}

fn rule(world: &World, servers: &[ServerView]) -> String {
    let configurations = servers.iter().map(|server| &server.configuration);
    let Some(newest) = configurations.max_by_key(|configuration| configuration.index) else {
        return String::new();
    };
    let voters = newest.voters.len();
    let majority = voters / 2 + 1;
    if newest.quorum == Quorum::Half {
        "These quorums are not majorities, and need not meet.".to_owned()
    } else if world.liars().next().is_some() {
        "Two majorities share a server, but that may be a liar.".to_owned()
    } else {
        format!("{majority} + {majority} > {voters}, so any two majorities share a server.")
    }
}

/// The old and the new voters of a leader's joint configuration, and which of them have confirmed its last entry.
fn joint(servers: &[ServerView]) -> Option<Overlap> {
    let leaders = servers.iter().filter(|server| {
        server.role == "leader" && server.configuration.quorum == Quorum::Majority
    });
    let leader = leaders.max_by_key(|server| server.term)?;
    let (old, new) = (
        leader.configuration.outgoing.as_ref()?,
        &leader.configuration.voters,
    );
    let index = leader.last;
    let has_entry = |id: ServerId| {
        let mut peers = leader.peers.iter();
        id == leader.id && leader.durable >= index
            || peers.any(|peer| peer.peer == id && peer.match_index >= index)
    };
    let half = |name: &str, voters: &[ServerId], is_read| {
        let count = voters.iter().filter(|id| has_entry(**id)).count();
        let (verdict, tone) = if 2 * count > voters.len() {
            ("a majority", Tone::Good)
        } else {
            ("no majority", Tone::Warning)
        };
        Bracket {
            who: leader.id.into(),
            members: voters.to_vec(),
            phrase: (
                format!("{name} voters: {count} of {}, {verdict}", voters.len()),
                tone,
            ),
            is_read,
        }
    };
    let card = |server: &ServerView| {
        let part = match (old.contains(&server.id), new.contains(&server.id)) {
            (true, true) => "old and new",
            (true, false) => "old",
            (false, true) => "new",
            (false, false) => "no voter",
        };
        let chip = has_entry(server.id).then(|| (format!("entry {index}"), 1));
        Card {
            chips: chip.into_iter().collect(),
            ..Card::of(
                server.id,
                0,
                server.id.to_string(),
                (part.to_owned(), Tone::Plain),
            )
        }
    };
    let state = if leader.commit >= index {
        "committed"
    } else {
        "not committed"
    };
    Some(Overlap {
        cards: servers.iter().map(card).collect(),
        brackets: vec![half("old", old, false), half("new", new, true)],
        rule: format!("Entry {index} is {state}."),
        passed: None,
    })
}
