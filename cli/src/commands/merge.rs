//! The command `merge`: the results of many machines, added up.

use std::path::PathBuf;

use super::fuzz::print;
use crate::Verdict;
use crate::fuzz_report::Report;

#[derive(clap::Args, Debug)]
pub(crate) struct Merge {
    /// The results, as `fuzz --json` prints them or `fuzz --resume` keeps them.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Print the sum as JSON.
    #[arg(long)]
    json: bool,
    /// The address of the page, for links.
    #[arg(long, value_name = "URL", default_value = "index.html")]
    page: String,
}

pub(crate) fn merge(task: &Merge) -> Result<Verdict, String> {
    let mut sum: Option<Report> = None;
    let mut is_incomplete = false;
    for file in &task.files {
        if std::fs::metadata(file).is_ok_and(|file| file.is_file() && file.len() == 0) {
            eprintln!(
                "{}: the file is empty, so its share has not started",
                file.display()
            );
            is_incomplete = true;
            continue;
        }
        let added = Report::read(file).and_then(|report| {
            if let Some(sum) = &mut sum {
                return sum.add(report);
            }
            sum = Some(report);
            Ok(())
        });
        added.map_err(|error| format!("{}: {error}", file.display()))?;
    }
    let Some(sum) = sum else {
        return Ok(Verdict::Unusable);
    };
    print(&sum, task.json, &task.page);
    sum.warn_of_mixed_releases();
    let gaps = sum.gaps();
    for gap in &gaps {
        eprintln!("{gap}");
    }
    Ok(match Verdict::of(sum.findings.is_empty()) {
        Verdict::Held if is_incomplete || !gaps.is_empty() => Verdict::Unusable,
        verdict => verdict,
    })
}
