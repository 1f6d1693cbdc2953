//! Finds the marks `right` and `wrong` that a link's page had, after the lecturer has corrected them.
//!
//! A link has only the checksum of its assignment. Other marks that give this checksum show that the scripts and the
//! conditions are unchanged.

use quorumscope_core::script::limits::MAX_CHOICES;
use quorumscope_site::version::{Criterion, Structure};

/// The most keys that are tried. A checksum has 32 bits, so one in 40,000 full searches finds a key by chance.
const MAX_KEYS: usize = 100_000;

/// The most text that one search hashes.
const MAX_BYTES: usize = 2_000_000_000;

/// The same question under every other marking.
fn other_markings(question: &Structure) -> impl Iterator<Item = Structure> {
    let mut marked = [question.marked(true), question.marked(false)].concat();
    marked.truncate(MAX_CHOICES);
    (1..1_usize << marked.len()).map(move |flips| {
        let mut other = question.clone();
        for (bit, index) in marked.iter().enumerate() {
            if let Criterion::Mark(mark) = &mut other.choices[*index] {
                *mark ^= (flips >> bit) & 1 == 1;
            }
        }
        other
    })
}

/// The questions under the marks whose texts satisfy `is_published`. Keys that differ in fewer questions are tried first.
pub(super) fn published(
    questions: &[Structure],
    is_published: &dyn Fn(&[String]) -> bool,
) -> Option<Vec<Structure>> {
    let texts: Vec<_> = questions.iter().map(Structure::text).collect();
    let mut search = Search {
        questions,
        is_published,
        keys_left: MAX_KEYS.min(MAX_BYTES / texts.concat().len()),
        texts,
    };
    (1..=questions.len()).find_map(|changes| search.vary(0, changes))
}

struct Search<'a> {
    questions: &'a [Structure],
    is_published: &'a dyn Fn(&[String]) -> bool,
    /// The text of each question under the key that is being tried.
    texts: Vec<String>,
    keys_left: usize,
}

impl Search<'_> {
    /// Tries each key that changes so many questions from the index `first` on.
    fn vary(&mut self, first: usize, changes: usize) -> Option<Vec<Structure>> {
        let questions = self.questions;
        if changes == 0 {
            return (self.is_published)(&self.texts).then(|| questions.to_vec());
        }
        for (index, question) in questions.iter().enumerate().skip(first) {
            for other in other_markings(question) {
                self.keys_left = self.keys_left.checked_sub(1)?;
                let own = std::mem::replace(&mut self.texts[index], other.text());
                if let Some(mut found) = self.vary(index + 1, changes - 1) {
                    found[index] = other;
                    return Some(found);
                }
                self.texts[index] = own;
            }
        }
        None
    }
}
