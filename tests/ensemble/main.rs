//! The same scripts in the simulator and in a real ensemble of ZooKeeper.
//!
//! `scripts` collects them, `playable` translates them, and `play` takes a `simulated` or a `real` cluster through their
//! steps. `compare` looks for each real `outcome` among our seeds. `docs/development/testing.md` says how to use the tests.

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
    let cases = sample::every(1, &CASES.0).filter_map(|case| Some((case, recorded.of(case)?)));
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

#[cfg(not(unix))]
#[test]
#[ignore = "needs Linux"]
fn a_real_ensemble_ends_each_script_as_the_simulator_does() {
    panic!("This test needs the network namespaces of Linux.");
}

#[cfg(unix)]
#[test]
#[ignore = "needs Debian's ZooKeeper and the right to create namespaces; `cargo xtask test --only ensemble` runs it"]
fn a_real_ensemble_ends_each_script_as_the_simulator_does() {
    use std::sync::Mutex;

    /// A real ensemble mostly waits, so more of them run at once than there are cores.
    const AT_ONCE: usize = 6;
    /// A busy machine can change an outcome, so a difference counts only if it comes this often.
    const ATTEMPTS: usize = 3;

    let is_recording = std::env::var_os("ENSEMBLE_RECORD").is_some();
    let only = std::env::var("ENSEMBLE_ONLY").unwrap_or_default();
    let (cases, others) = &*CASES;
    println!(
        "{} scripts cannot be played:\n  {}",
        others.len(),
        others.join("\n  ")
    );
    real::compile();

    let (recorded, intended) = (Mutex::new(Recorded::read()), Intended::read());
    let check = |case: &Case| {
        let known = recorded.lock().unwrap().of(case).cloned();
        if is_recording && known.is_some_and(|real| intended.complaints(case, &real).is_empty()) {
            return Vec::new();
        }
        let mut complaints = Vec::new();
        for attempt in 1..=ATTEMPTS {
            let folder =
                real::folder().join(format!("{}.{attempt}", case.name.replace(['/', '#'], "-")));
            let mut ensemble = real::Ensemble::start(&case.zab, &folder);
            std::fs::write(folder.join("script.scope"), case.zab.to_string()).unwrap();
            let real = play::play(&case.zab, &mut ensemble);
            drop(ensemble);
            complaints = intended.complaints(case, &real);
            if is_recording {
                let mut recorded = recorded.lock().unwrap();
                recorded.0.insert(case.name.clone(), (case.digest(), real));
                recorded
                    .0
                    .retain(|name, _| cases.iter().any(|case| case.name == *name));
                recorded.write();
            }
            if complaints.is_empty() {
                println!("{} agrees in attempt {attempt}", case.name);
                break;
            }
            println!("{}\n  See {}", complaints.join("\n"), folder.display());
        }
        complaints
    };
    let chosen = cases
        .iter()
        .filter(|case| only.split(',').any(|part| case.name.contains(part)));
    let complaints = sample::on_threads(AT_ONCE, chosen, check);
    assert!(!complaints.is_empty(), "no script has such a name");
    assert!(
        complaints.concat().is_empty(),
        "\n{}",
        complaints.concat().join("\n")
    );
}
