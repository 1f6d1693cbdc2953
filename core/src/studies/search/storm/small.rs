//! Random runs of small systems.
//!
//! Each run has only some kinds of faults. With all kinds at once, a system that keeps its state in memory is soon
//! dead, and the rest of the run tests nothing.

use super::{Fault, OUTAGE, Storm};
use crate::ids::Endpoint;
use crate::script::Header;
use crate::sim::World;
use crate::systems::{Running, System};

/// Faults that cost no server its memory.
const DELAYS: [(u64, Fault); 4] = [
    (15, Fault::Isolate),
    (12, Fault::Partition),
    (12, Fault::Cut),
    (5, Fault::Pause),
];

/// The requests of a run.
struct Workload {
    /// Each request of the system, with the servers and clients that offer it at the start.
    requests: Vec<(&'static str, Vec<Endpoint>)>,
    machines: Vec<Endpoint>,
    /// How often, in percent, the system's first request is preferred. Other requests may spoil its work.
    bias: u64,
}

impl Storm {
    /// Adds the faults and the requests of a whole run.
    pub(super) fn exercise(&mut self, system: System, header: &Header) {
        let Some(settings) = header.world().ok().filter(|it| it.validate().is_ok()) else {
            return;
        };
        let round_trip = 2 * settings.link.latency.1.as_millis().max(1);
        let workload = self.workload(system, &World::new(settings));
        let mut faults = DELAYS.to_vec();
        for fault in [(25, Fault::Crash), (8, Fault::PowerFailure)] {
            if self.dice.percent(40) {
                faults.push(fault);
            }
        }
        self.strike(&faults, &[300, 1_500, 5_000]);
        if workload.requests.is_empty() {
            return;
        }
        if self.dice.percent(40) {
            // Nearly every message arrives once in time and once late.
            self.add(0, "network duplicate 90% reorder 90%");
        }
        let gap = self.dice.one(&[200, 400, 800]);
        let interruptions = self.dice.one(&[0, 10, 80]);
        let mut at = self.span(1, 100);
        while at < self.length.as_millis() {
            let who = self.request(&workload, at, None);
            if matches!(who, Endpoint::Server(_)) && self.dice.percent(interruptions) {
                at = if self.dice.percent(75) {
                    self.interrupt(who, at, round_trip)
                } else {
                    // The disks slow down after the request's first write, and lose the later ones.
                    let end = at + round_trip + self.dice.below(2 * round_trip);
                    self.fault(Fault::PowerFailure, at + 1, end);
                    end + OUTAGE
                };
                self.request(&workload, at, Some(who));
            }
            // Some requests overlap, so that they compete.
            let overlaps = self.dice.percent(25);
            at += 1 + self.dice.below(if overlaps { round_trip } else { gap });
        }
    }

    fn workload(&mut self, system: System, world: &World) -> Workload {
        let places = 0..usize::from(self.servers) + system.clients();
        let machines: Vec<_> = places
            .map(|place| Endpoint::at(place, self.servers))
            .collect();
        let requests = system.requests().into_iter().map(|(name, _)| {
            let offers = |who: &Endpoint| {
                let mut offered = world.running(*who).into_iter().flat_map(Running::requests);
                offered.any(|(it, _)| it == name)
            };
            (name, machines.iter().copied().filter(offers).collect())
        });
        Workload {
            requests: requests.collect(),
            machines,
            bias: self.dice.one(&[0, 70]),
        }
    }

    /// Adds a request for `to`, or for a machine that offers it. Returns the machine.
    fn request(&mut self, workload: &Workload, at: u64, to: Option<Endpoint>) -> Endpoint {
        let choices = if self.dice.percent(workload.bias) {
            1
        } else {
            workload.requests.len()
        };
        let (name, offering) = &workload.requests[self.dice.below(choices as u64) as usize];
        // A machine may offer other requests once its role has changed.
        let is_blind = offering.is_empty() || self.dice.percent(10);
        let machines = if is_blind {
            &workload.machines
        } else {
            offering
        };
        let who = to.unwrap_or_else(|| self.dice.one(machines));
        self.add(at, format!("request {who} {name}"));
        who
    }

    /// Crashes a server while it handles a request and its disk lags. The server restarts at once, so it meets the
    /// answers to messages that it has forgotten. Returns the time of the restart.
    fn interrupt(&mut self, server: Endpoint, at: u64, round_trip: u64) -> u64 {
        let crash = at + round_trip / 2 + self.dice.below(round_trip);
        let lag = (2 * round_trip).min(1_000);
        self.add(at, format!("disk {server} {lag}ms"));
        self.add(crash, format!("crash {server}"));
        self.add(crash, format!("disk {server} ok"));
        self.add(crash, format!("restart {server}"));
        crash
    }
}
