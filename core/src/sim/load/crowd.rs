//! The clients of the load: their requests, timeouts and retries.
//!
//! Each client has one request open at most, and retries it until it gets an answer. So the retries are bounded by the
//! number of clients, and backoff can bring them below the servers' capacity.

use std::collections::BTreeMap;

use super::agenda::{Agenda, Event};
use super::{Config, Counts};
use crate::ids::ServerId;
use crate::random::{Bits, Random, Stream};
use crate::time::{Duration, Time};

const MILLION: u64 = 1_000_000;
/// The retry budget saves up what this many new requests earn.
const SAVED_REQUESTS: u64 = 100;
/// Even a client without backoff needs a moment to send a request again.
const MIN_WAIT: Duration = Duration::from_millis(1);

/// One sending of a request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct Attempt {
    /// Unique within the run.
    number: u64,
    client: u32,
    pub(super) is_write: bool,
    /// When the client gives up on it.
    pub(super) deadline: Time,
}

/// The open request of a client.
#[derive(Clone, Copy, Hash, Debug)]
struct Open {
    /// When the client first sent it.
    since: Time,
    /// The number of its latest attempt.
    attempt: u64,
    failures: u32,
    is_backing_off: bool,
}

#[derive(Clone, Hash, Debug)]
pub(super) struct Crowd {
    config: Config,
    /// New requests a second.
    pub(super) rate: u32,
    /// The number of the present stream of arrivals.
    stream: u32,
    /// When the next request arrives. Microseconds are too coarse for high rates.
    next_nanos: u64,
    /// The clients that have a request open.
    open: BTreeMap<u32, Open>,
    /// How many of them have had a failure.
    pub(super) retrying: usize,
    /// What is left of the retry budget. A new request earns the budget's share, and a retry costs the rest of a million.
    tokens: u64,
    random: Random,
    pub(super) counts: Counts,
}

impl Crowd {
    pub(super) fn new(config: Config, rate: u32, seed: u64) -> Self {
        Self {
            config,
            rate,
            stream: 0,
            next_nanos: 0,
            open: BTreeMap::new(),
            retrying: 0,
            tokens: SAVED_REQUESTS * u64::from(config.budget_ppm),
            // No server has the number 0.
            random: Random::new(seed, Stream::Server(0)),
            counts: Counts::default(),
        }
    }

    fn draw(&mut self) -> Bits {
        Bits(self.random.draw())
    }

    /// How long the next request or answer travels.
    pub(super) fn latency(&mut self) -> Duration {
        let (least, most) = self.config.latency;
        self.draw().between(least, most)
    }

    /// Starts the arrivals at the present rate. At a rate of 0, the clients also stop retrying.
    pub(super) fn start(&mut self, now: Time, agenda: &mut Agenda) {
        self.stream += 1;
        self.next_nanos = now.as_micros().saturating_mul(1_000);
        if self.rate == 0 {
            self.open.clear();
            self.retrying = 0;
        } else {
            self.plan_arrival(agenda);
        }
    }

    fn plan_arrival(&mut self, agenda: &mut Agenda) {
        let mean_gap = 1_000_000_000 / u64::from(self.rate);
        self.next_nanos += self.draw().below(2 * mean_gap + 1);
        let at = Time::from_micros(self.next_nanos / 1_000);
        agenda.add(at, Event::Arrival(self.stream));
    }

    /// A random client has a new request. It is not sent if that client still waits for its last one.
    pub(super) fn on_arrival(
        &mut self,
        now: Time,
        stream: u32,
        servers: &[ServerId],
        agenda: &mut Agenda,
    ) {
        if stream != self.stream {
            return;
        }
        self.plan_arrival(agenda);
        self.counts.offered += 1;
        let client = self.draw().below(self.config.clients.into()) as u32;
        let is_write = self.draw().chance(self.config.writes_ppm);
        if self.open.contains_key(&client) {
            return;
        }
        let share = u64::from(self.config.budget_ppm);
        self.tokens = (self.tokens + share).min(SAVED_REQUESTS * share);
        let open = Open {
            since: now,
            attempt: self.send(now, client, is_write, servers, agenda),
            failures: 0,
            is_backing_off: false,
        };
        self.open.insert(client, open);
    }

    /// Sends a request to a random one of `servers`, and returns the number of the attempt. Without servers it times out.
    fn send(
        &mut self,
        now: Time,
        client: u32,
        is_write: bool,
        servers: &[ServerId],
        agenda: &mut Agenda,
    ) -> u64 {
        self.counts.sent += 1;
        let attempt = Attempt {
            number: self.counts.sent,
            client,
            is_write,
            deadline: now + self.config.timeout,
        };
        if let Some(server) = servers.get(self.draw().below(servers.len() as u64) as usize) {
            agenda.add(now + self.latency(), Event::Reach(*server, attempt));
        }
        agenda.add(attempt.deadline, Event::Fail(attempt));
        attempt.number
    }

    /// The open request, if this is its latest attempt.
    fn open_for(&self, attempt: Attempt) -> Option<Open> {
        let open = self.open.get(&attempt.client).copied();
        open.filter(|it| it.attempt == attempt.number)
    }

    fn close(&mut self, client: u32) {
        if self.open.remove(&client).is_some_and(|it| it.failures > 0) {
            self.retrying -= 1;
        }
    }

    /// An answer counts only while the client still waits for this very attempt.
    pub(super) fn on_answer(&mut self, now: Time, attempt: Attempt) {
        if let Some(open) = self.open_for(attempt).filter(|it| !it.is_backing_off) {
            self.counts.answered += 1;
            self.counts.answered_writes += u64::from(attempt.is_write);
            self.counts.latency = self.counts.latency + now.since(open.since);
            self.close(attempt.client);
        }
    }

    /// The client retries if the budget allows it. The longest wait starts at the timeout and doubles with each failure.
    pub(super) fn on_failure(&mut self, now: Time, attempt: Attempt, agenda: &mut Agenda) {
        let Some(mut open) = self.open_for(attempt).filter(|it| !it.is_backing_off) else {
            return;
        };
        let price = MILLION - u64::from(self.config.budget_ppm);
        if self.tokens < price {
            return self.close(attempt.client);
        }
        self.tokens -= price;
        let longest = (self.config.timeout * (1 << open.failures.min(16))).min(self.config.backoff);
        agenda.add(
            now + self.draw().between(MIN_WAIT, longest),
            Event::Retry(attempt),
        );
        self.retrying += usize::from(open.failures == 0);
        open.failures = open.failures.saturating_add(1);
        open.is_backing_off = true;
        self.open.insert(attempt.client, open);
    }

    pub(super) fn on_retry(
        &mut self,
        now: Time,
        failed: Attempt,
        servers: &[ServerId],
        agenda: &mut Agenda,
    ) {
        if let Some(mut open) = self.open_for(failed) {
            open.attempt = self.send(now, failed.client, failed.is_write, servers, agenda);
            open.is_backing_off = false;
            self.open.insert(failed.client, open);
        }
    }
}
