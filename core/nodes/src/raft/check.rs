//! The checks that a replica notes, with the values that it compares.
//!
//! `is_enforced` is false if the rule behind a check is switched off.

use super::{Conflict, Deviation, ElectionReason, Index, LogPosition, Role, Shares, Term};
use crate::ids::ServerId;

/// A question that a replica answers with yes or no, or a step that it takes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[expect(
    missing_docs,
    reason = "the fields are the values that the question compares"
)]
pub enum Check {
    NewerTerm {
        theirs: Term,
        mine: Term,
        role: Role,
    },
    OlderTerm {
        theirs: Term,
        mine: Term,
        is_reply: bool,
    },
    /// A message has to wait for a write.
    Unconfirmed {
        is_enforced: bool,
    },
    /// Messages have waited for the write that the disk confirms.
    Released {
        count: usize,
    },
    /// A variant decides differently. This note replaces the note of the correct rule.
    Deviates(Deviation),

    NotVoter,
    Timeout {
        reason: ElectionReason,
    },
    /// The server has heard its leader too recently to listen to a candidate, or to become one.
    Loyal {
        leader: Option<ServerId>,
    },
    Outsider {
        candidate: ServerId,
    },
    AskForPreVotes {
        term: Term,
    },
    Stand {
        term: Term,
    },
    AskAgain,
    VotedForOther {
        vote: Option<ServerId>,
    },
    LogBehind {
        theirs: LogPosition,
        mine: LogPosition,
        is_enforced: bool,
    },
    LowerPriority {
        theirs: u8,
        mine: u8,
    },
    /// A strict pre-vote is refused.
    HearsLeader,
    Grant {
        candidate: ServerId,
        is_stored: bool,
    },
    GrantPreVote,
    /// An answer to a candidacy is late, or repeated.
    Unawaited,
    EnoughVotes {
        voter: ServerId,
        is_granted: bool,
        votes: Shares,
        is_pre_vote: bool,
    },
    Lead {
        term: Term,
        noop: Option<Index>,
    },

    LostQuorum,
    SendHeartbeats,
    NotLeader,
    HandsOver {
        to: ServerId,
    },
    TooMuchUncommitted {
        bytes: u64,
        limit: u64,
    },
    Propose {
        position: LogPosition,
    },

    RivalLeader,
    Follow {
        leader: ServerId,
        role: Role,
    },
    BeforeCommit {
        prev: Index,
        commit: Index,
    },
    /// `mine` is the term of the follower's entry at the index of `prev`.
    Matches {
        prev: LogPosition,
        mine: Option<Term>,
        last: Index,
    },
    /// The answer is yes if the entries `from..=through` are deleted.
    Conflicts {
        conflict: Option<Conflict>,
        from: Index,
        through: Index,
        is_enforced: bool,
    },
    NewEntries {
        first: Index,
        last: Index,
        offered: usize,
    },
    LeaderCommit {
        theirs: Index,
        mine: Index,
        through: Index,
        last_new: Index,
        is_enforced: bool,
    },

    Succeeded,
    MatchRises {
        follower: ServerId,
        through: Index,
        had: Index,
    },
    /// The answer is no if later messages have overtaken the rejection.
    BackUp {
        follower: ServerId,
        next: Index,
        has_lost_entries: bool,
    },
    OwnCopy {
        durable: Index,
        is_enforced: bool,
    },
    /// `holders` are the servers that store entry `index`.
    EnoughCopies {
        index: Index,
        last: Index,
        holders: Shares,
    },
    OwnTerm {
        index: Index,
        term: Option<Term>,
        mine: Term,
        is_enforced: bool,
    },

    NeedsSnapshot {
        follower: ServerId,
        next: Index,
        first: Index,
    },
    SnapshotCommitted {
        last: Index,
        commit: Index,
    },
    SnapshotInLog {
        last: LogPosition,
    },
    ChunkContinues {
        offset: u64,
        end: u64,
        stored: u64,
    },
    LastChunk {
        end: u64,
        size: u64,
        last: Index,
    },
    NextChunk {
        stored: u64,
    },
}
