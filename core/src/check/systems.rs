//! The invariants of a small system, which stand in its own folder.

use super::{Monitor, Violation};
use crate::contract::{Listed, Memory, System, Visitor};
use crate::sim::World;

impl Monitor {
    /// Looks at every server after an event.
    pub(super) fn look_at_system(&mut self, world: &World, system: System) {
        let memory = self.memory.get_or_insert_with(|| Memory::new(system));
        let seen = system.visit(Look { world, memory });
        for violation in seen {
            if self.holds(violation.invariant) {
                self.violations.0.push(violation);
            }
        }
    }
}

/// Lets every invariant look at the cluster.
struct Look<'a> {
    world: &'a World,
    memory: &'a mut Memory,
}

impl Visitor for Look<'_> {
    type Seen = Vec<Violation>;

    fn visit<P: Listed>(self) -> Vec<Violation> {
        let (world, cluster) = (self.world, self.world.cluster::<P>());
        let Some(memory) = P::memory(self.memory) else {
            return Vec::new();
        };
        let looked = P::INVARIANTS.iter().filter_map(|invariant| {
            let clash = (invariant.check)(&cluster, memory).err()?;
            Some(Violation {
                invariant: invariant.property.name,
                time: world.now(),
                event: world.event(),
                what: clash.what,
                facts: clash.facts,
            })
        });
        looked.collect()
    }
}
