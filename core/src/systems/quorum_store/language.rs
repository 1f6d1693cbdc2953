//! Operations and conditions in scripts.

use super::QuorumStore;
use super::client::Session;
use super::config::{Config, MAX_SERVERS};
use super::disk::Disk;
use super::version::Text;
use crate::ids::{ClientId, ServerId};
use crate::kit::the_list;
use crate::kit::{self, NUMBER, SIGN, compares};
use crate::sim::World;
use crate::spec::{Call, Mistake, Param, Signature, Type};

const KEY: Param = Param::required("KEY", Type::Text);
const VALUE: Param = Param::required("VALUE", Type::Text);
const R: Param = Param::option("--r", Type::Integer);
const W: Param = Param::option("--w", Type::Integer);

#[rustfmt::skip]
pub(super) const OPERATIONS: &[Signature] = &[
    Signature::new("get", &[KEY, R], "Reads all versions of a key that R servers know.", "get cart").checked(check_request),
    Signature::new("put", &[KEY, VALUE, W], "Writes a version that replaces those that the client has seen.", "put cart milk").checked(check_request),
    Signature::new("delete", &[KEY, W], "Writes a version without a value.", "delete cart").checked(check_request),
];

#[rustfmt::skip]
pub(super) const CONDITIONS: &[Signature] = &[
    Signature::new("copy", &[KEY, VALUE, Param::option("on", Type::Server)], "Some disk, or this one, has the value in a copy or a hint.", "copy cart milk on S2"),
    Signature::new("hints", &[SIGN, NUMBER], "The stand-ins keep so many hints.", "hints = 0"),
    Signature::new("tombstones", &[SIGN, NUMBER], "All disks together keep so many tombstones.", "tombstones = 0"),
    Signature::new("converged", &[], "All replicas of each key have the same versions, and no hint is left.", "converged"),
];

#[rustfmt::skip]
pub(super) const CLIENT_CONDITIONS: &[Signature] = &[
    Signature::new("answered", &[Param::required("OUTCOME", Type::Choice(&["ok", "UNAVAILABLE", "TIMEOUT"]))], "The client's last operation got an answer, or ended with this error.", "answered ok"),
    Signature::new("got", &[VALUE], "The client's last operation was a read that returned this value, perhaps among others.", "got milk"),
    Signature::new("values", &[SIGN, NUMBER], "The client's last operation was a read that returned so many values.", "values = 2"),
];

fn check_request(call: &Call) -> Result<(), Mistake> {
    match call.integer(R.name).or(call.integer(W.name)) {
        Some(size) if !(1..=MAX_SERVERS.into()).contains(&size) => {
            Err(Mistake::at(&size.to_string(), "a quorum from 1 to 13"))
        }
        _ => kit::check_lengths(call),
    }
}

pub(super) fn key(call: &Call) -> &str {
    call.text("KEY").unwrap_or_default()
}

/// All disks, also those of crashed servers.
pub(super) fn disks(world: &World) -> impl Iterator<Item = (ServerId, &Disk)> {
    world
        .nodes()
        .iter()
        .filter_map(|node| Some((node.id(), node.disk_of::<QuorumStore>()?)))
}

/// Each hint: its stand-in, its key and its replica.
pub(super) fn hints(world: &World) -> impl Iterator<Item = (ServerId, &Text, ServerId)> {
    let copies = disks(world).flat_map(|(id, disk)| {
        disk.copies
            .keys()
            .map(move |(key, replica)| (id, key, *replica))
    });
    copies.filter(|(id, _, replica)| id != replica)
}

fn is_converged(world: &World) -> bool {
    let config = Config::of(world.settings());
    let disk = |id| world.node(id).and_then(|it| it.disk_of::<QuorumStore>());
    disks(world).all(|(id, own)| {
        own.copies.iter().all(|((key, replica), versions)| {
            *replica == id
                && config
                    .replicas(key)
                    .all(|other| disk(other).is_some_and(|it| it.copy(key, other) == *versions))
        })
    })
}

pub(super) fn actual(world: &World, call: &Call) -> Option<String> {
    let key = (call.name() == "copy").then(|| key(call).into())?;
    let copies = disks(world).flat_map(|(id, disk)| {
        let values = disk
            .of_key(&key)
            .flat_map(|(_, versions)| versions.values());
        values
            .map(|value| format!("{value} on {id}"))
            .collect::<Vec<_>>()
    });
    Some(the_list(&format!("copies of {key}"), copies))
}

pub(super) fn holds(world: &World, client: Option<ClientId>, call: &Call) -> bool {
    let client = client.and_then(|id| kit::client_of::<Session>(world, id));
    let read = client
        .and_then(|it| it.last_answer())
        .filter(|it| it.is_read);
    let is_meant = |value: &str| call.text("VALUE") == Some(value);
    match call.name() {
        "answered" => client
            .and_then(|it| it.history.last())
            .is_some_and(|it| call.text("OUTCOME") == Some(it.outcome())),
        "got" => read.is_some_and(|it| it.versions.values().any(is_meant)),
        "values" => read.is_some_and(|it| compares(call, it.versions.values().count() as u64)),
        "hints" => compares(call, hints(world).count() as u64),
        "tombstones" => {
            let copies = disks(world).flat_map(|(_, disk)| disk.copies.values());
            let versions = copies.flat_map(|copy| copy.0.iter());
            compares(
                call,
                versions.filter(|version| version.value.is_none()).count() as u64,
            )
        }
        "converged" => is_converged(world),
        _ => disks(world).any(|(id, disk)| {
            call.server("on").is_none_or(|it| it == id)
                && disk
                    .of_key(&key(call).into())
                    .any(|(_, it)| it.values().any(is_meant))
        }),
    }
}
