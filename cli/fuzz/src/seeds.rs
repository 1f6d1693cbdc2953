//! Which seeds are run: a range, or a share of it where several machines run the rest.

use std::fmt;
use std::ops::Range;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// A share of a range: every so many seeds, beginning with one of the first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Share {
    /// How many shares there are.
    pub of: u64,
    /// Which this is, from 0.
    pub share: u64,
}

/// The seeds of a run, in ascending order.
///
/// Neighbours go to different shares, so that all shares take about as long, and together find the
/// lowest seeds that go wrong first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Seeds {
    /// The first seed of the whole range.
    pub from: u64,
    /// The first seed after it.
    pub to: u64,
    /// The share.
    #[serde(flatten)]
    pub share: Share,
}

impl Share {
    /// Everything.
    pub const WHOLE: Self = Self { of: 1, share: 0 };
}

impl Seeds {
    /// A share of a half-open range.
    pub const fn new(range: &Range<u64>, share: Share) -> Self {
        Self {
            from: range.start,
            to: range.end,
            share,
        }
    }

    /// How many seeds they are.
    pub fn count(&self) -> u64 {
        let after_first = self.to.saturating_sub(self.from);
        after_first
            .saturating_sub(self.share.share)
            .div_ceil(self.share.of.max(1))
    }

    /// The seed at a place, counted from 0.
    pub const fn nth(&self, place: u64) -> u64 {
        self.from + self.share.share + place * self.share.of
    }

    /// Whether some seed may be among both.
    pub const fn overlaps(&self, other: &Self) -> bool {
        let apart = self.to <= other.from || other.to <= self.from;
        let same_range = self.from == other.from && self.to == other.to;
        let other_share = self.share.of == other.share.of && self.share.share != other.share.share;
        !(apart || same_range && other_share)
    }
}

/// `0..1000`, `3/64 of 0..1000`
impl fmt::Display for Seeds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.share != Share::WHOLE {
            write!(f, "{} of ", self.share)?;
        }
        write!(f, "{}..{}", self.from, self.to)
    }
}

/// `3/64`
impl fmt::Display for Share {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.share, self.of)
    }
}

impl FromStr for Share {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let numbers = text.split_once('/');
        let numbers = numbers.and_then(|(share, of)| Some((share.parse().ok()?, of.parse().ok()?)));
        match numbers {
            Some((share, of)) if share < of => Ok(Self { of, share }),
            Some((_, 0)) => Err("there must be at least one share".into()),
            Some((_, of)) => Err(format!(
                "the {of} shares are numbered 0/{of} to {}/{of}",
                of - 1
            )),
            None => Err("expected a share such as 3/64".into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn share(text: &str, range: Range<u64>) -> Seeds {
        Seeds::new(&range, text.parse().unwrap())
    }

    #[test]
    fn the_shares_of_a_range_are_all_of_it_and_each_seed_is_in_one() {
        for of in [1, 3, 7, 20] {
            let shares = (0..of).map(|number| share(&format!("{number}/{of}"), 5..22));
            let seeds = shares.flat_map(|seeds| (0..seeds.count()).map(move |it| seeds.nth(it)));
            let mut seeds: Vec<_> = seeds.collect();
            seeds.sort_unstable();
            assert_eq!(seeds, (5..22).collect::<Vec<_>>(), "{of} shares");
        }
    }

    #[test]
    fn a_share_that_does_not_exist_is_refused_with_those_that_do() {
        let error = "64/64".parse::<Share>().unwrap_err();
        assert_eq!(error, "the 64 shares are numbered 0/64 to 63/64");
        assert!("0/0".parse::<Share>().is_err());
        assert!("3".parse::<Share>().unwrap_err().contains("3/64"));
    }

    #[test]
    fn other_shares_of_a_range_and_other_ranges_do_not_overlap() {
        let one = share("1/3", 0..10);
        assert!(one.overlaps(&one));
        assert!(!one.overlaps(&share("2/3", 0..10)));
        assert!(one.overlaps(&share("2/4", 0..10)));
        assert!(one.overlaps(&share("0/1", 9..10)));
        assert!(!one.overlaps(&share("1/3", 10..20)));
    }
}
