//! Membership changes and leadership transfers.

use super::commit::transaction;
use super::ground::Ground;
use crate::ids::ServerId;
use crate::sentence::{Part, Sentence, Topic, Urgency, verb, words};
use crate::spec::Replication;

pub(super) fn tell(ground: Ground<'_>, out: &mut Vec<Sentence>) {
    let Some(leader) = ground.leaders().last().copied() else {
        return;
    };
    let change = match ground.protocol().spec().replication {
        Replication::Raft => configuration(ground, leader),
        Replication::Zab => ensemble(ground, leader),
        Replication::Own => return,
    };
    let change = change.into_iter().chain(transfer(ground, leader));
    out.extend(change.map(|parts| Sentence {
        topic: Topic::Members,
        urgency: Urgency::Deciding,
        parts,
    }));
}

/// Under Raft: a configuration that is not final, or one that waits for new servers.
fn configuration(ground: Ground<'_>, leader: ServerId) -> Option<Vec<Part>> {
    let replica = ground.raft(leader)?;
    if let Some((_, newcomers)) = replica.staged_change() {
        let become_ = verb(
            newcomers.len(),
            " becomes a voter when it has caught up with ",
            " become voters when they have caught up with ",
        );
        return Some(words![newcomers, become_, leader, "."]);
    }
    let configuration = replica.configuration();
    let (voters, at) = (configuration.voters(), replica.configured_at());
    if let Some(outgoing) = configuration.outgoing() {
        let until = ". Meanwhile, every decision needs a majority of both groups.";
        let from = "The voters are changing from ";
        return Some(words![from, outgoing, " to ", voters, until]);
    }
    let entry = Part::Entry {
        index: at.number(),
        name: format!("entry {at}"),
    };
    let last = verb(
        voters.len(),
        "The only voter is now ",
        "The voters are now ",
    );
    let is_open = at > replica.commit_index();
    is_open.then(|| {
        words![
            last,
            voters,
            ". This is final once ",
            entry,
            " is committed."
        ]
    })
}

/// Under Zab: a configuration that was proposed.
fn ensemble(ground: Ground<'_>, leader: ServerId) -> Option<Vec<Part>> {
    let pending = ground.zab(leader)?.membership().pending()?;
    let voters: Vec<ServerId> = pending.voters().map(|(voter, _)| voter).collect();
    let change = transaction(ground, pending.version());
    let will = verb(
        voters.len(),
        "The only voter will be ",
        "The voters will be ",
    );
    Some(words![
        will,
        &voters[..],
        " once ",
        change,
        " is committed."
    ])
}

fn transfer(ground: Ground<'_>, leader: ServerId) -> Option<Vec<Part>> {
    let to = ground.raft(leader)?.transfer_target()?;
    let meanwhile = ". Meanwhile, it accepts no writes.";
    Some(words![
        leader,
        " is transferring leadership to ",
        to,
        meanwhile
    ])
}
