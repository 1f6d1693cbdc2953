//! Sending a snapshot to a follower that lacks entries which the leader no longer has, and
//! installing it (Raft §7, Figure 13).
//!
//! The chunks go one at a time, each when the one before is on the follower's disk. A large snapshot
//! goes in flights of several chunks, and a slow link gets smaller chunks (see `pacer`). The answer says
//! how many bytes are there, and that is where the leader goes on: so nothing is sent again after a
//! crash of the follower, nor by the next leader, whose snapshot of the same entry is the same.

use std::sync::Arc;

use super::fact::SnapshotFact;
use super::{PartialSnapshot, Snapshot};
use crate::ids::ServerId;
use crate::raft::io::{Output, Turn, tell};
use crate::raft::log::durable::Write;
use crate::raft::log::position::{Index, Term};
use crate::raft::log::{Log, Payload};
use crate::raft::message::{InstallOutcome, Message};
use crate::raft::replication::pacer::{Limits, Pacing};
use crate::raft::replication::progress::Overdue;
use crate::raft::{Check, Replica};
use crate::time::Time;

/// A snapshot above this size goes in flights, because a round trip for each chunk would leave the link idle.
const LARGE_SNAPSHOT_BYTES: u64 = 4096;

/// Some bytes of a snapshot.
struct Chunk<P: Payload> {
    snapshot: Arc<Snapshot<P>>,
    offset: u64,
    length: u64,
}

impl<P: Payload> Replica<P> {
    pub(in crate::raft) fn receive_about_snapshot(
        &mut self,
        from: ServerId,
        message: Message<P>,
        turn: &mut Turn<'_, P>,
    ) {
        match message {
            Message::InstallSnapshot {
                term,
                snapshot,
                offset,
                length,
            } => {
                let chunk = Chunk {
                    snapshot,
                    offset,
                    length,
                };
                self.handle_install_snapshot(from, term, chunk, turn);
            }
            Message::InstallSnapshotReply {
                last_index,
                offset,
                outcome,
                ..
            } => self.handle_install_snapshot_reply(
                from, last_index, offset, outcome, turn.now, turn.out,
            ),
            _ => {}
        }
    }
}

/// The leader's side.
impl<P: Payload> Replica<P> {
    /// Whether a follower can only be helped with a snapshot.
    pub(in crate::raft) fn needs_snapshot(&mut self, position: usize) -> bool {
        let base = self.log.base().index;
        self.follower(position)
            .is_some_and(|progress| progress.needs_snapshot(base))
    }

    /// A follower needs an entry that the leader's log has dropped, so it gets the snapshot instead (Raft §7).
    pub(in crate::raft) fn begin_snapshot(
        &mut self,
        position: usize,
        now: Time,
        out: &mut Vec<Output<P>>,
    ) {
        let first = self.log.first_index();
        let Some(snapshot) = self.snapshots.latest.clone() else {
            return;
        };
        let (last, size) = (snapshot.last, snapshot.size);
        let Some((to, progress)) = self.standing.follower_at(position) else {
            return;
        };
        let next = progress.next_index();
        progress.send_snapshot(last.index, size);
        self.notes.step(|| Check::NeedsSnapshot {
            follower: to,
            next,
            first,
        });
        let fact = SnapshotFact::Offered {
            to,
            last,
            bytes: size,
            next,
            first,
        };
        tell(out, fact.into());
        self.snapshots.transfers.retain(|(other, _)| *other != to);
        self.snapshots.transfers.push((to, snapshot));
        self.send_chunks(position, now, out);
    }

    /// Sends the chunk that the follower lacks next, or a flight of chunks of a large snapshot.
    fn send_chunks(&mut self, position: usize, now: Time, out: &mut Vec<Output<P>>) {
        let (settings, round) = (self.settings, self.round());
        let may_pace = self.flow.pacing == Pacing::On;
        let Some((to, progress)) = self.standing.follower_at(position) else {
            return;
        };
        let Some(transfer) = progress.transfer() else {
            return;
        };
        let pacer = &mut progress.pacer;
        let left = transfer.size.saturating_sub(transfer.stored);
        let (mut length, mut count) = (settings.snapshot_chunk.min(left).max(1), 1);
        let is_large = transfer.size > LARGE_SNAPSHOT_BYTES;
        if is_large || (may_pace && pacer.is_too_large(length, now, &settings)) {
            pacer.start(&settings);
        }
        if let Some(Limits { message, flight }) = pacer.limits() {
            length = length.min(message);
            let window = if is_large {
                settings.max_inflight_messages
            } else {
                1
            };
            count = (flight.min(settings.max_inflight_bytes) / length)
                .min(left.div_ceil(length))
                .min(window as u64)
                .max(1);
        }
        let bytes = left.min(count * length);
        pacer.chunks_end = transfer.stored + bytes;
        if is_large || may_pace {
            pacer.on_flight_sent(bytes, round, now);
        }
        for chunk in 0..count {
            self.send_chunk(to, transfer.stored + chunk * length, length, out);
        }
    }

    /// Sends the chunk at `offset`, with at most `longest` bytes.
    fn send_chunk(&self, to: ServerId, offset: u64, longest: u64, out: &mut Vec<Output<P>>) {
        let term = self.hard.term;
        let sent = self
            .snapshots
            .transfers
            .iter()
            .find(|(other, _)| *other == to);
        if let Some((_, snapshot)) = sent {
            let message = Message::InstallSnapshot {
                term,
                snapshot: snapshot.clone(),
                offset,
                length: longest.min(snapshot.size.saturating_sub(offset)),
            };
            out.push(Output::Send { to, message });
        }
    }

    /// A follower of this term answers to a chunk.
    fn handle_install_snapshot_reply(
        &mut self,
        from: ServerId,
        last: Index,
        offset: u64,
        outcome: InstallOutcome,
        now: Time,
        out: &mut Vec<Output<P>>,
    ) {
        let settings = self.settings;
        let Some(position) = self.position_of(from) else {
            return;
        };
        match outcome {
            InstallOutcome::Installed { match_index } => {
                self.accepted(from, position, match_index, now, out);
            }
            InstallOutcome::Stored { bytes } => {
                let Some(progress) = self.follower(position) else {
                    return;
                };
                let sent = progress.pacer.chunks_end;
                // A late acknowledgement still measures the link, even if the leader has given up on it.
                if bytes >= sent {
                    progress.pacer.on_flight_acked(now, &settings);
                }
                let before = progress.transfer().map_or(0, |transfer| transfer.stored);
                if progress.transfer().is_some() && before < bytes {
                    progress.advanced_at = Some(now);
                }
                let is_mid_flight =
                    progress.pacer.limits().is_some() && before < bytes && bytes < sent;
                let is_due = progress.chunk_answered(last, offset, bytes) && !is_mid_flight;
                if !self
                    .notes
                    .check(is_due, || Check::NextChunk { stored: bytes })
                {
                    return;
                }
                if bytes == offset {
                    tell(out, SnapshotFact::ChunkRepeated { to: from, offset }.into());
                } else if bytes != sent {
                    let fact = SnapshotFact::Resumed {
                        to: from,
                        offset: bytes,
                        sent,
                    };
                    tell(out, fact.into());
                }
                self.send_chunks(position, now, out);
            }
            InstallOutcome::StaleTerm => {}
        }
    }

    /// With each heartbeat, the leader asks about an overdue chunk, or gives up on a silent follower for now.
    /// It asks with an empty chunk, because copies of the whole chunk would clog a link that is only slow.
    pub(in crate::raft) fn look_after_snapshot(
        &mut self,
        position: usize,
        now: Time,
        out: &mut Vec<Output<P>>,
    ) {
        let settings = self.settings;
        let Some((to, progress)) = self.standing.follower_at(position) else {
            return;
        };
        let Some(transfer) = progress.transfer() else {
            return;
        };
        // A follower that answers heartbeats is only slow to confirm, and would lose its pieces with the next snapshot.
        let answers =
            (progress.answered_at).is_some_and(|at| now.since(at) <= settings.election_timeout.0);
        let beats = settings.stall_limit().as_micros() / settings.heartbeat.as_micros().max(1);
        let extra_beats = if answers {
            u32::try_from(beats).unwrap_or(u32::MAX / 2)
        } else {
            0
        };
        match progress.overdue(progress.pacer.is_link_busy(now, &settings), extra_beats) {
            Overdue::No => {}
            Overdue::Chunk => {
                let offset = transfer.stored;
                tell(out, SnapshotFact::ChunkOverdue { to, offset }.into());
                self.send_chunk(to, offset, 0, out);
            }
            Overdue::Follower { beats } => {
                let last = transfer.last;
                tell(out, SnapshotFact::Abandoned { to, last, beats }.into());
                self.snapshots.transfers.retain(|(other, _)| *other != to);
            }
        }
    }
}

/// The follower's side.
impl<P: Payload> Replica<P> {
    /// A leader sends a chunk of its snapshot.
    fn handle_install_snapshot(
        &mut self,
        leader: ServerId,
        term: Term,
        chunk: Chunk<P>,
        turn: &mut Turn<'_, P>,
    ) {
        if self.ignores_rival(term) {
            return;
        }
        let (last_index, offset) = (chunk.snapshot.last.index, chunk.offset);
        let outcome = if self.note_stale_request(term < self.hard.term, term) {
            InstallOutcome::StaleTerm
        } else {
            self.follow(leader, turn);
            self.save_hard_state(turn.out);
            self.take_chunk(leader, chunk, turn.out)
        };
        let awaited = match outcome {
            InstallOutcome::Stored { .. } => self.storage.awaits_chunk(),
            InstallOutcome::Installed { match_index } => self.storage.awaits_entries(match_index),
            InstallOutcome::StaleTerm => self.storage.awaits_hard_state(),
        };
        let reply = Message::InstallSnapshotReply {
            term: self.hard.term,
            last_index,
            offset,
            outcome,
        };
        self.send_when_durable(awaited, leader, reply, turn.out);
    }

    fn take_chunk(
        &mut self,
        from: ServerId,
        chunk: Chunk<P>,
        out: &mut Vec<Output<P>>,
    ) -> InstallOutcome {
        let last = chunk.snapshot.last;
        // A snapshot of entries that every leader has adds nothing.
        let (commit, trusted) = (self.commit_index, self.trusted_by_snapshots());
        let check = || Check::SnapshotCommitted {
            last: last.index,
            commit,
        };
        let is_doubted = trusted < last.index && last.index <= commit;
        if !is_doubted && self.notes.check(last.index <= commit, check) {
            return InstallOutcome::Installed {
                match_index: trusted,
            };
        }
        let is_in_log = self.log.term_at(last.index) == Some(last.term);
        if self
            .notes
            .check(is_in_log, || Check::SnapshotInLog { last })
        {
            if last.index > commit {
                self.keep_log_of(from, &chunk.snapshot, out);
            }
            return InstallOutcome::Installed {
                match_index: last.index,
            };
        }
        let stored = self.stored_of(&chunk.snapshot);
        let end = chunk.offset.saturating_add(chunk.length);
        let offset = chunk.offset;
        let (is_early, is_known) = (offset > stored, end <= stored);
        self.notes
            .check(!is_early && !is_known, || Check::ChunkContinues {
                offset,
                end,
                stored,
            });
        if is_early {
            if chunk.snapshot.size > LARGE_SNAPSHOT_BYTES && chunk.length > 0 {
                self.snapshots.early_chunks.insert(last, offset, end);
                return InstallOutcome::Stored { bytes: stored };
            }
            let fact = SnapshotFact::ChunkMissing {
                from,
                offset,
                stored,
            };
            tell(out, fact.into());
            return InstallOutcome::Stored { bytes: stored };
        }
        if is_known {
            return InstallOutcome::Stored { bytes: stored };
        }
        let end = self.snapshots.early_chunks.extend_prefix(last, end);
        let size = chunk.snapshot.size;
        let check = || Check::LastChunk {
            end,
            size,
            last: last.index,
        };
        if !self.notes.check(end >= size, check) {
            self.store_chunk(from, chunk.snapshot, (stored, end), out);
            return InstallOutcome::Stored { bytes: end };
        }
        self.install(from, chunk.snapshot, end - stored, out);
        InstallOutcome::Installed {
            match_index: last.index,
        }
    }

    /// How many bytes of a snapshot are here. It is known by its last entry: all that stand for
    /// the same entries are the same.
    fn stored_of(&self, snapshot: &Snapshot<P>) -> u64 {
        match &self.snapshots.partial {
            Some(partial) if partial.snapshot.last == snapshot.last => partial.stored,
            _ => 0,
        }
    }

    /// Adds a chunk to what is there, or begins anew with another snapshot.
    fn store_chunk(
        &mut self,
        from: ServerId,
        snapshot: Arc<Snapshot<P>>,
        (before, stored): (u64, u64),
        out: &mut Vec<Output<P>>,
    ) {
        let fact = SnapshotFact::ChunkStored {
            from,
            last: snapshot.last,
            stored,
            bytes: snapshot.size,
        };
        tell(out, fact.into());
        let partial = PartialSnapshot { snapshot, stored };
        self.snapshots.partial = Some(partial.clone());
        let token = self.storage.chunk();
        let length = stored - before;
        let write = Write::Chunk { partial, length };
        out.push(Output::Persist { token, write });
    }

    /// A snapshot that ends here or earlier is not compared with the log. Under a changed rule, committed entries may
    /// differ, so only a snapshot that is older than the server's own is ignored (Figure 13).
    fn trusted_by_snapshots(&self) -> Index {
        if self.has_safe_rules() {
            self.commit_index
        } else {
            self.snapshot_index().prev()
        }
    }

    /// The log has the entry at which the snapshot ends, so the later entries stay (Figure 13). The state will get
    /// there by itself, since what a snapshot stands for is committed.
    fn keep_log_of(&mut self, from: ServerId, snapshot: &Snapshot<P>, out: &mut Vec<Output<P>>) {
        let last = snapshot.last;
        let fact = SnapshotFact::NotNeeded { from, last };
        self.commit(last.index, fact.into(), out);
    }

    /// The log does not fit the snapshot, so the snapshot replaces the log, the state and the configuration (Figure
    /// 13).
    fn install(
        &mut self,
        from: ServerId,
        mut snapshot: Arc<Snapshot<P>>,
        length: u64,
        out: &mut Vec<Output<P>>,
    ) {
        // The first members are in no entry, so the early snapshot of a server that was added later lacks them.
        if snapshot.configuration.voters().is_empty() && self.rules.snapshot_carries_configuration {
            Arc::make_mut(&mut snapshot).configuration = self.configurations.base.clone();
        }
        let last = snapshot.last;
        let had = self.log.last_position();
        let token = self
            .storage
            .install(self.trusted_by_snapshots(), last.index);
        self.log = Log::after(last);
        self.commit_index = last.index;
        self.snapshots.partial = None;
        self.snapshots.latest = Some(snapshot.clone());
        tell(out, SnapshotFact::Installed { from, last, had }.into());
        self.begin_configurations_with(&snapshot, out);
        let write = Write::Install {
            snapshot: snapshot.clone(),
            length,
        };
        out.push(Output::Persist { token, write });
        out.push(Output::Install { snapshot });
    }
}
