//! The rows for the entry of a write. The protocol's own facts name only its number, and these name the request.

use super::rows::Row;
use super::subjects::Subjects;
use crate::concern::Applied;
use crate::gist::{FactKind, Gist};
use crate::ids::{Endpoint, ServerId};
use crate::sentence::About;
use crate::sim::World;
use crate::sorting::distinct;
use crate::spec::Ability;
use crate::view::causes::{Entry, Request, Trace};
use crate::view::path::commit_fact;
use crate::view::story::words::steps::{EntryStage, Step};

pub(super) struct Write<'a> {
    pub(super) trace: &'a Trace,
    pub(super) world: &'a World,
    pub(super) request: &'a Request,
    pub(super) entry: &'a Entry,
}

impl<'a> Write<'a> {
    /// `start` is the first moment of the question.
    pub(super) fn rows(&self, start: usize, subjects: &Subjects) -> Vec<Row<'a>> {
        let (trace, entry) = (self.trace, self.entry);
        let is_retry = (trace.entries_of(self.request))
            .any(|first| first.call == entry.call && first.created < entry.created);
        let mut rows = vec![if is_retry {
            self.row(FactKind::Retry, EntryStage::Retried, entry.created)
        } else {
            self.row(FactKind::Proposal, EntryStage::Proposed, entry.created)
        }];
        rows.extend(self.spread(FactKind::Append, &entry.copies, start));
        rows.extend(self.spread(FactKind::Discard, &entry.deletions, start));
        let kind = match entry.result.filter(|_| self.has_znodes()) {
            Some(Applied::Refused(_) | Applied::Duplicate) => FactKind::Refusal,
            Some(_) => FactKind::Effect,
            None => FactKind::Commit,
        };
        let commit = commit_fact(trace, entry).and(entry.commit());
        rows.extend(commit.map(|moment| self.row(kind, EntryStage::Committed, moment)));
        // A question about one server's copy turns on when that server applies the entry.
        if self.has_znodes() && entry.result == Some(Applied::Done) {
            let later = entry.executions.iter().skip(1);
            let asked = later.filter(|moment| subjects.has(trace.moments[**moment].at));
            rows.extend(
                asked.map(|moment| self.row(FactKind::Effect, EntryStage::Applied, *moment)),
            );
        }
        rows
    }

    /// The other services have facts of their own for the effect of a write.
    fn has_znodes(&self) -> bool {
        self.world.settings().protocol.has(Ability::Znodes)
    }

    fn row(&self, kind: FactKind, stage: EntryStage, moment: usize) -> Row<'a> {
        let (entry, request) = (self.entry, self.request);
        let key = request.operation.key.as_ref().map(|(key, _)| key);
        // An entry that is stuck explains to any question why the write has no effect.
        let is_protocol = !matches!(kind, FactKind::Effect | FactKind::Refusal)
            && (entry.commit().is_some() || !self.has_znodes());
        let has_indexes = self.world.settings().protocol.runs_raft();
        Row {
            moments: vec![moment],
            step: Step::Entry(request, entry, stage),
            about: About {
                endpoints: Vec::from_iter(self.trace.moments[moment].at),
                znode: key.cloned(),
                entries: has_indexes.then_some((entry.position, entry.position)),
                message: None,
            },
            gist: Gist {
                call: entry.call,
                is_protocol,
                ..kind.gist().peer(request.id.client).key(key)
            },
            is_turn: true,
            is_own: false,
        }
    }

    /// One row for all servers that copy the entry, or for all that delete it.
    fn spread(
        &self,
        kind: FactKind,
        servers: &[(ServerId, usize)],
        start: usize,
    ) -> Option<Row<'a>> {
        let recent = servers.iter().filter(|(_, moment)| *moment >= start);
        let who = distinct(recent.clone().map(|(server, _)| Endpoint::from(*server)));
        let moments: Vec<_> = recent.map(|(_, moment)| *moment).collect();
        let stage = match kind {
            FactKind::Append => EntryStage::Copied,
            _ => EntryStage::of_loss(self.trace, *moments.last()?),
        };
        let mut row = self.row(kind, stage, *moments.first()?);
        (row.moments, row.about.endpoints) = (moments, who);
        Some(row)
    }
}
