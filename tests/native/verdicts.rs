//! A property holds, is violated, or is not decided, also in runs with requests and with skipped writes.

use quorumscope_core::check::Doubt;
use quorumscope_core::check_script;
use quorumscope_core::history::Player;
use quorumscope_core::time::Time;
use quorumscope_core::view::Scope;

use crate::play::{play, run};

#[track_caller]
fn checked(script: &str) -> Player {
    check_script(&script.replace("; ", "\n")).expect(script)
}

fn violated(player: &Player) -> Vec<&'static str> {
    let violations = player.view(&Scope::default()).violations.into_iter();
    violations.map(|violation| violation.invariant).collect()
}

fn doubts(player: &Player) -> Vec<(&'static str, Doubt)> {
    let undecided = player.view(&Scope::default()).undecided.into_iter();
    undecided
        .map(|doubt| (doubt.invariant, doubt.reason))
        .collect()
}

/// B reads at the deposed leader S1. `before` runs while S1 leads, and `after` once it has a successor.
fn stale_read(before: &str, after: &str) -> Player {
    checked(&format!(
        "servers 3; off read_fresh_acks; off serve_only_with_majority; timeout S1; until S1 leader and caught up; \
         client B open S1 timeout 2s; client B create /x old; until client B idle; {before}; \
         wait 100ms; client B set /x old; client B get /x linearizable; wait 150ms; \
         partition S1 | S2 S3; until S2 leader or S3 leader; {after}; \
         client B get /x linearizable; until client B idle; expect violated linearizable_reads; end 2s"
    ))
}

const NEW_WRITE: &str = "client A open leader timeout 2s; client A set /x new; until client A idle";

/// A holds an ephemeral znode at S1, which is then cut off from the other servers.
const HOLDER_IS_CUT_OFF: &str = "timeout S3; until S3 leader and caught up; wait 500ms; client A open S1; \
    client A create /a ephemeral; until client A idle; wait 500ms; partition S1 A | S2 S3; wait 3s";

#[test]
fn a_promise_that_the_settings_cannot_keep_gets_a_warning_and_is_not_decided() {
    let outcome = |settings: &str| {
        let player = checked(&format!(
            "servers 3; set election-timeout 2s..4s; {settings}; {HOLDER_IS_CUT_OFF}; end 9s"
        ));
        (player.warnings(), doubts(&player))
    };
    let (warnings, doubts) = outcome("set heartbeat 450ms");
    assert_eq!(doubts, [("timely_disconnects", Doubt::Timing)]);
    let [warning] = &warnings[..] else {
        panic!("{warnings:?}");
    };
    assert!(warning.contains("`timely_disconnects`"), "{warning}");
    assert!(warning.contains("`session-timeout` of 2763ms"), "{warning}");
    assert_eq!(outcome("set heartbeat 50ms"), (vec![], vec![]));
}

#[test]
fn only_a_script_whose_clients_are_at_risk_is_warned() {
    for (script, is_warned) in [
        ("protocol zab\nset sync-limit 5", true),
        ("protocol zab\nset sync-limit 5\nwait 1s", false),
        ("protocol zab\nset sync-limit 5\nclient A create /a", true),
        (
            "protocol zab\nset sync-limit 5\nclient A open timeout 2s\nclient A create /a",
            false,
        ),
        ("set session-timeout 300ms\nclient A open", true),
        (
            "set max-session-timeout 300ms\nclient A open timeout 2s",
            true,
        ),
        (
            "set min-session-timeout 1s\nset session-timeout 300ms\nclient A open",
            false,
        ),
        ("set loss 5%", false),
        ("set loss 5%\nclient A open", true),
        ("protocol etcd\nset loss 5%\nclient A open", false),
    ] {
        let warnings = Player::open(script).unwrap().warnings().concat();
        assert_eq!(
            warnings.contains("timely_disconnects"),
            is_warned,
            "{script}"
        );
    }
}

#[test]
fn a_stale_read_is_found_among_committed_and_lost_requests() {
    for (committed, lost) in [(9, 0), (100, 0), (20, 20)] {
        let [before, after] = [committed, lost].map(|count| "request S1; ".repeat(count));
        let player = stale_read(&before, &(after + NEW_WRITE));
        assert!(
            violated(&player).contains(&"linearizability"),
            "{committed}, {lost}"
        );
        assert_eq!(doubts(&player), []);
    }
}

#[test]
fn a_stale_read_is_judged_by_the_key_of_a_request_even_if_its_value_repeats() {
    for (write, is_missed) in [("x=new", true), ("x=old", true), ("y=new", false)] {
        let after = format!("request leader {write}; until leader committed 6");
        let player = stale_read("", &after);
        assert_eq!(
            violated(&player).contains(&"linearizability"),
            is_missed,
            "{write}"
        );
    }
}

#[test]
fn reads_of_given_and_named_values_are_explained() {
    let requests =
        "request leader y=1; request leader z=1; request leader y=2; request leader y=1; ";
    let reads =
        "client A get /x; client A get /y; client A exists /lost; client A children /; wait 9ms; "
            .repeat(12);
    for (protocol, committed) in [("raft", ""), ("raft", "committed 3"), ("zab", "")] {
        let player = checked(&format!(
            "protocol {protocol}; servers 3; given S1 log 1:x=3 1 1:y=1 1:lost=1; \
             given S2 S3 {committed} log 1:x=3 1 1:y=1 2:x=4 2:x=3; until leader and caught up; \
             client A create /n- sequential; until znode /n-0000000002; {requests}{reads}\
             client A set /x own version 2; client A set /y own version 3; until znode /x = own and znode /y = own; end 3s"
        ));
        assert_eq!(doubts(&player), [], "{protocol}");
    }
    let reads = "client A get x; client A get y; wait 9ms; ".repeat(12);
    let player = checked(&format!(
        "protocol etcd; servers 3; given S1 S2 log 1:x=3 1:y=1 1:x=3; until leader and caught up; {requests}{reads}\
         until client A idle; expect client A read y = 1; end 3s"
    ));
    assert_eq!(doubts(&player), []);
}

#[test]
fn a_linearizable_read_must_see_a_committed_request() {
    let player = stale_read("", "request leader; until leader committed 6");
    assert!(violated(&player).contains(&"linearizability"));
    for count in [1, 9, 100] {
        checked(&format!(
            "protocol etcd; servers 3; set check-quorum off; off reads_ask_majority; timeout S1; until S1 leader and caught up; \
             client B open S1; client B put x old; until client B idle; partition S1 | S2 S3; \
             until S2 leader or S3 leader; {}wait 100ms; client B get x; until client B idle; \
             expect violated linearizable_operations",
            "request leader; ".repeat(count)
        ));
    }
}

#[test]
fn an_ordinary_read_may_miss_a_committed_request() {
    let reads = "client A get /x; client A children /; wait 4ms; ".repeat(25);
    let requests = "request leader; ".repeat(12);
    for protocol in ["raft", "zab"] {
        for (servers, server) in [(1, "S1"), (3, "S1"), (3, "S2")] {
            let player = checked(&format!(
                "protocol {protocol}; servers {servers}; until leader and caught up; client A open {server}; \
                 until client A connected; {requests}{reads}client A delete /x; {requests}{reads}\
                 client A create /x; client A setacl /x world:anyone:r; wait 100ms; {requests}{reads}\
                 {requests}crash leader; wait 500ms; client A get /x; end 3s"
            ));
            assert_eq!(doubts(&player), [], "{protocol}, {servers}");
        }
    }
}

#[test]
fn linearizability_holds_only_from_its_check_to_the_next_answer() {
    let unchecked = [("linearizability", Doubt::NotChecked)];
    let mut player = checked("until leader; client A create /a; end 1s");
    run(&mut player, "wait 100ms");
    assert_eq!(doubts(&player), []);
    run(&mut player, "client A get /a; until client A idle");
    assert_eq!(doubts(&player), unchecked);
    player.seek(Time::from_micros(500_000));
    assert_eq!(doubts(&player), unchecked);
}

#[test]
fn a_search_that_gives_up_is_not_decided() {
    let writes = (0..12).map(|number| format!("client C set /x {number}; "));
    let unanswered = format!(
        "client C open S1; until client C connected; isolate C; {}",
        writes.collect::<Vec<_>>().concat()
    );
    let player = stale_read(&unanswered, NEW_WRITE);
    assert_eq!(doubts(&player), [("linearizability", Doubt::TooManyOrders)]);
}

#[test]
fn a_skipped_write_is_a_violation_with_a_reason() {
    let (player, story) = play(
        "servers 1; off snapshot_only_applied; client A; until client A connected; disk S1 100ms; \
         client A create /first; wait 20ms; snapshot S1; expect violated snapshots_agree; \
         client A create /second; wait 1s",
    );
    assert_eq!(violated(&player), ["snapshots_agree", "fifo_client_order"]);
    for words in [
        "S1 has skipped entry 3 of term 1 (create /first)",
        "because S1 closed the connection: it has skipped one of the client's writes",
    ] {
        assert!(story.contains(words), "{story}");
    }
}

#[test]
fn etcd_is_not_decided_once_its_checker_has_missed_an_entry() {
    let player = checked(
        "protocol etcd; servers 1; set snapshot-keep 0; off snapshot_only_applied; until leader committed 1; \
         disk S1 100ms; request S1; snapshot S1; expect violated snapshots_agree",
    );
    assert!(doubts(&player).contains(&("linearizable_operations", Doubt::UnseenEntries)));
}
