//! The past of the store: the events for watches, the timeline of each key, and compaction.

use std::ops::{Bound, RangeBounds, RangeInclusive};
use std::sync::Arc;

use imbl::Vector;

use super::Store;
use crate::etcd::api::{Bytes, Error, Event, KeyValue, Response, Revision, Watch};

/// The most revisions in one response to a watch: etcd's `watchBatchMaxRevs`.
const MAX_BATCH_REVISIONS: usize = 1000;

/// The events of whole revisions for one watch.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Batch {
    pub(crate) events: Vec<Event>,
    /// The first revision that the batch does not cover.
    pub(crate) next: Revision,
}

/// Changes in the order of their revisions.
type Changes = Vector<Arc<KeyValue>>;

/// The number of changes at or below a revision.
fn count_through(changes: &Changes, revision: Revision) -> usize {
    // Watches that have caught up ask for the last change or two, so the search gallops from the end.
    let (mut low, mut high, mut step) = (0, changes.len(), 1);
    while low < high {
        let probe = high.saturating_sub(step).max(low.midpoint(high));
        if changes[probe].mod_revision <= revision {
            low = probe + 1;
        } else {
            high = probe;
            step = step.saturating_mul(2);
        }
    }
    low
}

/// The version of a key that was current at a revision, if the key existed.
pub(super) fn version_at(versions: &Changes, revision: Revision) -> Option<&KeyValue> {
    let kv = &versions[count_through(versions, revision).checked_sub(1)?];
    (!kv.is_tombstone()).then_some(kv)
}

impl Store {
    /// The changes of these revisions in order, tombstones included, as far as compaction has left them.
    pub(crate) fn changes(
        &self,
        revisions: impl RangeBounds<Revision>,
    ) -> impl Iterator<Item = &KeyValue> {
        let first = match revisions.start_bound() {
            Bound::Included(first) => count_through(&self.changes, first.saturating_sub(1)),
            Bound::Excluded(&before) => count_through(&self.changes, before),
            Bound::Unbounded => 0,
        };
        (first..self.changes.len())
            .map(|place| &*self.changes[place])
            .take_while(move |kv| revisions.contains(&kv.mod_revision))
    }

    /// The pair as it was one revision before a change, unless the change created it or that revision is compacted.
    pub(crate) fn previous(&self, change: &KeyValue) -> Option<&KeyValue> {
        let before = change.mod_revision - 1;
        if change.version == 1 || before < self.compacted {
            return None;
        }
        version_at(self.versions.get(&change.key)?, before)
    }

    /// The next events for a watch that has seen everything below `from`. The error is the compacted revision.
    pub(crate) fn events(&self, watch: &Watch, from: Revision) -> Result<Batch, Revision> {
        if from < self.compacted {
            return Err(self.compacted());
        }
        let keys = watch.range();
        let wanted = |kv: &&KeyValue| {
            let filtered = if kv.is_tombstone() {
                watch.no_delete
            } else {
                watch.no_put
            };
            !filtered && keys.contains(&kv.key)
        };
        let mut events: Vec<Event> = Vec::new();
        let mut revisions = 0;
        for kv in self.changes(from..).filter(wanted) {
            if events
                .last()
                .is_none_or(|last| last.revision() != kv.mod_revision)
            {
                if revisions == MAX_BATCH_REVISIONS {
                    let next = kv.mod_revision;
                    return Ok(Batch { events, next });
                }
                revisions += 1;
            }
            events.push(Event {
                kv: kv.clone(),
                prev_kv: watch.prev_kv.then(|| self.previous(kv)).flatten().cloned(),
            });
        }
        let next = from.max(self.revision + 1);
        Ok(Batch { events, next })
    }

    /// Each key that existed or changed in a window of revisions, in key order, with its versions and tombstones.
    /// The first version may be older than the window: it is the one that was current when the window began.
    pub(crate) fn timeline(
        &self,
        window: RangeInclusive<Revision>,
    ) -> impl Iterator<Item = (&Bytes, Vec<&KeyValue>)> {
        let (first, last) = window.into_inner();
        self.versions.iter().filter_map(move |(key, versions)| {
            let before = first.saturating_sub(1);
            let inside = count_through(versions, before)..count_through(versions, last);
            let shown: Vec<_> = version_at(versions, before)
                .filter(|old| version_at(versions, first) == Some(old))
                .into_iter()
                .chain(inside.map(|place| &*versions[place]))
                .collect();
            (!shown.is_empty()).then_some((key, shown))
        })
    }

    /// Costs time in proportion to the changes that it discards, not to the keys in the store.
    pub(super) fn compact(&mut self, revision: Revision) -> Result<Response, Error> {
        if revision <= self.compacted {
            return Err(Error::Compacted);
        }
        self.check_revision(revision)?;
        self.compacted = revision;
        self.chain(&("compact", revision));
        for place in 0..count_through(&self.changes, revision) {
            let key = self.changes[place].key.clone();
            self.trim(&key, revision);
        }
        for _ in 0..count_through(&self.changes, revision - 1) {
            self.changes.pop_front();
        }
        Ok(Response::Compact)
    }

    /// Drops the versions of a key below `kept` that no read at the compacted revision can see.
    fn trim(&mut self, key: &Bytes, kept: Revision) {
        let Some(versions) = self.versions.get_mut(key) else {
            return;
        };
        while let Some(oldest) = versions.front().filter(|it| it.mod_revision < kept) {
            let replaced = versions
                .get(1)
                .is_some_and(|next| next.mod_revision <= self.compacted);
            if !replaced && !oldest.is_tombstone() {
                break;
            }
            self.bytes -= oldest.size();
            versions.pop_front();
        }
        if versions.is_empty() {
            self.versions.remove(key);
        }
    }

    /// Loses the deletes at the compacted revision, as etcd did before 3.4.34 (etcd issue 18089).
    /// A watch that starts at that revision then misses them.
    pub(crate) fn drop_tombstones_at_compaction(&mut self) {
        let oldest = count_through(&self.changes, self.compacted);
        let oldest: Vec<_> = (0..oldest)
            .filter_map(|_| self.changes.pop_front())
            .collect();
        for kv in oldest.into_iter().rev() {
            if kv.is_tombstone() {
                self.chain(&("lose", &kv));
                self.trim(&kv.key, self.compacted + 1);
            } else {
                self.changes.push_front(kv);
            }
        }
    }
}
