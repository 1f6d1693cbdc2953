//! Sessions, watches, connections and snapshots behave as ZooKeeper's and etcd's do.

use quorumscope_core::script::parse_command;

use crate::play::{assert_passes, failures, play};
use crate::sample;

#[test]
fn a_handshake_that_waits_for_a_majority_keeps_its_session() {
    for seed in sample::every(5, 1..=50) {
        assert_passes(&format!(
            "servers 3; seed {seed}; timeout S3; until S3 committed 1; client A open S1; client A create /e ephemeral; \
             until client A idle and caught up; wait 500ms; crash S2; crash S1; wait 1500ms; restart all; wait 1s; \
             expect znode /e and not client A expired"
        ));
    }
}

#[test]
fn a_handshake_with_a_wrong_password_keeps_no_session() {
    for protocol in ["raft", "zab"] {
        let opening = format!(
            "protocol {protocol}; servers 3; until leader; wait 200ms; client A create /e ephemeral; until client A idle; client A kill"
        );
        let (player, _) = play(&opening);
        let (_, client) = player.world().clients().next().unwrap();
        let session = client.process().session().unwrap().session;
        let attempt = |name| {
            format!(
                "; program {name} connect S1 timeout 600ms session {session} password 0x1; wait 150ms"
            )
        };
        let attempts: String = ('B'..='H').map(attempt).collect();
        assert_passes(&format!("{opening}{attempts}; expect not znode /e"));
    }
}

#[test]
fn the_attempts_to_connect_share_one_init_limit() {
    assert_passes(
        "protocol zab; servers 2; set latency 400ms; until S1 follower; crash S2; restart S2; until S1 looking within 1100ms",
    );
}

#[test]
fn a_servers_own_snapshot_does_not_hold_up_its_log() {
    for (protocol, write) in [("zab", "create"), ("raft", "create"), ("etcd", "put")] {
        let (data, next) = match write {
            "put" => (format!("put data {}", "x".repeat(500_000)), "put next 1"),
            _ => ("create /data size 500kB".to_owned(), "create /next"),
        };
        for disk in ["ok", "bandwidth 1MB/s"] {
            assert_passes(&format!(
                "protocol {protocol}; servers 3; until leader; wait 200ms; client A open S1; client A {data}; \
                 until client A answered ok; wait 1s; disk S1 {disk}; disk S2 {disk}; snapshot S1; snapshot S2; \
                 client A {next}; until client A idle within 150ms; expect client A answered ok; \
                 crash S1; wait 600ms; crash S2; restart all; until leader; wait 1s; until caught up"
            ));
        }
    }
}

#[test]
fn one_kind_of_watch_is_checked_and_removed_alone() {
    for protocol in ["raft", "zab"] {
        assert_passes(&format!(
            "protocol {protocol}; servers 3; until leader; create /a x; addWatch -m PERSISTENT /a; addWatch /a; \
             client A checkwatch /a persistent; until client A idle; expect client A answered ok; \
             removewatches /a -p; until client A idle; expect client A answered ok; \
             client A checkwatch /a persistent; until client A idle; expect client A answered NOWATCHER; \
             create /a/b; until client A idle; expect client A notified /a/b created and not client A notified /a children"
        ));
    }
}

#[test]
fn a_recording_names_the_kind_of_watch_and_reads_the_released_form() {
    let line = "program A removewatch /lamp persistent";
    let released = parse_command("program A removewatch \"/lamp\\u{0}persistent\" any").unwrap();
    assert_eq!(released.to_string(), line);
    assert_eq!(parse_command(line), Ok(released));

    // A program can also send such a path itself.
    let literal = "program A removewatch \"/lamp\\u{0}persistent\"";
    assert_eq!(parse_command(literal).unwrap().to_string(), literal);
}

#[test]
fn a_local_removal_needs_no_server() {
    for (option, answer, event) in [("-l", "ok", "not "), ("", "CONNECTIONLOSS", "")] {
        assert_passes(&format!(
            "servers 3; set session-timeout 2s; until leader; client B create /a x; until client B idle; get -w /a; \
             until client A idle; crash S1; crash S2; crash S3; until client A disconnected; removewatches /a {option}; \
             wait 1500ms; expect client A answered {answer}; restart all; until client A connected and client B connected; \
             client B set /a y; wait 300ms; expect {event}client A notified /a changed"
        ));
    }
}

#[test]
fn a_recursive_listing_watches_the_data_of_its_root() {
    assert_passes(
        "servers 3; until leader; create /a x; create /a/b; ls -R -w /a; wait 300ms; set /a y; wait 300ms; \
         expect client A notified /a changed; create /a/b/c; wait 300ms; expect client A notified /a/b children",
    );
}

#[test]
fn a_recursive_listing_names_the_descendant_that_it_may_not_read() {
    let (player, _) = play(
        "servers 3; until leader; create /a; create /a/b; create /a/b/c; create /a/d x world:anyone:c; create /a/e; \
         create /a/e/f; ls -R /a; wait 600ms",
    );
    let (_, client) = player.world().clients().next().unwrap();
    let (path, found) = client.process().walks().next().unwrap().failure();
    assert_eq!(
        (path, &*found.join(" ")),
        ("/a/d", "/a /a/b /a/d /a/e /a/b/c")
    );
}

#[test]
fn a_read_that_waits_for_a_removed_voter_is_answered() {
    assert_passes(
        "servers 2; set membership single-server; timeout S1; until S1 committed 1; client A open S1 timeout 2s; \
         until client A connected; cut S1 S2; client A exists /a linearizable; wait 20ms; reconfigure S1; \
         until client A idle within 1s; expect client A answered NONODE",
    );
}

#[test]
fn a_server_skips_a_snapshot_while_it_writes_the_last_one() {
    let writes = "; client A create /n sequential; until client A idle within 200ms".repeat(14);
    for header in ["protocol zab; set snap-count 4", "set snapshot-every 2"] {
        let steps = format!(
            "servers 3; until leader; wait 200ms; client A create /data size 1000kB; until client A answered ok{writes}"
        );
        assert_passes(&format!("{header}; {steps}"));
        assert!(!failures(&format!("{header}; behaviour 14; {steps}")).is_empty());
    }
}

#[test]
fn each_server_gets_its_share_of_the_session_timeout_for_a_handshake() {
    for (header, timeout, millis) in [
        ("servers 4", "2s", 500),
        ("servers 9", "2s", 400),
        ("servers 5", "600ms", 400),
        ("servers 5", "300ms", 200),
        ("servers 1", "1500ms", 1_000),
        ("servers 5; behaviour 14", "1500ms", 1_000),
    ] {
        let (player, _) = play(&format!(
            "{header}; pause S1; client A open S1 timeout {timeout}"
        ));
        let (_, client) = player.world().clients().next().unwrap();
        assert_eq!(
            client.process().deadline().unwrap().as_micros(),
            millis * 1_000,
            "{header}, {timeout}"
        );
    }
}
