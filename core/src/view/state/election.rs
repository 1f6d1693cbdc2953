//! A cluster without a leader: whether any server can win, and what keeps each from winning.

use super::claim::{Cause, Chance, Claim, Statement};
use super::health::{Ground, Obstacle};
use super::{bottlenecks, campaigns, delays, zab_election};
use crate::contract::gated;
use crate::ids::ServerId;
use crate::sentence::{Topic, Urgency};
use crate::server::ServerRole;
use crate::sim::Node;
use crate::zab::Phase;

pub(super) fn tell(ground: Ground<'_>) -> Statement {
    let runs_raft = ground.protocol().runs_raft();
    let standstill = impossible(ground).or_else(|| {
        if runs_raft {
            delays::votes_too_late(ground)
        } else {
            gated!("zab", zab_election::standstill(ground))
        }
    });
    if let Some(claims) = standstill {
        return Topic::Leadership.state(Urgency::Stuck, claims);
    }
    let mut claims = if runs_raft {
        campaigns::without_leader(ground)
    } else {
        gated!("zab", Vec::from_iter(zab_election::under_way(ground)))
    };
    let has_begun = !matches!(claims.first(), None | Some(Claim::WillStand { .. }));
    let followed = || ground.awake().map(|id| ground.world.outline(id)?.leader);
    let crashed = followed()
        .flatten()
        .find(|leader| ground.world.outline(*leader).is_none());
    if let Some(leader) = crashed.filter(|_| !has_begun) {
        if claims.is_empty() && followed().all(|followed| followed == crashed) {
            claims.push(Claim::Unnoticed(leader));
        }
        claims.insert(0, Claim::LeaderDown(leader));
    } else if is_certain(ground, None) {
        claims.insert(0, Claim::NoLeaderYet);
    } else {
        claims.insert(0, Claim::NoLeader);
        let mut able: Vec<_> = ground.awake().filter(|id| could_win(ground, *id)).collect();
        // Under Zab, every voter adopts the best vote, so a quick server cannot win in place of a slow one.
        if !runs_raft && let Some(first) = able.first() {
            able = Vec::from_iter(gated!("zab", zab_election::favourite(ground, *first)));
        }
        claims.extend(delays::of_majority(ground, &able));
    }
    Topic::Leadership.state(Urgency::Deciding, claims)
}

/// What keeps a voter from ever electing a candidate. A later term does not, because the candidate can raise its own.
pub(super) fn lasting_obstacle(
    ground: Ground<'_>,
    candidate: ServerId,
    voter: ServerId,
) -> Option<Obstacle> {
    ground
        .fault(candidate, voter)
        .or_else(|| objection(ground, candidate, voter))
}

/// What a Raft voter finds wrong with a candidate's log (Raft §5.4.1) or priority.
pub(super) fn objection(
    ground: Ground<'_>,
    candidate: ServerId,
    voter: ServerId,
) -> Option<Obstacle> {
    let (candidate, voter) = ground.raft(candidate).zip(ground.raft(voter))?;
    let (theirs, mine) = (candidate.log().last_position(), voter.log().last_position());
    if theirs < mine && voter.rules().up_to_date_vote {
        return Some(Obstacle::NewerLog);
    }
    (theirs == mine && candidate.priority() < voter.priority()).then_some(Obstacle::Priority)
}

/// Whether a server could win an election that begins now.
pub(super) fn could_win(ground: Ground<'_>, candidate: ServerId) -> bool {
    ground.may_stand(candidate)
        && ground.elects(candidate, |voter| {
            lasting_obstacle(ground, candidate, voter).is_none()
        })
}

/// Why a server wins neither its present election nor a later one. Faults alone are named if they are enough.
pub(super) fn chance(ground: Ground<'_>, candidate: ServerId) -> Chance {
    if could_win(ground, candidate) || is_undecided(ground, candidate) {
        Chance::Unknown
    } else if ground.reaches_quorum(candidate) {
        Chance::Blocked(ground.cause(candidate, |voter| {
            lasting_obstacle(ground, candidate, voter)
        }))
    } else {
        Chance::Blocked(ground.cause(candidate, |voter| ground.fault(candidate, voter)))
    }
}

/// Whether what a server has gathered, or what is on its way, may make it leader in spite of the obstacles.
fn is_undecided(ground: Ground<'_>, candidate: ServerId) -> bool {
    if ground.has_backlog(candidate) {
        true
    } else if ground.protocol().runs_raft() {
        campaigns::can_still_win(ground, candidate) || campaigns::may_change_logs(ground, candidate)
    } else {
        gated!("zab", zab_election::is_undecided(ground, candidate))
    }
}

/// Whether an election is only a matter of time: a possible winner belongs to a group of sound servers with sound links,
/// which no other server can disturb. The group must not contain `without`.
pub(super) fn is_certain(ground: Ground<'_>, without: Option<ServerId>) -> bool {
    let Some(winner) = ground
        .awake()
        .find(|id| Some(*id) != without && could_win(ground, *id))
    else {
        return false;
    };
    let (group, others): (Vec<_>, Vec<_>) = ground
        .awake()
        .partition(|id| *id == winner || ground.talk(winner, *id));
    let (least, most) = ground.world.settings().raft.election_timeout;
    let voters = ground.groups(winner);
    let is_sound = |member: &ServerId| {
        Some(*member) != without
            && (!ground.may_stand(*member) && ground.protocol().runs_raft()
                || ground.groups(*member) == voters)
            && group
                .iter()
                .all(|peer| bottlenecks::is_prompt(ground, *member, *peer))
            && others.iter().all(|other| !ground.carries(*other, *member))
    };
    let may_change = if ground.protocol().runs_raft() {
        campaigns::may_change_logs(ground, winner)
    } else {
        gated!("zab", zab_election::may_change_voters(ground, &group))
    };
    // Equal timeouts can split the votes for ever.
    least < most
        && !ground.world.network().flying().any(|message| message.held)
        && !may_change
        && group.iter().all(is_sound)
}

/// The claims about a cluster in which no server can win.
fn impossible(ground: Ground<'_>) -> Option<Vec<Claim>> {
    if ground.awake().any(|id| could_win(ground, id))
        || ground.awake().any(|id| is_undecided(ground, id))
    {
        return None;
    }
    let all = || ground.nodes().map(Node::id);
    let mut configurations: Vec<_> = all()
        .filter(|id| is_informed(ground, *id))
        .map(|id| ground.groups(id))
        .filter(|groups| !groups[0].is_empty())
        .collect();
    configurations.dedup();
    // A file can make any server a voter when it restarts.
    let is_voter = |id: &ServerId| {
        ground.world.past.has_files && !ground.world.is_retired(*id)
            || configurations
                .iter()
                .flatten()
                .any(|voters| voters.contains(id))
    };
    let failure = |id| Some((id, id, ground.fault(id, id)?));
    let mut cause = Cause {
        obstacles: all().filter(is_voter).filter_map(failure).collect(),
        reached: None,
    };
    if ground.awake().next().is_none() {
        return Some(vec![Claim::NoneRunning(cause)]);
    }
    let works = |voter| ground.fault(voter, voter).is_none();
    let eligible = || ground.awake().filter(|id| ground.may_stand(*id));
    // Links are blamed only if some server could win over sound ones.
    // Under Zab, they also keep a newer configuration from spreading.
    if ground.has_connections() && configurations.len() > 1
        || eligible()
            .any(|id| ground.elects(id, |voter| works(voter) || has_helped(ground, id, voter)))
    {
        let link = |(from, to)| {
            Some((
                from,
                to,
                ground
                    .fault(from, to)
                    .filter(|fault| *fault >= Obstacle::Cut)?,
            ))
        };
        let is_cut =
            eligible().any(|id| helpers(ground, id).any(|peer| link((id, peer)).is_some()));
        // Even a server without a vote could bridge the links, as a candidate or with a newer configuration.
        let outsiders = all().filter(|id| {
            let own = ground.world.configuration_of(*id);
            // A former Raft voter may stand again, because it forgets that the change is committed.
            let may_stand = own.is_some_and(|own| !own.voters().is_empty());
            !is_voter(id)
                && !ground.world.is_retired(*id)
                && if ground.has_connections() {
                    configurations.len() > 1
                } else {
                    may_stand && is_cut
                }
        });
        cause.obstacles.extend(outsiders.filter_map(failure));
        if is_cut {
            let pairs = ground
                .awake()
                .flat_map(|from| ground.awake().map(move |to| (from, to)));
            cause.obstacles.extend(pairs.filter_map(link));
        }
    }
    // Servers that go by different voters need different votes, so no one count is true of them all.
    let mut counts: Vec<_> = eligible().map(|id| ground.count(id, works)).collect();
    if counts.is_empty() {
        counts.extend(
            configurations
                .iter()
                .map(|groups| ground.count_in(groups, &works)),
        );
    }
    counts.dedup();
    let mut claims = vec![Claim::NoElection(
        counts.pop().filter(|_| counts.is_empty()),
        cause,
    )];
    let unconfigured: Vec<_> = ground
        .awake()
        .filter(|id| ground.voters(*id).is_empty())
        .collect();
    if eligible().next().is_none() && !unconfigured.is_empty() {
        claims.push(Claim::Unconfigured(unconfigured));
    }
    if let Some(id) = eligible().find(|id| ground.reaches_quorum(*id))
        && let Chance::Blocked(cause) = chance(ground, id)
    {
        claims.push(Claim::Outdated(id, cause));
    }
    Some(claims)
}

/// A stopped server that lacks a committed entry may not know that it was removed.
fn is_informed(ground: Ground<'_>, id: ServerId) -> bool {
    let (term, committed) = ground.world.past.commit;
    let raft = ground
        .world
        .raft_disk(id)
        .map(|disk| disk.log.last_position());
    let zab = ground.world.nodes()[id.position()].disk().image().zab();
    ground.is_awake(id)
        || ground.may_be_split()
        || raft.is_some_and(|last| (last.term.number(), last.index.number()) >= (term, committed))
        || zab.is_some_and(|disk| disk.last_zxid().number() >= committed)
}

/// Whether a voter may have done its part in a server's present election before it failed.
fn has_helped(ground: Ground<'_>, id: ServerId, voter: ServerId) -> bool {
    match ground.world.raft_disk(voter) {
        Some(disk) => {
            disk.hard.voted_for == Some(id)
                && disk.hard.term.number() == ground.term(id)
                && ground
                    .world
                    .outline(id)
                    .is_some_and(|own| own.role == ServerRole::Candidate)
        }
        None => ground
            .zab(id)
            .is_some_and(|replica| replica.phase() == Phase::Synchronisation),
    }
}

/// A server's voters, and under Zab the servers that could tell it a newer configuration.
fn helpers(ground: Ground<'_>, id: ServerId) -> impl Iterator<Item = ServerId> {
    let version = move |id| Some(ground.zab(id)?.membership().active.version());
    let informed = ground
        .awake()
        .filter(move |peer| version(*peer) > version(id));
    ground.voters(id).into_iter().chain(informed)
}
