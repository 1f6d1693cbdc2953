//! Which facts share a row.

pub(super) mod alike;
