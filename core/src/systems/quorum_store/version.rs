//! Versions, and how two sets of them are merged (Dynamo §4.4).

use std::fmt;
use std::sync::Arc;

use crate::ids::{ClientId, ServerId};
use crate::kit::Ticket;
use crate::sorted::SortedMap;
use crate::sorting::SharedSort;

pub(super) type Text = Arc<str>;

/// For each life of a client, the number of its last write that is included.
///
/// Dynamo counts by coordinator. Counting by client is exact, and makes a repeated message harmless.
pub(super) type VectorClock = SortedMap<(ClientId, u64), u64>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Version {
    /// The write that made it.
    pub(super) ticket: Ticket,
    /// A tombstone has none.
    pub(super) value: Option<Text>,
    /// This write, and all that its writer had seen of the key.
    pub(super) clock: Arc<VectorClock>,
    /// The coordinator's time of day, in milliseconds.
    pub(super) timestamp: u64,
    pub(super) coordinator: ServerId,
}

/// Decides which of two versions replaces the other.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Resolution {
    VectorClocks,
    LastWriter,
    /// Of two equal times, the version that came first stays.
    LastWriterWithTies,
}

impl Resolution {
    pub(super) fn covers(self, one: &Version, other: &Version) -> bool {
        match self {
            Self::VectorClocks => {
                let seen = one.clock.get(&(other.ticket.client, other.ticket.life));
                seen.is_some_and(|it| *it >= other.ticket.number)
            }
            Self::LastWriter => (one.timestamp, one.ticket) >= (other.timestamp, other.ticket),
            Self::LastWriterWithTies => one.timestamp >= other.timestamp,
        }
    }
}

/// The versions of one key, of which none replaces another. They are sorted by ticket.
///
/// Disks, messages and invariants share one list until they change it, because most copies of a key are equal.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Versions(pub(super) Arc<[Version]>);

impl Versions {
    /// The first version of `other` that is neither here nor replaced by one that is.
    pub(super) fn lacks<'a>(&self, other: &'a Self, by: Resolution) -> Option<&'a Version> {
        if Arc::ptr_eq(&self.0, &other.0) {
            return None;
        }
        other.0.iter().find(|it| !self.covers(it, by))
    }

    pub(super) fn covers(&self, version: &Version, by: Resolution) -> bool {
        self.0.iter().any(|own| by.covers(own, version))
    }

    pub(super) fn merge(&mut self, other: &Self, by: Resolution) {
        if self.0.is_empty() && other.0.len() == 1 {
            return self.clone_from(other);
        }
        for version in other.0.iter() {
            if !self.covers(version, by) {
                let kept = self.0.iter().filter(|own| !by.covers(version, own));
                let mut merged: Vec<_> = kept.chain([version]).cloned().collect();
                merged.shared_sort_by_key(|it| it.ticket);
                self.0 = merged.into();
            }
        }
    }

    /// Like [`Self::lacks`], where the tombstones of `purged` may be gone. They and what they deleted count as missing
    /// only if an older value is back.
    pub(super) fn misses<'a>(
        &self,
        other: &'a Self,
        by: Resolution,
        purged: Option<&Self>,
    ) -> Option<&'a Version> {
        other.0.iter().find(|version| {
            let is_back = |own: &Version| own.value.is_some() && by.covers(version, own);
            let is_deleted = purged.is_some_and(|purged| purged.covers(version, by));
            !self.covers(version, by) && (!is_deleted || self.0.iter().any(is_back))
        })
    }

    pub(super) fn tombstones(&self) -> Self {
        Self(
            self.0
                .iter()
                .filter(|version| version.value.is_none())
                .cloned()
                .collect(),
        )
    }

    pub(super) fn has_tombstone(&self, before: u64) -> bool {
        self.0
            .iter()
            .any(|version| version.value.is_none() && version.timestamp < before)
    }

    /// Drops the tombstones that are older than a time of day.
    pub(super) fn drop_tombstones(&mut self, before: u64) {
        let kept = self
            .0
            .iter()
            .filter(|it| it.value.is_some() || it.timestamp >= before);
        self.0 = kept.cloned().collect();
    }

    pub(super) fn values(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter_map(|it| it.value.as_deref())
    }

    /// A noun phrase: `cart = "milk"`, or `the deletion of cart`.
    pub(super) fn of(&self, key: &str) -> String {
        match self.values().next() {
            Some(_) => format!("{key} = {self}"),
            None if self.0.is_empty() => format!("no version of {key}"),
            None => format!("the deletion of {key}"),
        }
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.value {
            Some(value) => write!(f, "{value:?}"),
            None => f.write_str("a deletion"),
        }
    }
}

/// `"milk" and "eggs"`. A deletion is no value, so it stands apart from the values.
impl fmt::Display for Versions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let values: Vec<_> = self.values().map(|value| format!("{value:?}")).collect();
        match (values.join(" and "), values.len() < self.0.len()) {
            (text, false) if text.is_empty() => f.write_str("nothing"),
            (text, true) if text.is_empty() => f.write_str("a deletion"),
            (text, false) => f.write_str(&text),
            (text, true) => write!(f, "{text} (in conflict with a deletion)"),
        }
    }
}
