//! What users stored with earlier releases, in today's page. See `tests/released/README.md`.
//!
//! These tests open all samples. `tests/browser/releases` tries each way of opening a sample with a few of them.

mod figures;
mod lectures;
mod links;
mod runs;

use quorumscope_tests::released::page::OpenPage;
use quorumscope_tests::released::{Release, read, read_json};
use serde_json::Value;

use super::page::Page;
use crate::browser::fake::{WINDOW, window};
use crate::state::action::{Action, Request};
use crate::state::lecture::Wish;

impl OpenPage for Page {
    fn cluster(&self) -> Value {
        self.view()
    }

    fn is_compared(&self) -> bool {
        self.screen.beside.is_some()
    }

    fn texts_of(&self, selector: &str) -> Vec<String> {
        self.texts(selector)
    }

    fn attributes_of(&self, selector: &str, name: &str) -> Vec<String> {
        let elements = self.all(selector).into_iter();
        let values = elements.map(|element| element.attr(name).unwrap_or_default());
        values.map(str::to_owned).collect()
    }

    #[track_caller]
    fn assert_reads(&self, selector: &str, words: &str) {
        self.reads(selector, words);
    }
}

/// Follows a sample's link in a browser that has stored nothing.
fn open_link(sample: &str) -> Page {
    WINDOW.take();
    let link = read(&format!("{sample}.url"));
    let (_, address) = link.trim().split_once(".html").unwrap();
    // The element's JavaScript reads the word `present`, and does not pass it on.
    let Some(rest) = address.strip_prefix("?present") else {
        return Page::at(address);
    };
    let mut page = Page::at(rest.trim_start_matches('&'));
    page.wish(Wish::Open);
    page
}

/// Opens a sample's file in a browser that has stored nothing.
fn open_file(sample: &str) -> Page {
    WINDOW.take();
    let (name, text) = ("sample.scope".to_owned(), read(&format!("{sample}.scope")));
    let mut page = Page::still();
    page.act(Action::Runs(Request::OpenFile { name, text }));
    page
}

/// Shows My runs in a browser that has a release's stored runs.
fn list_stored_runs(release: &Release) -> Page {
    WINDOW.take();
    let stored = release.read("browser/localStorage-runs.json");
    window()
        .local
        .items
        .replace(serde_json::from_str(&stored).unwrap());
    let mut page = Page::still();
    page.act(Action::Runs(Request::List));
    page
}

/// Opens a run that My runs must list.
fn open_listed(page: &mut Page, id: &str) {
    page.see(&format!("[data-recent='{id}']"));
    page.act(Action::Runs(Request::Open(id.to_owned())));
}

/// Opens a sample from My runs.
fn open_stored(run: &str) -> Page {
    let mut page = list_stored_runs(Release::of(run));
    let state = read_json(&format!("{run}.state.json"));
    open_listed(&mut page, state["id"].as_str().unwrap());
    page
}
