//! Watches. Each is a cursor on the history of this server's store, and ends with its connection.

use super::{Context, Server};
use crate::etcd::api::{
    Cancellation, Error, Notice, Revision, Watch, WatchId, WatchRequest, WatchResponse,
};
use crate::etcd::fact::{Fact, ServerFact};
use crate::etcd::wire::ToClient;
use crate::ids::{ClientId, ConnectionId};
use crate::sorted::SortedMap;
use crate::time::Time;

/// The watches of one connection.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Stream {
    watchers: SortedMap<WatchId, Watcher>,
    next_id: WatchId,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Watcher {
    pub(crate) client: ClientId,
    /// The request, with the revision at which the watch really began.
    pub(crate) watch: Watch,
    /// The first revision that has not been sent.
    pub(crate) next: Revision,
    /// When a progress notice is due, if the client wants them.
    notice_at: Option<Time>,
    /// When the watch ends unless the server finds a leader, if the client requires one.
    ends_at: Option<Time>,
}

fn respond(
    cx: &mut Context<'_>,
    to: ConnectionId,
    watch_id: WatchId,
    revision: Revision,
    notice: Notice,
) {
    cx.respond(
        to,
        ToClient::Watch(WatchResponse {
            watch_id,
            revision,
            notice,
        }),
    );
}

impl Server {
    pub(crate) fn watchers(&self) -> impl Iterator<Item = &Watcher> {
        self.streams.values().flat_map(|it| it.watchers.values())
    }

    pub(super) fn on_watch_request(
        &mut self,
        connection: ConnectionId,
        request: WatchRequest,
        cx: &mut Context<'_>,
    ) {
        let revision = self.store().revision();
        let (is_learner, lacks_leader) = (self.is_learner(), self.replica.leader().is_none());
        let stream = self.streams.get_or_default(connection);
        let refusal = |why| (WatchResponse::NO_WATCH, Notice::Canceled(why));
        let (id, notice) = match request {
            WatchRequest::Create(_) if is_learner => refusal(Cancellation::Failed(Error::Learner)),
            WatchRequest::Create(watch) if watch.require_leader && lacks_leader => {
                refusal(Cancellation::Failed(Error::NoLeader))
            }
            WatchRequest::Create(watch) if watch.range().is_empty() => {
                refusal(Cancellation::EmptyRange)
            }
            WatchRequest::Create(Watch { watch_id: id, .. })
                if id != 0 && stream.watchers.contains_key(&id) =>
            {
                refusal(Cancellation::DuplicateWatchId)
            }
            WatchRequest::Create(watch) => return self.create_watch(connection, watch, cx),
            WatchRequest::Cancel(id) => match stream.watchers.remove(&id) {
                Some(_) => (id, Notice::Canceled(Cancellation::Requested)),
                None => return,
            },
            WatchRequest::Progress => (WatchResponse::NO_WATCH, Notice::Progress),
        };
        respond(cx, connection, id, revision, notice);
    }

    fn create_watch(&mut self, connection: ConnectionId, mut watch: Watch, cx: &mut Context<'_>) {
        let Some(client) = ClientId::from_position(connection.client_position() as usize) else {
            return;
        };
        let revision = self.store().revision();
        let stream = self.streams.get_or_default(connection);
        let mut id = watch.watch_id;
        if id == 0 {
            while stream.watchers.contains_key(&stream.next_id) {
                stream.next_id += 1;
            }
            id = stream.next_id;
            stream.next_id += 1;
        }
        if watch.start_revision == 0 {
            watch.start_revision = revision + 1;
        }
        let watcher = Watcher {
            client,
            next: watch.start_revision,
            notice_at: watch.progress_notify.then(|| cx.now + self.timing.election),
            ends_at: None,
            watch,
        };
        stream.watchers.insert(id, watcher);
        respond(cx, connection, id, revision, Notice::Created);
        self.send_events(cx);
    }

    /// A snapshot has replaced the store. It has its own history, from which the watches continue.
    pub(super) fn restore_watches(&mut self, cx: &mut Context<'_>) {
        if !self.rules.watches_keep_their_place {
            for watcher in self
                .streams
                .values_mut()
                .flat_map(|it| it.watchers.values_mut())
            {
                watcher.next = watcher.watch.start_revision;
            }
        }
        self.send_events(cx);
    }

    /// Brings every watch up to the revision of the store.
    pub(super) fn send_events(&mut self, cx: &mut Context<'_>) {
        let (store, revision) = (&self.state.store, self.state.store.revision());
        for (&connection, stream) in self.streams.iter_mut() {
            stream.watchers.retain(|&id, watcher| {
                let client = watcher.client;
                while watcher.next <= revision {
                    match store.events(&watcher.watch, watcher.next) {
                        Ok(batch) => {
                            watcher.next = batch.next;
                            if let (Some(first), Some(last)) =
                                (batch.events.first(), batch.events.last())
                            {
                                let revisions = (first.revision(), last.revision());
                                cx.tell(Fact::Server(ServerFact::EventsSent { client, revisions }));
                                watcher.notice_at =
                                    watcher.notice_at.and(Some(cx.now + self.timing.election));
                                respond(cx, connection, id, revision, Notice::Events(batch.events));
                            }
                        }
                        Err(compacted) if self.rules.cancel_compacted_watches => {
                            let notice = Notice::Canceled(Cancellation::Compacted(compacted));
                            respond(cx, connection, id, revision, notice);
                            return false;
                        }
                        Err(compacted) => watcher.next = compacted.max(watcher.next + 1),
                    }
                }
                true
            });
        }
    }

    /// Tells idle watches how far the store has come, so that they can resume from there.
    pub(super) fn send_progress_notices(&mut self, cx: &mut Context<'_>) {
        let revision = self.store().revision();
        for (&connection, stream) in self.streams.iter_mut() {
            for (&id, watcher) in stream.watchers.iter_mut() {
                if watcher.notice_at.is_some_and(|at| at <= cx.now) {
                    watcher.notice_at = Some(cx.now + self.timing.election);
                    if watcher.watch.start_revision <= revision + 1 {
                        respond(cx, connection, id, revision, Notice::Progress);
                    }
                }
            }
        }
    }

    /// Ends the watches that require a leader after three election timeouts without one (etcd's `monitorLeader`).
    pub(super) fn end_leaderless_watches(&mut self, cx: &mut Context<'_>) {
        let (revision, lacks_leader) = (self.store().revision(), self.replica.leader().is_none());
        let deadline = cx.now + self.timing.election * 3;
        for (&connection, stream) in self.streams.iter_mut() {
            stream.watchers.retain(|&id, watcher| {
                let is_at_risk = lacks_leader && watcher.watch.require_leader;
                watcher.ends_at = is_at_risk.then(|| watcher.ends_at.unwrap_or(deadline));
                let ends = watcher.ends_at.is_some_and(|at| at <= cx.now);
                if ends {
                    let notice = Notice::Canceled(Cancellation::Failed(Error::NoLeader));
                    respond(cx, connection, id, revision, notice);
                }
                !ends
            });
        }
    }

    pub(super) fn next_watch_due(&self) -> Option<Time> {
        let times = |watcher: &Watcher| [watcher.notice_at, watcher.ends_at];
        self.watchers().flat_map(times).flatten().min()
    }
}
