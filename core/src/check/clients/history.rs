//! What clients asked and what they were told: the history that consistency is judged by.
//!
//! A history knows nothing of servers but what their clients can know: for each operation the event
//! at which it was asked for, the event at which it ended, and the answer. One operation *precedes*
//! another if it was answered before the other was asked for (Herlihy and Wing, "Linearizability",
//! 1990, §2). An operation that no server has answered may have happened or not, at any time after
//! it was asked for: so has one whose connection broke, and one whose process was killed.

use std::cmp::Ordering;
use std::sync::Arc;

use imbl::{OrdMap, OrdSet, Vector};

use super::freshness::{Floor, Freshness};
use super::verdict::Verdict;
use crate::client::{Operation, State};
use crate::ids::{ClientId, ConnectionId, EventId, ServerId};
use crate::inspect::InspectClient;
use crate::sim::{ClientNode, World};
use crate::spec::Ability;
use crate::time::Time;
use crate::zookeeper::{ErrorCode, Identities, Perms, Reply, Request, SessionId, Xid, Zxid, path};

/// How many operations a history remembers. The oldest is forgotten first, and from then on the
/// history no longer begins with the ensemble.
pub const REMEMBERED_CALLS: usize = 20_000;

/// Which operation of a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct CallId {
    /// The client that issued the operation.
    pub client: ClientId,
    /// When it was asked for.
    pub invoked: Time,
    /// Which process of that name, from 1.
    pub process: u32,
    /// Its number within the process, from 1.
    pub number: u64,
}

/// An operation of a client, as an onlooker knows it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Call {
    /// Identifies the operation within the run.
    pub id: CallId,
    /// What was asked; none for the closing of the session.
    pub request: Option<Request>,
    /// Whether ZooKeeper promises that it is linearizable: every write, and every read that asks
    /// for it.
    pub linearizable: bool,
    /// Whether the answer may show what was never committed: under Zab, a server that stands alone
    /// lets clients read all that its log holds.
    pub(in crate::check) unconfirmed: bool,
    /// The server that its client was connected with: when it was answered, or else when it was
    /// asked for.
    pub server: ServerId,
    /// The connection that its client had when it ended.
    pub(in crate::check) connection: Option<ConnectionId>,
    /// Its number within the session, once it is known.
    pub(in crate::check) xid: Option<Xid>,
    /// The event at which it was asked for.
    pub event: EventId,
    /// The newest state that any client had been told of before it was asked for.
    pub known: Option<Told>,
    /// How it ended.
    pub ending: Ending,
    /// What is to be thought of it.
    pub verdict: Verdict,
    /// For a read: what clients had been told of its znode before it was asked for.
    pub(in crate::check) floor: Floor,
}

/// A state of the service, and the answer that told of it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Told {
    /// The transaction that led to the state.
    pub zxid: Zxid,
    /// The operation whose answer it was.
    pub by: CallId,
}

/// How an operation ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Ending {
    /// Not yet.
    Open,
    /// A server answered.
    Answered {
        /// At this event.
        event: EventId,
        /// At this time.
        time: Time,
        /// The last zxid that the server had applied.
        zxid: Zxid,
        /// The answer.
        reply: Reply,
    },
    /// Nobody knows whether it happened, or will.
    Unknown,
}

/// A client process that is followed. `waiting` are its operations that have not ended.
#[derive(Clone, Debug)]
struct Process {
    client: ClientId,
    number: u32,
    outline: Outline,
    waiting: Vector<CallId>,
}

/// What of a process changes whenever an operation is asked for or ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct Outline {
    last: u64,
    waiting: usize,
    over: bool,
}

/// The time during which a process could own znodes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::check) struct Lifetime {
    /// The event since which it has existed.
    pub(in crate::check) since: EventId,
    /// The event at which it knew that its session is over.
    pub(in crate::check) until: Option<EventId>,
    /// Its session, once it has one.
    pub(in crate::check) session: Option<SessionId>,
}

/// The promises to clients that depend on the protocol.
struct Promises {
    sync_is_linearizable: bool,
    /// A client is told that its session has expired only after the expiry is committed.
    expiry_is_committed: bool,
    /// A read-only server shows only committed writes.
    read_only_is_committed: bool,
}

impl Promises {
    fn of(world: &World) -> Self {
        let settings = world.settings();
        let has_read_index = settings.protocol.has(Ability::ReadIndex);
        Self {
            // Zab's leader answers a sync alone, even if it has been replaced (ZOOKEEPER-1675).
            sync_is_linearizable: has_read_index || settings.zab.quorum_sync,
            // A client that comes back learns the fate of its session from the entry that moves the session.
            expiry_is_committed: settings.protocol.traits().logs_session_moves,
            // A Zab server without a leader replays its whole log.
            read_only_is_committed: settings.protocol.runs_raft(),
        }
    }
}

/// The operations of all clients. `order` lists them as they were asked for.
#[derive(Clone, Debug, Default)]
pub struct History {
    calls: OrdMap<CallId, Call>,
    order: Vector<CallId>,
    processes: Vector<Process>,
    lifetimes: OrdMap<(ClientId, u32), Lifetime>,
    known: Option<Told>,
    freshness: Freshness,
    complete: bool,
    /// The znodes below which a client has asked for a create or a delete outside any recipe.
    pub(super) edited: OrdSet<Arc<str>>,
    /// The paths for which a client has asked for a list that denies READ to some clients.
    restricted: OrdSet<Arc<str>>,
    /// Whether a client has asked for a `multi` that names a znode twice, and so may fire the same event twice.
    pub(super) has_repeating_multi: bool,
}

impl History {
    /// A history that begins here. What was answered earlier is no part of it.
    pub(in crate::check) fn new(world: &World) -> Self {
        let mut history = Self {
            complete: world.clients().next().is_none(),
            ..Self::default()
        };
        for (place, (id, node)) in world.clients().enumerate() {
            history.meet(world, place, id);
            let answered = |operation: &&Operation| operation.answer.is_some();
            let last = node.process().operations().rfind(answered);
            history.processes[place].outline.last = last.map_or(0, |operation| operation.number);
        }
        history.follow(world);
        history
    }

    /// Takes in what clients asked for and were told since the last time. The operations that have
    /// ended since.
    pub(in crate::check) fn follow(&mut self, world: &World) -> Vec<CallId> {
        let mut ended = Vec::new();
        for (place, (id, node)) in world.clients().enumerate() {
            match self.processes.get(place) {
                Some(process) if process.client == id => {
                    if process.outline == Outline::of(node) {
                        continue;
                    }
                }
                // A client that was not there before may be in front of those that were.
                _ => self.meet(world, place, id),
            }
            self.follow_client(world, place, node, &mut ended);
        }
        ended
    }

    fn meet(&mut self, world: &World, place: usize, client: ClientId) {
        let process = Process {
            client,
            number: 1,
            outline: Outline::default(),
            waiting: Vector::new(),
        };
        self.begin_life(world, &process);
        self.processes.insert(place, process);
    }

    fn begin_life(&mut self, world: &World, process: &Process) {
        let life = Lifetime {
            since: world.event(),
            until: None,
            session: None,
        };
        self.lifetimes
            .insert((process.client, process.number), life);
    }

    fn follow_client(
        &mut self,
        world: &World,
        place: usize,
        node: ClientNode<'_>,
        ended: &mut Vec<CallId>,
    ) {
        let mut process = self.processes[place].clone();
        let before = std::mem::replace(&mut process.outline, Outline::of(node));
        let mut last = before.last;
        if before.over && !process.outline.over {
            process.number += 1;
            last = 0;
            self.begin_life(world, &process);
        }
        for operation in node.process().operations_after(last) {
            // The writes of the load are in no history, so nothing here explains what a client sees of them.
            self.complete &= world.load().is_none() || !may_see_load(operation);
            let id = process.call(operation);
            let server = node.process().server();
            self.open(id, operation.request.clone(), server, world.event());
            if let Some(call) = self.calls.get_mut(&id) {
                call.xid = node.xid_of(id.number);
                call.linearizable &= Promises::of(world).sync_is_linearizable
                    || !matches!(operation.request, Some(Request::Sync { .. }));
            }
            if let Some(request) = &operation.request
                && !node.process().recipes().any(|it| it.waits_for(id.number))
            {
                self.record_edit(request);
            }
            if let Some(request) = &operation.request {
                self.record_restriction(request);
            }
            process.waiting.push_back(id);
        }
        // A client's operations end in the order in which it has asked for them.
        while let Some(&oldest) = process.waiting.front()
            && self.close_if_over(world, oldest, node)
        {
            ended.extend(process.waiting.pop_front());
        }
        let whose = (process.client, process.number);
        if let Some(life) = self.lifetimes.get_mut(&whose) {
            life.session = node.process().session().map(|known| known.session);
            let told_before = !Promises::of(world).expiry_is_committed
                && node.process().state() == State::Expired;
            let lives_on = node.is_killed() || node.process().has_left_session();
            if process.outline.over && !lives_on && !told_before {
                life.until.get_or_insert(world.event());
            }
        }
        self.processes[place] = process;
    }

    fn record_edit(&mut self, request: &Request) {
        match request {
            Request::Multi(parts) => parts.iter().for_each(|part| self.record_edit(part)),
            Request::Create { path, .. } | Request::Delete { path, .. } => {
                let parent = path::parent(path).filter(|it| !self.edited.contains(*it));
                self.edited.extend(parent);
            }
            _ => {}
        }
    }

    /// Notes what excuses a missing event, or a repeated one.
    fn record_restriction(&mut self, request: &Request) {
        match request {
            Request::Multi(parts) => {
                let paths: OrdSet<Arc<str>> =
                    parts.iter().filter_map(Request::path).cloned().collect();
                self.has_repeating_multi |= paths.len() < parts.len();
                for part in &**parts {
                    self.record_restriction(part);
                }
            }
            Request::Create { path, acl, .. } | Request::SetAcl { path, acl, .. }
                if !acl.allows(Perms::READ, &Identities::default()) =>
            {
                self.restricted.insert(path.clone());
            }
            _ => {}
        }
    }

    /// Whether some client may have lacked the permission to read a znode.
    pub(super) fn may_be_unreadable(&self, path: &str) -> bool {
        /// The digits that end the name of a sequential znode.
        const SEQUENCE_DIGITS: usize = 10;
        let prefix = path.get(..path.len().saturating_sub(SEQUENCE_DIGITS));
        self.restricted.contains(path)
            || prefix.is_some_and(|prefix| self.restricted.contains(prefix))
    }

    /// An operation was asked for.
    pub(in crate::check) fn open(
        &mut self,
        id: CallId,
        request: Option<Request>,
        server: ServerId,
        event: EventId,
    ) {
        let floor = request
            .as_ref()
            .map(|request| self.freshness.floor(request));
        let call = Call {
            id,
            linearizable: request.as_ref().is_none_or(is_strict),
            unconfirmed: false,
            connection: None,
            xid: None,
            request,
            server,
            event,
            known: self.known,
            ending: Ending::Open,
            verdict: Verdict::Pending,
            floor: floor.unwrap_or_default(),
        };
        if self.order.len() == REMEMBERED_CALLS
            && let Some(oldest) = self.order.pop_front()
        {
            self.calls.remove(&oldest);
            self.complete = false;
        }
        self.order.push_back(id);
        self.calls.insert(id, call);
    }

    /// An operation has ended.
    pub(in crate::check) fn close(&mut self, id: CallId, server: ServerId, ending: Ending) {
        let Some(call) = self.calls.get_mut(&id) else {
            return;
        };
        call.ending = ending;
        if let Some(zxid) = call.zxid() {
            call.server = server;
            if !call.unconfirmed && self.known.is_none_or(|known| known.zxid < zxid) {
                self.known = Some(Told { zxid, by: id });
            }
        }
        call.verdict = Verdict::of(call);
        if !call.unconfirmed {
            self.freshness.learn(call);
        }
    }

    /// Closes an operation if it has ended; whether it has.
    fn close_if_over(&mut self, world: &World, id: CallId, node: ClientNode<'_>) -> bool {
        let client = node.process();
        let operation = client.operation(id.number);
        let answer = operation.and_then(|operation| operation.answer.as_ref());
        let zxid = operation.and_then(|operation| operation.zxid);
        if let Some(call) = self.calls.get_mut(&id) {
            call.xid = node.xid_of(id.number);
        }
        let ending = match (answer, zxid) {
            (Some((time, reply)), Some(zxid)) if is_known(reply) => Ending::Answered {
                event: world.event(),
                time: *time,
                zxid,
                reply: reply.clone(),
            },
            (None, _) if operation.is_some() && !node.is_killed() => return false,
            _ => Ending::Unknown,
        };
        // What a server that stands alone answers has no place in the order of the ensemble.
        if let Some(call) = self.calls.get_mut(&id) {
            call.unconfirmed =
                !Promises::of(world).read_only_is_committed && client.was_served_read_only();
            call.linearizable &= !client.has_local_session();
            call.connection = client.connection();
        }
        self.close(id, client.server(), ending);
        true
    }

    /// An invariant objects to the answer that an operation had.
    pub(in crate::check) fn condemn(&mut self, id: CallId, invariant: &'static str) {
        if let Some(call) = self.calls.get_mut(&id) {
            call.verdict = Verdict::Violation { invariant };
        }
    }

    /// An operation, as long as it is remembered.
    pub fn call(&self, id: CallId) -> Option<&Call> {
        self.calls.get(&id)
    }

    /// The operation of a client that was asked for at this time with this number; of more than one
    /// process, the latest's.
    pub fn find(&self, client: ClientId, invoked: Time, number: u64) -> Option<&Call> {
        let of = |process| CallId {
            client,
            invoked,
            process,
            number,
        };
        let (latest, _) = self.calls.range(of(0)..of(u32::MAX)).next_back()?;
        (0..=latest.process)
            .rev()
            .find_map(|process| self.calls.get(&of(process)))
    }

    /// All operations that are remembered, in the order in which they were asked for.
    pub fn calls(&self) -> impl Iterator<Item = &Call> {
        self.order.iter().filter_map(|id| self.calls.get(id))
    }

    /// The operations that were asked for up to an event, the latest first.
    pub(crate) fn calls_until(&self, event: EventId) -> impl Iterator<Item = &Call> {
        let later = self.order.binary_search_by(|id| match self.calls.get(id) {
            Some(call) if call.event > event => Ordering::Greater,
            _ => Ordering::Less,
        });
        let (Ok(end) | Err(end)) = later;
        (0..end)
            .rev()
            .filter_map(|it| self.calls.get(&self.order[it]))
    }

    /// Whether every operation since the ensemble began is remembered.
    pub fn is_complete(&self) -> bool {
        self.complete
    }

    /// The session of an operation's process.
    pub(in crate::check) fn session_of(&self, id: CallId) -> Option<SessionId> {
        self.lifetimes.get(&(id.client, id.process))?.session
    }

    /// Every process, and how long it could own znodes.
    pub(in crate::check) fn lifetimes(&self) -> impl Iterator<Item = ((ClientId, u32), Lifetime)> {
        self.lifetimes.iter().map(|(whose, life)| (*whose, *life))
    }
}

/// Whether an answer may depend on the znode of the load. Its creation also advances the sequential names below `/`.
fn may_see_load(operation: &Operation) -> bool {
    operation.request.as_ref().is_some_and(|request| {
        let is_numbered = matches!(request, Request::Create { mode, .. } if mode.is_sequential());
        request.path().is_none_or(|path| {
            let is_top = path.rfind('/') == Some(0);
            &**path == "/" || path.starts_with(crate::sim::load::PATH) || is_numbered && is_top
        })
    })
}

/// Whether an operation is promised to take effect between question and answer.
fn is_strict(request: &Request) -> bool {
    request.is_replicated() || matches!(request, Request::Linearizable(_))
}

/// Whether an answer says what became of the operation.
fn is_known(reply: &Reply) -> bool {
    !matches!(
        reply,
        Err(ErrorCode::ConnectionLoss | ErrorCode::OperationTimeout | ErrorCode::RequestTimeout)
    )
}

impl Process {
    fn call(&self, operation: &Operation) -> CallId {
        CallId {
            client: self.client,
            invoked: operation.invoked,
            process: self.number,
            number: operation.number,
        }
    }
}

impl Outline {
    fn of(node: ClientNode<'_>) -> Self {
        let client = node.process();
        Self {
            last: client
                .operations()
                .next_back()
                .map_or(0, |last| last.number),
            waiting: client.waiting(),
            over: client.state().is_over() || node.is_killed(),
        }
    }
}

impl Call {
    /// The operation as a label: `set /app`.
    pub fn label(&self) -> String {
        let request = self.request.as_ref();
        request.map_or_else(|| "close".into(), ToString::to_string)
    }

    /// The answer of the server, if one came.
    pub fn reply(&self) -> Option<&Reply> {
        match &self.ending {
            Ending::Answered { reply, .. } => Some(reply),
            Ending::Open | Ending::Unknown => None,
        }
    }

    /// For a stale read, allowed or not: the operation whose answer had told what it misses.
    pub(crate) fn misses(&self) -> Option<CallId> {
        let is_judged = matches!(
            self.verdict,
            Verdict::Stale { .. } | Verdict::Violation { .. }
        );
        Some(self.floor.missed_by(self).filter(|_| is_judged)?.by)
    }

    /// Whether a server that can only be read from has turned it away: the ensemble never had it.
    pub(in crate::check) fn was_turned_away(&self) -> bool {
        matches!(self.reply(), Some(Err(ErrorCode::NotReadOnly)))
    }

    /// The last zxid that the server had applied when it answered.
    pub fn zxid(&self) -> Option<Zxid> {
        match self.ending {
            Ending::Answered { zxid, .. } => Some(zxid),
            Ending::Open | Ending::Unknown => None,
        }
    }
}
