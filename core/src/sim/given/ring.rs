//! A ring of Chord whose nodes have given numbers, as on a blackboard.

use super::{Flaw, Given, Part};
use crate::sim::Settings;

impl Given {
    /// The most bits of a given ring. Each number is stored plus one, because zero ends the list.
    pub(crate) const MAX_BITS: u16 = 15;

    /// The ring has 2 to the power of this many numbers.
    pub(crate) fn bits(&self) -> u16 {
        self.current_term()
    }

    /// The numbers of the nodes, that of S1 first.
    pub(crate) fn nodes(&self) -> impl ExactSizeIterator<Item = u16> {
        self.log().iter().map(|number| number - 1)
    }

    /// Returns false if the ring is full.
    pub(crate) fn add_node(&mut self, number: u16) -> bool {
        self.append(number + 1)
    }
}

pub(super) fn check_one(ring: &Given) -> Result<(), Flaw> {
    for (place, number) in ring.nodes().enumerate() {
        if ring.nodes().take(place).any(|earlier| earlier == number) {
            let reason = format!("two nodes have the number {number}");
            return ring.refuse(Part::Entry(place), reason);
        }
    }
    if ring.nodes().len() < 3 {
        return ring.refuse(Part::Entry(0), "a ring has at least 3 nodes".into());
    }
    Ok(())
}

pub(super) fn check_settings(ring: &Given, settings: &Settings) -> Result<(), Flaw> {
    let (nodes, servers) = (ring.nodes().len(), settings.servers);
    let mut own = settings.protocol.spec().settings.iter();
    let reason = if nodes != usize::from(servers) {
        format!(
            "these are {nodes} nodes, but there are {servers} servers. Remove the line `servers`"
        )
    } else if own.any(|spec| spec.name == "virtual-nodes" && settings.service.get(spec) > 1) {
        "each server has one given number. Remove the line `set virtual-nodes`".into()
    } else {
        return Ok(());
    };
    ring.refuse(Part::Entry(0), reason)
}
