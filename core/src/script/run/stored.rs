//! What servers have stored, for conditions: entries, votes and accepted values.

use crate::contract::Log;
use crate::ids::ServerId;
use crate::machine::Durable;
use crate::raft::{AnyReplica, Index, Persistent};
use crate::server::Server;
use crate::sim::World;
use crate::systems::paxos_one::Record;

/// The state of a Raft server: in memory while it runs, and on its disk otherwise.
fn persistent(world: &World, id: ServerId) -> Option<Persistent<'_>> {
    let in_memory = world.replica(id).map(AnyReplica::persistent);
    in_memory.or_else(|| world.raft_disk(id))
}

/// The term or epoch of an entry, unless the log has dropped the entry or has not reached it.
pub(crate) fn entry_term(world: &World, id: ServerId, index: u64) -> Option<u64> {
    if let Some(state) = persistent(world, id) {
        return Some(state.log.term_at(Index::new(index))?.number());
    }
    if let Some(disk) = world.paxos_disk(id) {
        let log = world.paxos_replica(id).map_or(disk.log, |it| it.log());
        return Some(log.ballot(Index::new(index))?.round);
    }
    let log = match world.server(id).and_then(Server::zab) {
        Some(replica) => replica.log(),
        None => &world.node(id)?.disk().image().zab()?.log,
    };
    let entry = log
        .iter()
        .nth(usize::try_from(index.checked_sub(1)?).ok()?)?;
    Some(entry.zxid.epoch().into())
}

pub(crate) fn vote(world: &World, id: ServerId) -> Option<ServerId> {
    if let Some(disk) = world.paxos_disk(id) {
        let replica = world.paxos_replica(id);
        return replica
            .map_or(disk.promised, crate::paxos::AnyReplica::promised)
            .owner();
    }
    persistent(world, id)?.hard.voted_for
}

/// Whether a majority has accepted a value in one ballot, whether any server knows that or not.
pub(crate) fn is_chosen(world: &World, wanted: Option<&str>) -> bool {
    let logs = || {
        world
            .nodes()
            .iter()
            .filter_map(|node| match node.disk().image() {
                Durable::System(Log::PaxosOne(records)) => Some(records),
                _ => None,
            })
    };
    logs().flatten().any(|record| {
        matches!(record, Record::Accepted(_, value) if wanted.is_none_or(|it| it == value.word()))
            && 2 * logs().filter(|log| log.contains(record)).count() > world.nodes().len()
    })
}
