//! The rules that make Raft safe, each of which can be switched off to see what it is for.

use crate::quorum::Quorum;
use crate::rules::rules;

impl Rules {
    /// How many voters decide.
    pub const fn quorum(&self) -> Quorum {
        if self.majority_quorum {
            Quorum::Majority
        } else {
            Quorum::Half
        }
    }

    /// Whether all rules hold that keep a committed entry in the log. The others concern only what clients see.
    pub(crate) fn protect_the_log(&self) -> bool {
        let rules = Self {
            deduplicate: true,
            read_after_own_term_commit: true,
            read_fresh_acks: true,
            read_waits_for_apply: true,
            lease_bounds_drift: true,
            sticky_voters_under_lease: true,
            ..*self
        };
        rules == Self::default()
    }
}

rules! {
    /// Only a candidate whose log holds every committed entry can win.
    up_to_date_vote UP_TO_DATE_VOTE
    "a candidate gets no vote from a server whose log is more up-to-date",
    "Raft §5.4.1";

    /// Two quorums without a common server know nothing of each other's decisions.
    majority_quorum MAJORITY_QUORUM
    "a quorum is more than half of the voters, so any two quorums have a server in common",
    "Raft §5.2, §5.3";

    /// An entry of an earlier term on a majority may still be overwritten (Figure 8).
    commit_only_own_term COMMIT_ONLY_OWN_TERM
    "a leader commits by counting replicas only entries of its own term",
    "Raft §5.4.2, Figure 8";

    /// A promise must survive a crash of the server that made it.
    sync_before_reply SYNC_BEFORE_REPLY
    "term, vote and entries are on stable storage before a server answers for them",
    "Raft §5.1, Figure 2";

    /// A late message describes an earlier, shorter log.
    truncate_only_on_conflict TRUNCATE_ONLY_ON_CONFLICT
    "a follower deletes entries only if one conflicts with the leader's",
    "Raft §5.3, Figure 2";

    /// What follows the last new entry may be another leader's leftovers.
    commit_bound_by_new_entries COMMIT_BOUND_BY_NEW_ENTRIES
    "a follower's commit index stays at or below the last entry that the leader has vouched for",
    "Raft §5.3, Figure 2";

    /// One vote a term, across crashes too.
    persist_vote PERSIST_VOTE
    "a vote is written to stable storage together with its term",
    "Raft §5.2, Figure 2";

    /// A crash between two records leaves one of them.
    term_and_vote_together TERM_AND_VOTE_TOGETHER
    "term and vote are one record, so that no crash leaves one of a term and one of another",
    "Raft Figure 2; hashicorp/raft issue 661";

    /// A leader can crash like any other server.
    count_own_entries_when_durable COUNT_OWN_ENTRIES_WHEN_DURABLE
    "a leader counts itself among those who store an entry only once its own disk has confirmed it",
    "dissertation §10.2.1";

    /// A snapshot is final.
    snapshot_only_applied SNAPSHOT_ONLY_APPLIED
    "a snapshot stands for entries that are committed and applied, and for no others",
    "Raft §7";

    /// A client whose answer was lost asks again.
    deduplicate DEDUPLICATE
    "a command that was carried out before, and is in the log again, is not carried out again",
    "Raft §8, dissertation §6.3";

    /// Compaction discards configuration entries along with the others.
    snapshot_carries_configuration SNAPSHOT_CARRIES_CONFIGURATION
    "a snapshot carries the configuration as of its last entry",
    "Raft §7";

    /// Two leaders may each have left a change of the same configuration by one server.
    own_term_commit_before_change OWN_TERM_COMMIT_BEFORE_CHANGE
    "a leader changes the configuration only after it has committed an entry of its own term",
    "dissertation §4.1, as corrected in 2015";

    /// Neither half of a joint configuration may decide alone.
    joint_majorities JOINT_MAJORITIES
    "in a joint configuration, agreement needs separate majorities of the old and of the new voters",
    "Raft §6";

    /// Two steps may lead to a configuration that does not overlap with the first.
    one_change_at_a_time ONE_CHANGE_AT_A_TIME
    "a configuration is changed only when the one before it is committed",
    "dissertation §4.1, Raft §6";

    /// A server that waits for the commit keeps using a configuration that others have replaced.
    configuration_at_append CONFIGURATION_AT_APPEND
    "a server goes by a configuration from the moment at which its log holds it",
    "Raft §6";

    /// A new leader has all that is committed, but does not know yet how far that goes.
    read_after_own_term_commit READ_AFTER_OWN_TERM_COMMIT
    "a leader takes up a read only after it has committed an entry of its own term",
    "dissertation §6.4, step 1";

    /// An earlier answer does not prove that this server is still the leader.
    read_fresh_acks READ_FRESH_ACKS
    "a leader serves a read only after a majority has answered to a round of heartbeats that \
     began after the read arrived",
    "dissertation §6.4, step 3";

    /// What is committed is not yet seen where it is not yet applied.
    read_waits_for_apply READ_WAITS_FOR_APPLY
    "a server serves a read only after it has applied its log as far as the leader said",
    "dissertation §6.4, step 4";

    /// A slow leader must not believe in its lease when a fast voter's loyalty is over.
    lease_bounds_drift LEASE_BOUNDS_DRIFT
    "a leader's lease is shorter than the least election timeout by what clocks may drift",
    "dissertation §6.4.1";

    /// A lease rests on voters who do not listen to others.
    sticky_voters_under_lease STICKY_VOTERS_UNDER_LEASE
    "under leases, a voter neither votes nor stands within the least election timeout of \
     hearing from a leader, or of its own restart",
    "dissertation §4.2.3, §6.4.1";
}
