//! A client is told only of a change that it watches, and once for a watch that a read has set.

use std::sync::Arc;

use crate::check::clients::history::{Call, History};
use crate::check::clients::notices::{Heard, IS_THOROUGH};
use crate::check::{Clash, Invariant, Property};
use crate::explain::Rule;
use crate::ids::ClientId;
use crate::sorted::SortedMap;
use crate::zookeeper::{ErrorCode, EventKind, Request};

/// The client knows which of its watches wait, with one exception.
///
/// An event that is withheld for lack of READ permission leaves a stale watch in the client. So a client
/// can reconnect with two watches on a path: one set while the znode existed, and one while it did not.
/// The server fires one of them and registers the other, but the client drops both (`DataTree.setWatches`).
#[derive(Clone, Debug, Default)]
pub(in crate::check) struct ExpectedEvents {
    /// The creations and deletions that clients learned of on reconnecting, until the znode's next event.
    missed: SortedMap<(ClientId, Arc<str>), EventKind>,
    /// The only event that a new connection may send for a waiting watch of the data, unless the znode is gone. The watch of
    /// a missing znode waits for its creation.
    awaited: SortedMap<(ClientId, Arc<str>), EventKind>,
}

impl ExpectedEvents {
    /// Records an event, and returns whether a new connection reports the creation of a znode that the watch was set on.
    fn is_false_creation(&mut self, heard: &Heard) -> bool {
        let event = &heard.notice.event;
        if event.kind == EventKind::NodeChildrenChanged {
            return false;
        }
        let awaited = self.awaited.remove(&(heard.client, event.path.clone()));
        (event.kind, heard.notice.zxid) == (EventKind::NodeCreated, None)
            && awaited == Some(EventKind::NodeDataChanged)
            && heard.stat.is_some()
    }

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
            text: "an event tells of a change that its client watches, and a watch that a read has \
                   set is answered once",
            source: "ZooKeeper, Programmer's Guide, Watches",
        },
    };

    fn judge(&mut self, _history: &History, call: &Call) -> Result<(), Clash> {
        let request = match &call.request {
            Some(Request::Linearizable(read)) => read,
            Some(request) => request,
            None => return Ok(()),
        };
        if let Request::Exists { path, watch: true } | Request::Get { path, watch: true } = request
            && IS_THOROUGH
        {
            let key = (call.id.client, path.clone());
            if call.reply() == Some(&Err(ErrorCode::NoNode)) {
                self.awaited.insert(key, EventKind::NodeCreated);
            } else if self.awaited.get(&key).is_none() {
                self.awaited.insert(key, EventKind::NodeDataChanged);
            }
        }
        Ok(())
    }

    fn notice(&mut self, heard: &Heard) -> Result<(), Clash> {
        let (client, notice) = (heard.client, &heard.notice);
        let is_leftover = self.track_leftover_watch(heard);
        let is_spurious = IS_THOROUGH && (self.is_false_creation(heard) || heard.is_repeated);
        if !is_spurious && (notice.expected || is_leftover) {
            return check_change(heard);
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

/// Objects to an event whose znode has not changed in that way since the state that the client had seen.
fn check_change(heard: &Heard) -> Result<(), Clash> {
    let (client, notice) = (heard.client, &heard.notice);
    let Some(stat) = heard.stat else {
        return Ok(());
    };
    let changed = match notice.event.kind {
        // A reconnection fires the watch of a missing znode if the znode exists, however old it is (`DataTree.setWatches`).
        EventKind::NodeCreated if notice.zxid.is_none() => return Ok(()),
        // A znode that exists after its deletion has been created again.
        EventKind::NodeCreated | EventKind::NodeDeleted => stat.czxid,
        EventKind::NodeDataChanged => stat.mzxid,
        EventKind::NodeChildrenChanged => stat.pzxid,
    };
    if (notice.zxid).map_or(changed > notice.seen, |zxid| changed >= zxid) {
        return Ok(());
    }
    let (event, path) = (&notice.event, &notice.event.path);
    Err(Clash {
        what: format!("client {client} is told of {event}, but there was no such change"),
        facts: [
            heard.told(),
            (
                heard.server,
                format!("has no such change of {path} after {changed}"),
            ),
        ],
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::tests::fixture::{NO_NODE, Tale, is_set, stat, told};
    use crate::ids::ServerId;
    use crate::zookeeper::EventKind::{
        NodeChildrenChanged, NodeCreated, NodeDataChanged, NodeDeleted,
    };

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
    fn an_event_without_its_change_is_found() {
        // The znode was created at 3, and its data were set at 7.
        for (kind, zxid, seen, is_right) in [
            (NodeDataChanged, Some(7), 6, true),
            (NodeDataChanged, Some(8), 6, false),
            (NodeDataChanged, None, 6, true),
            (NodeDataChanged, None, 7, false),
            (NodeChildrenChanged, Some(7), 6, false),
            (NodeDeleted, None, 2, true),
            (NodeDeleted, None, 3, false),
            (NodeCreated, Some(7), 6, false),
            (NodeCreated, None, 6, true),
        ] {
            let mut notice = told("/a", zxid, seen, true);
            notice.event.kind = kind;
            let heard = Heard {
                client: ClientId::from_letter('A').unwrap(),
                server: ServerId::new(1),
                notice,
                stat: Some(stat(3, 7, 1)),
                is_repeated: false,
            };
            let verdict = ExpectedEvents::default().notice(&heard);
            assert_eq!(verdict.is_ok(), is_right, "{heard:?}");
        }
    }

    #[test]
    fn a_repeated_event_and_the_creation_of_a_znode_that_was_there_are_found() {
        let heard = |kind, zxid, is_repeated| {
            let mut notice = told("/a", zxid, 6, true);
            notice.event.kind = kind;
            Heard {
                client: ClientId::from_letter('A').unwrap(),
                server: ServerId::new(1),
                notice,
                stat: Some(stat(3, 7, 1)),
                is_repeated,
            }
        };
        let repeated = heard(NodeDataChanged, Some(7), true);
        assert!(ExpectedEvents::default().notice(&repeated).is_err());
        for (reply, is_right) in [(NO_NODE, true), (is_set(3, 0), false)] {
            let (mut tale, mut events) = (Tale::new(), ExpectedEvents::default());
            let (path, watch) = ("/a".into(), true);
            let id = tale.ask('A', Request::Exists { path, watch });
            tale.answer(id, 6, reply);
            events.judge(tale.monitor.history(), tale.call(id)).unwrap();
            let verdict = events.notice(&heard(NodeCreated, None, false));
            assert_eq!(verdict.is_ok(), is_right);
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
