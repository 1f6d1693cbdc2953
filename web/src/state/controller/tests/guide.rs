//! The story's column tells examples, changed rules, violations and disasters.

use quorumscope_core::search::Account;

use super::page::Page;
use crate::menus::examples::EXAMPLES;
use crate::state::action::Action;
use crate::state::disaster::{Stage, Wish, start};
use crate::state::model::Model;
use crate::state::what_if::{Change, Prediction};

const WATCH: &str = "A watch fires once";

fn example(name: &'static str) -> Page {
    let mut page = Page::still();
    page.act(Action::Example(name));
    page
}

#[test]
fn an_example_opens_with_its_name_and_tells_no_act_of_the_reader() {
    for name in EXAMPLES.iter().map(|example| example.name) {
        let page = example(name);
        assert_eq!(page.text(".narration h2"), name);
        assert_eq!(page.count(".example [data-try]"), 1, "{name}");
        assert_eq!(page.count(".feed > ol > li"), 1, "{name}");
        page.see(".set-up code");
        assert!(!page.text(".state").contains("You "), "{name}");
        let mut scene = page.screen.snapshot.clients_scene.iter();
        assert!(scene.all(|scene| scene.trail.arrows.is_empty()), "{name}");
        assert_eq!(page.model.last_undoable(), None, "{name}");
    }
}

#[test]
fn an_act_in_an_example_gets_its_row_and_leads_to_the_next_step() {
    let mut page = example(WATCH);
    page.act(Action::ShowClients(false));
    page.click("[data-znode='/config']");
    page.see(".feed .steps");
    page.click(".example [data-try]");
    page.advance(200);
    page.see(".example [data-number='2'] [data-try]");
    page.reads(".told-line:has([data-undo])", "green");
    assert!(!page.text(".set-up").contains("green"));
    page.act(Action::EveryEvent);
    page.lacks(".set-up");
}

#[test]
fn the_commands_of_an_example_stay_the_readers_if_the_reader_gives_them() {
    let commands = example(WATCH).texts(".set-up code");
    let (mut page, _) = Page::led();
    for line in &commands {
        page.run(line);
        page.advance(200);
    }
    page.lacks(".example, .set-up");
    page.load("servers 3");
    page.open_recent();
    page.lacks(".example, .set-up");
    assert_eq!(page.count(".feed [data-undo]"), commands.len());
}

#[test]
fn every_rule_that_is_off_is_named() {
    let mut page = Page::still();
    page.load("set variant last-term-only\noff persist_vote\noff up_to_date_vote");
    page.see(".narration [data-variant=last-term-only]");
    page.reads("[data-rule-off=persist_vote]", "only in memory");
    page.reads("[data-rule-off=up_to_date_vote]", "does not compare");
    let rule = quorumscope_core::script::Protocol::Zab.rules()[0];
    page.load(&format!("protocol zab\noff {}", rule.name));
    page.reads("[data-rule-off]", rule.text);
}

#[test]
fn a_violation_is_the_headline_from_its_instant_on() {
    let mut page = Page::at("?scenario=variant-last-term-only");
    let start = page.now();
    for _ in 0..2 {
        page.push("Go on");
        page.advance(500);
    }
    page.reads(".has-harm .state p:first-child", "S3 leads term 2 without");
    page.reads(".narration .clash", "Leader completeness");
    assert_eq!(
        page.text(".lamps summary"),
        "A leader lacks a committed entry"
    );
    page.run("crash S2");
    page.reads(".state p:first-child", "S3 leads term 2 without");
    page.reads(".state p + p", "S2");
    page.act(Action::Seek(start));
    page.lacks(".has-harm, .clash");
}

/// Starts a short search for the harm of a voter that does not compare the logs.
fn search(model: &mut Model) {
    let change = Change::off("up_to_date_vote").unwrap();
    model.load(&change.script(), &[]).unwrap();
    start(model, Some(Prediction::Skipped)).unwrap();
    if let Stage::Searching { search, .. } = &mut model.disaster.as_mut().unwrap().stage {
        **search = search.clone().within(8);
    }
}

pub(super) fn find_disaster(page: &mut Page) -> Account {
    page.call(search);
    let mut slices = 0..10_000;
    (slices.find_map(|_| page.call(|model| model.account().cloned()))).unwrap()
}

#[test]
fn a_disaster_shows_the_logs_also_after_an_example() {
    let mut page = example(WATCH);
    find_disaster(&mut page);
    page.see("[data-pane=log] .account .harm");
}

#[test]
fn the_correct_replay_names_each_voter_that_refuses() {
    let mut page = Page::still();
    find_disaster(&mut page);
    let votes = page.text(".deviation b");
    assert!(votes.contains(" and "), "{votes}");
    page.act(Action::Disaster(Wish::Play { has_rule: true }));
    assert_eq!(
        page.text(".corrected b"),
        votes.replace("vote", "refuse to vote")
    );
}

#[test]
fn a_replay_is_called_harmless_only_until_the_reader_acts() {
    let mut page = Page::still();
    find_disaster(&mut page);
    page.act(Action::Disaster(Wish::Play { has_rule: true }));
    page.reads(".disaster h2", "no harm is done");
    page.run("crash S1");
    page.lacks(".account");
    page.reads(".disaster h2", "something of your own");
}

#[test]
fn another_size_ends_a_search() {
    let mut page = Page::still();
    search(&mut page.model);
    page.act(Action::Set("servers", "5".to_owned()));
    page.lacks(".disaster");
    assert_eq!(page.screen.view.servers.len(), 5);
}

#[test]
fn an_account_does_not_blame_the_reader_for_its_faults() {
    let script = "servers 3\nat 1ms link S1 -> S2 latency 40ms\nend 5ms";
    let account = Account::of(&quorumscope_core::script::parse(script).unwrap()).unwrap();
    assert_eq!(account.steps[0].text, "The link from S1 to S2 changes.");
}

#[test]
fn a_command_that_is_typed_beside_a_selected_znode_lets_the_run_play_on() {
    let mut page = example(WATCH);
    page.act(Action::FollowNode("/config".to_owned()));
    assert!(!page.is_playing());
    let client = page.screen.view.clients[0].id;
    page.act(Action::TypeAs(client, "set /config red".to_owned()));
    page.advance(1_000);
    assert!(page.is_playing());
}
