//! The state line: how far the job is, what it waits for, and which limit ends that wait.

use super::client::User;
use super::job::Job;
use super::language::master;
use super::master::Master;
use super::picture::work;
use super::wire::Task;
use super::worker::Stage;
use super::{FILES, MASTER, MapReduce};
use crate::ids::ServerId;
use crate::kit;
use crate::sentence::{Sentence, Urgency, words};
use crate::sim::World;

/// What keeps a worker from finishing its task.
#[rustfmt::skip]
fn hindrance(world: &World, master: &Master, id: ServerId, task: Task) -> Option<Sentence> {
    let (timeout, stall_timeout) = (master.timeout, master.stall_timeout);
    let obstacle = |asker: ServerId, server| kit::obstacle(world, asker.into(), server, timeout);
    let no_limit = || words!["No limit ends this wait."];
    let dies = |worker: ServerId| words!["The master takes ", worker, format!(" for dead after {timeout} of silence (worker-timeout).")];
    let another = |after| words![format!("After {after}, the master also gives the task to a free worker, if there is one. The job has no time limit.")];
    let waits = words!["The master waits for ", id, format!(" to finish {task}")];
    let is_silent = |worker| obstacle(MASTER, worker).is_some_and(|found| found.urgency == Urgency::Stuck);
    let straggles = if master.rules.backup_tasks { another(master.slow) } else { no_limit() };
    if let Some(obstacle) = obstacle(MASTER, id) {
        return Some(obstacle.tell(waits, if is_silent(id) { dies(id) } else { straggles }));
    }
    let work = work(world, id)?;
    match work.stage {
        Stage::Fetching => work.lacking().find_map(|(_, map, holder)| {
            let (holder, map) = (holder?, Task::Map(map));
            let obstacle = obstacle(id, holder)?;
            let limit = if !master.rules.redo_lost_maps {
                no_limit()
            } else if is_silent(holder) {
                dies(holder)
            } else {
                words![format!("After {stall_timeout} without it, "), id, " runs that map itself."]
            };
            Some(obstacle.tell(words![id, format!(" needs the output of {map}")], limit))
        }),
        Stage::Saving => Some(kit::slow_disk(world, id, master.slow)?.tell(waits, straggles)),
        Stage::Writing(_) => {
            let obstacle = obstacle(id, FILES).or_else(|| kit::slow_disk(world, FILES, timeout))?;
            Some(obstacle.tell(words![id, " wants to write its output"], another(stall_timeout)))
        }
        _ => None,
    }
}

/// A reduce that the master counts as done, although its file is gone.
fn lost_output(world: &World, job: &Job) -> Option<Sentence> {
    let directories = world.node(FILES)?.disk_of::<MapReduce>()?;
    let directory = directories.0.get(&job.ticket.client);
    // The client's next job replaces the files, which is no loss.
    let is_kept = |reduce| {
        directory.is_some_and(|kept| {
            kept.job > job.ticket || (kept.job == job.ticket && kept.visible.contains_key(&reduce))
        })
    };
    let mut reduces = (0..).zip(&job.reducers);
    let (reduce, _) = reduces.find(|(reduce, worker)| worker.is_some() && !is_kept(*reduce))?;
    let lost = format!(
        " has lost the output of {}. A finished reduce never runs again.",
        Task::Reduce(reduce)
    );
    Some(Sentence::of_system(Urgency::Notable, words![FILES, lost]))
}

fn tell_job(world: &World, master: &Master, job: &Job) -> Vec<Sentence> {
    let hindrances = master
        .runs()
        .filter_map(|(id, run)| hindrance(world, master, id, run.task));
    let mut sentences = Vec::from_iter(hindrances.min_by_key(|sentence| sentence.urgency));
    if master.workers.values().all(|it| it.is_dead) {
        sentences.push(Sentence::of_system(
            Urgency::Stuck,
            words![format!("The master takes every worker for dead after {} of silence (worker-timeout). The job waits until one answers.", master.timeout)],
        ));
    }
    let (maps, reduces) = (job.splits.len(), job.reducers.len());
    let done = format!(
        "Maps done: {} of {maps}. Reduces done: {} of {reduces}.",
        job.mapped(),
        job.reduced()
    );
    let open = master
        .runs()
        .filter(|(_, run)| job.done_by(run.task).is_none());
    let busy: Vec<_> = open.map(|(id, _)| id).collect();
    sentences.push(Sentence::of_system(
        Urgency::Deciding,
        if busy.is_empty() {
            words![done]
        } else {
            words![done, " The master waits for ", &busy[..], "."]
        },
    ));
    let twice = job.maps().chain(job.reduces()).find_map(|task| {
        let ids: Vec<_> = master
            .runs()
            .filter(|(_, it)| it.task == task)
            .map(|(id, _)| id)
            .collect();
        (ids.len() > 1).then(|| {
            words![
                &ids[..],
                format!(" each have {task}. The first to finish counts.")
            ]
        })
    });
    sentences.extend(twice.map(|it| Sentence::of_system(Urgency::Deciding, it)));
    sentences
}

pub(super) fn tell(world: &World) -> Vec<Sentence> {
    let job = master(world).and_then(|it| Some((it, it.job.as_ref()?)));
    let mut sentences = match job {
        Some((master, job)) if job.took.is_none() => tell_job(world, master, job),
        _ => Vec::new(),
    };
    sentences.extend(kit::tell_clients::<User>(
        world,
        |client, operation| match client.server {
            FILES => Some("to send the output".into()),
            _ if client.stub.accepted != operation.ticket.number => {
                Some("to accept its job".into())
            }
            _ if job.is_none_or(|(_, it)| it.ticket != operation.ticket) => {
                Some("to report on its job".into())
            }
            _ => None,
        },
    ));
    sentences.extend(job.and_then(|(_, job)| lost_output(world, job)));
    match job.map(|(_, job)| (job, job.took)) {
        Some((_, None)) => {}
        Some((job, Some(took))) => {
            let (tasks, attempts) = (job.splits.len() + job.reducers.len(), job.attempts());
            let text = format!(
                "Job {} took {} ms, and {attempts} attempts for its {tasks} tasks.",
                job.ticket,
                took.as_millis()
            );
            sentences.push(Sentence::of_system(Urgency::Calm, words![text]));
        }
        None => sentences.push(Sentence::of_system(
            Urgency::Calm,
            words!["The master, ", MASTER, ", has no job."],
        )),
    }
    kit::tell_servers(world, sentences)
}
