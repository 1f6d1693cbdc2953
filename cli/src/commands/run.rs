//! `quorumscope run`: runs a script, and tells what happened.

use std::path::PathBuf;

use quorumscope_core::history::{Narration, Player};
use quorumscope_core::ids::ClientId;
use quorumscope_core::time::Time;
use quorumscope_core::view::{Suggestion, state_of, suggestions_of};

use super::script::ScriptArgs;
use super::values::{client, time};
use crate::output::{Inputs, Kind, Output};
use crate::run::{Finished, complaints, release_notice, run_to_end, undecided};
use crate::source::Source;
use crate::{Verdict, print_line, raft_trace};

#[derive(clap::Args, Debug)]
pub(crate) struct Run {
    #[command(flatten)]
    script: ScriptArgs,
    /// Run until this simulated time, such as 2s or 350ms, whether the script ends before or after.
    #[arg(long, value_name = "TIME", value_parser = time)]
    until: Option<Time>,
    /// Print the final state as JSON, instead of the events.
    #[arg(long)]
    json: bool,
    /// Print what the cluster waits for at the end and what could be tried next, instead of what
    /// happened.
    #[arg(long, conflicts_with = "json")]
    state: bool,
    /// Print only what concerns this client, and the data that it writes. May be given more than once.
    #[arg(long, value_name = "NAME", value_parser = client, conflicts_with_all = ["json", "state"])]
    client: Vec<ClientId>,
    /// End with a verdict, and print events only for --client. An empty file is refused.
    #[arg(long, conflicts_with = "json")]
    verdict: bool,
    /// Also write the run to this file as a Raft trace, which `quorumscope trace` reads.
    #[arg(long, value_name = "OUT")]
    trace: Option<PathBuf>,
}

pub(crate) fn run(task: &Run) -> Result<Verdict, String> {
    let inputs = Inputs::new([&task.script.file]);
    let trace = Output::claim_option(task.trace.as_deref(), Kind::RaftTrace, &inputs)?;
    let source = task.script.read()?;
    let (mut player, name) = (source.open()?, &source.name);
    // An empty script is a default cluster, but an empty file is more often a recording that was lost.
    if source.is_blank {
        if task.verdict {
            return Err(format!(
                "{name}: the file is empty, so there is nothing to judge"
            ));
        } else if task.script.file != "-" {
            eprintln!("{name}: warning: the file is empty, so nothing is replayed");
        }
    }
    if let Some(notice) = release_notice(&player) {
        eprintln!("{}: {notice}", source.name);
    }
    let warnings = source.warnings(&player);
    for line in &warnings {
        eprintln!("{line}");
    }
    let mut narration = Narration::about(&task.client);
    let tells = !task.client.is_empty() || !(task.json || task.state || task.verdict);
    let finished = run_to_end(&mut player, task.until, |player| {
        if tells {
            for line in narration.go_on(player) {
                print_line(&line);
            }
        }
    });
    for client in narration.absent_clients() {
        eprintln!("{name}: warning: client {client} never appears in this run");
    }
    if task.json {
        let view = serde_json::to_string_pretty(&player.whole_view());
        print_line(&view.expect("a view has no map whose keys are not text"));
    }
    if task.state {
        for line in state(&player) {
            print_line(&line);
        }
    }
    if finished == Finished::Early {
        let (done, steps) = steps_of(&source, &player);
        eprintln!(
            "{}: stopped at {} after {done} of {steps} steps",
            source.name,
            player.now()
        );
    }
    let complaints = complaints(&source, player.judge());
    for line in source
        .warnings(&player)
        .iter()
        .skip(warnings.len())
        .chain(&complaints)
    {
        eprintln!("{line}");
    }
    for line in undecided(&player, task.verdict) {
        eprintln!("{name}: {line}");
    }
    if let Some(trace) = trace {
        let commands = &player.commands()[..player.commands_done()];
        let text = raft_trace::write(player.header(), commands, player.now())
            .map_err(|reason| format!("{name}: no trace is written: {reason}"))?;
        trace.write(text)?;
    }
    if task.verdict {
        let (commands, now) = (player.commands_done(), player.now());
        let word = if complaints.is_empty() {
            "Passed"
        } else {
            "Failed"
        };
        let failures = complaints.len();
        print_line(&format!(
            "{word} at {now}. Commands: {commands}. Failures: {failures}."
        ));
    }
    Ok(Verdict::of(complaints.is_empty()))
}

/// The state line, a sentence a line, and what could be tried next.
fn state(player: &Player) -> Vec<String> {
    let world = player.world();
    let sentences = state_of(world).into_iter().map(|it| it.to_string());
    let suggestions = suggestions_of(world);
    let width = suggestions.iter().map(|it| it.line.len()).max();
    let width = width.unwrap_or_default();
    let tries = suggestions.iter().map(|Suggestion { line, label, .. }| {
        if label == line {
            format!("  {line}")
        } else {
            format!("  {line:width$}  {label}")
        }
    });
    let heading = [String::new(), "Try next:".to_owned()];
    let heading = heading.into_iter().filter(|_| !suggestions.is_empty());
    sentences.chain(heading).chain(tries).collect()
}

/// How many steps are done and how many there are, without the stop that [`Source::open`] adds.
fn steps_of(source: &Source, player: &Player) -> (usize, usize) {
    let (done, steps) = player.progress();
    (done, steps - usize::from(!source.ends_itself()))
}
