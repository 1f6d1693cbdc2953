//! The messages in flight, by slot and in the order of their lanes.

use std::collections::BTreeMap;
use std::ops::{Deref, Index, IndexMut};

use slab::Slab;

use super::in_flight::InFlight;
use crate::ids::{ConnectionId, Endpoint, MessageId};

/// Reads like its slab. `frames` spares each delivery a search through all messages.
#[derive(Clone, Debug, Default)]
pub(super) struct Flying {
    slots: Slab<InFlight>,
    /// The slot of each message that travels over a connection, by that connection and its sender.
    frames: BTreeMap<(ConnectionId, Endpoint, MessageId), usize>,
}

impl Flying {
    #[inline]
    pub(super) fn insert(&mut self, message: InFlight) -> usize {
        let slot = self.slots.insert(message);
        let message = &self.slots[slot];
        if let Some(connection) = message.connection() {
            self.frames
                .insert((connection, message.from, message.id), slot);
        }
        slot
    }

    #[inline]
    pub(super) fn remove(&mut self, slot: usize) -> InFlight {
        let message = &self.slots[slot];
        if let Some(connection) = message.connection() {
            self.frames.remove(&(connection, message.from, message.id));
        }
        self.slots.remove(slot)
    }

    /// The slots of the frames that `from` has sent over a connection, oldest first.
    pub(super) fn lane(
        &self,
        connection: ConnectionId,
        from: Endpoint,
    ) -> impl DoubleEndedIterator<Item = usize> {
        let [first, last] = [0, u64::MAX].map(|id| (connection, from, MessageId::new(id)));
        self.frames.range(first..last).map(|(_, slot)| *slot)
    }
}

impl Deref for Flying {
    type Target = Slab<InFlight>;

    fn deref(&self) -> &Self::Target {
        &self.slots
    }
}

impl Index<usize> for Flying {
    type Output = InFlight;

    fn index(&self, slot: usize) -> &InFlight {
        &self.slots[slot]
    }
}

impl IndexMut<usize> for Flying {
    fn index_mut(&mut self, slot: usize) -> &mut InFlight {
        &mut self.slots[slot]
    }
}
