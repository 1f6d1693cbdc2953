//! A repair takes effect at once, also for what is already waiting.

use crate::play::{assert_passes, play};
use crate::sample;

/// Each fault would hold a write up for half a minute or more.
#[rustfmt::skip]
const FAULTS: [(&str, &str); 15] = [
    ("link S1 S3 bandwidth 5kB/s; link S2 S3 bandwidth 5kB/s", "link S1 S3 normal; link S2 S3 ok"),
    ("network bandwidth 1kB/s", "network normal"),
    ("network bandwidth 1kB/s", "network bandwidth 100MB/s"),
    ("network latency 30s", "network normal"),
    ("network loss 100%", "network normal"),
    ("network duplicate 100% reorder 100% latency 30s", "network normal"),
    ("link A latency 30s", "link A normal"),
    ("disk S1 30s; disk S2 30s", "disk S1 ok; disk S2 normal"),
    ("disk S1 30s; disk S2 30s", "disk S1 1ms; disk S2 1ms"),
    ("disk S1 full; disk S2 full", "disk S1 ok; disk S2 ok"),
    ("disk S1 bandwidth 1kB/s; disk S2 bandwidth 1kB/s", "disk S1 ok; disk S2 bandwidth unlimited"),
    ("partition S1 | S2 | S3", "heal all"),
    ("isolate A", "heal A"),
    ("pause S1; pause S2", "resume S1; resume S2"),
    ("crash S1; crash S2", "restart all"),
];

#[test]
fn the_service_is_back_soon_after_every_repair() {
    for protocol in ["raft", "zab"] {
        for (fault, repair) in FAULTS {
            for (seed, outage) in sample::every(2, [(1, "150ms"), (2, "4s")]) {
                assert_passes(&format!(
                    "protocol {protocol}; servers 3; seed {seed}; until leader; client A open timeout 2s; \
                     until client A connected; client A create /before size 300kB; wait 8ms; {fault}; \
                     client A create /during; wait {outage}; {repair}; \
                     until caught up and S1 serving and S2 serving and S3 serving and (client A idle or client A expired) within 3s; \
                     client B create /after; until znode /after on S1 and znode /after on S2 and znode /after on S3 within 3s"
                ));
            }
        }
    }
}

#[test]
fn an_answer_that_is_on_a_slow_link_comes_when_the_link_is_repaired() {
    for protocol in ["raft", "zab"] {
        assert_passes(&format!(
            "protocol {protocol}; servers 3; until leader; client A open timeout 2s; until client A connected; \
             link A latency 30s; client A create /a; wait 100ms; link A normal; until client A answered ok within 200ms"
        ));
    }
}

#[test]
fn a_late_rejection_is_not_taken_for_a_lost_disk() {
    for seed in 1..=40 {
        let (_, story) = play(&format!(
            "servers 3; seed {seed}; set latency 5ms..40ms; timeout S1; until leader; add S4; reconfigure S1 S2 S3 S4; wait 1s"
        ));
        assert!(!story.contains("no longer has it"), "seed {seed}\n{story}");
    }
    let (_, story) = play(
        "servers 3; timeout S1; until S1 committed 1 and caught up; crash S3; wipe S3; restart S3; until S3 log 1",
    );
    assert!(story.contains("no longer has it"), "{story}");
}
