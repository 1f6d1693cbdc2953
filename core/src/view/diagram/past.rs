//! The causal past of a point: everything that can have had a part in it.
//!
//! What happened at a server can depend on whatever happened there before, and on whatever its messages
//! brought (Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System"). So the past of
//! a point is, on each lane, everything up to some instant.

use super::{Arrow, Diagram, Fate};
use crate::ids::Endpoint;
use crate::sorting::SharedSort;
use crate::time::Time;

/// The causal past of a point.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Past {
    /// The point itself.
    pub of: (Endpoint, Time),
    /// How far the past reaches on each lane, in the diagram's order; none where it has none.
    pub until: Vec<Option<Time>>,
}

impl Diagram {
    /// The causal past of what happened on a lane by `at`, as far as the diagram reaches.
    pub fn past_of(&self, end: Endpoint, at: Time) -> Past {
        let mut until = vec![None; self.lanes.len()];
        if let Some(lane) = self.lane_of(end) {
            until[lane] = Some(at);
        }
        let came = |arrow: &&Arrow| arrow.fate == Fate::Arrived && arrow.ends <= at;
        let mut arrived: Vec<&Arrow> = self.arrows.iter().filter(came).collect();
        // From the latest arrival back: what it adds to the past of its sender was sent before it, so
        // no arrival that was looked at already could be changed by it.
        arrived.shared_sort_by_key(|arrow| std::cmp::Reverse((arrow.ends, arrow.id)));
        for arrow in arrived {
            let (Some(from), Some(to)) = (self.lane_of(arrow.from), self.lane_of(arrow.to)) else {
                continue;
            };
            if until[to].is_some_and(|until| arrow.ends <= until) {
                until[from] = until[from].max(Some(arrow.sent));
            }
        }
        Past {
            of: (end, at),
            until,
        }
    }
}

impl Past {
    /// Whether what happened on this lane at `at` belongs to it.
    pub fn holds(&self, lane: usize, at: Time) -> bool {
        let until = self.until.get(lane).copied().flatten();
        until.is_some_and(|until| at <= until)
    }
}
