//! What code outside Multi-Paxos may assume of it.

use crate::traits::Traits;

pub(crate) const TRAITS: Traits = Traits {
    term: "round",
    entry: "slot",
    non_voter: "learner",
    connections: false,
    zxids: false,
    election_timers: true,
    joint_configurations: false,
    configuration_files: false,
    logs_session_moves: false,
};
