//! The leases that are about to end.

use super::claim::Claim;
use super::{Said, server};
use crate::etcd::store::Store;
use crate::etcd::{fast_clock, live_clients};
use crate::ids::{ClientId, ServerId};
use crate::sentence::Urgency;
use crate::sim::World;
use crate::sim::health::Health;
use crate::view::leader_of;

/// Behind more uncommitted entries than these, the time of an expiry is unknown.
const MAX_WAITING_ENTRIES: u64 = 8;

pub(super) fn tell(world: &World, store: &Store) -> Vec<Said> {
    if store.leases().next().is_none() {
        return Vec::new();
    }
    let Some(leader) = leader_of(world) else {
        return vec![(Urgency::Notable, vec![Claim::LeasesWait])];
    };
    let clock = fast_clock(world, leader)
        .map(|excess| (Urgency::Notable, vec![Claim::FastClock(leader, excess)]));
    next_expiry(world, leader, store)
        .into_iter()
        .chain(clock)
        .collect()
}

/// The clients whose link is too slow to renew a lease before they give it up.
pub(super) fn slow_clients(world: &World) -> Vec<Said> {
    let slow = live_clients(world).filter_map(|(id, client)| {
        let server = world.client_outline(id)?.server?;
        let round_trip = world.network().latency_between(id.into(), server.into()).0 * 2;
        // The client renews after a third of the time to live, so the answer has the other two thirds.
        let ttl = client
            .shortest_ttl()
            .filter(|ttl| round_trip >= ttl.fraction(2, 3))?;
        Some((
            Urgency::Notable,
            vec![Claim::SlowClient {
                client: id,
                ttl,
                round_trip,
            }],
        ))
    });
    slow.collect()
}

/// Whether cuts keep the client's renewals from every running server that can pass them to the leader.
fn is_cut_off(world: &World, client: ClientId, leader: ServerId) -> bool {
    let is_cut = |from, to| world.network().is_cut(from, to);
    world.nodes().iter().all(|node| {
        let via = node.id();
        !node.is_up()
            || is_cut(client.into(), via.into())
            || via != leader && is_cut(via.into(), leader.into())
    })
}

/// The next lease to expire among those that no running client can renew.
fn next_expiry(world: &World, leader: ServerId, store: &Store) -> Option<Said> {
    let node = world.node(leader).filter(|node| !node.is_paused())?;
    let server = server(world, leader)?;
    let keepers = |lease| {
        let awake = live_clients(world).filter(|(id, _)| !world.is_client_paused(*id));
        let keeping = awake.filter(move |(_, client)| client.leases().any(|kept| kept == lease));
        keeping.map(|(id, _)| id)
    };
    let neglected = server
        .deadlines()
        .filter(|(lease, _)| keepers(*lease).all(|client| is_cut_off(world, client, leader)));
    let with_keys = neglected.filter_map(|(id, at)| {
        Some((
            at,
            id,
            store.lease(id).filter(|lease| !lease.keys.is_empty())?,
        ))
    });
    let (deadline, id, lease) = with_keys.min_by_key(|(at, ..)| *at)?;
    let keys = lease.keys.iter().map(ToString::to_string).collect();
    if server.is_ending(id) {
        return Some((
            Urgency::Deciding,
            vec![Claim::Revoking {
                leader,
                lease: id.to_string(),
                keys,
            }],
        ));
    }
    let (left, keeper) = (
        node.clock().true_time(deadline).since(world.now()),
        keepers(id).next(),
    );
    let urgency = keeper.map_or(Urgency::Notable, |_| Urgency::Deciding);
    // An expiry is an entry, which a leader without a majority cannot commit, and which waits behind all earlier ones.
    let own = world.outline(leader)?;
    let is_prompt = own.last - own.committed <= MAX_WAITING_ENTRIES;
    (is_prompt && Health { world }.is_backed(leader)).then(|| {
        (
            urgency,
            vec![Claim::Expires {
                lease: id.to_string(),
                keys,
                within: left,
                keeper,
            }],
        )
    })
}
