//! Under Raft: the servers that stand for election or soon will, with or without a leader.

use super::bottlenecks::is_prompt;
use super::claim::{Chance, Claim, Count, Group, Statement};
use super::election::{chance, could_win, objection};
use super::health::{Ground, Obstacle};
use crate::ids::ServerId;
use crate::raft::{AnyMessage, AnyReplica, Ballot, MessageKind};
use crate::sentence::{Topic, Urgency};
use crate::sorting::SharedSort;
use crate::time::{Duration, Time};

/// The campaigns of the latest term, and the next one if none of them can succeed.
pub(super) fn without_leader(ground: Ground<'_>) -> Vec<Claim> {
    let campaigning = || ground.awake().filter(|id| ground.campaigns(*id));
    // A minority that is cut off has the highest term, but the news is the election that can be won.
    let Some(first) = campaigning().max_by_key(|id| {
        (
            can_still_win(ground, *id),
            !ground.is_pre_candidate(*id),
            ground.term(*id),
            std::cmp::Reverse(*id),
        )
    }) else {
        return Vec::from_iter(next(ground));
    };
    // A voter gives pre-votes to any number of servers, so they have no rivals.
    let rivals: Vec<_> = campaigning()
        .filter(|id| {
            !ground.is_pre_candidate(*id)
                && !ground.is_pre_candidate(first)
                && ground.term(*id) == ground.term(first)
        })
        .collect();
    let count = granted(ground, first);
    let is_contest = rivals.len() > 1
        && count.group == Group::All
        && rivals
            .iter()
            .all(|id| ground.groups(*id) == ground.groups(first));
    let tally = || {
        let votes = rivals.iter().map(|id| (*id, granted(ground, *id).have));
        Claim::Rivals(votes.collect(), count.need)
    };
    if can_still_win(ground, first) {
        return vec![if is_contest {
            tally()
        } else {
            stands(ground, first, Chance::Votes(count))
        }];
    }
    let has_lost_to_rivals = |id: &ServerId| {
        let has_voted = |voter| {
            ground.term(voter) == ground.term(*id)
                && ground
                    .raft(voter)
                    .and_then(AnyReplica::voted_for)
                    .is_some_and(|vote| rivals.contains(&vote))
        };
        could_win(ground, *id)
            && ground.decide(*id, |voter| {
                has_voted(voter) && is_prompt(ground, *id, voter)
            })
    };
    let failure = if is_contest && rivals.iter().all(has_lost_to_rivals) {
        Claim::SplitVote(rivals)
    } else if is_contest && rivals.iter().any(|id| could_win(ground, *id)) {
        tally()
    } else {
        stands(ground, first, chance(ground, first))
    };
    let sequel = holds_back(ground, first).or_else(|| {
        let (wait, id) = *next_to_stand(ground).first()?;
        Some(will_stand(ground, vec![id], wait, Chance::Unknown))
    });
    [failure].into_iter().chain(sequel).collect()
}

/// A voter restarts its election timer whenever it grants its vote (Raft, Figure 2). A candidate that hears no answer keeps
/// asking, so it can hold back every other campaign.
fn holds_back(ground: Ground<'_>, candidate: ServerId) -> Option<Claim> {
    let mut voters = ground.voters(candidate);
    voters.retain(|id| {
        ground.obstacle(candidate, *id) == Some(Obstacle::Mute)
            && ballot(ground, candidate, *id) == Some(Ballot::Unanswered)
            && ground.term(*id) == ground.term(candidate)
            && ground.raft(*id).and_then(AnyReplica::voted_for) == Some(candidate)
    });
    voters
        .first()
        .filter(|_| !ground.is_pre_candidate(candidate))?;
    let mut able = ground.awake().filter(|id| could_win(ground, *id));
    let cause = ground.cause(candidate, |voter| ground.fault(candidate, voter));
    (able.all(|id| voters.contains(&id))).then_some(Claim::HoldsBack(candidate, voters, cause))
}

/// A server that campaigns, or soon will, although there is a leader.
pub(super) fn against(ground: Ground<'_>, leader: ServerId) -> Option<Statement> {
    let is_deaf = |id| !ground.is_awake(leader) || !ground.carries(leader, id);
    // Its later term gets to the leader or to a follower, unless the leader is powerless anyway.
    let disturbs = |id| {
        !ground.can_commit(leader)
            || ground
                .awake()
                .any(|peer| peer != id && ground.carries(id, peer) && !is_deaf(peer))
    };
    let members = ground.world.configuration_of(leader);
    let is_removed = |id| {
        disturbs(id)
            && members
                .as_ref()
                .is_some_and(|members| !members.contains(id))
    };
    // A candidate of an earlier term will hear of the leader.
    let candidates = ground.awake().filter(|id| {
        ground.is_pre_candidate(*id)
            || ground.campaigns(*id) && ground.term(*id) > ground.term(leader)
    });
    let (urgency, claim) = match candidates.max_by_key(|id| ground.term(*id)) {
        Some(id) if is_removed(id) => (
            Urgency::Deciding,
            stands(ground, id, Chance::Removed(leader)),
        ),
        Some(id) if !disturbs(id) => (Urgency::Notable, stands(ground, id, chance(ground, id))),
        Some(id) if is_deaf(id) => (Urgency::Deciding, stands(ground, id, Chance::Deaf(leader))),
        Some(id) => (
            Urgency::Deciding,
            stands(ground, id, Chance::Despite(leader)),
        ),
        None => {
            ground.awake().find(|id| is_deaf(*id))?;
            let (wait, id) = *next_to_stand(ground)
                .first()
                .filter(|(_, id)| is_deaf(*id) && disturbs(*id))?;
            (
                Urgency::Deciding,
                will_stand(ground, vec![id], wait, Chance::Deaf(leader)),
            )
        }
    };
    Some(Topic::Leadership.state(urgency, vec![claim]))
}

fn stands(ground: Ground<'_>, candidate: ServerId, chance: Chance) -> Claim {
    let is_pre_vote = ground.is_pre_candidate(candidate);
    let term = ground.term(candidate) + u64::from(is_pre_vote);
    Claim::Stands {
        candidate,
        term,
        is_pre_vote,
        chance,
    }
}

fn will_stand(
    ground: Ground<'_>,
    servers: Vec<ServerId>,
    within: Duration,
    chance: Chance,
) -> Claim {
    Claim::WillStand {
        is_retry: ground.campaigns(servers[0]),
        is_pre_vote: ground.world.settings().raft.pre_vote != crate::raft::PreVote::Off,
        servers,
        within,
        chance,
    }
}

/// How many votes a candidate has. It has cast its own, even while that is on its way to the disk.
fn granted(ground: Ground<'_>, candidate: ServerId) -> Count {
    ground.count(candidate, |voter| {
        voter == candidate || ballot(ground, candidate, voter) == Some(Ballot::Granted)
    })
}

fn ballot(ground: Ground<'_>, candidate: ServerId, voter: ServerId) -> Option<Ballot> {
    let mut ballots = ground.raft(candidate)?.ballots().iter().copied();
    ballots.find_map(|(id, ballot)| (id == voter).then_some(ballot))
}

/// Whether a candidate may yet get the votes of a majority, as far as an onlooker can tell who sees
/// every server and every message.
pub(super) fn can_still_win(ground: Ground<'_>, candidate: ServerId) -> bool {
    // Pre-votes take no disk, and are worth nothing to a server that would lose the election itself.
    ground.campaigns(candidate)
        && (!ground.is_pre_candidate(candidate) || could_win(ground, candidate))
        && ground.decide(candidate, |voter| match ballot(ground, candidate, voter) {
            Some(Ballot::Granted) => true,
            Some(Ballot::Refused) | None => false,
            Some(Ballot::Unanswered) => may_vote(ground, candidate, voter),
        })
}

fn may_vote(ground: Ground<'_>, candidate: ServerId, voter: ServerId) -> bool {
    let is_binding =
        !ground.is_pre_candidate(candidate) && ground.term(voter) == ground.term(candidate);
    let vote = ground
        .raft(voter)
        .and_then(AnyReplica::voted_for)
        .filter(|_| is_binding);
    // A candidate asks for no vote before its own is on its disk.
    let is_silent = ground.fault(candidate, candidate).is_some()
        && ground
            .world
            .raft_disk(candidate)
            .is_some_and(|disk| disk.hard.term.number() < ground.term(candidate));
    let is_asked = || vote.is_some() || ground.raft_between(candidate, voter).next().is_some();
    let answers = match ground.obstacle(candidate, voter) {
        None => true,
        // To say again what is on its disk takes no write.
        Some(Obstacle::DiskFull) => ground.world.raft_disk(voter).is_some_and(|disk| {
            disk.hard.term.number() == ground.term(candidate)
                && disk.hard.voted_for == Some(candidate)
        }),
        Some(Obstacle::Deaf) => is_asked(),
        // A vote of the earlier term may still wait for the disk.
        Some(Obstacle::Later) => ground.is_writing(voter),
        Some(_) => false,
    };
    // A candidate that its leader has sent needs no priority.
    let is_willing = vote.map_or_else(
        || objection(ground, candidate, voter) != Some(Obstacle::NewerLog),
        |vote| vote == candidate,
    );
    // A voter that has chosen a rival has sent no vote.
    let is_on_its_way = || {
        vote.is_none_or(|vote| vote == candidate)
            && ground
                .raft_between(voter, candidate)
                .any(|message| message.granted() == Some(true))
    };
    !is_silent && answers && is_willing || ground.has_backlog(candidate) || is_on_its_way()
}

/// Whether a leader can still change the log of a candidate, or of a voter that it reaches.
pub(super) fn may_change_logs(ground: Ground<'_>, candidate: ServerId) -> bool {
    let has_quorum = ground.reaches_quorum(candidate);
    ground.awake().any(|id| {
        (id == candidate || has_quorum && ground.talk(candidate, id)) && may_be_led(ground, id)
    })
}

/// Whether a server hears a leader, or a leader's last messages are on their way to it.
pub(super) fn may_be_led(ground: Ground<'_>, id: ServerId) -> bool {
    let is_from_leader = |message: &dyn AnyMessage| {
        matches!(
            message.kind(),
            MessageKind::AppendEntries | MessageKind::InstallSnapshot | MessageKind::TimeoutNow
        )
    };
    ground.hears_leader(id) || ground.raft_to(id).any(is_from_leader)
}

/// The next campaign, or the several that begin at once.
fn next(ground: Ground<'_>) -> Option<Claim> {
    let mut standing = next_to_stand(ground);
    let chance = chance(ground, standing.first()?.1);
    if chance != Chance::Unknown {
        standing.truncate(1);
    }
    let mut servers: Vec<_> = standing.iter().map(|(_, id)| *id).collect();
    servers.shared_sort();
    Some(will_stand(ground, servers, standing.last()?.0, chance))
}

/// The first server whose election timer runs out, and those that follow before it can ask for their votes, each with
/// its time. The list ends at a timer that a message may restart.
fn next_to_stand(ground: Ground<'_>) -> Vec<(Duration, ServerId)> {
    let true_time =
        |id: ServerId, local| ground.world.nodes()[id.position()].clock().true_time(local);
    let unled = ground.awake().filter(|id| !ground.hears_leader(*id));
    let mut timers: Vec<(Time, _)> = unled
        .filter_map(|id| Some((true_time(id, ground.raft(id)?.next_campaign()?), id)))
        .collect();
    timers.shared_sort();
    let latency = |from: ServerId, to: ServerId| {
        ground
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
                && ballot(ground, peer, id) == Some(Ballot::Unanswered)
                && ground.carries(peer, id)
        };
        // An etcd server stops campaigning when a peer tells it of its removal.
        let has_removed_it = |peer| {
            ground
                .raft(peer)
                .is_some_and(|peer| !peer.configuration().contains(id))
        };
        ground.protocol().service().is_some() && ground.awake().any(has_removed_it)
            || ground.has_backlog(id)
            || ground.hears_leader(id)
            || can_still_win(ground, id)
            || ground.awake().any(asks)
            || ground
                .raft_to(id)
                .any(|message| message.granted().is_none())
    };
    let is_certain = |&&(time, id): &&(Time, ServerId)| {
        let asks_first = |peer| {
            let deadline = ground.raft(peer).and_then(AnyReplica::election_deadline);
            deadline.is_some_and(|deadline| true_time(peer, deadline) + latency(peer, id) <= time)
        };
        let may_interfere = |peer| {
            peer != id && ground.carries(peer, id) && (asks_first(peer) || may_restart(peer))
        };
        time <= timers[0].0 + latency(timers[0].1, id)
            && !may_restart(id)
            && !ground.awake().any(may_interfere)
    };
    let certain = timers.iter().take_while(is_certain);
    certain
        .map(|(time, id)| (time.since(ground.world.now()), *id))
        .collect()
}
