//! The path of one request or event through the cluster, as numbered steps.
//!
//! A [`Trace`] holds a replayed stretch of a run, in which every event knows the event that caused it. `route` picks the
//! events of one path, and `steps` puts them into words. Nothing here knows a service.

mod route;
mod steps;
mod trace;

use super::{About, OperationView};
use crate::ids::{ClientId, Endpoint, EventId};
use crate::sim::World;
use crate::time::Time;

pub(crate) use trace::{Trace, entry_at};

/// What a reader follows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Subject {
    /// An operation of a client.
    Request(RequestId),
    /// An event, at its time.
    Event(EventId, Time),
}

/// Names an operation. A client that is started again counts from 1, so the time belongs to the name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct RequestId {
    /// The client that asked.
    pub client: ClientId,
    /// The operation's number within the client's process.
    pub number: u64,
    /// When the client was asked for it.
    pub invoked: Time,
}

impl RequestId {
    pub(crate) const fn of(client: ClientId, operation: &OperationView) -> Self {
        Self {
            client,
            number: operation.number,
            invoked: operation.invoked,
        }
    }
}

/// The way that a request or an event has taken.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct PathView {
    /// The request that the path belongs to, if a client's request began it.
    pub request: Option<RequestId>,
    /// The steps, in the order of their causes.
    pub steps: Vec<StepView>,
    /// The entry that was appended on the way, and the znode, key or file that was asked for.
    pub about: About,
}

/// What one server or client did for a request, and the messages that it sent.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct StepView {
    /// When it happened.
    pub time: Time,
    /// Where it happened.
    pub at: Endpoint,
    /// What happened, as a sentence.
    pub text: String,
    /// Reasons and losses, as sentences.
    pub notes: Vec<String>,
    /// The messages. The path goes on with the first.
    pub hops: Vec<Hop>,
    /// Its part in the path.
    pub kind: StepKind,
}

/// The part of a step in its path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum StepKind {
    /// It leads towards the answer.
    Forward,
    /// Another client hears of the change.
    Notification(ClientId),
    /// The request got no further.
    Stop,
}

/// A message of a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Hop {
    /// The sender.
    pub from: Endpoint,
    /// The receiver.
    pub to: Endpoint,
    /// Whether it never arrived.
    pub is_lost: bool,
}

/// The path of an operation. `world` is the world at the end of `trace`.
pub(crate) fn path_of_request(
    trace: &Trace,
    world: &World,
    client: ClientId,
    operation: &OperationView,
) -> PathView {
    let route = route::of_request(trace, world, client, operation);
    PathView {
        request: Some(RequestId::of(client, operation)),
        ..steps::tell(trace, world, &route, Some((client, operation)))
    }
}

/// The path that led to an event, and what came of it.
pub(crate) fn path_of_event(trace: &Trace, world: &World, event: EventId) -> PathView {
    steps::tell(trace, world, &route::of_event(trace, event), None)
}

/// The znode, key or file that the text of an operation names after its verb.
pub(crate) fn key_of(text: &str) -> Option<&str> {
    let (_, rest) = text.split_once(' ')?;
    match rest.strip_prefix('"') {
        Some(quoted) => quoted.split('"').next(),
        None => rest.split(' ').next(),
    }
}

/// Whether two texts have the same verb and key. A command, its operation and its log entry differ in their options.
pub(crate) fn is_same_request(one: &str, other: &str) -> bool {
    one.split(' ').next() == other.split(' ').next() && key_of(one) == key_of(other)
}
