//! Commands that give the laboratory's history and disks something to show. They are empty while they cannot work.

use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::view::View;

use crate::said::offers;

/// The leader, and its followers that run.
fn cast(view: &View) -> Option<(ServerId, Vec<ServerId>)> {
    let leader = offers::leader(view)?.id;
    let followers = view
        .servers
        .iter()
        .filter(|it| it.up && !it.paused && it.id != leader && it.leader == Some(leader));
    Some((leader, followers.map(|it| it.id).collect()))
}

/// A client for each server, with the line that connects it. An idle client that is there already needs none.
fn clients<const N: usize>(
    view: &View,
    servers: [ServerId; N],
) -> Option<([ClientId; N], Vec<String>)> {
    let names = (0..ClientId::LIMIT).filter_map(ClientId::from_position);
    let mut free = names.filter(|it| offers::client(view, *it).is_none());
    let (mut ids, mut lines) = (Vec::new(), Vec::new());
    for server in servers {
        let present = view.clients.iter().find(|it| {
            let is_idle = it.operations.iter().all(|it| it.answered.is_some());
            it.state == "connected" && it.server == Some(server) && !it.paused && is_idle
        });
        let id = present.map(|it| it.id).or_else(|| free.next())?;
        if present.is_none() {
            lines.push(format!("client {id} open {server} timeout 2s"));
        }
        ids.push(id);
    }
    Some((ids.try_into().ok()?, lines))
}

/// A follower misses a write for a moment, and answers a read meanwhile.
pub(super) fn stale_read(view: &View) -> Vec<String> {
    let lines = || {
        let (leader, followers) = cast(view)?;
        let [_, .., follower] = followers[..] else {
            return None;
        };
        let ([writer, reader], mut lines) = clients(view, [leader, follower])?;
        let exists = view.znodes.iter().any(|it| it.path == "/price");
        let verb = if exists { "set" } else { "create" };
        lines.extend([
            format!("client {writer} {verb} /price \"10 euros\""),
            "wait 300ms".into(),
            format!("cut {leader} -> {follower}"),
            format!("client {writer} set /price \"20 euros\""),
            format!("until client {writer} idle within 1s"),
            "wait 1ms".into(),
            format!("client {reader} get /price"),
            format!("until client {reader} idle within 1s"),
            format!("heal {leader} -> {follower}"),
        ]);
        Some(lines)
    };
    lines().unwrap_or_default()
}

/// A write arrives at a follower whose disk is slow.
pub(super) fn slow_disk(view: &View) -> Vec<String> {
    let lines = || {
        let (leader, followers) = cast(view)?;
        let follower = followers.first()?;
        let ([writer], mut lines) = clients(view, [leader])?;
        lines.extend([
            "wait 200ms".into(),
            format!("disk {follower} 100ms"),
            format!("client {writer} create /order- sequential"),
        ]);
        Some(lines)
    };
    lines().unwrap_or_default()
}
