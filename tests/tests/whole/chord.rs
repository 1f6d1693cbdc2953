//! Random runs of Chord: they are clean and recover, and each rule that is off is found.

use quorumscope_cli::fuzz::{Options, run_seed, run_seeds};
use quorumscope_core::check::lost_without;
use quorumscope_core::systems::System;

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
    for (servers, seeds) in [(None, 0..16), (Some(16), 16..20)] {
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
