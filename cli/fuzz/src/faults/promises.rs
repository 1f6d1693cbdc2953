//! Leaders-to-be of Zab whose epoch hardly anybody has accepted: the others may go on without them, by
//! an epoch of the same number or a lower one.

use quorumscope_core::ids::{Endpoint, MessageId, ServerId};
use quorumscope_core::script::Command;
use quorumscope_core::sim::{Node, World};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zab::{Phase, ServerState};

use super::adversary::server_end;
use crate::dice::Dice;

/// Those that have accepted the highest epoch, where they are a minority.
pub(crate) struct Minority {
    servers: Vec<ServerId>,
    others: Vec<ServerId>,
    /// By how much their epoch is above any that the others have accepted.
    lead: u32,
}

impl Minority {
    /// The minority of a server that has just told its new epoch.
    pub(crate) fn of(world: &World, leader: ServerId) -> Option<Self> {
        let replica = world.server(leader)?.zab()?;
        let tells = replica.state() == ServerState::Leading
            && replica.phase() == Phase::Discovery
            && replica.epoch().is_some();
        let has_saved_it = world.node(leader)?.disk().pending() == 0;
        if !tells || !has_saved_it {
            return None;
        }
        let highest = replica.accepted_epoch();
        let accepted = |node: &Node| Some(node.server()?.zab()?.accepted_epoch());
        let nodes = world.nodes().iter();
        let (servers, others): (Vec<_>, Vec<_>) =
            nodes.partition(|node| accepted(node) >= Some(highest));
        let known = others.iter().filter_map(|node| accepted(node)).max()?;
        let ids = |nodes: Vec<&Node>| nodes.into_iter().map(Node::id).collect::<Vec<_>>();
        let (servers, others) = (ids(servers), ids(others));
        (servers.len() < others.len()).then(|| Self {
            servers,
            others,
            lead: highest.number() - known.number(),
        })
    }

    /// Nobody else hears of the epoch. Far ahead, the minority stays away until the others have a
    /// leader of a lower epoch. Else the leader crashes, so that it takes a higher one; or it goes on
    /// waiting alone, while the others elect another, whose epoch has the same number.
    pub(crate) fn strike(
        &self,
        world: &World,
        leader: ServerId,
        dice: &mut Dice,
    ) -> Vec<(Time, Command)> {
        let now = world.now();
        let unheard = self.on_their_way(world, leader).into_iter();
        let mut plan: Vec<_> = unheard
            .map(|message| (now, Command::Drop { message }))
            .collect();
        let mut restart = |servers: &[ServerId], back: Time| {
            for server in servers.iter().map(|id| (*id).into()) {
                plan.push((now, Command::Crash { server, keep: None }));
                plan.push((back, Command::Restart { server }));
            }
        };
        let soon = now + dice.span(100, 5_000);
        let later = now + Duration::from_millis(400 + dice.below(500));
        if self.lead >= 2 {
            restart(&self.servers, later);
        } else if dice.percent(60) {
            restart(&[leader], soon);
        } else {
            restart(&self.others, soon);
            let group = |servers: &[ServerId]| servers.iter().copied().map(server_end).collect();
            let groups = vec![group(&self.servers), group(&self.others)];
            plan.push((now, Command::Partition { groups }));
            plan.push((later, Command::HealAll));
        }
        plan
    }

    fn on_their_way(&self, world: &World, leader: ServerId) -> Vec<MessageId> {
        let to_others =
            |to: Endpoint| matches!(to, Endpoint::Server(to) if self.others.contains(&to));
        let flying = world.network().flying();
        let unheard = flying.filter(|it| it.from == Endpoint::Server(leader) && to_others(it.to));
        unheard.map(|message| message.id).collect()
    }
}

/// A learner takes over the history of a leader, while another leader-to-be still waits for promises of an
/// epoch of the same number. The learner crashes, and can reach both when it is back.
pub(crate) fn tempt(world: &World, learner: ServerId) -> Vec<(Time, Command)> {
    let replica = |id| world.server(id).and_then(|server| server.zab());
    let learns = replica(learner).filter(|it| it.phase() == Phase::Synchronisation);
    let Some((epoch, leader)) = learns.and_then(|it| Some((it.epoch()?, it.leader()?))) else {
        return Vec::new();
    };
    let competes = |node: &Node| {
        node.id() != leader
            && replica(node.id()).is_some_and(|it| {
                it.leader() == Some(node.id())
                    && it.phase() == Phase::Discovery
                    && it.epoch() == Some(epoch)
            })
    };
    if leader == learner || !world.nodes().iter().any(competes) {
        return Vec::new();
    }
    let (now, server) = (world.now(), learner.into());
    vec![
        (now, Command::Crash { server, keep: None }),
        (now, Command::HealAll),
        (now, Command::Restart { server }),
        // That it has a choice to make takes some peace.
        (now + Duration::from_millis(300), Command::HealAll),
    ]
}
