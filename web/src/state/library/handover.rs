//! What a library holds only in memory, on its way to the full module.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::refused::Refusal;
use super::{Library, Objection, Stamp, Versions};

#[derive(Serialize, Deserialize)]
pub(crate) struct Handover {
    pub(crate) stores: bool,
    /// The texts that are not in the browser's storage.
    tab: BTreeMap<String, String>,
    shared: BTreeMap<String, String>,
    removed: BTreeMap<String, String>,
    stamp: Stamp,
    versions: Versions,
    refused: BTreeMap<String, Refusal>,
    refusal: Option<Objection>,
}

impl Library {
    pub(crate) fn hand_over(&self) -> Handover {
        Handover {
            stores: self.stores,
            tab: self.tab.remembered().clone(),
            shared: self.shared.remembered().clone(),
            removed: self.removed.remembered().clone(),
            stamp: self.stamp.clone(),
            versions: self.versions.clone(),
            refused: self.refused.runs.clone(),
            refusal: self.refusal,
        }
    }

    /// This library must be new.
    pub(crate) fn take_over(&mut self, handover: Handover) {
        for (slot, text) in &handover.tab {
            self.tab.remember(slot, text);
        }
        for (id, text) in &handover.shared {
            self.shared.remember(id, text);
        }
        for (id, text) in &handover.removed {
            self.removed.remember(id, text);
        }
        (self.stamp, self.versions) = (handover.stamp, handover.versions);
        (self.refused.runs, self.refusal) = (handover.refused, handover.refusal);
    }
}
