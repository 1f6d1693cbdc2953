//! The story: how facts become the rows that a reader sees, the headline above them, and the steps of a figure.
//!
//! A fact passes three stages, and each stage is a folder:
//!
//! 1. [`record`] keeps the key moments, and notes right after each event what has come of writes, requests, elections
//!    and logs. An entry is typed, and never changes.
//! 2. [`rows`] chooses, orders and folds typed rows from that record. [`rows::Topic`] lists the kinds of rows.
//! 3. [`words`] turns each row into an [`Episode`], in one pass. The headline of an outcome, its [`News`], comes from the
//!    same words as its row.
//!
//! [`Run::episodes`] runs the last two stages. A new kind of row is a variant of `Topic`, the line of `Run::rows` that
//! adds it, and its arm in `words/rows.rs`.

#[cfg(test)]
mod cause_tests;
mod episode;
pub(crate) mod keys;
pub(crate) mod line;
pub(crate) mod record;
pub(crate) mod rows;
pub(crate) mod stretch;
mod substance;
#[cfg(test)]
mod tests;
pub(crate) mod words;

use crate::check::{Damage, History};
use crate::explain::Weight;
use crate::ids::EventId;
use crate::script::ast::Timed;
use crate::sim::{Record, World};
use crate::view::View;
use record::{Execution, Journal, Moments, Outcomes};
use words::Wording;

pub use episode::{Episode, News, NewsKind, Outcome, RowView, sentence};

/// A branch at the reader's instant, as far as the story reads it.
#[derive(Clone, Copy)]
pub(crate) struct Run<'a> {
    pub(crate) world: &'a World,
    /// The monitor's verdicts on ZooKeeper's calls.
    pub(crate) history: &'a History,
    /// The harm that violations have done up to now.
    pub(crate) damages: &'a [Damage],
    pub(crate) journal: &'a Journal,
    pub(crate) moments: &'a Moments,
    pub(crate) outcomes: &'a Outcomes,
    /// The commands up to now.
    pub(crate) commands: &'a [Timed],
    /// One for each command of the whole branch.
    pub(crate) executions: &'a [Execution],
    /// Whether the run happens elsewhere. The reader's acts then come back as commands of a script.
    pub(crate) follows: bool,
    pub(crate) undoes_script: bool,
}

impl<'a> Run<'a> {
    /// The latest `limit` requests, acts and incidents, oldest first.
    pub(crate) fn episodes(self, view: &View, limit: usize) -> Vec<Episode> {
        let rows = self.rows(view, limit);
        rows.iter().map(|row| self.episode(row)).collect()
    }

    /// The records of one event. Only its key moments are left once the journal has forgotten it.
    pub(crate) fn records_of(self, event: EventId) -> impl Iterator<Item = &'a Record> {
        let replayed = self.world.records().iter();
        let replayed = replayed.filter(move |record| record.event == event);
        let mut known = self.journal.of(event).chain(replayed).peekable();
        let is_forgotten = known.peek().is_none();
        known.chain(self.moments.of(event).filter(move |_| is_forgotten))
    }

    /// The records up to now, newest first. They come from the replay if the journal has forgotten them.
    pub(crate) fn newest_records(self) -> impl Iterator<Item = &'a Record> {
        let replayed = self.world.records();
        let known = replayed
            .is_empty()
            .then(|| self.journal.until(self.world.event()));
        replayed.iter().rev().chain(known.into_iter().flatten())
    }

    /// The latest `limit` rows of the facts that weigh at least `least`, without requests and outcomes.
    pub(crate) fn story(self, least: Weight, limit: usize) -> Vec<RowView> {
        let newest: &mut dyn Iterator<Item = &Record> = match least {
            Weight::Turn => &mut self.moments.until(self.world.event()),
            _ => &mut self.newest_records(),
        };
        let heard = newest.filter(|record| rows::is_heard(record, least));
        let mut records: Vec<_> = heard.take(limit * rows::FACTS_PER_ROW).collect();
        records.reverse();
        self.naming_the_script().story(&records, least, limit)
    }
}

/// Folds what happened, the oldest first, into at most `rows` rows: the latest.
///
/// A row tells all that is alike: `S1, S2 and S4 append entry 3`. With `Turn`, only the key moments are told, with `Step`
/// every step of the protocol, and with `Quiet` everything, a line a row.
pub fn story_of<'a>(
    records: impl IntoIterator<Item = &'a Record>,
    least: Weight,
    rows: usize,
) -> Vec<RowView> {
    let (records, mut moments) = (Vec::from_iter(records), Moments::default());
    for record in records.iter().filter(|_| least == Weight::Turn) {
        moments.hear(record);
    }
    let wording = Wording {
        moments: Some(&moments),
        ..Wording::default()
    };
    wording.story(&records, least, rows)
}
