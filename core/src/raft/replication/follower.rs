//! The follower's side of log replication (Raft §5.3): Figure 2, `AppendEntries`, receiver
//! implementation.

use std::sync::Arc;

use crate::ids::ServerId;
use crate::raft::fact::RaftFact;
use crate::raft::io::{Output, Turn, tell};
use crate::raft::log::durable::Write;
use crate::raft::log::position::{Index, LogPosition, Term};
use crate::raft::log::{Entry, Payload};
use crate::raft::message::{AppendOutcome, Message};
use crate::raft::reasons::{AppendRefusal, Conflict};
use crate::raft::role::Role;
use crate::raft::{Check, Replica};

/// An `AppendEntries`, as it arrived.
pub(in crate::raft) struct Offer<P> {
    pub(in crate::raft) leader: ServerId,
    pub(in crate::raft) term: Term,
    /// The entry before the new ones.
    pub(in crate::raft) prev: LogPosition,
    pub(in crate::raft) entries: Vec<Arc<Entry<P>>>,
    /// The leader's commit index.
    pub(in crate::raft) commit: Index,
    pub(in crate::raft) round: u64,
}

impl<P: Payload> Replica<P> {
    /// A leader offers entries, or none to show that it lives.
    pub(in crate::raft) fn handle_append_entries(
        &mut self,
        offer: Offer<P>,
        turn: &mut Turn<'_, P>,
    ) {
        // Two leaders in one term: only a broken rule makes them, and neither follows the other.
        if offer.term == self.hard.term && self.role() == Role::Leader {
            return self.notes.step(|| Check::RivalLeader);
        }
        let leader = offer.leader;
        let heartbeat = offer.entries.is_empty();
        let round = offer.round;
        let mut outcome = if self.is_older_term(offer.term, false) {
            self.refuse_stale_leader(&offer, turn.out);
            AppendOutcome::StaleTerm
        } else {
            self.follow(leader, turn);
            self.variant_clears_vote();
            if heartbeat {
                self.reads.lose_patience(turn.now, self.settings.heartbeat);
            }
            self.save_hard_state(turn.out);
            let (leaders_commit, before) = (offer.commit, self.commit_index);
            let outcome = self.take_entries(offer, turn.out);
            self.note_lag(leaders_commit, before, turn.now);
            outcome
        };
        if heartbeat && self.has_withdrawn() {
            return;
        }
        if heartbeat && let AppendOutcome::Accepted { match_index } = &mut outcome {
            *match_index = self.acknowledged_at_once(*match_index);
        }
        let awaited = match outcome {
            AppendOutcome::Accepted { match_index } => self.storage.awaits_entries(match_index),
            AppendOutcome::Rejected { .. } | AppendOutcome::StaleTerm => {
                self.storage.awaits_hard_state()
            }
        };
        let reply = Message::AppendEntriesReply {
            term: self.hard.term,
            heartbeat,
            round,
            outcome,
        };
        self.send_when_durable(awaited, leader, reply, turn.out);
    }

    /// How far a heartbeat that agrees with the log through `match_index` is answered: as far as the
    /// disk is, and now. A leader that asks after entries which a slow disk has yet to write would
    /// otherwise hear nothing, and take a majority that writes for one that is gone (§6.2 of the
    /// dissertation).
    fn acknowledged_at_once(&self, match_index: Index) -> Index {
        let durable = self.storage.durable_index();
        if self.rules.sync_before_reply && durable < self.log.last_index() {
            match_index.min(durable)
        } else {
            match_index
        }
    }

    /// "If a server receives a request with a stale term number, it rejects the request"
    /// (Raft §5.1). The term in the reply is what the old leader needs to hear.
    fn refuse_stale_leader(&self, offer: &Offer<P>, out: &mut Vec<Output<P>>) {
        let refusal = AppendRefusal::StaleTerm {
            theirs: offer.term,
            mine: self.hard.term,
        };
        let from = offer.leader;
        tell(out, RaftFact::AppendRejected { from, refusal });
    }

    fn take_entries(&mut self, offer: Offer<P>, out: &mut Vec<Output<P>>) -> AppendOutcome {
        // A late message begins among entries that every leader has, so it needs no check.
        let (prev, commit) = (offer.prev.index, self.commit_index);
        let is_late = prev < commit && prev < self.trusted_index();
        if self
            .notes
            .exception(is_late, || Check::BeforeCommit { prev, commit })
        {
            let mut match_index = self.trusted_index();
            // Under a changed rule, a reply to a heartbeat must not let the leader commit entries that may differ.
            if !self.has_safe_rules() {
                let last_new = Index::new(prev.number() + offer.entries.len() as u64);
                match_index = match_index.min(last_new.max(offer.commit));
            }
            return match self.conflicts_with_base(&offer) {
                Some(refusal) => self.refuse(&offer, refusal, out),
                None => AppendOutcome::Accepted { match_index },
            };
        }
        if let Some(refusal) = self.fails_consistency_check(&offer) {
            return self.refuse(&offer, refusal, out);
        }
        let last_new = Index::new(offer.prev.index.number() + offer.entries.len() as u64);
        let Offer {
            leader,
            prev,
            mut entries,
            commit,
            ..
        } = offer;
        let agreeing = self.truncate_conflicting(leader, prev.index, &entries, out);
        let check = || Check::NewEntries {
            first: Index::new(prev.index.number() + agreeing as u64 + 1),
            last: last_new,
            offered: entries.len(),
        };
        if self.notes.check(agreeing < entries.len(), check) {
            entries.drain(..agreeing);
            self.append_from_leader(leader, entries, out);
        }
        // Only a variant accepts a message that ends beyond the log, and a missing entry cannot be applied.
        self.learn_commit(leader, commit, last_new.min(self.log.last_index()), out);
        AppendOutcome::Accepted {
            match_index: last_new,
        }
    }

    /// The last entry that this server confirms to a leader without comparing it.
    ///
    /// Every leader has the committed entries (Raft §5.4.3), but that proof needs every rule. If a rule is changed,
    /// the server compares all that Figure 2 compares. Only the entries that have left its log cannot be compared.
    fn trusted_index(&self) -> Index {
        if self.has_safe_rules() {
            self.commit_index
        } else {
            self.log.base().index
        }
    }

    pub(in crate::raft) fn has_safe_rules(&self) -> bool {
        self.settings.algorithm.variant.is_none() && self.rules.protect_the_log()
    }

    /// Under a changed rule: a refusal if the leader's entry differs from the last one that has left this log. The server
    /// can no longer replace that entry, and must not confirm it.
    fn conflicts_with_base(&self, offer: &Offer<P>) -> Option<AppendRefusal> {
        let base = self.log.base();
        let theirs = offer
            .entries
            .iter()
            .find(|entry| entry.index == base.index)?;
        (theirs.term != base.term && !self.has_safe_rules()).then(|| AppendRefusal::Differs {
            prev: theirs.position(),
            mine: base.term,
        })
    }

    /// "If the follower does not find an entry in its log with the same index and term, then it
    /// refuses the new entries": with it, Log Matching holds by induction (Raft §5.3).
    fn fails_consistency_check(&mut self, offer: &Offer<P>) -> Option<AppendRefusal> {
        let prev = offer.prev;
        let mine = self.log.term_at(prev.index);
        let matches = mine == Some(prev.term);
        if !matches && self.variant_ignores_mismatch(prev, offer.entries.is_empty()) {
            return None;
        }
        let check = || Check::Matches {
            prev,
            mine,
            last: self.log.last_index(),
        };
        if self.notes.check(matches, check) {
            return None;
        }
        match mine {
            Some(mine) => Some(AppendRefusal::Differs { prev, mine }),
            None => Some(AppendRefusal::Missing {
                prev,
                last: self.log.last_index(),
            }),
        }
    }

    /// Refuses an offer, with the hint of [`AppendOutcome::Rejected`].
    fn refuse(
        &self,
        offer: &Offer<P>,
        refusal: AppendRefusal,
        out: &mut Vec<Output<P>>,
    ) -> AppendOutcome {
        let fact = RaftFact::AppendRejected {
            from: offer.leader,
            refusal,
        };
        tell(out, fact);
        let LogPosition { term, index } = offer.prev;
        let hint =
            (self.variant_hint(term)).unwrap_or_else(|| self.log.last_place_to_agree(index, term));
        AppendOutcome::Rejected {
            prev_index: index,
            hint_index: hint.index,
            hint_term: hint.term,
        }
    }

    /// "If an existing entry conflicts with a new one (same index but different terms), delete
    /// the existing entry and all that follow it" (Figure 2); and only then, because the message
    /// may be older than entries that the follower has stored, and acknowledged, since. Says how
    /// many of `entries` are in the log already.
    fn truncate_conflicting(
        &mut self,
        leader: ServerId,
        prev: Index,
        entries: &[Arc<Entry<P>>],
        out: &mut Vec<Output<P>>,
    ) -> usize {
        let agreeing = if self.rules.truncate_only_on_conflict {
            self.log.agreeing(entries)
        } else {
            0
        };
        let conflict = entries.get(agreeing).and_then(|new| {
            let mine = self.log.term_at(new.index)?;
            (mine != new.term).then_some(Conflict {
                index: new.index,
                mine,
                theirs: new.term,
            })
        });
        let (through, is_enforced) = (self.log.last_index(), self.rules.truncate_only_on_conflict);
        let from = match conflict {
            Some(conflict) => conflict.index,
            None if is_enforced => through.next(),
            None => prev.next(),
        };
        let check = || Check::Conflicts {
            conflict,
            from,
            through,
            is_enforced,
        };
        if self.notes.check(from <= through, check) {
            self.log.truncate(from);
            let token = self.storage.truncate(from);
            let write = Write::Truncate { from };
            out.push(Output::Persist { token, write });
            let fact = RaftFact::Truncated {
                from,
                through,
                conflict,
                leader,
            };
            tell(out, fact);
            self.follow_configurations(out);
        }
        agreeing
    }

    /// "Append any new entries not already in the log" (Figure 2).
    fn append_from_leader(
        &mut self,
        leader: ServerId,
        entries: Vec<Arc<Entry<P>>>,
        out: &mut Vec<Output<P>>,
    ) {
        if entries.is_empty() {
            return;
        }
        // The fact names one term, and a batch may span several.
        for run in entries.chunk_by(|one, next| one.term == next.term) {
            let fact = RaftFact::Appended {
                first: run[0].index,
                last: run[run.len() - 1].index,
                term: run[0].term,
                from: Some(leader),
            };
            tell(out, fact);
        }
        self.append(entries, out);
    }

    /// Adds entries to the log in memory and hands them to the disk.
    pub(in crate::raft) fn append(
        &mut self,
        entries: Vec<Arc<Entry<P>>>,
        out: &mut Vec<Output<P>>,
    ) {
        self.log.append(entries.iter().cloned());
        let token = self.storage.append(self.log.last_index());
        let write = Write::Append { entries };
        out.push(Output::Persist { token, write });
        self.follow_configurations(out);
    }
}
