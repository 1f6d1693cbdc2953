//! Conditions on the store and on clients.

use super::operations::{COMPARISONS, ID, KEY, NAME};
use super::read::{bytes, comparison, lease};
use crate::etcd::api::{Error, KeyRange, Response};
use crate::etcd::client::{Answer, Client, Failure};
use crate::etcd::state::State;
use crate::etcd::{Etcd, client_of, committed};
use crate::ids::ClientId;
use crate::kit::the_list;
use crate::kit::{NUMBER, compares};
use crate::raft::RaftServer;
use crate::sim::World;
use crate::spec::{Call, Param, Signature, Type};

const ON: Param = Param::option("on", Type::Server);
const VALUE: Param = Param::option("=", Type::Text);
const SIGN: Param = Param::optional("SIGN", Type::Choice(&["=", "!=", "<", "<=", ">", ">="]));

#[rustfmt::skip]
pub(crate) static CONDITIONS: &[Signature] = &[
    Signature::new("key", &[KEY, VALUE, ON], "The key exists, with this value if one is given.", "key color = red on S2"),
    Signature::new("keys", &[Param::required("PREFIX", Type::Text), SIGN, NUMBER, ON], "So many keys have the prefix.", "keys jobs/ = 3"),
    Signature::new("revision", &[SIGN, NUMBER, ON], "The store is at this revision.", "revision >= 4"),
    Signature::new("compacted", &[SIGN, NUMBER, ON], "The store was last compacted at this revision.", "compacted = 3"),
    Signature::new("lease", &[ID, ON], "The lease exists.", "lease 1f").checked(|call| lease(call, "ID").map(drop)),
    Signature::new("compare", &[Param::required("ALL", Type::Calls(|| COMPARISONS)), ON], "These comparisons of a transaction hold.", "compare (version color = 2)"),
];

/// `ok`, the two outcomes of a transaction, and the name of every failure.
static OUTCOMES: [&str; 3 + Error::ALL.len() + Failure::OWN_NAMES.len()] = {
    let mut names = ["ok"; _];
    (names[1], names[2]) = ("SUCCESS", "FAILURE");
    let mut place = 3;
    while place < names.len() {
        names[place] = match (place - 3).checked_sub(Error::ALL.len()) {
            Some(own) => Failure::OWN_NAMES[own],
            None => Error::ALL[place - 3].name(),
        };
        place += 1;
    }
    names
};

#[rustfmt::skip]
pub(crate) static CLIENT_CONDITIONS: &[Signature] = &[
    Signature::new("answered", &[Param::required("OUTCOME", Type::Choice(&OUTCOMES))], "The client's last answer was ok, this branch of a transaction, or this error.", "answered COMPACTED"),
    Signature::new("read", &[KEY, VALUE], "The client's last answer contains the key, with this value if one is given.", "read color = red"),
    Signature::new("holds", &[NAME], "The client believes that it holds the lock or leads the election.", "holds printer"),
    Signature::new("events", &[SIGN, NUMBER], "The client's watches have received so many events.", "events = 3"),
    Signature::new("behind", &[SIGN, NUMBER], "A watch of the client has yet to receive so many events that the store still has.", "behind >= 2"),
    Signature::new("watching", &[SIGN, NUMBER], "The client has so many watches that have not ended.", "watching = 0"),
];

/// Whether a condition holds. Without `on`, the store is the committed one.
pub(crate) fn holds(world: &World, client: Option<ClientId>, call: &Call) -> bool {
    if let Some(id) = client {
        return client_of(world, id).is_some_and(|client| of_client(world, client, call))
            && !(matches!(call.name(), "holds" | "behind" | "watching")
                && world.is_client_killed(id));
    }
    state_for(world, call).is_some_and(|state| of_state(state, call))
}

/// The state that a condition asks about.
fn state_for<'a>(world: &'a World, call: &Call) -> Option<&'a State> {
    let server = match call.server("on") {
        Some(id) => world.node(id)?.server_of::<Etcd>(),
        None => committed(world),
    };
    server.map(RaftServer::state)
}

pub(crate) fn actual(world: &World, client: Option<ClientId>, call: &Call) -> Option<String> {
    if let Some(id) = client {
        let client = client_of(world, id).filter(|_| call.name() == "holds")?;
        let locks = client.locks().map(|(name, _)| {
            format!(
                "{name} ({})",
                if client.holds(name) {
                    "held"
                } else {
                    "not held"
                }
            )
        });
        return Some(the_list(&format!("locks and elections of {id}"), locks));
    }
    let state = state_for(world, call)?;
    let store = &state.store;
    match call.name() {
        "key" => Some(match store.get(&bytes(call, "KEY")) {
            Some(kv) => format!("{} has the value {}", kv.key, kv.value),
            None => format!("there is no key {}", bytes(call, "KEY")),
        }),
        "lease" => {
            let leases = store.leases().map(|(id, _)| match state.number_of(id) {
                number if number == id.0 => id.to_string(),
                number => format!("{id} (a lock's, or {number:x} for short)"),
            });
            Some(the_list("leases", leases))
        }
        "compare" => {
            let keys = call.calls("ALL").iter().filter_map(|part| {
                let key = comparison(part).ok()?.keys.key;
                Some(
                    store
                        .get(&key)
                        .map_or(format!("there is no key {key}"), |kv| {
                            format!(
                                "{key} has the value {}, version {}, create {}, mod {} and lease {}",
                                kv.value, kv.version, kv.create_revision, kv.mod_revision, kv.lease
                            )
                        }),
                )
            });
            Some(keys.collect::<Vec<_>>().join("; "))
        }
        _ => None,
    }
}

fn of_state(state: &State, call: &Call) -> bool {
    let store = &state.store;
    match call.name() {
        "key" => store
            .get(&bytes(call, "KEY"))
            .is_some_and(|kv| has_value(call, &kv.value)),
        "keys" => compares(
            call,
            store
                .pairs(&KeyRange::prefix(bytes(call, "PREFIX")), 0)
                .count() as i64,
        ),
        "revision" => compares(call, store.revision()),
        "compacted" => compares(call, store.compacted()),
        "lease" => lease(call, "ID").is_ok_and(|id| store.lease(state.resolve(id)).is_some()),
        "compare" => call
            .calls("ALL")
            .iter()
            .all(|it| comparison(it).is_ok_and(|it| store.holds(&it))),
        other => unreachable!("`{other}` is not in the table of conditions"),
    }
}

fn of_client(world: &World, client: &Client, call: &Call) -> bool {
    let response = match client.last_answer() {
        Some(Ok(Answer::Reply(reply))) => Some(&reply.response),
        _ => None,
    };
    match call.name() {
        "answered" => match (client.last_answer(), call.text("OUTCOME")) {
            (Some(Err(failure)), name) => name == Some(failure.name()),
            (Some(Ok(_)), Some("ok")) => true,
            (_, Some("SUCCESS")) => matches!(
                response,
                Some(Response::Txn {
                    succeeded: true,
                    ..
                })
            ),
            (_, Some("FAILURE")) => matches!(
                response,
                Some(Response::Txn {
                    succeeded: false,
                    ..
                })
            ),
            _ => false,
        },
        "read" => response.is_some_and(|response| contains(response, call)),
        "holds" => client.holds(&bytes(call, "NAME")),
        "events" => compares(call, client.events() as i64),
        "watching" => compares(call, client.watchers().count() as i64),
        "behind" => client.watchers().filter(|it| it.next > 0).any(|watcher| {
            let batch = committed(world)
                .and_then(|it| it.store().events(&watcher.watch, watcher.next).ok());
            batch.is_some_and(|it| compares(call, it.events.len() as i64))
        }),
        other => unreachable!("`{other}` is not in the table of client conditions"),
    }
}

fn contains(response: &Response, call: &Call) -> bool {
    match response {
        Response::Range(range) => {
            let key = bytes(call, "KEY");
            range
                .kvs
                .iter()
                .any(|kv| kv.key == key && has_value(call, &kv.value))
        }
        Response::Txn { responses, .. } => responses.iter().any(|inner| contains(inner, call)),
        _ => false,
    }
}

fn has_value(call: &Call, value: &[u8]) -> bool {
    call.text("=")
        .is_none_or(|wanted| wanted.as_bytes() == value)
}
