//! Folds the requests of a recipe and the direct writes of one instant, and finds the changes that fire no watch.

use std::sync::Arc;

use super::{Row, Run, Topic, WritesRow};
use crate::client::ClientFact;
use crate::client::recipes::{Call, Kind, Progress};
use crate::ids::Endpoint;
use crate::sim::{Fact, Record};
use crate::sorting::SharedSort;
use crate::time::Time;
use crate::view::story::record::{Circumstance, Fate};
use crate::view::story::words::{recipes::answer, writes::key};
use crate::view::{Outcome, is_exclusive};
use crate::zookeeper::{ErrorCode, EventKind, Request, Response};

/// Puts the requests that a recipe makes into the row of their result: `A holds the lock`.
pub(super) fn fold_recipes(rows: Vec<Row<'_>>) -> Vec<Row<'_>> {
    let mut folded: Vec<Option<Row<'_>>> = Vec::new();
    // For each client, the place in `folded` of the row that collects its recipe's requests.
    let mut open: Vec<(Option<Endpoint>, usize)> = Vec::new();
    for mut row in rows {
        let (who, fact) = (row.who, row.fact());
        let mut is_open = false;
        row.topic = match (row.topic, fact) {
            (Topic::Request(step), Some(fact))
                if !row.is_asked
                    && matches!(step.outcome, Outcome::Answered | Outcome::Failed)
                    && step.request.recipe.is_some() =>
            {
                is_open = !(step.request.recipe.iter()).any(|call| is_lasting(call, fact));
                Topic::RecipeStep(step)
            }
            (topic, _) => topic,
        };
        let is_step = matches!(row.topic, Topic::RecipeStep(_));
        if is_step || matches!(fact, Some(Fact::Client(ClientFact::Recipe { .. }))) {
            // A recipe may only have asked the same again, and got the same answer.
            let repeated = || {
                let is_own = |other: &Option<Row<'_>>| other.iter().any(|other| other.who == who);
                let place = folded.iter().rposition(is_own)?;
                let last = folded[place].as_ref()?;
                let is_same = last.fact().and_then(answer) == fact.and_then(answer);
                (is_same && matches!(last.topic, Topic::RecipeStep(_))).then_some(place)
            };
            let nth = open.iter().position(|(client, _)| *client == who);
            let place = nth.map(|nth| open.remove(nth).1).or_else(repeated);
            if let Some(place) = place
                && let Some(mut earlier) = folded[place].take()
            {
                let released = earlier.time;
                row.inside = std::mem::take(&mut earlier.inside);
                row.inside.push(earlier);
                // The release stands at its commit if the next holder has heard of it first.
                if (folded[place..].iter().flatten()).any(|later| succeeds(later, &row)) {
                    row.time = released;
                    folded[place] = Some(row);
                    continue;
                }
            }
            open.extend(is_open.then_some((who, folded.len())));
        }
        folded.push(Some(row));
    }
    folded.into_iter().flatten().collect()
}

/// Whether one row tells that a client has got the lock or the leadership that another row's client gives up.
fn succeeds(holder: &Row<'_>, leaver: &Row<'_>) -> bool {
    let path = |row: &Row<'_>, wanted| match row.fact()? {
        Fact::Client(ClientFact::Recipe { call, progress, .. }) => {
            (*progress == wanted && is_exclusive(call.kind)).then(|| call.path.clone())
        }
        _ => None,
    };
    path(leaver, Progress::Done).is_some_and(|own| path(holder, Progress::Holds) == Some(own))
}

/// Whether the row of a recipe's request stays when the recipe goes on: the client begins to wait, or achieves something.
fn is_lasting(call: &Call, fact: &Fact) -> bool {
    let watches = matches!(fact, Fact::Client(fact) if fact.sets_watch());
    match (call.kind, answer(fact)) {
        (kind, _) if kind == Kind::Election || kind.is_lock() => watches,
        (Kind::Group, Some((Request::Create { mode, .. }, Ok(_)))) => mode.is_ephemeral(),
        (Kind::Consume | Kind::ConsumeUrgent, Some((request, Ok(response)))) => {
            matches!(request, Request::Delete { .. })
                || matches!(response, Response::Children { names, .. } if names.is_empty())
        }
        (Kind::Barrier, Some((_, Ok(_))))
        | (Kind::Vote, Some((Request::Set { .. }, Ok(_))))
        | (
            Kind::Configuration | Kind::Cache | Kind::Follow | Kind::Vote,
            Some((Request::Exists { .. }, Err(ErrorCode::NoNode))),
        ) => true,
        _ => false,
    }
}

impl<'a> Run<'a> {
    /// Gives each direct write its fate. Writes of one instant share a row, such as those that a reader makes in a pause.
    pub(super) fn fold_writes(self, rows: Vec<Row<'a>>) -> Vec<Row<'a>> {
        let (mut folded, wording) = (Vec::<Row<'a>>::new(), self.naming_the_script());
        for mut row in rows {
            if let Some(act) = row.record()
                && let Fact::Diagnosis(finding) = &act.fact
                && let Some((_, number)) = finding.direct_write()
                && let Some(write) = self.world.direct_write(number)
            {
                let (mut fate, mut decided) = self.outcomes.writes.fate(self.world, write);
                let mut count = 1;
                if let Some(Topic::Writes(earlier)) = folded.last().map(|last| &last.topic)
                    && let [.., last] = earlier.writes
                    && (last.server, last.entry.position + 1)
                        == (write.server, write.entry.position)
                    && earlier.act.time == act.time
                    && wording.is_scripts(earlier.act.event) == wording.is_scripts(act.event)
                    && earlier.fate.is_like(&fate)
                {
                    count += earlier.writes.len();
                    if earlier.decided > decided {
                        (fate, decided) = (earlier.fate.clone(), earlier.decided);
                    }
                    folded.pop();
                }
                let writes = &self.world.direct_writes()[number as usize - count..number as usize];
                row.topic = Topic::Writes(WritesRow {
                    act,
                    writes,
                    fate,
                    decided,
                });
            }
            folded.push(row);
        }
        folded
    }

    /// Marks the first change after a watch has fired. Only moments from `since` on are read.
    pub(super) fn mark_spent_watches(self, rows: &mut [Row<'a>], since: Time) {
        let latest = self.moments.until(self.world.event());
        let records: Vec<&Record> = latest.take_while(|record| record.time >= since).collect();
        let changes: Vec<_> = rows.iter().map(|row| self.change(row)).collect();
        for (place, record) in records.iter().enumerate() {
            let Fact::Client(ClientFact::Notified { event }) = &record.fact else {
                continue;
            };
            let next = changes.iter().enumerate().find_map(|(nth, change)| {
                let (path, began, settled) = change.as_ref()?;
                (**path == *event.path && *began >= record.time).then_some((nth, *settled))
            });
            let is_of_data =
                [EventKind::NodeDataChanged, EventKind::NodeCreated].contains(&event.kind);
            let Some((nth, settled)) = next.filter(|_| is_of_data) else {
                continue;
            };
            // What the client does once the row is settled cannot change its words.
            let mut later = records[..place].iter().filter(|later| {
                later.who == record.who && settled.is_none_or(|time| later.time < time)
            });
            if !later.any(|later| has_other_reason(later, &event.path))
                && self.outcomes.circumstance(record) != Some(&Circumstance::StillWatching)
            {
                rows[nth].unnotified.extend(record.who);
                rows[nth].unnotified.shared_sort();
            }
        }
    }

    /// The znode whose data a row has changed, when the change was asked for, and when it was settled.
    fn change(self, row: &Row<'a>) -> Option<(String, Time, Option<Time>)> {
        match (&row.topic, answer(row.fact()?)) {
            (Topic::Writes(own), _) if matches!(own.fate, Fate::Committed(_)) => {
                Some((key(self.world, own.writes)?, row.time, own.decided))
            }
            (_, Some((Request::Set { path, .. }, Ok(_)))) => {
                let request = &row.request()?.request;
                Some((path.to_string(), request.id.invoked, request.answered()))
            }
            _ => None,
        }
    }
}

/// Whether a client's moment shows that another watch may tell it of a change, or that it is gone.
fn has_other_reason(record: &Record, path: &Arc<str>) -> bool {
    use ClientFact::{Answered, Expired, Invoked, Notified};
    match &record.fact {
        Fact::Client(Notified { event }) => path.starts_with(&*event.path),
        Fact::Client(Expired | Invoked { request: None, .. }) => true,
        Fact::Client(Invoked { request, .. } | Answered { request, .. }) => {
            request.as_ref().is_some_and(|request| {
                !matches!(request, Request::Get { watch: false, .. })
                    && !request.is_write()
                    && request.path().is_none_or(|own| path.starts_with(&**own))
            })
        }
        _ => false,
    }
}
