//! Firefox, which needs no driver: it speaks Marionette, its own protocol, on a loopback port. A
//! message is its length in bytes, a colon, and JSON.

use super::kept::Kept;
use super::session::{ANSWER, wait_up_to};
use super::{Visitor, drag_actions, key_actions};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::Command;
use tempfile::TempDir;

/// Settings of a fresh profile: the port is Firefox's choice, and it asks no other host for anything.
const SETTINGS: &str = r#"
user_pref("marionette.port", 0);
user_pref("app.update.enabled", false);
user_pref("browser.safebrowsing.update.enabled", false);
user_pref("datareporting.healthreport.uploadEnabled", false);
user_pref("network.captive-portal-service.enabled", false);
user_pref("network.connectivity-service.enabled", false);
user_pref("services.settings.server", "data:,#remote-settings-dummy/v1");
user_pref("toolkit.telemetry.server", "");
"#;

/// Firefox with one page.
pub struct Firefox {
    connection: BufReader<TcpStream>,
    calls: u32,
    _process: Kept,
}

impl Firefox {
    /// Starts `firefox-esr` or `firefox`, without a window.
    #[track_caller]
    pub fn start() -> Self {
        let profile = TempDir::new().expect("the system has a folder for temporary files");
        std::fs::write(profile.path().join("user.js"), SETTINGS).expect("the folder is new");
        let program = super::tools::program(&["firefox-esr", "firefox"]);
        let mut command = Command::new(program);
        command
            .args(["--headless", "--marionette", "--no-remote", "--profile"])
            .arg(profile.path())
            .env("HOME", profile.path());
        let process = Kept::start(&mut command, profile);
        let note = process.folder().join("MarionetteActivePort");
        let port: u16 = wait_up_to(ANSWER, "the port of Firefox", || {
            let text = std::fs::read_to_string(&note).map_err(|error| error.to_string())?;
            text.trim().parse().map_err(|_| text.clone())
        });
        let connection = TcpStream::connect(("127.0.0.1", port)).expect("Firefox listens");
        let mut firefox = Self {
            connection: BufReader::new(connection),
            calls: 0,
            _process: process,
        };
        // It greets first.
        firefox.read();
        firefox.call("WebDriver:NewSession", &json!({}));
        firefox
    }

    #[track_caller]
    fn call(&mut self, command: &str, parameters: &Value) -> Value {
        self.calls += 1;
        let message = json!([0, self.calls, command, parameters]).to_string();
        write!(self.connection.get_mut(), "{}:{message}", message.len())
            .unwrap_or_else(|error| panic!("Firefox went away: {error}"));
        let answer = self.read();
        assert!(answer[2].is_null(), "{command}: {}", answer[2]);
        answer[3].clone()
    }

    fn read(&mut self) -> Value {
        let mut length = Vec::new();
        let connection = &mut self.connection;
        let read = connection.read_until(b':', &mut length);
        let digits = read.ok().and_then(|_| length.strip_suffix(b":"));
        let digits = digits.and_then(|digits| std::str::from_utf8(digits).ok()?.parse().ok());
        let mut message = vec![0; digits.expect("Firefox says how long its answer is")];
        connection
            .read_exact(&mut message)
            .expect("Firefox finishes its answer");
        serde_json::from_slice(&message).expect("Firefox answers with JSON")
    }
}

impl Visitor for Firefox {
    fn open(&mut self, url: &str) {
        self.call("WebDriver:Navigate", &json!({ "url": url }));
    }

    fn execute(&mut self, statements: &str) -> Value {
        let parameters = json!({ "script": statements, "args": [] });
        self.call("WebDriver:ExecuteScript", &parameters)["value"].clone()
    }

    fn click(&mut self, selector: &str) {
        let what = json!({ "using": "css selector", "value": selector });
        let found = self.call("WebDriver:FindElement", &what);
        let id = found["value"]
            .as_object()
            .and_then(|one| one.values().next());
        self.call("WebDriver:ElementClick", &json!({ "id": id }));
    }

    fn drag_along(&mut self, places: &[(f64, f64)]) {
        self.call("WebDriver:PerformActions", &drag_actions(places));
    }

    fn press(&mut self, key: char) {
        self.call("WebDriver:PerformActions", &key_actions(key));
    }

    fn screenshot(&mut self) -> Vec<u8> {
        let answer = self.call("WebDriver:TakeScreenshot", &json!({ "full": false }));
        let picture = BASE64_STANDARD.decode(answer["value"].as_str().unwrap_or_default());
        picture.expect("Firefox sends a screenshot in Base64")
    }
}
