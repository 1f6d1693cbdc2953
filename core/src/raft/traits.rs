//! What code outside Raft may assume of it.

use crate::traits::Traits;

pub(crate) const TRAITS: Traits = Traits {
    term: "term",
    entry: "entry",
    non_voter: "learner",
    connections: false,
    zxids: false,
    election_timers: true,
    joint_configurations: true,
    configuration_files: true,
    logs_session_moves: true,
};
