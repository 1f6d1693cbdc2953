//! Under Zab: votes, and what a leader that is elected still needs before it may lead.

use super::claim::{Cause, Chance, Claim, Limit};
use super::delays;
use super::election::{chance, could_win};
use super::health::{Health, Obstacle};
use crate::ids::ServerId;
use crate::inspect::InspectZab;
use crate::machine::{PeerMessage, Timer};
use crate::sim::Body;
use crate::time::Duration;
use crate::zab::{self, Channel, Message, Phase, Replica, ServerState, ToLearner, Vote};

/// An election that goes on and can end, or else the wait that holds it up.
pub(super) fn under_way(health: Health<'_>) -> Option<Claim> {
    let vote = |id| health.zab(id)?.vote();
    let best = |state| {
        let voters = health
            .awake()
            .filter(|id| health.zab(*id).map(Replica::state) == Some(state));
        let mut votes = crate::sorted::SortedSet::new();
        votes.extend(voters.filter_map(vote));
        votes
            .into_iter()
            .rfind(|vote| could_win(health, vote.leader))
    };
    if let Some(Vote { leader, .. }) = best(ServerState::Leading) {
        return Some(Claim::Elected {
            leader,
            is_named: health.world.past.named_leader == Some(leader),
            has_epoch: health.zab(leader)?.phase() == Phase::Synchronisation,
        });
    }
    let is_free_for = |candidate, id| {
        health.zab(id).map(Replica::state) == Some(ServerState::Looking)
            && (id == candidate || health.talk(candidate, id))
    };
    let best = best(ServerState::Looking);
    if best.is_none_or(|best| !health.decide(best.leader, |id| is_free_for(best.leader, id)))
        && let Some(claim) = health.awake().find_map(|id| stranded(health, id))
    {
        return Some(claim);
    }
    let best = best?;
    let supports = |voter| {
        health.is_awake(voter) && vote(voter).is_some_and(|vote| vote.leader == best.leader)
    };
    let (count, candidate) = (
        health.count(best.leader, supports),
        health.zab(best.leader)?,
    );
    // The ring shows the candidate's own count, which lacks the votes that are under way or that came after its quorum.
    let looks_decided = count.have >= count.need && candidate.state() == ServerState::Looking;
    let mut uncounted = health.voters(best.leader);
    uncounted.retain(|voter| {
        let is_counted = (candidate.ballots())
            .any(|(from, ballot)| from == *voter && ballot.vote.leader == best.leader);
        looks_decided && *voter != best.leader && supports(*voter) && !is_counted
    });
    Some(Claim::Votes(best.leader, count, uncounted.len()))
}

/// The voters that wait in vain for the same leader as `follower`, and so take part in no other election.
fn stranded(health: Health<'_>, follower: ServerId) -> Option<Claim> {
    let leader = health.zab(follower)?.leader()?;
    health.zab(leader).filter(|_| !could_win(health, leader))?;
    let mut followers = health.voters(leader);
    followers.retain(|id| {
        *id != leader
            && health.is_awake(*id)
            && health.zab(*id).and_then(Replica::leader) == Some(leader)
            && !(health.is_awake(leader) && health.talk(leader, *id))
    });
    followers.first()?;
    let waits = followers.iter().map(|id| time_left(health, *id, leader));
    Some(Claim::Stranded {
        deadline: waits.reduce(|one, other| Some(one?.max(other?)))?,
        cause: health.cause(leader, |voter| health.fault(leader, voter)),
        followers,
        leader,
    })
}

/// When a follower gives up on its leader, if no message of that leader can start the wait again.
fn time_left(health: Health<'_>, id: ServerId, leader: ServerId) -> Option<(Duration, Limit)> {
    let is_under_way = |from: ServerId, to: ServerId| {
        health.moving().any(|message| {
            (message.from, message.to) == (from.into(), to.into())
                && matches!(message.body, Body::Wire(wire, _) if wire.channel != Channel::Election)
        })
    };
    let may_send = health.is_awake(leader)
        && health.carries(leader, id)
        && (is_under_way(id, leader)
            || health.is_writing(leader)
            || health.has_backlog(leader)
            || may_gather_quorum(health, leader));
    if may_send || is_under_way(leader, id) || health.has_backlog(id) {
        return None;
    }
    let due = (health.world.node(id)?).rings_at(Timer::Zab(zab::Timer::Silence))?;
    let limit = if health.zab(id)?.has_leaders_history() {
        Limit::Sync
    } else {
        Limit::Init
    };
    Some((due.since(health.world.now()), limit))
}

/// Whether an elected server may still get the answers that end its present phase.
fn may_gather_quorum(health: Health<'_>, id: ServerId) -> bool {
    health.decide(id, |voter| {
        let fault = health.fault(id, voter);
        // A voter that has been asked needs only the way back.
        let will_answer = health.fault(voter, voter).is_none()
            && health.carries(voter, id)
            && (health.is_writing(voter) || health.between(id, voter).next().is_some());
        fault.is_none()
            || will_answer
            || fault == Some(Obstacle::DiskFull) && !health.is_writing(voter)
            || (health.zab(id))
                .is_some_and(|replica| replica.gathered().any(|other| other == voter))
            || health.between(voter, id).next().is_some()
    })
}

/// Every voter adopts the best vote that it hears, so one server that cannot lead keeps the others from leading, too.
pub(super) fn standstill(health: Health<'_>) -> Option<Vec<Claim>> {
    let favourite = favourite(health, health.awake().find(|id| could_win(health, *id))?)?;
    // A voter that has found its leader no longer adopts a better vote.
    if matches!(under_way(health), Some(Claim::Elected { leader, .. }) if leader != favourite && health.decide(leader, |voter| health.follows(voter, leader)))
    {
        return None;
    }
    // Servers whose files name other voters may elect no leader, even when every fault is repaired.
    let voters = |id| Some(health.world.configuration_of(id)?.voters().to_vec());
    let mut others = health.voters(favourite).into_iter();
    if health.world.past.has_files && others.any(|id| voters(id) != voters(favourite)) {
        return None;
    }
    match chance(health, favourite) {
        Chance::Blocked(cause) => Some(vec![Claim::NoLeader, Claim::Favourite(favourite, cause)]),
        _ => delays::epoch_too_late(health, favourite).or_else(|| too_few_join(health, favourite)),
    }
}

/// A voter ends its election only when it has counted a quorum itself, so a winner that all can reach may stay alone.
fn too_few_join(health: Health<'_>, leader: ServerId) -> Option<Vec<Claim>> {
    let hears_too_few = |id: ServerId| {
        health.zab(id).is_some_and(|replica| {
            let may_count = |voter| {
                voter == id
                    || health.is_awake(voter) && health.carries(voter, id)
                    || health.between(voter, id).next().is_some()
                    || replica.kept_votes(voter).next().is_some()
            };
            replica.state() == ServerState::Looking
                && !health.has_backlog(id)
                && health.groups(id) == health.groups(leader)
                && !health.decide(id, may_count)
        })
    };
    let is_reached = |voter| health.fault(leader, voter).is_none();
    let joins = |voter| is_reached(voter) && !hears_too_few(voter);
    // A leader may not need a voter to join: it keeps the acknowledgements from before a restart, and its voters may change.
    if !could_win(health, leader) || health.decide(leader, joins) || is_undecided(health, leader) {
        return None;
    }
    let mut voters = health.voters(leader).into_iter();
    let voter = voters.find(|id| is_reached(*id) && hears_too_few(*id))?;
    // A server with a full disk still votes.
    let cause = health.cause(voter, |peer| {
        (health.fault(voter, peer)).filter(|fault| *fault != Obstacle::DiskFull)
    });
    let cause = Cause {
        reached: None,
        ..cause
    };
    Some(vec![
        Claim::NoLeader,
        Claim::TooFewJoin {
            leader,
            voter,
            cause,
        },
    ])
}

/// The best candidate among the voters whose votes can spread to `server`.
pub(super) fn favourite(health: Health<'_>, server: ServerId) -> Option<ServerId> {
    let (mut reached, mut others, mut next) = (vec![server], health.voters(server), 0);
    while let Some(&from) = reached.get(next) {
        reached.extend(others.extract_if(.., |id| health.is_awake(*id) && health.talk(from, *id)));
        next += 1;
    }
    // A server that leaves its leader replays its log before it votes.
    let rank = |id: &ServerId| {
        health.zab(*id).map(|replica| {
            (
                replica.current_epoch(),
                replica.last_zxid().max(replica.log().last()),
                *id,
            )
        })
    };
    let has_withdrawn = |id| {
        health.zab(id).is_some_and(Replica::awaits_disk)
            && health.fault(id, id) == Some(Obstacle::DiskFull)
    };
    reached
        .into_iter()
        .filter(|id| health.may_stand(*id) && !has_withdrawn(*id))
        .max_by_key(rank)
}

/// Whether a proposed configuration is on its way to one of `servers`, which would then need a quorum of it, too.
pub(super) fn may_change_voters(health: Health<'_>, servers: &[ServerId]) -> bool {
    let mut arriving = servers.iter().flat_map(|id| health.arriving(*id));
    arriving.any(|(_, message)| {
        matches!(message, PeerMessage::Zab(message)
            if matches!(&**message, Message::ToLearner(ToLearner::Proposal { entry }) if entry.configuration.is_some()))
    })
}

/// Whether a server is about to get its last acknowledgements, or to learn of other voters.
pub(super) fn is_undecided(health: Health<'_>, id: ServerId) -> bool {
    let Some(replica) = health.zab(id) else {
        return false;
    };
    let is_synchronising =
        replica.state() == ServerState::Leading && replica.phase() == Phase::Synchronisation;
    let has_news = |peer| {
        health.zab(peer).is_some_and(|peer| {
            peer.membership().active.version() > replica.membership().active.version()
        })
    };
    // A commit on its way can put a pending configuration in force.
    let is_changing = replica.membership().pending().is_some()
        && replica
            .leader()
            .is_some_and(|leader| health.between(leader, id).next().is_some());
    is_synchronising && may_gather_quorum(health, id)
        || is_changing
        || health.awake().any(|peer| {
            has_news(peer)
                && health.talk(id, peer)
                && (health.voters(id).contains(&peer) || health.voters(peer).contains(&id))
        })
}
