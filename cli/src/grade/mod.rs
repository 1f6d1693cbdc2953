//! `quorumscope grade`: judges the answers of a whole class.

mod files;
mod judge;
mod papers;
mod questions;
mod report;
mod rows;

use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::Path;
use std::rc::Rc;

use quorumscope_core::history::{BEHAVIOUR, release_of};

use crate::args::Grade;
use crate::examination::find_links;
use crate::{Verdict, course, print_line, source};
use files::Export;
use judge::{HandIn, Judge, Score};
use papers::Wanted;
use rows::{Row, Table};

/// A message quotes so many characters of a row.
const EXCERPT: usize = 60;

/// The result of a reader.
struct Graded {
    name: String,
    score: Rc<Score>,
    /// Whether an earlier row has the same link.
    is_repeated: bool,
    /// Whether the link is for another paper than the one that is graded.
    is_foreign: bool,
}

/// What became of one link, or of a row without a link.
struct Entry<'a> {
    row: &'a Row,
    graded: Option<Graded>,
    /// Why there is no result, or what the teacher should know about the result.
    notes: Vec<String>,
}

pub(crate) fn grade(task: &Grade) -> Result<Verdict, String> {
    let course = task.course.as_deref().map(course::contents).transpose()?;
    let (file, table, header) = read(task)?;
    for row in &table.rows[..header.unwrap_or(0)] {
        eprintln!(
            "{file}:{}: skipped as a title above the header: {}",
            row.line,
            excerpt(row)
        );
    }
    let rows = &table.rows[header.map_or(0, |index| index + 1)..];
    let header = header.map(|index| &table.rows[index]);
    // Files that were joined repeat their header.
    let students = rows
        .iter()
        .filter(|row| header.is_none_or(|header| header.cells != row.cells));
    let mut grader = Grader {
        wanted: Wanted::choose(task.assignment.as_deref(), course.as_ref(), rows)?,
        judge: Judge::new(course),
        seen: HashMap::new(),
    };
    let entries: Vec<_> = students
        .flat_map(|row| grader.grade_row(row, table.delimiter))
        .collect();
    for Entry { row, notes, .. } in &entries {
        for note in notes {
            eprintln!("{file}:{}: {note}", row.place());
        }
    }
    let behaviours = grader.seen.keys().filter_map(|hand_in| match hand_in {
        HandIn::Assignment(hand_in) => Some(hand_in.behaviour).filter(|own| *own != BEHAVIOUR),
        HandIn::Examination(_) => None,
    });
    for release in behaviours
        .collect::<BTreeSet<_>>()
        .into_iter()
        .map(release_of)
    {
        eprintln!(
            "{file}: {release} built the page of some links, and may have run their questions differently"
        );
    }
    if rows.iter().all(|row| row.codes.is_empty()) {
        return Err(format!(
            "{file}: there is no link of an examination in this file"
        ));
    }
    if header.is_none() && task.header.is_none() && rows[0].codes.is_empty() {
        eprintln!("{file}: if the file has a header row, give its line with `--header LINE`");
    }
    print_line(&results(task, header, &entries, table.delimiter));
    let is_done = |entry: &Entry<'_>| entry.graded.is_some() || entry.row.describes_columns();
    Ok(if entries.iter().all(is_done) {
        Verdict::Held
    } else {
        Verdict::Unusable
    })
}

/// The name of the input, its rows, and the index of its header.
fn read(task: &Grade) -> Result<(&str, Table, Option<usize>), String> {
    let path = Path::new(&task.file);
    let (file, table) = if files::is_export(path) {
        match files::read(path).map_err(|error| format!("{}: {error}", task.file))? {
            Export::Files(table) => return Ok((&task.file, table, Some(0))),
            Export::Table(table) => (&*task.file, table),
        }
    } else {
        let (file, text) = source::read_with_limit(&task.file, source::MAX_FILE_BYTES)?;
        (file, Table::parse(&text))
    };
    let header = find_header(&table, task.header).map_err(|error| format!("{file}: {error}"))?;
    Ok((file, table, header))
}

/// The results in the form that the options ask for.
fn results(task: &Grade, header: Option<&Row>, entries: &[Entry<'_>], delimiter: u8) -> String {
    let graded = entries.iter().filter_map(|entry| entry.graded.as_ref());
    let scores: Vec<_> = graded
        .filter(|graded| !graded.is_repeated)
        .map(|graded| &*graded.score)
        .collect();
    let heading = if task.course.is_some() {
        "assignment"
    } else {
        "examination"
    };
    let lines = match (task.questions, task.csv) {
        _ if task.keep_columns => return report::gradebook(header, entries, delimiter, heading),
        (true, true) => questions::csv(&scores),
        (true, false) => questions::table(&scores),
        (false, true) => report::csv(entries, heading),
        (false, false) if task.course.is_some() => [
            report::table(entries, heading),
            vec![String::new()],
            questions::table(&scores),
        ]
        .concat(),
        (false, false) => report::table(entries, heading),
    };
    lines.join("\n")
}

/// The index of the header row. `line` is the value of `--header`.
fn find_header(table: &Table, line: Option<usize>) -> Result<Option<usize>, String> {
    match line {
        None => Ok(table.detect_header()),
        Some(0) => Ok(None),
        Some(line) => {
            let index = table.leading_rows().position(|row| row.line == line);
            index
                .map(Some)
                .ok_or_else(|| format!("`--header {line}` must name a row above the first link"))
        }
    }
}

struct Grader {
    wanted: Wanted,
    judge: Judge,
    /// Each hand-in so far, with its first place and its score.
    seen: HashMap<HandIn, (String, Result<Rc<Score>, String>)>,
}

impl Grader {
    /// At least one entry, so that no row goes unnoticed.
    fn grade_row<'a>(&mut self, row: &'a Row, delimiter: u8) -> Vec<Entry<'a>> {
        let failed = |reason: String| Entry {
            row,
            graded: None,
            notes: vec![reason],
        };
        if row.describes_columns() {
            return vec![Entry {
                row,
                graded: None,
                notes: Vec::new(),
            }];
        }
        let hand_ins = hand_ins(row);
        let count = hand_ins.len();
        let mut entries = Vec::new();
        for (index, hand_in) in (1..).zip(hand_ins) {
            let mut entry =
                hand_in.map_or_else(failed, |hand_in| self.grade_link(hand_in, row, delimiter));
            if count > 1 {
                entry
                    .notes
                    .insert(0, format!("link {index} of {count} in this row"));
            }
            entries.push(entry);
        }
        if row.has_open_quote {
            let reason = "a quotation mark is not closed, so this row includes the next lines. Close or remove it";
            entries.push(failed(reason.to_owned()));
        } else if let Some(error) = &row.error {
            entries.push(failed(format!("not read: {error}")));
        } else if count == 0 && row.is_file {
            entries.push(failed(
                "no answers, because this file has no link with `#hand-in=`".to_owned(),
            ));
        } else if count == 0 {
            entries.push(failed(format!(
                "no answers, because this row has no link with `#hand-in=`: {}",
                excerpt(row)
            )));
        }
        entries
    }

    fn grade_link<'a>(&mut self, hand_in: HandIn, row: &'a Row, delimiter: u8) -> Entry<'a> {
        let mut name = hand_in.name();
        if name.is_empty() {
            name = without_links(row, delimiter);
        }
        let objection = self.wanted.objection(&hand_in);
        if let Some(objection) = objection.as_ref().filter(|_| self.wanted.is_named) {
            let notes = vec![format!("{name}: not scored, because {objection}")];
            return Entry {
                row,
                graded: None,
                notes,
            };
        }
        let mut notes = Vec::new();
        let place = format!(
            "{} {}",
            if row.is_file { "in" } else { "on line" },
            row.place()
        );
        let (_, score) = self
            .seen
            .entry(hand_in)
            .and_modify(|(first, _)| notes.push(format!("the same link as {first}")))
            .or_insert_with_key(|hand_in| (place, self.judge.score(hand_in).map(Rc::new)));
        let is_repeated = !notes.is_empty();
        match score {
            Ok(score) => notes.extend(objection.iter().chain(&score.notes).cloned()),
            Err(reason) => notes.push(format!("{name}: {reason}")),
        }
        let graded = score.clone().ok().map(|score| Graded {
            name,
            score,
            is_repeated,
            is_foreign: objection.is_some(),
        });
        Entry { row, graded, notes }
    }
}

/// The different hand-ins of a row. HTML has a link twice: as the target, and as a label that may be shortened.
fn hand_ins(row: &Row) -> Vec<Result<HandIn, String>> {
    let mut seen = HashSet::new();
    let hand_ins = row.codes.iter().enumerate().filter_map(|(index, code)| {
        let hand_in = HandIn::read(code);
        let mut neighbours = row.codes[index.saturating_sub(1)..].iter().take(3);
        let is_label =
            hand_in.is_err() && neighbours.any(|other| other != code && other.starts_with(code));
        (!is_label && seen.insert(hand_in.clone())).then_some(hand_in)
    });
    hand_ins.collect()
}

/// The other words of a row, which name a link that has no name.
fn without_links(row: &Row, delimiter: u8) -> String {
    let mut text = row.cells.join(&char::from(delimiter).to_string());
    for link in find_links(&text).into_iter().rev() {
        text.replace_range(link.span, " ");
    }
    plain(&text)
}

fn excerpt(row: &Row) -> String {
    let text = plain(&row.cells.join(", "));
    match text.char_indices().nth(EXCERPT) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

/// A text on one line, without what a terminal would obey or what reverses its direction.
fn printable(text: &str) -> String {
    let is_override = |letter| matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let words = text
        .split(|letter: char| letter.is_control() || letter.is_whitespace() || is_override(letter));
    words
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join(" ")
}

/// A printable name, without what separates it from a link.
fn plain(name: &str) -> String {
    let is_apart = |letter: char| " ,;:|<>\"".contains(letter);
    printable(name).trim_matches(is_apart).to_owned()
}
