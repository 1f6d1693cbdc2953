//! Random runs: none breaks a promise, and each rule that is switched off is missed.

use quorumscope_core::check::lost_without;
use quorumscope_core::history::{Player, Stop};
use quorumscope_core::machine::Protocol;
use quorumscope_core::sim;
use quorumscope_core::time::Duration;
use quorumscope_core::view::Scope;
use quorumscope_fuzz::{Finding, Options, record_seed, run_seeds};

use crate::sample;

/// How many seeds are run before one looks whether that was enough.
const STRIDE: usize = 2;

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn two_thousand_random_runs_of_raft_are_clean_and_recover() {
    assert_clean(|protocol| protocol == Protocol::Raft);
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn two_thousand_random_runs_of_zab_are_clean_and_recover() {
    assert_clean(|protocol| protocol == Protocol::Zab);
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn two_thousand_random_runs_of_every_other_protocol_are_clean_and_recover() {
    assert_clean(|protocol| !matches!(protocol, Protocol::Raft | Protocol::Zab));
}

fn assert_clean(is_chosen: fn(Protocol) -> bool) {
    for (name, protocol) in Protocol::NAMES {
        if !is_chosen(protocol) {
            continue;
        }
        let options = Options {
            protocol,
            ..Options::default()
        };
        let summary = run_seeds(0..2_000, &options, false, |_| {});
        assert_eq!(summary.findings.into_values().next(), None, "{name}");
        // The runs were worth something: faults struck, leaders came and went, and entries were committed.
        let tally = summary.tally;
        assert!(
            tally.runs == 2_000 && tally.commands > 20_000,
            "{name}: {tally:?}"
        );
        if matches!(protocol, Protocol::Raft | Protocol::Zab) {
            assert!(
                tally.leaders > 10_000 && tally.entries > 100_000,
                "{name}: {tally:?}"
            );
            assert!(
                tally.recipes > 2_000 && tally.undecided < 10,
                "{name}: {tally:?}"
            );
        }
    }
}

#[test]
fn random_runs_are_clean_under_raft() {
    assert_clean_and_seldom_excused(Protocol::Raft);
}

#[test]
fn random_runs_are_clean_under_zab() {
    assert_clean_and_seldom_excused(Protocol::Zab);
}

/// The gate runs this at its full size.
fn assert_clean_and_seldom_excused(protocol: Protocol) {
    let options = Options {
        protocol,
        duration: Duration::from_secs(sample::size(5, 8)),
        ..Options::default()
    };
    let runs = sample::size(6, 1_000);
    let summary = run_seeds(0..runs, &options, false, |_| {});
    assert_eq!(summary.findings.into_values().next(), None);
    let tally = summary.tally;
    assert!(tally.entries > 5 * runs, "{tally:?}");
    // A bug that looks like a known weakness would show only as more excuses.
    assert!(!sample::is_full() || tally.excused < runs / 5, "{tally:?}");
}

#[test]
fn a_few_random_runs_miss_a_rule() {
    assert_missed("up_to_date_vote", Protocol::Raft, 100);
    assert_missed("sync_before_ack", Protocol::Zab, 100);
}

#[test]
fn every_third_seed_has_the_default_settings_and_the_default_session() {
    for name in ["raft", "zab", "etcd"] {
        let options = Options {
            protocol: Protocol::of_name(name).unwrap(),
            duration: Duration::from_millis(1),
            ..Options::default()
        };
        let [drawn, usual] = [1, 2].map(|seed| record_seed(seed, &options));
        assert!(!drawn.header.settings.is_empty(), "{name}");
        assert_eq!(usual.header.settings, [], "{name}");
        let session = format!("timeout {}", sim::Settings::default().session_timeout);
        let mut lines = usual.commands.iter().map(|timed| timed.command.to_string());
        // An etcd client has a lease instead of a session.
        let is_opened =
            lines.any(|line| line.starts_with("client A open") && line.ends_with(&session));
        assert!(is_opened || name == "etcd", "{name}");
    }
}

/// The first of so many runs without a rule that violates each of the invariants that are said to
/// be lost with it, before it violates any other.
fn violations_without(rule: &str, protocol: Protocol, within: u64) -> Vec<Finding> {
    let options = Options {
        protocol,
        off: vec![rule.to_owned()],
        ..Options::default()
    };
    let mut sought = lost_without(rule).to_vec();
    let mut found = Vec::new();
    for first in (0..within).step_by(STRIDE) {
        let seeds = first..within.min(first + STRIDE as u64);
        for finding in run_seeds(seeds, &options, true, |_| {})
            .findings
            .into_values()
        {
            if let Some(place) = sought.iter().position(|name| *name == finding.property) {
                sought.swap_remove(place);
                found.push(finding);
            }
        }
        if sought.is_empty() {
            return found;
        }
    }
    panic!("without {rule}, {sought:?} is not the first to be violated within {within} seeds");
}

/// Each finding is of what is lost without the rule, and its script shows it again.
fn assert_missed(rule: &str, protocol: Protocol, within: u64) {
    for Finding {
        seed,
        property,
        time,
        what,
        script,
    } in violations_without(rule, protocol, within)
    {
        println!(
            "without {rule}: {property} after {} seeds: {what}",
            seed + 1
        );
        let mut player = Player::open(&script).unwrap();
        let finished = player.run_to_end(None, |_| {});
        if property == "liveness" {
            assert!(!player.failures().is_empty(), "{rule}");
            continue;
        }
        assert_eq!(finished, Some(Stop::Violation), "{rule}");
        let violated = player.view(&Scope::default()).violations;
        assert_eq!(violated[0].invariant, property, "{rule}");
        assert_eq!(player.now(), time, "{rule}");
    }
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn without_each_rule_what_it_guards_is_violated_within_a_thousand_runs_and_the_script_shows_it() {
    for rule in sim::rules(Protocol::Raft).map(|rule| rule.name) {
        assert_missed(rule, Protocol::Raft, 1_000);
    }
}

/// Within how many seeds a rule of Zab is missed. The others are missed more seldom: on the replicas'
/// own bench, where each is, no time passes and no client asks for anything (`zab::chaos`).
const MISSED_UNDER_ZAB: [(&str, u64); 13] = [
    ("sync_before_ack", 20),
    ("newleader_after_payload", 20),
    ("log_before_newleader_ack", 20),
    ("keep_uncommitted_staged", 20),
    ("full_stop_on_step_down", 50),
    ("accept_epoch_once", 20),
    ("replay_log_before_election", 50),
    ("cut_only_uncommitted", 50),
    ("retract_lost_acks", 50),
    ("yield_to_higher_epoch", 50),
    ("fsync_before_newleader_ack", 100),
    ("contiguous_committed_log", 200),
    ("accepted_epoch_first", 1_000),
];

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn without_a_rule_of_zab_what_it_guards_is_violated_within_its_seeds_and_the_script_shows_it() {
    for (rule, within) in MISSED_UNDER_ZAB {
        assert_missed(rule, Protocol::Zab, within);
    }
}

#[test]
fn a_seed_is_one_run_whatever_runs_beside_it() {
    let options = Options {
        duration: Duration::from_secs(2),
        ..Options::default()
    };
    let once = quorumscope_fuzz::run_seed(7, &options);
    assert_eq!(once, quorumscope_fuzz::run_seed(7, &options));
    assert_ne!(once, quorumscope_fuzz::run_seed(8, &options));
}
