//! The user's program: it submits a job, waits for the master, and reads the output from the file system.

use super::language::submission;
use super::wire::{JobState, Message};
use super::words::{Counts, reduce};
use super::{FILES, MASTER, MapReduce};
use crate::ids::ServerId;
use crate::kit::{Operation, Reaction, Stub};
use crate::sim::host::{ClientContext, ClientStart};
use crate::time::{Duration, Time};

const POLL_EVERY: Duration = Duration::from_millis(250);
/// After so many unanswered messages in a row, the client gives up.
const ATTEMPTS: u32 = 10;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct User {
    /// The number of the last job that the master has accepted.
    pub(super) accepted: u64,
    /// The number of the last job that it has finished.
    finished: u64,
}

impl Stub for User {
    type Service = MapReduce;
    type Answer = Counts;

    fn new(_: &ClientStart<'_>) -> Self {
        Self {
            accepted: 0,
            finished: 0,
        }
    }

    fn timeout(&self) -> Duration {
        POLL_EVERY
    }

    fn request(&mut self, operation: &Operation, _: Time) -> (ServerId, Message) {
        let ticket = operation.ticket;
        if self.finished == ticket.number {
            (FILES, Message::Read(ticket))
        } else if self.accepted == ticket.number {
            (MASTER, Message::Poll(ticket))
        } else {
            (MASTER, Message::Submit(submission(operation)))
        }
    }

    fn receive(
        &mut self,
        operation: &Operation,
        response: Message,
        _: &mut ClientContext<'_, MapReduce>,
    ) -> Reaction<Counts> {
        let own = operation.ticket;
        match response {
            Message::Status(ticket, state) if ticket == own && self.finished != own.number => {
                match state {
                    JobState::Busy => Reaction::Wait,
                    JobState::Running => {
                        self.accepted = own.number;
                        Reaction::Wait
                    }
                    JobState::Finished => {
                        self.finished = own.number;
                        Reaction::Proceed
                    }
                    JobState::Unknown => Reaction::Finish(Err("ABORTED")),
                }
            }
            Message::Output(ticket, halves) if ticket == own => {
                let is_whole = halves.len() == 2 * usize::from(submission(operation).reduces);
                Reaction::Finish(is_whole.then(|| reduce(&halves)).ok_or("OUTPUT_LOST"))
            }
            _ => Reaction::Ignore,
        }
    }

    fn give_up(&mut self, _: &Operation, unanswered: u32, _: Time) -> Option<&'static str> {
        (unanswered >= ATTEMPTS).then_some("TIMEOUT")
    }

    fn limit(&self, _: &Operation) -> Option<String> {
        let limit = POLL_EVERY * ATTEMPTS.into();
        Some(format!("{limit} without an answer"))
    }
}
