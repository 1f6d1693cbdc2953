//! A worker: it runs one task at a time, and serves the output of its maps to reducers.

use super::files::Write;
use super::server::Context;
use super::wire::{Assignment, Attempt, FileStep, Message, Sources, Stall, Task};
use super::words::{self, Counts};
use super::{FILES, MASTER, MapReduce, Rules, TASK_TIME, WORKER_PING, stall_timeout};
use crate::gist::FactKind;
use crate::ids::ServerId;
use crate::kit::{DEADLINE, Note, Record, Ticket};
use crate::machine::Token;
use crate::rules::Switches;
use crate::sim::Settings;
use crate::sim::host::ServerInput;
use crate::sorted::SortedMap;
use crate::time::{Duration, Time};

/// The step of [`FileStep`] that follows the two halves.
const RENAME: u8 = 2;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Worker {
    id: ServerId,
    rules: Rules,
    pub(super) task_time: Duration,
    retry: Duration,
    stall_timeout: Duration,
    boot: Time,
    writes: u64,
    /// The latest assignment. It stays when it is over, so that a copy of it starts nothing.
    pub(super) work: Option<Work>,
    /// The output of this worker's maps in the job of `work`: one file for each reducer.
    pub(super) outputs: SortedMap<u8, Vec<Counts>>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Work {
    pub(super) assignment: Assignment,
    pub(super) stage: Stage,
    /// The files that a reducer has, by their place in the sources.
    pub(super) fetched: SortedMap<usize, Counts>,
    /// A map's files, or the halves of a reduce's file.
    result: Vec<Counts>,
    /// For how long a reducer has repeated its requests without progress. A pause of the worker does not count.
    waited: Duration,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Stage {
    Fetching,
    Computing {
        until: Time,
    },
    /// The result is on its way to the worker's own disk.
    Saving,
    /// A reducer waits for the file system to confirm this step.
    Writing(u8),
    Done,
    /// The master waits for the attempt no more.
    Over,
}

impl Work {
    /// The sources that a reducer lacks, each with its place.
    pub(super) fn lacking(&self) -> impl Iterator<Item = (usize, u8, Option<ServerId>)> {
        let sources = self.assignment.sources.iter().enumerate();
        sources
            .filter(|(place, _)| !self.fetched.contains_key(place))
            .map(|(place, (map, at))| (place, *map, *at))
    }

    fn stall(&self, timeout: Duration) -> Option<(Attempt, Stall, Duration)> {
        let stall = match self.stage {
            _ if self.waited < timeout => return None,
            Stage::Fetching => {
                let maps = self
                    .lacking()
                    .filter_map(|(_, map, holder)| holder.and(Some(map)));
                Stall::Fetching(maps.collect())
            }
            Stage::Writing(_) => Stall::Writing,
            _ => return None,
        };
        Some((self.assignment.attempt, stall, self.waited))
    }
}

impl Worker {
    pub(super) fn boot(id: ServerId, settings: &Settings, now: Time) -> Self {
        Self {
            id,
            rules: Rules::without(&settings.system_rules_off),
            task_time: settings.service.duration(&TASK_TIME),
            retry: settings.service.duration(&WORKER_PING),
            stall_timeout: stall_timeout(settings),
            boot: now,
            writes: 0,
            work: None,
            outputs: SortedMap::new(),
        }
    }

    pub(super) fn step(&mut self, input: ServerInput<MapReduce>, cx: &mut Context<'_>) {
        match input {
            ServerInput::Message {
                message: Message::Assign(assignment),
                ..
            } => self.on_assign(assignment, cx),
            ServerInput::Message {
                message:
                    Message::Ping {
                        sent,
                        issued,
                        expects,
                        sources,
                    },
                ..
            } => {
                self.on_ping(sent, issued, expects, sources, cx);
            }
            ServerInput::Message {
                from,
                message:
                    Message::Fetch {
                        job,
                        attempt,
                        source,
                        map,
                        reduce,
                    },
            } => {
                if let Some(counts) = self.output(job, map, reduce) {
                    cx.send(
                        from,
                        Message::Data {
                            attempt,
                            source,
                            counts,
                        },
                    );
                }
            }
            input => {
                if let Some(mut work) = self.work.take() {
                    self.advance(&mut work, input, cx);
                    self.work = Some(work);
                }
            }
        }
    }

    fn output(&self, job: Ticket, map: u8, reduce: u8) -> Option<Counts> {
        self.work.as_ref().filter(|it| it.assignment.job == job)?;
        self.outputs.get(&map)?.get(usize::from(reduce)).cloned()
    }

    fn on_assign(&mut self, assignment: Assignment, cx: &mut Context<'_>) {
        match &self.work {
            Some(work) if work.assignment.attempt >= assignment.attempt => return,
            Some(work) if work.assignment.job != assignment.job => self.outputs.clear(),
            _ => {}
        }
        let mut work = Work {
            assignment,
            stage: Stage::Fetching,
            fetched: SortedMap::new(),
            result: Vec::new(),
            waited: Duration::ZERO,
        };
        self.fetch(&mut work, cx);
        self.work = Some(work);
    }

    fn on_ping(
        &mut self,
        pinged: Time,
        issued: Attempt,
        expects: Option<Attempt>,
        sources: Sources,
        cx: &mut Context<'_>,
    ) {
        let latest = self.work.as_ref().map(|it| it.assignment.attempt);
        let lacks = expects.filter(|it| Some(*it) > latest);
        let stall = self
            .work
            .as_ref()
            .and_then(|work| work.stall(self.stall_timeout));
        cx.send(
            MASTER,
            Message::Pong {
                boot: self.boot,
                lacks,
                pinged,
                stall,
            },
        );
        let Some(work) = self
            .work
            .as_mut()
            .filter(|it| it.assignment.attempt <= issued)
        else {
            return;
        };
        let Assignment { attempt, task, .. } = work.assignment;
        match work.stage {
            _ if expects != latest => work.stage = Stage::Over,
            Stage::Fetching if work.assignment.sources != sources => {
                (work.assignment.sources, work.waited) = (sources, Duration::ZERO);
            }
            Stage::Done => cx.send(
                MASTER,
                Message::Done {
                    boot: self.boot,
                    attempt,
                    task,
                },
            ),
            _ => {}
        }
    }

    fn advance(&mut self, work: &mut Work, input: ServerInput<MapReduce>, cx: &mut Context<'_>) {
        let (own, stage) = (work.assignment.attempt, work.stage);
        if matches!(input, ServerInput::Timer(_)) {
            work.waited = work.waited + self.retry;
        }
        match (work.stage, input) {
            (
                Stage::Fetching,
                ServerInput::Message {
                    message:
                        Message::Data {
                            attempt,
                            source,
                            counts,
                        },
                    ..
                },
            ) if attempt == own => {
                work.fetched.get_or_insert_with(source, || counts);
                if work.lacking().next().is_none() {
                    self.compute(work, cx);
                }
            }
            (Stage::Fetching, ServerInput::Timer(_)) if self.rules.reduce_needs_all_maps => {
                self.fetch(work, cx);
            }
            (Stage::Fetching, ServerInput::Timer(_)) => self.compute(work, cx),
            (Stage::Computing { .. }, ServerInput::Timer(_)) => {
                work.stage = Stage::Saving;
                self.writes += 1;
                cx.persist(Token(self.writes), Record(Write::Local));
            }
            (Stage::Saving, ServerInput::Stored(Token(write))) if write == self.writes => {
                match work.assignment.task {
                    Task::Map(map) => {
                        self.outputs.insert(map, std::mem::take(&mut work.result));
                        self.report(work, cx);
                    }
                    Task::Reduce(_) => self.write(work, 0, cx),
                }
            }
            (Stage::Writing(step), ServerInput::Timer(_)) => self.write(work, step, cx),
            (
                Stage::Writing(open),
                ServerInput::Message {
                    message:
                        Message::Written {
                            attempt,
                            step,
                            is_ok,
                        },
                    ..
                },
            ) if attempt == own && step == open => match (step, is_ok) {
                (RENAME, true) => self.report(work, cx),
                (_, true) => self.write(work, step + 1, cx),
                (_, false) => self.write(work, 0, cx),
            },
            _ => {}
        }
        if work.stage != stage {
            work.waited = Duration::ZERO;
        }
    }

    /// Asks for the map output that a reducer lacks. A map has no sources, and goes on at once.
    fn fetch(&self, work: &mut Work, cx: &mut Context<'_>) {
        if let Assignment {
            job,
            attempt,
            task: Task::Reduce(reduce),
            ..
        } = work.assignment
        {
            for (source, map, place) in work.lacking().collect::<Vec<_>>() {
                match place {
                    Some(worker) if worker != self.id => cx.send(
                        worker,
                        Message::Fetch {
                            job,
                            attempt,
                            source,
                            map,
                            reduce,
                        },
                    ),
                    Some(_) if let Some(files) = self.outputs.get(&map) => {
                        work.fetched
                            .insert(source, files[usize::from(reduce)].clone());
                    }
                    _ => {}
                }
            }
        }
        if work.lacking().next().is_none() {
            self.compute(work, cx);
        } else {
            cx.set_timer(DEADLINE, cx.now + self.retry);
        }
    }

    fn compute(&self, work: &mut Work, cx: &mut Context<'_>) {
        let Assignment { task, reduces, .. } = work.assignment;
        work.result = match task {
            Task::Map(_) => {
                let salt = if self.rules.deterministic_maps {
                    0
                } else {
                    cx.random.0
                };
                words::map(&work.assignment.input, reduces, salt)
            }
            Task::Reduce(_) => {
                cx.tell(
                    Note::step(format!(
                        "adds up the output of {} maps for {task}",
                        work.fetched.len()
                    ))
                    .kind(FactKind::Routine),
                );
                words::reduce(work.fetched.values()).halves()
            }
        };
        let until = cx.now + self.task_time;
        work.stage = Stage::Computing { until };
        cx.set_timer(DEADLINE, until);
    }

    fn write(&self, work: &mut Work, step: u8, cx: &mut Context<'_>) {
        let Assignment {
            job,
            attempt,
            task: Task::Reduce(reduce),
            ..
        } = work.assignment
        else {
            return;
        };
        let (half, is_temporary) = (
            work.result.get(usize::from(step)).cloned(),
            self.rules.write_then_rename,
        );
        work.stage = Stage::Writing(step);
        cx.send(
            FILES,
            Message::Write(FileStep {
                job,
                attempt,
                reduce,
                step,
                half,
                is_temporary,
            }),
        );
        cx.set_timer(DEADLINE, cx.now + self.retry);
    }

    fn report(&self, work: &mut Work, cx: &mut Context<'_>) {
        let Assignment { attempt, task, .. } = work.assignment;
        work.stage = Stage::Done;
        cx.cancel_timer(DEADLINE);
        cx.send(
            MASTER,
            Message::Done {
                boot: self.boot,
                attempt,
                task,
            },
        );
    }
}
