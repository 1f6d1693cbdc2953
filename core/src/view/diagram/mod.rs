//! A stretch of a run as a space-time diagram: a lane for each server and client, and what went from
//! one to another.
//!
//! A [`Diagram`] is plain data. `trace` takes it down event by event while a run is replayed beside its
//! reader ([`crate::history::Tracer`]), so the run itself keeps no message for it and its history stays
//! as small as it is. What only says "still here" is forgotten where nothing else happened for a while:
//! such a stretch is a [`Fold`].

mod leases;
mod past;
#[cfg(test)]
mod tests;
mod trace;

use std::cmp::Ordering;

use imbl::Vector;

use super::Family;
use super::causes::Deliveries;
use crate::ids::{Endpoint, MessageId, ServerId};
use crate::sim::BodyKind;
use crate::sorting::distinct;
use crate::time::{Duration, Time};

pub use leases::{LeaseBar, LeaseKind, LeaseOutcome};
pub use past::Past;

/// Nothing but heartbeats for so long is a quiet stretch.
const QUIET: Duration = Duration::from_millis(220);
/// What of a quiet stretch stays in sight after the last news,
const AFTER_NEWS: Duration = Duration::from_millis(40);
/// and before the next.
const BEFORE_NEWS: Duration = Duration::from_millis(160);
/// The most messages that are held; then the oldest go.
const MOST_ARROWS: usize = 20_000;

/// A stretch of a run.
#[derive(Clone, Debug)]
pub struct Diagram {
    /// Where it begins: before this, nothing is known.
    pub from: Time,
    /// Where it ends.
    pub to: Time,
    /// The servers, S1 first, and then the clients, A first.
    pub lanes: Vec<Lane>,
    /// Messages, in the order in which they were sent.
    pub arrows: Vector<Arrow>,
    /// Timers that ran, in the order in which they ended.
    pub timers: Vector<Wedge>,
    /// Timers that run.
    pub running: Vec<Wedge>,
    /// What was committed, in order.
    pub commits: Vector<Commit>,
    /// What was done to the cluster, in order.
    pub acts: Vector<Act>,
    /// Quiet stretches, in order.
    pub folds: Vec<Fold>,
    /// How long a session lease usually lasts, if the service's clients hold such leases.
    pub lease_length: Option<Duration>,
    /// Leases that were closed, in that order.
    leases: Vector<LeaseBar>,
    running_leases: Vec<LeaseBar>,
    /// When something other than a heartbeat happened last.
    news: Time,
    deliveries: Deliveries,
    /// The messages that wait at the middle of their link.
    stalled: Vec<MessageId>,
}

/// What one server or client was, from the beginning to the end.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Lane {
    /// The server or client that it belongs to.
    pub end: Endpoint,
    /// Each lasts until the next begins.
    pub spans: Vec<Span>,
}

/// A stretch over which a lane looks the same.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Span {
    /// Where it begins.
    pub from: Time,
    /// A server's term, or epoch; 0 for a client.
    pub term: u64,
    /// What it is.
    pub state: State,
}

/// What a server or client is for a while.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum State {
    /// It follows; a client holds a connection.
    Follows,
    /// It stands for election; under Zab, it looks for a leader.
    Stands,
    /// Under Zab: it has found a leader, or is to lead, and a new epoch is being agreed on.
    Discovers,
    /// Under Zab: the leader and its followers bring their histories to the same state.
    Synchronises,
    /// It leads.
    Leads,
    /// It runs and stands still; a client has no connection.
    Waits,
    /// It is down, or was killed.
    Down,
}

/// A message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Arrow {
    /// Its name.
    pub id: MessageId,
    /// The sender.
    pub from: Endpoint,
    /// The receiver.
    pub to: Endpoint,
    /// What it is, in the protocol's words.
    pub kind: BodyKind,
    /// Its palette.
    pub family: Family,
    /// Whether it answers another.
    pub reply: bool,
    /// Of an answer: whether it says yes.
    pub positive: Option<bool>,
    /// When it was sent.
    pub sent: Time,
    /// When it arrived or died; while it flies, when it is to arrive.
    pub ends: Time,
    /// What became of it.
    pub fate: Fate,
}

/// What became of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fate {
    /// It is on its way.
    Flies,
    /// It arrived.
    Arrived,
    /// It died.
    Died {
        /// How far it had come, in thousandths of the way.
        place: u16,
        /// Why, in the words of [`DeathView`](super::DeathView).
        why: &'static str,
    },
}

/// A timer that ran: that of an election, or how long a learner waits for its leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Wedge {
    /// The server that ran the timer.
    pub server: ServerId,
    /// When it was set.
    pub set: Time,
    /// When it was to run out.
    pub rings: Time,
    /// When it was set anew, stopped or ran out; of one that runs, when it is to run out.
    pub until: Time,
}

/// An entry that a leader found to be stored by a majority.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Commit {
    /// The simulated time of the commit.
    pub at: Time,
    /// By whom.
    pub leader: ServerId,
    /// The servers that are known to have it on disk: the majority.
    pub holders: Vec<ServerId>,
    /// What was committed: `create /app`.
    pub what: String,
}

/// Something that was done to the cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Act {
    /// The simulated time of the action.
    pub at: Time,
    /// To whom, where it concerned one server or client.
    pub to: Option<Endpoint>,
    /// Whether it took something away from the cluster, and did not give it back.
    pub harms: bool,
    /// What, in the words of the story.
    pub what: String,
}

/// A stretch in which nothing but heartbeats passed; they are not held.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Fold {
    /// Where it begins.
    pub from: Time,
    /// Where it ends.
    pub to: Time,
}

impl Diagram {
    /// The quiet stretch that goes on at the end, if there is one.
    pub fn last_fold(&self) -> Option<Fold> {
        fold(self.news, self.to)
    }

    /// The messages that were sent from an instant on.
    pub fn arrows_from(&self, from: Time) -> impl Iterator<Item = &Arrow> {
        let first = count_while(&self.arrows, |arrow| arrow.sent < from);
        self.arrows.focus().narrow(first..).into_iter()
    }

    /// The timers that ended from an instant on.
    pub fn timers_from(&self, from: Time) -> impl Iterator<Item = &Wedge> {
        let first = count_while(&self.timers, |wedge| wedge.until < from);
        self.timers.focus().narrow(first..).into_iter()
    }

    /// The phases of the whole cluster, in order, each with its start time. The cluster's phase is that of its most
    /// advanced server.
    pub fn phases(&self) -> Vec<(Time, State)> {
        let servers = || {
            let is_server = |lane: &&Lane| matches!(lane.end, Endpoint::Server(_));
            self.lanes.iter().filter(is_server)
        };
        let changes = distinct(servers().flat_map(|lane| lane.spans.iter().map(|span| span.from)));
        let rank = |state: State| match state {
            State::Leads => 3,
            State::Synchronises => 2,
            State::Discovers => 1,
            _ => 0,
        };
        let mut phases: Vec<(Time, State)> = Vec::new();
        for time in changes {
            let states = servers().filter_map(|lane| lane.at(time).map(|span| span.state));
            let furthest = states.max_by_key(|state| rank(*state));
            let phase = furthest
                .filter(|state| rank(*state) > 0)
                .unwrap_or(State::Stands);
            if phases.last().is_none_or(|(_, last)| *last != phase) {
                phases.push((time, phase));
            }
        }
        phases
    }

    /// The message of this name.
    pub fn arrow(&self, id: MessageId) -> Option<&Arrow> {
        self.place_of(id).and_then(|place| self.arrows.get(place))
    }

    fn place_of(&self, id: MessageId) -> Option<usize> {
        self.arrows.binary_search_by_key(&id, |arrow| arrow.id).ok()
    }

    /// The lane of a server or client, by its place.
    pub fn lane_of(&self, end: Endpoint) -> Option<usize> {
        self.lanes.iter().position(|lane| lane.end == end)
    }
}

impl Arrow {
    /// Whether neither of its ends is a client.
    pub const fn is_between_servers(&self) -> bool {
        matches!(
            (self.from, self.to),
            (Endpoint::Server(_), Endpoint::Server(_))
        )
    }
}

impl Lane {
    /// What it was at an instant.
    pub fn at(&self, time: Time) -> Option<&Span> {
        let begun = self.spans.partition_point(|span| span.from <= time);
        self.spans[..begun].last()
    }
}

/// How many things at the front of an ordered list fulfil a condition that the later ones do not.
fn count_while<T: Clone>(all: &Vector<T>, holds: impl Fn(&T) -> bool) -> usize {
    let order = |one: &T| {
        if holds(one) {
            Ordering::Less
        } else {
            Ordering::Greater
        }
    };
    all.binary_search_by(order).unwrap_or_else(|place| place)
}

/// The quiet stretch between news and the next, if it is long enough to be one.
fn fold(news: Time, next: Time) -> Option<Fold> {
    (next.since(news) > QUIET).then(|| Fold {
        from: news + AFTER_NEWS,
        to: next - BEFORE_NEWS,
    })
}
