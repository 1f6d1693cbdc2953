//! A majority of sound servers, and the faults that last at all other servers.

use quorumscope_core::ids::ServerId;
use quorumscope_core::raft::Configuration;
use quorumscope_core::sim::{Node, World};
use quorumscope_core::spec::Ability;
use quorumscope_core::time::Duration;
use quorumscope_core::view::leader_of;

use super::incidents::list;
use crate::dice::Dice;
use crate::recovery::calm::{self, RELIABLE};
use crate::trial::Trial;

/// How long the messages of a faulty server may take.
pub(crate) const LATE: Duration = Duration::from_secs(3);

/// The servers of a run, in two groups. `sound` holds a majority of every configuration that some server goes by.
pub(crate) struct Majority {
    pub(crate) sound: Vec<ServerId>,
    pub(crate) faulty: Vec<ServerId>,
}

/// A fault of the sound servers, which ends after a while.
#[derive(Clone, Copy)]
enum Jolt {
    LeaderRestarts,
    FollowersRestart,
    DiskFills,
    ServerPauses,
}

impl Majority {
    /// Draws a majority without a server to spare.
    pub(crate) fn draw(world: &World, dice: &mut Dice) -> Self {
        let mut left: Vec<_> = world.nodes().iter().map(Node::id).collect();
        let mut majority = Self {
            sound: left.clone(),
            faulty: Vec::new(),
        };
        while !left.is_empty() {
            let server = left.swap_remove(dice.below(left.len() as u64) as usize);
            majority.sound.retain(|sound| *sound != server);
            if majority.decides(world) {
                majority.faulty.push(server);
            } else {
                majority.sound.push(server);
            }
        }
        majority.sound.sort_unstable();
        majority
    }

    /// Whether the sound servers are a majority of every configuration. A change of members can end that.
    pub(crate) fn decides(&self, world: &World) -> bool {
        let mut all = world
            .nodes()
            .iter()
            .flat_map(|node| configurations(world, node));
        all.all(|members| members.is_majority(|voter| self.sound.contains(&voter)))
    }

    /// Makes the sound servers work and reach each other. Their clocks keep drifting.
    ///
    /// Lossy links and slow disks are repaired everywhere, because they only make every deadline a matter of luck.
    pub(crate) fn repair(&self, trial: &mut Trial) {
        calm::steady_network(trial);
        for server in &self.faulty {
            let node = trial.world.node(*server);
            if node.is_some_and(|node| !node.disk().is_full()) {
                trial.order(&format!("disk {server} ok"));
            }
        }
        for server in &self.sound {
            trial.order(&format!("disk {server} ok"));
            trial.order(&format!("restart {server}"));
            trial.order(&format!("resume {server}"));
            for peer in self.sound.iter().filter(|peer| *peer != server) {
                trial.order(&format!("heal {server} -> {peer}"));
            }
        }
    }

    /// Gives the faulty servers more faults, which nothing ends. Either all get the same fault, as from one of the
    /// page's buttons, or each gets one or two of its own.
    pub(crate) fn afflict(&self, trial: &mut Trial, dice: &mut Dice) {
        if !self.faulty.is_empty() && dice.percent(30) {
            return self.afflict_alike(trial, dice);
        }
        for server in &self.faulty {
            for _ in 0..=u8::from(dice.percent(40)) {
                for line in self.affliction(*server, dice) {
                    trial.order(&line);
                }
            }
        }
    }

    /// A client that looks for another server may then meet several silent ones in a row.
    fn afflict_alike(&self, trial: &mut Trial, dice: &mut Dice) {
        if let Some(verb) = dice.one(&[Some("pause"), Some("isolate"), None]) {
            for server in &self.faulty {
                trial.order(&format!("{verb} {server}"));
            }
        } else {
            let (sound, faulty) = (list(&self.sound), list(&self.faulty));
            trial.order(&format!("partition {sound} | {faulty}"));
        }
    }

    fn affliction(&self, server: ServerId, dice: &mut Dice) -> Vec<String> {
        let others = self.sound.iter().chain(&self.faulty).copied();
        let others = others.filter(|other| *other != server);
        match dice.below(10) {
            0 => vec![format!("crash {server}")],
            1 => vec![format!("pause {server}")],
            2 | 3 => vec![format!("disk {server} full")],
            4 => vec![format!("disk {server} 3s")],
            5 => others.map(|to| format!("cut {server} -> {to}")).collect(),
            6 => others
                .map(|from| format!("cut {from} -> {server}"))
                .collect(),
            7 => others
                .map(|to| format!("link {server} -> {to} latency {LATE} {RELIABLE}"))
                .collect(),
            _ => others
                .flat_map(|other| [(server, other), (other, server)])
                .filter(|_| dice.percent(40))
                .map(|(from, to)| format!("cut {from} -> {to}"))
                .collect(),
        }
    }

    /// Lets the clocks differ by up to 1%, which every lease of a random run allows for. In some runs, it also makes
    /// a round trip take most of the shortest election timeout. Returns whether it has slowed the links.
    pub(crate) fn strain(&self, trial: &mut Trial, dice: &mut Dice) -> bool {
        let settings = trial.world.settings();
        let (least, most) = settings.raft.election_timeout;
        // Raft needs a broadcast time well below the spread of its timers (Raft §5.6).
        let has_room = most >= least * 2 && settings.storage <= Duration::from_millis(2);
        let is_slow = dice.percent(30) && has_room;
        if is_slow {
            trial.order(&format!(
                "network latency {}ms {RELIABLE}",
                40 + dice.below(21)
            ));
        }
        if is_slow || dice.percent(50) {
            for server in self.sound.iter().chain(&self.faulty) {
                let drift = dice.one(&[-10_000, 0, 10_000]);
                trial.order(&format!("clock {server} drift {drift}ppm"));
            }
        }
        is_slow
    }

    /// Strikes the sound servers, until [`Self::end_jolt`].
    pub(crate) fn jolt(&self, trial: &mut Trial, dice: &mut Dice) {
        let leader = leader_of(&trial.world);
        let victim = dice.one(&self.sound);
        let jolts = [
            Jolt::LeaderRestarts,
            Jolt::FollowersRestart,
            Jolt::DiskFills,
            Jolt::ServerPauses,
        ];
        match dice.one(&jolts) {
            Jolt::LeaderRestarts => {
                let sound = leader.filter(|leader| self.sound.contains(leader));
                trial.order(&format!("crash {}", sound.unwrap_or(victim)));
            }
            Jolt::FollowersRestart => {
                for server in self.sound.iter().filter(|server| Some(**server) != leader) {
                    trial.order(&format!("crash {server}"));
                }
            }
            Jolt::DiskFills => {
                trial.order(&format!("disk {victim} full"));
            }
            // A paused leader finds all sessions overdue when it resumes, and expires them, as ZooKeeper's does.
            Jolt::ServerPauses if Some(victim) == leader => {}
            Jolt::ServerPauses => {
                trial.order(&format!("pause {victim}"));
            }
        }
    }

    /// Repairs the sound servers after up to ten seconds.
    pub(crate) fn end_jolt(&self, trial: &mut Trial, dice: &mut Dice) {
        trial.pass(dice.span(300_000, 10_000_000));
        for server in &self.sound {
            trial.order(&format!("disk {server} ok"));
            trial.order(&format!("restart {server}"));
            trial.order(&format!("resume {server}"));
        }
    }

    /// Under Raft: a new learner crashes, and the operator then asks to make it a voter. With `catch-up-first`, the leader
    /// must not do so. Returns whether the operator has asked.
    pub(crate) fn promote_dead_learner(&self, trial: &mut Trial, dice: &mut Dice) -> bool {
        let settings = trial.world.settings();
        let is_careful = settings.protocol.runs_raft() && settings.raft.catch_up_first;
        let members = leader_of(&trial.world).and_then(|id| trial.world.configuration_of(id));
        let Some(members) = members.filter(|_| is_careful) else {
            return false;
        };
        let learner = ServerId::new(trial.world.servers() + 1);
        let voters = list(members.voters());
        trial.order(&format!("add {learner}"));
        trial.order(&format!("reconfigure {voters} learner {learner}"));
        trial.pass(dice.span(200_000, 2_000_000));
        trial.order(&format!("crash {learner}"));
        // An answer that is still on its way would pass for a sign of life.
        trial.pass(dice.span(200_000, 2_000_000));
        self.decides(&trial.world) && trial.order(&format!("reconfigure {voters} {learner}"))
    }
}

/// The configurations whose majorities a server needs. A new server knows none.
fn configurations(world: &World, node: &Node) -> Vec<Configuration> {
    let mut known = Vec::from_iter(world.configuration_of(node.id()));
    if world.settings().protocol.has(Ability::Epochs) {
        let running = node.server().and_then(|server| server.zab());
        let stored = node.disk().image().zab().map(|image| &image.membership);
        let membership = running
            .map(quorumscope_core::zab::Replica::membership)
            .or(stored);
        let pending = membership.and_then(|membership| membership.pending());
        known.extend(pending.map(|next| {
            Configuration::new(next.voters().map(|(voter, _)| voter), next.observers())
        }));
    }
    known.retain(|members| !members.voters().is_empty());
    known
}
