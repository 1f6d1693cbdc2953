//! What the state line says about the store, leases, locks and clients. Raft's sentences are added to these.

use std::collections::BTreeMap;

use super::api::{Bytes, Request};
use super::client::Client;
use super::fact::{brief, list, prize};
use super::language::Operation;
use super::server::Server;
use super::store::Store;
use super::{Etcd, live_clients, newest};
use crate::ids::{ClientId, ServerId};
use crate::raft::RaftServer;
use crate::sentence::{Part, Sentence, Urgency, verb, words};
use crate::sim::World;
use crate::sim::host::ClientState;
use crate::time::Duration;
use crate::view::leader_of;

/// How long the state line mentions an answer.
const RECENT: Duration = Duration::from_millis(300);

type Said = (Urgency, Vec<Part>);

pub(super) fn tell(world: &World) -> Vec<Sentence> {
    let mut said = Vec::new();
    if let Some(newest) = newest(world) {
        said.extend(locks(world, newest.store()));
        said.extend(leases(world, newest.store()));
        for (id, client) in live_clients(world) {
            said.extend(waits(world, id, client));
            said.extend(lags(world, id, client, newest));
        }
        said.extend(last_answer(world));
        said.push((
            Urgency::Calm,
            words![summary(newest.store()), watches(world)],
        ));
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

/// The latest answer to any client, if it is a failure or may show old data.
fn last_answer(world: &World) -> Option<Said> {
    let records =
        live_clients(world).filter_map(|(id, client)| Some((id, client.last_answered()?)));
    let (id, record) = records.max_by_key(|(_, it)| it.answer.as_ref().map(|(at, _)| *at))?;
    let (at, result) = record.answer.as_ref()?;
    if world.now().since(*at) > RECENT {
        return None;
    }
    let told = match (&record.operation, result) {
        (operation, Err(failure)) => format!(" got {} for `{}`.", failure.name(), brief(operation)),
        (Operation::Request(read @ Request::Range(range)), Ok(answer))
            if range.revision > 0 || range.serializable =>
        {
            format!(" read with `{}` and got {}.", brief(read), brief(answer))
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
    let lacks_leader = server(world, at).is_some_and(|it| it.replica().leader().is_none());
    Some(
        match hitch.or_else(|| lacks_leader.then(|| words![at, " knows no leader"])) {
            Some(hitch) => (Urgency::Deciding, words![waits, ", but ", hitch, "."]),
            None => (Urgency::Passing, words![waits, "."]),
        },
    )
}

/// A client whose server is behind.
fn lags(world: &World, id: ClientId, client: &Client, newest: &Server) -> Option<Said> {
    let outline = world
        .client_outline(id)
        .filter(|it| it.state == ClientState::Connected)?;
    let (at, ahead) = (outline.server?, newest.replica().id());
    let (own, latest) = (
        server(world, at)?.store().revision(),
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

/// The next lease to expire among those that no running client renews.
fn leases(world: &World, store: &Store) -> Option<Said> {
    store.leases().next()?;
    let Some(leader) = leader_of(world) else {
        return Some((
            Urgency::Notable,
            words!["No lease expires while there is no leader."],
        ));
    };
    let node = world.node(leader).filter(|it| !it.is_paused())?;
    let server = server(world, leader)?;
    let awake = live_clients(world).filter(|(id, _)| !world.is_client_paused(*id));
    let renewed: Vec<_> = awake.flat_map(|(_, client)| client.leases()).collect();
    let neglected = server
        .deadlines()
        .filter(|(lease, _)| !renewed.contains(lease));
    let with_keys = neglected.filter_map(|(id, at)| {
        Some((
            at,
            id,
            server.store().lease(id).filter(|it| !it.keys.is_empty())?,
        ))
    });
    let (deadline, id, lease) = with_keys.min_by_key(|(at, ..)| *at)?;
    let keys: Vec<_> = lease.keys.iter().collect();
    let keys = list(keys.into_iter());
    if server.is_ending(id) {
        let parts = words![
            leader,
            format!(" has proposed to revoke lease {id}. The commit will delete {keys}.")
        ];
        return Some((Urgency::Deciding, parts));
    }
    let left = node.clock().true_time(deadline).since(world.now());
    let parts = words![
        format!("No client keeps lease {id} alive. Unless it is renewed, it expires in "),
        left,
        format!(" and takes {keys} with it.")
    ];
    Some((Urgency::Notable, parts))
}

/// The clients that take part in one lock or election.
#[derive(Default)]
struct Line {
    holds: Vec<ClientId>,
    /// They believe that they hold the lock, but their keys are gone.
    mistaken: Vec<ClientId>,
    waits: Vec<ClientId>,
    is_election: bool,
}

fn locks(world: &World, store: &Store) -> Vec<Said> {
    let mut lines: BTreeMap<&Bytes, Line> = BTreeMap::new();
    for (id, client) in live_clients(world) {
        for (name, lock) in client.locks() {
            let line = lines.entry(name).or_default();
            line.is_election |= lock.proposal.is_some();
            let key = store
                .get(&lock.fence.key)
                .filter(|it| it.create_revision == lock.fence.revision);
            // After a restart, every running server may be behind the client.
            let is_gone = key.is_none() && store.revision() >= lock.fence.revision;
            match (lock.is_held(), is_gone) {
                (true, false) => line.holds.push(id),
                (true, true) => line.mistaken.push(id),
                _ if lock.is_awaited() => line.waits.push(id),
                _ => {}
            }
        }
    }
    lines
        .into_iter()
        .filter_map(|(name, line)| line.tell(name))
        .collect()
}

impl Line {
    fn tell(&self, name: &Bytes) -> Option<Said> {
        let prize = prize(name, self.is_election);
        let (holds, mistaken, waits) = (&self.holds[..], &self.mistaken[..], &self.waits[..]);
        let hold = |clients: &[ClientId]| verb(clients.len(), " holds ", " hold ");
        let wait = verb(waits.len(), " waits", " wait");
        let parts = match (mistaken, holds, waits) {
            ([], [], []) => return None,
            ([], [], _) => words![waits, wait, " for ", prize, "."],
            ([], _, []) => words![holds, hold(holds), prize, "."],
            ([], ..) => words![holds, hold(holds), prize, ", and ", waits, wait, " for it."],
            ([first, ..], ..) => {
                let belief = words![
                    *first,
                    " believes that it holds ",
                    prize,
                    ", but its key is gone."
                ];
                match holds {
                    [] => belief,
                    _ => words![belief, " ", holds, hold(holds), "it now."],
                }
            }
        };
        Some((
            if mistaken.is_empty() {
                Urgency::Notable
            } else {
                Urgency::Deciding
            },
            parts,
        ))
    }
}
