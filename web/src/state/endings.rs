//! What has really come of the requests that the story shows as in doubt.

use quorumscope_core::history::{Follower, Player};
use quorumscope_core::view::{Episode, Outcome};

/// Each such row costs a replay, so only the latest ones get their ending unasked. A click gives that of any row.
const MAX_FOLLOWED: usize = 8;

#[derive(Default)]
pub(crate) struct Endings {
    /// The run, its branch, and whether it is the twin of a comparison.
    run: (u32, u32, bool),
    followers: Vec<Follower>,
}

impl Endings {
    pub(crate) fn conclude(
        &mut self,
        player: &Player,
        run: (u32, u32, bool),
        episodes: &mut [Episode],
    ) {
        let mut known = std::mem::take(&mut self.followers);
        if std::mem::replace(&mut self.run, run) != run {
            known.clear();
        }
        let doubtful = episodes
            .iter_mut()
            .rev()
            .filter(|episode| episode.outcome == Some(Outcome::Unknown));
        for episode in doubtful.take(MAX_FOLLOWED) {
            let own = known
                .iter()
                .position(|follower| follower.subject() == episode.subject);
            let mut follower = own.map_or_else(
                || Follower::new(player, episode.subject),
                |own| known.swap_remove(own),
            );
            if let Some(ending) = follower.ending(player) {
                episode.conclude(&ending, player.now());
            }
            self.followers.push(follower);
        }
    }
}
