//! The state that a run starts from, while a lecturer edits it in the log grid.

use std::cell::RefCell;

use quorumscope_core::history::Player;
use quorumscope_core::ids::Zxid;
use quorumscope_core::script::{self, Assignment, Header, Setting, is_invisible};
use quorumscope_core::sim::Given;
use quorumscope_core::spec::Ability;
use quorumscope_core::view::{Scope, ServerView};

use crate::fixed::Fixed;
use crate::input::lines;

/// A given state as it stands in the cells of the grid. An empty cell is left out of its `given` line.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct StartingState {
    /// The header of the run, without its `given` lines.
    pub(crate) header: Header,
    /// The words of a `given` line that have a column before the log.
    pub(crate) fields: &'static [&'static str],
    /// For each server: a cell for each field, and then one for each entry.
    pub(crate) rows: Vec<Vec<String>>,
}

/// What the reader has typed, and neither started nor cancelled. It outlives the editor and the run.
pub(crate) type TypedLogs = Fixed<RefCell<Option<StartingState>>>;

/// A row and a column of the grid, from 0.
pub(crate) type Cell = (usize, usize);

/// Why no run can start from a state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Objection {
    pub(crate) cell: Option<Cell>,
    pub(crate) reason: String,
}

impl StartingState {
    /// The given state of a run, or else the logs as they are now. `None` if its servers have no replicated log.
    pub(crate) fn of(player: &Player) -> Option<Self> {
        let mut header = player.header().clone();
        let protocol = header.protocol;
        let fields: &[&str] = match (protocol.runs_raft(), protocol.has(Ability::Znodes)) {
            (true, true) => &["term", "vote", "committed"],
            (true, false) => &["term", "vote"],
            _ if protocol.has(Ability::Epochs) => &["epoch", "accepted-epoch"],
            _ => return None,
        };
        let mut rows = vec![vec![String::new(); fields.len()]; header.servers.into()];
        header.behaviour = None;
        header.settings.retain(|setting| {
            let Setting::Given(given) = setting else {
                return true;
            };
            rows[given.server().position()] = row(given, fields);
            false
        });
        let servers = player.view(&Scope::default()).servers;
        let is_whole =
            |it: &ServerView| it.snapshot.base == 0 && it.log.len() <= Given::MAX_ENTRIES;
        if player.world().settings().given.is_empty() && servers.iter().all(is_whole) {
            for (row, server) in rows.iter_mut().zip(servers) {
                row.extend(server.log.iter().map(|entry| {
                    let position = entry.zxid.map_or(entry.index, Zxid::number);
                    entry_cell(
                        entry.term,
                        player.world().assignment_at(server.id, position),
                    )
                }));
            }
        }
        Some(Self {
            header,
            fields,
            rows,
        })
    }

    /// Takes over the cells of `typed`, as far as this cluster has their servers and fields.
    pub(crate) fn with_cells_of(mut self, typed: &Self) -> Self {
        let pairs = self.fields.iter().zip(typed.fields);
        let shared = pairs.take_while(|(own, other)| own == other).count();
        for (row, cells) in self.rows.iter_mut().zip(&typed.rows) {
            row.truncate(self.fields.len());
            row[..shared].clone_from_slice(&cells[..shared]);
            row.extend_from_slice(&cells[typed.fields.len()..]);
        }
        self
    }

    /// Puts a typed or pasted text into the cells from `start` on, with a row for each line. Returns the cell in which the
    /// text ends. If the text does not fit, nothing changes.
    pub(crate) fn enter(&mut self, start: Cell, text: &str) -> Result<Cell, String> {
        let lines: Vec<_> = lines::split(text).map(cells_of).collect();
        // In the columns before the log, a server's name is a vote.
        let table = if start.1 < self.fields.len() {
            (start.0..).zip(lines).collect()
        } else {
            place_logs(start.0, lines)?
        };
        let (servers, fields) = (self.rows.len(), self.fields.len());
        let filled = |cells: &[String]| {
            cells
                .iter()
                .rposition(|cell| !cell.is_empty())
                .map_or(1, |last| last + 1)
        };
        let last_row = table.iter().map(|(row, _)| row + 1).max().unwrap_or(0);
        let most = Given::MAX_ENTRIES;
        if last_row > servers {
            return Err(format!(
                "nothing was pasted, because the lines reach S{last_row}, and the last server is S{servers}"
            ));
        } else if table
            .iter()
            .any(|(_, cells)| start.1 + filled(cells) > fields + most)
        {
            return Err(format!(
                "nothing was pasted, because a log can have at most {most} entries here"
            ));
        }
        let mut end = start;
        for (row, cells) in table {
            let own = &mut self.rows[row];
            for (column, cell) in (start.1..).zip(&cells[..filled(&cells)]) {
                let cell = match self.fields.get(column) {
                    Some(&"vote") => vote_cell(cell),
                    _ => cell.clone(),
                };
                if !cell.is_empty() || column < own.len() {
                    own.resize(own.len().max(column + 1), String::new());
                    own[column] = cell;
                }
            }
            let last = (start.1 + cells.len() - 1).min(start.1 + filled(&cells));
            end = (row, last.min(own.len()).min(fields + most - 1));
        }
        Ok(end)
    }

    /// Appends an entry with the term of the one before it. If another log has that entry, its value comes along.
    pub(crate) fn append(&mut self, row: usize) {
        let log = &self.rows[row][self.fields.len()..];
        let term = log
            .last()
            .map_or_else(|| "1".to_owned(), |cell| term_of(cell));
        let mut column = self
            .rows
            .iter()
            .filter_map(|other| other.get(self.rows[row].len()));
        let cell = column
            .find(|cell| term_of(cell) == term)
            .cloned()
            .unwrap_or(term);
        self.rows[row].push(cell);
    }

    /// Removes an entry, so that later entries move up.
    pub(crate) fn remove(&mut self, (row, column): Cell) {
        if (self.fields.len()..self.rows[row].len()).contains(&column) {
            self.rows[row].remove(column);
        }
    }

    /// The script of a run that starts from this state, or the reason why there is none.
    pub(crate) fn script(&self) -> Result<String, Objection> {
        let mut text = self.header.to_string();
        // The line and column of each cell in the script.
        let mut places = Vec::new();
        for (row, cells) in self.rows.iter().enumerate() {
            let Some(last) = cells.iter().rposition(|cell| !cell.is_empty()) else {
                continue;
            };
            let number = text.lines().count() + 1;
            let mut line = format!("given S{}", row + 1);
            for (column, cell) in cells[..=last].iter().enumerate() {
                if let Some(reason) = misspelling(cell, self.fields.get(column).copied()) {
                    return Err(Objection {
                        cell: Some((row, column)),
                        reason,
                    });
                }
                match self.fields.get(column) {
                    Some(_) if cell.is_empty() => continue,
                    Some(field) => line.extend([" ", field]),
                    None if cell.is_empty() => {
                        return Err(Objection {
                            cell: Some((row, column)),
                            reason:
                                "a log has no gaps. Fill this cell, or press Backspace to remove it"
                                    .to_owned(),
                        });
                    }
                    None if column == self.fields.len() => line += " log",
                    None => {}
                }
                places.push(((number, line.len() + 2), (row, column)));
                line.extend([" ", cell]);
            }
            text.extend([&line, "\n"]);
        }
        let Err(errors) = script::read(&text) else {
            return Ok(text);
        };
        let error = &errors.errors[0];
        let (line, column) = (error.line as usize, error.column as usize);
        let exact = places.iter().find(|(place, _)| *place == (line, column));
        let on_line = places.iter().find(|(place, _)| place.0 == line);
        Err(Objection {
            cell: exact
                .map(|(_, cell)| *cell)
                .or(on_line.map(|(_, cell)| (cell.0, 0))),
            reason: error.problem.to_string(),
        })
    }
}

fn row(given: &Given, fields: &[&str]) -> Vec<String> {
    let field = |name: &&str| match *name {
        "vote" => given.vote().map(|it| it.to_string()),
        "committed" => (given.committed() > 0).then(|| given.committed().to_string()),
        "accepted-epoch" => given.accepted_epoch().map(|it| it.to_string()),
        _ => given.term().map(|it| it.to_string()),
    };
    let fields = fields.iter().map(field).map(Option::unwrap_or_default);
    let log = given.log().iter().enumerate();
    let log = log.map(|(place, term)| entry_cell((*term).into(), given.assignment(place)));
    fields.chain(log).collect()
}

fn entry_cell(term: u64, assignment: Option<Assignment>) -> String {
    assignment.map_or(term.to_string(), |assignment| {
        format!("{term}:{assignment:#}")
    })
}

/// The term or epoch in the cell of an entry.
pub(crate) fn term_of(cell: &str) -> String {
    let term = cell.split_once(':').map_or(cell, |(term, _)| term);
    zxid_of(term).map_or_else(|| term.to_owned(), |zxid| zxid.epoch().to_string())
}

/// A zxid as ZooKeeper writes it, such as `0x500000001`.
fn zxid_of(text: &str) -> Option<Zxid> {
    let number = u64::from_str_radix(text.strip_prefix("0x")?, 16).ok()?;
    Some(Zxid::of_number(number))
}

/// The cells of one line. Spaces and brackets only separate, but nothing between two commas or tabs is an empty cell.
fn cells_of(line: &str) -> Vec<String> {
    let plain = line.chars().filter_map(|sign| match sign {
        '\t' | ';' => Some(','),
        '\u{2010}'..='\u{2015}' | '−' => Some('-'),
        _ if is_invisible(sign) => None,
        _ if sign.is_whitespace() || "[]".contains(sign) => Some(' '),
        _ => Some(sign),
    });
    // The running logs show a write as `x = 3`.
    let line = plain.collect::<String>().replace(" = ", "=");
    let mut cells = Vec::new();
    for part in line.split(',') {
        cells.extend(part.trim().is_empty().then(String::new));
        cells.extend(part.split_whitespace().map(str::to_owned));
    }
    // A phone's keyboard sends a space as text, and not as a key.
    cells.extend(line.ends_with(' ').then(String::new));
    cells
}

/// Gives each line of logs its row. Exams print a log after its server's name, often below a row of indexes. A line
/// without a name follows the previous line, or begins at the row `first`.
fn place_logs(first: usize, lines: Vec<Vec<String>>) -> Result<Vec<(usize, Vec<String>)>, String> {
    let is_pasted = lines.len() > 1;
    let named = |cells: &[String]| {
        let number = cells[0].trim_end_matches(':').strip_prefix(['S', 's'])?;
        (number.parse::<u16>().ok()).filter(|_| is_pasted || cells.len() > 1)
    };
    let has_names = lines.iter().any(|cells| named(cells).is_some());
    let mut table: Vec<(usize, Vec<String>)> = Vec::new();
    for mut cells in lines {
        let row = match named(&cells) {
            Some(0) => {
                return Err("nothing was pasted, because the first server is S1, not S0".into());
            }
            Some(number) => {
                cells.remove(0);
                cells.resize(cells.len().max(1), String::new());
                usize::from(number - 1)
            }
            None if has_names && cells.iter().all(String::is_empty) => continue,
            None if has_names && table.is_empty() && is_heading(&cells) => continue,
            None => table.last().map_or(first, |(row, _)| row + 1),
        };
        if table.iter().any(|(taken, _)| *taken == row) {
            let number = row + 1;
            return Err(format!(
                "nothing was pasted, because two lines are for S{number}"
            ));
        }
        table.push((row, cells));
    }
    Ok(table)
}

/// Whether a line has only words, and numbers that count up as indexes do.
fn is_heading(cells: &[String]) -> bool {
    let numeric = (cells.iter()).filter(|cell| cell.contains(|sign: char| sign.is_ascii_digit()));
    let numbers: Option<Vec<u16>> = numeric.map(|cell| cell.parse().ok()).collect();
    numbers.is_some_and(|all| {
        all.windows(2)
            .all(|pair| pair[0].checked_add(1) == Some(pair[1]))
    })
}

/// Spells `3` and `s3` as `S3`.
fn vote_cell(typed: &str) -> String {
    match typed.strip_prefix(['S', 's']).unwrap_or(typed) {
        "" => String::new(),
        number if number.starts_with(|first: char| first.is_ascii_digit()) => format!("S{number}"),
        _ => typed.to_owned(),
    }
}

/// Objects to a character that has no place in a cell, and could end the cell or its `given` line. An entry has no `field`.
fn misspelling(cell: &str, field: Option<&str>) -> Option<String> {
    let ((number, write), advice) = match field {
        None => (
            cell.split_once(':').unwrap_or((cell, "")),
            "an entry such as 2 or 2:x=3",
        ),
        Some("vote") => (
            (cell.strip_prefix('S').unwrap_or(cell), ""),
            "a server such as S2, or nothing",
        ),
        Some(_) => ((cell, ""), "a number, or nothing"),
    };
    let is_plain = |sign: &char| sign.is_ascii_alphanumeric() || "=-_.".contains(*sign);
    let is_zxid = field.is_none() && zxid_of(number).is_some();
    let sign = (number
        .chars()
        .find(|sign| !sign.is_ascii_digit() && !is_zxid))
    .or_else(|| write.chars().find(|sign| !is_plain(sign)))?;
    Some(format!(
        "the marked cell cannot hold “{sign}”. Type {advice}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn state(script: &str) -> StartingState {
        StartingState::of(&Player::open(script).unwrap()).unwrap()
    }

    #[test]
    fn the_given_lines_of_a_run_come_back_with_its_settings() {
        for lines in [
            "protocol raft\nservers 3\nseed 4\nset loss 5%\ngiven S1 term 3 vote S1 committed 1 log 1 2\ngiven S3 log 1\n",
            "protocol zab\nservers 1\nseed 1\ngiven S1 epoch 2 accepted-epoch 3 log 1 1:y=5\n",
        ] {
            assert_eq!(state(lines).script(), Ok(format!("quorumscope 1\n{lines}")));
        }
    }

    #[test]
    fn typed_cells_carry_over_to_the_fields_that_another_protocol_shares() {
        let typed = state("servers 1\ngiven S1 term 3 vote S1 committed 1 log 1 2");
        let cells = |script| state(script).with_cells_of(&typed).rows.remove(0);
        assert_eq!(cells("protocol etcd\nservers 1"), ["3", "S1", "1", "2"]);
        assert_eq!(cells("protocol zab\nservers 1"), ["", "", "1", "2"]);
    }

    #[test]
    fn an_objection_names_the_cell_that_shows_it() {
        let edited = |cell, text: &str| {
            let mut state = state("servers 3\ngiven S1 S3 log 1 1 2");
            state.enter(cell, text).unwrap();
            state.script().err().map(|objection| objection.cell)
        };
        assert_eq!(edited((2, 4), "2"), Some(Some((2, 4))));
        assert_eq!(edited((0, 3), ""), Some(Some((0, 3))));
        assert_eq!(edited((1, 2), "7"), Some(Some((1, 2))));
        assert_eq!(edited((0, 5), ""), None);
        for text in ["1:", "1:x", "1:x=", ":x=1", "1:x=1"] {
            assert_eq!(edited((2, 4), text), Some(Some((2, 4))), "{text}");
        }
    }

    #[test]
    fn values_come_from_the_run_from_another_log_and_from_typing() {
        for protocol in ["raft", "zab", "etcd"] {
            let mut player = Player::open(&format!("protocol {protocol}\nservers 3")).unwrap();
            for line in ["wait 1s", "request leader y=5", "wait 1s"] {
                player.run(line).unwrap();
            }
            let script = StartingState::of(&player).unwrap().script().unwrap();
            assert_eq!(script.matches(":y=5\n").count(), 3, "{script}");
        }
        let mut state = state("servers 3\ngiven S1 log 1:x=3");
        state.append(1);
        state.append(1);
        state.enter((1, 5), "1:y=5").unwrap();
        assert!(state.script().unwrap().ends_with("S2 log 1:x=3 1 1:y=5\n"));
    }

    /// The `given` lines after a text is entered into a cell of S1, or the cell that is marked as wrong.
    fn entered(column: usize, text: &str) -> Result<String, Option<Cell>> {
        let mut state = state("servers 3");
        state.enter((0, column), text).unwrap();
        let script = state.script().map_err(|objection| objection.cell)?;
        Ok(script[script.find("given").unwrap()..]
            .trim_end()
            .replace("\ngiven", ";"))
    }

    #[test]
    fn a_pasted_text_is_spread_over_cells_and_rows() {
        for (column, text, lines) in [
            (3, "1 1 2", "log 1 1 2"),
            (3, " [1, 1,2]\r\n", "log 1 1 2"),
            (3, "\u{feff}1\u{a0}1;2\u{200b}\t\t", "log 1 1 2"),
            (3, "1:x=3 2", "log 1:x=3 2"),
            (3, "1:x = 3\t2", "log 1:x=3 2"),
            (3, "1:x=−3", "log 1:x=-3"),
            (0, "4\t\t\t1\t2", "term 4 log 1 2"),
            (0, "4 s1", "term 4 vote S1"),
            (3, "S1: 1 2\nS2\t1", "log 1 2; S2 log 1"),
            (3, "1 2\r\n\r\n1", "log 1 2; S3 log 1"),
            (3, "1\r1\u{2028}1", "log 1; S2 log 1; S3 log 1"),
        ] {
            let lines = format!("given S1 {lines}");
            assert_eq!(entered(column, text), Ok(lines), "{text:?}");
        }
    }

    #[test]
    fn a_named_log_goes_to_its_server_and_a_row_of_indexes_is_skipped() {
        for (text, lines) in [
            (
                "     1 2 3\nS1:  1\nS2:  1 1 2\nS3:  1 1 3\n",
                "S1 log 1; S2 log 1 1 2; S3 log 1 1 3",
            ),
            (
                "Logs\nindex: 10 11\n\ns3 1 1\n\nS1: 1\nS2:",
                "S1 log 1; S3 log 1 1",
            ),
            ("S2: 1 1\n1", "S2 log 1 1; S3 log 1"),
            ("1 1\nS2: 1", "S1 log 1 1; S2 log 1"),
            ("1 2\n1", "S1 log 1 2; S2 log 1"),
        ] {
            assert_eq!(entered(3, text), Ok(format!("given {lines}")), "{text:?}");
        }
        for (text, reason) in [
            ("S0: 1\nS1: 1", "not S0"),
            ("S1: 1\nS4: 1", "reach S4"),
            ("1 1\nS1: 1", "two lines are for S1"),
        ] {
            let refusal = state("servers 3").enter((0, 3), text).unwrap_err();
            assert!(refusal.contains(reason), "{refusal}");
        }
    }

    #[test]
    fn a_cell_that_cannot_be_read_whole_is_marked() {
        for (column, text, marked) in [
            (3, "1 1.5", 4),
            (3, "1 -2", 4),
            (3, "1,,2", 4),
            (3, "1:x=é3", 3),
            (3, "1 #2", 4),
            (3, "1 term 3", 4),
            (3, "1|2", 3),
            (0, "123456789", 0),
            (0, "2:y=5", 0),
            (1, "S1x2", 1),
        ] {
            assert_eq!(entered(column, text), Err(Some((0, marked))), "{text}");
        }
    }

    #[test]
    fn a_text_that_does_not_fit_changes_nothing() {
        let (mut edited, full) = (state("servers 3"), "1 ".repeat(Given::MAX_ENTRIES));
        assert!(edited.enter((1, 3), "1\n1\n1").is_err());
        assert!(edited.enter((0, 3), &format!("1\n{full}1")).is_err());
        assert_eq!(edited, state("servers 3"));
        assert_eq!(edited.enter((0, 3), &full), Ok((0, Given::MAX_ENTRIES + 2)));
        assert_eq!(edited.enter((1, 3), "1 "), Ok((1, 4)));
    }
}
