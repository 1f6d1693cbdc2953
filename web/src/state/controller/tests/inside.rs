//! The look inside a server.

use super::page::Page;
use crate::state::action::Action;
use crate::state::inside::Wish;

/// S2 stands for election with a log that is behind all others.
const STALE_CANDIDATE: &str = "given S1 S3 S4 S5 log 1 1 1 1 1\ngiven S2 log 1 1 1\ntimeout S2\n";

/// The laboratory at the beginning of a script, with a server selected.
#[track_caller]
fn inside(script: &str, server: &str) -> Page {
    let mut page = Page::still();
    page.load(script);
    page.look_inside(server);
    page.reads(
        ".room-panels [role=tab][aria-selected=true]",
        &format!("Inside {server}"),
    );
    page
}

#[test]
fn a_refused_vote_shows_its_rule_and_is_granted_without_it() {
    let mut page = inside(STALE_CANDIDATE, "S4");
    page.click("[data-go=next]");
    page.reads(".handled h3", "RequestVote from S2");
    assert_eq!(page.count(".ring [data-handled=S4] .hop"), 1);
    page.reads(".handled .fields", "lastLogIndex 3");
    page.reads("[data-variable=currentTerm].changed", "1 → 2");
    page.reads(
        "[data-variable=currentTerm] .unconfirmed",
        "still 1 on disk",
    );
    page.reads("[data-rule=log_behind][data-bearing=decides]", "§5.4.1");
    page.see("[data-rule=grant][data-bearing=unreached]");

    page.reads("[data-switch=up_to_date_vote]", "Switch rule off");
    page.act(Action::Set("up_to_date_vote", "off".to_owned()));
    page.see("[data-rule=log_behind][data-off]");
    page.see("[data-rule=grant][data-bearing=decides]");
    page.reads("[data-variable=votedFor]", "none → S2");
}

#[test]
fn a_crash_leaves_only_what_the_disk_has_confirmed() {
    let mut page = inside(STALE_CANDIDATE, "S4");
    page.click("[data-go=next]");
    page.see("[data-variable=currentTerm] .unconfirmed");
    page.click(".faults [data-command='crash S4']");
    page.see(".faults button:nth-of-type(2)[data-command='restart S4']");
    page.reads("[data-variable=currentTerm]", "2 → 1");
    page.lacks("[data-variable=commitIndex]");
}

#[test]
fn a_server_of_zab_shows_its_phase_and_the_comparison_of_two_votes() {
    let mut page = inside("protocol zab\nservers 3\n", "S1");
    page.reads(".phases [aria-current]", "election");
    page.advance(30);
    page.run("until S1 follower");
    page.reads(".phases [aria-current]", "discovery");
    page.see("[data-rule=end_election][data-bearing=decides]");
    page.see_fold("Its recent events");
    let title = "NOTIFICATION from S3";
    page.named(".recent button", title);
    let recent = &page.screen.inside.shown.view.as_ref().unwrap().recent;
    let moment = recent.iter().find(|moment| moment.title == title).unwrap();
    page.act(Action::Inside(Wish::GoTo(moment.clone())));
    page.reads(
        "[data-rule=better_vote][data-bearing=decides]",
        "Vote for S3",
    );
}

#[test]
fn a_figure_shows_the_inside_of_its_subject_until_the_reader_chooses_another_server() {
    let mut page = Page::open(
        "",
        "",
        &[
            ("show", "inside"),
            ("subject", "S3"),
            ("servers", "3"),
            ("start", "until leader committed 1"),
        ],
    );
    page.see("[data-inside=S3][aria-pressed=true]");
    page.see(".checks [data-bearing=decides]");
    page.lacks(".ring");
    page.click("[data-inside=S2]");
    page.see("[data-inside=S2][aria-pressed=true]");
}

#[test]
fn a_log_has_changed_when_an_entry_replaces_another() {
    let mut page = inside(
        "servers 3\ngiven S1 S2 log 1\ngiven S3 log 1 1\ntimeout S1\n",
        "S3",
    );
    page.run("until S1 leader");
    // The entry has arrived, and the disk has not confirmed it yet.
    page.advance(12);
    page.reads("[data-variable=log].changed", "the old entries → 2 entries");
}

#[test]
fn a_candidate_repeats_its_request_without_a_heartbeat() {
    let mut page = inside("servers 3\nisolate S1\ntimeout S1\n", "S1");
    page.advance(60);
    page.reads(".handled h3", "Retry timer");
}
