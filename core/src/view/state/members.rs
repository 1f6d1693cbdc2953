//! Membership changes and leadership transfers.

use super::claim::{Cause, Claim, Position, Statement};
use super::ground::Ground;
use crate::ids::ServerId;
use crate::sentence::{Topic, Urgency};

pub(super) fn tell(ground: Ground<'_>, out: &mut Vec<Statement>) {
    let Some(leader) = ground.leaders().pop() else {
        return;
    };
    let transfer = ground
        .raft(leader)
        .and_then(|replica| Some(Claim::Transfer(leader, replica.transfer_target()?)));
    let claims = change(ground, leader).into_iter().chain(transfer);
    for claim in claims {
        let wait = obstacle(ground, &claim);
        out.push(
            Topic::Members.state(Urgency::Deciding, [claim].into_iter().chain(wait).collect()),
        );
    }
}

/// What keeps a change from ending by itself.
fn obstacle(ground: Ground<'_>, change: &Claim) -> Option<Claim> {
    let (servers, leader) = match change {
        Claim::Joint(leader, ..) => {
            let waits = !ground.raft(*leader)?.configuration().leaves_by_itself()
                && ground.world.is_configuration_committed(*leader);
            return waits.then_some(Claim::StaysJoint(*leader));
        }
        Claim::Joining(newcomers, leader) => (&newcomers[..], *leader),
        Claim::Transfer(leader, to) => (std::slice::from_ref(to), *leader),
        _ => return None,
    };
    let obstacles: Vec<_> = servers
        .iter()
        .filter_map(|id| Some((leader, *id, ground.fault(leader, *id)?)))
        .collect();
    (!obstacles.is_empty()).then_some(Claim::Faults(Cause {
        obstacles,
        reached: None,
    }))
}

/// A configuration that is not final, or one that waits for new servers.
fn change(ground: Ground<'_>, leader: ServerId) -> Option<Claim> {
    if let Some(replica) = ground.zab(leader) {
        let pending = replica.membership().pending()?;
        let voters = pending.voters().map(|(voter, _)| voter).collect();
        return Some(Claim::NewVoters(
            leader,
            voters,
            Position::Transaction(pending.version()),
        ));
    }
    let replica = ground.raft(leader)?;
    if let Some((_, newcomers @ [_, ..])) = replica.staged_change() {
        return Some(Claim::Joining(newcomers.to_vec(), leader));
    }
    let (voters, index) = (
        replica.configuration().voters().to_vec(),
        replica.configured_at(),
    );
    match replica.configuration().outgoing() {
        Some(outgoing) => Some(Claim::Joint(leader, outgoing.to_vec(), voters)),
        None => (index > replica.commit_index()).then_some(Claim::NewVoters(
            leader,
            voters,
            Position::Entry(index),
        )),
    }
}
