//! A follower of Zab that comes back to the same leader, with a transaction that is committed while it
//! does: by its own acknowledgement from before.

use quorumscope_core::client::State;
use quorumscope_core::ids::ServerId;
use quorumscope_core::script::{ClientAction, Command, Disk, EndpointRef, Operation};
use quorumscope_core::server::ZabTxn;
use quorumscope_core::sim::World;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zab::{self, Phase};
use quorumscope_core::zookeeper::CreateMode;

use super::adversary::server_end;
use crate::dice::Dice;

/// How long a leader's disk is full at most.
const FULL: Duration = Duration::from_millis(280);

/// A leader that cannot write keeps only as many followers as it needs. Clients write, and one of
/// the followers crashes as soon as it has acknowledged that.
pub(crate) fn plan(
    world: &World,
    leader: ServerId,
    at: Time,
    dice: &mut Dice,
) -> Vec<(Time, Command)> {
    let follows = |id: &ServerId| {
        let replica = world.server(*id).and_then(|server| server.zab());
        replica.is_some_and(|it| *id != leader && it.is_serving() && it.leader() == Some(leader))
    };
    let nodes = world.nodes().iter().map(quorumscope_core::sim::Node::id);
    let mut followers: Vec<ServerId> = nodes.filter(follows).collect();
    let needed = usize::from(world.servers()) / 2;
    if needed == 0 || followers.len() < needed {
        return Vec::new();
    }
    let returns = followers.swap_remove(dice.below(followers.len() as u64) as usize);
    let disk = |disk| Command::Disk {
        server: leader.into(),
        disk,
    };
    let mut plan = vec![(at, disk(Disk::Full)), (at + FULL, disk(Disk::Ok))];
    for cut_off in followers.into_iter().skip(needed - 1) {
        let (from, to, both) = (server_end(leader), server_end(cut_off), true);
        plan.push((at, Command::Cut { from, to, both }));
        plan.push((at + FULL, Command::Heal { from, to, both }));
    }
    for (client, node) in world.clients() {
        if node.process().state() == State::Connected {
            let create = Operation::Create {
                path: "/returned".to_owned(),
                data: None,
                mode: CreateMode::PersistentSequential,
                acl: None,
            };
            let action = ClientAction::Request(create);
            plan.push((at, Command::Client { client, action }));
        }
    }
    let acknowledged = at + Duration::from_millis(40 + dice.below(20));
    let server = returns.into();
    plan.push((acknowledged, Command::Crash { server, keep: None }));
    plan.push((acknowledged, Command::Restart { server }));
    plan
}

/// A learner comes back to a leader that has not committed what the learner had acknowledged. The leader
/// stands still until its disk has written and the learner's answer has come, and takes in both at one
/// moment: it has committed something then, and not applied it.
pub(crate) fn strike(world: &World, learner: ServerId, dice: &mut Dice) -> Vec<(Time, Command)> {
    let replica = |id| world.server(id).and_then(|server| server.zab());
    let returns = replica(learner).filter(|it| it.phase() == Phase::Discovery);
    let leader = returns.and_then(|it| it.leader().filter(|_| it.epoch().is_some()));
    let Some(leader) = leader.filter(|id| *id != learner) else {
        return Vec::new();
    };
    let has_acknowledged = |it: &zab::Replica<ZabTxn>| {
        let mut outstanding = it.outstanding();
        outstanding.any(|(_, acks)| acks.contains(&learner))
    };
    if !replica(leader).is_some_and(has_acknowledged) {
        return Vec::new();
    }
    let (now, server) = (world.now(), leader.into());
    let endpoint = EndpointRef::Server(server);
    let disk = Disk::Ok;
    let end = now + Duration::from_millis(20 + dice.below(40));
    vec![
        (now, Command::Pause { endpoint }),
        (now, Command::Disk { server, disk }),
        (end, Command::Resume { endpoint }),
    ]
}
