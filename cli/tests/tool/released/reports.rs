//! What `path`, `compare` and `sweep` have printed for other programs to read.

use quorumscope_tests::released::{Release, read, read_json, samples};

use super::{Tool, assert_keeps, json};
use crate::process;

/// Asserts that a command keeps the report of each script in a subfolder. `header` restores the script's release.
fn assert_reports(subfolder: &str, line: &str, header: &str) {
    for script in samples(&[subfolder], ".scope") {
        let text = format!("{header}\n{}", read(&format!("{script}.scope")));
        let now = json(&process::output(&mut process::command(line), &text).out);
        assert_keeps(&now, &read_json(&format!("{script}.json")), &script);
    }
}

#[test]
fn paths_keep_their_answers_and_effects() {
    // The scripts name no release. Today, S3 rejoins under Zab and deletes the write, and S1 sends A away under Raft.
    assert_reports("paths", "path - A --json", "behaviour 12 question");
}

#[test]
fn comparisons_keep_their_fields_and_values() {
    // The scripts name no release, and today's client reconnects sooner and in another order.
    let header = "set quick-reconnect off\nset shuffle-servers off";
    assert_reports("compare", "compare - --json", header);
}

#[test]
fn requests_keep_their_places_and_their_endings() {
    let release = Release::of("416c1da8");
    let now = json(&release.tool("path links/02-zab-short-cuts.scope request --json"));
    assert_keeps(&now, &json(&release.read("paths/02-request.json")), "paths");
}

#[test]
fn a_sweep_prints_the_rows_that_the_page_saved() {
    let release = Release::of("7384e89");
    let line = "sweep sweep/crash.scope downtime by servers 3 5 7 seeds 5";
    let (code, out, _) = release.call(line, None);
    assert_eq!((code, out), (0, release.read("sweep/downtime.csv")));
}
