//! A Raft follower that hears its leader never times out, even if it applies nothing more, or cannot be heard. It would answer
//! pings while its clients wait for ever or lose their sessions, so it sends them away. Under Zab, the leader drops such a
//! follower.

use crate::ids::{ConnectionId, ServerId};
use crate::server::{ByProtocol, Fact, Output, PeerMessage, Server, ServerFact};
use crate::time::{Duration, Time};

impl Server {
    /// See [`Replica::note_failed_write`](crate::raft::Replica::note_failed_write).
    pub(crate) const fn note_failed_write(&mut self) {
        if let ByProtocol::Raft(side) = &mut self.protocol {
            side.replica.note_failed_write();
        }
    }

    /// A message for `to` leaves. The network will say what becomes of it, as TCP's acknowledgements do.
    pub(crate) fn note_sent(&mut self, now: Time, to: ServerId, message: &PeerMessage) {
        if self.leader == Some(to) {
            self.unheard_since.0.get_or_insert(now);
        }
        if matches!(message, PeerMessage::Forward(_)) {
            self.outbox.under_way_since.0 = Some(now);
        }
    }

    /// A message of this server has reached `to` after `delay`, or is lost if there is none.
    pub(crate) fn note_fate(
        &mut self,
        to: ServerId,
        message: &PeerMessage,
        delay: Option<Duration>,
    ) {
        if self.leader == Some(to) && delay.is_some_and(|delay| Some(delay) < self.unheard_limit())
        {
            self.unheard_since.0 = None;
        }
        if matches!(message, PeerMessage::Forward(_)) {
            self.outbox.under_way_since.0 = None;
        }
    }

    /// How long a follower may go unheard. After so long, it would also have given up a leader that it does not hear.
    fn unheard_limit(&self) -> Option<Duration> {
        Some(self.raft()?.settings().election_timeout.1)
    }

    pub(in crate::zookeeper::server) fn dismiss_clients_if_stalled(
        &mut self,
        now: Time,
        out: &mut Vec<Output>,
    ) {
        let (Some(replica), Some(leader)) = (self.raft(), self.leader) else {
            return;
        };
        let silence = self.unheard_since.0.map(|since| now.since(since));
        let is_unheard = silence >= self.unheard_limit();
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
