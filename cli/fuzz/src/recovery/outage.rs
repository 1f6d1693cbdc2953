//! For some seconds, no majority exists anywhere. ZooKeeper then disconnects every client, and expires no session:
//! the next leader gives each its full timeout (`LeaderZooKeeperServer.createSessionTracker`).

use quorumscope_core::ids::ServerId;
use quorumscope_core::raft::Configuration;
use quorumscope_core::sim::{Node, World};
use quorumscope_core::spec::Ability;
use quorumscope_core::view::leader_of;

use super::calm::{self, Failed};
use super::tenants::{self, Tenants};
use crate::dice::Dice;
use crate::faults::incidents::list;
use crate::faults::lasting::Majority;
use crate::trial::Trial;

/// The znode that the tenants watch.
const NEWS: &str = "reunion";

/// New tenants move into a whole cluster. They must notice the outage, and have their sessions and watches after it.
/// An etcd client is owed neither: it stays connected, and gives its lease up when no leader renews it.
pub(super) fn survive(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    if !trial.world.settings().protocol.has(Ability::Znodes) {
        return Ok(());
    }
    // An old client might accept a read-only server, or still have a change of members on its way.
    calm::dismiss_clients(trial);
    let mut tenants = Tenants::move_in(trial, NEWS, 100, dice);
    let Some((leader, members)) = leadership(&trial.world) else {
        return Ok(());
    };
    let groups = minorities(&trial.world, &members, dice);
    for group in groups.iter().filter(|group| !group.contains(&leader)) {
        tenants.note_failing(trial, group);
    }
    strike(trial, &groups, leader, dice);
    tenants.notice_outage(trial).map_err(|failed| Failed {
        premise: "no majority exists".to_owned(),
        ..failed
    })?;
    trial.pass(dice.span(1_000_000, 6_000_000));
    calm::end_faults(trial);
    let whole = Majority {
        sound: members.voters().to_vec(),
        faulty: Vec::new(),
    };
    tenants::write(trial, &whole, NEWS)?;
    tenants.ask(trial, &whole)
}

/// The leader and its members, if all servers go by these members and none of them is a majority on its own.
fn leadership(world: &World) -> Option<(ServerId, Configuration)> {
    let leader = leader_of(world).filter(|leader| world.is_configuration_committed(*leader))?;
    let members = world.configuration_of(leader)?;
    let agrees = |node: &Node| world.configuration_of(node.id()).as_ref() == Some(&members);
    (members.voters().len() > 1 && world.nodes().iter().all(agrees)).then_some((leader, members))
}

/// Splits the servers at random into few groups, none of which is a majority.
fn minorities(world: &World, members: &Configuration, dice: &mut Dice) -> Vec<Vec<ServerId>> {
    let mut left: Vec<_> = world.nodes().iter().map(Node::id).collect();
    let mut groups: Vec<Vec<ServerId>> = Vec::new();
    while !left.is_empty() {
        let server = left.swap_remove(dice.below(left.len() as u64) as usize);
        let has_room = |group: &&mut Vec<ServerId>| {
            !members.is_majority(|voter| voter == server || group.contains(&voter))
        };
        match groups.iter_mut().find(has_room) {
            Some(group) => group.push(server),
            None => groups.push(vec![server]),
        }
    }
    groups
}

/// The first group keeps running. Each other group crashes, is paused, or is cut off from the rest.
fn strike(trial: &mut Trial, groups: &[Vec<ServerId>], leader: ServerId, dice: &mut Dice) {
    let mut sides = vec![list(&groups[0])];
    for group in &groups[1..] {
        let verb = match dice.below(4) {
            0 => "crash",
            // A leader that resumes expires the overdue sessions, as ZooKeeper's does.
            1 if !group.contains(&leader) => "pause",
            _ => {
                sides.push(list(group));
                continue;
            }
        };
        for server in group {
            trial.order(&format!("{verb} {server}"));
        }
    }
    if sides.len() > 1 {
        trial.order(&format!("partition {}", sides.join(" | ")));
    }
}
