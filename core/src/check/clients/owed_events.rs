//! The events that clients are owed, judged only by the answers that clients got.
//!
//! An answer sets a one-shot watch. A later answer, to any client, shows that the znode has changed. From then on the
//! watching client must receive its event before any answer from a state that has the change.
//!
//! An event may fail to come in these cases:
//! - A missing znode is created and deleted while its watcher is disconnected (Programmer's Guide, Watches).
//! - The client may not read the znode (ZOOKEEPER-4799).
//! - The client has removed the watch, or it is a real program, whose library may drop watches on reconnecting.
//! - A read-only server has set the watch on a state that was never committed.
//! - A real program has watched the root by its second name, the empty path. `DataTree` fires the root's watches for `/`.

use std::sync::Arc;

use super::history::{Call, History};
use crate::check::Clash;
use crate::ids::{ClientId, ConnectionId};
use crate::sorted::SortedMap;
use crate::zookeeper::{
    ErrorCode, EventKind, Half, Request, Response, Stat, WatchEvent, Zxid, path,
};

/// How many owed events are remembered for each client, so that an answer costs the same however many watches have fired.
const MOST_OWED: usize = 16;

/// A one-shot watch whose event has not come.
#[derive(Clone, Copy, Debug)]
struct Watch {
    client: ClientId,
    process: u32,
    connection: ConnectionId,
    half: Half,
    /// The state in which the watch was set.
    since: Zxid,
    /// Whether the znode existed in that state.
    has_znode: bool,
}

/// A watch whose znode is known to have changed.
#[derive(Clone, Debug)]
struct Owed {
    path: Arc<str>,
    watch: Watch,
    /// A state that has the change.
    changed: Zxid,
    /// Whether the watching client has seen the change itself.
    is_seen: bool,
}

/// What an answer shows of a znode.
#[derive(Clone, Copy)]
enum Sight {
    Missing,
    /// The transactions that have last changed its data and its children, as far as the answer tells.
    Present {
        data: Zxid,
        children: Zxid,
    },
}

/// The watches that wait, by their paths, and the events that each client is owed, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct OwedEvents {
    watches: Arc<SortedMap<Arc<str>, Vec<Watch>>>,
    owed: SortedMap<ClientId, Vec<Owed>>,
}

impl Watch {
    /// A state in which the watch must have fired, if an answer as of `zxid` proves that there is one.
    fn fired_by(&self, sight: Sight, zxid: Zxid) -> Option<Zxid> {
        let changed = match (sight, self.half) {
            (Sight::Missing, _) if self.has_znode => zxid,
            (Sight::Missing, _) => return None,
            (Sight::Present { data, .. }, Half::Data) => data,
            (Sight::Present { children, .. }, Half::Child) => children,
        };
        (changed > self.since).then_some(changed)
    }
}

impl Owed {
    /// Whether the event had to come before this answer to its client.
    fn is_due(&self, history: &History, call: &Call) -> bool {
        let Watch {
            process,
            connection,
            has_znode,
            ..
        } = self.watch;
        let survives_reconnection = !connection.is_of_program() && (has_znode || self.is_seen);
        process == call.id.process
            && call.zxid() >= Some(self.changed)
            && (survives_reconnection || call.connection == Some(connection))
            && !history.may_be_unreadable(&self.path)
    }
}

impl OwedEvents {
    /// Takes in an operation that has ended, and objects if its answer has overtaken an event.
    pub(super) fn follow(&mut self, history: &History, call: &Call) -> Result<(), Clash> {
        let request = match &call.request {
            Some(Request::Linearizable(read)) => read,
            Some(request) => request,
            None => return Ok(()),
        };
        if let Request::RemoveWatches { path, .. } = request {
            self.forget(call.id.client, path, None);
        }
        let (Some(reply), Some(zxid), false) = (call.reply(), call.zxid(), call.unconfirmed) else {
            return Ok(());
        };
        if !self.watches.is_empty() {
            self.learn(call.id.client, zxid, request, reply.as_ref());
        }
        let mut owed = self.owed.get(&call.id.client).into_iter().flatten();
        if let Some(owed) = owed.find(|owed| owed.is_due(history, call)) {
            return Err(overtaken(&owed.path, owed.changed, call, zxid));
        }
        let (path, half) = match (request, reply) {
            (Request::Exists { path, watch: true }, Ok(_) | Err(ErrorCode::NoNode))
            | (Request::Get { path, watch: true }, Ok(_)) => (path, Half::Data),
            (Request::Children { path, watch: true }, Ok(_)) => (path, Half::Child),
            _ => return Ok(()),
        };
        self.forget(call.id.client, path, Some(half));
        if let Some(connection) = call.connection.filter(|_| !path.is_empty()) {
            let watches = Arc::make_mut(&mut self.watches);
            watches.get_or_default(path.clone()).push(Watch {
                client: call.id.client,
                process: call.id.process,
                connection,
                half,
                since: zxid,
                has_znode: reply.is_ok(),
            });
        }
        Ok(())
    }

    /// An event has come, and uses up the watches that it answers.
    pub(super) fn settle(&mut self, client: ClientId, event: &WatchEvent) {
        let half = match event.kind {
            EventKind::NodeDeleted => None,
            EventKind::NodeChildrenChanged => Some(Half::Child),
            EventKind::NodeCreated | EventKind::NodeDataChanged => Some(Half::Data),
        };
        self.forget(client, &event.path, half);
    }

    /// Forgets one of a client's watches on a path, or both if `half` is `None`.
    fn forget(&mut self, client: ClientId, path: &str, half: Option<Half>) {
        let is_meant =
            |watch: &Watch| watch.client == client && half.is_none_or(|half| half == watch.half);
        if let Some(owed) = self.owed.get_mut(&client) {
            owed.retain(|owed| *owed.path != *path || !is_meant(&owed.watch));
        }
        let watches = Arc::make_mut(&mut self.watches);
        if let Some(on_path) = watches.get_mut(path) {
            on_path.retain(|watch| !is_meant(watch));
            if on_path.is_empty() {
                watches.remove(path);
            }
        }
    }

    /// Notes the changes that an answer to `viewer` shows.
    fn learn(
        &mut self,
        viewer: ClientId,
        zxid: Zxid,
        request: &Request,
        reply: Result<&Response, &ErrorCode>,
    ) {
        let present = |data, children| Sight::Present { data, children };
        let (path, sight) = match (request, reply) {
            (Request::Multi(parts), Ok(Response::Multi(responses))) => {
                for (part, response) in parts.iter().zip(responses) {
                    self.learn(viewer, zxid, part, Ok(response));
                }
                return;
            }
            (_, Ok(Response::Created { path, .. })) => (path, present(zxid, zxid)),
            (Request::Delete { path, .. }, Ok(_))
            | (
                Request::Exists { path, .. }
                | Request::Get { path, .. }
                | Request::Children { path, .. },
                Err(ErrorCode::NoNode),
            ) => (path, Sight::Missing),
            (
                _,
                Ok(
                    Response::Stat(Stat { mzxid, pzxid, .. })
                    | Response::Data {
                        stat: Stat { mzxid, pzxid, .. },
                        ..
                    }
                    | Response::Children {
                        stat: Stat { mzxid, pzxid, .. },
                        ..
                    },
                ),
            ) if let Some(path) = request.path() => (path, present(*mzxid, *pzxid)),
            _ => return,
        };
        self.note_sight(viewer, zxid, path, sight);
        if matches!(reply, Ok(Response::Created { .. } | Response::Deleted))
            && let Some(parent) = path::parent(path)
        {
            self.note_sight(viewer, zxid, parent, present(Zxid::ZERO, zxid));
        }
    }

    fn note_sight(&mut self, viewer: ClientId, zxid: Zxid, path: &str, sight: Sight) {
        for watch in self.watches.get(path).into_iter().flatten() {
            let Some(changed) = watch.fired_by(sight, zxid) else {
                continue;
            };
            let owed = self.owed.get_or_default(watch.client);
            if owed.len() == MOST_OWED {
                owed.remove(0);
            }
            owed.push(Owed {
                path: path.into(),
                watch: *watch,
                changed,
                is_seen: viewer == watch.client,
            });
        }
    }
}

#[cold]
pub(super) fn overtaken(path: &str, changed: Zxid, call: &Call, zxid: Zxid) -> Clash {
    let client = call.id.client;
    Clash {
        what: format!(
            "client {client} is answered as of {zxid}, and has not been told that {path} had changed by {changed}"
        ),
        facts: [
            (
                call.server,
                format!("answered `{}` as of {zxid}", call.label()),
            ),
            (
                call.server,
                format!("has sent client {client} no event for its watch on {path}"),
            ),
        ],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::tests::fixture::{
        NO_NODE, Tale, create, created, data, delete, get, is_set, names, set,
    };
    use crate::zookeeper::Reply;

    /// An operation of a client over its connection of this number, with the answer and its zxid.
    type Step = (char, u64, Request, u32, Reply);

    fn is_accepted(steps: Vec<Step>) -> bool {
        let mut tale = Tale::new();
        let mut owed = OwedEvents::default();
        steps
            .into_iter()
            .all(|(client, connection, request, zxid, reply)| {
                let id = tale.ask(client, request);
                tale.answer(id, zxid, reply);
                let mut call = tale.call(id).clone();
                call.connection = Some(ConnectionId::of_client(id.client, connection));
                owed.follow(tale.monitor.history(), &call).is_ok()
            })
    }

    #[test]
    fn an_answer_that_has_a_watched_change_needs_the_event_first() {
        let path: Arc<str> = "/a".into();
        let of_data = (
            Request::Get {
                path: path.clone(),
                watch: true,
            },
            data(None, 1, 0),
        );
        let of_children = (Request::Children { path, watch: true }, names(&["b"], 1));
        for ((watch, answer), change, done) in [
            (of_data.clone(), set("/a", "x"), is_set(5, 1)),
            (of_data, delete("/a"), Ok(Response::Deleted)),
            (of_children, delete("/a/b"), Ok(Response::Deleted)),
        ] {
            for (zxid, is_right) in [(4, true), (5, false)] {
                let steps = vec![
                    ('B', 1, watch.clone(), 3, answer.clone()),
                    ('A', 1, change.clone(), 5, done.clone()),
                    ('B', 2, get("/other"), zxid, NO_NODE),
                ];
                assert_eq!(is_accepted(steps), is_right, "{change} as of {zxid}");
            }
        }
    }

    #[test]
    fn only_a_disconnected_client_may_miss_a_short_lived_znode() {
        for (connection, is_right) in [(1, false), (2, true)] {
            let steps = vec![
                (
                    'B',
                    1,
                    Request::Exists {
                        path: "/a".into(),
                        watch: true,
                    },
                    3,
                    NO_NODE,
                ),
                ('A', 1, create("/a"), 4, created("/a", 4)),
                ('A', 1, delete("/a"), 5, Ok(Response::Deleted)),
                ('B', connection, get("/a"), 5, NO_NODE),
            ];
            assert_eq!(is_accepted(steps), is_right);
        }
    }
}
