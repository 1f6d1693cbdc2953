//! The end of the logs, large: a row for each server and a column for each place, with one grid for each run.

mod grid;

use quorumscope_core::ids::{Endpoint, ServerId};
use quorumscope_core::scene::Tone;
use quorumscope_core::sim::World;
use quorumscope_core::view::form::{Entry, Happening, Phrase};
use quorumscope_core::view::{EntryView, Family, Progress, Scope, ServerView, View, progress_of};

pub(super) use self::grid::draw;
use super::form::source::states;
use super::log::heads;
use crate::inspector::slots::{ballot_and_value, has_slots};

/// The messages with which a Zab leader says how it brings a follower up to date.
const SYNCS: [&str; 3] = ["DIFF", "TRUNC", "SNAP"];

#[derive(PartialEq)]
struct Cell {
    /// The term, the ballot or the zxid.
    stamp: String,
    /// The operation, unless it stands at the head of the column.
    operation: String,
    term: u64,
    is_committed: bool,
}

/// What has become of a place in one server's log since the reader met the run.
#[derive(PartialEq)]
enum Mark {
    /// It had this operation of this term, and has another or none now.
    Lost(String, u64),
    /// It has an entry that only other servers had, or has filled a hole.
    Gained(&'static str),
    /// The server has confirmed an entry that it does not have.
    Feigned,
    /// Its entry is committed, but the newest leader lacks it.
    Doomed,
    /// Another server's snapshot covers the place, at which it had an entry of this term, or none.
    Covered(Option<u64>),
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
    marks: Vec<(u64, Mark)>,
    /// The server that has sent it a snapshot or its history.
    helper: Option<ServerId>,
}

/// A place, its operation, and how far it has come.
type Column = (u64, String, Option<Progress>);

/// The logs of one run.
#[derive(PartialEq)]
pub(crate) struct Logs {
    name: String,
    columns: Vec<Column>,
    rows: Vec<Row>,
    /// The messages between servers: their rows, their place in per cent, and whether they say no.
    flying: Vec<(usize, usize, u8, bool)>,
}

/// Whether the logs have different operations at a place, so that none can head its column.
fn is_disputed(view: &View, index: u64) -> bool {
    let head = heads::of_column(view, index);
    view.servers.iter().any(|server| {
        server
            .entry(index)
            .is_some_and(|entry| Some(heads::operation(view, server, entry)) != head)
    })
}

fn cell(view: &View, before: &View, server: &ServerView, entry: &EntryView) -> Cell {
    let stamp = match ballot_and_value(view, server, entry.index) {
        Some((ballot, _)) => ballot.to_owned(),
        None if entry.kind == "hole" => String::new(),
        None => entry.zxid.map_or_else(
            || entry.term.to_string(),
            |zxid| format!("⟨{}, {}⟩", zxid.epoch(), zxid.counter()),
        ),
    };
    let own = heads::operation(view, server, entry);
    // A server that is still down has not learned of a commit since the start.
    let is_unaware = !server.up
        && before.servers.iter().any(|earlier| {
            earlier.id == server.id
                && !earlier.up
                && earlier.entry(entry.index).is_some_and(|old| !old.committed)
        });
    Cell {
        stamp,
        operation: if is_disputed(view, entry.index) {
            own.to_owned()
        } else {
            String::new()
        },
        term: entry.term,
        is_committed: entry.committed && !is_unaware,
    }
}

/// A server's latest remark.
fn remark(entries: &[Entry], server: ServerId) -> Option<Phrase> {
    let mut own = entries.iter().rev().filter_map(|entry| match &entry.what {
        Happening::Remark(who, phrase) if *who == server => Some(phrase),
        _ => None,
    });
    own.next().cloned().or_else(|| {
        let (helper, way) = help(entries, server)?;
        Some((format!("{} from {helper}", way?), Tone::Busy))
    })
}

/// What makes two entries at one place the same. Paxos proposes the same value again with a new ballot.
#[derive(PartialEq)]
enum Identity<'a> {
    Term(u64),
    Value(&'a str),
}

fn identity<'a>(view: &'a View, server: &ServerView, index: u64) -> Option<Identity<'a>> {
    let entry = server.entry(index)?;
    Some(
        ballot_and_value(view, server, index).map_or(Identity::Term(entry.term), |(_, value)| {
            Identity::Value(value)
        }),
    )
}

fn mark(view: &View, before: &View, server: &ServerView, index: u64) -> Option<Mark> {
    // The records of a small system are each server's own, and a snapshot loses nothing.
    if view.protocol.system().is_some() || index <= server.snapshot.base {
        return None;
    }
    let now = identity(view, server, index);
    let earlier = before
        .servers
        .iter()
        .find(|earlier| earlier.id == server.id)?;
    if let Some(old) = earlier
        .entry(index)
        .filter(|_| identity(before, earlier, index) != now)
    {
        return Some(Mark::Lost(
            heads::operation(before, earlier, old).to_owned(),
            old.term,
        ));
    }
    let leader = view.leader();
    let Some(entry) = server.entry(index) else {
        let is_confirmed = leader?
            .peers
            .iter()
            .any(|peer| peer.peer == server.id && peer.match_index >= index);
        return (is_confirmed && view.liars.contains(&server.id)).then_some(Mark::Feigned);
    };
    let lacks_it = |leader: &ServerView| {
        leader.term >= server.term
            && index > leader.snapshot.base
            && identity(view, leader, index) != now
    };
    // Only Raft promises that a leader has every committed entry as soon as it is elected.
    if entry.committed && !has_slots(server) && server.zab.is_none() && leader.is_some_and(lacks_it)
    {
        return Some(Mark::Doomed);
    }
    if earlier
        .log
        .iter()
        .any(|old| old.index == index && old.kind == "hole")
    {
        return Some(Mark::Gained("was a hole"));
    }
    let was_elsewhere = before
        .servers
        .iter()
        .any(|other| identity(before, other, index) == now);
    (was_elsewhere && earlier.entry(index).is_none()).then_some(Mark::Gained("copied"))
}

/// What a server had at a place before it was sent a snapshot, if that place existed then.
fn covered(before: &View, server: &ServerView, index: u64) -> Option<Mark> {
    let earlier = before
        .servers
        .iter()
        .find(|earlier| earlier.id == server.id)?;
    let is_covered = (earlier.snapshot.base + 1..=server.snapshot.base).contains(&index)
        && before.servers.iter().any(|other| other.last >= index);
    is_covered.then(|| Mark::Covered(earlier.entry(index).map(|entry| entry.term)))
}

/// The server that has last brought `server` up to date, and under Zab the way in which it did.
fn help(entries: &[Entry], server: ServerId) -> Option<(ServerId, Option<&'static str>)> {
    entries.iter().rev().find_map(|entry| match entry.what {
        Happening::Repair(from, to) if to == server => Some((from, None)),
        Happening::Sent {
            ends: (Endpoint::Server(from), to),
            kind,
            ..
        } if to == server.into() => {
            let way = SYNCS
                .into_iter()
                .find(|way| kind.eq_ignore_ascii_case(way))?;
            Some((from, Some(way)))
        }
        _ => None,
    })
}

fn view_of(world: &World, log: (u64, u64)) -> View {
    View::of(
        world,
        &Scope {
            log,
            details: false,
        },
    )
}

impl Logs {
    /// The most places that are drawn.
    const COLUMNS: u64 = 6;

    /// `start` is the run where the reader has met it, and `entries` tell what has happened since.
    pub(super) fn of(name: &str, world: &World, start: &World, entries: &[Entry]) -> Self {
        let [end, old_end] = [world, start].map(|world| {
            view_of(world, (1, 0))
                .servers
                .iter()
                .map(|server| server.last)
                .max()
                .unwrap_or(0)
        });
        // Lost entries keep their columns, but do not push the logs out of the picture.
        let last = old_end.clamp(end, end + Self::COLUMNS / 2);
        let first = last.saturating_sub(Self::COLUMNS) + 1;
        let [view, before] = &[world, start].map(|world| view_of(world, (first, Self::COLUMNS)));
        let states = states(view);
        let column = |index| {
            let head = heads::of_column(view, index).filter(|_| !is_disputed(view, index));
            (
                index,
                head.unwrap_or_default().to_owned(),
                progress_of(world, view, index),
            )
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
            sync: help(entries, server.id).and_then(|(_, way)| way),
            helper: help(entries, server.id).map(|(helper, _)| helper),
            remark: remark(entries, server.id),
            marks: (first..=last)
                .filter_map(|index| {
                    let covered = covered(before, server, index).filter(|_| {
                        matches!(help(entries, server.id), Some((_, None | Some("SNAP"))))
                    });
                    Some((
                        index,
                        covered.or_else(|| mark(view, before, server, index))?,
                    ))
                })
                .collect(),
            base: server.snapshot.base,
            cells: server
                .log
                .iter()
                .map(|entry| (entry.index, cell(view, before, server, entry)))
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
            columns: (first..=last).map(column).collect(),
            rows: view.servers.iter().map(row).collect(),
            flying: flying.collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pictures::tests::{LED, played};

    fn logs(lines: &str) -> Logs {
        let [start, now] = ["wait 1ms", lines]
            .map(|rest| played("servers 3\nset snapshot-keep 0", &format!("{LED}; {rest}")));
        Logs::of("", now.world(), start.world(), &[])
    }

    #[test]
    fn a_committed_entry_is_not_open_after_a_restart() {
        assert_eq!(
            logs("crash S1; crash S2; crash S3; restart all").columns[0].2,
            Some(Progress::Committed)
        );
        let compacted = logs(
            "client A create /a; wait 200ms; crash S3; snapshot S1; snapshot S2; wait 50ms; restart S3",
        );
        assert_eq!(compacted.columns[2].2, Some(Progress::Committed));
    }

    #[test]
    fn where_logs_differ_each_cell_names_its_operation_and_the_column_none() {
        let logs = logs("partition S1 A | S2 S3; client A create /a; until S2 log 3");
        assert_eq!([&logs.columns[0].1, &logs.columns[2].1], ["no-op", ""]);
        assert_eq!(
            [0, 1].map(|row| &logs.rows[row].cells[2].1.operation),
            ["create /a", "no-op"]
        );
    }
}
