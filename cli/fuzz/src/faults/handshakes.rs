//! Strikes at a client that is connecting, or has just connected. Its session, credentials and watches reach the new
//! server in several messages, and a fault can come between any two of them.

use quorumscope_core::ids::{ClientId, Endpoint, ServerId};
use quorumscope_core::script::{ClientAction, Command};
use quorumscope_core::sim::{BodyKind, World};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zookeeper::FrameKind;

use super::incidents::{any_server, commands};
use crate::dice::Dice;

/// A strike at the client whose handshake has just arrived or been answered, in `rate` cases of a hundred.
pub(crate) fn strike(world: &World, rate: u64, dice: &mut Dice) -> Vec<(Time, Command)> {
    let is_handshake = |kind| {
        matches!(
            kind,
            BodyKind::Frame(FrameKind::Connect | FrameKind::Connected)
        )
    };
    let message = world
        .arrived()
        .filter(|message| rate > 0 && is_handshake(message.kind));
    match message.map(|message| (message.from, message.to)) {
        Some(
            (Endpoint::Client(client), Endpoint::Server(server))
            | (Endpoint::Server(server), Endpoint::Client(client)),
        ) if dice.percent(rate) => commands(world.now(), &script(world, client, server, dice)),
        _ => Vec::new(),
    }
}

/// A client that has just got a frame leaves its server before the next one arrives, in `rate` cases of a hundred.
pub(crate) fn interrupt(world: &World, rate: u64, dice: &mut Dice) -> Option<Command> {
    let receiver = world.arrived().filter(|_| rate > 0)?.to;
    let Endpoint::Client(client) = receiver else {
        return None;
    };
    let has_next = world.network().flying().any(|next| next.to == receiver);
    (has_next && dice.percent(rate)).then(|| {
        let server = any_server(world, dice).into();
        let action = ClientAction::Connect { server };
        Command::Client { client, action }
    })
}

fn script(world: &World, client: ClientId, server: ServerId, dice: &mut Dice) -> String {
    // A client's round trip takes about 10 ms.
    let at = Duration::from_micros(dice.below(16_000));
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
