//! What every picture draws with: shapes, text, numbers and sizes.

pub(crate) mod pen;

pub(crate) use quorumscope_svg::{geometry, lettering, maths, number, shapes, size};
