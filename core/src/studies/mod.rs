//! Work over many runs: Raft beside Zab, the search for violations, and sweeps.

pub mod compare;
pub mod experiments;
pub mod search;
