//! One page in Chromium, and what can be seen in it.

use super::chromium::{BLANK, Chromium};
use super::log::Extension;
use super::{Scheme, Screen, Site, workspace};
use fantoccini::Client;
use fantoccini::error::CmdError;
use serde_json::{Value, json};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// How long a call waits for what it acts on. The limit only ends a test that hangs, so it lies far beyond the delays of a
/// busy machine.
pub const PATIENCE: Duration = Duration::from_mins(1);

/// How long the driver may take to answer, and a browser to start.
pub(super) const ANSWER: Duration = Duration::from_mins(3);

const POLL: Duration = Duration::from_millis(25);

/// Chromium with one fresh page.
pub struct Browser {
    chromium: Arc<Chromium>,
    address: String,
    /// Whether the test has used DevTools, whose settings would outlast it in the window.
    has_used_devtools: AtomicBool,
    /// Where and when the last click or touch has ended.
    pub(super) last_press: Mutex<Option<((f64, f64), Instant)>>,
}

/// What every script of a test may use: `$` finds the first element of a selector, `$$` all of them,
/// and `focused` what has the focus. A selector leads through a shadow root at each `>>>`; one without
/// is also looked for in every figure.
const HELPERS: &str = "
    const figures = () => [...document.querySelectorAll('quorum-scope')].map(figure => figure.shadowRoot).filter(Boolean);
    const $$ = selector => selector.includes('>>>')
        ? selector.split('>>>').reduce((within, part) => within.flatMap(
            one => [...(one.shadowRoot ?? one).querySelectorAll(part.trim())]), [document])
        : [document, ...figures()].flatMap(root => [...root.querySelectorAll(selector)]);
    const $ = selector => $$(selector)[0] ?? null;
    const afterFrames = async count => count === 0 || (await new Promise(requestAnimationFrame), afterFrames(count - 1));
    const focused = () => {
        let focused = document.activeElement;
        while (focused?.shadowRoot?.activeElement) focused = focused.shadowRoot.activeElement;
        return focused;
    };
";

impl Browser {
    /// Opens a page in a browser whose paths are those of `site`.
    #[track_caller]
    pub fn start(site: &Site) -> Self {
        Self::in_chromium(Chromium::take(), site)
    }

    /// The same in a new browser, which records these categories of trace events for [`Self::count_traced`].
    #[track_caller]
    pub fn tracing(site: &Site, categories: &str) -> Self {
        Self::in_chromium(Chromium::with_window(Some(categories)), site)
    }

    #[track_caller]
    fn in_chromium(chromium: Arc<Chromium>, site: &Site) -> Self {
        let browser = Self {
            chromium,
            address: site.address().to_owned(),
            has_used_devtools: AtomicBool::new(false),
            last_press: Mutex::new(None),
        };
        // What was asked for and logged before is nobody's concern.
        browser.requests();
        browser.errors();
        browser.show_on(Screen::DESKTOP, Scheme::Light);
        // Only one browser of a machine has the focus; the page shall behave as if it were this one.
        browser.configure(
            "Emulation.setFocusEmulationEnabled",
            &json!({ "enabled": true }),
        );
        let permissions =
            json!({ "permissions": ["clipboardReadWrite", "clipboardSanitizedWrite"] });
        browser.configure("Browser.grantPermissions", &permissions);
        browser
    }

    pub(super) fn client(&self) -> &Client {
        &self.chromium.client
    }

    /// Changes the viewport and the preferred colour scheme.
    #[track_caller]
    pub fn show_on(&self, screen: Screen, scheme: Scheme) {
        let Screen {
            width,
            height,
            touch,
        } = screen;
        self.configure(
            "Emulation.setDeviceMetricsOverride",
            &json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": touch }),
        );
        self.configure(
            "Emulation.setTouchEmulationEnabled",
            &json!({ "enabled": touch }),
        );
        self.prefer(&[("prefers-color-scheme", scheme.name())]);
    }

    /// Changes the viewport of a screen with a mouse.
    #[track_caller]
    pub fn resize(&self, width: u32, height: u32) {
        let screen = Screen {
            width,
            height,
            touch: false,
        };
        self.show_on(screen, Scheme::Light);
    }

    /// Sets media features, such as `("prefers-reduced-motion", "reduce")`, in place of those set before.
    #[track_caller]
    pub fn prefer(&self, features: &[(&str, &str)]) {
        let features = features.iter();
        let features: Vec<_> = features
            .map(|(name, value)| json!({ "name": name, "value": value }))
            .collect();
        self.configure(
            "Emulation.setEmulatedMedia",
            &json!({ "features": features }),
        );
    }

    /// Opens an address, or a path of the site.
    #[track_caller]
    pub fn open(&self, path: &str) {
        let absolute = ["http:", "https:", "about:", "file:"]
            .iter()
            .any(|scheme| path.starts_with(scheme));
        let url = if absolute {
            path.to_owned()
        } else {
            format!("{}/{}", self.address, path.trim_start_matches('/'))
        };
        self.ask(&format!("opening {url}"), self.client().goto(&url));
    }

    /// Leaves the page, so that the next address loads anew even if only its fragment differs.
    #[track_caller]
    pub fn leave(&self) {
        self.open(BLANK.address());
    }

    /// The value of a JavaScript expression, which may `await`.
    #[track_caller]
    pub fn eval(&self, expression: &str) -> Value {
        self.execute(&format!("return ({expression});"), &[])
    }

    /// Runs JavaScript statements, which may `await` and `return`, with `arguments` as their `arguments`.
    #[track_caller]
    pub fn execute(&self, statements: &str, arguments: &[Value]) -> Value {
        let script = format!(
            "return (async function () {{ {HELPERS} {statements} }}).apply(null, arguments);"
        );
        let result = self.client().execute(&script, arguments.to_vec());
        self.ask(&format!("running `{statements}`"), result)
    }

    /// Waits until nothing in the page or its figures glides or fades.
    #[track_caller]
    pub fn wait_for_transitions(&self) {
        self.wait_until(
            "await afterFrames(2) && ![document, ...figures()].some(root => root.getAnimations().some(one => one instanceof CSSTransition))",
        );
    }

    /// Waits until the first figure's time stands still. A figure that plays moves on in every frame.
    #[track_caller]
    pub fn wait_until_time_stands(&self) {
        self.wait_until(
            "$('quorum-scope').time === (await afterFrames(20) && $('quorum-scope').time)",
        );
    }

    /// Waits until a JavaScript expression holds.
    #[track_caller]
    pub fn wait_until(&self, expression: &str) {
        wait_for(expression, || {
            let value = self.eval(expression);
            let holds = match &value {
                Value::Null | Value::Bool(false) => false,
                Value::Number(number) => number.as_f64() != Some(0.0),
                Value::String(text) => !text.is_empty(),
                _ => true,
            };
            if holds {
                Ok(())
            } else {
                Err(value.to_string())
            }
        });
    }

    /// Saves what the viewport shows as `target/screenshots/NAME.png`.
    #[track_caller]
    pub fn screenshot(&self, name: &str) -> PathBuf {
        let picture = self.ask("a screenshot", self.client().screenshot());
        let folder = workspace().join("target/screenshots");
        let file = folder.join(format!("{name}.png"));
        std::fs::create_dir_all(&folder)
            .and_then(|()| std::fs::write(&file, picture))
            .unwrap_or_else(|error| panic!("cannot write {}: {error}", file.display()));
        file
    }

    /// Calls a method of the Chrome DevTools Protocol.
    #[track_caller]
    pub fn devtools(&self, method: &str, parameters: &Value) -> Value {
        self.has_used_devtools.store(true, Ordering::Relaxed);
        self.extension(Extension::devtools(method, parameters))
    }

    /// Changes a setting of DevTools that [`Self::start`] sets anew for each test.
    #[track_caller]
    fn configure(&self, method: &str, parameters: &Value) {
        self.extension(Extension::devtools(method, parameters));
    }

    #[track_caller]
    pub(super) fn extension(&self, command: Extension) -> Value {
        let what = format!("{command:?}");
        self.ask(&what, self.client().issue_cmd(command))
    }

    /// Waits for the driver's answer; panics with what was asked when there is none.
    #[track_caller]
    pub(super) fn ask<T>(
        &self,
        what: &str,
        answer: impl Future<Output = Result<T, CmdError>>,
    ) -> T {
        let in_time = async { tokio::time::timeout(ANSWER, answer).await };
        match self.chromium.runtime.block_on(in_time) {
            Ok(Ok(answer)) => answer,
            Ok(Err(error)) => panic!("{what}: {error}"),
            Err(late) => panic!("{what}: no answer within {ANSWER:?}: {late}"),
        }
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        if std::thread::panicking() {
            // A browser that a test failed with is no good for the next one.
            self.leave_evidence();
            return;
        }
        let errors = self.errors();
        self.chromium.give_back(*self.has_used_devtools.get_mut());
        assert!(errors.is_empty(), "the page logged errors: {errors:#?}");
    }
}

impl Browser {
    /// A failed test leaves a picture. Nothing here may panic: it would end the whole test program.
    fn leave_evidence(&self) {
        let Ok(picture) = self.chromium.runtime.block_on(self.client().screenshot()) else {
            return;
        };
        let thread = std::thread::current();
        let name = thread.name().unwrap_or("browser").replace("::", "-");
        let folder = workspace().join("target/screenshots");
        let file = folder.join(format!("failed-{name}.png"));
        if std::fs::create_dir_all(&folder)
            .and_then(|()| std::fs::write(&file, picture))
            .is_ok()
        {
            eprintln!("what the page showed: {}", file.display());
        }
        let log = self.client().issue_cmd(Extension::take_log("browser"));
        if let Ok(log) = self.chromium.runtime.block_on(log) {
            eprintln!("what the page logged: {log:#}");
        }
    }
}

/// Calls `look` until it finds what it is after; panics with what it saw last.
#[track_caller]
pub(super) fn wait_for<T>(what: &str, look: impl Fn() -> Result<T, String>) -> T {
    wait_up_to(PATIENCE, what, look)
}

/// The same with a patience of its own.
#[track_caller]
pub(super) fn wait_up_to<T>(
    patience: Duration,
    what: &str,
    look: impl Fn() -> Result<T, String>,
) -> T {
    let start = Instant::now();
    loop {
        match look() {
            Ok(found) => return found,
            Err(seen) if start.elapsed() > patience => {
                panic!("after {patience:?}, `{what}` is still {seen}")
            }
            Err(_) => std::thread::sleep(POLL),
        }
    }
}
