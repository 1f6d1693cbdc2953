//! The causal past of an event, as lines of the story.

use super::Player;
use super::replay::Replay;
use crate::ids::EventId;
use crate::view::LineView;

/// The longest causal past that is told.
const MAX_CAUSES: usize = 32;
/// How many events back causes are searched for.
const BEHIND: u64 = 2_048;

impl Player {
    /// The causal past of an event, newest first: its trigger, what triggered that, and so on. The other votes of an
    /// election and the other copies of a commit belong to it. This replays a stretch of the run.
    pub fn causes(&self, event: EventId) -> Vec<LineView> {
        let mut replay = Replay::before_event(self, event, BEHIND);
        let Some(last) = replay.reach(self, event) else {
            return Vec::new();
        };
        let causes = replay.trace.causes(&[last]);
        let events = (0..last)
            .rev()
            .filter(|moment| causes[*moment])
            .map(|moment| replay.trace.moments[moment].event);
        let run = self.as_run();
        events
            .flat_map(|event| run.records_of(event))
            .take(MAX_CAUSES)
            .map(|record| run.naming_the_script().line(record))
            .collect()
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
        let records = causes
            .iter()
            .flat_map(|it| player.as_run().records_of(it.event));
        let votes =
            records.filter(|it| matches!(it.fact, Fact::Raft(RaftFact::VoteGranted { .. })));
        let voters: std::collections::BTreeSet<_> = votes.map(|it| it.who).collect();
        assert_eq!(voters.len(), 2, "{causes:#?}");
    }
}
