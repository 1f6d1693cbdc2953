//! The released paths of items that live elsewhere in this crate.

pub use crate::grading::examination;
