//! A follower whose disk is stuck still hears its leader and answers pings, but applies nothing more. Its clients would
//! wait for their answers and events for ever, so it sends them away. Under Zab, the leader drops such a follower.

use crate::ids::ConnectionId;
use crate::server::{Fact, Output, Server, ServerFact};
use crate::time::Time;

impl Server {
    pub(in crate::zookeeper::server) fn dismiss_clients_if_stalled(
        &mut self,
        now: Time,
        out: &mut Vec<Output>,
    ) {
        if !self.raft().is_some_and(|replica| replica.is_stalled(now)) {
            return;
        }
        let connections: Vec<ConnectionId> = self.connections.keys().copied().collect();
        for connection in connections {
            self.forget_connection(connection);
            let fact = ServerFact::DiskStalled { connection };
            out.extend([Output::Close(connection), Output::Fact(Fact::Server(fact))]);
        }
    }
}
