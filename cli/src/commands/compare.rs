//! The same script under both protocols, in numbers and in sentences.

use quorumscope_core::compare::{Comparison, Difference, Figures, ROWS, Standing};
use quorumscope_core::time::{Duration, Time};
use serde_json::json;

use super::values::time;
use crate::run::run_to_end;
use crate::source::Source;
use crate::{Verdict, print_line};

#[derive(clap::Args, Debug)]
pub(crate) struct Compare {
    /// The script: a file, a link, a scenario, or - for the standard input.
    file: String,
    /// Run until this simulated time, such as 2s or 350ms, whether the script ends before or after.
    #[arg(long, value_name = "TIME", value_parser = time)]
    until: Option<Time>,
    /// Print the measurements and the changes of leader as JSON.
    #[arg(long)]
    json: bool,
}

pub(crate) fn compare(task: &Compare) -> Result<Verdict, String> {
    let source = Source::read(&task.file)?;
    let mut player = source.open()?;
    let comparison = Comparison::beside(&player);
    let mut comparison = comparison.map_err(|error| format!("{}: {error}", source.name))?;
    let mut violated = false;
    run_to_end(&mut player, task.until, |player| {
        violated |= comparison.meet(player) == Standing::Violated;
    });
    for line in source.warnings(&player) {
        eprintln!("{line}");
    }
    let twin = comparison.twin();
    for warning in twin.located_warnings() {
        let protocol = twin.header().protocol.title();
        eprintln!(
            "{}: warning: under {protocol}, {}",
            source.name, warning.value
        );
    }
    let Some(figures) = comparison.figures(&player) else {
        return Ok(Verdict::Unusable);
    };
    let mut story = comparison.story(&player);
    story.reverse();
    if task.json {
        print_json(&figures, &story);
    } else {
        print_table(&figures, &story);
    }
    for left in comparison.left(&player) {
        let at = left.at.map(|at| format!("at {at} ")).unwrap_or_default();
        eprintln!(
            "skipped under the other protocol: {at}{}: {}",
            left.line, left.why
        );
    }
    Ok(Verdict::of(!violated))
}

fn print_table(figures: &[Figures; 2], story: &[Difference]) {
    let width = ROWS.iter().map(|row| row.name.len()).max().unwrap_or(0);
    print_line(&format!("{:<width$}{:>14}{:>14}", "", "Raft", "Zab"));
    for row in &ROWS {
        let [raft, zab] = figures.each_ref().map(row.write);
        print_line(&format!("{:<width$}{raft:>14}{zab:>14}", row.name));
    }
    print_line("");
    for one in story {
        let name = one.protocol.title();
        print_line(&format!(
            "{}  {name}: {}. {}",
            one.time, one.title, one.text
        ));
    }
}

fn print_json(figures: &[Figures; 2], story: &[Difference]) {
    let [raft, zab] = figures.each_ref().map(|run| {
        json!({
            "elections": run.attempts,
            "elections_won": run.leaders,
            "leaderless_us": run.leaderless.as_micros(),
            "longest_leaderless_us": run.longest_leaderless.as_micros(),
            "committed": run.committed,
            "messages": run.traffic.between_servers(),
            "log_messages": run.traffic.replication,
            "writes_answered": run.answered,
            "reply_us": run.reply.map(Duration::as_micros),
            "uncommitted_kept": run.kept,
            "uncommitted_lost": run.lost,
        })
    });
    let change = |change: &Difference| {
        json!({
            "time_us": change.time.as_micros(),
            "protocol": change.protocol.name(),
            "title": change.title,
            "text": change.text,
        })
    };
    let changes: Vec<_> = story.iter().map(change).collect();
    print_line(&format!(
        "{:#}",
        json!({ "raft": raft, "zab": zab, "changes": changes })
    ));
}
