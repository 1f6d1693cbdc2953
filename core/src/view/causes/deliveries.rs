//! Finds which messages each move of a replay has sent, delivered and lost.

use crate::ids::MessageId;
use crate::sim::{DeadMessage, Death, InFlight, World};
use crate::sorting::SharedSort;

/// The messages that were in flight after the last move.
#[derive(Clone, Debug, Default)]
pub(crate) struct Deliveries {
    /// In the order of their ids.
    flying: Vec<MessageId>,
    next: Option<MessageId>,
}

/// Where a message was lost, in thousandths of its way, and why.
pub(crate) type Loss = (u16, Death);

impl Deliveries {
    /// The messages that have left the network with the last move, each with its loss. Call it before [`Self::sent`].
    pub(crate) fn ended(&mut self, world: &World) -> Vec<(MessageId, Option<Loss>)> {
        let network = world.network();
        let arrived = world.arrived().map(|tag| tag.id);
        let mut ended: Vec<_> = self
            .flying
            .extract_if(.., |id| Some(*id) == arrived)
            .collect();
        // Most moves end one message at most, and counting is faster than searching for each.
        if network
            .flying()
            .filter(|message| Some(message.id) < self.next)
            .count()
            < self.flying.len()
        {
            ended.extend(
                self.flying
                    .extract_if(.., |id| network.message(*id).is_none()),
            );
        }
        let loss = |id| {
            let mut deaths = network
                .deaths()
                .rev()
                .take_while(|dead| dead.at == world.now());
            match deaths.find(|dead| dead.message.id == id) {
                Some(DeadMessage { place, why, .. }) => Some((*place, *why)),
                // A closed connection drops its frames without a report.
                None => (Some(id) != arrived).then_some((500, Death::ConnectionClosed)),
            }
        };
        ended.into_iter().map(|id| (id, loss(id))).collect()
    }

    /// The messages that the last move has sent, in order. The first call returns all that are in flight.
    pub(crate) fn sent<'a>(&mut self, world: &'a World) -> Vec<&'a InFlight> {
        let first = self.next.replace(world.network().next_message());
        if first == self.next {
            return Vec::new();
        }
        let mut sent: Vec<_> = world
            .network()
            .flying()
            .filter(|message| Some(message.id) >= first)
            .collect();
        sent.shared_sort_by_key(|message| message.id);
        self.flying.extend(sent.iter().map(|message| message.id));
        sent
    }
}
