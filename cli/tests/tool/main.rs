//! The tool from outside. These tests are one program, so that Cargo links the core once and runs them side by side.

mod commands;
mod course;
mod files;
mod grade;
mod lecture;
mod pages;
mod released;
mod serve;
mod sweep;
