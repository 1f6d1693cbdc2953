//! What has really come of the requests that the story or a picture shows without an answer.

use quorumscope_core::history::{Follower, Player};
use quorumscope_core::view::{Ending, Episode, Outcome, Subject};

/// Each such row costs a replay, so only the latest ones get their ending unasked. A click gives that of any row.
const MAX_FOLLOWED: usize = 8;

#[derive(Default)]
pub(crate) struct Endings {
    /// The run, its branch, and whether it is the twin of a comparison.
    run: (u32, u32, bool),
    followers: Vec<Follower>,
    /// The followers of the last round that nobody has asked for again.
    unused: Vec<Follower>,
}

impl Endings {
    /// Begins a round of questions. Only the replays of the round before are kept.
    pub(crate) fn begin(&mut self, run: (u32, u32, bool)) {
        self.unused = std::mem::take(&mut self.followers);
        if std::mem::replace(&mut self.run, run) != run {
            self.unused.clear();
        }
    }

    pub(crate) fn of(&mut self, player: &Player, subject: Subject) -> Option<Ending> {
        if self.followers.len() == MAX_FOLLOWED {
            return None;
        }
        let known = self
            .unused
            .iter()
            .position(|follower| follower.subject() == subject);
        self.followers.push(known.map_or_else(
            || Follower::new(player, subject),
            |known| self.unused.swap_remove(known),
        ));
        self.followers.last_mut()?.ending(player)
    }

    pub(crate) fn conclude(
        &mut self,
        player: &Player,
        run: (u32, u32, bool),
        episodes: &mut [Episode],
    ) {
        self.begin(run);
        for episode in episodes.iter_mut().rev() {
            if episode.outcome == Some(Outcome::Unknown)
                && let Some(ending) = self.of(player, episode.subject)
            {
                episode.conclude(&ending, player.now());
            }
        }
    }
}
