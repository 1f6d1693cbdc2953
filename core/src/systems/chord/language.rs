//! Chord's operations and conditions in scripts.

use super::circle::{Key, Peer};
use super::settings::Config;
use super::survey::{Survey, nodes_of};
use super::wire::{Operation, Verb};
use super::{Chord, client::Job};
use crate::ids::{ClientId, ServerId};
use crate::kit::the_list;
use crate::kit::{check_lengths, compares};
use crate::sim::World;
use crate::spec::{Call, Mistake, Param, Signature, Type};

const KEY: Param = Param::required("KEY", Type::Text);
const VALUE: Param = Param::required("VALUE", Type::Text);
const SERVER: Param = Param::required("SERVER", Type::Server);
const NUMBER: Param = Param::required("NUMBER", Type::Integer);
const NUMBERS: Param = Param::required("NUMBERS", Type::Text);
const SIGN: Param = Param::required("SIGN", Type::Choice(&["=", "<=", ">="]));

#[rustfmt::skip]
pub(super) static OPERATIONS: &[Signature] = &[
    Signature::new("lookup", &[KEY], "Finds the server that owns the key.", "lookup apple").worded("look up").checked(check_lengths),
    Signature::new("put", &[KEY, VALUE], "Stores a value on the owner of the key.", "put apple red").checked(check_lengths),
    Signature::new("get", &[KEY], "Reads the value from the owner of the key.", "get apple").checked(check_lengths),
];

#[rustfmt::skip]
pub(super) static CONDITIONS: &[Signature] = &[
    Signature::new("settled", &[], "All running servers are in one ring, with the right predecessors and lists, and no keys are moving.", "settled"),
    Signature::new("fingers right", &[], "Every finger of every node in the ring is right.", "fingers right"),
    Signature::new("fingers", &[SERVER, NUMBERS], "The server's fingers are the nodes with these numbers, the shortest first.", "fingers S2 \"14 14 14 21 32 42\"").checked(check_numbers),
    Signature::new("finger", &[SERVER, Param::required("INDEX", Type::Integer), SIGN, NUMBER], "This finger of the server, counted from 1, is the node with this number.", "finger S2 4 = 21"),
    Signature::new("joined", &[SERVER], "All nodes of the server have joined.", "joined S7"),
    Signature::new("successor", &[SERVER, Param::required("NEXT", Type::Server)], "A node of the first server has the second as its first successor.", "successor S1 S4"),
    Signature::new("rings", &[SIGN, NUMBER], "The first live successors form so many rings.", "rings = 2"),
    Signature::new("key", &[KEY, Param::option("on", Type::Server)], "A running server, or this one, holds the key.", "key apple on S2"),
    Signature::new("largest share", &[SIGN, NUMBER], "The busiest server owns so many per cent of the circle, rounded down.", "largest share <= 20"),
];

#[rustfmt::skip]
pub(super) static CLIENT_CONDITIONS: &[Signature] = &[
    Signature::new("answered", &[Param::required("OUTCOME", Type::Choice(&["ok", "missing", "failed"]))], "The client's last operation succeeded, found no value, or failed.", "answered ok"),
    Signature::new("read", &[VALUE], "The client's last answer has this value.", "read red"),
    Signature::new("owner", &[SERVER], "The client's last answer names this owner.", "owner S2"),
    Signature::new("path", &[NUMBERS], "The client's last lookup passed the nodes with these numbers, from its own server to the key's predecessor.", "path \"8 42 51\"").checked(check_numbers),
    Signature::new("hops", &[SIGN, NUMBER], "The client's last lookup asked so many nodes, up to the key's predecessor.", "hops <= 3"),
];

/// The numbers in a text such as `14, 14, 21` or `N8 N42`. A word that is no number gives `None`.
fn numbers(call: &Call) -> impl Iterator<Item = Option<u16>> {
    let words = call.text("NUMBERS").unwrap_or_default().split([' ', ',']);
    let words = words.filter(|word| !word.is_empty());
    words.map(|word| word.trim_start_matches('N').parse().ok())
}

fn check_numbers(call: &Call) -> Result<(), Mistake> {
    if numbers(call).next().is_some() && numbers(call).all(|number| number.is_some()) {
        return Ok(());
    }
    let found = call.text("NUMBERS").unwrap_or_default();
    Err(Mistake::at(found, "numbers of nodes in double quotes"))
}

pub(super) fn operation(call: &Call) -> Operation {
    let text = |name| call.text(name).unwrap_or_default();
    Operation {
        key: Key::new(text("KEY")),
        verb: match call.name() {
            "put" => Verb::Put(text("VALUE").into()),
            "get" => Verb::Get,
            _ => Verb::Lookup,
        },
    }
}

pub(super) fn holds(world: &World, client: Option<ClientId>, call: &Call) -> bool {
    if let Some(id) = client {
        let client = world.clients_of::<Chord>().find(|(it, _)| *it == id);
        let idle = client.filter(|(_, it)| it.waiting.is_empty());
        return idle.is_some_and(|(_, it)| {
            it.finished
                .back()
                .is_some_and(|job| of_job(world, job, call))
        });
    }
    let nodes = call
        .server("SERVER")
        .map_or(&[][..], |it| nodes_of(world, it));
    let mut members = nodes.iter().filter(|it| it.is_member());
    let survey = Survey::of(world);
    match call.name() {
        "settled" => survey.is_settled(),
        "fingers right" => survey.with_stale_fingers() == 0,
        "fingers" => members.any(|node| {
            let fingers = node.shown_fingers();
            fingers
                .map(|finger| finger.map(Peer::number))
                .eq(numbers(call))
        }),
        "finger" => members.any(|node| {
            let mut fingers = (1..).zip(node.shown_fingers());
            fingers.any(|(index, finger)| {
                call.integer("INDEX") == Some(index)
                    && finger.is_some_and(|finger| compares(call, finger.number()))
            })
        }),
        "joined" => members.count() == usize::from(survey.config.virtual_nodes),
        "successor" => members.any(|it| {
            !it.successor().is_padding() && call.server("NEXT") == Some(it.successor().server)
        }),
        "rings" => compares(call, survey.rings().len() as u64),
        "key" => {
            let key = Key::new(call.text("KEY").unwrap_or_default()).shifted(survey.config.shift());
            let mut holders = survey
                .members
                .iter()
                .filter(|it| it.store.contains_key(&key));
            holders.any(|it| call.server("on").is_none_or(|on| on == it.server()))
        }
        "largest share" => {
            let shares = world.nodes().iter().map(|it| survey.share(it.id()));
            compares(call, (shares.max().unwrap_or(0) * 100) >> 16)
        }
        other => unreachable!("`{other}` is not in the table of conditions"),
    }
}

pub(super) fn actual(world: &World, client: Option<ClientId>, call: &Call) -> Option<String> {
    if let Some(id) = client {
        let (_, client) = world
            .clients_of::<Chord>()
            .find(|(other, _)| *other == id)?;
        let is_asked = call.name() == "path" && client.waiting.is_empty();
        let answer = client.finished.back().filter(|_| is_asked)?.answer()?;
        let config = Config::of(world.settings());
        let path = answer
            .path
            .iter()
            .map(|server| (config.place(*server, 0) >> config.shift()).to_string());
        return Some(format!(
            "the path was \"{}\"",
            path.collect::<Vec<_>>().join(" ")
        ));
    }
    if call.name() == "key" {
        let survey = Survey::of(world);
        let key = Key::new(call.text("KEY")?).shifted(survey.config.shift());
        let holders = survey
            .members
            .iter()
            .filter(|node| node.store.contains_key(&key));
        return Some(the_list(
            &format!("servers that hold `{key}`"),
            holders.map(|node| node.server()),
        ));
    }
    let server = call.server("SERVER")?;
    let Some(node) = nodes_of(world, server).iter().find(|node| node.is_member()) else {
        return Some(format!("{server} is not in the ring"));
    };
    Some(match call.name() {
        "fingers" | "finger" => {
            let shown =
                |finger: Option<Peer>| finger.map_or("-".into(), |peer| peer.number().to_string());
            let fingers: Vec<_> = node.shown_fingers().map(shown).collect();
            format!("the fingers of {server} are \"{}\"", fingers.join(" "))
        }
        _ if node.successor().is_padding() => format!("{server} knows no successor"),
        _ => format!(
            "{server} is in the ring, and its successor is {}",
            node.successor().server
        ),
    })
}

fn of_job(world: &World, job: &Job, call: &Call) -> bool {
    let Some(answer) = job.answer() else {
        return call.text("OUTCOME") == Some("failed");
    };
    let value = answer.entry.as_ref().map(|it| &*it.value);
    let is_missing = job.request.operation.verb == Verb::Get && value.is_none();
    match call.name() {
        "answered" => call.text("OUTCOME") == Some(if is_missing { "missing" } else { "ok" }),
        "read" => value == call.text("VALUE"),
        "owner" => call.server("SERVER") == Some(answer.owner.server),
        "path" => {
            let config = Config::of(world.settings());
            let number = |server: &ServerId| Some(config.place(*server, 0) >> config.shift());
            answer.path.iter().map(number).eq(numbers(call))
        }
        "hops" => compares(call, answer.hops() as u64),
        other => unreachable!("`{other}` is not in the table of client conditions"),
    }
}
