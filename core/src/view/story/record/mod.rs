//! The record that the story is told from: the latest records of a branch, its key moments, and its outcomes.
//!
//! An outcome says what has come of a write, a request, an election or a log. It is typed, is noted right after its event,
//! and never changes. The rows, the headline and the marks in the logs read it, so they agree with each other, and a later
//! state of the world cannot change their words.

mod circumstances;
mod elections;
mod logs;
pub(crate) mod moments;
pub(crate) mod news;
mod recoveries;
mod requests;
mod timeline;
mod writes;

use std::sync::Arc;

use crate::check::History;
use crate::ids::{ClientId, Endpoint, EventId, ServerId};
use crate::script::Split;
use crate::sim::health::Side;
use crate::sim::{Record, World};
use crate::view::Recovery;
use news::{Detail, Incident};
use timeline::Timeline;

pub(crate) use circumstances::{Circumstance, Session};
pub(crate) use elections::Campaign;
pub(crate) use moments::Moments;
pub(crate) use requests::ClientRequest;
pub(crate) use timeline::Journal;
pub(crate) use writes::{Confirmation, Fate, Loss, Writes};

/// A search for the beginning of an incident reads so many earlier records or entries.
pub(super) const MAX_SEARCHED: usize = 2_000;
/// Only episodes read the outcomes of writes and logs, so the small module leaves them out.
const HAS_EPISODES: bool = cfg!(any(feature = "zab", not(feature = "_figure")));

/// Where a command lies in its run, and who gave it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Execution {
    /// The number of moves before it.
    pub(crate) moves: u64,
    /// The last event before it, and its own last event.
    pub(crate) before: EventId,
    pub(crate) last: EventId,
    pub(crate) is_readers: bool,
    /// Whether it is one act with the command before it.
    pub(crate) continues: bool,
    /// The leader and the number of servers before it.
    pub(crate) leader: Option<ServerId>,
    pub(crate) servers: u16,
    /// The name of a partition whose sides are listed only because a server was stopped.
    pub(crate) split: Option<Split>,
    /// For a request during a partition, the side of the leader that has received it.
    pub(crate) side: Option<Side>,
    /// The client and the number of the operation that it has asked for.
    pub(crate) operation: Option<(ClientId, u64)>,
    /// Whether that client was paused, so that the operation begins later.
    pub(crate) is_delayed: bool,
}

impl Execution {
    pub(crate) fn covers(&self, event: EventId) -> bool {
        self.before < event && event <= self.last
    }

    /// The place of the command that has caused `event`.
    pub(crate) fn place_of(all: &[Self], event: EventId) -> Option<usize> {
        let place = all.partition_point(|execution| execution.last < event);
        all.get(place)?.covers(event).then_some(place)
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Outcomes {
    pub(crate) incidents: Timeline<Arc<Incident>>,
    pub(crate) requests: Timeline<Arc<ClientRequest>>,
    /// Under a service: no answer so far has shown a newer revision.
    newest_revision: u64,
    pub(crate) writes: Writes,
    /// Without fast backtracking: the messages that have failed a follower's consistency check.
    pub(crate) rejections: Timeline<Arc<Record>>,
    circumstances: Timeline<Arc<(Record, Circumstance)>>,
    /// Under Zab: the entries that a follower will drop when it saves the snapshot that it has just received.
    strays: Timeline<logs::Stray>,
    /// Under Zab: the latest recovery, anew after each event that has changed it.
    recoveries: Timeline<Option<Arc<Recovery>>>,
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
            self.writes.hear(scene, &self.incidents)
        } else {
            Vec::new()
        };
        if cfg!(feature = "zab") {
            self.note_recovery(scene);
        }
        for record in scene.records {
            self.note_requests(scene, record);
            self.note_circumstance(scene, record);
            self.note_rejection(scene, record);
            if let Some(Endpoint::Server(server)) = record.who
                && let Some(detail) = self.election_outcome(scene, record, server).or_else(|| {
                    HAS_EPISODES.then(|| self.log_outcome(scene, record, server, &dropped))?
                })
            {
                self.note_incident(record, detail);
            }
        }
    }

    fn note_incident(&mut self, record: &Record, detail: Detail) {
        let (event, record) = (record.event, record.clone());
        self.incidents.push(event, Incident { record, detail });
    }

    /// The incident that has come about with a record.
    pub(crate) fn incident(&self, record: &Record) -> Option<&Incident> {
        let mut noted = self.incidents.of(record.event).map(Arc::as_ref);
        noted.find(|incident| is_same(&incident.record, record))
    }

    /// The news since the latest command or victory, newest first. An outcome that repeats in that time is told once.
    fn fresh(&self, scene: &Scene<'_>) -> impl Iterator<Item = &Arc<Incident>> {
        let last_act = scene.last_act;
        let latest = self.incidents.until(scene.world.event()).take(MAX_SEARCHED);
        latest.take_while(move |news| {
            Some(news.record.event) > last_act && !matches!(news.detail, Detail::Elected(_))
        })
    }

    pub(crate) fn circumstance(&self, record: &Record) -> Option<&Circumstance> {
        let mut noted = self.circumstances.of(record.event);
        Some(&noted.find(|noted| is_same(&noted.0, record))?.1)
    }

    /// Zab's recoveries up to `event`, newest first, each as far as the branch has recorded it.
    pub(crate) fn whole_recoveries(&self, event: EventId) -> impl Iterator<Item = &Arc<Recovery>> {
        let versions = self.recoveries.until(event).flatten();
        let mut begun = None;
        (self.whole_recovery(event).into_iter().chain(versions)).filter(move |recovery| {
            begun.replace(recovery.stages[0].event) != Some(recovery.stages[0].event)
        })
    }

    /// The record as it was when `event` had happened.
    pub(crate) fn up_to(&self, event: EventId) -> Self {
        Self {
            incidents: self.incidents.up_to(event),
            requests: self.requests.up_to(event),
            newest_revision: self.newest_revision,
            writes: self.writes.up_to(event),
            rejections: self.rejections.up_to(event),
            circumstances: self.circumstances.up_to(event),
            strays: self.strays.up_to(event),
            recoveries: self.recoveries.up_to(event),
        }
    }
}

/// Compares two records of one event. A traced replay gives the same record a more exact cause.
fn is_same(one: &Record, other: &Record) -> bool {
    one.who == other.who && one.fact == other.fact
}
