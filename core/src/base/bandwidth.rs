//! How many bytes a link or a disk takes in a second.

use std::fmt;

use serde::{Serialize, Serializer};

use crate::time::Duration;

/// Bytes in a second; by default there is no bound.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Bandwidth {
    /// Zero where there is no bound.
    bytes_per_second: u64,
}

impl Bandwidth {
    /// What carries any number of bytes at once.
    pub const UNLIMITED: Self = Self {
        bytes_per_second: 0,
    };

    /// So many bytes in a second; none would be no link at all, and stands for no bound.
    pub const fn new(bytes_per_second: u64) -> Self {
        Self { bytes_per_second }
    }

    /// Whether there is no bound.
    pub const fn is_unlimited(self) -> bool {
        self.bytes_per_second == 0
    }

    /// How long so many bytes take.
    pub const fn time_for(self, bytes: u64) -> Duration {
        if self.is_unlimited() {
            return Duration::ZERO;
        }
        Duration::from_secs(bytes).fraction(1, self.bytes_per_second)
    }
}

/// The units, the largest first, and how many bytes each is.
pub(crate) const UNITS: [(&str, u64); 4] = [
    ("GB/s", 1_000_000_000),
    ("MB/s", 1_000_000),
    ("kB/s", 1_000),
    ("B/s", 1),
];

/// `100kB/s`, or `unlimited`.
impl fmt::Display for Bandwidth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_unlimited() {
            return f.write_str("unlimited");
        }
        let whole = |(_, bytes): &&(&str, u64)| self.bytes_per_second.is_multiple_of(*bytes);
        let (unit, bytes) = UNITS.iter().find(whole).unwrap_or(&UNITS[3]);
        write!(f, "{}{unit}", self.bytes_per_second / bytes)
    }
}

/// Bytes in a second; `null` where there is no bound.
impl Serialize for Bandwidth {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let bound = Some(self.bytes_per_second).filter(|_| !self.is_unlimited());
        bound.serialize(serializer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_take_as_long_as_the_bandwidth_says_and_no_time_without_one() {
        let slow = Bandwidth::new(100_000);
        assert_eq!(slow.time_for(1_000), Duration::from_millis(10));
        assert_eq!(Bandwidth::UNLIMITED.time_for(u64::MAX), Duration::ZERO);
    }

    #[test]
    fn it_is_written_in_the_largest_unit_that_is_exact() {
        for (bytes, text) in [
            (0, "unlimited"),
            (999, "999B/s"),
            (100_000, "100kB/s"),
            (1_500_000, "1500kB/s"),
            (2_000_000_000, "2GB/s"),
        ] {
            assert_eq!(Bandwidth::new(bytes).to_string(), text);
        }
    }
}
