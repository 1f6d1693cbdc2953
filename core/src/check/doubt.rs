//! The third verdict: a property that nothing has violated, but that is not known to hold.

use std::fmt;

use serde::Serialize;

use super::service::{ExpiryNeedsMajority, TimelyDisconnects, TimelyRemovals};
use super::{Invariant, Linearizability, Monitor, Property, Violations};
use crate::ids::EventId;
use crate::sim::World;

/// Why a property is not decided. `Display` writes the reason as a clause.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Doubt {
    /// The check runs at the end of a script. That end has not come, or a client was answered after it.
    NotChecked,
    /// The search for an order of the operations has used up its budget.
    TooManyOrders,
    /// The history lacks its oldest operations, or writes of the load that a client may have seen.
    IncompleteHistory,
    /// The check needs entries that had left the logs before it could read them.
    UnseenEntries,
    /// A promise that depends on time was not kept, under settings or faults for which ZooKeeper does not make it.
    Timing,
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NotChecked => "it is checked only at the line “end” of a script",
            Self::TooManyOrders => "the operations have too many possible orders",
            Self::IncompleteHistory => {
                "the history lacks its oldest operations, or the writes of the load"
            }
            Self::UnseenEntries => "some committed entries were gone before the check saw them",
            Self::Timing => {
                "the run's timeouts, links, disks or clocks are outside the bounds that this promise assumes"
            }
        })
    }
}

impl Violations {
    /// Notes that the checks of these properties have missed committed entries.
    #[cold]
    pub(crate) fn add_unseen(&mut self, world: &World, properties: &[Property]) {
        for property in properties {
            if self.2.iter().all(|(name, _)| *name != property.name) {
                self.2.push((property.name, world.event()));
            }
        }
    }
}

impl Monitor {
    /// Why a property was not decided after an event, provided that it was not violated by then.
    pub(crate) fn doubt(&self, name: &str, event: EventId) -> Option<Doubt> {
        if name == Linearizability::PROPERTY.name {
            return self.invariants.linearizability.doubt(event);
        }
        let invariants = &self.invariants;
        let timed = [
            (
                ExpiryNeedsMajority::PROPERTY,
                invariants.expiry_needs_majority.unjudged,
            ),
            (
                TimelyDisconnects::PROPERTY,
                invariants.timely_disconnects.unjudged,
            ),
            (
                TimelyRemovals::PROPERTY,
                invariants.timely_removals.unjudged,
            ),
        ];
        if let Some((_, unjudged)) = timed.iter().find(|(property, _)| property.name == name) {
            return unjudged.doubt(event);
        }
        let mut unseen = self.violations.2.iter();
        let has_missed = unseen.any(|(property, since)| *property == name && *since <= event);
        has_missed.then_some(Doubt::UnseenEntries)
    }

    /// Whether a check has given up, as [`Monitor::at_end`] does on a history that is too long or has too many orders.
    /// Such a run is not known to be right, and not known to be wrong.
    pub const fn is_undecided(&self) -> bool {
        self.invariants.linearizability.gave_up.is_some() || !self.violations.2.is_empty()
    }
}
