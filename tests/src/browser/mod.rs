//! A person at the built page: a web server for `dist/`, Chromium, and hands and eyes in it.
//!
//! ```no_run
//! use quorumscope_tests::browser::{Browser, Screen, Scheme, Site};
//!
//! let site = Site::dist();
//! let browser = Browser::start(&site);
//! browser.show_on(Screen::PHONE, Scheme::Dark);
//! browser.open("laboratory.html?servers=3");
//! browser.click("[data-server=S1]");
//! browser.wait_until("$('[data-server=S1]').dataset.up === 'false'");
//! ```
//!
//! Every call waits, up to [`PATIENCE`], for what it acts on, and panics with what it saw instead.
//! A [`Browser`] that is dropped while its test still holds panics if the page logged an error;
//! one that is dropped because its test failed leaves a screenshot in `target/screenshots`.
//! A selector that reaches into a shadow root names the way there: `quorum-scope >>> button`.

mod chromium;
mod driver;
mod firefox;
mod hands;
mod jupyter;
mod kept;
mod log;
mod screen;
mod session;
mod site;
pub mod tools;
mod webkit;

use std::path::Path;

pub use firefox::Firefox;
pub use jupyter::JupyterLab;
pub use screen::{Scheme, Screen};
pub use session::{Browser, PATIENCE};
pub use site::Site;
pub use webkit::WebKit;

use serde_json::{Value, json};

/// Another browser than the one that most tests use, and the little that is asked of it.
pub trait Visitor {
    /// Opens an address.
    fn open(&mut self, url: &str);
    /// Runs JavaScript statements, which may `return`.
    fn execute(&mut self, statements: &str) -> Value;
    /// Clicks the middle of an element of the page.
    fn click(&mut self, selector: &str);
    /// Presses the mouse at the first place, moves it through the others, and lets go. Places are in the window's pixels.
    fn drag_along(&mut self, places: &[(f64, f64)]);
    /// Presses a key, which is a letter or WebDriver's character for a special key.
    fn press(&mut self, key: char);
    /// What the window shows, as a PNG file.
    fn screenshot(&mut self) -> Vec<u8>;
}

/// WebDriver's actions for [`Visitor::drag_along`].
fn drag_actions(places: &[(f64, f64)]) -> Value {
    let move_to = |(x, y): &(f64, f64)| json!({ "type": "pointerMove", "duration": 40, "x": *x as i64, "y": *y as i64 });
    let mut actions: Vec<_> = places.iter().map(move_to).collect();
    actions.insert(1, json!({ "type": "pointerDown", "button": 0 }));
    actions.push(json!({ "type": "pointerUp", "button": 0 }));
    json!({ "actions": [{ "type": "pointer", "id": "mouse", "actions": actions }] })
}

/// WebDriver's actions for [`Visitor::press`].
fn key_actions(key: char) -> Value {
    let actions = ["keyDown", "keyUp"].map(|kind| json!({ "type": kind, "value": key }));
    json!({ "actions": [{ "type": "key", "id": "keyboard", "actions": actions }] })
}

/// The folder that holds `dist/` and `target/`.
pub fn workspace() -> &'static Path {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    tests
        .parent()
        .expect("the tests are a member folder of the workspace")
}
