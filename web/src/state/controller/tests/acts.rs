//! The acts below the ring, and the suggestions under "Try".

use super::page::Page;
use crate::state::action::{Action, Request, Timer};
use crate::state::controller::{Effect, Input};

/// The lines of the suggestions that can be pressed.
fn offered(page: &Page) -> Vec<&str> {
    page.attributes("[data-try]:not([aria-disabled])", "data-try")
}

#[test]
fn two_presses_grow_a_running_cluster_from_three_voters_to_five() {
    for protocol in ["raft", "zab", "etcd", "chubby"] {
        let mut page = Page::at(&format!("?paused&servers=3&protocol={protocol}"));
        page.advance(1_000);
        for new in ["S4", "S5"] {
            page.click("[data-act=add-server]:not([aria-disabled])");
            page.see(&format!("[data-server={new}]"));
            page.pause();
            // Multi-Paxos takes a second change while the first is under way.
            page.advance(if protocol == "chubby" { 0 } else { 1_000 });
        }
        page.advance(1_000);
        assert_eq!(page.count("[data-server][data-part=voter]"), 5);
        assert!(page.script().contains("servers 3"), "{protocol}");
    }
}

#[test]
fn no_suggestion_lets_a_candidate_stand_or_restarts_a_running_server() {
    let mut page = Page::still();
    page.run("crash S2");
    page.see("[data-try='restart S2']");
    page.run("timeout S1");
    page.run("timeout S5");
    page.advance(1);
    page.see("[data-server=S5][data-role=candidate]");
    page.run("restart all");
    let offered = offered(&page).join("; ");
    assert!(
        offered.contains("crash")
            && !offered.contains("timeout S5")
            && !offered.contains("restart"),
        "{offered}"
    );
}

#[test]
fn suggestions_are_tried_in_timer_slices_and_not_with_the_act() {
    /// Returns whether the controller asks for a slice after this input.
    fn asks_for_slice(page: &mut Page, input: Input) -> bool {
        let (_, effects) = (page.screen.controller).handle(&mut page.model, &page.host, input);
        effects.contains(&Effect::StartTimer(Timer::Suggest, 0.0))
    }
    let (mut page, _) = Page::led();
    page.advance(300);
    page.model.run("client A create /app").unwrap();
    let mut slices = 0;
    let mut input = Input::Poked;
    while asks_for_slice(&mut page, input) {
        assert!(page.screen.snapshot.awaits_suggestions);
        input = Input::Do(Action::Timeout(Timer::Suggest));
        slices += 1;
    }
    // One slice lets the untouched cluster run, and each further one tries an idea.
    assert!(slices > 2, "{slices} slices");
    assert!(!page.screen.snapshot.suggestions.is_empty());
}

#[test]
fn heal_all_ends_the_dropping_of_messages_and_its_suggestion() {
    let mut page = Page::at("?paused&seed=1");
    for line in
        "wait 1s; client A; wait 300ms; drop all AppendEntries; client A create /a; wait 60ms"
            .split("; ")
    {
        page.run(line);
    }
    page.see("[data-try='drop none']");
    page.click("[data-act=heal]:not([aria-disabled])");
    assert!(!offered(&page).contains(&"drop none"));
}

#[test]
fn an_added_server_has_one_undo_and_removes_nobody_from_a_larger_cluster() {
    let (mut page, _) = Page::led();
    page.advance(300);
    page.pick("more-menu", "Add a server");
    page.pause();
    page.advance(1_000);
    for servers in [9, 5] {
        page.choose("[data-picker=servers]", &servers.to_string());
        assert_eq!(page.count(".ring [data-server]"), servers);
        let voters = &page.view()["servers"][servers - 1]["configuration"]["voters"];
        assert_eq!(voters.as_array().unwrap().len(), servers);
    }
    page.click("[data-undo]");
    assert_eq!(page.count(".ring [data-server]"), 4);
    page.lacks("[data-undo]");
}

#[test]
fn undo_takes_back_actions_and_changes_of_size_in_the_order_in_which_they_were_made() {
    let state = |page: &Page| (page.count(".ring [data-server]"), page.count("[data-undo]"));
    let (mut page, _) = Page::led();
    let mut states = vec![state(&page)];
    for servers in ["3", "7"] {
        page.choose("[data-picker=servers]", servers);
        page.elect();
        states.push(state(&page));
        page.run("request leader");
        page.advance(200);
        states.push(state(&page));
    }
    assert_eq!(states, [(5, 0), (3, 0), (3, 1), (7, 1), (7, 2)]);
    for earlier in states.iter().rev().skip(1) {
        page.click(".undo-last");
        assert_eq!(state(&page), *earlier);
    }
    page.see(".undo-last[aria-disabled=true]");
    for later in &states[1..] {
        page.act(Action::Runs(Request::Redo));
        assert_eq!(state(&page), *later);
    }
}

#[test]
fn try_does_not_offer_what_was_just_done() {
    let (mut page, _) = Page::led();
    let offers = |page: &Page, word| offered(page).iter().any(|line| line.contains(word));
    page.run("client A create /app");
    assert!(!offers(&page, "create /app"), "{:?}", offered(&page));
    page.advance(300);
    assert!(offers(&page, "ephemeral"), "{:?}", offered(&page));
    page.run("client A create /other ephemeral");
    for _ in 0..2 {
        assert!(!offers(&page, "ephemeral"), "{:?}", offered(&page));
        page.advance(300);
    }
}

#[test]
fn a_write_in_the_minority_is_told_in_full_and_marked_when_it_is_overwritten() {
    let mut page = Page::at("?paused&seed=5");
    for line in [
        "wait 500ms",
        "client A open leader",
        "wait 200ms",
        "partition leader-in-minority",
        "client A create /a lost",
        "wait 500ms",
    ] {
        page.run(line);
    }
    page.reads(".log-caption", "create /a with \"lost\" for A, of term 1");
    page.run("heal all");
    page.advance(200);
    assert_eq!(page.count(".log .deleted"), 2);
    assert_eq!(
        page.attributes(".log [data-log]:has(.deleted)", "data-log"),
        ["S1", "S2"]
    );
    // The marks also go while the logs stand still.
    for _ in 0..2 {
        page.advance(350);
    }
    page.lacks(".deleted");
}
