//! The elections and members that slow links or disks hold up, and the members that serve no clients.

use super::bottlenecks::{among_voters, congestion, disk, is_prompt, latency, round_trip, slow};
use super::campaigns::may_be_led;
use super::claim::{Cause, Claim, Statement};
use super::election::{could_win, lasting_obstacle};
use super::health::{Health, Obstacle};
use super::words::delays::sentences;
use crate::ids::{Endpoint, ServerId};
use crate::inspect::InspectZab;
use crate::machine::Timer;
use crate::script::serves_under;
use crate::sentence::{Sentence, Topic, Urgency, words};
use crate::time::Duration;
use crate::zab;

/// A vote that is repeated sooner than this is part of any election.
const LONG_PAUSE: Duration = Duration::from_millis(200);

/// What slows the servers down, if none of them has a majority of prompt voters.
pub(super) fn of_majority(health: Health<'_>, servers: &[ServerId]) -> Option<Claim> {
    let is_quick = |id: &ServerId| {
        health.decide(*id, |voter| {
            is_prompt(health, *id, voter)
                && if health.world.leads(*id) {
                    health.obstacle(*id, voter).is_none()
                } else {
                    lasting_obstacle(health, *id, voter).is_none()
                }
        })
    };
    let parts = servers.iter().flat_map(|id| among_voters(health, *id));
    slow(health, parts).filter(|_| !servers.iter().any(is_quick))
}

/// How long a timer of a server really runs. Its clock may drift.
fn true_length(health: Health<'_>, id: ServerId, timer: Duration) -> Duration {
    let (now, clock) = (
        health.world.now(),
        health.world.nodes()[id.position()].clock(),
    );
    clock.true_time(clock.local(now) + timer).since(now)
}

/// Under Raft: servers could win, but links and disks are too slow for any of them to collect its votes in time.
pub(super) fn votes_too_late(health: Health<'_>) -> Option<Vec<Claim>> {
    let (now, settings) = (health.world.now(), health.world.settings().raft);
    let timeout = settings.election_timeout.1;
    let wins_in_time = |id: ServerId| {
        let clock = health.world.nodes()[id.position()].clock();
        let limit = true_length(health, id, timeout);
        // Candidate and voter each write to their disk before they send. The candidate times its write by its own clock.
        let write = clock.local(now + disk(health, id)).since(clock.local(now));
        let own = true_length(health, id, settings.time_lost_to_own_vote(write));
        let delay = |voter| {
            if voter == id {
                own
            } else {
                own + latency(health, id, voter) + disk(health, voter) + latency(health, voter, id)
            }
        };
        health.elects(id, |voter| {
            lasting_obstacle(health, id, voter).is_none() && delay(voter) <= limit
        })
    };
    let able = || health.awake().filter(|id| could_win(health, *id));
    able().next().filter(|_| {
        !able().any(wins_in_time) && !health.awake().any(|id| may_be_led(health, id))
    })?;
    let parts = able().flat_map(|id| among_voters(health, id));
    let mut claims = vec![Claim::VotesTooLate(timeout)];
    claims.extend(slow(health, parts));
    Some(claims)
}

/// Whether a step of joining a leader under Zab takes longer than `init-limit`. Connecting takes three messages, and
/// each later step a round trip and a write.
fn is_late(health: Health<'_>, leader: ServerId, learner: ServerId) -> bool {
    let (up, down) = (
        latency(health, learner, leader),
        latency(health, leader, learner),
    );
    let step = up + down + up.max(disk(health, learner)).max(disk(health, leader));
    leader != learner
        && health.zab(leader).is_some_and(|replica| {
            let limit = |id| true_length(health, id, replica.settings().init_time());
            step > limit(leader).max(limit(learner))
        })
}

/// Under Zab: the favourite of the election has a majority only with voters that are too slow.
pub(super) fn epoch_too_late(health: Health<'_>, leader: ServerId) -> Option<Vec<Claim>> {
    let limit = health.zab(leader)?.settings().init_time();
    let is_in_time =
        |voter| health.fault(leader, voter).is_none() && !is_late(health, leader, voter);
    if !health.reaches_quorum(leader) || health.decide(leader, is_in_time) {
        return None;
    }
    let slow = slow(health, among_voters(health, leader))?;
    Some(vec![Claim::NoLeader, slow, Claim::EpochTooLate(limit)])
}

/// Under Multi-Paxos: no master, and no majority can send a promise before the next ballot begins.
pub(super) fn promises_too_late(health: Health<'_>) -> Option<Sentence> {
    let (world, timeout) = (
        health.world,
        health.world.settings().raft.election_timeout.1,
    );
    let awake: Vec<_> = health.awake().collect();
    let members = world.configuration_of(*awake.first()?)?;
    let round_trip = |id, voter| {
        if id == voter {
            Duration::ZERO
        } else {
            latency(health, id, voter) + latency(health, voter, id)
        }
    };
    let can_win = |id: &ServerId| {
        let limit = true_length(health, *id, timeout);
        members.is_majority(|voter| {
            awake.contains(&voter) && round_trip(*id, voter) + disk(health, voter) <= limit
        })
    };
    let is_slow = health.leaders().is_empty()
        && members.is_majority(|voter| awake.contains(&voter))
        && !awake.iter().any(can_win);
    let late = format!(
        " So the promises of a majority take longer than the election timeout, {} ms.",
        timeout.as_millis()
    );
    let parts = awake
        .iter()
        .flat_map(|peer| super::bottlenecks::round_trip(awake[0], *peer));
    let Some(Claim::Slow(slow)) = slow(health, parts.filter(|_| is_slow)) else {
        return None;
    };
    Some(Sentence {
        topic: Topic::Servers,
        urgency: Urgency::Deciding,
        parts: words![sentences(&slow), late],
    })
}

/// The members that run but serve no clients, because they follow no leader. Only ZooKeeper's servers turn clients away.
pub(super) fn not_serving(health: Health<'_>, leader: ServerId) -> Option<Statement> {
    let (world, members) = (health.world, health.world.configuration_of(leader)?);
    let is_out = |id: &ServerId| {
        health.is_awake(*id)
            && serves_under(world, *id).is_none()
            && world.server(*id).is_some_and(|server| {
                server.connections().next().is_none() && server.dismissal().is_none()
            })
    };
    let out: Vec<_> = members.members().iter().copied().filter(is_out).collect();
    out.first()?;
    let reached = || {
        out.iter()
            .copied()
            .filter(|id| health.fault(leader, *id).is_none())
    };
    let parts = reached().flat_map(|id| {
        let is_late = is_late(health, leader, id);
        let parts = [(leader, leader)].into_iter().chain(round_trip(leader, id));
        parts.filter(move |part| is_late || congestion(health, *part).is_some())
    });
    let reason = reached()
        .find_map(|id| lacks_witnesses(health, id, leader))
        .or_else(|| slow(health, parts))
        .or_else(|| repeated_votes(health, reached()));
    let urgency = match reason {
        Some(Claim::LacksWitnesses(..)) if !health.is_backed(leader) => Urgency::Stuck,
        Some(_) => Urgency::Notable,
        // Every member passes through this state for a moment after an election.
        None => Urgency::Passing,
    };
    let mut claims = vec![Claim::NotServing(out, leader)];
    claims.extend(reason);
    Some(Topic::Servers.state(urgency, claims))
}

/// Under Zab: a looking server hears the leader, but too few voters that could confirm it. The word of a server that
/// still observes does not count, even if a proposed configuration makes it a voter.
fn lacks_witnesses(health: Health<'_>, id: ServerId, leader: ServerId) -> Option<Claim> {
    let replica = health
        .zab(id)
        .filter(|replica| replica.state() == zab::ServerState::Looking)?;
    let obstacle = |voter| {
        let observes = health
            .zab(voter)
            .is_some_and(|peer| peer.state() == zab::ServerState::Observing)
            && replica.membership().active.is_observer(voter);
        let fault = health
            .fault(id, voter)
            .filter(|fault| *fault != Obstacle::DiskFull);
        fault.or(observes.then_some(Obstacle::Observer))
    };
    // The server's own vote counts only if it is for the leader.
    let is_own_vote = replica.vote().is_some_and(|vote| vote.leader == leader);
    let may_confirm = |voter| {
        if voter == id {
            return is_own_vote;
        }
        obstacle(voter).is_none()
            || health.is_arriving(voter, id)
            || replica.kept_votes(voter).any(|vote| vote.leader == leader)
    };
    let cause = Cause {
        reached: None,
        ..health.cause(id, obstacle)
    };
    (!health.decide(id, may_confirm) && !cause.obstacles.is_empty())
        .then_some(Claim::LacksWitnesses(id, leader, cause))
}

/// Under Zab: a looking server learns of the leader only from the answers to its vote, which it repeats ever more rarely.
fn repeated_votes(health: Health<'_>, servers: impl Iterator<Item = ServerId>) -> Option<Claim> {
    let is_looking = |peer| {
        health
            .zab(peer)
            .is_some_and(|peer| peer.state() == zab::ServerState::Looking)
    };
    let wait = |id| {
        let timer = Timer::Zab(zab::Timer::Resend);
        let wait = health
            .world
            .node(id)?
            .rings_at(timer)?
            .since(health.world.now());
        let is_quiet = !health.has_backlog(id)
            && !health.moving().any(|message| {
                [message.from, message.to].contains(&id.into())
                    && matches!(
                        (message.from, message.to),
                        (Endpoint::Server(_), Endpoint::Server(_))
                    )
            });
        (is_quiet && wait >= LONG_PAUSE && health.reaches_quorum(id)).then_some((id, wait))
    };
    let waiting: Vec<_> = servers.filter_map(wait).collect();
    waiting.first()?;
    // The vote of another looking server can start the timer again.
    let is_alone = |id| {
        !health
            .awake()
            .any(|peer| peer != id && is_looking(peer) && health.carries(peer, id))
    };
    Some(match waiting.iter().find(|(id, _)| is_alone(*id)) {
        Some(&(id, wait)) => Claim::RepeatsVote(id, wait),
        None => Claim::RepeatVotes(waiting.iter().map(|(id, _)| *id).collect()),
    })
}
