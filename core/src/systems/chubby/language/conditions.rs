//! Conditions on the cell and on clients.

use super::operations::PATH;
use super::path;
use crate::chubby::api::{Node, Path, Response, SessionId};
use crate::chubby::client::{Client, Phase, Source};
use crate::chubby::database::Database;
use crate::chubby::error::OUTCOMES;
use crate::chubby::master::Master;
use crate::chubby::server::Server;
use crate::chubby::{Chubby, client_of, master, newest};
use crate::ids::{ClientId, ServerId};
use crate::kit::the_list;
use crate::kit::{NUMBER, compares};
use crate::paxos::Slot;
use crate::sim::World;
use crate::spec::{Call, Mistake, Param, Signature, Type};

const ON: Param = Param::option("on", Type::Server);
const TEXT: Param = Param::option("=", Type::Text);
const SIGN: Param = Param::optional("SIGN", Type::Choice(&["=", "!=", "<", "<=", ">", ">="]));

const fn row(
    name: &'static str,
    params: &'static [Param],
    text: &'static str,
    example: &'static str,
) -> Signature {
    Signature::new(name, params, text, example)
        .checked(|call| path(call, "PATH").and(client(call)).map(drop))
}

#[rustfmt::skip]
pub(crate) static CONDITIONS: &[Signature] = &[
    row("file", &[PATH, TEXT, ON], "The file or directory exists, with these contents if they are given.", "file /config = blue"),
    row("locked", &[PATH, Param::option("by", Type::Text), ON], "The database says that the lock is held, by this client if one is given.", "locked /primary by A"),
    row("lock-delayed", &[PATH, ON], "A lock-delay keeps other clients from the lock.", "lock-delayed /primary"),
    row("session", &[Param::required("CLIENT", Type::Text), ON], "The database has a session of this client.", "session A"),
    row("serving", &[], "A master has its lease and has completed its fail-over.", "serving"),
    row("failing-over", &[], "A new master waits for sessions to acknowledge the fail-over.", "failing-over"),
    row("write-waits", &[PATH, Param::option("on", Type::Text)], "A change of the node waits for an invalidation, at this client if one is given.", "write-waits /config on B"),
    row("epoch", &[SIGN, NUMBER], "The master has this epoch.", "epoch >= 2"),
    row("slot", &[NUMBER, Param::required("IS", Type::Choice(&["="])), Param::required("VALUE", Type::Text), ON], "This value is chosen for the slot, or is what the named server has accepted there.", "slot 2 = no-op"),
];

#[rustfmt::skip]
pub(crate) static CLIENT_CONDITIONS: &[Signature] = &[
    row("answered", &[Param::required("OUTCOME", Type::Choice(OUTCOMES))], "The client's last answer was ok, came from its cache, or was this error.", "answered STALE_SEQUENCER"),
    row("read", &[Param::required("TEXT", Type::Text)], "The client's last answer was a file with these contents, or a directory with this child.", "read blue"),
    row("caches", &[PATH, TEXT], "The client's cache has the node or its absence, with these contents if they are given.", "caches /config = blue"),
    row("holds", &[PATH], "The client believes that it holds the lock, and has not noticed any jeopardy.", "holds /primary"),
    row("waits", &[PATH], "The master has told the client to wait for the lock.", "waits /primary"),
    row("safe", &[], "The client believes that its session has a lease.", "safe"),
    row("jeopardy", &[], "The client's own lease has ended, and its grace period runs.", "jeopardy"),
    row("expired", &[], "The client knows that its session has expired, and has not opened another.", "expired"),
    row("events", &[SIGN, NUMBER], "The client's handles have received so many events.", "events = 2"),
];

/// The client that a condition on the cell names.
fn client(call: &Call) -> Result<Option<ClientId>, Mistake> {
    let read = |text: &str| {
        let client = text.parse().ok().and_then(ClientId::from_letter);
        client.ok_or_else(|| Mistake::at(text, "a client from A to Z"))
    };
    ["CLIENT", "by", "on"]
        .into_iter()
        .find_map(|it| call.text(it))
        .map(read)
        .transpose()
}

/// Whether a condition holds. Without `on`, the database is that of the running server that has executed the most.
pub(crate) fn holds(world: &World, of: Option<ClientId>, call: &Call) -> bool {
    let (Ok(path), Ok(named)) = (path(call, "PATH"), client(call)) else {
        return false;
    };
    if let Some(id) = of {
        let is_of_past = matches!(call.name(), "answered" | "read" | "events");
        return (is_of_past || !world.is_client_killed(id))
            && client_of(world, id).is_some_and(|it| of_client(it, call, &path));
    }
    let is_named = |session: SessionId| named.is_none_or(|it| it == session.client);
    let of_database =
        |test: &dyn Fn(&Database) -> bool| database_for(world, call).is_some_and(test);
    let of_master =
        |test: &dyn Fn(&Master) -> bool| master(world).is_some_and(|(_, _, it)| test(it));
    match call.name() {
        "file" => of_database(&|it| {
            it.node(&path)
                .is_some_and(|it| has_contents(call, Some(it)))
        }),
        "locked" => of_database(&|it| {
            it.lock(&path)
                .is_some_and(|it| it.holders.keys().copied().any(is_named))
        }),
        "lock-delayed" => of_database(&|it| it.delays().any(|(of, _)| *of == path)),
        "session" => of_database(&|it| it.sessions().any(is_named)),
        "serving" => of_master(&|it| it.has_lease() && it.is_serving()),
        "failing-over" => of_master(&|it| !it.is_serving()),
        "write-waits" => of_master(&|it| {
            it.waiting_writes()
                .any(|it| *it.path == path && it.waits_for.into_iter().any(is_named))
        }),
        "epoch" => of_master(&|it| compares(call, it.epoch())),
        "slot" => has_slot(world, call),
        other => unreachable!("`{other}` is not in the table of conditions"),
    }
}

/// The database that a condition asks about.
fn database_for<'a>(world: &'a World, call: &Call) -> Option<&'a Database> {
    let server = match call.server("on") {
        Some(id) => world.node(id)?.server_of::<Chubby>(),
        None => newest(world),
    };
    server.map(Server::database)
}

pub(crate) fn actual(world: &World, of: Option<ClientId>, call: &Call) -> Option<String> {
    if let Some(id) = of {
        return actual_of_client(id, client_of(world, id)?, call);
    }
    if call.name() == "slot" {
        let slot = Slot::new(call.integer("NUMBER")? as u64);
        let values = world.nodes().iter().filter_map(|node| {
            let (_, label) = world.paxos_disk(node.id())?.log.describe(slot)?;
            Some(format!("{label} on {}", node.id()))
        });
        return Some(the_list("values accepted in that slot", values));
    }
    let (database, path) = (database_for(world, call)?, path(call, "PATH").ok()?);
    match call.name() {
        "lock-delayed" => Some(the_list(
            "locks whose lock-delay is running",
            database.delays().map(|(path, _)| path),
        )),
        "write-waits" => {
            let writes = master(world)?.2.waiting_writes().map(|write| {
                let clients = write
                    .waits_for
                    .into_iter()
                    .map(|session| session.client.to_string());
                format!(
                    "{} for {}",
                    write.path,
                    clients.collect::<Vec<_>>().join(" and ")
                )
            });
            Some(the_list("writes that wait", writes))
        }
        "file" => Some(match database.node(&path) {
            Some(node) => format!("{path} holds {:?}", &*node.contents.text),
            None => format!("there is no file {path}"),
        }),
        "locked" => {
            let holders = database
                .lock(&path)
                .into_iter()
                .flat_map(|lock| lock.holders.keys());
            Some(the_list(
                &format!("holders of {path}"),
                holders.map(|session| session.client),
            ))
        }
        "session" => Some(the_list(
            "clients with a session",
            database.sessions().map(|session| session.client),
        )),
        _ => None,
    }
}

fn actual_of_client(id: ClientId, client: &Client, call: &Call) -> Option<String> {
    let session = match client.phase() {
        Phase::Safe => "safe",
        Phase::Jeopardy { .. } => "in jeopardy",
        Phase::Expired => "expired",
        _ => "not open",
    };
    let session = format!("the session of {id} is {session}");
    Some(match call.name() {
        "caches" => {
            let entries = client.cache().map(|(path, entry)| match &entry.node {
                Some(node) => format!("{path} = {:?}", &*node.contents.text),
                None => format!("{path} as absent"),
            });
            the_list(&format!("nodes in the cache of {id}"), entries)
        }
        "holds" if client.phase() == Phase::Safe => the_list(
            &format!("locks of {id}"),
            client.held().map(|lock| lock.path.to_string()),
        ),
        "waits" => the_list(&format!("locks that {id} waits for"), client.awaited()),
        "holds" | "safe" | "jeopardy" | "expired" => session,
        _ => return None,
    })
}

fn has_slot(world: &World, call: &Call) -> bool {
    let slot = Slot::new(call.integer("NUMBER").unwrap_or(0) as u64);
    // A server's disk counts, so that a crash changes nothing.
    let has_value = |id: ServerId| {
        let value = world
            .paxos_disk(id)
            .and_then(|disk| disk.log.describe(slot));
        value.is_some_and(|(_, label)| call.text("VALUE") == Some(&label.to_string()))
    };
    let mut servers = world.nodes().iter().map(crate::sim::Node::id);
    call.server("on").map_or_else(
        || servers.any(|id| has_value(id) && world.holds_chosen(id, slot)),
        has_value,
    )
}

fn of_client(client: &Client, call: &Call, path: &Path) -> bool {
    let answer = client.last_answered().and_then(|it| it.answer.as_ref());
    match call.name() {
        "answered" => answer.is_some_and(|it| match (call.text("OUTCOME"), &it.outcome) {
            (Some("cached"), _) => matches!(it.source, Source::Cache(_)),
            (name, Ok(_)) => name == Some("ok"),
            (name, Err(error)) => name == Some(error.name()),
        }),
        "read" => match (answer.map(|it| &it.outcome), call.text("TEXT")) {
            (Some(Ok(Response::Node(node))), Some(text)) if node.stat.is_directory => {
                node.children.iter().any(|it| it.name() == text)
            }
            (Some(Ok(Response::Node(node))), Some(text)) => *node.contents.text == *text,
            _ => false,
        },
        "caches" => client
            .cache()
            .any(|(of, it)| of == path && has_contents(call, it.node.as_deref())),
        "holds" => client.phase() == Phase::Safe && client.held().any(|it| it.path == *path),
        "waits" => client.awaited().any(|it| it == path),
        "safe" => client.phase() == Phase::Safe,
        "jeopardy" => matches!(client.phase(), Phase::Jeopardy { .. }),
        "expired" => client.phase() == Phase::Expired,
        "events" => compares(call, client.events()),
        other => unreachable!("`{other}` is not in the table of client conditions"),
    }
}

fn has_contents(call: &Call, node: Option<&Node>) -> bool {
    call.text("=")
        .is_none_or(|wanted| node.is_some_and(|it| *it.contents.text == *wanted))
}
