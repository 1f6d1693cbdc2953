//! What every picture draws with: shapes, text, numbers and sizes.

pub(crate) mod geometry;
pub(crate) mod lettering;
pub(crate) mod maths;
pub(crate) mod number;
pub(crate) mod pen;
pub(crate) mod shapes;
pub(crate) mod size;
