//! Chooses the few rows that explain an outcome.
//!
//! Which rows *can* explain it is exact: those in its causal past. Which of them fit into six steps is a ranking, by the
//! kind of each fact and by its subjects.

use super::MAX_CUES;
use super::rows::Row;
use super::subjects::Subjects;
use crate::gist::FactKind;
use crate::ids::Endpoint;
use crate::script::Fact;
use crate::view::causes::Trace;

/// A row with fewer points is shown only in a short list.
const WORTHWHILE: i32 = 7;

pub(super) struct Choice<'a> {
    pub(super) trace: &'a Trace,
    pub(super) subjects: &'a Subjects,
    /// Whether the system is a service above a replication protocol.
    pub(super) has_layers: bool,
    /// Whether the only acts are direct writes, whose replication is then the whole story.
    pub(super) is_replication: bool,
    /// The moments at which a part of the answer came true, or a request of the question was answered.
    pub(super) outcomes: &'a [usize],
}

impl Choice<'_> {
    /// The question's acts, a row for each outcome, and the most telling of their causes: their places in `rows`, the best first.
    pub(super) fn choose(&self, rows: &[Row<'_>]) -> Vec<usize> {
        let trace = self.trace;
        // The question was judged at the last moment, on what its subjects had heard by then.
        let mut goals = self.outcomes.to_vec();
        goals.extend(trace.len().checked_sub(1));
        let causes = trace.causes(&goals);
        goals.extend(self.subjects.endpoints.iter().filter_map(|end| {
            trace
                .moments
                .iter()
                .rposition(|moment| moment.at == Some(*end))
        }));
        let past = trace.past(&goals);
        let is_in = |marks: &[bool], row: &Row<'_>| row.moments.iter().any(|moment| marks[*moment]);
        // What follows the last outcome explains it less than what has led to it, unless it changes or refuses something.
        let is_late = |row: &Row<'_>| {
            let is_after = |last: &usize| row.moments[0] > *last;
            !matches!(row.gist.kind, FactKind::Effect | FactKind::Refusal)
                && self.outcomes.iter().max().is_some_and(is_after)
        };
        let points = |row: &Row<'_>| {
            // A fault or a lost message acts by silence, so it is in nobody's past. A violation can join facts
            // that know nothing of each other.
            let may_matter = self
                .subjects
                .has_claim(|fact| matches!(fact, Fact::Violated(_)))
                || is_in(&past, row)
                || matches!(row.gist.kind, FactKind::Act | FactKind::Loss)
                || self.subjects.relevance(row) > 0;
            Some(
                self.worth(row).filter(|_| {
                    may_matter && !(is_late(row) && row.gist.kind == FactKind::Recovery)
                })? + self.subjects.relevance(row)
                    + 3 * i32::from(is_in(&causes, row))
                    - 3 * i32::from(is_late(row)),
            )
        };
        let mut points: Vec<_> = rows.iter().map(points).collect();
        for outcome in self.outcomes {
            let best = (0..rows.len())
                .filter(|row| rows[*row].moments.contains(outcome) && !rows[*row].is_own)
                .max_by_key(|row| points[*row]);
            if let Some(Some(points)) = best.map(|best| &mut points[best]) {
                *points += 20;
            }
        }
        let mut chosen = Vec::new();
        while chosen.len() < MAX_CUES
            && let Some(best) = (0..rows.len()).max_by_key(|row| points[*row])
            && points[best]
                .take()
                .is_some_and(|points| points >= WORTHWHILE || points >= chosen.len() as i32 + 3)
        {
            chosen.push(best);
            for (row, points) in rows.iter().zip(&mut points) {
                *points = points.map(|points| points - repetition(&rows[best], row));
            }
        }
        chosen
    }

    /// Makes room for a cause from before the question, which says more than a stage on the way to an election or an answer.
    pub(super) fn drop_minor(&self, rows: &[Row<'_>], chosen: &mut Vec<usize>) {
        use FactKind::{Campaign, Connection, Reply, Vote};
        let is_minor = |place: &usize| {
            let row = &rows[*place];
            matches!(row.gist.kind, Vote | Campaign | Connection | Reply)
                && self.subjects.relevance(row) == 0
        };
        if let Some(minor) = chosen.iter().rposition(is_minor) {
            chosen.remove(minor);
        }
    }

    /// The points for the kind of a row. `None` if it belongs to another layer than the question.
    fn worth(&self, row: &Row<'_>) -> Option<i32> {
        use FactKind::{
            Act, Answer, Append, Campaign, Commit, Connection, Discard, Effect, Expiry,
            Invalidation, Loss, Notification, Other, Proposal, Recovery, Refusal, Reply, Request,
            Retry, Status, StepDown, Timeout, Victory, Vote, Wait,
        };
        let kind = row.gist.kind;
        let is_below = row.gist.is_protocol
            && !self.subjects.is_protocol
            && !matches!(kind, Victory | Discard | Retry | Wait | Other);
        let is_bystander =
            matches!(row.actor(), Some(Endpoint::Client(_))) && self.subjects.relevance(row) == 0;
        let is_above = self.has_layers
            && self.subjects.is_protocol
            && !self.subjects.claims.is_empty()
            && !row.gist.is_protocol
            && !matches!(kind, Act | Discard)
            && !self.subjects.has_key(row.gist.key.as_ref());
        let request = self.trace.request_ended_at(row.moment());
        // The effect of a write has a row of its own, so its confirmation adds little, unless a later request has waited for it.
        let confirms = request.is_some_and(|request| {
            request.is_ok()
                && request.write.is_some()
                && request.calls.len() == 1
                && !self
                    .trace
                    .requests
                    .iter()
                    .any(|later| later.queues_behind(request) && later.write.is_none())
        });
        let has_failed = request.is_some_and(|request| !request.is_ok());
        let worth = match kind {
            _ if is_below || is_above => return None,
            Answer if confirms => -3,
            Answer if has_failed && !self.subjects.has(row.actor()) => 0,
            // A vote that elects no leader would suggest progress.
            Vote if self.subjects.claims.contains(&(Fact::Leader, false)) => return None,
            // Without a log, every replica stores its own copy, and only the key moments among those are news.
            Effect if !self.has_layers => {
                if row.is_turn {
                    9
                } else {
                    -3
                }
            }
            Recovery if row.is_turn => 6,
            Append | Commit if self.is_replication => 7,
            Wait => 10,
            Refusal => 8,
            Act if row.is_own => 60,
            Act => 9,
            Victory | Discard | Expiry | Notification | Retry => 7,
            Status | Timeout | StepDown | Effect => 6,
            Recovery | Answer | Request | Vote => 5,
            Other
                if row.gist.is_protocol
                    && !self.subjects.is_protocol
                    && self.subjects.relevance(row) == 0 =>
            {
                return None;
            }
            Other | Reply | Invalidation => 4 + i32::from(row.is_turn),
            Campaign => 4,
            Connection if row.gist.is_protocol && !self.subjects.claims.is_empty() => return None,
            Proposal | Append | Connection => 3,
            Loss if !self.has_layers => 4,
            Commit | Loss => 2,
            _ => return None,
        };
        Some(worth - 3 * i32::from(is_bystander && kind != Act))
    }
}

/// The points that a row loses once a row of its kind is chosen.
fn repetition(chosen: &Row<'_>, row: &Row<'_>) -> i32 {
    match row.gist.kind {
        _ if chosen.is_like(row) => 12,
        // Under Zab, the row of a commit can tell the victory as well.
        FactKind::Victory
            if chosen.gist.kind == FactKind::Effect && chosen.moments[0] == row.moment() =>
        {
            12
        }
        // A refusal explains a defeat, and not a victory.
        FactKind::Refusal
            if chosen.gist.kind == FactKind::Victory && row.gist.peer == chosen.actor() =>
        {
            12
        }
        kind if kind != chosen.gist.kind || row.gist.is_protocol != chosen.gist.is_protocol => 0,
        FactKind::Act | FactKind::Other => 0,
        FactKind::Effect | FactKind::Answer | FactKind::Status | FactKind::Recovery => 1,
        FactKind::Retry | FactKind::Vote | FactKind::Campaign | FactKind::Reply => 4,
        _ if chosen.actor() == row.actor() => 4,
        _ => 2,
    }
}
