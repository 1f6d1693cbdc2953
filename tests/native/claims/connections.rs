//! The experiments for the timeouts of connections.

use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;
use quorumscope_core::view::claim::Limit;
use quorumscope_core::zab::Channel;

use super::Verdict;
use super::experiment::Experiment;

/// A drifting clock rounds each timer to a microsecond. The sentence has only milliseconds.
const PRECISION: Duration = Duration::from_micros(100);

pub(super) fn gives_up(
    now: &Experiment<'_>,
    server: ServerId,
    peer: ServerId,
    within: Duration,
) -> Verdict {
    let is_connected = |world: &World, ends| {
        (world.peer_ends())
            .any(|(end, _)| (end.me, end.peer) == ends && end.channel != Channel::Election)
    };
    ensure!(
        now.is_cut(peer, server) || now.loses_all(peer, server),
        is_connected(now.world, (server, peer)),
        is_connected(now.world, (peer, server)),
        now.within(within + PRECISION, |later| !is_connected(
            later,
            (server, peer)
        ))
    );
    Ok(())
}

pub(super) fn wait_in_vain(
    now: &Experiment<'_>,
    followers: &[ServerId],
    leader: ServerId,
    deadline: Option<(Duration, Limit)>,
) -> Verdict {
    let follows = |world: &World, id| world.outline(id).unwrap().leader == Some(leader);
    for &id in followers {
        ensure!(follows(now.world, id), !now.reaches(id, leader));
        let Some((within, limit)) = deadline else {
            continue;
        };
        ensure!(now.within(within + PRECISION, |later| !follows(later, id)));
        let settings = *now.world.server(id).unwrap().zab().unwrap().settings();
        let ticks = match limit {
            Limit::Init => settings.init_limit,
            Limit::Sync => settings.sync_limit,
        };
        // A slow clock stretches the limit.
        ensure!(within < settings.tick.fraction(u64::from(ticks) * 3, 2));
    }
    Ok(())
}

pub(super) fn handshake_too_slow(
    now: &Experiment<'_>,
    id: ClientId,
    round_trip: Duration,
    timeout: Duration,
) -> Verdict {
    let (world, client) = (now.world, now.world.client(id).unwrap().process());
    let link = world.network().link(id.into(), client.server().into());
    ensure!(
        link.latency.0 + link.latency.0 == round_trip,
        timeout <= round_trip,
        client.deadline().unwrap() <= world.now() + timeout
    );
    Ok(())
}
