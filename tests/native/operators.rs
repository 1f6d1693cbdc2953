//! An operator's procedures end without an alarm, and those that really lose data halt the run.

use quorumscope_core::{CheckError, check_script};

use crate::play::assert_passes;
use crate::sample;

/// Each protocol with a write that waits for its answer.
const WRITES: [(&str, &str); 3] = [
    ("raft", "client A create /n sequential"),
    ("zab", "client A create /n sequential"),
    ("etcd", "client A put k v"),
];

/// The script under each protocol, after the first election. `write` stands for an answered write of a new client.
fn under_all(servers: u16, lines: &str) -> [String; 3] {
    WRITES.map(|(protocol, write)| {
        let write = format!(
            "wait 3s; client A open leader; {write}; until client A idle; expect client A answered ok; client A close; wait 500ms"
        );
        format!("protocol {protocol}; servers {servers}; until leader; wait 500ms; {}", lines.replace("write", &write))
    })
}

/// The invariant that ends a run.
#[track_caller]
fn violation(script: &str) -> String {
    let Err(CheckError::Failed {
        failures,
        violations,
        ..
    }) = check_script(&script.replace("; ", "\n"))
    else {
        panic!("no alarm: {script}");
    };
    assert!(failures.is_empty(), "{script}: {failures:?}");
    violations[0].invariant.to_string()
}

#[test]
fn all_founders_are_replaced_whenever_their_disks_are_erased() {
    for (before, after) in sample::every(
        2,
        [
            ("crash OLD; wipe OLD", "wait 1ms"),
            ("wait 1ms", "crash OLD; wipe OLD"),
            ("crash OLD", "wait 1ms"),
        ],
    ) {
        let step = |old: u16| {
            let (stay, new) = (format!("S{} S{}", old + 1, old + 2), old + 3);
            format!("{before}; wait 3s; reconfigure {stay}; wait 3s; {after}; add S{new}; wait 3s; reconfigure {stay} S{new}; write")
                .replace("OLD", &format!("S{old}"))
        };
        let steps = [1, 2, 3, 4].map(step).join("; ");
        for script in under_all(
            3,
            &format!("{steps}; crash S5; wipe S5; restart S5; wait 3s; crash S6; write"),
        ) {
            assert_passes(&script);
        }
    }
}

#[test]
fn two_founders_of_a_grown_cluster_get_new_disks() {
    let lines = "add S4; add S5; wait 1s; reconfigure S1 S2 S3 S4 S5; write; crash S1; crash S2; wipe S1; wipe S2; \
                 partition S1 S2 | S3 S4 S5; restart all; wait 3s; heal all; write; until caught up";
    for script in under_all(3, lines) {
        assert_passes(&script);
    }
}

#[test]
fn any_survivor_recovers_from_a_lost_majority_and_the_cluster_grows_again() {
    for [survivor, one, other] in [[1, 2, 3], [2, 3, 1], [3, 1, 2]] {
        let lines = format!(
            "write; crash S1; crash S2; crash S3; configure S{survivor} voters S{survivor}; restart S{survivor}; write; \
             crash S{survivor}; restart S{survivor}; write; wipe S{one}; wipe S{other}; \
             restart S{one}; add S4; wait 2s; reconfigure S{survivor} S{one}; wait 2s; reconfigure S{survivor} S{one} S4; write; crash S{survivor}; restart S{survivor}; write; expect S4 voter"
        );
        for script in under_all(3, &lines) {
            assert_passes(&script);
        }
    }
}

#[test]
fn of_two_survivors_the_one_with_the_longer_log_leads() {
    let lines = "crash S2; write; crash S3; crash S4; crash S5; crash S1; configure S1 voters S1 S2; configure S2 voters S1 S2; \
                 restart S2; wait 1s; restart S1; until S1 leader; write";
    for script in under_all(5, lines) {
        assert_passes(&script);
    }
}

#[test]
fn procedures_that_lose_a_committed_write_halt() {
    for (lines, under_zab) in [
        (
            "crash S1; write; crash S2; crash S3; configure S1 voters S1; restart S1; wait 3s",
            "primary_integrity",
        ),
        (
            "write; crash S1; crash S2; wipe S1; wipe S2",
            "committed_log_durability",
        ),
        (
            "crash S1; write; crash S2; wipe S2",
            "committed_log_durability",
        ),
        (
            "reconfigure S1 S2; wait 1s; crash S3; write; crash S1; crash S2; wipe S1; wipe S2",
            "committed_log_durability",
        ),
        (
            "write; crash S1; crash S2; crash S3; configure S1 voters S1; restart S1; write; crash S1; restart S2; restart S3; write",
            "leadership",
        ),
    ] {
        let lost = "committed_stays_committed";
        let found = under_all(3, lines).map(|script| violation(&script));
        assert_eq!(found, [lost, under_zab, lost], "{lines}");
    }
}

#[test]
fn a_clients_reconfig_fails_if_the_new_voters_lose_their_quorum_meanwhile() {
    assert_passes(
        "servers 3; set reconfig on; timeout S1; until S1 leader; add S4; crash S4; client A open S1; addauth digest super:secret; \
         until client A idle; wait 300ms; client A reconfig joining S4; wait 200ms; crash S3; until client A idle; \
         expect client A answered NEWCONFIGNOQUORUM; wait 100ms; reconfigure S1 S2; wait 3s; expect not S3 voter and not S4 learner",
    );
}

#[test]
fn a_change_through_the_log_goes_before_an_earlier_file() {
    assert_passes(
        "servers 3; timeout S1; until S1 leader; wait 100ms; configure S2 voters S1 S2 S3; crash S2; restart S2; add S4; \
         reconfigure S1 S2 S4; wait 1s; transfer S1 -> S2; wait 1s; expect S2 leader and S4 voter",
    );
}

#[test]
fn a_wiped_server_does_not_go_by_the_old_configuration_in_which_it_was_alone() {
    assert_passes(
        "servers 1; set batch 1; until leader; wait 100ms; add S2; add S3; reconfigure S1 learner S2 S3; create /a; wait 500ms; reconfigure S1 S2 S3; wait 1s; \
         crash S1; wipe S1; wait 1s; restart S1; until S1 log 2; isolate S1; wait 1s; expect not S1 leader; heal all; until caught up",
    );
}
