//! This crate has no code. Its manifest lets all native commands share one build of the core.
//!
//! Cargo gives a dependency the features that the selected packages ask for, and compiles the core again for each
//! combination. The manifest asks for all of those features at once. A test in `xtask` names any that are missing.
