//! The usual mistakes of a tracer, which make a correct server seem to break a rule.

use super::{Checker, Violation};
use crate::model::{Answer, KeyUse};
use crate::read::Problem;
use crate::{Body, EventKind, Position, ReadError, Rule, Server};

/// A network may well lose fewer replies than this, all in a row.
const MANY_REPLIES: usize = 10;

impl Checker<'_> {
    /// Fails if the trace itself may have caused the violation.
    pub(super) fn check_tracer(
        &self,
        server: Server,
        violation: Violation,
    ) -> Result<(), ReadError> {
        self.check_silence_while_down(server)?;
        match violation {
            Violation::TooFewVotes { term } => self.check_arrivals(|answer| {
                answer.is_vote() && (answer.request.from, answer.request.term) == (server, term)
            })?,
            Violation::UnconfirmedCommitted { index, .. }
            | Violation::OldTermCommitted {
                entry: Position { index, .. },
                ..
            } => {
                self.check_arrivals(|answer| !answer.is_vote() && answer.reach >= index)?;
            }
            _ => {}
        }
        match violation.rule() {
            // A vote request that gives the log's length, with a dummy entry, shifts every log that is derived from it.
            Rule::VoteUpToDate
            | Rule::AcknowledgedStays
            | Rule::LogMatching
            | Rule::LeaderCompleteness
            | Rule::CommitOwnTerm
                if self.preloaded.value > 0 =>
            {
                Err(Problem::LogNotEmpty.at(self.preloaded.line))
            }
            Rule::ConsistencyCheck
            | Rule::LogMatching
            | Rule::CommitOwnTerm
            | Rule::QuorumCommits => self.check_optional_keys(),
            _ => Ok(()),
        }
    }

    /// Fails if an optional key is misnamed, or if followers keep accepting appends that make no sense without it.
    fn check_optional_keys(&self) -> Result<(), ReadError> {
        self.check_key(
            "prev",
            self.trace.prev_key,
            |body| matches!(body, Body::Append { commit, .. } if *commit > body.end().index),
        )?;
        self.check_key(
            "entries",
            self.trace.entries_key,
            |body| matches!(body, Body::Append { prev, .. } if prev.index > 0),
        )
    }

    fn check_key(
        &self,
        name: &'static str,
        key: KeyUse,
        needs_key: fn(&Body) -> bool,
    ) -> Result<(), ReadError> {
        let line = match key {
            KeyUse::Used => None,
            KeyUse::Misnamed(line) => Some(line),
            KeyUse::Never => {
                let mut accepted = self
                    .trace
                    .messages
                    .iter()
                    .filter_map(|reply| self.trace.answer(reply))
                    .filter(|answer| answer.is_positive && needs_key(&answer.request.body));
                let first = accepted.next().map(|answer| answer.request.sent);
                first.filter(|_| 1 + accepted.count() >= MANY_REPLIES)
            }
        };
        line.map_or(Ok(()), |line| Err(Problem::KeyNeverUsed(name).at(line)))
    }

    fn check_silence_while_down(&self, server: Server) -> Result<(), ReadError> {
        let mut crash = None;
        let events = self.trace.between(0, self.line + 1).iter();
        for event in events.filter(|event| self.trace.actor(event) == server) {
            match (&event.kind, crash) {
                (EventKind::Crash(_), _) => crash = Some(event.line),
                (EventKind::Start(_), _) => crash = None,
                (kind, Some(crash))
                    if matches!(kind, EventKind::Send(_)) || event.line == self.line =>
                {
                    return Err(Problem::ActsWhileDown(crash).at(event.line));
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Looks for signs that a reply which would excuse the server did arrive, although no line says so.
    fn check_arrivals(&self, would_excuse: impl Fn(&Answer) -> bool) -> Result<(), ReadError> {
        let trace = self.trace;
        let answers = || {
            trace
                .messages
                .iter()
                .filter_map(|reply| trace.answer(reply))
        };
        let is_missing =
            |answer: &Answer| answer.reply.received.is_none_or(|line| line > self.line);
        let missing = answers()
            .find(|answer| answer.is_positive && is_missing(answer) && would_excuse(answer));
        let Some(sent) = missing.map(|answer| answer.reply.sent) else {
            return Ok(());
        };
        if answers().count() >= MANY_REPLIES
            && answers().all(|answer| answer.reply.received.is_none())
        {
            return Err(Problem::RepliesNeverArrive.at(sent));
        }
        let fragment = trace
            .fragments
            .iter()
            .rfind(|line| (sent..self.line).contains(line));
        fragment.map_or(Ok(()), |line| Err(Problem::Fragment.at(*line)))
    }
}
