//! The part of the replicated state that belongs to Paxos itself, and snapshots.

use super::log::after;
use super::{Configuration, Payload, Slot, Value};
use crate::ids::ServerId;

/// What follows from the values up to `executed`, apart from the state of the service.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct State {
    pub(super) executed: Slot,
    pub(super) epoch: u64,
    /// The members that decide the slot after `executed`. A server that was added knows none at first.
    pub(super) members: Configuration,
    /// The voters before the last change. They stand by until the new voters know of it.
    pub(super) former: Vec<ServerId>,
    /// Changes that are chosen, each with the first slot that it governs.
    pub(super) changes: Vec<(Slot, Configuration)>,
    /// The servers that have rejoined, with the number of disks that each had lost by then.
    rejoined: Vec<(ServerId, u32)>,
}

impl State {
    pub(super) const fn new(members: Configuration) -> Self {
        Self {
            executed: Slot::ZERO,
            epoch: 0,
            members,
            former: Vec::new(),
            changes: Vec::new(),
            rejoined: Vec::new(),
        }
    }

    /// The members that decide a slot. They are certain for the next α slots.
    pub(super) fn members_at(&self, slot: Slot) -> &Configuration {
        let change = self.changes.iter().rfind(|(from, _)| *from <= slot);
        change.map_or(&self.members, |(_, members)| members)
    }

    /// The members once all chosen changes are in effect.
    pub(super) fn latest_members(&self) -> &Configuration {
        self.members_at(Slot::new(u64::MAX))
    }

    /// The latest disk of a server that may vote.
    pub(super) fn disk_of(&self, server: ServerId) -> u32 {
        let found = self.rejoined.iter().find(|(id, _)| *id == server);
        found.map_or(0, |(_, disk)| *disk)
    }

    /// Executes the value of the next slot. Returns whether other members decide the slot after it.
    pub(super) fn execute<P>(&mut self, value: &Value<P>, alpha: u64) -> bool {
        self.executed = self.executed.next();
        match value {
            Value::Noop | Value::Command { .. } => {}
            Value::Epoch { .. } => self.epoch += 1,
            Value::Members(members) => {
                let from = after(self.executed, alpha);
                self.changes.push((from, members.clone()));
            }
            &Value::Rejoin { server, disk } => {
                let disk = disk.max(self.disk_of(server));
                self.rejoined.retain(|(id, _)| *id != server);
                self.rejoined.push((server, disk));
            }
        }
        let next = self.executed.next();
        let changes = self.changes.first().is_some_and(|(from, _)| *from <= next);
        if changes {
            self.former = self.members.voters().to_vec();
            self.members = self.changes.remove(0).1;
        }
        changes
    }
}

/// The state after some slot, in place of the log up to there (Paxos Made Live §5.5).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Snapshot<P: Payload> {
    /// The paper's snapshot handle.
    pub(super) state: State,
    /// The state of the service.
    pub image: P::Image,
}

impl<P: Payload> Snapshot<P> {
    /// The last slot that it stands for.
    pub const fn last(&self) -> Slot {
        self.state.executed
    }

    /// Bytes that it takes.
    pub fn size(&self) -> u64 {
        P::image_size(&self.image)
    }
}
