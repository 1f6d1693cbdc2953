//! Finds the steps at which a rule of Figure 2 was missed because it is switched off.
//!
//! A variant reports its own deviations. A switch adds no fact to stored runs, so its deviations are read from the usual facts.

use crate::ids::Endpoint;
use crate::quorum::is_majority;
use crate::raft::{RaftFact, Rules};
use crate::sim::{Fact, Record, WorldFact};

/// What correct Raft would do in place of `record`, to follow the words "Correct Raft would".
///
/// A rule about the disk is missed at every write, so such a step counts only if the `later` records show a loss.
pub(super) fn correction(rules: &Rules, record: &Record, later: &[Record]) -> Option<String> {
    let (Fact::Raft(fact), Some(server)) = (&record.fact, record.who) else {
        return None;
    };
    Some(match *fact {
        RaftFact::VoteGranted {
            to,
            up_to_date: false,
            ..
        } if !rules.up_to_date_vote => {
            format!("refuse this vote: {to}'s log is behind {server}'s")
        }
        RaftFact::BecameLeader { shares, .. } | RaftFact::Committed { shares, .. }
            if !rules.majority_quorum && !is_majority(shares.voters.agree, shares.voters.of) =>
        {
            format!(
                "wait: {} of {} is not a majority",
                shares.voters.agree, shares.voters.of
            )
        }
        RaftFact::Committed {
            through,
            of_own_term: false,
            ..
        } if !rules.commit_only_own_term => {
            format!("wait: entry {through} is of an older term")
        }
        RaftFact::Truncated {
            from,
            conflict: None,
            ..
        } if !rules.truncate_only_on_conflict => {
            format!("keep entry {from}: it does not conflict with the leader's message")
        }
        RaftFact::CommitLearned {
            through,
            matches: false,
            ..
        } if !rules.commit_bound_by_new_entries => {
            format!(
                "not commit entry {through}: the leader's message does not show that this entry matches"
            )
        }
        _ if !rules.persist_vote && votes_anew(server, fact, later) => {
            format!("write {server}'s vote to disk, so that the vote survives a crash")
        }
        RaftFact::Appended { from: Some(_), .. } | RaftFact::VoteGranted { again: false, .. }
            if !rules.sync_before_reply && loses_last_write(server, later) =>
        {
            format!("wait for the disk, but {server} replies at once")
        }
        _ => return None,
    })
}

/// Whether the server later votes for another candidate in the term of this vote. No rule helps against a wiped disk.
fn votes_anew(server: Endpoint, vote: &RaftFact, later: &[Record]) -> bool {
    let (term, candidate) = match *vote {
        RaftFact::StoodForElection { term, .. } => (term, server),
        RaftFact::VoteGranted {
            term,
            to,
            again: false,
            ..
        } => (term, to.into()),
        _ => return false,
    };
    let verdict = |record: &Record| match record.fact {
        Fact::World(WorldFact::Wiped { server: wiped }) => {
            (server == wiped.into()).then_some(false)
        }
        Fact::Raft(RaftFact::VoteGranted {
            term: voted, to, ..
        }) => {
            (record.who == Some(server) && voted == term && candidate != to.into()).then_some(true)
        }
        _ => None,
    };
    later.iter().find_map(verdict) == Some(true)
}

/// Whether the server loses a write in a crash, before it changes its log, term or vote again.
fn loses_last_write(server: Endpoint, later: &[Record]) -> bool {
    let verdict = |record: &Record| match record.fact {
        Fact::World(WorldFact::Crashed {
            server: crashed,
            lost_writes,
        }) => (Endpoint::from(crashed) == server).then_some(lost_writes > 0),
        Fact::Raft(
            RaftFact::Appended { .. }
            | RaftFact::TermAdopted { .. }
            | RaftFact::Truncated { .. }
            | RaftFact::StoodForElection { .. }
            | RaftFact::VoteGranted { again: false, .. },
        ) => (record.who == Some(server)).then_some(false),
        _ => None,
    };
    later.iter().find_map(verdict) == Some(true)
}
