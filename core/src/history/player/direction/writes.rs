//! The rows for the entry of a write. The protocol's own facts name only its number, and these name the request.

use super::rows::Row;
use super::subjects::Subjects;
use crate::concern::Applied;
use crate::gist::{FactKind, Gist};
use crate::ids::{Endpoint, ServerId};
use crate::sentence::{About, verb};
use crate::sim::World;
use crate::sorting::SharedSort;
use crate::spec::Ability;
use crate::view::List;
use crate::view::causes::{Entry, Request, Trace};
use crate::view::path::commit_words;

pub(super) struct Write<'a> {
    pub(super) trace: &'a Trace,
    pub(super) world: &'a World,
    pub(super) request: &'a Request,
    pub(super) entry: &'a Entry,
}

impl Write<'_> {
    /// `start` is the first moment of the question.
    pub(super) fn rows(&self, start: usize, subjects: &Subjects) -> Vec<Row> {
        let (entry, (name, call)) = (self.entry, self.names());
        let (kind, again, why) = if self.is_retry() {
            (
                FactKind::Retry,
                " again",
                Some("the client's server has passed it on a second time".into()),
            )
        } else {
            (FactKind::Proposal, "", None)
        };
        let mut rows = vec![self.row(
            kind,
            entry.created,
            format!("{} appends {call}{again} as {name}", entry.leader),
            why,
        )];
        rows.extend(self.spread(FactKind::Append, &entry.copies, start));
        rows.extend(self.spread(FactKind::Discard, &entry.deletions, start));
        rows.extend(self.commit());
        // A question about one server's copy turns on when that server applies the entry.
        for moment in entry
            .executions
            .iter()
            .skip(1)
            .filter(|_| self.has_znodes() && entry.result == Some(Applied::Done))
        {
            if let Some(server) = self.trace.moments[*moment]
                .at
                .filter(|server| subjects.endpoints.contains(server))
            {
                let why = "only now does it know that the entry is committed".into();
                rows.push(self.row(
                    FactKind::Effect,
                    *moment,
                    format!("{server} applies {name}, {call}"),
                    Some(why),
                ));
            }
        }
        rows
    }

    /// `entry 3`, and ``A's `create /app` ``.
    fn names(&self) -> (String, String) {
        (
            self.trace.naming.name(self.entry),
            format!(
                "{}'s `{}`",
                self.request.id.client, self.request.operation.text
            ),
        )
    }

    fn is_retry(&self) -> bool {
        self.trace
            .entries_of(self.request)
            .any(|first| first.call == self.entry.call && first.created < self.entry.created)
    }

    /// The other services have facts of their own for the effect of a write.
    fn has_znodes(&self) -> bool {
        self.world.settings().protocol.has(Ability::Znodes)
    }

    fn row(&self, kind: FactKind, moment: usize, text: String, why: Option<String>) -> Row {
        let (entry, key) = (
            self.entry,
            self.request.operation.key.as_ref().map(|(key, _)| key),
        );
        // An entry that is stuck explains to any question why the write has no effect.
        let is_protocol = !matches!(kind, FactKind::Effect | FactKind::Refusal)
            && (entry.commit().is_some() || !self.has_znodes());
        Row {
            moments: vec![moment],
            text,
            why,
            label: self.trace.moments[moment].at.map(|server| match kind {
                FactKind::Proposal | FactKind::Retry => format!("{server} appends"),
                _ if entry.commit() == Some(moment) => format!("{server} commits"),
                _ => format!("{server} applies"),
            }),
            about: About {
                endpoints: Vec::from_iter(self.trace.moments[moment].at),
                znode: key.cloned(),
                entries: self
                    .world
                    .settings()
                    .protocol
                    .runs_raft()
                    .then_some((entry.position, entry.position)),
                message: None,
            },
            gist: Gist {
                call: entry.call,
                is_protocol,
                ..kind.gist().peer(self.request.id.client).key(key)
            },
            is_turn: true,
            is_own: false,
        }
    }

    /// One row for all servers that copy the entry, or for all that delete it.
    fn spread(&self, kind: FactKind, servers: &[(ServerId, usize)], start: usize) -> Option<Row> {
        let recent = servers.iter().filter(|(_, moment)| *moment >= start);
        let (mut who, moments): (Vec<_>, Vec<_>) = recent
            .map(|(server, moment)| (Endpoint::from(*server), *moment))
            .unzip();
        let (last, (name, call)) = (&self.trace.moments[*moments.last()?], self.names());
        who.shared_sort();
        who.dedup();
        let (one, many, why) = match kind {
            FactKind::Append => ("appends", "append", None),
            _ if last.has(FactKind::Act) => ("loses", "lose", Some("it is not on disk")),
            _ => (
                "deletes",
                "delete",
                self.world
                    .settings()
                    .rules
                    .truncate_only_on_conflict
                    .then_some("the leader's log does not have it"),
            ),
        };
        let text = format!(
            "{} {} {name}, {call}",
            List(&who),
            verb(who.len(), one, many)
        );
        let mut row = self.row(kind, moments[0], text, why.map(str::to_owned));
        row.label = Some(format!("{} {}", List(&who), verb(who.len(), one, many)));
        (row.moments, row.about.endpoints) = (moments, who);
        Some(row)
    }

    fn commit(&self) -> Option<Row> {
        let ((clause, why), (_, call)) = (
            commit_words(self.trace, self.world, self.entry)?,
            self.names(),
        );
        let is_second = self
            .trace
            .entries_of(self.request)
            .any(|first| first.result == Some(Applied::Done) && first.created < self.entry.created);
        let (kind, text, why) = match self.entry.result.filter(|_| self.has_znodes()) {
            Some(Applied::Refused(error)) => (
                FactKind::Refusal,
                format!("{clause}, but {call} fails with {error}"),
                Some("so the entry changes nothing".into()),
            ),
            Some(Applied::Duplicate) => (
                FactKind::Refusal,
                format!("{clause}, but does not apply {call} again"),
                Some("it recognises the duplicate".into()),
            ),
            Some(_) => (
                FactKind::Effect,
                format!(
                    "{clause}: {call} takes effect{}",
                    if is_second { " again" } else { "" }
                ),
                why,
            ),
            None => (FactKind::Commit, format!("{clause}: {call}"), why),
        };
        Some(self.row(kind, self.entry.commit()?, text, why))
    }
}
