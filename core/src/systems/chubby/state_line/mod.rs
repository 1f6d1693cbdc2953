//! What the state line says about writes that wait, locks, sessions and caches. The sentences about Paxos are added.
//!
//! A sentence rounds a time up further than a card does, so it gives every time as a bound.

mod locks;

use super::api::{Action, Path, SessionId};
use super::client::{Client, Phase, Source};
use super::database::Database;
use super::master::Master;
use super::settings::Timing;
use super::{chosen_database, leased_master, live_clients};
use crate::ids::{ClientId, ServerId};
use crate::sentence::{Part, Sentence, Urgency, join, verb, words};
use crate::sim::World;
use crate::sim::host::ClientState;
use crate::sorted::{SortedMap, SortedSet};
use crate::sorting::SharedSort;
use crate::time::{Duration, Time};

/// How long the state line mentions an answer.
const RECENT: Duration = Duration::from_millis(300);

type Said = (Urgency, Vec<Part>);

/// The master that has the lease, and the world whose clock the reader sees.
#[derive(Clone, Copy)]
struct Office<'a> {
    world: &'a World,
    id: ServerId,
    master: &'a Master,
}

pub(super) fn tell(world: &World) -> Vec<Sentence> {
    let office = leased_master(world).map(|(id, _, master)| Office { world, id, master });
    let database = &*chosen_database(world);
    let mut said = Vec::new();
    if let Some(office) = office {
        said.extend(office.fail_over());
        said.extend(office.waiting_writes());
    }
    said.extend(locks::tell(world, database, office));
    said.extend(
        live_clients(world).filter_map(|(id, client)| session(world, id, client, database, office)),
    );
    said.extend(last_answer(world));
    said.push((Urgency::Calm, summary(world, database)));
    said.shared_sort_by_key(|(urgency, _)| *urgency);
    said.into_iter()
        .map(|(urgency, parts)| Sentence::of_system(urgency, parts))
        .collect()
}

fn clients(sessions: &[SessionId]) -> Vec<ClientId> {
    let unique: SortedSet<_> = sessions.iter().map(|it| it.client).collect();
    unique.into_iter().collect()
}

impl Office<'_> {
    /// How long it is until the master's clock shows this time.
    fn until(self, local: Time) -> Duration {
        let node = &self.world.nodes()[self.id.position()];
        node.clock().true_time(local).since(self.world.now())
    }

    /// `B to acknowledge …, or for its lease at the master to end. That lease has at most 400 ms left.`
    fn deadline(self, sessions: &[SessionId], what: &str) -> Vec<Part> {
        let ends = sessions
            .iter()
            .filter_map(|it| self.master.session(*it))
            .map(|it| it.lease_end);
        let left = self.until(ends.max().unwrap_or_default());
        let names = clients(sessions);
        let leases = verb(
            names.len(),
            ", or for its lease at the master to end. That lease has at most ",
            ", or for their leases at the master to end. Those leases have at most ",
        );
        words![&names[..], " to ", what, leases, left, " left."]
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

/// A session that is in trouble, or an operation that waits for a master.
fn session(
    world: &World,
    id: ClientId,
    client: &Client,
    database: &Database,
    office: Option<Office<'_>>,
) -> Option<Said> {
    let is_paused = world.is_client_paused(id);
    let is_over = client.session().is_some_and(|session| match office {
        Some(office) => office.master.session(session).is_none(),
        None => !database.is_new(session) && database.sessions().all(|stored| stored != session),
    });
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
                slow_link(world, id),
                blocked
            ],
        ),
        Phase::Safe if is_searching => (
            Urgency::Notable,
            words![
                id,
                " is looking for the master. Its own lease has at most ",
                left(client.lease_end()),
                " left.",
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

/// A sentence, if a client's links are so slow that every reply to a `KeepAlive` arrives after its own lease has ended.
fn slow_link(world: &World, id: ClientId) -> String {
    let timing = Timing::of(world.settings());
    let round_trip = world
        .network()
        .latency_between(id.into(), ServerId::new(1).into())
        .0
        * 2;
    if timing.hold(timing.lease) + round_trip < timing.lease {
        return String::new();
    }
    format!(
        " Its round trip of {} ms is too slow for the session lease of {} ms.",
        round_trip.as_millis(),
        timing.lease.as_millis()
    )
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

fn count(count: usize, one: &'static str, many: &'static str) -> String {
    match count {
        0 => format!("no {many}"),
        _ => format!("{count} {}", verb(count, one, many)),
    }
}

fn summary(world: &World, database: &Database) -> Vec<Part> {
    let files = database.nodes().filter(|(_, node)| !node.stat.is_directory);
    let files = count(files.count(), "file", "files");
    let sessions = count(database.sessions().count(), "session", "sessions");
    words![
        format!("The cell has {files} and {sessions}."),
        caches(world)
    ]
}

/// What an entry of a cache is about.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Entry {
    Absence,
    File,
    Directory,
}

/// A sentence about all caches. It names one entry, or two of different kinds, and counts more.
fn caches(world: &World) -> Vec<Part> {
    let mut entries: SortedMap<(Entry, &Path), Vec<ClientId>> = SortedMap::new();
    for (id, client) in live_clients(world) {
        for (path, cached) in client.cache() {
            let kind = match &cached.node {
                None => Entry::Absence,
                Some(node) if node.stat.is_directory => Entry::Directory,
                Some(_) => Entry::File,
            };
            entries.get_or_default((kind, path)).push(id);
        }
    }
    let cache = |names: &[ClientId]| words![names, verb(names.len(), " caches ", " cache ")];
    let named = |((kind, path), names): (&(Entry, &Path), &Vec<ClientId>)| {
        let entry = match kind {
            Entry::Absence => format!("that {path} is missing"),
            Entry::File => path.to_string(),
            Entry::Directory => format!("the directory {path}"),
        };
        words![cache(names), entry]
    };
    match entries.iter().take(3).collect::<Vec<_>>()[..] {
        [] => return Vec::new(),
        [only] => return words![" ", named(only), "."],
        [first, second] if first.0.0 != second.0.0 => {
            return words![" ", named(first), ", and ", named(second), "."];
        }
        _ => {}
    }
    let kinds = [
        (Entry::File, "", "file", "files"),
        (Entry::Directory, "", "directory", "directories"),
        (Entry::Absence, "the absence of ", "file", "files"),
    ];
    let counts = kinds.into_iter().filter_map(|(kind, start, one, many)| {
        let number = entries.keys().filter(|(of, _)| *of == kind).count();
        (number > 0).then(|| words![start, count(number, one, many)])
    });
    let names: SortedSet<_> = entries.values().flatten().copied().collect();
    let names: Vec<_> = names.into_iter().collect();
    words![" ", cache(&names), join(counts.collect()), "."]
}
