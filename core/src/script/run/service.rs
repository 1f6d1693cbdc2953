//! Commands and conditions about the clients of a service other than ZooKeeper.

use crate::file_server::language as files;
use crate::ids::ClientId;
use crate::script::{ClientState, Protocol};
use crate::sim::host::{self, ClientOutline};
use crate::sim::{Impossible, World};
use crate::spec::{Call, Signature};

/// Carries out an operation. A call that was parsed for another protocol is refused.
pub(super) fn execute(world: &mut World, client: ClientId, call: &Call) -> Result<(), Impossible> {
    if files::owns(call) {
        return world.call_file_server(client, call);
    }
    // Two services may use one name for different operations.
    let is_same = |it: &Signature| it == call.signature && it.text == call.signature.text;
    let knows = |protocol: &Protocol| protocol.spec().operations.iter().any(is_same);
    if let Some(service) = Some(world.settings().protocol)
        .filter(knows)
        .and_then(Protocol::service)
    {
        return (service.call)(world, client, call);
    }
    let mut all = Protocol::NAMES.into_iter().map(|(_, protocol)| protocol);
    Err(Impossible::OtherProtocol {
        what: call.name(),
        protocol: all.find(knows).unwrap_or_default(),
    })
}

pub(super) fn client_is(client: ClientOutline, state: ClientState) -> bool {
    match client.state {
        host::ClientState::Connected => {
            state == ClientState::Connected || state == ClientState::Idle && client.pending == 0
        }
        host::ClientState::Connecting | host::ClientState::Disconnected => {
            state == ClientState::Disconnected
        }
        host::ClientState::Closed => state == ClientState::Closed,
    }
}
