//! Scripts that violate something, made short.

use std::path::PathBuf;

use indicatif::{ProgressBar, ProgressDrawTarget};
use quorumscope_core::script::Step;
use quorumscope_core::search::Shrinker;

use crate::output::{Inputs, Kind, Output};
use crate::source::Source;
use crate::{Verdict, print_line};

#[derive(clap::Args, Debug)]
pub(crate) struct Shrink {
    /// A script whose run violates a property, or whose last `until` or `expect` fails; - is the standard input.
    file: String,
    /// Write the short script to this file, instead of the standard output.
    #[arg(short, long, value_name = "OUT")]
    output: Option<PathBuf>,
}

/// How many events happen between two looks at the progress.
const EVENTS: u32 = 10_000;

pub(crate) fn shrink(task: &Shrink) -> Result<Verdict, String> {
    let inputs = Inputs::new([&task.file]);
    let output = Output::claim_option(task.output.as_deref(), Kind::ShortScript, &inputs)?;
    let source = Source::read(&task.file)?;
    let script = source.script()?;
    let expects = |step: &Step| matches!(step, Step::ExpectViolated(_));
    let is_test = script.steps.iter().any(|step| expects(&step.value));
    let lines = script.steps.len();
    let shrinker = Shrinker::new(script.clone());
    let mut shrinker = shrinker.map_err(|error| format!("{}: {error}", source.name))?;
    let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::stderr());
    while shrinker.go_on(EVENTS) {
        let (tries, left) = (shrinker.tries(), shrinker.best().steps.len());
        bar.set_message(format!("{tries} runs tried, {left} of {lines} lines left"));
    }
    bar.finish_and_clear();
    let (tries, left) = (shrinker.tries(), shrinker.best().steps.len());
    let property = shrinker.property();
    eprintln!("{left} of {lines} lines still violate {property} ({tries} runs tried)");
    let text = shrinker.script(is_test).to_string();
    match output {
        Some(output) => output.write(text)?,
        None => print_line(text.trim_end()),
    }
    Ok(Verdict::Held)
}
