//! What an onlooker remembers of Raft's logs, to tell when a follower catches up and when a deleted write returns.

use std::ops::RangeInclusive;

use super::diagnosis::Finding;
use super::fate::Decision;
use super::network::in_flight::{Death, Tag};
use super::{DirectWrite, Fact, World};
use crate::concern::CallKey;
use crate::ids::{Endpoint, ServerId};
use crate::raft::{Content, Index, RaftFact, Role, SnapshotFact, Term, Variant};

/// Only the latest deleted writes are remembered, because every keyframe has its own list.
const MAX_DELETED: usize = 16;

/// A leader's log reached this far when it was elected, or when one of its messages last failed to reach a follower.
#[derive(Clone, Copy, Debug)]
pub(super) struct Missed {
    term: Term,
    last: Index,
    /// The first entry that the follower has appended since.
    first: Option<Index>,
}

impl World {
    /// Notes what a follower misses while it is down or cut off, or by a command that drops a message. A random loss is no news.
    pub(super) fn note_missed(&mut self, message: Tag, why: Death) {
        if let (Endpoint::Server(from), Endpoint::Server(to)) = (message.from, message.to)
            && matches!(why, Death::Cut | Death::DeadServer | Death::Dropped)
            && let Some(leader) = self
                .replica(from)
                .filter(|from| from.role() == Role::Leader)
        {
            let (term, last) = (leader.term(), leader.log().last_index());
            if (self.past.missed.get(&to)).is_none_or(|known| known.term <= term) {
                self.past.missed.insert(
                    to,
                    Missed {
                        term,
                        last,
                        first: None,
                    },
                );
            }
        }
    }

    /// Notes what a Raft server's fact means for the repair of logs.
    pub(super) fn note_repair(&mut self, server: ServerId, fact: &RaftFact) {
        match *fact {
            RaftFact::Truncated { from, through, .. } => {
                self.note_deleted_writes(server, from, through);
            }
            RaftFact::BecameLeader { term, .. } => self.note_lacking(server, term),
            RaftFact::Appended {
                first,
                from: Some(_),
                ..
            } => {
                if let Some(missed) = self.past.missed.get_mut(&server) {
                    missed.first.get_or_insert(first);
                }
            }
            _ => {}
        }
    }

    /// Notes the servers that lack entries which a new leader has from earlier terms.
    fn note_lacking(&mut self, leader: ServerId, term: Term) {
        let Some(log) = self.replica(leader).map(crate::raft::AnyReplica::log) else {
            return;
        };
        let last = log.last_index();
        let mut terms = (1..=last.number())
            .rev()
            .map_while(|index| Some((index, log.term_at(Index::new(index))?)));
        let Some((index, old)) = terms.find(|(_, own)| *own < term) else {
            return;
        };
        for server in (1..=self.servers()).map(ServerId::new) {
            let entry = self.log_entry(server, index);
            if self.log_base(server) < index
                && entry.is_none_or(|entry| entry.id.term != old.number())
            {
                self.past.missed.insert(
                    server,
                    Missed {
                        term,
                        last,
                        first: None,
                    },
                );
            }
        }
    }

    /// Finds the moment at which a follower gets the last entry that it has missed.
    pub(super) fn diagnose_catch_up(&self, server: ServerId, fact: &Fact) -> Option<Finding> {
        let Fact::Raft(RaftFact::Appended {
            first,
            last,
            from: Some(leader),
            ..
        }) = *fact
        else {
            return None;
        };
        // Without the check of terms, logs that end alike may differ earlier.
        if self.settings.raft.algorithm.variant == Some(Variant::IndexOnlyCheck) {
            return None;
        }
        let (missed, replica) = (self.past.missed.get(&server)?, self.replica(server)?);
        let through = replica.log().last_index();
        (missed.term == replica.term() && (first..=last).contains(&missed.last)).then_some(
            Finding::CaughtUp {
                leader,
                first: missed.first?,
                through,
            },
        )
    }

    /// Remembers the clients' writes that one of ZooKeeper's servers deletes. Its disk still has them.
    fn note_deleted_writes(&mut self, server: ServerId, from: Index, through: Index) {
        let Some(disk) = self.nodes[server.position()].disk.image().raft() else {
            return;
        };
        let deleted = &mut self.past.deleted_writes;
        for index in from.number()..=through.number() {
            if let Some(entry) = disk.log.get(Index::new(index))
                && let Content::Command(command) = &entry.content
                && let Some(call) = command.call()
            {
                deleted.push((server, index, (call, entry.term)));
            }
        }
        deleted.drain(..deleted.len().saturating_sub(MAX_DELETED));
    }

    /// Finds the overruled direct writes in a log that a snapshot has just replaced. The server's disk still has them.
    pub(super) fn diagnose_discarded_writes(
        &self,
        server: ServerId,
        fact: &Fact,
    ) -> Option<Finding> {
        let Fact::Raft(RaftFact::Snapshot(SnapshotFact::Installed { had, .. })) = *fact else {
            return None;
        };
        let log = self.raft_disk(server)?.log;
        let is_lost = |write: &&DirectWrite| {
            let term = log.term_at(Index::new(write.entry.position));
            write.decision == Some(Decision::Overruled)
                && write.entry.position <= had.index.number()
                && term.is_some_and(|term| term.number() == write.entry.id.term)
        };
        let count = self.direct_writes().iter().filter(is_lost).count();
        (count > 0).then_some(Finding::Discarded(count))
    }

    /// The committed direct writes among the entries that a server has just deleted. Its disk still has them.
    pub(crate) fn deleted_committed_writes(
        &self,
        server: ServerId,
        indexes: RangeInclusive<u64>,
    ) -> Vec<DirectWrite> {
        let disk = self.nodes[server.position()].disk.image().raft();
        let writes = indexes.filter_map(|index| {
            let Content::Command(command) = &disk?.log.get(Index::new(index))?.content else {
                return None;
            };
            self.direct_write(command.call()?.direct_number()?).copied()
        });
        let committed = writes.filter(|write| write.decision == Some(Decision::Committed));
        committed.collect()
    }

    /// The writes that a server has lately deleted after index `kept`, each with the term of its entry.
    pub(crate) fn deleted_writes(&self, server: ServerId, kept: u64) -> Vec<(CallKey, Term)> {
        let all = self.past.deleted_writes.iter();
        let own = all.filter(|(by, index, _)| *by == server && *index > kept);
        own.map(|(.., write)| *write).collect()
    }
}
