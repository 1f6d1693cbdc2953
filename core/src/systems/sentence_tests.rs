//! The story and the state line are true, and name the cause.

use super::tests::play;
use crate::view::state_of;

fn state(header: &str, lines: &str) -> String {
    let sentences = state_of(play(header, lines).world());
    sentences
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join("\n")
}

fn story(header: &str, lines: &str) -> String {
    let lines = play(header, lines).lines(1_000);
    lines
        .into_iter()
        .map(|line| match line.why {
            Some(why) => format!("{}, because {why}", line.text),
            None => line.text,
        })
        .collect::<Vec<_>>()
        .join("\n")
}

#[track_caller]
fn assert_says(text: &str, right: &str, wrong: &str) {
    assert!(text.contains(right) && !text.contains(wrong), "{text}");
}

#[test]
fn a_participant_that_has_not_voted_can_end_the_wait() {
    let text = state(
        "protocol 2pc; servers 3",
        "cut S1 -> S3; request S1 commit; until S2 prepared; crash S1; wait 30ms",
    );
    assert_says(
        &text,
        "S2 has voted yes on transaction T1 and cannot hear from S1. S3 has not voted, so it can still abort T1 and end the wait.",
        "blocked",
    );
}

#[test]
fn participants_that_have_all_voted_are_blocked() {
    let text = state(
        "protocol 2pc; servers 3",
        "request S1 commit; until S2 prepared and S3 prepared; crash S1",
    );
    assert_says(&text, "S2 and S3 are blocked.", "still abort");
}

#[test]
fn participants_are_not_called_blocked_while_a_decision_may_be_on_its_way() {
    let text = state(
        "protocol 2pc; servers 3",
        "request S1 commit; until S1 committed; crash S1",
    );
    assert_says(
        &text,
        "must wait for the decision, but S1 has crashed.",
        "blocked",
    );
    let text = state(
        "protocol 2pc; servers 3",
        "request S1 commit; until S1 deciding; isolate S1; until S2 blocked and S3 blocked",
    );
    assert_says(&text, "S2 and S3 are blocked.", "must wait");
}

#[test]
fn a_wiped_participant_is_not_said_to_have_cast_no_vote() {
    let text = state(
        "protocol 2pc; servers 3",
        "request S1 commit; until S2 prepared; crash S2; wipe S2; wait 1s",
    );
    assert_says(
        &text,
        "its disk holds no vote on T1.",
        "cannot be committed",
    );
}

#[test]
fn a_takeover_that_stands_still_is_blamed_on_its_own_cause() {
    for (rules, lines, right, wrong) in [
        ("", "pause S2", "S2 is paused", "notices"),
        (
            "",
            "until S2 claiming; pause S2; wait 1s",
            "S2 is paused",
            "shared disk",
        ),
        (
            "; off test_and_set",
            "crash S3",
            "The primary is gone.",
            "shared disk",
        ),
    ] {
        let text = state(
            &format!("protocol primary-backup{rules}"),
            &format!("until S1 primary and S2 backup; wait 100ms; crash S1; {lines}"),
        );
        assert_says(&text, right, wrong);
    }
}

#[test]
fn a_decision_can_come_through_a_peer() {
    let text = state(
        "protocol 2pc; servers 3",
        "request S1 commit; until S2 prepared and S3 prepared; cut S1 S2",
    );
    assert_says(&text, "S1 has asked", "blocked");
}

#[test]
fn a_crash_prevents_no_commit_without_the_unanimous_vote() {
    let text = state(
        "protocol 2pc; servers 3; off unanimous_vote",
        "crash S3; request S1 commit; until S2 committed",
    );
    assert_says(&text, "The decision is to commit", "cannot be committed");
}

#[test]
fn a_crashed_proposer_is_named() {
    let text = state(
        "protocol paxos-one; servers 3",
        "request S1 propose-red; until S1 proposing; crash S1",
    );
    assert_says(
        &text,
        "S1 began ballot 1.S1 and then crashed.",
        "No value has been proposed",
    );
}

#[test]
fn a_proposer_in_phase_two_has_its_promises() {
    let text = state(
        "protocol paxos-one; servers 3",
        "request S1 propose-red; until S1 proposing",
    );
    assert_says(
        &text,
        "S1 has proposed red in ballot 1.S1.",
        "asks for promises",
    );
}

#[test]
fn a_proposer_in_a_minority_cannot_reach_a_majority() {
    let text = state(
        "protocol paxos-one",
        "partition S1 S2 | S3 S4 S5; request S1 propose-red; wait 2s; request S3 propose-blue; wait 5ms",
    );
    assert_says(
        &text,
        "S1 cannot reach a majority: it needs 3 of 5 servers, and only S1 and S2 can answer it.",
        "compete",
    );
}

#[test]
fn a_copy_that_halted_has_not_crashed() {
    let text = state(
        "protocol primary-backup",
        "wait 200ms; cut S1 S2; wait 1s; crash S1; wait 1s",
    );
    assert_says(
        &text,
        "S1 was allowed to go on alone and then crashed. S2 dropped its own state when it halted.",
        "both have crashed",
    );
}

#[test]
fn a_copy_that_is_joining_does_not_follow() {
    let text = state("protocol primary-backup", "wait 50ms; crash S2; restart S2");
    assert_says(&text, "S2 is not its backup now", "follows");
}

#[test]
fn slow_links_explain_a_missing_leader() {
    let text = state("servers 3", "network latency 200ms; wait 2s");
    assert_says(&text, "4 more take 200 ms.", "The disk");
}

#[test]
fn one_fast_link_is_enough_for_an_election() {
    let text = state(
        "servers 3",
        "network latency 200ms; link S1 S2 latency 10ms",
    );
    assert_says(&text, "There is no leader.", "200 ms.");
}

#[test]
fn a_first_ballot_is_no_retry() {
    let text = story(
        "protocol paxos-one; servers 3",
        "request S1 propose-red; wait 20ms; request S2 propose-blue; wait 2ms",
    );
    assert_says(&text, "in ballot 2.S2", "last ballot");
}

#[test]
fn a_retry_names_the_timeout() {
    let text = story(
        "protocol paxos-one; servers 3",
        "isolate S1; request S1 propose-red; wait 170ms",
    );
    assert_says(
        &text,
        "ballot 2.S1, because its last ballot has timed out",
        "1.S1, because its",
    );
}

#[test]
fn a_backoff_is_told_until_its_limit() {
    let text = story(
        "protocol paxos-one; servers 3; set max-backoff 2",
        "isolate S1; request S1 propose-red; wait 2s",
    );
    assert_says(
        &text,
        "backs off to 2 times its ballot timeout, because 2 of its ballots have timed out",
        "3 of its ballots",
    );
}

#[test]
fn an_ignored_value_is_named() {
    let text = story(
        "protocol paxos-one; servers 3; off adopt_accepted_value",
        "request S1 propose-red; until S1 accepted and S2 accepted and S3 accepted; crash S1; request S2 propose-green; until S2 proposing",
    );
    assert_says(
        &text,
        "it ignores that red was accepted in ballot 1.S1",
        "2.S2, because a majority",
    );
}

#[test]
fn one_of_three_servers_is_no_majority() {
    let text = story(
        "protocol paxos-one; servers 3; off ballot_majority",
        "request S1 propose-red; until S1 learned",
    );
    assert_says(&text, "assumes that red is chosen", "a majority has");
}

#[test]
fn an_early_ticket_is_not_at_the_backup() {
    let text = story(
        "protocol primary-backup; off output_rule",
        "request A buy; until A idle",
    );
    assert_says(
        &text,
        "does not wait for the backup",
        "the backup has the request",
    );
}

#[test]
fn a_copy_that_ignores_the_disk_has_no_permission() {
    let text = story(
        "protocol primary-backup; off loser_halts",
        "wait 200ms; cut S1 S2; wait 1s",
    );
    assert_says(
        &text,
        "S2 goes on alone though it may not",
        "S2 goes on alone, because",
    );
}
