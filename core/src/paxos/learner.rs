//! The learner: it executes chosen values in order, fetches those that it lacks, and takes snapshots.

use std::sync::Arc;

use super::io::Turn;
use super::log::after;
use super::proposer::Office;
use super::{
    Fact, Header, Message, Output, Payload, Replica, Report, Slot, Slots, Snapshot, Value, Write,
    slots,
};
use crate::ids::ServerId;
use crate::raft::CompactError;
use crate::random::Bits;
use crate::time::Time;

/// The most chosen values in one `Learn`.
const CATCH_UP_BATCH: u64 = 64;

impl<P: Payload> Replica<P> {
    pub(super) fn handle_chosen(&mut self, header: Header, turn: &mut Turn<'_, P>) {
        if self.follows(header, turn) {
            self.execute_announced(turn);
        }
    }

    /// Whether it knows that its log holds the chosen value of a slot.
    pub fn is_chosen(&self, slot: Slot) -> bool {
        let Some(place) = slot.number().checked_sub(self.state.executed.number() + 1) else {
            return true;
        };
        if let Some(proposer) = &self.proposer {
            return proposer
                .open
                .get(place as usize)
                .is_some_and(|it| it.is_chosen);
        }
        self.announced.is_some_and(|(ballot, chosen)| {
            let vouches = |accepted| accepted == ballot || !self.rules.chosen_only_own_ballot;
            slot <= chosen && self.log.get(slot).is_some_and(|it| vouches(it.ballot))
        })
    }

    /// Executes what the master has called chosen, up to the first hole.
    pub(super) fn execute_announced(&mut self, turn: &mut Turn<'_, P>) {
        let first = self.state.executed.next();
        let mut open = slots(first, self.log.last());
        let last = if self.rules.execute_in_order {
            open.take_while(|slot| self.is_chosen(*slot)).last()
        } else {
            open.rfind(|slot| self.is_chosen(*slot))
        };
        if let Some(last) = last {
            turn.tell(Fact::Executes {
                slots: Slots { first, last },
            });
            self.execute_through(last, turn);
        }
    }

    pub(super) fn execute_through(&mut self, last: Slot, turn: &mut Turn<'_, P>) {
        for slot in slots(self.state.executed.next(), last) {
            let value = self.log.get(slot).map_or(&Value::Noop, |it| &*it.value);
            let (voted, before) = (self.votes(), self.state.epoch);
            let members_change = self.state.execute(value, self.settings.alpha);
            let from = after(slot, self.settings.alpha);
            let mut peers_change = members_change;
            if let Some(proposer) = &mut self.proposer {
                proposer.open.pop_front();
                proposer.reported.remove(&slot);
            }
            match value {
                Value::Command { epoch, command } if *epoch == before => {
                    let command = command.clone();
                    turn.out.push(Output::Execute { slot, command });
                }
                &Value::Command { epoch, .. } => turn.tell(Fact::Skipped { slot, epoch }),
                &Value::Epoch { ballot } => {
                    let (epoch, master) = (self.state.epoch, ballot.by);
                    turn.out.push(Output::Epoch {
                        slot,
                        epoch,
                        master,
                    });
                    match &mut self.proposer {
                        Some(proposer) if proposer.office == Office::Announcing(ballot) => {
                            proposer.office = Office::Reigning;
                            turn.tell(Fact::Reigns { epoch, slot });
                        }
                        // New members may report what an earlier master left behind.
                        _ => self.end_reign(),
                    }
                }
                Value::Members(members) => {
                    peers_change = true;
                    if self.proposer.is_some() {
                        let members = members.clone();
                        turn.tell(Fact::MembersChosen {
                            slot,
                            from,
                            members,
                        });
                    }
                }
                Value::Noop | Value::Rejoin { .. } => {}
            }
            if members_change {
                self.retired = false;
                if self.is_removed() {
                    self.end_reign();
                }
                let (from, members) = (slot.next(), self.state.members.clone());
                turn.tell(Fact::MembersChange { from, members });
            }
            if peers_change && self.is_master() {
                // Servers that leave hear of it once. Servers that come are asked for their promise.
                self.send_heartbeats(turn);
                self.update_peers();
                self.ask_for_promises(turn);
            } else if peers_change {
                self.update_peers();
            }
            if !voted && self.votes() {
                // After a restart it must still know that it votes.
                let (entries, chosen) = (Vec::new(), slot);
                self.persist(Write::Learn { entries, chosen }, turn);
                turn.tell(Fact::Rejoined { slot });
            }
        }
    }

    /// Executes again what the disk knows to be chosen. The story has told all of it before.
    pub(super) fn replay(&mut self, chosen: Slot, turn: &mut Turn<'_, P>) {
        let (now, random, out) = (turn.now, turn.random, &mut Vec::new());
        let stored = slots(self.state.executed.next(), chosen);
        if let Some(last) = stored
            .take_while(|slot| self.log.get(*slot).is_some())
            .last()
        {
            self.execute_through(last, &mut Turn { now, random, out });
        }
        self.written = self.stored;
        out.retain(|it| matches!(it, Output::Execute { .. } | Output::Epoch { .. }));
        turn.out.append(out);
    }

    pub(super) fn catch_up(&self, header: Header, turn: &mut Turn<'_, P>) {
        let (first, last) = (self.state.executed.next(), header.chosen);
        if first <= last {
            let (master, slots) = (header.ballot.by, Slots { first, last });
            turn.tell(Fact::Behind { master, slots });
            turn.send(master, Message::CatchUp { first });
        }
    }

    pub(super) fn handle_catch_up(&self, from: ServerId, first: Slot, turn: &mut Turn<'_, P>) {
        if self.is_master() && first <= self.state.executed {
            let last = after(first.max(self.log.base()), CATCH_UP_BATCH - 1);
            let report = self.report(first, last.min(self.state.executed));
            let header = self.header(turn.now);
            turn.send(from, Message::Learn { header, report });
        }
    }

    pub(super) fn handle_learn(
        &mut self,
        header: Header,
        mut report: Report<P>,
        turn: &mut Turn<'_, P>,
    ) {
        if !self.follows(header, turn) {
            return;
        }
        let before = self.state.executed;
        self.learn(header.ballot.by, &mut report, turn);
        self.execute_announced(turn);
        if self.state.executed > before {
            self.catch_up(header, turn);
        }
    }

    /// Takes the chosen values out of a report, and executes them.
    pub(super) fn learn(&mut self, from: ServerId, report: &mut Report<P>, turn: &mut Turn<'_, P>) {
        let snapshot = report.snapshot.take();
        if let Some(snapshot) = snapshot.filter(|it| it.last() > self.state.executed) {
            self.install(from, snapshot, turn);
        }
        let (first, chosen) = (self.state.executed.next(), report.chosen);
        let entries = report.entries.extract_if(.., |(slot, _)| *slot <= chosen);
        let entries: Vec<_> = entries.filter(|(slot, _)| *slot >= first).collect();
        let (Some((lowest, _)), Some(&(last, _))) = (entries.first(), entries.last()) else {
            return;
        };
        if *lowest > first {
            return;
        }
        for (slot, entry) in &entries {
            self.log.put(*slot, entry.clone());
        }
        self.persist(
            Write::Learn {
                entries,
                chosen: last,
            },
            turn,
        );
        turn.tell(Fact::Learned {
            from,
            slots: Slots { first, last },
        });
        self.execute_through(last, turn);
    }

    fn install(&mut self, from: ServerId, mut snapshot: Arc<Snapshot<P>>, turn: &mut Turn<'_, P>) {
        if snapshot.state.members.voters().is_empty() {
            // The sender was added and never knew the founders, who still decide.
            Arc::make_mut(&mut snapshot).state.members = self.state.members.clone();
        }
        let (through, voted) = (snapshot.last(), self.votes());
        if self.is_master() {
            // The snapshot may hide the value that begins its epoch, so it starts over.
            self.step_down(super::StepDown::Behind(from), turn);
        }
        if let Some(proposer) = &mut self.proposer {
            proposer.reported.retain(|slot, _| *slot > through);
        }
        self.log.drop_through(through);
        self.restore(snapshot.clone(), turn);
        self.update_peers();
        self.persist(Write::Snapshot { snapshot, through }, turn);
        turn.tell(Fact::Installed { from, through });
        if !voted && self.votes() {
            turn.tell(Fact::Rejoined { slot: through });
        }
    }

    pub(super) fn restore(&mut self, snapshot: Arc<Snapshot<P>>, turn: &mut Turn<'_, P>) {
        self.state = snapshot.state.clone();
        self.snapshot = Some(snapshot.clone());
        turn.out.push(Output::Install { snapshot });
    }

    /// The last slot of its snapshot, or zero.
    pub fn snapshot_slot(&self) -> Slot {
        self.snapshot.as_ref().map_or(Slot::ZERO, |it| it.last())
    }

    /// Whether the settings call for a snapshot now.
    pub fn wants_snapshot(&self) -> bool {
        let every = self.settings.snapshot_every;
        every > 0 && self.state.executed >= after(self.snapshot_slot(), every)
    }

    /// Whether [`Self::compact`] would have an effect.
    pub fn may_compact(&self) -> Result<(), CompactError> {
        match self.snapshot_slot() {
            snapshot if snapshot < self.state.executed => Ok(()),
            Slot::ZERO => Err(CompactError::NothingApplied),
            snapshot => Err(CompactError::NothingNew { snapshot }),
        }
    }

    /// Takes `image`, the state after all outputs so far, as its snapshot, and cuts the log behind it.
    pub fn compact(&mut self, image: P::Image, out: &mut Vec<Output<P>>) {
        if self.may_compact().is_err() {
            return;
        }
        let (now, random) = (Time::ZERO, Bits(0));
        let turn = &mut Turn { now, random, out };
        let (state, last) = (self.state.clone(), self.state.executed);
        let through = Slot::new(last.number().saturating_sub(self.settings.snapshot_keep));
        let snapshot = Arc::new(Snapshot { state, image });
        self.log.drop_through(through);
        self.snapshot = Some(snapshot.clone());
        self.persist(Write::Snapshot { snapshot, through }, turn);
        turn.tell(Fact::TookSnapshot { through: last });
    }
}
