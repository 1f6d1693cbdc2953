//! Servers that lack something, and how they get it.

use super::ground::Ground;
use crate::ids::ServerId;
use crate::raft::{AnyLog, Index, ProgressState};
use crate::sentence::{Part, Sentence, Topic, Urgency, verb, words};
use crate::sim::Node;
use crate::sorted::SortedMap;
use crate::zab::SyncMode;

/// So few entries are on their way as a matter of course.
const USUAL: u64 = 2;

/// How a server gets what it lacks. Servers that do the same stand in one sentence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Way {
    /// It holds entries that were never committed.
    Overwritten,
    /// A snapshot, so many tenths of which it has.
    Snapshot(u64),
    /// So many entries.
    Entries(u64),
    /// Under Zab.
    Synchronised(SyncMode),
}

pub(super) fn tell(ground: Ground<'_>, out: &mut Vec<Sentence>) {
    let leader = ground.leaders().last().copied();
    let Some(leader) = leader.filter(|leader| ground.can_commit(*leader)) else {
        return;
    };
    let mut ways: SortedMap<Way, Vec<ServerId>> = SortedMap::new();
    for learner in ground.nodes().map(Node::id).filter(|id| *id != leader) {
        let is_reached = ground.obstacle(leader, learner).is_none();
        if let Some(way) = way(ground, leader, learner).filter(|_| is_reached) {
            ways.get_or_default(way).push(learner);
        }
    }
    out.extend(ways.into_iter().map(|(way, learners)| Sentence {
        topic: Topic::CatchUp,
        urgency: match way {
            Way::Entries(..=USUAL) => Urgency::Passing,
            _ => Urgency::Notable,
        },
        parts: way.tell(&learners, leader),
    }));
}

impl Way {
    fn tell(self, learners: &[ServerId], leader: ServerId) -> Vec<Part> {
        let count = learners.len();
        let up = verb(count, " catches up with ", " catch up with ");
        let catch_up = words![learners, up, leader, ": "];
        let (gets, lacks) = match count {
            1 => ("it gets ", "it lacks "),
            _ => ("they get ", "they lack "),
        };
        match self {
            Self::Overwritten => {
                let has = verb(count, " has", " have");
                let never = " entries that were never committed. ";
                words![learners, has, never, leader, " will overwrite them."]
            }
            Self::Snapshot(tenths) => {
                let they = verb(count, "it lacks", "they lack");
                let why = format!(" has deleted the entries that {they}. ");
                let share = format!("{} % has arrived.", tenths * 10);
                words![catch_up, gets, "a snapshot, because ", leader, why, share]
            }
            Self::Entries(1) => words![catch_up, lacks, "1 entry."],
            Self::Entries(entries) => words![catch_up, lacks, format!("{entries} entries.")],
            Self::Synchronised(SyncMode::Diff) => {
                words![catch_up, gets, "the missing transactions (DIFF)."]
            }
            Self::Synchronised(SyncMode::Trunc) => {
                let deletes = verb(count, "it deletes", "they delete");
                words![
                    catch_up,
                    deletes,
                    " transactions that were never committed (TRUNC)."
                ]
            }
            Self::Synchronised(SyncMode::Snap) => {
                words![catch_up, gets, "a copy of the whole state (SNAP)."]
            }
        }
    }
}

fn way(ground: Ground<'_>, leader: ServerId, learner: ServerId) -> Option<Way> {
    if let Some(replica) = ground.zab(leader) {
        let (_, mode, _) = replica.learners().find(|(id, ..)| *id == learner)?;
        return mode.map(Way::Synchronised);
    }
    let (replica, there) = (ground.raft(leader)?, ground.raft(learner)?);
    let progress = replica.progress(learner)?;
    if let Some(transfer) = progress.transfer() {
        return Some(Way::Snapshot(transfer.stored * 10 / transfer.size.max(1)));
    }
    let last = last_shared(replica.log(), there.log(), there.commit_index());
    if there.log().last_index() > last {
        return Some(Way::Overwritten);
    }
    let lacks = replica
        .commit_index()
        .number()
        .saturating_sub(last.number());
    let is_behind = lacks > USUAL || lacks > 0 && progress.state() == ProgressState::Probe;
    is_behind.then_some(Way::Entries(lacks))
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
