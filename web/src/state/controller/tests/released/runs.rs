//! Runs that were saved as files, or stored in My runs.

use quorumscope_tests::released::page::{
    assert_asks, assert_no_notice, assert_run, assert_verdict,
};
use quorumscope_tests::released::{Release, samples};
use serde_json::{Value, json};

use super::links::assert_answer_plays;
use super::{list_stored_runs, open_file, open_listed, open_stored};
use crate::browser::fake::window;
use crate::state::action::{Action, Request};

/// The question that two saved runs have.
const ONE_RIGHT: &str = "b02b59e7/questions/01-one-right";
const REDO: Action = Action::Runs(Request::Redo);

#[test]
fn saved_files_open_with_their_branches() {
    for run in samples(&["runs"], ".scope") {
        assert_run(&open_file(&run), &run);
    }
}

#[test]
fn stored_runs_are_listed_and_open_with_their_branches() {
    for run in samples(&["runs"], ".scope") {
        assert_run(&open_stored(&run), &run);
    }
}

#[test]
fn one_undo_or_redo_of_a_saved_run_covers_an_added_server() {
    for (name, action, servers) in [
        ("01-added-server-one-undo", Action::Undo(None), 3),
        ("03-added-server-undone", REDO, 4),
    ] {
        let mut page = open_file(&format!("b96f713a/runs/{name}"));
        page.act(action);
        page.until(|page| page.screen.view.servers.len() == servers);
    }
}

#[test]
fn redo_repeats_the_undone_request_of_a_saved_run() {
    let mut page = open_file("b02b59e7/runs/01-request-undone");
    page.act(REDO);
    page.see(".redo[aria-disabled=true]");
    let znode = &page.view()["znodes"][0];
    assert_eq!(json!([znode["path"], znode["data"]]), json!(["/x", "2"]));
}

#[test]
fn redo_repeats_the_undone_line_of_a_terminal() {
    let mut page = open_file("416c1da8/runs/01-example-in-the-clients-view");
    page.act(REDO);
    page.wait_for_words("[data-card=A] [role=log]", "A> create /pier");
    page.wait_for("[data-target='/pier']");
}

#[test]
fn a_saved_run_keeps_its_open_question() {
    let mut page = open_file("b02b59e7/runs/02-branch-of-an-open-question");
    assert_answer_plays(&mut page, ONE_RIGHT);
}

#[test]
fn a_saved_run_keeps_its_verdict() {
    assert_verdict(&open_file("b02b59e7/runs/03-answered-question"), ONE_RIGHT);
}

#[test]
fn a_stored_question_opens_at_its_instant() {
    let question = "416c1da8/questions/01-what-if";
    let mut page = list_stored_runs(Release::of(question));
    open_listed(&mut page, "1a2daab9034-2ce05a5413d0b");
    assert_asks(&page, question);
    assert_answer_plays(&mut page, question);
}

/// The ids of the stored runs in which the reader has not acted.
fn viewed_runs() -> Vec<String> {
    let items = window().local.items.borrow().clone();
    let records = items.values().map(|text| text.parse::<Value>().unwrap());
    let viewed = records.filter(|record| record["acted"] == false);
    viewed
        .map(|record| record["id"].as_str().unwrap().to_owned())
        .collect()
}

#[test]
fn viewed_runs_are_listed_and_stay_viewed_when_they_are_opened() {
    let mut page = list_stored_runs(Release::of("69e80d55"));
    let viewed = viewed_runs();
    assert_eq!((viewed.len(), page.count("[data-recent]")), (4, 8));
    for id in &viewed {
        let row = format!("[data-recent='{id}']");
        page.reads(&row, "only viewed");
        open_listed(&mut page, id);
        page.act(Action::Runs(Request::List));
        page.reads(&row, "only viewed · open now");
        assert_no_notice(&page, id);
    }
    assert_eq!(viewed_runs(), viewed);
}
