//! The events of each watch against the changes of the model, across all of the watch's connections.

use super::{Checker, Verdict, WATCH_ATOMIC, WATCH_COMPLETE, WATCH_ORDER, Witness, violated};
use crate::etcd::api::{Event, KeyValue, Notice, Revision, Watch, WatchResponse};

/// A watch as its application sees it.
#[derive(Clone, Debug)]
pub(super) struct Cursor {
    watch: Watch,
    /// The first revision that is still owed. It is 0 until a server has said where "now" is.
    next: Revision,
}

impl Cursor {
    pub(super) fn new(watch: &Watch) -> Self {
        Self {
            watch: watch.clone(),
            next: watch.start_revision,
        }
    }
}

impl Checker {
    pub(super) fn follow_watch(
        &mut self,
        witness: Witness,
        number: u64,
        response: &WatchResponse,
    ) -> Verdict {
        let Some(mut cursor) = self.cursors.remove(&(witness.client, number)) else {
            return Ok(());
        };
        match &response.notice {
            Notice::Canceled(_) => return Ok(()),
            Notice::Created if cursor.next == 0 => cursor.next = response.revision + 1,
            Notice::Created => {}
            Notice::Progress => self.skip_to(witness, &mut cursor, response.revision + 1)?,
            Notice::Events(events) => {
                for events in events.chunk_by(|a, b| a.revision() == b.revision()) {
                    self.check_revision(witness, &mut cursor, events)?;
                }
            }
        }
        self.cursors.insert((witness.client, number), cursor);
        Ok(())
    }

    /// The changes of one revision that a watch must report.
    fn owed(&self, watch: &Watch, revision: Revision) -> impl Iterator<Item = &KeyValue> {
        let (keys, no_put, no_delete) = (watch.range(), watch.no_put, watch.no_delete);
        let pairs = self.change(revision).into_iter().flat_map(|it| &it.pairs);
        pairs.filter(move |kv| {
            keys.contains(&kv.key) && !if kv.is_tombstone() { no_delete } else { no_put }
        })
    }

    /// The watch goes on to a revision without any event before it.
    fn skip_to(
        &self,
        Witness { client, server }: Witness,
        cursor: &mut Cursor,
        revision: Revision,
    ) -> Verdict {
        let mut skipped = cursor.next.max(2)..revision;
        if let Some(missed) = skipped.find_map(|it| self.owed(&cursor.watch, it).next()) {
            let (key, at) = (&missed.key, missed.mod_revision);
            return violated(
                WATCH_COMPLETE,
                format!("{client}'s watch misses the change of {key} in revision {at}"),
                [
                    (
                        self.author(at, server),
                        format!("changed {key} in revision {at}"),
                    ),
                    (
                        server,
                        format!("has taken the watch past revision {}", revision - 1),
                    ),
                ],
            );
        }
        cursor.next = cursor.next.max(revision);
        Ok(())
    }

    fn check_revision(&self, witness: Witness, cursor: &mut Cursor, events: &[Event]) -> Verdict {
        let (Witness { client, server }, revision, next) =
            (witness, events[0].revision(), cursor.next);
        let sends = (
            server,
            format!("sends {} of revision {revision}", count(events.len())),
        );
        if revision < next {
            let what = format!(
                "{client}'s watch gets revision {revision}, although it has passed that revision"
            );
            return violated(
                WATCH_ORDER,
                what,
                [
                    (server, format!("owes the watch revision {next} next")),
                    sends,
                ],
            );
        }
        self.skip_to(witness, cursor, revision)?;
        cursor.next = revision + 1;
        let owed: Vec<_> = self.owed(&cursor.watch, revision).collect();
        if events.iter().map(|it| &it.kv).eq(owed.iter().copied()) {
            return Ok(());
        }
        let made = (
            self.author(revision, server),
            format!("made {} in that revision", count(owed.len())),
        );
        if events.len() < owed.len() && events.iter().all(|it| owed.contains(&&it.kv)) {
            violated(
                WATCH_ATOMIC,
                format!("{client}'s watch gets only a part of revision {revision}"),
                [made, sends],
            )
        } else {
            let what =
                format!("{client}'s watch gets other events than revision {revision} has made");
            violated(WATCH_COMPLETE, what, [made, sends])
        }
    }
}

fn count(events: usize) -> String {
    format!(
        "{events} {}",
        crate::sentence::verb(events, "event", "events")
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::etcd::api::KeyRange;
    use crate::etcd::check::Change;
    use crate::ids::{ClientId, ServerId};

    /// The first invariant that these responses violate. Revision 2 has put `a` and `b`, and revision 3 `a`.
    fn verdict(responses: &[&[(&str, Revision)]]) -> Option<&'static str> {
        let pair = |&(key, mod_revision): &(&str, Revision)| KeyValue {
            key: key.into(),
            mod_revision,
            version: 1,
            ..KeyValue::default()
        };
        let witness = Witness {
            client: ClientId::from_letter('A').unwrap(),
            server: ServerId::new(1),
        };
        let mut checker = Checker::default();
        for changes in [&[("a", 2), ("b", 2)][..], &[("a", 3)]] {
            let pairs = changes.iter().map(pair).collect();
            checker.revisions.push_back(Change {
                pairs,
                by: witness.server,
            });
        }
        let watch = Watch {
            keys: KeyRange::all(),
            start_revision: 1,
            ..Watch::default()
        };
        checker
            .cursors
            .insert((witness.client, 1), Cursor::new(&watch));
        responses.iter().find_map(|events| {
            let events = events.iter().map(|it| Event {
                kv: pair(it),
                prev_kv: None,
            });
            let response = WatchResponse {
                watch_id: 0,
                revision: 3,
                notice: Notice::Events(events.collect()),
            };
            Some(checker.follow_watch(witness, 1, &response).err()?.0.name)
        })
    }

    #[test]
    fn each_way_to_spoil_a_watch_has_its_invariant() {
        let (a, b, later) = (("a", 2), ("b", 2), ("a", 3));
        assert_eq!(verdict(&[&[a, b], &[later]]), None);
        assert_eq!(verdict(&[&[a], &[b, later]]), Some("atomic_watches"));
        assert_eq!(verdict(&[&[later]]), Some("complete_watches"));
        assert_eq!(verdict(&[&[a, ("c", 2)]]), Some("complete_watches"));
        assert_eq!(
            verdict(&[&[a, b, later], &[later]]),
            Some("ordered_watches")
        );
    }
}
