//! The ring as arcs on a circle: who owns which numbers, and the way of the latest lookup.

use super::circle::Key;
use super::node::Node;
use super::picture::{latest, path, per_cent, shares};
use super::survey::{Survey, nodes_of};
use super::wire::Verb;
use crate::ids::ServerId;
use crate::sim::World;
use crate::view::form::{Arcs, Stop};

/// The most keys that are drawn, and the most rows beside the circle.
const MAX_KEYS: usize = 12;
const MAX_ROWS: usize = 10;

pub(super) fn arcs(world: &World) -> Arcs {
    let survey = Survey::of(world);
    let stop = |at, server, label: &str| Stop {
        at,
        server,
        label: label.to_owned(),
    };
    let key_stop = |key: &Key, server| stop(key.position.number(), server, &key.to_string());
    let mut arcs = Arcs {
        shift: survey.config.shift(),
        ..Arcs::default()
    };
    for node in &survey.members {
        arcs.nodes
            .push(stop(node.position().number(), node.server(), ""));
        let room = MAX_KEYS - arcs.keys.len();
        arcs.keys.extend(
            node.store
                .keys()
                .take(room)
                .map(|key| key_stop(key, node.server())),
        );
    }
    for id in world.nodes().iter().map(crate::sim::Node::id) {
        if arcs.nodes.iter().all(|node| node.server != id) {
            let state = if survey.joining.contains(&id) {
                "joining"
            } else {
                "down"
            };
            arcs.absent
                .push(stop(survey.config.place(id, 0), id, state));
        }
    }
    let number = |id: ServerId| survey.config.place(id, 0);
    // A lookup's path stays until the ring changes under it. A `put` is about its key, and its path would distract.
    let lookup = latest(world, 1)
        .pop()
        .filter(|(_, job)| job.end.is_none() || job.request.operation.verb == Verb::Lookup);
    let Some((client, job)) = lookup else {
        "Share of the circle".clone_into(&mut arcs.title);
        let shares = shares(world, &survey);
        let servers = world
            .nodes()
            .iter()
            .map(crate::sim::Node::id)
            .filter(|id| shares[id.position()] > 0);
        arcs.rows = servers
            .take(MAX_ROWS)
            .map(|id| (per_cent(&shares, id), id, false))
            .collect();
        return arcs;
    };
    let (key, servers) = (&job.request.operation.key, path(&survey, client, job));
    arcs.path = servers.iter().copied().map(number).collect();
    arcs.owner = job.answer().map(|answer| answer.owner.position.number());
    if let Some(owner) = survey
        .owner(key.position)
        .filter(|_| arcs.keys.iter().all(|own| own.at != key.position.number()))
    {
        arcs.keys.push(key_stop(key, owner.server));
    }
    if let Some(first) = servers.first().and_then(|id| nodes_of(world, *id).first()) {
        list_fingers(&mut arcs, first, servers.get(1).copied());
    }
    // After crashes, it is the last node's list of successors that bridges the gap before the owner.
    let last = servers.last().and_then(|id| nodes_of(world, *id).first());
    if let Some((last, owner)) = last.zip(arcs.owner) {
        let distance = |at: u16| at.wrapping_sub(last.position().number());
        if arcs
            .absent
            .iter()
            .any(|stop| distance(stop.at) < distance(owner))
        {
            list_successors(&mut arcs, last);
        }
    }
    arcs
}

/// Lists the fingers of a node beside the circle, and marks the one that names `next`.
fn list_fingers(arcs: &mut Arcs, node: &Node, mut next: Option<ServerId>) {
    let (own, is_given) = (node.pointers.own, arcs.shift > 0);
    arcs.title = if is_given {
        format!("Fingers of N{}", own.number())
    } else {
        format!("Fingers of {}", own.server)
    };
    let fingers: Vec<_> = node.shown_fingers().collect();
    for (index, finger) in fingers.into_iter().enumerate().rev() {
        // A blackboard has the whole table. Elsewhere, the farthest of the fingers that name one node stands for all.
        let is_new = |place| is_given || !arcs.fingers.contains(&place);
        let Some(finger) = finger.filter(|finger| is_new(finger.position.number())) else {
            continue;
        };
        let start = own.position.finger_start(index + usize::from(arcs.shift));
        let mut text = format!(
            "{} + {} = {}",
            own.number(),
            1 << index,
            start.number() >> arcs.shift
        );
        if is_given {
            text = format!("{text} → N{}", finger.number());
        }
        let is_marked = next.take_if(|next| *next == finger.server).is_some();
        arcs.rows.insert(0, (text, finger.server, is_marked));
        arcs.fingers.push(finger.position.number());
    }
}

/// Lists the successors of a node in place of any fingers, and marks the owner of the key.
fn list_successors(arcs: &mut Arcs, node: &Node) {
    let (own, is_given, owner) = (node.pointers.own, arcs.shift > 0, arcs.owner);
    arcs.title = if is_given {
        format!("Successor list of N{}", own.number())
    } else {
        format!("Successor list of {}", own.server)
    };
    arcs.fingers.clear();
    let rows = node.pointers.successors.iter().take(MAX_ROWS).map(|peer| {
        let text = format!("{}{}", if is_given { "N" } else { "" }, peer.number());
        (text, peer.server, owner == Some(peer.position.number()))
    });
    arcs.rows = rows.collect();
}
