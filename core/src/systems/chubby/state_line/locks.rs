//! What the state line says about locks: their holders, lock-delays and waiters.

use super::{Office, Said, clients};
use crate::chubby::api::{Mode, Path};
use crate::chubby::client::Phase;
use crate::chubby::database::Database;
use crate::chubby::{client_of, has_given_up, live_clients};
use crate::sentence::{Part, Urgency, verb, words};
use crate::sim::World;
use crate::sorted::SortedSet;

/// The most locks that get a sentence.
const MAX_LOCKS: usize = 4;

/// Each lock as the database has it, and then as a client believes it, if that differs.
pub(super) fn tell(world: &World, database: &Database, office: Option<Office<'_>>) -> Vec<Said> {
    let believed =
        live_clients(world).flat_map(|(_, it)| it.held().map(|it| &it.path).take(MAX_LOCKS));
    let held = database.locks().map(|(path, _)| path).take(MAX_LOCKS);
    let delayed = database.delays().map(|(path, _)| path).take(MAX_LOCKS);
    let paths: SortedSet<_> = held.chain(delayed).chain(believed).collect();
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
            " the lock ",
            Part::Znode(path.to_string()),
            " in shared mode."
        ],
        Some(_) => words![
            &names[..],
            " holds the lock ",
            Part::Znode(path.to_string()),
            "."
        ],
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
    let Some(office) = office else {
        return (urgency, words![parts, delay(database, None, path)]);
    };
    for holder in holders {
        let is_away = client_of(world, holder.client)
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
                " The master has no KeepAlive from ",
                holder.client,
                ", whose lease has at most ",
                office.until(session.lease_end),
                " left."
            ];
        }
    }
    parts = words![parts, delay(database, Some(office), path)];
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

/// A sentence about the lock-delays of a lock. That of a shared holder lets other shared holders in.
fn delay(database: &Database, office: Option<Office<'_>>, path: &Path) -> Vec<Part> {
    let mut delays = database.delays().filter(|(of, _)| *of == path).peekable();
    if delays.peek().is_none() {
        return Vec::new();
    }
    let is_shared = delays.all(|(_, delay)| delay.mode == Mode::Shared);
    let barred = if is_shared {
        "taking it exclusively"
    } else {
        "it"
    };
    let left = office.and_then(|office| Some(office.until(office.master.delay_end(path)?)));
    let end = left.map_or_else(
        || words![" until a master ends the delay"],
        |left| {
            words![
                ". The master's timer for the delay has at most ",
                left,
                " left"
            ]
        },
    );
    words![" A lock-delay keeps other clients from ", barred, end, "."]
}
