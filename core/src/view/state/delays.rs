//! The slow link or disk that holds up an election or a member, and the members that serve no clients.

use super::campaigns::may_be_led;
use super::claim::{Bottleneck, Claim, Statement};
use super::election::{could_win, lasting_obstacle};
use super::ground::Ground;
use crate::ids::ServerId;
use crate::script::serves_under;
use crate::sentence::{Sentence, Topic, Urgency, words};
use crate::sim::HEADER_BYTES;
use crate::time::Duration;

/// Nothing is predicted of a link that loses more messages of a million.
const MAX_LOSS_PPM: u32 = 150_000;

/// Whether a request and its answer pass two servers' links and disks well within every timeout.
pub(super) fn is_prompt(ground: Ground<'_>, from: ServerId, to: ServerId) -> bool {
    let network = ground.world.network();
    let mut round_trip = disk(ground, from) + disk(ground, to);
    for (from, to) in [(from, to), (to, from)].into_iter().filter(|_| from != to) {
        let link = network.link(from.into(), to.into());

        round_trip = round_trip + link.latency.1 + link.bandwidth.time_for(HEADER_BYTES * 4);
    }
    round_trip < timeout(ground, from)
        && congestion(ground, from, to).is_none()
        && ground.fault(from, to).is_none()
        && (from == to || network.dropped_kinds().is_empty())
}

/// A working link or disk that is too slow or lossy to count on.
pub(super) fn worst(ground: Ground<'_>) -> Option<Claim> {
    let network = ground.world.network();
    let mut pairs = ground
        .awake()
        .flat_map(|from| ground.awake().map(move |to| (from, to)));
    let (from, to) = pairs.find(|(from, to)| {
        network.dropped_kinds().is_empty()
            && ground.fault(*from, *to).is_none()
            && !is_prompt(ground, *from, *to)
    })?;
    Some(bottleneck(ground, from, to))
}

/// What holds two servers up most.
pub(super) fn bottleneck(ground: Ground<'_>, from: ServerId, to: ServerId) -> Claim {
    Claim::Slow(congestion(ground, from, to).unwrap_or_else(|| slowest(ground, from, &[to])))
}

/// The shortest time after which a server gives up on another.
fn timeout(ground: Ground<'_>, id: ServerId) -> Duration {
    ground
        .zab(id)
        .map_or(ground.world.settings().raft.election_timeout.0, |replica| {
            replica.settings().sync_time()
        })
}

/// Heavy loss or too little bandwidth, at two servers or between them.
fn congestion(ground: Ground<'_>, one: ServerId, other: ServerId) -> Option<Bottleneck> {
    let (world, limit) = (ground.world, ground.world.now() + timeout(ground, one));
    [(one, other), (other, one)]
        .into_iter()
        .find_map(|(from, to)| {
            let (disk, link) = (
                world.node(to)?.disk(),
                world.network().link(from.into(), to.into()),
            );
            let is_queued = || {
                world
                    .network()
                    .free_at(world.now(), (from.into(), to.into()))
                    > limit
            };
            if !disk.bandwidth().is_unlimited() && disk.busy_until() > Some(limit + disk.latency())
            {
                Some(Bottleneck::DiskBacklog(to, disk.bandwidth()))
            } else if from == to {
                None
            } else if link.loss_ppm > MAX_LOSS_PPM {
                Some(Bottleneck::Loss(from, to, link.loss_ppm))
            } else if is_narrow(ground, from, to) {
                Some(Bottleneck::Bandwidth(from, to, link.bandwidth))
            } else {
                (!link.bandwidth.is_unlimited() && is_queued()).then_some(Bottleneck::LinkBacklog(
                    from,
                    to,
                    link.bandwidth,
                ))
            }
        })
}

/// The slowest link or disk between a server and the peers that it reaches.
fn slowest(ground: Ground<'_>, server: ServerId, peers: &[ServerId]) -> Bottleneck {
    let of_link = |from, to| {
        (
            latency(ground, from, to),
            Bottleneck::Link(from, to, latency(ground, from, to)),
        )
    };
    let of_disk = |id| (disk(ground, id), Bottleneck::Disk(id, disk(ground, id)));
    let reached = peers
        .iter()
        .filter(|peer| **peer != server && ground.fault(server, **peer).is_none());
    let all = reached.flat_map(|peer| {
        [
            of_link(*peer, server),
            of_link(server, *peer),
            of_disk(*peer),
        ]
    });
    all.fold(of_disk(server), |slowest, next| {
        if next.0 > slowest.0 { next } else { slowest }
    })
    .1
}

/// Under Zab: whether a server's snapshot takes longer than `init-limit` on a link.
fn is_narrow(ground: Ground<'_>, from: ServerId, to: ServerId) -> bool {
    let bandwidth = ground
        .world
        .network()
        .link(from.into(), to.into())
        .bandwidth;
    !bandwidth.is_unlimited()
        && ground.zab(from).is_some_and(|replica| {
            bandwidth.time_for(replica.database().size()) > replica.settings().init_time()
        })
}

/// Under Raft: servers could win, but links and disks are too slow for any of them to collect its votes in time.
pub(super) fn votes_too_late(ground: Ground<'_>) -> Option<Vec<Claim>> {
    let (now, timeout) = (
        ground.world.now(),
        ground.world.settings().raft.election_timeout.1,
    );
    // Candidate and voter each write to their disk before they send.
    let one_way = |from, to| disk(ground, from) + latency(ground, from, to);
    let wins_in_time = |id: ServerId| {
        let clock = ground.world.nodes()[id.position()].clock();
        let limit = clock.true_time(clock.local(now) + timeout).since(now);
        let delay = |voter| {
            if voter == id {
                disk(ground, id)
            } else {
                one_way(id, voter) + one_way(voter, id)
            }
        };
        ground.elects(id, |voter| {
            lasting_obstacle(ground, id, voter).is_none() && delay(voter) <= limit
        })
    };
    let able = || ground.awake().filter(|id| could_win(ground, *id));
    let first = able().next().filter(|_| {
        !able().any(wins_in_time) && !ground.awake().any(|id| may_be_led(ground, id))
    })?;
    Some(vec![
        Claim::VotesTooLate(timeout),
        Claim::Slow(slowest(ground, first, &ground.voters(first))),
    ])
}

/// How long the smallest message takes.
fn latency(ground: Ground<'_>, from: ServerId, to: ServerId) -> Duration {
    let link = ground.world.network().link(from.into(), to.into());
    link.latency.0 + link.bandwidth.time_for(HEADER_BYTES)
}

fn disk(ground: Ground<'_>, id: ServerId) -> Duration {
    ground
        .world
        .node(id)
        .map_or(Duration::ZERO, |node| node.disk().latency())
}

/// Whether a step of joining a leader under Zab takes longer than `init-limit`. Connecting takes three messages, and
/// each later step a round trip and a write.
fn is_late(ground: Ground<'_>, leader: ServerId, learner: ServerId) -> bool {
    let (up, down) = (
        latency(ground, learner, leader),
        latency(ground, leader, learner),
    );
    let step = up + down + up.max(disk(ground, learner)).max(disk(ground, leader));
    leader != learner
        && ground
            .zab(leader)
            .is_some_and(|replica| step > replica.settings().init_time())
}

/// Under Zab: the favourite of the election has a majority only with voters that are too slow.
pub(super) fn epoch_too_late(ground: Ground<'_>, leader: ServerId) -> Option<Vec<Claim>> {
    let limit = ground.zab(leader)?.settings().init_time();
    let is_in_time =
        |voter| ground.fault(leader, voter).is_none() && !is_late(ground, leader, voter);
    (ground.reaches_quorum(leader) && !ground.decide(leader, is_in_time)).then(|| {
        vec![
            Claim::NoLeader,
            Claim::Slow(slowest(ground, leader, &ground.voters(leader))),
            Claim::EpochTooLate(limit),
        ]
    })
}

/// Under Multi-Paxos: no master, and no majority can send a promise before the next ballot begins.
pub(super) fn promises_too_late(ground: Ground<'_>) -> Option<Sentence> {
    let (world, timeout) = (
        ground.world,
        ground.world.settings().raft.election_timeout.1,
    );
    let awake: Vec<_> = ground.awake().collect();
    let members = world.configuration_of(*awake.first()?)?;
    let round_trip = |id, voter| {
        if id == voter {
            Duration::ZERO
        } else {
            latency(ground, id, voter) + latency(ground, voter, id)
        }
    };
    let can_win = |id: &ServerId| {
        members.is_majority(|voter| {
            awake.contains(&voter) && round_trip(*id, voter) + disk(ground, voter) <= timeout
        })
    };
    let is_slow = ground.leaders().is_empty()
        && members.is_majority(|voter| awake.contains(&voter))
        && !awake.iter().any(can_win);
    let late = format!(
        " So the promises of a majority take longer than the election timeout, {} ms.",
        timeout.as_millis()
    );
    is_slow.then(|| Sentence {
        topic: Topic::Servers,
        urgency: Urgency::Deciding,
        parts: words![slowest(ground, awake[0], &awake), late],
    })
}

/// The members that run but serve no clients, because they follow no leader. Only ZooKeeper's servers turn clients away.
pub(super) fn not_serving(ground: Ground<'_>, leader: ServerId) -> Option<Statement> {
    let (world, members) = (ground.world, ground.world.configuration_of(leader)?);
    let is_out = |id: &ServerId| {
        ground.is_awake(*id)
            && serves_under(world, *id).is_none()
            && world
                .server(*id)
                .is_some_and(|server| server.connections().next().is_none())
    };
    let out: Vec<_> = members.members().iter().copied().filter(is_out).collect();
    out.first()?;
    let bottleneck = out
        .iter()
        .filter(|id| ground.fault(leader, **id).is_none())
        .find_map(|&id| {
            if is_late(ground, leader, id) {
                return Some(slowest(ground, leader, &[id]));
            }
            congestion(ground, leader, id)
        });
    // Every member passes through this state for a moment after an election.
    let urgency = bottleneck.map_or(Urgency::Passing, |_| Urgency::Notable);
    let mut claims = vec![Claim::NotServing(out, leader)];
    claims.extend(bottleneck.map(Claim::Slow));
    Some(Topic::Servers.state(urgency, claims))
}
