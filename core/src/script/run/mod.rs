//! What lines do to a world, and what is true of it.

pub(super) mod execute;
pub(super) mod judge;
mod program;
mod service;
mod split;
pub(crate) mod stored;
mod values;
