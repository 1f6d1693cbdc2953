//! Whether ten times the load costs at most twelve times the time, with all invariants watching.

use std::process::ExitCode;
use std::time::{Duration, Instant};

use quorumscope_core::experiments::{Outcome, Sweep};

const MAX_RATIO: f64 = 12.0;
/// The fastest round counts, because other processes can only slow a round down.
const ROUNDS: usize = 9;

const WRITES: &str =
    "set request-cost 200us\nset message-cost 20us\nset load 500\nset load-writes 50%";
/// More than the servers can handle, so the clients retry for ever and the queues fill up.
const STORM: &str = "servers 3\nset request-cost 5ms\nset load 1000";

/// The script and the words of a sweep that does this many times the work.
type Workload = fn(u32) -> (String, String);

fn longer(protocol: &str, header: &str, times: u32) -> (String, String) {
    let script = format!("{header}\nwait {}s", 20 * times);
    (script, format!("served by protocol {protocol} seeds 1"))
}

const WORKLOADS: [(&str, Workload); 5] = [
    ("longer, raft", |times| longer("raft", WRITES, times)),
    ("longer, zab", |times| longer("zab", WRITES, times)),
    ("longer retry storm", |times| longer("raft", STORM, times)),
    ("more reads a second", |times| {
        let script = "set request-cost 100us\nset load-clients 10000\nwait 20s";
        let words = format!("served by load {} seeds 1", 500 * times);
        (script.to_owned(), words)
    }),
    ("more seeds", |times| {
        let script = "until leader\ncrash leader\nuntil leader";
        let words = format!("downtime by servers 3 5 seeds {}", 200 * times);
        (script.to_owned(), words)
    }),
];

fn run((script, words): &(String, String)) -> Duration {
    let start = Instant::now();
    let sweep = Sweep::new(script, words).unwrap();
    let runs = 0..sweep.runs();
    let samples: Vec<_> = runs.map(|run| sweep.start(run).finish()).collect();
    let summaries = sweep.summaries(&samples);
    let elapsed = start.elapsed();
    assert!(
        samples.iter().all(|it| it.outcome == Outcome::Ok),
        "{words}"
    );
    assert!(summaries.iter().all(Option::is_some), "{words}");
    elapsed
}

fn main() -> ExitCode {
    let mut code = ExitCode::SUCCESS;
    for (name, workload) in WORKLOADS {
        let (mut once, mut tenfold) = (Duration::MAX, Duration::MAX);
        for _ in 0..ROUNDS {
            once = once.min(run(&workload(1)));
            tenfold = tenfold.min(run(&workload(10)));
        }
        let ratio = tenfold.div_duration_f64(once);
        println!(
            "{name}: {once:.1?}, ten times the work {tenfold:.1?}, ratio {ratio:.2} (at most {MAX_RATIO})"
        );
        if ratio > MAX_RATIO {
            code = ExitCode::FAILURE;
        }
    }
    code
}
