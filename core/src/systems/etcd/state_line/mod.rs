//! What the state line says about the store, leases, locks and clients. Raft's sentences are added to these.

mod leases;
mod locks;

use super::api::{Error, Request, Response};
use super::client::{Answer, Client, Failure};
use super::fact::brief;
use super::language::Operation;
use super::server::Server;
use super::store::Store;
use super::{Etcd, committed, live_clients};
use crate::ids::{ClientId, ServerId};
use crate::raft::RaftServer;
use crate::sentence::{Part, Sentence, Urgency, verb, words};
use crate::sim::host::ClientState;
use crate::sim::{Node, World};
use crate::time::Duration;
use crate::view::leader_of;

/// How long the state line mentions an answer.
const RECENT: Duration = Duration::from_millis(300);

type Said = (Urgency, Vec<Part>);

pub(super) fn tell(world: &World) -> Vec<Sentence> {
    let mut said = Vec::new();
    if let Some(newest) = committed(world) {
        let store = newest.store();
        said.extend(locks::tell(world, store));
        said.extend(leases::tell(world, store));
        said.extend(leases::slow_clients(world));
        for (id, client) in live_clients(world) {
            said.extend(waits(world, id, client));
            said.extend(lags(world, id, client, newest));
            said.extend(lost_watch(id, client));
        }
        said.extend(last_answer(world, store));
        let mut running = world.nodes().iter().filter_map(Node::server_of::<Etcd>);
        let is_applied = running.any(|server| server.store().revision() >= store.revision());
        let unapplied = if is_applied || store.revision() == 1 {
            ""
        } else {
            " No running server has applied that yet."
        };
        said.push((
            Urgency::Calm,
            words![summary(store), unapplied, watches(world)],
        ));
        said.extend(outsiders(world, newest));
    }
    said.into_iter()
        .map(|(urgency, parts)| Sentence::of_system(urgency, parts))
        .collect()
}

fn summary(store: &Store) -> Vec<Part> {
    let keys = match store.len() {
        0 => "no keys".into(),
        1 => "1 key".into(),
        keys => format!("{keys} keys"),
    };
    let leases = match store.leases().count() {
        0 => String::new(),
        1 => " and 1 lease".into(),
        leases => format!(" and {leases} leases"),
    };
    let history = match store.compacted() {
        ..=1 => String::new(),
        revision => format!(" Its history before revision {revision} is compacted."),
    };
    words![
        format!(
            "The store is at revision {} and has {keys}{leases}.",
            store.revision()
        ),
        history
    ]
}

/// The running servers that turn clients away.
fn outsiders(world: &World, newest: &Server) -> Option<Said> {
    let is_outside = |id: &ServerId| {
        !newest.members().contains(*id) && server(world, *id).is_some_and(Server::is_outside)
    };
    let ids = world.nodes().iter().map(Node::id).filter(is_outside);
    // A server that was never added has an empty log, and knows of no members.
    let was_member = |id: &ServerId| {
        world
            .configuration_of(*id)
            .is_some_and(|known| !known.members().is_empty())
    };
    let removed: Vec<_> = ids.filter(was_member).collect();
    let serve = verb(
        removed.len(),
        " was removed from the cluster and serves",
        " were removed from the cluster and serve",
    );
    (!removed.is_empty()).then(|| (Urgency::Calm, words![&removed[..], serve, " no clients."]))
}

fn lost_watch(id: ClientId, client: &Client) -> Option<Said> {
    let (keys, why) = client.lost_watch()?;
    Some((
        Urgency::Notable,
        words![id, format!(" has lost its watch on {keys}: {why}.")],
    ))
}

/// The only watch, or the clients that have watches.
fn watches(world: &World) -> Vec<Part> {
    let all =
        live_clients(world).flat_map(|(id, client)| client.watchers().map(move |it| (id, it)));
    let all: Vec<_> = all.collect();
    let mut clients: Vec<_> = all.iter().map(|(id, _)| *id).collect();
    clients.dedup();
    match all[..] {
        [] => Vec::new(),
        [(id, watcher)] => {
            let last = watcher
                .events
                .last()
                .map(|it| format!(" and has received revision {}", it.revision()));
            words![
                " ",
                id,
                format!(
                    " watches {}{}.",
                    watcher.watch.range(),
                    last.unwrap_or_default()
                )
            ]
        }
        _ => words![
            " ",
            &clients[..],
            verb(clients.len(), " has ", " have "),
            all.len(),
            " watches."
        ],
    }
}

/// The latest answer to any client, if it is a failure, may show old data, or is due to a missing key.
fn last_answer(world: &World, store: &Store) -> Option<Said> {
    let records =
        live_clients(world).filter_map(|(id, client)| Some((id, client.last_answered()?)));
    let (id, record) = records.max_by_key(|(_, it)| it.answer.as_ref().map(|(at, _)| *at))?;
    let (at, result) = record.answer.as_ref()?;
    if world.now().since(*at) > RECENT {
        return None;
    }
    let told = match (&record.operation, result) {
        // The name of the error does not say what the limit is.
        (
            operation,
            Err(Failure::Etcd(
                error @ (Error::TooManyOps | Error::RequestTooLarge | Error::LeaseTtlTooLarge),
            )),
        ) => {
            format!(
                " got {} for `{}`: {}.",
                error.name(),
                brief(operation),
                error.explain()
            )
        }
        (operation, Err(failure)) => format!(" got {} for `{}`.", failure.name(), brief(operation)),
        (Operation::Request(read @ Request::Range(range)), Ok(answer))
            if range.revision > 0 || range.serializable =>
        {
            format!(" read with `{}` and got {}.", brief(read), brief(answer))
        }
        (Operation::Request(Request::Txn(txn)), Ok(Answer::Reply(reply)))
            if matches!(
                reply.response,
                Response::Txn {
                    succeeded: false,
                    ..
                }
            ) =>
        {
            format!(
                "'s comparison has failed, and the key {} does not exist.",
                store.missing_key(txn)?
            )
        }
        _ => return None,
    };
    Some((Urgency::Notable, words![id, told]))
}

fn server(world: &World, id: ServerId) -> Option<&Server> {
    world.node(id)?.server_of::<Etcd>()
}

/// What keeps a client from its next answer.
fn waits(world: &World, id: ClientId, client: &Client) -> Option<Said> {
    if world.is_client_paused(id) {
        let renews = client
            .leases()
            .next()
            .map_or("", |_| " It renews no lease.");
        return Some((
            Urgency::Notable,
            words![id, " is paused and does not notice what happens.", renews],
        ));
    }
    let outline = world.client_outline(id)?;
    let at = outline.server?;
    let node = world.node(at)?;
    let is_cut = world.network().is_cut(id.into(), at.into())
        || world.network().is_cut(at.into(), id.into());
    let hitch = match () {
        () if is_cut => Some(words!["the link to ", at, " is cut"]),
        () if !node.is_up() => Some(words![at, " is down"]),
        () if node.is_paused() => Some(words![at, " is paused"]),
        () if server(world, at).is_some_and(Server::is_outside) => {
            Some(words![at, " is no member"])
        }
        () => None,
    };
    if outline.state != ClientState::Connected {
        return Some(match hitch {
            Some(hitch) => (
                Urgency::Notable,
                words![id, " tries to connect, but ", hitch, "."],
            ),
            None => (Urgency::Passing, words![id, " is connecting to ", at, "."]),
        });
    }
    let operation = &client.running()?.operation;
    let waits = words![
        id,
        " waits for ",
        at,
        format!(" to answer `{}`", brief(operation))
    ];
    let unready = server(world, at).and_then(|server| match () {
        () if server.is_starting() => Some(words![at, " has not caught up since it started"]),
        () if server.replica().leader().is_none() => Some(words![at, " knows no leader"]),
        () => None,
    });
    Some(match hitch.or(unready) {
        Some(hitch) => (Urgency::Deciding, words![waits, ", but ", hitch, "."]),
        None => (Urgency::Passing, words![waits, "."]),
    })
}

/// A client whose server is behind.
fn lags(world: &World, id: ClientId, client: &Client, newest: &Server) -> Option<Said> {
    let outline = world
        .client_outline(id)
        .filter(|it| it.state == ClientState::Connected)?;
    let (at, ahead) = (outline.server?, newest.replica().id());
    let (own, latest) = (
        server(world, at)
            .filter(|server| !server.is_starting())?
            .store()
            .revision(),
        newest.store().revision(),
    );
    if own >= latest {
        return None;
    }
    let leader = leader_of(world).unwrap_or(ahead);
    let is_cut_off =
        world.network().is_cut(leader.into(), at.into()) || world.node(at)?.is_paused();
    let watches = client
        .watchers()
        .next()
        .map_or("", |_| ", and its watches lag behind");
    let parts = words![
        id,
        " is connected to ",
        at,
        format!(", which is at revision {own} of {latest}. A serializable read by "),
        id,
        " may return old data",
        watches,
        "."
    ];
    Some((
        if is_cut_off {
            Urgency::Notable
        } else {
            Urgency::Passing
        },
        parts,
    ))
}
