//! What the next entry still needs to be committed, from whom, and whether that can come.

use super::ground::{Count, Ground, Obstacle, hindrances, reaches_only};
use crate::ids::ServerId;
use crate::raft::{AnyMessage, Index, Progress};
use crate::sentence::{Part, Sentence, Topic, Urgency, words};
use crate::server::PeerMessage;
use crate::sim::Node;
use crate::view::zab::place_of;
use crate::zab::{self, Pair, ToLeader};
use crate::zookeeper::Zxid;

/// The entry that a leader commits next, and all before it with it.
#[derive(Clone, Copy)]
enum Target {
    /// The first of its own term: those of earlier terms are committed by it (Raft §5.4.2).
    Entry(Index),
    Transaction(Zxid),
}

/// What a leader's next entry needs; nothing while every entry is committed.
pub(super) fn tell(ground: Ground<'_>, leader: ServerId) -> Option<Sentence> {
    let target = next(ground, leader)?;
    let name = target.name(ground);
    let held = |voter| target.is_held_by(ground, leader, voter);
    let can = |voter| held(voter) || target.may_reach(ground, leader, voter);
    let voters = ground.voters(leader);
    let open: Vec<ServerId> = voters.into_iter().filter(|id| !held(*id)).collect();
    let is_possible = ground.is_awake(leader) && ground.decide(leader, can);
    // Its own disk takes no time worth telling, unless everything waits for it.
    let writes = ground.obstacle(leader, leader).is_none();
    let confirmed = |voter| voter == leader && writes || held(voter);
    let count = ground.count(leader, confirmed);
    let (urgency, parts) = if is_possible {
        let waits = match count {
            Some(count) if count.missing() > 0 => {
                let have = ground
                    .voters(leader)
                    .into_iter()
                    .filter(|id| confirmed(*id));
                so_far(leader, name, count, &have.collect::<Vec<_>>())
            }
            Some(_) => {
                let disk = " as soon as its own disk has stored it.";
                words![leader, " can commit ", name, disk]
            }
            None => words![
                leader,
                " can commit ",
                name,
                " when ",
                BOTH,
                " confirmed it."
            ],
        };
        (Urgency::Deciding, waits)
    } else {
        let able = ground.count(leader, can);
        let cannot = words![leader, " cannot commit ", name, ": "];
        let why = stuck(ground, leader, able, &open);
        (Urgency::Stuck, words![cannot, why])
    };
    Some(Sentence {
        topic: Topic::Commit,
        urgency,
        parts,
    })
}

/// What decides while two sets of voters do.
const BOTH: &str = "a majority of the old voters and a majority of the new ones have";

/// `S1 can commit entry 3 when 3 of 5 servers have confirmed it. So far, only S1 has.`
fn so_far(leader: ServerId, name: Part, count: Count, have: &[ServerId]) -> Vec<Part> {
    let when = format!(" when {} have confirmed it.", count.quorum());
    let far = match have {
        [] => words![" So far, none has."],
        [one] => words![" So far, only ", *one, " has."],
        several => words![" So far, ", several, " have."],
    };
    words![leader, " can commit ", name, when, far]
}

/// Under Raft: an entry that a former leader has not committed, and in place of which the latest one can
/// commit another.
pub(super) fn doomed(ground: Ground<'_>, former: ServerId, latest: ServerId) -> Option<Part> {
    let target @ Target::Entry(index) = next(ground, former)? else {
        return None;
    };
    // What a snapshot stands for was committed.
    let is_open = ground.raft(latest)?.log().base().index < index;
    let is_lost = is_open && ground.can_commit(latest) && !target.is_at(ground, former, latest);
    is_lost.then(|| target.name(ground))
}

/// The entry that a leader commits next, if it has one that is not committed.
fn next(ground: Ground<'_>, leader: ServerId) -> Option<Target> {
    if let Some(replica) = ground.zab(leader) {
        let (zxid, _) = replica.outstanding().next()?;
        return Some(Target::Transaction(zxid));
    }
    let replica = ground.raft(leader)?;
    let (log, first) = (replica.log(), replica.commit_index().next());
    if log.last_index() < first {
        return None;
    }
    let any_term = !replica.rules().commit_only_own_term;
    let mut open = (first.number()..log.last_index().number()).map(Index::new);
    let entry = open.find(|index| any_term || log.term_at(*index) == Some(replica.term()));
    Some(Target::Entry(entry.unwrap_or(log.last_index())))
}

impl Target {
    fn name(self, ground: Ground<'_>) -> Part {
        match self {
            Self::Entry(index) => Part::Entry {
                index: index.number(),
                name: format!("entry {index}"),
            },
            Self::Transaction(zxid) => transaction(ground, zxid),
        }
    }

    /// Whether the leader knows that a voter has it on disk.
    fn is_held_by(self, ground: Ground<'_>, leader: ServerId, voter: ServerId) -> bool {
        match self {
            Self::Entry(index) => ground.raft(leader).is_some_and(|replica| {
                let matched = if voter != leader {
                    let progress = replica.progress(voter);
                    progress.map_or(Index::ZERO, Progress::match_index)
                } else if replica.rules().count_own_entries_when_durable {
                    replica.durable_index()
                } else {
                    replica.log().last_index()
                };
                matched >= index
            }),
            Self::Transaction(zxid) => ground.zab(leader).is_some_and(|replica| {
                let mut outstanding = replica.outstanding();
                outstanding.any(|(other, acks)| other == zxid && acks.contains(&voter))
            }),
        }
    }

    /// Whether a voter's word that it has it on disk can still come.
    fn may_reach(self, ground: Ground<'_>, leader: ServerId, voter: ServerId) -> bool {
        match ground.obstacle(leader, voter) {
            None => true,
            // What is on the disk already needs no write.
            Some(Obstacle::DiskFull)
                if voter != leader && self.is_on_disk(ground, leader, voter) =>
            {
                true
            }
            _ => self.is_confirmed(ground, voter, leader),
        }
    }

    /// Whether a voter's disk holds it.
    fn is_on_disk(self, ground: Ground<'_>, leader: ServerId, voter: ServerId) -> bool {
        match self {
            Self::Entry(index) => {
                let there = ground.raft(voter);
                there.is_some_and(|it| it.durable_index() >= index)
                    && self.is_at(ground, leader, voter)
            }
            Self::Transaction(zxid) => {
                let disk = ground.world.node(voter).map(|node| node.disk().image());
                let disk = disk.and_then(|image| image.zab());
                disk.is_some_and(|disk| disk.log.contains(zxid))
            }
        }
    }

    /// Whether a voter has it, on disk or not.
    fn is_at(self, ground: Ground<'_>, leader: ServerId, voter: ServerId) -> bool {
        match self {
            Self::Entry(index) => {
                let term = |id| ground.raft(id)?.log().term_at(index);
                term(voter).is_some() && term(voter) == term(leader)
            }
            Self::Transaction(zxid) => ground.zab(voter).is_some_and(|there| {
                there.log().contains(zxid) || there.queued().any(|entry| entry.zxid == zxid)
            }),
        }
    }

    /// Whether a message is on its way that says so.
    fn is_confirmed(self, ground: Ground<'_>, voter: ServerId, leader: ServerId) -> bool {
        ground.between(voter, leader).any(|message| match (self, message) {
            (Self::Entry(index), _) => {
                let message = ground.world.raft_message(message);
                message.and_then(AnyMessage::acknowledged) >= Some(index)
            }
            (Self::Transaction(zxid), PeerMessage::Zab(message)) => {
                matches!(&**message, zab::Message::ToLeader(ToLeader::Ack { zxid: acked }) if *acked == zxid)
            }
            _ => false,
        })
    }
}

/// Why it cannot come, and what happens instead. `able` are those that can still confirm it.
fn stuck(
    ground: Ground<'_>,
    leader: ServerId,
    able: Option<Count>,
    open: &[ServerId],
) -> Vec<Part> {
    let must = match able {
        Some(able) => {
            let must = able.quorum();
            match able.have {
                0 => format!("{must} must confirm it, and none can. "),
                have => format!("{must} must confirm it, and only {have} can. "),
            }
        }
        None => format!("{BOTH} to confirm it. "),
    };
    let why = if let Some(reached) = ground.reach(leader) {
        words![leader, reaches_only(&reached)]
    } else {
        let mut missing = ground.hindered(leader);
        missing.retain(|(id, _)| open.contains(id));
        hindrances(&missing, leader, ground.term_word())
    };
    let instead = if may_be_replaced(ground, leader) {
        ". The other servers can elect a new leader."
    } else {
        ", so it has to wait."
    };
    words![must, why, instead]
}

/// Whether a majority that does not follow this leader could choose another.
fn may_be_replaced(ground: Ground<'_>, leader: ServerId) -> bool {
    let gives_up = super::leadership::steps_down(ground, leader);
    let others = ground.nodes().map(Node::id).filter(|id| *id != leader);
    let mut others = others.filter(|id| ground.is_awake(*id));
    others.any(|other| {
        let leaves = gives_up || !ground.is_awake(leader) || !ground.carries(leader, other);
        let asks = |voter| {
            let obstacle = ground.obstacle(other, voter);
            obstacle.is_none_or(|obstacle| obstacle == Obstacle::Later)
        };
        leaves && ground.decide(other, asks)
    })
}

/// `transaction ⟨1, 4⟩`.
pub(super) fn transaction(ground: Ground<'_>, zxid: Zxid) -> Part {
    Part::Entry {
        index: place_of(ground.world, zxid),
        name: format!("transaction {}", Pair(zxid)),
    }
}
