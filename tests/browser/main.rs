//! The built page in a browser, as a reader meets it.
//!
//! `cargo xtask test --only browser` runs these; they need `dist/`, Chromium and its driver.
//! `--only published` runs them on the published page, together with those that need it.

mod benchmark;
mod course;
mod figures;
mod harness;
mod hosts;
mod laboratory;
mod manual;
mod page;
mod panics;
mod releases;
mod smoke;
mod trace;
mod translation;
mod workshop;

use quorumscope_sample as sample;
