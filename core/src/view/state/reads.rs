//! Clients that read an old state, because their server lacks something.

use super::claim::{Claim, Position, Statement};
use super::health::Health;
use crate::client::State;
use crate::digest::Digest;
use crate::ids::ServerId;
use crate::raft::{Content, Index};
use crate::sentence::{Topic, Urgency};
use crate::zookeeper::{Command, Request, Update};

pub(super) fn tell(health: Health<'_>, out: &mut Vec<Statement>) {
    let leader = health.leaders().last().copied();
    let Some(leader) = leader.filter(|leader| health.can_commit(*leader)) else {
        return;
    };
    for (id, node) in health.world.clients() {
        let client = node.process();
        let server = client.server();
        if node.is_killed()
            || client.state() != State::Connected
            || client.is_read_only()
            || server == leader
        {
            continue;
        }
        // A read waits for the client's own write or sync, and so for everything before it.
        let mut pending = client.operations().filter(|it| it.answer.is_none());
        if pending.any(|it| it.request.as_ref().is_none_or(Request::is_replicated)) {
            continue;
        }
        let Some(lacks) = missing(health, leader, server) else {
            continue;
        };
        let urgency = if health.obstacle(leader, server).is_none() {
            Urgency::Passing
        } else {
            Urgency::Notable
        };
        out.push(Topic::Read.state(
            urgency,
            vec![Claim::StaleRead {
                client: id,
                server,
                entry: lacks,
            }],
        ));
    }
}

/// The last committed change of the tree that a server has not applied.
fn missing(health: Health<'_>, leader: ServerId, server: ServerId) -> Option<Position> {
    // Many entries change no znode. A tree knows its digest, so the comparison takes no longer for a large one.
    let tree = |id| Some(Digest::of(health.server(id)?.service().tree()));
    if health.are_apart(leader, server) || tree(leader) == tree(server) {
        return None;
    }
    let (there, applied) = (health.server(leader)?, health.server(server)?.applied());
    if let Some(replica) = there.zab() {
        // The zxid with which an epoch begins is no transaction.
        let last = replica.log().last_where(|zxid| zxid <= replica.last_zxid());
        return (applied < last.number() && last.counter() > 0)
            .then_some(Position::Transaction(last));
    }
    let replica = there.raft()?;
    let (first, last) = (Index::new(applied).next(), replica.commit_index());
    if first > last {
        return None;
    }
    let changes = |content: &Content<Command>| {
        let update = match content {
            Content::Command(command) => &command.update,
            _ => return false,
        };
        !matches!(
            update,
            Update::AttachSession { .. } | Update::CreateSession { .. }
        )
    };
    let changes = replica
        .log()
        .range(first, last)
        .filter(|it| changes(&it.content));
    Some(Position::Entry(changes.last()?.index))
}
