//! Splits a class file into rows. The file is a list of links, CSV with any usual delimiter, or an HTML page.

use html5gum::emitters::callback::{CallbackEmitter, CallbackEvent};
use html5gum::{Span, Tokenizer};

use super::examination::{Link, find_links};

/// The delimiters that are tried. In a tie, the last one wins.
const DELIMITERS: [u8; 4] = *b"|\t;,";

/// The delimiter is chosen by so many rows.
const SAMPLE_ROWS: usize = 1_000;

/// Words in the heading of a column of links.
const LINK_WORDS: &str =
    "link links url examination exam submission response answer text abgabe antwort lien enlace";

/// Words in the headings of other columns.
const HEADING_WORDS: &str = "name first last full surname firstname lastname user username login student id \
    identifier number e mail email address timestamp date status grade group section online hand in \
    vorname nachname matrikelnummer adresse nom prénom nombre apellidos";

/// A row that is not empty.
#[derive(Default)]
pub(crate) struct Row {
    /// The line on which the row begins, from 1.
    pub(crate) line: usize,
    pub(crate) cells: Vec<String>,
    /// The codes of its links.
    pub(crate) codes: Vec<String>,
    /// Whether a stray quotation mark has pulled later lines into the row.
    pub(crate) has_open_quote: bool,
    /// Whether the row stands for a whole file, whose name is its one cell.
    pub(crate) is_file: bool,
    /// Why that file cannot be read.
    pub(crate) error: Option<String>,
    /// The byte of the file at which the row begins.
    start: usize,
}

pub(crate) struct Table {
    pub(crate) delimiter: u8,
    pub(crate) rows: Vec<Row>,
}

impl Table {
    pub(crate) fn parse(text: &str) -> Self {
        let text = text.trim_start_matches('\u{feff}');
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let links = find_links(&text);
        let unwrapped = unwrap_links(&text, &links);
        let (delimiter, mut rows) = if is_html(&text) {
            (b',', html_rows(&unwrapped))
        } else {
            let delimiter = detect_delimiter(&unwrapped);
            (delimiter, csv_rows(&unwrapped, delimiter).collect())
        };
        for Link { span, code } in links {
            let after = rows.partition_point(|row| row.start < span.end);
            rows[after.saturating_sub(1)].codes.push(code);
        }
        rows.retain(|row| !row.codes.is_empty() || row.filled().next().is_some());
        let breaks: Vec<_> = text.match_indices('\n').map(|(at, _)| at).collect();
        for row in &mut rows {
            row.line = 1 + breaks.partition_point(|at| *at < row.start);
        }
        Self { delimiter, rows }
    }

    /// The index of the header row. Its position is not enough, because the first student may have no link.
    pub(crate) fn detect_header(&self) -> Option<usize> {
        let mut leading = self
            .leading_rows()
            .enumerate()
            .filter(|(_, row)| row.is_header());
        // A title such as "Examination" looks like the header of a single column.
        let first = leading.next()?;
        let wider = leading.find(|(_, row)| first.1.cells.len() == 1 && row.cells.len() > 1);
        Some(wider.unwrap_or(first).0)
    }

    /// The rows above the first link.
    pub(crate) fn leading_rows(&self) -> impl Iterator<Item = &Row> {
        self.rows
            .iter()
            .take_while(|row| row.codes.is_empty() && !row.has_open_quote)
    }
}

impl Row {
    /// The row of a file, with the codes of its links.
    pub(crate) fn of_file(name: String, codes: Result<Vec<String>, String>) -> Self {
        Self {
            cells: vec![name],
            is_file: true,
            error: codes.as_ref().err().cloned(),
            codes: codes.unwrap_or_default(),
            ..Self::default()
        }
    }

    /// Its line, or the name of its file.
    pub(crate) fn place(&self) -> String {
        if self.is_file {
            super::plain(&self.cells[0])
        } else {
            self.line.to_string()
        }
    }

    /// Whether this is Canvas's row with the highest score of each column.
    pub(crate) fn is_points_possible(&self) -> bool {
        let is_label = |cell: &str| super::plain(cell).eq_ignore_ascii_case("Points Possible");
        self.codes.is_empty() && !self.is_file && self.filled().any(is_label)
    }

    /// Whether this is one of the rows that Canvas puts between the header and the students.
    pub(crate) fn describes_columns(&self) -> bool {
        let is_policy = self.codes.is_empty()
            && self
                .filled()
                .all(|cell| matches!(cell, "Manual Posting" | "Muted"));
        is_policy || self.is_points_possible()
    }

    fn filled(&self) -> impl Iterator<Item = &str> {
        let cells = self.cells.iter().map(|cell| cell.trim());
        cells.filter(|cell| !cell.is_empty())
    }

    /// Whether two cells look like headings and none looks like data. One heading is enough in a single column.
    fn is_header(&self) -> bool {
        let is_in = |list: &str, word: &str| list.split(' ').any(|known| known == word);
        let (mut headings, mut mentions) = (0, 0);
        for cell in self.filled().map(str::to_lowercase) {
            if cell.contains('@') || cell.contains("://") || cell.parse::<u64>().is_ok() {
                return false;
            }
            let words = cell.split(|letter: char| !letter.is_alphanumeric());
            let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
            let names_link = words.iter().any(|word| is_in(LINK_WORDS, word));
            let is_known = |word: &&str| is_in(LINK_WORDS, word) || is_in(HEADING_WORDS, word);
            if !words.is_empty() && words.iter().all(is_known) {
                headings += 1;
            } else if names_link {
                mentions += 1;
            }
        }
        headings > 0 && headings + mentions >= self.cells.len().min(2)
    }
}

/// Replaces the line breaks inside links with spaces, so that a wrapped link stays in its row and no offset moves.
fn unwrap_links(text: &str, links: &[Link]) -> String {
    let mut unwrapped = String::with_capacity(text.len());
    for Link { span, .. } in links {
        unwrapped += &text[unwrapped.len()..span.start];
        let link = text[span.clone()].replace('\n', " ");
        unwrapped += &link
            .replace("<br>", "    ")
            .replace("<br/>", "     ")
            .replace("<br />", "      ");
    }
    unwrapped += &text[unwrapped.len()..];
    unwrapped
}

/// Prefers the delimiter that gives addresses their own cells, then the one that gives most rows the same width.
fn detect_delimiter(text: &str) -> u8 {
    let is_address = |cell: &&str| {
        cell.contains("://")
            && !cell
                .bytes()
                .any(|byte| byte == b'"' || DELIMITERS.contains(&byte))
    };
    let score = |delimiter: &u8| {
        let rows: Vec<_> = csv_rows(text, *delimiter).take(SAMPLE_ROWS).collect();
        let addresses = rows.iter().flat_map(Row::filled).filter(is_address).count();
        let mut widths: Vec<_> = rows.iter().map(|row| row.cells.len()).collect();
        widths.retain(|width| *width > 1);
        widths.sort_unstable();
        let groups = widths.chunk_by(|a, b| a == b);
        (addresses, groups.map(|group| (group.len(), group[0])).max())
    };
    DELIMITERS.into_iter().max_by_key(score).unwrap_or(b',')
}

fn csv_rows(text: &str, delimiter: u8) -> impl Iterator<Item = Row> {
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(delimiter)
        .from_reader(text.as_bytes());
    let mut record = csv::StringRecord::new();
    std::iter::from_fn(move || {
        let start = reader.position().byte() as usize;
        let has_record = reader.read_record(&mut record);
        let has_record =
            has_record.expect("UTF-8 in memory, with rows of any width, is always CSV");
        let end = reader.position().byte() as usize;
        let raw = text[start..end].trim_start_matches('\n');
        let is_unclosed = |cell: &str| {
            cell.trim_end().contains('\n')
                && !raw.contains(&format!("\"{}\"", cell.replace('"', "\"\"")))
        };
        has_record.then(|| Row {
            start: end - raw.len(),
            cells: record.iter().map(str::to_owned).collect(),
            has_open_quote: record.iter().any(is_unclosed),
            ..Row::default()
        })
    })
}

fn is_html(text: &str) -> bool {
    let tag = text.trim_start().strip_prefix('<').unwrap_or_default();
    let name = tag.split([' ', '>', '\n']).next().unwrap_or_default();
    let mut known = "!doctype !-- ?xml html head meta body table div p ul ol h1".split(' ');
    known.any(|known| name.eq_ignore_ascii_case(known))
}

/// The rows of a page's tables. Outside tables, each paragraph, list item or line is a row, and the title is skipped.
fn html_rows(text: &str) -> Vec<Row> {
    let mut rows = vec![Row::default()];
    let (mut in_table, mut is_skipped) = (false, false);
    let on_event = |event: CallbackEvent<'_>, span: Span<usize>| -> Option<()> {
        let (name, is_start) = match event {
            CallbackEvent::OpenStartTag { name } => (name, true),
            CallbackEvent::EndTag { name } => (name, false),
            CallbackEvent::String { value } if !is_skipped => {
                let (row, value) = (rows.last_mut()?, String::from_utf8_lossy(value));
                match row.cells.last_mut() {
                    Some(cell) => cell.push_str(&value),
                    None if in_table => {}
                    None => row.cells.push(value.into_owned()),
                }
                return None;
            }
            _ => return None,
        };
        let row = Row {
            start: span.start,
            ..Row::default()
        };
        match name {
            b"table" => in_table = is_start,
            b"tr" => rows.push(row),
            b"td" | b"th" if is_start => rows.last_mut()?.cells.push(String::new()),
            b"p" | b"div" | b"li" | b"br" if !in_table => rows.push(row),
            b"title" | b"style" | b"script" | b"h1" => is_skipped = is_start,
            _ => {}
        }
        None
    };
    let mut emitter = CallbackEmitter::new(on_event);
    emitter.naively_switch_states(true);
    Tokenizer::new_with_emitter(text, emitter).for_each(drop);
    for cell in rows.iter_mut().flat_map(|row| &mut row.cells) {
        *cell = cell.trim().to_owned();
    }
    rows
}
