//! A recovery of Zab on the stage: the strip of phases, epochs, votes, and the messages that wait at a cut.

use quorumscope_core::time::Time;
use quorumscope_core::view::change::{self, Turn};
use quorumscope_core::zab::Phase;

use super::page::Page;
use crate::state::action::Action;
use crate::state::lecture::Wish;

/// S5 crashes. S1 lacks x = 2, and S2 is cut off with the uncommitted x = 3.
const RECOVERY: &str = "protocol zab\nseed 1\nat 282ms request S5\nat 475ms crash S1\nat 501ms request S5\n\
    at 667ms partition S2 S5 | S1 S3 S4\nat 667ms request S5\nat 707ms crash S5\nat 707ms restart S1\n";

const CURRENT: &str = ".phase-strip [aria-current] b";

fn recovery_at(millis: u64) -> Page {
    let mut page = Page::still();
    page.load(RECOVERY);
    page.pause();
    page.advance(1_500);
    page.act(Action::Seek(Time::from_millis(millis)));
    page
}

fn go_to(page: &mut Page, phase: Phase) {
    let recovery = page.model.player().whole_recovery().unwrap();
    let shown = recovery.stage(phase).unwrap().shown.unwrap();
    page.act(Action::Seek(shown));
}

#[test]
fn the_instant_of_a_phase_shows_what_that_phase_has_decided() {
    let mut page = recovery_at(800);
    page.room.width = 1_200.0;
    let epochs = |page: &Page| page.texts("[data-log=S1] [data-epoch]");
    for (phase, title, expected) in [
        (Phase::Election, "Election", ["1", "1"]),
        (Phase::Discovery, "Discovery", ["2", "1"]),
        (Phase::Synchronisation, "Synchronisation", ["2", "2"]),
        (Phase::Broadcast, "Broadcast", ["2", "2"]),
    ] {
        go_to(&mut page, phase);
        page.reads(CURRENT, title);
        assert_eq!(epochs(&page), expected, "{title}");
    }
    assert_eq!(
        page.texts(".phase-strip span"),
        [
            "S1, S3 and S4 chose S4",
            "epoch 2 is accepted",
            "a quorum copied S4",
            "S4 leads epoch 2"
        ]
    );
    go_to(&mut page, Phase::Election);
    page.reads(".seat:has([data-server=S1])", "S4 ⟨1, 2⟩");
    page.reads(".seat:has([data-server=S2])", "S2 ⟨1, 3⟩");
}

#[test]
fn the_strip_is_quiet_during_the_broadcast_and_names_no_dead_leader() {
    recovery_at(600).see(".phase-strip.quiet");
    let mut page = recovery_at(600);
    page.run("crash S5");
    page.lacks(".phase-strip.quiet, .phase-strip [aria-current]");
    assert!(!page.text(".phase-strip").contains("S5"));
}

#[test]
fn a_step_in_which_a_server_joins_an_established_leader_hides_the_strip() {
    let mut page = Page::still();
    page.load(
        "protocol zab\nservers 3\nuntil leader and caught up\npause \"Begun.\"\n\
        crash S3\nuntil S2 leader\npause \"Elected.\"\n\
        restart S3\nuntil S3 follower and caught up\npause \"Joined.\"\n",
    );
    let mut hidden = Vec::new();
    super::change::present(&mut page, |page| {
        hidden.push((page.text(".state p"), page.has(".phase-strip.idle")));
    });
    let expected = [("Elected.".to_owned(), false), ("Joined.".to_owned(), true)];
    assert!(hidden.ends_with(&expected), "{hidden:?}");
}

#[test]
fn one_looking_server_is_no_election_while_the_leader_is_only_paused() {
    let mut page = Page::still();
    page.load("protocol zab\n");
    page.pause();
    page.advance(400);
    for line in ["pause S5", "crash S1", "restart S1"] {
        page.run(line);
    }
    page.advance(20);
    page.lacks(CURRENT);
    page.run("resume S5");
    page.advance(100);
    page.see(".phase-strip.quiet");
}

#[test]
fn a_paused_leader_without_a_quorum_does_not_hide_the_election() {
    let mut page = Page::still();
    page.load("protocol zab\nservers 3\nat 500ms crash S1\nat 520ms pause S3\n");
    page.pause();
    page.advance(1_500);
    page.reads(CURRENT, "Election");
}

#[test]
fn a_successor_that_a_reconfiguration_names_was_not_chosen_by_votes() {
    let mut page = Page::still();
    page.load("protocol zab\nservers 4\nat 500ms reconfigure S1 S2 S3\n");
    page.pause();
    page.advance(900);
    let election = &page.texts(".phase-strip span")[0];
    assert!(election.ends_with("is the successor"), "{election}");
}

#[test]
fn an_observer_that_loses_its_leader_begins_no_election() {
    let mut page = Page::at("?paused&scenario=zab-observer");
    page.act(Action::Present(Wish::Open));
    let mut has_looked = false;
    while !page.has("[data-present=next][aria-disabled]") {
        page.skip();
        let view = &page.screen.view;
        let turns = &change::of(view).unwrap().turns;
        has_looked |= view.servers[3].role == "looking";
        assert!(!turns.contains(&(view.servers[3].id, Turn::Campaigned)));
    }
    assert!(has_looked);
}

#[test]
fn a_winner_that_is_cut_off_does_not_hide_the_next_election() {
    let mut page = Page::still();
    page.load("protocol zab\nseed 101\nat 500ms crash S5\nat 660ms isolate S4\n");
    page.pause();
    page.advance(1_500);
    page.act(Action::Seek(Time::from_millis(1_011)));
    page.reads(CURRENT, "Election");
}

#[test]
fn without_a_leader_the_znodes_show_no_uncommitted_value_as_the_value() {
    let mut page = recovery_at(900);
    page.run("client A open S3");
    page.reads("[data-znode='/x'] .data", "2");
    page.act(Action::Tree(Some(super::markup::server_id("S2"))));
    page.reads(".room-data", "Not committed");
}

#[test]
fn the_proposals_that_wait_at_a_partition_are_one_count_without_the_pings() {
    let mut page = Page::at("?paused&protocol=zab&seed=5");
    page.advance(600);
    page.run("partition S1 S5 | S2 S3 S4");
    page.advance(60);
    assert!(!page.screen.view.stalled.is_empty());
    page.lacks(".message.stalled");
    page.run("request S5");
    page.advance(80);
    assert_eq!(page.texts(".message.stalled"), ["3 wait"]);
}

#[test]
fn a_narrow_figure_keeps_the_zxids_and_values_of_a_short_log() {
    let mut page = recovery_at(1_500);
    page.run("request S4");
    page.advance(200);
    let still = crate::app::still::Still::new(page.model);
    let log = still.log(340.0).unwrap();
    for words in [">⟨1, 1⟩<", ">⟨2, 1⟩<", ">x = 1<", ">x = 4<", ">accepted<"] {
        assert!(log.contains(words), "{words} is missing");
    }
}

#[test]
fn the_scenario_has_a_slide_for_each_phase_with_the_arrows_that_decide_it() {
    let mut page = Page::at("?paused&scenario=zab-phases");
    page.act(Action::Present(Wish::Open));
    let mut seen = Vec::new();
    while !page.has("[data-present=next][aria-disabled]") {
        page.press("PageDown");
        if page.is_playing() {
            page.press("PageDown");
        }
        page.lacks(".ring .message, .tally");
        let phase = page.texts(CURRENT).concat();
        let arrows = page.attributes("[data-decides]", "data-says");
        seen.extend(
            arrows
                .iter()
                .map(|says| format!("{}: {says}", phase.trim())),
        );
    }
    for arrow in [
        "1 Election: vote S4 ⟨1, 2⟩",
        "3 Synchronisation: DIFF to ⟨1, 2⟩",
        "4 Broadcast: TRUNC to ⟨1, 2⟩",
    ] {
        assert!(seen.iter().any(|own| own == arrow), "{arrow}: {seen:#?}");
    }
}
