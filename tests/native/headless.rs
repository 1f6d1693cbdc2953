//! The call with which a user's test runs a script, and clients that ask for much at once.

use quorumscope_core::check_script;

use crate::play::{assert_passes, run};
use crate::sample;

const LIE: &str = "crash S3; lie S2 acks; create /x; wait 1s";
const LED: &str = "servers 3\ntimeout S1\nuntil S1 leader\nclient A open S1\nwait 200ms\n";

#[test]
fn a_failed_check_prints_each_wrong_line_and_each_violation() {
    let script = format!("{LED}pause\nexpect S1 down\n{}", LIE.replace("; ", "\n"));
    let printed = format!("{:?}", check_script(&script).err().unwrap());
    let lines: Vec<_> = printed.lines().collect();
    assert!(
        lines[1].starts_with("line 7: at ") && lines[1].contains("expected S1 crashed"),
        "{printed}"
    );
    assert!(lines[2].contains(" is violated: "), "{printed}");
    let unreadable = check_script("wait 1s\ncrsh S1").err().unwrap().to_string();
    assert!(unreadable.contains("line 2"), "{unreadable}");
}

#[test]
fn a_violation_among_single_lines_fails_the_next_check() {
    let mut player = check_script(LED).unwrap();
    run(&mut player, LIE);
    assert!(player.check().is_err());
}

#[test]
fn a_burst_of_writes_is_answered_within_a_second() {
    let burst = "create -s /n; ".repeat(700);
    for (protocol, server) in sample::every(2, [("raft", 1), ("raft", 2), ("zab", 1)]) {
        assert_passes(&format!(
            "protocol {protocol}; servers 2; until leader; wait 300ms; client A open S{server}; until client A idle; \
             {burst}until client A idle within 1s; expect znode /n0000000699"
        ));
    }
}

#[test]
fn watches_that_exceed_one_frame_survive_a_failover() {
    let path = |number| format!("/{}{number}", "p".repeat(10_000));
    let watches: Vec<_> = (0..110)
        .map(|number| format!("stat -w {}", path(number)))
        .collect();
    assert_passes(&format!(
        "protocol zab; servers 3; until leader; wait 300ms; client A open S1 timeout 2s; {}; until client A idle; \
         crash S1; wait 1s; client B create {}; until client A notified within 3s",
        watches.join("; "),
        path(99)
    ));
}

#[test]
fn a_credential_counts_only_for_later_requests_and_a_wrong_one_ends_the_client() {
    for protocol in ["raft", "zab"] {
        let start = format!(
            "protocol {protocol}; servers 3; until leader; wait 300ms; client B addauth digest a:b; \
             client B create /p old acl auth::cdrwa; client A open S1 timeout 2s; until client B idle and client A idle and caught up"
        );
        for lines in [
            "create /x; get /p; addauth digest a:b; until client A idle; expect not client A read /p = old",
            "sync /; addauth digest a:b; set /p new; addauth digest c:d; until client A idle; expect znode /p = new",
            "addauth nonsense a:b; crash S1; wait 3s; expect refused get /",
        ] {
            assert_passes(&format!("{start}; {lines}"));
        }
    }
}
