//! Where the laboratory keeps runs.
//!
//! Each run that a tab shows has a *slot* in that tab's own storage, and the tab's history names the slot. So a reload or Back
//! finds the very run that it left, whatever other tabs do. A run with acts is also among the *recent runs*, which all tabs share.

pub(crate) mod record;

use quorumscope_core::script::Protocol;
use quorumscope_core::spec::Ability;

use self::record::{Head, Record, Unreadable};
use super::model::Notice;
use crate::browser::storage::{Refusal, Store};

const PREFIX: &str = "quorumscope.run:";
/// The most runs of a store. The oldest go first.
pub(crate) const MAX_RUNS: usize = 20;
/// The most bytes of one run, and of all runs of a store. Browsers give a site about five million, and the course needs some.
pub(crate) const MAX_RUN_BYTES: usize = 1_000_000;
const MAX_STORE_BYTES: usize = 2_000_000;

/// One of the recent runs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Entry {
    pub(crate) id: String,
    pub(crate) head: Result<Head, Unreadable>,
    pub(crate) is_current: bool,
}

/// What the tab's history notes of the run that is shown.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Stamp {
    pub(crate) slot: String,
    /// Its name among the recent runs.
    pub(crate) id: Option<String>,
}

pub(crate) struct Library {
    tab: Store,
    shared: Store,
    /// Whether the browser's storage is used at all.
    pub(crate) stores: bool,
    pub(crate) stamp: Stamp,
    /// The record that was stored last, without its time.
    last: Option<Record>,
    /// The reasons that the reader has been given for a run not being stored.
    told: Vec<&'static str>,
}

fn new_name() -> String {
    let chance = (js_sys::Math::random() * 1e15) as u64;
    format!("{:x}-{chance:x}", now())
}

fn now() -> u64 {
    js_sys::Date::now() as u64
}

/// Whether two protocols run the same service, so that a run can go from one to the other.
pub(crate) fn is_same_system(one: Protocol, other: Protocol) -> bool {
    one == other || one.has(Ability::Znodes) && other.has(Ability::Znodes)
}

impl Library {
    pub(crate) fn new(stores: bool) -> Self {
        let (tab, shared) = if stores {
            (Store::of_tab(PREFIX), Store::shared(PREFIX))
        } else {
            Default::default()
        };
        let mut library = Self {
            tab,
            shared,
            stores,
            stamp: Stamp::default(),
            last: None,
            told: Vec::new(),
        };
        library.begin_run();
        library
    }

    /// Whether the recent runs should be in the browser's storage, and are not all there.
    pub(crate) fn is_refused(&self) -> bool {
        self.stores && self.shared.has_refused()
    }

    /// From now on, another run is stored.
    pub(crate) fn begin_run(&mut self) {
        let slot = new_name();
        (self.stamp, self.last) = (Stamp { slot, id: None }, None);
    }

    /// From now on, a stored run is stored again. `text` is how it was found, and `slot` is where, unless that is to be a new one.
    pub(crate) fn continue_run(&mut self, slot: Option<String>, text: &str, mut record: Record) {
        let (slot, id) = (slot.unwrap_or_else(new_name), record.head.id.clone());
        // The next change is stored again, and tells the reader of a refusal.
        let _ = self.tab.set(&slot, text);
        record.head.saved = 0;
        (self.stamp, self.last) = (Stamp { slot, id }, Some(record));
    }

    /// Stores the run that is shown, among the recent ones too if `is_listed`. Returns what the reader has yet to be told.
    pub(crate) fn store(&mut self, mut record: Record, is_listed: bool) -> Option<Notice> {
        let listed = self.stamp.id.as_ref().and_then(|id| self.shared.get(id));
        // Another tab has gone on with this run, so this tab's version needs a name of its own.
        let is_taken = listed.is_some() && listed != self.tab.get(&self.stamp.slot);
        if is_taken || is_listed && self.stamp.id.is_none() {
            self.stamp.id = Some(new_name());
        }
        record.head.id.clone_from(&self.stamp.id);
        if self.last.as_ref() == Some(&record) {
            return None;
        }
        self.last = Some(record.clone());
        record.head.saved = now();
        let text = record.text();
        if put(&mut self.tab, &self.stamp.slot, &text).is_err() {
            // After a reload, an older text here would go before the one among the recent runs.
            self.tab.remove(&self.stamp.slot);
            self.tab.remember(&self.stamp.slot, &text);
        }
        let id = self.stamp.id.as_ref()?;
        let why = put(&mut self.shared, id, &text).err()?;
        if !self.stores || self.told.contains(&why) {
            return None;
        }
        self.told.push(why);
        Some(Notice {
            title: format!("Your run cannot be stored: {why}."),
            errors: vec!["To keep it, choose “Save as a file” under “My runs”.".to_owned()],
        })
    }

    /// The text of the run that the tab's history names.
    pub(crate) fn find(&self, stamp: &Stamp) -> Option<String> {
        let listed = || self.shared.get(stamp.id.as_ref()?);
        match self.tab.get(&stamp.slot) {
            Some(own) if record::read::<Head>(&own).is_ok() => Some(own),
            damaged => listed().or(damaged),
        }
    }

    pub(crate) fn recent(&self, id: &str) -> Option<String> {
        self.shared.get(id)
    }

    /// The text of this tab's latest run of a system, if it has acts.
    pub(crate) fn latest_of(&self, protocol: Protocol) -> Option<String> {
        let all = self.tab.all().into_values();
        let read = all.filter_map(|text| Some((record::read::<Head>(&text).ok()?, text)));
        let (head, text) = read
            .filter(|(head, _)| (head.protocol()).is_some_and(|own| is_same_system(own, protocol)))
            .max_by_key(|(head, _)| head.saved)?;
        head.id.is_some().then_some(text)
    }

    /// The recent runs, the latest first.
    pub(crate) fn entries(&self) -> Vec<Entry> {
        let entry = |(id, text): (String, String)| Entry {
            head: record::read(&text),
            is_current: self.stamp.id.as_ref() == Some(&id),
            id,
        };
        let mut entries: Vec<_> = self.shared.all().into_iter().map(entry).collect();
        entries.sort_by_key(|entry| entry.head.as_ref().map_or(0, |head| head.saved));
        entries.reverse();
        entries
    }

    /// Takes a run off the list, and out of this tab.
    pub(crate) fn remove(&mut self, id: &str) {
        self.shared.remove(id);
        for (slot, text) in self.tab.all() {
            if record::read::<Head>(&text).is_ok_and(|head| head.id.as_deref() == Some(id)) {
                self.tab.remove(&slot);
            }
        }
    }
}

/// Stores a text, and removes the oldest runs beyond the limits. The error says why the text is only in memory.
fn put(store: &mut Store, name: &str, text: &str) -> Result<(), &'static str> {
    let fits = text.len() <= MAX_RUN_BYTES;
    let mut others = Vec::new();
    for (other, stored) in store.all().into_iter().filter(|(other, _)| other != name) {
        match record::read::<Head>(&stored) {
            Err(Unreadable::Later(_)) => {}
            head => others.push((head.map_or(0, |head| head.saved), stored.len(), other)),
        }
    }
    others.sort_unstable();
    let mut bytes = if fits { text.len() } else { 0 };
    for (place, (_, length, other)) in others.into_iter().rev().enumerate() {
        // A longer text is only in memory.
        bytes += if length <= MAX_RUN_BYTES { length } else { 0 };
        if place + 1 >= MAX_RUNS || bytes > MAX_STORE_BYTES {
            store.remove(&other);
        }
    }
    if !fits {
        store.remember(name, text);
        return Err("its scripts have more than 1 MB");
    }
    store.set(name, text).map_err(|refusal| match refusal {
        Refusal::Denied => "the browser does not let this page store anything",
        Refusal::Full => "the browser's storage is full",
    })
}
