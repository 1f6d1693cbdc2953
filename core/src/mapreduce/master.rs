//! The master: it hands out tasks, pings the workers, and repeats what is lost or slow. A crash aborts its job (§3.3).

use std::collections::BTreeMap;
use std::sync::Arc;

use super::rules::{BACKUP_TASKS, IGNORE_SECOND_COMPLETION, REDO_LOST_MAPS};
use super::server::Context;
use super::wire::{Assignment, Attempt, JobState, Message, Sources, Submission, Task};
use super::words::split;
use super::{FIRST_WORKER, MapReduce, Rules, TASK_TIME, WORKER_PING, WORKER_TIMEOUT};
use crate::ids::{ClientId, ServerId};
use crate::kit::{self, Note, TICK, Ticket};
use crate::rules::Switches;
use crate::sim::Settings;
use crate::sim::host::ServerInput;
use crate::time::{Duration, Time};

/// An attempt is slow once it has taken so many times `task-time`.
const SLOW: u64 = 3;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Master {
    rules: Rules,
    ping: Duration,
    timeout: Duration,
    slow: Duration,
    issued: Attempt,
    pub(super) workers: BTreeMap<ServerId, Known>,
    /// The job that runs, or the last one.
    pub(super) job: Option<Job>,
    /// Each client's last finished job.
    finished: BTreeMap<ClientId, Ticket>,
}

/// What the master knows of a worker.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Known {
    boot: Option<Time>,
    heard: Time,
    pub(super) is_dead: bool,
    pub(super) run: Option<Run>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Run {
    attempt: Attempt,
    pub(super) task: Task,
    since: Time,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Job {
    pub(super) ticket: Ticket,
    pub(super) splits: Vec<Arc<str>>,
    /// Begins with one entry for each map, in order.
    sources: Sources,
    /// The worker that has finished each reduce.
    pub(super) reducers: Vec<Option<ServerId>>,
    /// How often each task has been given to a worker.
    attempts: BTreeMap<Task, u64>,
    began: Time,
    pub(super) took: Option<Duration>,
}

impl Job {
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
    fn wanted(&self) -> Vec<Task> {
        let is_open = |task: &Task| self.done_by(*task).is_none();
        if self.mapped() < self.splits.len() {
            self.maps().filter(is_open).collect()
        } else {
            self.reduces().filter(is_open).collect()
        }
    }

    fn assignment(&self, Run { attempt, task, .. }: Run) -> Message {
        let (input, sources) = match task {
            Task::Map(map) => (self.splits[usize::from(map)].clone(), Vec::new()),
            Task::Reduce(_) => ("".into(), self.sources.clone()),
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

impl Master {
    pub(super) fn boot(settings: &Settings, cx: &mut Context<'_>) -> Self {
        let known = Known {
            boot: None,
            heard: cx.now,
            is_dead: false,
            run: None,
        };
        let mut master = Self {
            rules: Rules::without(&settings.system_rules_off),
            ping: settings.service.duration(&WORKER_PING),
            timeout: settings.service.duration(&WORKER_TIMEOUT),
            slow: settings.service.duration(&TASK_TIME) * SLOW,
            issued: Attempt {
                epoch: cx.now,
                number: 0,
            },
            workers: kit::servers_from(FIRST_WORKER, settings.servers)
                .map(|id| (id, known.clone()))
                .collect(),
            job: None,
            finished: BTreeMap::new(),
        };
        master.tick(cx);
        master
    }

    pub(super) fn running(&self) -> Option<&Job> {
        self.job.as_ref().filter(|it| it.took.is_none())
    }

    pub(super) fn runs(&self) -> impl Iterator<Item = (ServerId, Run)> {
        self.workers
            .iter()
            .filter_map(|(id, it)| Some((*id, it.run?)))
    }

    fn known(&mut self, worker: ServerId) -> &mut Known {
        self.workers
            .get_mut(&worker)
            .expect("the master knows all workers from the start")
    }

    pub(super) fn step(&mut self, input: ServerInput<MapReduce>, cx: &mut Context<'_>) {
        match input {
            ServerInput::Request {
                request: Message::Submit(submission),
                ..
            } => self.on_submit(&submission, cx),
            ServerInput::Request {
                request: Message::Poll(ticket),
                ..
            } => {
                cx.send_datagram(
                    ticket.client,
                    Message::Status(ticket, self.state_of(ticket)),
                );
            }
            ServerInput::Message {
                from,
                message: Message::Pong { boot, lacks },
            } => {
                if let Some(run) = self
                    .hear(from, boot, cx)
                    .filter(|it| Some(it.attempt) == lacks)
                    && let Some(job) = self.running()
                {
                    cx.send(from, job.assignment(run));
                }
            }
            ServerInput::Message {
                from,
                message:
                    Message::Done {
                        boot,
                        attempt,
                        task,
                    },
            } if self
                .hear(from, boot, cx)
                .is_some_and(|it| it.attempt == attempt) =>
            {
                self.known(from).run = None;
                self.on_done(from, task, cx);
            }
            ServerInput::Timer(_) => self.tick(cx),
            _ => {}
        }
        self.schedule(cx);
    }

    fn state_of(&self, ticket: Ticket) -> JobState {
        if self.running().is_some_and(|it| it.ticket == ticket) {
            JobState::Running
        } else if self.finished.get(&ticket.client) == Some(&ticket) {
            JobState::Finished
        } else {
            JobState::Unknown
        }
    }

    fn on_submit(&mut self, submission: &Submission, cx: &mut Context<'_>) {
        let Submission {
            ticket,
            maps,
            reduces,
            ..
        } = *submission;
        let state = match self.state_of(ticket) {
            JobState::Unknown if self.finished.get(&ticket.client) > Some(&ticket) => return,
            JobState::Unknown if self.running().is_some() => JobState::Busy,
            JobState::Unknown => {
                cx.tell(Note::turn(format!(
                    "splits job {ticket} into {maps} map and {reduces} reduce tasks"
                )));
                self.job = Some(Job {
                    ticket,
                    splits: split(&submission.text, maps),
                    sources: (0..maps).map(|map| (map, None)).collect(),
                    reducers: vec![None; reduces.into()],
                    attempts: BTreeMap::new(),
                    began: cx.now,
                    took: None,
                });
                JobState::Running
            }
            state => state,
        };
        cx.send_datagram(ticket.client, Message::Status(ticket, state));
    }

    /// Notes a sign of life. Returns what the worker should run, unless the message is from an earlier boot.
    fn hear(&mut self, worker: ServerId, boot: Time, cx: &mut Context<'_>) -> Option<Run> {
        match self.known(worker).boot {
            Some(known) if boot < known => return None,
            Some(known) if boot > known => {
                cx.tell(Note::step(format!("notices that {worker} has restarted")));
                self.write_off(worker, cx);
            }
            _ => {}
        }
        let known = self.known(worker);
        (known.boot, known.heard, known.is_dead) = (Some(boot), cx.now, false);
        known.run
    }

    /// Gives up a worker's task and its map output. Its finished reduces are safe in the file system.
    fn write_off(&mut self, worker: ServerId, cx: &mut Context<'_>) {
        self.known(worker).run = None;
        let job = self
            .job
            .as_mut()
            .filter(|it| it.took.is_none() && self.rules.redo_lost_maps);
        for (map, place) in job.into_iter().flat_map(|it| &mut it.sources) {
            if place.take_if(|it| *it == worker).is_some() {
                let note = Note::turn(format!("will run {} again", Task::Map(*map)));
                cx.tell(
                    note.because(format!("its output was on {worker}"))
                        .by(REDO_LOST_MAPS),
                );
            }
        }
    }

    fn on_done(&mut self, worker: ServerId, task: Task, cx: &mut Context<'_>) {
        let Some(job) = &mut self.job else {
            return;
        };
        match (task, job.done_by(task)) {
            (Task::Map(map), None) => job.sources[usize::from(map)].1 = Some(worker),
            (Task::Reduce(reduce), None) => job.reducers[usize::from(reduce)] = Some(worker),
            (Task::Map(map), Some(_)) if !self.rules.ignore_second_completion => {
                job.sources.push((map, Some(worker)));
            }
            (_, Some(first)) => {
                let note = Note::turn(format!("ignores that {worker} has finished {task}"));
                return cx.tell(
                    note.because(format!("{first} was first"))
                        .by(IGNORE_SECOND_COMPLETION),
                );
            }
        }
        cx.tell(Note::turn(format!(
            "records that {worker} has finished {task}"
        )));
        if job.reduced() == job.reducers.len() {
            let (ticket, took) = (job.ticket, cx.now.since(job.began));
            job.took = Some(took);
            cx.tell(Note::turn(format!(
                "has finished job {ticket} in {} ms",
                took.as_millis()
            )));
            self.workers.values_mut().for_each(|it| it.run = None);
            self.finished.insert(ticket.client, ticket);
            cx.send_datagram(ticket.client, Message::Status(ticket, JobState::Finished));
        }
    }

    fn tick(&mut self, cx: &mut Context<'_>) {
        for id in self.workers.keys().copied().collect::<Vec<_>>() {
            let timeout = self.timeout;
            let known = self.known(id);
            if !known.is_dead && cx.now > known.heard + timeout {
                known.is_dead = true;
                cx.tell(
                    Note::turn(format!("takes {id} for dead"))
                        .because(format!("{id} has answered no ping for {timeout}")),
                );
                self.write_off(id, cx);
            }
            let expects = self.known(id).run.map(|it| it.attempt);
            let sources = self
                .running()
                .map_or_else(Vec::new, |it| it.sources.clone());
            cx.send(
                id,
                Message::Ping {
                    issued: self.issued,
                    expects,
                    sources,
                },
            );
        }
        cx.set_timer(TICK, cx.now + self.ping);
    }

    fn schedule(&mut self, cx: &mut Context<'_>) {
        let wanted = self.running().map_or_else(Vec::new, Job::wanted);
        let free = |master: &Self| {
            let mut workers = master.workers.iter();
            workers
                .find(|(_, it)| !it.is_dead && it.run.is_none())
                .map(|(id, _)| *id)
        };
        for &task in &wanted {
            if self.runs().any(|(_, it)| it.task == task) {
                continue;
            }
            // If every worker is a reducer that waits for a lost map, one of them must make way.
            let is_blocked = matches!(task, Task::Map(_))
                && self.runs().all(|(_, it)| !wanted.contains(&it.task));
            let reducers = self
                .runs()
                .filter(|(_, it)| is_blocked && matches!(it.task, Task::Reduce(_)));
            let Some(worker) = free(self).or(reducers.last().map(|(id, _)| id)) else {
                return;
            };
            cx.tell(match self.known(worker).run {
                Some(run) => Note::turn(format!(
                    "gives {task} to {worker}, in place of {}",
                    run.task
                ))
                .because("every worker has a reduce, and the map is needed first"),
                None => Note::step(format!("gives {task} to {worker}")),
            });
            self.assign(worker, task, cx);
        }
        for &task in &wanted {
            let runs: Vec<_> = self.runs().filter(|(_, it)| it.task == task).collect();
            if let ([(straggler, run)], Some(worker)) = (&runs[..], free(self))
                && self.rules.backup_tasks
                && cx.now >= run.since + self.slow
            {
                let note = Note::turn(format!("gives {task} to {worker}, too"));
                cx.tell(
                    note.because(format!("{straggler} is slow"))
                        .by(BACKUP_TASKS),
                );
                self.assign(worker, task, cx);
            }
        }
    }

    fn assign(&mut self, worker: ServerId, task: Task, cx: &mut Context<'_>) {
        self.issued.number += 1;
        let run = Run {
            attempt: self.issued,
            task,
            since: cx.now,
        };
        self.known(worker).run = Some(run);
        if let Some(job) = &mut self.job {
            *job.attempts.entry(task).or_default() += 1;
            cx.send(worker, job.assignment(run));
        }
    }
}
