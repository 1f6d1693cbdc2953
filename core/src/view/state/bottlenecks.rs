//! The slow links and disks that a wait depends on. A slow part that nobody waits for is not named.

use super::claim::{Bottleneck, Claim};
use super::health::Ground;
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

/// The parts on which it depends when a server has a majority. `route` gives the parts that a voter's answer has yet to
/// pass, or nothing if no answer can come. A part that is much faster than the majority's last answer does not count.
pub(super) fn critical(
    ground: Ground<'_>,
    server: ServerId,
    route: impl Fn(ServerId) -> Option<Vec<Part>>,
    is_majority: impl Fn(&dyn Fn(ServerId) -> bool) -> bool,
) -> Vec<Part> {
    let delay = |(from, to): Part| {
        if from == to {
            disk(ground, to)
        } else {
            longest_latency(ground, from, to)
        }
    };
    let voters = ground.voters(server).into_iter();
    let routes: Vec<_> = voters
        .filter_map(|voter| Some((voter, route(voter)?)))
        .collect();
    let total = |parts: &[Part]| {
        parts
            .iter()
            .fold(Duration::ZERO, |sum, part| sum + delay(*part))
    };
    let has_answered = |voter, wait| {
        routes
            .iter()
            .any(|(own, parts)| *own == voter && total(parts) <= wait)
    };
    let waits = routes.iter().map(|(_, parts)| total(parts));
    let wait = waits
        .filter(|wait| is_majority(&|voter| has_answered(voter, *wait)))
        .min();
    let parts = routes.iter().flat_map(|(_, parts)| parts.iter().copied());
    // Zab drops a follower whose round trip exceeds the timeout, however fast its disk becomes.
    let disconnects = |part: Part| {
        ground.zab(server).is_some()
            && part.0 != part.1
            && delay(part) * 2 >= timeout(ground, server)
    };
    let matters = |part| {
        wait.is_none_or(|wait| {
            wait * 2 >= timeout(ground, server) && (delay(part) * 4 >= wait || disconnects(part))
        })
    };
    parts
        .filter(|part| matters(*part) || congestion(ground, *part).is_some())
        .collect()
}

/// The critical parts between a server and its voters, for a round that begins now.
pub(super) fn among_voters(ground: Ground<'_>, server: ServerId) -> Vec<Part> {
    let route = |voter| {
        // A candidate saves its vote before it asks for others. A leader writes while its followers do.
        let is_own = voter == server;
        let mut parts =
            Vec::from_iter((is_own || !ground.world.leads(server)).then_some((server, server)));
        parts.extend(round_trip(server, voter).into_iter().filter(|_| !is_own));
        ground.fault(server, voter).is_none().then_some(parts)
    };
    critical(ground, server, route, |agrees| {
        ground.decide(server, agrees)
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
