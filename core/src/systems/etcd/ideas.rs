//! What a reader could try next. The ideas lead from a first write through history and watches to leases and locks.

use super::api::{Bytes, KeyRange};
use super::language::Word;
use super::store::Store;
use super::{Etcd, committed, live_clients};
use crate::ids::ClientId;
use crate::sim::World;
use crate::systems::Idea;

const KEY: &str = "color";
const COLORS: [&str; 3] = ["red", "green", "blue"];
const LOCK: &str = "printer";

/// Clients that can begin an operation now. Names that were never used come last.
fn free_clients(world: &World) -> impl Iterator<Item = ClientId> {
    let idle = live_clients(world)
        .filter(|(id, it)| it.running().is_none() && !world.is_client_paused(*id));
    let names = (0..ClientId::LIMIT).filter_map(ClientId::from_position);
    idle.map(|(id, _)| id)
        .chain(names.filter(|id| world.client_outline(*id).is_none()))
}

fn ask(client: ClientId, label: impl Into<String>, operation: &str) -> Idea {
    Idea::new(label, format!("client {client} {operation}"))
}

pub(super) fn of(world: &World) -> Vec<Idea> {
    let (Some(server), Some(client)) = (committed(world), free_clients(world).next()) else {
        return Vec::new();
    };
    let store = server.store();
    let mut ideas = locks(world, store, client);
    ideas.extend(stale_read(world, store));
    ideas.extend(leases(world, store, client));
    let current = store.get(&KEY.into());
    let color = COLORS[current.map_or(0, |it| it.version as usize) % COLORS.len()];
    let put = ask(
        client,
        format!("set {KEY} to {color}"),
        &format!("put {KEY} {color}"),
    );
    let is_watched = live_clients(world).any(|(_, it)| it.watchers().next().is_some());
    match current {
        Some(kv) if !is_watched => {
            let from = kv.create_revision.max(store.compacted());
            let watcher = free_clients(world).nth(1).unwrap_or(client);
            ideas.push(ask(
                watcher,
                format!("watch {KEY} from revision {from}"),
                &format!("watch {KEY} --rev {from}"),
            ));
            ideas.push(put);
        }
        _ => ideas.push(put),
    }
    if let Some(kv) = current.filter(|it| it.version > 1) {
        let (past, now) = (kv.mod_revision - 1, store.revision());
        ideas.push(ask(
            client,
            format!("read {KEY} at revision {past}"),
            &format!("get {KEY} --rev {past}"),
        ));
        if store.compacted() <= past {
            ideas.push(ask(
                client,
                format!("compact at revision {now}"),
                &format!("compact {now}"),
            ));
        }
    }
    if store.leases().next().is_none() {
        ideas.push(ask(client, "grant a lease", "lease grant 2"));
        ideas.push(ask(client, "take a lock", &format!("lock {LOCK}")));
    }
    ideas
}

/// A holder is joined by a waiter, then paused until it loses the lock, and then it writes.
fn locks(world: &World, store: &Store, free: ClientId) -> Vec<Idea> {
    let all = live_clients(world)
        .flat_map(|(id, client)| client.locks().map(move |(name, lock)| (id, name, lock)));
    // A former holder comes first.
    let acquired = all.filter(|(.., lock)| !lock.is_awaited());
    let Some((holder, name, lock)) = acquired.min_by_key(|(.., lock)| lock.fence.revision) else {
        return Vec::new();
    };
    let word = Word(name);
    if store.get(&lock.fence.key).is_none() {
        let put = format!("put {KEY} stale");
        return vec![
            ask(
                holder,
                format!("let {holder} write with a fence"),
                &format!("{put} --fence {word}"),
            ),
            ask(holder, format!("let {holder} write without a fence"), &put),
        ];
    }
    let contends = |id: &ClientId| {
        super::client_of(world, *id).is_some_and(|it| it.locks().any(|(of, _)| of == name))
    };
    if live_clients(world).filter(|(id, _)| contends(id)).count() == 1 {
        let rival = free_clients(world).find(|id| !contends(id)).unwrap_or(free);
        return vec![ask(
            rival,
            format!("let {rival} wait for the lock"),
            &format!("lock {word}"),
        )];
    }
    if world.is_client_paused(holder) {
        return Vec::new();
    }
    vec![
        Idea::new(
            format!("pause the holder, {holder}"),
            format!("pause {holder}"),
        ),
        ask(holder, "release the lock", &format!("unlock {word}")),
    ]
}

/// A lease without keys gets one.
fn leases(world: &World, store: &Store, client: ClientId) -> Option<Idea> {
    let is_kept = |id| live_clients(world).any(|(_, it)| it.leases().any(|kept| kept == id));
    let (id, lease) = store.leases().find(|(id, _)| !is_kept(*id))?;
    Some(if lease.keys.is_empty() {
        ask(
            client,
            format!("attach a key to lease {id}"),
            &format!("put alive/{client} yes --lease {id}"),
        )
    } else {
        ask(
            client,
            format!("keep lease {id} alive"),
            &format!("lease keep-alive {id}"),
        )
    })
}

/// A client of a server that is cut off from the newest data reads without the leader.
fn stale_read(world: &World, store: &Store) -> Option<Idea> {
    world.network().cuts().next()?;
    free_clients(world).find_map(|client| {
        let at = world.client_outline(client)?.server?;
        let server = world.node(at)?.server_of::<Etcd>();
        let own = server.filter(|server| !server.is_starting())?.store();
        let all = KeyRange::all();
        let key: &Bytes = &store
            .pairs(&all, 0)
            .find(|it| it.mod_revision > own.revision())?
            .key;
        Some(ask(
            client,
            format!("read old data from {at}"),
            &format!("get {} --consistency s", Word(key)),
        ))
    })
}
