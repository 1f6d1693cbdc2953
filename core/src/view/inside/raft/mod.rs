//! The rules of Raft's handlers, after Figure 2 and Figure 13 of the paper.

mod answers;

use super::Bearing::{Acts, Decides, Passes};
use super::rule::{Rule, Worded, question, step};
use crate::raft::{Check, MessageKind, Variant, rules};
use crate::sim::Lie;

const TERMS: &str = "Raft §5.1";
const ELECTION: &str = "Raft §5.2";
const REPLICATION: &str = "Raft §5.3";
const SNAPSHOTS: &str = "Raft §7";
const PRE_VOTE: &str = "Dissertation §9.6";
const FIGURE: &str = "Raft, Figure 2";

/// The paper's name for a key of [`crate::view::details_of_message`].
pub(super) fn paper_name(key: &'static str) -> &'static str {
    match key {
        "last log index" => "lastLogIndex",
        "last log term" => "lastLogTerm",
        "vote granted" => "voteGranted",
        "previous index" => "prevLogIndex",
        "previous term" => "prevLogTerm",
        "leader's commit" => "leaderCommit",
        "last included index" => "lastIncludedIndex",
        "last included term" => "lastIncludedTerm",
        "match index" => "matchIndex",
        other => other,
    }
}

pub(super) const NEWER_TERM: Rule = question(
    "newer_term",
    "Is its term newer than mine?",
    TERMS,
    [Acts, Passes],
);
const OLDER_TERM: Rule = question(
    "older_term",
    "Is its term older than mine?",
    TERMS,
    [Decides, Passes],
);
pub(super) const UNCONFIRMED: Rule = step(
    "unconfirmed",
    "Does my message rely on an unfinished write?",
    FIGURE,
    Acts,
)
.switched_by(&rules::SYNC_BEFORE_REPLY);
pub(super) const RELEASED: Rule = step(
    "released",
    "Was a message waiting for this write?",
    FIGURE,
    Decides,
)
.switched_by(&rules::SYNC_BEFORE_REPLY);

const NOT_VOTER: Rule = step(
    "not_voter",
    "Am I outside the voters?",
    "Dissertation §4.2",
    Decides,
);
const TIMEOUT: Rule = step("timeout", "Has my election timer run out?", ELECTION, Acts)
    .changed_by(Variant::CandidateNeverRetries);
const LOYAL: Rule = step(
    "loyal",
    "Must I still protect a leader?",
    "Dissertation §4.2.3",
    Decides,
);
const OUTSIDER: Rule = step(
    "outsider",
    "Is the candidate outside my configuration?",
    "Dissertation §4.2.3",
    Decides,
);
const ASK_FOR_PRE_VOTES: Rule = step("ask_for_pre_votes", "Ask for pre-votes.", PRE_VOTE, Decides);
const STAND: Rule = step("stand", "Start an election.", ELECTION, Decides);
const ASK_AGAIN: Rule = step("ask_again", "Repeat my request.", TERMS, Decides);
const VOTED: Rule = question(
    "voted_for_other",
    "Have I voted for another in that term?",
    "Fig. 2 no. 2, §5.2",
    [Decides, Passes],
)
.changed_by(Variant::AppendClearsVote);
const LOG_BEHIND: Rule = question(
    "log_behind",
    "Is its log behind mine?",
    "Fig. 2 no. 2, §5.4.1",
    [Decides, Passes],
)
.switched_by(&rules::UP_TO_DATE_VOTE)
.changed_by(Variant::LongestLogWins);
const LOWER_PRIORITY: Rule = step(
    "lower_priority",
    "Is its priority lower than mine?",
    "An extension",
    Decides,
);
const HEARS_LEADER: Rule = step(
    "hears_leader",
    "Might a leader still be alive?",
    PRE_VOTE,
    Decides,
);
const GRANT: Rule =
    step("grant", "Grant the vote.", ELECTION, Decides).switched_by(&rules::PERSIST_VOTE);
const GRANT_PRE_VOTE: Rule = step("grant_pre_vote", "Grant the pre-vote.", PRE_VOTE, Decides);
const UNAWAITED: Rule = step(
    "unawaited",
    "Is this answer late or repeated?",
    ELECTION,
    Decides,
);
const ENOUGH_VOTES: Rule = step("enough_votes", "Do I have enough votes?", ELECTION, Decides)
    .switched_by(&rules::MAJORITY_QUORUM)
    .changed_by(Variant::OldVotesCount);
const LEAD: Rule =
    step("lead", "Become the leader.", "Raft §5.2, §8", Acts).changed_by(Variant::NextIndexFromOne);

const LOST_QUORUM: Rule = step(
    "lost_quorum",
    "Have I lost touch with my quorum?",
    "Dissertation §6.2",
    Decides,
);
const SEND_HEARTBEATS: Rule = step("send_heartbeats", "Send heartbeats.", ELECTION, Acts);
const NOT_LEADER: Rule = step("not_leader", "Is this meant for a leader?", TERMS, Acts);
const HANDS_OVER: Rule = step(
    "hands_over",
    "Am I handing over my leadership?",
    "Dissertation §3.10",
    Decides,
);
const TOO_MUCH: Rule = step(
    "too_much_uncommitted",
    "Is too much uncommitted?",
    "An extension",
    Decides,
);
const PROPOSE: Rule = step(
    "propose",
    "Append the command to my log.",
    REPLICATION,
    Decides,
);

const RIVAL_LEADER: Rule = step(
    "rival_leader",
    "Do I lead this term myself?",
    ELECTION,
    Decides,
);
const FOLLOW: Rule = step("follow", "Accept the sender as leader.", ELECTION, Acts);
const BEFORE_COMMIT: Rule = step(
    "before_commit",
    "Does it start among my committed entries?",
    REPLICATION,
    Acts,
);
const MATCHES: Rule = question(
    "log_matches",
    "Do I have the previous entry?",
    "Fig. 2 no. 2, §5.3",
    [Passes, Decides],
)
.changed_by(Variant::IndexOnlyCheck);
const CONFLICTS: Rule = question(
    "conflict",
    "Does an entry conflict with mine?",
    "Fig. 2 no. 3, §5.3",
    [Decides, Passes],
)
.switched_by(&rules::TRUNCATE_ONLY_ON_CONFLICT);
const NEW_ENTRIES: Rule = question(
    "new_entries",
    "Does it bring new entries?",
    "Fig. 2 no. 4, §5.3",
    [Decides, Passes],
);
const LEADER_COMMIT: Rule = question(
    "leader_commit",
    "Can I raise commitIndex?",
    "Fig. 2 no. 5, §5.3",
    [Decides, Passes],
)
.switched_by(&rules::COMMIT_BOUND_BY_NEW_ENTRIES);

const SUCCEEDED: Rule = question(
    "succeeded",
    "Did the follower accept?",
    REPLICATION,
    [Passes, Acts],
);
const MATCH_RISES: Rule = step(
    "match_rises",
    "Does it store more than I knew?",
    REPLICATION,
    Acts,
)
.changed_by(Variant::MatchOwnLog);
const BACK_UP: Rule = question(
    "back_up",
    "Must I try an earlier entry?",
    REPLICATION,
    [Decides, Acts],
);
const OWN_COPY: Rule = step(
    "own_copy",
    "Count my own copy.",
    "Dissertation §10.2.1",
    Acts,
)
.switched_by(&rules::COUNT_OWN_ENTRIES_WHEN_DURABLE);
const ENOUGH_COPIES: Rule = question(
    "enough_copies",
    "Do enough servers store an uncommitted entry?",
    REPLICATION,
    [Acts, Decides],
)
.switched_by(&rules::MAJORITY_QUORUM);
const OWN_TERM: Rule = step(
    "own_term",
    "Is that entry from my term?",
    "Raft §5.4.2",
    Decides,
)
.switched_by(&rules::COMMIT_ONLY_OWN_TERM)
.changed_by(Variant::CommitScanStops);

const NEEDS_SNAPSHOT: Rule = step(
    "needs_snapshot",
    "Have I discarded an entry that a follower needs?",
    SNAPSHOTS,
    Decides,
);
const SNAPSHOT_COMMITTED: Rule = question(
    "snapshot_committed",
    "Have I committed all that it covers?",
    SNAPSHOTS,
    [Decides, Passes],
);
const SNAPSHOT_IN_LOG: Rule = question(
    "snapshot_in_log",
    "Do I have its last entry?",
    SNAPSHOTS,
    [Decides, Passes],
);
const CHUNK_CONTINUES: Rule = question(
    "chunk_continues",
    "Does the chunk continue what I have?",
    SNAPSHOTS,
    [Passes, Decides],
);
const LAST_CHUNK: Rule = step(
    "last_chunk",
    "Is the snapshot complete?",
    SNAPSHOTS,
    Decides,
);
const NEXT_CHUNK: Rule = step("next_chunk", "Is the next chunk due?", SNAPSHOTS, Decides);

const DEVIATES: Rule = step(
    "variant",
    "Follow the changed rule.",
    "Not part of Raft",
    Decides,
);
const LIE: Rule = step("lie", "Lie.", "Not part of Raft", Decides);

/// The usual rules of the handler of a message, in their order.
pub(super) const fn handler(kind: MessageKind) -> &'static [&'static Rule] {
    match kind {
        MessageKind::RequestVote => &[&NEWER_TERM, &OLDER_TERM, &VOTED, &LOG_BEHIND, &GRANT],
        MessageKind::PreVote => &[&OLDER_TERM, &VOTED, &LOG_BEHIND, &GRANT_PRE_VOTE],
        MessageKind::RequestVoteReply => &[&ENOUGH_VOTES, &LEAD],
        MessageKind::PreVoteReply => &[&ENOUGH_VOTES, &STAND],
        MessageKind::AppendEntries | MessageKind::Heartbeat => {
            &[&FOLLOW, &MATCHES, &CONFLICTS, &NEW_ENTRIES, &LEADER_COMMIT]
        }
        MessageKind::AppendEntriesReply | MessageKind::HeartbeatReply => {
            &[&SUCCEEDED, &MATCH_RISES, &ENOUGH_COPIES, &OWN_TERM]
        }
        MessageKind::InstallSnapshot => &[
            &FOLLOW,
            &SNAPSHOT_COMMITTED,
            &SNAPSHOT_IN_LOG,
            &CHUNK_CONTINUES,
            &LAST_CHUNK,
        ],
        MessageKind::InstallSnapshotReply
        | MessageKind::TimeoutNow
        | MessageKind::ReadIndex
        | MessageKind::ReadIndexReply => &[],
    }
}

pub(super) const fn is_about_term(check: &Check) -> bool {
    matches!(
        check,
        Check::NewerTerm { .. } | Check::OlderTerm { .. } | Check::Follow { .. }
    )
}

impl Worded for Check {
    fn rule(&self) -> &'static Rule {
        match self {
            Self::NewerTerm { .. } => &NEWER_TERM,
            Self::OlderTerm { .. } => &OLDER_TERM,
            Self::Unconfirmed { .. } => &UNCONFIRMED,
            Self::Released { .. } => &RELEASED,
            Self::Deviates(_) => &DEVIATES,
            Self::NotVoter => &NOT_VOTER,
            Self::Timeout { .. } => &TIMEOUT,
            Self::Loyal { .. } => &LOYAL,
            Self::Outsider { .. } => &OUTSIDER,
            Self::AskForPreVotes { .. } => &ASK_FOR_PRE_VOTES,
            Self::Stand { .. } => &STAND,
            Self::AskAgain => &ASK_AGAIN,
            Self::VotedForOther { .. } => &VOTED,
            Self::LogBehind { .. } => &LOG_BEHIND,
            Self::LowerPriority { .. } => &LOWER_PRIORITY,
            Self::HearsLeader => &HEARS_LEADER,
            Self::Grant { .. } => &GRANT,
            Self::GrantPreVote => &GRANT_PRE_VOTE,
            Self::Unawaited => &UNAWAITED,
            Self::EnoughVotes { .. } => &ENOUGH_VOTES,
            Self::Lead { .. } => &LEAD,
            Self::LostQuorum => &LOST_QUORUM,
            Self::SendHeartbeats => &SEND_HEARTBEATS,
            Self::NotLeader => &NOT_LEADER,
            Self::HandsOver { .. } => &HANDS_OVER,
            Self::TooMuchUncommitted { .. } => &TOO_MUCH,
            Self::Propose { .. } => &PROPOSE,
            Self::RivalLeader => &RIVAL_LEADER,
            Self::Follow { .. } => &FOLLOW,
            Self::BeforeCommit { .. } => &BEFORE_COMMIT,
            Self::Matches { .. } => &MATCHES,
            Self::Conflicts { .. } => &CONFLICTS,
            Self::NewEntries { .. } => &NEW_ENTRIES,
            Self::LeaderCommit { .. } => &LEADER_COMMIT,
            Self::Succeeded => &SUCCEEDED,
            Self::MatchRises { .. } => &MATCH_RISES,
            Self::BackUp { .. } => &BACK_UP,
            Self::OwnCopy { .. } => &OWN_COPY,
            Self::EnoughCopies { .. } => &ENOUGH_COPIES,
            Self::OwnTerm { .. } => &OWN_TERM,
            Self::NeedsSnapshot { .. } => &NEEDS_SNAPSHOT,
            Self::SnapshotCommitted { .. } => &SNAPSHOT_COMMITTED,
            Self::SnapshotInLog { .. } => &SNAPSHOT_IN_LOG,
            Self::ChunkContinues { .. } => &CHUNK_CONTINUES,
            Self::LastChunk { .. } => &LAST_CHUNK,
            Self::NextChunk { .. } => &NEXT_CHUNK,
        }
    }

    fn answer(&self, holds: bool) -> String {
        answers::answer(*self, holds)
    }

    fn is_overruled(&self, holds: bool) -> bool {
        holds
            && matches!(
                self,
                Self::LogBehind {
                    is_enforced: false,
                    ..
                }
            )
    }
}

impl Worded for Lie {
    fn rule(&self) -> &'static Rule {
        &LIE
    }

    fn answer(&self, _: bool) -> String {
        match self {
            Self::Votes => "The reply grants the vote although the rules refuse it.",
            Self::Acks => "Tell the leader that I store whatever it sends, and store none of it.",
            Self::None => "",
        }
        .to_owned()
    }
}
