//! The one reader of a chapter's head, its Markdown and its blocks.
//!
//! The command-line tool uses it, too. It lives here because `cargo xtask serve` must not wait for the tool to compile.

pub mod block;
pub mod chapter;
pub mod choice;
pub mod front_matter;
pub mod markdown;
pub mod passage;
pub mod typography;
