//! Messages that are held until their receiver has gone on to a later term or epoch.

use quorumscope_core::ids::{Endpoint, MessageId, ServerId};
use quorumscope_core::script::Command;
use quorumscope_core::sim::World;
use quorumscope_core::time::Time;
use quorumscope_core::view::leader_of;

use crate::dice::Dice;

#[derive(Default)]
pub(crate) struct Stragglers {
    /// After how many events of a hundred a message is held, while no server leads. Under a leader, it is of a thousand.
    rate: u64,
    held: Vec<Straggler>,
}

struct Straggler {
    message: MessageId,
    receiver: ServerId,
    /// The term that the receiver has to leave behind.
    term: u64,
    /// The sender, if the receiver also has to be ahead of it. The reply then brings the sender a new term.
    behind: Option<ServerId>,
}

impl Stragglers {
    pub(crate) const fn new(rate: u64) -> Self {
        Self {
            rate,
            held: Vec::new(),
        }
    }

    /// The messages to release and to hold after an event at `server`.
    pub(crate) fn strike(
        &mut self,
        world: &World,
        server: ServerId,
        dice: &mut Dice,
    ) -> Vec<(Time, Command)> {
        let term_of = |server| world.outline(server).map_or(0, |outline| outline.accepted);
        let is_stale = |held: &mut Straggler| {
            held.receiver == server
                && held.term.max(held.behind.map_or(0, term_of)) < term_of(server)
        };
        let mut plan = Vec::new();
        for Straggler { message, .. } in self.held.extract_if(.., is_stale) {
            let at = world.now() + dice.span(1, 100_000);
            plan.push((at, Command::Release { message }));
        }
        let chances = || {
            if leader_of(world).is_some() {
                1_000
            } else {
                100
            }
        };
        if self.rate == 0 || dice.below(chances()) >= self.rate {
            return plan;
        }
        let sent = world.network().flying();
        let mut sent = sent.filter(|message| message.from == server.into() && !message.held);
        if let Some(sent) = sent.next()
            && let Endpoint::Server(receiver) = sent.to
        {
            let message = sent.id;
            self.held.push(Straggler {
                message,
                receiver,
                term: term_of(server).max(term_of(receiver)),
                behind: dice.percent(50).then_some(server),
            });
            plan.push((world.now(), Command::Hold { message }));
        }
        plan
    }
}
