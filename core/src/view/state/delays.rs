//! The slow link or disk that holds up an election or a member, and the members that serve no clients.

use super::ground::Ground;
use crate::ids::ServerId;
use crate::script::serves_under;
use crate::sentence::{Part, Sentence, Topic, Urgency, verb, words};
use crate::sim::{HEADER_BYTES, Node};
use crate::time::Duration;

/// The slowest link or disk between a server and its peers, as a sentence.
pub(super) fn slowest(ground: Ground<'_>, server: ServerId, peers: &[ServerId]) -> Vec<Part> {
    let peers = peers
        .iter()
        .copied()
        .filter(|peer| *peer != server && ground.is_awake(*peer));
    let ways = peers
        .clone()
        .flat_map(|peer| [(peer, server), (server, peer)]);
    let links = ways.map(|(from, to)| {
        (
            latency(ground, from, to),
            words!["The link ", Part::Link(from.into(), to.into())],
        )
    });
    let disks = peers
        .chain([server])
        .map(|id| (disk(ground, id), words!["The disk of ", id]));
    let slowest = links.chain(disks).max_by_key(|(delay, _)| *delay);
    slowest.map_or_else(Vec::new, |(delay, what)| {
        words![what, format!(" takes {} ms.", delay.as_millis())]
    })
}

/// How long the smallest message takes.
pub(super) fn latency(ground: Ground<'_>, from: ServerId, to: ServerId) -> Duration {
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
pub(super) fn epoch_too_late(ground: Ground<'_>) -> Option<Vec<Part>> {
    let awake = ground
        .nodes()
        .map(Node::id)
        .filter(|id| ground.is_awake(*id));
    let leader = awake.filter_map(|id| ground.zab(id)?.vote()).max()?.leader;
    let limit = ground.zab(leader)?.settings().init_time().as_millis();
    let can_talk = |voter| ground.is_awake(voter) && ground.talk(leader, voter);
    let is_slow = ground.decide(leader, can_talk)
        && !ground.decide(leader, |voter| {
            can_talk(voter) && !is_late(ground, leader, voter)
        });
    is_slow.then(|| {
        words![
            "No leader. ",
            slowest(ground, leader, &ground.voters(leader)),
            format!(" That is likely too slow to agree on an epoch within init-limit, {limit} ms.")
        ]
    })
}

/// Under Multi-Paxos: no master, and no majority can send a promise before the next ballot begins.
pub(super) fn promises_too_late(ground: Ground<'_>) -> Option<Sentence> {
    let (world, timeout) = (
        ground.world,
        ground.world.settings().raft.election_timeout.1,
    );
    let awake: Vec<_> = ground
        .nodes()
        .map(Node::id)
        .filter(|id| ground.is_awake(*id))
        .collect();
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
pub(super) fn not_serving(ground: Ground<'_>, leader: ServerId) -> Option<Sentence> {
    let (world, members) = (ground.world, ground.world.configuration_of(leader)?);
    let is_out = |id: &ServerId| {
        ground.is_awake(*id)
            && serves_under(world, *id).is_none()
            && world
                .server(*id)
                .is_some_and(|server| server.connections().next().is_none())
    };
    let out: Vec<_> = members.members().iter().copied().filter(is_out).collect();
    let cause = out
        .iter()
        .filter(|id| ground.talk(leader, **id))
        .find_map(|id| {
            let bandwidth = world.network().link(leader.into(), (*id).into()).bandwidth;
            if is_late(ground, leader, *id) {
                return Some(slowest(ground, leader, &[*id]));
            }
            let limit = ground.zab(leader)?.settings().init_time();
            let is_narrow = !bandwidth.is_unlimited()
                && bandwidth.time_for(world.server(leader)?.service().size()) > limit;
            is_narrow.then(|| {
                words![
                    "At ",
                    bandwidth.to_string(),
                    ", a snapshot takes longer than init-limit on the link ",
                    Part::Link(leader.into(), (*id).into()),
                    "."
                ]
            })
        });
    let mut parts = words![
        &out[..],
        verb(
            out.len(),
            " serves no clients, because it has",
            " serve no clients, because they have"
        ),
        " not joined ",
        leader,
        "."
    ];
    // Every member passes through this state for a moment after an election.
    let urgency = if cause.is_some() {
        Urgency::Notable
    } else {
        Urgency::Passing
    };
    if let Some(cause) = cause {
        let able = ground.count(leader, |voter| {
            ground.obstacle(leader, voter).is_none() && !out.contains(&voter)
        });
        let is_tight = able.is_some_and(|able| able.have == able.need);
        parts = words![
            parts,
            " ",
            cause,
            if is_tight {
                " No other server may fail now."
            } else {
                ""
            }
        ];
    }
    (!out.is_empty()).then_some(Sentence {
        topic: Topic::Servers,
        urgency,
        parts,
    })
}
