//! `WebKit`, the engine of Safari, through the browser and the driver that come with `WebKitGTK`.

use super::kept::Kept;
use super::log::Extension;
use super::session::{ANSWER, wait_up_to};
use super::{Visitor, drag_actions, key_actions};
use fantoccini::error::CmdError;
use fantoccini::{Client, ClientBuilder, Locator};
use hyper_util::client::legacy::connect::HttpConnector;
use serde_json::Value;
use std::net::{TcpListener, TcpStream};
use std::process::Command;
use tempfile::TempDir;
use tokio::runtime::{self, Runtime};

/// A browser with `WebKit` and one page, on a screen that nobody sees. Fields are dropped in this order.
pub struct WebKit {
    client: Client,
    runtime: Runtime,
    _driver: Kept,
    _screen: Kept,
}

impl WebKit {
    /// Starts the driver `WebKitWebDriver` and its browser.
    #[track_caller]
    pub fn start() -> Self {
        let folder = || TempDir::new().expect("the system has a folder for temporary files");
        let mut command = Command::new(super::tools::program(&["Xvfb"]));
        command.args(["-displayfd", "1", "-nolisten", "tcp"]);
        command.args(["-screen", "0", "1280x900x24"]);
        let number = |line: &str| line.trim().parse::<u32>().ok();
        let (screen, display) = Kept::start_and_hear(&mut command, folder(), number)
            .expect("the screen says its number before it ends");
        let port = free_port();
        let mut command = Command::new(super::tools::program(&["WebKitWebDriver"]));
        command.arg(format!("--port={port}"));
        command.env("DISPLAY", format!(":{display}"));
        let driver = Kept::start(&mut command, folder());
        wait_up_to(ANSWER, "WebKitWebDriver", || {
            TcpStream::connect(("127.0.0.1", port)).map_err(|error| error.to_string())
        });
        let runtime = runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime without threads needs nothing");
        let mut builder = ClientBuilder::new(HttpConnector::new());
        let connecting = builder.capabilities(serde_json::Map::new());
        let address = format!("http://127.0.0.1:{port}");
        let client = runtime
            .block_on(connecting.connect(&address))
            .unwrap_or_else(|error| panic!("WebKit does not start: {error}"));
        Self {
            client,
            runtime,
            _driver: driver,
            _screen: screen,
        }
    }

    #[track_caller]
    fn ask<T>(&self, answer: impl Future<Output = Result<T, CmdError>>) -> T {
        self.runtime
            .block_on(answer)
            .unwrap_or_else(|error| panic!("WebKit: {error}"))
    }
}

impl Visitor for WebKit {
    fn open(&mut self, url: &str) {
        self.ask(self.client.goto(url));
    }

    fn execute(&mut self, statements: &str) -> Value {
        self.ask(self.client.execute(statements, Vec::new()))
    }

    fn click(&mut self, selector: &str) {
        let element = self.ask(self.client.find(Locator::Css(selector)));
        self.ask(element.click());
    }

    fn drag_along(&mut self, places: &[(f64, f64)]) {
        self.ask(
            self.client
                .issue_cmd(Extension::actions(drag_actions(places))),
        );
    }

    fn press(&mut self, key: char) {
        self.ask(self.client.issue_cmd(Extension::actions(key_actions(key))));
    }

    fn screenshot(&mut self) -> Vec<u8> {
        self.ask(self.client.screenshot())
    }
}

/// A port that was free a moment ago: the driver chooses none by itself.
fn free_port() -> u16 {
    let listener = TcpListener::bind(("127.0.0.1", 0));
    let address = listener.and_then(|listener| listener.local_addr());
    address.expect("loopback has a free port").port()
}
