//! `trace.html`: a trace of any Raft, opened at the first rule that it breaks.
//!
//! | module | what it is |
//! |---|---|
//! | `infer`, `run` | what the lines show of each server, and a trace in which one can seek |
//! | `files`, `app` | reading in slices, and the choice among many files |
//! | `viewer`, `verdict` | one run with its controls, and the checker's words about it |
//! | `ring`, `log`, `diagram`, `activity`, `svg` | the pictures, which use the style sheets of the simulator's |
//!
//! The servers' state is inferred only to draw it. This crate shares the shapes and style sheets of the simulator's
//! page, but not its components, whose types cannot say "unknown".

mod activity;
mod app;
mod diagram;
mod files;
mod infer;
mod log;
mod ring;
mod run;
mod svg;
#[cfg(test)]
mod tests;
mod verdict;
mod viewer;

use wasm_bindgen::prelude::*;
use web_sys::{Element, File};

/// The page, as its script sees it.
#[wasm_bindgen]
pub struct TracePage(yew::AppHandle<app::App>);

#[wasm_bindgen]
impl TracePage {
    /// Draws the page into `root`. A sample's file name is its title.
    #[wasm_bindgen(constructor)]
    pub fn new(root: Element, samples: Vec<File>) -> Self {
        Self(yew::Renderer::with_root_and_props(root, app::Props { samples }).render())
    }

    /// Checks files, and shows one of them. The path of a file from a folder has a slash.
    pub fn open(&self, paths: Vec<String>, files: Vec<File>) {
        self.0
            .send_message(app::Action::Check(paths.into_iter().zip(files).collect()));
    }

    /// Says that the browser could not list what was dropped.
    pub fn fail(&self) {
        self.0.send_message(app::Action::Fail);
    }
}
