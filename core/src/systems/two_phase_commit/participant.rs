//! A participant: it votes, and then does what was decided.

use std::collections::BTreeSet;

use super::fact::Fact;
use super::{Message, Phase, Record, Server, Timer, Txn};
use crate::ids::ServerId;
use crate::systems::{Input, Turn};

impl Server {
    #[expect(clippy::needless_pass_by_value, reason = "an input is taken in once")]
    pub(super) fn take_part(&mut self, input: Input<Self>, turn: &mut Turn<'_, Self>) {
        match input {
            Input::Request(_) => {
                self.refuses = true;
                turn.tell(Fact::WillRefuse);
            }
            Input::Stored(Record::Prepared(txn)) => {
                if matches!(self.transactions.get(txn), Some(Phase::Prepares)) {
                    self.promise(txn, turn);
                }
            }
            Input::Stored(Record::Refused(txn)) => {
                // An earlier answer would be unsafe: after a crash, the participant could still vote yes.
                if let Some(Phase::Aborting(waiting)) = self.transactions.get(txn) {
                    for peer in waiting {
                        turn.send(*peer, Message::Decision(txn, false));
                    }
                }
                self.end(txn, false);
            }
            Input::Stored(Record::Decided(txn, commit)) => {
                self.end(txn, commit);
                turn.send(super::COORDINATOR, Message::Ack(txn));
            }
            Input::Stored(_) => {}
            Input::Message { from, message } => match message {
                Message::Prepare(txn) => self.vote(txn, turn),
                Message::Decision(txn, commit) => self.obey(txn, commit, from, turn),
                Message::Question(txn) => self.help(txn, from, turn),
                _ => {}
            },
            Input::Timer(_) => self.ask_around(turn),
        }
    }

    fn vote(&mut self, txn: Txn, turn: &mut Turn<'_, Self>) {
        match self.transactions.get(txn) {
            None if std::mem::take(&mut self.refuses) => {
                turn.tell(Fact::VotedNo { txn });
                self.refuse(txn, turn);
                turn.send(super::COORDINATOR, Message::Vote(txn, false));
            }
            None if self.rules.log_before_vote => {
                self.transactions.insert(txn, Phase::Prepares);
                turn.write(Record::Prepared(txn));
            }
            None => self.promise(txn, turn),
            Some(Phase::Prepared { .. }) => {
                turn.send(super::COORDINATOR, Message::Vote(txn, true));
            }
            Some(Phase::Decided(false, _)) => {
                turn.send(super::COORDINATOR, Message::Vote(txn, false));
            }
            Some(_) => {}
        }
    }

    /// From here on it may not decide by itself.
    fn promise(&mut self, txn: Txn, turn: &mut Turn<'_, Self>) {
        let in_vain = false;
        self.transactions.insert(txn, Phase::Prepared { in_vain });
        turn.tell(Fact::VotedYes { txn });
        turn.send(super::COORDINATOR, Message::Vote(txn, true));
        turn.set(Timer::Patience, turn.timeouts.decision);
    }

    /// It has not voted yes and never will.
    fn refuse(&mut self, txn: Txn, turn: &mut Turn<'_, Self>) {
        self.transactions.insert(txn, Phase::Deciding(false));
        turn.write(Record::Refused(txn));
    }

    fn obey(&mut self, txn: Txn, commit: bool, from: ServerId, turn: &mut Turn<'_, Self>) {
        match self.transactions.get(txn) {
            Some(Phase::Decided(..)) => turn.send(super::COORDINATOR, Message::Ack(txn)),
            Some(Phase::Deciding(_) | Phase::Aborting(_)) => {}
            // Nobody can commit what it has not prepared. It happens only if a server forgets its promises.
            None if commit => {
                turn.tell(Fact::Forgot { txn });
                self.write_decision(txn, false, turn);
            }
            _ => {
                turn.tell(Fact::Learned { txn, commit, from });
                self.write_decision(txn, commit, turn);
            }
        }
    }

    fn write_decision(&mut self, txn: Txn, commit: bool, turn: &mut Turn<'_, Self>) {
        self.transactions.insert(txn, Phase::Deciding(commit));
        self.stop_waiting(turn);
        turn.write(Record::Decided(txn, commit));
    }

    fn end(&mut self, txn: Txn, commit: bool) {
        let phase = Phase::Decided(commit, BTreeSet::new());
        self.transactions.insert(txn, phase);
        self.transactions.close(txn);
    }

    /// The decision has not come. Somebody else may know it.
    fn ask_around(&mut self, turn: &mut Turn<'_, Self>) {
        let waits =
            |(txn, phase): (&Txn, &Phase)| matches!(phase, Phase::Prepared { .. }).then_some(*txn);
        let open: Vec<Txn> = self.transactions.open().filter_map(waits).collect();
        for txn in open {
            if !self.rules.wait_for_decision {
                turn.tell(Fact::GaveUp { txn });
                self.write_decision(txn, false, turn);
                continue;
            }
            let in_vain = true;
            let before = self.transactions.insert(txn, Phase::Prepared { in_vain });
            if before != Some(Phase::Prepared { in_vain }) {
                turn.tell(Fact::AsksForDecision { txn });
            }
            for other in self.others() {
                turn.send(other, Message::Question(txn));
            }
            turn.set(Timer::Patience, turn.timeouts.decision);
        }
    }

    /// Another participant asks what was decided (Bernstein, Hadzilacos and Goodman 1987, §7.4).
    fn help(&mut self, txn: Txn, from: ServerId, turn: &mut Turn<'_, Self>) {
        match self.transactions.get_mut(txn) {
            Some(Phase::Decided(commit, _)) => turn.send(from, Message::Decision(txn, *commit)),
            // It has not voted: as long as it never votes yes, nobody can commit.
            None => {
                turn.tell(Fact::AbortsUnasked { txn, from });
                self.transactions
                    .insert(txn, Phase::Aborting(BTreeSet::from([from])));
                turn.write(Record::Refused(txn));
            }
            Some(Phase::Aborting(waiting)) => {
                waiting.insert(from);
            }
            Some(Phase::Prepared { .. }) => {
                turn.tell(Fact::CannotAnswer { txn, to: from });
                turn.send(from, Message::InDoubt(txn));
            }
            Some(_) => {}
        }
    }

    /// After a restart it asks about everything that it has promised and not heard of.
    pub(super) fn go_on_taking_part(&mut self, turn: &mut Turn<'_, Self>) {
        let waits = |phase: &Phase| matches!(phase, Phase::Prepared { .. });
        if self.transactions.open().any(|(_, phase)| waits(phase)) {
            turn.set(Timer::Patience, turn.timeouts.decision);
        }
    }
}
