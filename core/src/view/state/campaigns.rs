//! Under Raft: the servers that stand for election or soon will, with or without a leader.

use super::bottlenecks::{disk, is_prompt, latency};
use super::claim::{Chance, Claim, Count, Group, Statement};
use super::election::{chance, could_win, objection};
use super::health::{Health, Obstacle};
use crate::ids::ServerId;
use crate::raft::{AnyMessage, AnyReplica, Ballot, MessageKind, PreVote};
use crate::sentence::{Topic, Urgency};
use crate::sorting::{SharedSort, distinct};
use crate::time::{Duration, Time};

/// The campaigns of the latest term, and the next one if none of them can succeed.
pub(super) fn without_leader(health: Health<'_>) -> Vec<Claim> {
    let campaigning = || health.awake().filter(|id| health.campaigns(*id));
    // A minority that is cut off has the highest term, but the news is the election that can be won.
    let Some(first) = campaigning().max_by_key(|id| {
        (
            can_still_win(health, *id),
            !health.is_pre_candidate(*id),
            health.term(*id),
            std::cmp::Reverse(*id),
        )
    }) else {
        return Vec::from_iter(next(health));
    };
    // A voter gives pre-votes to any number of servers, so they have no rivals.
    let rivals: Vec<_> = campaigning()
        .filter(|id| {
            !health.is_pre_candidate(*id)
                && !health.is_pre_candidate(first)
                && health.term(*id) == health.term(first)
        })
        .collect();
    let count = granted(health, first);
    let is_contest = rivals.len() > 1
        && count.group == Group::All
        && rivals
            .iter()
            .all(|id| health.groups(*id) == health.groups(first));
    let tally = || {
        let votes = rivals.iter().map(|id| (*id, granted(health, *id).have));
        Claim::Rivals(votes.collect(), count.need)
    };
    if can_still_win(health, first) {
        return vec![if is_contest {
            tally()
        } else {
            stands(health, first, Chance::Votes(count))
        }];
    }
    let has_lost_to_rivals = |id: &ServerId| {
        let has_voted = |voter| {
            health.term(voter) == health.term(*id)
                && health
                    .raft(voter)
                    .and_then(AnyReplica::voted_for)
                    .is_some_and(|vote| rivals.contains(&vote))
        };
        could_win(health, *id)
            && health.decide(*id, |voter| {
                has_voted(voter) && is_prompt(health, *id, voter)
            })
    };
    // A server that is heard but hears no answer can hold back every later campaign, so the split is not to blame.
    let is_disturbed = |rival: &ServerId| {
        health
            .awake()
            .any(|id| health.carries(id, *rival) && !health.carries(*rival, id))
    };
    let is_split = || rivals.iter().all(has_lost_to_rivals) && !rivals.iter().any(is_disturbed);
    let failure = if is_contest && is_split() {
        Claim::SplitVote(rivals)
    } else if is_contest && rivals.iter().any(|id| could_win(health, *id)) {
        tally()
    } else {
        stands(health, first, chance(health, first))
    };
    let sequel = holds_back(health, first).or_else(|| {
        let (wait, id) = *next_to_stand(health).first()?;
        Some(will_stand(health, vec![id], wait, Chance::Unknown))
    });
    let timeout = health.world.settings().fixed_election_timeout();
    let repetition = timeout
        .filter(|_| matches!(failure, Claim::SplitVote(_)))
        .map(|timeout| Claim::SameTimeout {
            timeout,
            is_lasting: false,
        });
    [failure]
        .into_iter()
        .chain(repetition)
        .chain(sequel)
        .collect()
}

/// Without random timeouts, candidates keep their distance in time. If each one stands before a rival's request can
/// reach it, each votes for itself in every term (Raft §5.2).
pub(super) fn in_lockstep(health: Health<'_>) -> Option<Vec<Claim>> {
    let (now, settings) = (health.world.now(), health.world.settings());
    let timeout = settings.fixed_election_timeout()?;
    let mut voters: Vec<_> = health.awake().flat_map(|id| health.voters(id)).collect();
    voters.retain(|id| health.is_awake(*id));
    let voters = distinct(voters);
    let latest = voters.iter().map(|id| health.term(*id)).max()?;
    // When a candidate will stand in the term after the latest.
    let stands_at = |id: ServerId| {
        let clock = health.world.node(id)?.clock();
        let keeps_pace = clock.true_time(clock.local(now) + timeout).since(now) == timeout;
        let is_undisturbed = !health.has_backlog(id)
            && !may_be_led(health, id)
            && (health.raft_to(id)).all(|message| message.granted() != Some(true));
        let deadline = clock.true_time(health.raft(id)?.election_deadline()?);
        // A candidate puts its next campaign off while its own vote waits for the disk.
        let stores_vote = health.fault(id, id).is_none() && disk(health, id) < timeout;
        let needs_others = !health.decide(id, |voter| voter == id);
        (health.campaigns(id) && keeps_pace && stores_vote && is_undisturbed && needs_others)
            .then(|| (id, deadline + timeout * (latest - health.term(id))))
    };
    let times: Vec<_> = voters.into_iter().map(stands_at).collect::<Option<_>>()?;
    let asks_too_late = |&(candidate, stands): &(ServerId, Time)| {
        let mut rivals = times.iter().filter(|(rival, _)| *rival != candidate);
        let sent = stands + disk(health, candidate);
        rivals.all(|&(rival, own)| own < sent + latency(health, candidate, rival))
    };
    // Pre-votes bind nobody, and their round trips shift the timers.
    (settings.raft.pre_vote == PreVote::Off && times.iter().all(asks_too_late)).then(|| {
        vec![
            Claim::NoLeader,
            Claim::SameTimeout {
                timeout,
                is_lasting: true,
            },
        ]
    })
}

/// A voter restarts its election timer whenever it grants its vote (Raft, Figure 2). A candidate that hears no answer keeps
/// asking, so it can hold back every other campaign.
fn holds_back(health: Health<'_>, candidate: ServerId) -> Option<Claim> {
    let mut voters = health.voters(candidate);
    voters.retain(|id| {
        health.obstacle(candidate, *id) == Some(Obstacle::Mute)
            && ballot(health, candidate, *id) == Some(Ballot::Unanswered)
            && health.term(*id) == health.term(candidate)
            && health.raft(*id).and_then(AnyReplica::voted_for) == Some(candidate)
    });
    voters
        .first()
        .filter(|_| !health.is_pre_candidate(candidate))?;
    let mut able = health.awake().filter(|id| could_win(health, *id));
    let cause = health.cause(candidate, |voter| health.fault(candidate, voter));
    (able.all(|id| voters.contains(&id))).then_some(Claim::HoldsBack(candidate, voters, cause))
}

/// A server that campaigns, or soon will, although there is a leader.
pub(super) fn against(health: Health<'_>, leader: ServerId) -> Option<Statement> {
    let is_deaf = |id| !health.is_awake(leader) || !health.carries(leader, id);
    // Its later term gets to the leader or to a follower, unless the leader is powerless anyway.
    let disturbs = |id| {
        !health.can_commit(leader)
            || health
                .awake()
                .any(|peer| peer != id && health.carries(id, peer) && !is_deaf(peer))
    };
    let members = health.world.configuration_of(leader);
    let is_removed = |id| {
        disturbs(id)
            && members
                .as_ref()
                .is_some_and(|members| !members.contains(id))
    };
    // A candidate of an earlier term will hear of the leader.
    let candidates = health.awake().filter(|id| {
        health.is_pre_candidate(*id)
            || health.campaigns(*id) && health.term(*id) > health.term(leader)
    });
    let (urgency, claim) = match candidates.max_by_key(|id| health.term(*id)) {
        // The members ignore this candidate, so their own waits matter more.
        Some(id) if is_removed(id) && health.world.settings().raft.ignore_outsiders => (
            Urgency::Notable,
            stands(health, id, Chance::Removed(leader)),
        ),
        Some(id) if is_removed(id) => (
            Urgency::Deciding,
            stands(health, id, Chance::Removed(leader)),
        ),
        Some(id) if !disturbs(id) => (Urgency::Notable, stands(health, id, chance(health, id))),
        Some(id) if is_deaf(id) => {
            let chance = misses(health, id, leader).unwrap_or_else(|| chance(health, id));
            (Urgency::Deciding, stands(health, id, chance))
        }
        Some(id) => (
            Urgency::Deciding,
            stands(health, id, Chance::Despite(leader)),
        ),
        None => {
            health.awake().find(|id| is_deaf(*id))?;
            let (wait, id) = *next_to_stand(health)
                .first()
                .filter(|(_, id)| is_deaf(*id) && disturbs(*id))?;
            let chance = misses(health, id, leader).unwrap_or(Chance::Unknown);
            (
                Urgency::Deciding,
                will_stand(health, vec![id], wait, chance),
            )
        }
    };
    Some(Topic::Leadership.state(urgency, vec![claim]))
}

/// Whether nothing keeps a server's campaign from raising the term of the servers that it reaches (dissertation §9.6).
fn is_unchecked(health: Health<'_>, id: ServerId) -> bool {
    health.raft(id).is_some_and(|replica| {
        replica.settings().pre_vote == PreVote::Off && !replica.settings().check_quorum
    }) && health.may_stand(id)
        && health.fault(id, id).is_none()
}

/// Whether a server gets no heartbeats from `leader`, and can pass a later term on to that leader.
pub(super) fn may_depose(health: Health<'_>, id: ServerId, leader: ServerId) -> bool {
    let is_member = (health.raft(leader)).is_some_and(|own| own.configuration().contains(id));
    let is_passed_on =
        |peer| health.carries(id, peer) && (peer == leader || health.talk(peer, leader));
    id != leader
        && is_unchecked(health, id)
        && !(is_member && health.carries(leader, id))
        && health.awake().any(|peer| peer != id && is_passed_on(peer))
}

/// A member that is heard but hears nobody never wins, and never stops trying. Without sessions, the sentences about its
/// campaigns say enough.
pub(super) fn endless_disruption(health: Health<'_>) -> Option<Statement> {
    let is_disruptive = |&id: &ServerId| {
        let peers = || health.awake().filter(move |peer| *peer != id);
        let is_disturbed = |peer| {
            health.carries(id, peer)
                && health.voters(id).contains(&peer)
                && health.voters(peer).contains(&id)
                && could_win(health, peer)
                && (health.server(peer))
                    .is_some_and(|own| own.service().sessions().next().is_some())
        };
        is_unchecked(health, id)
            && !health.world.leads(id)
            && !could_win(health, id)
            && health.world.network().dropped_kinds().is_empty()
            && peers().all(|peer| !health.carries(peer, id))
            && peers().any(is_disturbed)
    };
    let id = health.awake().find(is_disruptive)?;
    let cause = health.cause(id, |voter| health.fault(id, voter));
    Some(Topic::Session.state(Urgency::Stuck, vec![Claim::Disrupts(id, cause)]))
}

/// The silence of `leader`, as the reason for a server's campaign. It is no reason if that server and a majority had
/// left the leader's term before the campaign, because the server may then miss a later leader.
fn misses(health: Health<'_>, server: ServerId, leader: ServerId) -> Option<Chance> {
    let has_raised_term = health.campaigns(server) && !health.is_pre_candidate(server);
    let former_term = health.term(server).saturating_sub(has_raised_term.into());
    // A server that is down shows no term, but it may be the later leader.
    let has_left = |voter| health.term(voter) > health.term(leader) || health.raft(voter).is_none();
    let is_superseded = former_term > health.term(leader) && health.decide(leader, has_left);
    (!is_superseded).then_some(Chance::Deaf(leader))
}

fn stands(health: Health<'_>, candidate: ServerId, chance: Chance) -> Claim {
    let is_pre_vote = health.is_pre_candidate(candidate);
    let term = health.term(candidate) + u64::from(is_pre_vote);
    Claim::Stands {
        candidate,
        term,
        is_pre_vote,
        chance,
    }
}

fn will_stand(
    health: Health<'_>,
    servers: Vec<ServerId>,
    within: Duration,
    chance: Chance,
) -> Claim {
    Claim::WillStand {
        is_retry: health.campaigns(servers[0]),
        is_pre_vote: health.world.settings().raft.pre_vote != PreVote::Off,
        servers,
        within,
        chance,
    }
}

/// How many votes a candidate has. It has cast its own, even while that is on its way to the disk.
fn granted(health: Health<'_>, candidate: ServerId) -> Count {
    health.count(candidate, |voter| {
        voter == candidate || ballot(health, candidate, voter) == Some(Ballot::Granted)
    })
}

fn ballot(health: Health<'_>, candidate: ServerId, voter: ServerId) -> Option<Ballot> {
    let mut ballots = health.raft(candidate)?.ballots().iter().copied();
    ballots.find_map(|(id, ballot)| (id == voter).then_some(ballot))
}

/// Whether a candidate may yet get the votes of a majority, as far as an onlooker can tell who sees
/// every server and every message.
pub(super) fn can_still_win(health: Health<'_>, candidate: ServerId) -> bool {
    // Pre-votes take no disk, and are worth nothing to a server that would lose the election itself.
    health.campaigns(candidate)
        && (!health.is_pre_candidate(candidate) || could_win(health, candidate))
        && health.decide(candidate, |voter| match ballot(health, candidate, voter) {
            Some(Ballot::Granted) => true,
            // A promise that arrives after the refusal of an earlier attempt still counts.
            Some(Ballot::Refused) if health.is_pre_candidate(candidate) => health
                .raft_between(voter, candidate)
                .any(|message| message.granted() == Some(true)),
            Some(Ballot::Refused) | None => false,
            Some(Ballot::Unanswered) => may_vote(health, candidate, voter),
        })
}

fn may_vote(health: Health<'_>, candidate: ServerId, voter: ServerId) -> bool {
    let is_binding =
        !health.is_pre_candidate(candidate) && health.term(voter) == health.term(candidate);
    let vote = health
        .raft(voter)
        .and_then(AnyReplica::voted_for)
        .filter(|_| is_binding);
    // A candidate asks for no vote before its own is on its disk.
    let is_silent = health.fault(candidate, candidate).is_some()
        && health
            .world
            .raft_disk(candidate)
            .is_some_and(|disk| disk.hard.term.number() < health.term(candidate));
    let is_asked = || vote.is_some() || health.raft_between(candidate, voter).next().is_some();
    let answers = match health.obstacle(candidate, voter) {
        None => true,
        // To say again what is on its disk takes no write.
        Some(Obstacle::DiskFull) => health.world.raft_disk(voter).is_some_and(|disk| {
            disk.hard.term.number() == health.term(candidate)
                && disk.hard.voted_for == Some(candidate)
        }),
        Some(Obstacle::Deaf) => is_asked(),
        // A vote of the earlier term may still wait for the disk.
        Some(Obstacle::Later) => health.is_writing(voter),
        Some(_) => false,
    };
    // A candidate that its leader has sent needs no priority.
    let is_willing = vote.map_or_else(
        || objection(health, candidate, voter) != Some(Obstacle::NewerLog),
        |vote| vote == candidate,
    );
    // A voter that has chosen a rival has sent no vote.
    let is_on_its_way = || {
        vote.is_none_or(|vote| vote == candidate)
            && health
                .raft_between(voter, candidate)
                .any(|message| message.granted() == Some(true))
    };
    !is_silent && answers && is_willing || health.has_backlog(candidate) || is_on_its_way()
}

/// Whether a leader can still change the log of a candidate, or of a voter that it reaches.
pub(super) fn may_change_logs(health: Health<'_>, candidate: ServerId) -> bool {
    let has_quorum = health.reaches_quorum(candidate);
    health.awake().any(|id| {
        (id == candidate || has_quorum && health.talk(candidate, id)) && may_be_led(health, id)
    })
}

/// Whether a server hears a leader, or a leader's last messages are on their way to it.
pub(super) fn may_be_led(health: Health<'_>, id: ServerId) -> bool {
    let is_from_leader = |message: &dyn AnyMessage| {
        matches!(
            message.kind(),
            MessageKind::AppendEntries | MessageKind::InstallSnapshot | MessageKind::TimeoutNow
        )
    };
    health.hears_leader(id) || health.raft_to(id).any(is_from_leader)
}

/// The next campaign, or the several that begin at once.
fn next(health: Health<'_>) -> Option<Claim> {
    let mut standing = next_to_stand(health);
    let chance = chance(health, standing.first()?.1);
    if chance != Chance::Unknown {
        standing.truncate(1);
    }
    let mut servers: Vec<_> = standing.iter().map(|(_, id)| *id).collect();
    servers.shared_sort();
    Some(will_stand(health, servers, standing.last()?.0, chance))
}

/// The first server whose election timer runs out, and those that follow before it can ask for their votes, each with
/// its time. The list ends at a timer that a message may restart.
fn next_to_stand(health: Health<'_>) -> Vec<(Duration, ServerId)> {
    let true_time =
        |id: ServerId, local| health.world.nodes()[id.position()].clock().true_time(local);
    let unled = health.awake().filter(|id| !health.hears_leader(*id));
    let mut timers: Vec<(Time, _)> = unled
        .filter_map(|id| Some((true_time(id, health.raft(id)?.next_campaign()?), id)))
        .collect();
    timers.shared_sort();
    let latency = |from: ServerId, to: ServerId| {
        health
            .world
            .network()
            .link(from.into(), to.into())
            .latency
            .0
    };
    // A timer that starts again can also run out sooner than before.
    let may_restart = |id| {
        let asks = |peer| {
            peer != id
                && ballot(health, peer, id) == Some(Ballot::Unanswered)
                && health.carries(peer, id)
        };
        // An etcd server stops campaigning when a peer tells it of its removal.
        let has_removed_it = |peer| {
            health
                .raft(peer)
                .is_some_and(|peer| !peer.configuration().contains(id))
        };
        health.protocol().service().is_some() && health.awake().any(has_removed_it)
            || health.has_backlog(id)
            || health.hears_leader(id)
            || can_still_win(health, id)
            || health.awake().any(asks)
            || health
                .raft_to(id)
                .any(|message| message.granted().is_none())
    };
    let is_certain = |&&(time, id): &&(Time, ServerId)| {
        let asks_first = |peer| {
            let deadline = health.raft(peer).and_then(AnyReplica::election_deadline);
            deadline.is_some_and(|deadline| true_time(peer, deadline) + latency(peer, id) <= time)
        };
        let may_interfere = |peer| {
            peer != id && health.carries(peer, id) && (asks_first(peer) || may_restart(peer))
        };
        time <= timers[0].0 + latency(timers[0].1, id)
            && !may_restart(id)
            && !health.awake().any(may_interfere)
    };
    let certain = timers.iter().take_while(is_certain);
    certain
        .map(|(time, id)| (time.since(health.world.now()), *id))
        .collect()
}
