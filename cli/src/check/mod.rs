//! `quorumscope check`: whether scripts hold, and whether the pages of a course do.

mod changes;
mod condition;
mod figure;
mod link;
mod number;
mod page;
mod question;
#[cfg(test)]
mod task_tests;
mod trial;

use std::path::Path;

use changes::{Ran, Record};
pub(crate) use trial::Trial;

use crate::args::Check;
use crate::document::Format;
use crate::run::{complaints, release_notice, run_to_end, verdict};
use crate::source::{self, MAX_FILE_BYTES, Source};
use crate::{Verdict, assignment, course, print_line};

/// What was found in a file.
struct Found {
    /// Whether the file can be read, and whether all in it holds.
    verdict: Verdict,
    /// The recordings of other releases. They come first, because they may explain the complaints.
    notices: Vec<String>,
    /// What is wrong, each with its place.
    complaints: Vec<String>,
    /// What an author wants to know of a page that holds.
    notes: Vec<String>,
    /// How its runs came out: the place of each, its name, and the run.
    ran: Vec<(String, String, Ran)>,
}

pub(crate) fn check(task: &Check) -> Verdict {
    let saved = match task.against.as_deref().map(Record::read).transpose() {
        Ok(saved) => saved,
        Err(error) => {
            eprintln!("{error}");
            return Verdict::Unusable;
        }
    };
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
    if let Some(Err(error)) = task.save.as_deref().map(|file| record.write(file)) {
        eprintln!("{error}");
        return Verdict::Unusable;
    }
    worst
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
        let built =
            contents.and_then(|mut contents| course::build(&mut contents, &|_| Ok(Vec::new())));
        let mut found = unreadable(built.as_ref().err().map_or("", String::as_str));
        if built.is_ok() {
            found.verdict = Verdict::Held;
        }
        (path.to_owned(), found)
    });
    Box::new(pages.into_iter().map(check_file).chain(whole))
}

/// How a file is written, by its ending; none for a script.
pub(crate) fn format_of(file: &str) -> Option<Format> {
    let ending = Path::new(file).extension()?.to_str()?;
    match ending.to_ascii_lowercase().as_str() {
        "md" | "markdown" | "mdown" | "mkd" | "mdx" | "qmd" | "rmd" => Some(Format::Markdown),
        "html" | "htm" | "xhtml" => Some(Format::Html),
        _ => None,
    }
}

fn unreadable(error: &str) -> Found {
    Found {
        verdict: Verdict::Unusable,
        notices: Vec::new(),
        complaints: error.lines().map(str::to_owned).collect(),
        notes: Vec::new(),
        ran: Vec::new(),
    }
}

/// Explains that a file which is no valid script looks like a page. One line helps more than an error for each line.
fn misnamed_page(source: &Source) -> Option<String> {
    const MARKUP: [&str; 6] = [
        "```",
        "~~~",
        "<quorum-scope",
        ".. code",
        "[source,",
        "\"cells\":",
    ];
    let is_markup = |line: &str| {
        MARKUP
            .iter()
            .any(|start| line.trim_start().starts_with(start))
    };
    let line = source.text.lines().position(is_markup)? + 1;
    let what = "this looks like a page, but the file's ending makes it a script. The name of a page ends in .md, .qmd, \
                .Rmd, .mdx or .html. For another format, check the HTML that your site builds";
    Some(source.at(line as u32, what))
}

fn check_script(file: &str) -> Found {
    let opened = Source::read(file).and_then(|source| match source.open() {
        Ok(player) => Ok((player, source)),
        Err(errors) => Err(misnamed_page(&source).unwrap_or(errors)),
    });
    match opened {
        Ok((mut player, source)) => {
            run_to_end(&mut player, None, |_| {});
            let complaints = complaints(&source, &player);
            let notice = release_notice(&player).map(|notice| format!("{}: {notice}", source.name));
            let ran = Ran::of(&source.text, &player, Vec::new());
            Found {
                verdict: verdict(&complaints),
                notices: notice.into_iter().collect(),
                complaints,
                notes: source.warnings(&player),
                ran: vec![(source.name, file.to_owned(), ran)],
            }
        }
        Err(error) => unreadable(&error),
    }
}

fn check_page(file: &str, format: Format) -> Found {
    let text = match source::read_with_limit(file, MAX_FILE_BYTES) {
        Ok((_, text)) => text,
        Err(error) => return unreadable(&error),
    };
    let checked = page::check(Path::new(file), &text, format);
    let place = |at| {
        let (line, column) = place_of(&text, at);
        format!("{file}:{line}:{column}")
    };
    let mut mistakes = checked.mistakes;
    mistakes.sort();
    mistakes.dedup();
    let [notices, complaints, notes] = [checked.notices, mistakes, checked.notes].map(|messages| {
        let lines = messages
            .iter()
            .map(|message| format!("{}: {}", place(message.at), message.what));
        lines.collect::<Vec<_>>()
    });
    let ran = checked.ran.into_iter();
    let ran = ran.map(|(at, name, ran)| {
        (
            place(at),
            format!("{}#{name}", file.replace('\\', "/")),
            ran,
        )
    });
    let ran = ran.collect();
    Found {
        verdict: verdict(&complaints),
        notices,
        complaints,
        notes,
        ran,
    }
}

/// Line and column of a byte of a text, both from 1, the column in characters. A byte-order mark is none.
pub(crate) fn place_of(text: &str, at: usize) -> (usize, usize) {
    let before = &text[..text.floor_char_boundary(at)];
    let start = before.rfind('\n').map_or(0, |end| end + 1);
    let letters = before[start..].chars().filter(|c| *c != '\u{feff}');
    (before.matches('\n').count() + 1, letters.count() + 1)
}
