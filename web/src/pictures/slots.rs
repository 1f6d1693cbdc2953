//! The end of the logs, large: a row for each server and a column for each place, with one grid for each run.

use quorumscope_core::ids::ServerId;
use quorumscope_core::view::form::{Entry, Happening, Phrase};
use quorumscope_core::view::{EntryView, Family, ServerView, View};

use super::form::shapes::{HEAD, LINE, Pen, target, way, width};
use super::form::source::states;
use super::log::heads;
use super::ring::{term_class, tone_class};
use crate::inspector::slots::{ballot_and_value, has_slots};
use crate::svg::geometry::Point;
use crate::svg::maths::clamp;

/// The width of the names at the left, and of the gutter in which messages fly.
const NAMES: f64 = 54.0;
const GUTTER: f64 = 22.0;
const REMARK: f64 = 150.0;
/// The messages with which a Zab leader says how it brings a follower up to date.
const SYNCS: [&str; 3] = ["DIFF", "TRUNC", "SNAP"];

#[derive(PartialEq)]
struct Cell {
    /// The term, the ballot or the zxid.
    stamp: String,
    /// The operation, where it is not that of the column.
    operation: String,
    term: u64,
    is_committed: bool,
}

#[derive(PartialEq)]
struct Row {
    server: ServerId,
    state: &'static str,
    lies: bool,
    /// How the leader has brought the server up to date.
    sync: Option<&'static str>,
    /// The server's latest verdict on another server's log.
    remark: Option<Phrase>,
    /// The last place that only its snapshot holds.
    base: u64,
    cells: Vec<(u64, Cell)>,
}

/// A place, its operation, and how far it has come.
type Column = (u64, String, &'static str);

/// The logs of one run.
#[derive(PartialEq)]
pub(crate) struct Logs {
    name: String,
    columns: Vec<Column>,
    rows: Vec<Row>,
    /// The messages between servers: their rows, their place in per cent, and whether they say no.
    flying: Vec<(usize, usize, u8, bool)>,
}

fn cell(view: &View, server: &ServerView, entry: &EntryView) -> Cell {
    let stamp = match ballot_and_value(view, server, entry.index) {
        Some((ballot, _)) => ballot.to_owned(),
        None if entry.kind == "hole" => String::new(),
        None => entry.zxid.map_or_else(
            || entry.term.to_string(),
            |zxid| format!("⟨{}, {}⟩", zxid.epoch(), zxid.counter()),
        ),
    };
    let own = heads::operation(view, server, entry);
    let is_other = heads::of_column(view, entry.index) != Some(own);
    Cell {
        stamp,
        operation: if is_other {
            own.to_owned()
        } else {
            String::new()
        },
        term: entry.term,
        is_committed: entry.committed,
    }
}

/// How far a place has come in the whole cluster.
fn progress(view: &View, index: u64) -> &'static str {
    // The records of a small system are each server's own, and servers that are all down know of no commit.
    if view.protocol.system().is_some() || view.servers.iter().all(|server| !server.up) {
        return "";
    }
    let entries = || {
        view.servers
            .iter()
            .flat_map(|server| &server.log)
            .filter(|entry| entry.index == index && entry.kind != "hole")
    };
    // Under Paxos a value is chosen once a majority has it in one ballot, whether or not anybody knows.
    let is_on_majority = entries().any(|entry| {
        2 * entries().filter(|other| other.label == entry.label).count() > view.servers.len()
    });
    match (
        has_slots(&view.servers[0]),
        entries().any(|entry| entry.applied),
        entries().any(|entry| entry.committed),
    ) {
        (true, true, _) => "executed",
        (true, _, is_known) if is_known || is_on_majority => "chosen",
        (false, _, true) => "committed",
        _ if entries().next().is_none() => "",
        _ => "open",
    }
}

/// A server's latest remark.
fn remark(entries: &[Entry], server: ServerId) -> Option<Phrase> {
    let mut own = entries.iter().rev().filter_map(|entry| match &entry.what {
        Happening::Remark(who, phrase) if *who == server => Some(phrase),
        _ => None,
    });
    own.next().cloned()
}

impl Logs {
    /// The most places that are drawn.
    pub(super) const COLUMNS: u64 = 6;

    /// `entries` tell what has happened since the reader met the run.
    pub(super) fn of(name: &str, view: &View, entries: &[Entry]) -> Self {
        let (last, states) = (
            view.servers
                .iter()
                .map(|server| server.last)
                .max()
                .unwrap_or(0),
            states(view),
        );
        let column = |index| {
            (
                index,
                heads::of_column(view, index).unwrap_or_default().to_owned(),
                progress(view, index),
            )
        };
        let sync = |server: ServerId| {
            entries.iter().rev().find_map(|entry| match entry.what {
                Happening::Sent {
                    ends: (_, to),
                    kind,
                    ..
                } if to == server.into() => {
                    SYNCS.into_iter().find(|way| kind.eq_ignore_ascii_case(way))
                }
                _ => None,
            })
        };
        let row = |server: &ServerView| Row {
            server: server.id,
            lies: view.liars.contains(&server.id),
            state: states
                .iter()
                .find(|(end, _)| *end == server.id.into())
                .map_or(server.role, |(_, state)| {
                    if *state == "leader" && has_slots(server) {
                        "master"
                    } else {
                        state
                    }
                }),
            sync: sync(server.id),
            remark: remark(entries, server.id),
            base: server.snapshot.base,
            cells: server
                .log
                .iter()
                .map(|entry| (entry.index, cell(view, server, entry)))
                .collect(),
        };
        let row_of = |end| {
            view.servers
                .iter()
                .position(|server| end == server.id.into())
        };
        let flying = view
            .messages
            .iter()
            .filter(|message| message.family != Family::Beat)
            .filter_map(|message| {
                let share = view.time.since(message.sent).as_micros() * 100
                    / message.arrives.since(message.sent).as_micros().max(1);
                Some((
                    row_of(message.from)?,
                    row_of(message.to)?,
                    share.min(100) as u8,
                    message.positive == Some(false),
                ))
            });
        Self {
            name: name.to_owned(),
            columns: (last.saturating_sub(Self::COLUMNS) + 1..=last)
                .map(column)
                .collect(),
            rows: view.servers.iter().map(row).collect(),
            flying: flying.collect(),
        }
    }
}

fn draw_cell(pen: &mut Pen<'_>, cell: &Cell, area: [f64; 4]) {
    let [left, top, wide, high] = area;
    let (middle, colour) = (
        Point::new(left + wide / 2.0, top + high / 2.0),
        term_class(cell.term),
    );
    if cell.stamp.is_empty() {
        pen.rect("fo-card fo-dashed", "tone-bad", area, 6.0);
        return pen.text("fo-middle fo-toned", "tone-bad", middle, "hole", wide);
    }
    pen.rect(
        if cell.is_committed {
            "fo-hue"
        } else {
            "fo-open"
        },
        colour,
        area,
        6.0,
    );
    let raise = Point::new(
        0.0,
        if cell.operation.is_empty() {
            0.0
        } else {
            LINE / 2.0
        },
    );
    let letters = if cell.is_committed {
        "fo-middle fo-bold fo-on-hue"
    } else {
        "fo-middle fo-bold"
    };
    pen.text(letters, colour, middle - raise, &cell.stamp, wide);
    pen.text(
        &letters.replace("fo-bold", ""),
        colour,
        middle + raise,
        &cell.operation,
        wide,
    );
}

/// The head and the foot of each column. The rows reach from `first` to `bottom`.
fn headings(
    pen: &mut Pen<'_>,
    columns: &[Column],
    [cells, pitch, first, bottom]: [f64; 4],
    is_first: bool,
) {
    for (place, (index, operation, progress)) in columns.iter().enumerate() {
        let x = cells + pitch * place as f64;
        if is_first
            && pen
                .lit
                .entries
                .is_some_and(|(from, to)| (from..=to).contains(index))
        {
            pen.rect(
                "fo-mark",
                "fo-accent",
                [
                    x - 3.0,
                    first - 2.0 * LINE - 6.0,
                    pitch,
                    bottom - first + 3.0 * LINE + 8.0,
                ],
                8.0,
            );
        }
        pen.text(
            "fo-small",
            "",
            Point::new(x + 2.0, first - LINE - 11.0),
            &index.to_string(),
            pitch,
        );
        pen.text(
            "fo-bold",
            "",
            Point::new(x + 2.0, first - 12.0),
            &crate::svg::lettering::fitted(operation, pitch - 12.0, 12.5).unwrap_or_default(),
            pitch,
        );
        let colour = if *progress == "open" {
            "tone-quiet"
        } else {
            "tone-good"
        };
        pen.text(
            "fo-middle fo-toned",
            colour,
            Point::new(x + pitch / 2.0 - 3.0, bottom + 6.0),
            progress,
            pitch,
        );
    }
}

/// The name of a server, with its state below.
fn name(pen: &mut Pen<'_>, own: &Row, at: Point, is_first: bool) {
    let shapes = pen.shapes.len();
    let is_faulty = ["down", "paused", "cut off"].contains(&own.state);
    pen.rect(
        "fo-halo",
        "",
        [at.x - 26.0, at.y - HEAD - 3.0, 52.0, 2.0 * HEAD + 6.0],
        8.0,
    );
    pen.text(
        "fo-middle fo-large",
        "",
        at - Point::new(0.0, 7.0),
        &own.server.to_string(),
        NAMES,
    );
    let (word, colour) = match (own.state, own.sync) {
        (state, _) if is_faulty => (state, "tone-bad"),
        _ if own.lies => ("lies", "tone-bad"),
        (state @ ("leader" | "master"), _) => (state, "tone-good"),
        (_, Some(way)) => (way, "fo-accent fo-bold"),
        (state, None) => (state, "tone-quiet"),
    };
    pen.text(
        "fo-middle fo-tiny fo-toned",
        colour,
        at + Point::new(0.0, 8.0),
        word,
        NAMES + 16.0,
    );
    // Acts go to every run, so the first run's names are the only buttons.
    if is_first {
        pen.button(shapes, target(own.server.into()));
    }
}

/// The messages between the rows, in the gutter at `left`.
fn messages(pen: &mut Pen<'_>, logs: &Logs, left: f64, middle: &dyn Fn(usize) -> f64) {
    for (from, to, share, is_refusal) in &logs.flying {
        let (x, colour) = (
            left + GUTTER - 4.0,
            if *is_refusal { "tone-bad" } else { "tone-busy" },
        );
        let (from, to, share) = (
            Point::new(x, middle(*from)),
            Point::new(x, middle(*to)),
            f64::from(*share) / 100.0,
        );
        let control = Point::new(x - 26.0, from.y.midpoint(to.y));
        pen.path("fo-line fo-faint", colour, way("MQ ", &[from, control, to]));
        pen.tip(colour, control, to);
        pen.disc(
            "fo-solid",
            colour,
            from * ((1.0 - share) * (1.0 - share))
                + control * (2.0 * share * (1.0 - share))
                + to * (share * share),
            4.0,
        );
    }
}

fn grid(pen: &mut Pen<'_>, logs: &Logs, [left, top, wide, high]: [f64; 4], is_first: bool) {
    // A wide grid keeps a column free for remarks. A narrow one has them only where a row ends early.
    let room = wide - NAMES - GUTTER - if wide > 600.0 { REMARK } else { 0.0 };
    let count = clamp((room / 84.0).floor(), 3.0, Logs::COLUMNS as f64);
    let columns = &logs.columns[logs.columns.len().saturating_sub(count as usize)..];
    let (pitch, cells) = ((room / count).min(116.0), left + NAMES + GUTTER);
    let named = if logs.name.is_empty() {
        0.0
    } else {
        LINE + 4.0
    };
    let row = clamp(
        (high - named - 3.0 * LINE - 24.0) / logs.rows.len() as f64,
        30.0,
        72.0,
    );
    let first = top + named + 2.0 * LINE + 8.0;
    let bottom = first + row * logs.rows.len() as f64;
    pen.size.height = pen.size.height.max(bottom + LINE + 2.0);
    pen.text(
        "fo-large",
        "",
        Point::new(cells, top + 9.0),
        &logs.name,
        room,
    );
    headings(pen, columns, [cells, pitch, first, bottom], is_first);
    let middle = |place: usize| first + row * (place as f64 + 0.5) - 3.0;
    for (place, own) in logs.rows.iter().enumerate() {
        let at = Point::new(left + GUTTER + NAMES / 2.0 - 4.0, middle(place));
        name(pen, own, at, is_first);
        let area = |column: usize, count: usize| {
            [
                cells + pitch * column as f64,
                first + row * place as f64,
                pitch * count as f64 - 6.0,
                row - 6.0,
            ]
        };
        let compacted = columns
            .iter()
            .filter(|(index, ..)| *index <= own.base)
            .count();
        if compacted > 0 {
            pen.rect("fo-box", "tone-quiet", area(0, compacted), 6.0);
            pen.text(
                "fo-middle",
                "",
                Point::new(cells + area(0, compacted)[2] / 2.0, at.y),
                "snapshot",
                pitch * compacted as f64,
            );
        }
        let filled = columns
            .iter()
            .rposition(|(index, ..)| own.cells.iter().any(|(own, _)| own == index));
        let free = cells + pitch * filled.map_or(compacted, |column| column + 1) as f64;
        if let Some((text, tone)) = own.remark.as_ref().filter(|_| left + wide - free > 130.0) {
            let room = left + wide - free - 4.0;
            let raise = if width(text) > room { LINE / 2.0 } else { 0.0 };
            pen.lines(
                "fo-toned fo-over",
                tone_class(*tone),
                Point::new(free + 2.0, at.y - raise),
                text,
                room,
                2,
            );
        }
        for (column, (index, ..)) in columns.iter().enumerate() {
            if let Some((_, cell)) = own.cells.iter().find(|(own, _)| own == index) {
                draw_cell(pen, cell, area(column, 1));
            }
        }
    }
    messages(pen, logs, left, &middle);
}

pub(super) fn draw(pen: &mut Pen<'_>, runs: &[Logs]) -> &'static str {
    let count = runs.len() as f64;
    let ((left, wide), high) = (pen.centred(780.0 * count), pen.size.height);
    if runs.iter().all(|logs| logs.columns.is_empty()) {
        pen.nothing("The logs are empty.");
    }
    for (place, logs) in runs.iter().enumerate() {
        let stacked = (high / count).max(80.0 + 30.0 * logs.rows.len() as f64);
        let area = if wide / count < 290.0 {
            [left, 4.0 + stacked * place as f64, wide, stacked]
        } else {
            [left + wide / count * place as f64, 4.0, wide / count, high]
        };
        grid(pen, logs, area, place == 0);
    }
    "Logs"
}
