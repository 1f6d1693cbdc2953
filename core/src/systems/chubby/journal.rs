//! The latest things that a server or client did, for the invariants to read.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// A reader keeps up by looking after every event.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Journal<T> {
    latest: Arc<VecDeque<Arc<T>>>,
    forgotten: u64,
}

impl<T> Journal<T> {
    const CAPACITY: usize = 256;

    /// A journal that has forgotten its first entries.
    pub(super) fn after(forgotten: u64) -> Self {
        Self {
            latest: Arc::default(),
            forgotten,
        }
    }

    pub(super) fn push(&mut self, entry: T) {
        let latest = Arc::make_mut(&mut self.latest);
        latest.push_back(Arc::new(entry));
        if latest.len() > Self::CAPACITY {
            latest.pop_front();
            self.forgotten += 1;
        }
    }

    /// How many entries there have been.
    pub(super) fn len(&self) -> u64 {
        self.forgotten + self.latest.len() as u64
    }

    /// The entries after the first `count`, unless some of them are forgotten.
    pub(super) fn since(&self, count: u64) -> Option<impl Iterator<Item = &T>> {
        let first = count.checked_sub(self.forgotten)? as usize;
        Some((first..self.latest.len()).map(|place| &*self.latest[place]))
    }
}

/// The entries decide nothing about the future of a run.
impl<T> Hash for Journal<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.len().hash(state);
    }
}
