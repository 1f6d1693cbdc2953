//! The clients that hold each lock or lead each election, and the clients that wait for it.

use super::Said;
use crate::etcd::api::Bytes;
use crate::etcd::client::Lock;
use crate::etcd::fact::prize;
use crate::etcd::live_clients;
use crate::etcd::store::Store;
use crate::ids::ClientId;
use crate::sentence::{Part, Urgency, verb, words};
use crate::sim::World;
use crate::sorted::SortedMap;

/// The clients that take part in one lock or election.
#[derive(Default)]
struct Line {
    holds: Vec<ClientId>,
    /// They believe that they hold the lock, but their keys are gone.
    mistaken: Vec<ClientId>,
    waits: Vec<ClientId>,
    is_election: bool,
}

pub(super) fn tell(world: &World, store: &Store) -> Vec<Said> {
    let mut lines: SortedMap<&Bytes, Line> = SortedMap::new();
    for (id, client) in live_clients(world) {
        for (name, lock) in client.locks() {
            let line = lines.get_or_default(name);
            line.is_election |= lock.proposal.is_some();
            let key = store
                .get(&lock.fence.key)
                .filter(|it| it.create_revision == lock.fence.revision);
            match (lock.is_held(), key.is_none()) {
                (true, false) => line.holds.push(id),
                (true, true) => line.mistaken.push(id),
                _ if lock.is_awaited() => line.waits.push(id),
                _ => {}
            }
        }
    }
    lines
        .into_iter()
        .filter_map(|(name, line)| line.tell(name, obstacle(world, store, name)))
        .collect()
}

/// Names the oldest key below a lock's name, if it is a user's key or belongs to another lock.
fn obstacle(world: &World, store: &Store, name: &Bytes) -> Option<Vec<Part>> {
    let keys = Lock::keys(name);
    let oldest = store.pairs(&keys, 0).min_by_key(|kv| kv.create_revision)?;
    let mut locks = live_clients(world).flat_map(|(_, client)| client.locks());
    let owner =
        match locks.find(|(_, lock)| lock.lease == oldest.lease && lock.fence.key == oldest.key) {
            Some((other, lock)) if other != name => {
                format!("belongs to {}", prize(other, lock.proposal.is_some()))
            }
            None if oldest.lease.is_none() => "has no lease".into(),
            _ => return None,
        };
    let key = &oldest.key;
    Some(words![format!(
        " Every key below {name}/ counts as a contender, and the oldest is {key}, which {owner}."
    )])
}

impl Line {
    fn tell(&self, name: &Bytes, obstacle: Option<Vec<Part>>) -> Option<Said> {
        let prize = prize(name, self.is_election);
        let (holds, mistaken, waits) = (&self.holds[..], &self.mistaken[..], &self.waits[..]);
        let hold = |clients: &[ClientId]| verb(clients.len(), " holds ", " hold ");
        let wait = verb(waits.len(), " waits", " wait");
        let parts = match (mistaken, holds, waits) {
            ([], [], []) => return None,
            ([], [], _) => words![
                waits,
                wait,
                " for ",
                prize,
                ".",
                obstacle.unwrap_or_default()
            ],
            ([], _, []) => words![holds, hold(holds), prize, "."],
            ([], ..) => words![holds, hold(holds), prize, ", and ", waits, wait, " for it."],
            ([first, ..], ..) => {
                let belief = words![
                    *first,
                    " believes that it holds ",
                    prize,
                    ", but its key is gone."
                ];
                match holds {
                    [] => belief,
                    _ => words![belief, " ", holds, hold(holds), "it now."],
                }
            }
        };
        Some((
            if mistaken.is_empty() {
                Urgency::Notable
            } else {
                Urgency::Deciding
            },
            parts,
        ))
    }
}
