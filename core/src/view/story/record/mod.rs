//! The record of outcomes: what has come of each request and incident of a branch.
//!
//! Every entry is typed, is written right after its event, and never changes. The story, the headline and the marks
//! in the logs read it, so they agree with each other, and a later state of the world cannot change their words.

mod circumstances;
mod elections;
pub(crate) mod journal;
mod logs;
pub(crate) mod moments;
pub(crate) mod news;
mod requests;
mod writes;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::check::History;
use crate::ids::{Endpoint, EventId};
use crate::sim::{Record, World};
use crate::view::circumstance::Circumstance;
use crate::view::{News, NewsKind};
use journal::Journal;
use moments::{MAX_KEY_MOMENTS, Moments};
pub(crate) use requests::EndedRequest;

/// A list keeps so many entries. An outcome has at least two key moments as a rule, so the story is thinned first.
const MAX_ENTRIES: usize = MAX_KEY_MOMENTS / 2;
/// A search for the beginning of an incident reads so many earlier records or entries.
const MAX_SEARCHED: usize = 2_000;
/// Only episodes read the outcomes of writes, elections and logs, so the small module leaves them out.
const HAS_EPISODES: bool = cfg!(any(feature = "zab", not(feature = "_figure")));

/// Entries in the order of their events. Branches share the entries of their common past.
#[derive(Clone, Debug)]
pub(crate) struct Timeline<T>(VecDeque<(EventId, Arc<T>)>);

impl<T> Default for Timeline<T> {
    fn default() -> Self {
        Self(VecDeque::new())
    }
}

impl<T> Timeline<T> {
    fn push(&mut self, event: EventId, entry: T) {
        if self.0.len() == MAX_ENTRIES {
            self.0.pop_front();
        }
        self.0.push_back((event, Arc::new(entry)));
    }

    fn end_of(&self, event: EventId) -> usize {
        self.0.partition_point(|(own, _)| *own <= event)
    }

    /// The entries up to and with those of `event`, newest first.
    pub(crate) fn until(&self, event: EventId) -> impl Iterator<Item = &T> {
        self.0
            .range(..self.end_of(event))
            .rev()
            .map(|(_, entry)| &**entry)
    }

    /// The entries of one event.
    pub(crate) fn of(&self, event: EventId) -> impl Iterator<Item = &T> {
        let earlier = self.0.range(..self.end_of(event)).rev();
        earlier.map_while(move |(own, entry)| (*own == event).then_some(&**entry))
    }

    fn up_to(&self, event: EventId) -> Self {
        Self(self.0.range(..self.end_of(event)).cloned().collect())
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Outcomes {
    pub(crate) incidents: Timeline<News>,
    pub(crate) requests: Timeline<EndedRequest>,
    pub(crate) writes: writes::Writes,
    /// Without fast backtracking: the messages that have failed a follower's consistency check.
    pub(crate) rejections: Timeline<Record>,
    circumstances: Timeline<(Record, Circumstance)>,
    /// Under Zab: the entries that a follower will drop when it saves the snapshot that it has just received.
    strays: Timeline<logs::Stray>,
}

/// A branch right after an event or a command.
pub(crate) struct Scene<'a> {
    pub(crate) world: &'a World,
    pub(crate) history: &'a History,
    /// The new records. The journal and the key moments do not have them yet.
    pub(crate) records: &'a [Record],
    pub(crate) journal: &'a Journal,
    pub(crate) moments: &'a Moments,
    /// The last event of the latest command.
    pub(crate) last_act: Option<EventId>,
}

impl Scene<'_> {
    /// The latest records, newest first.
    fn recent(&self) -> impl Iterator<Item = &Record> {
        let earlier = self.journal.until(self.world.event()).take(MAX_SEARCHED);
        self.records.iter().rev().chain(earlier)
    }

    fn records_of(&self, event: EventId) -> impl Iterator<Item = &Record> {
        let new = self
            .records
            .iter()
            .filter(move |record| record.event == event);
        self.journal.of(event).chain(new)
    }
}

impl Outcomes {
    pub(crate) fn hear(&mut self, scene: &Scene<'_>) {
        let dropped = if HAS_EPISODES {
            self.writes.hear(scene)
        } else {
            Vec::new()
        };
        for record in scene.records {
            self.note_requests(scene, record);
            self.note_circumstance(scene, record);
            self.note_rejection(scene, record);
            if HAS_EPISODES
                && let Some(Endpoint::Server(server)) = record.who
                && let Some(detail) = self
                    .election_outcome(scene, record, server)
                    .or_else(|| self.log_outcome(scene, record, server, &dropped))
            {
                self.incidents.push(record.event, News::new(record, detail));
            }
        }
    }

    /// The news since the latest command or victory, newest first. An outcome that repeats in that time is told once.
    fn fresh(&self, scene: &Scene<'_>) -> impl Iterator<Item = &News> {
        let last_act = scene.last_act;
        let latest = self.incidents.until(scene.world.event()).take(MAX_SEARCHED);
        latest.take_while(move |news| {
            Some(news.record.event) > last_act && news.kind != NewsKind::Elected
        })
    }

    pub(crate) fn circumstance(&self, record: &Record) -> Option<&Circumstance> {
        // A traced replay gives the same record a more exact cause.
        let mut noted = self.circumstances.of(record.event);
        let own = noted.find(|(own, _)| own.who == record.who && own.fact == record.fact);
        own.map(|(_, circumstance)| circumstance)
    }

    /// The record as it was when `event` had happened.
    pub(crate) fn up_to(&self, event: EventId) -> Self {
        Self {
            incidents: self.incidents.up_to(event),
            requests: self.requests.up_to(event),
            writes: self.writes.up_to(event),
            rejections: self.rejections.up_to(event),
            circumstances: self.circumstances.up_to(event),
            strays: self.strays.up_to(event),
        }
    }
}
