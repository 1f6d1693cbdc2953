//! A lock's path as applications share it: with recipes of other kinds, foreign children, and deletions by hand.

use quorumscope_core::client::recipes::Kind;
use quorumscope_core::ids::ClientId;
use quorumscope_core::script::{ClientAction, Operation};
use quorumscope_core::sim::World;
use quorumscope_core::zookeeper::CreateMode;

use super::recipes::begin;
use crate::dice::Dice;

const PATH: &str = "/r/lock";

/// A lock below the lock, whose name sorts before every contender's number.
const NESTED: &str = "/r/lock/0";

const KINDS: &[Kind] = &[
    Kind::Lock,
    Kind::ReadLock,
    Kind::WriteLock,
    Kind::RevocableReadLock,
    Kind::Election,
];

pub(crate) fn act(world: &World, client: ClientId, dice: &mut Dice) -> ClientAction {
    match dice.below(10) {
        0..5 => begin(world, client, (PATH, KINDS), dice),
        5 => begin(world, client, (NESTED, KINDS), dice),
        6 => ClientAction::Request(Operation::Create {
            path: format!("{PATH}/{}", dice.one(&["0", "item-", "owner"])),
            data: None,
            mode: dice.one(&[CreateMode::Persistent, CreateMode::EphemeralSequential]),
            acl: None,
        }),
        _ => ClientAction::Request(Operation::Delete {
            path: victim(world, dice),
            version: None,
        }),
    }
}

/// The znode of a contender, or one of the two paths.
fn victim(world: &World, dice: &mut Dice) -> String {
    let recipes = world
        .clients()
        .flat_map(|(_, node)| node.process().recipes());
    let contenders = recipes
        .filter(|recipe| recipe.call().path.starts_with(PATH))
        .filter_map(|recipe| Some(format!("{}/{}", recipe.call().path, recipe.own()?)));
    let mut paths: Vec<_> = contenders.chain([PATH, NESTED].map(String::from)).collect();
    paths.swap_remove(dice.below(paths.len() as u64) as usize)
}
