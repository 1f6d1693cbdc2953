//! Whether ten times the work takes at most twelve times the processor time in Chord, with invariants and history on.
//! Every operation stores a new key, and one server crashes and joins again every 50 operations.

use std::fmt::Write;
use std::process::ExitCode;
use std::sync::OnceLock;
use std::time::Instant;

use quorumscope_core::history::Player;

const OPERATIONS: usize = 500;
const MAX_RATIO: f64 = 12.0;
/// The fastest round counts, because other processes can only slow a round down.
const ROUNDS: usize = 5;

/// The seconds that this thread has run on a processor, or real seconds where the system does not tell.
fn running() -> f64 {
    static START: OnceLock<Instant> = OnceLock::new();
    let stats = std::fs::read_to_string("/proc/thread-self/schedstat").unwrap_or_default();
    match stats.split(' ').next().map(str::parse::<f64>) {
        Some(Ok(nanoseconds)) => nanoseconds / 1e9,
        _ => START.get_or_init(Instant::now).elapsed().as_secs_f64(),
    }
}

fn run(operations: usize) -> f64 {
    let mut script = "protocol chord\nservers 32\nset founders 32\nclient A open S1\n".to_owned();
    for number in 0..operations {
        let fault = match number % 50 {
            10 => "crash S2\n",
            35 => "restart S2\n",
            _ => "",
        };
        writeln!(script, "{fault}client A put key{number} value\nwait 200ms").unwrap();
    }
    script.push_str("until client A answered ok\n");
    let mut player = Player::open(&script).unwrap();
    let start = running();
    player.run_to_end(None, |_| {});
    let seconds = running() - start;
    let (done, steps) = player.progress();
    assert!(done == steps && player.failures().is_empty());
    seconds
}

fn main() -> ExitCode {
    let fastest = |operations| {
        (0..ROUNDS)
            .map(|_| run(operations))
            .fold(f64::MAX, f64::min)
    };
    let (single, tenfold) = (fastest(OPERATIONS), fastest(10 * OPERATIONS));
    let ratio = tenfold / single;
    println!(
        "chord: {OPERATIONS} operations {single:.3} s, ten times as many {tenfold:.3} s, ratio {ratio:.2} (at most {MAX_RATIO})"
    );
    ExitCode::from(u8::from(ratio > MAX_RATIO))
}
