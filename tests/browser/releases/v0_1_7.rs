//! The lectures, viewed runs, addresses and homework that users stored with release 0.1.7 (69e80d55).
//!
//! The tests of the earlier releases open this release's links, questions and runs, too.

use quorumscope_tests::released::{assert_view, read, read_json};
use serde_json::json;

use super::released::{Course, HOST, assert_opens};
use super::v0_1_3::{assert_results, list_stored_runs};
use super::v0_1_5::for_figure_and_frame;
use crate::page::Page;

const RELEASE: &str = "69e80d55";

#[test]
fn lecture_links_open_in_present_and_reach_their_steps() {
    let page = Page::blank();
    // Each step then shows its outcome at once.
    page.prefer(&[("prefers-reduced-motion", "reduce")]);
    for name in ["01-own-run", "02-example", "03-scenario", "05-question"] {
        let lecture = format!("{RELEASE}/lectures/{name}");
        let stored = read_json(&format!("{lecture}.steps.json"));
        let steps = stored["steps"].as_array().unwrap();
        page.leave();
        page.open(
            &read(&format!("{lecture}.url"))
                .trim()
                .replace(HOST, page.address()),
        );
        page.see(&format!(".presenting[data-pane={}]", stored["pane"]));
        for (number, step) in (1..).zip(steps) {
            page.reads(".place", &format!("{number} of {}", steps.len()));
            assert_view(&lecture, &page.view(), &step["shown"]);
            let answers = page.eval("$$('.answers li').map(answer => answer.textContent)");
            assert_eq!(answers, step["answers"], "{name}");
            // The page's own words may change, and an author's may not.
            if name == "05-question" {
                assert_eq!(page.text(".headline"), step["headline"]);
            }
            assert_eq!(page.eval("$$('.notice').length"), 0, "{name}");
            page.press("PageDown");
        }
    }
}

/// Release 0.1.7 gave the link of a disaster one step for each action. It now has the steps that lead to its harm.
#[test]
fn the_lecture_link_of_a_disaster_ends_on_the_same_harm() {
    let lecture = format!("{RELEASE}/lectures/04-disaster");
    let stored = read_json(&format!("{lecture}.steps.json"));
    let last = stored["steps"].as_array().unwrap().last().unwrap();
    let page = Page::blank();
    page.open(
        &read(&format!("{lecture}.url"))
            .trim()
            .replace(HOST, page.address()),
    );
    page.see(&format!(".presenting[data-pane={}]", stored["pane"]));
    page.reads(".place", "1 of");
    page.press("End");
    page.see(".presenting.has-harm");
    let view = page.view();
    let violations = view["violations"].as_array().unwrap().iter();
    let violated: Vec<_> = violations.map(|found| found["invariant"].clone()).collect();
    // The old last step lay beyond the end of the recording, where further invariants fail.
    assert!(
        last["shown"]["violations"]
            .as_array()
            .unwrap()
            .starts_with(&violated)
    );
    assert!(violated.contains(&json!("committed_stays_committed")));
    assert_eq!(page.eval("$$('.notice').length"), 0);
}

#[test]
fn the_figure_and_the_frame_show_the_pasted_logs_of_the_link() {
    for_figure_and_frame("69e80d55/links/01-as-in-the-paper", assert_opens);
}

#[test]
fn viewed_runs_are_listed_and_stay_viewed_when_they_are_opened() {
    const VIEWED: &str = "Object.values(localStorage).map(text => JSON.parse(text)).filter(run => run.acted === false).map(run => run.id).sort()";
    let page = list_stored_runs(RELEASE);
    let viewed = page.eval(VIEWED);
    assert_eq!(viewed.as_array().unwrap().len(), 4);
    for id in viewed.as_array().unwrap() {
        let row = format!("[data-recent={id}]");
        page.reads(&row, "only viewed");
        page.click(&row);
        page.wait_until("!$('.opening, .more-menu[open]')");
        page.click(".more-menu > summary");
        page.reads(&row, "only viewed · open now");
        assert_eq!(page.eval("$$('.notice').length"), 0, "{id}");
    }
    assert_eq!(page.eval(VIEWED), viewed);
}

#[test]
fn addresses_open_their_runs() {
    let page = Page::blank();
    for line in read(&format!("{RELEASE}/addresses.txt")).lines() {
        let (address, words) = line.split_once('\t').unwrap();
        page.open(address);
        page.ready();
        if address.contains("present") {
            page.see(".presenting");
        }
        page.wait_until(&format!(
            "$('quorum-scope').script.includes({})",
            json!(words)
        ));
        assert_eq!(page.eval("$$('.notice').length"), 0, "{address}");
    }
}

#[test]
fn homework_keeps_its_results_its_choices_and_its_unfinished_answers() {
    let lantern = Course::build(RELEASE, "lantern");
    assert_results(&lantern.browser, RELEASE, "lantern", "sheet", &[901, 902]);
    lantern.open_with("unfinished", "sheet.html#901");
    lantern
        .browser
        .wait_until("$('.foot')?.textContent.includes('answered 4 of 5')");
}
