//! The parts of a card that come from requests: failed writes, handled events, and how to fire a watch.

use crate::client::Client;
use crate::client::recipes::Progress;
use crate::sim::World;
use crate::time::Time;
use crate::zookeeper::{ErrorCode, path};

/// A recipe's latest write, if it was refused, and how often in a row. Other refusals are among the beliefs.
pub(super) fn failure(client: &Client) -> Option<String> {
    let is_step = |path: &str| {
        client.recipes().any(|it| {
            it.progress() == Progress::Running && path::parent(path) == Some(&it.call().path)
        })
    };
    let writes = client.operations().filter_map(|it| {
        let request = it.request.as_ref().filter(|it| it.is_replicated())?;
        let path = &**request.path()?;
        // Without a zxid no server has answered, so the write may have succeeded.
        let error = it.zxid.and(it.answer.as_ref()?.1.as_ref().err());
        is_step(path).then_some((request.verb(), path, error))
    });
    let writes: Vec<_> = writes.collect();
    let last @ (verb, path, error) = writes.last()?;
    let reason = match (*error)? {
        ErrorCode::NodeExists => "it exists".to_owned(),
        ErrorCode::ConnectionLoss => return None,
        code => code.to_string(),
    };
    Some(
        match writes.iter().rev().take_while(|it| *it == last).count() {
            1 => format!("{verb} {path}: {reason}"),
            times => format!("{times}× {verb} {path}: {reason}"),
        },
    )
}

/// Whether the client has asked about `path` or its parent since an event at `time`, and has the answer.
pub(super) fn is_handled(client: &Client, time: Time, path: &str) -> bool {
    let is_forgotten = client
        .operations()
        .next()
        .is_some_and(|it| it.invoked > time);
    let later = client
        .operations()
        .filter(|it| it.invoked >= time && it.answer.is_some());
    let mut asked = later.filter_map(|it| it.request.as_ref()?.path());
    is_forgotten || asked.any(|it| **it == *path || path::parent(path) == Some(&**it))
}

/// A request that fires the watch which the client's server holds on `path`.
pub(super) fn trigger(world: &World, client: &Client, path: &str) -> Option<String> {
    let (server, own) = world.server(client.server()).zip(client.connection())?;
    let (.., kinds) = server
        .watches()
        .all()
        .find(|(watched, connection, _)| *connection == own && watched[..] == *path)?;
    Some(match server.service().tree().get(path) {
        None => format!("create {path:?}"),
        Some(_) if kinds.iter().all(|it| it.starts_with("child")) => {
            let child = format!("{}/child-", path.trim_end_matches('/'));
            format!("create {child:?} sequential")
        }
        Some(_) => format!("set {path:?} \"changed\""),
    })
}
