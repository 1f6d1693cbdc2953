//! How many seeds a slow random test tries.

/// A tenth of `all`, or all of them if `QUORUMSCOPE_ALL_SEEDS` is set, as it is by `cargo xtask test --all`.
pub(crate) fn seeds(all: u64) -> u64 {
    match std::env::var_os("QUORUMSCOPE_ALL_SEEDS") {
        Some(_) => all,
        None => all / 10,
    }
}
