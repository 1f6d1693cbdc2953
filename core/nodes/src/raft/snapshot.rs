//! Snapshots and log compaction (Raft §7).
//!
//! A snapshot takes the place of all entries up to its last one. A log may keep some of them for a
//! while, so that a follower that is a little behind still gets entries; so the log's base is at
//! or before the last entry of the snapshot, and the snapshot's last entry is at or before the
//! commit index.

pub(super) mod fact;
pub(super) mod install;
pub(super) mod reassembly;

use std::sync::Arc;

use thiserror::Error;

use self::fact::SnapshotFact;
use self::reassembly::EarlyChunks;
use super::Replica;
use super::io::{Output, tell};
use super::log::Payload;
use super::log::durable::Write;
use super::log::position::{Index, LogPosition};
use super::membership::configuration::Configuration;
use super::role::Standing;
use crate::ids::ServerId;

/// The state machine's state after the entry `last`, and what else the entries up to there said.
///
/// State machines are deterministic, so all servers produce byte-identical snapshots at a given
/// entry. One leader can therefore finish a transfer that another began.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Snapshot<P: Payload> {
    /// The last entry that it stands for.
    pub last: LogPosition,
    /// The configuration as of that entry: the entries that said so are gone (Raft §7).
    pub configuration: Configuration,
    /// The state.
    pub image: P::Image,
    /// How many bytes it takes, on a disk or in messages; at least one.
    pub size: u64,
}

/// The beginning of a snapshot, as far as a follower has received it. It survives a crash, so
/// that the transfer goes on where it stopped.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct PartialSnapshot<P: Payload> {
    /// Which snapshot. Only its first `stored` bytes are here.
    pub snapshot: Arc<Snapshot<P>>,
    /// How many bytes are here; fewer than all.
    pub stored: u64,
}

/// The snapshots that a server has, receives and sends.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Snapshots<P: Payload> {
    /// The snapshot that the log builds on.
    latest: Option<Arc<Snapshot<P>>>,
    partial: Option<PartialSnapshot<P>>,
    early_chunks: EarlyChunks,
    /// As leader: the followers that need a snapshot, each with the one that it is being sent.
    pub(super) transfers: Vec<(ServerId, Arc<Snapshot<P>>)>,
    /// Whether the disk still writes the last snapshot, as the host has reported.
    pub(super) is_writing: bool,
}

impl<P: Payload> Snapshots<P> {
    pub(super) fn booted(
        latest: Option<Arc<Snapshot<P>>>,
        partial: Option<PartialSnapshot<P>>,
    ) -> Self {
        Self {
            latest,
            partial,
            early_chunks: EarlyChunks::default(),
            transfers: Vec::new(),
            is_writing: false,
        }
    }
}

/// Why a server takes no snapshot.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub enum CompactError {
    /// It has applied nothing that its last snapshot does not hold.
    #[error("nothing was applied since the snapshot at entry {snapshot}")]
    NothingNew {
        /// The last entry of that snapshot.
        snapshot: Index,
    },
    /// It has applied nothing at all.
    #[error("nothing was applied yet")]
    NothingApplied,
}

impl<P: Payload> Replica<P> {
    /// Takes `image`, the state after the entry `applied`, for a snapshot. The snapshot stands for all entries up to
    /// its end, so the log may drop them (Raft §7). Afterwards, [`Replica::snapshot`] says where it ends.
    pub fn compact(
        &mut self,
        applied: Index,
        image: P::Image,
        out: &mut Vec<Output<P>>,
    ) -> Result<(), CompactError> {
        let last = self.would_compact(applied)?;
        let through = last.index;
        if self.skipped.0.is_none() && applied < through {
            let mut unapplied = self.log.range(applied.next(), through);
            let command =
                unapplied.find(|entry| matches!(entry.content, super::Content::Command(_)));
            self.skipped.0 = command.map(|entry| entry.index);
        }
        let snapshot = Arc::new(Snapshot {
            last,
            configuration: self.configuration_to_keep(through),
            size: P::image_size(&image).max(1),
            image,
        });
        let kept = through.number().saturating_sub(self.settings.snapshot_keep);
        let before = self.spare_needed(Index::new(kept), snapshot.size);
        let before = before.max(self.log.base().index);
        self.configurations.base = self.configuration_to_keep(before);
        self.log.compact(before);
        self.configurations.latest_at = self.configurations.latest_at.max(before);
        self.commit_index = self.commit_index.max(through);
        let fact = SnapshotFact::Taken {
            last: snapshot.last,
            bytes: snapshot.size,
            first: self.log.first_index(),
        };
        tell(out, fact.into());
        self.snapshots.latest = Some(snapshot.clone());
        let token = self.storage.snapshot();
        let write = Write::Snapshot { snapshot, before };
        out.push(Output::Persist { token, write });
        Ok(())
    }

    /// Lowers the last entry to drop, so that a follower which catches up by a snapshot can go on with the log, unless the
    /// entries outweigh the new snapshot. etcd also pauses its compaction for such followers (`EtcdServer.compactRaftLog`).
    fn spare_needed(&mut self, dropped: Index, snapshot_size: u64) -> Index {
        let Standing::Leader { progress, .. } = &mut self.standing else {
            return dropped;
        };
        let (mut cheapest, mut bytes) = (dropped, 0);
        while let Some(entry) = self.log.get(cheapest).filter(|_| bytes < snapshot_size) {
            bytes += entry.size() as u64;
            cheapest = cheapest.prev();
        }
        let needed = progress
            .iter_mut()
            .map(|(_, follower)| follower.keeps_after(dropped, cheapest));
        needed.min().unwrap_or(dropped)
    }

    /// The configuration that is in force at `index`. Its entry is about to leave the log, so the snapshot has to keep
    /// it (Raft §7).
    fn configuration_to_keep(&self, index: Index) -> Configuration {
        if self.rules.snapshot_carries_configuration {
            self.configuration_at(index).clone()
        } else {
            self.configurations.base.clone()
        }
    }

    /// Up to where a snapshot would reach, once `applied` is applied.
    pub fn would_compact(&self, applied: Index) -> Result<LogPosition, CompactError> {
        let had = self.snapshot_index();
        let index = self.place_of_snapshot(applied);
        match self.log.term_at(index) {
            Some(term) if index > had => Ok(LogPosition { term, index }),
            _ if had == Index::ZERO => Err(CompactError::NothingApplied),
            _ => Err(CompactError::NothingNew { snapshot: had }),
        }
    }

    /// A snapshot may only stand for entries that are applied: what is not committed may yet be
    /// replaced, and its effect is not in the state.
    fn place_of_snapshot(&self, applied: Index) -> Index {
        if self.rules.snapshot_only_applied {
            applied
        } else {
            self.log.last_index()
        }
    }

    /// Whether the log has grown long enough for the next snapshot, once `applied` is applied.
    pub fn is_snapshot_due(&self, applied: Index) -> bool {
        let every = self.settings.snapshot_every;
        every > 0
            && !self.snapshots.is_writing
            && applied.number() >= self.snapshot_index().number().saturating_add(every)
    }

    /// The last entry of its snapshot; zero without one.
    pub(super) fn snapshot_index(&self) -> Index {
        self.snapshots
            .latest
            .as_ref()
            .map_or(Index::ZERO, |snapshot| snapshot.last.index)
    }

    /// The snapshot that its log builds on, if it has one.
    pub fn snapshot(&self) -> Option<&Snapshot<P>> {
        self.snapshots.latest.as_deref()
    }

    /// What it has of a snapshot that a leader is sending it.
    pub const fn partial_snapshot(&self) -> Option<&PartialSnapshot<P>> {
        self.snapshots.partial.as_ref()
    }
}
