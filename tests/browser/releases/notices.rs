//! What the page says about its own release, and about recordings of other releases.

use quorumscope_core::history::RELEASE;
use quorumscope_core::script::link::encode;
use quorumscope_tests::browser::workspace;
use quorumscope_tests::released::read;

use crate::page::Page;

#[test]
fn an_old_recording_or_unworkable_settings_get_one_calm_line() {
    let recording = read("ac2cf1b/links/01-raft-crash.scope");
    let unworkable =
        workspace().join("tests/data/cases/raft/settings-that-cannot-work-still-run.scope");
    let cases = [
        (
            recording
                .replace("behaviour 9", "behaviour 3")
                .replace("37c4", "0000"),
            "recorded with release 709ade7",
        ),
        (recording.clone(), "recorded with release ac2cf1b"),
        (
            std::fs::read_to_string(unworkable).unwrap(),
            "election-timeout",
        ),
    ];
    let page = Page::blank();
    for (script, expected) in cases {
        for file in ["laboratory.html", "embed.html"] {
            page.open(&format!("{file}#run={}", encode(&script)));
            page.ready();
            let line = page.text(".notice[role=status]");
            assert!(line.contains(expected), "{line}");
            assert_eq!(page.eval("$$('.notice').length"), 1);
            page.click(".notice button");
            page.wait_until("!$('.notice')");
        }
    }
}

#[test]
fn an_old_finding_says_that_it_differs_and_folds_its_failures() {
    let script =
        std::fs::read_to_string(workspace().join("tests/data/files/10-old-finding.scope")).unwrap();
    let page = Page::at(&format!("laboratory.html#run={}", encode(&script)));
    assert!(page.text(".notice").contains("runs it differently"));
    let shown = "$$('.notice li').filter((line) => line.checkVisibility()).length";
    assert_eq!(page.eval(shown), 2);
    page.click(".notice summary");
    page.wait_until(&format!("{shown} > 50"));
}

#[test]
fn the_page_names_its_release() {
    let name = format!("QuorumScope {RELEASE}");
    let page = Page::still();
    page.press("?");
    assert!(page.text("dialog").contains(&name));
    page.open("index.html");
    assert!(page.text("main").contains(&name));
}
