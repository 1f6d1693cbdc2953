//! What a Raft server has just decided about another's log, in a few words beside its own.

use super::Happening;
use crate::explain::Explain;
use crate::ids::{Endpoint, ServerId};
use crate::raft::{RaftFact, VoteRefusal};
use crate::scene::Tone;
use crate::server::ServerFact;
use crate::sim::{Fact, Record, World};

pub(super) fn of(world: &World, record: &Record) -> Option<Happening> {
    if let (Fact::Server(fact), Some(Endpoint::Server(liar))) = (&record.fact, record.who)
        && matches!(
            fact,
            ServerFact::VotedFalsely { .. } | ServerFact::ConfirmedFalsely { .. }
        )
    {
        return Some(Happening::Remark(liar, (fact.what(), Tone::Bad)));
    }
    let (Fact::Raft(fact), Some(Endpoint::Server(server))) = (&record.fact, record.who) else {
        return None;
    };
    let length = |id: ServerId| world.outline(id).map_or(0, |outline| outline.last);
    let phrase = match *fact {
        RaftFact::VoteGranted {
            to,
            up_to_date: false,
            ..
        } => (format!("votes for {to}, whose log is behind"), Tone::Bad),
        RaftFact::VoteGranted { to, .. } if length(to) < length(server) => (
            format!("votes for {to}: its last term is newer"),
            Tone::Busy,
        ),
        RaftFact::VoteGranted { to, .. } => (format!("votes for {to}"), Tone::Busy),
        RaftFact::VoteDenied {
            to,
            reason: VoteRefusal::LogNotUpToDate { .. },
            ..
        } => {
            let lack = if length(to) < length(server) {
                "log is behind"
            } else {
                "last term is older"
            };
            (format!("refuses {to}, whose {lack}"), Tone::Warning)
        }
        RaftFact::AppendRejected { from, .. } => (
            format!("rejects {from}: lacks the entry before"),
            Tone::Warning,
        ),
        RaftFact::Truncated { from, leader, .. } => (
            format!("replaces entry {from} by that of {leader}"),
            Tone::Warning,
        ),
        _ => return None,
    };
    Some(Happening::Remark(server, phrase))
}
