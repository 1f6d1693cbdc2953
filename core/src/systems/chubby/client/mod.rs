//! The client library.
//!
//! The application's operations run one at a time, in order. An acquire that has to wait goes on in the background.
//!
//! | file | concern |
//! |---|---|
//! | `link`, `search` | the connections, and the search for the master |
//! | `session` | `KeepAlive`s, the local lease, jeopardy and notices |
//! | `operations` | handles, the cache, and calls |
//! | `record` | answers, and what the invariants read |

mod link;
mod operations;
mod record;
mod search;
mod session;

use std::sync::Arc;

use imbl::{OrdMap, Vector};

use super::api::{Call, Error, Event, Handle, Node, Outcome, Path, Sequencer, SessionId};
use super::fact::{ClientFact, Fact};
use super::journal::Journal;
use super::settings::Timing;
use super::wire::{ToClient, ToServer};
use super::{Chubby, Rules};
use crate::digest::Unhashed;
use crate::rules::Switches;
use crate::sim::host::{
    self, ClientEvent, ClientInput, ClientOutline, ClientStart, ClientState, OperationOutline,
};
use crate::sorted::SortedMap;
use crate::sorting::SharedSort;
use crate::time::{Duration, Time};

use link::Link;
pub(super) use record::Observation;
pub(crate) use record::{Answer, Record, Source};

type Context<'a> = host::ClientContext<'a, Chubby>;

/// How many operations with an answer a client remembers.
const REMEMBERED_OPERATIONS: usize = 64;

/// The state of the session, as the client sees it (§2.8).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Phase {
    /// The client has ended its session. The next operation opens a new one.
    None,
    Opening,
    Safe,
    /// The local lease has ended, and the grace period runs.
    Jeopardy {
        until: Time,
    },
    /// The next operation that needs no old handle opens a new session.
    Expired,
}

/// A copy of a node, or the knowledge that the node does not exist.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Cached {
    pub(crate) node: Option<Arc<Node>>,
    revision: u64,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct OpenHandle {
    pub(crate) handle: Handle,
    /// The error of every operation on a handle that is closed, poisoned, invalid or expired.
    pub(crate) failure: Option<Error>,
    /// The lock that the handle holds.
    pub(crate) lock: Option<Sequencer>,
    /// The sequencer that every operation on the handle depends on.
    guard: Option<Sequencer>,
    lock_delay: Duration,
    /// Whether an acquire opened it. If so, the next acquire replaces it once it is invalid or expired.
    is_implicit: bool,
}

/// A call without an answer.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Pending {
    call: Call,
    /// The number of the operation that it serves.
    operation: u64,
    /// Whether it has been sent over the present connection.
    is_sent: bool,
}

/// What the client has done over its present connection to keep its session.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Renewal {
    /// When the `KeepAlive` was sent that has no answer yet.
    sent: Option<Time>,
    /// Whether the master has answered one. Only then does the client send calls.
    is_confirmed: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Client {
    rules: Rules,
    timing: Timing,
    link: Link,
    /// The present session, or the last one.
    session: SessionId,
    phase: Phase,
    /// The client's estimate of the end of its lease. It is never later than the master's.
    lease_end: Time,
    epoch: u64,
    /// How many notices the client has received in this epoch.
    notices: u64,
    /// Whether the next `KeepAlive` must list the handles for a new master.
    must_refresh: bool,
    renewal: Renewal,
    cache: OrdMap<Path, Cached>,
    handles: OrdMap<Path, OpenHandle>,
    /// The last sequencer of each lock. An application keeps it after the lock is lost.
    sequencers: OrdMap<Path, Sequencer>,
    calls: SortedMap<u64, Pending>,
    calls_made: u64,
    /// The operations with an answer, in the order of their answers.
    answered: Vector<Record>,
    /// The operations that have begun, by number: the running one, and the acquires that wait.
    begun: SortedMap<u64, Record>,
    /// The operation that the next one waits for.
    running: Option<u64>,
    queued: Vector<Record>,
    operations: u64,
    /// When the client last opened a session or answered an operation.
    last_active: Time,
    events: u64,
    /// The latest event with its arrival, which only the pictures need.
    pub(super) last_event: Unhashed<Option<(Time, Path, Event)>>,
    /// The same for the latest copy that the master has made it drop.
    pub(super) last_invalidation: Unhashed<Option<(Time, Path)>>,
    /// Whether to close once the operations are done.
    closing: bool,
    journal: Journal<Observation>,
    /// When the client's one timer rings.
    alarm: Option<Time>,
}

impl host::Client<Chubby> for Client {
    fn start(start: ClientStart<'_>, cx: &mut Context<'_>) -> Self {
        let timing = Timing::of(start.settings);
        let mut client = Self {
            rules: Rules::without(&start.settings.system_rules_off),
            timing,
            session: SessionId {
                client: start.id,
                process: start.connections,
                number: 1,
            },
            link: Link::new(start, timing.lease, cx),
            phase: Phase::Opening,
            lease_end: Time::ZERO,
            epoch: 0,
            notices: 0,
            must_refresh: false,
            renewal: Renewal::default(),
            cache: OrdMap::new(),
            handles: OrdMap::new(),
            sequencers: OrdMap::new(),
            calls: SortedMap::new(),
            calls_made: 0,
            answered: Vector::new(),
            begun: SortedMap::new(),
            running: None,
            queued: Vector::new(),
            operations: 0,
            last_active: cx.now,
            events: 0,
            last_event: Unhashed(None),
            last_invalidation: Unhashed(None),
            closing: false,
            journal: Journal::after(0),
            alarm: None,
        };
        client.settle(cx);
        client
    }

    fn step(&mut self, input: ClientInput<Chubby>, cx: &mut Context<'_>) {
        if self.link.state() == ClientState::Closed {
            return;
        }
        match input {
            ClientEvent::Operation(operation) => {
                self.operations += 1;
                self.queued.push_back(Record {
                    number: self.operations,
                    operation,
                    invoked: cx.now,
                    answer: None,
                });
            }
            ClientEvent::Response {
                connection,
                response,
            } if self.link.connection() == Some(connection) => {
                self.on_frame(response, cx);
            }
            ClientEvent::Disconnected(connection) if self.link.connection() == Some(connection) => {
                self.leave(None, cx);
            }
            ClientEvent::Response {
                connection,
                response,
            } => self.on_other_frame(connection, response, cx),
            ClientEvent::Disconnected(connection) => self.link.rule_out(connection, cx),
            ClientEvent::Timer(_) => self.alarm = None,
            ClientEvent::Connect(server) => {
                self.forget_connection();
                self.link.move_to(server, cx);
            }
            ClientEvent::Servers(servers) => self.link.set_servers(servers),
            ClientEvent::Close => self.closing = true,
        }
        self.settle(cx);
    }

    fn outline(&self) -> ClientOutline {
        let state = match self.link.state() {
            ClientState::Connected if self.phase == Phase::Opening => ClientState::Connecting,
            state => state,
        };
        ClientOutline {
            state,
            server: (state != ClientState::Closed).then_some(self.link.server),
            pending: self.begun.len() + self.queued.len(),
            events: self.events,
        }
    }

    fn operations(&self) -> Vec<OperationOutline> {
        let mut outlines: Vec<_> = self.records().map(Record::outline).collect();
        outlines.shared_sort_by_key(|it| it.number);
        outlines
    }

    fn answered(&self, number: u64) -> Option<(OperationOutline, Option<u64>)> {
        let record = self.answered.iter().rfind(|own| own.number == number)?;
        Some((record.outline(), record.revision()))
    }

    fn issued(&self) -> u64 {
        self.operations
    }

    fn operation_of(&self, request: &ToServer) -> Option<u64> {
        let ToServer::Call { call, .. } = request else {
            return None;
        };
        Some(self.calls.get(&call.number)?.operation)
    }
}

impl Client {
    pub(crate) const fn phase(&self) -> Phase {
        self.phase
    }

    /// The session, while the client believes that it may exist.
    pub(crate) const fn session(&self) -> Option<SessionId> {
        match self.phase {
            Phase::Safe | Phase::Jeopardy { .. } => Some(self.session),
            _ => None,
        }
    }

    pub(crate) const fn lease_end(&self) -> Time {
        self.lease_end
    }

    pub(crate) fn cache(&self) -> impl ExactSizeIterator<Item = (&Path, &Cached)> {
        self.cache.iter()
    }

    pub(crate) fn handles(&self) -> impl Iterator<Item = (&Path, &OpenHandle)> {
        self.handles.iter()
    }

    pub(crate) fn handle(&self, path: &Path) -> Option<&OpenHandle> {
        self.handles.get(path)
    }

    /// The locks that the client has acquired and not heard of losing. In jeopardy it cannot rely on them.
    pub(crate) fn held(&self) -> impl Iterator<Item = &Sequencer> {
        self.handles.values().filter_map(|it| it.lock.as_ref())
    }

    /// The last sequencer that the client got for a lock.
    pub(crate) fn sequencer(&self, path: &Path) -> Option<&Sequencer> {
        self.sequencers.get(path)
    }

    /// The locks that the master has told the client to wait for.
    pub(crate) fn awaited(&self) -> impl Iterator<Item = &Path> {
        let waiting = self
            .begun
            .values()
            .filter(|it| Some(it.number) != self.running);
        waiting.map(|it| &it.operation.path)
    }

    /// The latest operations: those with an answer in the order of their answers, then those that wait.
    pub(crate) fn records(&self) -> impl Iterator<Item = &Record> {
        let queued = self.queued.iter().take(REMEMBERED_OPERATIONS);
        self.answered
            .iter()
            .chain(self.begun.values())
            .chain(queued)
    }

    pub(crate) fn last_answered(&self) -> Option<&Record> {
        self.answered.last()
    }

    /// The operation that later ones wait for.
    pub(crate) fn current(&self) -> Option<&Record> {
        self.running
            .map_or(self.queued.front(), |it| self.begun.get(&it))
    }

    /// How many events about nodes the application has received.
    pub(crate) const fn events(&self) -> u64 {
        self.events
    }

    pub(super) const fn journal(&self) -> &Journal<Observation> {
        &self.journal
    }

    fn on_frame(&mut self, frame: ToClient, cx: &mut Context<'_>) {
        match frame {
            ToClient::IsMaster => {
                self.link.found_master(cx.now);
                tell(cx, ClientFact::FoundMaster(self.link.server));
            }
            ToClient::NotMaster(hint) => {
                self.link.got_answer();
                self.leave(hint, cx);
            }
            ToClient::NewMembers(hint, members) => {
                self.link.add_members(&members);
                self.on_frame(ToClient::NotMaster(hint), cx);
            }
            ToClient::Lease(lease) if lease.session == self.session => self.on_lease(lease, cx),
            ToClient::Expired(session) if session == self.session => self.on_expired(cx),
            ToClient::WrongEpoch(epoch) if epoch > self.epoch => {
                (self.epoch, self.notices) = (epoch, 0);
                self.forget_connection();
            }
            ToClient::Return(reply) => self.on_return(reply, cx),
            ToClient::Queued { number } => {
                let operation = self.calls.get(&number).map(|it| it.operation);
                self.running.take_if(|it| Some(*it) == operation);
            }
            ToClient::Lease(_) | ToClient::Expired(_) | ToClient::WrongEpoch(_) => {}
        }
    }

    /// Does all work that is due, and sets the timer for the next. The lease comes first: the process may have slept.
    fn settle(&mut self, cx: &mut Context<'_>) {
        self.tend_session(cx);
        self.leave_if_silent(cx);
        self.begin_operations(cx);
        if self.closing && self.current().is_none() {
            self.fail_operations(Error::Canceled, cx);
            self.end_session(cx);
            self.link.close(cx);
            return cx.cancel_timer(0);
        }
        self.search(cx);
        if self.link.state() == ClientState::Connected {
            self.send_keep_alive(cx);
            self.send_calls(cx);
        }
        if let Some(due) = self
            .link
            .next_due()
            .into_iter()
            .chain(self.next_session_due())
            .min()
            && self.alarm.is_none_or(|alarm| due < alarm)
        {
            self.alarm = Some(due);
            cx.set_timer(0, due);
        }
    }

    /// Gives the application the answer to an operation.
    fn finish(&mut self, number: u64, outcome: Outcome, source: Source, cx: &mut Context<'_>) {
        self.running.take_if(|it| *it == number);
        let Some(mut record) = self.begun.remove(&number) else {
            return;
        };
        let outcome = record.operation.verb.select(outcome);
        record.answer = Some(Answer {
            at: cx.now,
            outcome,
            source,
        });
        tell(cx, ClientFact::Answered(record.clone()));
        self.last_active = cx.now;
        self.answered.push_back(record);
        if self.answered.len() > REMEMBERED_OPERATIONS {
            self.answered.pop_front();
        }
    }

    fn fail_operations(&mut self, error: Error, cx: &mut Context<'_>) {
        while let Some(&number) = self.calls.keys().next() {
            self.abandon(number, error, cx);
        }
        while let Some(record) = self.queued.pop_front() {
            let number = record.number;
            self.begun.insert(number, record);
            self.finish(number, Err(error), Source::Library, cx);
        }
    }
}

fn tell(cx: &mut Context<'_>, fact: ClientFact) {
    cx.tell(Fact::Client(Box::new(fact)));
}
