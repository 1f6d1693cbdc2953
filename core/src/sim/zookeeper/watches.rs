//! What a change of connection means for a client's watches.

use crate::client::ClientFact;
use crate::ids::ClientId;
use crate::sim::diagnosis::{Finding, WatchChange};
use crate::sim::{Fact, World};

impl World {
    pub(in crate::sim) fn diagnose_watches(
        &self,
        client: ClientId,
        fact: &Fact,
    ) -> Option<Finding> {
        let change = match *fact {
            Fact::Client(ClientFact::Disconnected {
                server,
                was_served: true,
                ..
            }) => WatchChange::Lost(server),
            Fact::Client(ClientFact::Connected { server, .. }) => WatchChange::Restored(server),
            Fact::Client(ClientFact::Expired) => WatchChange::Expired,
            _ => return None,
        };
        let process = self.client(client)?.process();
        // A client that was closing its session does not reconnect.
        if process.state().is_over() && change != WatchChange::Expired {
            return None;
        }
        let mut paths = process.watched_paths();
        Some(Finding::Watches {
            change,
            path: paths.next()?.clone(),
            count: 1 + paths.count(),
        })
    }
}
