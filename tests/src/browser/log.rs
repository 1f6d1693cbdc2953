//! What Chromium noted: console messages, requests and trace events.

use super::Browser;
use fantoccini::wd::WebDriverCompatibleCommand;
use http::Method;
use serde_json::{Value, json};
use url::{ParseError, Url};

/// A command of WebDriver as JSON. ChromeDriver has some beyond the standard.
#[derive(Debug)]
pub(super) struct Extension {
    /// Below the session's own address.
    path: &'static str,
    body: Value,
}

impl Extension {
    /// Takes the entries of a log that were not taken before.
    pub(super) fn take_log(kind: &str) -> Self {
        Self {
            path: "se/log",
            body: json!({ "type": kind }),
        }
    }

    /// Performs the actions of a mouse or a keyboard.
    pub(super) const fn actions(body: Value) -> Self {
        Self {
            path: "actions",
            body,
        }
    }

    /// Calls a method of the Chrome DevTools Protocol.
    pub(super) fn devtools(method: &str, parameters: &Value) -> Self {
        Self {
            path: "goog/cdp/execute",
            body: json!({ "cmd": method, "params": parameters }),
        }
    }
}

impl WebDriverCompatibleCommand for Extension {
    fn endpoint(&self, base: &Url, session: Option<&str>) -> Result<Url, ParseError> {
        base.join(&format!(
            "session/{}/{}",
            session.unwrap_or_default(),
            self.path
        ))
    }

    fn method_and_body(&self, _: &Url) -> (Method, Option<String>) {
        (Method::POST, Some(self.body.to_string()))
    }
}

impl Browser {
    /// The errors that the page logged since they were last asked for: uncaught ones, failed
    /// requests and `console.error`. Those that were asked for no longer fail the test.
    #[track_caller]
    pub fn errors(&self) -> Vec<String> {
        let log = self.extension(Extension::take_log("browser"));
        let entries = log.as_array().into_iter().flatten();
        entries
            .filter(|entry| entry["level"] == "SEVERE")
            .map(|entry| entry["message"].as_str().unwrap_or_default().to_owned())
            .collect()
    }

    /// The addresses requested from any host since the last call. Addresses that hold their own content (`data:`,
    /// `blob:`) are not requests.
    #[track_caller]
    pub fn requests(&self) -> Vec<String> {
        let events = self.take_devtools_events();
        events
            .iter()
            .filter(|event| event["method"] == "Network.requestWillBeSent")
            .filter_map(|event| {
                let url = &event["params"]["request"]["url"];
                // Tests ask about files, whatever release their addresses name.
                Some(url.as_str()?.split("?release=").next()?.to_owned())
            })
            .filter(|url| !url.starts_with("data:") && !url.starts_with("blob:"))
            .collect()
    }

    /// How many trace events with this name a browser from [`Self::tracing`] has recorded since the last call.
    #[track_caller]
    pub fn count_traced(&self, name: &str) -> usize {
        let mut count = 0;
        // The driver hands out its log in batches, and fetches Chromium's trace only after it has handed out an empty one.
        let mut empty_batches = 0;
        while empty_batches < 2 {
            let events = self.take_devtools_events();
            empty_batches += usize::from(events.is_empty());
            let traced = events
                .iter()
                .filter(|event| event["method"] == "Tracing.dataCollected");
            count += traced
                .filter(|event| event["params"]["name"] == name)
                .count();
        }
        count
    }

    /// The events of DevTools that were not taken before, each with its `method` and `params`.
    #[track_caller]
    fn take_devtools_events(&self) -> Vec<Value> {
        let log = self.extension(Extension::take_log("performance"));
        let entries = log.as_array().into_iter().flatten();
        entries
            .filter_map(|entry| serde_json::from_str::<Value>(entry["message"].as_str()?).ok())
            .map(|mut entry| entry["message"].take())
            .collect()
    }
}
