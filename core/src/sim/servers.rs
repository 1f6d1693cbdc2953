//! Boots and snapshots, for the servers of every protocol.

use super::World;
use super::node::place_of;
use crate::ids::ServerId;
use crate::machine::{Input, Operator, Timer, Write};
use crate::raft;

impl World {
    /// Boots the server on a machine from its disk.
    pub(super) fn boot(&mut self, id: ServerId) {
        let protocol = self.settings.protocol;
        if let Some(service) = protocol.service() {
            self.boot_service(service, id);
        } else if protocol.system().is_some() {
            self.boot_system(id);
        } else {
            self.boot_zookeeper(id);
        }
        self.force_members(id);
        let priority = self.nodes[id.position()].priority;
        if priority > 0 {
            self.step_server(id, Input::Operator(Operator::SetPriority(priority)));
        }
    }

    /// Lets the first election timers be mostly over.
    pub(super) fn hasten_first_timers(&mut self) {
        let timer = Timer::Raft(raft::Timer::Election);
        for position in 0..self.nodes.len() {
            let rings = self.nodes[position].alarms[place_of(timer)].local();
            let at = self.settings.hastened(rings);
            self.step_server(
                ServerId::from_position(position),
                Input::Operator(Operator::SetElectionTimer(at)),
            );
        }
    }

    pub(super) fn snapshot_server(&mut self, id: ServerId) {
        let node = &mut self.nodes[id.position()];
        let Some(occupant) = &mut node.occupant else {
            return;
        };
        let (clocks, mut outputs) = (node.clock.read(self.now), Vec::new());
        occupant
            .process_mut()
            .take_snapshot(clocks, &mut node.random, &mut outputs);
        self.touch(id);
        self.carry_out(id, &mut outputs);
    }

    /// Remembers the lowest index of a log that this event changes.
    pub(super) fn note_write(&mut self, write: &Write) {
        if let (Some(touched), Some(from)) = (&mut self.touched, write.first_index()) {
            touched.log_from = Some(touched.log_from.map_or(from, |lowest| lowest.min(from)));
        }
    }
}
