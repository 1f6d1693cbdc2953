//! Reads of the present and of past revisions.

use std::cmp::Ordering;

use super::Store;
use super::history::version_at;
use crate::etcd::api::{
    Bytes, Error, KeyRange, KeyValue, Range, RangeResponse, Revision, SortOrder, SortTarget,
};

impl Store {
    /// The pairs of a range in key order, as they were at a revision. 0 or less means now.
    pub(crate) fn pairs<'a>(
        &'a self,
        keys: &KeyRange,
        at: Revision,
    ) -> impl Iterator<Item = &'a KeyValue> + use<'a> {
        // A single key needs no cursor, and most requests name a single key.
        let (single, many) = (keys.is_single(), !keys.is_single() && !keys.is_empty());
        let one = single.then(|| match at {
            ..=0 => self.get(&keys.key),
            _ => version_at(self.versions.get(&keys.key)?, at),
        });
        let present = (many && at <= 0).then(|| self.live.range::<_, Bytes>(keys.bounds()));
        let past = (many && at > 0).then(|| self.versions.range::<_, Bytes>(keys.bounds()));
        let present = present.into_iter().flatten().map(|(_, kv)| &**kv);
        let past = past.into_iter().flatten();
        let past = past.filter_map(move |(_, versions)| version_at(versions, at));
        one.flatten().into_iter().chain(present).chain(past)
    }

    pub(super) fn check_revision(&self, revision: Revision) -> Result<(), Error> {
        if revision > self.revision {
            Err(Error::FutureRev)
        } else if revision < self.compacted {
            Err(Error::Compacted)
        } else {
            Ok(())
        }
    }

    /// Counts, filters, sorts and limits, in this order.
    pub(super) fn range(&self, range: &Range) -> RangeResponse {
        let mut count = 0;
        let mut found: Vec<_> = self
            .pairs(&range.keys, range.revision)
            .inspect(|_| count += 1)
            .filter(|kv| !range.count_only && passes(range, kv))
            .collect();
        let filters = [
            range.min_mod_revision,
            range.max_mod_revision,
            range.min_create_revision,
            range.max_create_revision,
        ];
        if range.sort_order == SortOrder::Unspecified && range.limit > 0 && filters == [0; 4] {
            found.truncate(
                usize::try_from(range.limit).map_or(usize::MAX, |it| it.saturating_add(1)),
            );
        }
        found.sort_by(|a, b| match range.sort_order {
            SortOrder::Ascend | SortOrder::Unspecified => order(range.sort_target, a, b),
            SortOrder::Descend => order(range.sort_target, b, a),
        });
        let more = range.limit > 0 && found.len() as i64 > range.limit;
        if more {
            found.truncate(range.limit as usize);
        }
        let mut kvs: Vec<_> = found.into_iter().cloned().collect();
        if range.keys_only {
            for kv in &mut kvs {
                kv.value = Bytes::default();
            }
        }
        RangeResponse { kvs, more, count }
    }
}

fn passes(range: &Range, kv: &KeyValue) -> bool {
    let within = |revision, min, max| revision >= min && (max == 0 || revision <= max);
    within(
        kv.mod_revision,
        range.min_mod_revision,
        range.max_mod_revision,
    ) && within(
        kv.create_revision,
        range.min_create_revision,
        range.max_create_revision,
    )
}

fn order(target: SortTarget, a: &KeyValue, b: &KeyValue) -> Ordering {
    match target {
        SortTarget::Key => a.key.cmp(&b.key),
        SortTarget::Version => a.version.cmp(&b.version),
        SortTarget::Create => a.create_revision.cmp(&b.create_revision),
        SortTarget::Mod => a.mod_revision.cmp(&b.mod_revision),
        SortTarget::Value => a.value.cmp(&b.value),
    }
}
