//! Whether time and memory grow no faster than the job: with pipelined requests and bursts, with servers, and while nothing happens.

#[path = "../native/growth/bursts.rs"]
mod bursts;

use std::process::{Command, ExitCode};
use std::time::Instant;

use quorumscope_core::check_script;
use quorumscope_core::script::Protocol;

/// The fastest round counts, because other processes can only slow a round down.
const ROUNDS: usize = 5;

/// Logs and trees are ordered maps, so ten times the requests cost `10 × ln 3000 / ln 300`, or 14 times as much, and more
/// once they outgrow the processor's cache. A cost that grows with the square would give 100.
const MAX_REQUESTS_RATIO: f64 = 20.0;
/// Each vote of Zab's election is tallied against all servers. That part of a message costs ten times as much among ten
/// times the servers, and is about a quarter of the whole among 9.
const MAX_MESSAGE_RATIO: f64 = 5.0;

/// The seconds that a script takes, and its number of messages.
fn measure(script: &str) -> (f64, f64) {
    let round = |_| {
        let start = Instant::now();
        let player = check_script(script).unwrap();
        let messages = player.world().network().next_message().number();
        (start.elapsed().as_secs_f64(), f64::from(messages as u32))
    };
    (0..ROUNDS)
        .map(round)
        .min_by(|one, other| one.0.total_cmp(&other.0))
        .unwrap()
}

/// The peak memory of this process in kB, where Linux tells it.
fn peak() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    status
        .split_once("VmHWM:")?
        .1
        .split_whitespace()
        .next()?
        .parse()
        .ok()
}

/// The growth of the peak from 1.5 to 3 million events, by when the history has all its keyframes. A peak never falls, so
/// each cluster has a process of its own.
fn idle_growth(header: &str) -> Option<f64> {
    let mut player = check_script(header).ok()?;
    let [before, after] = [1_500_000, 3_000_000].map(|events| {
        while player.world().event().number() < events && player.step() {}
        peak()
    });
    Some(after? / before?)
}

fn main() -> ExitCode {
    if let Ok(header) = std::env::var("QUORUMSCOPE_IDLE") {
        idle_growth(&header).inspect(|growth| print!("{growth}"));
        return ExitCode::SUCCESS;
    }
    let mut code = ExitCode::SUCCESS;
    let mut report = |what: &str, ratio: f64, budget: f64| {
        println!("{what}: {ratio:.2} (at most {budget})");
        if ratio > budget {
            code = ExitCode::FAILURE;
        }
    };
    for (protocol, write) in [
        ("raft", "create /n"),
        ("zab", "create /n"),
        ("etcd", "put k v"),
    ] {
        for server in ["S1", "S2", "S3"] {
            let [few, many] = [300, 3_000].map(|count| {
                let burst: Vec<_> = (0..count).map(|number| format!("{write}{number}")).collect();
                measure(&format!(
                    "protocol {protocol}\nservers 3\nuntil leader\nwait 300ms\nclient A open {server}\nwait 300ms\n{}\nuntil client A idle within 600s",
                    burst.join("\n")
                ))
            });
            report(
                &format!("{protocol}, ten times the pipelined requests at {server}"),
                many.0 / few.0,
                MAX_REQUESTS_RATIO,
            );
        }
        for (name, before, after) in bursts::BURSTS {
            let [few, many] = [1_000, 10_000].map(|count| {
                let burst = "request leader\n".repeat(count);
                measure(&(bursts::cluster(protocol, before) + &burst + after))
            });
            report(
                &format!("{protocol}, ten times the requests that are {name}"),
                many.0 / few.0,
                MAX_REQUESTS_RATIO,
            );
        }
    }
    let [few, many] = [9, 90].map(|servers| {
        let (seconds, messages) =
            measure(&format!("protocol zab\nservers {servers}\nuntil leader"));
        seconds / messages
    });
    report(
        "zab, a message among 90 servers beside 9",
        many / few,
        MAX_MESSAGE_RATIO,
    );
    for (protocol, _) in Protocol::NAMES {
        for servers in [1, 5] {
            let mut child = Command::new(std::env::current_exe().unwrap());
            child.env(
                "QUORUMSCOPE_IDLE",
                format!("protocol {protocol}\nservers {servers}"),
            );
            let what =
                format!("{protocol}, the memory of {servers} idle servers after twice the time");
            match String::from_utf8_lossy(&child.output().unwrap().stdout).parse() {
                // The token ring is never idle: its servers add a record to their logs at every pass.
                Ok(growth) if protocol == "token-ring" => report(&what, growth, 2.2),
                Ok(growth) => report(&what, growth, 1.1),
                Err(_) => println!("{what}: not measured"),
            }
        }
    }
    code
}
