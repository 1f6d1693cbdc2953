//! The own runs that the shared storage has refused. They stay listed, outlast a reload, and are stored once there is room.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::limits::{Objection, put, put_in_free_room};
use super::{Library, with_free_name, work_of};
use crate::browser::storage::Store;

const PREFIX: &str = "quorumscope.refused:";

/// What the library knows of a refused run. Its text is in the memory of the shared store, which therefore lists it.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Refusal {
    why: Objection,
    /// Whether the reader has saved this version as a file.
    is_saved: bool,
}

#[derive(Default)]
pub(super) struct Refused {
    pub(super) runs: BTreeMap<String, Refusal>,
    /// A copy of each run in the tab's own storage, which has a quota of its own.
    copies: Store,
}

impl Refused {
    /// Notes a refusal. Returns whether it is news to the reader.
    fn insert(&mut self, id: &str, text: &str, why: Objection) -> bool {
        let is_same = self.copies.get(id).map(|old| work_of(&old)) == Some(work_of(text));
        let earlier = self.runs.get(id).copied();
        let is_saved = is_same && earlier.is_some_and(|earlier| earlier.is_saved);
        // If the tab's storage is full, too, the page still asks before a reload.
        let _ = self.copies.set(id, text);
        self.runs.insert(id.to_owned(), Refusal { why, is_saved });
        earlier.is_none_or(|earlier| earlier.why != why)
    }

    fn remove(&mut self, id: &str) -> Option<Refusal> {
        self.copies.remove(id);
        self.runs.remove(id)
    }
}

impl Library {
    /// Lists the runs that were refused before the page was reloaded.
    pub(super) fn recall_refused(&mut self) {
        self.refused.copies = Store::of_tab(PREFIX);
        for (id, text) in self.refused.copies.all() {
            self.shared.remember(&id, &text);
            self.refused.insert(&id, &text, Objection::Full);
            self.refusal = Some(Objection::Full);
        }
        self.store_refused();
    }

    /// Whether the browser has refused the run that is shown.
    pub(crate) fn is_current_refused(&self) -> bool {
        (self.stamp.id.as_ref()).is_some_and(|id| self.refused.runs.contains_key(id))
    }

    /// Whether closing the tab would lose work.
    pub(crate) fn has_unsaved_work(&self) -> bool {
        self.refused.runs.values().any(|run| !run.is_saved)
    }

    /// Notes that the reader has saved the shown run as a file, or all runs.
    pub(crate) fn note_saved(&mut self, is_all: bool) {
        for (id, run) in &mut self.refused.runs {
            run.is_saved |= is_all || self.stamp.id.as_ref() == Some(id);
        }
    }

    /// Puts a run among the recent runs, and notes whether the browser has taken it.
    pub(super) fn list(&mut self, id: &str, text: &str, is_own: bool) {
        let outcome = put(&mut self.shared, id, text, is_own);
        // A viewed run can be opened again where it came from, so a refusal needs no notice.
        if outcome.is_ok() || is_own && self.stores {
            self.note_outcome(id, text, outcome);
        }
    }

    fn note_outcome(&mut self, id: &str, text: &str, outcome: Result<(), Objection>) {
        let earlier_refusal = self.refusal;
        match outcome {
            Ok(()) => _ = self.refused.remove(id),
            Err(why) if self.refused.insert(id, text, why) => self.refusal = Some(why),
            Err(_) => {}
        }
        let refusals = self.refused.runs.len();
        self.separate_refused();
        if self.refused.runs.len() < refusals {
            self.refusal = earlier_refusal;
        }
        self.refusal.take_if(|_| self.refused.runs.is_empty());
    }

    /// Stores the refused runs that fit now, if need be in the place of viewed runs.
    pub(super) fn store_refused(&mut self) {
        self.retry(|store, id, text| put(store, id, text, true));
    }

    /// Stores the refused runs that fit into room which another tab has freed. No viewed run is moved, because two full
    /// tabs would wake each other for ever by trying that.
    pub(crate) fn use_free_room(&mut self) {
        self.retry(put_in_free_room);
    }

    fn retry(&mut self, put: fn(&mut Store, &str, &str) -> Result<(), Objection>) {
        self.separate_refused();
        for id in self.refused.runs.clone().into_keys() {
            if let Some(text) = self.shared.get(&id) {
                let outcome = put(&mut self.shared, &id, &text);
                self.note_outcome(&id, &text, outcome);
            }
        }
        self.refusal.take_if(|_| self.refused.runs.is_empty());
    }

    /// Gives a new name to each refused run whose name the browser's storage has, too. The stored run is then never hidden
    /// by the refused one, nor overwritten once there is room, because another tab may have changed it meanwhile.
    pub(super) fn separate_refused(&mut self) {
        let names: Vec<_> = self.shared.remembered().keys().cloned().collect();
        for id in names {
            let (Some(stored), Some(text)) = (self.shared.get_stored(&id), self.shared.get(&id))
            else {
                continue;
            };
            self.shared.forget(&id);
            let refusal = self.refused.remove(&id);
            if let Some(refusal) = refusal.filter(|_| work_of(&stored) != work_of(&text)) {
                let (new_id, text) = with_free_name(&self.shared, &id, text);
                self.shared.remember(&new_id, &text);
                self.refused.insert(&new_id, &text, refusal.why);
                if self.stamp.id == Some(id) {
                    self.stamp.id = Some(new_id);
                }
            }
        }
    }

    pub(super) fn unlist(&mut self, id: &str) {
        self.shared.remove(id);
        self.refused.remove(id);
        self.refusal.take_if(|_| self.refused.runs.is_empty());
    }
}
