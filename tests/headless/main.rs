//! The whole simulator without a screen: its scenarios, digests, cases and random runs.
//!
//! `cargo test` runs these tests without optimization, so a slow test belongs in `tests/native`.

mod bare_replica;
mod cases;
mod digests;
mod field;
mod figure_2;
mod fuzz;
mod scenarios;
mod session_words;
mod sessions;

use quorumscope_sample as sample;
use quorumscope_tests::play;
