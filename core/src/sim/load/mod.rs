//! Load on ZooKeeper's service: many clients without letters, and servers whose work takes time.
//!
//! The requests of the load are real `get` and `set` requests, and its writes are replicated like any others. They do not
//! fly through [`Network`](super::Network): they take the clients' latency, and no cut stops them.
//!
//! | file | what it is |
//! |---|---|
//! | `crowd` | the clients, with their timeouts and retries |
//! | `processor` | the queues of a server, and the time that its work takes |
//! | `session` | the frames between the load and one server |
//! | `agenda` | what is due |
//! | `world` | the places at which the world calls the load |

mod agenda;
mod crowd;
mod processor;
mod session;
mod world;

use std::collections::VecDeque;

use agenda::{Agenda, Event};
use crowd::{Attempt, Crowd};
use processor::Job;
pub(crate) use processor::Processor;
pub(crate) use session::PATH;

use super::Settings;
use crate::digest::Unhashed;
use crate::ids::ServerId;
use crate::machine::Input;
use crate::spec::load as setting;
use crate::time::{Duration, Time};

/// How often the counters are sampled.
pub(crate) const TICK: Duration = Duration::from_millis(100);
/// The ticks of one second.
pub(crate) const WINDOW: usize = 10;
/// How many ticks the samples reach back.
const REMEMBERED_TICKS: usize = 160;

/// The settings, read once.
#[derive(Clone, Copy, Hash, Debug)]
struct Config {
    request_cost: Duration,
    message_cost: Duration,
    writes_ppm: u32,
    clients: u32,
    timeout: Duration,
    latency: (Duration, Duration),
    outstanding_limit: usize,
    backoff: Duration,
    budget_ppm: u32,
    queue_limit: usize,
    drops_abandoned: bool,
}

/// What the clients of the load have done and seen since the run began.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Counts {
    /// New requests, also those that a waiting client could not send.
    pub(crate) offered: u64,
    /// Attempts, with the retries.
    pub(crate) sent: u64,
    /// Answers that came in time.
    pub(crate) answered: u64,
    pub(crate) answered_writes: u64,
    /// The sum of the times from the first attempt to the answer.
    pub(crate) latency: Duration,
}

impl Counts {
    pub(crate) const fn since(self, earlier: Self) -> Self {
        Self {
            offered: self.offered - earlier.offered,
            sent: self.sent - earlier.sent,
            answered: self.answered - earlier.answered,
            answered_writes: self.answered_writes - earlier.answered_writes,
            latency: self.latency.saturating_sub(earlier.latency),
        }
    }
}

#[derive(Clone, Hash, Debug)]
pub(crate) struct Load {
    config: Config,
    crowd: Crowd,
    /// One for each server.
    processors: Vec<Processor>,
    agenda: Agenda,
    /// The servers with an open session. Like ZooKeeper's clients, the load avoids a server that closes its connection.
    reachable: Vec<ServerId>,
    /// Whether the rate has ever been above 0. Until then, the load opens no sessions.
    is_wanted: bool,
    /// Whether requests arrive. They wait for the first session.
    has_started: bool,
    connections_opened: u64,
    /// The counts at the last ticks, oldest first.
    samples: VecDeque<(Time, Counts)>,
    /// For each sample, how many servers were paused or down.
    pub(crate) stopped: Unhashed<VecDeque<usize>>,
}

/// The load of a world, if it has one. Without the feature the array is empty, so no code for a load is linked.
#[derive(Clone, Debug, Default)]
pub(super) struct Slot([Option<Box<Load>>; cfg!(feature = "experiments") as usize]);

impl Slot {
    #[inline]
    pub(super) fn get(&self) -> Option<&Load> {
        self.0.first()?.as_deref()
    }

    #[inline]
    fn get_mut(&mut self) -> Option<&mut Load> {
        self.0.first_mut()?.as_deref_mut()
    }

    /// Whether messages between servers wait for the processor.
    #[inline]
    pub(super) fn queues_messages(&self) -> bool {
        self.get()
            .is_some_and(|it| it.config.message_cost > Duration::ZERO)
    }

    /// Whether this input waits for the processor.
    #[inline]
    pub(super) fn queues(&self, input: &Input) -> bool {
        self.get().is_some_and(|it| match input {
            Input::Peer { .. } => it.config.message_cost > Duration::ZERO,
            Input::Frame { .. } | Input::Disconnected(_) => it.config.request_cost > Duration::ZERO,
            _ => false,
        })
    }

    /// Whether the entry of the world's queue at this time stands for the load's next event.
    pub(super) fn is_queued_at(&self, at: Time) -> bool {
        self.get().is_some_and(|it| it.agenda.is_queued_at(at))
    }
}

impl Load {
    fn new(settings: &Settings, now: Time) -> Self {
        let own = &settings.service;
        let config = Config {
            request_cost: own.duration(&setting::REQUEST_COST),
            message_cost: own.duration(&setting::MESSAGE_COST),
            writes_ppm: own.count(&setting::LOAD_WRITES),
            clients: own.count(&setting::LOAD_CLIENTS),
            timeout: own.duration(&setting::LOAD_TIMEOUT),
            latency: settings.client_latency,
            outstanding_limit: own.count(&setting::OUTSTANDING_LIMIT) as usize,
            backoff: own.duration(&setting::RETRY_BACKOFF),
            budget_ppm: own.count(&setting::RETRY_BUDGET),
            queue_limit: own.count(&setting::QUEUE_LIMIT) as usize,
            drops_abandoned: own.switch(&setting::DROP_ABANDONED),
        };
        let rate = own.count(&setting::LOAD);
        let mut agenda = Agenda::default();
        agenda.add(now, Event::Tick);
        Self {
            config,
            crowd: Crowd::new(config, rate, settings.seed),
            processors: vec![Processor::default(); settings.servers.into()],
            agenda,
            reachable: Vec::new(),
            is_wanted: rate > 0,
            has_started: false,
            connections_opened: 0,
            samples: VecDeque::new(),
            stopped: Unhashed::default(),
        }
    }

    /// The processor of a server, which may have been added since the last call.
    fn processor_mut(&mut self, server: ServerId) -> &mut Processor {
        if self.processors.len() <= server.position() {
            self.processors
                .resize_with(server.position() + 1, Processor::default);
        }
        &mut self.processors[server.position()]
    }

    fn on_tick(&mut self, now: Time, servers: u16, stopped: usize) {
        self.agenda.add(now + TICK, Event::Tick);
        if self.samples.len() > REMEMBERED_TICKS {
            self.samples.pop_front();
            self.stopped.0.pop_front();
        }
        self.stopped.0.push_back(stopped);
        self.samples.push_back((now, self.crowd.counts));
        for server in (1..=servers).map(ServerId::new) {
            self.processor_mut(server).sample(now);
            if self.is_wanted {
                self.agenda.add(now, Event::Maintain(server));
            }
        }
        if !self.has_started && !self.reachable.is_empty() {
            self.has_started = true;
            self.crowd.start(now, &mut self.agenda);
        }
    }

    /// A request joins the queue of a server, unless the server rejects it or the queue is full.
    fn on_reach(&mut self, now: Time, server: ServerId, attempt: Attempt) {
        let limit = self.config.queue_limit;
        let processor = self.processor_mut(server);
        let waiting = processor.requests.len();
        if !processor.session.is_open() || (1..=waiting).contains(&limit) {
            self.reject(now, attempt);
        } else if waiting < setting::MAX_QUEUE as usize {
            processor.requests.push_back(Job::Load(attempt));
        }
    }

    /// Tells the client of an attempt that it has failed, unless the client has given up already.
    fn reject(&mut self, now: Time, attempt: Attempt) {
        if attempt.deadline > now {
            let at = now + self.crowd.latency();
            self.agenda.add(at, Event::Fail(attempt));
        }
    }

    /// Lets an idle processor start its next job.
    fn start_job(&mut self, now: Time, server: ServerId) {
        let config = self.config;
        // ZooKeeper, too, divides its `globalOutstandingLimit` among the servers.
        let limit = (config.outstanding_limit / self.processors.len()).max(1);
        if self.processor_mut(server).job.is_some() {
            return;
        }
        while let Some(attempt) = self.processor_mut(server).shed(now, &config) {
            self.reject(now, attempt);
        }
        if let Some(done) = self.processor_mut(server).start(now, &config, limit) {
            self.agenda.add(done, Event::Done(server));
        }
    }

    fn close_session(&mut self, now: Time, server: ServerId) {
        self.reachable.retain(|it| *it != server);
        for attempt in self.processor_mut(server).session.close() {
            self.reject(now, attempt);
        }
    }

    /// New requests a second.
    pub(crate) const fn rate(&self) -> u32 {
        self.crowd.rate
    }

    pub(crate) const fn counts(&self) -> Counts {
        self.crowd.counts
    }

    /// How many clients have had a failure and still want their answer.
    pub(crate) const fn retrying(&self) -> usize {
        self.crowd.retrying
    }

    /// Whether some server takes the load's requests.
    pub(crate) fn is_connected(&self) -> bool {
        !self.reachable.is_empty()
    }

    pub(crate) const fn samples(&self) -> &VecDeque<(Time, Counts)> {
        &self.samples
    }

    /// The counts of the second before the last tick.
    pub(crate) fn last_second(&self) -> Counts {
        let first = self.samples.len().saturating_sub(WINDOW + 1);
        let ends = self.samples.get(first).zip(self.samples.back());
        ends.map_or_else(Counts::default, |(first, last)| last.1.since(first.1))
    }

    pub(crate) fn processors(&self) -> impl Iterator<Item = (ServerId, &Processor)> {
        (1..).map(ServerId::new).zip(&self.processors)
    }
}
