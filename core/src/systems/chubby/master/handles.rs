//! Handles, the events that they subscribe to (§2.5), and the ephemeral nodes that they keep alive (§2.3).

use super::{Master, Session};
use crate::chubby::api::{Action, Call, Event, Handle, Outcome, Path, Response};
use crate::chubby::database::{Change, Database};
use crate::chubby::wire::Notice;
use crate::time::Time;

impl Session {
    /// Recreates a handle of an earlier master, unless the client has closed it since (§2.9, step 8).
    pub(super) fn refresh(&mut self, path: Path, handle: Handle, database: &Database) {
        if self.closed.contains(&handle.number) || self.handles.contains_key(&path) {
            return;
        }
        if database
            .node(&path)
            .is_some_and(|it| it.stat.instance == handle.instance)
        {
            self.handles.insert(path, handle);
        } else {
            self.notify(&path, handle, &Event::HandleInvalid, database);
        }
    }

    fn notify(&mut self, path: &Path, handle: Handle, event: &Event, database: &Database) {
        if handle.events.includes(event) {
            self.notices.push_back(Notice::Event {
                path: path.clone(),
                instance: handle.instance,
                event: event.clone(),
                revision: database.revision(),
            });
        }
    }
}

impl Master {
    /// Opens or closes the handle of a call that has been answered.
    pub(super) fn track_handle(&mut self, call: &Call, outcome: &Outcome, database: &Database) {
        let (request, epoch) = (&*call.request, self.epoch);
        match (
            self.sessions.get_mut(&call.session),
            &request.action,
            outcome,
        ) {
            (
                Some(session),
                Action::Open(open),
                &Ok(Response::Opened {
                    instance, rights, ..
                }),
            ) if open.keeps_handle() => {
                let (number, events) = (call.number, open.events);
                let handle = Handle {
                    number,
                    epoch,
                    instance,
                    rights,
                    events,
                };
                // A repeated answer may name a node that has been deleted since.
                session.handles.remove(&request.path);
                session.refresh(request.path.clone(), handle, database);
            }
            (Some(session), Action::Close, _) => {
                session.handles.remove(&request.path);
                session.closed.extend(
                    request
                        .handle
                        .filter(|it| it.epoch < epoch)
                        .map(|it| it.number),
                );
                self.orphans.insert(request.path.clone());
            }
            // The session has ended while its node was being created.
            (None, Action::Open(_), _) => {
                self.orphans.insert(request.path.clone());
            }
            _ => {}
        }
    }

    /// Queues the events of a change that the database has made.
    pub(super) fn announce(&mut self, change: &Change, database: &Database) {
        let (path, own, of_parent) = match change {
            Change::Created(path) => (path, None, Some(Event::ChildAdded(path.clone()))),
            Change::Written(path) => (
                path,
                Some(Event::ContentsModified),
                Some(Event::ChildModified(path.clone())),
            ),
            Change::Deleted(path) => (
                path,
                Some(Event::HandleInvalid),
                Some(Event::ChildRemoved(path.clone())),
            ),
            Change::Locked(path) => (path, Some(Event::LockAcquired), None),
            Change::Released(_) | Change::Delayed(..) => return,
        };
        for (path, event) in path.with_parent().zip([own, of_parent]) {
            for session in self.sessions.values_mut() {
                if let (Some(&handle), Some(event)) = (session.handles.get(&path), &event) {
                    session.notify(&path, handle, event, database);
                }
            }
        }
        if matches!(change, Change::Deleted(_)) {
            for session in self.sessions.values_mut() {
                session.handles.remove(path);
            }
            self.orphans.extend(path.parent());
        }
    }

    /// Tells the holders of a lock that another client wants it.
    pub(super) fn announce_conflict(&mut self, path: &Path, database: &Database) {
        for (id, session) in self.sessions.iter_mut() {
            if let Some(&handle) = session
                .handles
                .get(path)
                .filter(|_| database.holds(*id, path))
            {
                session.notify(path, handle, &Event::ConflictingLock, database);
            }
        }
    }

    /// Whether the node is ephemeral and nothing keeps it. A node of an earlier epoch waits for step 9.
    pub(super) fn is_orphan(&self, path: &Path, database: &Database) -> bool {
        let instance = database.node(path).map_or(0, |it| it.stat.instance);
        let keeps = |it: &Session| {
            it.handles
                .get(path)
                .is_some_and(|it| it.instance == instance)
        };
        database.is_collectable(path)
            && self.sweep.is_none_or(|(_, inherited)| instance > inherited)
            && !self.sessions.values().any(keeps)
    }

    pub(super) fn collect_ephemerals(&mut self, database: &Database, now: Time) {
        if self.sweep.take_if(|(at, _)| *at <= now).is_some() {
            let ephemerals = database.nodes().filter(|(_, it)| it.stat.is_ephemeral);
            self.orphans
                .extend(ephemerals.map(|(path, _)| path.clone()));
        }
        while let Some(path) = self.orphans.pop_first() {
            if self.is_orphan(&path, database) {
                self.queue_collection(path);
            }
        }
    }
}
