//! The vocabulary that all other folders share: time, ids, chance, digests, rules, sentences and scenes.

pub mod bandwidth;
pub(crate) mod concern;
pub(crate) mod defaults;
pub(crate) mod dice;
pub mod digest;
pub(crate) mod direct;
pub(crate) mod entry_kind;
pub(crate) mod erased;
pub mod explain;
pub(crate) mod gist;
pub mod ids;
pub mod message_kinds;
pub(crate) mod named;
pub(crate) mod notes;
pub mod quorum;
pub mod random;
pub mod rules;
pub mod scene;
pub mod sentence;
pub(crate) mod sorted;
pub mod sorting;
pub mod time;
pub mod traits;
pub(crate) mod word;

#[cfg(test)]
pub(crate) use quorumscope_sample as sample;
