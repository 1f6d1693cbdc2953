//! The master: it hands out tasks, pings the workers, and repeats what is lost or slow. A crash aborts its job (§3.3).

use super::job::Job;
use super::rules::{BACKUP_TASKS, IGNORE_SECOND_COMPLETION, REDO_LOST_MAPS};
use super::server::Context;
use super::wire::{Attempt, JobState, Message, Stall, Submission, Task};
use super::{
    FILES, FIRST_WORKER, MapReduce, Rules, TASK_TIME, WORKER_PING, WORKER_TIMEOUT, stall_timeout,
};
use crate::gist::FactKind;
use crate::ids::{ClientId, ServerId};
use crate::kit::{self, Note, TICK, Ticket};
use crate::rules::Switches;
use crate::sim::Settings;
use crate::sim::host::ServerInput;
use crate::sorted::SortedMap;
use crate::time::{Duration, Time};

/// An attempt is slow once it has taken so many times `task-time`.
const SLOW: u64 = 3;
/// A reduce takes so many round trips: its assignment and report, its fetches, and three steps of writing.
const ROUND_TRIPS: u64 = 5;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Master {
    pub(super) rules: Rules,
    ping: Duration,
    pub(super) timeout: Duration,
    pub(super) slow: Duration,
    pub(super) stall_timeout: Duration,
    issued: Attempt,
    pub(super) workers: SortedMap<ServerId, Known>,
    /// The job that runs, or the last one.
    pub(super) job: Option<Job>,
    /// Each client's last finished job.
    finished: SortedMap<ClientId, Ticket>,
}

/// What the master knows of a worker.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Known {
    boot: Option<Time>,
    heard: Time,
    round_trip: Duration,
    pub(super) is_dead: bool,
    pub(super) run: Option<Run>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Run {
    attempt: Attempt,
    pub(super) task: Task,
    since: Time,
    /// The worker has reported that the file system does not answer.
    cannot_write: bool,
}

impl Master {
    pub(super) fn boot(settings: &Settings, cx: &mut Context<'_>) -> Self {
        let known = Known {
            boot: None,
            heard: cx.now,
            round_trip: Duration::ZERO,
            is_dead: false,
            run: None,
        };
        let mut master = Self {
            rules: Rules::without(&settings.system_rules_off),
            ping: settings.service.duration(&WORKER_PING),
            timeout: settings.service.duration(&WORKER_TIMEOUT),
            slow: settings.service.duration(&TASK_TIME) * SLOW,
            stall_timeout: stall_timeout(settings),
            issued: Attempt {
                epoch: cx.now,
                number: 0,
            },
            workers: kit::servers_from(FIRST_WORKER, settings.servers)
                .map(|id| (id, known.clone()))
                .collect(),
            job: None,
            finished: SortedMap::new(),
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
                message:
                    Message::Pong {
                        boot,
                        lacks,
                        pinged,
                        stall,
                    },
            } => {
                let round_trip = cx.now.since(pinged);
                self.known(from).round_trip = round_trip;
                if let Some(run) = self.hear(from, boot, cx) {
                    if let Some(job) = self.running().filter(|_| lacks == Some(run.attempt)) {
                        cx.send(from, job.assignment(from, run.attempt, run.task));
                    }
                    // If the whole network is slow, a late answer is no sign of a broken link.
                    if let Some((attempt, stall, waited)) = stall
                        && attempt == run.attempt
                        && waited >= round_trip * 2
                    {
                        self.on_stall(from, run, stall, cx);
                    }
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
                if let Some(map) = self.running().and_then(|job| job.next_repeat(from)) {
                    cx.tell(Note::step(format!("gives {map} to {from}")).kind(FactKind::Routine));
                    self.assign(from, map, cx);
                }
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
                self.job = Some(Job::new(submission, cx.now));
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
                cx.tell(
                    Note::step(format!("notices that {worker} has restarted"))
                        .kind(FactKind::Recovery),
                );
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
        if let Some(job) = &mut self.job {
            job.repeats.retain(|(owner, _), _| *owner != worker);
        }
        let job = self
            .job
            .as_mut()
            .filter(|it| it.took.is_none() && self.rules.redo_lost_maps);
        for (map, place) in job.into_iter().flat_map(|it| &mut it.sources) {
            if place.take_if(|it| *it == worker).is_some() {
                let note =
                    Note::turn(format!("will run {} again", Task::Map(*map))).kind(FactKind::Retry);
                cx.tell(
                    note.because(format!("its output was on {worker}"))
                        .by(REDO_LOST_MAPS),
                );
            }
        }
    }

    /// The paper has no remedy for a broken link between workers. Hadoop runs a map again if reducers fail to fetch its
    /// output. Here it runs on the reducer's own worker, which needs no link, so the job ends whichever links are broken.
    fn on_stall(&mut self, worker: ServerId, run: Run, stall: Stall, cx: &mut Context<'_>) {
        match (stall, &mut self.job) {
            (Stall::Fetching(maps), Some(job)) if self.rules.redo_lost_maps => {
                job.repeats
                    .extend(maps.into_iter().map(|map| ((worker, map), false)));
                if let Some(map) = job.next_repeat(worker) {
                    let note = format!("gives {map} to {worker}, in place of {}", run.task);
                    cx.tell(Note::turn(note).kind(FactKind::Retry).because(format!(
                        "{worker} has failed for {} to fetch that map's output",
                        self.stall_timeout
                    )));
                    self.assign(worker, map, cx);
                }
            }
            (Stall::Writing, _) => {
                let cannot_write = true;
                self.known(worker).run = Some(Run {
                    cannot_write,
                    ..run
                });
            }
            _ => {}
        }
    }

    fn on_done(&mut self, worker: ServerId, task: Task, cx: &mut Context<'_>) {
        let Some(job) = &mut self.job else {
            return;
        };
        let repeat = match task {
            Task::Map(map) => job.repeats.get_mut(&(worker, map)),
            Task::Reduce(_) => None,
        };
        let is_repeat = repeat.map(|is_done| *is_done = true).is_some();
        match (task, job.done_by(task)) {
            (_, Some(_)) if is_repeat => {}
            (Task::Map(map), None) => job.sources[usize::from(map)].1 = Some(worker),
            (Task::Reduce(reduce), None) => job.reducers[usize::from(reduce)] = Some(worker),
            (Task::Map(map), Some(_)) if !self.rules.ignore_second_completion => {
                job.sources.push((map, Some(worker)));
            }
            (_, Some(first)) => {
                let note = Note::turn(format!("ignores that {worker} has finished {task}"))
                    .kind(FactKind::Refusal);
                return cx.tell(
                    note.because(format!("{first} was first"))
                        .by(IGNORE_SECOND_COMPLETION),
                );
            }
        }
        cx.tell(
            Note::turn(format!("records that {worker} has finished {task}")).kind(FactKind::Commit),
        );
        if job.reduced() == job.reducers.len() {
            let (ticket, took) = (job.ticket, cx.now.since(job.began));
            job.took = Some(took);
            cx.tell(
                Note::turn(format!(
                    "has finished job {ticket} in {} ms",
                    took.as_millis()
                ))
                .kind(FactKind::Effect)
                .of(ticket),
            );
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
                        .kind(FactKind::Timeout)
                        .because(format!("{id} has answered no ping for {timeout}")),
                );
                self.write_off(id, cx);
            }
            let expects = self.known(id).run.map(|it| it.attempt);
            let sources = self
                .running()
                .map_or_else(Vec::new, |job| job.sources_for(id));
            cx.send(
                id,
                Message::Ping {
                    sent: cx.now,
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
        for &task in &wanted {
            if self.runs().any(|(_, it)| it.task == task) {
                continue;
            }
            // If every worker is a reducer that waits for a lost map, one of them must make way.
            let is_blocked = self.runs().all(|(_, it)| !wanted.contains(&it.task));
            let Some(worker) = self.worker_for(task, is_blocked) else {
                return;
            };
            cx.tell(match self.known(worker).run {
                Some(run) => Note::turn(format!(
                    "gives {task} to {worker}, in place of {}",
                    run.task
                ))
                .kind(FactKind::Retry)
                .because("every worker has a reduce, and the map is needed first"),
                None => Note::step(format!("gives {task} to {worker}")).kind(FactKind::Routine),
            });
            self.assign(worker, task, cx);
        }
        for &task in &wanted {
            self.back_up(task, cx);
        }
    }

    /// A free worker, or for a map that blocks the job, one that reduces.
    fn worker_for(&self, task: Task, is_blocked: bool) -> Option<ServerId> {
        let mut workers = self.workers.iter();
        let free = workers.find(|(_, known)| !known.is_dead && known.run.is_none());
        let reducers = self.runs().filter(|(_, run)| {
            is_blocked && matches!((task, run.task), (Task::Map(_), Task::Reduce(_)))
        });
        free.map(|(id, _)| *id)
            .or(reducers.last().map(|(id, _)| id))
    }

    /// Starts one more attempt if the only one is slow, or if all of them are stuck.
    fn back_up(&mut self, task: Task, cx: &mut Context<'_>) {
        let runs = || self.runs().filter(|(_, run)| run.task == task);
        let Some((straggler, newest)) = runs().max_by_key(|(_, run)| run.attempt) else {
            return;
        };
        let is_older = |age| self.rules.backup_tasks && cx.now >= newest.since + age;
        let travel = self.workers[&straggler].round_trip * ROUND_TRIPS;
        let is_stuck = is_older(self.slow + self.stall_timeout + travel);
        let is_slow = is_stuck || (runs().count() == 1 && is_older(self.slow));
        let cannot_write = runs().all(|(_, run)| run.cannot_write);
        if (is_slow || cannot_write)
            && let Some(worker) = self.worker_for(task, is_stuck)
        {
            let note = Note::turn(format!("gives {task} to {worker}, too")).kind(FactKind::Retry);
            cx.tell(if cannot_write {
                let timeout = self.stall_timeout;
                note.because(format!(
                    "{FILES} has not answered {straggler} for {timeout}"
                ))
            } else {
                note.because(format!("{straggler} is slow"))
                    .by(BACKUP_TASKS)
            });
            self.assign(worker, task, cx);
        }
    }

    fn assign(&mut self, worker: ServerId, task: Task, cx: &mut Context<'_>) {
        self.issued.number += 1;
        let run = Run {
            attempt: self.issued,
            task,
            since: cx.now,
            cannot_write: false,
        };
        self.known(worker).run = Some(run);
        if let Some(job) = &mut self.job {
            *job.attempts.get_or_default(task) += 1;
            cx.send(worker, job.assignment(worker, run.attempt, task));
        }
    }
}
