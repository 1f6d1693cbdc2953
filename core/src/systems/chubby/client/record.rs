//! What a client reports: answers for its application, and observations for the invariants.

use crate::chubby::api::{Call, Outcome, Response, describe};
use crate::chubby::language::{Aspect, Operation, Verb};
use crate::ids::ServerId;
use crate::sim::host::OperationOutline;
use crate::time::Time;

/// An operation of the application. Operations are numbered from 1.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Record {
    pub(crate) number: u64,
    pub(crate) operation: Operation,
    pub(crate) invoked: Time,
    pub(crate) answer: Option<Answer>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Answer {
    pub(crate) at: Time,
    pub(crate) outcome: Outcome,
    pub(crate) source: Source,
}

/// Where an answer comes from. The revision is that of the database that gave it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Source {
    Master(ServerId, u64),
    Cache(u64),
    Library,
}

impl Record {
    /// The revision of the database that has answered it.
    pub(crate) fn revision(&self) -> Option<u64> {
        match self.answer.as_ref()?.source {
            Source::Master(_, revision) | Source::Cache(revision) => Some(revision),
            Source::Library => None,
        }
    }

    /// The answer in a few words.
    pub(crate) fn result(&self) -> Option<String> {
        Some(
            match (&self.answer.as_ref()?.outcome, &self.operation.verb) {
                (Ok(Response::Node(node)), Verb::Read(Aspect::Stat)) => {
                    let stat = &node.stat;
                    format!(
                        "instance {}, content generation {}, lock generation {}, ACL generation {}, {} bytes, checksum {}",
                        stat.instance,
                        stat.content_generation,
                        stat.lock_generation,
                        stat.acl_generation,
                        node.contents.length,
                        node.contents.checksum
                    )
                }
                (outcome, _) => describe(outcome),
            },
        )
    }

    pub(super) fn outline(&self) -> OperationOutline {
        let answer = self.answer.as_ref().zip(self.result());
        OperationOutline {
            number: self.number,
            text: self.operation.to_string(),
            key: Some((
                self.operation.path.to_string(),
                !matches!(self.operation.verb, Verb::Read(_)),
            )),
            reads_data: self.operation.verb == Verb::Read(Aspect::Contents),
            invoked: self.invoked,
            answer: answer.map(|(it, text)| {
                (
                    it.at,
                    if it.outcome.is_ok() {
                        Ok(text)
                    } else {
                        Err(text)
                    },
                )
            }),
        }
    }
}

/// Something that a client did or saw.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(in crate::systems::chubby) enum Observation {
    Called(Call),
    /// The answer to the call of this number.
    Returned(u64, Outcome, Source),
    /// An event has shown that the database has reached this revision.
    Notified(u64),
    /// The session is out of jeopardy, so the client relies on its locks again.
    Safe,
}
