//! Where the laboratory keeps runs.
//!
//! Each run that a tab shows has a *slot* in that tab's own storage, and the tab's history names the slot. So a reload or Back
//! finds the very run that it left, whatever other tabs do. The *recent runs*, which all tabs share, hold each run in which
//! the reader has acted, and the *viewed* runs that the reader has left without acting.

mod handover;
mod limits;
pub(crate) mod record;

use std::collections::BTreeMap;

use quorumscope_core::script::Protocol;
use quorumscope_core::spec::Ability;

pub(crate) use self::handover::Handover;
pub(crate) use self::limits::{MAX_RUN_BYTES, MAX_VIEWED_RUNS};
use self::limits::{put, viewed_runs};
use self::record::{Head, Record, Unreadable};
use crate::browser::storage::Store;
use crate::browser::{Date, Math};

const PREFIX: &str = "quorumscope.run:";

/// One of the recent runs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Entry {
    pub(crate) id: String,
    pub(crate) head: Result<Head, Unreadable>,
    /// See [`Record::subject`].
    pub(crate) subject: Option<String>,
    pub(crate) is_current: bool,
}

/// A stored run as a file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct File {
    pub(crate) name: String,
    pub(crate) text: String,
    /// See [`Head::saved`].
    pub(crate) saved: u64,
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
    /// See [`Head::acted`].
    has_acted: bool,
    /// The runs with acts that the browser has refused, by their names, each with the reason. They are only in memory.
    refused: BTreeMap<String, &'static str>,
    /// Why the latest of them was refused, until the reader dismisses that notice.
    pub(crate) refusal: Option<&'static str>,
}

fn new_name() -> String {
    let chance = (Math::random() * 1e15) as u64;
    format!("{:x}-{chance:x}", now())
}

fn now() -> u64 {
    Date::now() as u64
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
            has_acted: false,
            refused: BTreeMap::new(),
            refusal: None,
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
        self.stamp = Stamp { slot, id: None };
        self.last = None;
        self.has_acted = false;
    }

    /// From now on, a stored run is stored again. `text` is how it was found, and `slot` is where, unless that is to be a new one.
    pub(crate) fn continue_run(&mut self, slot: Option<String>, text: &str, mut record: Record) {
        let slot = slot.unwrap_or_else(new_name);
        self.has_acted = record.has_acted();
        // The browser may have refused this tab's latest acts. They get a name of their own, because the listed run may have
        // the acts of another tab.
        let id = record.head.id.clone().filter(|id| {
            let listed = self
                .shared
                .get(id)
                .map(|text| record::read::<Record>(&text));
            !matches!(listed, Some(Ok(listed))
                if listed.head.saved < record.head.saved && !listed.run.has_same_acts(&record.run))
        });
        // The next change is stored again, and tells the reader of a refusal.
        let _ = put(&mut self.tab, &slot, text, self.has_acted);
        (record.head.saved, record.head.acted) = (0, Some(self.has_acted));
        (self.stamp, self.last) = (Stamp { slot, id }, Some(record));
    }

    /// From now on, the run of a file or an example is stored. Its name and its acts are not this reader's.
    pub(crate) fn view_run(&mut self, mut record: Record) {
        (record.head.id, record.head.acted, record.head.saved) = (None, Some(false), now());
        self.continue_run(None, &record.text(), record);
    }

    /// Whether the browser has refused the run that is shown.
    pub(crate) fn is_current_refused(&self) -> bool {
        (self.stamp.id.as_ref()).is_some_and(|id| self.refused.contains_key(id))
    }

    pub(crate) const fn has_acted(&self) -> bool {
        self.has_acted
    }

    /// Stores the run that is shown. It is listed once the reader has acted or typed its logs, or else when it `is_left`.
    pub(crate) fn store(&mut self, mut record: Record, has_typed_logs: bool, is_left: bool) {
        let listed = self.stamp.id.as_ref().and_then(|id| self.shared.get(id));
        let has_new_acts = |later: &Record| {
            self.last
                .as_ref()
                .is_none_or(|last| !last.run.has_same_acts(&later.run))
        };
        // If another tab has acted in this run, this tab's next act needs a name of its own.
        let is_taken = listed
            .as_ref()
            .is_some_and(|text| record::read(text).ok().as_ref().is_none_or(has_new_acts));
        let acts = record.run.is_edited() && has_new_acts(&record);
        self.has_acted |= acts || has_typed_logs;
        let is_listed = self.has_acted || is_left;
        let is_new = acts && is_taken || is_listed && self.stamp.id.is_none();
        if is_new {
            self.stamp.id = Some(new_name());
            if !self.has_acted {
                self.unlist_earlier_view(&record);
            }
        }
        record.head.id.clone_from(&self.stamp.id);
        record.head.acted = Some(self.has_acted);
        let id = (self.stamp.id.clone()).filter(|_| is_new || is_listed && !is_taken);
        if self.last.as_ref() == Some(&record) && (id.is_none() || listed.is_some()) {
            return;
        }
        self.last = Some(record.clone());
        record.head.saved = now();
        let text = record.text();
        if put(&mut self.tab, &self.stamp.slot, &text, self.has_acted).is_err() {
            // After a reload, an older text here would go before the one among the recent runs.
            self.tab.remove(&self.stamp.slot);
            self.tab.remember(&self.stamp.slot, &text);
        }
        match id {
            Some(id) if self.has_acted => self.list_acted(id, &text),
            // A viewed run can be opened again where it came from, so a refusal needs no notice.
            Some(id) => _ = put(&mut self.shared, &id, &text, false),
            None => {}
        }
    }

    /// Puts a run with acts among the recent runs, and notes whether the browser has taken it.
    fn list_acted(&mut self, id: String, text: &str) {
        match put(&mut self.shared, &id, text, true) {
            Ok(()) => _ = self.refused.remove(&id),
            Err(why) if self.stores && self.refused.insert(id, why) != Some(why) => {
                self.refusal = Some(why);
            }
            Err(_) => {}
        }
        self.refusal.take_if(|_| self.refused.is_empty());
    }

    /// A link that is viewed twice needs only one entry.
    fn unlist_earlier_view(&mut self, record: &Record) {
        for viewed in viewed_runs(&self.shared) {
            let other = &viewed.record;
            let is_same = other.run.source() == record.run.source()
                && other.run.has_same_acts(&record.run)
                && other.head.last == record.head.last;
            if is_same {
                self.shared.remove(&viewed.name);
            }
        }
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

    /// The text of this tab's latest run of a system, if it has acts, be they from a link or a file.
    pub(crate) fn latest_of(&self, protocol: Protocol) -> Option<String> {
        let all = self.tab.all().into_values();
        let read = all.filter_map(|text| Some((record::read::<Head>(&text).ok()?, text)));
        let (head, text) = read
            .filter(|(head, _)| (head.protocol()).is_some_and(|own| is_same_system(own, protocol)))
            .max_by_key(|(head, _)| head.saved)?;
        (head.id.is_some() || head.scenario.is_none() && head.commands > 0).then_some(text)
    }

    /// The recent runs, the latest first.
    pub(crate) fn entries(&self) -> Vec<Entry> {
        let entry = |(id, text): (String, String)| {
            let record = record::read::<Record>(&text);
            Entry {
                subject: record.as_ref().ok().and_then(Record::subject),
                head: record.map(|record| Head {
                    acted: Some(record.has_acted()),
                    ..record.head
                }),
                is_current: self.stamp.id.as_ref() == Some(&id),
                id,
            }
        };
        let mut entries: Vec<_> = self.shared.all().into_iter().map(entry).collect();
        entries.sort_by_key(|entry| entry.head.as_ref().map_or(0, |head| head.saved));
        entries.reverse();
        entries
    }

    /// A file for each run in which the reader has acted, the oldest first.
    pub(crate) fn files(&self) -> Vec<File> {
        let texts = self.shared.all().into_values();
        let records = texts.filter_map(|text| record::read::<Record>(&text).ok());
        let mut records: Vec<_> = records.filter(Record::has_acted).collect();
        records.sort_by_key(|record| record.head.saved);
        let file = |(number, record): (usize, &Record)| {
            let head = &record.head;
            let last = head.last.as_deref().unwrap_or_default();
            let about = format!("{number:03} {} {last}", head.protocol);
            // A command may hold slashes and other letters that a file's name must not have.
            let words = about.split(|letter: char| !letter.is_ascii_alphanumeric());
            let words: Vec<_> = words.filter(|word| !word.is_empty()).take(6).collect();
            Some(File {
                name: format!("{}.scope", words.join("-")),
                text: record.file()?,
                saved: head.saved,
            })
        };
        (1..).zip(&records).filter_map(file).collect()
    }

    /// Takes a run off the list, and out of this tab. The runs that were refused may now fit.
    pub(crate) fn remove(&mut self, id: &str) {
        self.shared.remove(id);
        for (slot, text) in self.tab.all() {
            if record::read::<Head>(&text).is_ok_and(|head| head.id.as_deref() == Some(id)) {
                self.tab.remove(&slot);
            }
        }
        self.refused.remove(id);
        self.refusal.take_if(|_| self.refused.is_empty());
        for id in self.refused.clone().into_keys() {
            if let Some(text) = self.shared.get(&id) {
                self.list_acted(id, &text);
            }
        }
    }
}
