//! Traces of other implementations, as `trace` judges them.

use std::fs;

use quorumscope_tests::released::{Release, releases_with};
use serde_json::Value;

use super::{Tool, assert_keeps, json, scratch};

/// Asserts that a line of `trace` finds a broken rule, and prints the verdicts of a file.
fn assert_verdicts(release: &Release, line: &str, verdicts: &str) {
    let (code, out, err) = release.call(line, None);
    assert_eq!(code, 1, "{err}");
    // On Windows, the tool joins a folder and a file with a backslash.
    let texts = [out.replace(r"\\", "/"), release.read(verdicts)];
    let [now, then]: [Value; 2] = texts.map(|text| text.lines().map(json).collect());
    assert_keeps(&now, &then, "verdicts");
}

#[test]
fn traces_keep_their_verdicts() {
    for release in releases_with("traces/verdicts.ndjson") {
        assert_verdicts(release, "trace traces --json", "traces/verdicts.ndjson");
    }
}

#[test]
fn folders_of_traces_keep_their_verdicts() {
    let line =
        "trace --merge merge/forgotten-vote merge/healthy merge/stuck merge/unflushed --json";
    assert_verdicts(Release::of("b96f713a"), line, "merge/verdicts.ndjson");
}

#[test]
fn traces_that_the_tool_has_written_keep_their_findings() {
    for (trace, rule) in [("sound", None), ("broken", Some("vote_up_to_date"))] {
        let line = format!("trace traces/{trace}.jsonl --json");
        let (_, out, _) = Release::of("4cd22f5d").call(&line, None);
        let verdict = json(&out);
        assert!(verdict["error"].is_null(), "{out}");
        assert_eq!(verdict["rule"].as_str(), rule);
    }
}

#[test]
fn a_trace_that_is_written_anew_breaks_the_same_rule() {
    let release = Release::of("85eebbd2");
    for (name, rule) in [
        ("forgotten-vote", Some("one_vote_per_term")),
        ("short-log", Some("vote_up_to_date")),
        ("no-majority", None),
        ("snapshot", None),
    ] {
        let trace = scratch(&format!("{name}.jsonl"));
        let _ = fs::remove_file(&trace);
        let line = format!("run traces/{name}.scope --verdict --trace");
        assert_eq!(release.call(&line, Some(&trace)).0, 0, "{name}");
        let verdict = json(&release.call("trace --json", Some(&trace)).1);
        assert_eq!(verdict.get("rule"), Some(&rule.into()), "{name}");
    }
}
