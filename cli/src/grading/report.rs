//! The three forms in which `grade` prints the result of each student.

use std::collections::HashMap;

use super::Entry;
use super::judge::Score;
use super::rows::Row;

/// The columns that `--keep-columns` adds.
const ADDED: [&str; 6] = [
    "line",
    "name in link",
    "examination",
    "right",
    "wrong",
    "note",
];

pub(super) fn listed(wrong: &[usize], between: &str) -> String {
    let numbers: Vec<_> = wrong.iter().map(ToString::to_string).collect();
    numbers.join(between)
}

/// The results for a terminal. Rows with the same name also get their line, and the rows of an export their file.
pub(crate) fn table(entries: &[Entry<'_>], heading: &str) -> Vec<String> {
    let graded = entries
        .iter()
        .filter_map(|entry| Some((entry.row, entry.graded.as_ref()?)));
    let mut counts = HashMap::new();
    for (_, one) in graded.clone() {
        *counts.entry(&one.name).or_insert(0) += 1;
    }
    let all: Vec<_> = graded
        .map(|(row, one)| match counts[&one.name] {
            // A student can type any name, but the platform has named the file.
            _ if row.is_file && one.name != row.place() => {
                (format!("{} ({})", one.name, row.place()), &one.score)
            }
            count if count == 1 || row.is_file => (one.name.clone(), &one.score),
            _ => (format!("{} (line {})", one.name, row.line), &one.score),
        })
        .collect();
    let width = all.iter().map(|(name, _)| name.chars().count()).max();
    let width = width.unwrap_or_default().max("name".len());
    let labels = all
        .iter()
        .filter(|(_, score)| heading != ADDED[2] || score.label.parse::<u64>().is_err())
        .map(|(_, score)| score.label.chars().count());
    let label_width = labels.fold(heading.len(), usize::max);
    let head = format!("{:width$}  {heading:label_width$}  right     wrong", "name");
    let rows = all.iter().map(|(name, score)| {
        let right = format!("{} of {}", score.right(), score.marks.len());
        let wrong = listed(&score.wrong(), ", ");
        let row = format!(
            "{name:width$}  {:label_width$}  {right:<8}  {wrong}",
            score.label
        );
        row.trim_end().to_owned()
    });
    std::iter::once(head).chain(rows).collect()
}

/// The same as CSV. The rows of an export have their file in a last column.
pub(crate) fn csv(entries: &[Entry<'_>], heading: &str) -> Vec<String> {
    let quoted = |text: &str| format!("\"{}\"", escape_formula(text).replace('"', "\"\""));
    let has_files = entries.iter().any(|entry| entry.row.is_file);
    let rows = entries.iter().filter_map(|Entry { row, graded, .. }| {
        let (name, score) = graded
            .as_ref()
            .map(|graded| (&graded.name, &graded.score))?;
        let is_number = score.label.bytes().all(|byte| byte.is_ascii_digit());
        let label = if is_number {
            score.label.clone()
        } else {
            quoted(&score.label)
        };
        let mut cells = vec![
            quoted(name),
            label,
            score.right().to_string(),
            listed(&score.wrong(), " "),
        ];
        cells.extend(has_files.then(|| quoted(&row.place())));
        Some(cells.join(","))
    });
    let file = if has_files { ",file" } else { "" };
    std::iter::once(format!("name,{heading},right,wrong{file}"))
        .chain(rows)
        .collect()
}

/// The rows of the input with their results, as CSV.
pub(crate) fn gradebook(
    header: Option<&Row>,
    entries: &[Entry<'_>],
    delimiter: u8,
    heading: &str,
) -> String {
    let rows = entries.iter().map(|entry| entry.row).chain(header);
    let width = rows.map(|row| row.cells.len()).max().unwrap_or_default();
    let mut written = Vec::new();
    let mut write = |mut cells: Vec<String>, added: [String; 6]| {
        cells.resize(width, String::new());
        cells.extend(added);
        written.push(cells);
    };
    let mut headings = header.map(|row| row.cells.clone()).unwrap_or_default();
    headings.extend((headings.len() + 1..=width).map(|column| format!("column {column}")));
    // An import finds its columns by their headings, so no added heading may repeat one of the input.
    let added = ADDED.map(|name| {
        let mut name = name.replace(ADDED[2], heading);
        while headings.iter().any(|it| it.eq_ignore_ascii_case(&name)) {
            name.push_str(" (new)");
        }
        name
    });
    write(headings, added);
    for Entry { row, graded, notes } in entries {
        if row.describes_columns() {
            // Canvas imports a new column with the points that this row gives it.
            let mut added = <[String; 6]>::default();
            let most = entries
                .iter()
                .filter_map(|entry| entry.graded.as_ref().filter(|graded| !graded.is_foreign))
                .map(|graded| graded.score.marks.len())
                .max();
            added[3] = most
                .filter(|_| row.is_points_possible())
                .map(|most| most.to_string())
                .unwrap_or_default();
            write(row.cells.clone(), added);
            continue;
        }
        let [name, number, right, wrong] = graded.as_ref().map_or_else(Default::default, |one| {
            let score = &one.score;
            [
                one.name.clone(),
                score.label.clone(),
                score.right().to_string(),
                listed(&score.wrong(), " "),
            ]
        });
        let doubt = graded.as_ref().and_then(|one| doubt(&one.score));
        let notes: Vec<_> = notes.iter().cloned().chain(doubt).collect();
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
    spreadsheet(written.into_iter(), delimiter)
}

/// The note for a score that depends on keys which its link does not hold. The terminal gets one such note for the class.
fn doubt(score: &Score) -> Option<String> {
    let answers = (1..).zip(&score.answers);
    let numbers = answers.filter(|(_, (question, _))| score.unconfirmed.contains(question));
    let numbers: Vec<_> = numbers.map(|(number, _)| number).collect();
    let noun = if numbers.len() == 1 {
        "question"
    } else {
        "questions"
    };
    (!numbers.is_empty()).then(|| {
        let numbers = listed(&numbers, ", ");
        format!("cannot confirm {noun} {numbers}, because the link does not hold the key that its student saw")
    })
}

/// Rows as CSV that a spreadsheet opens safely.
pub(crate) fn spreadsheet(rows: impl Iterator<Item = Vec<String>>, delimiter: u8) -> String {
    const IN_MEMORY: &str = "rows of any width can be written to memory";
    let mut writer = csv::WriterBuilder::new()
        .delimiter(delimiter)
        .flexible(true)
        .from_writer(Vec::new());
    for row in rows {
        let cells = row.iter().map(|cell| {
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
pub(crate) fn escape_formula(text: &str) -> String {
    if text.trim_start().starts_with(['=', '+', '-', '@']) {
        format!("'{text}")
    } else {
        text.to_owned()
    }
}
