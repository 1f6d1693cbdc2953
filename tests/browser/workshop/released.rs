//! The links and drafts that the workshop of f1b7b890 stored.

use quorumscope_tests::released::read;

use super::Workshop;
use crate::page::{Page, view};
use crate::releases::homework::Course;

#[track_caller]
fn assert_editor_holds(workshop: &Workshop<'_>, program: &str) {
    let lines = format!(
        "$$('{}').map((line) => line.textContent).join('\\n')",
        workshop.part(".cm-line")
    );
    let source = read(&format!("f1b7b890/workshop/{program}.js"));
    assert_eq!(workshop.browser.eval(&lines), source);
}

#[test]
fn released_drafts_and_links_open_and_get_their_verdicts() {
    let bakery = Course::build("f1b7b890");
    bakery.open_with("workshop", "Oven.html");
    let workshop = Workshop::of(&bakery.browser, "loaves");
    assert_editor_holds(&workshop, "right");
    workshop.press("Back to my draft");
    assert_editor_holds(&workshop, "wrong");

    for (program, verdict) in [("wrong", "twice"), ("right", "30 runs")] {
        bakery.open(&read(&format!("f1b7b890/workshop/{program}.url")));
        let workshop = Workshop::of(&bakery.browser, "loaves");
        assert_editor_holds(&workshop, program);
        let found = workshop.try_to_break();
        assert_eq!(found.has_passed, program == "right", "{found:?}");
        assert!(found.text.contains(verdict), "{found:?}");
    }
}

#[test]
fn a_released_run_replays_in_the_laboratory() {
    let link = read("f1b7b890/workshop/run.url");
    let page = Page::at(link.trim().rsplit('/').next().unwrap());
    let view = view(&page);
    assert_eq!(view["time"], 244.325);
    let paths = view["znodes"].as_array().unwrap().iter();
    let paths = paths.map(|znode| znode["path"].as_str().unwrap());
    assert_eq!(
        paths.filter(|path| path.starts_with("/counter/")).count(),
        2
    );
    assert_eq!(page.eval("$$('.notice').length"), 0);
}
