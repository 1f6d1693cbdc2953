//! What to try next with the watches, locks and ephemeral znodes that exist.

use super::Suggestion;
use super::ideas::{another, connected, idea, kill};
use crate::ids::ClientId;
use crate::sim::World;
use crate::view::{CardView, CoordinationView, NodeView, WatchStatus};

pub(super) fn ideas(world: &World, view: &CoordinationView) -> Vec<Suggestion> {
    let connected: Vec<_> = connected(world).map(|(id, _)| id).collect();
    let owner = |node: &NodeView| node.owner.filter(|id| connected.contains(id));
    let release = view
        .nodes
        .iter()
        .find(|node| node.grant.is_some())
        .and_then(|node| {
            let (id, (path, _)) = (owner(node)?, node.path.rsplit_once('/')?);
            let is_plain = path
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || b"/-_.".contains(&byte));
            let path = if is_plain {
                path.to_owned()
            } else {
                format!("{path:?}")
            };
            Some(idea(
                format!("let {id} release {path}"),
                format!("client {id} release {path}"),
            ))
        });
    let kill = view
        .nodes
        .iter()
        .filter(|node| !is_queued(node))
        .find_map(|node| {
            let id = owner(node)?;
            Some(kill(
                world,
                id,
                format!("kill {id}, which owns {}", abbreviate(&node.path)),
            ))
        });
    let watch = view
        .clients
        .iter()
        .filter(|card| connected.contains(&card.id))
        .find_map(|card| {
            let other = connected.iter().copied().find(|id| *id != card.id);
            watch_ideas(view, card, other.or_else(|| another(world))?)
        });
    release
        .into_iter()
        .chain(kill)
        .chain(watch.into_iter().flatten())
        .collect()
}

const fn is_queued(node: &NodeView) -> bool {
    node.position.is_some() || node.grant.is_some()
}

/// Fires a watch of `card`, or crashes its server. The watches of a lock fire when it is released.
fn watch_ideas(
    view: &CoordinationView,
    card: &CardView,
    writer: ClientId,
) -> Option<[Suggestion; 2]> {
    card.watches.iter().find_map(|watch| {
        let is_of_lock = view
            .nodes
            .iter()
            .any(|node| node.path == watch.path && is_queued(node));
        let (WatchStatus::Held(server), Some(request), false) =
            (watch.status, &watch.trigger, is_of_lock)
        else {
            return None;
        };
        Some([
            idea(
                format!("fire {}'s watch", card.id),
                format!("client {writer} {request}"),
            ),
            idea(
                format!("crash its server, {server}"),
                format!("crash {server}"),
            ),
        ])
    })
}

/// A sequential znode by its name and its last two digits. Any other path stays whole.
pub fn abbreviate(path: &str) -> String {
    let name = path.rsplit('/').next().unwrap_or_default();
    match name.rsplit_once("-00000000") {
        Some((front, number)) if number.len() == 2 => format!("{front}-…{number}"),
        _ => path.to_owned(),
    }
}
