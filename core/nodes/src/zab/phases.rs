//! The decisions of Zab's phases, in their order (Zab §4), as `ZooKeeper` makes them.
//!
//! Each function only decides. It changes nothing, and knows no switched rule. Its comment names its source in
//! `ZooKeeper`, and the function of [`Replica`](super::Replica) that carries the decision out, with its file in this
//! folder.

use std::cmp::Ordering;
use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use super::configuration::Configuration;
use super::election::vote::{Decider, Vote};
use super::epoch::Epoch;
use super::log::Payload;
use super::reconfiguration::are_quorums;
use super::role::Proposal;
use crate::ids::{ServerId, Zxid};

// Phase 0, election. The paper leaves it to an oracle, and ZooKeeper uses Fast Leader Election.
// It ends when a quorum has the same vote, and no better vote comes for a while; see `election/notification.rs`.

/// How another server's vote compares with this server's.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Comparison {
    pub(super) is_better: bool,
    pub(super) decider: Decider,
}

/// The later epoch wins, then the higher zxid, then the higher id (`FastLeaderElection.totalOrderPredicate`). So the
/// winner has the newest history of a quorum. `Replica::adopt_if_better` in `election/notification.rs` carries it out.
pub(super) fn compare_votes(theirs: Vote, mine: Option<Vote>) -> Comparison {
    let (is_better, decider) = match mine {
        None => (true, Decider::NoVote),
        Some(mine) if theirs.epoch != mine.epoch => (theirs.epoch > mine.epoch, Decider::Epoch),
        Some(mine) if theirs.zxid != mine.zxid => (theirs.zxid > mine.zxid, Decider::Zxid),
        Some(mine) if theirs.leader != mine.leader => (theirs.leader > mine.leader, Decider::Id),
        Some(_) => (false, Decider::Nothing),
    };
    Comparison { is_better, decider }
}

// Phase 1, discovery

/// The leader's epoch is above every epoch that it hears of (`Leader.getEpochToPropose`). `Replica::hear_epoch` in
/// `discovery.rs` proposes it when a quorum has reported.
pub(super) fn epoch_to_propose(so_far: Epoch, accepted: Epoch) -> Epoch {
    so_far.max(accepted.next())
}

/// Both waits of the leader in this phase end with a quorum that includes the leader. `Replica::hear_epoch` in
/// `discovery.rs` waits for the accepted epochs, and `Replica::count_promise` in `discovery.rs` for the promises.
pub(super) fn is_quorum_with_leader(
    configurations: &[Arc<Configuration>],
    servers: &BTreeSet<ServerId>,
    leader: ServerId,
) -> bool {
    servers.contains(&leader) && are_quorums(configurations, servers)
}

/// A learner's answer to the epoch that its leader proposes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum EpochAnswer {
    /// The learner stores the epoch, and promises to follow no leader of an earlier one.
    Promise,
    /// The learner answers without a promise, because it may have given that to another leader of the same epoch.
    AlreadyAccepted,
    /// The learner has promised to follow a later epoch, and leaves this leader.
    Refuse,
}

/// The learner compares the epoch with its `acceptedEpoch` (`Learner.registerWithLeader`). `Replica::accept_epoch` in
/// `discovery.rs` carries it out.
pub(super) fn answer_epoch(proposed: Epoch, accepted: Epoch) -> EpochAnswer {
    match proposed.cmp(&accepted) {
        Ordering::Greater => EpochAnswer::Promise,
        Ordering::Equal => EpochAnswer::AlreadyAccepted,
        Ordering::Less => EpochAnswer::Refuse,
    }
}

/// A server's `currentEpoch` and its last zxid. Histories are compared in that order (`StateSummary`).
pub(super) type History = (Epoch, Zxid);

/// What the leader makes of a learner's answer to its epoch.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum EpochAck {
    NoPromise,
    /// The learner may have committed transactions that the leader lacks, so its promise must not count.
    Ahead(History),
    Counts(History),
}

/// The leader compares the history in a promise with its own (`Leader.waitForEpochAck`). The paper's leader would take
/// over the newest history, but `ZooKeeper`'s never fetches one. `Replica::weigh_promise` in `discovery.rs` carries it
/// out.
pub(super) fn judge_epoch_ack(promise: Option<History>, mine: History) -> EpochAck {
    match promise {
        None => EpochAck::NoPromise,
        Some(theirs) if theirs > mine => EpochAck::Ahead(theirs),
        Some(theirs) => EpochAck::Counts(theirs),
    }
}

// Phase 2, synchronisation
//
// A learner decides nothing here: it saves what the leader sends, and then acknowledges NEWLEADER.

/// Where a learner's history ends, and so what the leader sends it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SyncCase {
    /// An empty DIFF.
    InSync,
    /// TRUNC to the end of the committed log.
    Ahead,
    /// A DIFF from memory. If the leader lacks the learner's last transaction, the same transactions follow a TRUNC
    /// instead. A TRUNC that would cross an epoch, or reach below the learner's snapshot, becomes a SNAP.
    InCommittedLog,
    /// The same from the log on disk, or SNAP if that log does not reach back or the learner lacks too much.
    BeforeCommittedLog,
    /// SNAP, because the learner's history ends at the start of an epoch that the leader does not know.
    Unknown,
}

/// The first case that fits (`LearnerHandler.syncFollower`). The leader's committed log in memory reaches from `min` to
/// `max`. `synchronisation::choice` gathers the transactions, and `Replica::synchronise` in `synchronisation.rs` sends
/// them.
pub(super) fn sync_case(learner: Zxid, leader: Zxid, (min, max): (Zxid, Zxid)) -> SyncCase {
    // The start of an epoch is no transaction, so the learner's log has nothing to cut there.
    let is_transaction = learner.counter() != 0;
    if learner == leader {
        SyncCase::InSync
    } else if learner > max && is_transaction {
        SyncCase::Ahead
    } else if (min..=max).contains(&learner) {
        SyncCase::InCommittedLog
    } else if learner < min {
        SyncCase::BeforeCommittedLog
    } else {
        SyncCase::Unknown
    }
}

/// The leader's history is committed once a quorum has acknowledged NEWLEADER (`Leader.waitForNewLeaderAck`). During a
/// reconfiguration, that takes a quorum of each configuration. `Replica::establish` in `synchronisation.rs` then ends the
/// phase.
pub(super) fn is_established(
    configurations: &[Arc<Configuration>],
    acknowledged: &BTreeSet<ServerId>,
) -> bool {
    are_quorums(configurations, acknowledged)
}

// Phase 3, broadcast
//
// A follower decides nothing about a proposal: `Replica::log_and_acknowledge` in `synchronisation/learner.rs` answers
// once the proposal is on its disk.

/// The leader gives a proposal the next counter of its epoch (`Leader.propose`). `None` if the epoch has none left
/// (ZOOKEEPER-1277). `Replica::propose` in `broadcast.rs` carries it out.
pub(super) fn next_zxid(last_proposed: Zxid, counter_limit: u32) -> Option<Zxid> {
    let counter = last_proposed.counter() + 1;
    (counter < counter_limit).then(|| Zxid::new(last_proposed.epoch(), counter))
}

/// What a follower's acknowledgement means to the leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Ack {
    /// It names the start of the epoch, as a follower's answer to UPTODATE does.
    OfEpoch,
    AlreadyCommitted,
    Counts,
}

/// Only an outstanding proposal needs acknowledgements (`Leader.processAck`). `Replica::count_ack` in `broadcast.rs`
/// carries it out.
pub(super) fn judge_ack(zxid: Zxid, last_committed: Zxid) -> Ack {
    if zxid.counter() == 0 {
        Ack::OfEpoch
    } else if zxid <= last_committed {
        Ack::AlreadyCommitted
    } else {
        Ack::Counts
    }
}

/// What the leader may commit next.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Commit {
    NothingOutstanding,
    /// The oldest proposal lacks a quorum, so all later ones wait, too.
    Waits,
    Oldest,
}

/// The leader commits in the order of zxids, each proposal when a quorum has acknowledged it (`Leader.tryToCommit`).
/// `Replica::commit_in_order` in `broadcast.rs` carries it out.
pub(super) fn try_to_commit<T: Payload>(outstanding: &VecDeque<Proposal<T>>) -> Commit {
    match outstanding.front() {
        None => Commit::NothingOutstanding,
        Some(oldest) if are_quorums(&oldest.verifiers, &oldest.acks) => Commit::Oldest,
        Some(_) => Commit::Waits,
    }
}

/// A learner delivers in the order of the proposals, so a COMMIT must name the oldest one that waits
/// (`FollowerZooKeeperServer.commit`). The error is the zxid that was expected, or zero if no proposal waits.
/// `Replica::expects_commit` in `broadcast/learner.rs` leaves the leader then.
pub(super) fn check_commit(zxid: Zxid, oldest: Option<Zxid>) -> Result<(), Zxid> {
    match oldest {
        Some(oldest) if oldest == zxid => Ok(()),
        other => Err(other.unwrap_or(Zxid::ZERO)),
    }
}
