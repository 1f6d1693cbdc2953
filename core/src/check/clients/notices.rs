//! The events of watches that clients were told of, as they come.

use super::history::History;
use crate::client::{Client, Notice};
use crate::ids::{ClientId, ServerId};
use crate::sim::World;
use crate::sorted::SortedMap;
use crate::zookeeper::{EventKind, Stat, path};

/// The small WebAssembly module leaves out the checks of events that no switched rule can fail.
pub(super) const IS_THOROUGH: bool = cfg!(feature = "zab");

/// An event that a client was told of.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(in crate::check) struct Heard {
    /// The client.
    pub(in crate::check) client: ClientId,
    /// The server that told it.
    pub(in crate::check) server: ServerId,
    /// What it was told.
    pub(in crate::check) notice: Notice,
    /// The event's znode, if it exists in a state that is at least as new as the event.
    pub(in crate::check) stat: Option<Stat>,
    /// Whether the client has got this event of this transaction before, although no `multi` explains that.
    pub(in crate::check) is_repeated: bool,
}

/// The number of the last event that each client was told of.
#[derive(Clone, Debug, Default)]
pub(in crate::check) struct Notices {
    last: SortedMap<ClientId, u64>,
}

impl Notices {
    /// What clients were told since the last time.
    pub(in crate::check) fn follow(&mut self, world: &World, history: &History) -> Vec<Heard> {
        let mut heard = Vec::new();
        for (client, node) in world.clients() {
            let process = node.process();
            let newest = process.notices().next_back().map_or(0, |it| it.number);
            let known = self.last.get(&client).copied().unwrap_or(0);
            if newest == known {
                continue;
            }
            // Another process of that name counts from 1 again.
            let known = if newest < known { 0 } else { known };
            let server = process.server();
            let fresh = process.notices().filter(|notice| notice.number > known);
            heard.extend(fresh.cloned().map(|notice| Heard {
                client,
                server,
                stat: stat_after(world, process, &notice),
                is_repeated: IS_THOROUGH
                    && !history.has_repeating_multi
                    && is_repeated(process, &notice),
                notice,
            }));
            self.last.insert(client, newest);
        }
        heard
    }
}

/// The end of a session can delete several children of one parent, so only that parent's event may come twice.
fn is_repeated(client: &Client, notice: &Notice) -> bool {
    let mut earlier = client
        .notices()
        .filter(|other| other.number < notice.number);
    notice.zxid.is_some()
        && notice.event.kind != EventKind::NodeChildrenChanged
        && earlier.any(|other| (other.zxid, &other.event) == (notice.zxid, &notice.event))
}

/// A server's state only moves on while it keeps a connection. The members' znode can change without a transaction,
/// a read-only server may show a state that is never committed, and a program chooses the zxid of its own reconnection.
fn stat_after(world: &World, client: &Client, notice: &Notice) -> Option<Stat> {
    let (server, path) = (world.server(client.server())?, &*notice.event.path);
    let mut connections = server.connections();
    let is_comparable = connections.any(|(id, _)| Some(id) == client.connection())
        && path != path::CONFIG
        && !client.is_read_only()
        && (notice.zxid.is_some() || !client.is_program())
        && server.service().last_zxid() >= notice.seen;
    let znode = server.service().tree().get(path)?;
    is_comparable.then(|| znode.stat())
}

impl Heard {
    /// What the server did.
    pub(in crate::check) fn told(&self) -> (ServerId, String) {
        let Self { client, notice, .. } = self;
        let what = match notice.zxid {
            Some(zxid) => format!("told client {client} of {} at {zxid}", notice.event),
            None => format!("told client {client} of {}", notice.event),
        };
        (self.server, what)
    }
}
