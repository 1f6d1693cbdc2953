//! Phase 2, synchronisation, the leader's side (Zab §4; `LearnerHandler`, `Leader.lead`): every
//! learner takes over the leader's history, and a quorum of them establishes the leader.

pub(super) mod choice;
pub(super) mod learner;

use std::sync::Arc;

use super::configuration::Configuration;
use super::fact::{SyncPlan, ZabFact};
use super::io::{Output, Timer, Turn};
use super::log::durable::Write;
use super::log::{Entry, Payload};
use super::message::{Message, ToLearner};
use super::phases;
use super::role::{HandlerStage, LeaderStage, Leading, SyncMode};
use super::synchronisation::choice::{Choice, LearnerHistory, choose_sync};
use super::{Check, Replica};
use crate::ids::{ServerId, Zxid};

impl<T: Payload> Replica<T> {
    /// Once the epoch is on its disk, the leader sends its history to each learner that has accepted the epoch, and counts
    /// itself as synchronised.
    pub(super) fn begin_synchronisation(&mut self, turn: &mut Turn<'_, T>) {
        let Some(leading) = self.leading_mut() else {
            return;
        };
        leading.stage = LeaderStage::Synchronising;
        let epoch = leading.epoch;
        let accepted = leading.learners.iter().filter_map(|(id, learner)| {
            matches!(learner.stage, HandlerStage::Accepted { .. }).then_some(*id)
        });
        let accepted: Vec<_> = accepted.collect();
        turn.tell(ZabFact::EpochBegun { epoch });
        turn.set_timer(Timer::Quorum, self.settings.init_time());
        self.version_first_configuration(epoch.start(), turn);
        for learner in accepted {
            self.synchronise(learner, turn);
        }
        self.count_synced(self.id, turn);
    }

    /// A configuration that was never agreed on gets a version with the first epoch, and so wins
    /// over what servers that never took part were started with (ZOOKEEPER-1783).
    fn version_first_configuration(&mut self, version: Zxid, turn: &mut Turn<'_, T>) {
        let active = &self.membership.active;
        if active.version() == Zxid::ZERO && self.membership.pending().is_none() {
            self.membership.last_seen = Arc::new(active.at_version(version));
            self.save_membership(turn);
        }
    }

    /// Sends a learner what it lacks, then NEWLEADER. From this instant on, in which nothing can
    /// come between, it also gets all that is proposed or committed (`Leader.startForwarding`).
    pub(super) fn synchronise(&mut self, to: ServerId, turn: &mut Turn<'_, T>) {
        if self.rules.cut_only_uncommitted {
            self.apply_committed(turn);
        }
        let Some(leading) = self.leading() else {
            return;
        };
        let Some(learner) = leading.learners.get(&to) else {
            return;
        };
        let HandlerStage::Accepted { last, base } = learner.stage else {
            return;
        };
        let limit = self.settings.log_sync_limit;
        let history = LearnerHistory { last, base };
        let choice = choose_sync(&self.database, self.log(), history, limit);
        turn.tell(ZabFact::SyncChosen {
            learner: to,
            plan: choice.plan,
            reason: choice.reason,
        });
        for packet in self.sync_packets(leading, &choice, learner.observes) {
            let message = Message::ToLearner(packet);
            turn.out.push(Output::Send { to, message });
        }
        self.notes.step(|| Check::Synchronise {
            learner: to,
            theirs: last,
            mine: self.database.last(),
            plan: choice.plan,
        });
        let mode = match choice.plan {
            SyncPlan::EmptyDiff | SyncPlan::Diff { .. } => SyncMode::Diff,
            SyncPlan::Trunc { .. } => SyncMode::Trunc,
            SyncPlan::Snap { .. } => SyncMode::Snap,
        };
        let retracts = self.rules.retract_lost_acks && mode != SyncMode::Diff;
        let Some(leading) = self.leading_mut() else {
            return;
        };
        if let Some(learner) = leading.learners.get_mut(&to) {
            learner.stage = HandlerStage::Syncing { mode };
            learner.awaited_since = turn.now;
        }
        if retracts {
            // It will acknowledge them again when it has them again.
            for proposal in &mut leading.outstanding {
                proposal.acks.remove(&to);
            }
        }
    }

    /// All that a learner is sent in this phase: the chosen history, what is not in that history yet, and NEWLEADER.
    fn sync_packets(
        &self,
        leading: &Leading<T>,
        choice: &Choice<T>,
        observes: bool,
    ) -> Vec<ToLearner<T>> {
        let mut packets = self.payload(choice);
        let unseen = leading.to_be_applied.iter();
        for entry in unseen.filter(|entry| entry.zxid > choice.through) {
            packets.extend(committed(entry));
        }
        if !observes {
            let unseen = leading.outstanding.iter().map(|proposal| &proposal.entry);
            // The proposals that wait for the next ping reach this learner then, too.
            let is_sent = |zxid| self.first_unsent().is_none_or(|first| zxid < first);
            let unseen = unseen.filter(|entry| entry.zxid > choice.through && is_sent(entry.zxid));
            packets.extend(unseen.map(|entry| ToLearner::Proposal {
                entry: entry.clone(),
            }));
        }
        let new_leader = ToLearner::NewLeader {
            epoch: leading.epoch,
            configuration: self.configuration_for_learner(),
        };
        let is_body = |packet: &ToLearner<T>| matches!(packet, ToLearner::SnapBody { .. });
        match packets.iter().position(is_body) {
            Some(body) if !self.rules.newleader_after_payload => packets.insert(body, new_leader),
            _ => packets.push(new_leader),
        }
        packets
    }

    /// What a learner will put in force with UPTODATE. Before it is established, a leader hands on
    /// the last configuration it has seen, which its establishment commits. After that, one that is
    /// not in force yet is a proposal like any other, and travels as such.
    fn configuration_for_learner(&self) -> Arc<Configuration> {
        if self.is_serving() {
            self.membership.active.clone()
        } else {
            self.membership.last_seen.clone()
        }
    }

    /// DIFF, TRUNC or SNAP, and then each committed transaction with its commit.
    fn payload(&self, choice: &Choice<T>) -> Vec<ToLearner<T>> {
        let mut packets = match choice.plan {
            SyncPlan::EmptyDiff | SyncPlan::Diff { .. } => vec![ToLearner::Diff {
                last: choice.through,
            }],
            SyncPlan::Trunc { to, .. } => vec![ToLearner::Trunc { to }],
            SyncPlan::Snap { zxid } => {
                let state = self.database.state().clone();
                vec![ToLearner::Snap { zxid }, ToLearner::SnapBody { state }]
            }
        };
        packets.extend(choice.entries.iter().flat_map(committed));
        packets
    }

    /// A learner acknowledges NEWLEADER: it has the leader's whole history on its disk.
    pub(super) fn learner_synced(&mut self, from: ServerId, turn: &mut Turn<'_, T>) {
        let Some(leading) = self.leading_mut() else {
            return;
        };
        let established = leading.stage == LeaderStage::Broadcasting;
        if let Some(learner) = leading.learners.get_mut(&from) {
            learner.stage = HandlerStage::Synced;
        }
        if established {
            self.release(from, turn);
        } else {
            self.count_synced(from, turn);
        }
    }

    fn count_synced(&mut self, by: ServerId, turn: &mut Turn<'_, T>) {
        let Some(leading) = self.leading_mut() else {
            return;
        };
        leading.synced.insert(by);
        let synced = leading.synced.clone();
        turn.tell(ZabFact::HistoryAcked {
            by,
            synced: synced.iter().copied().collect(),
        });
        let is_quorum = phases::is_established(&self.needed_quorums(), &synced);
        if self.notes.check(is_quorum, || Check::SyncQuorum { synced }) {
            self.establish(turn);
        }
    }

    /// A quorum has the leader's history: all of it is committed by that (Zab §4, Phase 2).
    fn establish(&mut self, turn: &mut Turn<'_, T>) {
        let through = self.database.last();
        let Some(leading) = self.leading_mut() else {
            return;
        };
        leading.stage = LeaderStage::Broadcasting;
        let (epoch, synced) = (leading.epoch, leading.synced.clone());
        let ready = leading.learners.iter();
        let ready = ready.filter(|(_, learner)| learner.stage == HandlerStage::Synced);
        let ready: Vec<_> = ready.map(|(id, _)| *id).collect();
        // Servers without a vote acknowledge the history, too.
        let voters = synced.iter().filter(|id| self.membership.is_voter(**id));
        turn.tell(ZabFact::Established {
            epoch,
            quorum: voters.copied().collect(),
            through,
        });
        self.database.set_last(epoch.start());
        self.update_election_vote();
        if let Some(configuration) = self.membership.pending().cloned() {
            let designated = self.designated_leader(&configuration, &synced, &[]);
            self.put_in_force(configuration, designated, turn);
        }
        turn.cancel_timers(&[Timer::Quorum]);
        turn.set_timer(Timer::Tick, self.settings.tick.fraction(1, 2));
        for learner in ready {
            self.release(learner, turn);
        }
    }

    /// `UPTODATE`.
    fn release(&mut self, to: ServerId, turn: &mut Turn<'_, T>) {
        let designated = self.designated.unwrap_or(self.id);
        if let Some(learner) = self.leading_mut().and_then(|l| l.learners.get_mut(&to)) {
            learner.stage = HandlerStage::UpToDate;
            learner.awaited_since = turn.now;
            let message = Message::ToLearner(ToLearner::UpToDate { designated });
            turn.out.push(Output::Send { to, message });
            self.notes.step(|| Check::Release);
        }
    }

    /// Hands the configurations to the disk.
    pub(super) fn save_membership(&mut self, turn: &mut Turn<'_, T>) {
        let write = Write::Membership(self.membership.clone());
        self.disk.write(write, turn.out);
    }
}

/// A committed transaction, as a learner is sent it to catch up.
fn committed<T: Payload>(entry: &Entry<T>) -> [ToLearner<T>; 2] {
    let zxid = entry.zxid;
    let entry = entry.clone();
    [ToLearner::Proposal { entry }, ToLearner::Commit { zxid }]
}
