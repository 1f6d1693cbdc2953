//! The coordinator: it collects votes, decides, and tells everybody.

use std::collections::BTreeSet;

use super::fact::{Fact, Reason};
use super::{Message, Phase, Record, Server, Timer, Txn};
use crate::ids::ServerId;
use crate::systems::{Input, Turn};

impl Server {
    #[expect(clippy::needless_pass_by_value, reason = "an input is taken in once")]
    pub(super) fn coordinate(&mut self, input: Input<Self>, turn: &mut Turn<'_, Self>) {
        match input {
            Input::Request(_) => self.begin(turn),
            Input::Stored(Record::Begun(txn)) => self.ask_for_votes(txn, turn),
            Input::Stored(Record::Decided(txn, commit)) => self.announce(txn, commit, turn),
            Input::Stored(_) => {}
            Input::Message { from, message } => match message {
                Message::Vote(txn, yes) => self.count_vote(txn, from, yes, turn),
                Message::Ack(txn) => self.count_ack(txn, from, turn),
                Message::Question(txn) => {
                    if let Some(commit) = self.decision(txn) {
                        turn.send(from, Message::Decision(txn, commit));
                    }
                }
                _ => {}
            },
            Input::Timer(Timer::Patience) => self.stop_waiting_for_votes(turn),
            Input::Timer(Timer::Resend) => self.announce_again(turn),
        }
    }

    /// Numbers rise with each transaction that its log knows, so that none is used twice.
    fn begin(&mut self, turn: &mut Turn<'_, Self>) {
        let last = self.latest().map_or(0, |(txn, _)| txn.0);
        let txn = Txn(last + 1);
        self.transactions.insert(txn, Phase::Begins);
        turn.write(Record::Begun(txn));
    }

    fn ask_for_votes(&mut self, txn: Txn, turn: &mut Turn<'_, Self>) {
        self.transactions
            .insert(txn, Phase::Asking(BTreeSet::new()));
        turn.tell(Fact::Began { txn });
        for participant in self.others() {
            turn.send(participant, Message::Prepare(txn));
        }
        turn.set(Timer::Patience, turn.timeouts.vote);
    }

    fn count_vote(&mut self, txn: Txn, from: ServerId, yes: bool, turn: &mut Turn<'_, Self>) {
        let needed = usize::from(self.servers) - 1;
        let Some(Phase::Asking(votes)) = self.transactions.get_mut(txn) else {
            return;
        };
        turn.tell(Fact::VoteCounted { txn, from, yes });
        if !yes {
            return self.decide(txn, false, Reason::No(from), turn);
        }
        votes.insert(from);
        if votes.len() == needed {
            self.decide(txn, true, Reason::AllYes, turn);
        } else if !self.rules.unanimous_vote && 2 * votes.len() >= needed {
            self.decide(txn, true, Reason::HalfYes, turn);
        }
    }

    /// A vote that does not come counts as a no: its participant may have crashed before it could promise anything.
    fn stop_waiting_for_votes(&mut self, turn: &mut Turn<'_, Self>) {
        let needed = usize::from(self.servers) - 1;
        let waits = |(txn, phase): (&Txn, &Phase)| match phase {
            Phase::Asking(votes) => Some((*txn, needed - votes.len())),
            _ => None,
        };
        let late: Vec<_> = self.transactions.open().filter_map(waits).collect();
        for (txn, missing) in late {
            self.decide(txn, false, Reason::Late(missing), turn);
        }
    }

    fn decide(&mut self, txn: Txn, commit: bool, why: Reason, turn: &mut Turn<'_, Self>) {
        turn.tell(Fact::Decided { txn, commit, why });
        self.transactions.insert(txn, Phase::Deciding(commit));
        self.stop_waiting(turn);
        turn.write(Record::Decided(txn, commit));
        if !self.rules.log_before_decision {
            self.announce(txn, commit, turn);
        }
    }

    fn announce(&mut self, txn: Txn, commit: bool, turn: &mut Turn<'_, Self>) {
        if self.decision(txn).is_none() {
            let phase = Phase::Decided(commit, BTreeSet::new());
            self.transactions.insert(txn, phase);
            self.announce_again(turn);
        }
    }

    /// Tells every participant that has not acknowledged a decision.
    fn announce_again(&mut self, turn: &mut Turn<'_, Self>) {
        let mut waits = false;
        for (txn, phase) in self.transactions.open() {
            let Phase::Decided(commit, acks) = phase else {
                continue;
            };
            for participant in self.others().filter(|other| !acks.contains(other)) {
                turn.send(participant, Message::Decision(*txn, *commit));
                waits = true;
            }
        }
        if waits {
            turn.set(Timer::Resend, turn.timeouts.decision_resend);
        }
    }

    fn count_ack(&mut self, txn: Txn, from: ServerId, turn: &mut Turn<'_, Self>) {
        let needed = usize::from(self.servers) - 1;
        let Some(Phase::Decided(_, acks)) = self.transactions.get_mut(txn) else {
            return;
        };
        if acks.insert(from) && acks.len() == needed {
            self.transactions.close(txn);
            turn.write(Record::Ended(txn));
            turn.tell(Fact::Ended { txn });
        }
    }

    /// After a restart, what was begun and not decided is aborted. What was decided is told again, unless everybody
    /// has acknowledged it.
    pub(super) fn go_on_coordinating(&mut self, turn: &mut Turn<'_, Self>) {
        let open = |(txn, phase): (&Txn, &Phase)| matches!(phase, Phase::Begins).then_some(*txn);
        let open: Vec<Txn> = self.transactions.open().filter_map(open).collect();
        for txn in open {
            self.decide(txn, false, Reason::Restart, turn);
        }
        self.announce_again(turn);
    }

    /// What a record of the log says of a transaction.
    pub(super) fn recall(&mut self, record: Record) {
        let (txn, phase) = match record {
            Record::Begun(txn) => (txn, Phase::Begins),
            Record::Prepared(txn) => (txn, Phase::Prepared { in_vain: false }),
            Record::Refused(txn) => (txn, Phase::Decided(false, BTreeSet::new())),
            Record::Decided(txn, commit) => (txn, Phase::Decided(commit, BTreeSet::new())),
            Record::Ended(txn) => {
                let commit = self.decision(txn).unwrap_or_default();
                (txn, Phase::Decided(commit, self.others().collect()))
            }
        };
        self.transactions.insert(txn, phase);
        // Only the coordinator has work left after the decision.
        let is_finished = self.id != super::COORDINATOR && self.decision(txn).is_some();
        if is_finished || matches!(record, Record::Ended(_)) {
            self.transactions.close(txn);
        }
    }
}
