//! The packed page, and what users kept from earlier releases. See `tests/released/README.md`.
//!
//! The controller's native tests open all links, runs, questions and lectures. Here, the small size takes only enough
//! of them to try each way of opening a sample.

mod compatibility;
mod figures;
pub(crate) mod homework;
mod links;
mod notices;
pub(crate) mod packages;
mod runs;
mod traces;
mod upgrade;

use quorumscope_tests::browser::Browser;
use quorumscope_tests::released::Release;
use serde_json::json;

/// The host in the samples.
const HOST: &str = "https://course.example/quorumscope";

/// Replaces the storage of the open page with a sample.
fn restore_storage(browser: &Browser, release: &Release, storage: &str) {
    let stored = release.read(&format!("browser/localStorage-{storage}.json"));
    let store = "localStorage.clear(); Object.assign(localStorage, JSON.parse(arguments[0]));";
    browser.execute(store, &[json!(stored)]);
}
