//! What a reader sees and can try: the state line, ideas, the stage and the board.

use super::client::Caller;
use super::language::{account, ledger};
use super::server::{Exporter, Server};
use super::{CALL_TIMEOUT, REGISTRY, Rpc, exporters};
use crate::ids::{Endpoint, ServerId};
use crate::kit::{self, ask};
use crate::scene::{Cell, Look, Place, Scene, Table, Tone};
use crate::sentence::{Sentence, Urgency, join, words};
use crate::sim::World;
use crate::systems::Idea;
use crate::view::form::{Fields, Phrase};

/// How many calls each table shows.
const ROWS: usize = 5;

fn exporter(world: &World, id: ServerId) -> Option<&Exporter> {
    kit::server_of::<Rpc>(world, id)?.exporter()
}

fn balance(world: &World, id: ServerId) -> u64 {
    ledger(world, id).map_or(0, super::server::Ledger::balance)
}

/// What holds up a caller although its own link is in order.
fn hindrances(world: &World) -> impl Iterator<Item = Sentence> {
    let timeout = world.settings().service.duration(&CALL_TIMEOUT);
    exporters(world).filter_map(move |(id, name)| {
        let mut calls = kit::open_operations::<Caller>(world);
        let (caller, _) = calls.find(|(_, operation)| account(&operation.call) == name)?;
        if caller.server == id {
            exporter(world, id).filter(|server| server.disk.pending() > 0)?;
            let limit = words!["No limit ends a call while its server runs and can be reached."];
            let waits = words![id, " has a call to finish"];
            return Some(kit::slow_disk(world, id, timeout)?.tell(waits, limit));
        }
        let registry = kit::server_of::<Rpc>(world, REGISTRY)?;
        matches!(registry, Server::Registry(known) if !known.contains_key(name)).then_some(())?;
        let obstacle = kit::obstacle(world, REGISTRY.into(), id, timeout)?;
        let waits = words![REGISTRY, " waits for ", id, format!(" to register {name}")];
        Some(obstacle.tell(waits, words!["Until then, no caller can bind."]))
    })
}

pub(super) fn state_line(world: &World) -> Vec<Sentence> {
    let mut sentences = kit::tell_clients::<Caller>(world, |client, operation| {
        let account = account(&operation.call);
        let wants = match client.stub.bindings.get(account) {
            None => format!("to name the server of {account}"),
            Some((_, None)) => "to tell its export number".to_owned(),
            Some(_) => format!("to answer “{}”", operation.label),
        };
        Some(match client.unanswered {
            0 | 1 => wants,
            count => format!("{wants} (attempt {count})"),
        })
    });
    if let Some(last) = kit::last_finished::<Caller>(world).filter(|it| it.result.is_err()) {
        let knows = match last.outcome() {
            "UNBOUND" => " could not bind, so it never sent that call.",
            _ => " cannot know whether that call ran.",
        };
        sentences.push(Sentence::of_system(
            Urgency::Notable,
            words![last.operation.ticket.client, knows],
        ));
    }
    sentences.extend(hindrances(world));
    let balances = exporters(world)
        .map(|(id, account)| words![format!("{account} has {} on ", balance(world, id)), id]);
    sentences.push(Sentence::of_system(
        Urgency::Calm,
        words!["The account ", join(balances.collect()), "."],
    ));
    kit::tell_servers(world, sentences)
}

pub(super) fn ideas(world: &World) -> Vec<Idea> {
    let mut ideas = Vec::new();
    if let Some((client, _)) =
        kit::open_operations::<Caller>(world).find(|(it, _)| it.server != REGISTRY)
    {
        ideas.push(Idea::new(
            format!("crash {} during the call", client.server),
            format!("crash {}", client.server),
        ));
    }
    let mut deposits =
        kit::free_client(world, 0).map_or_else(Vec::new, |it| acts(world, it.into()));
    deposits.truncate(2);
    ideas.extend(deposits);
    if world.network().dropped_kinds().is_empty() {
        ideas.push(Idea::new("lose every result", "drop all Result"));
    }
    ideas.push(Idea::new("crash S2", "crash S2"));
    ideas
}

pub(super) fn acts(world: &World, on: Endpoint) -> Vec<Idea> {
    let (client, account) = match on {
        Endpoint::Client(client) => (Some(client), "alice"),
        Endpoint::Server(server) => match exporters(world).find(|(id, _)| *id == server) {
            Some((_, account)) => (kit::free_client(world, 0), account),
            None => return Vec::new(),
        },
    };
    let acts = [
        ("deposit 10, at most once", format!("deposit {account} 10")),
        (
            "deposit 10, at least once",
            format!("deposit {account} 10 --at-least-once"),
        ),
        (
            "make a slow deposit",
            format!("deposit {account} 10 --takes 500ms"),
        ),
        ("read the balance", format!("balance {account}")),
    ];
    acts.iter()
        .filter_map(|(label, line)| Some(ask(client?, *label, line)))
        .collect()
}

pub(super) fn scene(world: &World) -> Scene {
    let registry = Look::new(
        Place::Tier(0),
        "registry",
        "The registry tells callers which server has an account",
    );
    let accounts = exporters(world).map(|(id, account)| {
        let is_busy =
            exporter(world, id).is_some_and(|it| it.running.len() + it.disk.pending() > 0);
        let badge = match balance(world, id) {
            balance @ 0..100_000 => balance.to_string(),
            balance => format!("{}k", balance / 1_000),
        };
        Look::new(
            Place::Tier(0),
            account,
            "The server runs the calls on this account, and shows its balance",
        )
        .badge(badge, if is_busy { Tone::Busy } else { Tone::Plain })
    });
    Scene {
        servers: std::iter::once(registry).chain(accounts).collect(),
        ..Scene::default()
    }
}

pub(super) fn board(world: &World) -> Vec<Table> {
    let (mut runs, mut memory) = (Vec::new(), Vec::new());
    for (id, _) in exporters(world) {
        let latest: Vec<_> = ledger(world, id)
            .into_iter()
            .flat_map(|it| it.0.latest(ROWS))
            .collect();
        for (place, (call, balance)) in latest.iter().enumerate() {
            let name = if latest[..place]
                .iter()
                .any(|(it, _)| it.ticket == call.ticket)
            {
                Cell::new(format!("{} again", call.ticket)).tone(Tone::Warning)
            } else {
                Cell::new(call.ticket.to_string())
            };
            runs.push(vec![
                Cell::of(id),
                name,
                Cell::new(call.procedure.to_string()),
                Cell::new(balance.to_string()),
            ]);
        }
        for last in exporter(world, id)
            .into_iter()
            .flat_map(|it| it.callers.values())
        {
            let result = last.result.map_or_else(
                || Cell::new("runs").tone(Tone::Busy),
                |it| Cell::new(it.to_string()),
            );
            memory.push(vec![
                Cell::of(id),
                Cell::new(last.ticket.to_string()),
                result,
            ]);
        }
    }
    vec![
        kit::operations_table::<Caller>(world, ROWS),
        Table::new(
            "What servers ran",
            ["Server", "Call", "Procedure", "Balance"],
            runs,
            "No call has run yet.",
        ),
        Table::new(
            "What servers remember",
            ["Server", "Last call", "Result"],
            memory,
            "No server remembers a call.",
        ),
    ]
}

pub(super) fn inspect(world: &World, of: Endpoint) -> Vec<(&'static str, String)> {
    match of {
        Endpoint::Server(id) => match kit::server_of::<Rpc>(world, id) {
            Some(Server::Registry(servers)) => servers
                .iter()
                .map(|(account, server)| (*account, server.to_string()))
                .collect(),
            Some(Server::Exporter(it)) => vec![
                ("export number", it.export.to_string()),
                ("balance", it.disk.stored.balance().to_string()),
                ("running calls", it.running.len().to_string()),
            ],
            None => Vec::new(),
        },
        Endpoint::Client(id) => {
            let bindings = kit::client_of::<Caller>(world, id)
                .into_iter()
                .flat_map(|it| &it.stub.bindings);
            let bound = bindings.filter_map(|(account, (server, export))| {
                Some((*account, format!("{server}, export number {}", (*export)?)))
            });
            bound.collect()
        }
    }
}

/// The words on an arrow: a call with its procedure, and a result with its value.
#[expect(clippy::unnecessary_wraps, reason = "the feed may leave a message out")]
pub(super) fn caption(kind: &'static str, fields: &Fields) -> Option<String> {
    Some(match (kind, fields) {
        ("Call", [(_, call), (_, procedure), ..]) => format!("call {call}: {procedure}"),
        ("Result", [_, (name, value)]) => format!("{name} {value}"),
        ("Lookup", [(_, account)]) => format!("where is {account}?"),
        ("Address", [_, (_, server)]) => format!("at {server}"),
        ("Bound", [(name, number)]) => format!("{name} {number}"),
        _ => kind.to_lowercase(),
    })
}

/// The callers stand between the registry and the servers, so that no call crosses the registry.
pub(super) fn lanes(world: &World) -> Vec<Endpoint> {
    let callers = world.clients_of::<Rpc>().map(|(id, _)| Endpoint::from(id));
    let servers = exporters(world).map(|(id, _)| id.into());
    std::iter::once(REGISTRY.into())
        .chain(callers)
        .chain(servers)
        .collect()
}

/// The balances, as the disks have them.
#[expect(clippy::unnecessary_wraps, reason = "the feed may have no value")]
pub(super) fn gauge(world: &World) -> Option<(&'static str, Phrase)> {
    let balances: Vec<_> = exporters(world)
        .map(|(id, _)| balance(world, id).to_string())
        .collect();
    Some(("balance", (balances.join(" · "), Tone::Plain)))
}
