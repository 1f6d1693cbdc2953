//! Runs in which the story, a path, the time bar or Try could easily disagree with what has happened.

use quorumscope_core::explain::Weight;
use quorumscope_core::history::{Follower, Player};
use quorumscope_core::view::{
    Effect, PathView, Scope, SessionStatus, Subject, poll, session_status, suggestions_of,
};

use super::cases::{client_a, play};

#[test]
fn the_story_tells_only_what_has_happened() {
    for (script, right, wrong) in [
        (
            "protocol etcd; servers 3; timeout S1; until S1 leader; client A lock j --ttl 10; until client A holds j; client B lock j; wait 300ms; crash S2; crash S3; until client B answered SESSION_EXPIRED",
            "renewal of its lease was confirmed in time",
            "lease or key ended",
        ),
        (
            "servers 3; disk S1 700ms; wait 100ms; disk S1 ok",
            "repaired the disk of S1",
            "made room",
        ),
        (
            "until leader; client A recipe lock /l; until client A holds /l; client A close; wait 200ms",
            "It has closed its session.",
            "a new session is needed",
        ),
        (
            "until leader; client A; until client A connected; client A kill; wait 2s",
            "ends A's session",
            "ephemeral",
        ),
        (
            "until leader; client A create /e ephemeral; until client A idle; client A kill; wait 2s",
            "its ephemeral znode /e is deleted",
            "ends A's session",
        ),
    ] {
        let rows = play(script).story(Weight::Turn, 100);
        let story = rows
            .iter()
            .map(ToString::to_string)
            .collect::<Vec<_>>()
            .join(" ");
        assert!(story.contains(right) && !story.contains(wrong), "{story}");
    }
}

#[test]
fn a_change_of_leader_ends_no_session_and_crowns_no_server_early() {
    for (protocol, fault) in [
        ("zab", "crash leader"),
        ("raft", "crash S1; crash S2; crash S3; restart all"),
    ] {
        let mut player = play(&format!(
            "protocol {protocol}; servers 3; until leader; client A create /app ephemeral; wait 250ms; {fault}"
        ));
        for _ in 0..300 {
            player.run("wait 2ms").unwrap();
            let (world, view) = (player.world(), player.view(&Scope::default()));
            assert_ne!(session_status(world, client_a()), SessionStatus::Ended);
            assert!(
                view.servers
                    .iter()
                    .all(|server| server.leads() == world.leads(server.id))
            );
        }
        assert!(matches!(
            session_status(player.world(), client_a()),
            SessionStatus::Running(_)
        ));
    }
}

#[test]
fn try_leads_with_the_repair_and_foresees_no_leader_that_cannot_come() {
    for (faults, repair) in [
        ("crash S3; crash S4; cut A S1", "restart all"),
        ("network loss 100%", "network loss 0%"),
        ("disk S4 full; crash S4; restart S4", "disk S4 ok"),
    ] {
        let player = play(&format!(
            "protocol zab; servers 4; until leader; client A; wait 200ms; {faults}; wait 2s"
        ));
        let suggestions = suggestions_of(player.world());
        assert_eq!(suggestions[0].line, repair);
        assert!(
            suggestions
                .iter()
                .all(|idea| !idea.label.contains("before it leads")),
            "{suggestions:?}"
        );
    }
}

#[test]
fn try_restarts_no_retired_server_that_is_nobodys_voter() {
    // Only a new file for the learner S4 would help. With S1, the wiped S3 would lose committed entries.
    let player = play(
        "servers 3; timeout S3; wait 300ms; crash S1; crash S2; crash S3; configure S3 voters S3; restart S3; wait 1s; add S4; reconfigure S3 learner S4; wait 1s; crash S3; wipe S3; restart S3; wait 1s",
    );
    let suggestions = suggestions_of(player.world());
    let restarts = suggestions
        .iter()
        .any(|idea| idea.line.starts_with("restart"));
    assert!(!restarts, "{suggestions:?}");
}

#[test]
fn the_time_bar_shows_no_term_of_a_server_that_is_cut_off() {
    let player = play("timeout S1; until leader; isolate S2; until S2 term 4");
    assert_eq!(
        player
            .tape()
            .bands
            .iter()
            .map(|band| band.term)
            .collect::<Vec<_>>(),
        [1]
    );
}

fn last_path(player: &Player) -> PathView {
    let (request, _) = player.requests(client_a()).pop().unwrap();
    Follower::new(player, Subject::Request(request))
        .path(player)
        .unwrap()
}

#[test]
fn the_path_of_a_change_of_members_ends_with_its_entry() {
    for (header, change) in [
        ("protocol etcd", "member remove S3"),
        (
            "set reconfig on",
            "addauth digest super:secret; client A reconfig leaving S3",
        ),
    ] {
        let player = play(&format!(
            "{header}; servers 3; timeout S1; until S1 committed 1 and caught up; client A open S2; until client A idle; client A {change}; wait 2s"
        ));
        let ending = last_path(&player).ending.unwrap();
        let configured = player.view(&Scope::default()).servers[0]
            .configuration
            .index;
        assert_eq!(
            (ending.effect, ending.entry.map(|entry| entry.index)),
            (Effect::Applied, Some(configured)),
            "{}",
            ending.text
        );
    }
}

#[test]
fn a_step_that_tells_of_an_election_has_the_time_of_that_election() {
    let player = play(
        "timeout S1; until leader; client A open S1 timeout 2s; until client A idle; partition S1 A | S2 S3 S4 S5; client A create /app; until leader term 2",
    );
    let last = last_path(&player).steps.pop().unwrap();
    assert!(last.notes[0].starts_with("Two leaders"), "{last:?}");
    assert_eq!(last.time, player.now());
}

#[test]
fn a_server_that_changes_its_leader_gives_that_as_its_reason_to_close() {
    for (server, reason) in [("S3", "it has a new leader"), ("S1", "it no longer leads")] {
        let player = play(&format!(
            "timeout S1; until S1 leader; wait 200ms; client A open {server}; wait 500ms; cut S2 -> {server}; timeout S2; \
             until S2 leader; heal all; wait 500ms",
        ));
        let lines = player.lines(10_000).into_iter();
        let reasons: Vec<_> = lines.filter_map(|line| line.why).collect();
        let expected = format!("{server} closed the connection: {reason}");
        assert!(reasons.contains(&expected), "{reasons:#?}");
    }
}

#[test]
fn a_new_zab_leader_has_applied_its_log_before_its_first_transaction() {
    let view =
        play("protocol zab; until S5 leader; client A open S5; wait 200ms; partition S5 | S1 S2 S3 S4; client A create /lost; wait 30ms; crash S5; wait 1s")
            .view(&Scope::default());
    let leader = view.leader().unwrap();
    assert_eq!([leader.applied, leader.commit, leader.last], [1; 3]);
}

#[test]
fn a_removed_zab_server_is_in_no_quorum_and_has_no_vote() {
    let mut player = play(
        "protocol zab; seed 5; until leader; wait 300ms; reconfigure S1 S2 S3; wait 1s; link S1 S2 latency 25ms; link S1 S3 latency 25ms; link S2 S3 latency 25ms; crash S1; restart S1; wait 2s; client A create /a; wait 500ms",
    );
    let lines = player
        .lines(10_000)
        .into_iter()
        .filter(|line| line.time.as_micros() > 1_300_000);
    let quorums: Vec<_> = lines
        .filter_map(|line| line.why)
        .filter(|why| why.contains("now has the same history") || why.contains("on disk: a quorum"))
        .collect();
    assert!(
        quorums.len() > 1
            && quorums
                .iter()
                .all(|why| !why.contains("S4") && !why.contains("S5")),
        "{quorums:#?}"
    );
    for line in ["crash S1", "crash S2", "wait 1s"] {
        player.run(line).unwrap();
    }
    let view = player.view(&Scope::default());
    let votes = view
        .servers
        .iter()
        .filter_map(|server| poll::vote(&view.labels, server));
    assert_eq!(votes.count(), 1);
}

#[test]
fn a_stale_leader_is_no_reason_why_a_committed_write_has_no_answer_yet() {
    let mut player = play(
        "seed 5; wait 500ms; partition S1 S2 | S3 S4 S5; wait 1s; client A open S5; wait 200ms",
    );
    for line in ["client A create /b", "until znode /b on leader"] {
        player.run(line).unwrap();
    }
    for _ in 0..12 {
        player.run("wait 2ms").unwrap();
        let steps = format!("{:?}", last_path(&player).steps);
        assert!(!steps.contains("Two leaders"), "{steps}");
    }
}

#[test]
fn the_first_suggestion_unblocks_a_leader_without_a_no_op_or_under_a_variant() {
    for (script, repair) in [
        (
            "servers 3; set no-op off; wait 1s; request S1; until S2 log 1; crash S1; timeout S2; wait 1s",
            "request S2",
        ),
        (
            "servers 3; set no-op off; wait 1s; request S1; until S2 log 1; crash S1; timeout S2; wait 1s; drop all AppendEntriesReply; wait 2s",
            "drop none",
        ),
        (
            "servers 1; set variant next-index-from-one; wait 1s; crash S1; disk S1 2s; restart S1; wait 5s",
            "disk S1 ok",
        ),
    ] {
        assert_eq!(suggestions_of(play(script).world())[0].line, repair);
    }
}
