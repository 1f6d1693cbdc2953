//! Follows each log entry from its leader to its commit, or until it is overruled.

use super::{Request, Trace};
use crate::concern::{Applied, CallKey, Concern, EntryId, Execution};
use crate::gist::FactKind;
use crate::ids::{Endpoint, ServerId, Zxid};
use crate::sim::fate::{Decision, Proposal};
use crate::sim::{World, WorldFact};
use crate::spec::Ability;
use crate::zab::Pair;

/// The life of an entry. Each `usize` is a moment.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) id: EntryId,
    /// Its index, slot or zxid.
    pub(crate) position: u64,
    pub(crate) call: Option<CallKey>,
    /// The call that it carries or, as a configuration, was made for.
    pub(crate) serves: Option<CallKey>,
    pub(crate) leader: ServerId,
    pub(crate) created: usize,
    /// The servers that copied it before its commit.
    pub(crate) copies: Vec<(ServerId, usize)>,
    /// The followers that have heard of its commit.
    pub(crate) learners: Vec<(ServerId, usize)>,
    pub(crate) deletions: Vec<(ServerId, usize)>,
    /// The servers that are known to have it now.
    pub(crate) holders: Vec<ServerId>,
    pub(crate) decision: Option<(Decision, usize)>,
    /// What applying it does. Under Zab, that is known before the commit.
    pub(crate) result: Option<Applied>,
    pub(crate) executions: Vec<usize>,
    pub(crate) revision: Option<u64>,
}

/// How a protocol names the places of its log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Naming {
    Index,
    Zxid,
    Slot,
}

impl Naming {
    pub(crate) fn of(world: &World) -> Self {
        match world.settings().protocol {
            protocol if protocol.has(Ability::Slots) => Self::Slot,
            protocol if protocol.has(Ability::Epochs) => Self::Zxid,
            _ => Self::Index,
        }
    }

    /// `entry 5`, `⟨1, 5⟩` or `slot 5`.
    pub(crate) fn name(self, entry: &Entry) -> String {
        self.name_at(entry.position)
    }

    pub(crate) fn name_at(self, position: u64) -> String {
        match self {
            Self::Index => format!("entry {position}"),
            Self::Zxid => Pair(Zxid::of_number(position)).to_string(),
            Self::Slot => format!("slot {position}"),
        }
    }

    /// The short name of several places, for an arrow: `entries 3, 4` or `slots 3–7`.
    pub(crate) fn name_range(self, first: u64, last: u64) -> String {
        let between = if first + 1 == last { ", " } else { "–" };
        match self {
            _ if first == last => self.name_at(first),
            Self::Index if first > 0 => format!("entries {first}{between}{last}"),
            Self::Slot if first > 0 => format!("slots {first}{between}{last}"),
            _ => format!("up to {}", self.name_at(last)),
        }
    }
}

impl Entry {
    pub(crate) const fn commit(&self) -> Option<usize> {
        match self.decision {
            Some((Decision::Committed, moment)) => Some(moment),
            _ => None,
        }
    }

    /// Whether a moment creates, copies, commits, applies or deletes it.
    pub(crate) fn is_touched_at(&self, moment: usize) -> bool {
        self.created == moment
            || self.commit() == Some(moment)
            || self.executions.contains(&moment)
            || self
                .copies
                .iter()
                .chain(&self.deletions)
                .any(|(_, at)| *at == moment)
    }

    const fn proposal(&self) -> Proposal {
        Proposal {
            id: self.id,
            position: self.position,
            call: self.call,
        }
    }

    fn is_in_log(&self, world: &World, server: ServerId) -> Option<bool> {
        self.proposal().is_in_log(world, server)
    }

    /// Whether the command `request` has made it.
    pub(crate) fn is_direct(&self) -> bool {
        self.call.and_then(CallKey::direct_number).is_some()
    }

    fn update_holder(&mut self, world: &World, server: ServerId, now: usize) {
        let holds = self
            .is_in_log(world, server)
            .unwrap_or(self.commit().is_some());
        match (self.holders.contains(&server), holds) {
            (false, true) => {
                self.holders.push(server);
                self.copies
                    .extend(self.commit().is_none().then_some((server, now)));
            }
            (true, false) if self.decision.is_some() || self.is_in_log(world, server).is_some() => {
                self.holders.retain(|holder| *holder != server);
                self.deletions.push((server, now));
            }
            _ => {}
        }
    }
}

impl Trace {
    pub(crate) fn entries_of<'a>(
        &'a self,
        request: &'a Request,
    ) -> impl Iterator<Item = &'a Entry> {
        self.entries.iter().filter(|entry| {
            entry
                .serves
                .is_some_and(|call| request.calls.contains(&call))
        })
    }

    /// The entries whose changes a moment's message reports to a watcher. `None` stands for one from before the trace.
    pub(crate) fn changes(&self, moment: usize) -> impl Iterator<Item = Option<&Entry>> {
        let concerns = self
            .arrival(moment)
            .into_iter()
            .flat_map(|message| &message.concerns);
        concerns.filter_map(move |concern| match *concern {
            Concern::Change(revision) => Some(
                self.entries
                    .iter()
                    .rfind(|entry| entry.revision == Some(revision) && entry.created < moment),
            ),
            _ => None,
        })
    }

    /// Notes what the last moment has done to the logs.
    pub(super) fn take_entries(&mut self, world: &World, executions: &[Execution]) {
        let now = self.len() - 1;
        let (moment, entries) = (&self.moments[now], &mut self.entries);
        let Some(Endpoint::Server(server)) = moment.at else {
            return;
        };
        let is_destructive = moment.has(FactKind::Discard)
            || moment
                .world_facts()
                .any(|fact| matches!(fact, WorldFact::Crashed { .. } | WorldFact::Wiped { .. }));
        if is_destructive {
            // With a rule off, even a committed entry can vanish.
            for node in world.nodes() {
                for entry in entries.iter_mut() {
                    entry.update_holder(world, node.id(), now);
                }
            }
        } else if !moment.facts.is_empty() {
            entries
                .iter_mut()
                .filter(|entry| entry.commit().is_none())
                .for_each(|entry| entry.update_holder(world, server, now));
        }
        for (record, gist) in &moment.facts {
            if let Some(last) = record.fact.snapshot_through() {
                for entry in entries.iter_mut().filter(|entry| entry.position <= last) {
                    entry.decision.get_or_insert((Decision::Hidden, now));
                }
            }
            match (gist.kind, gist.positions) {
                (FactKind::Proposal, Some((first, last))) => {
                    (first..=last).for_each(|position| add(entries, world, server, position, now));
                }
                (FactKind::Commit | FactKind::Victory, Some(positions)) => {
                    for entry in entries.iter_mut().filter(|entry| entry.commit().is_none()) {
                        let known = entry.decision.map(|(decision, _)| decision);
                        let decision = entry.proposal().decide(known, world, server, positions);
                        entry.decision = decision.map(|new| (new, now)).or(entry.decision);
                    }
                }
                (FactKind::Learn, Some((first, last))) => {
                    for entry in entries.iter_mut().filter(|entry| {
                        (first..=last).contains(&entry.position) && entry.commit().is_some()
                    }) {
                        entry.learners.push((server, now));
                    }
                }
                // Multi-Paxos skips a chosen command of an earlier epoch.
                (FactKind::Refusal, Some((slot, _))) => {
                    for entry in entries
                        .iter_mut()
                        .filter(|entry| entry.position == slot && entry.commit().is_some())
                    {
                        entry.decision = Some((Decision::Overruled, now));
                    }
                }
                _ => {}
            }
        }
        for execution in executions {
            let is_it = |entry: &&mut Entry| {
                entry.position == execution.position
                    && entry
                        .is_in_log(world, server)
                        .unwrap_or(entry.commit().is_some())
            };
            if let Some(entry) = entries.iter_mut().rfind(is_it) {
                entry.result = entry.result.or(execution.result);
                entry.revision = entry.revision.or(execution.revision);
                entry.serves = entry.serves.or(execution.serves);
                entry.executions.extend(execution.is_applied.then_some(now));
            }
        }
    }
}

fn add(entries: &mut Vec<Entry>, world: &World, leader: ServerId, position: u64, now: usize) {
    // A new master of Multi-Paxos proposes old values again.
    if let Some(new) = world.log_entry(leader, position)
        && !entries
            .iter()
            .any(|known| (known.id, known.call) == (new.id, new.call))
    {
        let mut entry = Entry {
            id: new.id,
            position,
            call: new.call,
            serves: new.call,
            leader,
            created: now,
            copies: Vec::new(),
            learners: Vec::new(),
            deletions: Vec::new(),
            holders: vec![leader],
            decision: None,
            result: new.result,
            executions: Vec::new(),
            // Zab can apply a transaction without a report, when it replays its log.
            revision: (Naming::of(world) == Naming::Zxid).then_some(position),
        };
        let is_late = entry.proposal().is_late(world);
        entry.decision = is_late.then_some((Decision::Overruled, now));
        entries.push(entry);
    }
}
