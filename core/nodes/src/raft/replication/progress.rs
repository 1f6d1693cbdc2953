//! What a leader knows of one follower's log, and how boldly it sends.

use std::collections::VecDeque;

use serde::Serialize;

use super::pacer::{HEADER_BYTES, Pacer};
use crate::raft::figure_2;
use crate::raft::log::position::Index;
use crate::time::Time;

/// A leader's knowledge of one follower: `nextIndex` and `matchIndex` of Figure 2, and the
/// messages in flight.
///
/// Always `match_index` < `next_index` (etcd/raft #149). While probing, either nothing is known to
/// match, or all up to the entry before the next. While a snapshot is sent, entries wait.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Progress {
    /// The follower stores what the leader has, up to here.
    match_index: Index,
    /// The next entry to send.
    next_index: Index,
    mode: Mode,
    /// The highest commit index that a message sent to the follower lets it take up.
    told_commit: Index,
    /// The latest round that the follower has answered to.
    acknowledged: u64,
    /// The leader's round when `match_index` last rose. A heartbeat of that round or an earlier one knows nothing of it.
    pub(super) matched_in_round: u64,
    /// When the follower last answered anything in this term.
    pub(in crate::raft) answered_at: Option<Time>,
    /// When an answer last brought the follower closer to the leader's log: by an entry, a chunk or a step back.
    pub(in crate::raft) advanced_at: Option<Time>,
    /// Whether the follower has got a snapshot, and may still lack entries that the leader would otherwise drop.
    follows_snapshot: bool,
    pub(in crate::raft) pacer: Pacer,
}

/// How a leader sends to a follower.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ProgressState {
    /// Looking for the place where the logs agree: one message at a time.
    Probe,
    /// The logs agree: entries are sent ahead of their acknowledgements.
    Replicate,
    /// The next entry is no longer in the leader's log: a snapshot is sent, chunk by chunk.
    Snapshot,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[repr(u8)] // A step reads the variant often, and a plain tag is the quickest to read.
enum Mode {
    Probe {
        /// A message with entries is on its way.
        waiting: bool,
    },
    Replicate {
        inflight: Inflight,
        /// The first of `inflight` when the last heartbeat was sent.
        oldest_at_heartbeat: Option<Index>,
    },
    Snapshot(Transfer),
}

/// The messages with entries on their way to one follower, oldest first.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Inflight {
    /// The last entry of each, and the bytes of its entries.
    messages: VecDeque<(Index, u64)>,
    /// The bytes of all together: to add them up before each message would take longer than to
    /// send it.
    bytes: u64,
}

impl Inflight {
    fn push(&mut self, through: Index, bytes: u64) {
        self.messages.push_back((through, bytes));
        self.bytes += bytes;
    }

    /// The last entry of the oldest message.
    fn oldest(&self) -> Option<Index> {
        self.messages.front().map(|(last, _)| *last)
    }

    /// Every message has arrived whose entries end at `through` or before.
    fn arrived(&mut self, through: Index) {
        while let Some((_, bytes)) = self.messages.pop_front_if(|(last, _)| *last <= through) {
            self.bytes -= bytes;
        }
    }
}

/// How far a snapshot has come. The chunks on their way begin at byte `stored`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
pub struct Transfer {
    /// The last entry that the snapshot stands for.
    pub last: Index,
    /// Its size.
    pub size: u64,
    /// Bytes that the follower is known to have on disk.
    pub stored: u64,
    /// Heartbeats since the follower last answered to a chunk.
    pub unanswered: u32,
}

/// After how many heartbeats a chunk is overdue. The first heartbeat may come just after the chunk has left.
const OVERDUE: u32 = 2;

/// How many heartbeats a leader goes on sending a snapshot to a follower that does not answer.
/// After that it waits until it hears of the follower, and sends the snapshot it has then.
const PATIENCE: u32 = 10;

/// What a heartbeat means for a transfer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::raft) enum Overdue {
    /// Nothing is.
    No,
    /// The chunk, or its answer, may be lost.
    Chunk,
    /// The follower has been silent for so many heartbeats.
    Follower { beats: u32 },
}

/// What an acknowledgement told the leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::raft) enum Ack {
    /// The follower stores more than was known.
    News,
    /// Nothing new.
    Known,
}

/// What a rejection told the leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::raft) enum Nack {
    /// It answers a message that later ones have overtaken.
    Stale,
    /// Send from an earlier entry.
    BackUp,
    /// The follower no longer has what it had acknowledged.
    Lost,
}

impl Progress {
    /// Of a follower about whom a new leader knows nothing: it tries its own last entry first
    /// (Raft §5.3).
    pub(in crate::raft) const fn unknown(last_index: Index) -> Self {
        Self {
            match_index: Index::ZERO,
            next_index: last_index.next(),
            mode: Mode::Probe { waiting: false },
            told_commit: Index::ZERO,
            acknowledged: 0,
            matched_in_round: 0,
            answered_at: None,
            advanced_at: None,
            follows_snapshot: false,
            pacer: Pacer::new(),
        }
    }

    /// The latest round that the follower has answered to.
    pub(crate) const fn acknowledged(&self) -> u64 {
        self.acknowledged
    }

    /// When the follower last answered anything in this term.
    pub(crate) const fn answered_at(&self) -> Option<Time> {
        self.answered_at
    }

    /// The follower has answered to `round`.
    pub(in crate::raft) fn acknowledge(&mut self, round: u64) {
        self.acknowledged = self.acknowledged.max(round);
    }

    /// `matchIndex`: the follower stores what the leader has, up to here.
    pub const fn match_index(&self) -> Index {
        self.match_index
    }

    /// `nextIndex`: the next entry to send.
    pub const fn next_index(&self) -> Index {
        self.next_index
    }

    /// How the leader sends.
    pub const fn state(&self) -> ProgressState {
        match self.mode {
            Mode::Probe { .. } => ProgressState::Probe,
            Mode::Replicate { .. } => ProgressState::Replicate,
            Mode::Snapshot(_) => ProgressState::Snapshot,
        }
    }

    /// Whether the leader, whose log begins after `base`, sends the entries right after those that match. One message that overtakes another makes the
    /// leader probe for a moment, which says nothing about the follower.
    pub(in crate::raft) fn follows_log(&self, base: Index) -> bool {
        match self.mode {
            Mode::Probe { .. } => {
                self.match_index > base && self.next_index == self.match_index.next()
            }
            Mode::Replicate { .. } => true,
            Mode::Snapshot(_) => false,
        }
    }

    /// How far the snapshot has come that is being sent.
    pub const fn transfer(&self) -> Option<Transfer> {
        match self.mode {
            Mode::Snapshot(transfer) => Some(transfer),
            _ => None,
        }
    }

    /// Messages with entries on their way.
    pub fn inflight(&self) -> usize {
        match &self.mode {
            Mode::Probe { waiting } => usize::from(*waiting),
            Mode::Replicate { inflight, .. } => inflight.messages.len(),
            Mode::Snapshot(_) => 1,
        }
    }

    /// The bytes on their way, with headers, up to the end of the message that follows entry `prev`.
    pub(super) fn bytes_through_message_after(&self, prev: Index) -> Option<u64> {
        let Mode::Replicate { inflight, .. } = &self.mode else {
            return None;
        };
        let before = inflight
            .messages
            .iter()
            .position(|(last, _)| *last == prev)?;
        let messages = inflight.messages.iter().take(before + 2);
        Some(messages.map(|(_, bytes)| bytes + HEADER_BYTES).sum())
    }

    /// Whether another message with entries may go.
    #[inline]
    pub(in crate::raft) fn may_send(&self, max_inflight: usize, max_bytes: u64) -> bool {
        match &self.mode {
            Mode::Probe { waiting } => !waiting,
            Mode::Replicate { inflight, .. } => {
                inflight.messages.len() < max_inflight && inflight.bytes < max_bytes
            }
            Mode::Snapshot(_) => false,
        }
    }

    /// Entries up to `through`, of so many bytes, are on their way. While replicating, the next message continues
    /// from there without waiting; a probe stays where it is.
    #[inline]
    pub(in crate::raft) fn sent(&mut self, through: Index, bytes: u64) {
        match &mut self.mode {
            Mode::Probe { waiting } => *waiting = true,
            Mode::Replicate { inflight, .. } => {
                inflight.push(through, bytes);
                self.next_index = through.next();
            }
            Mode::Snapshot(_) => {}
        }
    }

    /// The entry that the next heartbeat refers to.
    ///
    /// While probing it is the one before the next: the heartbeat is a probe too, and makes up
    /// for one that was lost. While replicating it is one that the follower is known to have,
    /// since the heartbeat may overtake entries in flight and must not be taken for a conflict.
    /// Only if the oldest message in flight was already so a heartbeat ago does it refer to the
    /// last entry sent, so that the answer tells whether entries or acknowledgements were lost;
    /// otherwise a window full of lost messages would stay full for ever (etcd #14633).
    pub(in crate::raft) fn heartbeat_prev(&mut self) -> Index {
        match &mut self.mode {
            Mode::Probe { .. } => self.next_index.prev(),
            Mode::Replicate {
                inflight,
                oldest_at_heartbeat,
            } => {
                let oldest = inflight.oldest();
                let stalled = oldest.is_some() && oldest == *oldest_at_heartbeat;
                *oldest_at_heartbeat = oldest;
                if stalled {
                    self.next_index.prev()
                } else {
                    self.match_index
                }
            }
            Mode::Snapshot(_) => self.match_index,
        }
    }

    /// The entry that a heartbeat between two beats refers to: it asks after nothing that may
    /// still be in flight.
    pub(in crate::raft) const fn round_prev(&self) -> Index {
        match self.mode {
            Mode::Probe { .. } => self.next_index.prev(),
            Mode::Replicate { .. } | Mode::Snapshot(_) => self.match_index,
        }
    }

    /// Whether the next entry to send has left a log that begins after `base`, so that a snapshot
    /// must be sent; not while a probe waits for an answer, perhaps for ever.
    pub(in crate::raft) const fn needs_snapshot(&self, base: Index) -> bool {
        let may = match self.mode {
            Mode::Probe { waiting } => !waiting,
            Mode::Replicate { .. } => true,
            Mode::Snapshot(_) => false,
        };
        may && self.next_index.number() <= base.number()
    }

    /// A snapshot is sent from now on.
    pub(in crate::raft) fn send_snapshot(&mut self, last: Index, size: u64) {
        self.mode = Mode::Snapshot(Transfer {
            last,
            size,
            stored: 0,
            unanswered: 0,
        });
        self.follows_snapshot = true;
    }

    /// After which entry the leader must keep its log, if it would keep the entries after `kept` anyway. A follower needs
    /// those after its snapshot, or it would get one snapshot after another. Before `cheapest`, a snapshot costs less.
    pub(in crate::raft) fn keeps_after(&mut self, kept: Index, cheapest: Index) -> Index {
        if let Some(transfer) = self.transfer() {
            return kept.min(transfer.last);
        }
        self.follows_snapshot &= (cheapest..kept).contains(&self.match_index);
        if self.follows_snapshot {
            self.match_index
        } else {
            kept
        }
    }

    /// The follower answers to the chunk at `offset` of the snapshot through `last`: it has so
    /// many bytes of it. Whether the answer is the one that was waited for; to answer each double
    /// would double every chunk that follows.
    pub(in crate::raft) fn chunk_answered(&mut self, last: Index, offset: u64, bytes: u64) -> bool {
        let Mode::Snapshot(transfer) = &mut self.mode else {
            return false;
        };
        // Several questions about one lost chunk can be answered in a row. Only the first answer counts.
        let was_asked = transfer.unanswered >= OVERDUE;
        let is_news = if self.pacer.limits().is_some() {
            // Replies to the chunks of one flight can overtake each other.
            bytes > transfer.stored || offset == transfer.stored && was_asked
        } else {
            offset == transfer.stored && (bytes != offset || was_asked)
        };
        if transfer.last != last || !is_news {
            return false;
        }
        transfer.stored = bytes;
        transfer.unanswered = 0;
        true
    }

    /// A heartbeat goes out: whether what was sent of a snapshot is overdue. A follower that is
    /// silent for too long is probed, and not before something is heard of it.
    pub(in crate::raft) fn overdue(&mut self, is_link_busy: bool, extra_beats: u32) -> Overdue {
        let Mode::Snapshot(transfer) = &mut self.mode else {
            return Overdue::No;
        };
        // A question would wait behind the chunks and take bandwidth from the next ones.
        if is_link_busy {
            transfer.unanswered = 0;
        }
        transfer.unanswered += 1;
        let beats = transfer.unanswered;
        match beats {
            ..OVERDUE => Overdue::No,
            _ if beats < PATIENCE + extra_beats => Overdue::Chunk,
            _ => {
                self.next_index = self.match_index.next();
                self.mode = Mode::Probe { waiting: true };
                Overdue::Follower { beats }
            }
        }
    }

    /// The follower stores what the leader has, up to `through`. The leader's log begins after
    /// `base`.
    #[inline]
    pub(in crate::raft) fn accepted(&mut self, through: Index, base: Index) -> Ack {
        let raised = figure_2::match_index_after_success(self.match_index, through);
        let ack = raised.map_or(Ack::Known, |_| Ack::News);
        self.match_index = raised.unwrap_or(self.match_index);
        match &mut self.mode {
            Mode::Probe { waiting } => {
                // An answer to an older message says nothing of the place being probed.
                if through >= self.match_index {
                    self.replicate();
                } else if self.next_index <= base {
                    *waiting = false;
                }
            }
            // Whatever lets entries continue will do, be it less than the snapshot that was sent
            // (etcd/raft #110, #10308); and the end of a snapshot that the log has outrun since.
            Mode::Snapshot(transfer) => {
                if self.match_index >= base || self.match_index >= transfer.last {
                    self.replicate();
                }
            }
            Mode::Replicate { inflight, .. } => {
                inflight.arrived(through);
                self.next_index = self.next_index.max(self.match_index.next());
            }
        }
        ack
    }

    fn replicate(&mut self) {
        self.next_index = self.match_index.next();
        self.mode = Mode::Replicate {
            inflight: Inflight::default(),
            oldest_at_heartbeat: None,
        };
    }

    /// The follower has no entry at `prev` like the leader's; the logs may agree at `hint`.
    /// `is_later_heartbeat` says that the refused message is a heartbeat from after the last rise of `match_index`.
    pub(in crate::raft) fn rejected(
        &mut self,
        prev: Index,
        hint: Index,
        is_later_heartbeat: bool,
    ) -> Nack {
        if prev <= self.match_index {
            // A later heartbeat refers to what is known to match, so a refusal can only mean that the
            // follower's disk lost what was acknowledged. To know less is always safe.
            if !is_later_heartbeat {
                return Nack::Stale;
            }
            self.match_index = Index::ZERO;
            self.told_commit = Index::ZERO;
            self.probe_from(prev.min(hint.next()));
            return Nack::Lost;
        }
        match self.mode {
            Mode::Snapshot(_) => Nack::Stale,
            Mode::Probe { .. } if prev != self.next_index.prev() => Nack::Stale,
            Mode::Probe { .. } => {
                self.probe_from(prev.min(hint.next()));
                Nack::BackUp
            }
            // Something in flight was lost: what is known to match is where to go on.
            Mode::Replicate { .. } => {
                self.probe_from(self.match_index.next());
                Nack::BackUp
            }
        }
    }

    pub(super) fn probe_from(&mut self, next: Index) {
        self.next_index = next.max(Index::new(1));
        self.mode = Mode::Probe { waiting: false };
    }

    pub(in crate::raft) const fn told_commit(&self) -> Index {
        self.told_commit
    }

    /// A message lets the follower take up a commit index of `commit`.
    pub(in crate::raft) fn told(&mut self, commit: Index) {
        self.told_commit = self.told_commit.max(commit);
    }

    /// Whether the follower could take up more of `commit` than it was told of.
    pub(in crate::raft) fn should_hear_of(&self, commit: Index) -> bool {
        self.state() == ProgressState::Replicate && commit.min(self.match_index) > self.told_commit
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn index(number: u64) -> Index {
        Index::new(number)
    }

    /// A follower that is known to store `through`.
    fn replicating(through: u64) -> Progress {
        let mut progress = Progress::unknown(index(through));
        assert_eq!(progress.accepted(index(through), Index::ZERO), Ack::News);
        assert_eq!(progress.state(), ProgressState::Replicate);
        progress
    }

    #[test]
    fn a_probe_sends_one_message_and_waits_for_its_answer() {
        let mut progress = Progress::unknown(index(4));
        assert!(progress.may_send(16, u64::MAX));
        progress.sent(index(7), 8);
        assert!(!progress.may_send(16, u64::MAX));
        assert_eq!(progress.next_index(), index(5));
        progress.accepted(index(7), Index::ZERO);
        assert!(progress.may_send(16, u64::MAX));
        assert_eq!(progress.next_index(), index(8));
    }

    #[test]
    fn replication_runs_ahead_of_acknowledgements_up_to_the_window() {
        let mut progress = replicating(4);
        for through in [5, 6, 9] {
            assert!(progress.may_send(3, u64::MAX));
            progress.sent(index(through), 8);
        }
        assert!(!progress.may_send(3, u64::MAX));
        assert_eq!(progress.next_index(), index(10));
        progress.accepted(index(6), Index::ZERO);
        assert_eq!(progress.inflight(), 1);
        assert!(progress.may_send(3, u64::MAX));
    }

    #[test]
    fn gotcha_17_next_is_always_past_match() {
        let mut progress = Progress::unknown(index(9));
        progress.rejected(index(9), index(2), false);
        assert_eq!(progress.next_index(), index(3));
        progress.accepted(index(9), Index::ZERO);
        assert_eq!(progress.next_index(), index(10));
        // Late answers of earlier times must neither lower match nor next.
        progress.accepted(index(2), Index::ZERO);
        assert_eq!(progress.rejected(index(9), index(2), false), Nack::Stale);
        assert_eq!(
            (progress.match_index(), progress.next_index()),
            (index(9), index(10))
        );
        progress.sent(index(12), 8);
        assert_eq!(progress.rejected(index(12), index(1), false), Nack::BackUp);
        assert_eq!(
            (progress.match_index(), progress.next_index()),
            (index(9), index(10))
        );
    }

    #[test]
    fn a_probe_ignores_answers_to_other_probes() {
        let mut progress = replicating(4);
        progress.sent(index(6), 8);
        progress.rejected(index(6), index(4), false);
        progress.sent(index(6), 8);
        progress.accepted(index(2), Index::ZERO);
        assert_eq!(progress.state(), ProgressState::Probe);
        assert!(!progress.may_send(16, u64::MAX));
        progress.accepted(index(6), Index::ZERO);
        assert_eq!(progress.state(), ProgressState::Replicate);

        let mut progress = Progress::unknown(index(9));
        progress.rejected(index(9), index(5), false);
        assert_eq!(progress.next_index(), index(6));
        assert_eq!(progress.rejected(index(9), index(1), false), Nack::Stale);
        assert_eq!(progress.next_index(), index(6));
    }

    #[test]
    fn gotcha_11_a_heartbeat_never_refers_to_entries_that_may_still_be_in_flight() {
        let mut progress = replicating(4);
        progress.sent(index(5), 8);
        assert_eq!(progress.heartbeat_prev(), index(4));
        progress.accepted(index(5), Index::ZERO);
        progress.sent(index(6), 8);
        assert_eq!(progress.heartbeat_prev(), index(5));
    }

    #[test]
    fn a_heartbeat_asks_for_the_last_entry_sent_when_nothing_came_back_for_a_whole_interval() {
        let mut progress = replicating(4);
        progress.sent(index(5), 8);
        progress.sent(index(6), 8);
        progress.heartbeat_prev();
        assert_eq!(progress.heartbeat_prev(), index(6));
    }

    #[test]
    fn a_refused_heartbeat_below_match_makes_the_leader_forget_what_it_knew() {
        let mut progress = replicating(9);
        assert_eq!(progress.rejected(index(9), index(0), true), Nack::Lost);
        assert_eq!(progress.match_index(), index(0));
        assert_eq!(progress.next_index(), index(1));
        assert_eq!(progress.state(), ProgressState::Probe);
    }
}
