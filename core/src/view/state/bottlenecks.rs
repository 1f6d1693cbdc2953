//! The slow links and disks that a wait depends on. A slow part that nobody waits for is not named.

use super::claim::{Bottleneck, Claim};
use super::ground::Ground;
use crate::ids::ServerId;
use crate::sim::HEADER_BYTES;
use crate::sorted::SortedSet;
use crate::time::Duration;

/// Nothing is predicted of a link that loses more messages of a million.
const MAX_LOSS_PPM: u32 = 150_000;

/// Whether a request and its answer pass two servers' links and disks well within every timeout.
pub(super) fn is_prompt(ground: Ground<'_>, from: ServerId, to: ServerId) -> bool {
    let network = ground.world.network();
    let mut round_trip = disk(ground, from) + disk(ground, to);
    for (from, to) in [(from, to), (to, from)].into_iter().filter(|_| from != to) {
        round_trip = round_trip + longest_latency(ground, from, to);
    }
    let parts = [(from, to), (to, from), (from, from), (to, to)];
    round_trip < timeout(ground, from)
        && parts.iter().all(|part| congestion(ground, *part).is_none())
        && ground.fault(from, to).is_none()
        && (from == to || network.dropped_kinds().is_empty())
}

/// A link from its first server to its second, or the disk of a server that is named twice.
pub(super) type Part = (ServerId, ServerId);

/// The parts that a request to a peer, and the answer after the peer's write, have to pass.
pub(super) const fn round_trip(from: ServerId, to: ServerId) -> [Part; 3] {
    [(from, to), (to, to), (to, from)]
}

/// The claim about those of `parts` that are slow, if any is.
pub(super) fn slow(ground: Ground<'_>, parts: impl IntoIterator<Item = Part>) -> Option<Claim> {
    let parts: SortedSet<Part> = parts.into_iter().collect();
    let all: Vec<_> = parts
        .into_iter()
        .filter_map(|part| of_part(ground, part))
        .collect();
    (!all.is_empty()).then_some(Claim::Slow(all))
}

/// The slow parts between a server and those of its voters that work and are not prompt.
pub(super) fn among_voters(ground: Ground<'_>, server: ServerId) -> impl Iterator<Item = Part> {
    let is_slow = move |voter: &ServerId| {
        ground.fault(server, *voter).is_none() && !is_prompt(ground, server, *voter)
    };
    let voters = ground.voters(server).into_iter().filter(is_slow);
    voters.flat_map(move |voter| {
        [(server, server)]
            .into_iter()
            .chain(round_trip(server, voter))
    })
}

fn of_part(ground: Ground<'_>, (from, to): Part) -> Option<Bottleneck> {
    if from != to && !ground.carries(from, to) {
        return None;
    }
    // A round trip has two links and two disks. If it exceeds the timeout, one of them takes a quarter of that.
    let is_slow = |delay: Duration| delay * 4 >= timeout(ground, from);
    congestion(ground, (from, to)).or_else(|| {
        if from == to {
            return is_slow(disk(ground, to)).then(|| Bottleneck::Disk(to, disk(ground, to)));
        }
        let (link, delay) = (
            ground.world.network().link(from.into(), to.into()),
            longest_latency(ground, from, to),
        );
        is_slow(delay).then_some(if delay > link.latency.1 * 2 {
            Bottleneck::Narrow(from, to, link.bandwidth)
        } else {
            Bottleneck::Link(from, to, link.latency)
        })
    })
}

/// The shortest time after which a server gives up on another.
fn timeout(ground: Ground<'_>, id: ServerId) -> Duration {
    ground
        .zab(id)
        .map_or(ground.world.settings().raft.election_timeout.0, |replica| {
            replica
                .settings()
                .sync_time()
                .min(replica.settings().init_time())
        })
}

/// Heavy loss or too little bandwidth.
pub(super) fn congestion(ground: Ground<'_>, (from, to): Part) -> Option<Bottleneck> {
    let (world, limit) = (ground.world, ground.world.now() + timeout(ground, from));
    if from == to {
        let disk = world.node(to)?.disk();
        let is_queued = || disk.busy_until() > Some(limit + disk.latency());
        return (!disk.bandwidth().is_unlimited() && is_queued())
            .then(|| Bottleneck::DiskBacklog(to, disk.bandwidth()));
    }
    let link = world.network().link(from.into(), to.into());
    let is_queued = || {
        world
            .network()
            .free_at(world.now(), (from.into(), to.into()))
            > limit
    };
    let is_too_narrow = || {
        ground.zab(from).is_some_and(|replica| {
            link.bandwidth.time_for(replica.database().size()) > replica.settings().init_time()
        })
    };
    if link.loss_ppm > MAX_LOSS_PPM {
        Some(Bottleneck::Loss(from, to, link.loss_ppm))
    } else if link.bandwidth.is_unlimited() {
        None
    } else if is_too_narrow() {
        Some(Bottleneck::Bandwidth(from, to, link.bandwidth))
    } else {
        is_queued().then_some(Bottleneck::LinkBacklog(from, to, link.bandwidth))
    }
}

/// How long the smallest message takes at least.
pub(super) fn latency(ground: Ground<'_>, from: ServerId, to: ServerId) -> Duration {
    let link = ground.world.network().link(from.into(), to.into());
    link.latency.0 + link.bandwidth.time_for(HEADER_BYTES)
}

/// How long a small request takes at most.
fn longest_latency(ground: Ground<'_>, from: ServerId, to: ServerId) -> Duration {
    let link = ground.world.network().link(from.into(), to.into());
    link.latency.1 + link.bandwidth.time_for(HEADER_BYTES * 4)
}

pub(super) fn disk(ground: Ground<'_>, id: ServerId) -> Duration {
    ground
        .world
        .node(id)
        .map_or(Duration::ZERO, |node| node.disk().latency())
}
