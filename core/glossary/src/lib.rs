//! Reads `glossary.md`, and finds its words in a text.
//!
//! This crate is internal. It is separate from the core so that the course can be built without compiling the core.

use std::ops::Range;
use std::sync::OnceLock;

const TEXT: &str = include_str!("glossary.md");
/// As many words as the longest entry has: `linearizable read`, `election timer`.
pub const LONGEST: usize = 2;

/// The beginnings of the glossary's forms that have only one sense. A capital letter must be one in the text, too.
const UNAMBIGUOUS: [&str; 37] = [
    "BFT",
    "Byzantine",
    "CAP",
    "commit index",
    "commitIndex",
    "consistency model",
    "CRDT",
    "DIFF",
    "election time",
    "ensemble",
    "ephemeral znode",
    "eventual",
    "fencing token",
    "FLP",
    "follower",
    "heartbeat",
    "herd effect",
    "joint configuration",
    "KeepAlive",
    "lineariz",
    "liveness",
    "lock-delay",
    "log entr",
    "majorit",
    "matchIndex",
    "network partition",
    "nextIndex",
    "no-op",
    "PBFT",
    "pre-vote",
    "sequential znode",
    "SNAP",
    "split vote",
    "stale read",
    "TRUNC",
    "znode",
    "zxid",
];

/// Each word with its other forms and its explanation, in alphabetical order.
pub fn entries() -> impl Iterator<Item = (&'static str, Vec<&'static str>, &'static str)> {
    TEXT.split("\n## ").skip(1).filter_map(|entry| {
        let (name, rest) = entry.split_once('\n')?;
        let (also, text) = match rest.strip_prefix("Also: ") {
            Some(rest) => rest.split_once('\n')?,
            None => ("", rest),
        };
        let also = also.split(", ").filter(|form| !form.is_empty());
        Some((name, also.collect(), text.trim()))
    })
}

/// The byte range and the explanation of each glossary word in a text. The parts of a path do not count.
pub fn find_in(text: &str) -> impl Iterator<Item = (Range<usize>, &'static str)> {
    let mut at = 0;
    std::iter::from_fn(move || {
        loop {
            let (before, rest) = text.split_at(at);
            let length = word(rest);
            let is_word = length > 0 && !before.ends_with(['/', '$', '.']);
            if is_word && let Some((length, meaning)) = longest(rest) {
                at += length;
                return Some((before.len()..at, meaning));
            }
            at += length.max(rest.chars().next()?.len_utf8());
        }
    })
}

/// The length of the word that a text begins with.
fn word(text: &str) -> usize {
    let is_of_word = |letter: char| letter.is_alphanumeric() || letter == '-';
    text.find(|letter| !is_of_word(letter))
        .unwrap_or(text.len())
}

/// The longest entry that a text begins with: its length and its meaning.
fn longest(text: &str) -> Option<(usize, &'static str)> {
    let mut end = word(text);
    let mut ends = vec![end];
    while ends.len() < LONGEST && text[end..].starts_with(' ') {
        end += 1 + word(&text[end + 1..]);
        ends.push(end);
    }
    let mut ends = ends.into_iter().rev();
    ends.find_map(|end| Some((end, meaning_of(&text[..end])?)))
}

/// The explanation of a word in any of its forms, with capital letters or without.
pub fn meaning_of(word: &str) -> Option<&'static str> {
    static FORMS: OnceLock<Vec<(String, &'static str)>> = OnceLock::new();
    let forms = FORMS.get_or_init(|| {
        let mut forms: Vec<_> = entries()
            .flat_map(|(name, also, text)| {
                let all = std::iter::once(name).chain(also);
                all.map(move |form| (form.to_ascii_lowercase(), text))
            })
            .collect();
        forms.sort_unstable();
        forms
    });
    let lower = || word.bytes().map(|byte| byte.to_ascii_lowercase());
    let place = forms.binary_search_by(|(form, _)| form.bytes().cmp(lower()));
    place.ok().map(|place| forms[place].1)
}

/// Whether a word of the glossary has only one sense, so that its explanation is right in any text.
pub fn is_unambiguous(word: &str) -> bool {
    let lower = word.to_lowercase();
    UNAMBIGUOUS
        .iter()
        .any(|stem| word.starts_with(stem) || lower.starts_with(stem))
}
