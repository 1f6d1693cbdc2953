//! The keys, which are those of older Raft pages.

use quorumscope_core::time::Duration;
use serde_json::Value;

use super::page::{Page, server, time};

/// What is left of each election timer, the earliest first.
#[track_caller]
fn timers(view: &Value) -> Vec<f64> {
    let servers = view["servers"].as_array().expect("the view has servers");
    let mut timers: Vec<_> = servers
        .iter()
        .filter_map(|server| server["timer"]["remaining"].as_f64())
        .collect();
    timers.sort_by(f64::total_cmp);
    timers
}

#[test]
fn space_plays_and_pauses() {
    let mut page = Page::still();
    page.press("Space");
    assert!(page.is_playing());
    page.press("Space");
    assert!(!page.is_playing());
    page.press(".");
    assert!(page.is_playing());
}

#[test]
fn c_makes_a_request_or_says_why_not() {
    let mut page = Page::still();
    page.press("c");
    page.reads(".notice", "there is no leader now");
    let leader = page.elect();
    page.press("c");
    page.see(&format!("[data-entry='{leader}:2']"));
    page.reads("[data-column='2']", "x = 1");
    assert_eq!(page.view()["clients"].as_array().unwrap().len(), 0);
}

#[test]
fn r_restarts_the_leader() {
    let (mut page, leader) = Page::led();
    page.press("r");
    page.see(&format!("[data-server={leader}][data-role=follower]"));
    let view = page.view();
    let role = server(&view, &leader);
    assert_eq!(
        (&role["up"], &role["role"]),
        (&true.into(), &"follower".into())
    );
}

#[test]
fn a_lets_the_two_earliest_election_timers_ring_together_and_t_spreads_them() {
    let mut page = Page::still();
    let before = timers(&page.view());
    assert!(before[0] < before[1], "{before:?}");
    page.press("a");
    let aligned = timers(&page.view());
    assert_eq!(aligned[..2], [before[0], before[0]]);
    assert_eq!(aligned[2..], before[2..]);
    page.press("t");
    let spread = timers(&page.view());
    assert!(spread[1] > spread[0], "{spread:?}");
}

#[test]
fn aligned_timers_make_two_candidates_of_one_term() {
    let mut page = Page::at("?paused&servers=4");
    page.press("a");
    let first = timers(&page.view())[0];
    let wait = Duration::from_micros((first * 1_000.0).round() as u64 + 1_000);
    page.call(|model| model.simulate(wait, f64::MAX, || 0.0));
    let view = page.view();
    let servers = view["servers"].as_array().unwrap();
    let candidates = servers
        .iter()
        .filter(|server| server["role"] == "candidate" && server["term"] == 1);
    assert_eq!(candidates.count(), 2);
    assert_eq!(page.count("[data-role=candidate]"), 2);
}

#[test]
fn b_brings_all_servers_back() {
    let mut page = Page::still();
    page.run("crash S1");
    page.run("crash S4");
    page.see("[data-server=S4][data-up=false]");
    page.press("b");
    assert_eq!(page.count("[data-server][data-up=true]"), 5);
}

#[test]
fn f_opens_a_branch() {
    let (mut page, _) = Page::led();
    page.press("f");
    assert_eq!(page.count("[data-branch]"), 2);
}

#[test]
fn a_question_mark_opens_the_help_and_escape_closes_it() {
    let mut page = Page::still();
    page.press("?");
    page.see("dialog[aria-label=Help]");
    page.press("Escape");
    page.lacks("dialog");
}

#[test]
fn arrows_step_by_events_and_l_returns_to_live() {
    let (mut page, _) = Page::led();
    let end = page.view();
    page.press("ArrowLeft");
    page.see(".live[aria-pressed=false]");
    page.press("ArrowLeft");
    let back = page.view();
    assert!(time(&back) < time(&end));
    assert_ne!(back["event"], end["event"]);
    page.press("ArrowRight");
    assert!(time(&page.view()) >= time(&back));
    page.press("l");
    page.see(".live[aria-pressed=true]");
    assert_eq!(page.view(), end);
}

#[test]
fn shift_and_an_arrow_go_to_the_turns_of_the_story() {
    let (mut page, leader) = Page::led();
    page.advance(500);
    page.press("Shift+ArrowLeft");
    page.see(".live[aria-pressed=false]");
    let turn = page.view();
    assert_eq!(server(&turn, &leader)["role"], "leader");
    page.press("Shift+ArrowLeft");
    assert!(time(&page.view()) < time(&turn));
}
