//! Opens an address in the user's browser.

use std::ffi::OsStr;
use std::path::Path;
use std::process::{Command, Stdio};
use std::{env, thread};

use crate::print_error;

/// Starts the command in `BROWSER`, or else the system's default browser.
pub(super) fn open(address: String) {
    let default = if cfg!(windows) {
        "rundll32 url.dll,FileProtocolHandler"
    } else if cfg!(target_os = "macos") {
        "open"
    } else {
        "xdg-open"
    };
    let browser = env::var_os("BROWSER").filter(|name| !name.is_empty());
    let mut command = command(&browser.unwrap_or_else(|| default.into()), &address);
    // The command may last as long as the browser, which needs the server meanwhile.
    thread::spawn(move || {
        let status = command.stdin(Stdio::null()).status();
        if !status.is_ok_and(|status| status.success()) {
            print_error(&format!(
                "warning: cannot start a browser. Open {address} yourself."
            ));
        }
    });
}

/// The command that opens an address. `browser` is a program's path, or a command line in which `%s` may stand for the
/// address. No shell runs it, because the address may come from somebody else's link.
fn command(browser: &OsStr, address: &str) -> Command {
    let words = match browser.to_str() {
        Some(line) if !Path::new(line).is_file() => words(line),
        _ => Vec::new(),
    };
    let mut command = Command::new(words.first().map_or(browser, OsStr::new));
    let options = words.get(1..).unwrap_or_default();
    command.args(options.iter().map(|option| option.replace("%s", address)));
    if !options.iter().any(|option| option.contains("%s")) {
        command.arg(address);
    }
    command
}

/// Splits a line at the spaces outside quotation marks. A backslash stays, because paths on Windows have them.
fn words(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word = String::new();
    let mut quote = None;
    for letter in line.chars() {
        match quote {
            Some(mark) if letter == mark => quote = None,
            None if matches!(letter, '"' | '\'') => quote = Some(letter),
            None if letter.is_whitespace() => words.push(std::mem::take(&mut word)),
            _ => word.push(letter),
        }
    }
    words.push(word);
    words.retain(|word| !word.is_empty());
    words
}
