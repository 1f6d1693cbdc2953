//! Why a client gets no answer from its server. A fault is no reason while the answer can still come in spite of it.

use super::claim::Hitch;
use super::commit;
use super::health::Health;
use crate::client::{Client, Operation};
use crate::ids::{ClientId, ServerId};
use crate::inspect::InspectServer;
use crate::server::Server;
use crate::sim::{Body, Node};
use crate::zookeeper::Request;
use crate::zookeeper::frame::ToClient;

/// Whether such a frame is on its way over the client's connection.
pub(super) fn is_arriving(
    health: Health<'_>,
    client: &Client,
    is_meant: impl Fn(&ToClient) -> bool,
) -> bool {
    health.moving().any(|message| {
        matches!(&message.body, Body::ToClient(connection, frame) if client.connection() == Some(*connection) && is_meant(frame))
    })
}

/// Whether the answer may be a message that is held, or one that a resumed client has yet to read.
pub(crate) fn may_have_answer(health: Health<'_>, client: ClientId, server: ServerId) -> bool {
    let mut flying = health.world.network().flying();
    let is_held = flying.any(|message| {
        message.held && (message.from, message.to) == (server.into(), client.into())
    });
    is_held || health.world.has_unread_input(client)
}

/// The fault between a client and a server. `is_owed` says that the server has the client's request already.
pub(crate) fn hitch(
    health: Health<'_>,
    client: ClientId,
    server: ServerId,
    is_owed: bool,
) -> Option<Hitch> {
    if may_have_answer(health, client, server) {
        None
    } else if !health.world.node(server)?.is_up() {
        Some(Hitch::Down)
    } else if !health.is_awake(server) {
        Some(Hitch::Paused)
    } else {
        let has_request = is_owed
            || health.carries(client, server)
            || health.is_arriving(client, server)
            || health.has_backlog(server);
        (!has_request || !health.carries(server, client)).then_some(Hitch::Cut)
    }
}

fn on_connection(health: Health<'_>, id: ClientId, client: &Client) -> Option<Hitch> {
    let server = health.server(client.server()).zip(client.connection());
    let is_owed = server.is_some_and(|(server, connection)| server.owes_answer(connection));
    hitch(health, id, client.server(), is_owed)
}

/// Why a handshake fails.
pub(super) fn no_session(health: Health<'_>, id: ClientId, client: &Client) -> Option<Hitch> {
    if is_arriving(health, client, |_| true) {
        return None;
    }
    let is_behind = || is_turned_away(health, client).then_some(Hitch::Behind);
    on_connection(health, id, client).or_else(is_behind)
}

/// Whether a client's next server has a leader, yet refuses the client because it is behind, and cannot catch up now.
fn is_turned_away(health: Health<'_>, client: &Client) -> bool {
    let next = client.server();
    let Some(server) = health.server(next) else {
        return false;
    };
    let is_ahead = |server: &Server| server.service().last_zxid() < client.last_zxid();
    let will_catch_up = |leader| {
        health.obstacle(leader, next).is_none()
            && !health.server(leader).is_some_and(|leader| {
                is_ahead(leader) && leader.outline().last < client.last_zxid().number()
            })
    };
    server.service().rules().refuse_client_ahead
        && is_ahead(server)
        && server.leader().is_some_and(|leader| !will_catch_up(leader))
        && !may_apply_more(health, next)
}

/// Why an operation that has been sent is not answered.
pub(super) fn no_answer(
    health: Health<'_>,
    id: ClientId,
    client: &Client,
    operation: &Operation,
) -> Option<Hitch> {
    let needs_commit =
        operation.request.as_ref().is_none_or(Request::is_write) && !client.is_read_only();
    on_connection(health, id, client).or_else(|| {
        let hitch = no_commit(health, client.server()).filter(|_| needs_commit);
        hitch.filter(|_| {
            !may_have_answer(health, id, client.server())
                && !may_apply_more(health, client.server())
        })
    })
}

/// Why a write that a server took in cannot be committed.
fn no_commit(health: Health<'_>, server: ServerId) -> Option<Hitch> {
    // A leader that lacks only this server for its majority would commit without the cut.
    let followed = health.world.outline(server)?.leader.filter(|leader| {
        health.world.leads(*leader) && health.is_awake(*leader) && !health.talk(*leader, server)
    });
    if let Some(leader) = health
        .leader_for(server)
        .or(followed.filter(|leader| *leader != server))
    {
        let is_new = health.world.leads(server);
        return (leader != server && !health.talk(leader, server))
            .then_some(Hitch::CutFromLeader { leader, is_new });
    }
    // Other voters may have the majority that the present ones lack.
    let may_change_voters =
        |leader| (health.raft(leader)).is_some_and(|replica| replica.staged_change().is_some());
    let may_commit = |leader| {
        health.can_commit(leader)
            || may_change_voters(leader)
            || health.successor(leader).is_some()
            || commit::is_possible(health, leader)
    };
    (!health.leaders().into_iter().any(may_commit)).then_some(Hitch::NoQuorum)
}

/// Whether a server may yet learn of a commit, although it has no working leader. That commit may be of its client's write.
fn may_apply_more(health: Health<'_>, server: ServerId) -> bool {
    let Some(own) = health.world.outline(server) else {
        return false;
    };
    let may_tell = |peer: ServerId| match health.world.outline(peer) {
        Some(leader) if leader.leads && health.is_awake(peer) && health.carries(peer, server) => {
            let may_commit = leader.last > leader.committed || health.is_arriving(server, peer);
            leader.committed.max(health.world.past.commit.1) > own.applied
                || peer != server && may_commit && health.can_commit(peer)
                // Confirmations that were sent before a cut can still commit an entry.
                || peer != server && commit::is_possible(health, peer)
                || health.has_backlog(peer)
        }
        _ => {
            let is_lost = !health.is_awake(peer) || !health.carries(peer, server);
            (is_lost || own.leader == Some(peer)) && health.is_arriving(peer, server)
        }
    };
    health.has_backlog(server) || health.nodes().map(Node::id).any(may_tell)
}
