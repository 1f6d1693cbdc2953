//! How figures ran when they were written, to be compared with how a later release runs them.

use std::collections::BTreeMap;
use std::hash::Hasher;
use std::path::Path;

use quorumscope_core::digest::{Digest, PortableHasher};
use quorumscope_core::history::{BEHAVIOUR, Player, RELEASE, Replay, is_comparable, release_of};
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;
use quorumscope_core::view::{digest_of, state_of};
use serde::{Deserialize, Serialize};

use crate::source::{MAX_FILE_BYTES, read_path};

/// How long a run goes on behind its script: a reader presses play there.
const AFTERWARDS: Duration = Duration::from_secs(5);

/// How a figure or a script ran.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Ran {
    /// The digest of what it was made of. An author who changes it expects another run.
    script: String,
    /// The digest of the cluster at the end.
    digest: String,
    /// What the cluster was at the end, in words.
    state: String,
    /// The right answers of its questions.
    answers: Vec<String>,
    /// The cluster at the end, for a saved digest of any version to be compared with.
    #[serde(skip)]
    world: Option<World>,
    /// The digests that an earlier release may have saved for the same script.
    #[serde(skip)]
    script_variants: Vec<String>,
}

/// How all figures ran, by page and name.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Record {
    behaviour: u32,
    figures: BTreeMap<String, Ran>,
}

/// How a run differs from its record, in words.
#[derive(PartialEq, Eq, Debug)]
pub(crate) enum Difference {
    /// The digest or a right answer has changed.
    Certain(String),
    /// The digests cannot be compared, and the state line has other words.
    Possible(String),
}

impl Ran {
    /// How a run of `source` came out, `run` being the run at the end of its script.
    pub(crate) fn of(source: &str, run: &Player, answers: Vec<String>) -> Self {
        let mut run = run.clone();
        run.go_on();
        run.advance(AFTERWARDS);
        let state = state_of(run.world()).into_iter().next();
        Self {
            script: source_digest(source).to_string(),
            digest: digest_of(run.world()).to_string(),
            state: state.map_or_else(String::new, |sentence| sentence.to_string()),
            answers,
            world: Some(run.world().clone()),
            script_variants: variant_digests(source),
        }
    }
}

/// The digest of a script. The bytes are spelled out, because another compiler may hash a `str` differently.
fn source_digest(source: &str) -> Digest {
    let mut hasher = PortableHasher::default();
    hasher.write(source.as_bytes());
    hasher.write_u8(0xff);
    Digest(hasher.finish())
}

/// The digests of a script with either line end, with and without a byte-order mark. Release ac2cf1b hashed files as
/// they were saved.
fn variant_digests(source: &str) -> Vec<String> {
    let crlf = source.replace('\n', "\r\n");
    let texts = ["", "\u{feff}"].map(|bom| [format!("{bom}{source}"), format!("{bom}{crlf}")]);
    let texts = texts.iter().flatten();
    texts.map(|text| source_digest(text).to_string()).collect()
}

impl Record {
    /// A record of nothing yet, by this release.
    pub(crate) const fn new() -> Self {
        Self {
            behaviour: BEHAVIOUR,
            figures: BTreeMap::new(),
        }
    }

    pub(crate) fn read(file: &Path) -> Result<Self, String> {
        let text = read_path(file, MAX_FILE_BYTES);
        let text = text.map_err(|error| format!("{}: {error}", file.display()))?;
        serde_json::from_str(&text).map_err(|error| {
            let what = "this file was not written by `quorumscope check --save`";
            format!("{}:{}: {what}: {error}", file.display(), error.line())
        })
    }

    /// Whether a text is a record, and holds nothing else.
    pub(crate) fn is_all_of(text: &str) -> bool {
        let known = serde_json::from_str::<Self>(text).and_then(serde_json::to_value);
        known.is_ok_and(|known| text.parse().ok() == Some(known))
    }

    pub(crate) fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).expect("a record has names for all it holds") + "\n"
    }

    pub(crate) fn add(&mut self, name: String, ran: Ran) {
        self.figures.insert(name, Ran { world: None, ..ran });
    }

    /// How a run compares with the one that was recorded under its name. Nothing if it runs the same, or if its author
    /// has changed it.
    pub(crate) fn difference(&self, name: &str, now: &Ran) -> Option<Difference> {
        let then = self.figures.get(name)?;
        if !now.script_variants.contains(&then.script) {
            return None;
        }
        let saved = Digest(u64::from_str_radix(&then.digest, 16).unwrap_or_default());
        let replay = Replay::compare(self.behaviour, saved, now.world.as_ref()?);
        let states = (then.state != now.state)
            .then(|| format!(" It ended with: {} Now: {}", then.state, now.state));
        if replay != Replay::Changed && then.answers == now.answers {
            // A release may reword the state line, so other words prove nothing.
            let states = states.filter(|_| replay == Replay::Unverified)?;
            return Some(Difference::Possible(format!(
                "Its final state is worded differently, which need not mean another run.{states}"
            )));
        }
        let mut what = format!(
            "This runs differently than when it was saved ({} then, release {RELEASE} now).",
            release_of(self.behaviour)
        );
        if then.answers != now.answers {
            let [then, now] = [then, now].map(|ran| ran.answers.join(", "));
            what = format!("{what} The right answer was {then}, and now it is {now}.");
        }
        what += &states.unwrap_or_else(|| {
            let details = match replay {
                Replay::Changed => {
                    " The difference lies in details such as terms, logs or clients."
                }
                _ => "",
            };
            format!(" Then and now, it ends with: {}{details}", now.state)
        });
        Some(Difference::Certain(
            what + " See whether the text around it is still true, then save again.",
        ))
    }

    /// Says what cannot be compared, if the record has digests that this release cannot compute.
    pub(crate) fn notice(&self) -> Option<String> {
        (!is_comparable(self.behaviour)).then(|| {
            format!(
                "This record was saved with {}. Release {RELEASE} cannot compare its digests, so it compares only \
                 the right answers and the words for each final state.",
                release_of(self.behaviour)
            )
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ran(source: &str) -> Ran {
        Ran::of(
            source,
            &Player::open(source).unwrap(),
            vec!["“S1”".to_owned()],
        )
    }

    #[test]
    fn only_a_run_that_its_author_did_not_change_is_named() {
        let mut record = Record::new();
        let now = ran("servers 3\nseed 3");
        record.add("a.md#one".to_owned(), now.clone());
        assert_eq!(record.difference("a.md#one", &now), None);
        assert_eq!(record.difference("a.md#two", &now), None);
        assert_eq!(
            record.difference("a.md#one", &ran("servers 3\nseed 4")),
            None
        );
        let differs = Ran {
            world: ran("servers 3\nseed 4").world,
            state: "No leader.".to_owned(),
            ..now.clone()
        };
        let states = format!("It ended with: {} Now: No leader.", now.state);
        let found = record.difference("a.md#one", &differs);
        assert!(
            matches!(&found, Some(Difference::Certain(what)) if what.contains(&states)),
            "{found:?}"
        );
        assert_eq!(record.notice(), None);
        let state = now.state.clone();
        let found = record.difference("a.md#one", &Ran { state, ..differs });
        assert!(
            matches!(&found, Some(Difference::Certain(what)) if what.contains(&now.state)),
            "{found:?}"
        );
    }

    #[test]
    fn without_comparable_digests_only_another_answer_is_certain() {
        let now = ran("servers 3\nseed 3");
        let difference = |state: &str, answer: &str| {
            let mut record = Record::new();
            record.behaviour = 9;
            let then = Ran {
                digest: "0123456789abcdef".to_owned(),
                state: state.to_owned(),
                answers: vec![answer.to_owned()],
                ..now.clone()
            };
            record.add("one".to_owned(), then);
            record.difference("one", &now)
        };
        assert_eq!(difference(&now.state, "“S1”"), None);
        let reworded = difference("S1 leads.", "“S1”");
        assert!(matches!(reworded, Some(Difference::Possible(_))));
        let answered = difference(&now.state, "“S2”");
        assert!(matches!(answered, Some(Difference::Certain(_))));
    }
}
