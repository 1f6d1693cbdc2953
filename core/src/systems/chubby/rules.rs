//! The rules of the service that can be switched off.

use crate::rules::rules;

rules! {
    /// Without it, a client reads its cached copy after the write has returned.
    write_waits_for_caches WRITE_WAITS_FOR_CACHES
        "a write waits until every client that may cache the node has acknowledged the invalidation, or its lease has ended",
        "Chubby §2.7";
    /// Without it, a client caches the old contents while the write waits, and nobody invalidates them.
    uncachable_during_write UNCACHABLE_DURING_WRITE
        "while a write is under way, the master answers reads of the node but forbids caching them",
        "Chubby §2.7";
    /// Without it, a client goes on believing that a new file does not exist.
    invalidate_absence INVALIDATE_ABSENCE
        "the master also remembers which clients cache the absence of a node",
        "Chubby §2.7";
    /// Without it, a client reads its cache after the master has stopped waiting for it.
    jeopardy_empties_cache JEOPARDY_EMPTIES_CACHE
        "when its own lease ends, a client empties its cache and holds back all operations",
        "Chubby §2.8";
    /// Without it, the client's lease outlasts the master's.
    lease_counts_from_request LEASE_COUNTS_FROM_REQUEST
        "a client counts its lease from the moment when it sent the KeepAlive, and allows for a fast clock at the master",
        "Chubby §2.8";
    /// Without it, an acknowledgement meant for the old master passes for that of the fail-over.
    reject_old_epochs REJECT_OLD_EPOCHS
        "a master rejects a request from an earlier epoch, and tells the client the new epoch",
        "Chubby §2.9, step 1";
    /// Without it, a new master ends sessions whose clients still rely on the old master's lease.
    failover_extends_leases FAILOVER_EXTENDS_LEASES
        "a new master extends every session to the longest lease that the old master may have granted",
        "Chubby §2.9, step 3";
    /// Without it, a client keeps copies that the new master knows nothing of.
    failover_empties_caches FAILOVER_EMPTIES_CACHES
        "a client empties its cache when it hears of a fail-over",
        "Chubby §2.9, step 5";
    /// Without it, a new master changes a node that a client still caches under the old master's lease.
    failover_waits_for_sessions FAILOVER_WAITS_FOR_SESSIONS
        "a new master serves no operation until every session has acknowledged the fail-over or expired",
        "Chubby §2.9, step 6";
    /// Without it, a fail-over deletes ephemeral files that clients have open.
    ephemerals_wait_for_handles EPHEMERALS_WAIT_FOR_HANDLES
        "a new master gives clients time to refresh their handles before it deletes ephemeral nodes without one",
        "Chubby §2.9, step 9";
    /// Without it, a new master does not wait for a client that has only read.
    store_every_session STORE_EVERY_SESSION
        "a session is in the database before its client may cache anything, and not only from its first write on",
        "Chubby §4.4";
    /// Without it, a write whose answer was lost happens twice.
    remember_last_call REMEMBER_LAST_CALL
        "the database keeps the answer to each session's last write, and the master answers a repeated call from there",
        "Paxos Made Moderately Complex §2.1";
    /// Without it, a new holder begins while requests of the old one are still under way.
    lock_delay LOCK_DELAY
        "when a holder's session expires, other clients cannot acquire the lock until its lock-delay has passed",
        "Chubby §2.4";
    /// Without it, an old holder's sequencer becomes valid again when another client acquires the lock.
    sequencer_checks_generation SEQUENCER_CHECKS_GENERATION
        "a sequencer is valid only while the lock is held in the sequencer's mode and generation",
        "Chubby §2.4";
}
