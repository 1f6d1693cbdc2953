//! A Raft follower that hears its leader never times out, even if it applies nothing more, or cannot be heard. It would answer
//! pings while its clients wait for ever or lose their sessions, so it sends them away. Under Zab, the leader drops such a
//! follower.

use crate::ids::{ConnectionId, ServerId};
use crate::server::{Fact, Output, Server, ServerFact};
use crate::time::Time;

impl Server {
    /// A message for `to` leaves. The network will say when one arrives, as TCP's acknowledgements do.
    pub(crate) fn note_sent(&mut self, now: Time, to: ServerId) {
        if self.leader == Some(to) {
            self.unheard_since.0.get_or_insert(now);
        }
    }

    /// A message of this server has reached `to`.
    pub(crate) fn note_delivered(&mut self, to: ServerId) {
        if self.leader == Some(to) {
            self.unheard_since.0 = None;
        }
    }

    pub(in crate::zookeeper::server) fn dismiss_clients_if_stalled(
        &mut self,
        now: Time,
        out: &mut Vec<Output>,
    ) {
        let (Some(replica), Some(leader)) = (self.raft(), self.leader) else {
            return;
        };
        // After so long, every follower would have given up a leader that it does not hear.
        let (_, limit) = replica.settings().election_timeout;
        let is_unheard = (self.unheard_since.0).is_some_and(|since| now.since(since) >= limit);
        if !is_unheard && !replica.is_stalled(now) {
            return;
        }
        let connections: Vec<ConnectionId> = self.connections.keys().copied().collect();
        for connection in connections {
            self.forget_connection(connection);
            let fact = if is_unheard {
                ServerFact::LeaderUnreachable { connection, leader }
            } else {
                ServerFact::Stalled { connection }
            };
            out.extend([Output::Close(connection), Output::Fact(Fact::Server(fact))]);
        }
    }
}
