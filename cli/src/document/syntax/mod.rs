//! How a chapter is written: its head, its Markdown and its blocks.

pub mod block;
pub mod chapter;
pub(crate) mod head;
pub mod passage;
pub(crate) mod typography;
