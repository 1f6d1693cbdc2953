//! The clients that hold each lock or lead each election, and the clients that wait for it.

use super::Said;
use super::claim::{Claim, Line};
use crate::etcd::api::Bytes;
use crate::etcd::client::Lock;
use crate::etcd::live_clients;
use crate::etcd::store::Store;
use crate::sentence::Urgency;
use crate::sim::World;
use crate::sorted::SortedMap;
use crate::view::standing::{Awaited, Loss, RecipeStanding};

/// How a client's lock or election stands in the committed store.
pub(in crate::systems::etcd) fn standing(store: &Store, lock: &Lock) -> RecipeStanding {
    let key = store.get(&lock.fence.key);
    let is_gone = key.is_none_or(|key| key.create_revision != lock.fence.revision);
    match (lock.is_held(), is_gone) {
        (true, false) => RecipeStanding::Holds,
        (true, true) => RecipeStanding::Mistaken(Loss::Deleted),
        _ if !lock.is_awaited() => RecipeStanding::Done,
        // A waiter whose key is gone has left the queue, even if it does not know that.
        (_, true) if lock.fence.revision > 0 => RecipeStanding::Stranded,
        _ if lock.lease.is_none() => RecipeStanding::Waits(Awaited::Session),
        _ => RecipeStanding::Waits(Awaited::Turn),
    }
}

pub(super) fn tell(world: &World, store: &Store) -> Vec<Said> {
    let mut lines: SortedMap<&Bytes, Line> = SortedMap::new();
    for (id, client) in live_clients(world) {
        for (name, lock) in client.locks() {
            let line = lines.get_or_default(name);
            line.is_election |= lock.proposal.is_some();
            match standing(store, lock) {
                RecipeStanding::Holds => line.holds.push(id),
                RecipeStanding::Mistaken(_) => line.mistaken.push(id),
                RecipeStanding::Waits(Awaited::Turn) => line.waits.push(id),
                _ => {}
            }
        }
    }
    let tell = |(name, line): (&Bytes, Line)| {
        let is_free = line.holds.is_empty() && line.mistaken.is_empty();
        if is_free && line.waits.is_empty() {
            return None;
        }
        let urgency = line
            .mistaken
            .first()
            .map_or(Urgency::Notable, |_| Urgency::Deciding);
        let mut claims = vec![Claim::Lock(name.to_string(), line)];
        claims.extend(obstacle(world, store, name).filter(|_| is_free));
        Some((urgency, claims))
    };
    lines.into_iter().filter_map(tell).collect()
}

/// Names the oldest key below a lock's name, if it is a user's key or belongs to another lock.
fn obstacle(world: &World, store: &Store, name: &Bytes) -> Option<Claim> {
    let keys = Lock::keys(name);
    let oldest = store.pairs(&keys, 0).min_by_key(|kv| kv.create_revision)?;
    let mut locks = live_clients(world).flat_map(|(_, client)| client.locks());
    let owner = match locks
        .find(|(_, lock)| lock.lease == oldest.lease && lock.fence.key == oldest.key)
    {
        Some((other, lock)) if other != name => Some((other.to_string(), lock.proposal.is_some())),
        None if oldest.lease.is_none() => None,
        _ => return None,
    };
    Some(Claim::ForeignKey {
        name: name.to_string(),
        key: oldest.key.to_string(),
        owner,
    })
}
