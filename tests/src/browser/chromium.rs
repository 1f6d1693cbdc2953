//! Chromium, running, for one test after the other.
//!
//! Starting a browser takes longer than most tests, and opening a window takes longer than loading the page. So a
//! passed test hands both to the next test. Storage belongs to the port of a site, and no two sites share a port.

use super::Site;
use super::driver::Driver;
use super::log::Extension;
use fantoccini::error::CmdError;
use fantoccini::wd::WindowHandle;
use fantoccini::{Client, ClientBuilder};
use hyper_util::client::legacy::connect::HttpConnector;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, PoisonError};
use tokio::runtime::{self, Runtime};

/// Flags with which Chromium runs without a screen, and talks to nobody on its own.
const FLAGS: [&str; 12] = [
    "--headless",
    "--disable-gpu",
    "--disable-quic",
    "--disable-dev-shm-usage",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-default-apps",
    // Chromium would render its own address bar in a further process, which doubles the cost of a start.
    "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup",
    "--hide-scrollbars",
    "--force-color-profile=srgb",
];

/// Those that wait for a test.
static IDLE: Mutex<Vec<Arc<Chromium>>> = Mutex::new(Vec::new());

/// The page that a window shows between two tests. On `about:blank`, the window would lose its process, and with it
/// the compiled WebAssembly.
pub(super) static BLANK: LazyLock<Site> = LazyLock::new(|| {
    let page = r#"<!doctype html><link rel="icon" href="data:,">"#;
    Site::folder(PathBuf::new(), "/no-files", &[("/", page)])
});

/// A running Chromium. The driver is dropped last: it ends what the session did not.
pub(super) struct Chromium {
    pub(super) client: Client,
    pub(super) runtime: Runtime,
    /// A window that stays, so that Chromium does.
    home: WindowHandle,
    /// Tracing slows every page down, so such a browser serves only one test.
    is_tracing: bool,
    _driver: Driver,
}

impl Chromium {
    /// A browser with an empty window: one that waits, or a new one.
    #[track_caller]
    pub(super) fn take() -> Arc<Self> {
        if let Some(waiting) = idle().pop() {
            return waiting;
        }
        Self::with_window(None)
    }

    /// A new browser with an empty window. The driver can trace only from the start, and only the categories `traced`.
    #[track_caller]
    pub(super) fn with_window(traced: Option<&str>) -> Arc<Self> {
        let chromium = Self::start(traced);
        let opened = chromium.runtime.block_on(chromium.open_window());
        opened.unwrap_or_else(|error| panic!("Chromium opens no window: {error}"));
        Arc::new(chromium)
    }

    /// Empties or replaces the window. The next test may have the browser if that succeeds.
    pub(super) fn give_back(self: &Arc<Self>, needs_new_window: bool) {
        let emptied = if needs_new_window {
            self.runtime.block_on(self.replace_window())
        } else {
            let blank = BLANK.address();
            self.runtime.block_on(self.empty_window(blank))
        };
        if emptied.is_ok() && !self.is_tracing {
            idle().push(self.clone());
        }
    }

    #[track_caller]
    fn start(traced: Option<&str>) -> Self {
        let driver = Driver::start();
        let runtime = runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime without threads needs nothing");
        let mut builder = ClientBuilder::new(HttpConnector::new());
        let builder = builder.capabilities(capabilities(driver.profile(), traced));
        let started = runtime.block_on(async {
            let client = builder
                .connect(&driver.address())
                .await
                .map_err(|error| error.to_string())?;
            let home = client.window().await.map_err(|error| error.to_string())?;
            Ok::<_, String>((client, home))
        });
        let (client, home) =
            started.unwrap_or_else(|error| panic!("Chromium does not start: {error}"));
        Self {
            client,
            runtime,
            home,
            is_tracing: traced.is_some(),
            _driver: driver,
        }
    }

    async fn open_window(&self) -> Result<(), CmdError> {
        let window = self.client.new_window(false).await?;
        self.client.switch_to_window(window.handle).await
    }

    async fn replace_window(&self) -> Result<(), CmdError> {
        self.client.close_window().await?;
        self.client.switch_to_window(self.home.clone()).await?;
        self.open_window().await
    }

    async fn empty_window(&self, blank: &str) -> Result<(), CmdError> {
        self.client.goto(blank).await?;
        let forget = Extension::devtools("Page.resetNavigationHistory", &json!({}));
        self.client.issue_cmd(forget).await.map(drop)
    }
}

fn idle() -> MutexGuard<'static, Vec<Arc<Chromium>>> {
    // Nothing that can fail is done while it is locked.
    IDLE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Chromium refuses to start its sandbox for root.
fn is_root() -> bool {
    let id = Command::new("id").arg("-u").output();
    id.is_ok_and(|id| id.stdout.trim_ascii() == b"0")
}

fn capabilities(profile: &Path, traced: Option<&str>) -> fantoccini::wd::Capabilities {
    let mut flags: Vec<_> = FLAGS.map(str::to_owned).into();
    if is_root() {
        flags.push("--no-sandbox".to_owned());
    }
    flags.push(format!("--user-data-dir={}", profile.display()));
    let mut options = json!({
        "args": flags,
        "perfLoggingPrefs": { "enableNetwork": true, "enablePage": false },
    });
    if let Some(categories) = traced {
        // Without `-*`, Chromium adds its usual categories, which record thousands of events a second.
        options["perfLoggingPrefs"]["traceCategories"] = format!("-*,{categories}").into();
    }
    if let Ok(program) = std::env::var("CHROME") {
        options["binary"] = Value::String(program);
    }
    [
        ("goog:chromeOptions".to_owned(), options),
        // The driver would end a script after 30 seconds, which a busy machine can need. `Browser::ask` has a longer limit.
        ("timeouts".to_owned(), json!({ "script": null })),
        (
            "goog:loggingPrefs".to_owned(),
            json!({ "browser": "ALL", "performance": "ALL" }),
        ),
    ]
    .into_iter()
    .collect()
}
