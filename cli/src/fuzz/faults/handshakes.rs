//! Strikes at a client that is connecting, or has just connected. Its session, credentials and watches reach the new
//! server in several messages, and a fault can come between any two of them.

use std::collections::BTreeMap;

use quorumscope_core::client::State;
use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::script::Command;
use quorumscope_core::sim::World;
use quorumscope_core::time::Time;

use super::incidents::{any_server, commands};
use crate::fuzz::dice::Dice;

#[derive(Default)]
pub(crate) struct Handshakes {
    /// How many steps of a hundred are struck.
    rate: u64,
    states: BTreeMap<ClientId, State>,
}

impl Handshakes {
    pub(crate) fn new(rate: u64) -> Self {
        Self {
            rate,
            ..Self::default()
        }
    }

    /// The strikes at the clients whose handshakes have begun or ended since the last call.
    pub(crate) fn strike(&mut self, world: &World, dice: &mut Dice) -> Vec<(Time, Command)> {
        let mut plan = Vec::new();
        for (client, node) in world.clients().filter(|_| self.rate > 0) {
            let state = node.process().state();
            let is_new = self.states.insert(client, state) != Some(state);
            let is_step = matches!(state, State::Connecting | State::Connected);
            if is_new && is_step && dice.percent(self.rate) {
                let script = script(world, client, node.process().server(), dice);
                plan.extend(commands(world.now(), &script));
            }
        }
        plan
    }
}

fn script(world: &World, client: ClientId, server: ServerId, dice: &mut Dice) -> String {
    // A client's round trip takes about 10 ms.
    let at = dice.span(4_000, 16_000);
    let end = at + dice.span(10_000, 800_000);
    match dice.below(10) {
        0..4 => format!(
            "at {at} client {client} connect {}",
            any_server(world, dice)
        ),
        4 | 5 => format!("at {at} cut {server} -> {client}\nat {end} heal {server} -> {client}"),
        6 => format!("at {at} cut {client} -> {server}\nat {end} heal {client} -> {server}"),
        7 => format!("at {at} crash {server}\nat {end} restart {server}"),
        8 => format!("at {at} pause {client}\nat {end} resume {client}"),
        _ => format!("at {at} client {client} {}", dice.one(&["close", "kill"])),
    }
}
