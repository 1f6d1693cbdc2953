//! The elections and members that slow links or disks hold up, and the members that serve no clients.

use super::bottlenecks::{among_voters, congestion, disk, is_prompt, latency, round_trip, slow};
use super::campaigns::may_be_led;
use super::claim::{Claim, Statement};
use super::election::{could_win, lasting_obstacle};
use super::health::Ground;
use super::words::delays::sentences;
use crate::ids::{Endpoint, ServerId};
use crate::machine::Timer;
use crate::script::serves_under;
use crate::sentence::{Sentence, Topic, Urgency, words};
use crate::time::Duration;
use crate::zab;

/// A vote that is repeated sooner than this is part of any election.
const LONG_PAUSE: Duration = Duration::from_millis(200);

/// What slows the servers down, if none of them has a majority of prompt voters.
pub(super) fn of_majority(ground: Ground<'_>, servers: &[ServerId]) -> Option<Claim> {
    let is_quick = |id: &ServerId| {
        ground.decide(*id, |voter| {
            is_prompt(ground, *id, voter)
                && if ground.world.leads(*id) {
                    ground.obstacle(*id, voter).is_none()
                } else {
                    lasting_obstacle(ground, *id, voter).is_none()
                }
        })
    };
    let parts = servers.iter().flat_map(|id| among_voters(ground, *id));
    slow(ground, parts).filter(|_| !servers.iter().any(is_quick))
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
    able().next().filter(|_| {
        !able().any(wins_in_time) && !ground.awake().any(|id| may_be_led(ground, id))
    })?;
    let parts = able().flat_map(|id| among_voters(ground, id));
    let mut claims = vec![Claim::VotesTooLate(timeout)];
    claims.extend(slow(ground, parts));
    Some(claims)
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
    if !ground.reaches_quorum(leader) || ground.decide(leader, is_in_time) {
        return None;
    }
    let slow = slow(ground, among_voters(ground, leader))?;
    Some(vec![Claim::NoLeader, slow, Claim::EpochTooLate(limit)])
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
    let parts = awake
        .iter()
        .flat_map(|peer| super::bottlenecks::round_trip(awake[0], *peer));
    let Some(Claim::Slow(slow)) = slow(ground, parts.filter(|_| is_slow)) else {
        return None;
    };
    Some(Sentence {
        topic: Topic::Servers,
        urgency: Urgency::Deciding,
        parts: words![sentences(&slow), late],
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
    let reached = || {
        out.iter()
            .copied()
            .filter(|id| ground.fault(leader, *id).is_none())
    };
    let parts = reached().flat_map(|id| {
        let is_late = is_late(ground, leader, id);
        let parts = [(leader, leader)].into_iter().chain(round_trip(leader, id));
        parts.filter(move |part| is_late || congestion(ground, *part).is_some())
    });
    let reason = slow(ground, parts).or_else(|| repeated_votes(ground, reached()));
    // Every member passes through this state for a moment after an election.
    let urgency = reason
        .as_ref()
        .map_or(Urgency::Passing, |_| Urgency::Notable);
    let mut claims = vec![Claim::NotServing(out, leader)];
    claims.extend(reason);
    Some(Topic::Servers.state(urgency, claims))
}

/// Under Zab: a looking server learns of the leader only from the answers to its vote, which it repeats ever more rarely.
fn repeated_votes(ground: Ground<'_>, servers: impl Iterator<Item = ServerId>) -> Option<Claim> {
    let is_looking = |peer| {
        ground
            .zab(peer)
            .is_some_and(|peer| peer.state() == zab::ServerState::Looking)
    };
    let wait = |id| {
        let timer = Timer::Zab(zab::Timer::Resend);
        let wait = ground
            .world
            .node(id)?
            .rings_at(timer)?
            .since(ground.world.now());
        let is_quiet = !ground.has_backlog(id)
            && !ground.moving().any(|message| {
                [message.from, message.to].contains(&id.into())
                    && matches!(
                        (message.from, message.to),
                        (Endpoint::Server(_), Endpoint::Server(_))
                    )
            });
        (is_quiet && wait >= LONG_PAUSE && ground.reaches_quorum(id)).then_some((id, wait))
    };
    let waiting: Vec<_> = servers.filter_map(wait).collect();
    waiting.first()?;
    // The vote of another looking server starts the timer again.
    let is_alone = |id| {
        !ground
            .awake()
            .any(|peer| peer != id && is_looking(peer) && ground.carries(peer, id))
    };
    Some(match waiting.iter().find(|(id, _)| is_alone(*id)) {
        Some(&(id, wait)) => Claim::RepeatsVote(id, wait),
        None => Claim::RepeatVotes(waiting.iter().map(|(id, _)| *id).collect()),
    })
}
