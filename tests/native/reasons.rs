//! Where one outcome has several causes, the story names the cause that this run had.

use quorumscope_core::view::Scope;

use crate::play::play;

/// Each case is a script, and words of its story.
fn assert_told(cases: &[(&str, &str)]) {
    let stories = cases.iter().map(|(script, words)| (words, play(script).1));
    let wrong: Vec<_> = stories
        .filter(|(words, story)| !story.contains(**words))
        .map(|(words, story)| format!("{story}\nlacks: {words}"))
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

/// The rows that the page shows by default.
fn rows(script: &str) -> String {
    let (player, _) = play(script);
    let episodes = player.episodes(&player.view(&Scope::default()), 200);
    let rows: Vec<_> = episodes
        .iter()
        .map(|episode| episode.row.to_string())
        .collect();
    rows.join("\n")
}

#[test]
fn each_snap_and_trunc_has_its_own_reason() {
    assert_told(&[
        (
            "protocol zab; until S5 leader; wait 200ms; request S5; crash S5; until leader; wait 200ms; restart S5; until S5 serving",
            "S5 has ⟨1, 1⟩, which the leader lacks, and the leader has no transaction to cut back to. So S5 loses ⟨1, 1⟩",
        ),
        (
            "protocol zab; servers 5; until S5 leader and S1 serving; client A open S5; client A create /a; until client A idle and caught up; disk S2 180ms; disk S3 180ms; disk S4 180ms; client A create /b; wait 50ms; crash S1; restart S1; wait 1s",
            "to ⟨1, 2⟩, because the leader had not committed the later transactions",
        ),
        (
            "protocol zab; servers 3; crash S1; until leader; request leader; wait 200ms; restart S1; until S1 serving",
            "S1 has no transaction yet from which a DIFF could start",
        ),
        (
            "protocol zab; servers 3; until S3 leader; wait 200ms; isolate S3; until S2 leader; request S2; wait 200ms; heal all; until S3 follower and S3 serving",
            "S3's history ends at ⟨1, 0⟩, the start of an epoch",
        ),
        (
            "protocol zab; servers 3; set committed-log 1; set log-sync-limit 0; until S3 leader; wait 200ms; request S3; wait 200ms; crash S1; request S3; request S3; request S3; wait 200ms; restart S1; until S1 serving",
            "with log-sync-limit 0 the leader sends none from its disk",
        ),
        (
            "protocol zab; servers 3; set committed-log 1; set snapshots-kept 1; until S3 leader; wait 200ms; request S3; wait 200ms; crash S1; request S3; request S3; request S3; wait 200ms; snapshot S3; wait 200ms; request S3; wait 200ms; snapshot S3; wait 200ms; restart S1; until S1 serving",
            "its log on disk does not fill the gap",
        ),
        (
            "protocol zab; servers 3; set committed-log 1; until S3 leader; wait 200ms; request S3; wait 200ms; request S3; crash S3; until leader; request leader; request leader; wait 200ms; restart S3; until S3 serving",
            "a log cannot be cut back across epochs. So S3 loses ⟨1, 2⟩",
        ),
    ]);
}

#[test]
fn a_leader_without_a_quorum_is_not_said_to_hear_from_itself() {
    assert_told(&[
        (
            "protocol zab; servers 3; until S3 leader; wait 200ms; isolate S3; until S3 looking",
            "it hears from no other voter",
        ),
        (
            "protocol zab; until S5 leader; wait 200ms; partition S4 S5 | S1 S2 S3; until S5 looking",
            "only S4 and S5 are still in touch",
        ),
    ]);
}

#[test]
fn a_request_that_was_never_sent_has_lost_no_answer() {
    let script = "protocol raft; servers 3; until leader; wait 200ms; client A open S1; until client A connected; crash S1; crash S2; crash S3; until client A disconnected; get /app; until client A answered CONNECTIONLOSS";
    for story in [play(script).1, rows(script)] {
        assert!(
            story.contains("A could not connect, so the request was never sent")
                && !story.contains("before the answer came"),
            "{story}"
        );
    }
}

#[test]
fn each_error_of_a_client_has_its_own_reason() {
    let cases = [
        (
            "get /a; crash S1",
            "the connection broke before the answer came",
        ),
        (
            "get /a; client A connect S2",
            "CONNECTIONLOSS, because A left S1 for S2",
        ),
        (
            "crash S1; until client A disconnected; get /a; client A close",
            "get /a → CONNECTIONLOSS, because A was closed without a connection",
        ),
        ("create /a/b", "because the parent znode does not exist"),
        (
            "create /a; setAcl -v 7 /a world:anyone:r",
            "the access control list is at another version",
        ),
        ("create /a x auth::r", "the client has not authenticated"),
        (
            "addauth nonsense x; get /a",
            "given up after a server refused its credentials",
        ),
        (
            "client A reconfig leaving S3 from 77",
            "the configuration is at another version",
        ),
        (
            "addauth digest super:secret; client A reconfig leaving S2 S3",
            "fewer than two voters",
        ),
        (
            "isolate A; wait 1s",
            "because its handshake got no answer in time",
        ),
        (
            "isolate A; wait 1s; heal all",
            "because the leader has ended it",
        ),
        (
            "program B connect S1 timeout 600ms session 0x77 password 0x1",
            "knows no open session with that id and password",
        ),
    ];
    for (acts, words) in cases {
        let script = format!(
            "set reconfig on; servers 3; until leader; wait 200ms; client A open S1; until client A connected; {acts}; wait 1s"
        );
        assert_told(&[(&script, words)]);
    }
}

#[test]
fn only_the_first_attempt_at_an_unreachable_server_has_a_row() {
    for protocol in ["raft", "zab"] {
        let told = rows(&format!(
            "protocol {protocol}; set shuffle-servers off; until leader; wait 200ms; client A open S1; until client A connected; cut A S1; cut A S2; cut A S3; cut A S4; wait 3s"
        ));
        assert!(
            told.contains("A tries the unreachable server S2."),
            "{told}"
        );
        assert_eq!(told.matches("unreachable").count(), 1, "{told}");
    }
}

#[test]
fn the_story_names_the_majoritys_clients_that_try_the_minority() {
    let told = rows(
        "servers 9; seed 5; set shuffle-servers off; at 288.413ms client A open timeout 2s; at 307.718ms client B open timeout 2s; at 326.883ms client C open timeout 2s; at 348.216ms client D open timeout 2s; at 536.568ms partition S1 S2 S3 S4 C | S5 S6 S7 S8 S9 A B D; wait 3s",
    );
    assert!(
        told.contains("D tries the unreachable server S1.") && !told.contains("B tries"),
        "{told}"
    );
}

#[test]
fn a_server_is_unreachable_if_either_way_is_cut_and_another_of_the_list_would_answer() {
    for (faults, is_told) in [
        ("cut S2 -> A", true),
        ("client A servers S1 S2; cut A S1; cut A S2", false),
        ("cut A S2; cut S1 -> A; cut S3 -> A", false),
    ] {
        let told = rows(&format!(
            "servers 3; until leader; wait 200ms; client A open S1; until client A connected; {faults}; client A connect S2; wait 300ms"
        ));
        assert_eq!(told.contains("unreachable"), is_told, "{faults}: {told}");
    }
}
