//! Compares a view with the state that a release has stored. Later releases have stored more fields.

use serde_json::{Value, json};

use super::read_json;

/// Asserts that a view shows the state in a sample's `*.state.json`.
pub fn assert_state(sample: &str, view: &Value) {
    assert_view(sample, view, &read_json(&format!("{sample}.state.json")));
}

/// Asserts that a view agrees with every field that a stored state has. A failure names `sample`.
pub fn assert_view(sample: &str, view: &Value, state: &Value) {
    assert_eq!(view["time"].as_f64(), state["time"].as_f64(), "{sample}");
    assert_eq!(view["protocol"], state["protocol"], "{sample}");
    assert_members(sample, &view["servers"], &state["servers"]);
    if let Some(clients) = state.get("clients") {
        let mut shown = view["clients"].clone();
        for client in shown.as_array_mut().into_iter().flatten() {
            client["outcomes"] = column(&client["operations"], "ok");
        }
        assert_members(sample, &shown, clients);
    }
    // The first two releases have stored each znode as a pair of its path and its data.
    let znodes = if state["znodes"][0].is_array() {
        pairs(&view["znodes"], "path", "data")
    } else {
        column(&view["znodes"], "path")
    };
    for (field, shown) in [
        ("znodes", znodes),
        ("data", column(&view["znodes"], "data")),
        ("violations", column(&view["violations"], "invariant")),
    ] {
        assert_field(sample, &shown, state, field);
    }
    assert_pending(sample, view, state);
}

/// Asserts that as many messages wait as in a stored state, and that the same invariants are undecided.
pub(super) fn assert_pending(sample: &str, view: &Value, state: &Value) {
    let stalled = json!(rows(&view["stalled"]).len());
    assert_field(sample, &stalled, state, "stalled");
    let undecided = pairs(&view["undecided"], "invariant", "reason");
    assert_field(sample, &undecided, state, "undecided");
}

fn assert_field(sample: &str, shown: &Value, state: &Value, field: &str) {
    if let Some(stored) = state.get(field) {
        assert_eq!(shown, stored, "{sample}: {field}");
    }
}

/// Asserts that the same servers or clients are shown, and that each has the values of all its stored fields.
fn assert_members(sample: &str, shown: &Value, stored: &Value) {
    assert_eq!(column(shown, "id"), column(stored, "id"), "{sample}");
    for (shown, stored) in rows(shown).iter().zip(rows(stored)) {
        for (field, value) in stored.as_object().expect("a member has fields") {
            assert_eq!(shown[field], *value, "{sample}: {field} of {}", shown["id"]);
        }
    }
}

/// The rows of a list. A view leaves out some lists while they are empty.
fn rows(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

fn column(list: &Value, field: &str) -> Value {
    rows(list).iter().map(|row| row[field].clone()).collect()
}

fn pairs(list: &Value, first: &str, second: &str) -> Value {
    let pair = |row: &Value| json!([row[first], row[second]]);
    rows(list).iter().map(pair).collect()
}
