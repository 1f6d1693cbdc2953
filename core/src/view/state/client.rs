//! What clients wait for.

use super::claim::{Claim, Hitch, Statement};
use super::commit;
use super::ground::Ground;
use super::session::{self, has_session_ended};
use crate::client::{Client, State};
use crate::ids::{ClientId, ServerId};
use crate::sentence::{Topic, Urgency};
use crate::server::Server;
use crate::sim::{ClientNode, World};
use crate::zookeeper::Request;

pub(super) fn tell(ground: Ground<'_>, out: &mut Vec<Statement>) {
    for (id, node) in ground
        .world
        .clients()
        .filter(|(id, _)| !has_left(ground.world, *id))
    {
        let session = session::tell(ground, id, node);
        match (node.is_killed(), node.is_paused()) {
            (false, false) => out.extend(waits(ground, id, node.process())),
            (false, true) if session.is_none() => {
                out.push(Topic::Client.state(Urgency::Notable, vec![Claim::Paused(id)]));
            }
            _ => {}
        }
        out.extend(session);
    }
}

/// Whether an outside program has closed its connection and lost its session. Its process has probably ended, so it
/// waits for nothing. A program that is cut off may still be trying.
pub fn has_left(world: &World, id: ClientId) -> bool {
    let client = world.client(id).map(ClientNode::process);
    client.is_some_and(|client| {
        client.is_program()
            && client.state() == State::Disconnected
            && Ground { world }.talk(id, client.server())
            && has_session_ended(world, client)
    })
}

fn waits(ground: Ground<'_>, id: ClientId, client: &Client) -> Option<Statement> {
    let server = client.server();
    let mut hitch = hitch(ground, id, server);
    let claims = match client.state() {
        State::Expired | State::Closed | State::AuthFailed => return None,
        State::Disconnected | State::Connecting
            if hitch.is_none() && is_turned_away(ground, client) =>
        {
            hitch = Some(Hitch::Behind);
            vec![Claim::Connecting(id, server, hitch)]
        }
        State::Disconnected => {
            hitch = None;
            // A program's own library chooses its next server.
            vec![Claim::Disconnected(
                id,
                Some(server).filter(|_| !client.is_program()),
            )]
        }
        State::Connecting => {
            // A server that can still answer may have got the handshake before the fault.
            let may_answer = ground.is_awake(server) && ground.carries(server, id)
                || ground.is_arriving(server, id);
            let moves_on = !may_answer && client.has_other_server() && !client.is_closing();
            [Claim::Connecting(id, server, hitch)]
                .into_iter()
                .chain(moves_on.then_some(Claim::TriesAnother(id)))
                .collect()
        }
        State::Connected => {
            let request = client
                .operations()
                .find(|operation| operation.answer.is_none())?
                .request
                .as_ref();
            if hitch.is_none() && request.is_none_or(Request::is_write) && !client.is_read_only() {
                hitch = no_commit(ground, server);
            }

            let path = request.and_then(Request::path).map(ToString::to_string);
            vec![Claim::Waiting(
                id,
                server,
                request.map_or("close", Request::verb),
                path,
                hitch,
            )]
        }
    };
    Some(Topic::Client.state(hitch.map_or(Urgency::Passing, |_| Urgency::Notable), claims))
}

/// Whether a client's next server has a leader, yet refuses the client because it is behind, and cannot catch up now.
fn is_turned_away(ground: Ground<'_>, client: &Client) -> bool {
    let next = client.server();
    let Some(server) = ground.server(next) else {
        return false;
    };
    let is_ahead = |server: &Server| server.service().last_zxid() < client.last_zxid();
    let will_catch_up = |leader| {
        ground.obstacle(leader, next).is_none()
            && !ground.server(leader).is_some_and(|leader| {
                is_ahead(leader) && leader.outline().last < client.last_zxid().number()
            })
    };
    server.service().rules().refuse_client_ahead
        && is_ahead(server)
        && server.leader().is_some_and(|leader| !will_catch_up(leader))
}

/// Why a client and a server do not get an answer to each other.
pub(crate) fn hitch(ground: Ground<'_>, client: ClientId, server: ServerId) -> Option<Hitch> {
    if !ground.world.node(server)?.is_up() {
        Some(Hitch::Down)
    } else if !ground.is_awake(server) {
        Some(Hitch::Paused)
    } else {
        (!ground.talk(client, server)).then_some(Hitch::Cut)
    }
}

/// Why a write that a server took in cannot be committed.
fn no_commit(ground: Ground<'_>, server: ServerId) -> Option<Hitch> {
    if let Some(leader) = ground.leader_for(server) {
        return (leader != server && !ground.talk(leader, server))
            .then_some(Hitch::CutFromLeader(leader));
    }
    let may_commit = |leader| {
        ground.can_commit(leader)
            || ground.successor(leader).is_some()
            || commit::is_possible(ground, leader)
    };
    (!ground.leaders().into_iter().any(may_commit)).then_some(Hitch::NoQuorum)
}
