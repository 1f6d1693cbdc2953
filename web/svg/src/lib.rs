//! What the simulator's page and the page of traces both draw with. This crate is internal, and must not use the core.
//!
//! The published page has no link-time optimization, so the arithmetic is marked `#[inline]`.

pub mod geometry;
pub mod lettering;
pub mod maths;
pub mod number;
pub mod shapes;
pub mod size;
