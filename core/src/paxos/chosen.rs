//! What is chosen, as an onlooker finds it on all disks. Between two masters, no running replica may know all of it.

use super::state::State;
use super::{Configuration, Durable, Payload, Replica, Snapshot, Value};
use crate::ids::ServerId;

/// The chosen state: a state that exists somewhere, and the commands that follow it.
pub(crate) struct Chosen<'a, P: Payload> {
    /// The running replica whose state the commands follow. With neither this nor a snapshot, they begin the log.
    pub(crate) replica: Option<ServerId>,
    pub(crate) snapshot: Option<&'a Snapshot<P>>,
    pub(crate) commands: Vec<&'a P>,
    /// The members once all chosen changes are in effect.
    pub(crate) members: Configuration,
}

impl<'a, P: Payload> Chosen<'a, P> {
    /// `disks` has the disk of every server, by position.
    pub(crate) fn find(
        replicas: impl Iterator<Item = &'a Replica<P>>,
        disks: &[&'a Durable<P>],
        founders: Configuration,
        alpha: u64,
    ) -> Self {
        let newest = replicas.max_by_key(|replica| replica.executed());
        let snapshots = disks.iter().filter_map(|disk| disk.snapshot.as_deref());
        let snapshot = snapshots
            .filter(|snapshot| newest.is_none_or(|newest| newest.executed() < snapshot.last()))
            .max_by_key(|snapshot| snapshot.last());
        let replica = newest.filter(|_| snapshot.is_none());
        let known =
            (snapshot.map(|snapshot| &snapshot.state)).or(replica.map(|replica| &replica.state));
        let mut state = known.map_or_else(|| State::new(founders.clone()), State::clone);
        if state.members.voters().is_empty() {
            // A server that was added never knew the founders.
            state.members = founders;
        }
        let mut commands = Vec::new();
        while let Some(value) = next_value(&state, disks) {
            match value {
                Value::Command { epoch, command } if *epoch == state.epoch => {
                    commands.push(command);
                }
                _ => {}
            }
            state.execute(value, alpha);
        }
        Self {
            replica: replica.map(Replica::id),
            snapshot,
            commands,
            members: state.latest_members().clone(),
        }
    }
}

/// The value of the slot after `state`, if every phase 1 would adopt it (Paxos Made Simple §2.2).
fn next_value<'a, P: Payload>(state: &State, disks: &[&'a Durable<P>]) -> Option<&'a Value<P>> {
    let slot = state.executed.next();
    let mut informed = disks.iter().filter(|disk| slot <= disk.chosen);
    if let Some(entry) = informed.find_map(|disk| disk.log.get(slot)) {
        return Some(&entry.value);
    }
    let entries = || disks.iter().filter_map(|disk| disk.log.get(slot));
    let highest = entries().max_by_key(|entry| entry.ballot)?;
    let rivals = entries().filter(|entry| entry.value != highest.value);
    let rival = rivals.map(|entry| entry.ballot).max();
    // A server that has lost its disk gives no promise, so it cannot help a majority to overlook the value.
    let upholds = |server: ServerId| {
        disks.get(server.position()).is_some_and(|disk| {
            let accepted = disk.log.get(slot).map(|entry| entry.ballot);
            accepted > rival || state.disk_of(server) < disk.lost_disks
        })
    };
    state
        .members
        .is_majority(upholds)
        .then_some(&*highest.value)
}
