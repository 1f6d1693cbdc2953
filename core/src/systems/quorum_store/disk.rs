//! The copies and hints on a server's disk.

use std::hash::{Hash, Hasher};

use imbl::OrdMap;

use super::config::Config;
use super::version::{Text, Versions};
use super::wire::{CopyId, Message};
use crate::digest::Digest;
use crate::ids::ServerId;
use crate::kit::Record;
use crate::sim::host::Storage;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Disk {
    pub(super) copies: OrdMap<CopyId, Versions>,
    /// Of all changes so far, so that hashing takes constant time.
    digest: u64,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Change {
    Merge {
        id: CopyId,
        versions: Versions,
        config: Config,
        /// What the server sends once the disk has confirmed the change.
        reply: Option<(ServerId, Message)>,
    },
    /// Drops a hint, unless it has changed since it was handed back.
    Drop(CopyId, Versions),
    /// Drops the tombstones of a copy that are older than this time of day, in milliseconds.
    Purge(CopyId, u64),
}

impl Hash for Disk {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.digest.hash(state);
    }
}

impl Disk {
    /// The copy and the hints that the disk has of a key.
    pub(super) fn of_key(&self, key: &Text) -> impl Iterator<Item = (ServerId, &Versions)> {
        let all = (key.clone(), ServerId::new(1))
            ..=(key.clone(), ServerId::new(super::config::MAX_SERVERS));
        self.copies
            .range(all)
            .map(|((_, replica), versions)| (*replica, versions))
    }

    pub(super) fn copy(&self, key: &Text, replica: ServerId) -> Versions {
        self.copies
            .get(&(key.clone(), replica))
            .cloned()
            .unwrap_or_default()
    }
}

impl Storage for Disk {
    type Write = Record<Change>;

    fn apply(&mut self, Record(change): &Self::Write) {
        self.digest = Digest::of(&(self.digest, change)).0;
        match change {
            Change::Merge {
                id,
                versions,
                config,
                ..
            } => {
                let own = self.copies.entry(id.clone()).or_default();
                own.merge(versions, config.resolution());
                if !config.rules.keep_tombstones {
                    own.drop_tombstones(u64::MAX);
                }
            }
            Change::Purge(id, before) => {
                if let Some(own) = self.copies.get_mut(id) {
                    own.drop_tombstones(*before);
                }
            }
            Change::Drop(id, versions) => {
                if self.copies.get(id) == Some(versions) {
                    self.copies.remove(id);
                }
            }
        }
    }
}
