//! Reads the memory and the disk of a server, for each kind of replication.
//!
//! A write counts as saved when the disk has it, even if the server has not heard so yet: a paused server never hears.

use std::fmt::Display;

use super::{CompartmentView, MAX_RECORDS, RecordView};
use crate::contract::{Hosted, Listed, Visitor, gated};
use crate::ids::Zxid;
use crate::paxos::{self, Ballot, Slot};
use crate::raft::{AnyLog, HardState, Index, Persistent};
use crate::server::{Server, ZabTxn};
use crate::sim::host::paxos::PaxosDisk;
use crate::sim::{Node, World};
use crate::view::labels;
use crate::view::tree::shown;
use crate::zab::{self, Pair};

/// A server's compartments, and the phrases that say what a crash takes.
#[derive(Default)]
pub(super) struct Contents {
    pub(super) memory: CompartmentView,
    pub(super) disk: CompartmentView,
    /// Writes that the disk has not finished.
    pub(super) unsaved: Vec<String>,
    /// What the protocol calls a record of its replicated log. A small system has no such log.
    pub(super) record_word: Option<&'static str>,
    /// State that is never written.
    pub(super) volatile: Vec<String>,
}

impl Contents {
    fn add_volatile(&mut self, value: String, phrase: impl Into<String>) {
        self.memory.values.push(value);
        self.volatile.push(phrase.into());
    }

    fn add_unsaved(&mut self, value: String) {
        self.unsaved.push(value.clone());
        self.memory.values.push(value);
    }

    /// Names the records in memory, which run from `first` to the last one listed.
    fn name_records(&mut self, [one, many]: [&str; 2], first: impl Display) {
        self.unsaved.extend(match &self.memory.records[..] {
            [] => None,
            [_] => Some(format!("{one} {first}")),
            [_, last] => Some(format!("{many} {first} and {}", last.place)),
            [.., last] => Some(format!("{many} {first} to {}", last.place)),
        });
    }
}

impl CompartmentView {
    /// Lists the last of the records `first..=last`.
    fn list(&mut self, first: u64, last: u64, record: impl Fn(u64) -> Option<RecordView>) {
        let count = (last + 1).saturating_sub(first);
        self.omitted_records = count.saturating_sub(MAX_RECORDS as u64);
        self.records = (first + self.omitted_records..=last)
            .filter_map(record)
            .collect();
    }
}

pub(super) fn of(world: &World, node: &Node) -> Contents {
    let mut contents = Contents::default();
    if let Some(disk) = world.raft_disk(node.id()) {
        let memory = world.replica(node.id()).map(|it| it.persistent());
        contents.record_word = Some("entry");
        raft(world, &mut contents, disk, memory);
    } else if let Some(disk) = world.paxos_disk(node.id()) {
        contents.record_word = Some("slot");
        paxos(&mut contents, &disk, world.paxos_replica(node.id()));
    } else if let Some(disk) = node.disk().image().zab() {
        let replica = node.server().and_then(Server::zab);
        contents.record_word = Some("transaction");
        gated!("zab", zab(&mut contents, disk, replica));
    } else if let Some(system) = world.settings().protocol.system() {
        return system.visit(SmallSystem(node));
    }
    add_knowledge(&mut contents, world, node);
    contents
}

/// What a server of a replicated service has learned since it started.
fn add_knowledge(contents: &mut Contents, world: &World, node: &Node) {
    let Some(outline) = world.outline(node.id()) else {
        return;
    };
    match outline.leader {
        Some(id) if id == node.id() => contents.add_volatile("leads".into(), "its leadership"),
        Some(id) => contents.add_volatile(format!("follows {id}"), "the leader's name"),
        None => {}
    }
    if world.settings().protocol.runs_raft() && outline.committed > 0 {
        let value = format!("commit index {}", outline.committed);
        contents.add_volatile(value, "its commit index");
    }
    let Some(server) = node.server() else {
        if outline.applied > 0 {
            contents.add_volatile("applied data".into(), "its copy of the data");
        }
        return;
    };
    let mut paths = shown(server.service().tree()).map(|(path, _)| path);
    match (paths.next(), paths.next()) {
        (Some(path), None) => {
            contents.add_volatile(format!("znode {path}"), format!("its copy of {path}"));
        }
        (Some(_), Some(_)) => contents.add_volatile("the znodes".into(), "its copy of the znodes"),
        (None, _) => {}
    }
    if server.watches().all().next().is_some() {
        contents.add_volatile("watches".into(), "its clients' watches");
    }
}

fn paxos(contents: &mut Contents, disk: &PaxosDisk<'_>, memory: Option<&dyn paxos::AnyReplica>) {
    let record = |log: &dyn paxos::AnyLog, slot: u64| {
        let (ballot, (_, label)) = log
            .ballot(Slot::new(slot))
            .zip(log.describe(Slot::new(slot)))?;
        Some(RecordView {
            place: slot.to_string(),
            term: ballot.round,
            label: label.to_string(),
        })
    };
    let promise = |ballot: Ballot| format!("promise {ballot}");
    let snapshot = |last: Slot| format!("snapshot up to {last}");

    let values = &mut contents.disk.values;
    values.extend(disk.promised.owner().map(|_| promise(disk.promised)));
    values.extend((disk.snapshot.0 > Slot::ZERO).then(|| snapshot(disk.snapshot.0)));
    let (from, to) = (disk.log.base().number() + 1, disk.log.last().number());
    contents.disk.list(from, to, |it| record(disk.log, it));

    let Some(memory) = memory else { return };
    if memory.promised() != disk.promised {
        contents.add_unsaved(promise(memory.promised()));
    }
    if memory.snapshot_slot() != disk.snapshot.0 {
        contents.add_unsaved(snapshot(memory.snapshot_slot()));
    }
    let log = memory.log();
    let is_unsaved = |slot: &Slot| log.ballot(*slot) != disk.log.ballot(*slot);
    let open = || paxos::slots(disk.chosen.max(log.base()).next(), log.last());
    if let Some((first, last)) = open().find(is_unsaved).zip(open().rfind(is_unsaved)) {
        contents
            .memory
            .list(first.number(), last.number(), |it| record(log, it));
        contents.name_records(["slot", "slots"], first);
    }
}

fn raft(
    world: &World,
    contents: &mut Contents,
    disk: Persistent<'_>,
    memory: Option<Persistent<'_>>,
) {
    let entry = |log: &dyn AnyLog, index: u64| {
        Some(RecordView {
            place: index.to_string(),
            term: log.term_at(Index::new(index))?.number(),
            label: labels::of_entry(world, log, Index::new(index))?,
        })
    };
    let term = |hard: HardState| format!("term {}", hard.term.number());
    let vote = |hard: HardState| hard.voted_for.map(|it| format!("vote for {it}"));
    let covered = |it: Persistent<'_>| it.snapshot.map(|it| it.last.index.number());
    let snapshot = |last| format!("snapshot up to {last}");

    let values = &mut contents.disk.values;
    values.extend((disk.hard != HardState::default()).then(|| term(disk.hard)));
    values.extend(vote(disk.hard));
    values.extend(covered(disk).map(snapshot));
    let (base, last) = (disk.log.base().index, disk.log.last_index());
    let (from, to) = (base.number() + 1, last.number());
    contents.disk.list(from, to, |it| entry(disk.log, it));

    let Some(memory) = memory else { return };
    if memory.hard.term != disk.hard.term {
        contents.add_unsaved(term(memory.hard));
    }
    if let Some(vote) = vote(memory.hard).filter(|_| memory.hard != disk.hard) {
        contents.unsaved.push(format!("the {vote}"));
        contents.memory.values.push(vote);
    }
    if let Some(last) = covered(memory).filter(|it| Some(*it) > covered(disk)) {
        contents.unsaved.push("a new snapshot".into());
        contents.memory.values.push(snapshot(last));
    }
    // The disk may still hold entries that the leader has replaced in memory.
    let floor = base.max(memory.log.base().index);
    let mut saved = last.min(memory.log.last_index()).max(floor);
    while saved > floor && memory.log.term_at(saved) != disk.log.term_at(saved) {
        saved = saved.prev();
    }
    let (from, to) = (saved.number() + 1, memory.log.last_index().number());
    contents.memory.list(from, to, |it| entry(memory.log, it));
    contents.name_records(["entry", "entries"], from);
}

fn zab(
    contents: &mut Contents,
    disk: &zab::Durable<ZabTxn>,
    replica: Option<&zab::Replica<ZabTxn>>,
) {
    let record = |entry: &zab::Entry<ZabTxn>| RecordView {
        place: Pair(entry.zxid).to_string(),
        term: entry.zxid.epoch().into(),
        label: entry.txn.txn.to_string(),
    };
    let current = |it: &zab::Durable<ZabTxn>| format!("epoch {}", it.current_epoch);
    let accepted = |it: &zab::Durable<ZabTxn>| format!("accepted epoch {}", it.accepted_epoch);
    let covered = |it: &zab::Durable<ZabTxn>| it.snapshots.last().map_or(Zxid::ZERO, |it| it.zxid);
    let snapshot = |zxid| format!("snapshot up to {}", Pair(zxid));

    let values = &mut contents.disk.values;
    values.extend((disk.current_epoch > zab::Epoch::ZERO).then(|| current(disk)));
    values.extend((disk.accepted_epoch > disk.current_epoch).then(|| accepted(disk)));
    values.extend((covered(disk) > Zxid::ZERO).then(|| snapshot(covered(disk))));
    let earlier = std::iter::successors(Some(disk.log.last()), |it| disk.log.last_before(*it));
    let first = earlier.take(MAX_RECORDS).last().unwrap_or_default();
    contents.disk.records = disk.log.iter_from(|it| it >= first).map(record).collect();
    contents.disk.omitted_records = (disk.log.len() - contents.disk.records.len()) as u64;

    let Some(replica) = replica else { return };
    let memory = replica.disk();
    if memory.current_epoch != disk.current_epoch {
        contents.add_unsaved(current(memory));
    } else if memory.accepted_epoch != disk.accepted_epoch {
        contents.add_unsaved(accepted(memory));
    }
    if covered(memory) > covered(disk) {
        contents.unsaved.push("a new snapshot".into());
        contents.memory.values.push(snapshot(covered(memory)));
    }
    let saved = memory.log.last_where(|it| disk.log.contains(it));
    let unsaved: Vec<_> = memory.log.after(saved).chain(replica.queued()).collect();
    let nth = |number: u64| unsaved.get(number as usize - 1).map(|it| record(it));
    contents.memory.list(1, unsaved.len() as u64, nth);
    if let Some(first) = unsaved.first() {
        contents.name_records(["transaction", "transactions"], Pair(first.zxid));
    }
}

struct SmallSystem<'a>(&'a Node);

impl Visitor for SmallSystem<'_> {
    type Seen = Contents;

    fn visit<P: Listed>(self) -> Contents {
        let mut contents = Contents::default();
        let record = |place: u64, record: &P::Record| RecordView {
            place: place.to_string(),
            term: P::number_of(record),
            label: record.to_string(),
        };
        let saved = self.0.records::<P>();
        let last = saved.len() as u64;
        let nth = |place| Some(record(place, saved.get(place as usize - 1)?));
        contents.disk.list(1, last, nth);

        let hosted = self.0.running().and_then(P::of);
        let unconfirmed: Vec<_> = hosted.into_iter().flat_map(Hosted::unsaved).collect();
        let unsaved = &unconfirmed[unconfirmed.len().saturating_sub(self.0.disk().pending())..];
        let nth = |place| Some(record(place, unsaved.get((place - last) as usize - 1)?));
        let end = last + unsaved.len() as u64;
        contents.memory.list(last + 1, end, nth);
        match unsaved {
            [only] => contents.unsaved.push(format!("the record “{only}”")),
            _ => contents.name_records(["record", "records"], last + 1),
        }
        for phrase in hosted.into_iter().flat_map(|it| it.program().volatile()) {
            contents.add_volatile(phrase.clone(), phrase);
        }
        contents
    }
}
