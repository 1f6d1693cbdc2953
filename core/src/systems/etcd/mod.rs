//! etcd v3 on this crate's Raft replica: a key-value store with revisions, transactions, leases and watches.
//!
//! `docs/systems/etcd.md` describes it for users. A request that fails changes nothing.
//!
//! | file | concern |
//! |---|---|
//! | `api`, `bytes`, `error` | requests, responses and errors |
//! | `store`, `state` | the state machine, and the commands in the log |
//! | `server`, `client`, `wire` | the server, the client library, and their messages |
//! | `members` | changes of the members, and their health check |
//! | `rules`, `timing` | what can be switched off, and how long things take |
//! | `language` | operations and conditions in scripts |
//! | `fact`, `state_line`, `ideas` | the story, the state line, and what to try next |
//! | `history`, `revisions` | its data for the pictures of the same names |
//! | `cards`, `knowledge` | its data for the picture `clients` |
//! | `check` | the invariants |
//! | `trace` | the replay of traces from a real etcd |
//! | `workload` | the operations of random runs |

pub(crate) mod api;
mod bytes;
mod cards;
mod check;
pub(crate) mod client;
mod error;
mod fact;
mod history;
mod ideas;
mod knowledge;
pub(crate) mod language;
mod members;
mod revisions;
mod rules;
pub(crate) mod server;
pub(crate) mod state;
mod state_line;
pub(crate) mod store;
#[cfg(test)]
mod tests;
mod timing;
pub mod trace;
mod wire;
mod workload;

use crate::base::direct::Numbered;
use crate::concern::CallKey;
use crate::file_server::Token;
use crate::ids::{ClientId, ServerId};
use crate::machine::PeerMessage;
use crate::raft::{self, PreVote, RaftServer};
use crate::sim::host::{Dice, RandomRun, Service};
use crate::sim::{AnyRaftCluster, Impossible, Node, RaftCluster, Settings, World};
use crate::spec::{Ability, Call, Manual, Spec};
use crate::systems::System;
use crate::time::{Duration, Time};
use crate::view::form::Feeds;
use crate::view::{Parameter, Pictures};

pub(crate) use check::CHECKS;
use client::Client;
pub use rules::Rules;
use server::Server;
use state::Command;
pub use state_line::claim;
pub(crate) use timing::{fast_clock, seconds};
pub use wire::MessageKind;
use wire::Peer;

pub(crate) const SPEC: Spec = Spec {
    manual: Manual {
        title: "etcd",
        about: "The servers replicate a key-value store with revisions, leases and watches",
        ..Spec::SERVICE.manual
    },
    operations: if cfg!(feature = "etcd") {
        language::OPERATIONS
    } else {
        &[]
    },
    client_conditions: if cfg!(feature = "etcd") {
        language::CLIENT_CONDITIONS
    } else {
        &[]
    },
    conditions: if cfg!(feature = "etcd") {
        language::CONDITIONS
    } else {
        &[]
    },
    equivalents: if cfg!(feature = "etcd") {
        language::EQUIVALENTS
    } else {
        &[]
    },
    tool: Some("etcdctl"),
    abilities: &[
        Ability::Leader,
        Ability::Membership,
        Ability::Snapshots,
        Ability::Clients,
        Ability::ClientConnections,
        Ability::ReadIndex,
        Ability::Revisions,
        Ability::DirectWrites,
    ],
    usual_servers: 3,
    rules: Rules::list(),
    timers: 2,
    client_timers: 1,
    ..Spec::SERVICE_ON_RAFT
};

pub(crate) const PICTURES: Pictures = Pictures {
    state_line: state_line::tell,
    ideas: ideas::of,
    history: Some((history::observe, history::copies)),
    clients: Some(cards::fill),
    revisions: Some(revisions::fill),
    parameters: &[Parameter::new(
        "Election timeout",
        "election-timeout",
        &["150ms..300ms", "300ms..600ms", "500ms..1s"],
    )],
    forms: Feeds {
        standing: revisions::standing,
        holds: revisions::holds,
        expiry: revisions::expiry,
        ..Feeds::DEFAULT
    },
    ..Pictures::DEFAULT
};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Etcd;

impl Service for Etcd {
    const SYSTEM: System = System::Etcd;
    const RAFT: Option<&'static dyn AnyRaftCluster> = Some(&Self);

    type Server = Server;
    type Client = Client;
    type Message = Peer;
    type Request = wire::ToServer;
    type Response = wire::ToClient;
    type Disk = raft::Durable<Command>;
    type Fact = fact::Fact;
    type Operation = language::Operation;

    /// etcd always checks the quorum, and has asked for pre-votes by default since 3.5. It turns removed members
    /// away by its own list of them.
    fn configure(settings: &mut Settings) {
        settings.raft.check_quorum = true;
        settings.raft.pre_vote = PreVote::On;
        settings.raft.ignore_outsiders = false;
    }

    fn operation(call: &Call) -> Self::Operation {
        language::operation(call)
    }

    fn check_call(world: &World, _client: ClientId, call: &Call) -> Result<(), Impossible> {
        members::check_machine(world, call)
    }

    fn check_members(
        world: &World,
        leader: ServerId,
        target: &raft::Configuration,
    ) -> Result<(), Impossible> {
        members::check_command(world, leader, target)
    }

    fn holds(world: &World, client: Option<ClientId>, condition: &Call) -> bool {
        language::holds(world, client, condition)
    }

    fn actual(world: &World, client: Option<ClientId>, condition: &Call) -> Option<String> {
        language::actual(world, client, condition)
    }

    /// The token of a lock is the create revision of the holder's key.
    fn tokens(world: &World, client: ClientId) -> Vec<Token> {
        let locks = client_of(world, client).into_iter().flat_map(Client::locks);
        let held = locks.filter(|(_, lock)| lock.is_held());
        held.map(|(name, lock)| Token {
            lock: String::from_utf8_lossy(name).into(),
            order: lock.fence.revision.unsigned_abs(),
            text: lock.fence.revision.to_string().into(),
        })
        .collect()
    }

    fn observable(server: &Server) -> String {
        let (store, state) = (server.store(), RaftServer::state(server));
        let pairs = store
            .pairs(&api::KeyRange::all(), 0)
            .map(|kv| {
                let (key, value, created, modified) =
                    (&kv.key, &kv.value, kv.create_revision, kv.mod_revision);
                format!(
                    "key {key:?} {value:?} {created} {modified} {} {}",
                    kv.version,
                    state.number_of(kv.lease)
                )
            })
            .collect::<Vec<_>>();
        let leases = store
            .leases()
            .map(|(id, lease)| (state.number_of(id), lease.ttl));
        let mut leases: Vec<_> = leases.collect();
        leases.sort_unstable();
        let leases = leases
            .iter()
            .map(|(number, ttl)| format!("lease {number} {ttl}"));
        let header = format!("revision {} {}", store.revision(), store.compacted());
        let lines: Vec<_> = std::iter::once(header).chain(pairs).chain(leases).collect();
        lines.join("\n")
    }

    fn workload(dice: &mut Dice, now: Time) -> Vec<String> {
        workload::operations(dice, now)
    }

    fn random_run(dice: &mut Dice, settings: &Settings, length: Duration) -> RandomRun {
        workload::random_run(dice, settings.servers, length.as_millis())
    }

    fn recovery_check(world: &World) -> Vec<String> {
        workload::recovery_check(world)
    }
}

impl RaftCluster for Etcd {
    type Command = Command;

    fn server(node: &Node) -> Option<&impl RaftServer<Command>> {
        node.server_of::<Self>()
    }

    fn disk(node: &Node) -> Option<&raft::Durable<Command>> {
        node.disk_of::<Self>()
    }

    fn message(message: &PeerMessage) -> Option<&raft::Message<Command>> {
        match message.downcast()? {
            Peer::Raft(message) => Some(message),
            _ => None,
        }
    }

    fn given_command(write: Numbered) -> Command {
        Command::direct(write)
    }

    fn call(command: &Self::Command) -> Option<CallKey> {
        let direct = command.direct_number.0.map(CallKey::direct);
        direct.or_else(|| Some(command.call?.key()))
    }
}

/// A server with the committed store: it has applied every entry that any server has. It may have crashed since.
pub(crate) fn committed(world: &World) -> Option<&Server> {
    let nodes = world.foremost().into_iter().chain(world.nodes());
    let servers = nodes.filter_map(Node::server_of::<Etcd>);
    servers.max_by_key(|server| server.applied())
}

/// A client that has been started. A killed client keeps its last state.
pub(crate) fn client_of(world: &World, id: ClientId) -> Option<&Client> {
    world.client_in::<Etcd>(id)
}

/// The clients that are neither killed nor closed.
fn live_clients(world: &World) -> impl Iterator<Item = (ClientId, &Client)> {
    let is_live = |id| {
        world
            .client_outline(id)
            .is_some_and(|it| it.server.is_some())
    };
    world
        .clients_of::<Etcd>()
        .filter(move |(id, _)| is_live(*id))
}
