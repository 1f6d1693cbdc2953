//! Which runs make room for another. A viewed run never displaces a run in which the reader has acted.
//!
//! The two kinds have separate limits. Only the browser's quota is common to both, and there the viewed runs give way.

use super::record::{self, Head, Record, Unreadable};
use crate::browser::storage::{Refusal, Store};

/// The most runs of each kind in a store. The oldest go first.
pub(crate) const MAX_RUNS: usize = 20;
/// The most bytes of one run, and of all viewed runs of a store.
pub(crate) const MAX_RUN_BYTES: usize = 1_000_000;
/// The most bytes of the other runs. Browsers give a site about five million, and the course needs some.
const MAX_ACTED_BYTES: usize = 2_000_000;

/// A run in the browser's storage. The order is that of removal: the viewed runs first, and then by age.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Stored {
    has_acted: bool,
    saved: u64,
    name: String,
    text: String,
}

impl Stored {
    /// `None` for the run of a later release, which is never counted or removed.
    fn read((name, text): (String, String)) -> Option<Self> {
        let head = match record::read::<Head>(&text) {
            Err(Unreadable::Later(_)) => return None,
            head => head.unwrap_or_default(),
        };
        let by_its_run = || record::read::<Record>(&text).map_or(true, |old| old.has_acted());
        Some(Self {
            has_acted: head.acted.unwrap_or_else(by_its_run),
            saved: head.saved,
            name,
            text,
        })
    }
}

/// Stores a run, and then removes the oldest runs of its kind beyond the limits. Returns how many of those went, or why
/// the text is only in memory.
pub(super) fn put(
    store: &mut Store,
    name: &str,
    text: &str,
    has_acted: bool,
) -> Result<usize, &'static str> {
    if text.len() > MAX_RUN_BYTES {
        store.remember(name, text);
        return Err("its scripts have more than 1 MB");
    }
    let others = store.stored().into_iter();
    let others = others.filter(|(other, _)| other != name);
    let mut others: Vec<_> = others.filter_map(Stored::read).collect();
    others.sort_unstable();
    let mut yielded = 0;
    while let Err(refusal) = store.set(name, text) {
        let Some(viewed) = others.get(yielded).filter(|other| !other.has_acted) else {
            // Their room has not helped, so the viewed runs return to it.
            for viewed in &others[..yielded] {
                let _ = store.set(&viewed.name, &viewed.text);
            }
            return Err(match refusal {
                Refusal::Denied => "the browser does not let this page store anything",
                Refusal::Full => "the browser's storage is full",
            });
        };
        store.remove(&viewed.name);
        yielded += 1;
    }
    let max_bytes = if has_acted {
        MAX_ACTED_BYTES
    } else {
        MAX_RUN_BYTES
    };
    let alike = others[yielded..].iter().rev();
    let alike = alike.filter(|other| other.has_acted == has_acted);
    let (mut bytes, mut removed) = (text.len(), 0);
    for (place, other) in alike.enumerate() {
        bytes += other.text.len();
        if place + 1 >= MAX_RUNS || bytes > max_bytes {
            store.remove(&other.name);
            removed += 1;
        }
    }
    Ok(removed)
}
