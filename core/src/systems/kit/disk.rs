//! Disks whose writes are commands. A server answers only from what its disk has confirmed.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

use crate::digest::Digest;
use crate::machine::Token;
use crate::raft::Index;
use crate::sim::host::{Context, Service, Storage};
use crate::systems::service::DiskWrite;

/// One write.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Record<T>(pub(crate) T);

impl<T> DiskWrite for Record<T> {
    /// One small block, whatever it holds.
    fn entry_bytes(&self) -> u64 {
        64
    }

    fn snapshot_bytes(&self) -> u64 {
        0
    }

    fn first_index(&self) -> Option<Index> {
        None
    }
}

/// A server's copy of its disk, and the writes that are on their way there.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Mirror<D: Storage> {
    pub(crate) stored: D,
    pending: VecDeque<D::Write>,
    confirmed: u64,
}

impl<D: Storage> Mirror<D> {
    pub(crate) fn of(disk: &D) -> Self {
        Self {
            stored: disk.clone(),
            pending: VecDeque::new(),
            confirmed: 0,
        }
    }

    pub(crate) fn write<S: Service<Disk = D>>(&mut self, write: D::Write, cx: &mut Context<'_, S>) {
        self.pending.push_back(write.clone());
        cx.persist(Token(self.confirmed + self.pending.len() as u64), write);
    }

    /// Applies and returns the oldest pending write, if the token confirms it.
    pub(crate) fn confirm(&mut self, token: Token) -> Option<D::Write> {
        let write = self.pending.pop_front_if(|_| self.confirmed < token.0)?;
        self.confirmed += 1;
        self.stored.apply(&write);
        Some(write)
    }

    pub(crate) fn pending(&self) -> usize {
        self.pending.len()
    }
}

/// A list that only grows. Cloning and hashing it take constant time.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Journal<T: Clone> {
    items: imbl::Vector<T>,
    digest: u64,
}

impl<T: Clone> Default for Journal<T> {
    fn default() -> Self {
        Self {
            items: imbl::Vector::new(),
            digest: 0,
        }
    }
}

impl<T: Clone> Hash for Journal<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.digest.hash(state);
    }
}

impl<T: Clone + Hash> Journal<T> {
    pub(crate) fn push(&mut self, item: T) {
        self.digest = Digest::of(&(self.digest, &item)).0;
        self.items.push_back(item);
    }

    pub(crate) fn len(&self) -> usize {
        self.items.len()
    }

    pub(crate) fn last(&self) -> Option<&T> {
        self.items.last()
    }

    /// The items after the first `count`.
    pub(crate) fn since(&self, count: usize) -> impl Iterator<Item = &T> {
        (count..self.len()).map(|place| &self.items[place])
    }

    /// The last `count` items, oldest first.
    pub(crate) fn latest(&self, count: usize) -> impl Iterator<Item = &T> {
        self.since(self.len().saturating_sub(count))
    }
}
