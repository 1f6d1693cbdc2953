//! The same script under both protocols, in numbers and in sentences.

use quorumscope_core::compare::{Comparison, ROWS, Standing};
use quorumscope_core::time::Time;

use super::values::time;
use crate::run::run_to_end;
use crate::source::Source;
use crate::{Verdict, print_line};

#[derive(clap::Args, Debug)]
pub(crate) struct Compare {
    /// The script; - is the standard input.
    file: String,
    /// Run until this simulated time, such as 2s or 350ms, whether the script ends before or after.
    #[arg(long, value_name = "TIME", value_parser = time)]
    until: Option<Time>,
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
    print_line(&format!("{:<18}{:>14}{:>14}", "", "Raft", "Zab"));
    for row in &ROWS {
        let [raft, zab] = figures.each_ref().map(|one| (row.write)(one));
        print_line(&format!("{:<18}{raft:>14}{zab:>14}", row.name));
    }
    print_line("");
    for one in comparison.story(&player).iter().rev() {
        let name = one.protocol.title();
        print_line(&format!(
            "{}  {name}: {}. {}",
            one.time, one.title, one.text
        ));
    }
    for left in comparison.left(&player) {
        let at = left.at.map(|at| format!("at {at} ")).unwrap_or_default();
        eprintln!("not done to the other: {at}{}: {}", left.line, left.why);
    }
    Ok(Verdict::of(!violated))
}
