//! The ring as arcs on a circle: who owns which numbers, and the way of the latest lookup.

use super::circle::number_of;
use super::picture::{latest, path, per_cent};
use super::survey::{Survey, nodes_of};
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
    let mut arcs = Arcs::default();
    for node in &survey.members {
        arcs.nodes
            .push(stop(node.position().number(), node.server(), ""));
        let room = MAX_KEYS - arcs.keys.len();
        arcs.keys.extend(
            node.store
                .keys()
                .take(room)
                .map(|key| stop(key.position.number(), node.server(), &key.to_string())),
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
                .push(stop(number_of(survey.config.seed, id, 0), id, state));
        }
    }
    let number = |id: ServerId| number_of(survey.config.seed, id, 0);
    // A lookup's path stays until the ring changes under it. A `put` is about its key, and its path would distract.
    let lookup = latest(world, 1).pop().filter(|(_, job)| {
        job.end.is_none() || job.request.operation.to_string().starts_with("lookup")
    });
    let Some((client, job)) = lookup else {
        "Share of the circle".clone_into(&mut arcs.title);
        let servers = world
            .nodes()
            .iter()
            .map(crate::sim::Node::id)
            .filter(|id| survey.share(*id) > 0);
        arcs.rows = servers
            .take(MAX_ROWS)
            .map(|id| (per_cent(survey.share(id)), id, false))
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
        arcs.keys
            .push(stop(key.position.number(), owner.server, &key.to_string()));
    }
    if let Some(first) = servers.first().and_then(|id| nodes_of(world, *id).first()) {
        arcs.title = format!("Fingers of {}", first.server());
        // Of the fingers that name one node, the farthest stands for all.
        for (index, finger) in first.fingers.iter().enumerate().rev() {
            if let Some(finger) =
                finger.filter(|finger| !arcs.fingers.contains(&finger.position.number()))
            {
                let start = first.position().finger_start(index).number();
                let text = format!("{} + {} = {start}", first.position().number(), 1 << index);
                arcs.rows.insert(
                    0,
                    (text, finger.server, servers.get(1) == Some(&finger.server)),
                );
                arcs.fingers.push(finger.position.number());
            }
        }
    }
    arcs
}
