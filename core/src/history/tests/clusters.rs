//! What whole clusters and their clients do in scripts.

use std::fmt::Write as _;

use super::outcome;
use crate::history::Player;

#[test]
fn an_ensemble_grows_by_rolling_restarts_with_new_configuration_files() {
    let mut text = "protocol zab
servers 3
until leader
client A open timeout 2s
client A create /a
until client A answered ok
add S4
add S5
"
    .to_owned();
    for number in 1..=5 {
        let _ = writeln!(text, "configure S{number} voters S1 S2 S3 S4 S5");
    }
    text += "expect not S4 voter\n";
    for number in [4, 5, 1, 2, 3] {
        let _ = writeln!(
            text,
            "crash S{number}\nrestart S{number}\nuntil leader and all up and caught up"
        );
    }
    text += "expect S4 voter and S5 voter and S1 voter
crash S1
crash S2
until leader
expect znode /a
crash leader
until no leader for 2s
";
    assert_eq!(outcome(&text), (vec![], vec![]));
    let error = Player::open("protocol zab\n")
        .unwrap()
        .run("configure S1 voters S2 S3")
        .unwrap_err();
    assert!(error.to_string().starts_with("S1 would not start"));
}

/// Dissertation §9.6: a server that hears its leader refuses, and so a leader with one link left is
/// followed by too few to commit, and replaced by nobody.
#[test]
fn with_strict_pre_votes_nobody_replaces_a_leader_that_one_server_hears() {
    let text = "servers 5
seed 4
set pre-vote strict
timeout S4
until S4 leader and caught up
client A open S2
until client A idle
crash S5
cut S4 S1
cut S4 S3
client A create /stuck
wait 5s
expect S4 leader and S4 term = 1
expect not client A answered ok
";
    assert_eq!(outcome(text), (vec![], vec![]));
    let (failed, _) = outcome(&text.replace("strict", "on"));
    assert_eq!(failed.len(), 1, "{failed:?}");
}

#[test]
fn a_client_connects_only_to_the_servers_that_it_knows() {
    let text = "servers 5
until leader
client A servers S2 S3
until client A connected
expect client A at S2 or client A at S3
isolate S2
isolate S3
until client A disconnected
wait 5s
expect not client A connected
client A servers S4
until client A expired or client A at S4
";
    assert_eq!(outcome(text), (vec![], vec![]));
}

#[test]
fn a_process_takes_a_session_over_that_it_knows_by_id_and_password() {
    for protocol in ["raft", "zab"] {
        let text = format!(
            "protocol {protocol}
servers 3
until leader and caught up
client A open S1 timeout 2s
client A create /mine ephemeral
client A create /a
until client A idle
client A kill
client B takeover A
client B create /b ephemeral
until client B idle
expect client B answered ok
client B set /mine \"still here\"
until client B idle
expect client B answered ok
wait 5s
expect znode /mine = \"still here\" and znode /b
client B close
until not znode /mine
client C open
until client C connected
client C create /c
client D takeover C
until client D connected
client D create /d
wait 300ms
client C create /e
wait 2s
"
        );
        assert_eq!(outcome(&text), (vec![], vec![]), "{protocol}");
    }
}

/// A goes on writing after B has learned of the session, and then A's process is replaced. Under Raft a
/// write is recognised by its number in the session, so B must not use a number of A's again.
#[test]
fn a_process_that_takes_a_session_over_counts_on_from_one_that_is_gone() {
    for protocol in ["raft", "zab"] {
        let text = format!(
            "protocol {protocol}
servers 3
until leader and caught up
client A open S1 timeout 2s
client A create /a
until client A idle
isolate B
client B takeover A
client A create /b
client A create /c
client A create /d
until client A idle
client A kill
client A open
heal all
until client B connected
client B create /last
until client B idle
expect client B answered ok and znode /last
wait 1s
"
        );
        assert_eq!(outcome(&text), (vec![], vec![]), "{protocol}");
    }
}

/// S1 has not heard yet that A's session continues at S3 with B. As in ZooKeeper, it still answers reads.
#[test]
fn a_process_may_read_while_another_writes_in_the_same_session() {
    let text = "servers 3
seed 1
timeout S2
until S2 leader and caught up
wait 100ms
client A open S1
until client A connected
client B takeover A
client B connect S3
until client B connected
client A get /
client A get /
until client A idle
expect client A answered ok
client B create /b
until client B answered ok
wait 1s
";
    assert_eq!(outcome(text), (vec![], vec![]));
}

#[test]
fn a_step_while_all_servers_are_down_leaves_the_clock_alone() {
    let mut player = Player::open("servers 1").unwrap();
    for line in ["until leader", "crash S1", "wait 1s"] {
        player.run(line).unwrap();
    }
    let now = player.now();
    assert!(!player.step() && !player.next_turn());
    assert_eq!(player.now(), now);
    player.run("restart S1").unwrap();
    assert!(player.step());
    assert!(Player::open(&player.script()).is_ok());
}
