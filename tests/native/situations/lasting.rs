//! The situations that no heal ends: a minority that stays silent, also after a long outage, and a removed server.

use quorumscope_core::figure::MAX_SERVERS;
use quorumscope_core::script::Protocol;
use quorumscope_core::view::leader_of;

use super::faults::{client, server};
use super::run::Failure;
use super::{Situation, TIMEOUT_TICKS, assert_none, choices, expired, holds, settled, ticks};
use crate::sample;

const PROTOCOLS: [Protocol; 2] = [Protocol::Raft, Protocol::Zab];

impl Situation {
    /// The places of the largest minority of neighbours that begins so many places after the leader.
    fn minority_after_leader(&self, distance: u8) -> Vec<u8> {
        let leader = u8::try_from(leader_of(&self.run.world).unwrap().position()).unwrap();
        let steps = 0..(self.servers - 1) / 2;
        steps
            .map(|step| (leader + distance + step) % self.servers)
            .collect()
    }

    /// All servers are paused for a long time, and only a majority without the former leader resumes.
    fn outlast_outage(mut self, seed: u64) -> Result<(), Failure> {
        let silent = self.minority_after_leader(0);
        for place in 0..self.servers {
            self.run.command(&format!("pause {}", server(place)))?;
            let promise = "after an outage of any length, a silent minority fits into one session";
            self.run.always(promise, &format!("not {}", expired(place)));
        }
        self.run.wait(ticks(80 + seed * 37 % 140))?;
        for place in (0..self.servers).filter(|place| !silent.contains(place)) {
            self.run.command(&format!("resume {}", server(place)))?;
        }
        self.until_all("the majority serves every client", |place| {
            Some(holds(place, place))
        })?;
        self.run.wait(self.timeout + ticks(2))
    }

    /// A follower crashes, is removed and restarts. Then the client of the leader dies.
    fn restart_removed_server(mut self) -> Result<(), Failure> {
        let [holder, removed] = [0, 1].map(|distance| self.minority_after_leader(distance)[0]);
        let members = (0..self.servers).filter(|place| *place != removed);
        let members: Vec<_> = members.map(server).collect();
        for line in [
            format!("crash {}", server(removed)),
            format!("reconfigure {}", members.join(" ")),
            "restart all".to_owned(),
        ] {
            self.run.command(&line)?;
            self.run.wait(ticks(10))?;
        }
        self.run
            .command(&format!("client {} kill", client(holder)))?;
        self.until_locks_pass(
            "a dead client's lock passes on beside a removed server",
            &[holder],
        )
    }

    /// Pauses a minority without the leader, and returns how many clients it had and how many of them lose their sessions.
    fn lose_sessions(mut self, seed: u64) -> Result<[usize; 2], Failure> {
        // The pause comes at another moment between two pings in each run.
        self.run
            .wait(ticks(3) + self.timeout.fraction(seed * 7 % 20, 60))?;
        let silent = self.minority_after_leader(1);
        for place in &silent {
            self.run.command(&format!("pause {}", server(*place)))?;
        }
        self.run.wait(self.timeout + ticks(2))?;
        self.until_all("every client finds the majority", |place| {
            Some(settled(place))
        })?;
        Ok([silent.len(), self.expired_clients().len()])
    }
}

/// Plays one situation for each protocol and each size that has a minority, and one for each choice in Settings that `keeps`.
fn assert_kept(
    keeps: impl Fn(&str) -> bool,
    play: impl Fn(Situation, u64) -> Result<(), Failure> + Sync,
) {
    let mut rows = Vec::new();
    for protocol in PROTOCOLS {
        for servers in 3..=u8::try_from(MAX_SERVERS).unwrap() {
            rows.extend(TIMEOUT_TICKS.map(|timeout| (protocol, servers, timeout, String::new())));
        }
        let choices = choices(protocol)
            .into_iter()
            .filter(|settings| keeps(settings));
        rows.extend(choices.map(|settings| (protocol, 5, None, settings)));
    }
    let rows = sample::every(9, rows.into_iter().zip(1..));
    assert_none(sample::on_all_cores(
        rows,
        |((protocol, servers, timeout, settings), seed)| {
            let situation = Situation::new(protocol, servers, timeout, seed, &settings);
            Vec::from_iter(situation.and_then(|situation| play(situation, seed)).err())
        },
    ));
}

#[test]
fn every_session_outlasts_a_long_outage_and_a_silent_minority() {
    assert_kept(|_| true, Situation::outlast_outage);
}

#[test]
fn a_removed_server_that_restarts_keeps_no_lock_from_passing_on() {
    // Without the guard, the removed server deposes every leader: `scenarios/disruptive-server.scope`.
    assert_kept(
        |settings| settings != "set ignore-outsiders off\n",
        |situation, _| situation.restart_removed_server(),
    );
}

/// `docs/systems/zookeeper.md` has the rates of a real ensemble.
#[test]
fn few_clients_of_a_silent_minority_lose_their_sessions() {
    for protocol in PROTOCOLS {
        for servers in sample::every(3, [9, 5, 13]) {
            let counts = sample::on_all_cores(sample::size(1..6, 1..21), |seed| {
                let situation = Situation::new(protocol, servers, None, seed, "").unwrap();
                situation.lose_sessions(seed).unwrap()
            });
            let [clients, lost] =
                [0, 1].map(|column| counts.iter().map(|row| row[column]).sum::<usize>());
            println!("{protocol}, {servers} servers: {lost} of {clients}");
            assert!(
                lost * 100 <= clients * 12,
                "{protocol}, {servers} servers: {lost} of {clients}"
            );
        }
    }
}
