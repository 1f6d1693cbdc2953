//! What a client of Chubby knows from its locks, its cache and its notices, compared with the chosen database.

use super::api::{Action, Error, Node, Path, Response, Sequencer};
use super::cards::chip;
use super::client::{Client, Phase, Record};
use super::database::Database;
use super::language::{Aspect, SequencerName, Verb};
use crate::sim::World;
use crate::view::KnowledgeKind::{Current, Event, Holds, Refused, Waits};
use crate::view::coordination::knowledge::MAX_KNOWN;
use crate::view::{EventView, KnowledgeView};

/// Whether a cached copy differs from the stored node. A paused client may keep one, because it checks its lease before it reads.
pub(super) fn is_stale(database: &Database, path: &Path, copy: Option<&Node>) -> bool {
    database.node(path) != copy
}

/// Whether the cell no longer lists the client as a holder of a lock.
pub(super) fn has_lost(database: &Database, client: &Client, lock: &Path) -> bool {
    client
        .session()
        .is_some_and(|own| !database.holds(own, lock))
}

/// The locks that the client counts on.
pub(super) fn locks(database: &Database, client: &Client) -> Vec<KnowledgeView> {
    let locks = client.held().take(MAX_KNOWN).map(|lock| {
        let (kind, verb) = if client.phase() == Phase::Safe {
            (Holds, "holds")
        } else {
            (Waits, "may still hold")
        };
        kind.unless_stale(has_lost(database, client, &lock.path))
            .about(&lock.path, format!("{verb} the lock {}", lock.path))
    });
    locks.collect()
}

/// The sequencer of the client's last operation, if the master has refused the operation because of it.
pub(super) fn refused_sequencer(client: &Client) -> Option<&Sequencer> {
    let record = client.last_answered()?;
    let is_refused = record.answer.as_ref()?.outcome == Err(Error::StaleSequencer);
    match record.operation.sequencer.as_ref().filter(|_| is_refused)? {
        SequencerName::Own(lock) => client.sequencer(lock),
        SequencerName::Given(sequencer) => Some(sequencer),
    }
}

/// What has come of the client's last operation. Its cache has a line of its own.
fn outcome(
    world: &World,
    database: &Database,
    client: &Client,
    record: &Record,
) -> Option<KnowledgeView> {
    let path = &record.operation.path;
    if let Some(own) = refused_sequencer(client)
        && let Some(lock) = database.node(&own.path)
        && let (has, at) = (own.generation, lock.stat.lock_generation)
        && has != at
    {
        return Some(Refused.about(
            path,
            format!("sequencer refused: has {has}, lock is at {at}"),
        ));
    }
    let answer = record.answer.as_ref()?;
    let is_dropped =
        (client.last_invalidation.0.iter()).any(|(time, of)| of == path && *time >= answer.at);
    let (verb, value) = match (&record.operation.verb, &answer.outcome) {
        (_, Err(_)) => {
            return Some(Refused.about(path, format!("got {} for {path}", record.result()?)));
        }
        (Verb::Call(Action::Write { contents, .. }), Ok(_)) => ("wrote", chip(world, contents)),
        (Verb::Read(Aspect::Contents), Ok(Response::Node(node)))
            if !is_dropped && client.cache().all(|(cached, _)| cached != path) =>
        {
            ("last read", chip(world, &node.contents))
        }
        _ => return None,
    };
    let text = match &value {
        Some((value, _)) => format!("{verb} {path} = {value}"),
        None => format!("{verb} {path}"),
    };
    Some(Current.about(path, text).quoting(value))
}

pub(super) fn lines(
    world: &World,
    database: &Database,
    client: &Client,
    wait: Option<KnowledgeView>,
    event: Option<&EventView>,
) -> Vec<KnowledgeView> {
    let mut lines = locks(database, client);
    match client.phase() {
        Phase::Jeopardy { .. } => lines.push(Waits.line("is in jeopardy, and waits for a master")),
        Phase::Expired => lines.push(Refused.line("assumes that its session has expired")),
        _ => lines.extend(wait),
    }
    let copies = client.cache().take(MAX_KNOWN).map(|(path, cached)| {
        let text = match &cached.node {
            Some(node) => format!("caches {path} = {node}"),
            None => format!("caches that {path} does not exist"),
        };
        Current
            .unless_stale(is_stale(database, path, cached.node.as_deref()))
            .about(path, text)
            .quoting(
                cached
                    .node
                    .as_deref()
                    .and_then(|node| chip(world, &node.contents)),
            )
    });
    let told = event.map(|event| {
        (
            event.time,
            Event.about(
                &event.path,
                format!("was told that {} {}", event.path, event.change),
            ),
        )
    });
    let dropped = client
        .last_invalidation
        .0
        .as_ref()
        .map(|(time, path)| (*time, Event.about(path, format!("was told to drop {path}"))));
    let mut notice = dropped
        .into_iter()
        .chain(told)
        .max_by_key(|(time, _)| *time);
    let last = client
        .last_answered()
        .and_then(|record| Some((record, record.answer.as_ref()?)));
    lines.extend(
        notice
            .take_if(|(time, _)| last.is_none_or(|(_, answer)| answer.at < *time))
            .map(|(_, line)| line),
    );
    lines.extend(last.and_then(|(record, _)| outcome(world, database, client, record)));
    lines.extend(copies.chain(notice.map(|(_, line)| line)));
    lines
}
