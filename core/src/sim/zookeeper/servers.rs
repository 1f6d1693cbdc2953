//! How ZooKeeper's servers boot in the world.

use super::HostedServer;
use crate::arrange::ArrangeServer;
use crate::ids::{ServerId, SessionId, Zxid};
use crate::machine::{Durable, Fact};
use crate::raft;
use crate::random::Bits;
use crate::server::{RaftStart, Server, Start, ZabStart};
use crate::sim::node::Occupant;
use crate::sim::{Node, World, WorldFact};
use crate::zab::{ElectionEnd, ServerState, ZabFact};

impl World {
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

    /// Under Zab: follows a server on its way into office. Returns the sessions whose expiry its new epoch commits. No
    /// server reports those, because each has applied its whole log before the election.
    pub(in crate::sim) fn note_new_leader(&mut self, id: ServerId, fact: &Fact) -> Vec<SessionId> {
        match (fact, self.zab_log(id)) {
            (Fact::Zab(ZabFact::Established { through, .. }), Some(log)) => {
                let open = log.after(Zxid::of_number(self.past.commit.1));
                let committed = open.take_while(|entry| entry.zxid <= *through);
                let expiries = committed.filter(|entry| entry.txn.is_expiry());
                return expiries.map(|entry| entry.txn.session).collect();
            }
            (
                Fact::Zab(ZabFact::ElectionEnded {
                    state: ServerState::Leading,
                    how,
                    ..
                }),
                _,
            ) => self.past.named_leader = (*how == ElectionEnd::Designated).then_some(id),
            _ => {}
        }
        Vec::new()
    }

    /// Keeps the state of a server that is about to crash, so that a run with many restarts does not replay an ever longer
    /// log. Only where Log Matching holds does an entry's term vouch for the entries before it.
    pub(in crate::sim) fn keep_applied_state(&mut self, id: ServerId) {
        let is_sound = self.settings.rules == raft::Rules::default()
            && self.settings.raft.algorithm.variant.is_none()
            && !self.past.disturbances.has_wiped_disk
            && !self.past.has_files
            && !self.had_liar_at(self.event);
        let state = self.server(id).and_then(ArrangeServer::applied_state);
        let states = &mut self.past.applied_states;
        states.retain(|(own, _)| *own != id && is_sound);
        states.extend(state.filter(|_| is_sound).map(|state| (id, state)));
    }

    /// Boots the server on a machine from what its disk holds. If it will not start with that, it
    /// stays down.
    pub(in crate::sim) fn boot_zookeeper(&mut self, id: ServerId) {
        if cfg!(feature = "zab") && self.nodes[id.position()].fuzzy.is_some() {
            self.recall_fuzzy(id);
        }
        if self.nodes[id.position()].file.is_some() {
            self.read_configuration(id);
        }
        let Some(start) = self.start_of(id) else {
            return;
        };
        let settings = self.settings.server(&start);
        let node = &mut self.nodes[id.position()];
        let random = Bits(node.random.draw());
        let clocks = node.clock.read(self.now);
        let mut outputs = Vec::new();
        let booted = Server::boot(id, settings, start, clocks, random, &mut outputs);
        self.touch(id);
        match booted {
            Ok(mut server) => {
                let kept = self.past.applied_states.iter().find(|(own, _)| *own == id);
                if let Some((_, state)) = kept.filter(|_| !self.past.disturbances.has_wiped_disk) {
                    server.recall_state(state.clone());
                }
                let occupant = Occupant::Server(HostedServer::new(server));
                self.nodes[id.position()].occupant = Some(occupant);
            }
            Err(why) => self.tell(None, WorldFact::RestartRefused { server: id, why }),
        }
        self.carry_out(id, &mut outputs.into_iter().map(Into::into).collect());
    }
}
