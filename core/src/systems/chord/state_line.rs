//! The state line, and what to try next.

use super::Chord;
use super::circle::Peer;
use super::client::{ATTEMPTS, Client, Job};
use super::fact::count;
use super::node::Node;
use super::survey::{Survey, nodes_of};
use super::wire::{Failure, Verb};
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::kit;
use crate::sentence::{Part, Sentence, Urgency, verb, words};
use crate::sim::World;
use crate::sorting::SharedSort;
use crate::systems::Idea;

/// Names for the keys that menus and ideas use.
pub(super) const FRUITS: [&str; 8] = [
    "apple", "cherry", "grape", "lemon", "mango", "olive", "peach", "plum",
];

pub(super) fn tell(world: &World) -> Vec<Sentence> {
    let survey = Survey::of(world);
    let (urgency, ring) = of_ring(world, &survey);
    let mut sentences = vec![Sentence::of_system(urgency, ring)];
    sentences.extend(of_silence(world, &survey));
    let running = world
        .clients_of::<Chord>()
        .filter(|(id, _)| !world.is_client_killed(*id));
    let mut clients: Vec<_> = running
        .filter_map(|(id, client)| {
            Some((
                id,
                client,
                client.waiting.front().or(client.finished.back())?,
            ))
        })
        .collect();
    clients.shared_sort_by_key(|(.., job)| std::cmp::Reverse(job.invoked));
    let jobs = clients.into_iter();
    sentences.extend(jobs.map(|(id, client, job)| of_job(world, &survey, id, client, job)));
    sentences.shared_sort_by_key(|sentence| sentence.urgency);
    sentences
}

/// Up to three servers by name, and more by their number.
fn some(servers: &[ServerId]) -> Vec<Part> {
    if servers.len() > 3 {
        words![servers.len(), " servers"]
    } else {
        words![servers]
    }
}

/// The worst that is true of the ring.
#[rustfmt::skip]
fn of_ring(world: &World, survey: &Survey<'_>) -> (Urgency, Vec<Part>) {
    use Urgency::{Calm, Deciding, Notable, Stuck};
    let members = &survey.members;
    if members.is_empty() {
        return (Stuck, words!["No running server is in the ring, so there is no ring to join."]);
    }
    if let Some(lost) = members.iter().find(|it| survey.best_successor(it).is_none()) {
        return (Stuck, words![lost.server(), " knows no live successor, so it cannot repair its list."]);
    }
    let rings = survey.rings();
    if let [one, other, ..] = &rings[..] {
        let [one, other] = [one, other].map(|ring| survey.at(ring[0]).server);
        return (Stuck, words!["The successors form ", rings.len(), " separate rings. ", one, " is in one, and ", other, " in another."]);
    }
    if let Some((node, _)) = survey.wrong_successors().find(|(it, _)| !survey.is_live(it.successor())) {
        return (Deciding, words![node.server(), " still points at ", node.successor().server, ", and has not noticed its crash. Its list has a live node to fall back on."]);
    }
    for (node, _) in survey.wrong_successors() {
        let is_skipped = |peer: &Peer| survey.is_live(*peer) && peer.position.is_between(node.position(), node.successor().position);
        if let Some(Peer { server: dropped, .. }) = node.pointers.dropped.filter(is_skipped) {
            return (Deciding, words![node.server(), " has taken ", dropped, " for dead and points past it, at ", node.successor().server, ". ", dropped, " has not crashed."]);
        }
    }
    if let Some((node, next)) = survey.wrong_successors().next() {
        return (Deciding, words![next.server, " has joined, but ", node.server(), " still points past it, at ", node.successor().server, "."]);
    }
    if let joining @ [_, ..] = &survey.joining[..] {
        let has = verb(joining.len(), " has", " have");
        if members.iter().all(|it| it.server().number() > survey.config.contacts) {
            return (Stuck, words![some(joining), has, " no way to join: no founder is in the ring to be asked."]);
        }
        return (Deciding, words![some(joining), has, " yet to join the ring."]);
    }
    if let Some((key, holder, owner)) = survey.misplaced_key() {
        return (Notable, words![holder, format!(" holds “{key}”, which now belongs to "), owner.server, "."]);
    }
    let predecessor = (0..members.len()).find(|it| !survey.has_right_predecessor(*it)).map(|it| (it, "predecessor"));
    let list = || (0..members.len()).find(|it| !survey.has_right_list(*it)).map(|it| (it, "list of further successors"));
    if let Some((index, what)) = predecessor.or_else(list) {
        return (Notable, words!["Every first successor is right, but the ", what, " of ", survey.at(index).server, " is out of date."]);
    }
    let servers = world.nodes().iter().filter(|it| it.is_up()).count();
    let ring = format!("{} one ring", verb(servers, "forms", "form"));
    let fingers = match survey.with_stale_fingers() {
        _ if !survey.config.fingers => ". Without fingers, a lookup walks from successor to successor.",
        0 => ", and every pointer is right.",
        _ => ". Some fingers are missing or out of date, which only slows lookups down.",
    };
    (Calm, words![count(servers, "server"), " ", ring, fingers])
}

/// A fault that makes a live node look dead.
fn of_silence(world: &World, survey: &Survey<'_>) -> Option<Sentence> {
    let timeout = survey.config.timeout;
    let is_paused = |id| world.node(id).is_some_and(crate::sim::Node::is_paused);
    let mut members = survey.members.iter();
    members.find_map(|node| {
        let (own, next) = (node.server(), node.successor().server);
        (!is_paused(own) && survey.is_live(node.successor())).then_some(())?;
        let waits = words![own, " needs answers from its successor ", next];
        let limit = format!(" takes a node for dead after {timeout} of silence (peer-timeout).");
        let obstacle = kit::obstacle(world, own.into(), next, timeout)?;
        Some(Sentence {
            urgency: Urgency::Deciding,
            ..obstacle.tell(waits, words![own, limit])
        })
    })
}

/// The path so far of a client's present lookup, and the server that is asked now.
pub(super) fn progress<'a>(
    survey: &Survey<'a>,
    client: ClientId,
    job: &Job,
) -> Option<(&'a [ServerId], ServerId)> {
    let mut errands = survey.members.iter().flat_map(|it| Node::errands(it));
    let (_, path, asked) = errands.find(|(it, ..)| {
        it.connection.client_position() == client.position() as u64 && it.request == job.request
    })?;
    Some((path, asked))
}

#[rustfmt::skip]
fn of_job(world: &World, survey: &Survey<'_>, id: ClientId, client: &Client, job: &Job) -> Sentence {
    let operation = &job.request.operation;
    let (name, number) = (operation.key.to_string(), operation.key.number().to_string());
    let key = if name == number { format!("key {number}") } else { format!("“{name}” (number {number})") };
    let (urgency, parts) = match (&job.end, progress(survey, id, job)) {
        (Some((_, Ok(answer))), _) => {
            let owner = answer.owner.server;
            let way = match answer.hops() {
                0 => words![" took no hop: ", answer.path[0], " knew the owner, "],
                hops => words![" took ", count(hops, "hop"), " to ", answer.path[hops], ", which named the owner, "],
            };
            let is_missing = operation.verb == Verb::Get && answer.entry.is_none();
            let mut holders = survey.members.iter().filter(|node| node.store.contains_key(&operation.key));
            let found = match holders.next() {
                _ if !is_missing => Vec::new(),
                Some(holder) => words![" ", id, " found no value there, but ", holder.server(), " has one."],
                None => words![" ", id, " found no value there."],
            };
            (Urgency::Calm, words![id, "'s lookup of ", key, way, owner, ".", found])
        }
        (Some((_, Err(Failure::Closed))), _) => (Urgency::Calm, words![id, " was closed before it had an answer about ", key, "."]),
        (Some((_, Err(failure))), _) => (Urgency::Notable, words![id, " gave up on ", key, format!(" after {ATTEMPTS} attempts: {}.", failure.text())]),
        (None, _) if world.is_client_paused(id) => (Urgency::Notable, words![id, " is paused while it asks about ", key, "."]),
        (None, _) if let Some(obstacle) = kit::obstacle(world, id.into(), client.server, client.timeout) => {
            let limit = format!(" waits up to {} for each server, and gives up after {ATTEMPTS} attempts.", client.timeout);
            return obstacle.tell(words![id, " waits for ", client.server, " to answer about ", key], words![id, limit]);
        }
        (None, Some((path, asked))) => {
            let (asks, timeout) = (words![path[0], " asks ", asked, " about ", key, " for ", id], survey.config.timeout);
            if let Some(obstacle) = kit::obstacle(world, path[0].into(), asked, timeout) {
                let told = obstacle.tell(asks, words![path[0], format!(" waits {timeout} for each node (peer-timeout).")]);
                return Sentence { urgency: Urgency::Notable, ..told };
            }
            (Urgency::Notable, words![asks, "."])
        }
        (None, None) => (Urgency::Notable, words![id, " waits for an answer about ", key, "."]),
    };
    Sentence::of_system(urgency, parts)
}

/// A key that no running server holds, if there is one among the examples.
pub(super) fn unused_key(survey: &Survey<'_>) -> Option<&'static str> {
    FRUITS.into_iter().find(|name| {
        let key = super::circle::Key::new(name).shifted(survey.config.shift());
        survey.members.iter().all(|it| !it.store.contains_key(&key))
    })
}

/// The client that menus and ideas use: the first one that can take an operation.
fn free_client(world: &World) -> Option<ClientId> {
    let mut names = (0..ClientId::LIMIT).filter_map(ClientId::from_position);
    names.find(|id| {
        world
            .client_outline(*id)
            .is_none_or(|it| it.server.is_some())
    })
}

pub(super) fn acts(world: &World, on: Endpoint) -> Vec<Idea> {
    let Endpoint::Client(client) = on else {
        return Vec::new();
    };
    let survey = Survey::of(world);
    let act =
        |label: String, operation: String| Idea::new(label, format!("client {client} {operation}"));
    let put = unused_key(&survey).map(|it| act(format!("Store {it}"), format!("put {it} ripe")));
    let get = act("Read apple".into(), "get apple".into());
    let lookups = FRUITS[1..3]
        .iter()
        .map(|it| act(format!("Look up {it}"), format!("lookup {it}")));
    put.into_iter().chain([get]).chain(lookups).collect()
}

pub(super) fn ideas(world: &World) -> Vec<Idea> {
    let survey = Survey::of(world);
    let mut ideas = Vec::new();
    if let Some(lost) = survey
        .members
        .iter()
        .find(|it| survey.best_successor(it).is_none())
    {
        let id = lost.server();
        ideas.push(Idea::new(
            format!("crash {id}, so that it can join again"),
            format!("crash {id}"),
        ));
    }
    let client = free_client(world);
    if let Some((client, key)) = client.zip(unused_key(&survey)) {
        ideas.push(Idea::new(
            format!("store {key}"),
            format!("client {client} put {key} ripe"),
        ));
    }
    let has_keys = |id| nodes_of(world, id).iter().any(|it| !it.store.is_empty());
    let servers = survey.members.iter().map(|it| it.server());
    if let Some(id) = servers.max_by_key(|id| (has_keys(*id), *id)) {
        ideas.push(Idea::new(format!("crash {id}"), format!("crash {id}")));
    }
    ideas.extend(client.map(|it| Idea::new("read apple", format!("client {it} get apple"))));
    ideas
}
