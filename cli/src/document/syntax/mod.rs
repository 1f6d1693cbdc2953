//! The one reader of a chapter's head, its Markdown and its blocks.
//!
//! `quorumscope-site` compiles this folder too, so it imports nothing from outside. `cargo xtask serve` waits for that
//! package, which therefore cannot depend on the core. A crate for this folder would hide its items from the API check.

pub mod block;
pub mod chapter;
pub(crate) mod front_matter;
pub(crate) mod markdown;
pub mod passage;
pub(crate) mod typography;
