//! The circle with its nodes, keys and pointers, the tables beside it, and the inspector's rows.

use super::Chord;
use super::circle::{BITS, Peer};
use super::client::Job;
use super::node::Node;
use super::state_line::progress;
use super::survey::{Survey, nodes_of};
use super::wire::list;
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::scene::{Cell, Look, Mark, Place, Pointer, Scene, Table, Tone};
use crate::sim::World;
use crate::sorting::SharedSort;

/// With more keys than this, the circle shows only ticks.
const NAMED_KEYS: usize = 12;
const MARKED_KEYS: usize = 200;
const SHOWN_OPERATIONS: usize = 5;

/// The latest operations of all clients, the newest first.
pub(super) fn latest(world: &World, most: usize) -> Vec<(ClientId, &Job)> {
    let mut jobs = Vec::new();
    for (id, client) in world.clients_of::<Chord>() {
        let own = client
            .waiting
            .front()
            .into_iter()
            .chain(client.finished.iter().rev());
        jobs.extend(own.take(most).map(|job| (id, job)));
    }
    jobs.shared_sort_by_key(|(_, job)| std::cmp::Reverse(job.invoked));
    jobs.truncate(most);
    jobs
}

/// The servers that a lookup has passed, and the one that is asked now. A finished path ends at the server that named the owner.
pub(super) fn path(survey: &Survey<'_>, client: ClientId, job: &Job) -> Vec<ServerId> {
    let known = match &job.end {
        Some(_) => job.answer().map(|it| it.path.clone()),
        None => progress(survey, client, job).map(|(path, asked)| [path, &[asked]].concat()),
    };
    known.unwrap_or_default()
}

fn keys_on(nodes: &[Node]) -> usize {
    nodes.iter().map(|it| it.store.len()).sum()
}

fn tone_of(survey: &Survey<'_>, pointer: Peer, is_right: bool) -> Tone {
    match (is_right, survey.is_live(pointer)) {
        (true, _) => Tone::Plain,
        (false, true) => Tone::Warning,
        (false, false) => Tone::Bad,
    }
}

pub(super) fn scene(world: &World) -> Scene {
    let survey = Survey::of(world);
    let mut scene = Scene::default();
    for id in world.nodes().iter().map(crate::sim::Node::id) {
        let nodes = nodes_of(world, id);
        let number = |it: &Node| it.position().number();
        let first = nodes
            .first()
            .map_or_else(|| survey.config.place(id, 0), number);
        let place = Place::Circle(first);
        scene.servers.push(if survey.joining.contains(&id) {
            Look::new(place, "joining", "It is looking for its place in the ring")
                .badge("", Tone::Quiet)
        } else {
            let keys = Some(keys_on(nodes)).filter(|it| *it > 0);
            Look::new(
                place,
                "member",
                "It owns the arc that ends at its number, and a green badge counts its keys",
            )
            .badge(
                keys.map(|it| it.to_string()).unwrap_or_default(),
                Tone::Plain,
            )
        });
        scene.marks.extend(nodes.iter().skip(1).map(|node| Mark {
            at: number(node),
            label: String::new(),
            owner: Some(id),
            tone: Tone::Plain,
        }));
    }
    for (index, node) in survey.members.iter().enumerate() {
        let (from, next) = (node.server(), node.successor());
        let tone = tone_of(&survey, next, next == survey.at(index + 1));
        let arrow = Pointer::new(from, "successor", next.server, tone);
        if !next.is_padding() {
            // The arrows of virtual nodes would cross the circle in all directions.
            let is_plain = survey.config.virtual_nodes == 1;
            scene
                .arrows
                .push(if is_plain { arrow } else { arrow.on_demand() });
        }
        let mut fingers: Vec<_> = node
            .fingers
            .iter()
            .flatten()
            .filter(|it| **it != next)
            .collect();
        fingers.dedup();
        let finger = |it: &Peer| Pointer::new(from, "finger", it.server, Tone::Good).on_demand();
        scene.arrows.extend(fingers.into_iter().map(finger));
    }
    let sought = latest(world, 1).pop();
    // The step to the owner is no hop, so it has a colour of its own.
    let to_owner = sought
        .and_then(|(_, job)| job.answer())
        .map(|it| Pointer::new(it.path[it.hops()], "owner", it.owner.server, Tone::Good));
    scene.arrows.extend(to_owner);
    let sought =
        sought.map(|(client, job)| (&job.request.operation.key, path(&survey, client, job)));
    let is_named = survey
        .members
        .iter()
        .map(|it| it.store.len())
        .sum::<usize>()
        <= NAMED_KEYS;
    let stored = survey
        .members
        .iter()
        .flat_map(|node| node.store.keys().map(|it| (it, node.server())));
    let others = stored.filter(|(key, _)| sought.as_ref().is_none_or(|(it, _)| it != key));
    scene
        .marks
        .extend(others.take(MARKED_KEYS).map(|(key, holder)| Mark {
            at: key.position.number(),
            label: if is_named {
                key.to_string()
            } else {
                String::new()
            },
            owner: Some(holder),
            tone: Tone::Good,
        }));
    if let Some((key, path)) = sought {
        let hop = |it: &[ServerId]| Pointer::new(it[0], "next hop", it[1], Tone::Busy);
        scene.arrows.extend(path.windows(2).map(hop));
        scene.marks.push(Mark {
            at: key.position.number(),
            label: key.to_string(),
            owner: survey.owner(key.position).map(|it| it.server),
            tone: Tone::Busy,
        });
    }
    scene
}

pub(super) fn board(world: &World) -> Vec<Table> {
    let survey = Survey::of(world);
    let operation = |(client, job): (ClientId, &Job)| {
        let names: Vec<_> = path(&survey, client, job)
            .iter()
            .map(ToString::to_string)
            .collect();
        let operation = &job.request.operation;
        vec![
            Cell::new(format!("{client}: {operation}")).about(client),
            Cell::new(operation.key.number().to_string()),
            Cell::new(names.join(" → ")),
            match job.outcome() {
                Some(Ok(text)) => Cell::new(text),
                Some(Err(text)) => Cell::new(text).tone(Tone::Bad),
                None => Cell::new("waiting").tone(Tone::Busy),
            },
        ]
    };
    // A server with virtual nodes has one row, for its first node.
    let first = |index: &usize| {
        let own = survey.at(*index);
        nodes_of(world, own.server)[0].pointers.own == own
    };
    let shares = shares(world, &survey);
    let largest = shares.iter().copied().max().unwrap_or(0);
    let server = |index: usize| {
        let (own, pointers) = (survey.at(index), &survey.members[index].pointers);
        let (before, share) = (pointers.predecessor, shares[own.server.position()]);
        vec![
            Cell::of(own.server),
            Cell::new(own.number().to_string()),
            Cell::new(list(&[before])).tone(tone_of(
                &survey,
                before,
                survey.has_right_predecessor(index),
            )),
            Cell::new(list(&pointers.successors)).tone(tone_of(
                &survey,
                pointers.successors[0],
                survey.has_right_list(index),
            )),
            Cell::new(keys_on(nodes_of(world, own.server)).to_string()),
            Cell::new(per_cent(&shares, own.server)).progress(share, largest),
        ]
    };
    vec![
        Table::new(
            "Lookups",
            ["Request", "Number", "Path", "Result"],
            latest(world, SHOWN_OPERATIONS).into_iter().map(operation),
            "No client has looked up a key yet.",
        ),
        Table::new(
            "Ring",
            ["Server", "Number", "Before", "After", "Keys", "Share"],
            (0..survey.members.len()).filter(first).map(server),
            "No server is in the ring.",
        ),
    ]
}

/// How many numbers each server owns, S1 first.
pub(super) fn shares(world: &World, survey: &Survey<'_>) -> Vec<u64> {
    world
        .nodes()
        .iter()
        .map(|node| survey.share(node.id()))
        .collect()
}

/// A server's share of the circle. The running sum is rounded, so that all shares add up to 100.
pub(super) fn per_cent(shares: &[u64], server: ServerId) -> String {
    let sum =
        |count: usize| (shares[..count].iter().sum::<u64>() * 1_000 + (1 << (BITS - 1))) >> BITS;
    let tenths = sum(server.position() + 1) - sum(server.position());
    format!("{}.{} %", tenths / 10, tenths % 10)
}

pub(super) fn inspect(world: &World, of: Endpoint) -> Vec<(&'static str, String)> {
    let Endpoint::Server(id) = of else {
        return Vec::new();
    };
    let nodes = nodes_of(world, id);
    let Some(node) = nodes.first() else {
        return Vec::new();
    };
    let numbers: Vec<_> = nodes
        .iter()
        .map(|it| it.pointers.own.number().to_string())
        .collect();
    let mut rows = vec![("number", numbers.join(", "))];
    if node.is_member() {
        let mut fingers: Vec<_> = node.shown_fingers().enumerate().collect();
        fingers.dedup_by_key(|(_, it)| *it);
        let finger =
            |(index, it): (usize, Option<Peer>)| Some(format!("+{}: {}", 1 << index, it?.server));
        let fingers: Vec<_> = fingers.into_iter().filter_map(finger).collect();
        let keys = nodes.iter().flat_map(|it| it.store.keys()).take(NAMED_KEYS);
        let mut keys: Vec<_> = keys.map(ToString::to_string).collect();
        keys.extend(
            (keys_on(nodes) > NAMED_KEYS).then(|| format!("{} more", keys_on(nodes) - NAMED_KEYS)),
        );
        let or_none = |all: Vec<String>| {
            if all.is_empty() {
                "none".into()
            } else {
                all.join(", ")
            }
        };
        rows.extend([
            ("predecessor", list(&[node.pointers.predecessor])),
            ("successors", list(&node.pointers.successors)),
            ("fingers", or_none(fingers)),
            (
                "share of the circle",
                per_cent(&shares(world, &Survey::of(world)), id),
            ),
            ("keys", or_none(keys)),
        ]);
    }
    rows
}
