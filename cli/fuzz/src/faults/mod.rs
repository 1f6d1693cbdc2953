//! The faults of a random run, and the moments at which they strike.

pub(crate) mod adversary;
pub(crate) mod handshakes;
pub(crate) mod incidents;
pub(crate) mod lasting;
pub(crate) mod learners;
pub(crate) mod membership;
pub(crate) mod operators;
pub(crate) mod promises;
pub(crate) mod returner;
pub(crate) mod stragglers;
pub(crate) mod triggers;
pub(crate) mod usurper;
