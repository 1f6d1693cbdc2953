//! Random runs of Chord: they are clean and recover, and each rule that is off is found.

use quorumscope_core::check::lost_without;
use quorumscope_core::systems::System;
use quorumscope_fuzz::{Options, run_seed, run_seeds};

use crate::play::assert_passes;
use crate::sample;

fn options(servers: Option<u16>, off: &[&str]) -> Options {
    Options {
        protocol: System::Chord.into(),
        servers,
        off: off.iter().map(ToString::to_string).collect(),
        ..Options::default()
    }
}

#[test]
fn random_runs_are_clean_and_recover() {
    let runs = [(None, 0..sample::size(4, 16)), (Some(16), 16..20)];
    for (servers, seeds) in runs.into_iter().take(sample::size(1, 2)) {
        let summary = run_seeds(seeds, &options(servers, &[]), false, |_| {});
        assert_eq!(summary.findings.values().next(), None);
        assert!(summary.tally.answers > 150, "{:?}", summary.tally);
    }
}

#[test]
fn a_pinned_seed_finds_each_rule_and_is_clean_with_it() {
    let pinned = [
        ("copy_list_on_joining", 3, "live_successor"),
        ("ask_before_adopting", 0, "live_successor"),
        ("adopt_with_list", 0, "enough_principals"),
        ("start_with_a_ring", 25, "live_successor"),
        ("replace_dead_predecessor", 0, "liveness"),
        ("hand_over_keys", 1, "keys_are_found"),
    ];
    let rules = System::Chord.rules().iter().map(|it| it.name);
    assert!(rules.eq(pinned.map(|it| it.0)));
    for (rule, seed, property) in pinned {
        let finding = run_seed(seed, &options(None, &[rule])).finding.expect(rule);
        assert_eq!(finding.property, property, "{rule}");
        assert!(lost_without(rule).contains(&property), "{rule}");
        assert_eq!(run_seed(seed, &options(None, &[])).finding, None, "{rule}");
    }
}

const RING: &str = "protocol chord; given bits 6 nodes 1 8 14 21 32 38 42 48 51 56; client A open S2; until client A idle";

#[test]
fn a_lookup_names_the_nearest_live_owner_before_the_repair() {
    // The keys 50 and 54 belong to N51 and N56, which are S9 and S10.
    for (crashes, key, owner) in [
        ("crash S10", 54, "S1"),
        ("crash S9", 50, "S10"),
        ("crash S9; crash S10", 50, "S1"),
        ("crash S9", 54, "S10"),
        ("crash S3", 10, "S4"),
    ] {
        assert_passes(&format!(
            "{RING}; {crashes}; client A lookup {key}; until client A idle; expect client A owner {owner}"
        ));
    }
}

#[test]
fn a_small_ring_outlives_the_assumptions_of_its_proof() {
    for crashes in ["crash S2", "crash S2; crash S3", "crash S1; crash S3"] {
        assert_passes(&format!(
            "protocol chord; given bits 6 nodes 0 16 32 48; {crashes}; until settled and fingers right within 30s; \
             client A open S4; client A lookup 40; until client A owner S4"
        ));
    }
}
