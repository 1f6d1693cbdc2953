//! The two sizes of a slow test. `cargo test` runs the small size without optimization, and
//! `cargo xtask test --only searches/seeds` runs the full size in a release build.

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
