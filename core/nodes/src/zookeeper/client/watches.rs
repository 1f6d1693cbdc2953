//! The watches that a client waits for, remembered so that a new connection can take them up.

use std::sync::Arc;

use imbl::OrdSet;

use super::Output;
use crate::time::Time;
use crate::zookeeper::watch::Kinds;
use crate::zookeeper::{
    AddWatchMode, ErrorCode, EventKind, Reply, Request, Response, WatchEvent, WatchKind,
    WatchLists, Zxid, path,
};

/// A request takes no further path once it has so many bytes of paths (`ClientCnxn.SET_WATCHES_MAX_LENGTH`).
const BATCH_BYTES: usize = 128 * 1024;

/// The paths that a client watches, by how it came to.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Watches {
    data: OrdSet<Arc<str>>,
    exist: OrdSet<Arc<str>>,
    child: OrdSet<Arc<str>>,
    persistent: OrdSet<Arc<str>>,
    recursive: OrdSet<Arc<str>>,
    /// The unanswered removals that succeed even without a server.
    local_removals: Vec<Request>,
}

impl Watches {
    /// Takes note of the watch that an operation has set or taken away.
    pub(super) fn note(&mut self, request: &Request, reply: &Reply) {
        let request = match request {
            Request::Linearizable(read) => read,
            request => request,
        };
        let (set, path) = match (request, reply) {
            (Request::Get { path, watch: true } | Request::Exists { path, watch: true }, Ok(_)) => {
                (&mut self.data, path)
            }
            (Request::Exists { path, watch: true }, Err(ErrorCode::NoNode)) => {
                (&mut self.exist, path)
            }
            (Request::Children { path, watch: true }, Ok(_)) => (&mut self.child, path),
            (Request::AddWatch { path, mode }, Ok(_)) => match mode {
                AddWatchMode::Persistent => (&mut self.persistent, path),
                AddWatchMode::PersistentRecursive => (&mut self.recursive, path),
            },
            (Request::RemoveWatches { path, kind }, Ok(_)) => {
                self.remove(path, *kind);
                return;
            }
            _ => return,
        };
        set.insert(path.clone());
    }

    /// The answer that the application gets. A local removal of a watch that exists succeeds, although the connection
    /// is lost (`ClientCnxn.finishPacket`).
    pub(super) fn settle_removal(&mut self, request: &Request, reply: Reply) -> Reply {
        let removals = &mut self.local_removals;
        let Some(place) = removals.iter().position(|removal| removal == request) else {
            return reply;
        };
        match (removals.remove(place), &reply) {
            (Request::RemoveWatches { path, kind }, Err(ErrorCode::ConnectionLoss)) => {
                if self.remove(&path, kind) {
                    Ok(Response::Done)
                } else {
                    Err(ErrorCode::NoWatcher)
                }
            }
            _ => reply,
        }
    }

    /// An event uses up the one-shot watches that it answers; whether it answers any watch.
    pub(super) fn use_up(&mut self, event: &WatchEvent) -> bool {
        let WatchEvent { kind, path } = event;
        let of_children = *kind == EventKind::NodeChildrenChanged;
        let mut expected = self.persistent.contains(path)
            || !of_children && path::ancestry(path).any(|above| self.recursive.contains(above));
        if !of_children {
            expected |= self.data.remove(path).is_some();
            expected |= self.exist.remove(path).is_some();
        }
        if of_children || *kind == EventKind::NodeDeleted {
            expected |= self.child.remove(path).is_some();
        }
        expected
    }

    /// Returns whether there was such a watch.
    fn remove(&mut self, path: &str, kind: WatchKind) -> bool {
        let meant = Kinds::meant(kind);
        let mut existed = false;
        for (set, kind) in [
            (&mut self.data, Kinds::DATA),
            (&mut self.exist, Kinds::DATA),
            (&mut self.child, Kinds::CHILDREN),
            (&mut self.persistent, Kinds::PERSISTENT),
            (&mut self.recursive, Kinds::RECURSIVE),
        ] {
            existed |= meant & kind != 0 && set.remove(path).is_some();
        }
        existed
    }

    /// Takes note of the watches that a program registers anew.
    pub(super) fn restore(&mut self, lists: &WatchLists) {
        let sets = [
            &mut self.data,
            &mut self.exist,
            &mut self.child,
            &mut self.persistent,
            &mut self.recursive,
        ];
        for (set, paths) in sets.into_iter().zip(lists.all()) {
            set.extend(paths.iter().cloned());
        }
    }

    const fn sets(&self) -> [&OrdSet<Arc<str>>; 5] {
        [
            &self.data,
            &self.exist,
            &self.child,
            &self.persistent,
            &self.recursive,
        ]
    }

    /// What to register anew with a client's next connection, in requests that each fit into a frame.
    pub(super) fn batches(&self, seen: Zxid) -> Vec<WatchLists> {
        let mut sets = self.sets().map(OrdSet::iter);
        let mut batches = Vec::new();
        loop {
            let mut bytes = 0;
            let [data, exist, child, persistent, recursive] = sets.each_mut().map(|paths| {
                let mut list = Vec::new();
                while bytes < BATCH_BYTES
                    && let Some(path) = paths.next()
                {
                    bytes += path.len();
                    list.push(path.clone());
                }
                list
            });
            let batch = WatchLists {
                seen,
                data,
                exist,
                child,
                persistent,
                recursive,
            };
            if batch.is_empty() {
                return batches;
            }
            batches.push(batch);
        }
    }
}

impl super::Client {
    /// The paths of the watches that the client counts on.
    pub fn watched_paths(&self) -> impl Iterator<Item = &Arc<str>> {
        self.watches.sets().into_iter().flatten()
    }

    /// Asks to remove watches, which the client forgets even if the request gets no answer.
    pub(super) fn remove_locally(&mut self, now: Time, request: Request, out: &mut Vec<Output>) {
        self.watches.local_removals.push(request.clone());
        self.invoke(now, Some(request), out);
    }

    /// Whether the client has a watch that outlasts its events.
    pub fn has_persistent_watch(&self) -> bool {
        !self.watches.persistent.is_empty() || !self.watches.recursive.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::zookeeper::Response;

    fn path(path: &str) -> Arc<str> {
        path.into()
    }

    fn event(kind: EventKind, at: &str) -> WatchEvent {
        let path = path(at);
        WatchEvent { kind, path }
    }

    #[test]
    fn a_watch_is_remembered_from_the_answer_that_set_it_to_the_event_that_uses_it_up() {
        let mut watches = Watches::default();
        let exists = |at: &str| Request::Exists {
            path: path(at),
            watch: true,
        };
        let always = Request::AddWatch {
            path: path("/p"),
            mode: AddWatchMode::Persistent,
        };
        watches.note(&exists("/missing"), &Err(ErrorCode::NoNode));
        watches.note(&exists("/there"), &Ok(Response::Done));
        watches.note(&Request::get("/unwatched"), &Ok(Response::Done));
        watches.note(&always, &Ok(Response::Done));
        let lists = &watches.batches(Zxid::new(0, 7))[0];
        assert_eq!(lists.exist, [path("/missing")]);
        assert_eq!(lists.data, [path("/there")]);
        assert_eq!(lists.seen, Zxid::new(0, 7));
        for (kind, at) in [
            (EventKind::NodeCreated, "/missing"),
            (EventKind::NodeDataChanged, "/there"),
            (EventKind::NodeDeleted, "/p"),
        ] {
            watches.use_up(&event(kind, at));
        }
        let lists = &watches.batches(Zxid::ZERO)[0];
        assert_eq!(lists.persistent, [path("/p")]);
        assert_eq!(lists.data.len() + lists.exist.len(), 0);
    }

    #[test]
    fn two_watches_that_stay_on_one_path_are_both_taken_up_again() {
        let mut watches = Watches::default();
        for mode in [AddWatchMode::Persistent, AddWatchMode::PersistentRecursive] {
            let path = path("/p");
            watches.note(&Request::AddWatch { path, mode }, &Ok(Response::Done));
        }
        let lists = &watches.batches(Zxid::ZERO)[0];
        assert_eq!((lists.persistent.len(), lists.recursive.len()), (1, 1));
    }
}
