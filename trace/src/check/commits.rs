//! The rules of commits and applies (§5.3, §5.4.2, §5.4.3).

use super::{Checker, Shown};
use crate::{Index, Logs, MAX_SERVERS, Message, Position, Rule, Server, Term};

/// From each server's confirmed index in a term: the index that a majority has, and the index that the leader may commit.
fn tally(logs: &Logs, term: Term, confirmed: impl ExactSizeIterator<Item = Index>) -> [Index; 2] {
    let indexes = &mut [0; MAX_SERVERS][..confirmed.len()];
    for (slot, index) in indexes.iter_mut().zip(confirmed) {
        *slot = index;
    }
    indexes.sort_unstable();
    let replicated = indexes[(indexes.len() - 1) / 2];
    // An entry of an earlier term is safe once every server has it (§5.4.2).
    let is_old = logs
        .term_at(term, replicated)
        .is_some_and(|own| own != term);
    [replicated, if is_old { indexes[0] } else { replicated }]
}

impl<'a> Checker<'a> {
    /// Counts the confirmation that answers `request`.
    pub(super) fn count_replica(&mut self, request: &Message, reach: Index, has_arrived: bool) {
        let (term, line) = (request.term, self.line);
        let Some(leader) = self.leaders.get_mut(&term) else {
            return;
        };
        if reach > leader.confirmed[request.to].value {
            leader.confirmed[request.to] = Shown { value: reach, line };
            let confirmed = leader.confirmed.iter().map(|index| index.value);
            let [replicated, value] = tally(&self.logs, term, confirmed);
            leader.replicated = replicated;
            let compactable = &mut self.servers[request.from].compactable;
            *compactable = value.max(*compactable);
            self.justified.raise(term, Shown { value, line });
        }
        if has_arrived && reach > leader.heard[request.to] {
            leader.heard[request.to] = reach;
            let [_, value] = tally(&self.logs, term, leader.heard.iter().copied());
            self.heard = self.heard.max(value);
            let is_settled = self.due.value <= self.claimed || self.due.line < leader.first.sent;
            if is_settled && self.logs.term_at(term, value) == Some(term) {
                self.due = Shown { value, line };
            }
        }
    }

    /// Judges a line that treats `index` as committed. The right of any leader up to the term `until` counts, because a
    /// commit need not be announced in the term in which it happened.
    pub(super) fn check_claim(&mut self, term: Term, index: Index, until: Term) {
        self.claimed = self.claimed.max(index);
        if index > self.heard && self.doubt.is_none() {
            let heard = self
                .leaders
                .get(&term)
                .map(|leader| leader.heard.iter().copied());
            let rule = match heard {
                Some(heard) if index <= tally(&self.logs, term, heard.clone())[0] => {
                    Rule::CommitOwnTerm
                }
                _ => Rule::QuorumCommits,
            };
            self.doubt = Some((rule, self.shown(index)));
        }
        if index <= self.justified.index_until(until) || self.servers.len() == 1 {
            return;
        }
        let leader = self.leaders.get(&term);
        let is_replicated = leader.is_some_and(|leader| index <= leader.replicated);
        match self.logs.term_at(term, index).filter(|_| is_replicated) {
            Some(old) => self.accuse(Rule::CommitOwnTerm, |proof| {
                proof.old_term_committed(term, Position { term: old, index })
            }),
            None => self.accuse(Rule::QuorumCommits, |proof| {
                proof.unconfirmed_committed(term, index)
            }),
        }
    }

    /// Judges a message's commit. A deposed leader may repeat a later term's commit index, which names no entry of its old log.
    pub(super) fn announce(&mut self, message: &Message, index: Index) {
        if self.servers[message.from].met.now().value > message.term {
            return self.check_claim(message.term, index, Term::MAX);
        }
        self.check_claim(message.term, index, message.term);
        self.announced.raise(message.term, self.shown(index));
    }

    /// Applies are compared only with each other, because a Raft that hides its no-ops numbers them differently from its log.
    pub(super) fn handle_apply(&mut self, server: Server, index: Index, value: &'a str) {
        self.check_claim(self.servers[server].last_led, index, Term::MAX);
        let (known, first) = *self.applied.entry(index).or_insert((value, self.line));
        if known != value {
            self.accuse(Rule::StateMachineSafety, |proof| {
                proof.applies_differ(index, first, [known, value])
            });
        }
    }
}
