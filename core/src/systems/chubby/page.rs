//! Chubby's entries in the menus and its rows in the inspector.

use super::api::Action;
use super::client::Phase;
use super::language::Verb;
use super::{Chubby, client_of};
use crate::ids::Endpoint;
use crate::sim::World;
use crate::systems::Idea;

pub(super) fn acts(world: &World, on: Endpoint) -> Vec<Idea> {
    let Endpoint::Client(id) = on else {
        return Vec::new();
    };
    let Some(client) = client_of(world, id) else {
        return Vec::new();
    };
    let act = |label: String, request: String| Idea::new(label, format!("client {id} {request}"));
    let number = client.records().map(|it| it.number).max().unwrap_or(0) + 1;
    let records = world
        .clients_of::<Chubby>()
        .flat_map(|(_, client)| client.records());
    let writes =
        records.filter(|record| matches!(record.operation.verb, Verb::Call(Action::Write { .. })));
    let needs_no_quotes = |path: &&str| {
        path.chars()
            .all(|letter| letter.is_alphanumeric() || letter == '/')
    };
    let file = writes
        .max_by_key(|record| record.invoked)
        .map(|record| record.operation.path.as_str())
        .filter(needs_no_quotes)
        .unwrap_or("/config");
    let mut acts = vec![
        act(format!("Read {file}"), format!("read {file}")),
        act(
            format!("Write {file}"),
            format!("write {file} {id}{number}"),
        ),
    ];
    let locks: Vec<_> = client
        .held()
        .map(|it| &it.path)
        .chain(client.awaited())
        .take(3)
        .collect();
    for path in &locks {
        acts.push(act(
            format!("Release {path}"),
            format!("release {}", path.quoted()),
        ));
    }
    if locks.is_empty() {
        acts.push(act("Acquire /primary".into(), "acquire /primary".into()));
    }
    let with_sequencer = client
        .handles()
        .filter(|(path, _)| client.sequencer(path).is_some());
    acts.extend(with_sequencer.take(1).map(|(path, _)| {
        act(
            format!("Check its sequencer of {path}"),
            format!("check-sequencer {}", path.quoted()),
        )
    }));
    acts
}

pub(super) fn inspect(world: &World, of: Endpoint) -> Vec<(&'static str, String)> {
    let list = |items: Vec<String>| match items.len() {
        0 => "none".to_owned(),
        1..=8 => items.join(", "),
        all => format!("{}, and {} more", items[..8].join(", "), all - 8),
    };
    match of {
        Endpoint::Client(id) => client_of(world, id).map_or_else(Vec::new, |client| {
            let session = match client.phase() {
                Phase::None => "none".to_owned(),
                Phase::Opening => "opening".to_owned(),
                Phase::Safe => format!("safe until {}", client.lease_end()),
                Phase::Jeopardy { until } => format!("in jeopardy, with grace until {until}"),
                Phase::Expired => "expired".to_owned(),
            };
            let cache = client.cache().map(|(path, it)| match &it.node {
                Some(node) => format!("{path} = {node}"),
                None => format!("{path} does not exist"),
            });
            let handles = client.handles().filter(|(_, it)| it.is_open());
            vec![
                ("own session", session),
                (
                    "sequencers",
                    list(client.held().map(ToString::to_string).collect()),
                ),
                ("cache", list(cache.collect())),
                (
                    "handles",
                    list(handles.map(|(path, _)| path.to_string()).collect()),
                ),
            ]
        }),
        Endpoint::Server(id) => {
            let node = world.node(id);
            let master = node.and_then(|it| it.server_of::<Chubby>()?.master());
            node.zip(master).map_or_else(Vec::new, |(node, master)| {
                let leases = master.sessions().map(|(id, it)| {
                    format!(
                        "{} until {}",
                        id.client,
                        node.clock().true_time(it.lease_end)
                    )
                });
                let copies = master.sessions().flat_map(|(id, it)| {
                    it.cached
                        .iter()
                        .map(move |path| format!("{path} at {}", id.client))
                });
                vec![
                    ("client epoch", master.epoch().to_string()),
                    ("session leases", list(leases.collect())),
                    ("cached copies", list(copies.collect())),
                ]
            })
        }
    }
}
