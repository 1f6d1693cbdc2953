//! Under a changed rule, an outcome says less where its usual sentence would be false.

use super::{assert_told_once, story};
use crate::play::play;

#[test]
fn a_leader_that_overcounts_reports_no_confirmations() {
    let (player, _) = play(
        "servers 3; set variant match-own-log; timeout S1; wait 100ms; isolate S3; link S2 -> S1 latency 100ms; \
         wait 200ms; request S1; until S1 committed 2",
    );
    assert_told_once(&player, &["x = 1 is committed as entry 2."]);
    assert!(!story(&player).contains("had confirmed"));
}

#[test]
fn a_shorter_log_with_a_later_term_is_not_called_behind() {
    let (player, _) = play(
        "servers 3; set variant longest-log-wins; given S1 log 1 2; given S2 log 1 1 1; given S3 log 1; crash S3; \
         timeout S1; wait 100ms",
    );
    let story = story(&player);
    assert!(story.contains("S2 finds S1's log behind"), "{story}");
    assert!(!story.contains("is behind"), "{story}");
}

#[test]
fn a_follower_that_keeps_a_wrong_entry_has_not_caught_up() {
    let (player, _) = play(
        "servers 3; set variant index-only-check; timeout S1; until S1 leader; wait 40ms; isolate S1; request S1; \
         timeout S2; until S3 committed 2; crash S2; heal all; timeout S3; until S1 log 3; expect violated log_matching",
    );
    let story = story(&player);
    assert!(story.contains("S1 accepts an AppendEntries"), "{story}");
    assert!(!story.contains("caught up"), "{story}");
}

#[test]
fn a_write_that_a_wrong_election_can_still_commit_is_not_lost() {
    for change in ["set variant longest-log-wins", "off up_to_date_vote"] {
        let start = format!(
            "servers 3; set no-op off; {change}; timeout S1; until S1 leader; wait 40ms; isolate S1; request S1; \
             request S1; timeout S2; until S2 leader; request S2; until S2 committed 1"
        );
        let (player, _) = play(&start);
        assert_told_once(&player, &["not committed so far. S1 has them"]);
        assert!(!story(&player).contains("are lost"));
        let (player, _) = play(&format!(
            "{start}; isolate S2; crash S2; wait 20ms; heal all; until S1 follower; timeout S1; until S1 leader; \
             expect violated leader_completeness; request S1; until S1 committed 3"
        ));
        assert_told_once(&player, &["They are committed as entries 1 and 2"]);
    }
}

#[test]
fn a_follower_that_deletes_a_committed_write_says_so() {
    for change in ["set variant last-term-only", "off up_to_date_vote"] {
        let (player, _) = play(&format!(
            "servers 3; set no-op off; {change}; given S1 log 1:x=1; given S2 S3 committed 2 log 1:x=1 1:x=2; timeout S1; \
             until S1 leader; expect violated leader_completeness; request S1 x=9; until S2 entry 2 term 2 and S3 entry 2 term 2"
        ));
        let rows = ["S2", "S3"].map(|id| format!("{id} deletes the committed write x = 2."));
        assert_told_once(&player, &[&rows[0], &rows[1]]);
    }
}
