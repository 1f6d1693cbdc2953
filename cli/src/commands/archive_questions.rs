//! `quorumscope archive-questions`: a step in making a release. See `tests/released/README.md`.

use std::path::PathBuf;

use quorumscope_core::history::RELEASE;

use crate::grading::assignment;
use crate::output::create;
use crate::{Verdict, print_line};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// The folder of the archives. An archive that is already there is never replaced.
    folder: PathBuf,
}

pub(crate) fn run(task: &Args) -> Result<Verdict, String> {
    let file = task.folder.join(format!("{RELEASE}.json"));
    create(&file, &assignment::archive()?)?;
    print_line(&format!("The questions are in {}.", file.display()));
    Ok(Verdict::Held)
}
