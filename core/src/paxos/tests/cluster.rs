//! Replicas with disks, clocks and a network, moved by hand or by chance. The invariants watch every step.

use std::fmt;

use crate::ids::ServerId;
use crate::paxos::invariants::{Invariants, Seen};
use crate::paxos::*;
use crate::random::{Bits, Random, Stream};
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Number(pub(super) u64);

impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Payload for Number {
    type Image = Vec<u64>;

    fn image_size(image: &Vec<u64>) -> u64 {
        8 * image.len() as u64
    }

    fn size(&self) -> usize {
        8
    }
}

pub(super) fn s(number: u16) -> ServerId {
    ServerId::new(number)
}

pub(super) fn voters(numbers: &[u16]) -> Configuration {
    Configuration::new(numbers.iter().copied().map(s), [])
}

#[derive(Default)]
pub(super) struct Machine {
    pub(super) replica: Option<Replica<Number>>,
    pub(super) disk: Durable<Number>,
    pub(super) applied: Vec<u64>,
    pub(super) facts: Vec<Fact>,
    /// How fast its clock runs, in percent above true time.
    drift: i64,
    micros: u64,
    /// Only servers on the same side hear each other.
    pub(super) side: u64,
    writes: Vec<(Token, Write<Number>)>,
    timers: [Option<Time>; 2],
}

pub(super) struct Cluster {
    pub(super) machines: Vec<Machine>,
    /// Each with its time of arrival, its sender and its receiver.
    pub(super) flying: Vec<(u64, ServerId, ServerId, Message<Number>)>,
    /// Whether messages are lost, doubled and delayed, and disks are slow.
    pub(super) is_rough: bool,
    /// These kinds are all lost.
    pub(super) dropped: Vec<MessageKind>,
    /// The least time that a message takes, in milliseconds.
    pub(super) latency: u64,
    pub(super) violated: Vec<&'static str>,
    founders: u16,
    settings: Settings,
    rules: Rules,
    millis: u64,
    random: Random,
    invariants: Invariants<Number>,
}

impl Cluster {
    pub(super) fn new(
        founders: u16,
        spare: u16,
        settings: Settings,
        rules: Rules,
        seed: u64,
    ) -> Self {
        let mut cluster = Self {
            machines: (0..founders + spare).map(|_| Machine::default()).collect(),
            flying: Vec::new(),
            is_rough: false,
            dropped: Vec::new(),
            latency: 5,
            violated: Vec::new(),
            founders,
            settings,
            rules,
            millis: 0,
            random: Random::new(seed, Stream::Network),
            invariants: Invariants::new(Configuration::new((1..=founders).map(s), [])),
        };
        (1..=founders + spare).for_each(|number| cluster.boot(number));
        cluster
    }

    pub(super) fn below(&mut self, bound: u64) -> u64 {
        Bits(self.random.draw()).below(bound)
    }

    pub(super) fn at(&mut self, number: u16) -> &mut Machine {
        &mut self.machines[usize::from(number) - 1]
    }

    pub(super) fn replica(&self, number: u16) -> &Replica<Number> {
        self.machines[usize::from(number) - 1]
            .replica
            .as_ref()
            .unwrap()
    }

    pub(super) fn clock(&self, number: u16) -> Time {
        Time::from_micros(self.machines[usize::from(number) - 1].micros)
    }

    pub(super) fn set_drift(&mut self, number: u16, percent: i64) {
        self.at(number).drift = percent;
    }

    pub(super) fn numbers(&self) -> std::ops::RangeInclusive<u16> {
        1..=self.machines.len() as u16
    }

    /// The master of the latest epoch.
    pub(super) fn master(&self) -> Option<u16> {
        let replicas = self.machines.iter().filter_map(|it| it.replica.as_ref());
        let reigning = replicas.filter(|it| it.reign().is_some());
        Some(reigning.max_by_key(|it| it.epoch())?.id().number())
    }

    pub(super) fn boot(&mut self, number: u16) {
        if self.at(number).replica.is_some() {
            return;
        }
        let known = if number <= self.founders {
            self.founders
        } else {
            0
        };
        let members = Configuration::new((1..=known).map(s), []);
        let (now, random) = (self.clock(number), Bits(self.random.draw()));
        let (disk, mut out) = (self.at(number).disk.clone(), Vec::new());
        let (settings, rules) = (self.settings, self.rules);
        let replica = Replica::boot(
            s(number),
            members,
            settings,
            rules,
            disk,
            now,
            random,
            &mut out,
        );
        self.at(number).replica = Some(replica);
        self.carry_out(number, out);
    }

    pub(super) fn crash(&mut self, number: u16) {
        let machine = self.at(number);
        (machine.replica, machine.timers) = (None, [None; 2]);
        machine.writes.clear();
        machine.applied.clear();
        self.check(number);
    }

    pub(super) fn wipe(&mut self, number: u16) {
        self.crash(number);
        self.at(number).disk = self.at(number).disk.replacement();
        self.check(number);
    }

    pub(super) fn step(&mut self, number: u16, input: Input<Number>) {
        let (now, random, mut out) = (self.clock(number), Bits(self.random.draw()), Vec::new());
        if let Some(replica) = &mut self.at(number).replica {
            replica.step(now, random, input, &mut out);
            self.carry_out(number, out);
        }
    }

    pub(super) fn propose(&mut self, number: u16, command: u64) -> bool {
        let (now, mut out) = (self.clock(number), Vec::new());
        let replica = self.at(number).replica.as_mut();
        let taken = replica.is_some_and(|it| it.propose(now, Number(command), &mut out).is_ok());
        self.carry_out(number, out);
        taken
    }

    fn carry_out(&mut self, number: u16, out: Vec<Output<Number>>) {
        for output in out {
            let machine = self.at(number);
            match output {
                Output::Send { to, message } => self.send(s(number), to, &message),
                Output::SetTimer { timer, at } => machine.timers[timer as usize] = Some(at),
                Output::CancelTimer { timer } => machine.timers[timer as usize] = None,
                Output::Persist { token, write } => machine.writes.push((token, write)),
                Output::Execute { command, .. } => machine.applied.push(command.0),
                Output::Install { snapshot } => machine.applied.clone_from(&snapshot.image),
                Output::Fact(fact) => machine.facts.push(fact),
                Output::Epoch { .. } => {}
            }
        }
        let (machine, mut out) = (self.at(number), Vec::new());
        match &mut machine.replica {
            Some(replica) if replica.wants_snapshot() => {
                replica.compact(machine.applied.clone(), &mut out);
                self.carry_out(number, out);
            }
            _ => self.check(number),
        }
    }

    fn send(&mut self, from: ServerId, to: ServerId, message: &Message<Number>) {
        let copies = match self.below(20) {
            _ if self.dropped.contains(&message.kind()) => 0,
            0 | 1 if self.is_rough => 0,
            2 if self.is_rough => 2,
            _ => 1,
        };
        for _ in 0..copies {
            let most = if self.is_rough && self.below(20) == 0 {
                600
            } else {
                6
            };
            let arrives = self.millis + self.latency + self.below(most);
            self.flying.push((arrives, from, to, message.clone()));
        }
    }

    fn check(&mut self, number: u16) {
        let clocks: Vec<_> = self.numbers().map(|it| self.clock(it)).collect();
        let machines = self.machines.iter().zip(clocks);
        let all: Vec<_> = machines
            .map(|(it, now)| Seen {
                replica: it.replica.as_ref(),
                disk: &it.disk,
                now,
            })
            .collect();
        let found = self.invariants.look_at(s(number), &all);
        self.violated.extend(found.iter().map(|(it, _)| it.name));
    }

    pub(super) fn run(&mut self, time: Duration) {
        for _ in 0..time.as_millis() {
            self.millis += 1;
            let now = self.millis;
            for machine in &mut self.machines {
                machine.micros += 10 * (100 + machine.drift).unsigned_abs();
            }
            let arrived: Vec<_> = self.flying.extract_if(.., |it| it.0 <= now).collect();
            for (_, from, to, message) in arrived {
                if self.at(from.number()).side == self.at(to.number()).side {
                    self.step(to.number(), Input::Message { from, message });
                }
            }
            self.numbers().for_each(|number| self.tick(number));
        }
    }

    fn tick(&mut self, number: u16) {
        if !self.at(number).writes.is_empty() && (!self.is_rough || self.below(3) == 0) {
            let count = if self.is_rough {
                1
            } else {
                self.at(number).writes.len()
            };
            for _ in 0..count {
                let (token, write) = self.at(number).writes.remove(0);
                self.at(number).disk.apply(&write);
                self.step(number, Input::Stored(token));
            }
        }
        for timer in [Timer::Election, Timer::Heartbeat] {
            let now = self.clock(number);
            if self.at(number).timers[timer as usize]
                .take_if(|at| *at <= now)
                .is_some()
            {
                self.step(number, Input::Timer(timer));
            }
        }
    }
}
