//! What code outside Zab may assume of it.

use crate::traits::Traits;

pub(crate) const TRAITS: Traits = Traits {
    term: "epoch",
    entry: "transaction",
    non_voter: "observer",
    connections: true,
    zxids: true,
    election_timers: false,
    joint_configurations: false,
    configuration_files: true,
    logs_session_moves: false,
};
