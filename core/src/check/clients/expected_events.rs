//! A client is told of what it watches, and once for a watch that a read has set.

use std::sync::Arc;

use crate::check::clients::notices::Heard;
use crate::check::{Clash, Invariant, Property};
use crate::explain::Rule;
use crate::ids::ClientId;
use crate::sorted::SortedMap;
use crate::zookeeper::EventKind;

/// The client knows which of its watches wait, with one exception.
///
/// An event that is withheld for lack of READ permission leaves a stale watch in the client. So a client
/// can reconnect with two watches on a path: one set while the znode existed, and one while it did not.
/// The server fires one of them and registers the other, but the client drops both (`DataTree.setWatches`).
#[derive(Clone, Debug, Default)]
pub(in crate::check) struct ExpectedEvents {
    /// The creations and deletions that clients learned of on reconnecting, until the znode's next event.
    missed: SortedMap<(ClientId, Arc<str>), EventKind>,
}

impl ExpectedEvents {
    /// Records an event, and returns whether such a leftover watch at the server can explain it.
    fn track_leftover_watch(&mut self, heard: &Heard) -> bool {
        let event = &heard.notice.event;
        let key = (heard.client, event.path.clone());
        match (event.kind, heard.notice.zxid) {
            (EventKind::NodeChildrenChanged, _) | (EventKind::NodeDataChanged, None) => false,
            (kind, None) => {
                self.missed.insert(key, kind);
                false
            }
            (EventKind::NodeCreated, Some(_)) => {
                self.missed.remove(&key) == Some(EventKind::NodeDeleted)
            }
            (_, Some(_)) => self.missed.remove(&key) == Some(EventKind::NodeCreated),
        }
    }
}

impl Invariant for ExpectedEvents {
    const PROPERTY: Property = Property {
        name: "expected_events",
        title: "Expected events",
        rule: Rule {
            text: "an event answers a watch that its client has set, and a watch that a read has \
                   set is answered once",
            source: "ZooKeeper, Programmer's Guide, Watches",
        },
    };

    fn notice(&mut self, heard: &Heard) -> Result<(), Clash> {
        let (client, notice) = (heard.client, &heard.notice);
        let is_leftover = self.track_leftover_watch(heard);
        if notice.expected || is_leftover {
            return Ok(());
        }
        let (event, path) = (&notice.event, &notice.event.path);
        Err(Clash {
            what: format!("client {client} is told of {event} and has no watch for it"),
            facts: [
                heard.told(),
                (
                    heard.server,
                    format!("had answered every watch of client {client} on {path}"),
                ),
            ],
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::check::tests::fixture::{Tale, told};
    use crate::zookeeper::EventKind::{NodeCreated, NodeDataChanged, NodeDeleted};

    #[test]
    fn a_missed_creation_or_deletion_excuses_only_the_next_event_of_that_client_and_znode() {
        for (missed, next) in [(NodeCreated, NodeDataChanged), (NodeDeleted, NodeCreated)] {
            let accepts = |events: &[(char, &str, _)]| {
                let mut tale = Tale::new();
                let mut notify = |(client, path, kind), zxid| {
                    let mut notice = told(path, zxid, 6, Option::is_none(&zxid));
                    notice.event.kind = kind;
                    tale.notice(client, notice).is_empty()
                };
                notify(('A', "/a", missed), None) && events.iter().all(|it| notify(*it, Some(7)))
            };
            assert!(accepts(&[('A', "/a", next)]));
            assert!(!accepts(&[('A', "/a", next), ('A', "/a", next)]));
            assert!(!accepts(&[('A', "/a", missed)]));
            assert!(!accepts(&[('A', "/b", next)]));
            assert!(!accepts(&[('B', "/a", next)]));
        }
    }

    #[test]
    fn an_event_that_no_watch_waits_for_is_found() {
        let mut tale = Tale::new();
        assert!(tale.notice('A', told("/a", Some(7), 6, true)).is_empty());
        assert!(tale.notice('A', told("/a", None, 6, true)).is_empty());
        for zxid in [Some(8), None] {
            let objections = Tale::new().notice('A', told("/a", zxid, 7, false));
            assert_eq!(objections, ["expected_events"]);
        }
    }
}
