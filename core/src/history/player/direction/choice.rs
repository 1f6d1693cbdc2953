//! Chooses the rows of a story that explain how it ends.

use super::{MAX_CUES, acts};
use crate::client::ClientFact;
use crate::explain::{Explain, Weight};
use crate::ids::{Endpoint, EventId};
use crate::raft::RaftFact;
use crate::sentence::{About, Part};
use crate::sim::{Fact, Record, WorldFact};
use crate::sorting::SharedSort;
use crate::time::{Duration, Time};
use crate::view::{LineView, RowView};

/// The most rows of each weight that are looked at. A longer story loses its beginning.
pub(super) const MAX_ROWS: usize = 400;
/// The row that tells the outcome lies at most so long before it: about one round trip.
pub(super) const LAST_MOMENT: Duration = Duration::from_millis(40);
/// After so long without news, the consequences of an act are over.
const SETTLED: Duration = Duration::from_millis(450);
/// Steps belong together if at most so much lies between them: a little more than from one heartbeat to the next.
const BURST: Duration = Duration::from_millis(70);
/// A row with fewer points is shown only if there would be fewer than three steps.
const WORTHWHILE: i32 = 4;
/// What a server declines to do is rarely a cause of anything, and often the point of a question.
const REFUSALS: [&str; 3] = [" refuse", " does not ", " discard"];
/// Words that say nothing about the subject of a question.
const FILLERS: [&str; 8] = [
    "that", "with", "from", "clien", "serve", "have", "thi", "only",
];

/// Something that was done to the run.
#[derive(Clone, Debug)]
pub(super) struct Act {
    pub(super) event: EventId,
    pub(super) time: Time,
    /// The clause for a request, if a client was told to send one.
    pub(super) request: Option<String>,
}

/// A candidate for a step.
pub(super) struct Row {
    pub(super) event: EventId,
    pub(super) time: Time,
    pub(super) text: String,
    pub(super) why: Option<String>,
    pub(super) about: About,
    /// The row's points before the question is known. Acts of the reader or the question are always shown.
    worth: i32,
    pub(super) is_act: bool,
    is_turn: bool,
}

impl Row {
    /// A row of the story, unless it only tells an act or the inner workings of a recipe.
    pub(super) fn of_story(row: RowView, records: &[Record]) -> Option<Self> {
        let LineView {
            event,
            who,
            text,
            why,
            about,
            weight,
            ..
        } = row.line;
        let find = |who: Option<Endpoint>, from: usize, fits: &dyn Fn(&Record) -> bool| {
            (from..records.len()).find(|place| records[*place].who == who && fits(&records[*place]))
        };
        let from = records.partition_point(|record| record.event < event);
        let first = find(who, from, &|record| {
            record.event == event && record.fact.weight() == weight
        })?;
        let is_turn = weight == Weight::Turn;
        match &records[first].fact {
            Fact::World(fact) if !matches!(fact, WorldFact::MessageDied { .. }) => return None,
            Fact::Client(ClientFact::Invoked { .. } | ClientFact::Recipe { .. }) if !is_turn => {
                return None;
            }
            Fact::Raft(RaftFact::VoteReceived { .. }) => return None,
            _ => {}
        }
        // `S1, S2 and S4 append entry 3` is true only once the last of them has done so.
        let verb = |record: &Record| record.fact.what().split(' ').next().map(str::to_owned);
        let own = verb(&records[first]);
        let others = row
            .all
            .iter()
            .filter_map(|who| find(Some(*who), first, &|record| verb(record) == own));
        let Record { event, time, .. } = records[others.max().unwrap_or(first)];
        // Every write is appended and committed, so that is news only to a question about the log.
        let is_routine = about.entries.is_some() || text.contains(" slot") && why.is_none();
        let is_refusal = REFUSALS.iter().any(|word| text.contains(word));
        let worth = 3 * i32::from(is_turn) + 3 * i32::from(is_refusal) - 3 * i32::from(is_routine)
            + i32::from(why.is_some());
        Some(Self {
            event,
            time,
            text,
            why,
            about,
            worth,
            is_act: false,
            is_turn,
        })
    }

    /// A row for each instant at which something was done: by `own` acts, or by the figure's script.
    pub(super) fn of_acts(own: &[Act], records: &[Record]) -> Vec<Self> {
        let mut all: Vec<(Act, Option<WorldFact>, String)> = Vec::new();
        for act in own {
            all.extend(
                act.request
                    .clone()
                    .map(|request| (act.clone(), None, request)),
            );
        }
        for Record {
            event, time, fact, ..
        } in records
        {
            let act = own
                .iter()
                .find(|act| act.event >= *event && act.time == *time);
            match fact {
                Fact::World(WorldFact::MessageDied { .. } | WorldFact::AskedWhilePaused { .. }) => {
                }
                // A script sets timers and disks to stage what follows, and that is the news.
                Fact::World(fact) if act.is_none() && !acts::is_fault(fact) => {}
                Fact::World(fact)
                    if act.is_none_or(|act| act.request.is_none())
                        && fact.weight() > Weight::Quiet =>
                {
                    let act = Act {
                        event: *event,
                        time: *time,
                        request: None,
                    };
                    all.push((act, Some(fact.clone()), fact.what()));
                }
                _ => {}
            }
        }
        all.shared_sort_by_key(|(act, ..)| act.event);
        let instants = all.chunk_by(|one, next| one.0.time == next.0.time);
        let row = |group: &[(Act, Option<WorldFact>, String)]| {
            let told: Vec<_> = group
                .iter()
                .map(|(_, fact, text)| (fact.clone(), text.clone()))
                .collect();
            let (text, Act { event, time, .. }) = (acts::tell(&told), &group[group.len() - 1].0);
            let is_act = own.iter().any(|act| act.time == *time);
            let (about, worth) = (Part::named_in(&text), if is_act { 40 } else { 6 });
            Self {
                event: *event,
                time: *time,
                text,
                why: None,
                about,
                worth,
                is_act,
                is_turn: false,
            }
        };
        instants.map(row).collect()
    }

    /// Its words without names and numbers, so that the second of two elections is known for a repetition.
    fn kind(&self) -> String {
        self.text.chars().filter(char::is_ascii_lowercase).collect()
    }
}

/// The event of an act's last consequence. `rows` are those that the run would lack without the act.
///
/// That is the last key moment that repeats no earlier one and follows no lull, with the smaller steps just after it. If `subject` has
/// key moments, its last one counts, however long it takes.
pub(super) fn last_consequence(rows: &[Row], subject: &About) -> Option<EventId> {
    let turns = rows.iter().filter(|row| row.is_turn);
    let is_own = |row: &&Row| {
        row.about
            .endpoints
            .first()
            .is_some_and(|who| subject.endpoints.contains(who))
    };
    if let Some(own) = turns.clone().rfind(is_own) {
        return Some(own.event);
    }
    let (mut last, mut seen): (Option<&Row>, Vec<String>) = (None, Vec::new());
    for row in turns {
        if last.is_some_and(|last| row.time.since(last.time) > SETTLED) {
            break;
        }
        if !seen.contains(&row.kind()) {
            seen.push(row.kind());
            last = Some(row);
        }
    }
    // An act without a key moment still has first steps, such as an entry that is appended and never committed.
    let anchor = last.or(rows.iter().find(|row| !row.is_act))?;
    let mut end = anchor;
    for row in rows.iter().filter(|row| row.event > anchor.event) {
        if row.time.since(end.time) > BURST || row.time.since(anchor.time) > SETTLED {
            break;
        }
        if !seen.contains(&row.kind()) {
            seen.push(row.kind());
            end = row;
        }
    }
    Some(end.event)
}

/// The first letters of the longer words, which `refuses` and `refused` share.
fn stems(text: &str) -> Vec<String> {
    let mut stems = Vec::new();
    for word in text
        .split(|letter: char| !letter.is_ascii_alphabetic())
        .filter(|word| word.len() > 3)
    {
        let stem = word[..word.len().min(5)]
            .trim_end_matches('s')
            .to_ascii_lowercase();
        if !FILLERS.contains(&stem.as_str()) && !stems.contains(&stem) {
            stems.push(stem);
        }
    }
    stems
}

/// For each record: 2 if it is on the chain of direct causes of `outcome`, 1 if it happened before it in Lamport's sense, else 0.
fn causality(records: &[Record], outcome: EventId) -> Vec<i32> {
    let mut ranks = vec![0; records.len()];
    let (mut direct, mut cause) = (Some(outcome), None);
    let (mut events, mut ends) = (Vec::new(), Vec::new());
    for (record, rank) in records.iter().zip(&mut ranks).rev() {
        if direct.is_some_and(|event| record.event < event) {
            direct = cause.take();
        }
        events.retain(|event| *event <= record.event);
        if direct == Some(record.event) {
            (*rank, cause) = (2, record.cause);
        } else if events.contains(&record.event)
            || record.who.is_some_and(|who| ends.contains(&who))
        {
            *rank = 1;
        } else {
            continue;
        }
        events.extend(record.cause);
        ends.extend(record.who.filter(|who| !ends.contains(who)));
    }
    ranks
}

/// The place of the row that best tells what came about with `event`.
fn outcome(rows: &[Row], event: EventId) -> Option<usize> {
    let known = &rows[..rows.partition_point(|row| row.event <= event)];
    let last = known.last()?;
    let late = (0..known.len()).filter(|place| last.time.since(rows[*place].time) < LAST_MOMENT);
    late.max_by_key(|place| {
        let row = &rows[*place];
        (
            !row.is_act,
            row.worth + 4 * i32::from(row.event == last.event && row.is_turn),
        )
    })
}

/// Picks the acts, the row that tells the outcome, and the most telling of its causes. The outcome came about with the
/// event `decided`. `subject` and `words` say what the question is about.
pub(super) fn choose(
    mut rows: Vec<Row>,
    records: &[Record],
    decided: EventId,
    subject: &About,
    words: &str,
) -> Vec<Row> {
    let wanted = stems(words);
    for row in &mut rows {
        let own = stems(&format!(
            "{} {}",
            row.text,
            row.why.as_deref().unwrap_or_default()
        ));
        let shared = own.iter().filter(|stem| wanted.contains(stem)).take(3);
        let is_named = row
            .about
            .endpoints
            .first()
            .is_some_and(|who| subject.endpoints.contains(who))
            || subject
                .znode
                .as_ref()
                .is_some_and(|path| row.text.contains(path));
        row.worth += shared.map(|_| 2).sum::<i32>() + 2 * i32::from(is_named);
    }
    let mut chosen = Vec::from_iter(outcome(&rows, decided));
    let Some(last) = rows.last().and_then(|row| outcome(&rows, row.event)) else {
        return rows;
    };
    // The run may go on after the evidence, such as until a client has its answer.
    let is_later = |first: &usize| {
        *first < last
            && (rows[last].worth >= WORTHWHILE
                || rows[last].time.since(rows[*first].time) >= LAST_MOMENT)
    };
    if chosen.first().is_none_or(is_later) {
        chosen.push(last);
    }
    let end = chosen[chosen.len() - 1];
    let ranks = causality(records, rows[end].event);
    for row in &mut rows {
        let rank = ranks.get(records.partition_point(|record| record.event < row.event));
        row.worth += [-3, 1, 3][rank.map_or(0, |rank| *rank as usize)];
    }
    for known in 0..MAX_CUES - 1 {
        let Some(latest) = chosen.get(known).map(|place| &rows[*place]) else {
            break;
        };
        // A step loses its worth if a chosen one says the same, or shows the same moment.
        let (kind, time) = (latest.kind(), latest.time);
        for row in &mut rows {
            row.worth -= 12 * i32::from(row.kind() == kind) + 4 * i32::from(row.time == time);
        }
        if known + 1 < chosen.len() || chosen.len() == MAX_CUES - 1 {
            continue;
        }
        let open = (0..rows.len())
            .rev()
            .filter(|place| !chosen.contains(place) && (*place < end || rows[*place].is_act));
        match open.max_by_key(|place| rows[*place].worth) {
            Some(best) if rows[best].worth >= WORTHWHILE || chosen.len() < 3 => chosen.push(best),
            _ => break,
        }
    }
    let rows = rows.into_iter().enumerate();
    rows.filter(|(place, _)| chosen.contains(place))
        .map(|(_, row)| row)
        .collect()
}
