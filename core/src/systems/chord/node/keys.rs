//! The application on top of Chord: each key is in the memory of its owner, and moves when a node joins (§4.4).

use super::{Io, Node, Task};
use crate::chord::circle::Key;
use crate::chord::fact::Fact;
use crate::chord::wire::{Body, Entry, Operation, Verb};

impl Node {
    fn owns(&self, key: &Key) -> bool {
        let after = self.pointers.predecessor.position;
        key.position.is_within(after, self.position())
    }

    pub(super) fn access(&mut self, operation: Operation, io: &mut Io<'_>) -> Body {
        let Operation { key, verb } = operation;
        if !self.owns(&key) {
            return Body::NotOwner;
        }
        let old = self.store.get(&key);
        let Verb::Put(value) = verb else {
            return Body::Done(old.cloned());
        };
        let stamp = io.now.as_micros().max(old.map_or(0, |it| it.stamp + 1));
        let entry = Entry { stamp, value };
        io.tell(Fact::Stored(key.clone()));
        self.store.insert(key, entry.clone());
        Body::Done(Some(entry))
    }

    /// Sends the predecessor all keys that this node does not own. They stay here until it has confirmed them.
    pub(super) fn hand_over(&mut self, io: &mut Io<'_>) {
        if self.pointers.is_handing_over || !io.config.rules.hand_over_keys {
            return;
        }
        let foreign = self.store.iter().filter(|(key, _)| !self.owns(key));
        let entries: Vec<_> = foreign.map(|(key, it)| (key.clone(), it.clone())).collect();
        if !entries.is_empty() {
            let to = self.pointers.predecessor;
            self.pointers.is_handing_over = true;
            io.tell(Fact::HandedOver(entries.len(), to.server));
            self.call(to, Body::Handover(entries), Task::Handover, io);
        }
    }

    /// Several nodes may have joined one gap, so some keys travel further back.
    pub(super) fn take_over(&mut self, entries: Vec<(Key, Entry)>, io: &mut Io<'_>) -> Body {
        for (key, entry) in entries {
            if self.store.get(&key).is_none_or(|it| it.stamp < entry.stamp) {
                self.store.insert(key, entry);
            }
        }
        self.hand_over(io);
        Body::Done(None)
    }

    pub(super) fn finish_handover(&mut self, sent: &Body, io: &mut Io<'_>) {
        if let Body::Handover(entries) = sent {
            for (key, entry) in entries {
                if !self.owns(key) && self.store.get(key) == Some(entry) {
                    self.store.remove(key);
                }
            }
        }
        self.restart_handover(io);
    }

    pub(super) fn restart_handover(&mut self, io: &mut Io<'_>) {
        self.pointers.is_handing_over = false;
        self.hand_over(io);
    }
}
