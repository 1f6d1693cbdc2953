//! Chubby in the command language.

mod conditions;
mod operations;

use std::fmt;
use std::sync::Arc;

use super::api::{Action, Error, Outcome, Path, Response, Sequencer};
use crate::spec::{Call, Mistake};

pub(crate) use conditions::{CLIENT_CONDITIONS, CONDITIONS, actual, holds};
pub(crate) use operations::{EQUIVALENTS, OPERATIONS, operation};

/// What an application asks of its client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Operation {
    /// The operation as a script has it, cut short if it is long.
    text: Arc<str>,
    pub(crate) path: Path,
    pub(crate) verb: Verb,
    pub(crate) sequencer: Option<SequencerName>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Verb {
    Read(Aspect),
    Call(Action),
    Poison,
    GetSequencer,
    SetSequencer,
}

/// The part of a node that a read is about.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Aspect {
    Contents,
    Stat,
    Children,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum SequencerName {
    /// The last sequencer that the client itself got for this lock.
    Own(Path),
    Given(Sequencer),
}

impl Operation {
    pub(super) fn check(sequencer: Sequencer) -> Self {
        Self {
            text: format!("check-sequencer {sequencer}").into(),
            path: sequencer.path.clone(),
            verb: Verb::Call(Action::CheckSequencer),
            sequencer: Some(SequencerName::Given(sequencer)),
        }
    }
}

impl Verb {
    /// Refuses a node that lacks the part that a read is about.
    pub(super) fn select(&self, outcome: Outcome) -> Outcome {
        match (self, &outcome) {
            (Self::Read(Aspect::Contents), Ok(Response::Node(it))) if it.stat.is_directory => {
                Err(Error::IsDirectory)
            }
            (Self::Read(Aspect::Children), Ok(Response::Node(it))) if !it.stat.is_directory => {
                Err(Error::NotDirectory)
            }
            _ => outcome,
        }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

fn path(call: &Call, name: &str) -> Result<Path, Mistake> {
    let text = call.text(name).unwrap_or("/");
    Path::parse(text).map_err(|expected| Mistake::at(text, expected))
}
