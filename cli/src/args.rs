//! The command line.

use std::num::NonZero;
use std::ops::Range;
use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args as ClapArgs, Parser, Subcommand, value_parser};
use quorumscope_core::ids::ClientId;
use quorumscope_core::script::limits::MAX_SERVERS;
use quorumscope_core::script::{parse_duration, parse_line};
use quorumscope_core::server::Protocol;
use quorumscope_core::time::{Duration, Time};

use crate::fuzz::Share;

/// Runs, checks, fuzzes and measures clusters of coordination servers without a screen.
///
/// Exit codes: 0 when everything held, 1 when an expectation failed or a property was violated, 2
/// on wrong usage or a script that cannot be read.
#[derive(Parser, Debug)]
#[command(name = "quorumscope", version, about)]
pub(crate) struct Args {
    #[command(subcommand)]
    pub(crate) task: Task,
}

#[derive(Subcommand, Debug)]
pub(crate) enum Task {
    /// Runs a script to its end and tells what happened.
    Run(Run),
    /// Runs an ensemble in real time, for real ZooKeeper clients to connect to.
    Serve(crate::serve::Serve),
    /// Serves the course or your own chapters, or writes them as a site.
    Course(crate::course::Course),
    /// Writes a new course folder with a working example.
    New(crate::scaffold::New),
    /// Lists the built-in chapters, or writes one out for editing.
    Chapter(crate::scaffold::Chapter),
    /// Checks scripts and the pages of a course, and says everything that is wrong with them.
    Check(Check),
    /// Runs a script under both protocols and says in what they differ.
    Compare(Compare),
    /// Draws what a figure shows as SVG, PNG or PDF, for papers, slides and handouts.
    Picture(Picture),
    /// Prints a link that opens the page with a script.
    Link(Link),
    /// Prints the script that a link holds.
    Unlink(Unlink),
    /// Runs random clusters with random faults and clients, and looks for violations.
    Fuzz(Fuzz),
    /// Runs a script with each value of a setting and many seeds, and writes what it measures as CSV.
    Sweep(crate::sweep::Args),
    /// Finds a much shorter script that violates the same property.
    Shrink(Shrink),
    /// Adds up the results of `fuzz`, one for each share of the seeds.
    Merge(Merge),
    /// Judges the examinations or assignments of a class from the links that were handed in.
    Grade(Grade),
    /// Lists the rules that can be switched off.
    Rules(Rules),
    /// Measures how fast this machine simulates.
    Bench(Bench),
    /// Replays traces recorded from ZooKeeper or etcd and says what differs.
    Conform(Conform),
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Run {
    /// The script; - is the standard input.
    pub(crate) file: String,
    /// Run until this simulated time, such as 2s or 350ms, whether the script ends before or after.
    #[arg(long, value_name = "TIME", value_parser = time)]
    pub(crate) until: Option<Time>,
    /// Print the cluster at the end as JSON, instead of what happened.
    #[arg(long)]
    pub(crate) json: bool,
    /// Print what the cluster waits for at the end and what could be tried next, instead of what
    /// happened.
    #[arg(long, conflicts_with = "json")]
    pub(crate) state: bool,
    /// Print only what concerns this client, and the data that it writes. May be given more than once.
    #[arg(long, value_name = "NAME", value_parser = client, conflicts_with_all = ["json", "state"])]
    pub(crate) client: Vec<ClientId>,
    /// End with a verdict, and print what happened only for --client. An empty file is refused.
    #[arg(long, conflicts_with = "json")]
    pub(crate) verdict: bool,
}

pub(crate) fn client(text: &str) -> Result<ClientId, &'static str> {
    let name = ClientId::of_programs().find(|name| name.to_string() == text);
    name.ok_or("a client's name is a capital letter, or P27 to P255")
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Check {
    /// Scripts, pages with figures in Markdown (.md) or HTML (.html), and course folders; - is a script on the standard input.
    #[arg(required = true, value_name = "FILE")]
    pub(crate) files: Vec<String>,
    /// Write to this file how each figure and script ran.
    #[arg(long, value_name = "RECORD")]
    pub(crate) save: Option<PathBuf>,
    /// Name the figures and scripts that run differently than when this file was saved.
    #[arg(long, value_name = "RECORD")]
    pub(crate) against: Option<PathBuf>,
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Compare {
    /// The script; - is the standard input.
    pub(crate) file: String,
    /// Run until this simulated time, such as 2s or 350ms, whether the script ends before or after.
    #[arg(long, value_name = "TIME", value_parser = time)]
    pub(crate) until: Option<Time>,
}

#[derive(ClapArgs, Debug)]
#[cfg_attr(not(feature = "picture"), allow(dead_code, reason = "nothing draws"))]
pub(crate) struct Picture {
    /// The script; - is the standard input. With --figure, a chapter's file or the name of a built-in chapter.
    pub(crate) file: String,
    /// Draw the figure with this id, as its chapter shows it.
    #[arg(long, value_name = "ID")]
    pub(crate) figure: Option<String>,
    /// Draw the steps of the figure's question: as the pages of one PDF, or as numbered files.
    #[arg(long, requires = "figure", requires = "output", conflicts_with = "at")]
    pub(crate) steps: bool,
    /// Which of the figure's questions has the steps, from 1.
    #[arg(long, value_name = "NUMBER", requires = "steps", default_value = "1")]
    pub(crate) question: NonZero<usize>,
    /// Draw the steps of this command instead, as a link in the chapter plays them: "crash leader".
    #[arg(
        long,
        value_name = "LINE",
        requires = "steps",
        conflicts_with = "question"
    )]
    pub(crate) act: Option<String>,
    /// The instant that is drawn: a time such as 350ms, or the first moment of a condition such as "S2
    /// candidate". Without it, the beginning.
    #[arg(long, value_name = "CONDITION|TIME", value_parser = moment, default_value = "")]
    pub(crate) at: String,
    /// The parts that are drawn: state, ring, clients, history, disk, revisions, board, time, log, tree and story.
    /// Without it, those of the figure, or else ring,log.
    #[arg(long, value_name = "PARTS", value_delimiter = ',')]
    pub(crate) show: Vec<String>,
    /// Draw for a dark page.
    #[arg(long)]
    pub(crate) dark: bool,
    /// The file to write, instead of the standard output. Its ending chooses the format: .svg, .png or .pdf.
    #[arg(short, long, value_name = "OUT")]
    pub(crate) output: Option<PathBuf>,
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Link {
    /// The script; - is the standard input.
    pub(crate) file: String,
    /// The address of the page.
    #[arg(long, value_name = "URL", default_value = "index.html")]
    pub(crate) page: String,
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Unlink {
    /// The whole link, or what follows `#run=` in it.
    pub(crate) url: String,
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Grade {
    /// The links: a list, CSV or HTML, or a folder or zip archive with a file for each student; - is the standard input.
    pub(crate) file: String,
    /// Your course folder, for links to its assignments.
    #[arg(long, value_name = "FOLDER")]
    pub(crate) course: Option<PathBuf>,
    /// The assignment that is graded. A link to any other paper gets no score. Without this option, it gets a note.
    #[arg(long, value_name = "NAME", requires = "course")]
    pub(crate) assignment: Option<String>,
    /// Print how the class did in each question, instead of each student's result.
    #[arg(long, conflicts_with = "keep_columns")]
    pub(crate) questions: bool,
    /// Print the results as CSV.
    #[arg(long)]
    pub(crate) csv: bool,
    /// Print every row of the input as CSV, with the results in further columns.
    #[arg(long)]
    pub(crate) keep_columns: bool,
    /// The line of the header row, or 0 if there is none. Without this option, the header is detected.
    #[arg(long, value_name = "LINE")]
    pub(crate) header: Option<usize>,
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Fuzz {
    /// The seeds, half open: 0..1000 is a thousand seeds.
    #[arg(long, value_name = "A..B", value_parser = seeds)]
    pub(crate) seeds: Range<u64>,
    /// What the servers run.
    #[arg(long, value_parser = one_of(&Protocol::NAMES), default_value_t)]
    pub(crate) protocol: Protocol,
    /// Switch this rule off; may be given more than once.
    #[arg(long, value_name = "RULE")]
    pub(crate) off: Vec<String>,
    /// How many servers there are, instead of what each seed says.
    #[arg(long, value_parser = value_parser!(u16).range(1..=i64::from(MAX_SERVERS)))]
    pub(crate) servers: Option<u16>,
    /// How long the faults of one run go on, in simulated time.
    #[arg(long, value_parser = duration, default_value = "8s")]
    pub(crate) duration: Duration,
    /// Run all seeds, instead of ending with the lowest that goes wrong.
    #[arg(long)]
    pub(crate) keep_going: bool,
    /// Run this share of the seeds only: 0/64 to 63/64 are a range for 64 machines.
    #[arg(long, value_name = "I/N", default_value = "0/1")]
    pub(crate) partition: Share,
    /// Keep the result in this file while it grows; if it is there, go on where it was.
    #[arg(long, value_name = "FILE")]
    pub(crate) resume: Option<PathBuf>,
    /// Print the result as JSON, which `merge` adds up.
    #[arg(long)]
    pub(crate) json: bool,
    /// The address of the page, for links.
    #[arg(long, value_name = "URL", default_value = "index.html")]
    pub(crate) page: String,
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Shrink {
    /// A script whose run violates a property; - is the standard input.
    pub(crate) file: String,
    /// Write the short script to this file, instead of the standard output.
    #[arg(short, long, value_name = "OUT")]
    pub(crate) output: Option<String>,
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Merge {
    /// The results, as `fuzz --json` prints them or `fuzz --resume` keeps them.
    #[arg(required = true, value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    /// Print the sum as JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// The address of the page, for links.
    #[arg(long, value_name = "URL", default_value = "index.html")]
    pub(crate) page: String,
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Rules {
    /// The protocol whose rules are listed, with those of the service that runs on it; `service` lists only those of
    /// ZooKeeper's service.
    #[arg(value_parser = rules_of())]
    pub(crate) of: RulesOf,
    /// Only the names, one a line.
    #[arg(long)]
    pub(crate) names: bool,
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Bench {
    /// Print the figures as JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(ClapArgs, Debug)]
pub(crate) struct Conform {
    /// The traces, an object a line.
    pub(crate) file: String,
    /// What the servers run.
    #[arg(long, value_parser = one_of(&crate::conform::protocols()), default_value_t)]
    pub(crate) protocol: Protocol,
    /// How many servers the scenarios of one server run on; those of three run on at least three.
    #[arg(long, value_parser = value_parser!(u16).range(1..=i64::from(MAX_SERVERS)))]
    pub(crate) servers: Option<u16>,
    /// Replay the scenario of this name only.
    #[arg(long, value_name = "NAME")]
    pub(crate) only: Option<String>,
    /// Print every scenario and all that was seen.
    #[arg(long)]
    pub(crate) verbose: bool,
    /// Write what was seen to this file, in the form of the traces.
    #[arg(long, value_name = "OUT")]
    pub(crate) trace: Option<String>,
}

/// A selection of rules.
#[derive(Clone, Copy, Debug)]
pub(crate) enum RulesOf {
    /// The rules of this protocol, and of the service that runs on it.
    All(Protocol),
    /// Only the rules of ZooKeeper's service.
    Service,
}

/// Reads one of these protocols by its name in the command language.
fn one_of(protocols: &[(&'static str, Protocol)]) -> impl TypedValueParser<Value = Protocol> {
    let names = protocols.iter().map(|(name, _)| *name);
    PossibleValuesParser::new(names).try_map(named)
}

fn rules_of() -> impl TypedValueParser<Value = RulesOf> {
    const SERVICE: &str = "service";
    let names = Protocol::NAMES.iter().map(|(name, _)| *name);
    PossibleValuesParser::new(names.chain([SERVICE])).try_map(|name| match &*name {
        SERVICE => Ok(RulesOf::Service),
        _ => named(name).map(RulesOf::All),
    })
}

fn named(name: String) -> Result<Protocol, String> {
    Protocol::of_name(&name).ok_or(name)
}

/// `0..1000`.
fn seeds(text: &str) -> Result<Range<u64>, String> {
    let ends = text
        .split_once("..")
        .and_then(|(first, end)| Some((first.parse().ok()?, end.parse().ok()?)));
    match ends {
        Some((first, end)) if first < end => Ok(first..end),
        Some(_) => Err("a range of seeds is half open, so its end is above its beginning".into()),
        None => Err("expected a range such as 0..1000".into()),
    }
}

/// `2s`, `350ms`.
pub(crate) fn duration(text: &str) -> Result<Duration, String> {
    parse_duration(text).map_err(|error| error.problem.to_string())
}

/// `350ms`, `until leader`, or `leader` for short; as the setting `start` of a figure has it.
fn moment(text: &str) -> Result<String, String> {
    if text.is_empty() || parse_duration(text).is_ok() {
        return Ok(text.to_owned());
    }
    let step = format!("until {}", text.strip_prefix("until ").unwrap_or(text));
    // The script has not been read yet, so the condition may be of any protocol.
    let is_read = |(_, protocol): &(_, Protocol)| {
        use quorumscope_core::script::{Names, parse_line_with};
        parse_line_with(&step, 1, &Names::for_grammar(*protocol)).is_ok()
    };
    match parse_line(&step, 1) {
        Err(error) if !Protocol::NAMES.iter().any(is_read) => Err(error.problem.to_string()),
        _ => Ok(step),
    }
}

fn time(text: &str) -> Result<Time, String> {
    duration(text).map(|since_start| Time::ZERO + since_start)
}
