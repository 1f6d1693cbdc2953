//! Lectures in links, in files and in My runs.

use quorumscope_tests::released::page::{assert_no_notice, assert_step, steps_of};
use quorumscope_tests::released::{OLD_DISASTER, Release, read_json, samples};
use serde_json::json;

use super::{Page, open_file, open_link, open_stored};

/// Walks through Present, which must stand at its first step.
fn assert_presents(page: &mut Page, lecture: &str) {
    for place in steps_of(lecture) {
        assert_step(page, lecture, place);
        page.skip();
    }
}

/// Enters Present from the laboratory, and walks through all its steps.
fn assert_enters(mut page: Page, lecture: &str) {
    page.click("[data-present=enter]");
    page.press("Home");
    assert_presents(&mut page, lecture);
}

#[test]
fn lecture_links_open_in_present_with_their_steps_and_their_words() {
    for lecture in samples(&["lectures"], ".url") {
        if lecture != OLD_DISASTER {
            assert_presents(&mut open_link(&lecture), &lecture);
        }
    }
}

#[test]
fn the_lecture_link_of_a_disaster_ends_on_the_same_harm() {
    let stored = read_json(&format!("{OLD_DISASTER}.steps.json"));
    let last = stored["steps"].as_array().unwrap().last().unwrap();
    let mut page = open_link(OLD_DISASTER);
    page.see(&format!(".presenting[data-pane={}]", stored["pane"]));
    page.reads(".place", "1 of");
    page.press("End");
    page.see(".presenting.has-harm");
    let view = page.view();
    let violations = view["violations"].as_array().unwrap().iter();
    let violated: Vec<_> = violations.map(|found| found["invariant"].clone()).collect();
    // The old last step lay beyond the end of the recording, where further invariants fail.
    let violated_then = last["shown"]["violations"].as_array().unwrap();
    assert!(violated_then.starts_with(&violated));
    assert!(violated.contains(&json!("committed_stays_committed")));
    assert_no_notice(&page, OLD_DISASTER);
}

#[test]
fn a_saved_and_a_stored_run_keep_their_lecture() {
    let run = "4cd22f5d/runs/01-own-run-with-words";
    for open in [open_file, open_stored] {
        assert_enters(open(run), "4cd22f5d/lectures/01-own-run");
    }
}

#[test]
fn each_branch_of_a_saved_and_a_stored_run_keeps_its_own_lecture() {
    let mut lectures = Vec::new();
    for run in samples(&["runs"], ".scope") {
        let state = read_json(&format!("{run}.state.json"));
        for (branch, steps) in state["lectures"]
            .as_array()
            .into_iter()
            .flatten()
            .enumerate()
        {
            let name = steps.as_str().unwrap().trim_end_matches(".steps.json");
            let lecture = format!("{}/{name}", Release::of(&run).folder);
            lectures.push((run.clone(), branch, lecture));
        }
    }
    assert!(!lectures.is_empty());
    for (run, branch, lecture) in lectures {
        for open in [open_file, open_stored] {
            let mut page = open(&run);
            page.click(&format!("[data-branch='{branch}']"));
            assert_enters(page, &lecture);
        }
    }
}

#[test]
fn scripts_with_slide_lines_keep_their_steps() {
    for script in samples(&["scripts"], ".steps.json") {
        assert_enters(open_file(&script), &script);
    }
}
