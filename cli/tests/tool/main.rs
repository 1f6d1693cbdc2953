//! The tool from outside. These tests are one program, so that Cargo links the core once and runs them side by side.

mod commands;
mod conform;
mod course;
mod files;
mod first_attempts;
mod grade;
mod homework;
#[cfg(unix)]
mod laboratory;
mod lecture;
mod lecturers;
mod manual;
mod notes;
#[cfg(unix)]
mod open_files;
#[cfg(unix)]
mod outputs;
mod own_course;
mod pages;
mod path;
mod process;
mod questions;
mod released;
mod serve;
#[cfg(feature = "picture")]
mod slides;
mod sweep;
mod trace;
mod under_zab;
mod verdicts;

use quorumscope_sample as sample;
