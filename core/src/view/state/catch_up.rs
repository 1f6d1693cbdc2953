//! Servers that lack something, and how they get it.

use super::bottlenecks::{is_prompt, round_trip, slow};
use super::claim::{CatchUp, Claim, Statement};
use super::health::Health;
use crate::ids::ServerId;
use crate::raft::{AnyLog, Index, ProgressState};
use crate::sentence::{Topic, Urgency};
use crate::sim::Node;
use crate::sorted::SortedMap;
use crate::zab::SyncMode;

/// So few entries are on their way as a matter of course.
const USUAL: u64 = 2;

/// Whether the reader holds a message on the connection of two servers, behind which all later ones wait.
fn is_held_up(health: Health<'_>, leader: ServerId, learner: ServerId) -> bool {
    let ways = [(leader, learner), (learner, leader)].map(|(from, to)| (from.into(), to.into()));
    let mut messages = health.world.network().flying();
    health.has_connections()
        && messages.any(|message| message.held && ways.contains(&(message.from, message.to)))
}

pub(super) fn tell(health: Health<'_>, out: &mut Vec<Statement>) {
    let leader = health.leaders().last().copied();
    let Some(leader) = leader.filter(|leader| {
        health.can_commit(*leader) && health.world.network().dropped_kinds().is_empty()
    }) else {
        return;
    };
    let mut ways: SortedMap<CatchUp, Vec<ServerId>> = SortedMap::new();
    for learner in health.nodes().map(Node::id).filter(|id| *id != leader) {
        let is_reached =
            health.obstacle(leader, learner).is_none() && !is_held_up(health, leader, learner);
        if let Some(way) = way(health, leader, learner).filter(|_| is_reached) {
            ways.get_or_default(way).push(learner);
        }
    }
    out.extend(ways.into_iter().map(|(way, learners)| {
        let urgency = match way {
            CatchUp::Entries(..=USUAL) => Urgency::Passing,
            _ => Urgency::Notable,
        };
        let late = learners
            .iter()
            .filter(|id| !is_prompt(health, leader, **id));
        let slow = slow(health, late.flat_map(|id| round_trip(leader, *id)));
        let claims = [Claim::CatchesUp {
            servers: learners,
            leader,
            way,
        }]
        .into_iter();
        Topic::CatchUp.state(urgency, claims.chain(slow).collect())
    }));
}

fn way(health: Health<'_>, leader: ServerId, learner: ServerId) -> Option<CatchUp> {
    if let Some(replica) = health.zab(leader) {
        let (_, mode, _) = replica.learners().find(|(id, ..)| *id == learner)?;
        // A narrow disk may never store the history within `init-limit`.
        let disk = health.world.node(learner)?.disk();
        // The leader may not have noticed yet that the learner has left.
        return mode
            .filter(|_| health.follows(learner, leader) && disk.bandwidth().is_unlimited())
            .map(|mode| {
                let last = health.zab(learner).map(|there| there.log().last());
                if mode == SyncMode::Diff && last >= Some(replica.log().last()) {
                    CatchUp::Joins
                } else {
                    CatchUp::Synchronised(mode)
                }
            });
    }
    let (replica, there) = (health.raft(leader)?, health.raft(learner)?);
    let progress = replica.progress(learner)?;
    if let Some(transfer) = progress.transfer() {
        // A follower installs a snapshot before its disk has confirmed all of it.
        if there.commit_index() >= transfer.last {
            return None;
        }
        // The leader gives a stalled transfer up and sends its newest snapshot, so such a disk may never get a whole one.
        let stall_limit = health.world.settings().raft.stall_limit();
        if health.world.node(learner)?.disk().latency() >= stall_limit {
            return None;
        }
        return Some(CatchUp::Snapshot(
            transfer.stored * 10 / transfer.size.max(1),
        ));
    }
    let last = last_shared(replica.log(), there.log(), there.commit_index());
    // Under a changed rule, the entries that differ may be committed, and a snapshot may keep them for good.
    if health.world.may_commit_overruled() && lacks_committed_entry(health, replica.log()) {
        return None;
    }
    if there.log().last_index() > last {
        // Entries beyond the leader's log stay until the leader has an entry for their place.
        let waits =
            last >= replica.log().last_index() && super::commit::lacks_own_entry(health, leader);
        return (!waits).then_some(CatchUp::Overwritten);
    }
    let lacks = replica
        .commit_index()
        .number()
        .saturating_sub(last.number());
    let is_behind = lacks > USUAL || lacks > 0 && progress.state() == ProgressState::Probe;
    is_behind.then_some(CatchUp::Entries(lacks))
}

/// Whether a leader's log lacks an entry that some server has committed.
fn lacks_committed_entry(health: Health<'_>, leaders: &dyn AnyLog) -> bool {
    let mut replicas = health.nodes().filter_map(|node| health.raft(node.id()));
    replicas.any(|replica| {
        let commit = replica.commit_index();
        commit >= leaders.base().index && leaders.term_at(commit) != replica.log().term_at(commit)
    })
}

/// The last entry that both logs hold. Only what is not committed can differ.
fn last_shared(leaders: &dyn AnyLog, theirs: &dyn AnyLog, committed: Index) -> Index {
    let mut last = theirs.last_index();
    let settled = committed.max(leaders.base().index);
    while last > settled && leaders.term_at(last) != theirs.term_at(last) {
        last = last.prev();
    }
    last
}
