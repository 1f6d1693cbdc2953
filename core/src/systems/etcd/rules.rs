//! The rules of the service that can be switched off. Most restore a fault that etcd or a client library once had.

use crate::rules::rules;

rules! {
    /// Without it, a deposed leader answers reads from its old store.
    reads_ask_majority READS_ASK_MAJORITY
        "a leader answers a linearizable read only after a majority has confirmed that it still leads",
        "etcd issue 741";
    /// Without it, a transaction that reads a compacted revision fails on one server and succeeds on the others.
    apply_reads_everywhere APPLY_READS_EVERYWHERE
        "every server checks the reads in a transaction, even if no client waits there for the result",
        "etcd issue 18667";
    /// Without it, a write whose answer was lost happens twice.
    never_retry_writes NEVER_RETRY_WRITES
        "a client never repeats a write that it has sent, because the write may have happened",
        "Jepsen, jetcd 0.8.2";
    /// Without it, a new leader counts from the grant, because renewals are not in the log.
    new_leader_extends_leases NEW_LEADER_EXTENDS_LEASES
        "a new leader restarts every lease at its full time to live, plus one election timeout",
        "etcd, lessor.Promote";
    /// Without it, a deposed leader revokes leases that clients renew at the new leader.
    only_leader_expires_leases ONLY_LEADER_EXPIRES_LEASES
        "only the leader times leases, and it stops when it steps down",
        "etcd issue 15247";
    /// Without it, a deposed leader confirms renewals that the new leader never hears of.
    renewals_ask_majority RENEWALS_ASK_MAJORITY
        "a leader confirms the renewal of a lease only after a majority has confirmed that it still leads",
        "etcd issues 12528 and 15247";
    /// Without it, a client misses the events between two connections.
    resume_from_next_revision RESUME_FROM_NEXT_REVISION
        "after a disconnect, a client resumes each watch from the revision after the last one that it received",
        "etcd, API guarantees: resumable";
    /// Without it, a watch silently skips the events that a compaction has discarded.
    cancel_compacted_watches CANCEL_COMPACTED_WATCHES
        "a server cancels a watch that needs a compacted revision, so that its client knows of the gap",
        "etcd issue 17529";
    /// Without it, a watch from the compacted revision misses the deletes of that revision.
    compaction_keeps_tombstones COMPACTION_KEEPS_TOMBSTONES
        "a compaction keeps every change of the revision that it names, also the deletes",
        "etcd issue 18089";
    /// Without it, a server that installs a snapshot sends old events again.
    watches_keep_their_place WATCHES_KEEP_THEIR_PLACE
        "after a server installs a snapshot, each watch continues from the revision that it had reached",
        "etcd issue 15271";
    /// Without it, a client whose lease ended while it waited believes that it holds the lock.
    waiter_checks_own_key WAITER_CHECKS_OWN_KEY
        "a client that has waited for a lock checks that its own key still exists",
        "etcd issue 11456";
    /// Without it, a client that has lost its lock overwrites the work of the next holder.
    fence_checks_revision FENCE_CHECKS_REVISION
        "a write under a lock is a transaction that first checks the create revision of the lock's key",
        "Jepsen, etcd 3.4.3";
}
