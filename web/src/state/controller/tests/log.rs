//! The replicated log as a reader meets it.

use super::markup::text_of;
use super::page::Page;
use crate::state::action::Action;
use crate::state::log_window::LogWindow;

#[test]
fn every_entry_is_named_by_the_words_that_are_drawn_on_it() {
    let (mut page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    page.run("client A create /configuration \"a long value\"");
    page.advance(300);
    page.see("[data-entry='S1:3']");
    for cell in page.all(".log [role=gridcell]") {
        let (drawn, name) = (text_of(cell), cell.attr("aria-label").unwrap());
        assert!(
            name.contains(drawn.trim_end_matches('…')),
            "{name}: {drawn}"
        );
    }
}

#[test]
fn a_committed_write_that_failed_is_struck_out() {
    let (mut page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    for line in [
        "client A create /a",
        "client A create /a",
        "client A create /b",
    ] {
        page.run(line);
    }
    page.advance(400);
    page.see("[data-column='4'] [data-refused=NODEEXISTS]");
    page.reads(".log-caption", "failed");
    for _ in 0..12 {
        page.run("request leader");
    }
    page.act(Action::LogWindow(LogWindow {
        follow: false,
        ..LogWindow::default()
    }));
    page.reads(".log .indices g:has([data-refused=NODEEXISTS])", "4");
    assert_eq!(page.count("[data-refused]"), 1);
}

#[test]
fn a_restart_does_not_take_the_commit_from_the_entries_of_a_crashed_server() {
    let lines = "timeout S1; until leader; request S1; until S3 committed 2; crash S3; crash S2; restart S2";
    let page = super::change::run("servers 3\n", lines);
    page.see("[data-entry='S3:2'].committed");
    page.lacks("[data-entry='S2:2'].committed");
}

#[test]
fn the_headline_tells_a_win_and_a_commit_when_they_happen() {
    let mut page = Page::at("?paused&seed=5");
    page.run("until leader");
    page.reads(".news p", "S1 becomes leader");
    for line in [
        "wait 200ms",
        "client A open S3",
        "client A create /app",
        "until S1 committed 3",
    ] {
        page.run(line);
    }
    page.reads(".news p", "S1 commits entry 3");
}

#[test]
fn the_log_shows_a_hole_and_then_the_ballot_that_fills_it() {
    let mut page = Page::at("?paused&seed=3&protocol=chubby");
    let label = |page: &Page| page.attribute("[data-entry='S2:2']", "aria-label").unwrap();
    page.run("timeout S1");
    page.advance(100);
    page.run("drop all Accept");
    page.run("client A open S1");
    page.advance(40);
    page.run("drop none");
    page.run("client B open S1");
    page.advance(26);
    page.run("crash S1");
    page.advance(20);
    page.see("[data-entry='S2:2'][data-kind='hole']");
    assert_eq!(label(&page), "S2 slot 2, hole");
    page.run("timeout S2");
    page.advance(190);
    page.see("[data-entry='S2:2'][data-kind='no-op'][data-committed='true']");
    assert!(label(&page).contains("executed"));
    assert_eq!(
        label(&page),
        "S2 slot 2, ballot 2.S2 no-op, chosen and executed"
    );
}
