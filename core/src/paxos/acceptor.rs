//! The acceptor: promises, acceptances, and the lease that it grants the master.

use std::sync::Arc;

use super::io::Turn;
use super::log::after;
use super::{
    Ballot, Entry, Fact, Header, Message, Payload, Refusal, Replica, Report, Slot, Slots, StepDown,
    Value, Write,
};

impl<P: Payload> Replica<P> {
    /// Phase 1b. A repeated `Prepare` is answered again, because the first answer may have been lost.
    pub(super) fn handle_prepare(&mut self, ballot: Ballot, first: Slot, turn: &mut Turn<'_, P>) {
        if !self.votes() {
            let reason = Refusal::LostDisk;
            return turn.tell(Fact::Refused { ballot, reason });
        }
        if self.refuses(ballot, turn) {
            return;
        }
        let is_deaf = self.seems_deaf(ballot, turn.now);
        if is_deaf && self.promised.by != ballot.by && self.may_campaign() {
            // A promise would only overtake the ballot of a candidate that can win.
            return;
        }
        let report = self.report(first, self.log.last());
        if ballot > self.promised {
            self.step_down(StepDown::HigherBallot(ballot), turn);
            self.promise(ballot, turn);
            self.announced = None;
            if !is_deaf {
                self.count_contest();
            }
            let reported = report.entries.len();
            turn.tell(Fact::Promised { ballot, reported });
        }
        if self.granted_lease(turn.now).is_none() && !is_deaf {
            self.reset_election_timer(turn);
        }
        self.send_promise(ballot, report, turn);
    }

    pub(super) fn send_promise(
        &mut self,
        ballot: Ballot,
        report: Box<Report<P>>,
        turn: &mut Turn<'_, P>,
    ) {
        let disk = self.lost_disks;
        let promise = Message::Promise {
            ballot,
            disk,
            report,
        };
        self.send_when_stored(ballot.by, promise, turn);
    }

    pub(super) fn promise(&mut self, ballot: Ballot, turn: &mut Turn<'_, P>) {
        self.promised = ballot;
        if self.rules.promise_on_disk {
            self.persist(Write::Promise(ballot), turn);
        }
    }

    /// The entries from `first` to `last`. The snapshot stands in for those that the log has dropped.
    #[expect(
        clippy::unnecessary_box_returns,
        reason = "messages hold reports in boxes"
    )]
    pub(super) fn report(&self, first: Slot, last: Slot) -> Box<Report<P>> {
        let snapshot = self.snapshot.clone().filter(|_| first <= self.log.base());
        let from = snapshot.as_ref().map_or(first, |it| it.last().next());
        let entries = self.log.from(from).take_while(|(slot, _)| *slot <= last);
        Box::new(Report {
            first,
            snapshot,
            entries: entries.map(|(slot, it)| (slot, it.clone())).collect(),
            chosen: self.state.executed,
        })
    }

    /// Sends a `Nack` if a promise or a lease forbids the ballot.
    fn refuses(&mut self, ballot: Ballot, turn: &mut Turn<'_, P>) -> bool {
        self.highest_round = self.highest_round.max(ballot.round);
        let granted = self.granted_lease(turn.now).map(|(master, _)| master);
        let own = self.has_lease(turn.now).then_some(self.id);
        let lease = granted.or(own).filter(|master| *master != ballot.by);
        let reason = match lease {
            _ if ballot < self.promised => Refusal::Promised(self.promised),
            Some(master) => Refusal::Lease(master),
            None => return false,
        };
        turn.tell(Fact::Refused { ballot, reason });
        let nack = Message::Nack {
            ballot,
            promised: self.promised,
            lease,
        };
        turn.send(ballot.by, nack);
        true
    }

    /// Follows the sender of a master's message and grants it the lease, unless its ballot must be refused.
    pub(super) fn follows(&mut self, header: Header, turn: &mut Turn<'_, P>) -> bool {
        let Header { ballot, chosen, .. } = header;
        if self.refuses(ballot, turn) {
            return false;
        }
        self.step_down(StepDown::HigherBallot(ballot), turn);
        if ballot > self.promised && self.rules.accept_raises_promise {
            self.promise(ballot, turn);
        }
        if self.master() != Some(ballot.by) {
            turn.tell(Fact::Follows { ballot });
        }
        let known = self.announced.filter(|(it, _)| *it == ballot);
        self.announced = Some((ballot, known.map_or(chosen, |(_, it)| it.max(chosen))));
        self.granted = Some((ballot.by, turn.now + self.settings.lease));
        self.contests = 0;
        self.acquit_for_master(ballot.by);
        self.reset_election_timer(turn);
        true
    }

    /// Phase 2b. A replica that has lost its disk keeps the values, but its acceptance does not count.
    pub(super) fn handle_accept(
        &mut self,
        header: Header,
        first: Slot,
        values: Arc<[Arc<Value<P>>]>,
        turn: &mut Turn<'_, P>,
    ) {
        if !self.follows(header, turn) {
            return;
        }
        let Header { ballot, sent, .. } = header;
        let last = after(first, values.len() as u64).prev();
        if let Some(slots) = self.accept(ballot, first, values, turn) {
            turn.tell(Fact::Accepted { ballot, slots });
        }
        if self.votes() {
            let accepted = Message::Accepted {
                ballot,
                first,
                last,
                sent,
            };
            self.send_when_stored(ballot.by, accepted, turn);
        }
        self.execute_announced(turn);
    }

    /// Puts values into the log and onto the disk. An executed slot keeps its entry, because its value is final.
    pub(super) fn accept(
        &mut self,
        ballot: Ballot,
        first: Slot,
        values: Arc<[Arc<Value<P>>]>,
        turn: &mut Turn<'_, P>,
    ) -> Option<Slots> {
        let chosen = self.state.executed;
        let last = after(first, values.len() as u64).prev();
        let (first, values) = match chosen.next().number().saturating_sub(first.number()) {
            0 => (first, values),
            _ if last <= chosen => return None,
            known => (chosen.next(), values[known as usize..].into()),
        };
        for (slot, value) in super::slots(first, last).zip(values.iter().cloned()) {
            self.log.put(slot, Entry { ballot, value });
        }
        if self.rules.acceptance_on_disk {
            let write = Write::Accept {
                ballot,
                first,
                values,
                chosen,
            };
            self.persist(write, turn);
        }
        Some(Slots { first, last })
    }

    pub(super) fn handle_heartbeat(&mut self, header: Header, turn: &mut Turn<'_, P>) {
        if !self.follows(header, turn) {
            return;
        }
        let Header { ballot, sent, .. } = header;
        self.execute_announced(turn);
        if self.votes() {
            let executed = self.state.executed;
            self.send_when_stored(
                ballot.by,
                Message::HeartbeatReply {
                    ballot,
                    sent,
                    executed,
                },
                turn,
            );
        } else {
            let disk = self.lost_disks;
            turn.send(ballot.by, Message::Rejoin { disk });
        }
        // Only a heartbeat starts this: a hole that a late `Accept` is about to fill needs no question.
        self.catch_up(header, turn);
    }
}
