//! The causal past of a point of the diagram: everything that can have had a part in it.

use super::{Arrow, Diagram, Fate};
use crate::ids::Endpoint;
use crate::sorting::SharedSort;
use crate::time::Time;
use crate::view::causes::Frontier;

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
        let came = |arrow: &&Arrow| arrow.fate == Fate::Arrived && arrow.ends <= at;
        let mut arrived: Vec<&Arrow> = self.arrows.iter().filter(came).collect();
        arrived.shared_sort_by_key(|arrow| std::cmp::Reverse((arrow.ends, arrow.id)));
        let links = arrived
            .iter()
            .map(|arrow| [(arrow.from, arrow.sent), (arrow.to, arrow.ends)]);
        let frontier = Frontier::of([(end, at)], links);
        let until = self.lanes.iter().map(|lane| frontier.last(&lane.end));
        Past {
            of: (end, at),
            until: until.collect(),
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
