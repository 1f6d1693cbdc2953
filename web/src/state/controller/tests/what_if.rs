//! The run that **What if…** finds, and the steps of any other run that goes wrong.

use std::collections::BTreeSet;

use quorumscope_core::history::check_script;
use quorumscope_core::script::link::encode;
use quorumscope_core::search::Account;
use quorumscope_core::time::Time;

use super::guide::find_disaster;
use super::page::Page;
use crate::state::action::{Action, GuideKind, Request};
use crate::state::disaster::Wish;
use crate::state::model::Model;
use crate::state::scenarios::SCENARIOS;
use crate::state::what_if::Change;

const STEPS: &str = ".account li";

/// Checks that a replay plays from before its first step, and stops at its last.
#[track_caller]
fn play_to_end(page: &mut Page) {
    let account = page.model.account().unwrap().clone();
    assert!(page.is_playing() && page.now() < account.steps[0].at.time());
    page.see(".account li:last-child.ahead");
    let took = page.until(|page| !page.is_playing());
    assert!(took > 1_000.0, "{took} ms");
    assert_eq!(page.now(), account.end);
    page.lacks(".account .ahead");
}

#[test]
fn a_disaster_stands_at_its_harm_also_when_it_is_rewound_reopened_or_shared() {
    let mut page = Page::still();
    let found = find_disaster(&mut page);
    assert!(Change::has_cluster(page.model.player().header()));
    let is_at_harm = |page: &mut Page| {
        assert_eq!(page.now(), found.end);
        let headline = page.call(|model| model.player().violation_headline());
        assert_eq!(
            headline[0].to_string(),
            "x = 1 was committed, and is now lost."
        );
    };
    is_at_harm(&mut page);
    let place = page.attribute("[data-deleted]", "data-deleted").unwrap();
    page.see(&format!("[data-entry='{place}']:not(.committed)"));
    page.reads(".log .remark", "was x = 1");
    page.act(Action::Disaster(Wish::Play { has_rule: true }));
    play_to_end(&mut page);
    page.act(Action::Disaster(Wish::Play { has_rule: false }));
    play_to_end(&mut page);
    is_at_harm(&mut page);
    for step in &found.steps {
        page.act(Action::Seek(step.at.time()));
    }
    is_at_harm(&mut page);
    let link = format!("#run={}", encode(&page.script()));
    page.load("servers 5");
    page.open_recent();
    is_at_harm(&mut page);
    is_at_harm(&mut Page::at(&link));
}

#[test]
fn a_disaster_keeps_its_steps_and_its_replay_in_a_link_a_file_and_a_stored_run() {
    let mut page = Page::still();
    find_disaster(&mut page);
    let steps = page.texts(STEPS);
    let script = page.script();
    page.act(Action::Disaster(Wish::Play { has_rule: true }));
    let corrected = page.texts(STEPS);

    let ways: [fn(&str) -> Page; 3] = [
        |script| Page::at(&format!("#run={}", encode(script))),
        |script| {
            let mut page = Page::still();
            page.call(|model| model.open_file("disaster.scope", script));
            page
        },
        |_| {
            let mut page = Page::still();
            find_disaster(&mut page);
            page.load("servers 5");
            page.open_recent();
            page
        },
    ];
    for open in ways {
        let mut page = open(&script);
        assert_eq!(page.texts(STEPS), steps);
        page.act(Action::Seek(Time::ZERO));
        assert_eq!(page.texts(STEPS), steps);
        page.push("Replay with the correct rule");
        assert_eq!(page.texts(STEPS), corrected);
        play_to_end(&mut page);
        page.lacks(".has-harm, .notice");
    }
}

#[test]
fn every_scenario_with_a_violation_has_its_steps_and_a_changed_rule_has_its_replay() {
    let mut protocols = BTreeSet::new();
    for scenario in SCENARIOS {
        if !scenario.script.contains("expect violated") {
            continue;
        }
        let mut model = Model::open(scenario.script, &[]);
        *model.player_mut() = check_script(scenario.script).unwrap();
        model.follow_violation();
        let account = model.violation_steps().expect(scenario.file);
        assert!(account.steps.len() > 1, "{}", scenario.file);
        assert_eq!(Some(account.end), model.player().time_of_harm());
        protocols.insert(model.player().header().protocol.name());
        if model.offers_correct_replay() {
            let script = Account::script_until_harm(model.player()).unwrap();
            let corrected = Account::corrected(&script).expect(scenario.file);
            assert_eq!(corrected.harm, None, "{}", scenario.file);
        }
    }
    assert!(protocols.len() > 1, "{protocols:?}");
}

#[test]
fn a_scenario_offers_the_correct_replay_at_its_violation() {
    let mut page = Page::at("?scenario=variant-last-term-only");
    for _ in 0..2 {
        page.lacks(".replay");
        page.push("Go on");
        page.advance(500);
    }
    page.lacks(".account");
    page.click_named(".lesson .replay", "Replay with the correct rule");
    page.reads(".disaster h2", "no harm is done");
}

#[test]
fn a_long_run_by_hand_lists_its_last_steps_and_stays_in_my_runs_after_the_replay() {
    let mut page = Page::still();
    page.load("servers 3\noff up_to_date_vote");
    let leader = page.elect();
    let laggard = if leader == "S1" { "S2" } else { "S1" };
    for _ in 0..30 {
        page.call(|model| {
            model
                .run("request leader")
                .and_then(|_| model.run("wait 2s"))
                .unwrap()
        });
    }
    page.run(&format!("isolate {laggard}"));
    page.run("request leader");
    page.advance(100);
    page.run("crash leader");
    page.run("heal all");
    page.run(&format!("timeout {laggard}"));
    page.advance(2_000);
    page.reads(".told .guide-body > p", "earlier steps are left out");
    assert!(page.count(STEPS) <= 17);
    page.see(".account .deviation");
    page.see(".account li:last-child.harm");
    let script = page.script();
    page.push("Replay with the correct rule");
    page.reads(".disaster h2", "no harm is done");
    page.load("servers 5");
    let runs = page.model.recent_runs();
    let is_kept = runs.into_iter().any(|run| {
        page.act(Action::Runs(Request::Open(run.id)));
        page.script() == script
    });
    assert!(is_kept);
}

#[test]
fn a_folded_guide_gives_its_room_back_until_the_next_run() {
    let mut page = Page::still();
    find_disaster(&mut page);
    page.see(".qs.has-narration.shows-account .disaster.open");
    page.act(Action::Fold(GuideKind::Lesson));
    page.lacks(".shows-account, .guide.disaster.open");
    find_disaster(&mut page);
    page.see(".shows-account .disaster.open");
}
