//! Follows each direct write until it is committed, or until it is lost and has left every log.

use super::{Scene, Timeline};
use crate::explain::Explain;
use crate::gist::FactKind;
use crate::ids::{Endpoint, EventId, ServerId};
use crate::raft::{RaftFact, SnapshotFact, Variant};
use crate::sim::fate::Decision;
use crate::sim::{DirectWrite, Fact, Node, Record, World, WorldFact};
use crate::sorting::SharedSort;
use crate::view::causes::Naming;
use crate::view::direct::{Confirmation, Loss, WriteEnd};
use crate::zab::ZabFact;

/// How far a write had come after an event.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Stage {
    holders: Vec<ServerId>,
    /// Whether a majority has ever had it at one time.
    had_majority: bool,
    /// Its outcome, and the record at which that came about.
    pub(crate) end: Option<(Record, WriteEnd)>,
    pub(crate) is_final: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Writes {
    /// The stages of each write of the run.
    stages: Vec<Timeline<Stage>>,
    /// The places of the writes whose latest stage may not be final.
    open: Vec<usize>,
    /// How many of the world's decisions the stages have taken in.
    decisions: usize,
    /// The events at which a write has got a new outcome.
    ends: Timeline<()>,
}

impl Writes {
    pub(crate) fn stage(&self, write: &DirectWrite, event: EventId) -> Option<&Stage> {
        self.stages
            .get(write.number as usize - 1)?
            .until(event)
            .next()
    }

    pub(crate) fn has_news_at(&self, event: EventId) -> bool {
        self.ends.of(event).next().is_some()
    }

    /// Returns the uncommitted writes that have just left a log, each with the server.
    pub(crate) fn hear<'a>(&mut self, scene: &Scene<'a>) -> Vec<(ServerId, &'a DirectWrite)> {
        let (writes, event) = (scene.world.direct_writes(), scene.world.event());
        let mut dropped = Vec::new();
        if writes.is_empty() {
            return dropped;
        }
        // Only these writes can have a new stage. A visit to every open write would make a burst cost quadratic time.
        let index = scene.world.direct_write_index();
        let mut changed = index.decided()[self.decisions..].to_vec();
        self.decisions = index.decided().len();
        while self.stages.len() < writes.len() {
            self.open.push(self.stages.len());
            changed.push(self.stages.len());
            self.stages.push(Timeline::default());
        }
        let mut commits = Vec::new();
        for record in scene.records {
            let gist = record.fact.gist();
            match (gist.kind, gist.positions) {
                (FactKind::Append, Some(positions)) => {
                    changed.extend_from_slice(index.places_at(positions));
                }
                (FactKind::Commit | FactKind::Victory, Some((_, last))) => {
                    commits.push((last, record));
                }
                _ => {}
            }
        }
        if (scene.records.iter()).any(|record| may_replace_log(scene.world, &record.fact)) {
            self.open.retain(|place| {
                let latest = self.stages[*place].until(event).next();
                !latest.is_some_and(|stage| stage.is_final)
            });
            changed.extend_from_slice(&self.open);
        }
        changed.shared_sort();
        changed.dedup();
        for place in changed {
            let (write, stages) = (&writes[place], &mut self.stages[place]);
            let before = stages.until(event).next().cloned().unwrap_or_default();
            if before.is_final {
                continue;
            }
            let stage = before.next(scene, &commits, write);
            let left = before
                .holders
                .iter()
                .filter(|holder| !stage.holders.contains(holder));
            dropped.extend(left.map(|holder| (*holder, write)));
            if stage.end != before.end {
                self.ends.push(event, ());
            }
            if stage != before {
                stages.push(event, stage);
            }
        }
        dropped
    }

    pub(crate) fn up_to(&self, event: EventId) -> Self {
        let stages = self.stages.iter().map(|stages| stages.up_to(event));
        let stages: Vec<_> = stages.take_while(|stages| !stages.0.is_empty()).collect();
        Self {
            ends: self.ends.up_to(event),
            open: (0..stages.len()).collect(),
            decisions: 0,
            stages,
        }
    }
}

/// Whether a fact may change a log at positions that it does not name.
fn may_replace_log(world: &World, fact: &Fact) -> bool {
    match fact {
        Fact::Zab(ZabFact::UpToDate { .. } | ZabFact::Established { .. })
        | Fact::World(
            WorldFact::Crashed { .. } | WorldFact::Restarted { .. } | WorldFact::Wiped { .. },
        ) => true,
        // In correct Raft, a server's own snapshot covers only committed writes.
        _ if fact.snapshot_through().is_some() => world.may_commit_overruled(),
        _ => may_delete(fact),
    }
}

const fn may_delete(fact: &Fact) -> bool {
    matches!(
        fact,
        Fact::Raft(RaftFact::Truncated { .. } | RaftFact::Snapshot(SnapshotFact::Installed { .. }))
            | Fact::Zab(ZabFact::Truncated { .. } | ZabFact::HistorySaved { .. })
    )
}

impl Stage {
    /// `commits` are the scene's commits in order, each with its last position.
    fn next(&self, scene: &Scene<'_>, commits: &[(u64, &Record)], write: &DirectWrite) -> Self {
        let world = scene.world;
        let servers = || world.nodes().iter().map(Node::id);
        let holders: Vec<_> = servers()
            .filter(|id| write.entry.is_in_log(world, *id) == Some(true))
            .collect();
        // While the members change, a majority by any server's count is enough to claim less.
        let is_majority = |id| {
            let members = world.configuration_of(id);
            members.is_some_and(|members| {
                members.halves().any(|half| {
                    2 * half.iter().filter(|voter| holders.contains(voter)).count() > half.len()
                })
            })
        };
        let had_majority =
            self.had_majority || holders != self.holders && servers().any(is_majority);
        let mut records = scene.records.iter();
        let end = match (write.decision, &self.end) {
            // A given write may have reached a majority, or have been committed, before the run began.
            _ if write.is_given => None,
            (Some(Decision::Committed), _) => {
                let position = write.entry.position;
                let later = &commits[commits.partition_point(|(last, _)| *last < position)..];
                later.first().and_then(|(_, record)| {
                    let confirmation = confirmation(world, record, position)?;
                    let end = WriteEnd::Committed(Naming::of(world), confirmation);
                    Some(((*record).clone(), end))
                })
            }
            (Some(Decision::Overruled), None)
                if holders.is_empty() || !world.may_commit_overruled() =>
            {
                records.find_map(|record| {
                    Some((
                        record.clone(),
                        WriteEnd::Lost(loss(record, had_majority)?, None),
                    ))
                })
            }
            (_, Some((_, WriteEnd::Lost(loss, _)))) if holders.is_empty() => records
                .find(|record| may_delete(&record.fact))
                .map(|record| (record.clone(), WriteEnd::Lost(*loss, record.who)))
                .or_else(|| self.end.clone()),
            _ => self.end.clone(),
        };
        let is_final = write
            .decision
            .is_some_and(|decision| decision == Decision::Committed || holders.is_empty());
        Self {
            holders,
            had_majority,
            end,
            is_final,
        }
    }
}

/// How a record commits a position, if it does.
fn confirmation(world: &World, record: &Record, position: u64) -> Option<Confirmation> {
    let Endpoint::Server(leader) = record.who? else {
        return None;
    };
    let (count, voters, is_joint) = match &record.fact {
        Fact::Raft(RaftFact::Committed {
            through, shares, ..
        }) if position <= through.number() => (
            shares.voters.agree,
            shares.voters.of,
            shares.outgoing.is_some(),
        ),
        Fact::Zab(ZabFact::Committed { zxid, acks, joint }) if position == zxid.number() => {
            let members = world.configuration_of(leader)?;
            let is_changing = *joint || !acks.iter().all(|ack| members.is_voter(*ack));
            (acks.len(), members.voters().len(), is_changing)
        }
        Fact::Zab(ZabFact::Established { .. }) => return Some(Confirmation::Inherited(leader)),
        _ => return None,
    };
    let may_overcount = world.settings().raft.algorithm.variant == Some(Variant::MatchOwnLog);
    Some(if is_joint || voters == 1 || may_overcount {
        Confirmation::Uncounted
    } else {
        Confirmation::Counted {
            count,
            voters,
            do_all_vote: voters == usize::from(world.servers()),
        }
    })
}

/// Why a write is lost that a record has just overruled.
fn loss(record: &Record, had_majority: bool) -> Option<Loss> {
    match (&record.fact, record.who) {
        (Fact::Diagnosis(finding), _) => Some(Loss::Late(finding.direct_write()?.0)),
        (
            Fact::Raft(RaftFact::Committed { .. })
            | Fact::Zab(ZabFact::Committed { .. } | ZabFact::Established { .. }),
            Some(Endpoint::Server(leader)),
        ) => Some(Loss::Overruled {
            leader,
            had_majority,
        }),
        _ => None,
    }
}
