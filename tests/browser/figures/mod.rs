//! Figures and questions in a page of text.

mod api;
mod bad_input;
mod direction;
pub(crate) mod embedded;
mod experiments;
mod files;
mod loading;
mod one_screen;
mod pasted;
mod pictures;
mod questions;
