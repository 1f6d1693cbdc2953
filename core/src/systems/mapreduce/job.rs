//! What the master knows of a job: which tasks are done, and where their output is.

use std::sync::Arc;

use super::wire::{Assignment, Attempt, Message, Sources, Submission, Task};
use super::words::split;
use crate::ids::ServerId;
use crate::kit::Ticket;
use crate::sorted::SortedMap;
use crate::time::{Duration, Time};

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Job {
    pub(super) ticket: Ticket,
    pub(super) splits: Vec<Arc<str>>,
    /// Begins with one entry for each map, in order.
    pub(super) sources: Sources,
    /// The maps that a worker repeats for itself, because it cannot fetch their output, and whether each is done.
    pub(super) repeats: SortedMap<(ServerId, u8), bool>,
    /// The worker that has finished each reduce.
    pub(super) reducers: Vec<Option<ServerId>>,
    /// How often each task has been given to a worker.
    pub(super) attempts: SortedMap<Task, u64>,
    pub(super) began: Time,
    pub(super) took: Option<Duration>,
}

impl Job {
    pub(super) fn new(submission: &Submission, now: Time) -> Self {
        Self {
            ticket: submission.ticket,
            splits: split(&submission.text, submission.maps),
            sources: (0..submission.maps).map(|map| (map, None)).collect(),
            repeats: SortedMap::new(),
            reducers: vec![None; submission.reduces.into()],
            attempts: SortedMap::new(),
            began: now,
            took: None,
        }
    }

    /// Where a reducer on this worker finds the output of each map.
    pub(super) fn sources_for(&self, worker: ServerId) -> Sources {
        let source = |&(map, holder)| match self.repeats.get(&(worker, map)) {
            Some(true) => (map, Some(worker)),
            _ => (map, holder),
        };
        self.sources.iter().map(source).collect()
    }

    /// The next map that the worker has to repeat for itself.
    pub(super) fn next_repeat(&self, worker: ServerId) -> Option<Task> {
        let mut repeats = self.repeats.iter();
        let ((_, map), _) = repeats.find(|((own, _), is_done)| *own == worker && !**is_done)?;
        Some(Task::Map(*map))
    }

    /// The worker whose run of the task counts.
    pub(super) fn done_by(&self, task: Task) -> Option<ServerId> {
        match task {
            Task::Map(map) => self.sources[usize::from(map)].1,
            Task::Reduce(reduce) => self.reducers[usize::from(reduce)],
        }
    }

    pub(super) fn attempts(&self) -> u64 {
        self.attempts.values().sum()
    }

    pub(super) fn attempts_at(&self, task: Task) -> u64 {
        self.attempts.get(&task).copied().unwrap_or(0)
    }

    pub(super) fn maps(&self) -> impl Iterator<Item = Task> + use<> {
        (0..self.splits.len() as u8).map(Task::Map)
    }

    pub(super) fn reduces(&self) -> impl Iterator<Item = Task> + use<> {
        (0..self.reducers.len() as u8).map(Task::Reduce)
    }

    pub(super) fn mapped(&self) -> usize {
        self.maps().filter_map(|it| self.done_by(it)).count()
    }

    pub(super) fn reduced(&self) -> usize {
        self.reducers.iter().flatten().count()
    }

    /// The unfinished maps, or else the unfinished reduces.
    pub(super) fn wanted(&self) -> Vec<Task> {
        let is_open = |task: &Task| self.done_by(*task).is_none();
        if self.mapped() < self.splits.len() {
            self.maps().filter(is_open).collect()
        } else {
            self.reduces().filter(is_open).collect()
        }
    }

    pub(super) fn assignment(&self, worker: ServerId, attempt: Attempt, task: Task) -> Message {
        let (input, sources) = match task {
            Task::Map(map) => (self.splits[usize::from(map)].clone(), Vec::new()),
            Task::Reduce(_) => ("".into(), self.sources_for(worker)),
        };
        let (job, reduces) = (self.ticket, self.reducers.len() as u8);
        Message::Assign(Assignment {
            job,
            attempt,
            task,
            reduces,
            input,
            sources,
        })
    }
}
