//! The story, folded: what a reader sees who has not asked for every line.
//!
//! A line tells one fact; a row tells all that is alike: `S1, S2 and S4 append entry 3`. How much is
//! told is a [`Weight`]: with `Turn` only the moments that change something for good, with `Step`
//! every step of the protocol, and with `Quiet` everything, a line a row.

#[cfg(test)]
mod cause_tests;
pub(crate) mod episode;
pub(crate) mod record;
mod rows;
#[cfg(test)]
mod tests;
pub(crate) mod words;

use std::collections::VecDeque;
use std::fmt;

use serde::Serialize;

use super::lines::LineView;
use crate::explain::{Explain, Weight};
use crate::ids::Endpoint;
use crate::raft::RaftFact;
use crate::server::ServerFact;
use crate::sim::{Fact, Record, World, WorldFact};
use crate::sorting::SharedSort;
use crate::zab::ZabFact;

use rows::alike::{Alike, alike, is_routine, rejection};
pub(crate) use rows::alike::{List, Span};
use words::Worded;
pub(crate) use words::plain::{Memory, absence_words, effect_words, partition_words};
pub(crate) use words::{plain_line, word};

/// How many rows back a fact may still join one that is alike.
const REACH: usize = 16;

/// A row of the story.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct RowView {
    /// What it tells, the news first and then the reason. Event, time and rule are those of the first
    /// fact in it. A row of commits or repeated elections has the event and time of the last.
    #[serde(flatten)]
    pub line: LineView,
    /// All who did it, S1 first.
    pub all: Vec<Endpoint>,
    /// How many facts it stands for.
    pub facts: usize,
    /// The exact form of a key moment that is told in plain words: `A: create /app → /app`.
    pub exact: Option<String>,
}

impl fmt::Display for RowView {
    /// The news as a sentence, then the reason as another: `S4 becomes leader of term 1. S3, S4 and S5
    /// voted for it: a majority of the 5 voters.`
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&sentence(&self.line.text))?;
        let Some(why) = &self.line.why else {
            return Ok(());
        };
        write!(f, " {}", sentence(why))
    }
}

/// The text of a line or a reason with a capital and a full stop.
pub fn sentence(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).chain(['.']).collect()
}

/// A row with the first and the last fact that it stands for.
pub(crate) struct Folded<'a> {
    pub(crate) row: RowView,
    pub(crate) first: &'a Record,
    pub(crate) last: &'a Record,
}

/// A row while facts may still join it.
struct Open<'a> {
    folded: Folded<'a>,
    alike: Option<Alike>,
    /// Nothing later is told with what stands before it.
    is_break: bool,
}

/// Folds what happened, the oldest first, into at most `rows` rows: the latest.
pub fn story_of<'a>(
    records: impl IntoIterator<Item = &'a Record>,
    least: Weight,
    rows: usize,
) -> Vec<RowView> {
    fold_story(records, least, rows, None, &|record, memory| {
        word(record, None, None, memory)
    })
    .into_iter()
    .map(|folded| folded.row)
    .collect()
}

/// Like [`story_of`], but `words` gives the line of each row. For a key moment, it also gets the story so far.
/// The settings of the `run` decide whether rejections are folded.
pub(crate) fn fold_story<'a>(
    records: impl IntoIterator<Item = &'a Record>,
    least: Weight,
    rows: usize,
    run: Option<&World>,
    words: &dyn Fn(&Record, Option<&Memory<'_>>) -> Worded,
) -> Vec<Folded<'a>> {
    let mut open: VecDeque<Open> = VecDeque::new();
    let mut memory = Memory::default();
    let folds_rejections = run.is_some_and(|run| !run.settings().raft.algorithm.fast_backtracking);
    for record in records {
        memory.hear(record);
        if !is_told(record, least) || least == Weight::Turn && memory.is_repeat(record) {
            continue;
        }
        let alike = alike(record)
            .or_else(|| rejection(record).filter(|_| folds_rejections))
            .filter(|_| least > Weight::Quiet);
        if alike
            .as_ref()
            .is_some_and(|alike| join(&mut open, record, alike))
        {
            continue;
        }
        let (line, exact) = words(record, (least == Weight::Turn).then_some(&memory));
        open.push_back(Open {
            folded: Folded {
                first: record,
                last: record,
                row: RowView {
                    line,
                    all: record.who.into_iter().collect(),
                    facts: 1,
                    exact,
                },
            },
            alike,
            is_break: is_break(&record.fact),
        });
        if open.len() > rows.max(REACH) {
            open.pop_front();
        }
    }
    let surplus = open.len().saturating_sub(rows);
    open.into_iter()
        .skip(surplus)
        .map(|open| open.folded)
        .collect()
}

/// Whether a fact belongs into a story that tells so much.
pub(crate) fn is_told(record: &Record, least: Weight) -> bool {
    let weight = record.fact.weight();
    weight >= least && !(least == Weight::Turn && is_routine(&record.fact))
}

/// Whether a story that tells so much needs to hear of a fact: it tells it, or refers to it later.
pub(crate) fn is_heard(record: &Record, least: Weight) -> bool {
    is_told(record, least) || words::plain::is_remembered(&record.fact)
}

/// After a fault or a new leader, the same words mean something new.
fn is_break(fact: &Fact) -> bool {
    match fact {
        Fact::World(fact) => !matches!(fact, WorldFact::MessageDied { .. }),
        Fact::Raft(RaftFact::BecameLeader { .. }) | Fact::Zab(ZabFact::Established { .. }) => true,
        _ => false,
    }
}

/// Lets a fact join a row that is alike, if there is one near.
fn join<'a>(open: &mut VecDeque<Open<'a>>, record: &'a Record, alike: &Alike) -> bool {
    let reach = if alike.follows_directly() { 1 } else { REACH };
    let near = open.iter_mut().rev().take(reach);
    // A session ends once, even if a server that was cut off applies its end much later.
    let is_once = matches!(record.fact, Fact::Server(ServerFact::SessionExpired { .. }));
    let mut joinable = near.take_while(|row| is_once || !row.is_break);
    let same = |row: &&mut Open| row.alike.as_ref().is_some_and(|it| it.is_like(alike));
    let Some(Open {
        folded: Folded { row, last, .. },
        alike: told,
        ..
    }) = joinable.find(same)
    else {
        return false;
    };
    row.facts += 1;
    if alike.follows_directly()
        || !matches!(alike, Alike::Echo { .. })
            && record.who.is_none_or(|who| !row.all.contains(&who))
    {
        *last = record;
    }
    // The row's sentence is true only from its last fact on.
    if alike.follows_directly() {
        (row.line.event, row.line.time, row.line.cause) = (record.event, record.time, record.cause);
    }
    if let Some(who) = record.who.filter(|who| !row.all.contains(who)) {
        row.all.push(who);
        row.all.shared_sort();
        row.line.about.endpoints.push(who);
    }
    if let Some(told) = told {
        told.absorb(alike);
        if let Some((text, why)) = told.tell(&row.all, row.facts) {
            (row.line.text, row.line.why) = (text, why);
        }
    }
    true
}
