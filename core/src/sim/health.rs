//! Which servers reach each other, which one leads, and whether a quorum is possible. Scripts and views both ask.

use super::{Node, World};
use crate::ids::{Endpoint, ServerId};
use crate::inspect::InspectZab;
use crate::machine::Protocol;
use crate::quorum::Quorum;
use crate::raft::AnyReplica;
use crate::server::{Server, ZabTxn};
use crate::zab;

/// A link that loses this many messages of a million carries nothing.
const ALL: u32 = 1_000_000;

/// The health of a cluster at one instant: which servers run, which of them reach each other, and which are a quorum.
#[derive(Clone, Copy)]
pub(crate) struct Health<'a> {
    pub(crate) world: &'a World,
}

/// Why a server cannot take part in what another one decides.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Obstacle {
    /// It has crashed.
    Down,
    /// It stands still.
    Paused,
    /// Its disk confirms nothing.
    DiskFull,
    /// Nothing gets through, either way.
    Cut,
    /// It does not hear the other.
    Deaf,
    /// The other does not hear it.
    Mute,
    /// Its link to the other loses every message.
    Loss,
    /// It refuses its vote, because its log is more up-to-date.
    NewerLog,
    /// It refuses its vote, because its priority is higher.
    Priority,
    /// Under Zab: it is to become a voter, but still observes, and so acknowledges nothing.
    Observer,
    /// It is in a later term or epoch, and follows nobody of an earlier one.
    Later,
}

impl<'a> Health<'a> {
    pub(crate) fn protocol(self) -> Protocol {
        self.world.settings().protocol
    }

    /// Whether servers talk over connections.
    pub(crate) fn has_connections(self) -> bool {
        self.protocol().traits().connections
    }

    /// How many voters decide.
    pub(crate) fn quorum(self) -> Quorum {
        if self.protocol().runs_raft() {
            self.world.settings().rules.quorum()
        } else {
            Quorum::Majority
        }
    }

    pub(crate) fn server(self, id: ServerId) -> Option<&'a Server> {
        self.world.server(id)
    }

    pub(crate) fn raft(self, id: ServerId) -> Option<&'a dyn AnyReplica> {
        self.world.replica(id)
    }

    pub(crate) fn zab(self, id: ServerId) -> Option<&'a zab::Replica<ZabTxn>> {
        self.server(id)?.zab()
    }

    pub(crate) fn nodes(self) -> impl Iterator<Item = &'a Node> {
        self.world.nodes().iter()
    }

    /// Whether messages get from one end to the other.
    pub(crate) fn carries(self, from: impl Into<Endpoint>, to: impl Into<Endpoint>) -> bool {
        let (from, to) = (from.into(), to.into());
        let network = self.world.network();
        !network.is_cut(from, to) && network.link(from, to).loss_ppm < ALL
    }

    /// What keeps `to` from taking part in what `from` decides; of `from` itself, from deciding.
    pub(crate) fn obstacle(self, from: ServerId, to: ServerId) -> Option<Obstacle> {
        let is_promoted = || {
            self.zab(from).is_some_and(|leader| {
                leader.membership().is_voter(to) && leader.membership().active.is_observer(to)
            })
        };
        self.fault(from, to)
            .or_else(|| (self.term(to) > self.term(from)).then_some(Obstacle::Later))
            .or_else(|| is_promoted().then_some(Obstacle::Observer))
    }

    /// The obstacle that lasts until somebody repairs it.
    pub(crate) fn fault(self, from: ServerId, to: ServerId) -> Option<Obstacle> {
        let Some(node) = self.world.node(to) else {
            return Some(Obstacle::Down);
        };
        let is_whole =
            |from: ServerId, to: ServerId| !self.world.network().is_cut(from.into(), to.into());
        let link = || match (is_whole(from, to), is_whole(to, from)) {
            (true, true) => {
                (!self.carries(from, to) || !self.carries(to, from)).then_some(Obstacle::Loss)
            }
            (false, false) => Some(Obstacle::Cut),
            (false, true) => Some(Obstacle::Deaf),
            (true, false) => Some(Obstacle::Mute),
        };
        if !node.is_up() {
            Some(Obstacle::Down)
        } else if node.is_paused() {
            Some(Obstacle::Paused)
        } else if from != to
            && let Some(obstacle) = link()
        {
            Some(obstacle)
        } else {
            node.disk().is_full().then_some(Obstacle::DiskFull)
        }
    }

    /// The term that a server is in, or the last epoch that it has accepted.
    pub(crate) fn term(self, id: ServerId) -> u64 {
        let server = self.world.outline(id);
        server.map_or(0, |server| server.accepted)
    }

    /// The voters, as this server knows them.
    pub(crate) fn voters(self, of: ServerId) -> Vec<ServerId> {
        match (self.raft(of), self.zab(of)) {
            (Some(replica), _) => replica.configuration().electorate().collect(),
            (_, Some(replica)) => replica.membership().voters().into_iter().collect(),
            _ => Vec::new(),
        }
    }

    /// Whether those who agree decide, by the configuration that this server goes by.
    pub(crate) fn decide(self, of: ServerId, agrees: impl Fn(ServerId) -> bool) -> bool {
        self.is_quorum(of, &agrees)
    }

    // Not generic, so that a figure's module holds this code once.
    fn is_quorum(self, of: ServerId, agrees: &dyn Fn(ServerId) -> bool) -> bool {
        match (self.raft(of), self.zab(of)) {
            (Some(replica), _) => replica.deciders().is_quorum(self.quorum(), agrees),
            (_, Some(replica)) => {
                let needed = replica.needed_quorums();
                needed.iter().all(|voters| voters.has_quorum(agrees))
            }
            _ => false,
        }
    }

    /// Whether those who help can make a server leader. It has to store its term or epoch itself.
    pub(crate) fn elects(self, candidate: ServerId, helps: impl Fn(ServerId) -> bool) -> bool {
        helps(candidate) && self.decide(candidate, helps)
    }

    /// Whether a server could be elected and commit, as far as crashes, pauses, cut links and full disks go.
    pub(crate) fn reaches_quorum(self, id: ServerId) -> bool {
        self.elects(id, |voter| self.fault(id, voter).is_none())
    }
}

impl World {
    /// Whether a running server takes `leader` for its leader.
    pub(crate) fn is_led_by(&self, id: ServerId, leader: ServerId) -> bool {
        self.outline(id).and_then(|server| server.leader) == Some(leader)
    }
}

/// The server that leads, as an onlooker would say: of those that run and lead, the one of the
/// highest term or epoch.
pub fn leader_of(world: &World) -> Option<ServerId> {
    world
        .nodes()
        .iter()
        .map(Node::id)
        .filter(|id| world.leads(*id))
        .max_by_key(|id| world.outline(*id).map_or(0, |it| it.term))
}

/// A side of a partition.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Side {
    Majority,
    Minority,
}

impl Side {
    /// The side of `server`, if any of its links to other servers is cut. Crashes and pauses move no server to another side.
    pub(crate) fn of(world: &World, server: ServerId) -> Option<Self> {
        let is_cut = |other: ServerId| {
            let (network, own, other) = (world.network(), server.into(), other.into());
            network.is_cut(own, other) || network.is_cut(other, own)
        };
        if !world.nodes().iter().any(|node| is_cut(node.id())) {
            None
        } else if (Health { world }).decide(server, |voter| !is_cut(voter)) {
            Some(Self::Majority)
        } else {
            Some(Self::Minority)
        }
    }

    /// Like [`leader_of`], among the servers on this side. A server without a cut link is with the majority.
    pub(crate) fn leader(self, world: &World) -> Option<ServerId> {
        let servers = world.nodes().iter().map(Node::id);
        servers
            .filter(|id| world.leads(*id) && Self::of(world, *id).unwrap_or(Self::Majority) == self)
            .max_by_key(|id| world.outline(*id).map_or(0, |server| server.term))
    }
}

/// Whether [`Health::reaches_quorum`] holds of some server.
pub(crate) fn has_quorum(world: &World) -> bool {
    let health = Health { world };
    health.nodes().any(|node| health.reaches_quorum(node.id()))
}
