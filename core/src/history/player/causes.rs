//! The causal past of an event, as lines of the story.

use super::Player;
use crate::ids::EventId;
use crate::sim::Record;
use crate::sorting::SharedSort;
use crate::view::LineView;

/// The longest causal past that is told.
const MAX_CAUSES: usize = 32;
/// How many earlier records are searched for the other replies of a quorum.
const MAX_SEARCHED: usize = 256;

impl Player {
    /// The causal past of an event, newest first: what led to it, what led to that, and so on. If the event is
    /// a reply, the earlier replies to the same request belong to it, such as the other votes of a majority.
    pub fn causes(&self, event: EventId) -> Vec<LineView> {
        let mut events: Vec<_> = self.chain(event).skip(1).map(|it| it.event).collect();
        let who = self.chain(event).next().and_then(|it| it.who);
        let request = self
            .chain(event)
            .skip(1)
            .find(|it| who.is_some() && it.who == who);
        if let Some(request) = request.map(|it| it.event) {
            let replayed = self
                .world()
                .records()
                .iter()
                .rev()
                .filter(|it| it.event < event);
            let earlier = self
                .branch()
                .journal
                .until(event)
                .take(MAX_SEARCHED)
                .chain(replayed.take(MAX_SEARCHED));
            for reply in
                earlier.filter(|it| it.who == who && request < it.event && it.event < event)
            {
                if self.chain(reply.event).any(|it| it.event == request) {
                    events.extend(self.chain(reply.event).map(|it| it.event));
                }
            }
        }
        events.shared_sort_by_key(|it| *it);
        events.dedup();
        let records = events.into_iter().rev().flat_map(|it| self.records_of(it));
        records
            .take(MAX_CAUSES)
            .map(|it| self.annotated_line(it))
            .collect()
    }

    /// The first record of `event`, of its direct cause, and so on.
    fn chain(&self, event: EventId) -> impl Iterator<Item = &Record> {
        let first = self.records_of(event).next();
        std::iter::successors(first, |it| self.records_of(it.cause?).next()).take(MAX_CAUSES)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::RaftFact;
    use crate::sim::Fact;

    #[test]
    fn the_past_of_an_election_has_the_votes_of_its_majority_and_no_others() {
        let mut player = Player::open("").unwrap();
        player.run("until leader").unwrap();
        let latest = player.causes(player.world().event());
        let elected = latest.iter().find(|it| it.text.contains("becomes leader"));
        let causes = player.causes(elected.unwrap().event);
        let records = causes.iter().flat_map(|it| player.records_of(it.event));
        let votes =
            records.filter(|it| matches!(it.fact, Fact::Raft(RaftFact::VoteGranted { .. })));
        let voters: std::collections::BTreeSet<_> = votes.map(|it| it.who).collect();
        assert_eq!(voters.len(), 2, "{causes:#?}");
    }
}
