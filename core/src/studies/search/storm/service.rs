//! Random runs of services other than ZooKeeper.
//!
//! Leases last a second or more, so some faults last longer than those of other runs.

use super::{Dice, ELECTED, FAULTS, Fault, READER, Storm};
use crate::script::{Header, Setting, parse};
use crate::sim::Settings;
use crate::sim::host::AnyService;
use crate::spec::Ability;
use crate::time::Time;

const CLIENTS: [&str; 3] = ["A", "B", READER];

/// Random values for the settings that the service of this header declares. They replace those of the same name.
pub fn draw_service_settings(header: &mut Header) {
    let Some(service) = header.protocol.service() else {
        return;
    };
    let start = format!("protocol {}\nservers {}\n", header.protocol, header.servers);
    // Another stream than that of the faults, which starts from the seed itself.
    let lines = (service.random_settings)(&mut Dice::new(!header.seed), header.servers);
    let text = lines
        .iter()
        .fold(start, |text, it| text + "set " + it + "\n");
    let drawn: Vec<Setting> = match parse(&text) {
        Ok(script) => script.header.settings,
        Err(_) if lines.is_empty() => Vec::new(),
        Err(errors) => panic!("a service draws valid settings: {errors}"),
    };
    header
        .settings
        .retain(|old| drawn.iter().all(|it| it.name() != old.name()));
    header.settings.extend(drawn);
}

impl Storm {
    /// Adds the faults and the operations of a whole run.
    pub(super) fn serve(&mut self, service: &AnyService, settings: &Settings) {
        let own = (service.random_run)(&mut self.dice, settings, self.length);
        self.lines = own.lines;
        if own.usual_faults {
            self.add_faults();
        }
        if own.usual_clients {
            for client in CLIENTS {
                self.operate(service, client);
            }
        }
    }

    fn add_faults(&mut self) {
        let protocol = self.protocol;
        let mut faults = FAULTS.to_vec();
        faults.retain(|(_, fault)| match fault {
            Fault::Depose => protocol.has(Ability::Leader),
            Fault::Elections => protocol.has(Ability::Campaigns),
            _ => true,
        });
        self.strike(&faults, &[300, 1_500, 5_000]);
        let (mut at, gap) = (ELECTED, self.dice.one(&[300, 1_000, 3_000]));
        while at < self.length.as_millis() {
            at += self.dice.below(gap);
            self.disturb(at);
        }
    }

    /// One fault of a client, a disk or a clock, or one act of an operator.
    fn disturb(&mut self, at: u64) {
        let (client, server, other) = (self.dice.one(&CLIENTS), self.victim(), self.server());
        let end = at + self.span(20, 2_500);
        let has = |ability| self.protocol.has(ability);
        let (start, stop) = match self.dice.below(10) {
            0 => (format!("pause {client}"), Some(format!("resume {client}"))),
            1 => (
                format!("cut {client} {other}"),
                Some(format!("heal {client} {other}")),
            ),
            2 => (format!("isolate {client}"), Some("heal all".into())),
            3 => (
                format!("disk {other} full"),
                Some(format!("disk {other} ok")),
            ),
            // Leases rely on clocks that drift no further than `max-drift` allows by default.
            4 => (
                format!(
                    "clock {server} drift {}",
                    self.dice.one(&["10000ppm", "-10000ppm"])
                ),
                None,
            ),
            5 if has(Ability::Snapshots) => (format!("snapshot {server}"), None),
            6 if has(Ability::Transfers) => (format!("transfer leader -> {other}"), None),
            7 if has(Ability::Membership) => return self.reconfigure(at),
            _ => {
                // The server keeps its clients, and falls behind.
                self.add(at, format!("client {client} connect {other}"));
                for number in (1..=self.servers)
                    .map(|it| format!("S{it}"))
                    .filter(|it| *it != other)
                {
                    self.add(at + 30, format!("cut {other} {number}"));
                }
                return self.add(end + 30, "heal all");
            }
        };
        self.add(at, start);
        self.lines.extend(stop.map(|line| (end, line)));
    }

    /// Asks for a random set of members, which may include a new server.
    fn reconfigure(&mut self, at: u64) {
        let new = self.servers + 1;
        self.add(at, format!("add S{new}"));
        let (mut voters, mut learners) = (Vec::new(), Vec::new());
        for number in 1..=new {
            match self.dice.below(10) {
                0..7 => voters.push(format!("S{number}")),
                7 => learners.push(format!("S{number}")),
                _ => {}
            }
        }
        if !learners.is_empty() {
            learners.insert(0, "learner".into());
        }
        // With fewer than three voters, one lost disk would stop the cluster for good.
        let loses_disk = self.lines.iter().any(|(_, line)| line.starts_with("wipe "));
        if voters.len() >= if loses_disk { 3 } else { 1 } {
            self.add(
                at,
                format!("reconfigure {} {}", voters.join(" "), learners.join(" ")),
            );
        }
    }

    fn operate(&mut self, service: &AnyService, client: &str) {
        let gap = self.dice.one(&[120, 250, 600]);
        let mut at = self.span(1, 2 * ELECTED);
        self.open(client, at);
        while at < self.length.as_millis() {
            at += 1 + self.dice.below(gap);
            let operations = match self.dice.below(100) {
                act @ 0..3 => {
                    self.add(
                        at,
                        format!("client {client} {}", if act < 2 { "kill" } else { "close" }),
                    );
                    at += self.span(1, 300);
                    self.open(client, at);
                    continue;
                }
                3..8 => vec![format!("connect {}", self.victim())],
                _ => (service.workload)(&mut self.dice, Time::from_millis(at)),
            };
            for operation in operations {
                self.add(at, format!("client {client} {operation}"));
            }
        }
    }
}
