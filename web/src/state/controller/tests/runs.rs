//! Runs that are started anew, returned to, or passed on.

use quorumscope_core::script::link::encode;
use quorumscope_core::time::Time;
use serde_json::Value;

use super::page::Page;
use crate::state::action::{Action, Request};
use crate::state::controller::Effect;

#[test]
fn back_has_an_entry_for_an_own_run_and_before_a_scenario_but_none_for_another_size() {
    let mut page = Page::still();
    let adds_entry = |page: &mut Page, step: &dyn Fn(&mut Page)| {
        page.effects.clear();
        step(page);
        let mut history = page.effects.iter().filter(|effect| {
            matches!(
                effect,
                Effect::NewEntry | Effect::Address { .. } | Effect::Stamp { .. }
            )
        });
        let is_first = history.next() == Some(&Effect::NewEntry);
        assert!(history.all(|effect| *effect != Effect::NewEntry));
        is_first
    };
    assert!(!adds_entry(&mut page, &|page| page.choose("[data-picker=servers]", "3")));
    assert!(!adds_entry(&mut page, &|page| page.run("crash S2")));
    assert!(adds_entry(&mut page, &|page| page.push("Start again")));
    for way in ["[data-scenario=znodes]", "[data-example]"] {
        page.click(".scenario button");
        assert!(adds_entry(&mut page, &|page| page.click(way)), "{way}");
    }
}

#[test]
fn a_run_is_saved_under_its_title() {
    for (script, expected) in [
        ("protocol zab", "zab.scope"),
        (
            "title \"Woche 3: Führung/Wahl\"",
            "Woche-3-Führung-Wahl.scope",
        ),
        ("title \"../?\"", "run.scope"),
    ] {
        let mut page = Page::still();
        page.load(script);
        page.act(Action::Runs(Request::SaveFile));
        let name = page.effects.iter().find_map(|effect| match effect {
            Effect::SaveFile { name, .. } => Some(name.as_str()),
            _ => None,
        });
        assert_eq!(name, Some(expected));
    }
}

#[test]
fn a_branch_whose_name_is_emptied_keeps_a_label() {
    let mut page = Page::still();
    page.run("crash S2");
    page.click(".undo-last");
    for name in ["", "  "] {
        page.act(Action::Rename(name.into()));
        page.reads("[data-branch='1']", "unnamed branch");
    }
}

#[test]
fn a_new_run_keeps_the_readers_settings_and_picture() {
    let mut page = Page::at("?paused&servers=3&storage=7ms");
    page.push("Timeline");
    page.push("Zab");
    page.run("crash S2");
    page.see("[data-server=S2][data-up=false]");
    page.push("Start again");
    page.see("[data-server=S2][data-up=true]");
    page.see(".qs[data-pane=messages]");
    let script = page.script();
    for line in ["protocol zab", "servers 3", "set storage 7ms"] {
        assert!(script.contains(line), "{script}");
    }
}

#[test]
fn only_start_again_keeps_a_changed_rule() {
    for rule in ["set variant last-term-only", "off persist_vote"] {
        for way in [
            "[data-scenario='']",
            "[data-scenario=znodes]",
            "[data-example]",
        ] {
            let mut page = Page::still();
            page.load(rule);
            page.see(".start-again[title*='The changed rule stays']");
            page.push("Start again");
            assert!(page.script().contains(rule));
            page.click(".scenario button");
            page.lacks("dialog [aria-current]");
            page.click(way);
            assert!(!page.script().contains(rule), "{way}");
            page.lacks(".start-again[title*=rule]");
        }
    }
    let mut page = Page::at("?paused&scenario=variant-last-term-only");
    page.push("Start again");
    page.see("[data-variant=last-term-only]");
}

#[test]
fn an_example_does_not_inherit_the_settings_of_a_scenario() {
    let mut page = Page::at("?paused&scenario=single-server");
    page.open_example("A stale read, and sync");
    assert_eq!(page.screen.view.servers.len(), 5);
}

#[test]
fn compare_comes_forward_with_the_second_branch() {
    let (mut page, _) = Page::led();
    page.push("Crash leader");
    page.lacks(".compare-menu");
    page.push("Undo the last action");
    page.see(".compare-menu [data-compare]");
}

const FOUR_ANSWERS: &str = r#"seed 5
at 300ms partition S3 S4 S5 | S1 S2
at 310ms request S1
at 320ms request S1
ask "The leader S1 has just appended x = 2, but it reaches only one follower. Later the network heals. What becomes of x = 2?" choice "S1 sends it after the network heals, and all five servers commit it" wrong choice "The new leader fetches it from S1 during the election" wrong choice "S1 removes it when it hears from the new leader" right choice "It stays in the log of S1 for ever, but is never applied" wrong
wait 1s
heal all
wait 500ms
say "No majority had it."
"#;

fn four_answers() -> Page {
    Page::at(&format!("#run={}", encode(FOUR_ANSWERS)))
}

#[test]
fn a_question_survives_another_protocol_another_system_and_a_new_run() {
    let mut page = four_answers();
    let is_asked = |page: &Page| page.reads(".quiz .verdict", "Choose one of the 4 answers.");
    page.push("Zab");
    page.reads(".quiz .verdict", "You have changed the run.");
    page.push("Back to the question");
    is_asked(&page);
    for is_other_system in [true, false] {
        if is_other_system {
            page.choose(".systems select", "chord");
        } else {
            page.push("Start again");
        }
        page.lacks(".quiz");
        page.open_recent();
        is_asked(&page);
    }
}

/// A crash, a cut and a write.
#[track_caller]
fn eventful(page: &mut Page, leader: &str) {
    page.run(&format!("client A open {leader}"));
    page.run("client A create /app hello");
    page.advance(300);
    page.run(&format!("crash {leader}"));
    page.run("cut S1 S2");
    page.advance(700);
}

/// Compares field by field, so that a difference is readable.
#[track_caller]
fn assert_same(one: &Value, other: &Value) {
    for field in [
        "time", "protocol", "seed", "servers", "links", "clients", "znodes", "messages",
    ] {
        assert_eq!(one[field], other[field], "{field}");
    }
    // Linearizability is checked at the `end` of a recording, which the author's own run does not have.
    let [one, other] = [one, other].map(|view| {
        let mut view = view.clone();
        let undecided = view["undecided"].as_array_mut().unwrap();
        undecided.retain(|doubt| doubt["reason"] != "not_checked");
        view
    });
    assert_eq!(one, other);
}

/// Opens the link that the dialog Share offers.
#[track_caller]
fn open_link(page: &mut Page) -> Page {
    page.push("Share");
    let (_, fragment) = page.screen.snapshot.shared.clone().unwrap();
    page.press("Escape");
    Page::at(&fragment)
}

#[test]
fn a_link_that_is_made_in_the_past_opens_there() {
    let (mut page, _) = Page::led();
    page.advance(400);
    page.act(Action::Seek(Time::from_micros(
        page.now().as_micros() - 300_000,
    )));
    let seen = page.view();
    let friend = open_link(&mut page);
    friend.see("[data-server]");
    assert_same(&friend.view(), &seen);
    // What came then is still there.
    friend.see(".live[aria-pressed=false]");
}

#[test]
fn the_script_of_a_run_loads_into_the_same_run() {
    let (mut page, leader) = Page::led();
    eventful(&mut page, &leader);
    let seen = page.view();
    let (script, end) = (page.script(), page.now());
    page.load(&script);
    page.pause();
    page.call(|model| model.simulate(end.since(model.player().now()), f64::MAX, || 0.0));
    assert_same(&page.view(), &seen);
}

#[test]
fn a_shared_branch_is_the_one_that_is_shown() {
    let (mut page, leader) = Page::led();
    page.advance(500);
    let middle = Time::from_micros(page.now().as_micros() / 2);
    page.act(Action::Seek(middle));
    page.see(".live[aria-pressed=false]");
    page.type_line(&format!("crash {leader}"));
    page.advance(200);
    let seen = page.view();

    let friend = open_link(&mut page);
    friend.see("[data-server]");
    assert_same(&friend.view(), &seen);
}
