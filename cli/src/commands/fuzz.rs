//! The command `fuzz`: seeds in, findings out.

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use indicatif::{HumanCount, ProgressBar, ProgressDrawTarget, ProgressStyle};
use quorumscope_core::machine::Protocol;
use quorumscope_core::raft::Variant;
use quorumscope_core::script::Setting;
use quorumscope_core::sim::Settings;
use quorumscope_fuzz::{
    Finding, Options, Outcome, Seeds, Share, pool, run_seed, script_of_seed, shows,
};

use super::link;
use super::values::{duration, one_of, servers};
use crate::fuzz_report::{Excused, Report};
use crate::output::{Checkpoint, Kind};
use crate::{Verdict, print_error, print_line};

#[derive(clap::Args, Debug)]
pub(crate) struct Fuzz {
    /// A number of seeds from 0, or a range that excludes its end: 7..8 is only seed 7.
    #[arg(long, value_name = "COUNT|A..B", value_parser = seeds, default_value = "100")]
    seeds: Range<u64>,
    /// The protocol that the servers run.
    #[arg(long, value_parser = one_of(&Protocol::NAMES), default_value_t)]
    protocol: Protocol,
    /// Switch this rule off; may be given more than once.
    #[arg(long, value_name = "RULE")]
    off: Vec<String>,
    /// Run Raft with this classic mistake.
    #[arg(long, value_name = "NAME", value_parser = one_of(Variant::NAMES))]
    variant: Option<Variant>,
    /// Whether a new Raft leader appends a no-op; on by default.
    #[arg(long, value_name = "SWITCH", value_parser = one_of(&[("on", true), ("off", false)]))]
    no_op: Option<bool>,
    /// Whether a Raft leader skips whole terms after a rejection; on by default.
    #[arg(long, value_name = "SWITCH", value_parser = one_of(&[("on", true), ("off", false)]))]
    fast_backtracking: Option<bool>,
    /// The number of servers; by default, it varies with the seed.
    #[arg(long, value_name = "N", value_parser = servers())]
    servers: Option<u16>,
    /// How long the faults of one run last, in simulated time.
    #[arg(long, value_parser = duration, default_value = "8s")]
    duration: quorumscope_core::time::Duration,
    /// Run all seeds, instead of stopping at the first that fails.
    #[arg(long)]
    keep_going: bool,
    /// Run this share of the seeds only: 0/64 to 63/64 split the seeds among 64 machines.
    #[arg(long, value_name = "I/N", default_value = "0/1")]
    partition: Share,
    /// Save progress in this file, and resume from it if it exists.
    #[arg(long, value_name = "FILE")]
    resume: Option<PathBuf>,
    /// Print the result as JSON, which `merge` adds up.
    #[arg(long)]
    json: bool,
    /// Print the run of the first seed as a script, instead of checking the seeds.
    #[arg(long, conflicts_with_all = ["json", "resume", "partition", "keep_going"])]
    script: bool,
    /// The address of the page, for links.
    #[arg(long, value_name = "URL", default_value = "index.html")]
    page: String,
}

/// How much work is lost at most when a run that keeps its result is interrupted.
const SAVE_EVERY: Duration = Duration::from_secs(5);

pub(crate) fn fuzz(task: &Fuzz) -> Result<Verdict, String> {
    let mut settings = Settings {
        protocol: task.protocol,
        servers: task.servers.unwrap_or(task.protocol.usual_servers()),
        ..Settings::default()
    };
    settings.validate().map_err(|error| error.to_string())?;
    for name in &task.off {
        let switched = settings.switch_rule(name, false);
        switched.map_err(|error| error.to_string())?;
    }
    let mut changes = Vec::from_iter(task.variant.map(|variant| Setting::Variant(Some(variant))));
    changes.extend(task.no_op.filter(|on| !on).map(Setting::NoOp));
    let backtracking = task.fast_backtracking.filter(|on| !on);
    changes.extend(backtracking.map(Setting::FastBacktracking));
    if let Some(foreign) = changes
        .iter()
        .find(|setting| !setting.applies_to(task.protocol))
    {
        return Err(format!(
            "--{} needs --protocol raft, not {}",
            foreign.name(),
            task.protocol
        ));
    }
    let options = Options {
        protocol: task.protocol,
        servers: task.servers,
        duration: task.duration,
        off: task.off.clone(),
        settings: changes,
    };
    let run_seed = |seed| run_seed(seed, &options);
    if task.script {
        let Range { start, end } = task.seeds;
        if end - start > 1 {
            print_error(&format!(
                "note: this is the run of seed {start}. To choose another, give a range such as --seeds 7..8"
            ));
        }
        print_line(script_of_seed(task.seeds.start, &options).trim_end());
        return Ok(Verdict::Held);
    }
    let seeds = Seeds::new(&task.seeds, task.partition);
    let report = Report::new(seeds, &options);
    let report = match &task.resume {
        Some(file) => go_on(report, file, run_seed, task.keep_going)?,
        None => run(report, run_seed, task.keep_going, |_| Ok(())).0,
    };
    print(&report, task.json, &task.page);
    Ok(Verdict::of(report.findings.is_empty()))
}

/// Runs what a file has not got yet, and keeps the result there.
fn go_on(
    report: Report,
    file: &Path,
    run_seed: impl Fn(u64) -> Outcome + Sync,
    keep_going: bool,
) -> Result<Report, String> {
    let report =
        (report.resumed_from(file)).map_err(|error| format!("{}: {error}", file.display()))?;
    let checkpoint = Checkpoint::claim(file, Kind::FuzzResult)?;
    let save = |report: &Report| checkpoint.write(&report.to_json());
    // A file that cannot be written is an error now, and not after hours of work.
    save(&report)?;
    let (report, saved) = run(report, run_seed, keep_going, save);
    saved?;
    save(&report)?;
    Ok(report)
}

/// Runs the seeds that a result lacks, and saves it every now and then; whether that went well.
fn run(
    mut report: Report,
    run_seed: impl Fn(u64) -> Outcome + Sync,
    keep_going: bool,
    save: impl Fn(&Report) -> Result<(), String> + Sync,
) -> (Report, Result<(), String>) {
    let is_enough = !keep_going && !report.findings.is_empty();
    let Some(part) = report.parts.first().copied().filter(|_| !is_enough) else {
        return (report, Ok(()));
    };
    let bar = progress_bar(part.seeds.count(), part.done);
    let violated = AtomicU64::new(report.findings.len() as u64);
    bar.set_message(report.findings.len().to_string());
    let (start, before) = (Instant::now(), report.took());
    let (mut last_saved, mut saved) = (start, Ok(()));
    pool::run(
        &part.seeds,
        part.done,
        run_seed,
        keep_going,
        |outcome| {
            if outcome.finding.is_some() {
                let before = violated.fetch_add(1, Ordering::Relaxed);
                bar.set_message((before + 1).to_string());
            }
            bar.inc(1);
        },
        |_, outcome| {
            report.take(outcome, keep_going);
            report.set_took(before + start.elapsed());
            if last_saved.elapsed() >= SAVE_EVERY && saved.is_ok() {
                saved = save(&report);
                last_saved = Instant::now();
            }
        },
    );
    bar.finish_and_clear();
    (report, saved)
}

/// Draws on a terminal only.
fn progress_bar(count: u64, done: u64) -> ProgressBar {
    let bar = ProgressBar::with_draw_target(Some(count), ProgressDrawTarget::stderr());
    let template = "{bar:40} {pos} of {len} seeds, {msg} violated, {eta} left";
    if let Ok(style) = ProgressStyle::with_template(template) {
        bar.set_style(style);
    }
    bar.with_position(done)
}

/// Prints what went wrong, and how much was run.
pub(super) fn print(report: &Report, as_json: bool, page: &str) {
    if as_json {
        return print_line(report.to_json().trim_end());
    }
    for finding in &report.findings {
        print_finding(finding, page);
    }
    print_summary(report);
    if !report.findings.is_empty() {
        link::hint_at_page(page);
    }
}

fn print_finding(finding: &Finding, page: &str) {
    let Finding {
        seed,
        property,
        time,
        what,
        script,
    } = finding;
    print_line(&format!(
        "seed {seed}: {property} is violated at {time}: {what}"
    ));
    if !shows(finding) {
        print_line("the script below does not reproduce it: this is a bug in the fuzzer");
    }
    print_line(&format!("\n{}\n", script.trim_end()));
    print_line(&format!("{}\n", link::url(page, script)));
}

fn print_summary(report: &Report) {
    let tally = &report.tally;
    let took = report.took().as_micros().max(1);
    let a_second = |count: u64| (u128::from(count) * 1_000_000 / took) as u64;
    let simulated = tally.simulated.as_micros();
    let count = |number: u64| HumanCount(number).to_string();
    print_line(&format!(
        "{} seeds in {:.1} s: {} events ({} a second), {} s of simulated time ({} × real time)",
        count(tally.runs),
        report.took().as_secs_f64(),
        count(tally.events),
        count(a_second(tally.events)),
        count(simulated / 1_000_000),
        count(a_second(simulated) / 1_000_000),
    ));
    if let Some(system) = report.system() {
        // It has no leaders, entries or sessions to count.
        print_line(&format!("{} faults and requests", count(tally.commands)));
        if system.clients() > 0 {
            print_line(&format!(
                "{} requests of clients answered",
                count(tally.answers)
            ));
        }
        return print_findings(report);
    }
    print_line(&format!(
        "{} faults and client actions, {} leaders elected, {} entries committed",
        count(tally.commands),
        count(tally.leaders),
        count(tally.entries),
    ));
    if !report.has_znodes() {
        let answers = count(tally.answers);
        print_line(&format!("{answers} or more operations of clients answered"));
        return print_findings(report);
    }
    print_line(&format!(
        "{} operations of clients answered, {} of them linearizable reads",
        count(tally.answers),
        count(tally.reads),
    ));
    print_line(&format!(
        "{} recipes at their goal at the end of a run",
        count(tally.recipes)
    ));
    print_findings(report);
}

fn print_excuses(report: &Report) {
    if report.tally.excused > 0 {
        print_line(&format!(
            "{} of the runs failed a demand that the real system can fail, too:",
            HumanCount(report.tally.excused)
        ));
    }
    for (cause, Excused { runs, first_seed }) in &report.excuses {
        let runs = HumanCount(*runs);
        print_line(&format!(
            "  {runs} because {cause} (first in seed {first_seed})"
        ));
    }
}

fn print_findings(report: &Report) {
    print_excuses(report);
    if report.tally.undecided > 0 {
        for seed in &report.undecided_seeds {
            print_line(&format!("seed {seed}: not decided"));
        }
        print_line(&format!(
            "a check gave up in {} of the runs; --script prints the run of a seed",
            HumanCount(report.tally.undecided)
        ));
    }
    match report.findings.len() {
        0 => print_line("no violation"),
        1 => print_line("1 seed with a violation"),
        many => print_line(&format!("{many} seeds with a violation")),
    }
}

/// `1000` or `0..1000`.
fn seeds(text: &str) -> Result<Range<u64>, String> {
    let (first, end) = text.split_once("..").unwrap_or(("0", text));
    match first.parse::<u64>().ok().zip(end.parse().ok()) {
        Some((first, end)) if first < end => Ok(first..end),
        Some(_) => Err("this selects no seed. A range is half open, so 7..8 is seed 7".into()),
        None => Err("expected a count such as 1000, or a range such as 0..1000".into()),
    }
}
