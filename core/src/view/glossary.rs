//! The words of the field, explained. Page and course read the same file, `glossary.md`.

use std::sync::OnceLock;

const TEXT: &str = include_str!("glossary.md");
/// As many words as the longest entry has: `linearizable read`, `election timer`.
const LONGEST: usize = 2;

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

/// A word with its explanation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Word {
    /// The word: `znode`.
    pub name: &'static str,
    /// Its other forms, and other words for the same: `znodes`.
    pub also: Vec<&'static str>,
    /// What it means, in a sentence or two.
    pub text: &'static str,
}

/// Every word that is explained, by the alphabet.
pub fn glossary() -> impl Iterator<Item = Word> {
    TEXT.split("\n## ").skip(1).filter_map(|entry| {
        let (name, rest) = entry.split_once('\n')?;
        let (also, text) = match rest.strip_prefix("Also: ") {
            Some(rest) => rest.split_once('\n')?,
            None => ("", rest),
        };
        let also = also.split(", ").filter(|form| !form.is_empty());
        Some(Word {
            name,
            also: also.collect(),
            text: text.trim(),
        })
    })
}

/// A piece of a text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Piece<'a> {
    /// Nothing in it is explained.
    Plain(&'a str),
    /// A word of the field as it stands there, and what it means.
    Word(&'a str, &'static str),
}

/// Reads texts that stand together, and explains each word of the field once: where it first stands.
#[derive(Clone, Default, Debug)]
pub struct Reader {
    /// The words that were explained, by their meaning.
    met: Vec<&'static str>,
}

impl Reader {
    /// Takes a text apart.
    pub fn read<'a>(&mut self, text: &'a str) -> Vec<Piece<'a>> {
        let mut pieces = Vec::new();
        let (mut done, mut at) = (0, 0);
        while at < text.len() {
            let length = word(&text[at..]);
            if length == 0 {
                at += text[at..].chars().next().map_or(1, char::len_utf8);
                continue;
            }
            let is_path = text[..at].ends_with(['/', '$', '.']);
            let found = (!is_path).then(|| longest(&text[at..])).flatten();
            let Some((length, meaning)) = found else {
                at += length;
                continue;
            };
            if !self.met.contains(&meaning) {
                self.met.push(meaning);
                if done < at {
                    pieces.push(Piece::Plain(&text[done..at]));
                }
                pieces.push(Piece::Word(&text[at..at + length], meaning));
                done = at + length;
            }
            at += length;
        }
        if done < text.len() {
            pieces.push(Piece::Plain(&text[done..]));
        }
        pieces
    }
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
        let mut forms: Vec<_> = glossary()
            .flat_map(|entry| {
                let all = std::iter::once(entry.name).chain(entry.also);
                all.map(move |form| (form.to_ascii_lowercase(), entry.text))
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
#[doc(hidden)]
pub fn is_unambiguous(word: &str) -> bool {
    let lower = word.to_lowercase();
    UNAMBIGUOUS
        .iter()
        .any(|stem| word.starts_with(stem) || lower.starts_with(stem))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_word_is_found_in_every_form() {
        for (word, name) in [
            ("znode", "znode"),
            ("Znodes", "znode"),
            ("quorum", "majority"),
            ("matchIndex", "matchIndex"),
            ("diff", "DIFF"),
            ("election timeout", "election timer"),
        ] {
            let entry = glossary().find(|entry| entry.name == name).unwrap();
            assert_eq!(meaning_of(word), Some(entry.text), "{word}");
        }
        assert_eq!(meaning_of("frobnicate"), None);
    }

    /// The words that are explained in a text.
    fn explained<'a>(reader: &mut Reader, text: &'a str) -> Vec<&'a str> {
        let pieces = reader.read(text);
        let whole: String = pieces
            .iter()
            .map(|piece| match piece {
                Piece::Plain(text) | Piece::Word(text, _) => *text,
            })
            .collect();
        assert_eq!(whole, text, "nothing is lost");
        let words = pieces.into_iter().filter_map(|piece| match piece {
            Piece::Word(word, _) => Some(word),
            Piece::Plain(_) => None,
        });
        words.collect()
    }

    #[test]
    fn a_word_is_explained_where_it_first_stands_and_never_again() {
        let mut reader = Reader::default();
        let text = "S2's election timer ran out; the Terms of both logs differ – “log”.";
        assert_eq!(
            explained(&mut reader, text),
            ["election timer", "Terms", "logs"]
        );
        assert_eq!(explained(&mut reader, "A log has one entry."), ["entry"]);
    }

    #[test]
    fn a_path_is_no_word() {
        let mut reader = Reader::default();
        assert!(explained(&mut reader, "/lock/leader and /entry").is_empty());
        assert!(explained(&mut reader, "").is_empty());
    }

    #[test]
    fn no_form_has_more_words_than_are_looked_for() {
        for Word { name, also, .. } in glossary() {
            for form in std::iter::once(name).chain(also) {
                assert!(form.split(' ').count() <= LONGEST, "{form}");
            }
        }
    }

    #[test]
    fn each_form_belongs_to_one_word_and_the_words_are_in_order() {
        let names: Vec<String> = glossary().map(|entry| entry.name.to_lowercase()).collect();
        assert!(names.len() >= 45, "{}", names.len());
        assert!(names.is_sorted(), "{names:?}");
        let mut seen = BTreeSet::new();
        for entry in glossary() {
            for form in std::iter::once(&entry.name).chain(&entry.also) {
                assert!(seen.insert(form.to_lowercase()), "{form} is there twice");
            }
        }
    }

    #[test]
    fn an_explanation_is_short_and_in_whole_sentences() {
        for Word { name, text, .. } in glossary() {
            assert!(!text.contains('\n') && text.ends_with('.'), "{name}");
            let sentences: Vec<&str> = text.split_inclusive(". ").collect();
            assert!(sentences.len() <= 2, "{name}: {text}");
            for sentence in sentences {
                assert!(sentence.split(' ').count() <= 25, "{name}: {sentence}");
            }
        }
    }
}
