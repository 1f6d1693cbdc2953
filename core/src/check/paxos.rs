//! The invariants of Multi-Paxos, for the checker of any service that runs on it.

use super::{Property, Violations};
use crate::ids::ServerId;
use crate::paxos::invariants::{self, Invariants, Seen};
use crate::sim::World;
use crate::sim::host::PaxosCluster;

pub(crate) const PROPERTIES: [Property; 7] = [
    invariants::ONE_CHOSEN_VALUE,
    invariants::CHOSEN_WAS_PROPOSED,
    invariants::CHOSEN_ON_MAJORITY,
    invariants::PROMISES_NEVER_FALL,
    invariants::BALLOTS_USED_ONCE,
    invariants::EXECUTED_WITHOUT_GAPS,
    invariants::ONE_MASTER_LEASE,
];

/// A chosen value is overwritten on a majority before or after another value is executed in its slot.
const EITHER: &[&str] = &["chosen_on_majority", "one_chosen_value"];

/// For each rule, the invariants that are violated without it.
pub(crate) const LOST: [(&str, &[&str]); 14] = [
    ("promise_on_disk", &["promises_never_fall"]),
    ("acceptance_on_disk", &["chosen_on_majority"]),
    ("accept_raises_promise", &["promises_never_fall"]),
    ("adopt_reported_values", EITHER),
    ("adopt_highest_ballot", EITHER),
    ("fresh_ballot", &["ballots_used_once"]),
    ("execute_in_order", &["executed_without_gaps"]),
    ("prepare_before_accept", EITHER),
    ("chosen_only_own_ballot", &["one_chosen_value"]),
    ("lost_disk_abstains", &["one_chosen_value"]),
    ("master_lease_margin", &["one_master_lease"]),
    ("read_within_lease", &["one_master_lease"]),
    ("lease_survives_restart", &["one_master_lease"]),
    ("members_change_after_alpha", EITHER),
];

#[derive(Clone, Debug)]
pub(crate) struct Checker<C: PaxosCluster>(Option<Invariants<C::Command>>);

impl<C: PaxosCluster> Default for Checker<C> {
    fn default() -> Self {
        Self(None)
    }
}

impl<C: PaxosCluster> Checker<C> {
    /// Looks at a server after an event.
    pub(crate) fn look_at(&mut self, world: &World, server: ServerId, violations: &mut Violations) {
        let nodes = world.nodes().iter();
        let all = nodes.filter_map(|node| {
            let (replica, disk) = (C::replica(node), C::disk(node)?);
            let now = node.clock().local(world.now());
            Some(Seen { replica, disk, now })
        });
        let founders = || Invariants::new(world.configuration_at_birth(ServerId::new(1)));
        let invariants = self.0.get_or_insert_with(founders);
        for (property, clash) in invariants.look_at(server, &all.collect::<Vec<_>>()) {
            violations.add(world, property.name, *clash);
        }
    }
}
