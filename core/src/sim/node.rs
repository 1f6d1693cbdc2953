//! The machine that a server runs on.

pub(super) mod clock;
pub(super) mod disk;

use std::collections::VecDeque;
use std::sync::Arc;

use super::lies::Lie;
use super::network::in_flight::InFlight;
use super::node::clock::Clock;
use super::node::disk::Disk;
use super::process::{AnyProcess, Process};
use super::queue::Alarm;
use super::settings::Settings;
use super::zookeeper::fuzzy::FuzzySnapshot;
use crate::contract::Running;
use crate::ids::{EventId, ServerId};
use crate::machine::{Durable, Input, Protocol, Timer};
use crate::random::{Random, Stream};
use crate::server::Server;
use crate::spec::Ability;
use crate::time::Time;
use crate::{raft, zab};

/// How many timers a server has.
const fn timers(protocol: Protocol) -> usize {
    match protocol.spec().timers {
        0 if protocol.has(Ability::Campaigns) => 3,
        own => OF_SYSTEMS + own,
    }
}

/// The place of the first timer of a small system.
const OF_SYSTEMS: usize = 3 + OF_ZAB.len();

/// Zab's timers, in the order of their places, which come after the others'.
const OF_ZAB: [zab::Timer; 8] = [
    zab::Timer::Resend,
    zab::Timer::Finalize,
    zab::Timer::Quorum,
    zab::Timer::GiveUp,
    zab::Timer::Tick,
    zab::Timer::Apply,
    zab::Timer::Reconnect,
    zab::Timer::Silence,
];

/// What runs on a machine.
#[expect(
    clippy::large_enum_variant,
    reason = "a machine has one, and most have a server"
)]
#[derive(Clone, Hash, Debug)]
pub(super) enum Occupant {
    /// A server of ZooKeeper's service.
    Server(super::zookeeper::HostedServer),
    /// A server of a small system.
    System(Box<Running>),
    /// A server of another service.
    Hosted(AnyProcess),
}

impl Occupant {
    pub(super) fn process_mut(&mut self) -> &mut dyn Process {
        match self {
            Self::Server(server) => server,
            Self::System(running) => &mut **running,
            Self::Hosted(process) => process.get_mut(),
        }
    }
}

/// A machine. `occupant` is there exactly while it runs; `backlog` holds, in order, what came while
/// it was paused and was not taken in yet.
#[derive(Clone, Hash, Debug)]
pub struct Node {
    pub(super) id: ServerId,
    pub(super) occupant: Option<Occupant>,
    pub(super) disk: Disk,
    pub(super) clock: Clock,
    pub(super) random: Random,
    pub(super) alarms: Vec<Alarm>,
    pub(super) paused: bool,
    /// In elections; an operator gave it.
    pub(super) priority: u8,
    /// The configuration that it reads when it starts, if it has one of its own.
    pub(crate) file: Option<zab::Configuration>,
    pub(super) backlog: VecDeque<(Waiting, Option<EventId>)>,
    pub(super) lie: Lie,
    /// Under Zab: the latest snapshot that the reader has copied znode by znode.
    pub(super) fuzzy: Option<Arc<FuzzySnapshot>>,
}

/// What a server that stands still has not taken in.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Waiting {
    /// An input.
    Input(Box<Input>),
    /// A packet of a connection with another server. What it means is decided when it is taken
    /// in: until then the server goes by the connections that it knows.
    Packet(Box<InFlight>),
}

impl Waiting {
    /// Whether this is the ring of a timer.
    pub(super) fn is_ring_of(&self, timer: Timer) -> bool {
        matches!(self, Self::Input(input) if **input == Input::Timer(timer))
    }
}

impl Node {
    pub(super) fn new(id: ServerId, blank: Durable, settings: &Settings) -> Self {
        Self {
            id,
            occupant: None,
            disk: Disk::new(
                blank,
                settings.storage,
                settings.snapshot_chunk,
                settings.disk_bandwidth,
            ),
            clock: Clock::default(),
            random: Random::new(settings.seed, Stream::Server(id.number())),
            alarms: vec![Alarm::default(); timers(settings.protocol)],
            paused: false,
            priority: 0,
            file: None,
            backlog: VecDeque::new(),
            lie: Lie::default(),
            fuzzy: None,
        }
    }

    /// Its name.
    pub fn id(&self) -> ServerId {
        self.id
    }

    /// Whether it runs; a paused machine does.
    pub fn is_up(&self) -> bool {
        self.occupant.is_some()
    }

    /// The server of ZooKeeper's service, while it runs. A small system has none.
    pub fn server(&self) -> Option<&Server> {
        match &self.occupant {
            Some(Occupant::Server(hosted)) => Some(&hosted.server),
            _ => None,
        }
    }

    /// The server of a small system, while it runs.
    pub fn running(&self) -> Option<&Running> {
        match &self.occupant {
            Some(Occupant::System(running)) => Some(running),
            _ => None,
        }
    }

    /// The server of any protocol, while it runs.
    pub(crate) fn process(&self) -> Option<&dyn Process> {
        Some(match self.occupant.as_ref()? {
            Occupant::Server(server) => server,
            Occupant::System(running) => &**running,
            Occupant::Hosted(process) => process.get(),
        })
    }

    /// Its disk.
    pub fn disk(&self) -> &Disk {
        &self.disk
    }

    /// Its clock.
    pub fn clock(&self) -> &Clock {
        &self.clock
    }

    /// Whether it stands still.
    pub fn is_paused(&self) -> bool {
        self.paused
    }

    /// When a timer of its server rings, in true time, if it runs.
    pub fn rings_at(&self, timer: Timer) -> Option<Time> {
        let alarm = self.alarms.get(place_of(timer)).filter(|it| it.is_set())?;
        Some(self.clock.true_time(alarm.local()))
    }

    /// Whether input has to wait behind what came earlier.
    pub(crate) fn is_busy(&self) -> bool {
        self.paused || !self.backlog.is_empty()
    }
}

/// The place of a timer in a node's array.
pub(super) const fn place_of(timer: Timer) -> usize {
    match timer {
        Timer::Raft(raft::Timer::Election) => 0,
        Timer::Raft(raft::Timer::Heartbeat) => 1,
        Timer::Tick => 2,
        Timer::Zab(timer) => 3 + timer as usize,
        Timer::System(place) => OF_SYSTEMS + place as usize,
    }
}

/// The timer at a place in a node's array.
pub(super) const fn timer_at(place: u8) -> Timer {
    match place {
        0 => Timer::Raft(raft::Timer::Election),
        1 => Timer::Raft(raft::Timer::Heartbeat),
        2 => Timer::Tick,
        place if place as usize >= OF_SYSTEMS => Timer::System(place - OF_SYSTEMS as u8),
        place => Timer::Zab(OF_ZAB[place as usize - 3]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::contract::System;

    #[test]
    fn every_timer_has_a_place_of_its_own() {
        let most = System::ALL.iter().map(|it| timers(Protocol::Of(*it))).max();
        for place in 0..most.unwrap() {
            assert_eq!(place_of(timer_at(place as u8)), place);
        }
    }
}
