//! The samples of the release ac2cf1b, for native tests and for the page's.

use std::fs;
use std::path::PathBuf;

use serde_json::Value;

fn folder() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("released/ac2cf1b")
}

/// The text of a sample.
pub fn read(file: &str) -> String {
    fs::read_to_string(folder().join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

/// The shared links, each as its path without an extension.
pub fn links() -> Vec<String> {
    let entries = fs::read_dir(folder().join("links")).expect("the samples lie beside the tests");
    let paths = entries
        .flatten()
        .map(|entry| format!("links/{}", entry.file_name().display()));
    let mut links: Vec<_> = paths
        .filter_map(|path| Some(path.strip_suffix(".url")?.to_owned()))
        .collect();
    links.sort();
    assert_eq!(links.len(), 10);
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
    assert_eq!(view["protocol"], state["protocol"], "{link}");
    for key in ["id", "up", "role", "term", "commit", "last"] {
        assert_eq!(
            column(view, "servers", &key),
            column(&state, "servers", &key),
            "{link}: {key}"
        );
    }
    for (place, key) in ["path", "data"].iter().enumerate() {
        assert_eq!(
            column(view, "znodes", key),
            column(&state, "znodes", &place),
            "{link}: {key}"
        );
    }
}
