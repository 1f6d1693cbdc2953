//! Plays the scripts on real ensembles, and records their outcomes if asked to.
//!
//! `ENSEMBLE_ONLY` chooses scripts by parts of their names, with commas between them. With `ENSEMBLE_RECORD`, only the
//! scripts without a recorded outcome that agrees are played.

use std::sync::Mutex;
use std::{env, fs};

use quorumscope_sample as sample;

use crate::compare::{Intended, Recorded};
use crate::outcome::Outcome;
use crate::play::play;
use crate::playable::Case;
use crate::real::{self, Ensemble};

/// A real ensemble mostly waits, so more of them run at once than there are cores.
const AT_ONCE: usize = 6;

/// A busy machine can change an outcome. So a script passes once most of its runs agree, and fails when this many differ.
const DIFFERING_RUNS: usize = 3;

pub(crate) fn play_all(cases: &[Case]) {
    let is_recording = env::var_os("ENSEMBLE_RECORD").is_some();
    let only = env::var("ENSEMBLE_ONLY").unwrap_or_default();
    let is_chosen = |case: &&Case| only.split(',').any(|part| case.name.contains(part));
    real::compile();
    let (recorded, intended) = (Mutex::new(Recorded::read()), Intended::read());
    let complaints = sample::on_threads(AT_ONCE, cases.iter().filter(is_chosen), |case| {
        let known = recorded.lock().unwrap().of(case).cloned();
        if is_recording && known.is_some_and(|real| intended.complaints(case, &real).is_empty()) {
            return Vec::new();
        }
        let (real, complaints) = judge(case, &intended);
        if is_recording {
            let mut recorded = recorded.lock().unwrap();
            recorded.0.insert(case.name.clone(), (case.digest(), real));
            recorded
                .0
                .retain(|name, _| cases.iter().any(|case| case.name == *name));
            recorded.write();
        }
        complaints
    });
    assert!(!complaints.is_empty(), "no script has such a name");
    assert!(
        complaints.concat().is_empty(),
        "\n{}",
        complaints.concat().join("\n")
    );
}

/// The outcome of the run that decides, and how it differs from ours.
fn judge(case: &Case, intended: &Intended) -> (Outcome, Vec<String>) {
    let (mut runs, mut differing) = (0, 0);
    loop {
        runs += 1;
        let folder = real::folder().join(format!("{}.{runs}", case.name.replace(['/', '#'], "-")));
        let real = play(&case.zab, &mut Ensemble::start(&case.zab, &folder));
        fs::write(folder.join("script.scope"), case.zab.to_string()).unwrap();
        fs::write(folder.join("outcome"), real.to_string()).unwrap();
        let complaints = intended.complaints(case, &real);
        if complaints.is_empty() {
            println!("{} agrees in run {runs}", case.name);
        } else {
            differing += 1;
            println!("{}\n  See {}", complaints.join("\n"), folder.display());
        }
        if runs > 2 * differing || differing == DIFFERING_RUNS {
            return (real, complaints);
        }
    }
}
