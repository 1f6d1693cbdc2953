//! Traces that are dropped on the page of the trace checker.

use std::fs;
use std::path::PathBuf;

use quorumscope_tests::released::releases_with;
use serde_json::{Value, json};

use crate::page::Page;

/// Each stored verdict of a subfolder, with the path of the file or folder that it judges.
fn verdicts(subfolder: &str) -> Vec<(PathBuf, Value)> {
    let (file, mut verdicts) = (format!("{subfolder}/verdicts.ndjson"), Vec::new());
    for release in releases_with(&file) {
        for line in release.read(&file).lines() {
            let verdict: Value = line.parse().unwrap();
            verdicts.push((
                release.path().join(verdict["file"].as_str().unwrap()),
                verdict,
            ));
        }
    }
    verdicts
}

/// Opens the trace checker anew, and drops files on it.
fn drop_traces(page: &Page, files: impl IntoIterator<Item = PathBuf>) {
    const DROP: &str = "const dataTransfer = new DataTransfer();
        for (const [name, bytes] of arguments) dataTransfer.items.add(new File([new Uint8Array(bytes)], name));
        dispatchEvent(new DragEvent('drop', { dataTransfer }));";
    let named =
        |file: PathBuf| json!([file.file_name().unwrap().to_str(), fs::read(&file).unwrap()]);
    page.open("trace.html");
    page.see("[data-state=empty]");
    page.execute(DROP, &files.into_iter().map(named).collect::<Vec<_>>());
}

fn assert_rule(page: &Page, verdict: &Value) {
    page.see("[data-picture=ring]");
    let rule = page.eval("$('[data-rule]')?.dataset.rule || null");
    assert_eq!(rule, verdict["rule"], "{}", verdict["file"]);
}

#[test]
fn traces_open_at_their_verdicts() {
    let page = Page::blank();
    for (file, verdict) in verdicts("traces") {
        drop_traces(&page, [file]);
        assert_rule(&page, &verdict);
        if let Some(line) = verdict["line"].as_u64() {
            page.see(&format!("[data-line='{line}'] [data-rule]"));
        }
    }
}

#[test]
fn folders_of_traces_are_merged_to_their_verdicts() {
    let page = Page::blank();
    for (folder, verdict) in verdicts("merge") {
        let files = quorumscope_folder::read_dir(folder).unwrap();
        drop_traces(&page, files.map(|file| file.unwrap().path()));
        page.click("[data-act=merge]");
        assert_rule(&page, &verdict);
        let is_stuck = page.eval("!!$('h1[data-stuck]')");
        assert_eq!(is_stuck, !verdict["stuck"].is_null(), "{}", verdict["file"]);
    }
}
