//! The log of each term's leader, from its vote request alone.

use crate::{Index, Position, Term};
use std::collections::BTreeMap;

/// The leaders' logs, as a tree. A leader only appends (§5.3), so its log is an earlier leader's up to the `last` of its
/// vote request, and then entries of its own term.
#[derive(Debug, Default)]
pub struct Logs {
    branches: Vec<Branch>,
    by_term: BTreeMap<Term, usize>,
}

#[derive(Debug)]
struct Branch {
    term: Term,
    /// The last index that the leader inherited. It falls from each branch to its parent.
    base: Index,
    /// The branch that holds the entry at `base`; the branch itself if there is none or it is unknown.
    parent: usize,
    /// A farther ancestor, which makes a lookup logarithmic in the number of terms (Myers's skew-binary jump pointers).
    jump: usize,
    depth: usize,
}

impl Logs {
    /// The term of the entry at `index` in the log of the leader of `term`, if that log gets so long. `None` if unknown.
    pub fn term_at(&self, term: Term, index: Index) -> Option<Term> {
        Some(self.branches[self.owner(term, index)?].term)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.branches.is_empty()
    }

    pub(super) fn insert(&mut self, term: Term, last: Position) {
        let place = self.branches.len();
        let mut branch = Branch {
            term,
            base: last.index,
            parent: place,
            jump: place,
            depth: 0,
        };
        if let Some(owner) = self
            .owner(last.term, last.index)
            .filter(|_| last.term < term)
        {
            let parent = &self.branches[owner];
            let ancestor = &self.branches[parent.jump];
            let is_balanced =
                parent.depth + self.branches[ancestor.jump].depth == 2 * ancestor.depth;
            branch.parent = owner;
            branch.jump = if is_balanced { ancestor.jump } else { owner };
            branch.depth = parent.depth + 1;
        }
        self.branches.push(branch);
        self.by_term.insert(term, place);
    }

    fn owner(&self, term: Term, index: Index) -> Option<usize> {
        // Nearly every line is about the newest term, which needs no search.
        let mut place = if self.branches.last()?.term == term {
            self.branches.len() - 1
        } else {
            *self.by_term.get(&term)?
        };
        loop {
            let branch = &self.branches[place];
            if index > branch.base {
                return Some(place);
            } else if branch.depth == 0 {
                return None;
            }
            let can_jump = index <= self.branches[branch.jump].base;
            place = if can_jump { branch.jump } else { branch.parent };
        }
    }

    /// The highest index up to `limit` at which the logs of two terms are known to agree.
    pub(super) fn shared(&self, earlier: Term, later: Term, limit: Index) -> Index {
        let agrees = |index| {
            let term = self.term_at(earlier, index);
            term.is_some() && term == self.term_at(later, index)
        };
        let base = self
            .by_term
            .get(&later)
            .map_or(0, |place| self.branches[*place].base);
        let (mut low, mut high) = (0, limit.min(base));
        if agrees(high) {
            return high;
        }
        while low + 1 < high {
            let middle = low.midpoint(high);
            if agrees(middle) {
                low = middle;
            } else {
                high = middle;
            }
        }
        low
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tree_answers_as_whole_logs_do() {
        const LENGTH: usize = 300;
        let mut logs = Logs::default();
        logs.insert(1, Position::default());
        let mut whole = vec![vec![], vec![1; LENGTH]];
        for term in 2..120 {
            let source: &Vec<Term> = &whole[term - 1 - term * 7 % 3.min(term - 1)];
            let mut log = source[..2 * term - term * 5 % 4].to_vec();
            logs.insert(
                term as Term,
                Position {
                    term: log[log.len() - 1],
                    index: log.len() as Index,
                },
            );
            log.resize(LENGTH, term as Term);
            for (index, entry) in (1..).zip(&log) {
                assert_eq!(logs.term_at(term as Term, index), Some(*entry));
            }
            for (earlier, other) in (0..).zip(&whole) {
                let common = log
                    .iter()
                    .zip(other)
                    .take_while(|(left, right)| left == right)
                    .count();
                assert_eq!(
                    logs.shared(earlier, term as Term, Index::MAX),
                    common as Index
                );
            }
            whole.push(log);
        }
    }
}
