//! The command-line tool `quorumscope`, as a library so that tests use the same code.
//!
//! It holds no rule of any protocol: it opens scripts, lets the core run them, and prints what the
//! core says. What a command finds is its [`Verdict`], which is also the exit code.
//!
//! `commands` has each command with its arguments, and the other modules never import a command. `document`
//! reads Markdown and its blocks for all commands, and `raft_trace` writes the simulator's runs as Raft traces. The
//! command `new` writes the folder `cli/template`. Every file is written through `output`.

mod built_page;
mod check;
mod commands;
pub mod conform;
mod course;
pub mod document;
mod fuzz_report;
mod grading;
mod output;
mod raft_trace;
mod run;
mod source;

use std::io::Write;
use std::process::ExitCode;

use quorumscope_core::time::Duration;
#[cfg(test)]
use quorumscope_sample as sample;

pub use grading::examination;
pub use raft_trace::trace_seed;
pub use run::{Finished, run_to_end};

/// What a command found out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Verdict {
    /// Everything held: exit code 0.
    Held,
    /// An expectation failed or a property was violated: exit code 1.
    Violated,
    /// Wrong usage, or a script that cannot be read: exit code 2.
    Unusable,
}

impl Verdict {
    const fn of(has_held: bool) -> Self {
        if has_held { Self::Held } else { Self::Violated }
    }
}

impl From<Verdict> for ExitCode {
    fn from(verdict: Verdict) -> Self {
        Self::from(verdict as u8)
    }
}

/// Does what the command line says.
pub fn main() -> ExitCode {
    commands::run().into()
}

/// The commands and their arguments, for the test that no option which names an output is forgotten.
pub fn arguments() -> clap::Command {
    <commands::Args as clap::CommandFactory>::command()
}

/// Prints a line on the standard output. Errors are ignored, because the reader may have closed the pipe.
fn print_line(line: &str) {
    let _ = writeln!(std::io::stdout(), "{line}");
}

/// Prints a line on the standard error. Unlike `eprintln!`, it does not panic if the reader has closed the pipe.
fn print_error(line: &str) {
    let _ = writeln!(std::io::stderr(), "{line}");
}

/// Whether a terminal obeys this character, or reverses the direction of the text at it.
fn is_terminal_control(letter: char) -> bool {
    letter.is_control() || matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// A span of simulated time in seconds, to be shown or divided.
#[expect(
    clippy::cast_precision_loss,
    reason = "centuries of microseconds fit exactly"
)]
fn seconds(span: Duration) -> f64 {
    span.as_micros() as f64 / 1e6
}
