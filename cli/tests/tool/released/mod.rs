//! What users stored or wrote with earlier releases still works with the same result. See `tests/released/README.md`.

mod figures;
mod fuzz;
mod homework;
mod links;
mod reports;
mod scenarios;
mod scripts;
mod sites;
mod traces;

use std::path::{Path, PathBuf};
use std::process::Command;

use quorumscope_tests::released::Release;
use serde_json::Value;

use crate::process::{self, Output};

fn scratch(name: &str) -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("released-{name}"))
}

/// Runs the tool in a release's folder, because records and reports name files by their paths from there.
trait Tool {
    fn command(&self, line: &str) -> Command;

    /// Exit code, output and error output of a command line, with a file as its last argument.
    fn call(&self, line: &str, file: Option<&Path>) -> (i32, String, String) {
        let Output { code, out, err } = process::output(self.command(line).args(file), "");
        (code, out, err)
    }

    /// The output of a command line that must succeed without a warning.
    fn tool(&self, line: &str) -> String {
        let (code, out, err) = self.call(line, None);
        assert!(code == 0 && err.is_empty(), "{line}: {out}{err}");
        out
    }
}

impl Tool for Release {
    fn command(&self, line: &str) -> Command {
        let mut command = process::command(line);
        command.current_dir(self.path());
        command
    }
}

/// The files that the output of `check` lists with this verdict, which is `ok` or `failed`.
fn files_with<'a>(verdict: &str, out: &'a str) -> Vec<&'a str> {
    let files = out.lines().filter_map(|line| line.strip_prefix(verdict));
    files.map(str::trim_start).collect()
}

/// Asserts that a path, a verdict or a comparison has every released field and value. Only its prose and its steps may change.
fn assert_keeps(now: &Value, then: &Value, key: &str) {
    match (key, then) {
        ("text" | "title" | "headline" | "advice" | "source" | "left_out", Value::String(_)) => {
            assert!(now.is_string(), "{key}: {now}");
        }
        ("steps", Value::Array(_)) => {
            for (field, _) in then[0].as_object().into_iter().flatten() {
                assert!(now[0].get(field).is_some(), "{field}: {now}");
            }
        }
        (_, Value::Array(items)) => {
            assert_eq!(now.as_array().map(Vec::len), Some(items.len()), "{key}");
            for (place, item) in items.iter().enumerate() {
                assert_keeps(&now[place], item, key);
            }
        }
        (_, Value::Object(fields)) => {
            for (key, value) in fields {
                assert_keeps(now.get(key).expect(key), value, key);
            }
        }
        _ => assert_eq!(now, then, "{key}"),
    }
}

fn json(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

#[test]
fn the_version_names_the_release() {
    let version = process::output(&mut process::command("--version"), "");
    let name = format!("quorumscope {}", quorumscope_core::history::RELEASE);
    assert_eq!(
        (version.code, version.out.trim(), &*version.err),
        (0, &*name, "")
    );
}
