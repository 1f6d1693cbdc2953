//! The direct writes of a random run, and a client that reads, watches and changes what they write.

use quorumscope_core::ids::ClientId;
use quorumscope_core::sim::{Node, World};
use quorumscope_core::spec::Ability;
use quorumscope_core::time::{Duration, Time};

use super::dice::{Beside, Dice};

const OF_ZOOKEEPER: [&str; 7] = [
    "get /x watch",
    "get /x",
    "exists /x watch",
    "children /",
    "set /x own",
    "create /x own ephemeral",
    "delete /x",
];
const OF_ETCD: [&str; 5] = ["get x", "get x", "watch x", "put x own", "del x"];

/// Half of the runs have them, in the last third of their faults. By then, most clusters have a troubled past.
pub(super) struct Requests {
    dice: Dice,
    next: Time,
    end: Time,
}

impl Requests {
    pub(super) fn new(world: &World, duration: Duration) -> Option<Self> {
        let mut dice = Beside::Requests.dice(world.settings().seed);
        let is_wanted = world.settings().protocol.has(Ability::DirectWrites) && dice.percent(50);
        is_wanted.then(|| Self {
            dice,
            next: Time::ZERO + duration.fraction(2, 3),
            end: Time::ZERO + duration,
        })
    }

    pub(super) fn due(&self) -> Option<Time> {
        (self.next < self.end).then_some(self.next)
    }

    /// The line that is due now, if the cluster has somebody to give it to.
    pub(super) fn take(&mut self, world: &World) -> Option<String> {
        let dice = &mut self.dice;
        // Short gaps put several writes before one heartbeat.
        let longest = dice.one(&[2_000, 30_000, 150_000]);
        self.next = world.now() + dice.span(1, longest);
        if dice.percent(70) {
            let servers = world.nodes().iter().map(Node::id);
            let leaders: Vec<_> = servers.filter(|id| world.leads(*id)).collect();
            return (!leaders.is_empty()).then(|| format!("request {}", dice.one(&leaders)));
        }
        if !world.settings().protocol.has(Ability::Znodes) {
            return Some(format!("client A {}", dice.one(&OF_ETCD)));
        }
        world.client(ClientId::from_letter('A')?)?;
        Some(format!("client A {}", dice.one(&OF_ZOOKEEPER)))
    }
}
