//! The picture of a step: what it has changed on the ring and in the logs.

use quorumscope_core::view::change::{self, Send};

use super::page::Page;
use crate::state::action::Action;
use crate::state::lecture::Wish;
use crate::state::scenarios::SCENARIOS;

const REPAIR: &str = "timeout S1; until S1 committed 1 and caught up; isolate S1; request S1; wait 5ms; timeout S2; until S2 committed 2; request S2; wait 100ms; heal all; wait 200ms";

fn run(header: &str, lines: &str) -> Page {
    let mut page = Page::still();
    page.load(header);
    page.pause();
    for line in lines.split("; ") {
        page.run(line);
    }
    page
}

/// Presents the run, and calls `look` at each step.
fn present(page: &mut Page, mut look: impl FnMut(&Page)) {
    page.act(Action::Present(Wish::Open));
    look(page);
    while !page.has("[data-present=next][aria-disabled]") {
        page.press("PageDown");
        if page.is_playing() {
            page.lacks("[data-decides], .log [data-deleted], [data-tally]");
            page.press("PageDown");
        }
        look(page);
    }
}

#[test]
fn the_slides_of_a_repair_show_votes_and_a_struck_entry_at_one_scale_without_heartbeats() {
    let mut page = run("servers 3\n", REPAIR);
    let (mut tallies, mut struck, mut columns) = (Vec::new(), Vec::new(), Vec::new());
    present(&mut page, |page| {
        page.lacks(".message.beat, .deaths, .agreed");
        tallies.extend(page.texts(".tally h2"));
        columns.push(page.count(".indices [role=columnheader]:not(.title)"));
        if page.has("[data-deleted]") {
            struck.extend(page.texts("[data-deleted='S1:2']"));
            page.see("[data-decides='S2->S1']");
            page.see("[data-entry='S1:2'].added");
            page.see("[data-entry='S1:1'].quiet");
            page.reads(".log-caption", "deleted");
        }
    });
    // The logs differ in the second election, so they keep their room.
    assert_eq!(tallies, ["Votes in term 1"]);
    assert_eq!(struck, ["x = 1"]);
    assert!(columns.iter().all(|count| *count == 3), "{columns:?}");
}

#[test]
fn a_step_shows_the_whole_send_of_the_message_that_its_script_has_waited_for() {
    let mut page = Page::at("?paused&scenario=lost-probe");
    let mut arrows = Vec::new();
    present(&mut page, |page| {
        if page
            .text(".headline")
            .contains("A heartbeat is on its way to S3")
        {
            let ends = page.attributes("[data-decides]", "data-decides");
            arrows.extend(ends.into_iter().map(str::to_owned));
        }
    });
    assert_eq!(arrows, ["S1->S2", "S1->S3"]);
}

#[test]
fn a_turn_takes_the_place_of_its_servers_role_and_followers_have_none() {
    let mut page = run(
        "servers 5\n",
        "timeout S1; until S1 committed 1 and caught up; wait 100ms; crash S2; crash S3; wait 50ms",
    );
    let mut words = Vec::new();
    present(&mut page, |page| {
        words.extend(page.texts("[data-turn] .turn.bad"));
        assert!(!page.texts(".ring .role").concat().contains("follower"));
    });
    assert_eq!(words, ["crashed", "crashed"]);
}

#[test]
fn every_step_of_every_scenario_names_its_sends_whole_in_the_list() {
    let mut drawn = 0;
    for scenario in SCENARIOS {
        let mut page = Page::at(&format!("?paused&scenario={}", scenario.file));
        present(&mut page, |page| {
            let Some(step) = change::of(&page.screen.view) else {
                return;
            };
            let case = format!("{}: {}", scenario.file, page.text(".headline"));
            let words: Vec<_> = step.sends.iter().map(Send::words).collect();
            assert!(step.sends.len() <= 3, "{case}");
            page.lacks("[data-decides] text");
            if page.screen.desk.in_clients_view {
                return;
            }
            let arrows: usize = step.sends.iter().map(|send| send.arrows.len()).sum();
            assert_eq!(page.count("[data-decides]"), arrows, "{case}");
            let list = page.texts(".sends text").concat().replace(' ', "");
            assert!(list.starts_with(&words.concat().replace(' ', "")), "{case}");
            drawn += arrows;
        });
    }
    assert!(drawn > 500, "{drawn}");
}

#[test]
fn a_row_of_the_story_marks_what_it_has_done_to_the_logs() {
    let mut page = run("servers 3\n", REPAIR);
    page.lacks(".entry.added");
    let episodes = page.screen.snapshot.episodes.clone();
    let row = episodes.iter().rfind(|episode| episode.is_write).unwrap();
    page.act(Action::Follow(row.subject, row.row.line.event));
    page.see("[data-entry='S3:3'].added");
    page.lacks("[data-entry='S3:1'].added, .entry.quiet");
    let lost = episodes.iter().find(|episode| episode.is_write).unwrap();
    page.act(Action::Follow(lost.subject, lost.row.line.event));
    page.reads("[data-deleted='S1:2']", "x = 1");
    page.lacks("[data-log=S2] .added, [data-log=S3] .added");
}

#[test]
fn a_step_of_a_figure_keeps_its_arrows() {
    let mut page = Page::open("servers 3\n", "", &[("show", "state ring log")]);
    page.run("until leader committed 1 and caught up");
    page.call(|model| model.direct_link("request leader", "", "").unwrap());
    page.until(|page| page.has("[data-says='entry 2']"));
    page.see(".entry.added");
}

#[test]
fn the_laboratory_keeps_cells_for_nine_entries() {
    let page = run(
        "servers 5\n",
        &[
            "until leader",
            &["request leader"; 8].join("; "),
            "wait 100ms",
        ]
        .join("; "),
    );
    page.reads("[data-entry='S1:9']", "x = 8");
    page.lacks(".indices .object");
}

#[test]
fn one_value_in_two_ballots_is_no_conflict() {
    let script = include_str!("../../../../../scenarios/multi-paxos-hole.scope");
    let mut page = Page::still();
    page.load(script);
    let mut differing = Vec::new();
    present(&mut page, |page| {
        differing.extend(page.texts(".indices .differs"));
    });
    differing.dedup();
    assert_eq!(differing, ["4"]);
}

#[test]
fn a_refused_candidate_has_a_slide_that_shows_the_refusal() {
    let lines = "timeout S1; until S1 committed 1 and caught up; crash S3; request S1; wait 100ms; crash S1; wait 1ms; restart S3; wait 1ms; timeout S3; wait 1s";
    let mut page = run("servers 3\n", lines);
    let mut said = Vec::new();
    present(&mut page, |page| {
        if page.text(".presenting .state p").contains("S3 loses") {
            said.extend(page.attribute("[data-decides='S2->S3']", "data-says"));
        }
    });
    assert_eq!(said, ["no: your log lags"]);
}

#[test]
fn a_write_to_an_isolated_leader_has_a_slide_before_the_election() {
    let lines = "timeout S1; until S1 committed 1 and caught up; isolate S1; wait 50ms; request S1; wait 1s";
    let mut page = run("servers 3\n", lines);
    let mut headlines = Vec::new();
    present(&mut page, |page| {
        headlines.push(page.text(".presenting .state p"));
    });
    let place = |words| headlines.iter().rposition(|line| line.contains(words));
    assert!(
        place("x = 1").is_some_and(|write| Some(write) < place("becomes leader")),
        "{headlines:?}"
    );
}
