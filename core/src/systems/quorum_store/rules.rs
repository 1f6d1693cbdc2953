//! The rules of the quorum store that can be switched off.

use crate::rules::rules;

rules! {
    /// Without it, a read misses a confirmed write although R + W > N.
    wait_for_quorum WAIT_FOR_QUORUM
        "a coordinator answers a read after R replies, and a write after W",
        "Dynamo §4.5";
    /// Without it, a half-done write is read, and then the old value again.
    repair_before_answer REPAIR_BEFORE_ANSWER
        "a coordinator answers a read only when R servers hold what it returns",
        "Cassandra, Read repair";
    /// Without it, the last writer wins, and a confirmed write vanishes.
    keep_conflicting_versions KEEP_CONFLICTING_VERSIONS
        "a version replaces only the versions that its writer had seen",
        "Dynamo §4.4";
    /// Without it, two copies with equal times differ for ever.
    break_ties_by_writer BREAK_TIES_BY_WRITER
        "if the last writer wins and two times are equal, the writers' names decide",
        "docs/systems/quorum-store.md";
    /// Without it, a key that no client reads stays old.
    compare_in_background COMPARE_IN_BACKGROUND
        "the replicas of a key send each other their copies at regular intervals",
        "Dynamo §4.7";
    /// Without it, a write stays on a stand-in, where no later read looks.
    hand_back_hints HAND_BACK_HINTS
        "a stand-in offers a copy to its replica until the replica has stored it",
        "Dynamo §4.6";
    /// Without it, a deleted value comes back.
    keep_tombstones KEEP_TOMBSTONES
        "a delete is stored as a version without a value",
        "Cassandra, Tombstones";
}
