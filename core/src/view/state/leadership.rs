//! The leaders, whether each of them can commit anything, and the servers that are cut off from them.

use super::claim::{Cause, Claim, Leader, Position, Power, Settled, Statement};
use super::health::{Ground, Obstacle};
use super::{bottlenecks, campaigns, commit, delays, election};
use crate::ids::ServerId;
use crate::sentence::{Topic, Urgency};

pub(super) fn tell(ground: Ground<'_>, out: &mut Vec<Statement>) {
    let leaders = ground.leaders();
    let Some((&latest, former)) = leaders.split_last() else {
        return out.push(election::tell(ground));
    };
    out.extend(leaders.iter().filter_map(|id| commit::unsent(ground, *id)));
    let mut state = |urgency, claims| out.push(Topic::Leadership.state(urgency, claims));
    if !former.is_empty() {
        let all = leaders.iter().map(|&id| Leader {
            id,
            term: ground.term(id),
            power: power(ground, id),
        });
        state(Urgency::Stuck, vec![Claim::Leaders(all.collect())]);
    }
    for claim in former
        .iter()
        .filter_map(|leader| superseded(ground, *leader, latest))
    {
        state(Urgency::Stuck, vec![claim]);
    }
    if let Some(successor) = ground.successor(latest) {
        return state(Urgency::Deciding, vec![Claim::Replaced(latest, successor)]);
    }
    match (commit::tell(ground, latest), power(ground, latest)) {
        (Some(entry), _) => out.push(entry),
        (None, _) if former.iter().any(|leader| ground.can_commit(*leader)) => {}
        (None, Power::Commits | Power::Unknown)
            if let Some(tasks) = commit::postponed(ground, latest) =>
        {
            out.push(tasks);
        }
        (None, Power::Commits) => state(
            Urgency::Calm,
            vec![Claim::Ready(latest, settled(ground, latest))],
        ),
        (None, _) if !former.is_empty() => {}
        (None, Power::Unknown) => state(
            Urgency::Calm,
            [Claim::Leads(latest)]
                .into_iter()
                .chain(delays::of_majority(ground, &[latest]))
                .collect(),
        ),
        (None, Power::Blocked(cause)) => {
            let count = ground.count(latest, |voter| ground.obstacle(latest, voter).is_none());
            let mut claims = vec![Claim::Powerless {
                leader: latest,
                count,
                cause,
            }];
            claims.extend(steps_down(ground, latest).then_some(Claim::StepsDown(latest)));
            state(Urgency::Stuck, claims);
        }
    }
    if ground.can_commit(latest) {
        out.extend(reserve(ground, latest));
        out.extend(cut_off(ground, latest));
        out.extend(cut_off_learners(ground, latest));
        out.extend(delays::not_serving(ground, latest));
    } else {
        out.extend(still_heard(ground, latest));
    }
    out.extend(campaigns::against(ground, latest));
}

fn settled(ground: Ground<'_>, leader: ServerId) -> Settled {
    if ground.world.clients().next().is_none() {
        Settled::Unsaid
    } else if crate::view::logs::has_stray_entries(ground.world, leader) {
        Settled::OwnLog
    } else {
        Settled::AllLogs
    }
}

fn power(ground: Ground<'_>, leader: ServerId) -> Power {
    if ground.is_backed(leader) {
        Power::Commits
    } else if ground.can_commit(leader)
        || ground.successor(leader).is_some()
        || commit::is_possible(ground, leader)
    {
        Power::Unknown
    } else {
        Power::Blocked(commit::cause(ground, leader, &|_| true))
    }
}

/// Whether a leader will notice by itself that no majority answers it, and give up.
fn steps_down(ground: Ground<'_>, leader: ServerId) -> bool {
    let checks = ground
        .raft(leader)
        .is_none_or(|replica| replica.settings().check_quorum);
    // To say that one is there takes no disk.
    let answers = |voter| {
        matches!(
            ground.obstacle(leader, voter),
            None | Some(Obstacle::DiskFull | Obstacle::Observer)
        )
    };
    checks && ground.is_awake(leader) && !ground.decide(leader, answers)
}

/// Under Raft: why nobody replaces a leader that cannot commit, although another server reaches a majority.
fn still_heard(ground: Ground<'_>, leader: ServerId) -> Option<Statement> {
    ground.raft(leader)?;
    let mut followers = ground.voters(leader);
    followers.retain(|id| *id != leader && ground.is_awake(*id));
    let hears = |id: &ServerId| {
        ground.carries(leader, *id)
            && bottlenecks::slow(ground, [(leader, *id)]).is_none()
            && ground.term(*id) == ground.term(leader)
            && !ground.campaigns(*id)
            && ground.world.is_led_by(*id, leader)
    };
    let is_kept = bottlenecks::is_prompt(ground, leader, leader)
        && ground.world.network().dropped_kinds().is_empty()
        && !steps_down(ground, leader)
        && !commit::is_possible(ground, leader)
        && followers.iter().all(hears)
        && followers.iter().any(|id| ground.reaches_quorum(*id));
    is_kept.then(|| {
        Topic::Leadership.state(Urgency::Stuck, vec![Claim::StillHeard(leader, followers)])
    })
}

/// How a leader of an earlier term stands to the latest one.
fn superseded(ground: Ground<'_>, leader: ServerId, latest: ServerId) -> Option<Claim> {
    if let Some(successor) = ground.successor(leader) {
        Some(Claim::Replaced(leader, successor))
    } else if ground.are_apart(leader, latest) || ground.may_be_split() {
        let both_last = ground.are_apart(leader, latest)
            && ground.is_backed(leader)
            && ground.is_backed(latest);
        both_last.then_some(Claim::Apart(leader, latest))
    } else if ground.term(leader) == ground.term(latest) {
        Some(Claim::SameTerm(leader, latest))
    } else {
        // A leader that keeps its own majority may never hear of the other.
        (!ground.can_commit(leader)).then(|| {
            let entry = commit::doomed(ground, leader, latest);
            let last = ground
                .raft(leader)
                .map(|replica| replica.log().last_index());
            let has_later = entry.is_some() && entry != last.map(Position::Entry);
            Claim::Superseded {
                leader,
                latest,
                entry,
                has_later,
            }
        })
    }
}

/// How many servers more may fail, once some have.
fn reserve(ground: Ground<'_>, leader: ServerId) -> Option<Statement> {
    let failed = ground.cause(leader, |voter| ground.fault(voter, voter));
    failed.obstacles.first()?;
    let able = ground.count(leader, |voter| ground.fault(voter, voter).is_none());
    let urgency = if able.have > able.need {
        Urgency::Calm
    } else {
        Urgency::Notable
    };
    let mut claims = vec![Claim::Faults(failed)];
    claims.extend(
        ground
            .is_backed(leader)
            .then_some(Claim::Reserve(leader, able)),
    );
    Some(Topic::Servers.state(urgency, claims))
}

/// The running voters that hear no leader.
fn cut_off(ground: Ground<'_>, leader: ServerId) -> Option<Statement> {
    let is_lost = |id| {
        ground.is_awake(id)
            && !ground.world.leads(id)
            && if ground.has_connections() {
                !ground.talk(leader, id)
            } else {
                !ground.carries(leader, id) && !ground.hears_leader(id)
            }
    };
    let cause = ground.cause(leader, |id| {
        ground.fault(leader, id).filter(|_| is_lost(id))
    });
    let lost: Vec<_> = cause.obstacles.iter().map(|(_, id, _)| *id).collect();
    lost.first()?;
    let groups = ground.groups(leader);
    let is_walled_off = |id: &ServerId| {
        ground.groups(*id) == groups
            && !ground.reaches_quorum(*id)
            && !campaigns::can_still_win(ground, *id)
            && ground
                .awake()
                .all(|peer| lost.contains(&peer) || !ground.talk(*id, peer))
    };
    let mut claims = vec![Claim::Faults(Cause {
        reached: None,
        ..cause
    })];
    if groups.len() == 1 && lost.iter().all(is_walled_off) {
        let count = ground.count(leader, |voter| lost.contains(&voter));
        claims.push(Claim::Minority(lost, count));
    } else if ground.decide(leader, |voter| ground.follows(voter, leader)) {
        claims.push(Claim::Followed(leader));
    }
    Some(Topic::Servers.state(Urgency::Notable, claims))
}

/// The running members without a vote that a link keeps from the leader.
fn cut_off_learners(ground: Ground<'_>, leader: ServerId) -> Option<Statement> {
    let members = ground.world.configuration_of(leader)?;
    let obstacle = |id: &ServerId| {
        let fault = ground
            .fault(leader, *id)
            .filter(|fault| *fault >= Obstacle::Cut)?;
        (!members.is_voter(*id)).then_some((leader, *id, fault))
    };
    let cause = Cause {
        obstacles: members.learners().iter().filter_map(obstacle).collect(),
        reached: None,
    };
    (!cause.obstacles.is_empty())
        .then(|| Topic::Servers.state(Urgency::Notable, vec![Claim::Faults(cause)]))
}
