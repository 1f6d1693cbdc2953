//! The commands of the tool, each with its arguments. No other module imports these.

mod archive_questions;
mod bench;
mod browser;
mod chapter;
mod check;
mod compare;
mod conform;
mod course;
mod fuzz;
mod grade;
mod laboratory;
mod link;
mod merge;
mod new;
mod path;
mod picture;
mod rules;
mod run;
mod scenarios;
mod script;
mod serve;
mod shrink;
mod sweep;
mod trace;
mod values;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{CommandFactory, Parser, Subcommand};
use clap_complete::Shell;

use crate::{Verdict, print_error, print_line};

const NAME: &str = "quorumscope";

const ABOUT: &str = "\
Simulates and visualizes Raft, ZooKeeper's Zab and other distributed protocols.

Examples:
  quorumscope laboratory          Open the laboratory in your browser
  quorumscope run leader-crash    Run a built-in scenario and print its events
  quorumscope serve --servers 5   Start an ensemble for real ZooKeeper clients";

const EXIT_CODES: &str = "Exit codes: 0 for success, 1 for a failed expectation or a violated property, 2 for wrong usage or unreadable input.";

#[derive(Parser, Debug)]
#[command(name = NAME, version, about = ABOUT, after_help = EXIT_CODES)]
pub(crate) struct Args {
    #[command(subcommand)]
    task: Task,
}

#[derive(Subcommand, Debug)]
enum Task {
    /// Opens the laboratory in your browser, with a script if you name one.
    Laboratory(laboratory::Laboratory),
    /// Lists the built-in scenarios.
    Scenarios,
    /// Runs a script to its end and prints its events.
    Run(run::Run),
    /// Runs a script, and follows each request of a client through the cluster.
    Path(path::Path),
    /// Runs an ensemble in real time, for real ZooKeeper clients to connect to.
    Serve(serve::Serve),
    /// Serves the laboratory, the manual, and the course or your own chapters. It can also write the site.
    Course(course::Course),
    /// Writes a new course folder with a working example.
    New(new::New),
    /// Lists the built-in chapters, or writes one out for editing.
    Chapter(chapter::Chapter),
    /// Checks scripts and the pages of a course, and reports all errors.
    Check(check::Check),
    /// Runs a script under Raft and Zab, and compares the results.
    Compare(compare::Compare),
    /// Draws what a figure shows as SVG, PNG or PDF, for papers, slides and handouts.
    Picture(picture::Picture),
    /// Prints a link that opens the page with a script.
    Link(link::Link),
    /// Prints the script that a link holds.
    Unlink(link::Unlink),
    /// Runs random clusters with random faults and clients, and looks for violations.
    Fuzz(fuzz::Fuzz),
    /// Runs a script with each value of a setting and many seeds, and writes what it measures as CSV.
    Sweep(sweep::Args),
    /// Finds a much shorter script that violates the same property.
    Shrink(shrink::Shrink),
    /// Combines the results of several `fuzz --partition` runs.
    Merge(merge::Merge),
    /// Grades a class's examinations or assignments from the submitted links.
    Grade(grade::Grade),
    /// Lists the rules that can be switched off.
    Rules(rules::Rules),
    /// Measures how fast this machine simulates.
    Bench(bench::Bench),
    /// Checks traces of your own Raft, and shows the first rule that each breaks.
    Trace(trace::Args),
    /// Replays traces recorded from ZooKeeper or etcd, and reports the differences.
    Conform(conform::Conform),
    /// Prints a script that completes commands and options in your shell.
    Completions {
        /// The shell. In bash, for example: source <(quorumscope completions bash).
        shell: Shell,
    },
    /// Archives the built-in questions of this release, so that later releases can score its hand-ins.
    #[command(hide = true)]
    ArchiveQuestions(archive_questions::Args),
}

/// Runs the command that the command line names. Its error goes to the standard error.
pub(crate) fn run() -> Verdict {
    let args = Args::try_parse_from(wild::args_os());
    let outcome = match args.unwrap_or_else(|error| with_advice(error).exit()).task {
        Task::Laboratory(task) => laboratory::laboratory(&task),
        Task::Scenarios => Ok(scenarios::scenarios()),
        Task::Run(task) => run::run(&task),
        Task::Path(task) => path::run(&task),
        Task::Serve(task) => serve::serve(&task),
        Task::Course(task) => course::course(&task),
        Task::New(task) => new::new(&task),
        Task::Chapter(task) => chapter::chapter(&task),
        Task::Check(task) => check::check(&task),
        Task::Compare(task) => compare::compare(&task),
        Task::Picture(task) => Ok(picture::picture(&task)),
        Task::Link(task) => link::link(&task),
        Task::Unlink(task) => link::unlink(&task),
        Task::Fuzz(task) => fuzz::fuzz(&task),
        Task::Sweep(task) => sweep::sweep(&task),
        Task::Shrink(task) => shrink::shrink(&task),
        Task::Merge(task) => merge::merge(&task),
        Task::Rules(task) => Ok(rules::rules(&task)),
        Task::Grade(task) => grade::grade(&task),
        Task::Bench(task) => Ok(bench::bench(&task)),
        Task::Trace(task) => Ok(trace::trace(&task)),
        Task::Conform(task) => conform::conform(&task),
        Task::Completions { shell } => Ok(completions(shell)),
        Task::ArchiveQuestions(task) => archive_questions::run(&task),
    };
    outcome.unwrap_or_else(|error| {
        print_failure(&error);
        Verdict::Unusable
    })
}

/// Replaces clap's tip for an unknown option of a command, which is to pass the option as a file's name.
fn with_advice(mut error: clap::Error) -> clap::Error {
    let command = std::env::args_os().nth(1).unwrap_or_default();
    let command = command.to_string_lossy();
    let option = error.get(ContextKind::InvalidArg).map(ToString::to_string);
    let option = option
        .as_deref()
        .and_then(|option| option.strip_prefix("--"));
    let Some(option) = option else {
        return error;
    };
    if error.kind() != ErrorKind::UnknownArgument || command.starts_with('-') {
        return error;
    }
    error.remove(ContextKind::Suggested);
    if matches!(option, "protocol" | "seed" | "servers") && matches!(&*command, "check" | "shrink")
    {
        let tip = format!(
            "write the line `{option} …` in the script, or use `quorumscope run FILE --{option} … --verdict`"
        );
        error.insert(
            ContextKind::Suggested,
            ContextValue::StyledStrs(vec![tip.into()]),
        );
    }
    error
}

/// Prints the error that ends a command, with the same prefix as clap's errors. An error that begins with `FILE:LINE:`
/// gets no prefix, because editors jump to such places.
fn print_failure(error: &str) {
    let place = error
        .split_once(": ")
        .and_then(|(place, _)| place.rsplit_once(':'));
    let has_line = place.is_some_and(|(_, line)| line.parse::<u32>().is_ok());
    print_error(&format!("{}{error}", if has_line { "" } else { "error: " }));
}

fn completions(shell: Shell) -> Verdict {
    // The generator would offer the hidden commands, too.
    let all = Args::command();
    let shown = all.get_subcommands().filter(|task| !task.is_hide_set());
    let tool = clap::Command::new(NAME).version(env!("CARGO_PKG_VERSION"));
    let mut tool = tool.subcommands(shown.cloned());
    // The generator panics if it writes to a closed pipe.
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut tool, NAME, &mut script);
    print_line(String::from_utf8_lossy(&script).trim_end());
    Verdict::Held
}
