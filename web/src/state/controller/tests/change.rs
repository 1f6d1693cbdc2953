//! The picture of a step: what it has changed on the ring and in the logs.

use super::page::Page;
use crate::state::action::Action;
use crate::state::lecture::Wish;

const REPAIR: &str = "timeout S1; until S1 committed 1 and caught up; isolate S1; request S1; wait 5ms; timeout S2; until S2 committed 2; request S2; wait 100ms; heal all; wait 200ms";

pub(super) fn run(header: &str, lines: &str) -> Page {
    let mut page = Page::still();
    page.load(header);
    page.pause();
    for line in lines.split("; ") {
        page.run(line);
    }
    page
}

/// Presents the run, and calls `look` at each step.
pub(super) fn present(page: &mut Page, mut look: impl FnMut(&mut Page)) {
    page.act(Action::Present(Wish::Open));
    look(page);
    while !page.has("[data-present=next][aria-disabled]") {
        page.press("PageDown");
        if page.is_playing() {
            page.lacks("[data-decides], .log [data-deleted], [data-tally=votes]");
            page.press("PageDown");
        }
        look(page);
    }
}

#[test]
fn the_slides_of_a_repair_show_votes_and_a_lost_entry_at_one_scale_without_heartbeats() {
    let mut page = run("servers 3\n", REPAIR);
    let (mut tallies, mut struck, mut places) = (Vec::new(), Vec::new(), Vec::new());
    present(&mut page, |page| {
        page.lacks(".message.beat, .deaths, .agreed");
        tallies.extend(page.texts(".tally h2"));
        let cell = page.attributes("[data-entry='S2:2']", "transform");
        places.extend(cell.into_iter().map(str::to_owned));
        if page.has("[data-deleted]") {
            page.see("[data-deleted='S1:2']");
            struck.extend(page.texts("[data-log=S1] .remark"));
            page.see("[data-decides='S2->S1']");
            page.see("[data-entry='S1:2'].added");
            page.see("[data-entry='S1:1'].quiet");
            page.reads(".log-caption", "deleted");
        }
    });
    // Only the isolated server's log differs in the second election, so the logs do not decide it.
    assert_eq!(tallies, ["Votes in term 1", "Votes in term 2"]);
    assert_eq!(struck, ["#2 was x = 1"]);
    places.dedup();
    assert_eq!(places.len(), 1, "{places:?}");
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
fn the_timeline_of_a_step_has_its_evidence_even_if_that_has_decided_nothing() {
    let lines = "servers 3\ntimeout S1\nuntil S1 committed 1 and caught up\nwait 200ms\npause \"Before.\"\nuntil message Heartbeat S1 -> S2\nwait 5ms\nuntil message HeartbeatReply S2 -> S1\nsay \"After.\"\n";
    let mut page = Page::still();
    page.load(lines);
    page.show("Timeline");
    present(&mut page, |_| {});
    page.reads(".headline", "After.");
    page.see("[data-says=heartbeat]");
    page.reads(".room-time", "heartbeat");
}

#[test]
fn the_timeline_of_a_step_about_a_write_leaves_out_the_election_before_it() {
    let lines = "servers 3\npause \"Before.\"\ntimeout S1\nuntil S1 leader\nrequest S1\nuntil S1 committed 2\nsay \"After.\"\n";
    let mut page = Page::still();
    page.load(lines);
    page.show("Timeline");
    present(&mut page, |_| {});
    page.reads(".headline", "After.");
    page.see("[data-arrow][data-kind=AppendEntries]");
    page.lacks("[data-arrow][data-kind=RequestVote]");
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
    page.see("[data-deleted='S1:2']");
    page.reads("[data-log=S1] .remark", "was x = 1");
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
fn the_laboratory_names_each_of_nine_entries_once() {
    let page = run(
        "servers 5\n",
        &[
            "until leader",
            &["request leader"; 8].join("; "),
            "wait 100ms",
        ]
        .join("; "),
    );
    assert_eq!(page.text("[data-entry='S1:9']"), "2");
    assert_eq!(page.texts("[data-column='9'] .object"), ["x = 8"]);
    page.lacks(".object[transform]");
}

#[test]
fn one_value_in_two_ballots_is_no_conflict() {
    let script = include_str!("../../../../../scenarios/multi-paxos-hole.scope");
    let mut page = Page::still();
    page.load(script);
    let mut differing = Vec::new();
    present(&mut page, |page| {
        differing.extend(page.texts(".indices .differs:not(.object)"));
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

#[test]
fn an_author_names_the_subject_of_a_sentence() {
    let lines = "servers 3\ntimeout S1\nuntil S1 committed 1\npause \"Before.\"\ncrash S1\ntimeout S2\nuntil S2 committed 2";
    for (about, expected) in [
        ("", vec!["entry 2", "stored"]),
        ("about election", vec!["vote for me", "vote"]),
        ("about state", vec![]),
    ] {
        let mut page = Page::still();
        page.load(&format!("{lines}\n{about}\nsay \"After.\"\n"));
        let mut said = None;
        present(&mut page, |page| {
            if page.text(".headline").contains("After.") {
                let mut all = page.attributes("[data-decides]", "data-says");
                all.dedup();
                said = Some(all.join(", "));
            }
        });
        assert_eq!(said, Some(expected.join(", ")), "{about}");
    }
}

#[test]
fn a_commit_ticks_its_majority_and_a_write_shows_its_value_once() {
    let lines = "timeout S1; until S1 committed 1 and caught up; client A open S1; wait 200ms; crash S3; wait 10ms; client A create /a \"v\"; wait 100ms";
    let mut page = run("servers 3\n", lines);
    let (mut ticked, mut heads) = (Vec::new(), Vec::new());
    present(&mut page, |page| {
        let cells = page.attributes(".entry.counted", "data-entry");
        ticked.extend(cells.into_iter().map(str::to_owned));
        heads = page.texts("[data-column='3'] .object");
    });
    assert!(
        ticked.ends_with(&["S1:3".into(), "S2:3".into()]),
        "{ticked:?}"
    );
    assert_eq!(heads.join(" "), "create /a \"v\"");
}

#[test]
fn a_step_that_plays_has_no_words_of_the_step_before_it() {
    let mut page = Page::at("?paused&scenario=leader-crash");
    page.act(Action::Present(Wish::Open));
    page.press("PageDown");
    page.reads(".headline", "S3 sends no more heartbeats.");
    page.press("PageDown");
    assert!(page.is_playing());
    assert_eq!(page.text(".headline"), "Time passes.");
}

fn last_slide(script: &str) -> Page {
    let mut page = Page::still();
    page.load(&script.replace("; ", "\n"));
    present(&mut page, |_| {});
    page
}

#[test]
fn a_remark_names_only_the_places_that_other_entries_have_taken() {
    let page = last_slide(
        "servers 3; given S1 log 1 1:x=1 1:x=2; given S2 S3 log 1; crash S1; timeout S2; wait 200ms; say \"A.\"; restart S1; wait 200ms; say \"B.\"",
    );
    assert_eq!(page.texts("[data-log=S1] .remark"), ["was x = 1"]);
    page.reads("[data-deleted='S1:3']", "x = 2");
}

#[test]
fn two_writes_that_only_read_alike_share_no_head() {
    let page =
        last_slide("servers 3; given S1 log 1:x=1; given S2 log 2:x=1; wait 1ms; say \"A.\"");
    assert_eq!(page.texts("[data-column='1'] .object"), ["conflict"]);
}

#[test]
fn a_deleted_transaction_is_never_drawn_under_the_head_of_another() {
    let mut page = Page::at("?paused&scenario=zab-paper-figure-1");
    let mut remarks = Vec::new();
    present(&mut page, |page| {
        for deleted in page.attributes("[data-deleted]:has(.former)", "data-deleted") {
            let (_, index) = deleted.split_once(':').unwrap();
            page.lacks(&format!("[data-entry$=':{index}']"));
        }
        remarks.extend(page.texts("[data-log=S3] .remark"));
    });
    assert!(!remarks.is_empty());
}

#[test]
fn a_write_that_waits_for_its_heartbeat_has_no_arrows_of_an_earlier_entry() {
    let lines = "timeout S1; until S1 committed 1 and caught up; wait 20ms; partition S1 | S2 S3; wait 5ms; request S1; wait 1s";
    let mut page = run("servers 3\n", lines);
    let mut steps = 0;
    present(&mut page, |page| {
        if page.text(".headline").contains("has appended x = 1") {
            page.lacks("[data-decides]");
            steps += 1;
        }
    });
    assert_eq!(steps, 1);
}

#[test]
fn no_server_moves_when_a_client_or_a_server_is_added() {
    for scenario in ["remove-leader", "add-two-voters"] {
        let mut page = Page::at(&format!("?paused&scenario={scenario}"));
        let mut places = Vec::new();
        present(&mut page, |page| {
            places.push(page.attributes(".seat", "transform")[..3].concat());
        });
        places.dedup();
        assert_eq!(places.len(), 1, "{scenario}: {places:?}");
    }
}

#[test]
fn a_lecture_about_clients_shows_the_logs_for_the_phases_of_a_recovery() {
    let mut page = Page::at("?paused&scenario=zab-sync-at-old-leader");
    let mut views = Vec::new();
    present(&mut page, |page| {
        let is_discovery = page.text(".headline").starts_with("Discovery");
        assert!(!is_discovery || page.has(".log [data-epoch]"));
        views.push(page.screen.desk.in_clients_view);
    });
    views.dedup();
    assert_eq!(views, [true, false, true]);
}
