//! Chunks that reach a follower before an earlier chunk of the same snapshot.
//!
//! In Figure 13, a chunk goes straight to its place in the file. Here an early chunk waits in memory, so the disk
//! always holds a prefix of the snapshot.

use crate::raft::log::position::LogPosition;

/// The snapshot's last entry, the start and the end of each early chunk, in ascending order.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(in crate::raft) struct EarlyChunks(Vec<(LogPosition, u64, u64)>);

impl EarlyChunks {
    /// Keeps the bytes from `start` to `end` of the snapshot through `last`.
    pub(super) fn insert(&mut self, last: LogPosition, start: u64, end: u64) {
        let chunk = (last, start, end);
        if let Err(place) = self.0.binary_search(&chunk) {
            self.0.insert(place, chunk);
        }
    }

    /// Extends a prefix of `length` bytes by the chunks that adjoin it, and returns its new length.
    /// Chunks of other snapshots are dropped.
    pub(super) fn extend_prefix(&mut self, last: LogPosition, mut length: u64) -> u64 {
        self.0.retain(|&(snapshot, start, end)| {
            if snapshot == last && start <= length {
                length = length.max(end);
            }
            snapshot == last && end > length
        });
        length
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_grows_up_to_the_next_gap_and_never_by_chunks_of_another_snapshot() {
        let last = LogPosition::ZERO;
        let other = LogPosition {
            index: last.index.next(),
            ..last
        };
        let mut early = EarlyChunks::default();
        for (snapshot, start) in [(last, 40), (last, 20), (other, 30), (last, 10)] {
            early.insert(snapshot, start, start + 10);
        }
        assert_eq!(early.extend_prefix(last, 10), 30);
        assert_eq!(early.extend_prefix(last, 45), 50);
        assert_eq!(early, EarlyChunks::default());
    }
}
