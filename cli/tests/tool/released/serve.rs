//! Plays a release's `callers/serve.exchange` against today's `serve`.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Stdio};

use serde_json::Value;

use super::{Release, assert_extends, json};

pub(super) fn text(value: &Value) -> String {
    value.as_str().unwrap().to_owned()
}

/// A process that ends with the test, even if an assertion fails.
pub(super) struct Serve(pub(super) Child);

impl Serve {
    /// Starts the caller's command line, whose last option takes the file of the recording.
    pub(super) fn start(release: Release, caller: &Value, recording: &Path) -> Self {
        let mut command = release.command(&text(&caller["command"]));
        command.arg(recording).stdin(Stdio::piped());
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        Self(command.spawn().unwrap())
    }
}

impl Drop for Serve {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The first address on loopback in a line, with its port.
pub(super) fn address_in(line: &str) -> String {
    let port = line.split_once("127.0.0.1:").unwrap().1;
    let port: String = port.chars().take_while(char::is_ascii_digit).collect();
    format!("127.0.0.1:{port}")
}

/// The status and the body of an answer of the control interface.
pub(super) fn request(host: &str, route: &str, token: &str, body: &str) -> (u64, String) {
    let mut stream = TcpStream::connect(host).unwrap();
    let head = format!(
        "Host: {host}\r\nAuthorization: Bearer {token}\r\nContent-Length: {}",
        body.len()
    );
    write!(stream, "{route} HTTP/1.0\r\n{head}\r\n\r\n{body}").unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    let (head, body) = answer.split_once("\r\n\r\n").unwrap();
    (head[9..12].parse().unwrap(), body.to_owned())
}

/// Sends the caller's requests to the control interface, and compares the answers.
pub(super) fn assert_exchanges(control: &str, caller: &Value) {
    let token = text(&caller["token"]);
    for exchange in caller["http"].as_array().unwrap() {
        let route = text(&exchange["route"]);
        let token = exchange["token"].as_str().unwrap_or(&token);
        let (status, body) = request(
            control,
            &route,
            token,
            exchange["body"].as_str().unwrap_or(""),
        );
        assert_eq!(exchange["status"], status, "{route}: {body}");
        match exchange["contains"].as_str() {
            Some(part) => assert!(body.contains(part), "{route}: {body}"),
            None => assert_extends(&json(&body), &exchange["answer"], &route),
        }
    }
}
