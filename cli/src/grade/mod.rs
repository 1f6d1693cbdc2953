//! `quorumscope grade`: judges the answers of a whole class.

mod report;
mod rows;

use std::collections::{HashMap, HashSet};

use quorumscope_core::history::release_of;

use crate::args::Grade;
use crate::examination::{EDITIONS, HandIn, Mark, Situations, find_links, wrong_questions};
use crate::{Verdict, print_line, source};
use rows::{Row, Table};

/// A message quotes so many characters of a row.
const EXCERPT: usize = 60;

/// The result of a reader.
struct Graded {
    name: String,
    number: u64,
    /// The numbers of the questions without a right answer, from 1.
    wrong: Vec<usize>,
}

/// What became of one link, or of a row without a link.
struct Entry<'a> {
    row: &'a Row,
    graded: Option<Graded>,
    /// Why there is no result, or what the teacher should know about the result.
    notes: Vec<String>,
}

pub(crate) fn grade(task: &Grade) -> Verdict {
    grade_file(task).unwrap_or_else(|error| {
        eprintln!("{error}");
        Verdict::Unusable
    })
}

fn grade_file(task: &Grade) -> Result<Verdict, String> {
    let (file, text) = source::read_with_limit(&task.file, source::MAX_FILE_BYTES)?;
    let table = Table::parse(&text);
    let header = find_header(&table, task.header).map_err(|error| format!("{file}: {error}"))?;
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
    let mut grader = Grader::default();
    let entries: Vec<_> = students
        .flat_map(|row| grader.grade_row(row, table.delimiter))
        .collect();
    for Entry { row, notes, .. } in &entries {
        for note in notes {
            eprintln!("{file}:{}: {note}", row.line);
        }
    }
    if rows.iter().all(|row| row.codes.is_empty()) {
        return Err(format!(
            "{file}: there is no link of an examination in this file"
        ));
    }
    if header.is_none() && task.header.is_none() && rows[0].codes.is_empty() {
        eprintln!("{file}: if the file has a header row, give its line with `--header LINE`");
    }
    let graded: Vec<_> = entries
        .iter()
        .filter_map(|entry| entry.graded.as_ref())
        .collect();
    print_line(&if task.keep_columns {
        report::gradebook(header, &entries, table.delimiter)
    } else if task.csv {
        report::csv(&graded).join("\n")
    } else {
        report::table(&entries).join("\n")
    });
    Ok(if graded.len() == entries.len() {
        Verdict::Held
    } else {
        Verdict::Unusable
    })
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

#[derive(Default)]
struct Grader {
    /// Many students of a class have the same questions.
    situations: Situations,
    /// Each hand-in so far, with its first line and its marks.
    seen: HashMap<HandIn, (usize, Vec<Mark>)>,
}

impl Grader {
    /// At least one entry, so that no row goes unnoticed.
    fn grade_row<'a>(&mut self, row: &'a Row, delimiter: u8) -> Vec<Entry<'a>> {
        let failed = |reason: String| Entry {
            row,
            graded: None,
            notes: vec![reason],
        };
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
        } else if count == 0 {
            entries.push(failed(format!(
                "no answers, because this row has no link with `#hand-in=`: {}",
                excerpt(row)
            )));
        }
        entries
    }

    fn grade_link<'a>(&mut self, hand_in: HandIn, row: &'a Row, delimiter: u8) -> Entry<'a> {
        let (mut name, number) = (plain(&hand_in.name), hand_in.number);
        if name.is_empty() {
            name = without_links(row, delimiter);
        }
        let mut notes = Vec::new();
        let (_, marks) = self
            .seen
            .entry(hand_in)
            .and_modify(|(line, _)| notes.push(format!("the same link as on line {line}")))
            .or_insert_with_key(|hand_in| {
                (row.line, hand_in.marks(&EDITIONS, &mut self.situations))
            });
        notes.extend((1..).zip(marks.iter()).filter_map(|(question, mark)| {
            let outcome = match mark {
                Mark::Right | Mark::Wrong => return None,
                Mark::Credited(behaviour) => format!(
                    "{} ran it differently. It counts as right",
                    release_of(*behaviour)
                ),
                Mark::Unreadable => "its recording is damaged. It counts as wrong".to_owned(),
            };
            Some(format!(
                "question {question} could not be replayed, because {outcome}"
            ))
        }));
        let wrong = wrong_questions(marks);
        Entry {
            row,
            graded: Some(Graded {
                name,
                number,
                wrong,
            }),
            notes,
        }
    }
}

/// The different hand-ins of a row. HTML has a link twice: as the target, and as a label that may be shortened.
fn hand_ins(row: &Row) -> Vec<Result<HandIn, String>> {
    let mut seen = HashSet::new();
    let hand_ins = row.codes.iter().enumerate().filter_map(|(index, code)| {
        let hand_in = HandIn::read(code, &EDITIONS);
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

/// A name without what separates it from a link, and without what a terminal would obey.
fn plain(name: &str) -> String {
    let words = name.split(|letter: char| letter.is_control() || letter.is_whitespace());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    let is_apart = |letter: char| " ,;:|<>\"".contains(letter);
    words.join(" ").trim_matches(is_apart).to_owned()
}
