//! Where the laboratory keeps runs.
//!
//! Each run that a tab shows has a *slot* in that tab's own storage, and the tab's history names the slot. So a reload or Back
//! finds the very run that it left, whatever other tabs do. The *recent runs*, which all tabs share, hold each *own* run,
//! whose [`Work`] differs from what its source gives, and the *viewed* runs that the reader has left as they were.

mod handover;
mod limits;
pub(crate) mod record;
mod refused;

use quorumscope_core::script::Protocol;
use quorumscope_core::spec::Ability;
use serde::{Deserialize, Serialize};

pub(crate) use self::handover::Handover;
pub(crate) use self::limits::{MAX_RUN_BYTES, MAX_VIEWED_RUNS, Objection};
use self::limits::{put, viewed_runs};
use self::record::{Head, Record, Unreadable, Work};
use self::refused::Refused;
use crate::browser::storage::Store;
use crate::browser::{Date, Math};

const PREFIX: &str = "quorumscope.run:";
const REMOVED_PREFIX: &str = "quorumscope.removed:";
const MAX_NAME_WORDS: usize = 6;
/// File systems allow names of 255 bytes, and a letter has up to four.
const MAX_NAME_LETTERS: usize = 60;

/// One of the recent runs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Entry {
    pub(crate) id: String,
    pub(crate) head: Result<Head, Unreadable>,
    /// See [`Record::subject`].
    pub(crate) subject: Option<String>,
    pub(crate) is_current: bool,
    pub(crate) is_removed: bool,
}

impl Entry {
    pub(crate) fn is_other_own_run(&self) -> bool {
        let is_own = matches!(&self.head, Ok(head) if head.acted == Some(true));
        is_own && !self.is_current && !self.is_removed
    }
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
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Stamp {
    pub(crate) slot: String,
    /// Its name among the recent runs.
    pub(crate) id: Option<String>,
}

/// The versions of the run that is shown.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Versions {
    /// What its source gives. A run whose source the reader has written has none, and nor has a stored own run.
    source: Option<Work>,
    /// The record that this tab has opened or stored last, without its time.
    last: Option<Record>,
    /// Its entry among the recent runs, as this tab has read or written it last.
    listed: Option<Work>,
}

pub(crate) struct Library {
    tab: Store,
    shared: Store,
    /// The runs that the reader has removed. They can be restored until the tab closes.
    removed: Store,
    /// Whether the browser's storage is used at all.
    pub(crate) stores: bool,
    pub(crate) stamp: Stamp,
    versions: Versions,
    refused: Refused,
    /// Why the latest own run was refused, until the reader dismisses that notice.
    pub(crate) refusal: Option<Objection>,
}

fn work_of(text: &str) -> Option<Work> {
    Some(Record::read(text).ok()?.work())
}

/// A name for a run that `store` does not have yet, and the run's text with that name. The run keeps `id` if it can.
fn with_free_name(store: &Store, id: &str, text: String) -> (String, String) {
    if store.get(id).is_none() {
        return (id.to_owned(), text);
    }
    let id = new_name();
    let Ok(mut record) = Record::read(&text) else {
        return (id, text);
    };
    record.head.id = Some(id.clone());
    (id, record.text())
}

fn new_name() -> String {
    let chance = (Math::random() * 1e15) as u64;
    format!("{:x}-{chance:x}", now())
}

fn now() -> u64 {
    Date::now() as u64
}

/// The name of a run's file: the first words of `about`, without slashes and other letters that such a name must not have.
pub(crate) fn file_name(about: &str) -> String {
    let start: String = about.chars().take(MAX_NAME_LETTERS).collect();
    let words = start.split(|letter: char| !letter.is_alphanumeric());
    let words = words.filter(|word| !word.is_empty()).take(MAX_NAME_WORDS);
    match words.collect::<Vec<_>>()[..] {
        [] => "run.scope".to_owned(),
        ref words => format!("{}.scope", words.join("-")),
    }
}

/// Whether two protocols run the same service, so that a run can go from one to the other.
pub(crate) fn is_same_system(one: Protocol, other: Protocol) -> bool {
    one == other || one.has(Ability::Znodes) && other.has(Ability::Znodes)
}

impl Library {
    /// `source` is the script of the run that is shown.
    pub(crate) fn new(stores: bool, source: &str) -> Self {
        let (tab, shared, removed) = if stores {
            let removed = Store::of_tab(REMOVED_PREFIX);
            (Store::of_tab(PREFIX), Store::shared(PREFIX), removed)
        } else {
            Default::default()
        };
        let mut library = Self {
            tab,
            shared,
            removed,
            stores,
            stamp: Stamp::default(),
            versions: Versions::default(),
            refused: Refused::default(),
            refusal: None,
        };
        library.begin_run(source);
        if stores {
            library.recall_refused();
        }
        library
    }

    /// Whether the recent runs should be in the browser's storage, and are not all there.
    pub(crate) fn is_refused(&self) -> bool {
        self.stores && self.shared.has_refused()
    }

    /// From now on, the run of another script is stored.
    pub(crate) fn begin_run(&mut self, source: &str) {
        let slot = new_name();
        self.stamp = Stamp { slot, id: None };
        self.versions = Versions::default();
        self.set_source(Some(Work::of_script(source)));
    }

    /// Says what the source of the shown run gives, if that is not just its script. `None` makes the run an own one.
    pub(crate) fn set_source(&mut self, source: Option<Work>) {
        self.versions.source = source;
    }

    /// From now on, a stored run is stored again, in `slot` or else in a new one. `opened` is the record of its replay,
    /// which this release may write differently.
    pub(crate) fn continue_run(
        &mut self,
        slot: Option<String>,
        stored: &Record,
        mut opened: Record,
    ) {
        let (slot, id) = (slot.unwrap_or_else(new_name), stored.head.id.clone());
        // The next change is stored again, and tells the reader of a refusal.
        let _ = put(&mut self.tab, &slot, &stored.text(), stored.is_own());
        (opened.head.id, opened.head.acted) = (id.clone(), stored.head.acted);
        self.stamp = Stamp { slot, id };
        self.versions = Versions {
            source: (!stored.is_own()).then(|| opened.work()),
            last: Some(opened),
            listed: Some(stored.work()),
        };
    }

    /// From now on, the run of a file is stored. The file is its source, whoever has made it.
    pub(crate) fn view_run(&mut self, opened: Record) {
        let mut stored = opened.clone();
        (stored.head.id, stored.head.acted, stored.head.saved) = (None, Some(false), now());
        self.continue_run(None, &stored, opened);
    }

    /// Whether the shown run is an own one if it has this work.
    pub(crate) fn is_own(&self, work: &Work) -> bool {
        self.versions.source.as_ref() != Some(work)
    }

    /// Stores the run that is shown. An own run is listed at once, and a viewed one when it `is_left`.
    pub(crate) fn store(&mut self, mut record: Record, is_left: bool) {
        self.store_refused();
        let work = record.work();
        let is_own = self.is_own(&work);
        let (last, id) = (self.versions.last.as_ref(), self.stamp.id.clone());
        let is_changed = last.is_none_or(|last| last.work() != work);
        let was_own = last.is_some_and(Record::is_own);
        let listed = id.as_ref().and_then(|id| self.shared.get(id));
        let is_taken = (listed.as_ref()).is_some_and(|text| work_of(text) != self.versions.listed);
        if is_taken && is_changed {
            // Another tab has changed the listed run, so this tab's change needs a name of its own.
            self.stamp.id = None;
        } else if let Some(id) = id.filter(|_| was_own && !is_own) {
            // The reader has taken back every change.
            self.unlist(&id);
            self.stamp.id = None;
        }
        let is_new = (is_own || is_left) && self.stamp.id.is_none();
        if is_new {
            self.stamp.id = Some(new_name());
            if !is_own {
                self.unlist_earlier_view(&record);
            }
        }
        record.head.id.clone_from(&self.stamp.id);
        record.head.acted = Some(is_own);
        let lists = is_new || (is_own || is_left) && !is_taken;
        if self.versions.last.as_ref() == Some(&record) && (!lists || listed.is_some()) {
            return;
        }
        record.head.saved = now();
        if let Some(id) = self.stamp.id.clone().filter(|_| lists) {
            self.versions.listed = Some(work);
            self.list(&id, &record.text(), is_own);
            // A refusal may have given the run another name.
            record.head.id.clone_from(&self.stamp.id);
        }
        let text = record.text();
        if put(&mut self.tab, &self.stamp.slot, &text, is_own).is_err() {
            // After a reload, an older text here would go before the one among the recent runs.
            self.tab.remove(&self.stamp.slot);
            self.tab.remember(&self.stamp.slot, &text);
        }
        record.head.saved = 0;
        self.versions.last = Some(record);
    }

    /// A link that is viewed twice needs only one entry.
    fn unlist_earlier_view(&mut self, record: &Record) {
        let work = record.work();
        for viewed in viewed_runs(&self.shared) {
            if viewed.record.head.last == record.head.last && viewed.record.work() == work {
                self.shared.remove(&viewed.name);
            }
        }
    }

    /// The text of the run that the tab's history names.
    pub(crate) fn find(&self, stamp: &Stamp) -> Option<String> {
        let listed = || self.shared.get(stamp.id.as_ref()?);
        match self.tab.get(&stamp.slot) {
            Some(own) if Head::read(&own).is_ok() => Some(own),
            damaged => listed().or(damaged),
        }
    }

    pub(crate) fn recent(&self, id: &str) -> Option<String> {
        self.shared.get(id)
    }

    /// The text of this tab's latest run of a system, if it has acts, be they from a link or a file.
    pub(crate) fn latest_of(&self, protocol: Protocol) -> Option<String> {
        let all = self.tab.all().into_values();
        let read = all.filter_map(|text| Some((Head::read(&text).ok()?, text)));
        let (head, text) = read
            .filter(|(head, _)| (head.protocol()).is_some_and(|own| is_same_system(own, protocol)))
            .max_by_key(|(head, _)| head.saved)?;
        (head.id.is_some() || head.scenario.is_none() && head.commands > 0).then_some(text)
    }

    /// The recent runs, the latest first, and then those that the reader has removed in this tab.
    pub(crate) fn entries(&self) -> Vec<Entry> {
        let entry = |(id, text): (String, String), is_removed: bool| {
            let record = Record::read(&text);
            // Another tab may have changed the listed run, which this tab then does not show.
            let is_current = !is_removed
                && self.stamp.id.as_ref() == Some(&id)
                && record.as_ref().ok().map(Record::work) == self.versions.listed;
            Entry {
                subject: record.as_ref().ok().and_then(Record::subject),
                head: record.map(|record| record.head),
                is_current,
                is_removed,
                id,
            }
        };
        let listed = self.shared.all().into_iter().map(|run| entry(run, false));
        let mut removed = self.removed.all();
        removed.retain(|id, text| self.shared.get(id).as_ref() != Some(text));
        let removed = removed.into_iter().map(|run| entry(run, true));
        let mut entries: Vec<_> = listed.chain(removed).collect();
        let saved = |entry: &Entry| entry.head.as_ref().map_or(0, |head| head.saved);
        entries.sort_by_key(|entry| (!entry.is_removed, saved(entry)));
        entries.reverse();
        entries
    }

    /// A file for each own run, the oldest first.
    pub(crate) fn files(&self) -> Vec<File> {
        let texts = self.shared.all().into_values();
        let records = texts.filter_map(|text| Record::read(&text).ok());
        let mut records: Vec<_> = records.filter(Record::is_own).collect();
        records.sort_by_key(|record| record.head.saved);
        let file = |(number, record): (usize, &Record)| {
            let head = &record.head;
            let last = head.last.as_deref().unwrap_or_default();
            let about = (record.subject()).unwrap_or_else(|| format!("{} {last}", head.protocol));
            Some(File {
                name: file_name(&format!("{number:03} {about}")),
                text: record.file()?,
                saved: head.saved,
            })
        };
        (1..).zip(&records).filter_map(file).collect()
    }

    /// Takes a run off the list, and out of this tab's slots. The runs that were refused may now fit.
    /// Returns the name under which the run can be restored, unless it was gone already.
    pub(crate) fn remove(&mut self, id: &str) -> Option<String> {
        self.separate_refused();
        let (removed_id, text) = with_free_name(&self.removed, id, self.shared.get(id)?);
        self.unlist(id);
        for (slot, text) in self.tab.all() {
            if Head::read(&text).is_ok_and(|head| head.id.as_deref() == Some(id)) {
                self.tab.remove(&slot);
            }
        }
        // The slots have made room for the copy. If the browser still refuses it, it stays in memory.
        let _ = self.removed.set(&removed_id, &text);
        self.store_refused();
        Some(removed_id)
    }

    /// Puts a removed run back on the list, and returns its name there.
    pub(crate) fn restore(&mut self, id: &str) -> Option<String> {
        let (listed_id, text) = with_free_name(&self.shared, id, self.removed.get(id)?);
        let is_own = record::read_viewed(&text).is_none();
        // If the browser refuses the run, its copy needs this room in the tab.
        self.removed.remove(id);
        self.list(&listed_id, &text, is_own);
        Some(listed_id)
    }
}
