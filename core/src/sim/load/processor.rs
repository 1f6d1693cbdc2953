//! The processor of a server, and the two queues in front of it.
//!
//! Messages of other servers and requests of clients wait apart, and share the processor equally while both wait, as two
//! threads do. So a long queue of requests does not delay heartbeats. Timers and the disk cost nothing and do not wait.

use std::collections::VecDeque;

use imbl::Vector;

use super::crowd::Attempt;
use super::session::Session;
use super::{Config, WINDOW};
use crate::ids::EventId;
use crate::sim::node::Waiting;
use crate::time::{Duration, Time};

#[derive(Clone, Hash, Debug)]
pub(super) enum Job {
    /// A request of the load.
    Load(Attempt),
    /// A message, or a frame of a client with a letter, and the event that sent it.
    Other(Waiting, Option<EventId>),
}

#[derive(Clone, Hash, Debug, Default)]
pub(crate) struct Processor {
    pub(super) messages: Vector<Job>,
    pub(super) requests: Vector<Job>,
    /// The job in progress, and when it is done.
    pub(super) job: Option<(Time, Job)>,
    /// When the processor has also finished sending.
    free_at: Time,
    /// How many microseconds more the requests have had than the messages, since both queues have been waiting.
    lead: i64,
    /// All the time that it has worked, or is committed to work.
    worked: Duration,
    /// The time that it had worked by each of the last ticks.
    samples: VecDeque<Duration>,
    pub(super) session: Session,
}

impl Processor {
    /// Occupies the processor, and returns when it is free again.
    pub(super) fn charge(&mut self, now: Time, cost: Duration) -> Time {
        self.free_at = self.free_at.max(now) + cost;
        self.worked = self.worked + cost;
        self.free_at
    }

    /// Takes out the first request if the server will not work on it: it has no connection, or the answer would be late.
    pub(super) fn shed(&mut self, now: Time, config: &Config) -> Option<Attempt> {
        let Some(&Job::Load(attempt)) = self.requests.front() else {
            return None;
        };
        let wait = self.session.expected_wait(now, attempt, config.timeout);
        let answered = self.free_at.max(now) + config.request_cost + wait + config.latency.1;
        if self.session.is_open() && !(config.drops_abandoned && answered >= attempt.deadline) {
            return None;
        }
        self.requests.pop_front();
        Some(attempt)
    }

    /// Starts the next job, and returns when it is done. The load may have `limit` requests in process here.
    pub(super) fn start(&mut self, now: Time, config: &Config, limit: usize) -> Option<Time> {
        let has_request = match self.requests.front() {
            Some(Job::Load(_)) => self.session.in_process() < limit,
            other => other.is_some(),
        };
        let is_contended = has_request && !self.messages.is_empty();
        let takes_request = has_request && (!is_contended || self.lead < 0);
        let job = if takes_request {
            self.requests.pop_front()?
        } else {
            self.messages.pop_front()?
        };
        let cost = match &job {
            Job::Load(_) => config.request_cost,
            Job::Other(waiting, _) => super::session::cost_of(waiting, config),
        };
        self.lead = match (is_contended, takes_request) {
            (false, _) => 0,
            (true, true) => self.lead.saturating_add_unsigned(cost.as_micros()),
            (true, false) => self.lead.saturating_sub_unsigned(cost.as_micros()),
        };
        let done = self.charge(now, cost);
        self.job = Some((done, job));
        Some(done)
    }

    /// Empties the queues in a crash, and returns what was in them.
    pub(super) fn clear(&mut self, now: Time) -> Vec<Job> {
        self.worked = self.worked.saturating_sub(self.free_at.since(now));
        self.free_at = now;
        let job = self.job.take().map(|(_, job)| job);
        let messages = std::mem::take(&mut self.messages);
        let requests = std::mem::take(&mut self.requests);
        job.into_iter().chain(messages).chain(requests).collect()
    }

    pub(super) fn sample(&mut self, now: Time) {
        if self.samples.len() > WINDOW {
            self.samples.pop_front();
        }
        let worked = self.worked.saturating_sub(self.free_at.since(now));
        self.samples.push_back(worked);
    }

    /// How much of the last second it has worked, in percent.
    pub(crate) fn busy_percent(&self) -> u64 {
        let (Some(first), Some(last)) = (self.samples.front(), self.samples.back()) else {
            return 0;
        };
        let span = super::TICK * (self.samples.len() as u64 - 1);
        last.saturating_sub(*first).as_micros() * 100 / span.as_micros().max(1)
    }

    /// How many requests of the load wait, and how many of them are past their client's timeout.
    pub(crate) fn queue(&self, now: Time) -> (usize, usize) {
        let deadlines = self.deadlines();
        deadlines.fold((0, 0), |(all, late), it| {
            (all + 1, late + usize::from(it <= now))
        })
    }

    /// Whether the oldest request is past its client's timeout.
    pub(crate) fn is_overloaded(&self, now: Time) -> bool {
        self.deadlines().next().is_some_and(|it| it <= now)
    }

    fn deadlines(&self) -> impl Iterator<Item = Time> {
        self.requests.iter().filter_map(|job| match job {
            Job::Load(attempt) => Some(attempt.deadline),
            Job::Other(..) => None,
        })
    }

    pub(crate) fn waiting_messages(&self) -> usize {
        self.messages.len()
    }
}
