//! What the commands of an act mean in a cluster with another leader, or with another number of servers.

use std::mem::discriminant;
use std::ops::Range;

use super::branch::Branch;
use crate::ids::ServerId;
use crate::script::{Command, EndpointRef, ServerRef};
use crate::sim::World;
use crate::sim::health::{Side, leader_of};

/// The cluster to which a command was given, as far as the command's meaning depends on it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Origin {
    /// The number of servers with which the run began, and the number before the command.
    founders: u16,
    servers: u16,
    leader: Option<ServerId>,
    /// Whether the act has chosen the command's servers by their places beside the leader.
    is_anchored: bool,
    /// The side of a partition on which a request was made.
    side: Option<Side>,
}

/// Why a command has no meaning in another cluster.
#[derive(Clone, Copy, Debug, thiserror::Error)]
pub(super) enum Unmatched {
    #[error("this cluster has no server in place of {0}")]
    Server(ServerId),
    #[error("the request went to the majority's side, which has no leader in this cluster")]
    MajorityLeader,
    #[error("the request went to the minority's side, which has no leader in this cluster")]
    MinorityLeader,
}

impl Branch {
    /// The places of the commands that are one act with the command at `place`.
    pub(super) fn act_at(&self, place: usize) -> Range<usize> {
        let first = self.executions[..=place]
            .iter()
            .rposition(|execution| !execution.continues);
        let later = self.executions[place + 1..]
            .iter()
            .take_while(|execution| execution.continues);
        first.unwrap_or(0)..place + 1 + later.count()
    }

    /// The command at `place`, in the words in which it is repeated. Only a leader accepts a request, so a request that the
    /// leader received is meant for the leader, although a recording names the server. A reader's partition that
    /// lists its sides only because a server was stopped is meant by its name.
    pub(super) fn meant(&self, place: usize) -> Option<Command> {
        let mut command = self.asked(place)?.clone();
        let execution = self.executions[place];
        if let Some(split) = execution.split.filter(|_| execution.is_readers) {
            return Some(Command::Split(split));
        }
        if let Command::DirectWrite { server } | Command::NamedWrite { server, .. } = &mut command
            && execution.leader.map(ServerRef::Id) == Some(*server)
        {
            *server = ServerRef::Leader;
        }
        Some(command)
    }

    pub(super) fn origin(&self, place: usize) -> Origin {
        let (act, execution) = (self.act_at(place), self.executions[place]);
        let mut commands = act.clone().filter_map(|place| self.asked(place).cloned());
        let is_anchored = act.len() > 1
            && commands.any(|mut command| command.servers_mut().contains(&&mut ServerRef::Leader));
        Origin {
            founders: self.recording.header.servers,
            servers: execution.servers,
            leader: execution.leader,
            is_anchored,
            side: execution.side,
        }
    }
}

impl Origin {
    /// Whether the command needs a leader that `world` does not have yet, but may still elect.
    pub(super) fn awaits_leader(self, world: &World) -> bool {
        self.is_anchored && self.leader.is_some() && leader_of(world).is_none()
            || self.side == Some(Side::Majority) && Side::Majority.leader(world).is_none()
    }

    /// Whether the command is a request to a minority's leader.
    pub(super) fn is_in_minority(self) -> bool {
        self.side == Some(Side::Minority)
    }

    /// Whether `repeated` can be what [`Self::adapt`] has made of `command` after waiting for the cluster.
    pub(super) fn may_become(self, command: &Command, repeated: &Command) -> bool {
        let is_reworded = self.is_anchored
            || self.side.is_some()
            || matches!(
                command,
                Command::Reconfigure { .. } | Command::LeaveJoint { .. }
            );
        command == repeated || is_reworded && discriminant(command) == discriminant(repeated)
    }

    /// The command that means the same in `world`, which began with `founders` servers.
    pub(super) fn adapt(
        self,
        command: &Command,
        world: &World,
        founders: u16,
    ) -> Result<Command, Unmatched> {
        if let Command::Split(split) = command {
            return Ok(split.among_running(world).unwrap_or(Command::Split(*split)));
        }
        let mut command = command.clone();
        if let Command::DirectWrite { server } | Command::NamedWrite { server, .. } = &mut command
            && let Some(side) = self.side
        {
            *server = side.leader(world).map(ServerRef::Id).ok_or(match side {
                Side::Majority => Unmatched::MajorityLeader,
                Side::Minority => Unmatched::MinorityLeader,
            })?;
            return Ok(command);
        }
        let counterpart =
            |server| (self.counterpart(server, world, founders)).ok_or(Unmatched::Server(server));
        let exists =
            |server: &ServerRef| !matches!(server, ServerRef::Id(id) if counterpart(*id).is_err());
        if let Command::Reconfigure { via, .. } | Command::LeaveJoint { via } = &mut command {
            // A recording names the leader that was asked.
            via.take_if(|via| {
                via.resolve(None).ok() == self.leader && self.leader != leader_of(world)
            });
        }
        let mut parts_all = false;
        match &mut command {
            Command::Add { server } => *server = counterpart(*server)?,
            Command::Reconfigure {
                voters,
                learners: others,
                ..
            }
            | Command::Configure {
                voters,
                observers: others,
                ..
            } => {
                voters.retain(exists);
                others.retain(exists);
            }
            Command::Partition { groups } => {
                parts_all = groups
                    .iter()
                    .map(|group| count_servers(group))
                    .sum::<usize>()
                    == usize::from(self.servers);
                for group in groups {
                    let is_kept = |end: &EndpointRef| !matches!(end, EndpointRef::Server(server) if !exists(server));
                    // A side that would lose all its servers keeps them, so that the command is refused.
                    if group
                        .iter()
                        .any(|end| matches!(end, EndpointRef::Server(server) if exists(server)))
                    {
                        group.retain(is_kept);
                    }
                }
            }
            _ => {}
        }
        for server in command.servers_mut() {
            if let ServerRef::Id(id) = server {
                *id = counterpart(*id)?;
            }
        }
        // The reader has never seen these servers, so a list that leaves them out must not remove them.
        let unseen = (self.founders + 1..=founders).map(ServerId::new);
        match &mut command {
            Command::Reconfigure {
                voters,
                learners: others,
                ..
            }
            | Command::Configure {
                voters,
                observers: others,
                ..
            } => {
                for id in unseen {
                    match world.configuration_of(leader_of(world).unwrap_or(id)) {
                        Some(members) if members.is_voter(id) => voters.push(id.into()),
                        Some(members) if members.contains(id) => others.push(id.into()),
                        _ => {}
                    }
                }
            }
            // A server on neither side would join the two.
            Command::Partition { groups } if parts_all => {
                if let Some(larger) = groups.iter_mut().max_by_key(|group| count_servers(group)) {
                    larger.extend(unseen.map(|id| EndpointRef::Server(id.into())));
                }
            }
            _ => {}
        }
        Ok(command)
    }

    fn counterpart(self, server: ServerId, world: &World, founders: u16) -> Option<ServerId> {
        if let Some((then, now)) = self
            .leader
            .zip(leader_of(world))
            .filter(|_| self.is_anchored)
        {
            // The server keeps its distance from the leader, by the shorter way round the ring.
            let (old, new) = (self.servers, world.servers());
            let after = (server.number() + old - then.number()) % old;
            let after = if 2 * after > old {
                (after + new).checked_sub(old).filter(|after| *after > 0)?
            } else {
                after
            };
            return (after < new).then(|| ServerId::new((now.number() - 1 + after) % new + 1));
        }
        if server.number() > self.founders {
            // A server that was added stays the one that was added.
            return Some(ServerId::new(server.number() - self.founders + founders));
        }
        (server.number() <= founders).then_some(server)
    }
}

fn count_servers(group: &[EndpointRef]) -> usize {
    group
        .iter()
        .filter(|end| matches!(end, EndpointRef::Server(_)))
        .count()
}
