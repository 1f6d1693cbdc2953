//! What the state line says about writes that wait, locks, sessions and caches. The sentences about Paxos are added.
//!
//! A sentence rounds a time up further than a card does, so it gives every time as a bound.

use std::collections::BTreeSet;

use super::api::{Action, Mode, Path, SessionId};
use super::client::{Client, Phase, Source};
use super::database::Database;
use super::master::Master;
use super::{has_given_up, live_clients, master, newest};
use crate::ids::{ClientId, ServerId};
use crate::sentence::{Part, Sentence, Urgency, verb, words};
use crate::sim::World;
use crate::sim::host::ClientState;
use crate::time::{Duration, Time};

/// How long the state line mentions an answer.
const RECENT: Duration = Duration::from_millis(300);
/// The most locks that get a sentence.
const MAX_LOCKS: usize = 4;

type Said = (Urgency, Vec<Part>);

/// The master, and the world whose clock the reader sees.
#[derive(Clone, Copy)]
struct Office<'a> {
    world: &'a World,
    id: ServerId,
    master: &'a Master,
    database: &'a Database,
}

pub(super) fn tell(world: &World) -> Vec<Sentence> {
    let office = master(world).map(|(id, server, master)| Office {
        world,
        id,
        master,
        database: server.database(),
    });
    let mut said = Vec::new();
    if let Some(office) = office.filter(|it| it.master.has_lease()) {
        said.extend(office.fail_over());
        said.extend(office.waiting_writes());
    }
    let database = office
        .map(|it| it.database)
        .or(newest(world).map(super::Server::database));
    if let Some(database) = database {
        said.extend(locks(world, database, office));
    }
    said.extend(live_clients(world).filter_map(|(id, client)| session(world, id, client, office)));
    said.extend(last_answer(world));
    said.extend(database.map(|it| (Urgency::Calm, summary(world, it))));
    said.sort_by_key(|(urgency, _)| *urgency);
    said.into_iter()
        .map(|(urgency, parts)| Sentence::of_system(urgency, parts))
        .collect()
}

fn clients(sessions: &[SessionId]) -> Vec<ClientId> {
    let unique: BTreeSet<_> = sessions.iter().map(|it| it.client).collect();
    unique.into_iter().collect()
}

impl Office<'_> {
    /// How long it is until the master's clock shows this time.
    fn until(self, local: Time) -> Duration {
        let node = &self.world.nodes()[self.id.position()];
        node.clock().true_time(local).since(self.world.now())
    }

    /// `B to acknowledge …, or for its lease at the master to end, within 400 ms.`
    fn deadline(self, sessions: &[SessionId], what: &str) -> Vec<Part> {
        let ends = sessions
            .iter()
            .filter_map(|it| self.master.session(*it))
            .map(|it| it.lease_end);
        let left = self.until(ends.max().unwrap_or_default());
        let names = clients(sessions);
        let leases = verb(
            names.len(),
            ", or for its lease at the master to end, within ",
            ", or for their leases at the master to end, within ",
        );
        words![&names[..], " to ", what, leases, left, "."]
    }

    fn fail_over(self) -> Option<Said> {
        let sessions: Vec<_> = self.master.failing_over().collect();
        let wait = self.deadline(&sessions, "acknowledge the fail-over");
        let parts = words![
            "The new master, ",
            self.id,
            ", holds back all operations. It waits for ",
            wait
        ];
        (!self.master.is_serving() && !sessions.is_empty()).then_some((Urgency::Deciding, parts))
    }

    fn waiting_writes(self) -> Vec<Said> {
        let mut said = Vec::new();
        for write in self.master.waiting_writes() {
            let path = write.path;
            let subject = match write.call.map(|it| (it.session.client, &it.request.action)) {
                Some((client, Action::Acquire { .. })) => words![
                    client,
                    format!("'s acquire of {path} changes the lock generation, so it")
                ],
                Some((client, Action::Delete)) => words![client, format!("'s deletion of {path}")],
                Some((client, Action::Open(_))) => words![client, format!("'s creation of {path}")],
                Some((client, _)) => words![client, format!("'s write to {path}")],
                None => words![format!("The deletion of the ephemeral file {path}")],
            };
            let mut parts = words![
                subject,
                " waits for ",
                self.deadline(&write.waits_for, "acknowledge the cache invalidation")
            ];
            let behind = self
                .master
                .queued_calls()
                .filter(|it| it.request.path == *path);
            let behind = clients(&behind.map(|it| it.session).collect::<Vec<_>>());
            if !behind.is_empty() {
                parts = words![
                    parts,
                    " ",
                    &behind[..],
                    verb(behind.len(), " waits", " wait"),
                    " behind it."
                ];
            }
            said.push((Urgency::Deciding, parts));
        }
        said
    }
}

/// Each lock as the database has it, and then as a client believes it, if that differs.
fn locks(world: &World, database: &Database, office: Option<Office<'_>>) -> Vec<Said> {
    let believed =
        live_clients(world).flat_map(|(_, it)| it.held().map(|it| &it.path).take(MAX_LOCKS));
    let held = database.locks().map(|(path, _)| path).take(MAX_LOCKS);
    let delayed = database.delays().map(|(path, _)| path).take(MAX_LOCKS);
    let paths: BTreeSet<_> = held.chain(delayed).chain(believed).collect();
    paths
        .into_iter()
        .take(MAX_LOCKS)
        .map(|path| lock(world, database, office, path))
        .collect()
}

fn lock(world: &World, database: &Database, office: Option<Office<'_>>, path: &Path) -> Said {
    let lock = database.lock(path);
    let holders: Vec<_> = lock
        .iter()
        .flat_map(|it| it.holders.keys().copied())
        .collect();
    let (former, current): (Vec<_>, Vec<_>) = holders
        .iter()
        .copied()
        .partition(|it| has_given_up(world, *it));
    let (names, former) = (clients(&current), clients(&former));
    let mut urgency = Urgency::Notable;
    let mut parts = match lock {
        Some(_) if names.is_empty() => Vec::new(),
        Some(lock) if lock.mode == Mode::Shared => words![
            &names[..],
            verb(names.len(), " holds", " hold"),
            format!(" the lock {path} in shared mode.")
        ],
        Some(_) => words![&names[..], format!(" holds the lock {path}.")],
        None => words![format!("The lock {path} is free.")],
    };
    if !former.is_empty() {
        let gap = if parts.is_empty() { "" } else { " " };
        parts = words![
            parts,
            gap,
            &former[..],
            verb(
                former.len(),
                " has given up its session",
                " have given up their sessions"
            ),
            format!(
                " and lost the lock {path}. The cell still lists the lock until a master ends the "
            ),
            verb(former.len(), "session.", "sessions.")
        ];
    }
    for (id, client) in live_clients(world).filter(|(_, it)| it.held().any(|it| it.path == *path)) {
        let is_holder = client.session().is_some_and(|it| holders.contains(&it));
        let belief = match (is_holder, client.phase()) {
            (true, Phase::Safe) => continue,
            (true, _) => words![id, " is in jeopardy and cannot rely on it."],
            (false, Phase::Safe) => {
                words![id, " has lost it, but still believes that it holds it."]
            }
            (false, _) => words![id, " has lost it, and is in jeopardy."],
        };
        (urgency, parts) = (Urgency::Deciding, words![parts, " ", belief]);
    }
    let Some(office) = office.filter(|it| it.master.has_lease()) else {
        return (urgency, parts);
    };
    for holder in holders {
        let is_away = super::client_of(world, holder.client)
            .is_none_or(|it| it.session() != Some(holder) || it.phase() != Phase::Safe)
            || world.is_client_killed(holder.client)
            || world.is_client_paused(holder.client);
        if let Some(session) = office
            .master
            .session(holder)
            .filter(|it| is_away && !it.has_keep_alive())
        {
            parts = words![
                parts,
                " Without a KeepAlive, the session of ",
                holder.client,
                " expires within ",
                office.until(session.lease_end),
                "."
            ];
        }
    }
    if let Some(end) = office.master.delay_end(path) {
        parts = words![
            parts,
            " A lock-delay keeps other clients from it for at most ",
            office.until(end),
            "."
        ];
    }
    let waiters: Vec<_> = office
        .master
        .waiters(path)
        .iter()
        .map(|it| it.client)
        .collect();
    if !waiters.is_empty() {
        parts = words![
            parts,
            " ",
            &waiters[..],
            verb(waiters.len(), " waits", " wait"),
            " for it."
        ];
    }
    (urgency, parts)
}

/// A session that is in trouble, or an operation that waits for a master.
fn session(
    world: &World,
    id: ClientId,
    client: &Client,
    office: Option<Office<'_>>,
) -> Option<Said> {
    let is_paused = world.is_client_paused(id);
    let is_over = client
        .session()
        .zip(office)
        .is_some_and(|(id, it)| it.master.session(id).is_none());
    let is_searching = world
        .client_outline(id)
        .is_some_and(|it| it.state != ClientState::Connected);
    let blocked = client
        .current()
        .map(|it| format!(" Its “{}” waits.", it.operation))
        .unwrap_or_default();
    let left = |end: Time| end.since(world.now());
    Some(match client.phase() {
        Phase::Safe | Phase::Jeopardy { .. } if is_over => {
            let reason = if is_paused {
                " is paused and does not know."
            } else {
                " does not know yet."
            };
            (
                Urgency::Notable,
                words![
                    "The session of ",
                    id,
                    " has expired at the master. ",
                    id,
                    reason
                ],
            )
        }
        _ if is_paused => (
            Urgency::Notable,
            words![id, " is paused and sends no KeepAlives."],
        ),
        Phase::Jeopardy { until } => (
            Urgency::Deciding,
            words![
                id,
                " is in jeopardy: its own lease has ended. It gives up its session within ",
                left(until),
                " unless a master answers.",
                blocked
            ],
        ),
        Phase::Safe if is_searching => (
            Urgency::Notable,
            words![
                id,
                " is looking for the master. Its own lease ends within ",
                left(client.lease_end()),
                ".",
                blocked
            ],
        ),
        Phase::Opening => (
            Urgency::Passing,
            words![id, " needs a master to open its session.", blocked],
        ),
        Phase::Expired => (
            Urgency::Calm,
            words![
                "The session of ",
                id,
                " has expired, and ",
                id,
                " knows it."
            ],
        ),
        Phase::Safe | Phase::None => return None,
    })
}

/// The latest answer to any client, if it is a failure or comes from the cache.
fn last_answer(world: &World) -> Option<Said> {
    let records =
        live_clients(world).filter_map(|(id, client)| Some((id, client.last_answered()?)));
    let (id, record) = records.max_by_key(|(_, it)| it.answer.as_ref().map(|it| it.at))?;
    let answer = record
        .answer
        .as_ref()
        .filter(|it| world.now().since(it.at) <= RECENT)?;
    let (operation, result) = (&record.operation, record.result()?);
    let told = match (answer.source, &answer.outcome) {
        (Source::Cache(_), _) => {
            format!(" got {result} for “{operation}” from its cache, without a message.")
        }
        (_, Err(error)) => format!(" got {result} for “{operation}”: {}.", error.explain()),
        _ => return None,
    };
    Some((Urgency::Notable, words![id, told]))
}

fn summary(world: &World, database: &Database) -> Vec<Part> {
    let count = |count: usize, one, many| match count {
        0 => format!("no {many}"),
        _ => format!("{count} {}", verb(count, one, many)),
    };
    let directories = database.nodes().filter(|(_, it)| it.stat.is_directory);
    let files = count(
        database.nodes().len() - directories.count(),
        "file",
        "files",
    );
    let sessions = count(database.sessions().count(), "session", "sessions");
    let cell = format!("The cell has {files} and {sessions}.");
    let cachers: Vec<_> = live_clients(world)
        .filter(|(_, it)| it.cache().len() > 0)
        .collect();
    let paths: BTreeSet<_> = cachers
        .iter()
        .flat_map(|(_, it)| it.cache().map(|(path, _)| path))
        .collect();
    let names: Vec<_> = cachers.iter().map(|(id, _)| *id).collect();
    let cached = match paths.first() {
        None => return words![cell],
        Some(path) if paths.len() == 1 => path.to_string(),
        Some(_) => format!("{} files", paths.len()),
    };
    words![
        cell,
        " ",
        &names[..],
        verb(names.len(), " caches ", " cache "),
        cached,
        "."
    ]
}
