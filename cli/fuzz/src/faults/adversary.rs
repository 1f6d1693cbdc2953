//! The adversary, which injects faults into the cluster. Some faults come at random. Others come at the worst moment:
//! before a server's write reaches its disk, or just after a leader is elected, appends or commits. Every fault ends
//! after a while, unless the adversary's time is up first.

use quorumscope_core::ids::{Endpoint, MessageId, ServerId};
use quorumscope_core::machine::Protocol;
use quorumscope_core::script::{
    Command, Disk, EndpointRef, Offset, Percent, Quality, ServerRef, Span, Timers,
};
use quorumscope_core::sim::World;
use quorumscope_core::spec::Ability;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::leader_of;

use super::handshakes;
use super::incidents::{Incidents, any_server};
use super::learners;
use super::membership;
use super::operators;
use super::promises;
use super::returner;
use super::stragglers::Stragglers;
use super::triggers::Triggers;
use super::usurper;
use crate::clients::operations::Operations;
use crate::clients::recipes::Followers;
use crate::clients::workload;
use crate::dice::Dice;
use crate::plan::Clocks;
use crate::subset::Subset;
use crate::trial::Trial;

/// What an adversary remembers of a server, to see what its last event was.
#[derive(Clone, Copy, Default)]
struct Glimpse {
    leads: bool,
    commit: u64,
}

/// How often, of a thousand, it strikes a leader at a bad moment at least, where leaders trust in
/// leases: nobody else does harm to them.
const LEAST_AT_LEASES: u64 = 20;

/// How long before the end of the faults the last leader crashes, where servers run Zab.
const FINALE: Duration = Duration::from_millis(1_500);

/// How an adversary goes about it, the same for a whole run, and what it has in mind.
pub(crate) struct Adversary {
    /// The longest span between two faults that come at random, in microseconds.
    fault_gap: u64,
    /// The longest span between two acts of clients.
    deed_gap: u64,
    /// The longest time that a fault lasts.
    fault_length: u64,
    /// How often, of a thousand, it strikes a leader at a bad moment.
    at_leaders: u64,
    /// How often, of a thousand, it strikes a server that has just written something.
    at_writers: u64,
    /// How often, of a hundred, it asks something of a new leader.
    at_new_leaders: u64,
    /// How often, of a thousand, it strikes a learner of Zab at each step by which that takes over
    /// a leader's epoch and history.
    at_learners: u64,
    faults: Vec<(u64, Fault)>,
    operations: Operations,
    /// How often, of a hundred, it strikes a client at a step of its handshake.
    at_handshakes: u64,
    stragglers: Stragglers,
    triggers: Triggers,
    clocks: Clocks,
    followers: Followers,
    incidents: Incidents,
    glimpses: Vec<Glimpse>,
    /// Until when a new leader is asked for a change of its own, beside the one that its predecessor
    /// was left alone with.
    rivals_until: Time,
    /// From when on every new epoch is struck that hardly anybody has accepted: what comes of that may
    /// be seen only when the faults are over.
    finale: Time,
    /// Until when nothing else is done to the cluster than what is on the agenda, because that needs
    /// some peace.
    peace_until: Time,
    /// Faults that are about to come or to end; the latest in front.
    agenda: Vec<(Time, Command)>,
}

/// A fault that comes at random.
#[derive(Clone, Copy)]
enum Fault {
    Crash,
    Pause,
    CutOneWay,
    Cut,
    Isolate,
    Partition,
    HealAll,
    SlowDisk,
    FullDisk,
    Drift,
    Jump,
    BadLink,
    TimeOut,
    AlignTimers,
    Message,
    Order,
    CutTowardsClient,
    IsolateClient,
    SlowNetwork,
}

const FAULTS: [(u64, Fault); 16] = [
    (18, Fault::Crash),
    (8, Fault::Pause),
    (8, Fault::CutOneWay),
    (6, Fault::Cut),
    (10, Fault::Isolate),
    (8, Fault::Partition),
    (4, Fault::HealAll),
    (4, Fault::SlowDisk),
    (2, Fault::FullDisk),
    (4, Fault::Drift),
    (2, Fault::Jump),
    (3, Fault::BadLink),
    (8, Fault::TimeOut),
    (5, Fault::AlignTimers),
    (11, Fault::Message),
    (14, Fault::Order),
];

/// The faults that only a [`Subset`] has. They hold up all work for long, so they would starve a run with many others.
const HEAVY_FAULTS: [(u64, Fault); 3] = [
    (1, Fault::CutTowardsClient),
    (1, Fault::IsolateClient),
    (1, Fault::SlowNetwork),
];

impl Adversary {
    /// Most runs are so bad that hardly anything is ever decided; the others leave clients the time
    /// to be told something that might be wrong.
    pub(crate) fn new(
        protocol: Protocol,
        clocks: Clocks,
        followers: Followers,
        incidents: Incidents,
        dice: &mut Dice,
    ) -> Self {
        let patient = dice.percent(45);
        let (fault_gap, deed_gap) = if patient {
            (dice.span(300_000, 3_000_000), dice.span(3_000, 50_000))
        } else {
            (dice.span(20_000, 1_500_000), dice.span(8_000, 400_000))
        };
        Self {
            faults: FAULTS.to_vec(),
            operations: Operations::all(),
            at_handshakes: 0,
            stragglers: Stragglers::default(),
            triggers: Triggers::default(),
            clocks,
            followers,
            incidents,
            fault_gap: fault_gap.as_micros(),
            deed_gap: deed_gap.as_micros(),
            fault_length: dice.span(60_000, 1_200_000).as_micros(),
            at_leaders: dice
                .one(if patient {
                    &[0, 3, 10, 30]
                } else {
                    &[0, 50, 150, 400]
                })
                .max(if clocks.leases { LEAST_AT_LEASES } else { 0 }),
            at_writers: dice.one(if patient {
                &[0, 0, 0, 2]
            } else {
                &[0, 5, 20, 60]
            }),
            at_new_leaders: dice.one(&[0, 0, 20, 80]),
            at_learners: if protocol.has(Ability::Epochs) {
                dice.one(&[0, 0, 30, 150, 400])
            } else {
                0
            },
            glimpses: Vec::new(),
            rivals_until: Time::ZERO,
            finale: Time::MAX,
            peace_until: Time::ZERO,
            agenda: Vec::new(),
        }
    }

    /// Uses only a few kinds of faults and operations. Some of these runs have faults of many seconds.
    pub(crate) fn specialise(&mut self, subset: &mut Subset) {
        self.faults = subset.of(&[&FAULTS[..], &HEAVY_FAULTS].concat());
        self.operations = Operations::some(subset);
        self.at_handshakes = subset.one(&[0, 0, 15, 40]);
        self.stragglers = Stragglers::new(subset.one(&[0, 0, 5, 20]));
        self.fault_length *= subset.one(&[1, 1, 8]);
        // Requests hide what goes wrong with a client that only pings, and with an epoch that has no transaction.
        self.deed_gap *= subset.one(&[1, 1, 1, 10]);
        self.triggers = Triggers::new(subset.one(&[0, 0, 5, 20]));
    }

    /// Does its worst for so long, or until an invariant is violated.
    pub(crate) fn torment(&mut self, trial: &mut Trial, dice: &mut Dice, duration: Duration) {
        let end = trial.world.now() + duration;
        self.glimpses = vec![Glimpse::default(); trial.world.nodes().len()];
        if self.at_learners > 0 {
            self.finale = Time::ZERO + duration.saturating_sub(FINALE);
            let server = ServerRef::Leader;
            self.plan(self.finale, Command::Crash { server, keep: None });
            self.plan(self.finale, Command::RestartAll);
        }
        let mut next_fault = Time::ZERO + dice.span(1_000, self.fault_gap);
        let mut next_deed = Time::ZERO + dice.span(1_000, self.deed_gap);
        while trial.is_safe() && trial.world.now() < end {
            let planned = self.agenda.last().map_or(end, |(at, _)| *at);
            let next = planned.min(next_fault).min(next_deed);
            if trial.event(next.min(self.incidents.due()).min(end)) {
                self.react(&trial.world, dice);
                for (at, command) in handshakes::strike(&trial.world, self.at_handshakes, dice) {
                    self.plan(at, command);
                }
                if let Some(leave) = handshakes::interrupt(&trial.world, self.at_handshakes, dice) {
                    trial.command(&leave);
                }
                continue;
            }
            let now = trial.world.now();
            if planned <= now
                && let Some((_, command)) = self.agenda.pop()
            {
                trial.command(&command);
            } else if next_deed <= now {
                let act = self.followers.act(&trial.world);
                let act =
                    act.unwrap_or_else(|| workload::act(&trial.world, &self.operations, dice));
                trial.command(&act);
                // While more than one server leads, a client can be told what is over.
                let gap = if leaders(&trial.world) > 1 {
                    self.deed_gap.min(10_000)
                } else {
                    self.deed_gap
                };
                next_deed = now + dice.span(500, gap);
            } else if next_fault <= now {
                self.strike(trial, dice);
                next_fault = self.peace_until.max(now + dice.span(1_000, self.fault_gap));
            } else if self.incidents.due() <= now {
                if now >= self.peace_until {
                    let steps = self.incidents.begin(&trial.world);
                    self.plan_in_peace(steps);
                }
                self.incidents.rest(self.peace_until.max(now));
            }
        }
    }

    /// Puts a command on the agenda.
    fn plan(&mut self, at: Time, command: Command) {
        let place = self.agenda.partition_point(|(later, _)| *later > at);
        self.agenda.insert(place, (at, command));
    }

    /// Looks at what the last event did, and may plan something bad.
    fn react(&mut self, world: &World, dice: &mut Dice) {
        let Some(touched) = world.touched() else {
            return;
        };
        let (id, Some(server)) = (touched.server, world.outline(touched.server)) else {
            return;
        };
        let glimpse = Glimpse {
            leads: server.leads,
            commit: server.committed,
        };
        if self.glimpses.len() <= id.position() {
            let servers = world.nodes().len();
            self.glimpses.resize(servers, Glimpse::default());
        }
        let before = std::mem::replace(&mut self.glimpses[id.position()], glimpse);
        let mut plan = self.stragglers.strike(world, id, dice);
        plan.extend(self.triggers.strike(world, dice));
        if self.clocks.leases && glimpse.leads && !before.leads {
            plan.extend(usurper::test_predecessors(world, id, dice));
        }
        for (at, command) in plan {
            self.plan(at, command);
        }
        if world.now() < self.peace_until {
            let mut plan = returner::strike(world, id, dice);
            plan.extend(promises::tempt(world, id));
            return self.plan_in_peace(plan);
        }
        if glimpse.leads
            && !before.leads
            && world.now() < self.rivals_until
            && let Some(change) = membership::one_voter(world, id, dice)
        {
            // Before it can have committed anything.
            self.plan(world.now(), change);
        }
        if glimpse.leads
            && !before.leads
            && dice.percent(self.at_new_leaders)
            && let Some(order) = operators::order(world, id, dice)
        {
            self.plan(world.now() + dice.span(1, 60_000), order);
        }
        let bad_moment =
            !before.leads || glimpse.commit > before.commit || touched.log_from.is_some();
        if glimpse.leads && bad_moment && dice.below(1_000) < self.at_leaders {
            self.strike_leader(world, id, dice);
        }
        if self.at_learners > 0
            && let Some(leader) = world.server(id).and_then(learners::leader_to_be)
            && dice.below(1_000) < self.at_learners
        {
            let end = world.now() + self.length(dice);
            for (at, command) in learners::strike(world, id, leader, end, dice) {
                self.plan(at, command);
            }
        }
        if self.at_learners > 0 {
            self.strike_new_epoch(world, id, dice);
        }
        let writing = world.node(id).is_some_and(|node| node.disk().pending() > 0);
        if writing && dice.below(1_000) < self.at_writers {
            let at = world.now() + dice.span(1, 2_000);
            self.plan_crash(world, id, at, dice);
        }
    }

    /// Under Zab: a leader is struck that tells its epoch while hardly anybody has accepted it, or a
    /// learner that might turn to such a leader.
    fn strike_new_epoch(&mut self, world: &World, id: ServerId, dice: &mut Dice) {
        let mut plan = promises::tempt(world, id);
        let is_finale = world.now() >= self.finale;
        if let Some(minority) = promises::Minority::of(world, id)
            && (is_finale || dice.percent(50))
        {
            plan = minority.strike(world, id, dice);
        }
        self.plan_in_peace(plan);
    }

    /// Puts commands on the agenda that nothing else may disturb.
    fn plan_in_peace(&mut self, commands: Vec<(Time, Command)>) {
        for (at, command) in commands {
            self.peace_until = self.peace_until.max(at);
            self.plan(at, command);
        }
    }

    /// A leader is cut off or crashes, at once or as its next messages arrive.
    fn strike_leader(&mut self, world: &World, leader: ServerId, dice: &mut Dice) {
        let at = world.now() + dice.span(1, 40_000);
        let end = at + self.length(dice);
        if dice.percent(20)
            && let Some(change) = membership::one_voter(world, leader, dice)
        {
            return self.plan_rivals(world, leader, (at, end), change, dice);
        }
        match dice.below(if self.clocks.leases { 10 } else { 6 }) {
            0 => self.plan_crash(world, leader, at, dice),
            1 => {
                let endpoint = server_end(leader);
                self.plan(at, Command::Isolate { endpoint });
                self.plan(end, Command::HealEndpoint { endpoint });
            }
            2 => {
                let endpoint = server_end(leader);
                self.plan(at, Command::Pause { endpoint });
                self.plan(end, Command::Resume { endpoint });
            }
            3 => self.plan_one_friend(world, leader, at, end, dice),
            _ => {
                for (at, command) in usurper::plan(world, leader, at, self.clocks, dice) {
                    self.plan(at, command);
                }
            }
        }
    }

    /// A leader is left alone with a change of one voter, while another stands for election, to be
    /// asked for another change (the correction of 2015 to dissertation §4.1).
    fn plan_rivals(
        &mut self,
        world: &World,
        leader: ServerId,
        (at, end): (Time, Time),
        change: Command,
        dice: &mut Dice,
    ) {
        let others = world.nodes().iter().map(quorumscope_core::sim::Node::id);
        let others: Vec<ServerId> = others.filter(|id| *id != leader).collect();
        if others.is_empty() {
            return;
        }
        let peers = others.iter().copied().map(server_end).collect();
        let groups = vec![vec![server_end(leader)], peers];
        self.plan(at, change);
        self.plan(at, Command::Partition { groups });
        let server = dice.one(&others).into();
        self.plan(at + dice.span(1_000, 100_000), Command::TimeOut { server });
        let end = end.max(at + dice.span(200_000, 500_000));
        self.plan(end, Command::HealAll);
        self.rivals_until = end;
    }

    /// A leader can reach only one follower: too few to commit, enough to leave something behind.
    fn plan_one_friend(
        &mut self,
        world: &World,
        leader: ServerId,
        at: Time,
        end: Time,
        dice: &mut Dice,
    ) {
        let friend = any_server(world, dice);
        for number in 1..=world.servers() {
            let other = ServerId::new(number);
            if other != leader && other != friend {
                let (from, to) = (server_end(leader), server_end(other));
                let both = true;
                self.plan(at, Command::Cut { from, to, both });
                self.plan(end, Command::Heal { from, to, both });
            }
        }
    }

    fn plan_crash(&mut self, world: &World, server: ServerId, at: Time, dice: &mut Dice) {
        let pending = world
            .node(server)
            .map_or(0, |node| node.disk().pending() as u64);
        let kept = dice.below(pending + 1) as u32;
        let keep = (dice.percent(40) && kept > 0).then_some(kept);
        let back = at + self.length(dice).min(dice.span(1_000, 1_200_000));
        let server = server.into();
        self.plan(at, Command::Crash { server, keep });
        self.plan(back, Command::Restart { server });
    }

    /// How long a fault lasts.
    fn length(&self, dice: &mut Dice) -> Duration {
        dice.span(5_000, self.fault_length)
    }

    /// A fault at random, now.
    fn strike(&mut self, trial: &mut Trial, dice: &mut Dice) {
        let now = trial.world.now();
        let end = now + self.length(dice);
        let id = any_server(&trial.world, dice);
        let server = ServerRef::from(id);
        let (from, to) = (server_end(id), any_end(&trial.world, dice));
        let traits = trial.world.settings().protocol.traits();
        let (fault, remedy) = match dice.weighted(&self.faults) {
            Fault::TimeOut | Fault::AlignTimers if !traits.election_timers => {
                let leader = leader_of(&trial.world);
                let plan = leader.map(|leader| returner::plan(&trial.world, leader, now, dice));
                return self.plan_in_peace(plan.unwrap_or_default());
            }
            Fault::Crash => return self.plan_crash(&trial.world, id, now, dice),
            Fault::Pause => (
                Command::Pause { endpoint: from },
                Some(Command::Resume { endpoint: from }),
            ),
            Fault::CutOneWay => link_fault(to, from, false),
            Fault::Cut => link_fault(from, to, true),
            Fault::Isolate => isolation(from),
            Fault::CutTowardsClient => {
                link_fault(from, any_client(&trial.world, dice).unwrap_or(to), false)
            }
            Fault::IsolateClient => isolation(any_client(&trial.world, dice).unwrap_or(from)),
            Fault::SlowNetwork => slow_network(dice),
            Fault::Partition => match partition(&trial.world, dice) {
                Some(groups) => (Command::Partition { groups }, Some(Command::HealAll)),
                None => return,
            },
            Fault::HealAll => (Command::HealAll, None),
            Fault::SlowDisk => disk_fault(server, Disk::Latency(dice.span(1_000, 300_000))),
            Fault::FullDisk => disk_fault(server, Disk::Full),
            Fault::Drift => {
                let drift = Some(self.clocks.drift(dice));
                let remedy = clock(server, None, Some(0));
                let lasting = dice.percent(50);
                (
                    clock(server, None, drift),
                    Some(remedy).filter(|_| !lasting),
                )
            }
            Fault::Jump => {
                let by = dice.below(1_000_001) as i64 - 500_000;
                (clock(server, Some(Offset::from_micros(by)), None), None)
            }
            Fault::BadLink => bad_link(server, any_server(&trial.world, dice).into(), dice),
            Fault::TimeOut => (Command::TimeOut { server }, None),
            Fault::AlignTimers => (Command::Timers(Timers::Align), None),
            Fault::Order => {
                let leader = leader_of(&trial.world).unwrap_or(id);
                match operators::order(&trial.world, leader, dice) {
                    Some(order) => (order, None),
                    None => return,
                }
            }
            Fault::Message => match message_fault(&trial.world, dice) {
                Some(fault) => fault,
                None => return,
            },
        };
        if trial.command(&fault)
            && let Some(remedy) = remedy
        {
            self.plan(end, remedy);
        }
    }
}

/// How many servers take themselves for leaders.
fn leaders(world: &World) -> usize {
    let nodes = world.nodes().iter();
    nodes.filter(|node| world.leads(node.id())).count()
}

pub(crate) fn server_end(server: ServerId) -> EndpointRef {
    EndpointRef::Server(server.into())
}

/// A server, or sometimes a client.
fn any_end(world: &World, dice: &mut Dice) -> EndpointRef {
    let server = server_end(any_server(world, dice));
    let clients: Vec<_> = world.clients().map(|(id, _)| id).collect();
    if clients.is_empty() || dice.percent(75) {
        return server;
    }
    Endpoint::Client(dice.one(&clients)).into()
}

fn any_client(world: &World, dice: &mut Dice) -> Option<EndpointRef> {
    let clients: Vec<_> = world.clients().map(|(id, _)| id).collect();
    (!clients.is_empty()).then(|| Endpoint::Client(dice.one(&clients)).into())
}

fn isolation(endpoint: EndpointRef) -> (Command, Option<Command>) {
    let remedy = Command::HealEndpoint { endpoint };
    (Command::Isolate { endpoint }, Some(remedy))
}

/// A round trip takes about as long as an election timeout.
fn slow_network(dice: &mut Dice) -> (Command, Option<Command>) {
    let least = Duration::from_millis(40 + dice.below(60));
    let quality = Quality {
        latency: Some(Span::new(least, least + Duration::from_millis(10))),
        ..Quality::default()
    };
    let remedy = Command::Network {
        quality: Quality::default(),
    };
    (Command::Network { quality }, Some(remedy))
}

/// A link between two servers loses, doubles and reorders many messages.
fn bad_link(from: ServerRef, to: ServerRef, dice: &mut Dice) -> (Command, Option<Command>) {
    let link = |quality| Command::Link {
        from,
        to,
        both: true,
        quality,
    };
    let loss = Some(Percent::from_ppm(dice.below(600_000) as u32));
    let duplicate = Some(Percent::from_ppm(dice.below(400_000) as u32));
    let quality = Quality {
        loss,
        duplicate,
        reorder: duplicate,
        ..Quality::default()
    };
    (link(quality), Some(link(Quality::default())))
}

fn link_fault(from: EndpointRef, to: EndpointRef, both: bool) -> (Command, Option<Command>) {
    let remedy = Command::Heal { from, to, both };
    (Command::Cut { from, to, both }, Some(remedy))
}

fn disk_fault(server: ServerRef, disk: Disk) -> (Command, Option<Command>) {
    let remedy = Command::Disk {
        server,
        disk: Disk::Ok,
    };
    (Command::Disk { server, disk }, Some(remedy))
}

fn clock(server: ServerRef, offset: Option<Offset>, drift_ppm: Option<i32>) -> Command {
    Command::Clock {
        server,
        offset,
        drift_ppm,
    }
}

/// Two groups, neither of them empty.
fn partition(world: &World, dice: &mut Dice) -> Option<Vec<Vec<EndpointRef>>> {
    let sides: Vec<bool> = world.nodes().iter().map(|_| dice.percent(50)).collect();
    let group = |side: bool| -> Vec<EndpointRef> {
        let members = world.nodes().iter().zip(&sides);
        members
            .filter(|(_, of)| **of == side)
            .map(|(node, _)| server_end(node.id()))
            .collect()
    };
    let groups = vec![group(false), group(true)];
    groups
        .iter()
        .all(|group| !group.is_empty())
        .then_some(groups)
}

/// Something that happens to one message on its way.
fn message_fault(world: &World, dice: &mut Dice) -> Option<(Command, Option<Command>)> {
    let flying: Vec<MessageId> = world.network().flying().map(|message| message.id).collect();
    if flying.is_empty() {
        return None;
    }
    let message = dice.one(&flying);
    Some(match dice.below(5) {
        0 => (Command::Drop { message }, None),
        1 => (
            Command::Hold { message },
            Some(Command::Release { message }),
        ),
        2 => {
            let by = dice.span(1_000, 600_000);
            (Command::Delay { message, by }, None)
        }
        3 => (Command::Deliver { message }, None),
        _ => (Command::Duplicate { message }, None),
    })
}
