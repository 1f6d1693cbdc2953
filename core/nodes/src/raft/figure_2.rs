//! The decisions of the paper's Figure 2, in its order and with its names.
//!
//! Each function only decides. It changes nothing, and knows no switched rule or variant. Its comment names the function
//! of [`Replica`](super::Replica) that applies those to the decision and carries it out, with its file in this folder.
//!
//! The box "State" is the start of `Replica`'s fields, and [`Progress`](super::Progress) holds `nextIndex` and
//! `matchIndex`. Unlike in the paper, `matchIndex` falls if a follower has lost its disk. `lastApplied` belongs to the
//! replica's owner, which applies the entries of each [`Output::Commit`](super::Output::Commit), and then answers the
//! client. `Replica::send_when_durable` in `mod.rs` keeps the rule that persistent state is on stable storage before a
//! reply.

use std::sync::Arc;

use super::log::position::{Index, LogPosition, Term};
use super::log::{Content, Entry, Log, Payload};
use super::reasons::{AppendRefusal, Conflict, ElectionReason};
use super::role::{Ballot, Role, Standing};
use super::{Configuration, HardState};
use crate::ids::ServerId;
use crate::quorum::Quorum;

// AppendEntries RPC

/// The arguments of `AppendEntries`.
pub(super) struct AppendRequest<P> {
    pub(super) term: Term,
    pub(super) leader: ServerId,
    /// `prevLogIndex` and `prevLogTerm`.
    pub(super) prev: LogPosition,
    pub(super) entries: Vec<Arc<Entry<P>>>,
    pub(super) leader_commit: Index,
}

impl<P> AppendRequest<P> {
    /// The index at which the request's entries end. For a heartbeat, that is `prevLogIndex`.
    pub(super) fn last_new(&self) -> Index {
        Index::new(self.prev.index.number() + self.entries.len() as u64)
    }
}

/// What an accepted `AppendEntries` does to the follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct LogUpdate {
    /// The follower cuts its log off before this entry.
    pub(super) conflict: Option<Conflict>,
    /// So many of the request's entries are in the log already. The follower appends the rest.
    pub(super) known: usize,
    pub(super) commit_index: Index,
}

/// The receiver implementation of `AppendEntries`. `Replica::handle_append_entries` in `replication/follower.rs`
/// carries it out. A request that begins among committed entries skips steps 2 to 5, and `replication/late.rs` says
/// why.
#[inline]
pub(super) fn append_entries<P: Payload>(
    current_term: Term,
    log: &Log<P>,
    commit_index: Index,
    request: &AppendRequest<P>,
) -> Result<LogUpdate, AppendRefusal> {
    // 1. A leader whose term is below currentTerm is outdated, so the follower rejects it (§5.1).
    if request.term < current_term {
        let (theirs, mine) = (request.term, current_term);
        return Err(AppendRefusal::StaleTerm { theirs, mine });
    }
    // 2. The new entries must continue the follower's log, so that log needs prevLogTerm at prevLogIndex (§5.3).
    let (prev, last) = (request.prev, log.last_index());
    match log.term_at(prev.index) {
        None => Err(AppendRefusal::Missing { prev, last }),
        Some(mine) if mine != prev.term => Err(AppendRefusal::Differs { prev, mine }),
        Some(_) => Ok(update_log(log, commit_index, request)),
    }
}

/// The steps of `AppendEntries` after the consistency check.
#[inline]
pub(super) fn update_log<P: Payload>(
    log: &Log<P>,
    commit_index: Index,
    request: &AppendRequest<P>,
) -> LogUpdate {
    let known = log.agreeing(&request.entries);
    LogUpdate {
        // 3. The leader's log wins, so the follower cuts its own off at the first conflict (§5.3). Without a conflict
        // nothing is deleted, because the request may be older than entries that were stored since.
        conflict: request
            .entries
            .get(known)
            .and_then(|new| conflict_with(log, new)),
        // 4. The follower stores the entries that it still lacks.
        known,
        // 5. commitIndex follows leaderCommit, but only as far as the request reaches, because later entries of this
        // log may not be the leader's. A short request must not lower the index, either.
        commit_index: commit_index.max(request.leader_commit.min(request.last_new())),
    }
}

/// An entry conflicts with the log if the log has another term at its index.
fn conflict_with<P: Payload>(log: &Log<P>, new: &Entry<P>) -> Option<Conflict> {
    let (index, theirs) = (new.index, new.term);
    let mine = log.term_at(index).filter(|mine| *mine != theirs)?;
    Some(Conflict {
        index,
        mine,
        theirs,
    })
}

// RequestVote RPC

/// The arguments of `RequestVote`.
#[derive(Clone, Copy)]
pub(super) struct VoteRequest {
    pub(super) term: Term,
    pub(super) candidate: ServerId,
    /// `lastLogIndex` and `lastLogTerm`.
    pub(super) last: LogPosition,
}

/// A voter's decision.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Vote {
    StaleTerm,
    AlreadyVotedFor(ServerId),
    LogBehind,
    Granted,
}

/// The receiver implementation of `RequestVote`, at a voter whose log ends with `last`. `Replica::handle_request_vote`
/// in `election/vote.rs` carries it out.
pub(super) fn request_vote(voter: HardState, last: LogPosition, request: VoteRequest) -> Vote {
    // 1. A candidate whose term is below currentTerm is outdated, so it gets no vote (§5.1).
    if request.term < voter.term {
        return Vote::StaleTerm;
    }
    // 2. A voter has one vote in each term, so votedFor must not name another server (§5.2). The vote goes only to a
    // candidate whose log is not behind the voter's (§5.4).
    match voter.voted_for {
        Some(other) if other != request.candidate => Vote::AlreadyVotedFor(other),
        _ if is_up_to_date(request.last, last) => Vote::Granted,
        _ => Vote::LogBehind,
    }
}

/// Whether a log that ends with `theirs` is at least as up-to-date as one that ends with `mine`. The later last term
/// wins, and with the same last term the longer log wins (§5.4.1).
pub(super) fn is_up_to_date(theirs: LogPosition, mine: LogPosition) -> bool {
    (theirs.term, theirs.index) >= (mine.term, mine.index)
}

// Rules for all servers

/// Any message with a term above currentTerm makes its receiver a follower in that term (§5.1). Returns the state in
/// that term, in which the server has not voted yet. `Replica::adopt_newer_term` in `receive.rs` carries it out.
pub(super) fn newer_term(current_term: Term, term: Term) -> Option<HardState> {
    let voted_for = None;
    (term > current_term).then_some(HardState { term, voted_for })
}

// Rules for followers and candidates (§5.2)
//
// The first rule, that followers answer, decides nothing: `Replica::dispatch` in `receive.rs` passes each RPC to its
// receiver above. A pre-candidate belongs to the extension in `election/prevote.rs`.

/// Why the end of the election timeout starts an election, if it does. `Replica::election_timer_ran_down` in
/// `election.rs` carries it out.
///
/// - A follower stands for election, because it has neither heard its leader nor given a vote for so long.
/// - A candidate stands again, because its election has found no winner.
pub(super) fn election_timeout(standing: &Standing, term: Term) -> Option<ElectionReason> {
    match *standing {
        Standing::Follower { leader: None } => Some(ElectionReason::NoLeader),
        Standing::Follower {
            leader: Some(leader),
        } => Some(ElectionReason::SilentLeader { leader }),
        Standing::Candidate { .. } => Some(ElectionReason::NoMajority { term }),
        Standing::PreCandidate { .. } => Some(ElectionReason::NoPreVotes { term: term.next() }),
        Standing::Leader { .. } => None,
    }
}

/// A new candidate moves on to the next term, and gives itself that term's vote. `Replica::start_election` in
/// `election.rs` then restarts the election timer, and asks the other servers with `RequestVote`.
pub(super) const fn start_election(current_term: Term, id: ServerId) -> HardState {
    HardState {
        term: current_term.next(),
        voted_for: Some(id),
    }
}

/// A candidate wins once a majority has voted for it. `Replica::count_vote` in `election.rs` carries it out.
pub(super) fn wins_election(
    voters: &Configuration,
    majority: Quorum,
    ballots: &[(ServerId, Ballot)],
) -> bool {
    voters.is_quorum(majority, |voter| {
        ballots.contains(&(voter, Ballot::Granted))
    })
}

/// What a server does about an `AppendEntries` of its own term, besides the receiver implementation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum LeaderContact {
    StaysFollower,
    ConvertsToFollower,
    /// The server leads this term itself. Only a broken rule or a fault beyond the paper's makes two leaders.
    Rival,
}

/// A candidate that hears the leader of its term has lost, and follows that leader. `Replica::follow` in `election.rs`
/// carries it out.
pub(super) const fn hear_leader(role: Role) -> LeaderContact {
    match role {
        Role::Follower => LeaderContact::StaysFollower,
        Role::Candidate | Role::PreCandidate => LeaderContact::ConvertsToFollower,
        Role::Leader => LeaderContact::Rival,
    }
}

// Rules for leaders
//
// The first rule decides nothing: upon election, and then periodically, `Replica::send_heartbeats` in `replication.rs`
// sends an empty `AppendEntries` to each server (§5.2). By default, the first one carries a no-op entry instead (§8,
// `Algorithm::no_op`).

/// A client's command becomes the next entry of the leader's log. The client gets its answer only once that entry is
/// applied (§5.3). `Replica::propose` in `mod.rs` carries it out.
pub(super) fn new_entry<P: Payload>(term: Term, log: &Log<P>, content: Content<P>) -> Entry<P> {
    let index = log.last_index().next();
    Entry {
        term,
        index,
        content,
    }
}

/// A follower is owed the leader's entries from its nextIndex on. Returns how many entries are due.
/// `Replica::replicate_to` in `replication/flow.rs` sends them in batches.
pub(super) fn entries_to_send(last_index: Index, next_index: Index) -> Option<u64> {
    (last_index >= next_index).then(|| last_index.next().number() - next_index.number())
}

/// A follower that accepts entries shows how far its log matches the leader's (§5.3). Returns the new `matchIndex`,
/// unless a later reply has overtaken this one. `Progress::accepted` in `replication/progress.rs` carries it out, and
/// keeps `nextIndex` above `matchIndex`.
pub(super) fn match_index_after_success(match_index: Index, confirmed: Index) -> Option<Index> {
    (confirmed > match_index).then_some(confirmed)
}

/// After a failed consistency check, the leader tries again with a nextIndex that is one lower (§5.3). Returns the
/// `prevLogIndex` of the retry. `Replica::rejected` in `replication.rs` carries it out.
/// By default, a leader skips a whole term instead, as the end of §5.3 suggests (`Algorithm::fast_backtracking`).
pub(super) const fn prev_index_after_failure(prev_index: Index) -> Index {
    prev_index.prev()
}

/// What a leader finds when it counts the copies of its entries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Count {
    /// No majority stores an uncommitted entry.
    NoMajority,
    /// A majority stores the log up to this entry of an earlier term. A later leader could still replace it (Figure 8).
    EarlierTerm(Index),
    Committed(Index),
}

/// The leader raises commitIndex to the highest index N that the matchIndex of a majority has reached, but only if
/// entry N is of currentTerm (§5.3, §5.4). `Replica::advance_commit_index` in `replication/commit.rs` carries it out.
pub(super) fn count_copies<P: Payload>(
    current_term: Term,
    log: &Log<P>,
    commit_index: Index,
    (voters, majority): (&Configuration, Quorum),
    match_index: impl Fn(ServerId) -> Index,
) -> Count {
    // Most replies commit nothing, and a count shows that sooner than a search for N.
    if !voters.is_quorum(majority, |voter| match_index(voter) > commit_index) {
        return Count::NoMajority;
    }
    // Terms never fall along a log, so only the highest N on a majority needs a test.
    match voters.reached(majority, match_index) {
        None => Count::NoMajority,
        Some(index) if log.term_at(index) == Some(current_term) => Count::Committed(index),
        Some(index) => Count::EarlierTerm(index),
    }
}
