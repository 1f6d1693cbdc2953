//! What conditions, state lines and boards say about the clients of every such service.

use super::{Finished, Operation, Requester, Stub, obstacle};
use crate::ids::{ClientId, ServerId};
use crate::scene::{Cell, Table, Tone};
use crate::sentence::{Sentence, Urgency, verb, words};
use crate::sim::host::Service;
use crate::sim::{Node, World};
use crate::sorting::SharedSort;
use crate::spec::{Call, Mistake, Param, Type};
use crate::systems::Idea;

pub(crate) const SIGN: Param =
    Param::required("SIGN", Type::Choice(&["=", "!=", "<", "<=", ">", ">="]));
pub(crate) const NUMBER: Param = Param::required("NUMBER", Type::Integer);

/// Whether a number compares as the call's [`SIGN`] and [`NUMBER`] say. Without a sign, the call's number is a minimum.
pub(crate) fn compares(call: &Call, number: impl Into<i128>) -> bool {
    let order = number
        .into()
        .cmp(&call.integer("NUMBER").unwrap_or(0).into());
    match call.text("SIGN") {
        Some("!=") => order.is_ne(),
        Some("<") => order.is_lt(),
        Some("<=") => order.is_le(),
        Some(">") => order.is_gt(),
        Some("=") => order.is_eq(),
        _ => order.is_ge(),
    }
}

/// `the leases are: 1, 2f`, or `there are no leases`.
pub(crate) fn the_list<T: ToString>(plural: &str, items: impl Iterator<Item = T>) -> String {
    let items: Vec<_> = items.map(|item| item.to_string()).collect();
    if items.is_empty() {
        return format!("there are no {plural}");
    }
    format!("the {plural} are: {}", items.join(", "))
}

/// Refuses a number outside its limits.
pub(crate) fn is_between(
    call: &Call,
    name: &str,
    (least, most): (i64, i64),
    expected: &'static str,
) -> Result<(), Mistake> {
    match call.integer(name) {
        Some(number) if number < least || number > most => {
            Err(Mistake::at(&number.to_string(), expected))
        }
        _ => Ok(()),
    }
}

/// Refuses a `KEY` or `VALUE` that is empty, or too long for the pictures.
pub(crate) fn check_lengths(call: &Call) -> Result<(), Mistake> {
    let mut texts = ["KEY", "VALUE"].into_iter().filter_map(|it| call.text(it));
    match texts.find(|it| !(1..=40).contains(&it.chars().count())) {
        Some(text) => Err(Mistake::at(
            &super::brief(text),
            "a text of 1 to 40 characters",
        )),
        None => Ok(()),
    }
}

/// A server, while it runs.
pub(crate) fn server_of<S: Service>(world: &World, id: ServerId) -> Option<&S::Server> {
    world.node(id)?.server_of::<S>()
}

pub(crate) fn client_of<T: Stub>(world: &World, id: ClientId) -> Option<&Requester<T>> {
    world.client_in::<T::Service>(id)
}

fn is_live(world: &World, id: ClientId) -> bool {
    world
        .client_outline(id)
        .is_some_and(|it| it.server.is_some())
}

/// The live clients that work on an operation.
pub(crate) fn open_operations<T: Stub>(
    world: &World,
) -> impl Iterator<Item = (&Requester<T>, &Operation)> {
    let live = world
        .clients_of::<T::Service>()
        .filter(|(id, _)| is_live(world, *id));
    live.filter_map(|(_, client)| Some((client, client.open()?)))
}

/// The operation of any client that ended last, unless that client has begun another: its end would read as the new one's.
pub(crate) fn last_finished<T: Stub>(world: &World) -> Option<&Finished<T::Answer>> {
    let last = world
        .clients_of::<T::Service>()
        .filter_map(|(_, it)| it.history.last());
    let last = last.max_by_key(|it| it.ended)?;
    let client = last.operation.ticket.client;
    let is_idle = open_operations::<T>(world).all(|(_, it)| it.ticket.client != client);
    is_idle.then_some(last)
}

/// The `nth` client, from 0, that can begin an operation now.
pub(crate) fn free_client(world: &World, nth: usize) -> Option<ClientId> {
    let is_free = |id: &ClientId| {
        let outline = world.client_outline(*id);
        outline
            .is_none_or(|it| it.server.is_some() && it.pending == 0 && !world.is_client_paused(*id))
    };
    (0..ClientId::LIMIT)
        .filter_map(ClientId::from_position)
        .filter(is_free)
        .nth(nth)
}

pub(crate) fn ask(client: ClientId, label: impl Into<String>, operation: &str) -> Idea {
    Idea::new(label, format!("client {client} {operation}"))
}

/// The lines that end all clients, so that a check of recovery has the servers to itself.
pub(crate) fn kill_clients(world: &World) -> Vec<String> {
    let live = world
        .service_clients()
        .filter(|(id, _)| is_live(world, *id));
    live.map(|(id, _)| format!("client {id} kill")).collect()
}

/// A sentence for each client that waits, and one for the last answer. `wants` completes "A waits for S2 …".
pub(crate) fn tell_clients<T: Stub>(
    world: &World,
    wants: impl Fn(&Requester<T>, &Operation) -> Option<String>,
) -> Vec<Sentence> {
    let mut sentences = Vec::new();
    for (client, operation) in open_operations::<T>(world) {
        let (id, server, wanted) = (
            operation.ticket.client,
            client.server,
            wants(client, operation),
        );
        let waits = words![
            id,
            " waits for ",
            server,
            " ",
            wanted.as_deref().unwrap_or("to answer")
        ];
        let timeout = client.stub.timeout();
        let limit = match client.stub.limit(operation) {
            Some(limit) => words![id, format!(" gives up after {limit}.")],
            None => words![id, " never gives up."],
        };
        sentences.push(match obstacle(world, id.into(), server, timeout) {
            _ if world.is_client_paused(id) => {
                let parts = words![
                    id,
                    format!(" is paused in the middle of “{}”.", operation.label)
                ];
                Sentence::of_system(Urgency::Notable, parts)
            }
            Some(obstacle) => obstacle.tell(waits, limit),
            None if wanted.is_none() => continue,
            None if world.now() > operation.ticket.began + timeout => {
                Sentence::of_system(Urgency::Deciding, words![waits, ". ", limit])
            }
            None => Sentence::of_system(Urgency::Deciding, words![waits, "."]),
        });
    }
    sentences.extend(last_finished::<T>(world).map(|last| {
        let (id, label, text) = (
            last.operation.ticket.client,
            &last.operation.label,
            last.text(),
        );
        let limit = last.limit.as_ref();
        let limit = limit.map_or_else(String::new, |limit| format!(" It gave up after {limit}."));
        match last.result {
            Ok(_) => Sentence::of_system(
                Urgency::Calm,
                words![id, format!(" has the answer to “{label}”: {text}.")],
            ),
            Err(_) => Sentence::of_system(
                Urgency::Notable,
                words![id, format!(" got the error {text} for “{label}”.{limit}")],
            ),
        }
    }));
    sentences
}

/// Adds the servers that are down or paused, unless a sentence says so already, and puts the most urgent sentence first.
pub(crate) fn tell_servers(world: &World, mut sentences: Vec<Sentence>) -> Vec<Sentence> {
    let is_down: fn(&Node) -> bool = |it| !it.is_up();
    for (state, is_so) in [("down", is_down), ("paused", Node::is_paused)] {
        let ids: Vec<_> = world
            .nodes()
            .iter()
            .filter(|it| is_so(it))
            .map(Node::id)
            .collect();
        // An obstacle that names an absent server has given its absence as the reason.
        let is_said = |id: &ServerId| {
            let mut stuck = sentences
                .iter()
                .filter(|said| said.urgency == Urgency::Stuck);
            stuck.any(|said| said.names((*id).into()))
        };
        if !ids.iter().all(is_said) {
            let parts = words![&ids[..], verb(ids.len(), " is ", " are "), state, "."];
            sentences.push(Sentence::of_system(Urgency::Notable, parts));
        }
    }
    sentences.shared_sort_by_key(|it| it.urgency);
    sentences
}

/// The latest operations of all clients, with what they saw.
pub(crate) fn operations_table<T: Stub>(world: &World, count: usize) -> Table {
    let clients = world.clients_of::<T::Service>();
    let mut rows: Vec<_> = clients
        .flat_map(|(_, client)| client.history.latest(count))
        .map(|it| {
            let tone = if it.result.is_ok() {
                Tone::Good
            } else {
                Tone::Warning
            };
            (&it.operation, Cell::new(it.text()).tone(tone))
        })
        .collect();
    rows.extend(
        open_operations::<T>(world).map(|(_, it)| (it, Cell::new("waits").tone(Tone::Busy))),
    );
    rows.shared_sort_by_key(|(it, _)| it.ticket.began);
    let older = rows.len().saturating_sub(count);
    let rows = rows.into_iter().skip(older).map(|(it, answer)| {
        let name = Cell::new(it.ticket.to_string()).about(it.ticket.client);
        vec![name, Cell::new(&*it.label), answer]
    });
    Table::new(
        "What clients saw",
        ["Request", "Operation", "Answer"],
        rows,
        "No client has asked yet.",
    )
}
