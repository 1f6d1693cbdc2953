//! The rules that make Multi-Paxos safe, each of which can be switched off to see what it is for. Each is asked in
//! exactly one place.

use crate::rules::rules;

rules! {
    /// Without it, an acceptor that restarts accepts values in ballots that it has promised to refuse.
    promise_on_disk PROMISE_ON_DISK
        "an acceptor writes its promise to disk before it sends it",
        "Paxos Made Simple §2.2, §2.5";
    /// Without it, a chosen value can vanish in a power failure.
    acceptance_on_disk ACCEPTANCE_ON_DISK
        "an acceptor writes a value to disk before it reports that it has accepted it",
        "Paxos Made Simple §2.5";
    /// Without it, a late message of a lower ballot overwrites a chosen value.
    accept_raises_promise ACCEPT_RAISES_PROMISE
        "an acceptor that accepts a value in a ballot has thereby promised that ballot",
        "Paxos Made Simple §2.2, as needed when Accept goes to all";
    /// Without it, a new master fills slots whose values are already chosen.
    adopt_reported_values ADOPT_REPORTED_VALUES
        "a new master proposes again the values that the promises report",
        "Paxos Made Simple §2.2 (P2c), §3";
    /// Without it, the master takes the lowest ballot, and a value that was never chosen can displace the chosen one.
    adopt_highest_ballot ADOPT_HIGHEST_BALLOT
        "of the values reported for a slot, a new master proposes the one with the highest ballot",
        "Paxos Made Simple §2.2 (P2c)";
    /// Without it, one ballot can carry two values for one slot.
    fresh_ballot FRESH_BALLOT
        "a proposer never uses a ballot twice, not even after a restart",
        "Paxos Made Simple §2.5";
    /// Without it, replicas execute different sequences of commands.
    execute_in_order EXECUTE_IN_ORDER
        "a replica executes a slot only after it has executed all slots before it",
        "Paxos Made Simple §3";
    /// Without it, a master proposes in slots of which it knows nothing.
    prepare_before_accept PREPARE_BEFORE_ACCEPT
        "a master proposes in a slot only after a majority of that slot's members have promised its ballot",
        "Paxos Made Simple §2.2, §3";
    /// Without it, a replica executes a value that an earlier master left behind.
    chosen_only_own_ballot CHOSEN_ONLY_OWN_BALLOT
        "a master's word that a slot is chosen holds only for a value accepted in that master's ballot",
        "follows from Paxos Made Simple §2.3";
    /// Without it, a majority can consist of servers that know nothing of a chosen value.
    lost_disk_abstains LOST_DISK_ABSTAINS
        "a replica that has lost its disk does not vote until a value proposed after its return is chosen",
        "Paxos Made Live §5.1";
    /// Without it, a master with a slow clock still trusts a lease that has ended for the others.
    master_lease_margin MASTER_LEASE_MARGIN
        "the master counts its lease as shorter than the replicas do, by as much as clocks may drift",
        "Paxos Made Live §5.2";
    /// Without it, a deposed master answers reads from its old state.
    read_within_lease READ_WITHIN_LEASE
        "a master answers from its own state only while its lease runs",
        "Paxos Made Live §5.2";
    /// Without it, a quick restart frees a replica to elect a second master.
    lease_survives_restart LEASE_SURVIVES_RESTART
        "a replica that restarts honours the master lease that it may have granted before",
        "follows from Paxos Made Live §5.2";
    /// Without it, the old and the new members can each choose a value for the same slot.
    members_change_after_alpha MEMBERS_CHANGE_AFTER_ALPHA
        "a change of members that is chosen in slot i takes effect in slot i + α",
        "Paxos Made Simple §3";
}
