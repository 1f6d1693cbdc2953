//! Which client of the world a connection belongs to. A session keeps its name on every connection, and a program with
//! ports of its own keeps its name in every session. So a program that is cut off stays cut off.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::iter;

use quorumscope_core::client::Handshake;
use quorumscope_core::ids::{ClientId, Endpoint, ServerId};
use quorumscope_core::script::{Command, EndpointRef, Span};
use quorumscope_core::sim::{ClientNode, World};
use quorumscope_core::time::Time;
use quorumscope_core::view::leader_of;
use quorumscope_core::zookeeper::Service;
use quorumscope_core::zookeeper::frame::Credentials;

/// Stands before the program's name on the recorded `connect` of a successor, for a run with `--again`.
pub(crate) const SUCCEEDS: &str = "# Succeeds ";

pub(crate) struct Names {
    /// The reserved names, each with the program that owns it. A client has one session, so a program that holds
    /// several at once owns further names.
    owners: BTreeMap<ClientId, ClientId>,
    /// The further names whose session began while its program had no connection, as after a restart.
    successors: BTreeSet<ClientId>,
    /// When each name has last lost its connection.
    left: BTreeMap<ClientId, Time>,
}

impl Names {
    pub(crate) fn reserve(programs: &[ClientId]) -> Self {
        Self {
            owners: programs.iter().map(|name| (*name, *name)).collect(),
            successors: BTreeSet::new(),
            left: BTreeMap::new(),
        }
    }

    pub(crate) fn reserved(&self) -> impl Iterator<Item = ClientId> {
        self.owners.keys().copied()
    }

    /// The program behind a further name. Any other name stands for itself.
    fn owner(&self, name: ClientId) -> ClientId {
        *self.owners.get(&name).unwrap_or(&name)
    }

    /// Like [`Self::owner`], for either end of a link.
    pub(crate) fn program_of(&self, end: Endpoint) -> Endpoint {
        match end {
            Endpoint::Client(name) => self.owner(name).into(),
            Endpoint::Server(_) => end,
        }
    }

    /// The name that a successor has taken over from.
    pub(crate) fn predecessor(&self, name: ClientId) -> Option<ClientId> {
        self.successors.contains(&name).then(|| self.owner(name))
    }

    pub(crate) fn note_disconnect(&mut self, name: ClientId, now: Time) {
        self.left.insert(name, now);
    }

    /// The name of the session that a fault for `name` is meant for. That is `name` itself, unless the program behind
    /// it is more active in a further session.
    pub(crate) fn live_name(&self, world: &World, name: ClientId) -> ClientId {
        let own = || iter::once(name).chain(self.reserved().filter(|own| self.owner(*own) == name));
        let connected = own().find(|own| world.client(*own).is_some_and(is_connected));
        let away = own().filter(|own| live_session(world, *own).is_some());
        let latest = || away.min_by_key(|own| Reverse(self.left.get(own)));
        connected.or_else(latest).unwrap_or(name)
    }

    /// Points a person's command at what it means. Links belong to a program, and `program` faults to its live session.
    pub(crate) fn aim(&self, world: &World, command: &mut Command) {
        let aim_end = |end: &mut EndpointRef| {
            if let EndpointRef::Client(name) = end {
                *name = self.owner(*name);
            }
        };
        match command {
            Command::Program { client, .. } => *client = self.live_name(world, *client),
            Command::ClientLatency { client, .. } => *client = self.owner(*client),
            Command::Isolate { endpoint } | Command::HealEndpoint { endpoint } => aim_end(endpoint),
            Command::Cut { from, to, .. } | Command::Heal { from, to, .. } => {
                aim_end(from);
                aim_end(to);
            }
            Command::Partition { groups } => {
                for group in groups {
                    for mut end in std::mem::take(group) {
                        aim_end(&mut end);
                        group.extend(Some(end).filter(|end| !group.contains(end)));
                    }
                }
            }
            _ => {}
        }
    }

    /// Whether a client has a connection, under its own name or under a further one.
    pub(crate) fn has_connection(&self, world: &World, name: ClientId) -> bool {
        world
            .clients()
            .any(|(id, node)| self.owner(id) == name && node.process().connection().is_some())
    }

    /// The name for a handshake at a port of `owner`; none if every name is taken.
    pub(crate) fn choose(
        &mut self,
        world: &World,
        handshake: &Handshake,
        owner: Option<ClientId>,
    ) -> Option<ClientId> {
        let programs = || (world.clients()).filter(|(_, node)| node.process().is_program());
        let holds_session = |(_, node): &(ClientId, ClientNode<'_>)| {
            handshake.session.is_some()
                && node.process().session() == handshake.session
                && is_running(*node)
        };
        if let Some((id, _)) = programs().find(holds_session) {
            return Some(id);
        }
        let is_shared = |id: &ClientId| !self.owners.contains_key(id);
        let mut free = ClientId::of_programs().filter(|id| is_shared(id) && is_free(world, *id));
        if let Some(owner) = owner {
            let own = self.reserved().filter(|name| self.owner(*name) == owner);
            let unconnected: Vec<_> = own
                .filter(|name| !world.client(*name).is_some_and(is_connected))
                .collect();
            // A session between two connections may come back, so it keeps its name while any other is left.
            let name = (unconnected.iter().copied())
                .find(|name| !may_have_session(world, *name))
                .or_else(|| free.find(|id| id.position() >= ClientId::LIMIT))
                .or(unconnected.last().copied())?;
            self.owners.insert(name, owner);
            if name == owner || self.has_connection(world, owner) {
                self.successors.remove(&name);
            } else {
                self.successors.insert(name);
            }
            return Some(name);
        }
        // Programs that left without closing their sessions have all other names. The stalest gives up its name.
        free.next().or_else(|| {
            let away = programs().filter(|(id, node)| {
                is_shared(id) && !is_connected(*node) && !is_cut_off(world, *id)
            });
            Some(away.min_by_key(|(_, node)| node.process().last_zxid())?.0)
        })
    }

    /// A program without ports of its own that is cut off and has closed its connection. A newcomer may be that program.
    pub(crate) fn fugitive(&self, world: &World) -> Option<ClientId> {
        let mut clients = world
            .clients()
            .filter(|(id, _)| !self.owners.contains_key(id));
        let fugitive = clients.find(|(id, node)| {
            node.process().is_program() && !is_connected(*node) && is_cut_off(world, *id)
        });
        fugitive.map(|(id, _)| id)
    }

    /// The commands that give each further name the cuts and the latency of its program.
    pub(crate) fn copy_faults(&self, world: &World) -> Vec<Command> {
        let (network, mut commands) = (world.network(), Vec::new());
        for (&name, &program) in self.owners.iter().filter(|(name, program)| name != program) {
            for server in world.nodes().iter().map(|node| Endpoint::from(node.id())) {
                for (from, to) in [(name.into(), server), (server, name.into())] {
                    let is_cut = network.is_cut(self.program_of(from), self.program_of(to));
                    if is_cut != network.is_cut(from, to) {
                        let (from, to, both) = (from.into(), to.into(), false);
                        commands.push(if is_cut {
                            Command::Cut { from, to, both }
                        } else {
                            Command::Heal { from, to, both }
                        });
                    }
                }
            }
            let latency = |id: ClientId| network.link(id.into(), ServerId::new(1).into()).latency;
            let (least, most) = latency(program);
            if latency(name) != (least, most) {
                let (client, latency) = (name, Some(Span::new(least, most)));
                commands.push(Command::ClientLatency { client, latency });
            }
        }
        commands
    }
}

pub(crate) fn is_running(node: ClientNode<'_>) -> bool {
    !node.is_killed() && !node.process().state().is_over()
}

fn is_connected(node: ClientNode<'_>) -> bool {
    is_running(node) && node.process().connection().is_some()
}

/// The session of a client, if the leader knows it.
pub(crate) fn live_session(world: &World, id: ClientId) -> Option<Credentials> {
    let credentials = session_of(world, id)?;
    let session = service_of_leader(world)?.session(credentials.session);
    session.map(|_| credentials)
}

/// The leader's service, once it can tell which sessions there are.
pub(crate) fn service_of_leader(world: &World) -> Option<&Service> {
    let leader = world.server(leader_of(world)?)?;
    leader.knows_all_sessions().then(|| leader.service())
}

/// Whether the leader lacks this session.
fn has_ended(world: &World, credentials: Credentials) -> bool {
    service_of_leader(world).is_some_and(|service| service.session(credentials.session).is_none())
}

/// Without a leader, no server can tell that a session has ended.
fn may_have_session(world: &World, id: ClientId) -> bool {
    session_of(world, id).is_some_and(|credentials| !has_ended(world, credentials))
}

pub(crate) fn session_of(world: &World, id: ClientId) -> Option<Credentials> {
    let node = world.client(id).filter(|node| is_running(*node))?;
    node.process().session()
}

fn is_free(world: &World, id: ClientId) -> bool {
    let Some(node) = world.client(id) else {
        return true;
    };
    if !node.process().is_program() || is_connected(node) {
        return false;
    }
    let Some(credentials) = node.process().session() else {
        return true;
    };
    // A newcomer must not inherit the fault that was aimed at its predecessor.
    (has_ended(world, credentials) || !is_running(node)) && !is_cut_off(world, id)
}

fn is_cut_off(world: &World, id: ClientId) -> bool {
    let mut servers = world.nodes().iter();
    servers.all(|server| world.network().is_cut(id.into(), server.id().into()))
}
