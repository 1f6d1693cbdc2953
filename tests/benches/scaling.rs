//! Whether twice as many requests take about twice the time in each small system, with invariants and history on.

use std::process::ExitCode;
use std::time::{Duration, Instant};

use quorumscope_core::history::Player;

const REQUESTS: usize = 500;
const MAX_RATIO: f64 = 2.3;
/// The fastest round counts, because other processes can only slow a round down.
const ROUNDS: usize = 9;

const WORKLOADS: [(&str, &str); 4] = [
    ("2pc", "request S1 commit"),
    ("paxos-one", "request S1 propose-red"),
    ("primary-backup", "request A buy"),
    ("token-ring", "request S1 print"),
];

fn run(protocol: &str, request: &str, count: usize) -> Duration {
    let requests = format!("{request}\nwait 100ms\n").repeat(count);
    let mut player = Player::open(&format!("protocol {protocol}\n{requests}")).unwrap();
    let start = Instant::now();
    player.run_to_end(None, |_| {});
    let elapsed = start.elapsed();
    let (done, steps) = player.progress();
    assert!(done == steps && player.failures().is_empty(), "{protocol}");
    elapsed
}

fn main() -> ExitCode {
    let mut code = ExitCode::SUCCESS;
    for (protocol, request) in WORKLOADS {
        let (mut single, mut double) = (Duration::MAX, Duration::MAX);
        for _ in 0..ROUNDS {
            single = single.min(run(protocol, request, REQUESTS));
            double = double.min(run(protocol, request, 2 * REQUESTS));
        }
        let ratio = double.div_duration_f64(single);
        println!(
            "{protocol}: {REQUESTS} requests {single:.1?}, twice as many {double:.1?}, ratio {ratio:.2} (at most {MAX_RATIO})"
        );
        if ratio > MAX_RATIO {
            code = ExitCode::FAILURE;
        }
    }
    code
}
