//! Flow control: how many entries a leader sends to a follower, and when (dissertation §10.2.2).

use std::sync::Arc;

use super::pacer::{Limits, Pacing};
use crate::raft::io::Output;
use crate::raft::log::{Entry, Payload};
use crate::raft::{Index, Replica, figure_2};
use crate::time::Time;

/// What holds back a leader's entries, whichever follower they are for.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(in crate::raft) struct Flow {
    pub(in crate::raft) pacing: Pacing,
    /// The first of the entries that wait for the next heartbeat.
    pub(in crate::raft) unsent: Option<Index>,
}

/// The entries of one message, of which there is at least one, and their size.
struct Batch<P> {
    entries: Vec<Arc<Entry<P>>>,
    bytes: u64,
}

impl<P: Payload> Replica<P> {
    /// Sends a follower the entries from its nextIndex on, if the log has any (Figure 2, Leaders).
    pub(super) fn replicate_to(&mut self, position: usize, now: Time, out: &mut Vec<Output<P>>) {
        if self.needs_snapshot(position) {
            return self.begin_snapshot(position, now, out);
        }
        while let Some(progress) = self.follower(position) {
            if let Some(limits) = progress.pacer.limits() {
                if progress.inflight() == 0 {
                    self.send_flight(position, limits, now, out);
                }
                return;
            }
            let Some(batch) = self.next_batch(position, u64::MAX) else {
                return;
            };
            if self.flow.pacing == Pacing::On
                && batch.entries.len() > 1
                && let Some((_, progress)) = self.standing.follower_at(position)
                && progress
                    .pacer
                    .is_too_large(batch.bytes, now, &self.settings)
            {
                progress.pacer.start(&self.settings);
            } else {
                self.send_batch(position, batch, now, out);
            }
        }
    }

    /// Sends a paced follower its next flight, or stops pacing if it has caught up.
    fn send_flight(
        &mut self,
        position: usize,
        limits: Limits,
        now: Time,
        out: &mut Vec<Output<P>>,
    ) {
        let mut bytes = 0;
        while let Some(batch) = self.next_batch(position, limits.message)
            && (bytes == 0 || bytes + batch.bytes <= limits.flight)
        {
            bytes += batch.bytes;
            self.send_batch(position, batch, now, out);
        }
        let round = self.round();
        match self.follower(position) {
            Some(progress) if bytes == 0 => progress.pacer.stop(),
            Some(progress) => progress.pacer.on_flight_sent(bytes, round, now),
            None => {}
        }
    }

    /// The next entries that a follower lacks, if its window has room. One entry may exceed `max_bytes`.
    fn next_batch(&self, position: usize, max_bytes: u64) -> Option<Batch<P>> {
        let settings = &self.settings;
        let last_index = (self.flow.unsent).map_or(self.log.last_index(), Index::prev);
        let (_, progress) = self.standing.followers().get(position)?;
        let first = progress.next_index();
        let sendable = figure_2::entries_to_send(last_index, first)? as usize;
        if !progress.may_send(settings.max_inflight_messages, settings.max_inflight_bytes) {
            return None;
        }
        let max_bytes = max_bytes.min(settings.max_bytes_per_message as u64) as usize;
        let max_entries = settings.max_entries_per_message.min(sendable);
        let entries = self.log.batch(first, max_entries, max_bytes);
        let bytes = entries.iter().map(|entry| entry.size() as u64).sum();
        (!entries.is_empty()).then_some(Batch { entries, bytes })
    }

    #[inline]
    fn send_batch(
        &mut self,
        position: usize,
        batch: Batch<P>,
        now: Time,
        out: &mut Vec<Output<P>>,
    ) {
        let Batch { entries, bytes } = batch;
        let (prev, through) = (entries[0].index.prev(), entries[entries.len() - 1].index);
        self.send_append_entries(position, prev, entries, out);
        if let Some(progress) = self.follower(position) {
            if progress.inflight() == 0 {
                progress.pacer.burst_start = now;
            }
            progress.sent(through, bytes);
        }
    }
}
