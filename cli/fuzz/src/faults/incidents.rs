//! What people who run such clusters have reported. An incident takes several steps in a certain order,
//! which faults at random hardly ever take: so each is a small script.

use quorumscope_core::client::State;
use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::script::{Command, Step, parse_line};
use quorumscope_core::sim::{ClientNode, Node, World};
use quorumscope_core::spec::Ability;
use quorumscope_core::time::{Duration, Time};

use crate::dice::{Beside, Dice};

/// A client that only goes on with the sessions of others. Those have letters up to G.
pub(crate) const SUCCESSOR: &str = "H";

/// The incidents of a run, with dice of their own: runs without them are what they would be if there were
/// none at all.
pub(crate) struct Incidents {
    dice: Dice,
    /// The longest span between two of them, in microseconds; none for a run without them.
    gap: Option<u64>,
    next: Time,
}

#[derive(Clone, Copy)]
enum Incident {
    ClientSleeps,
    SessionTakenOver,
    SessionLeftBehind,
    OddTimeout,
    FewServers,
    ClockSet,
    NarrowLinks,
    NarrowDisk,
    SlowDisks,
}

const INCIDENTS: [(u64, Incident); 9] = [
    (20, Incident::ClientSleeps),
    (8, Incident::SessionTakenOver),
    (12, Incident::SessionLeftBehind),
    (10, Incident::OddTimeout),
    (5, Incident::FewServers),
    (12, Incident::ClockSet),
    (8, Incident::NarrowLinks),
    (8, Incident::NarrowDisk),
    (7, Incident::SlowDisks),
];

/// Session timeouts that clients ask for. Servers grant between 2 and 20 ticks.
const TIMEOUTS: [&str; 4] = ["1ms", "250ms", "5s", "60s"];

impl Incidents {
    /// Half of the runs have them.
    pub(crate) fn new(seed: u64) -> Self {
        let mut dice = Beside::Incidents.dice(seed);
        let gap = dice.one(&[None, None, Some(500_000), Some(2_000_000)]);
        let mut incidents = Self {
            dice,
            gap,
            next: Time::MAX,
        };
        incidents.rest(Time::ZERO);
        incidents
    }

    /// When the next one comes.
    pub(crate) fn due(&self) -> Time {
        self.next
    }

    /// Nothing happens for a while after `now`.
    pub(crate) fn rest(&mut self, now: Time) {
        if let Some(gap) = self.gap {
            self.next = now + self.dice.span(50_000, gap);
        }
    }

    /// The steps of an incident that begins now.
    pub(crate) fn begin(&mut self, world: &World) -> Vec<(Time, Command)> {
        draw(world, &mut self.dice)
    }
}

/// The steps of any incident that begins now.
pub(crate) fn draw(world: &World, dice: &mut Dice) -> Vec<(Time, Command)> {
    let script = match dice.weighted(&INCIDENTS) {
        Incident::ClientSleeps => client_sleeps(world, dice),
        Incident::SessionTakenOver => session_taken_over(world, dice),
        Incident::SessionLeftBehind => session_left_behind(world, dice),
        Incident::OddTimeout => odd_timeout(world, dice),
        Incident::FewServers => few_servers(world, dice),
        Incident::ClockSet => Some(clock_set(world, dice)),
        Incident::NarrowLinks => {
            let (bytes, end) = (bytes(dice), dice.span(50_000, 2_000_000));
            Some(format!(
                "at 0ms network bandwidth {bytes}B/s\nat {end} network normal"
            ))
        }
        Incident::NarrowDisk => {
            let server = any_server(world, dice);
            let (bytes, end) = (bytes(dice), dice.span(50_000, 2_000_000));
            Some(format!(
                "at 0ms disk {server} bandwidth {bytes}B/s\nat {end} disk {server} ok"
            ))
        }
        Incident::SlowDisks => Some(slow_disks(world, dice)),
    };
    commands(world.now(), &script.unwrap_or_default())
}

/// The commands of a script whose times count from `now`.
pub(super) fn commands(now: Time, script: &str) -> Vec<(Time, Command)> {
    let command = |line: &str| {
        let step = parse_line(line, 1).expect("the line is well formed");
        match step? {
            Step::Command { at, command } => Some((now + at?.since(Time::ZERO), command)),
            _ => None,
        }
    };
    script.lines().filter_map(command).collect()
}

pub(super) fn any_server(world: &World, dice: &mut Dice) -> ServerId {
    ServerId::new(1 + dice.below(world.servers().into()) as u16)
}

/// All servers but one.
fn others(world: &World, server: ServerId) -> Vec<ServerId> {
    let servers = world.nodes().iter().map(Node::id);
    servers.filter(|id| *id != server).collect()
}

pub(crate) fn list(servers: &[ServerId]) -> String {
    let names: Vec<String> = servers.iter().map(ServerId::to_string).collect();
    names.join(" ")
}

/// A client that is served, with its server.
fn any_client(world: &World, dice: &mut Dice) -> Option<(ClientId, ServerId)> {
    let is_served = |node: ClientNode<'_>| {
        !node.is_killed() && node.process().state() == State::Connected && !node.is_paused()
    };
    let clients = world.clients().filter(|(_, node)| is_served(*node));
    let clients: Vec<_> = clients
        .map(|(id, node)| (id, node.process().server()))
        .collect();
    (!clients.is_empty()).then(|| dice.one(&clients))
}

/// So few bytes a second that a message or a write is on its way for a while.
fn bytes(dice: &mut Dice) -> u64 {
    dice.one(&[3_000, 10_000, 50_000, 300_000])
}

/// The holder of a lock in a long garbage collection: on waking it believes what it believed.
fn client_sleeps(world: &World, dice: &mut Dice) -> Option<String> {
    let (client, _) = any_client(world, dice)?;
    let end = dice.span(50_000, 4_000_000);
    Some(format!("at 0ms pause {client}\nat {end} resume {client}"))
}

/// A process that knows id and password goes on with the session of another, which may be asleep.
fn session_taken_over(world: &World, dice: &mut Dice) -> Option<String> {
    let (client, _) = any_client(world, dice)?;
    let end = dice.span(100_000, 2_000_000);
    let sleep = if dice.percent(60) {
        format!("at 0ms pause {client}\nat {end} resume {client}")
    } else {
        String::new()
    };
    let over = end + dice.span(1_000, 1_000_000);
    let how = dice.one(&["kill", "close"]);
    Some(format!(
        "at 0ms client {SUCCESSOR} kill\n\
         {sleep}\n\
         at 1ms client {SUCCESSOR} takeover {client}\n\
         at 2ms client {SUCCESSOR} create /successor ephemeral\n\
         at {end} client {SUCCESSOR} set /a \"by the successor\"\n\
         at {over} client {SUCCESSOR} {how}"
    ))
}

/// A client goes on at a server that is cut off, and soon elsewhere. What it has asked for waits at the first
/// server until the partition heals.
fn session_left_behind(world: &World, dice: &mut Dice) -> Option<String> {
    let (client, home) = any_client(world, dice)?;
    let lonely = any_server(world, dice);
    let rest = others(world, lonely);
    if lonely == home || rest.is_empty() {
        return None;
    }
    let back = Duration::from_millis(5) + dice.span(5_000, 100_000);
    let end = back + dice.span(20_000, 400_000);
    Some(format!(
        "at 0ms partition {lonely} | {}\n\
         at 1ms client {client} connect {lonely}\n\
         at {back} client {client} connect {home}\n\
         at {end} heal all",
        list(&rest)
    ))
}

/// A client asks for a session that is shorter or longer than servers grant, and its server crashes.
fn odd_timeout(world: &World, dice: &mut Dice) -> Option<String> {
    let (client, server) = any_client(world, dice)?;
    let timeout = dice.one(&TIMEOUTS);
    let crash = Duration::from_millis(100) + dice.span(1_000, 1_000_000);
    let back = crash + dice.span(1_000, 500_000);
    Some(format!(
        "at 0ms client {client} kill\n\
         at 0ms client {client} open {server} timeout {timeout}\n\
         at {crash} crash {server}\n\
         at {back} restart {server}"
    ))
}

/// A client that knows some servers only, and later all.
fn few_servers(world: &World, dice: &mut Dice) -> Option<String> {
    let (client, _) = any_client(world, dice)?;
    let (one, other) = (any_server(world, dice), any_server(world, dice));
    let some = if one == other {
        vec![one]
    } else {
        vec![one, other]
    };
    let all: Vec<ServerId> = world.nodes().iter().map(Node::id).collect();
    let end = dice.span(100_000, 3_000_000);
    Some(format!(
        "at 0ms client {client} servers {}\nat {end} client {client} servers {}",
        list(&some),
        list(&all)
    ))
}

/// The time of day of a server is corrected by a lot, and the server restarts.
fn clock_set(world: &World, dice: &mut Dice) -> String {
    let server = any_server(world, dice);
    let by = dice.span(1_000, 3_600_000_000);
    let sign = dice.one(&["-", "-", "+"]);
    let crash = dice.span(1, 200_000);
    let back = crash + dice.span(1_000, 100_000);
    format!(
        "at 0ms clock {server} {sign}{by}\nat {crash} crash {server}\nat {back} restart {server}"
    )
}

/// All disks are on one storage network, and that is slow for a while. Raft's election timeouts allow for
/// less than Zab's limits.
fn slow_disks(world: &World, dice: &mut Dice) -> String {
    let has_epochs = world.settings().protocol.has(Ability::Epochs);
    let most = if has_epochs { 400_000 } else { 100_000 };
    let (latency, end) = (dice.span(20_000, most), dice.span(200_000, 2_000_000));
    let servers = world.nodes().iter().map(Node::id);
    let lines = servers
        .map(|server| format!("at 0ms disk {server} {latency}\nat {end} disk {server} ok\n"));
    lines.collect::<Vec<_>>().concat()
}
