//! Random runs of Chubby need every rule of Multi-Paxos.

use quorumscope_core::check::lost_without;
use quorumscope_core::machine::Protocol;
use quorumscope_core::paxos::Rules;
use quorumscope_core::systems::System;
use quorumscope_fuzz::{Options, run_seed};

/// A seed that shows each rule. Any change of timing moves these, so the search goes on from there.
const SEEDS: [(&str, u64); 14] = [
    ("promise_on_disk", 0),
    ("acceptance_on_disk", 1),
    ("accept_raises_promise", 3),
    ("adopt_reported_values", 1),
    ("adopt_highest_ballot", 45),
    ("fresh_ballot", 0),
    ("execute_in_order", 0),
    ("prepare_before_accept", 4),
    ("chosen_only_own_ballot", 3),
    ("lost_disk_abstains", 64),
    ("master_lease_margin", 14),
    ("read_within_lease", 3),
    ("lease_survives_restart", 100),
    ("members_change_after_alpha", 22),
];

#[test]
fn random_runs_find_what_each_rule_of_multi_paxos_is_for() {
    assert_eq!(SEEDS.map(|(rule, _)| rule), Rules::NAMES);
    for (rule, first) in SEEDS {
        let options = Options {
            protocol: Protocol::Of(System::Chubby),
            off: vec![rule.into()],
            ..Options::default()
        };
        let mut findings = (first..1_000).filter_map(|seed| run_seed(seed, &options).finding);
        let finding = findings.find(|it| lost_without(rule).contains(&it.property.as_str()));
        println!("{rule}: seed {}", finding.expect(rule).seed);
    }
}
