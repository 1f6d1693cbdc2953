//! A cluster without a leader: whether any server reaches a majority, and what stands in the way.

use super::claim::{Cause, Claim, Statement};
use super::health::{Health, Obstacle};
use super::{bottlenecks, campaigns, zab_election};
use crate::contract::gated;
use crate::ids::ServerId;
use crate::sentence::{Topic, Urgency};
use crate::sim::Node;

pub(super) fn tell(health: Health<'_>) -> Statement {
    let runs_raft = health.protocol().runs_raft();
    let mut able: Vec<_> = health.awake().filter(|id| could_win(health, *id)).collect();
    let Some(&first) = able.first() else {
        return Topic::Leadership.state(Urgency::Stuck, without_winner(health));
    };
    let mut claims = if runs_raft {
        campaigns::without_leader(health)
    } else {
        // Under Zab, every voter adopts the best vote, so no other server can win in place of the favourite.
        let favourite = gated!("zab", zab_election::favourite(health, first));
        if let Some(claim) =
            favourite.and_then(|id| gated!("zab", zab_election::obstacle(health, id)))
        {
            return Topic::Leadership.state(Urgency::Stuck, vec![Claim::NoLeader, claim]);
        }
        able = Vec::from_iter(favourite);
        gated!("zab", Vec::from_iter(zab_election::under_way(health)))
    };
    let has_begun = !matches!(claims.first(), None | Some(Claim::ElectionTimers(..)));
    let followed = || health.awake().map(|id| health.world.outline(id)?.leader);
    let crashed = followed()
        .flatten()
        .find(|leader| health.world.outline(*leader).is_none());
    if let Some(leader) = crashed.filter(|_| !has_begun) {
        if claims.is_empty() && followed().all(|followed| followed == crashed) {
            claims.push(Claim::Unnoticed(leader));
        }
        claims.insert(0, Claim::LeaderDown(leader));
    } else {
        claims.insert(0, Claim::NoLeader);
        claims.extend(bottlenecks::of_majority(health, &able));
    }
    Topic::Leadership.state(Urgency::Deciding, claims)
}

/// What keeps a voter from electing a candidate. A later term does not, because the candidate can raise its own.
pub(super) fn lasting_obstacle(
    health: Health<'_>,
    candidate: ServerId,
    voter: ServerId,
) -> Option<Obstacle> {
    health
        .fault(candidate, voter)
        .or_else(|| objection(health, candidate, voter))
}

/// What a Raft voter finds wrong with a candidate's log (Raft §5.4.1) or priority.
fn objection(health: Health<'_>, candidate: ServerId, voter: ServerId) -> Option<Obstacle> {
    let (candidate, voter) = health.raft(candidate).zip(health.raft(voter))?;
    let (theirs, mine) = (candidate.log().last_position(), voter.log().last_position());
    if theirs < mine && voter.rules().up_to_date_vote {
        return Some(Obstacle::NewerLog);
    }
    (theirs == mine && candidate.priority() < voter.priority()).then_some(Obstacle::Priority)
}

/// Whether a server could win an election that begins now.
pub(super) fn could_win(health: Health<'_>, candidate: ServerId) -> bool {
    health.may_stand(candidate)
        && health.elects(candidate, |voter| {
            lasting_obstacle(health, candidate, voter).is_none()
        })
}

/// The obstacles that leave a candidate without a majority. Faults alone are named if they are enough.
pub(super) fn hindrance(health: Health<'_>, candidate: ServerId) -> Option<Cause> {
    let cause = if health.reaches_quorum(candidate) {
        health.cause(candidate, |voter| {
            lasting_obstacle(health, candidate, voter)
        })
    } else {
        health.cause(candidate, |voter| health.fault(candidate, voter))
    };
    (!could_win(health, candidate) && !cause.obstacles.is_empty()).then_some(cause)
}

/// The claims about a cluster in which no server could win an election that begins now.
fn without_winner(health: Health<'_>) -> Vec<Claim> {
    let all = || health.nodes().map(Node::id);
    // A stopped server may not know of its removal, so its voters count only if no running server knows any.
    let is_configured = |id: &ServerId| !health.groups(*id)[0].is_empty();
    let asks_all = !health.awake().any(|id| is_configured(&id));
    let informed = all().filter(|id| is_configured(id) && (asks_all || health.is_awake(*id)));
    let configurations: Vec<_> = informed.map(|id| health.groups(id)).collect();
    // After a file was written, a server may restart with voters that no running server knows.
    let is_named = |id: ServerId| {
        health.nodes().any(|node| {
            let file = node.file.as_ref().filter(|_| !node.is_up());
            file.is_some_and(|file| file.is_voter(id)) || health.voters(node.id()).contains(&id)
        })
    };
    let may_vote = |id: &ServerId| {
        let mut groups = configurations.iter().flatten();
        // Nobody means to restart a retired server.
        health.world.past.has_files && is_named(*id) && !health.world.is_retired(*id)
            || groups.any(|voters| voters.contains(id))
    };
    let failure = |id| Some((id, id, health.fault(id, id)?));
    let (retired, failures) = (all().filter(may_vote).filter_map(failure))
        .partition(|(id, ..)| health.world.is_retired(*id));
    let mut cause = Cause::of(failures);
    if health.awake().next().is_none() {
        return vec![Claim::NoneRunning(cause)];
    }
    let eligible: Vec<_> = health.awake().filter(|id| health.may_stand(*id)).collect();
    // Links are blamed only if some server could win over sound ones.
    let works = |voter| health.fault(voter, voter).is_none();
    for &candidate in eligible.iter().filter(|id| health.elects(**id, works)) {
        let link = |voter| Some((candidate, voter, health.fault(candidate, voter)?));
        let voters = health.voters(candidate).into_iter();
        cause
            .obstacles
            .extend(voters.filter(|voter| works(*voter)).filter_map(link));
    }
    // A retired server that starts again may form a second cluster, so it is blamed last.
    if cause.obstacles.is_empty() {
        cause.obstacles = retired;
    }
    let mut reaching = eligible.iter().filter(|id| health.reaches_quorum(**id));
    if let Some((id, hindrance)) = reaching.find_map(|id| Some((*id, hindrance(health, *id)?))) {
        // A server with a newer log may go by other voters, whose faults the hindrance leaves out.
        let is_told = |server| (hindrance.obstacles.iter()).any(|(_, voter, _)| *voter == server);
        (cause.obstacles).retain(|(from, server, _)| from == server && !is_told(*server));
        let faults = (!cause.obstacles.is_empty()).then_some(Claim::Faults(cause));
        let claims = [Claim::NoLeader, Claim::Outdated(id, hindrance)];
        return claims.into_iter().chain(faults).collect();
    }
    // Servers that go by different voters need different votes, so no one count is true of them all.
    let mut counts: Vec<_> = eligible.iter().map(|id| health.count(*id, works)).collect();
    if counts.is_empty() {
        counts.extend((configurations.iter()).map(|groups| health.count_in(groups, &works)));
    }
    counts.dedup();
    let count = counts.pop().filter(|_| counts.is_empty());
    let mut claims = vec![Claim::NoMajority(count, cause)];
    let unconfigured: Vec<_> = health
        .awake()
        .filter(|id| health.voters(*id).is_empty())
        .collect();
    if eligible.is_empty() && !unconfigured.is_empty() {
        claims.push(Claim::Unconfigured(unconfigured));
    }
    claims
}
