//! The slow links and disks that a wait depends on. A slow part that nobody waits for is not named.

use super::claim::{Bottleneck, Claim};
use super::commit;
use super::health::Health;
use crate::ids::ServerId;
use crate::sim::HEADER_BYTES;
use crate::sorted::SortedSet;
use crate::time::Duration;

/// Nothing is predicted of a link that loses more messages of a million.
const MAX_LOSS_PPM: u32 = 150_000;

/// Whether a request and its answer pass two servers' links and disks well within every timeout.
pub(super) fn is_prompt(health: Health<'_>, from: ServerId, to: ServerId) -> bool {
    let network = health.world.network();
    let mut round_trip = disk(health, from) + disk(health, to);
    for (from, to) in [(from, to), (to, from)].into_iter().filter(|_| from != to) {
        round_trip = round_trip + longest_latency(health, from, to);
    }
    let parts = [(from, to), (to, from), (from, from), (to, to)];
    round_trip < timeout(health, from)
        && parts.iter().all(|part| congestion(health, *part).is_none())
        && health.fault(from, to).is_none()
        && (from == to || network.dropped_kinds().is_empty())
}

/// A link from its first server to its second, or the disk of a server that is named twice.
pub(super) type Part = (ServerId, ServerId);

/// The parts that a request to a peer, and the answer after the peer's write, have to pass.
pub(super) const fn round_trip(from: ServerId, to: ServerId) -> [Part; 3] {
    [(from, to), (to, to), (to, from)]
}

/// The claim about those of `parts` that are slow, if any is.
pub(super) fn slow(health: Health<'_>, parts: impl IntoIterator<Item = Part>) -> Option<Claim> {
    let parts: SortedSet<Part> = parts.into_iter().collect();
    let all: Vec<_> = parts
        .into_iter()
        .filter_map(|part| of_part(health, part))
        .collect();
    (!all.is_empty()).then_some(Claim::Slow(all))
}

/// The parts on which it depends when a server has a majority. `route` gives the parts that a voter's answer has yet to
/// pass, or nothing if no answer can come. A part that is much faster than the majority's last answer does not count.
pub(super) fn critical(
    health: Health<'_>,
    server: ServerId,
    route: impl Fn(ServerId) -> Option<Vec<Part>>,
    is_majority: impl Fn(&dyn Fn(ServerId) -> bool) -> bool,
) -> Vec<Part> {
    let delay = |(from, to): Part| {
        if from == to {
            disk(health, to)
        } else {
            longest_latency(health, from, to)
        }
    };
    let voters = health.voters(server).into_iter();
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
        health.zab(server).is_some()
            && part.0 != part.1
            && delay(part) * 2 >= timeout(health, server)
    };
    let matters = |part| {
        wait.is_none_or(|wait| {
            wait * 2 >= timeout(health, server) && (delay(part) * 4 >= wait || disconnects(part))
        })
    };
    let is_critical = |part: &Part| matters(*part) || congestion(health, *part).is_some();
    // The round trips of a voter that is far behind can take longer than the slow parts of all other voters.
    let is_explained = |voter| {
        let is_named = |part: &Part| is_critical(part) && of_part(health, *part).is_some();
        routes.iter().any(|(own, parts)| {
            *own == voter
                && (!commit::is_far_behind(health, server, voter) || parts.iter().any(is_named))
        })
    };
    if wait.is_some() && !is_majority(&is_explained) {
        return Vec::new();
    }
    parts.filter(is_critical).collect()
}

/// The critical parts between a server and its voters, for a round that begins now.
pub(super) fn among_voters(health: Health<'_>, server: ServerId) -> Vec<Part> {
    let route = |voter| {
        // A candidate saves its vote before it asks for others. A leader writes while its followers do.
        let is_own = voter == server;
        let mut parts =
            Vec::from_iter((is_own || !health.world.leads(server)).then_some((server, server)));
        parts.extend(round_trip(server, voter).into_iter().filter(|_| !is_own));
        health.fault(server, voter).is_none().then_some(parts)
    };
    critical(health, server, route, |agrees| {
        health.decide(server, agrees)
    })
}

fn of_part(health: Health<'_>, (from, to): Part) -> Option<Bottleneck> {
    if from != to && !health.carries(from, to) {
        return None;
    }
    // A round trip has two links and two disks. If it exceeds the timeout, one of them takes a quarter of that.
    let is_slow = |delay: Duration| delay * 4 >= timeout(health, from);
    congestion(health, (from, to)).or_else(|| {
        if from == to {
            return is_slow(disk(health, to)).then(|| Bottleneck::Disk(to, disk(health, to)));
        }
        let (link, delay) = (
            health.world.network().link(from.into(), to.into()),
            longest_latency(health, from, to),
        );
        is_slow(delay).then_some(if delay > link.latency.1 * 2 {
            Bottleneck::Narrow(from, to, link.bandwidth)
        } else {
            Bottleneck::Link(from, to, link.latency)
        })
    })
}

/// The shortest time after which a server gives up on another.
fn timeout(health: Health<'_>, id: ServerId) -> Duration {
    health
        .zab(id)
        .map_or(health.world.settings().raft.election_timeout.0, |replica| {
            replica
                .settings()
                .sync_time()
                .min(replica.settings().init_time())
        })
}

/// Heavy loss or too little bandwidth.
pub(super) fn congestion(health: Health<'_>, (from, to): Part) -> Option<Bottleneck> {
    let (world, limit) = (health.world, health.world.now() + timeout(health, from));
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
        health.zab(from).is_some_and(|replica| {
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
pub(super) fn latency(health: Health<'_>, from: ServerId, to: ServerId) -> Duration {
    let link = health.world.network().link(from.into(), to.into());
    link.latency.0 + link.bandwidth.time_for(HEADER_BYTES)
}

/// How long a small request takes at most.
fn longest_latency(health: Health<'_>, from: ServerId, to: ServerId) -> Duration {
    let link = health.world.network().link(from.into(), to.into());
    link.latency.1 + link.bandwidth.time_for(HEADER_BYTES * 4)
}

pub(super) fn disk(health: Health<'_>, id: ServerId) -> Duration {
    health
        .world
        .node(id)
        .map_or(Duration::ZERO, |node| node.disk().latency())
}
