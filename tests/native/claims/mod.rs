//! Tries every claim of the state line on a copy of the world, in random runs and in scripted cases.
//!
//! The checks match the claims exhaustively, so a new kind does not compile without one. They read disks, logs, links and
//! clients, and use none of the code that decides on a claim.
//!
//! | the claim says | the check |
//! |---|---|
//! | something is so | reads disks, logs, links and clients |
//! | something will happen | runs a copy for the stated time, or for 20 s |
//! | something cannot happen | runs a copy for 3 s or 400 events |
//! | X is the cause | demands that X exists. With every other fault repaired, the copy stays blocked. With X repaired, too, a leader commits a write, or a new leader is elected |
//!
//! The test looks at every event just after a fault or a change of role, and at one event in 32 otherwise. It checks
//! each new claim against the current state. In each run, it also tests one claim of each kind on a copy of the world.
//! The claims of the picture `clients` are checked only in runs of at most 50 commands. The sentences of the small
//! systems are checked by their wording, in `core/src/view/state/claim_tests`.

/// Ends a check with the text of the condition that does not hold.
macro_rules! ensure {
    ($($condition:expr),+ $(,)?) => {{
        $(let holds = $condition;
        if !holds {
            return Err(stringify!($condition));
        })+
    }};
}

mod accounts;
mod cards;
mod cases;
mod clients;
mod cluster;
mod etcd;
mod experiment;
mod knowledge;
mod pictures;
mod recipes;
mod remarks;
mod survey;
mod sync;
mod workload;

use std::ops::Range;

use quorumscope_core::machine::Protocol;
use quorumscope_core::raft::Variant;
use quorumscope_core::systems::System;
use survey::Survey;

use crate::sample;

type Verdict = Result<(), &'static str>;

const ETCD: Protocol = Protocol::Of(System::Etcd);

/// Each seed gives one run of `fuzz`, and several runs of a few acts.
fn survey(protocol: Protocol, seeds: Range<u64>) -> Survey {
    let surveys = sample::on_all_cores(seeds, |seed| {
        let mut survey = Survey::default();
        survey.replay(&workload::fuzzed(protocol, seed), None);
        for variant in 0..3 {
            survey.replay(&workload::few_acts(protocol, seed * 3 + variant), None);
            survey.replay(&workload::one_way_cuts(protocol, seed * 3 + variant), None);
        }
        survey
    });
    surveys.into_iter().fold(Survey::default(), Survey::merge)
}

#[test]
fn every_kind_of_claim_occurs_and_is_true() {
    let surveys = [Protocol::Raft, Protocol::Zab, ETCD]
        .map(|protocol| survey(protocol, 0..sample::size(1, 6)));
    let survey = surveys.into_iter().fold(cases::survey(), Survey::merge);
    survey.assert_true();
    // Some of etcd's claims are too rare for the small size.
    let may_be_unseen = sample::size(&["Firing", "Compacted", "Unapplied"][..], &[]);
    let mut unseen = Vec::new();
    for (family, source) in [
        (
            "Cluster",
            include_str!("../../../core/src/view/state/claim.rs"),
        ),
        (
            "Remark",
            include_str!("../../../core/src/view/coordination/remarks.rs"),
        ),
        (
            "Etcd",
            include_str!("../../../core/src/systems/etcd/state_line/claim.rs"),
        ),
    ] {
        let body = source
            .lines()
            .skip_while(|line| *line != "pub enum Claim {")
            .take_while(|line| *line != "}");
        let variants = body.filter_map(|line| {
            line.strip_prefix("    ")
                .filter(|rest| rest.starts_with(char::is_uppercase))?
                .split(['(', ',', ' '])
                .next()
        });
        let variants: Vec<_> = variants.collect();
        assert!(variants.len() >= 10);
        unseen.extend(variants.into_iter().filter(|name| {
            !survey
                .shapes
                .iter()
                .any(|shape| shape.split(' ').take(2).eq([family, name]))
        }));
    }
    unseen.retain(|name| !may_be_unseen.contains(name));
    assert_eq!(unseen, [""; 0]);
}

#[test]
fn the_claims_are_true_for_raft_as_in_the_paper_and_under_all_variants() {
    let mut survey = Survey::default();
    for (seed, (name, _)) in (0..sample::size(11, 110)).zip(Variant::NAMES.iter().cycle()) {
        for line in [
            "set no-op off",
            "set fast-backtracking off",
            &format!("set variant {name}"),
        ] {
            survey.replay(&workload::few_acts_with(Protocol::Raft, seed, line), None);
        }
    }
    survey.assert_true();
}

/// `CLAIM_SEEDS=40..50` repeats a part of a long search.
fn search(protocol: Protocol) {
    let seeds = std::env::var("CLAIM_SEEDS").unwrap_or_else(|_| "0..2000".into());
    let (first, end) = seeds.split_once("..").unwrap();
    let survey = survey(protocol, first.parse().unwrap()..end.parse().unwrap());
    survey.assert_true();
    survey.assert_standstills_are_named();
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn the_claims_of_two_thousand_seeds_of_raft_are_true() {
    search(Protocol::Raft);
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn the_claims_of_two_thousand_seeds_of_zab_are_true() {
    search(Protocol::Zab);
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn the_claims_of_two_thousand_seeds_of_etcd_are_true() {
    search(ETCD);
}
