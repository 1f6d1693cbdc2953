//! What a reader could try next. The ideas lead from a cached read through a write that waits to locks and sequencers.

use super::api::Path;
use super::client::{Client, Phase};
use super::database::Database;
use super::{chosen_database, live_clients, master};
use crate::ids::ClientId;
use crate::sim::World;
use crate::systems::Idea;

const FILE: &str = "/config";
const LOCK: &str = "/primary";
const COLORS: [&str; 3] = ["red", "green", "blue"];

fn ask(client: ClientId, label: impl Into<String>, operation: &str) -> Idea {
    Idea::new(label, format!("client {client} {operation}"))
}

/// The first client that can begin an operation now and is not excluded. Names that were never used come last.
fn free_client(world: &World, is_excluded: impl Fn(&Client) -> bool) -> Option<ClientId> {
    let is_free = |id, client: &Client| {
        client.current().is_none() && !world.is_client_paused(id) && !is_excluded(client)
    };
    let idle = live_clients(world)
        .filter(|(id, it)| is_free(*id, it))
        .map(|(id, _)| id);
    let names = (0..ClientId::LIMIT).filter_map(ClientId::from_position);
    idle.chain(names.filter(|id| world.client_outline(*id).is_none()))
        .next()
}

pub(super) fn of(world: &World) -> Vec<Idea> {
    let (Some((id, ..)), Ok(file), Ok(lock)) =
        (master(world), Path::parse(FILE), Path::parse(LOCK))
    else {
        return Vec::new();
    };
    let database = &*chosen_database(world);
    let paused = live_clients(world).filter(|(id, _)| world.is_client_paused(*id));
    let mut resume: Vec<_> = paused
        .map(|(id, _)| Idea::new(format!("resume {id}"), format!("resume {id}")))
        .collect();
    let (caching, locking) = (
        caches(world, database, &file),
        locks(world, database, &lock),
    );
    let is_lock_in_use = database.node(&lock).is_some();
    let mut ideas = if is_lock_in_use {
        [locking, caching]
    } else {
        [caching, locking]
    }
    .concat();
    ideas.splice(ideas.len().min(1)..ideas.len().min(1), resume.drain(..));
    if database.sessions().next().is_some() {
        ideas.insert(
            ideas.len().min(2),
            Idea::new(format!("crash the master, {id}"), format!("crash {id}")),
        );
    }
    ideas
}

fn caches(world: &World, database: &Database, file: &Path) -> Vec<Idea> {
    let has_copy = |client: &Client| client.cache().any(|(path, _)| path == file);
    let generation = database
        .node(file)
        .map_or(0, |it| it.stat.content_generation);
    let color = COLORS[generation as usize % COLORS.len()];
    let writer = free_client(world, has_copy);
    let write = writer.map(|id| {
        ask(
            id,
            format!("let {id} write {FILE}"),
            &format!("write {FILE} {color}"),
        )
    });
    let cacher = live_clients(world)
        .find(|(_, it)| has_copy(it))
        .map(|(id, _)| id);
    let read = |id, label| ask(id, label, &format!("read {FILE}"));
    let ideas = match cacher {
        _ if generation == 0 => vec![write],
        None => vec![
            writer.map(|id| read(id, format!("let {id} read and cache {FILE}"))),
            write,
        ],
        Some(id) if world.is_client_paused(id) => vec![write],
        Some(id) => vec![
            Some(read(id, format!("let {id} read {FILE} again"))),
            Some(Idea::new(
                format!("pause {id}, which caches {FILE}"),
                format!("pause {id}"),
            )),
            write,
        ],
    };
    ideas.into_iter().flatten().collect()
}

fn locks(world: &World, database: &Database, lock: &Path) -> Vec<Idea> {
    let mut ideas = Vec::new();
    for (id, client) in live_clients(world) {
        if client.phase() == Phase::Expired && client.sequencer(lock).is_some() {
            let write = format!("write {FILE} stale --sequencer {LOCK}");
            ideas.push(ask(
                id,
                format!("let {id} write with its old sequencer"),
                &write,
            ));
        }
    }
    let has_waiter = live_clients(world).any(|(_, it)| it.awaited().any(|it| it == lock));
    let holder = database
        .lock(lock)
        .and_then(|it| it.holders.keys().next())
        .map(|it| it.client);
    let other = free_client(world, |it| it.sequencer(lock).is_some());
    match (holder, other) {
        (Some(holder), _) if has_waiter => {
            ideas.push(Idea::new(
                format!("pause the holder, {holder}"),
                format!("pause {holder}"),
            ));
            ideas.push(ask(
                holder,
                format!("let {holder} release the lock"),
                &format!("release {LOCK}"),
            ));
        }
        (Some(_), Some(id)) => ideas.push(ask(
            id,
            format!("let {id} wait for the lock"),
            &format!("acquire {LOCK}"),
        )),
        (None, Some(id)) if !has_waiter => {
            ideas.push(ask(
                id,
                format!("let {id} acquire the lock {LOCK}"),
                &format!("acquire {LOCK} --lock-delay 500ms"),
            ));
        }
        _ => {}
    }
    ideas
}
