//! The same scripts in the simulator and in a real ensemble of ZooKeeper.
//!
//! `scripts` collects them, `playable` translates them, and `play` takes a `simulated` or a `real` cluster through their
//! steps. `compare` looks for each real `outcome` among our seeds, and `trial` repeats a real run that differs.
//! `docs/development/testing.md` says how to use the tests.

#![cfg_attr(not(unix), allow(dead_code))]

mod compare;
mod outcome;
mod play;
mod playable;
mod random;
#[cfg(unix)]
mod real;
mod scripts;
mod simulated;
#[cfg(unix)]
mod trial;

use std::sync::LazyLock;

use quorumscope_sample as sample;

use compare::{Intended, Recorded};
use playable::Case;

const RECORD: &str = "Record them with `ENSEMBLE_RECORD=1 cargo xtask test --only ensemble`.";

/// The scripts that a real ensemble can play, and a line for each of the others with the step that prevents it.
static CASES: LazyLock<(Vec<Case>, Vec<String>)> = LazyLock::new(|| {
    let (mut cases, mut others) = (Vec::new(), Vec::new());
    for source in scripts::all() {
        match playable::case(&source) {
            Some(Ok(case)) => cases.push(case),
            Some(Err(obstacle)) => others.push(format!("{}: {obstacle}", source.name)),
            None => assert!(source.is_lesson, "{} does not parse", source.name),
        }
    }
    (cases, others)
});

#[test]
fn every_script_is_recorded_as_it_is_now() {
    let (recorded, cases) = (Recorded::read(), &CASES.0);
    let changed = cases.iter().filter(|case| recorded.of(case).is_none());
    let changed: Vec<_> = changed.map(|case| &case.name).collect();
    assert!(
        changed.is_empty(),
        "These scripts are new or have changed: {changed:#?}\n{RECORD}"
    );

    let intended = Intended::read();
    let names = recorded
        .0
        .keys()
        .chain(intended.0.keys().map(|(name, _)| name));
    let gone: Vec<_> = names
        .filter(|name| cases.iter().all(|case| case.name != **name))
        .collect();
    assert!(
        gone.is_empty(),
        "These scripts are gone, or cannot be played any more: {gone:#?}"
    );
}

#[test]
fn each_recorded_outcome_occurs_in_the_simulator() {
    let (recorded, intended) = (Recorded::read(), Intended::read());
    let cases = sample::every(4, &CASES.0).filter_map(|case| Some((case, recorded.of(case)?)));
    let complaints = sample::on_all_cores(cases, |(case, real)| {
        let mut complaints = intended.complaints(case, real);
        if sample::is_full() {
            let needless = intended.needless(case, real).into_iter();
            complaints.extend(
                needless.map(|name| format!("{name} agrees, but is listed as a difference")),
            );
        }
        complaints
    });
    assert!(!complaints.is_empty(), "nothing is recorded");
    assert!(
        complaints.concat().is_empty(),
        "\n{}",
        complaints.concat().join("\n")
    );
}

/// A figure that waits in vain in both clusters would agree, and show nothing.
#[test]
fn a_script_reaches_each_of_its_goals_unless_that_is_a_listed_difference() {
    let intended = Intended::read();
    for (name, (_, real)) in Recorded::read().0 {
        let listed = intended.0.get(&(name.clone(), "zab".to_owned()));
        let may_miss = listed.is_some_and(|parts| parts.contains("missed"));
        assert!(
            may_miss || real.part("missed").is_empty(),
            "{name}: {}",
            real.part("missed")
        );
    }
}

#[test]
#[ignore = "needs Debian's ZooKeeper and the right to create namespaces; `cargo xtask test --only ensemble` runs it"]
fn a_real_ensemble_ends_each_script_as_the_simulator_does() {
    let (cases, others) = &*CASES;
    println!(
        "{} scripts cannot be played:\n  {}",
        others.len(),
        others.join("\n  ")
    );
    let twins = cases.iter().filter(|case| case.raft.is_some()).count();
    println!(
        "{} scripts can, and {twins} of them are compared under Raft, too.",
        cases.len()
    );
    #[cfg(unix)]
    trial::play_all(cases);
    #[cfg(not(unix))]
    panic!(
        "{} scripts need the network namespaces of Linux.",
        cases.len()
    );
}
