//! What can be asked of a world, and tried on its copies.

use std::collections::BTreeSet;

use quorumscope_core::ids::{Endpoint, ServerId, SessionId, Zxid};
use quorumscope_core::raft::Harm;
use quorumscope_core::script::{
    Condition, Names, Step, execute, holds, parse_command_with, parse_line_with,
};
use quorumscope_core::server::{Server, ServerOutline};
use quorumscope_core::sim::{Node, World};
use quorumscope_core::time::Duration;
use quorumscope_core::view::claim::{Cause, Count, Group, Obstacle};
use quorumscope_core::view::{Scope, View};
use quorumscope_core::zab::Replica;

use super::{ETCD, Verdict};

/// What cannot happen is watched for so long, or for so many events.
const HORIZON: (Duration, u32) = (Duration::from_secs(3), 400);
/// What is only a matter of time happens within this.
const EVENTUALLY: Duration = Duration::from_secs(20);

/// What the survey has seen on its way to a moment.
#[derive(Clone, Default)]
pub(super) struct Past {
    /// The sessions that some client has closed.
    pub(super) closed: BTreeSet<SessionId>,
    /// The last change that a server has applied while it served.
    pub(super) applied: Zxid,
    /// The last voters that a leader has known to be committed, and how far that leader had committed.
    pub(super) voters: Vec<Vec<ServerId>>,
    committed: u64,
    /// The term and the voters of the leader that has had the latest event.
    latest: Option<(u64, Vec<Vec<ServerId>>)>,
}

impl Past {
    /// A lone server applies a write within the command `request`.
    pub(super) fn note_applied(&mut self, world: &World) {
        let server = world
            .touched()
            .and_then(|touched| world.server(touched.server));
        if let Some(server) = server.filter(|server| server.zab().is_none_or(Replica::is_serving)) {
            self.applied = self.applied.max(server.service().last_zxid());
        }
    }

    pub(super) fn note(&mut self, world: &World) {
        self.note_applied(world);
        let touched = world.touched().map(|touched| touched.server);
        if let Some(leader) = touched.filter(|id| world.leads(*id)) {
            self.note_voters(world, leader);
        }
    }

    fn note_voters(&mut self, world: &World, leader: ServerId) {
        let (own, mut voters) = (world.outline(leader).unwrap(), groups(world, leader));
        voters.dedup();
        let before = self.latest.replace((own.term, voters.clone()));
        let has_progressed = own.committed > self.committed;
        if !has_open_entry(world, leader)
            || has_progressed && world.is_configuration_committed(leader)
        {
            (self.voters, self.committed) = (voters, own.committed);
        } else if let Some((_, old)) =
            before.filter(|(term, old)| *term == own.term && *old != voters)
        {
            // One event can commit a configuration and append the next.
            self.voters = old;
        }
    }
}

#[derive(Clone, Copy)]
pub(super) struct Experiment<'a> {
    pub(super) world: &'a World,
    pub(super) past: &'a Past,
    /// Without this, only the present is checked, and every question about the future passes.
    pub(super) runs_on: bool,
}

/// The harm that the run's variant of Raft is known to do.
pub(super) fn known_harm(world: &World) -> Option<Harm> {
    world.settings().raft.algorithm.variant?.known_harm()
}

pub(super) fn servers(world: &World) -> impl Iterator<Item = ServerId> {
    world.nodes().iter().map(Node::id)
}

pub(super) fn leaders(world: &World) -> impl Iterator<Item = ServerId> {
    servers(world).filter(|id| world.leads(*id))
}

pub(super) fn has_leader(world: &World) -> bool {
    leaders(world).next().is_some()
}

/// Whether some leader has committed its whole log.
pub(super) fn commits(world: &World) -> bool {
    leaders(world).any(|id| !has_open_entry(world, id))
}

pub(super) fn has_open_entry(world: &World, leader: ServerId) -> bool {
    let own = world.outline(leader).unwrap();
    world
        .server(leader)
        .and_then(Server::zab)
        .map_or(own.committed < own.last, |replica| {
            replica.proposals().next().is_some()
        })
}

/// The voters of a running server: one group, or the old and the new one.
pub(super) fn groups(world: &World, id: ServerId) -> Vec<Vec<ServerId>> {
    if let Some(replica) = world.server(id).and_then(Server::zab) {
        let verifiers = replica.membership().verifiers();
        return verifiers
            .map(|group| group.voters().map(|(id, _)| id).collect())
            .collect();
    }
    let members = world.configuration_of(id).unwrap();
    members
        .outgoing()
        .into_iter()
        .chain([members.voters()])
        .map(<[_]>::to_vec)
        .collect()
}

/// Carries out a command if that is possible.
pub(super) fn order(world: &mut World, line: &str) {
    let command = parse_command_with(line, &Names::for_grammar(world.settings().protocol));
    execute(world, &command.unwrap()).ok();
}

/// Sends a write to a leader from a new client. To open a ZooKeeper session is a write.
pub(super) fn write(world: &mut World, leader: ServerId) {
    order(world, "client P kill");
    order(world, "heal P");
    order(world, &format!("client P open {leader}"));
    if world.settings().protocol == ETCD {
        order(world, "client P put probe 1");
    }
}

impl Experiment<'_> {
    pub(super) fn condition(&self, text: &str) -> Condition {
        match parse_line_with(
            &format!("until {text}"),
            1,
            &Names::for_grammar(self.world.settings().protocol),
        ) {
            Ok(Some(Step::Until { condition, .. })) => condition,
            other => panic!("{text}: {other:?}"),
        }
    }

    pub(super) fn is(&self, condition: &str) -> bool {
        holds(&self.condition(condition), self.world)
    }

    pub(super) fn node(&self, id: ServerId) -> &Node {
        self.world.node(id).unwrap()
    }

    pub(super) fn outline(&self, id: ServerId) -> ServerOutline {
        self.world.outline(id).unwrap()
    }

    /// Only for fields that the view copies from a replica or a client, and that have no other public accessor.
    pub(super) fn fields(&self) -> View {
        View::of(
            self.world,
            &Scope {
                log: (1, 0),
                details: false,
            },
        )
    }

    pub(super) fn is_awake(&self, id: ServerId) -> bool {
        self.world
            .node(id)
            .is_some_and(|node| node.is_up() && !node.is_paused())
    }

    pub(super) fn works(&self, id: ServerId) -> bool {
        self.is_awake(id) && !self.node(id).disk().is_full()
    }

    pub(super) fn is_cut(&self, from: impl Into<Endpoint>, to: impl Into<Endpoint>) -> bool {
        self.world.network().is_cut(from.into(), to.into())
    }

    pub(super) fn loses_all(&self, from: ServerId, to: ServerId) -> bool {
        self.world.network().link(from.into(), to.into()).loss_ppm == 1_000_000
    }

    pub(super) fn reaches(&self, one: ServerId, other: ServerId) -> bool {
        let ways = [(one, other), (other, one)];
        self.is_awake(other)
            && (one == other
                || ways
                    .iter()
                    .all(|&(from, to)| !self.is_cut(from, to) && !self.loses_all(from, to)))
    }

    /// The voters that a count speaks of, if its numbers fit them.
    pub(super) fn counted(
        &self,
        id: ServerId,
        count: Count,
    ) -> Result<Vec<ServerId>, &'static str> {
        let mut groups = groups(self.world, id);
        ensure!(count.group == Group::All || groups.len() == 2);
        let voters = groups.swap_remove(usize::from(count.group == Group::New));
        ensure!(count.has_others == servers(self.world).any(|id| !voters.contains(&id)));
        ensure!(count.of > 0, count.of == voters.len());
        ensure!(count.need == count.of / 2 + 1 || !self.world.settings().rules.majority_quorum);
        Ok(voters)
    }

    /// Whether a leader has been deposed or has changed its voters, which ends the claims about its work.
    pub(super) fn is_over(&self, leader: ServerId, later: &World) -> bool {
        !later.leads(leader) || groups(later, leader) != groups(self.world, leader)
    }

    pub(super) fn within(&self, span: Duration, mut goal: impl FnMut(&World) -> bool) -> bool {
        if !self.runs_on {
            return true;
        }
        let mut copy = self.world.clone();
        while !goal(&copy) {
            if copy.step_until(self.world.now() + span).is_none() {
                return false;
            }
        }
        true
    }

    pub(super) fn eventually(&self, goal: impl FnMut(&World) -> bool) -> bool {
        self.within(EVENTUALLY, goal)
    }

    /// Whether `event` does not happen before `end`.
    pub(super) fn never_before(
        &self,
        event: &dyn Fn(&World) -> bool,
        end: &dyn Fn(&World) -> bool,
    ) -> bool {
        let (mut events, mut has_happened) = (0, event(self.world));
        self.within(HORIZON.0, |later| {
            events += 1;
            end(later)
                || {
                    has_happened = event(later);
                    has_happened
                }
                || events > HORIZON.1
        });
        !has_happened
    }

    pub(super) fn never(&self, event: impl Fn(&World) -> bool) -> bool {
        self.never_before(&event, &|_| false)
    }

    /// Asks a question of a changed copy.
    pub(super) fn after(
        &self,
        change: impl FnOnce(&mut World),
        question: impl FnOnce(&Experiment<'_>) -> bool,
    ) -> bool {
        !self.runs_on || {
            let mut copy = self.world.clone();
            change(&mut copy);
            question(&Experiment {
                world: &copy,
                ..*self
            })
        }
    }

    /// Asks a question of a copy in which every fault is repaired that `kept` does not name.
    pub(super) fn repaired(
        &self,
        kept: &Cause,
        question: impl FnOnce(&Experiment<'_>) -> bool,
    ) -> bool {
        let keeps = |id, kind| {
            kept.obstacles
                .iter()
                .any(|obstacle| (obstacle.1, obstacle.2) == (id, kind))
        };
        let keeps_link = |ends| {
            kept.obstacles.iter().any(|&(from, to, kind)| {
                [(from, to), (to, from)].contains(&ends)
                    && matches!(
                        kind,
                        Obstacle::Cut | Obstacle::Deaf | Obstacle::Mute | Obstacle::Loss
                    )
            })
        };
        let repair = |copy: &mut World| {
            for id in servers(self.world) {
                let (node, disk) = (self.node(id), self.node(id).disk());
                // A full disk is no obstacle to a server that is down.
                if (disk.is_full()
                    || !disk.bandwidth().is_unlimited()
                    || disk.latency() > copy.settings().storage)
                    && !keeps(id, Obstacle::DiskFull)
                {
                    order(copy, &format!("disk {id} ok"));
                }
                for peer in
                    servers(self.world).filter(|peer| *peer != id && !keeps_link((id, *peer)))
                {
                    if self.is_cut(id, peer) {
                        copy.heal(id.into(), peer.into(), false).unwrap();
                    }
                    if *copy.network().link(id.into(), peer.into()) != copy.settings().link {
                        order(copy, &format!("link {id} -> {peer} normal"));
                    }
                }
                // A server that an operator has removed and switched off is no fault.
                if !node.is_up()
                    && (kept.obstacles.is_empty() || !self.world.is_retired(id))
                    && !keeps(id, Obstacle::Down)
                {
                    copy.restart(id).unwrap();
                } else if node.is_paused() && !keeps(id, Obstacle::Paused) {
                    copy.resume(id).unwrap();
                }
            }
            if kept.obstacles.is_empty() {
                order(copy, "drop none");
            }
            // A held message can be a vote, so it is released only with the last repair.
            for message in self
                .world
                .network()
                .flying()
                .filter(|message| message.held && kept.obstacles.is_empty())
            {
                copy.release_message(message.id).ok();
            }
        };
        self.after(repair, question)
    }

    /// Each obstacle of a cause exists.
    pub(super) fn exists(&self, cause: &Cause) -> Verdict {
        let log_end = |id| {
            (
                self.world.term_of_entry(id, self.outline(id).last),
                self.outline(id).last,
            )
        };
        for &(from, to, obstacle) in &cause.obstacles {
            let (there, back) = (self.is_cut(from, to), self.is_cut(to, from));
            match obstacle {
                Obstacle::Down => ensure!(self.world.outline(to).is_none()),
                Obstacle::Paused => ensure!(self.node(to).is_paused()),
                Obstacle::DiskFull => ensure!(self.node(to).disk().is_full()),
                Obstacle::Cut => ensure!(there, back),
                Obstacle::Deaf => ensure!(there, !back),
                Obstacle::Mute => ensure!(back, !there),
                Obstacle::Loss => ensure!(self.loses_all(from, to) || self.loses_all(to, from)),
                Obstacle::NewerLog => ensure!(log_end(to) > log_end(from)),
                Obstacle::Priority => {
                    let servers = self.fields().servers;
                    ensure!(servers[to.position()].priority > servers[from.position()].priority);
                }
                Obstacle::Observer => ensure!(
                    self.world
                        .configuration_of(from)
                        .unwrap()
                        .learners()
                        .contains(&to)
                ),
                Obstacle::Later => ensure!(self.outline(to).accepted > self.outline(from).accepted),
            }
            if let Some(reached) = &cause.reached {
                ensure!(
                    servers(self.world)
                        .all(|id| id == from || self.reaches(from, id) == reached.contains(&id))
                );
                let passes = |from, to| !self.is_cut(from, to) && !self.loses_all(from, to);
                ensure!(servers(self.world).all(|id| {
                    id == from || !self.is_awake(id) || passes(from, id) == passes(id, from)
                }));
            }
        }
        Ok(())
    }

    /// "Because of X": X is so, it keeps `event` from happening before `end` without any other fault, and its repair helps.
    pub(super) fn blocks(
        &self,
        cause: &Cause,
        event: &dyn Fn(&World) -> bool,
        end: &dyn Fn(&World) -> bool,
    ) -> Verdict {
        self.exists(cause)?;
        ensure!(!cause.obstacles.is_empty(), self.never_before(event, end));
        ensure!(self.repaired(cause, |copy| copy.never_before(event, end)));
        let latest = leaders(self.world).max_by_key(|id| self.outline(*id).term);
        let before = latest.map(|id| (self.outline(id).term, self.outline(id).committed));
        let goes_on = |later: &World| {
            leaders(later).any(|id| {
                later
                    .outline(id)
                    .map(|leader| (leader.term, leader.committed))
                    > before
            })
        };
        // An observer that is to become a voter stalls ZooKeeper 3.8.0, too, until its leader is restarted.
        let needs_restart = cause.obstacles.iter().all(|&(leader, voter, _)| {
            let replica = self.world.server(leader).and_then(Server::zab);
            replica.is_some_and(|replica| replica.membership().active.is_observer(voter))
        });
        let probe = |copy: &mut World| {
            if let Some(leader) = latest {
                if needs_restart {
                    order(copy, &format!("crash {leader}"));
                    order(copy, &format!("restart {leader}"));
                }
                write(copy, leader);
            }
        };
        if latest.is_some_and(|leader| self.must_elect_among_rival_files(leader)) {
            return Ok(());
        }
        ensure!(self.repaired(&Cause::default(), |copy| {
            copy.after(probe, |copy| copy.eventually(goes_on))
        }));
        Ok(())
    }

    /// Whether a probe uses up a Zab leader's epoch while another server's file names other voters. The election that
    /// follows may never end, because a server ignores a vote for a non-voter (`FastLeaderElection.validVoter`).
    fn must_elect_among_rival_files(&self, leader: ServerId) -> bool {
        let replica = |id| self.world.server(id)?.zab();
        let Some(own) = replica(leader) else {
            return false;
        };
        let version = own.membership().active.version();
        let voters = |id| Some(self.world.configuration_of(id)?.voters().to_vec());
        let is_rival = |id| {
            replica(id).is_some_and(|other| other.membership().active.version() == version)
                && voters(id) != voters(leader)
        };
        let limit = u64::from(self.world.settings().zab.counter_limit);
        u64::from(own.last_zxid().counter()) + 2 >= limit && servers(self.world).any(is_rival)
    }
}
