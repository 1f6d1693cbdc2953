//! What reading and checking cost beside parsing the JSON alone, and how time and memory grow with ten times the lines.

#[allow(dead_code, reason = "the tests use the rest")]
#[path = "../tests/traces/run.rs"]
mod run;

use quorumscope_trace::{check, read};
use run::{Run, judge};
use serde_json::{Value, json};
use std::hint::black_box;
use std::io::{self, Write};
use std::process::{Command, ExitCode, Stdio};
use std::time::Instant;

const ROUNDS: usize = 15;

/// A correct run in which the leader changes after every fifth entry, so that terms grow with the lines, too.
fn trace(lines: usize) -> String {
    let (mut run, mut last, mut term) = (Run::new(), [0, 0], 0);
    while run.line() < lines {
        term += 1;
        let routes = [1, 2].map(|distance| [term % 3, (term + distance) % 3]);
        run.vote(routes[0], term, last).answer(true).arrive();
        for _ in 0..5 {
            let index = last[0] + 1;
            for route in routes {
                run.append(route, term, last)
                    .with("entries", [[term, 1]])
                    .with("commit", last[0]);
                run.with("values", json!({index.to_string(): "x"}))
                    .answer(true)
                    .arrive();
            }
            run.apply(term % 3, index, "x");
            last = [index, term];
        }
    }
    run.is_clean();
    run.text()
}

fn seconds<T>(work: impl FnOnce() -> T) -> f64 {
    let start = Instant::now();
    black_box(work());
    start.elapsed().as_secs_f64()
}

/// The peak memory of this process in KiB, on Linux.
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

/// Checks a trace in a process of its own, because an allocator reuses the memory that it already has.
fn memory(text: &str) -> Option<f64> {
    let mut command = Command::new(std::env::current_exe().ok()?);
    let mut child = command
        .arg("--memory")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .ok()?;
    child.stdin.take()?.write_all(text.as_bytes()).ok()?;
    String::from_utf8(child.wait_with_output().ok()?.stdout)
        .ok()?
        .parse()
        .ok()
}

fn main() -> ExitCode {
    if std::env::args().any(|argument| argument == "--memory") {
        let before = peak();
        black_box(read(io::stdin()).and_then(|trace| check(&trace))).expect("the trace is whole");
        if let Some((before, after)) = before.zip(peak()) {
            print!("{}", after - before);
        }
        return ExitCode::SUCCESS;
    }
    let (small, large) = (trace(30_000), trace(300_000));
    let rounds = [(); ROUNDS].map(|()| {
        let parsing = seconds(|| {
            large
                .lines()
                .flat_map(serde_json::from_str::<Value>)
                .map(black_box)
                .count()
        });
        let checking = seconds(|| judge(&large));
        [
            checking,
            checking / parsing,
            checking / seconds(|| judge(&small)),
        ]
    });
    let [time, cost, growth] = [0, 1, 2].map(|column| {
        let mut values = rounds.map(|round| round[column]);
        values.sort_by(f64::total_cmp);
        values[ROUNDS / 2]
    });
    println!("300,000 lines: {time:.2} s, {cost:.2} times the parsing alone (at most 2)");
    println!("ten times the lines: {growth:.1} times the time (at most 12)");
    let space = memory(&large).zip(memory(&small)).map(|(large, small)| {
        println!(
            "and {:.1} times the memory (at most 12): {:.0} MiB",
            large / small,
            large / 1024.0
        );
        large / small
    });
    ExitCode::from(u8::from(
        cost > 2.0 || growth.max(space.unwrap_or(0.0)) > 12.0,
    ))
}
