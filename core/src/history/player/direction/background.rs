//! The rows from before a question that explain its steps, such as the write that a read returns.

use super::rows::Row;
use super::subjects::Subjects;
use crate::gist::FactKind;
use crate::ids::Endpoint;
use crate::script::Fact;
use crate::view::causes::Trace;

/// The most rows of a series of changes.
const MAX_SERIES: usize = 2;

pub(super) struct Background<'a> {
    pub(super) trace: &'a Trace,
    pub(super) subjects: &'a Subjects,
    /// Whether writes go through a log.
    pub(super) has_layers: bool,
    /// All rows from before the question.
    pub(super) earlier: &'a [Row<'a>],
    /// The question's own steps.
    pub(super) chosen: &'a [&'a Row<'a>],
}

impl Background<'_> {
    /// Places in `earlier`, the most telling first.
    pub(super) fn choose(&self) -> Vec<usize> {
        if self.subjects.claims.is_empty() || self.chosen.iter().all(|row| row.is_own) {
            return Vec::new();
        }
        let mut places = self.latest_changes();
        let more = self
            .outdated_read()
            .into_iter()
            .chain(self.lost_place())
            .chain(self.lock_holder());
        for place in more {
            places.extend((!places.contains(&place)).then_some(place));
        }
        places
    }

    fn latest_changes(&self) -> Vec<usize> {
        let places = (0..self.earlier.len()).rev();
        let mut places: Vec<_> = places
            .filter(|place| self.explains(&self.earlier[*place]))
            .collect();
        // Versions and events turn on a series of changes: a value, and the one that has replaced it.
        let is_series = self
            .subjects
            .has_claim(|fact| matches!(fact, Fact::Service { .. } | Fact::Notified { .. }));
        let is_change = |place: &&usize| {
            let gist = &self.earlier[**place].gist;
            is_series && gist.kind == FactKind::Effect && gist.key.is_some()
        };
        let series = places.iter().take_while(is_change).count();
        // Reads of two keys need the last change of both.
        let key = |place: &usize| self.earlier[*place].gist.key.as_ref();
        let other = places.iter().copied().find(|place| {
            let is_named = |place| key(place).is_some_and(|key| self.subjects.keys.contains(key));
            is_named(place) && is_named(&places[0]) && key(place) != key(&places[0])
        });
        places.truncate(series.clamp(1, MAX_SERIES));
        let is_read = self
            .subjects
            .has_claim(|fact| matches!(fact, Fact::Read { .. }));
        places.extend(other.filter(|_| is_read && places.len() < MAX_SERIES));
        places
    }

    fn explains(&self, row: &Row<'_>) -> bool {
        let subjects = self.subjects;
        let has_key = subjects.has_key(row.gist.key.as_ref());
        match row.gist.kind {
            FactKind::Notification => subjects.is_about_events() && subjects.relevance(row) == 4,
            FactKind::Vote => {
                subjects.has(row.gist.peer)
                    && self.of_kind(FactKind::Vote).any(|vote| {
                        vote.actor() == row.actor()
                            && vote.gist.peer != row.gist.peer
                            && subjects.has(vote.gist.peer)
                    })
            }
            FactKind::Wait if self.of_kind(FactKind::Refusal).next().is_none() => false,
            FactKind::Wait | FactKind::Expiry if row.gist.key.is_some() => has_key,
            FactKind::Effect if row.gist.key.is_some() => {
                has_key && self.of_kind(FactKind::Effect).next().is_none()
            }
            FactKind::Effect if row.gist.call.is_some() => self
                .chosen
                .iter()
                .any(|later| later.gist.call == row.gist.call),
            // What the file server holds decides what an upload does to it.
            FactKind::Effect if row.actor() == Some(crate::file_server::ID.into()) => {
                subjects.has(row.actor()) && self.of_kind(FactKind::Effect).count() < 2
            }
            FactKind::Effect | FactKind::Expiry => subjects.has(row.gist.peer),
            _ => false,
        }
    }

    fn of_kind(&self, kind: FactKind) -> impl Iterator<Item = &&Row<'_>> {
        self.chosen.iter().filter(move |row| row.gist.kind == kind)
    }

    /// The last change of what a client of the steps had read before them, and that read. The client acts on it.
    fn outdated_read(&self) -> Vec<usize> {
        let find = |client: Endpoint| {
            let is_own =
                |row: &Row<'_>| row.gist.kind == FactKind::Answer && row.actor() == Some(client);
            let place = self.earlier.iter().rposition(is_own)?;
            let read = &self.earlier[place];
            let request = self.trace.request_ended_at(read.moment())?;
            let is_read =
                request.operation.reads_data || self.has_layers && request.write.is_none();
            let (key, _) = request
                .operation
                .key
                .as_ref()
                .filter(|_| request.is_ok() && is_read)?;
            let change = self.earlier.iter().rposition(|row| {
                row.gist.kind == FactKind::Effect
                    && row.gist.key.as_ref() == Some(key)
                    && row.gist.peer != Some(client)
            })?;
            // The first server can make the change while the answer is on its way.
            let time = self.trace.moments[self.earlier[change].moment()].time;
            (time > request.id.invoked).then(|| vec![change, place])
        };
        let mut clients = self.of_kind(FactKind::Answer).filter_map(|row| row.actor());
        clients.find_map(find).unwrap_or_default()
    }

    /// The write with which a rival for a lock has queued a second time, and so has lost its place.
    fn lost_place(&self) -> Option<usize> {
        let is_queued = |row: &Row<'_>| {
            row.gist.kind == FactKind::Effect
                && self.subjects.has_key(row.gist.key.as_ref())
                && !self
                    .subjects
                    .keys
                    .iter()
                    .any(|lock| row.gist.key.as_ref() == Some(lock))
        };
        let is_about_lock = self
            .subjects
            .has_claim(|fact| matches!(fact, Fact::Holds { .. }));
        let place = self
            .earlier
            .iter()
            .rposition(is_queued)
            .filter(|_| is_about_lock)?;
        let rival = self.earlier[place].gist.peer;
        let has_expired =
            |row: &Row<'_>| row.gist.kind == FactKind::Expiry && row.gist.peer == rival;
        let mut before = self.earlier[..place].iter();
        before
            .any(|row| row.gist.peer == rival && (is_queued(row) || has_expired(row)))
            .then_some(place)
    }

    /// The client that has got the lock since another one sent its upload.
    fn lock_holder(&self) -> Option<usize> {
        let server = Some(crate::file_server::ID.into());
        let verdict = self
            .chosen
            .iter()
            .rfind(|row| row.actor() == server && row.gist.peer.is_some())?;
        let place = self
            .earlier
            .iter()
            .rposition(|row| row.gist.kind == FactKind::Status && row.gist.key.is_some())?;
        (self.earlier[place].actor() != verdict.gist.peer).then_some(place)
    }
}
