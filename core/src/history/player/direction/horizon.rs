//! How far a figure follows the consequences of a link.

use crate::explain::{Explain, Weight};
use crate::gist::FactKind;
use crate::ids::{Endpoint, EventId};
use crate::sim::Record;
use crate::time::Duration;
use crate::view::story::rows::is_told;

/// After so long without news, the consequences of an act are over.
const SETTLED: Duration = Duration::from_millis(450);
/// Steps belong together if at most so much lies between them: a little more than from one heartbeat to the next.
const BURST: Duration = Duration::from_millis(70);
/// A system that never rests, such as a token ring, is followed through so many key moments.
const MAX_TURNS: usize = 24;

/// The event of an act's last consequence. `records` are those that the run would lack without the act.
///
/// That is the last key moment that repeats no earlier one and follows no lull, with the smaller steps just after it. If
/// one of `subjects` has key moments, its last one counts, however long it takes.
pub(super) fn last_consequence(records: &[Record], subjects: &[Endpoint]) -> Option<EventId> {
    let turns = records
        .iter()
        .filter(|record| is_told(record, Weight::Turn));
    if let Some(own) = turns
        .clone()
        .rfind(|record| record.who.is_some_and(|who| subjects.contains(&who)))
    {
        return Some(own.event);
    }
    let mut seen: Vec<&Record> = Vec::new();
    for record in turns {
        if seen.len() == MAX_TURNS
            || seen
                .last()
                .is_some_and(|last| record.time.since(last.time) > SETTLED)
        {
            break;
        }
        seen.extend((!repeats(&seen, record)).then_some(record));
    }
    // An act without a key moment still has first steps, such as an entry that is appended and never committed.
    let anchor = seen.last().copied().or(records.first())?;
    let mut end = anchor;
    for record in records.iter().filter(|record| record.event > anchor.event) {
        if record.time.since(end.time) > BURST || record.time.since(anchor.time) > SETTLED {
            break;
        }
        if !repeats(&seen, record) {
            seen.push(record);
            end = record;
        }
    }
    Some(end.event)
}

/// Whether a fact is only another try of what a process has tried before.
fn repeats(seen: &[&Record], record: &Record) -> bool {
    let kind = record.fact.gist().kind;
    let is_try = matches!(
        kind,
        FactKind::Campaign
            | FactKind::Vote
            | FactKind::Refusal
            | FactKind::Retry
            | FactKind::Timeout
            | FactKind::Loss
            | FactKind::Routine
    );
    seen.iter().any(|earlier| {
        earlier.who == record.who
            && (earlier.fact == record.fact || is_try && earlier.fact.gist().kind == kind)
    })
}
