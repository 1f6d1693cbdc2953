//! The events that persistent and recursive watches are owed, judged only by the answers that clients got.
//!
//! The answer to a write names its transaction, and so the exact events of its change. A client whose watch covers such an
//! event must receive it before any answer from a state that has the change. These watches miss every change between two
//! connections (Programmer's Guide, Watches), so on a new connection they count only from the first answer on.

use std::collections::VecDeque;
use std::sync::Arc;

use super::history::{Call, History};
use super::notices::Heard;
use super::owed_events::overtaken;
use crate::check::Clash;
use crate::ids::{ClientId, ConnectionId};
use crate::zookeeper::{AddWatchMode, EventKind, Request, Response, WatchEvent, Zxid, path};

/// How many received events and how many owed events are remembered for each client.
const REMEMBERED: usize = 64;

/// A client process that has set a persistent or recursive watch.
#[derive(Clone, Debug)]
struct Watcher {
    client: ClientId,
    process: u32,
    connection: Option<ConnectionId>,
    /// Each watch, with the state after which the server of `connection` is known to have it.
    watches: Vec<(Arc<str>, AddWatchMode, Zxid)>,
    /// An event can arrive before the writer's answer does. The oldest comes first.
    received: VecDeque<(Zxid, WatchEvent)>,
    owed: VecDeque<(Zxid, WatchEvent)>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct PersistentWatches(Vec<Watcher>);

impl Watcher {
    fn expect(&mut self, zxid: Zxid, kind: EventKind, path: &str) {
        let is_watched = self.watches.iter().any(|(watched, mode, since)| {
            let covers = match mode {
                AddWatchMode::Persistent => **watched == *path,
                AddWatchMode::PersistentRecursive => {
                    kind != EventKind::NodeChildrenChanged
                        && path::ancestry(path).any(|above| *above == **watched)
                }
            };
            covers && *since < zxid
        });
        let may_be_forgotten = self.received.len() == REMEMBERED && zxid <= self.received[0].0;
        let path = path.into();
        let event = (zxid, WatchEvent { kind, path });
        if is_watched && !may_be_forgotten && !self.received.contains(&event) {
            push(&mut self.owed, event);
        }
    }

    /// Notes the events of a successful write. A change of the members rewrites its znode in ways of its own.
    fn learn(&mut self, zxid: Zxid, request: &Request, response: &Response) {
        let (kind, path) = match (request, response) {
            (Request::Multi(parts), Response::Multi(responses)) => {
                for (part, response) in parts.iter().zip(responses) {
                    self.learn(zxid, part, response);
                }
                return;
            }
            (_, Response::Created { path, .. }) => (EventKind::NodeCreated, path),
            (Request::Delete { path, .. }, _) => (EventKind::NodeDeleted, path),
            (Request::Set { path, .. }, _) if !path.is_empty() => {
                (EventKind::NodeDataChanged, path)
            }
            _ => return,
        };
        self.expect(zxid, kind, path);
        if let Some(parent) = path::parent(path).filter(|_| kind != EventKind::NodeDataChanged) {
            self.expect(zxid, EventKind::NodeChildrenChanged, parent);
        }
    }

    /// The client has got an answer as of `zxid` over another connection than before.
    fn move_to(&mut self, connection: Option<ConnectionId>, zxid: Zxid) {
        self.connection = connection;
        self.owed.clear();
        for (.., since) in &mut self.watches {
            *since = zxid;
        }
    }
}

fn push(events: &mut VecDeque<(Zxid, WatchEvent)>, event: (Zxid, WatchEvent)) {
    if events.len() == REMEMBERED {
        events.pop_front();
    }
    events.push_back(event);
}

impl PersistentWatches {
    /// Takes in an operation that has ended, and objects if its answer has overtaken an event.
    pub(super) fn follow(&mut self, history: &History, call: &Call) -> Result<(), Clash> {
        let (client, process) = (call.id.client, call.id.process);
        self.0
            .retain(|watcher| watcher.client != client || watcher.process >= process);
        let is_own =
            |watcher: &&mut Watcher| (watcher.client, watcher.process) == (client, process);
        if let Some(Request::RemoveWatches { path, .. }) = &call.request
            && let Some(own) = self.0.iter_mut().find(is_own)
        {
            own.watches.retain(|(watched, ..)| watched != path);
            own.owed.clear();
        }
        let (Some(zxid), false) = (call.zxid(), call.unconfirmed) else {
            return Ok(());
        };
        if let (Some(request), Some(Ok(response))) = (&call.request, call.reply()) {
            for watcher in &mut self.0 {
                watcher.learn(zxid, request, response);
            }
            if let Request::AddWatch { path, mode } = request {
                self.add(call, (path.clone(), *mode, zxid));
            }
        }
        let Some(own) = self.0.iter_mut().find(is_own) else {
            return Ok(());
        };
        if own.connection != call.connection {
            own.move_to(call.connection, zxid);
        }
        let is_due = |(changed, event): &&(Zxid, WatchEvent)| {
            *changed <= zxid && !history.may_be_unreadable(&event.path)
        };
        match own.owed.iter().find(is_due) {
            Some((changed, event)) => Err(overtaken(&event.path, *changed, call, zxid)),
            None => Ok(()),
        }
    }

    /// A real program's library may drop its watches when it reconnects, so programs are left out.
    fn add(&mut self, call: &Call, watch: (Arc<str>, AddWatchMode, Zxid)) {
        if call.connection.is_none_or(ConnectionId::is_of_program) {
            return;
        }
        match self.0.iter_mut().find(|own| own.client == call.id.client) {
            Some(own) => {
                let is_new = |(path, mode, _): &(_, _, _)| (path, mode) != (&watch.0, &watch.1);
                if own.watches.iter().all(is_new) {
                    own.watches.push(watch);
                }
            }
            None => self.0.push(Watcher {
                client: call.id.client,
                process: call.id.process,
                connection: call.connection,
                watches: vec![watch],
                received: VecDeque::new(),
                owed: VecDeque::new(),
            }),
        }
    }

    /// An event has come.
    pub(super) fn settle(&mut self, heard: &Heard) {
        let own = self.0.iter_mut().find(|own| own.client == heard.client);
        if let Some((own, zxid)) = own.zip(heard.notice.zxid) {
            let event = (zxid, heard.notice.event.clone());
            own.owed.retain(|owed| *owed != event);
            push(&mut own.received, event);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::tests::fixture::{NO_NODE, Tale, create, created, get, told};
    use crate::ids::ServerId;
    use AddWatchMode::{Persistent, PersistentRecursive};

    /// B watches a path, A creates /a/b, and B reads a state that has it. Returns whether that passes.
    fn is_accepted(
        watch: (&str, AddWatchMode),
        events: &[(EventKind, &str)],
        connection: u64,
    ) -> bool {
        let (mut tale, mut watches) = (Tale::new(), PersistentWatches::default());
        let (path, mode) = (watch.0.into(), watch.1);
        let steps = [
            (
                'B',
                1,
                Request::AddWatch { path, mode },
                3,
                Ok(Response::Done),
            ),
            ('A', 1, create("/a/b"), 4, created("/a/b", 4)),
            ('B', connection, get("/other"), 4, NO_NODE),
        ];
        steps
            .into_iter()
            .all(|(letter, connection, request, zxid, reply)| {
                let id = tale.ask(letter, request);
                tale.answer(id, zxid, reply);
                let mut call = tale.call(id).clone();
                call.connection = Some(ConnectionId::of_client(id.client, connection));
                let verdict = watches.follow(tale.monitor.history(), &call);
                for (kind, path) in events.iter().filter(|_| zxid == 3) {
                    let mut notice = told(path, Some(4), 3, true);
                    notice.event.kind = *kind;
                    watches.settle(&Heard {
                        client: id.client,
                        server: ServerId::new(1),
                        notice,
                        stat: None,
                        is_repeated: false,
                    });
                }
                verdict.is_ok()
            })
    }

    #[test]
    fn each_watch_is_owed_its_own_event_unless_the_client_has_moved() {
        let of_child = (EventKind::NodeCreated, "/a/b");
        let of_parent = (EventKind::NodeChildrenChanged, "/a");
        for (watch, owed, other) in [
            (("/a", Persistent), of_parent, of_child),
            (("/a/b", Persistent), of_child, of_parent),
            (("/", PersistentRecursive), of_child, of_parent),
        ] {
            assert!(is_accepted(watch, &[owed], 1), "{watch:?}");
            assert!(!is_accepted(watch, &[other], 1), "{watch:?}");
            assert!(is_accepted(watch, &[], 2), "{watch:?}");
        }
        assert!(is_accepted(("/", Persistent), &[], 1));
    }
}
