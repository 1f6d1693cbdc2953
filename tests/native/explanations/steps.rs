//! The automatic steps of a question name the cause of its answer, even if that cause lies before the question.

use quorumscope_core::history::{Cue, Rehearsal};
use quorumscope_core::view::Part;

use crate::play::play;

const LED: &str = "servers 3; timeout S1; until S1 committed 1; client A open S1; client B open S2; until client A idle and client B idle";
const CONTENDED: &str =
    "client A recipe lock /l; until client A holds /l; client B recipe lock /l; wait 200ms";

fn cues(before: &str, question: &str, answer: &str) -> Vec<Cue> {
    let (mut player, _) = play(before);
    let mut rehearsal = Rehearsal::new(&player);
    for line in question.split("; ") {
        rehearsal.run(&mut player, line).unwrap();
    }
    rehearsal.explain(&player, answer, "").cues
}

/// Each of `expected` is in a step or its reason, in this order.
fn assert_tells(cues: &[Cue], expected: &[&str]) {
    let mut steps = cues
        .iter()
        .map(|cue| format!("{} {}", cue.text, cue.why.as_deref().unwrap_or_default()));
    for words in expected {
        assert!(steps.any(|step| step.contains(words)), "{words}: {cues:#?}");
    }
}

#[test]
fn a_refused_multi_is_explained_by_the_write_to_the_znode_that_it_checks() {
    let cues = cues(
        &format!(
            "{LED}; client A create /token; client A create /report; client A multi [ check /report | set /token 2 ]; until client A idle"
        ),
        "client B multi [ check /token version 0 | set /report late ]; until client B idle",
        "client B answered BADVERSION",
    );
    assert_tells(
        &cues,
        &[
            "set /token]` takes effect",
            "B's multi changes nothing: `check /token` fails",
        ],
    );
}

#[test]
fn a_client_that_acts_on_an_old_read_is_shown_with_the_change_that_it_missed() {
    let cues = cues(
        &format!(
            "{LED}; client A create /flag; client A create /host; until client A idle and caught up; client B exists /flag; until client B idle; client A delete /flag; until client A idle and caught up"
        ),
        "client B get /host; until client B idle",
        "znode /host",
    );
    assert_tells(
        &cues,
        &[
            "B finds that /flag exists",
            "`delete /flag`",
            "B reads /host",
        ],
    );
}

#[test]
fn a_read_behind_a_write_says_that_it_has_waited() {
    let cues = cues(
        &format!("{LED}; client B create /price 10; until client B idle; client B set /price 20"),
        "client B get /price; until client B idle",
        "znode /price = \"20\" on S2",
    );
    assert_tells(&cues, &["B sent this read after `set /price`"]);
}

#[test]
fn a_question_about_a_violation_ends_on_that_violation() {
    let cues = cues(
        "protocol primary-backup; off output_rule; until S1 primary and S2 backup; cut S1 -> S2; request A buy; until A idle",
        "crash S1; until violated answers_remembered",
        "violated answers_remembered",
    );
    assert_eq!(
        cues.last().unwrap().text,
        "A has ticket 1, of which S2 knows nothing."
    );
}

#[test]
fn the_article_at_the_head_of_a_reason_is_not_the_client_a() {
    let cues = cues(
        "servers 3; wait 1s; client A open timeout 1s; client A create /a ephemeral; until client A idle",
        "client A kill; until not znode /a",
        "not znode /a",
    );
    let end = cues
        .iter()
        .find(|cue| cue.text.starts_with("A's session ends"))
        .unwrap();
    let [news, why] = &end.sentences()[..] else {
        panic!("{end:#?}")
    };
    assert!(matches!(news.parts[0], Part::Client(_)));
    assert!(matches!(&why.parts[0], Part::Text(text) if text.starts_with("A majority")));
    assert_eq!(cues[0].label(), Some("A dies"));
}

#[test]
fn every_automatic_step_has_a_label() {
    for (question, answer) in [
        (
            "partition S1 | S2 S3; until S2 leader or S3 leader",
            "leader",
        ),
        (
            "client A create /a ephemeral; until znode /a; client A kill; until not znode /a",
            "not znode /a",
        ),
        ("wait 1ms", "leader"),
    ] {
        let cues = cues(LED, question, answer);
        assert!(cues.iter().all(|cue| cue.label().is_some()), "{cues:#?}");
    }
}

#[test]
fn a_written_step_has_the_label_in_its_brackets_or_none() {
    let question = r#"say "[S2 waits] S2 waits, as S3 does."; crash S3; say "S3 crashes [at last] now."; wait 10ms"#;
    let cues = cues(LED, question, "S3 crashed");
    let steps: Vec<_> = cues.iter().map(|cue| (cue.label(), &*cue.text)).collect();
    assert_eq!(
        steps[..2],
        [
            (Some("S2 waits"), "S2 waits, as S3 does."),
            (None, "S3 crashes [at last] now.")
        ]
    );
}

#[test]
fn a_session_that_does_not_expire_ends_on_the_missing_majority() {
    let cues = cues(
        "protocol zab; servers 3; until S1 serving; client A open S1 timeout 600ms; client A create /e ephemeral; until client A idle",
        "client A kill; crash S2; crash S3; wait 2s",
        "znode /e on S1",
    );
    let last = &cues[cues.len() - 1..];
    assert_tells(last, &["only a leader can expire its session"]);
    assert_tells(last, &["S2 and S3"]);
}

#[test]
fn a_key_that_outlives_a_leader_ends_on_its_lease_and_not_on_the_crash() {
    let cues = cues(
        "protocol etcd; servers 3; timeout S1; until S1 committed 1 and caught up; client A open S2; client A lease grant 2 --id 1f; client A put k v --lease 1f; until key k for 1500ms",
        "crash S1; wait 1500ms",
        "key k",
    );
    let last = cues.last().unwrap();
    assert!(
        last.text.contains("lease 1f") && last.why.is_none(),
        "{last:#?}"
    );
}

#[test]
fn a_write_that_never_reaches_a_follower_ends_on_its_cut_links() {
    let cues = cues(
        LED,
        "isolate S3; client A create /order x; wait 100ms",
        "not znode /order = x on S3",
    );
    let last = cues.last().unwrap();
    assert_eq!(last.text, "/order does not exist on S3.");
    assert!(last.why.as_ref().unwrap().contains("cut"), "{last:#?}");
}

/// The steps that a link in a chapter plays.
fn link_cues(before: &str, line: &str) -> Vec<Cue> {
    let (untouched, _) = play(before);
    let (mut acted, mut rehearsal) = (untouched.clone(), Rehearsal::new(&untouched));
    rehearsal.run(&mut acted, line).unwrap();
    rehearsal.foresee(&acted, Some(&untouched), "").cues
}

#[test]
fn the_crash_of_a_leader_ends_on_its_successor() {
    let cues = link_cues("servers 3; until leader", "crash leader");
    assert!(
        cues.last().unwrap().text.starts_with("S2 leads"),
        "{cues:#?}"
    );
}

#[test]
fn aligned_timers_have_a_step_for_the_split_vote_and_for_the_next_winner() {
    let cues = link_cues("servers 4; seed 2", "align timers");
    assert_tells(
        &cues,
        &["term 1 ends without a leader", "S3 becomes leader"],
    );
}

#[test]
fn the_crash_of_a_clients_server_ends_on_the_session_that_continues() {
    let cues = link_cues(
        "servers 3; seed 5; until leader; client B open S2 timeout 1s; until client B connected",
        "crash S2",
    );
    assert_tells(&cues[cues.len() - 1..], &["B continues its session"]);
}

#[test]
fn a_direct_write_is_followed_to_its_commit() {
    let cues = link_cues(
        "seed 5; until leader committed 1 and caught up",
        "request leader",
    );
    assert_tells(&cues, &["append entry 2", "S1 commits entry 2"]);
}

#[test]
fn the_death_of_a_lock_holder_ends_on_the_next_holder() {
    let cues = link_cues(&format!("{LED}; {CONTENDED}"), "client A kill");
    assert_tells(&cues[cues.len() - 1..], &["B holds the lock /l"]);
    assert!(
        cues.iter()
            .any(|cue| cue.label() == Some("S1 ends a session")),
        "{cues:#?}"
    );
}

#[test]
fn a_paused_lock_holder_ends_on_its_false_belief() {
    let cues = link_cues(&format!("{LED}; {CONTENDED}"), "pause A");
    assert_tells(&cues[cues.len() - 1..], &["A still believes"]);
}

#[test]
fn the_buttons_of_a_write_to_a_cached_file_say_what_happens() {
    let cues = link_cues(
        "protocol chubby; until serving; client A write /f 1; until client A idle; client B read /f; until client B idle",
        "client A write /f 2",
    );
    let labels: Vec<_> = cues
        .iter()
        .filter_map(|cue| Some(cue.label()?.split_once(' ')?.1))
        .collect();
    assert_eq!(
        labels,
        [
            "calls",
            "invalidates",
            "drops its copy",
            "carries it out",
            "has a result"
        ]
    );
}

#[test]
fn a_write_that_fails_beside_running_observers_ends_on_the_quorum() {
    for wait in ["20ms", "600ms"] {
        let cues = cues(
            "protocol zab; servers 4; set observers 2; until leader and S1 serving and caught up; client A open S2 timeout 2s; until client A idle and caught up",
            &format!("crash S1; client A create /y; wait {wait}"),
            "not client A idle or not client A answered ok",
        );
        for words in ["2 of 2", "S3 and S4 are observers"] {
            assert_tells(&cues[cues.len() - 1..], &[words]);
        }
    }
}
