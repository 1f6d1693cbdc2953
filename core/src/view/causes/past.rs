//! What has led to a moment.

use super::{Trace, Trigger};
use crate::gist::FactKind;

impl Trace {
    /// A moment and its triggers, the latest first, back to the timer, the command or the client that began them.
    pub(crate) fn chain(&self, last: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(last), move |child| {
            let moment = &self.moments[*child];
            moment.parent.filter(|_| {
                moment.trigger != Trigger::Timer && (*child == last || moment.client().is_none())
            })
        })
    }

    /// Marks the moments that happened before one of `goals`, in the sense of Lamport ("Time, Clocks, and the Ordering of
    /// Events in a Distributed System"). No other moment can have had a part in them.
    pub(crate) fn past(&self, goals: &[usize]) -> Vec<bool> {
        let mut processes = Vec::new();
        self.walk_back(goals, |index, past| {
            let moment = &self.moments[index];
            past[index] |= moment.at.is_some_and(|at| processes.contains(&at));
            if past[index] {
                processes.extend(moment.at.filter(|at| !processes.contains(at)));
                moment
                    .parent
                    .into_iter()
                    .for_each(|parent| past[parent] = true);
            }
        })
    }

    /// Marks the moments that `goals` have waited for, directly or not.
    pub(crate) fn causes(&self, goals: &[usize]) -> Vec<bool> {
        self.walk_back(goals, |index, causes| {
            if causes[index] {
                self.awaited(index)
                    .into_iter()
                    .for_each(|cause| causes[cause] = true);
            }
        })
    }

    fn walk_back(&self, goals: &[usize], mut visit: impl FnMut(usize, &mut [bool])) -> Vec<bool> {
        let mut marked = vec![false; self.len()];
        for goal in goals {
            marked[*goal] = true;
        }
        (0..self.len())
            .rev()
            .for_each(|moment| visit(moment, &mut marked));
        marked
    }

    /// The trigger of a moment, and the other moments that it joins: the copies of a commit, or the votes of a victory.
    fn awaited(&self, index: usize) -> Vec<usize> {
        let moment = &self.moments[index];
        // A timeout comes from silence, and not from the last message before that silence.
        let is_set_on_purpose = |setter: &usize| {
            !moment.facts.is_empty()
                && !moment.has(FactKind::Campaign)
                && !self.moments[*setter].facts.is_empty()
        };
        let mut awaited = Vec::from_iter(
            moment
                .parent
                .filter(|parent| moment.trigger != Trigger::Timer || is_set_on_purpose(parent)),
        );
        for entry in &self.entries {
            if entry.commit() == Some(index) {
                awaited.push(entry.created);
                awaited.extend(entry.copies.iter().map(|(_, copy)| copy));
            } else if entry.executions.contains(&index) {
                awaited.extend(entry.commit());
            }
        }
        awaited.extend(
            self.changes(index)
                .flatten()
                .filter_map(super::Entry::commit),
        );
        if moment.has(FactKind::Victory) {
            let own = (0..index)
                .rev()
                .filter(|earlier| self.moments[*earlier].at == moment.at);
            let campaign =
                own.take_while(|earlier| !self.moments[*earlier].has(FactKind::Campaign));
            awaited.extend(campaign.filter(|earlier| {
                self.arrival(*earlier)
                    .is_some_and(|reply| reply.kind.row().is_reply && reply.says_yes)
            }));
        }
        awaited.retain(|cause| *cause < index);
        awaited
    }
}
