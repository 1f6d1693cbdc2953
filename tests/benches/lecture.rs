//! Whether ten times the work costs at most twenty times the processor time, with invariants and history on.
//! `-- --small` divides the sizes by 10, to try the benchmark itself.

use std::process::ExitCode;
use std::sync::OnceLock;
use std::time::Instant;

use quorumscope_core::history::Player;

/// The stores and the history are ordered maps, so ten times the work costs `10 × ln 10000 / ln 1000`, or 13 times as
/// much, and more once they outgrow the processor's cache. A cost that grows with the square would give 100.
const MAX_RATIO: f64 = 20.0;
/// The fastest round counts, because other processes can only slow a round down.
const ROUNDS: usize = 7;

struct Workload {
    protocol: &'static str,
    /// What is counted.
    unit: &'static str,
    /// The smaller of the two sizes.
    size: usize,
    /// The steps for a size. They must fail unless the work was done.
    steps: fn(usize) -> String,
}

const WORKLOADS: &[Workload] = &[
    Workload {
        protocol: "quorum-store",
        unit: "writes and reads of 100 keys",
        size: 1_000,
        steps: |size| {
            let round = |turn| {
                format!(
                    "client A put k{0} v{turn}\nclient A get k{0}\nwait 150ms\n",
                    turn % 100
                )
            };
            repeat(size, round) + &format!("until client A got v{}", size - 1)
        },
    },
    Workload {
        protocol: "quorum-store",
        unit: "writes and reads of new keys",
        size: 1_000,
        steps: |size| {
            let round =
                |turn| format!("client A put k{turn} v{turn}\nclient A get k{turn}\nwait 150ms\n");
            repeat(size, round) + &format!("until client A got v{}", size - 1)
        },
    },
    Workload {
        protocol: "rpc",
        unit: "calls",
        size: 2_000,
        steps: |size| {
            repeat(size, |_| "client A deposit alice 1\nwait 50ms\n".into())
                + &format!("until client A got = {size}")
        },
    },
    Workload {
        protocol: "cdn",
        unit: "updates and reads",
        size: 1_000,
        steps: |size| {
            let round = |turn| {
                format!(
                    "client A publish p{0}\nclient B get p{0}\nwait 150ms\n",
                    turn % 10
                )
            };
            repeat(size, round)
                + &format!(
                    "until client A got = {} and client B idle and client B got > 1",
                    size / 10 + 1
                )
        },
    },
    Workload {
        protocol: "mapreduce",
        unit: "jobs",
        size: 100,
        steps: |size| {
            "client A count\nwait 700ms\nexpect client A idle and client A counted the = 6\n"
                .repeat(size)
        },
    },
    Workload {
        protocol: "mapreduce",
        unit: "words a job",
        size: 2_000,
        steps: |size| {
            let text = repeat(size, |place| format!("w{} ", place % 200));
            format!(
                "client A count \"{text}\"\nuntil client A idle\nexpect client A counted w7 = {}\n",
                size / 200
            )
            .repeat(10)
        },
    },
];

fn repeat(count: usize, text: impl Fn(usize) -> String) -> String {
    (0..count).map(text).collect()
}

/// The seconds that this thread has run on a processor, or real seconds where the system does not tell.
fn running() -> f64 {
    static START: OnceLock<Instant> = OnceLock::new();
    // The kernel brings the figure up to date when the thread gives way.
    std::thread::yield_now();
    let stats = std::fs::read_to_string("/proc/thread-self/schedstat").unwrap_or_default();
    match stats.split(' ').next().map(str::parse::<f64>) {
        Some(Ok(nanos)) => nanos / 1e9,
        _ => START.get_or_init(Instant::now).elapsed().as_secs_f64(),
    }
}

fn seconds(
    Workload {
        protocol, steps, ..
    }: &Workload,
    size: usize,
) -> f64 {
    let mut player = Player::open(&format!("protocol {protocol}\n{}", steps(size))).unwrap();
    let start = running();
    player.run_to_end(None, |_| {});
    let seconds = running() - start;
    let (done, all) = player.progress();
    assert!(done == all && player.failures().is_empty(), "{protocol}");
    seconds
}

fn main() -> ExitCode {
    let has = |flag| std::env::args().any(|argument| argument == flag);
    let mut code = ExitCode::SUCCESS;
    for workload in WORKLOADS.iter().filter(|_| !has("--list")) {
        let size = workload.size / if has("--small") { 10 } else { 1 };
        let (mut single, mut tenfold) = (f64::MAX, f64::MAX);
        for _ in 0..ROUNDS {
            single = single.min(seconds(workload, size));
            tenfold = tenfold.min(seconds(workload, 10 * size));
        }
        let (Workload { protocol, unit, .. }, ratio) = (workload, tenfold / single);
        println!(
            "{protocol}: {size} {unit} {:.1} ms, ten times as many {:.1} ms, ratio {ratio:.1} (at most {MAX_RATIO})",
            single * 1e3,
            tenfold * 1e3
        );
        if ratio > MAX_RATIO {
            code = ExitCode::FAILURE;
        }
    }
    code
}
