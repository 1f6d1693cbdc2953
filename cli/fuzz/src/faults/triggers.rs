//! Faults that strike when a rare message arrives, such as a step of a synchronisation or of a transfer.
//!
//! The code behind such a message runs for a few milliseconds of a run, so faults at random times hardly ever meet it. No
//! list names the messages: a kind is rare while few of it have arrived.

use quorumscope_core::ids::{Endpoint, ServerId};
use quorumscope_core::script::Command;
use quorumscope_core::sim::{BodyKind, World};
use quorumscope_core::time::Time;

use super::incidents::commands;
use super::operators;
use crate::dice::Dice;

#[derive(Default)]
pub(crate) struct Triggers {
    /// How many of a hundred first messages of a kind are struck.
    rate: u64,
    arrivals: Vec<(BodyKind, u64)>,
}

/// After so many messages of a kind, the next is half as likely to be struck as the first.
const HALF_LIFE: u64 = 4;

impl Triggers {
    pub(crate) fn new(rate: u64) -> Self {
        Self {
            rate,
            ..Self::default()
        }
    }

    /// One or two strikes at the ends of the message that has just arrived between servers, if it is their turn.
    pub(crate) fn strike(&mut self, world: &World, dice: &mut Dice) -> Vec<(Time, Command)> {
        let mut plan = Vec::new();
        let Some(message) = world.arrived().filter(|_| self.rate > 0) else {
            return plan;
        };
        let (Endpoint::Server(sender), Endpoint::Server(receiver)) = (message.from, message.to)
        else {
            return plan;
        };
        let earlier = self.count(message.kind);
        if dice.below(100 * (HALF_LIFE + earlier)) < self.rate * HALF_LIFE {
            for _ in 0..=dice.below(2) {
                let (one, other) = dice.one(&[(sender, receiver), (receiver, sender)]);
                plan.extend(strike(world, one, other, dice));
            }
        }
        plan
    }

    /// Counts an arrival, and returns how many of its kind came before it.
    fn count(&mut self, kind: BodyKind) -> u64 {
        if let Some((_, count)) = self.arrivals.iter_mut().find(|(known, _)| *known == kind) {
            *count += 1;
            return *count;
        }
        self.arrivals.push((kind, 0));
        0
    }
}

fn strike(world: &World, one: ServerId, other: ServerId, dice: &mut Dice) -> Vec<(Time, Command)> {
    let at = dice.span(1, 20_000);
    let end = at + dice.span(10_000, 600_000);
    let script = match dice.below(10) {
        0..4 => {
            let order = operators::order(world, one, dice);
            return Vec::from_iter(order.map(|order| (world.now() + at, order)));
        }
        4 | 5 => format!("at {at} crash {one}\nat {end} restart {one}"),
        6 | 7 => format!("at {at} cut {one} -> {other}\nat {end} heal {one} -> {other}"),
        8 => format!("at {at} disk {one} full\nat {end} disk {one} ok"),
        _ => format!("at {at} request {one}"),
    };
    commands(world.now(), &script)
}
