//! The terms, votes and commit indexes that Raft can reach with given logs.

use super::logs::beginnings;
use super::{Flaw, Given, Part, minority};
use crate::ids::ServerId;

/// Fills in the lowest term with which the state can arise, and the votes.
pub(super) fn complete(servers: &mut [Given]) -> Result<(), Flaw> {
    let lines = servers.to_vec();
    let latest = lines.iter().map(Given::last_term).max().unwrap_or(0);
    let Err(flaw) = complete_in(servers, latest) else {
        return Ok(());
    };
    if lines.iter().all(|server| server.term.is_some()) {
        return Err(flaw);
    }
    // A later leader may have copied old entries, without leaving an entry of its own (Raft Figure 8).
    let highest = (lines.iter().map(Given::current_term)).fold(latest, u16::max);
    let mut last_flaw = flaw.clone();
    for term in [latest + 1, highest, highest + 1] {
        servers.copy_from_slice(&lines);
        match complete_in(servers, term).and_then(|()| check_branches(&lines)) {
            Ok(()) => return Ok(()),
            Err(flaw) => last_flaw = flaw,
        }
    }
    // The first reason names no raised term, so it is the clearer one for a flaw that no term mends.
    let is_same = (flaw.server, flaw.part) == (last_flaw.server, last_flaw.part);
    Err(if is_same { flaw } else { last_flaw })
}

/// Refuses logs that no later leader can explain.
///
/// When a leader was elected, every older branch that was more up-to-date than its log had to be on some server. Those
/// servers refused their votes, and one server holds only one branch.
fn check_branches(servers: &[Given]) -> Result<(), Flaw> {
    let end = |log: &[u16]| (log.last().copied(), log.len());
    for (holder, term, before) in beginnings(servers) {
        let mut branches: Vec<&[u16]> = Vec::new();
        for log in servers.iter().map(Given::log) {
            let older = &log[..log.partition_point(|own| *own < term)];
            if end(older) > end(before) && !branches.iter().any(|other| other.starts_with(older)) {
                branches.retain(|other| !older.starts_with(other));
                branches.push(older);
            }
        }
        if 2 * branches.len() >= servers.len() {
            return refuse_leader(holder, term, before, NO_MAJORITY);
        }
    }
    Ok(())
}

const NO_MAJORITY: &str = "no majority can have voted for it. A server refuses a candidate whose log is less up-to-date \
                           than its own (Raft §5.4.1)";

fn refuse_leader(holder: &Given, term: u16, before: &[u16], but: &str) -> Result<(), Flaw> {
    let (server, index) = (holder.server, before.len() + 1);
    let reason = format!("entry {index} of {server} needs a leader in term {term}, but {but}");
    holder.refuse(Part::Entry(before.len()), reason)
}

/// Puts the servers whose lines have no term into `term`.
fn complete_in(servers: &mut [Given], term: u16) -> Result<(), Flaw> {
    for server in &mut *servers {
        server.term.get_or_insert(term);
    }
    for position in 0..servers.len() {
        add_own_vote_of_candidate(servers, position)?;
    }
    let logs = servers.to_vec();
    let mut elected = Vec::new();
    for (holder, term, before) in beginnings(&logs) {
        if !elected.contains(&term) {
            elected.push(term);
            elect(servers, holder, term, before)?;
        }
    }
    servers.iter().try_for_each(|it| check_commit(servers, it))
}

/// A candidate enters its term and votes for itself before it asks for votes (Raft §5.2).
fn add_own_vote_of_candidate(servers: &mut [Given], position: usize) -> Result<(), Flaw> {
    let voter = servers[position];
    let (server, term) = (voter.server, voter.current_term());
    let Some(vote) = voter.vote else {
        return Ok(());
    };
    let candidate = &mut servers[vote.position()];
    let its_term = candidate.current_term();
    let but = if term == 0 {
        "the first election is in term 1".to_owned()
    } else if its_term < term {
        format!(
            "{vote} is only in term {its_term}. A candidate enters its term before it asks for votes"
        )
    } else if its_term > term {
        return Ok(());
    } else {
        match *candidate.vote.get_or_insert(vote) {
            own if own == vote => return Ok(()),
            other => format!(
                "{vote} voted for {other}. A candidate votes for itself, and has only one vote in a term"
            ),
        }
    };
    voter.refuse(
        Part::Vote,
        format!("{server} voted for {vote} in term {term}, but {but}"),
    )
}

/// Finds the leader that wrote the entries of `term`, after the entries `before`.
fn elect(servers: &mut [Given], holder: &Given, term: u16, before: &[u16]) -> Result<(), Flaw> {
    let refuse = |but: &str| refuse_leader(holder, term, before, but);
    let count = servers.len();
    if let Some(reached) = minority(servers, |it| it.current_term() >= term) {
        return refuse(&format!(
            "only {reached} of {count} servers can have voted in that term. The others are in earlier terms"
        ));
    }
    // A server in a later term may have had another log and any vote at the time.
    let has_moved_on = |it: &Given| it.current_term() > term;
    let leader_end = (before.last().copied().unwrap_or(0), before.len());
    let is_ahead =
        |it: &Given| it.last_term() < term && (it.last_term(), it.log().len()) > leader_end;
    let is_willing = |it: &Given| has_moved_on(it) || it.current_term() == term && !is_ahead(it);
    if minority(servers, is_willing).is_some() {
        return refuse(NO_MAJORITY);
    }
    let supports = |it: &Given, leader: ServerId| {
        has_moved_on(it) || is_willing(it) && it.vote.is_none_or(|vote| vote == leader)
    };
    let can_lead = |it: &&Given| {
        (has_moved_on(it) || it.log().starts_with(before))
            && supports(it, it.server)
            && minority(servers, |voter| supports(voter, it.server)).is_none()
    };
    let entries_of_term = |it: &&Given| it.log().iter().filter(|it| **it == term).count();
    let leader = servers
        .iter()
        .rev()
        .filter(can_lead)
        .max_by_key(entries_of_term);
    let Some(leader) = leader.map(Given::server) else {
        return refuse("with these votes, no server with the leader's log has a majority");
    };
    // A server in an earlier term can still campaign in this one. The majority must remember that it has voted.
    if servers.iter().any(|it| it.current_term() < term) {
        for voter in servers {
            if !has_moved_on(voter) && supports(voter, leader) {
                voter.vote = Some(leader);
            }
        }
    }
    Ok(())
}

/// An entry is committed with an entry of a leader's own term that a majority holds (Raft §5.4.2). Every later leader has
/// that entry.
fn check_commit(servers: &[Given], given: &Given) -> Result<(), Flaw> {
    let (server, index) = (given.server, usize::from(given.committed));
    let committed = &given.log()[..index];
    let Some(&term) = committed.last() else {
        return Ok(());
    };
    let holders = |entries: &[u16]| minority(servers, |it| it.log().starts_with(entries));
    let rival = |entries: &[u16]| {
        let is_later = |it: &&Given| Some(&it.last_term()) > entries.last();
        servers
            .iter()
            .filter(is_later)
            .find(|it| !it.log().starts_with(entries))
    };
    let logs = servers
        .iter()
        .map(Given::log)
        .filter(|log| log.starts_with(committed));
    let mut longer = logs.flat_map(|log| (index..=log.len()).map(|end| &log[..end]));
    let but = match (holders(committed), rival(committed)) {
        (Some(count), _) => format!(
            "only {count} of {} servers can confirm it, which is not a majority",
            servers.len()
        ),
        (None, Some(other))
            if !longer.any(|it| {
                it.last() <= given.term.as_ref() && holders(it).is_none() && rival(it).is_none()
            }) =>
        {
            format!(
                "{} has an entry of term {} and lacks this one. A leader commits by counting replicas only in its own \
                 term (Raft §5.4.2, Figure 8)",
                other.server,
                other.last_term()
            )
        }
        (None, _) => return Ok(()),
    };
    let reason = format!("{server} has committed entry {index} of term {term}, but {but}");
    given.refuse(Part::Committed, reason)
}
