//! ZooKeeper's servers in the world: how they boot, and how they take a snapshot.

use crate::ids::ServerId;
use crate::machine::{Durable, Input, Operator, Protocol, Timer, Write};
use crate::raft::{self, Index};
use crate::random::Bits;
use crate::server::{RaftStart, Server, Start, ZabStart};
use crate::sim::node::{Occupant, place_of};
use crate::sim::{Node, World, WorldFact};

impl World {
    /// Lets the first election timers be mostly over.
    pub(in crate::sim) fn hasten_first_timers(&mut self) {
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

    /// Lets a server take a snapshot, if it has anything to take one of.
    pub(in crate::sim) fn snapshot_server(&mut self, id: ServerId) {
        let node = &mut self.nodes[id.position()];
        let Some(Occupant::Server(server)) = &mut node.occupant else {
            return;
        };
        // A snapshot of Raft's draws nothing.
        let random = match self.settings.protocol {
            Protocol::Zab => Bits(node.random.draw()),
            Protocol::Raft | Protocol::Of(_) => Bits(0),
        };
        let clocks = node.clock.read(self.now);
        let mut outputs = std::mem::take(&mut self.outputs);
        let taken = server.take_snapshot(clocks, random, &mut outputs);
        debug_assert_eq!(taken, Ok(()), "asked for only where there is something");
        self.touch(id);
        self.carry_out(id, &mut outputs);
        self.outputs = outputs;
    }

    /// What a server of ZooKeeper's service would start from. None where the machines run a small system.
    fn start_of(&self, id: ServerId) -> Option<Start> {
        Some(match self.nodes[id.position()].disk.image().clone() {
            Durable::Raft(durable) => Start::Raft(RaftStart {
                configuration: self.configuration_at_birth(id),
                ensemble: self.settings.ensemble(),
                rules: self.settings.rules,
                durable,
            }),
            Durable::Zab(durable) => Start::Zab(ZabStart {
                rules: self.settings.zab_rules,
                durable,
            }),
            Durable::System(_) => return None,
        })
    }

    /// A server reads its configuration file. The first leader's file must not replace it: without dynamic
    /// reconfiguration, each server keeps its own (`QuorumPeer.processReconfig`).
    fn read_configuration(&mut self, id: ServerId) {
        let images = self.nodes.iter().filter_map(|node| node.disk.image().zab());
        let versions = images.map(|image| image.membership.last_seen.version());
        // A reconfiguration is a transaction, so its counter is above zero.
        let founded = versions.filter(|version| version.counter() == 0).max();
        if let Node {
            disk,
            file: Some(file),
            ..
        } = &mut self.nodes[id.position()]
        {
            disk.read_configuration(file, founded.unwrap_or_default());
        }
    }

    /// Boots the server on a machine from what its disk holds. If it will not start with that, it
    /// stays down.
    pub(in crate::sim) fn boot(&mut self, id: ServerId) {
        if self.nodes[id.position()].file.is_some() {
            self.read_configuration(id);
        }
        let Some(start) = self.start_of(id) else {
            return self.boot_system(id);
        };
        let settings = self.settings.server();
        let node = &mut self.nodes[id.position()];
        let random = Bits(node.random.draw());
        let mut outputs = std::mem::take(&mut self.outputs);
        let clocks = node.clock.read(self.now);
        let booted = Server::boot(id, settings, start, clocks, random, &mut outputs);
        self.touch(id);
        match booted {
            Ok(server) => self.nodes[id.position()].occupant = Some(Occupant::Server(server)),
            Err(why) => self.tell(None, WorldFact::RestartRefused { server: id, why }),
        }
        self.carry_out(id, &mut outputs);
        self.outputs = outputs;
        let priority = self.nodes[id.position()].priority;
        if priority > 0 {
            self.step_server(id, Input::Operator(Operator::SetPriority(priority)));
        }
    }

    /// Remembers the lowest index of a log of Raft's that this event changes.
    pub(in crate::sim) fn note_write(&mut self, write: &Write) {
        let Write::Raft(write) = write else {
            return;
        };
        let from = match write {
            raft::Write::HardState(_)
            | raft::Write::Snapshot { .. }
            | raft::Write::Chunk { .. } => return,
            raft::Write::Append { entries } => match entries.first() {
                Some(entry) => entry.index,
                None => return,
            },
            raft::Write::Truncate { from } => *from,
            raft::Write::Install { .. } => Index::new(1),
        };
        if let Some(touched) = &mut self.touched {
            touched.log_from = Some(touched.log_from.map_or(from, |lowest| lowest.min(from)));
        }
    }
}
