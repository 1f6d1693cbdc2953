//! The two sizes of a slow test. `cargo test` and the gate run the small size, and
//! `cargo xtask test --only searches/seeds` runs the full size in a release build.

use std::sync::Mutex;
use std::{panic, thread};

/// Whether tests run at their full size.
pub fn is_full() -> bool {
    std::env::var_os("QUORUMSCOPE_ALL_SEEDS").is_some()
}

/// Chooses a number of seeds, a bound or a list of cases.
pub fn size<T>(small: T, full: T) -> T {
    if is_full() { full } else { small }
}

/// The seeds below `limit`, for a search that stops at its first violation. The small size begins with a seed that is
/// known to have one. If a change of timing moves the violation, the test becomes slow but stays right.
pub fn known_first(known: u64, limit: u64) -> impl Iterator<Item = u64> {
    size(Some(known), None).into_iter().chain(0..limit)
}

/// All cases at the full size, and every `step`-th of them at the small size.
pub fn every<T>(step: usize, cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(size(step, 1))
}

/// The result of `work` for each case, in the order of the cases. Each core takes the next case as soon as it is free.
pub fn on_all_cores<T, R: Send>(
    cases: impl IntoIterator<Item = T, IntoIter: Send>,
    work: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    let cores = thread::available_parallelism().map_or(1, usize::from);
    on_threads(cores, cases, work)
}

/// The same with a number of threads, for work that mostly waits.
pub fn on_threads<T, R: Send>(
    threads: usize,
    cases: impl IntoIterator<Item = T, IntoIter: Send>,
    work: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    let cases = Mutex::new(cases.into_iter().enumerate());
    let share = || -> Vec<_> {
        let own = std::iter::from_fn(|| cases.lock().unwrap().next());
        own.map(|(place, case)| (place, work(case))).collect()
    };
    let mut results: Vec<_> = thread::scope(|scope| {
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(share)).collect();
        let shares = workers.into_iter().map(thread::ScopedJoinHandle::join);
        shares
            .flat_map(|share| share.unwrap_or_else(|cause| panic::resume_unwind(cause)))
            .collect()
    });
    results.sort_by_key(|(place, _)| *place);
    results.into_iter().map(|(_, result)| result).collect()
}

#[test]
fn each_case_runs_once_and_keeps_its_place() {
    let doubled = on_all_cores(0..1_000, |number| 2 * number);
    assert!(doubled.into_iter().eq((0..2_000).step_by(2)));
}

#[test]
#[should_panic(expected = "case 7")]
fn a_case_that_panics_fails_the_test_with_its_message() {
    on_all_cores(0..10, |number| assert!(number != 7, "case {number}"));
}
