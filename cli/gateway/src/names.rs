//! Which client of the world a connection belongs to. A session keeps its name on every connection, so that a
//! program which is cut off stays cut off.

use quorumscope_core::client::Handshake;
use quorumscope_core::ids::ClientId;
use quorumscope_core::sim::{ClientNode, World};
use quorumscope_core::view::leader_of;

/// The name for a handshake; none if every name is connected or belongs to a simulated client.
pub(crate) fn choose(world: &World, handshake: &Handshake) -> Option<ClientId> {
    let programs = || world.clients().filter(|it| it.1.process().is_program());
    let holds_session = |(_, node): &(ClientId, ClientNode<'_>)| {
        handshake.session.is_some()
            && node.process().session() == handshake.session
            && is_running(*node)
    };
    if let Some((id, _)) = programs().find(holds_session) {
        return Some(id);
    }
    let free = ClientId::of_programs().find(|id| is_free(world, *id));
    // Programs that left without closing their sessions have all other names. The stalest gives up its name.
    free.or_else(|| {
        let away = programs().filter(|it| !is_connected(it.1) && !is_cut_off(world, it.0));
        Some(away.min_by_key(|it| it.1.process().last_zxid())?.0)
    })
}

pub(crate) fn is_running(node: ClientNode<'_>) -> bool {
    !node.is_killed() && !node.process().state().is_over()
}

fn is_connected(node: ClientNode<'_>) -> bool {
    is_running(node) && node.process().connection().is_some()
}

fn is_free(world: &World, id: ClientId) -> bool {
    let Some(node) = world.client(id) else {
        return true;
    };
    if !node.process().is_program() || is_connected(node) {
        return false;
    }
    let Some(credentials) = node.process().session() else {
        return true;
    };
    let leader = leader_of(world).and_then(|it| world.server(it));
    let has_ended = leader.is_some_and(|it| it.service().session(credentials.session).is_none());
    // A newcomer must not inherit the fault that was aimed at its predecessor.
    (has_ended || !is_running(node)) && !is_cut_off(world, id)
}

fn is_cut_off(world: &World, id: ClientId) -> bool {
    let mut servers = world.nodes().iter();
    servers.all(|server| world.network().is_cut(id.into(), server.id().into()))
}
