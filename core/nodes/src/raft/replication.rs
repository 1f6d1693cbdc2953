//! The leader's side of log replication (Raft §5.3).
//!
//! A follower whose log is not known is *probed*, one message at a time, until the place where
//! the logs agree is found; from then on entries are *replicated*: sent at once, several messages
//! ahead of their acknowledgements.

pub(super) mod commit;
pub(super) mod flow;
pub(super) mod follower;
mod late;
pub(super) mod pacer;
pub(super) mod progress;
mod round_trip;
pub(super) mod stall;

use std::sync::Arc;

use self::progress::{Ack, Nack, Progress, ProgressState};
use super::fact::RaftFact;
use super::figure_2;
use super::io::{Output, Timer, Turn, tell};
use super::log::position::{Index, LogPosition};
use super::log::{Content, Entry, Payload};
use super::message::{AppendOutcome, Message};
use super::reasons::BackUpReason;
use super::role::{Role, Standing};
use super::{Check, Replica};
use crate::ids::ServerId;
use crate::time::Time;

/// What a follower answers to an `AppendEntries`.
#[derive(Clone, Copy)]
pub(super) struct AppendReply {
    pub(super) heartbeat: bool,
    pub(super) round: u64,
    pub(super) outcome: AppendOutcome,
}

impl<P: Payload> Replica<P> {
    /// Appends an entry of the leader's own term. The disk gets it at the same time as the
    /// followers; the leader counts itself only when the disk has confirmed it (dissertation
    /// §10.2.1).
    pub(super) fn append_as_leader(
        &mut self,
        content: Content<P>,
        out: &mut Vec<Output<P>>,
    ) -> LogPosition {
        assert!(self.role() == Role::Leader, "only a leader makes entries");
        let entry = figure_2::new_entry(self.hard.term, &self.log, content);
        let position = entry.position();
        self.append(vec![Arc::new(entry)], out);
        position
    }

    /// Sends every follower what it lacks, as far as its window allows.
    pub(super) fn replicate(&mut self, now: Time, out: &mut Vec<Output<P>>) {
        self.flow.unsent = None;
        for position in 0..self.followers() {
            // The reply to a first probe may call for a backlog, before any heartbeat has been timed.
            let round = self.round();
            if let Some(progress) = self.follower(position) {
                progress.pacer.on_round(round, now);
            }
            self.replicate_to(position, now, out);
        }
    }

    /// The leader's commit index goes with every message, as Figure 2 has it: the follower takes
    /// it up only as far as the message's own entries vouch for its log, so the minimum with
    /// `matchIndex` that a heartbeat without consistency check would need is there by itself.
    pub(super) fn send_append_entries(
        &mut self,
        position: usize,
        prev_index: Index,
        entries: Vec<Arc<Entry<P>>>,
        out: &mut Vec<Output<P>>,
    ) {
        let commit = self.commit_index;
        let round = self.round();
        let vouched = Index::new(prev_index.number() + entries.len() as u64);
        let Some(prev_term) = self.log.term_at(prev_index) else {
            return;
        };
        let Some((to, progress)) = self.standing.follower_at(position) else {
            return;
        };
        progress.told(commit.min(vouched));
        let message = Message::AppendEntries {
            term: self.hard.term,
            prev_index,
            prev_term,
            entries,
            commit,
            round,
        };
        out.push(Output::Send { to, message });
    }

    /// The heartbeat timer serves leaders and candidates.
    pub(super) fn heartbeat_timer_ran_down(&mut self, turn: &mut Turn<'_, P>) {
        match self.role() {
            Role::Follower => {}
            Role::PreCandidate | Role::Candidate => self.repeat_vote_requests(turn),
            Role::Leader => {
                if !self.steps_down_without_quorum(turn) {
                    self.press_transfer(turn);
                    self.send_heartbeats(turn);
                }
            }
        }
    }

    /// Heartbeats tell the followers that their leader is alive, so that none of them stands for election (Raft §5.2).
    pub(super) fn send_heartbeats(&mut self, turn: &mut Turn<'_, P>) {
        self.notes.step(|| Check::SendHeartbeats);
        self.begin_round(turn.now);
        let has_entries = self.flow.unsent.take().is_some();
        let must_resend = self.variant_needs_entries_to_probe();
        for position in 0..self.followers() {
            if let Some((_, progress)) = self.standing.follower_at(position) {
                let mut prev = progress.heartbeat_prev();
                // A heartbeat that asks for a slow flight and just overtakes it would have it sent twice.
                if progress.pacer.is_link_busy(turn.now, &self.settings) {
                    prev = progress.round_prev();
                }
                // Figure 2 sends overdue entries again. To ask for them by a heartbeat is sound only with the check.
                let resends = must_resend && prev > progress.round_prev();
                if resends {
                    progress.probe_from(progress.match_index().next());
                }
                // Entries that have waited for this heartbeat take its place, where the follower's window has room.
                let outputs = turn.out.len();
                if has_entries || resends {
                    self.replicate_to(position, turn.now, turn.out);
                }
                if turn.out.len() == outputs {
                    self.send_heartbeat(position, prev, turn.out);
                }
                self.look_after_snapshot(position, turn.now, turn.out);
            }
        }
        self.start_heartbeat_timer(turn);
    }

    fn send_heartbeat(&mut self, position: usize, prev: Index, out: &mut Vec<Output<P>>) {
        if self.log.term_at(prev).is_some() {
            self.send_append_entries(position, prev, Vec::new(), out);
        } else {
            self.send_bare_heartbeat(position, out);
        }
    }

    /// A heartbeat to a follower of whose log the leader knows no place that it has itself: it
    /// refers to the place before the first entry, on which all logs agree. The answer says how
    /// far the follower knows its log to be committed, and so what the two have in common.
    fn send_bare_heartbeat(&mut self, position: usize, out: &mut Vec<Output<P>>) {
        let (term, commit, round) = (self.hard.term, self.commit_index, self.round());
        let LogPosition {
            term: prev_term,
            index: prev_index,
        } = LogPosition::ZERO;
        if let Some((to, _)) = self.standing.follower_at(position) {
            let message = Message::AppendEntries {
                term,
                prev_index,
                prev_term,
                entries: Vec::new(),
                commit,
                round,
            };
            out.push(Output::Send { to, message });
        }
    }

    /// The round that is on.
    pub(super) fn round(&self) -> u64 {
        match &self.standing {
            Standing::Leader { rounds, .. } => rounds.last(),
            _ => 0,
        }
    }

    pub(super) fn begin_round(&mut self, now: Time) {
        if let Standing::Leader {
            rounds, progress, ..
        } = &mut self.standing
        {
            rounds.begin(now);
            for (_, progress) in progress {
                progress.pacer.on_round(rounds.last(), now);
            }
        }
        // A leader that is its own majority gets no reply that would confirm the round.
        if self.settings.check_quorum {
            self.confirm_rounds(now);
        }
    }

    /// Tells every follower of a round that begins between two heartbeats.
    pub(super) fn send_round(&mut self, out: &mut Vec<Output<P>>) {
        for position in 0..self.followers() {
            if let Some(progress) = self.follower(position) {
                let prev = progress.round_prev();
                self.send_heartbeat(position, prev, out);
            }
        }
    }

    pub(super) fn start_heartbeat_timer(&self, turn: &mut Turn<'_, P>) {
        turn.out.push(Output::SetTimer {
            timer: Timer::Heartbeat,
            at: turn.now + self.settings.heartbeat,
        });
    }

    /// A follower of this term answers. It may be a message of an earlier term of office that it
    /// refuses: that says nothing of this one, neither of the log nor of a round.
    pub(super) fn handle_append_entries_reply(
        &mut self,
        from: ServerId,
        AppendReply {
            heartbeat,
            round,
            outcome,
        }: AppendReply,
        turn: &mut Turn<'_, P>,
    ) {
        let (now, out) = (turn.now, &mut *turn.out);
        let Some(position) = self.position_of(from) else {
            let leads = self.role() == Role::Leader;
            self.notes.exception(!leads, || Check::NotLeader);
            return;
        };
        if outcome != AppendOutcome::StaleTerm
            && let Some((_, progress)) = self.standing.follower_at(position)
        {
            progress.acknowledge(round);
            progress.pacer.on_reply(round, now, &self.settings);
            if matches!(outcome, AppendOutcome::Accepted { match_index } if match_index > progress.match_index())
            {
                progress.pacer.discard_flight_after(round);
            }
            self.confirm_rounds(now);
        }
        match outcome {
            AppendOutcome::Accepted { match_index } => {
                self.notes.check(true, || Check::Succeeded);
                let changed = self.variant_match_index(from, match_index);
                self.accepted(from, position, changed.unwrap_or(match_index), now, out);
            }
            AppendOutcome::Rejected {
                prev_index,
                hint_index: index,
                hint_term: term,
            } => {
                self.notes.check(false, || Check::Succeeded);
                let hint = LogPosition { term, index };
                let is_probe = heartbeat || self.variant_needs_entries_to_probe();
                let probe_round = is_probe.then_some(round);
                self.rejected(position, prev_index, hint, probe_round, now, out);
            }
            AppendOutcome::StaleTerm => {
                self.notes.check(false, || Check::Succeeded);
            }
        }
    }

    /// A follower has accepted entries, so its matchIndex and nextIndex move on (Figure 2, Leaders).
    pub(super) fn accepted(
        &mut self,
        from: ServerId,
        position: usize,
        through: Index,
        now: Time,
        out: &mut Vec<Output<P>>,
    ) {
        // Only with a rule switched off can a follower vouch for more than its leader has.
        let through = through.min(self.log.last_index());
        let (base, round) = (self.log.base().index, self.round());
        let Some((_, progress)) = self.standing.follower_at(position) else {
            return;
        };
        let mut committed = false;
        let had = progress.match_index();
        let ack = progress.accepted(through, base);
        if ack == Ack::News {
            progress.matched_in_round = round;
            progress.advanced_at = Some(now);
            if progress.inflight() == 0 {
                progress.pacer.on_flight_acked(now, &self.settings);
            }
        }
        if !self.snapshots.transfers.is_empty() && progress.transfer().is_none() {
            self.snapshots.transfers.retain(|(to, _)| *to != from);
        }
        let check = || Check::MatchRises {
            follower: from,
            through,
            had,
        };
        if self.notes.check(ack == Ack::News, check) {
            tell(out, RaftFact::AppendAccepted { by: from, through });
            committed = self.advance_commit_index(out);
        }
        // Entries carry the commit index too, so they go first.
        self.replicate_to(position, now, out);
        if committed {
            self.announce_commit(out);
        } else {
            self.announce_commit_to(position, out);
        }
    }

    /// A follower's consistency check has failed, so the leader tries again further back in the log (Figure 2,
    /// Leaders).
    fn rejected(
        &mut self,
        position: usize,
        prev_index: Index,
        hint: LogPosition,
        probe_round: Option<u64>,
        now: Time,
        out: &mut Vec<Output<P>>,
    ) {
        let (agree, reason) = self.place_to_retry(prev_index, hint);
        let Some((follower, progress)) = self.standing.follower_at(position) else {
            return;
        };
        if probe_round.is_none()
            && let Some(bytes) = progress.bytes_through_message_after(prev_index)
        {
            progress.pacer.on_burst_rejected(bytes, now, &self.settings);
        }
        let had = progress.match_index();
        // A rejection can be overtaken by the confirmation of the very entries that it misses.
        let is_later = probe_round > Some(progress.matched_in_round);
        let probed = (progress.state() == ProgressState::Probe).then(|| progress.next_index());
        let nack = progress.rejected(prev_index, agree, is_later);
        let next = progress.next_index();
        if Some(next) < probed {
            progress.advanced_at = Some(now);
        }
        self.notes
            .check(!matches!(nack, Nack::Stale), || Check::BackUp {
                follower,
                next,
                has_lost_entries: matches!(nack, Nack::Lost),
            });
        match nack {
            Nack::Stale => return,
            Nack::BackUp => {
                let reason = probed.map_or(BackUpReason::Gap, |_| reason);
                tell(
                    out,
                    RaftFact::BackedUp {
                        follower,
                        next,
                        reason,
                    },
                );
            }
            Nack::Lost => tell(
                out,
                RaftFact::MatchLost {
                    follower,
                    had,
                    next,
                },
            ),
        }
        self.replicate_to(position, now, out);
    }

    /// The last entry that may still match, after a follower has rejected the entry at `rejected` with this hint.
    ///
    /// Fast backtracking goes back by whole terms, because terms never fall along a log:
    ///
    /// ```text
    /// index      1 2 3 4 5 6
    /// leader     1 1 3 3 5 5
    /// follower   1 1 2 2 2 2 2
    /// ```
    ///
    /// The follower rejects entry 6, and hints that its entry 6 has term 2. None of its earlier entries has
    /// a higher term, so the leader skips its own entries of terms 3 and 5, and tries entry 2.
    fn place_to_retry(&self, rejected: Index, hint: LogPosition) -> (Index, BackUpReason) {
        if !self.settings.algorithm.fast_backtracking {
            return (
                figure_2::prev_index_after_failure(rejected),
                BackUpReason::OneEntry,
            );
        }
        let agree = self.log.last_place_to_agree(hint.index, hint.term).index;
        // The hint leaves out entries of later terms than the rejected entry's. Only an earlier leader can have made them.
        let has_term_between =
            (self.log.term_at(rejected)).is_none_or(|term| term.next() < self.hard.term);
        let reason = if agree < hint.index {
            BackUpReason::OlderTerm { hint }
        } else if has_term_between || hint.index >= rejected {
            BackUpReason::NoLaterMatch
        } else {
            BackUpReason::LogEnds
        };
        (agree, reason)
    }

    /// Tells every follower of a new commit index that it has the entries for.
    pub(super) fn announce_commit(&mut self, out: &mut Vec<Output<P>>) {
        for position in 0..self.followers() {
            self.announce_commit_to(position, out);
        }
    }

    fn announce_commit_to(&mut self, position: usize, out: &mut Vec<Output<P>>) {
        let commit = self.commit_index;
        if self.settings.announce_commit
            && let Some(progress) = self.follower(position)
            && progress.should_hear_of(commit)
        {
            let prev = progress.match_index();
            self.send_append_entries(position, prev, Vec::new(), out);
        }
    }

    /// How many followers a leader has; nobody else has any.
    fn followers(&self) -> usize {
        self.standing.followers().len()
    }

    /// Where a leader keeps its record of `follower`.
    pub(super) fn position_of(&self, follower: ServerId) -> Option<usize> {
        let mut followers = self.standing.followers().iter();
        followers.position(|(id, _)| *id == follower)
    }

    pub(super) fn follower(&mut self, position: usize) -> Option<&mut Progress> {
        self.standing
            .follower_at(position)
            .map(|(_, progress)| progress)
    }
}
