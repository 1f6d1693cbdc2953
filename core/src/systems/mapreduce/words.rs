//! The job itself: how a text is split, mapped and reduced.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use unicode_segmentation::UnicodeSegmentation;

use crate::digest::Digest;
use crate::kit::brief;

/// How often each word occurs.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Counts(pub(super) Arc<BTreeMap<Arc<str>, u64>>);

/// The words of a text, by the boundaries of Unicode's annex 29.
pub(super) fn words(text: &str) -> impl Iterator<Item = String> {
    text.unicode_words().map(normalize)
}

/// A word counts the same in any case, and with a typographer's apostrophe.
pub(super) fn normalize(word: &str) -> String {
    word.to_lowercase().replace('’', "'")
}

/// Cuts a text at white space into so many pieces of about the same size. Some may be empty.
pub(super) fn split(text: &str, count: u8) -> Vec<Arc<str>> {
    let pieces: Vec<_> = text.split_whitespace().collect();
    let bound = |place: u8| (pieces.len() * usize::from(place)).div_ceil(count.into());
    (0..count)
        .map(|it| pieces[bound(it)..bound(it + 1)].join(" ").into())
        .collect()
}

/// The map function with a combiner (§4.3): one file for each reducer. The salt selects the partition function.
pub(super) fn map(text: &str, reducers: u8, salt: u64) -> Vec<Counts> {
    let mut files = vec![Counts::default(); reducers.into()];
    for word in words(text) {
        let reducer = Digest::of(&(salt, &word)).0 % u64::from(reducers);
        files[reducer as usize].add(word.into(), 1);
    }
    files
}

/// The reduce function.
pub(super) fn reduce<'a>(files: impl IntoIterator<Item = &'a Counts>) -> Counts {
    let mut sum = Counts::default();
    for (word, count) in files.into_iter().flat_map(|it| it.0.iter()) {
        sum.add(word.clone(), *count);
    }
    sum
}

impl Counts {
    pub(super) fn add(&mut self, word: Arc<str>, count: u64) {
        *Arc::make_mut(&mut self.0).entry(word).or_default() += count;
    }

    pub(super) fn of(&self, word: &str) -> u64 {
        self.0.get(word).copied().unwrap_or(0)
    }

    /// The first and the second half, in alphabetical order.
    pub(super) fn halves(&self) -> Vec<Self> {
        let mut halves = vec![Self::default(); 2];
        for (place, (word, count)) in self.0.iter().enumerate() {
            halves[2 * place / self.0.len()].add(word.clone(), *count);
        }
        halves
    }

    pub(super) fn bytes(&self) -> u64 {
        self.0.keys().map(|word| word.len() as u64 + 4).sum()
    }
}

/// The most frequent words: `the ×4, cat ×2, sat ×2, a ×1 (and 5 more)`.
impl fmt::Display for Counts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const SHOWN: usize = 4;
        let mut top: Vec<(&str, u64)> = Vec::new();
        for (word, count) in self.0.iter() {
            top.insert(
                top.partition_point(|(_, other)| other >= count),
                (word, *count),
            );
            top.truncate(SHOWN);
        }
        let top: Vec<_> = top
            .iter()
            .map(|(word, count)| format!("{} ×{count}", brief(word)))
            .collect();
        f.write_str(&top.join(", "))?;
        match self.0.len() {
            0 => f.write_str("no words"),
            1..=SHOWN => Ok(()),
            all => write!(f, " (and {} more)", all - SHOWN),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_way_to_split_and_partition_a_text_gives_the_same_counts() {
        let text = "It's ÉTÉ, 'tis été!\nit's--the\tEnd’s end; 42";
        let expected = [
            ("42", 1),
            ("end", 1),
            ("end's", 1),
            ("it's", 2),
            ("the", 1),
            ("tis", 1),
            ("été", 2),
        ];
        for (maps, reducers) in (1..=32).flat_map(|maps| (1..=8).map(move |it| (maps, it))) {
            let splits = split(text, maps);
            assert_eq!(splits.len(), usize::from(maps));
            let files: Vec<_> = splits.iter().flat_map(|it| map(it, reducers, 0)).collect();
            let counts = reduce(&reduce(&files).halves());
            assert!(
                counts
                    .0
                    .iter()
                    .map(|(word, count)| (&**word, *count))
                    .eq(expected),
                "{counts:?}"
            );
            assert_eq!(
                counts.to_string(),
                "it's ×2, été ×2, 42 ×1, end ×1 (and 3 more)"
            );
        }
    }

    #[test]
    fn a_word_keeps_its_combining_marks_and_has_one_apostrophe() {
        let found: Vec<_> = words("हिन्दी, Don’t don't").collect();
        assert_eq!(found, ["हिन्दी", "don't", "don't"]);
    }
}
