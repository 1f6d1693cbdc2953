//! What an operator asks of Raft by hand: leadership, membership, reads, settings.

use serde_json::Value;

use super::markup::server_id;
use super::page::{Page, server};
use crate::menus::members::Part;
use crate::state::action::Action;
use crate::state::desk::Dialog;
use crate::state::scenarios::PLAIN;

/// A server other than `leader`.
fn other(leader: &str) -> &'static str {
    if leader == "S2" { "S3" } else { "S2" }
}

/// Chooses a server's part in the dialog of the members.
#[track_caller]
pub(super) fn give_part(page: &mut Page, server: &str, word: &str) {
    page.see(&format!("input[name=members-{server}][value={word}]"));
    let Some(Dialog::Members(members)) = &page.screen.desk.dialog else {
        panic!("the dialog of the members is closed");
    };
    let (part, _) = Part::ALL.into_iter().find(|(_, own)| *own == word).unwrap();
    page.act(Action::Members(Some(members.with(server_id(server), part))));
}

/// Presses "Start again" in the dialog of the settings.
#[track_caller]
fn start_over(page: &mut Page) {
    page.see("dialog button.primary:not([disabled])");
    let Some(Dialog::Settings(draft)) = &page.screen.desk.dialog else {
        panic!("the dialog of the settings is closed");
    };
    page.act(Action::Load(draft.script().into(), PLAIN));
}

#[test]
fn leadership_is_handed_over_from_the_menu_of_the_leader() {
    let (mut page, leader) = Page::led();
    let heir = other(&leader);
    page.open_menu(&format!("[data-server={leader}]"));
    page.click(&format!(
        "[role=menu] [data-command='transfer {leader} -> {heir}']"
    ));
    page.see(&format!("[data-transfer='{leader}->{heir}']"));
    page.advance(300);
    page.see(&format!("[data-server={heir}][data-role=leader]"));
    page.see(&format!("[data-server={leader}][data-role=follower]"));
}

#[test]
fn what_cannot_be_done_says_why_where_it_is_asked_for() {
    let (mut page, leader) = Page::led();
    let down = other(&leader);
    page.run(&format!("crash {down}"));
    page.see(&format!("[data-server={down}][data-up=false]"));
    page.open_menu(&format!("[data-server={leader}]"));
    page.click(&format!(
        "[role=menu] [data-command='transfer {leader} -> {down}'][aria-disabled=true]"
    ));
    page.see(".menu .refusal");
    assert!(page.text(".menu .refusal").contains(down));
    page.press("Escape");

    page.look_inside(&leader);
    page.see_fold("Leadership");
    page.click(&format!(
        ".inspector [data-command='transfer {leader} -> {down}'][aria-disabled=true]"
    ));
    page.see(".inspector .refusal");
    assert!(page.text(".inspector .refusal").contains(down));
    let view = page.view();
    assert_eq!(server(&view, &leader)["transfer"], Value::Null);
}

#[test]
fn a_spare_server_becomes_a_voter_by_the_dialog() {
    let mut page = Page::at("?paused&servers=3");
    let leader = page.elect();
    page.advance(200);
    page.open_menu(&format!("[data-server={leader}]"));
    page.click("[role=menu] [data-command='add S4']");
    page.see("[data-server=S4][data-part=spare]");

    page.context_click(&format!("[data-server={leader}]"));
    page.named("[role=menu] .fold", "The members");
    page.act(Action::Members(None));
    page.see("dialog[aria-label=Members]");
    give_part(&mut page, "S4", "voter");
    page.click("dialog [data-command='reconfigure S1 S2 S3 S4']:not([disabled])");
    page.lacks("dialog");
    page.advance(1_000);
    page.see("[data-server=S4][data-part=voter]");
    page.see("[data-entry^='S4:'][data-kind=configuration][data-committed=true]");
}

#[test]
fn the_dialog_names_what_stands_against_a_change() {
    let mut page = Page::at("?paused&servers=3");
    page.elect();
    page.look_inside("S1");
    page.see_fold("The members");
    page.push("Members …");
    for voter in ["S1", "S2", "S3"] {
        give_part(&mut page, voter, "out");
    }
    page.see("dialog button.primary[disabled]");
    assert_ne!(page.text("dialog .refusal"), "");
    page.press("Escape");
    page.lacks("dialog");
}

#[test]
fn a_joint_configuration_is_seen_and_left_by_hand() {
    let mut page = Page::at("?paused&servers=4");
    let leader = page.elect();
    page.advance(200);
    page.run("reconfigure S1 S2 S3 explicit");
    page.advance(200);
    page.see("[data-server=S4][data-part=voter][aria-label*='votes in the old half']");
    page.reads(".log .indices", "joint");
    page.look_inside(&leader);
    page.see_fold("The members");
    page.click(".inspector [data-command='leave joint']");
    page.advance(300);
    page.see("[data-server=S4][data-part=removed]");
    page.lacks(".ring [aria-label*=half]");
}

#[test]
fn a_property_gets_its_tick_only_from_a_check_that_has_decided() {
    let mut page = Page::still();
    let lamp = "[data-invariant=linearizability]";
    for (header, result, words, summary) in [
        ("seed 1", "holds", "✓", "Safe so far"),
        (
            "set load 10",
            "undecided",
            "the history lacks",
            "Not decided",
        ),
    ] {
        page.load(&format!(
            "{header}\nuntil leader\nclient A children /\nend 1s"
        ));
        page.reads(lamp, "checked only at");
        assert!(page.text(lamp).starts_with('?'));
        page.advance(2_000);
        page.reads(&format!("{lamp}[data-result={result}]"), words);
        page.reads(".lamps summary", summary);
    }
}

#[test]
fn a_cluster_begins_with_the_settings_of_the_dialog() {
    let mut page = Page::still();
    page.click(".cluster");
    page.choose("dialog select[name=lease-reads]", "on");
    start_over(&mut page);
    assert!(page.text(".notice[role=status]").contains("check-quorum"));
    page.click(".cluster");
    page.choose("dialog select[name=check-quorum]", "on");
    start_over(&mut page);
    page.lacks("dialog");
    let script = page.script();
    assert!(script.contains("set check-quorum on\n"), "{script}");
    assert!(script.contains("set lease-reads on\n"), "{script}");
}

#[test]
fn a_scenario_is_chosen_from_the_topic_of_the_running_one() {
    let mut page = Page::at("?paused&scenario=add-voter");
    page.click(".scenario button");
    page.see("dialog[aria-label=Scenarios]");
    page.click_named("dialog li button", "The leader is replaced by a new server");
    page.lacks("dialog");
    assert_eq!(page.count("[data-server]"), 3);
    assert!(
        page.text(".scenario button")
            .starts_with("The leader is replaced by a new server")
    );
}

#[test]
fn a_snapshot_taken_from_the_menu_becomes_a_block_of_the_log() {
    let (mut page, leader) = Page::led();
    let snapshot = format!("[role=menu] [data-command='snapshot {leader}']");
    page.run(&format!("client A open {leader}"));
    for number in 1..=8 {
        page.run(&format!("client A create /n{number}"));
    }
    page.advance(500);
    page.open_menu(&format!("[data-server={leader}]"));
    page.click(&format!("{snapshot}:not([aria-disabled])"));
    page.see(&format!("[data-snapshot={leader}]"));
    let view = page.view();
    let taken = &server(&view, &leader)["snapshot"];
    assert_eq!(taken["index"], server(&view, &leader)["applied"]);

    page.open_menu(&format!("[data-server={leader}]"));
    page.click(&format!("{snapshot}[aria-disabled=true]"));
    page.see(".menu .refusal");
    assert!(page.text(".menu .refusal").contains("nothing"));
}

#[test]
fn a_snapshot_on_its_way_is_seen_at_who_gets_it() {
    let mut page = Page::still();
    page.load(
        "quorumscope 1
            servers 3
            set snapshot-every 6
            set snapshot-keep 2
            set snapshot-chunk 100
            until leader
            crash S3
            until leader
            client A open leader
            client A create /a one
            client A create /b two
            client A create /c three
            client A create /d four
            client A create /e five
            client A create /f six
            until client A idle and leader snapshot 6
            restart S3
            until message InstallSnapshot",
    );
    page.pause();
    while page.now().as_micros() < 5_000_000
        && page.view()["servers"][2]["snapshot"]["partial"].is_null()
    {
        page.advance(2);
    }
    page.see("[data-log=S3] .partial[data-percent]");
    page.advance(2_000);
    page.see("[data-snapshot=S3]");
    page.lacks(".partial");
}
