//! The rules of commits and applies (§5.3, §5.4.2, §5.4.3).

use super::{Checker, Violation};
use crate::{Index, Message, Position, Server, Term};

impl<'a> Checker<'a> {
    /// Notes that the confirmation which answers `request` has reached the leader.
    pub(super) fn count_replica(&mut self, request: &Message, reach: Index) {
        let confirmation = self.shown(reach);
        let leader = self.leaders.get_mut(&request.term);
        let Some(leader) = leader.filter(|leader| reach > leader.confirmed[request.to].value)
        else {
            return;
        };
        leader.confirmed[request.to] = confirmation;
        let mut indexes: Vec<Index> = leader.confirmed.iter().map(|index| index.value).collect();
        indexes.sort_unstable();
        leader.replicated = indexes[indexes.len() - self.trace.majority()];
        let entry_term = self.logs.term_at(request.term, leader.replicated);
        // An entry of an earlier term is safe once every server has it (§5.4.2).
        let is_old = entry_term.is_some_and(|term| term != request.term);
        let justified = if is_old {
            indexes[0]
        } else {
            leader.replicated
        };
        let compactable = &mut self.servers[request.from].compactable;
        *compactable = justified.max(*compactable);
        self.justified.raise(request.term, self.shown(justified));
        if !is_old && justified > self.due.value {
            self.due = self.shown(justified);
        }
    }

    /// Judges a line that treats `index` as committed. Any leader's right counts, because a commit need not be announced
    /// in the term in which it happened.
    pub(super) fn check_claim(&mut self, term: Term, index: Index) {
        self.claimed = self.claimed.max(index);
        let justified = self.justified.index_until(Term::MAX);
        if index <= justified.max(self.preloaded.value) || self.servers.len() == 1 {
            return;
        }
        let is_replicated = self
            .leaders
            .get(&term)
            .is_some_and(|leader| index <= leader.replicated);
        self.violations.push(
            match self.logs.term_at(term, index).filter(|_| is_replicated) {
                Some(old) => Violation::OldTermCommitted {
                    term,
                    entry: Position { term: old, index },
                },
                None => Violation::UnconfirmedCommitted { term, index },
            },
        );
    }

    /// Notes a message's commit. A deposed leader may repeat a later term's commit index, which names no entry of its old log.
    pub(super) fn announce(&mut self, message: &Message, index: Index) {
        let has_learned = index <= self.servers[message.from].compactable;
        if !has_learned || self.is_justified(message.term, index) {
            self.announced.raise(message.term, self.shown(index));
        }
    }

    /// Whether the leader of this term or an earlier one has had the right to commit `index`.
    pub(super) fn is_justified(&self, term: Term, index: Index) -> bool {
        index <= self.justified.index_until(term)
    }

    /// Applies are compared only with each other, because a Raft that hides its no-ops numbers them differently from its log.
    pub(super) fn handle_apply(&mut self, server: Server, index: Index, value: &'a str) {
        self.check_claim(self.servers[server].last_led, index);
        let (known, first) = *self.applied.entry(index).or_insert((value, self.line));
        if known != value {
            self.violations.push(Violation::AppliesDiffer {
                index,
                first,
                values: [known, value],
            });
        }
    }
}
