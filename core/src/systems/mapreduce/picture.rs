//! What a reader sees and can try: ideas, the stage and the board.

use super::client::User;
use super::files::{Directory, File, is_whole};
use super::job::Job;
use super::language::master;
use super::master::Master;
use super::wire::Task;
use super::words::reduce;
use super::worker::{Stage, Work, Worker};
use super::{FILES, FIRST_WORKER, MASTER, MapReduce};
use crate::ids::{Endpoint, ServerId};
use crate::kit::{self, ask, brief};
use crate::scene::{Cell, Look, Place, Scene, Table, Tone};
use crate::sentence::verb;
use crate::sim::World;
use crate::sorting::SharedSort;
use crate::systems::Idea;

pub(super) fn worker(world: &World, id: ServerId) -> Option<&Worker> {
    kit::server_of::<MapReduce>(world, id)?.worker()
}

/// The task that a worker is busy with, whatever the master believes.
pub(super) fn work(world: &World, id: ServerId) -> Option<&Work> {
    worker(world, id)?
        .work
        .as_ref()
        .filter(|it| !matches!(it.stage, Stage::Done | Stage::Over))
}

/// The output of the job that has written last.
pub(super) fn directory(world: &World) -> Option<&Directory> {
    let directories = world.node(FILES)?.disk_of::<MapReduce>()?;
    match master(world).and_then(|it| it.job.as_ref()) {
        Some(job) => directories.of(job.ticket),
        None => directories.0.values().max_by_key(|it| it.job.began),
    }
}

fn slow_down(id: ServerId) -> Idea {
    Idea::new(format!("make {id}'s disk slow"), format!("disk {id} 2s"))
}

pub(super) fn ideas(world: &World) -> Vec<Idea> {
    let Some((master, job)) = master(world).and_then(|it| Some((it, it.running()?))) else {
        return kit::free_client(world, 0).map_or_else(Vec::new, |it| acts(world, it.into()));
    };
    let holder = job.maps().find_map(|it| job.done_by(it));
    let crash = holder.map(|id| {
        Idea::new(
            format!("crash {id}, which has map output"),
            format!("crash {id}"),
        )
    });
    let slow = master.runs().last().map(|(id, _)| slow_down(id));
    crash
        .into_iter()
        .chain(slow)
        .chain([Idea::new("crash the master", "crash S1")])
        .collect()
}

pub(super) fn acts(world: &World, on: Endpoint) -> Vec<Idea> {
    let client = match on {
        Endpoint::Client(client) => Some(client),
        Endpoint::Server(MASTER) => kit::free_client(world, 0),
        Endpoint::Server(FILES) => None,
        Endpoint::Server(id) => return vec![slow_down(id)],
    };
    let jobs = [
        ("count the words of a text", "count"),
        (
            "count with 12 maps and 4 reduces",
            "count --maps 12 --reduces 4",
        ),
    ];
    jobs.iter()
        .filter_map(|(label, line)| Some(ask(client?, *label, line)))
        .collect()
}

pub(super) fn scene(world: &World) -> Scene {
    let job = master(world).and_then(|it| it.job.as_ref());
    let (progress, tone) = job.map_or_else(Default::default, |job| {
        let progress = format!(
            "{}/{}",
            job.mapped() + job.reduced(),
            job.splits.len() + job.reducers.len()
        );
        (
            progress,
            if job.took.is_some() {
                Tone::Good
            } else {
                Tone::Busy
            },
        )
    });
    let files = directory(world).map_or(0, |it| it.visible.len());
    let mut servers = vec![
        Look::new(
            Place::Even,
            "master",
            "The master hands out the tasks, and shows how many are done",
        )
        .badge(progress, tone),
        Look::new(
            Place::Even,
            "files",
            "The shared file system holds the output, and shows how many files are visible",
        )
        .badge(
            files.to_string(),
            if files > 0 { Tone::Good } else { Tone::Quiet },
        ),
    ];
    servers.extend(kit::servers_from(FIRST_WORKER, world.servers()).map(|id| {
        let look = Look::new(
            Place::Even,
            "worker",
            "A worker runs one map (M) or reduce (R) at a time",
        );
        match work(world, id).map(|it| it.assignment.task) {
            Some(Task::Map(map)) => look.badge(format!("M{}", map + 1), Tone::Busy),
            Some(Task::Reduce(reduce)) => look.badge(format!("R{}", reduce + 1), Tone::Busy),
            None => look.badge("", Tone::Quiet),
        }
    }));
    Scene {
        servers,
        ..Scene::default()
    }
}

/// How far a worker has come with a task that the master has given it.
pub(super) fn activity(world: &World, id: ServerId, task: Task) -> (&'static str, u64) {
    let (Some(node), Some(worker)) = (world.node(id), worker(world, id)) else {
        return ("is down", 0);
    };
    let Some(work) = worker.work.as_ref().filter(|it| it.assignment.task == task) else {
        return ("is about to start", 0);
    };
    match work.stage {
        Stage::Fetching => ("fetches", 5),
        Stage::Computing { until } => {
            let left = until
                .since(node.clock().local(world.now()))
                .min(worker.task_time);
            (
                "computes",
                80 - 70 * left.as_micros() / worker.task_time.as_micros(),
            )
        }
        Stage::Saving => ("waits for its disk", 80),
        Stage::Writing(step) => ("writes", 85 + 5 * u64::from(step)),
        Stage::Done => ("reports", 100),
        Stage::Over => ("is about to start", 0),
    }
}

fn task_row(world: &World, master: &Master, job: &Job, task: Task) -> Vec<Cell> {
    let input = match task {
        Task::Map(map) => brief(&job.splits[usize::from(map)]),
        Task::Reduce(_) => "map output".into(),
    };
    let runs = master.runs().filter(|(_, run)| run.task == task);
    let runs: Vec<_> = runs
        .map(|(id, _)| (id, activity(world, id, task)))
        .collect();
    let is_needed_map = matches!(task, Task::Map(_)) && job.took.is_none();
    let state = match (
        job.done_by(task),
        runs.iter().max_by_key(|(_, (_, share))| share),
    ) {
        (Some(id), _) if is_needed_map && worker(world, id).is_none() => {
            Cell::new(format!("lost with {id}"))
                .about(id)
                .tone(Tone::Bad)
                .progress(0, 1)
        }
        (Some(id), _) => Cell::new(format!("done by {id}"))
            .about(id)
            .tone(Tone::Good)
            .progress(1, 1),
        (None, Some((id, (_, share)))) => {
            let texts: Vec<_> = runs
                .iter()
                .map(|(id, (does, _))| format!("{id} {does}"))
                .collect();
            let tone = if runs.len() > 1 {
                Tone::Warning
            } else {
                Tone::Busy
            };
            Cell::new(texts.join(", "))
                .about(*id)
                .tone(tone)
                .progress(*share, 100)
        }
        (None, None) => Cell::new("waits").tone(Tone::Quiet).progress(0, 1),
    };
    let attempts = match job.attempts_at(task) {
        0 => Cell::new(""),
        1 => Cell::new("1").tone(Tone::Quiet),
        count => Cell::new(count.to_string()).tone(Tone::Warning),
    };
    vec![
        Cell::new(task.to_string()),
        Cell::new(input),
        state,
        attempts,
    ]
}

pub(super) fn board(world: &World) -> Vec<Table> {
    let job = master(world).and_then(|it| Some((it, it.job.as_ref()?)));
    let tasks = job.into_iter().flat_map(|(master, job)| {
        job.maps()
            .chain(job.reduces())
            .map(move |task| task_row(world, master, job, task))
    });
    let row = |name: String, file: &File, tone| {
        vec![
            Cell::new(name).tone(tone),
            Cell::new(reduce(file.iter().flatten()).to_string()),
        ]
    };
    let files = directory(world).into_iter().flat_map(|directory| {
        let visible = directory.visible.iter().map(move |(place, file)| {
            if is_whole(file) {
                row(format!("output {}", place + 1), file, Tone::Good)
            } else {
                row(format!("half of output {}", place + 1), file, Tone::Bad)
            }
        });
        let temporary = directory.temporary.iter();
        visible.chain(temporary.map(move |((place, _), file)| {
            row(format!("temporary {}", place + 1), file, Tone::Quiet)
        }))
    });
    vec![
        Table::new(
            "Tasks",
            ["Task", "Input", "State", "Attempts"],
            tasks,
            "The master has no job.",
        ),
        Table::new(
            "Files",
            ["File", "Counts"],
            files,
            "No reducer has written yet.",
        ),
    ]
}

pub(super) fn inspect(world: &World, of: Endpoint) -> Vec<(&'static str, String)> {
    match of {
        Endpoint::Server(MASTER) => master(world).map_or_else(Vec::new, |master| {
            let dead = master.workers.iter().filter(|(_, it)| it.is_dead).count();
            vec![(
                "takes for dead",
                format!("{dead} {}", verb(dead, "worker", "workers")),
            )]
        }),
        Endpoint::Server(id) => {
            let outputs = worker(world, id).into_iter().flat_map(|it| &it.outputs);
            outputs
                .map(|(map, files)| {
                    (
                        "on its disk",
                        format!("{}: {}", Task::Map(*map), reduce(files)),
                    )
                })
                .collect()
        }
        // The whole output, as far as an inspector has room for it.
        Endpoint::Client(id) => {
            let counts = kit::client_of::<User>(world, id).and_then(|it| it.last_answer());
            let mut words: Vec<_> = counts.into_iter().flat_map(|it| it.0.iter()).collect();
            words.shared_sort_by_key(|(_, count)| std::cmp::Reverse(**count));
            let top: Vec<_> = words
                .iter()
                .take(50)
                .map(|(word, count)| format!("{} ×{count}", brief(word)))
                .collect();
            counts
                .map(|_| ("most frequent words", top.join(", ")))
                .into_iter()
                .collect()
        }
    }
}
