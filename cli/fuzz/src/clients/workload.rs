//! What clients do in a random run.

use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::script::{ClientAction, Command};
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;

use super::operations::Operations;
use crate::dice::Dice;

/// How many clients there are.
const CLIENTS: u64 = 3;

#[derive(Clone, Copy)]
enum Act {
    Request,
    Open,
    Connect,
    Close,
    Kill,
}

/// The next thing that a client does.
pub(crate) fn act(world: &World, operations: &Operations, dice: &mut Dice) -> Command {
    let client = ClientId::from_position(dice.below(CLIENTS) as usize)
        .expect("there are more letters than clients");
    let servers = u64::from(world.servers());
    let server = ServerId::new(1 + dice.below(servers) as u16).into();
    let acts = [
        (80, Act::Request),
        (10, Act::Open),
        (8, Act::Connect),
        (2, Act::Close),
        (2, Act::Kill),
    ];
    let action = match dice.weighted(&acts) {
        Act::Request => ClientAction::Request(operations.draw(client, dice)),
        Act::Open => ClientAction::Open {
            server: dice.percent(50).then_some(server),
            timeout: dice
                .percent(30)
                .then(|| Duration::from_millis(200 + dice.below(1_800))),
            read_only: dice.percent(30),
        },
        Act::Connect => ClientAction::Connect { server },
        Act::Close => ClientAction::Close,
        Act::Kill => ClientAction::Kill,
    };
    Command::Client { client, action }
}
