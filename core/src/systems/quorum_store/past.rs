//! What each replica had before its present values, and which server has passed those on to it.

use super::language::disks;
use super::picture::focus;
use crate::ids::{Endpoint, ServerId};
use crate::sim::World;
use crate::view::form::{Entry, Happening, Held, Hues};

/// Each server's values of the key that was used last.
pub(super) fn held(world: &World) -> Vec<Held> {
    let key = focus(world);
    let held = disks(world).map(|(server, disk)| {
        let versions = disk
            .of_key(&key)
            .flat_map(|(_, versions)| versions.0.iter());
        Held {
            who: server.into(),
            key: key.to_string(),
            values: versions
                .map(|version| version.value.as_deref().map(str::to_owned))
                .collect(),
        }
    });
    held.collect()
}

/// The changes of one key.
#[derive(Default)]
pub(super) struct Past<'a> {
    changes: Vec<&'a Held>,
    hues: Hues,
    /// The giver and the receiver, if the latest change came from a comparison of copies.
    pub(super) passed: Option<(ServerId, ServerId)>,
}

impl<'a> Past<'a> {
    pub(super) fn of(key: &str, entries: &'a [Entry]) -> Self {
        let (mut past, mut repairs) = (Self::default(), Vec::<(ServerId, ServerId)>::new());
        for entry in entries {
            match &entry.what {
                Happening::Repair(from, to) => repairs.push((*from, *to)),
                // A request may be the cause of the server's next change.
                Happening::Sent {
                    ends: (_, Endpoint::Server(server)),
                    ..
                } => repairs.retain(|(_, to)| to != server),
                Happening::Holds(held) if held.key == key => {
                    let own = repairs
                        .extract_if(.., |(_, to)| held.who == Endpoint::Server(*to))
                        .collect::<Vec<_>>();
                    past.passed = own.first().copied().filter(|_| !held.values.is_empty());
                    for value in held.values.iter().flatten() {
                        past.hues.of(value);
                    }
                    past.changes.push(held);
                }
                _ => {}
            }
        }
        past
    }

    /// A value with its hue. A tombstone has none.
    pub(super) fn chip(&mut self, value: Option<&str>) -> (String, u8) {
        value.map_or(("tombstone".to_owned(), 0), |value| {
            (value.to_owned(), self.hues.of(value))
        })
    }

    /// Whether tombstones are on record, and none of them was on this server.
    pub(super) fn has_missed_delete(&self, server: ServerId) -> bool {
        let mut deleted = self
            .changes
            .iter()
            .filter(|held| held.values.contains(&None))
            .peekable();
        deleted.peek().is_some() && deleted.all(|held| held.who != Endpoint::Server(server))
    }

    /// The last value that a server has had and no longer has.
    pub(super) fn former(&mut self, server: ServerId) -> Option<(String, u8)> {
        let mut own = self
            .changes
            .iter()
            .copied()
            .rev()
            .filter(|held| held.who == Endpoint::Server(server));
        let now = own.next()?;
        let value = own
            .flat_map(|held| &held.values)
            .find(|value| !now.values.contains(value))?;
        Some(self.chip(value.as_deref()))
    }
}
