//! The identities by which a replay joins requests, messages and log entries.
//!
//! The services have these identities anyway, so no message grows.

use std::sync::Arc;

use serde::Serialize;

use crate::digest::Unhashed;

/// Names one call of a client, in the terms of its service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct CallKey {
    /// The session or process within which calls are numbered.
    pub scope: [u64; 3],
    /// The number of the call within its scope.
    pub number: u64,
}

impl CallKey {
    /// A name for a call that has none in its service. `request` tells the requests of a replay apart.
    pub const fn anonymous(request: usize, number: u64) -> Self {
        Self {
            scope: [u64::MAX, request as u64, 0],
            number,
        }
    }

    /// The name of the direct write with this number.
    pub const fn direct(number: u32) -> Self {
        Self {
            scope: [u64::MAX - 1, 0, 0],
            number: number as u64,
        }
    }

    /// The number of the direct write that this names, if it names one.
    pub fn direct_number(self) -> Option<u32> {
        (self.scope == Self::direct(0).scope).then_some(self.number as u32)
    }

    /// Whether [`Self::anonymous`] has made this name.
    pub const fn is_anonymous(self) -> bool {
        self.scope[0] == u64::MAX
    }
}

/// Names a log entry on every server.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
pub struct EntryId {
    /// Raft's term, or the epoch of Zab and Multi-Paxos.
    pub term: u64,
    /// Raft's index, the counter of a zxid, or the slot of Multi-Paxos.
    pub index: u64,
}

/// What a message carries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Concern {
    /// A call, or work that is done for it.
    Call(CallKey),
    /// A call that can take effect only through the log.
    Write(CallKey),
    /// A server's own call, such as the fetch of a cache. It belongs to the request that first caused it.
    Subcall(CallKey),
    /// The reply to a call.
    Reply(CallKey),
    /// A reply that names its call only by the number that it had on this connection.
    ReplyTo(u64),
    /// A copy of an entry.
    Entry(EntryId),
    /// A watch event, with the revision or zxid of its change.
    Change(u64),
}

impl Concern {
    /// A write or another call.
    pub const fn request(call: CallKey, is_write: bool) -> Self {
        if is_write {
            Self::Write(call)
        } else {
            Self::Call(call)
        }
    }

    /// The call that it names, if it names one.
    pub const fn call(self) -> Option<CallKey> {
        match self {
            Self::Call(call) | Self::Write(call) | Self::Subcall(call) | Self::Reply(call) => {
                Some(call)
            }
            Self::ReplyTo(_) | Self::Entry(_) | Self::Change(_) => None,
        }
    }
}

/// What a state machine made of a committed command.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Applied {
    /// The command has taken effect.
    Done,
    /// The command was valid, and had nothing to change.
    Unchanged,
    /// An earlier entry has carried the same call.
    Duplicate,
    /// The name of the error.
    Refused(&'static str),
}

/// A server has applied an entry, or a leader has appended a configuration for a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Execution {
    /// The entry's index, slot or zxid.
    pub position: u64,
    /// None for a configuration that only begins a change of members.
    pub result: Option<Applied>,
    /// False if a leader has only appended the entry.
    pub is_applied: bool,
    /// The number by which watch events name this change.
    pub revision: Option<u64>,
    /// The call that a configuration serves. Its entry does not name that call.
    pub serves: Option<CallKey>,
}

/// The position of an entry that the service has refused, and the name of the error.
pub type RefusedEntry = (u64, &'static str);

/// Every keyframe may hold its own copy of a server's refusals, so only the latest ones are kept.
const MAX_REFUSALS: usize = 128;

/// The executions of a server's present step, which only a traced world collects, and its latest refusals.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Executions {
    step: Unhashed<Option<Vec<Execution>>>,
    /// The keys that traced steps have deleted, each with its revision. A deleted key keeps no revision itself.
    deletions: Unhashed<Vec<(Arc<str>, u64)>>,
    refusals: Unhashed<Arc<Vec<RefusedEntry>>>,
}

impl Executions {
    /// The latest refused entries, oldest first.
    pub fn refusals(&self) -> &[RefusedEntry] {
        &self.refusals.0
    }

    /// Takes over the refusals and deletions of an earlier life, whose entries are not applied again.
    pub(crate) fn recall(&mut self, earlier: &Self) {
        self.refusals = earlier.refusals.clone();
        self.deletions = earlier.deletions.clone();
    }

    /// Begins to collect the executions of a step.
    pub fn start(&mut self) {
        self.step.0 = Some(Vec::new());
    }

    pub(crate) const fn is_on(&self) -> bool {
        self.step.0.is_some()
    }

    /// Notes what became of an applied entry.
    pub fn push(&mut self, position: u64, result: Applied, revision: Option<u64>) {
        if let Applied::Refused(error) = result {
            let refusals = Arc::make_mut(&mut self.refusals.0);
            if refusals.len() == MAX_REFUSALS {
                refusals.remove(0);
            }
            refusals.push((position, error));
        }
        if let Some(executions) = &mut self.step.0 {
            executions.push(Execution {
                position,
                result: Some(result),
                is_applied: true,
                revision,
                serves: None,
            });
        }
    }

    /// Notes that a new configuration serves a call. It `fulfils` the call once it is committed, or else only begins the change.
    pub fn propose(&mut self, position: u64, call: CallKey, fulfils: bool) {
        if let Some(executions) = &mut self.step.0 {
            executions.push(Execution {
                position,
                result: fulfils.then_some(Applied::Done),
                is_applied: false,
                revision: None,
                serves: Some(call),
            });
        }
    }

    /// Notes that the last execution has fulfilled a call for other members.
    pub fn complete(&mut self, call: Option<CallKey>) {
        if let Some(last) = self.step.0.as_mut().and_then(|step| step.last_mut()) {
            last.serves = call;
        }
    }

    pub(crate) fn push_deletion(&mut self, key: &Arc<str>, revision: u64) {
        self.deletions.0.push((key.clone(), revision));
    }

    /// The revisions that have deleted a key since the trace began.
    pub(crate) fn deletions_of(&self, key: &str) -> impl Iterator<Item = u64> {
        let own = self
            .deletions
            .0
            .iter()
            .filter(move |(own, _)| **own == *key);
        own.map(|(_, revision)| *revision)
    }

    /// Stops collecting, and returns what was collected.
    pub fn finish(&mut self) -> Vec<Execution> {
        self.step.0.take().unwrap_or_default()
    }
}
