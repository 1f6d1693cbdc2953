//! Sessions and locks keep ZooKeeper's promises in every situation that the page's buttons offer: at every size, and
//! with each choice in Settings.
//!
//! Each server begins with one client. That client holds a lock of its own, and the next two clients wait for the lock.
//! So one run has a holder and a waiter at every server, and on each side of its fault.

mod faults;
mod lasting;
mod run;

use std::collections::BTreeMap;

use quorumscope_core::client::State;
use quorumscope_core::figure::MAX_SERVERS;
use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::inspect::InspectClient;
use quorumscope_core::script::{Protocol, Setting};
use quorumscope_core::search::Dice;
use quorumscope_core::server::Server;
use quorumscope_core::sim::Settings;
use quorumscope_core::time::Duration;
use quorumscope_core::view::leader_of;

use crate::play::play;
use crate::sample;
use faults::{Fault, client, server};
use run::{Failure, Run};

/// The sessions that the buttons open: with the default timeout, or with the longest that a server grants.
const TIMEOUT_TICKS: [Option<u64>; 2] = [None, Some(20)];

/// The switches that bring back the faults of earlier releases.
const EARLIER_RELEASES: [&str; 3] = ["quick-reconnect", "behaviour-14", "behaviour-16"];

/// The choices in Settings besides its single switches. The first is "Raft as in the paper".
const OTHER_CHOICES: [&[&str]; 12] = [
    &["no-op off", "fast-backtracking off"],
    &["check-quorum on", "lease-reads on"],
    &["pre-vote strict"],
    &["membership always-joint"],
    &["membership single-server"],
    &["election-timeout 500ms..1s"],
    &["election-timeout 1s..2s"],
    &["heartbeat 20ms"],
    &["batch 1"],
    &["snapshot-every 4"],
    &["snap-count 4"],
    &["committed-log 2"],
];

/// When a fault is repaired.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Heal {
    /// Before any session can have expired.
    Early,
    /// After one session timeout, so a client that was cut off from a majority may keep its session or lose it.
    AtTimeout,
    /// After the ensemble has settled under the fault.
    Late,
}

/// An ensemble whose clients hold their locks.
#[derive(Clone)]
struct Situation {
    run: Run,
    servers: u8,
    timeout: Duration,
}

fn ticks(count: u64) -> Duration {
    Settings::default().tick * count
}

/// The condition that a client holds the lock that `owner` has held first.
fn holds(holder: u8, owner: u8) -> String {
    format!("client {} holds /{}", client(holder), client(owner))
}

fn client_id(place: u8) -> ClientId {
    ClientId::from_letter(client(place)).unwrap()
}

fn expired(place: u8) -> String {
    format!("client {} expired", client(place))
}

/// The condition that a client knows what has become of its session.
fn settled(place: u8) -> String {
    format!("({} or {})", holds(place, place), expired(place))
}

impl Situation {
    fn new(
        protocol: Protocol,
        servers: u8,
        timeout_ticks: Option<u64>,
        seed: u64,
        settings: &str,
    ) -> Result<Self, Failure> {
        const BEGINS: &str = "an ensemble without faults serves its clients";
        let timeout = timeout_ticks.map(ticks);
        let mut situation = Self {
            run: Run::new(format!(
                "protocol {protocol}\nservers {servers}\nseed {seed}\n{settings}"
            )),
            servers,
            timeout: timeout.unwrap_or(Settings::default().session_timeout),
        };
        situation.until_all(BEGINS, |place| Some(format!("{} serving", server(place))))?;
        situation.run.wait(ticks(2))?;
        let option = timeout.map_or_else(String::new, |timeout| format!(" timeout {timeout}"));
        for place in 0..servers {
            let line = format!("client {} open {}{option}", client(place), server(place));
            situation.run.command(&line)?;
        }
        for turn in 0..usize::from(servers.min(3)) {
            for owner in 0..servers {
                let contender = client(situation.contenders(owner)[turn]);
                let line = format!("client {contender} recipe lock /{}", client(owner));
                situation.run.command(&line)?;
            }
            situation.until_all(BEGINS, |place| {
                Some(format!("client {} idle", client(place)))
            })?;
        }
        for owner in 0..servers {
            let contenders = situation.contenders(owner);
            for (turn, one) in contenders.iter().enumerate() {
                for other in &contenders[..turn] {
                    let both = format!("{} and {}", holds(*one, owner), holds(*other, owner));
                    let promise = "two clients never believe that they hold one lock";
                    situation.run.always(promise, &format!("not ({both})"));
                }
            }
        }
        Ok(situation)
    }

    /// The first holder of a lock, and the clients that wait behind it.
    fn contenders(&self, owner: u8) -> Vec<u8> {
        let turns = 0..self.servers.min(3);
        turns.map(|turn| (owner + turn) % self.servers).collect()
    }

    /// Demands that the conditions of all places come true together.
    fn until_all(
        &mut self,
        promise: &'static str,
        condition: impl Fn(u8) -> Option<String>,
    ) -> Result<(), Failure> {
        let conditions: Vec<_> = (0..self.servers).filter_map(condition).collect();
        if conditions.is_empty() {
            return Ok(());
        }
        self.run.until(promise, &conditions.join(" and "))
    }

    /// Demands that each lock goes to the first of its contenders that has not lost its session.
    fn until_locks_pass(&mut self, promise: &'static str, lost: &[u8]) -> Result<(), Failure> {
        let lines: Vec<_> = (0..self.servers)
            .map(|owner| self.contenders(owner))
            .collect();
        self.until_all(promise, |owner| {
            let mut line = lines[usize::from(owner)].iter();
            Some(holds(*line.find(|place| !lost.contains(place))?, owner))
        })
    }

    /// Plays a fault with each of its heals, and returns the promises that are broken.
    fn play(mut self, fault: &Fault, delay: Duration) -> Vec<Failure> {
        let mut failures = Vec::new();
        let mut play = || {
            self.run.wait(delay)?;
            self.begin(fault)?;
            for heal in [Heal::Early, Heal::AtTimeout, Heal::Late] {
                self.endure(fault, heal)?;
                failures.extend(self.clone().repair(fault, heal).err());
            }
            Ok(())
        };
        let failure = play().err();
        failures.extend(failure);
        failures
    }

    fn begin(&mut self, fault: &Fault) -> Result<(), Failure> {
        let leader = leader_of(&self.run.world).unwrap();
        for (click, line) in fault.lines.iter().enumerate() {
            if click > 0 && fault.gap > Duration::ZERO {
                self.run.wait(fault.gap)?;
            }
            self.run.command(line)?;
        }
        for place in 0..self.servers {
            let promise = match (fault.has_majority, fault.cut_off.contains(&place)) {
                (true, true) => continue,
                (true, false) => "a client that reaches a majority keeps its session",
                (false, _) => "no session expires for a time without a majority",
            };
            (self.run).always(promise, &format!("not {}", expired(place)));
            if self.meets_two_silent_followers(fault, leader, place) {
                self.allow_race(place);
            }
        }
        Ok(())
    }

    /// Lets a client lose its session, because it can in ZooKeeper, too.
    fn allow_race(&mut self, place: u8) {
        self.run.waive(&format!("not {}", expired(place)));
    }

    /// Whether a client with little time to spare waits in vain for its server and for the next one, while the leader
    /// stays and keeps the session's deadline. A real client loses its session then:
    /// `tests/data/ensemble/holder-at-two-paused-followers.scope`. The test in `lasting` bounds how often that happens.
    fn meets_two_silent_followers(&self, fault: &Fault, leader: ServerId, place: u8) -> bool {
        let world = &self.run.world;
        let client = client_id(place);
        let is_silent = |server: ServerId| {
            world.node(server).unwrap().is_paused()
                || world.network().is_cut(client.into(), server.into())
        };
        let process = world.client(client).unwrap().process();
        let order = process.servers().iter().copied().cycle();
        let mut tried = order.skip_while(|server| *server != process.server());
        let [own, next] = [(); 2].map(|()| tried.next().unwrap());
        // A leader outlasts its majority by `sync-limit`, which reaches that deadline only after a later second click.
        let leader_stays = world.leads(leader)
            && !is_silent(leader)
            && (fault.has_majority || fault.gap > Duration::ZERO);
        let loses_time = || {
            if is_silent(next) {
                self.timeout <= ticks(6) || self.has_less_time_than(ticks(3), leader, client)
            } else {
                // After an unreported ping, two rests can use up the time: `short-session-ends-when-its-follower-falls-silent.scope`.
                world.server(next).is_none()
                    && self.has_less_time_than(ticks(3).fraction(1, 2), leader, client)
            }
        };
        leader_stays && is_silent(own) && loses_time()
    }

    /// A third of the timeout remains when a client gives up its server, unless that server has not reported the last ping.
    fn has_less_time_than(&self, time: Duration, leader: ServerId, client: ClientId) -> bool {
        // The answer to that ping may still be on its way.
        let mut world = self.run.world.clone();
        world.run_until(world.now() + world.settings().client_latency.1);
        let process = world.client(client).unwrap().process();
        let session = process.session().unwrap().session;
        let expires = world.server(leader).unwrap().session_deadline(session);
        let gives_up = process.deadline().unwrap_or(world.now());
        expires.is_some_and(|expires| expires < gives_up + time)
    }

    /// Whether a paused leader is about to resume, and the client has not found another leader. ZooKeeper's leader first
    /// expires the overdue sessions, and only then reads its messages (`SessionTrackerImpl.run`).
    fn meets_resuming_leader(&self, fault: &Fault, heal: Heal, place: u8) -> bool {
        let world = &self.run.world;
        let is_paused = |server| world.node(server).unwrap().is_paused();
        let mut servers = (1..=world.servers()).map(ServerId::new);
        let can_be_overdue = match heal {
            Heal::Early => fault.gap > Duration::ZERO,
            // After so long a pause, a Raft leader knows that it has not heard its majority, unless it is that majority.
            Heal::AtTimeout | Heal::Late => {
                world.settings().protocol == Protocol::Zab || self.servers == 1
            }
        };
        let client = world.client(client_id(place)).unwrap().process();
        let leader = world.server(client.server()).and_then(Server::leader);
        let has_moved_on =
            client.state() == State::Connected && leader.is_some_and(|leader| !is_paused(leader));
        can_be_overdue
            && !has_moved_on
            && servers.any(|server| is_paused(server) && world.leads(server))
    }

    /// The clients that have been told that their sessions have expired.
    fn expired_clients(&self) -> Vec<u8> {
        let places = 0..self.servers;
        places
            .filter(|place| self.run.holds(&expired(*place)))
            .collect()
    }

    /// Lets the fault last from the previous heal to this one.
    fn endure(&mut self, fault: &Fault, heal: Heal) -> Result<(), Failure> {
        match heal {
            Heal::Early => return self.run.wait(ticks(2)),
            Heal::AtTimeout => return self.run.wait(self.timeout.saturating_sub(ticks(2))),
            Heal::Late => self.run.wait(self.timeout + ticks(6))?,
        }
        self.until_all("a client without a majority is disconnected", |place| {
            let is_cut_off = fault.cut_off.contains(&place);
            is_cut_off.then(|| format!("not client {} connected", client(place)))
        })?;
        if fault.has_majority {
            let promise = "the majority serves its clients, and they get the locks of the others";
            self.until_all(promise, |place| {
                (!fault.cut_off.contains(&place)).then(|| settled(place))
            })?;
            let lost = [self.expired_clients(), fault.cut_off.clone()].concat();
            self.until_locks_pass(promise, &lost)?;
        }
        Ok(())
    }

    fn repair(mut self, fault: &Fault, heal: Heal) -> Result<(), Failure> {
        const SERVED: &str = "after the heal, every client is served";
        for place in 0..self.servers {
            if self.meets_resuming_leader(fault, heal, place) {
                self.allow_race(place);
            }
        }
        for line in fault.repairs() {
            self.run.command(line)?;
        }
        self.until_all(SERVED, |place| Some(settled(place)))?;
        // A leader may still have a deadline from before the heal.
        self.run.wait(self.timeout + ticks(2))?;
        for place in fault.cut_off.iter().filter(|_| fault.has_majority) {
            match heal {
                Heal::Early => {
                    let promise = "a session outlasts a cut that is much shorter than its timeout";
                    self.run.until(promise, &holds(*place, *place))?;
                }
                Heal::AtTimeout => {}
                Heal::Late => {
                    let promise = "the session of a client that stays cut off expires";
                    self.run.until(promise, &expired(*place))?;
                }
            }
        }
        let lost = self.expired_clients();
        self.until_locks_pass("after the heal, every lock has its holder", &lost)?;
        for place in 0..self.servers {
            let client = client(place);
            if lost.contains(&place) {
                self.run.command(&format!("client {client} open"))?;
            }
            (self.run).command(&format!("client {client} create /served-{client}"))?;
        }
        self.until_all(SERVED, |place| {
            Some(format!("client {} idle", client(place)))
        })?;
        // A server that resumes may take in an old handshake, and so move a session. The client's next write then ends
        // with CONNECTIONLOSS (ZooKeeper, SessionMovedException).
        for client in (0..self.servers).map(client) {
            if !self.run.holds(&format!("znode /served-{client}")) {
                (self.run).command(&format!("client {client} create /served-{client}"))?;
            }
        }
        self.until_all(SERVED, |place| {
            let (client, server) = (client(place), server(place));
            Some(format!(
                "znode /served-{client} on {server} and client {client} idle"
            ))
        })
    }
}

/// The lines of each choice in Settings that a protocol has: every switch the other way, and the other choices.
fn choices(protocol: Protocol) -> Vec<String> {
    let defaults = Setting::all(&Settings::default()).into_iter();
    let flipped = defaults.filter_map(|setting| {
        let other = match setting.value().to_string().as_str() {
            "on" => "off",
            "off" => "on",
            _ => return None,
        };
        // A lease needs check-quorum, so it is among the other choices.
        let is_left_out =
            EARLIER_RELEASES.contains(&setting.name()) || setting.name() == "lease-reads";
        (!is_left_out && setting.applies_to(protocol))
            .then(|| vec![format!("{} {other}", setting.name())])
    });
    let others = OTHER_CHOICES.into_iter().filter(|choice| {
        let setting: Setting = choice[0].parse().unwrap();
        setting.applies_to(protocol)
    });
    let others = others.map(|choice| choice.iter().map(ToString::to_string).collect());
    let lines = |choice: Vec<String>| {
        choice
            .iter()
            .flat_map(|setting| ["set ", setting, "\n"])
            .collect()
    };
    flipped.chain(others).map(lines).collect()
}

/// Up to five servers meet every fault. Larger ensembles and the choices in Settings meet a sample.
fn situations(protocol: Protocol, seed: u64) -> Vec<(Situation, Vec<Fault>)> {
    let new = |servers, timeout, settings: &str| {
        Situation::new(protocol, servers, timeout, seed, settings).unwrap()
    };
    let (mut dice, mut situations) = (Dice::new(seed), Vec::new());
    for servers in 1..=5 {
        situations
            .extend(TIMEOUT_TICKS.map(|timeout| (new(servers, timeout, ""), faults::all(servers))));
    }
    for servers in sample::every(4, 6..=u8::try_from(MAX_SERVERS).unwrap()) {
        let situation = new(servers, dice.one(&TIMEOUT_TICKS), "");
        situations.push((situation, faults::of_neighbours(servers, &mut dice)));
    }
    for settings in sample::every(4, choices(protocol)) {
        situations.push((new(5, None, &settings), faults::of_neighbours(5, &mut dice)));
    }
    situations
}

/// Fails with the number of situations that break each promise, and the shortest script for each.
fn assert_promises_hold(protocol: Protocol) {
    let seeds = sample::size(1..2, 1..3);
    let situations: Vec<_> = seeds.flat_map(|seed| situations(protocol, seed)).collect();
    let rows = situations
        .iter()
        .flat_map(|(situation, faults)| faults.iter().map(move |fault| (situation, fault)));
    let failures = sample::on_all_cores(
        sample::every(41, rows.zip(0..)),
        |((situation, fault), row)| {
            // Each row's fault comes at another moment between two pings.
            let phase = situation.timeout.fraction(row * 7 % 20, 60);
            situation.clone().play(fault, ticks(3) + phase)
        },
    );
    assert_none(failures);
}

/// Each row has the promises that one situation has broken.
fn assert_none(failures: Vec<Vec<Failure>>) {
    let rows = failures.len();
    let mut broken: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for Failure { promise, script } in failures.into_iter().flatten() {
        broken.entry(promise).or_default().push(script);
    }
    let report: Vec<_> = broken
        .iter()
        .map(|(promise, scripts)| {
            let shortest = scripts.iter().min_by_key(|script| script.len()).unwrap();
            format!("# Broken {} times: {promise}\n{shortest}", scripts.len())
        })
        .collect();
    assert!(report.is_empty(), "{rows} faults\n\n{}", report.join("\n"));
}

#[test]
fn sessions_and_locks_keep_their_promises_under_raft() {
    assert_promises_hold(Protocol::Raft);
}

#[test]
fn sessions_and_locks_keep_their_promises_under_zab() {
    assert_promises_hold(Protocol::Zab);
}

#[test]
fn the_script_of_a_situation_replays_it() {
    for protocol in [Protocol::Raft, Protocol::Zab] {
        let mut situation = Situation::new(protocol, 3, None, 1, "").unwrap();
        situation.run.command("crash leader").unwrap();
        situation.run.wait(ticks(5)).unwrap();
        let (player, _) = play(&situation.run.script);
        assert_eq!(player.failures().len(), 0);
        assert_eq!(player.world().digest(), situation.run.world.digest());
    }
}
