//! What is due for the load. Only the earliest entry stands in the world's queue, so that runs without load pay nothing.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::hash::{Hash, Hasher};

use super::crowd::Attempt;
use crate::ids::ServerId;
use crate::sim::queue::{Alarm, Due, Queue};
use crate::time::Time;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Event {
    /// The counters are sampled, and the connections are maintained.
    Tick,
    /// The connection to a server is opened, or kept alive.
    Maintain(ServerId),
    /// The processor of a server has finished its job.
    Done(ServerId),
    /// The load brings a new request. The number tells this stream of arrivals from those before a change of the rate.
    Arrival(u32),
    /// A request reaches the queue of a server.
    Reach(ServerId, Attempt),
    /// An answer reaches its client.
    Answer(Attempt),
    /// A client's timeout expires, or a rejection reaches it.
    Fail(Attempt),
    /// A client has waited long enough after this failed attempt.
    Retry(Attempt),
}

/// Events by time, and within an instant in the order in which they were added.
#[derive(Clone, Debug, Default)]
pub(super) struct Agenda {
    events: BinaryHeap<Reverse<(Time, u64, Event)>>,
    added: u64,
    alarm: Alarm,
}

impl Agenda {
    pub(super) fn add(&mut self, at: Time, event: Event) {
        self.events.push(Reverse((at, self.added, event)));
        self.added += 1;
    }

    /// Puts the earliest event into the world's queue. Every change of the agenda must be followed by this.
    pub(super) fn arm(&mut self, queue: &mut Queue) {
        if let Some(Reverse((at, ..))) = self.events.peek() {
            self.alarm.set(*at, *at, None, Due::Load, queue);
        }
    }

    /// The event for an entry that came up in the world's queue, unless the entry is out of date.
    pub(super) fn take(&mut self, at: Time, queue: &mut Queue) -> Option<Event> {
        if !self.alarm.rings(at, Due::Load, queue) {
            return None;
        }
        self.events.pop().map(|Reverse((.., event))| event)
    }

    pub(super) fn is_queued_at(&self, at: Time) -> bool {
        self.alarm.is_queued_at(at)
    }
}

impl Hash for Agenda {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self {
            events,
            added,
            alarm,
        } = self;
        // Sorted, because the layout of a heap may differ between versions of Rust.
        (events.clone().into_sorted_vec(), added, alarm).hash(state);
    }
}
