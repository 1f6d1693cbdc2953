//! The samples of earlier releases, for native tests and for the page's.

use std::fs;
use std::path::PathBuf;

use serde_json::Value;

fn folder() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("released")
}

/// The text of a sample, such as `ac2cf1b/figures.json`.
pub fn read(file: &str) -> String {
    fs::read_to_string(folder().join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

/// The shared links of all releases, the oldest first. Each is its path without an extension.
pub fn links() -> Vec<String> {
    let mut links = Vec::new();
    for release in ["ac2cf1b", "7384e89", "f1b7b890"] {
        let entries = fs::read_dir(folder().join(release).join("links"));
        let paths = entries
            .expect("the samples lie beside the tests")
            .flatten()
            .map(|entry| format!("{release}/links/{}", entry.file_name().display()));
        let first = links.len();
        links.extend(paths.filter_map(|path| Some(path.strip_suffix(".url")?.to_owned())));
        links[first..].sort();
    }
    assert_eq!(links.len(), 26);
    links
}

/// Asserts that a view shows the state in which a link was shared.
pub fn assert_state(link: &str, view: &Value) {
    let state: Value =
        serde_json::from_str(&read(&format!("{link}.state.json"))).expect("the sample is JSON");
    let column = |of: &Value, list: &str, key: &dyn serde_json::value::Index| -> Vec<Value> {
        let rows = of[list].as_array().expect("a view has this list");
        rows.iter().map(|row| row[key].clone()).collect()
    };
    assert_eq!(view["time"].as_f64(), state["time"].as_f64(), "{link}");
    if let Some(violations) = state["violations"].as_array() {
        assert_eq!(
            column(view, "violations", &"invariant"),
            *violations,
            "{link}"
        );
    }
    assert_eq!(view["protocol"], state["protocol"], "{link}");
    for key in ["id", "up", "role", "term", "commit", "last"] {
        assert_eq!(
            column(view, "servers", &key),
            column(&state, "servers", &key),
            "{link}: {key}"
        );
    }
    // The samples of f1b7b890 list only the paths.
    let paths = state["znodes"].as_array();
    if let Some(paths) = paths.filter(|paths| paths.iter().all(Value::is_string)) {
        assert_eq!(column(view, "znodes", &"path"), *paths, "{link}");
    } else if paths.is_some() {
        for (place, key) in ["path", "data"].iter().enumerate() {
            assert_eq!(
                column(view, "znodes", key),
                column(&state, "znodes", &place),
                "{link}: {key}"
            );
        }
    }
    for client in state["clients"].as_array().into_iter().flatten() {
        if let Some(outcomes) = client["outcomes"].as_array() {
            let mut shown = view["clients"].as_array().into_iter().flatten();
            let shown = shown.find(|shown| shown["id"] == client["id"]);
            let shown = shown.unwrap_or_else(|| panic!("{link} lacks client {}", client["id"]));
            assert_eq!(column(shown, "operations", &"ok"), *outcomes, "{link}");
        }
    }
}
