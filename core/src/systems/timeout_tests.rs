//! Each timeout follows its setting, and the systems make progress on slow links and disks.

use super::tests::play;

#[test]
fn each_setting_delays_the_step_that_waits_for_it() {
    for (protocol, setting, lines) in [
        (
            "2pc",
            "vote-timeout",
            "crash S2; request S1 commit; until S1 aborted",
        ),
        (
            "2pc",
            "decision-timeout",
            "request S1 commit; until S2 prepared; crash S1; until S2 blocked",
        ),
        (
            "2pc",
            "decision-resend",
            "crash S2; request S1 commit; until S3 aborted; wait 20ms; restart S2; until S2 aborted",
        ),
        (
            "primary-backup",
            "failover-timeout",
            "wait 5ms; crash S1; until S2 alone",
        ),
        (
            "primary-backup",
            "primary-heartbeat",
            "crash S3; crash S1; wait 150ms; restart S3; until S2 alone",
        ),
        (
            "primary-backup",
            "client-retry",
            "isolate A; request A buy; wait 20ms; heal all; until A idle",
        ),
        (
            "paxos-one",
            "ballot-timeout",
            "isolate S1; request S1 propose-red; wait 20ms; heal all; until S1 learned",
        ),
        ("token-ring", "token-hold", "until S2 holds"),
        (
            "token-ring",
            "token-resend",
            "crash S2; wait 80ms; restart S2; until S2 holds",
        ),
    ] {
        let millis = |header: String| play(&header, lines).now().as_micros() / 1_000;
        let usual = millis(format!("protocol {protocol}"));
        let set = millis(format!("protocol {protocol}; set {setting} 1s"));
        assert!(
            usual < 300 && (1_000..1_200).contains(&set),
            "{setting}: {usual}, {set}"
        );
    }
}

#[test]
fn proposers_back_off_until_a_value_is_chosen() {
    for slow in [
        "network latency 80ms..100ms",
        "network latency 1s",
        "disk S2 300ms; disk S3 300ms",
    ] {
        for rival in ["", "request S2 propose-blue; "] {
            let lines =
                format!("{slow}; {rival}request S1 propose-red; until S1 learned within 60s");
            assert!(
                play("protocol paxos-one; servers 3", &lines)
                    .failures()
                    .is_empty()
            );
        }
    }
}

#[test]
fn the_backoff_has_a_limit() {
    let lines = "isolate S1; request S1 propose-red; wait 20s; heal all; until S1 learned";
    let player = play("protocol paxos-one; set max-backoff 4", lines);
    assert!(player.now().as_micros() < 20_710_000);
}
