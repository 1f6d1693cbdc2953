//! What a screen may know of the clients of a service other than ZooKeeper.

use super::{ClientView, OperationView};
use crate::sim::World;
use crate::sim::host::{ClientState, OperationOutline};
use crate::time::Duration;

pub(super) fn clients(world: &World) -> impl Iterator<Item = ClientView> {
    world.service_clients().filter_map(|(id, client)| {
        let outline = world.client_outline(id)?;
        let operations = client.process.get().operations();
        Some(ClientView {
            id,
            state: match outline.state {
                _ if world.is_client_killed(id) => "killed",
                ClientState::Connecting => "connecting",
                ClientState::Connected => "connected",
                ClientState::Disconnected => "disconnected",
                ClientState::Closed => "closed",
            },
            paused: world.is_client_paused(id),
            server: outline.server,
            session: None,
            timeout: Duration::ZERO,
            timer: None,
            last_zxid: String::new(),
            told: outline.events,
            operations: operations.into_iter().map(operation).collect(),
            recipes: Vec::new(),
            system: None,
        })
    })
}

fn operation(operation: OperationOutline) -> OperationView {
    let (answered, result) = operation.answer.unzip();
    OperationView {
        number: operation.number,
        text: operation.text,
        invoked: operation.invoked,
        answered,
        ok: result.as_ref().map(Result::is_ok),
        outcome: result.map(|(Ok(text) | Err(text))| text),
        verdict: None,
    }
}
