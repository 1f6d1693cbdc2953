//! What clients do in a random run.

pub(crate) mod operations;
pub(crate) mod recipes;
pub(crate) mod strangers;
pub(crate) mod workload;
