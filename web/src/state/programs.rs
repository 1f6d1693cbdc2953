//! Real programs among the clients. They make their own requests, so a reader can only get in their way.

use quorumscope_core::ids::ClientId;
use quorumscope_core::sim::World;
use quorumscope_core::view::{ClientView, View, has_left};

use crate::menus::offers::{self, Offer, gentle, harmful};

/// The clients that are real programs, and whether each has left.
#[derive(Clone, PartialEq, Default)]
pub(crate) struct Programs(Vec<(ClientId, bool)>);

impl Programs {
    pub(crate) fn of(world: &World) -> Self {
        let clients = world.clients();
        let programs = clients.filter(|(_, node)| node.process().is_program());
        Self(programs.map(|(id, _)| (id, has_left(world, id))).collect())
    }

    pub(crate) fn has_left(&self, id: ClientId) -> bool {
        self.0.contains(&(id, true))
    }

    /// What can be done to a client, if it is a program.
    pub(crate) fn offers(&self, view: &View, id: ClientId) -> Option<Vec<Offer>> {
        if self.has_left(id) {
            return Some(Vec::new());
        }
        let client = offers::client(view, id).filter(|_| self.0.contains(&(id, false)))?;
        Some(faults(view, client))
    }
}

fn faults(view: &View, client: &ClientView) -> Vec<Offer> {
    let id = client.id;
    let mut links = view.links.iter();
    let is_cut_off = links
        .any(|link| [link.a, link.b].contains(&id.into()) && (link.cut_from_a || link.cut_from_b));
    let mut faults = Vec::new();
    if is_cut_off {
        faults.push(gentle("Heal its links", format!("heal {id}")));
    } else if offers::runs(client) {
        faults.push(harmful("Cut off", format!("isolate {id}")));
    }
    if offers::runs(client) {
        faults.extend([
            harmful("Expire its session", format!("program {id} expire")),
            harmful("Lose a reply", format!("program {id} lose reply")),
        ]);
    }
    faults
}
