//! The replicated log as a reader meets it.

use crate::page::Page;
use serde_json::json;

/// How high the log is, in CSS pixels.
#[track_caller]
fn height(page: &Page) -> f64 {
    let height = page.eval("$('.room-logs').getBoundingClientRect().height");
    height.as_f64().unwrap()
}

#[test]
fn every_entry_is_named_by_the_words_that_are_drawn_on_it() {
    let (page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    page.run("client A create /configuration \"a long value\"");
    page.advance(300);
    page.see("[data-entry='S1:3']");
    let unnamed = page.eval(
        "[...$$('.log [role=gridcell]')]
            .map(cell => [cell.textContent.replace('…', ''), cell.getAttribute('aria-label')])
            .filter(([drawn, name]) => !name.includes(drawn))",
    );
    assert_eq!(unnamed, json!([]));
}

#[test]
fn the_log_keeps_its_height_when_entries_come() {
    let page = Page::still();
    let empty = height(&page);
    page.elect();
    page.advance(400);
    page.see("[data-entry='S5:1']");
    page.eval("await Promise.all($('.log').getAnimations().map(change => change.finished))");
    let full = height(&page);
    assert!((full - empty).abs() < 0.5, "{empty} and then {full}");
    for number in 0..20 {
        page.run(&format!("client A create /n{number}"));
    }
    page.advance(3_000);
    page.see("[data-entry='S1:20']");
    assert!((height(&page) - full).abs() < 0.5);
}

#[test]
fn what_the_leader_knows_appears_for_the_server_that_is_pointed_at() {
    let (page, leader) = Page::led();
    page.advance(200);
    let follower = if leader == "S1" { "S2" } else { "S1" };
    page.see("[data-entry='S1:1']");
    assert_eq!(page.eval("$$('.log .match').length"), json!(0));
    page.hover(&format!("[data-server={follower}]"));
    page.see(&format!("[data-log={follower}] .match"));
    assert_eq!(page.eval("$$('.log .match').length"), json!(1));
    page.hover(&format!("[data-log={follower}] .head"));
    let hint = page.text(".log-room .pointer-note");
    assert!(hint.contains("matchIndex"), "{hint}");
}

#[test]
fn a_committed_write_that_failed_is_struck_out() {
    let (page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    for line in [
        "client A create /a",
        "client A create /a",
        "client A create /b",
    ] {
        page.run(line);
    }
    page.advance(400);
    page.reads(
        ".log .indices g:has([data-refused=NODEEXISTS])",
        "4 create failed",
    );
    assert_eq!(page.eval("$$('[data-refused]').length"), 1);
}
