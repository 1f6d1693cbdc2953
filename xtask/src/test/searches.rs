//! The long searches. Each is a step, so an interrupted run loses only the search that was under way.

use super::native::{EVERY_PROGRAM, WITHOUT_PAGE};
use super::{ALL_SEEDS, GO_TRACER, REAL_ENSEMBLE, REAL_ETCD, Tests};
use anyhow::{Result, ensure};
use std::process::Command;
use xtask::shell::{command, run_and_read};

/// For each call of Cargo, the options that choose its test programs.
type Calls = &'static [&'static [&'static str]];

const HEADLESS: Calls = &[&["--test=headless"]];
const NATIVE: Calls = &[&["--test=native"]];
const UNITS: Calls = &[&["--lib"]];

/// Some of the native tests that are marked `#[ignore]`.
#[derive(Clone, Copy)]
pub(super) struct Search {
    pub(super) name: &'static str,
    calls: Calls,
    /// A part of its tests' names. Without one, it takes all tests that no other search names.
    filter: Option<&'static str>,
}

#[rustfmt::skip]
pub(super) const SEARCHES: [Search; 21] = [
    Search::new("searches/fuzz-raft", HEADLESS, Some("random_runs_of_raft")),
    Search::new("searches/fuzz-zab", HEADLESS, Some("random_runs_of_zab")),
    Search::new("searches/fuzz-others", HEADLESS, Some("random_runs_of_every_other")),
    Search::new("searches/rules-raft", HEADLESS, Some("fuzz::without_each_rule")),
    Search::new("searches/rules-zab", HEADLESS, Some("fuzz::without_a_rule_of_zab")),
    Search::new("searches/paths-raft", NATIVE, Some("many_runs_of_raft")),
    Search::new("searches/paths-zab", NATIVE, Some("many_runs_of_zab")),
    Search::new("searches/paths-etcd", NATIVE, Some("many_runs_of_etcd")),
    Search::new("searches/paths-others", NATIVE, Some("many_runs_of_the_other")),
    Search::new("searches/claims-raft", NATIVE, Some("seeds_of_raft_are_true")),
    Search::new("searches/claims-zab", NATIVE, Some("seeds_of_zab_are_true")),
    Search::new("searches/claims-etcd", NATIVE, Some("seeds_of_etcd_are_true")),
    Search::new("searches/chubby", NATIVE, Some("chubby_silence::")),
    Search::new("searches/explore-paxos", NATIVE, Some("paxos_explore::")),
    Search::new("searches/explore-raft", &[&["--test=explore"]], None),
    Search::new("searches/explore-zab", &[&["--test=zab_explore"]], None),
    Search::new("searches/replicas-zab", UNITS, Some("zab::tests::chaos::")),
    Search::new("searches/replicas-paxos", UNITS, Some("paxos::tests::chaos::")),
    Search::new("searches/load", UNITS, Some("random_runs_under_load")),
    Search::new("searches/traces", &EVERY_PROGRAM, Some("random_runs_raise_no_alarm")),
    Search::new("searches/rest", &EVERY_PROGRAM, None),
];

impl Search {
    const fn new(name: &'static str, calls: Calls, filter: Option<&'static str>) -> Self {
        Self {
            name,
            calls,
            filter,
        }
    }

    pub(super) fn run(self, tests: &mut Tests) -> Result<()> {
        let results = self.calls.iter().map(|targets| {
            let mut cargo = release_tests(targets);
            cargo.args(["--", "--ignored"]);
            if let Some(filter) = self.filter {
                cargo.arg(filter);
            } else {
                let named = SEARCHES.iter().filter_map(|search| search.filter);
                for filter in named.chain([REAL_ETCD, REAL_ENSEMBLE, GO_TRACER]) {
                    cargo.args(["--skip", filter]);
                }
            }
            run_and_read(&mut cargo, |line| tests.read(line))
        });
        results.fold(Ok(()), Result::and)?;
        ensure!(
            tests.passed > 0,
            "no test has the name that this search expects"
        );
        Ok(())
    }
}

pub(super) fn all_seeds(tests: &mut Tests) -> Result<()> {
    let results = EVERY_PROGRAM.map(|targets| {
        let mut cargo = release_tests(targets);
        run_and_read(cargo.env(ALL_SEEDS, "1"), |line| tests.read(line))
    });
    results.into_iter().collect()
}

/// All searches select the same packages and features, so that they share one build.
fn release_tests(targets: &[&str]) -> Command {
    let mut cargo = command(
        "cargo",
        &["test", "--locked", "--no-fail-fast", "--profile=search"],
    );
    cargo.args(WITHOUT_PAGE).args(targets);
    cargo.arg("--features=quorumscope-tests/cross-check,quorumscope-trace/raft-crate");
    cargo
}
