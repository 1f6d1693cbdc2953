//! Which runs make room for another. Only viewed runs ever do: an own run stays until the reader removes it.

use serde::{Deserialize, Serialize};

use super::record::{self, Record};
use crate::browser::storage::{Refusal, Store};

/// The most viewed runs in a store. The oldest go first.
pub(crate) const MAX_VIEWED_RUNS: usize = 20;
/// The most bytes of one run, and of all viewed runs of a store.
pub(crate) const MAX_RUN_BYTES: usize = 1_000_000;

/// A stored run that was only viewed.
pub(super) struct Viewed {
    pub(super) name: String,
    pub(super) record: Record,
    text: String,
}

/// The viewed runs of a store, the oldest first. A text that cannot be read is never among them.
pub(super) fn viewed_runs(store: &Store) -> Vec<Viewed> {
    let read = |(name, text): (String, String)| {
        let record = record::read_viewed(&text)?;
        Some(Viewed { name, record, text })
    };
    let mut viewed: Vec<_> = store.all().into_iter().filter_map(read).collect();
    viewed.sort_by_key(|run| run.record.head.saved);
    viewed
}

/// Why a run is only in memory.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum Objection {
    TooLarge,
    Denied,
    Full,
}

impl Objection {
    pub(crate) const fn reason(self) -> &'static str {
        match self {
            Self::TooLarge => "its scripts have more than 1 MB",
            Self::Denied => "the browser does not let this page store anything",
            Self::Full => "the browser's storage is full",
        }
    }
}

/// Stores a run if it fits beside all others.
pub(super) fn put_in_free_room(store: &mut Store, name: &str, text: &str) -> Result<(), Objection> {
    if text.len() > MAX_RUN_BYTES {
        store.remember(name, text);
        return Err(Objection::TooLarge);
    }
    store.set(name, text).map_err(|refusal| match refusal {
        Refusal::Denied => Objection::Denied,
        Refusal::Full => Objection::Full,
    })
}

/// Stores a run, and removes the viewed runs that are in its way.
pub(super) fn put(
    store: &mut Store,
    name: &str,
    text: &str,
    is_own: bool,
) -> Result<(), Objection> {
    let mut outcome = put_in_free_room(store, name, text);
    // Most calls end here, so their cost does not grow with the number of stored runs.
    if outcome == Err(Objection::TooLarge) || is_own && outcome.is_ok() {
        return outcome;
    }
    let mut others = viewed_runs(store);
    others.retain(|other| other.name != name);
    let mut yielded = 0;
    while outcome.is_err() {
        let Some(viewed) = others.get(yielded) else {
            // Their room has not helped, so the viewed runs return to it.
            for viewed in &others {
                let _ = store.set(&viewed.name, &viewed.text);
            }
            return outcome;
        };
        store.remove(&viewed.name);
        yielded += 1;
        outcome = put_in_free_room(store, name, text);
    }
    if !is_own {
        let mut bytes = text.len();
        for (place, other) in others[yielded..].iter().rev().enumerate() {
            bytes += other.text.len();
            if place + 1 >= MAX_VIEWED_RUNS || bytes > MAX_RUN_BYTES {
                store.remove(&other.name);
            }
        }
    }
    Ok(())
}
