//! Compares a real outcome with those of the simulator, apart from the intended differences.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::path::PathBuf;

use quorumscope_core::script::{Protocol, Script};

use crate::outcome::Outcome;
use crate::play::play;
use crate::playable::Case;
use crate::scripts::root;
use crate::simulated::Simulated;

/// How many seeds are tried for a real outcome. Most outcomes are those of the first seed.
const SEEDS: u64 = 100;

fn file(name: &str) -> PathBuf {
    root().join("tests/data/ensemble").join(name)
}

/// The real outcomes by the names of their scripts, each with the digest of the script that was played.
pub(crate) struct Recorded(pub(crate) BTreeMap<String, (String, Outcome)>);

impl Recorded {
    pub(crate) fn read() -> Self {
        let text = fs::read_to_string(file("outcomes.txt")).unwrap();
        let blocks = text.split("\n== ").skip(1).map(|block| {
            let mut lines = block.lines();
            let (name, digest) = lines.next().unwrap().split_once(' ').unwrap();
            (name.to_owned(), (digest.to_owned(), Outcome::read(lines)))
        });
        Self(blocks.collect())
    }

    pub(crate) fn write(&self) {
        let mut text = "# Outcomes of Debian's ZooKeeper 3.8.0. docs/development/testing.md says how to record them.\n".to_owned();
        for (name, (digest, outcome)) in &self.0 {
            write!(text, "\n== {name} {digest}\n{outcome}").unwrap();
        }
        fs::write(file("outcomes.txt"), text).unwrap();
    }

    /// The outcome of this script, unless the script has changed since.
    pub(crate) fn of(&self, case: &Case) -> Option<&Outcome> {
        let (digest, outcome) = self.0.get(&case.name)?;
        (*digest == case.digest()).then_some(outcome)
    }
}

/// The parts of an outcome that may differ, by the name of the script and that of the protocol.
pub(crate) struct Intended(pub(crate) BTreeMap<(String, String), BTreeSet<String>>);

impl Intended {
    pub(crate) fn read() -> Self {
        let text = fs::read_to_string(file("differences.txt")).unwrap();
        let lines = text
            .lines()
            .filter(|line| !line.is_empty() && !line.starts_with('#'));
        let entries = lines.map(|line| {
            let (subject, parts) = line.split_once(": ").unwrap();
            let (name, protocol) = subject.split_once(" under ").unwrap();
            (
                (name.to_owned(), protocol.to_owned()),
                parts.split(", ").map(str::to_owned).collect(),
            )
        });
        Self(entries.collect())
    }

    fn of(&self, case: &Case, protocol: Protocol) -> BTreeSet<String> {
        let key = (case.name.clone(), protocol.to_string());
        self.0.get(&key).cloned().unwrap_or_default()
    }

    /// What is wrong if no seed has this real outcome as a whole, for each protocol.
    pub(crate) fn complaints(&self, case: &Case, real: &Outcome) -> Vec<String> {
        let scripts = [&case.zab].into_iter().chain(&case.raft);
        let complaints = scripts.filter_map(|script| {
            let protocol = script.header.protocol;
            let differences = closest(script, real, &self.of(case, protocol))?;
            Some(format!("{} under {protocol}{differences}", case.name))
        });
        complaints.collect()
    }

    /// The protocols under which a difference is listed, although some seed has the real outcome.
    pub(crate) fn needless(&self, case: &Case, real: &Outcome) -> Vec<String> {
        let scripts = [&case.zab].into_iter().chain(&case.raft);
        let listed = scripts.filter(|script| {
            let parts = self.of(case, script.header.protocol);
            !parts.is_empty() && !parts.contains("by chance")
        });
        let agreeing = listed.filter(|script| closest(script, real, &BTreeSet::new()).is_none());
        agreeing
            .map(|script| format!("{} under {}", case.name, script.header.protocol))
            .collect()
    }
}

/// How the closest seed differs from the real outcome, if every seed does.
fn closest(script: &Script, real: &Outcome, excused: &BTreeSet<String>) -> Option<String> {
    let comparable = |outcome: Outcome| match script.header.protocol {
        Protocol::Zab => outcome,
        _ => outcome.of_service(),
    };
    let real = comparable(real.clone());
    let mut misses = Vec::new();
    for seed in 1..=SEEDS {
        let ours = comparable(play(script, &mut Simulated::new(&script.header, seed)));
        let parts = &real.differences(&ours) - excused;
        if parts.is_empty() {
            return None;
        }
        misses.push((parts, seed, ours));
    }
    let (parts, seed, ours) = misses.iter().min_by_key(|(parts, ..)| parts.len())?;
    let lines = parts.iter().map(|part| {
        format!(
            "\n  {part}\n    real:    {}\n    seed {seed:2}: {}",
            real.part(part),
            ours.part(part)
        )
    });
    Some(lines.collect::<Vec<_>>().concat())
}
