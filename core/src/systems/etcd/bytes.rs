//! Keys, values and ranges of keys.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Bound, Deref};
use std::sync::Arc;

use crate::digest::Digest;

/// A key or a value. Cloning and hashing cost the same at any length.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Bytes {
    digest: Digest,
    bytes: Arc<[u8]>,
}

impl Bytes {
    pub(crate) fn new(bytes: &[u8]) -> Self {
        Self {
            digest: Digest::of(bytes),
            bytes: bytes.into(),
        }
    }

    /// The single byte 0: the lowest key, and the end of a range that has no end.
    pub(crate) fn zero() -> Self {
        Self::new(&[0])
    }
}

impl Default for Bytes {
    fn default() -> Self {
        Self::new(&[])
    }
}

impl From<&str> for Bytes {
    fn from(text: &str) -> Self {
        Self::new(text.as_bytes())
    }
}

impl From<String> for Bytes {
    fn from(text: String) -> Self {
        Self::new(text.as_bytes())
    }
}

impl Deref for Bytes {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.bytes
    }
}

impl Ord for Bytes {
    fn cmp(&self, other: &Self) -> Ordering {
        self.bytes.cmp(&other.bytes)
    }
}

impl PartialOrd for Bytes {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Hash for Bytes {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.digest.hash(state);
    }
}

/// Text as it is, and other bytes as `\xff`.
impl fmt::Display for Bytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.utf8_chunks()
            .try_for_each(|chunk| write!(f, "{}{}", chunk.valid(), chunk.invalid().escape_ascii()))
    }
}

impl fmt::Debug for Bytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.to_string())
    }
}

/// The keys that a request names, as etcd's `key` and `range_end` do.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct KeyRange {
    pub(crate) key: Bytes,
    /// Empty: only `key`. The byte 0: every key from `key` on. Otherwise the first key outside the range.
    pub(crate) end: Bytes,
}

impl KeyRange {
    pub(crate) fn key(key: impl Into<Bytes>) -> Self {
        Self::between(key, Bytes::default())
    }

    pub(crate) fn between(key: impl Into<Bytes>, end: impl Into<Bytes>) -> Self {
        Self {
            key: key.into(),
            end: end.into(),
        }
    }

    /// Every key from `key` on.
    pub(crate) fn from_key(key: impl Into<Bytes>) -> Self {
        let key = Some(key.into()).filter(|key| !key.is_empty());
        Self::between(key.unwrap_or_else(Bytes::zero), Bytes::zero())
    }

    pub(crate) fn all() -> Self {
        Self::from_key("")
    }

    /// Every key that begins with `prefix`.
    pub(crate) fn prefix(prefix: impl Into<Bytes>) -> Self {
        let prefix = prefix.into();
        let Some(last) = prefix.iter().rposition(|&byte| byte < 0xff) else {
            return Self::from_key(prefix);
        };
        let mut end = prefix[..=last].to_vec();
        end[last] += 1;
        Self::between(prefix, Bytes::new(&end))
    }

    /// A short name for pictures: `jobs/…` for a prefix.
    pub(crate) fn label(&self) -> String {
        let key = &self.key;
        if self.is_single() {
            key.to_string()
        } else if *self == Self::all() {
            "all keys".to_owned()
        } else if *self == Self::prefix(key.clone()) {
            format!("{key}…")
        } else {
            format!("keys from {key}")
        }
    }

    pub(crate) fn is_single(&self) -> bool {
        self.end.is_empty()
    }

    pub(crate) fn is_unbounded(&self) -> bool {
        *self.end == [0]
    }

    /// Whether the range ends before it begins, so that no key can be in it.
    pub(crate) fn is_empty(&self) -> bool {
        !self.contains(&self.key)
    }

    pub(crate) fn contains(&self, key: &Bytes) -> bool {
        std::ops::RangeBounds::contains(&self.bounds(), key)
    }

    pub(crate) fn bounds(&self) -> (Bound<&Bytes>, Bound<&Bytes>) {
        let end = if self.is_single() {
            Bound::Included(&self.key)
        } else if self.is_unbounded() {
            Bound::Unbounded
        } else {
            Bound::Excluded(&self.end)
        };
        (Bound::Included(&self.key), end)
    }
}

/// The range as the object of a sentence: `a`, `the prefix jobs/`, `the keys from a up to c`.
impl fmt::Display for KeyRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { key, end } = self;
        if self.is_single() {
            write!(f, "{key}")
        } else if *self == Self::all() {
            f.write_str("all keys")
        } else if self.is_unbounded() {
            write!(f, "the keys from {key} on")
        } else if *self == Self::prefix(key.clone()) {
            write!(f, "the prefix {key}")
        } else {
            write!(f, "the keys from {key} up to {end}")
        }
    }
}
