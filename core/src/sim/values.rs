//! The values that the commands of a run have asked to store, in their order. Pictures colour a value by its place here.

use std::sync::Arc;

/// The most values that are remembered.
const MAX_VALUES: usize = 64;
/// A picture shows only the beginning of a value, so the rest tells no two values apart.
const MAX_BYTES: usize = 32;

/// Each value stands here once, and keeps its place for the whole run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Values(Arc<Vec<Box<[u8]>>>);

impl Values {
    /// The part of a value by which it is known.
    pub(crate) fn key(value: &[u8]) -> &[u8] {
        &value[..value.len().min(MAX_BYTES)]
    }

    pub(crate) fn note(&mut self, value: &[u8]) {
        let key = Self::key(value);
        if self.0.len() < MAX_VALUES && !key.is_empty() && self.keys().all(|known| known != key) {
            Arc::make_mut(&mut self.0).push(key.into());
        }
    }

    /// The oldest first.
    pub(crate) fn keys(&self) -> impl Iterator<Item = &[u8]> {
        self.0.iter().map(|key| &**key)
    }
}
