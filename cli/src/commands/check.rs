//! `quorumscope check`: whether scripts hold, and whether the pages of a course do.

use std::path::{Path, PathBuf};

use crate::check::{Found, Record, check_page, check_script, unreadable};
use crate::document::format_of;
use crate::grading::assignment;
use crate::{Verdict, course, print_line};

#[derive(clap::Args, Debug)]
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

pub(crate) fn check(task: &Check) -> Result<Verdict, String> {
    let saved = task.against.as_deref().map(Record::read).transpose()?;
    let mut record = Record::new();
    let mut worst = Verdict::Held;
    for (file, mut found) in task.files.iter().flat_map(|file| check_path(file)) {
        for (place, name, ran) in std::mem::take(&mut found.ran) {
            let differs = saved
                .as_ref()
                .and_then(|saved| saved.difference(&name, &ran));
            if let Some(what) = differs {
                found.complaints.push(format!("{place}: {what}"));
                found.verdict = found.verdict.max(Verdict::Violated);
            }
            record.add(name, ran);
        }
        let word = if found.verdict == Verdict::Held {
            "ok"
        } else {
            "failed"
        };
        print_line(&format!("{word:<6}  {file}"));
        for line in found
            .notices
            .iter()
            .chain(&found.complaints)
            .chain(&found.notes)
        {
            print_line(&format!("        {line}"));
        }
        worst = worst.max(found.verdict);
    }
    if let Some(file) = &task.save {
        record.write(file)?;
    }
    Ok(worst)
}

/// Checks a file, or each page of a course folder and then the whole, one after the other.
fn check_path(path: &str) -> Box<dyn Iterator<Item = (String, Found)> + '_> {
    let check_file = |file: String| {
        let found =
            format_of(&file).map_or_else(|| check_script(&file), |how| check_page(&file, how));
        (file, found)
    };
    if !Path::new(path).is_dir() {
        let (file, mut found) = check_file(path.to_owned());
        found.notes.extend(assignment::notes_of(Path::new(path)));
        return Box::new(std::iter::once((file, found)));
    }
    let contents = course::contents(Path::new(path));
    let pages = contents.as_ref().map(course::pages).unwrap_or_default();
    let whole = std::iter::once_with(move || {
        let built = contents
            .and_then(|mut contents| assignment::build_course(&mut contents, &|_| Ok(Vec::new())));
        let mut found = unreadable(built.as_ref().err().map_or("", String::as_str));
        if built.is_ok() {
            found.verdict = Verdict::Held;
        }
        (path.to_owned(), found)
    });
    Box::new(pages.into_iter().map(check_file).chain(whole))
}
