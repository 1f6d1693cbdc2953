//! Servers that answer, but get no further: a disk is stuck, or entries never arrive.
//!
//! A real server exits when a write fails, and the others go on without it. Here a full disk only confirms nothing, so the
//! replicas judge by progress.

use crate::ids::ServerId;
use crate::raft::Replica;
use crate::raft::log::Payload;
use crate::raft::log::position::Index;
use crate::raft::role::{Role, Standing};
use crate::time::Time;

/// After so many of the least election timeouts without progress, a server is stalled, and no longer just slow.
const STALL_TIMEOUTS: u64 = 10;

impl<P: Payload> Replica<P> {
    /// Whether this follower has long been unable to get committed entries. A leader sends only so many entries ahead of
    /// their acknowledgements, so the state of a follower with a stuck disk stands still although it hears every heartbeat.
    pub(crate) fn is_stalled(&self, now: Time) -> bool {
        self.role() == Role::Follower && self.has_lasted(self.stalled_since.0, now)
    }

    /// As follower: notes whether a message of the leader has left it behind. `before` was its commit index until then.
    pub(super) fn note_lag(&mut self, leaders_commit: Index, before: Index, now: Time) {
        let has_advanced = self.commit_index > before && self.storage.is_settled();
        let lags = self.commit_index < leaders_commit && !has_advanced;
        self.stalled_since.0 = lags.then(|| self.stalled_since.0.unwrap_or(now));
    }

    /// As leader: notes which servers lack entries, this one included.
    pub(in crate::raft) fn note_laggards(&mut self, now: Time) {
        let last = self.log.last_index();
        let lags = self.storage.durable_index() < last;
        self.stalled_since.0 = lags.then(|| self.stalled_since.0.unwrap_or(now));
        let Standing::Leader { progress, .. } = &mut self.standing else {
            return;
        };
        for (_, follower) in progress {
            let since = follower.behind_since.0.unwrap_or(now);
            let since = since.max(follower.advanced_at.0.unwrap_or(since));
            follower.behind_since.0 = (follower.match_index() < last).then_some(since);
        }
    }

    /// As leader: since when `server` has lacked entries without progress, if that is too long.
    pub(in crate::raft) fn stalled_server_since(
        &self,
        server: ServerId,
        now: Time,
    ) -> Option<Time> {
        let since = if server == self.id {
            self.stalled_since.0
        } else {
            self.progress(server)?.behind_since.0
        };
        since.filter(|_| self.has_lasted(since, now))
    }

    /// As leader: since when stalled servers keep it from committing, if the voters that it does not reach could do
    /// without them. Its heartbeats would keep the voters in between from electing another leader.
    pub(in crate::raft) fn blocked_since(&self, now: Time) -> Option<Time> {
        let answers = |voter| {
            let follower = self.progress(voter);
            voter == self.id || follower.is_some_and(|known| self.has_answered_lately(known, now))
        };
        let stalled_since = |voter| {
            self.stalled_server_since(voter, now)
                .filter(|_| answers(voter))
        };
        let since = self
            .configuration
            .electorate()
            .filter_map(stalled_since)
            .max()?;
        let may_store = |voter| stalled_since(voter).is_none();
        let commits = self
            .configuration
            .is_majority(|voter| answers(voter) && may_store(voter));
        (!commits && self.configuration.is_majority(may_store)).then_some(since)
    }

    fn has_lasted(&self, since: Option<Time>, now: Time) -> bool {
        let limit = self.settings.election_timeout.0 * STALL_TIMEOUTS;
        since.is_some_and(|since| now.since(since) >= limit)
    }
}
