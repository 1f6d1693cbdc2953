//! The three forms in which `grade` prints its results.

use std::collections::HashMap;

use super::rows::Row;
use super::{Entry, Graded};
use crate::examination::QUESTIONS;

/// The columns that `--keep-columns` adds.
const ADDED: [&str; 6] = [
    "line",
    "name in link",
    "examination",
    "right",
    "wrong",
    "note",
];

fn listed(wrong: &[usize], between: &str) -> String {
    let numbers: Vec<_> = wrong.iter().map(ToString::to_string).collect();
    numbers.join(between)
}

/// The results for a terminal. Rows with the same name also get their line.
pub(super) fn table(entries: &[Entry<'_>]) -> Vec<String> {
    let graded = entries
        .iter()
        .filter_map(|entry| Some((entry.row.line, entry.graded.as_ref()?)));
    let mut counts = HashMap::new();
    for (_, one) in graded.clone() {
        *counts.entry(&one.name).or_insert(0) += 1;
    }
    let all: Vec<_> = graded
        .map(|(line, one)| match counts[&one.name] {
            1 => (one.name.clone(), one),
            _ => (format!("{} (line {line})", one.name), one),
        })
        .collect();
    let width = all.iter().map(|(name, _)| name.chars().count()).max();
    let width = width.unwrap_or_default().max("name".len());
    let head = format!("{:width$}  examination  right     wrong", "name");
    let rows = all.iter().map(|(name, one)| {
        let right = format!("{} of {QUESTIONS}", QUESTIONS - one.wrong.len());
        let wrong = listed(&one.wrong, ", ");
        let row = format!("{name:width$}  {:<11}  {right:<8}  {wrong}", one.number);
        row.trim_end().to_owned()
    });
    std::iter::once(head).chain(rows).collect()
}

pub(super) fn csv(all: &[&Graded]) -> Vec<String> {
    let rows = all.iter().map(|one| {
        let name = escape_formula(&one.name).replace('"', "\"\"");
        let right = QUESTIONS - one.wrong.len();
        format!(
            "\"{name}\",{},{right},{}",
            one.number,
            listed(&one.wrong, " ")
        )
    });
    std::iter::once("name,examination,right,wrong".to_owned())
        .chain(rows)
        .collect()
}

/// The rows of the input with their results, as CSV.
pub(super) fn gradebook(header: Option<&Row>, entries: &[Entry<'_>], delimiter: u8) -> String {
    const IN_MEMORY: &str = "rows of one width can be written to memory";
    let rows = entries.iter().map(|entry| entry.row).chain(header);
    let width = rows.map(|row| row.cells.len()).max().unwrap_or_default();
    let mut writer = csv::WriterBuilder::new()
        .delimiter(delimiter)
        .from_writer(Vec::new());
    let mut write = |mut cells: Vec<String>, added: [String; 6]| {
        cells.resize(width, String::new());
        let cells = cells.iter().chain(&added).map(|cell| {
            let cell = cell.replace(
                |letter: char| letter.is_control() && !letter.is_whitespace(),
                "",
            );
            // Gradebooks have negative numbers, and a dash for no grade.
            let is_number = cell == "-" || cell.replace(',', ".").parse::<f64>().is_ok();
            if is_number {
                cell
            } else {
                escape_formula(&cell)
            }
        });
        writer.write_record(cells).expect(IN_MEMORY);
    };
    let mut headings = header.map(|row| row.cells.clone()).unwrap_or_default();
    headings.extend((headings.len() + 1..=width).map(|column| format!("column {column}")));
    // An import finds its columns by their headings, so no added heading may repeat one of the input.
    let added = ADDED.map(|name| {
        let mut name = name.to_owned();
        while headings.iter().any(|it| it.eq_ignore_ascii_case(&name)) {
            name.push_str(" (new)");
        }
        name
    });
    write(headings, added);
    for Entry { row, graded, notes } in entries {
        let [name, number, right, wrong] = graded.as_ref().map_or_else(Default::default, |one| {
            let right = QUESTIONS - one.wrong.len();
            [
                one.name.clone(),
                one.number.to_string(),
                right.to_string(),
                listed(&one.wrong, " "),
            ]
        });
        write(
            row.cells.clone(),
            [
                row.line.to_string(),
                name,
                number,
                right,
                wrong,
                notes.join("; "),
            ],
        );
    }
    let bytes = writer.into_inner().expect(IN_MEMORY);
    // Excel reads UTF-8 only after a byte-order mark.
    let mark = if bytes.is_ascii() { "" } else { "\u{feff}" };
    format!(
        "{mark}{}",
        String::from_utf8_lossy(&bytes).trim_end_matches('\n')
    )
}

/// Keeps a spreadsheet from taking a text for a formula.
fn escape_formula(text: &str) -> String {
    if text.trim_start().starts_with(['=', '+', '-', '@']) {
        format!("'{text}")
    } else {
        text.to_owned()
    }
}
