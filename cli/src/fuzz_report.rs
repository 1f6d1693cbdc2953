//! What runs have come to, as a file that other machines' results are added to.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use quorumscope_core::digest::Digest;
use quorumscope_core::history::RELEASE;
use quorumscope_core::machine::Protocol;
use quorumscope_core::script::Setting;
use quorumscope_core::spec::Ability;
use quorumscope_core::systems::System;
use quorumscope_core::time;
use quorumscope_fuzz::{Excuse, Finding, Options, Outcome, Seeds, Tally, millis, run_seed};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::source::{self, MAX_FILE_BYTES, ReadError};

/// Raised when a field changes its meaning or goes away.
const VERSION: u32 = 1;

/// What the runs of some seeds have come to.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) struct Report {
    version: u32,
    /// What the seeds mean.
    runs: Runs,
    /// Whether different releases ran the seeds.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    mixed_releases: bool,
    /// The seeds, with how far they have been run.
    pub(crate) parts: Vec<Part>,
    /// How long it took, in seconds, on one machine after the other.
    seconds: f64,
    /// How much happened.
    pub(crate) tally: Tally,
    /// What went wrong, in the order of the seeds.
    pub(crate) findings: Vec<Finding>,
    /// The seeds in which a check gave up, in order. Results up to 0.1.5 only count them.
    #[serde(default)]
    pub(crate) undecided_seeds: Vec<u64>,
    /// The excused runs by their cause. A run with several causes counts for each.
    #[serde(default)]
    pub(crate) excuses: BTreeMap<Excuse, Excused>,
}

/// The runs that one cause has excused.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Excused {
    pub(crate) runs: u64,
    /// The lowest seed among them, so that a reader can look at an example.
    pub(crate) first_seed: u64,
}

/// What a seed means: the same seed is another run under other options, or in another release.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct Runs {
    protocol: String,
    servers: Option<u16>,
    #[serde(with = "millis")]
    duration: time::Duration,
    off: Vec<String>,
    /// The values of `--variant`, `--no-op` and `--fast-backtracking` by their names, where they are not the defaults.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    settings: BTreeMap<String, String>,
    /// Of what happens in one short run: it tells releases apart.
    sample: String,
    /// The release that ran the first seeds; empty in results of ac2cf1b.
    #[serde(default)]
    release: String,
}

/// Seeds, and how far they have been run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Part {
    #[serde(flatten)]
    pub(crate) seeds: Seeds,
    /// How many have been run, the lowest first.
    pub(crate) done: u64,
    /// Whether no more are to be run: all have been, or one went wrong and that was enough.
    pub(crate) complete: bool,
}

/// Why a result cannot be read, or is of no use here.
#[derive(Debug, Error)]
pub(crate) enum ResultError {
    /// The file cannot be read as text.
    #[error(transparent)]
    Read(#[from] ReadError),
    /// The file holds something else.
    #[error("this is not a result of `quorumscope fuzz`: {0}")]
    Json(#[from] serde_json::Error),
    /// It is of a later release.
    #[error("this result has format {0}, and this release reads format {VERSION}")]
    Version(u32),
    /// Its runs are others.
    #[error("this is the result of other runs: {0}")]
    OtherRuns(String),
    /// Its seeds have been counted.
    #[error("the seeds {0} are counted already")]
    Overlap(Seeds),
}

impl Report {
    /// Nothing has been run yet.
    pub(crate) fn new(seeds: Seeds, options: &Options) -> Self {
        let part = Part {
            seeds,
            done: 0,
            complete: seeds.count() == 0,
        };
        Self {
            version: VERSION,
            runs: Runs::of(options),
            mixed_releases: false,
            parts: vec![part],
            seconds: 0.0,
            tally: Tally::default(),
            findings: Vec::new(),
            undecided_seeds: Vec::new(),
            excuses: BTreeMap::new(),
        }
    }

    /// Reads a result.
    pub(crate) fn read(file: &Path) -> Result<Self, ResultError> {
        #[derive(Deserialize)]
        struct Versioned {
            version: u32,
        }
        let text = source::read_path(file, MAX_FILE_BYTES)?;
        let Versioned { version } = serde_json::from_str(&text)?;
        if version != VERSION {
            return Err(ResultError::Version(version));
        }
        Ok(serde_json::from_str(&text)?)
    }

    /// What a file holds of the same runs as this, or this if there is no file yet or nothing in it.
    pub(crate) fn resumed_from(self, file: &Path) -> Result<Self, ResultError> {
        if std::fs::metadata(file).map_or(true, |file| file.len() == 0) {
            return Ok(self);
        }
        let mut kept = Self::read(file)?;
        self.runs.must_be(&kept.runs)?;
        let seeds = |report: &Self| {
            report
                .parts
                .iter()
                .map(|part| part.seeds)
                .collect::<Vec<_>>()
        };
        if seeds(&self) != seeds(&kept) {
            let theirs = seeds(&kept).first().map(Seeds::to_string);
            return Err(ResultError::OtherRuns(format!(
                "it covers the seeds {}",
                theirs.unwrap_or_default()
            )));
        }
        let is_unfinished = kept.parts.iter().any(|part| !part.complete);
        kept.mixed_releases |= is_unfinished && self.runs != kept.runs;
        kept.warn_of_mixed_releases();
        Ok(kept)
    }

    /// Warns that the result is no statement about a single release.
    pub(crate) fn warn_of_mixed_releases(&self) {
        if self.mixed_releases {
            eprintln!(
                "warning: some seeds were run by another release, where the same seed may be another run"
            );
        }
    }

    /// The small system that the servers ran, if they ran one.
    pub(crate) fn system(&self) -> Option<System> {
        Protocol::of_name(&self.runs.protocol)?.system()
    }

    pub(crate) fn has_znodes(&self) -> bool {
        Protocol::of_name(&self.runs.protocol).is_none_or(|it| it.has(Ability::Znodes))
    }

    pub(crate) fn to_json(&self) -> String {
        let json = serde_json::to_string_pretty(self).expect("every key is text");
        json + "\n"
    }

    /// Takes in the outcome of the next seed. Unless `keep_going`, one that went wrong is the last.
    pub(crate) fn take(&mut self, outcome: Outcome, keep_going: bool) {
        self.tally.add(&outcome.tally);
        if let Some(part) = self.parts.first_mut() {
            let seed = part.seeds.nth(part.done);
            if outcome.tally.undecided > 0 {
                self.undecided_seeds.push(seed);
            }
            for cause in outcome.excuses {
                let run = Excused {
                    runs: 1,
                    first_seed: seed,
                };
                run.add_to(&mut self.excuses, cause);
            }
            part.done += 1;
            part.complete =
                part.done == part.seeds.count() || outcome.finding.is_some() && !keep_going;
        }
        self.findings.extend(outcome.finding);
    }

    /// Adds what other machines have found.
    pub(crate) fn add(&mut self, other: Self) -> Result<(), ResultError> {
        self.runs.must_be(&other.runs)?;
        let counted = |new: &&Part| {
            self.parts
                .iter()
                .any(|part| part.seeds.overlaps(&new.seeds))
        };
        if let Some(twice) = other.parts.iter().find(counted) {
            return Err(ResultError::Overlap(twice.seeds));
        }
        self.mixed_releases |= other.mixed_releases || self.runs != other.runs;
        self.parts.extend(other.parts);
        self.parts.sort_by_key(|part| part.seeds);
        self.seconds += other.seconds;
        self.tally.add(&other.tally);
        self.findings.extend(other.findings);
        self.findings.sort_by_key(|finding| finding.seed);
        self.undecided_seeds.extend(other.undecided_seeds);
        self.undecided_seeds.sort_unstable();
        for (cause, excused) in other.excuses {
            excused.add_to(&mut self.excuses, cause);
        }
        Ok(())
    }

    /// What is missing of the ranges that it has a share of, a sentence each.
    pub(crate) fn gaps(&self) -> Vec<String> {
        let mut ranges: BTreeMap<(u64, u64, u64), Vec<u64>> = BTreeMap::new();
        let mut gaps = Vec::new();
        for part in &self.parts {
            let Seeds { from, to, share } = part.seeds;
            ranges
                .entry((from, to, share.of))
                .or_default()
                .push(share.share);
            if !part.complete {
                let (done, count) = (part.done, part.seeds.count());
                gaps.push(format!(
                    "{} stopped after {done} of {count} seeds",
                    part.seeds
                ));
            }
        }
        for ((from, to, of), shares) in ranges {
            let missing = (0..of).filter(|share| !shares.contains(share));
            let missing: Vec<_> = missing.map(|share| format!("{share}/{of}")).collect();
            if !missing.is_empty() {
                gaps.push(format!("{} of {from}..{to} is missing", missing.join(", ")));
            }
        }
        gaps
    }

    pub(crate) fn took(&self) -> Duration {
        Duration::try_from_secs_f64(self.seconds).unwrap_or_default()
    }

    pub(crate) fn set_took(&mut self, took: Duration) {
        self.seconds = took.as_secs_f64();
    }
}

impl Excused {
    fn add_to(self, sums: &mut BTreeMap<Excuse, Self>, cause: Excuse) {
        let sum = sums.entry(cause).or_insert(Self { runs: 0, ..self });
        sum.runs += self.runs;
        sum.first_seed = sum.first_seed.min(self.first_seed);
    }
}

impl Runs {
    fn of(options: &Options) -> Self {
        let short = Options {
            duration: time::Duration::from_secs(1),
            // The samples of stored results were run without the settings.
            settings: Vec::new(),
            ..options.clone()
        };
        let named = |setting: &Setting| (setting.name().to_owned(), setting.value().to_string());
        Self {
            protocol: options.protocol.name().to_owned(),
            servers: options.servers,
            duration: options.duration,
            off: options.off.clone(),
            settings: options.settings.iter().map(named).collect(),
            sample: format!("{:016x}", Digest::of(&run_seed(0, &short).tally).0),
            release: RELEASE.to_owned(),
        }
    }

    fn must_be(&self, other: &Self) -> Result<(), ResultError> {
        let servers = |runs: &Self| runs.servers.map_or("any".into(), |count| count.to_string());
        let setting = |usual: Setting| {
            let value = |runs: &Self| {
                runs.settings
                    .get(usual.name())
                    .cloned()
                    .unwrap_or_else(|| usual.value().to_string())
            };
            (usual.name(), value(self), value(other))
        };
        let differs = [
            ("protocol", self.protocol.clone(), other.protocol.clone()),
            ("servers", servers(self), servers(other)),
            (
                "duration",
                self.duration.to_string(),
                other.duration.to_string(),
            ),
            ("off", self.off.join(" "), other.off.join(" ")),
            setting(Setting::Variant(None)),
            setting(Setting::NoOp(true)),
            setting(Setting::FastBacktracking(true)),
        ];
        let mut differs = differs.iter().filter(|(_, here, there)| here != there);
        match differs.next() {
            Some((what, here, there)) => Err(ResultError::OtherRuns(format!(
                "their --{what} is `{there}`, not `{here}`"
            ))),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorumscope_fuzz::Share;

    fn options() -> Options {
        Options {
            duration: time::Duration::from_millis(200),
            ..Options::default()
        }
    }

    fn share(text: &str) -> Report {
        let share: Share = text.parse().unwrap();
        Report::new(Seeds::new(&(0..10), share), &options())
    }

    fn outcome(seed: u64, is_wrong: bool) -> Outcome {
        let finding = Finding {
            seed,
            property: "liveness".into(),
            time: time::Time::from_micros(1_234_567),
            what: "nobody leads".into(),
            script: "quorumscope 1\n".into(),
        };
        Outcome {
            tally: Tally {
                runs: 1,
                undecided: u64::from(seed % 5 == 2),
                simulated: time::Duration::from_micros(1_000_001),
                ..Tally::default()
            },
            finding: is_wrong.then_some(finding),
            excuses: seed
                .is_multiple_of(2)
                .then_some(Excuse::DeafLeader)
                .into_iter()
                .collect(),
        }
    }

    #[test]
    fn results_of_all_shares_add_up_and_a_gap_is_named() {
        let mut all = share("1/3");
        for seed in [1, 4, 7] {
            all.take(outcome(seed, seed == 4), true);
        }
        assert_eq!(all.gaps(), ["0/3, 2/3 of 0..10 is missing"]);
        let mut first = share("0/3");
        first.take(outcome(0, true), false);
        all.add(first).unwrap();
        let mut last = share("2/3");
        last.take(outcome(2, false), true);
        all.add(last).unwrap();
        assert_eq!(all.gaps(), ["2/3 of 0..10 stopped after 1 of 3 seeds"]);
        assert_eq!(all.tally.runs, 5);
        let wrong: Vec<_> = all.findings.iter().map(|finding| finding.seed).collect();
        assert_eq!(wrong, [0, 4]);
        assert_eq!(all.undecided_seeds, [2, 7]);
        assert_eq!(
            serde_json::to_string(&all.excuses).unwrap(),
            r#"{"deaf_leader":{"runs":3,"first_seed":0}}"#
        );
        let again = all.add(share("0/3")).unwrap_err();
        assert!(
            again
                .to_string()
                .contains("0/3 of 0..10 are counted already")
        );
    }

    #[test]
    fn a_result_is_read_as_it_was_written_to_the_microsecond() {
        let mut report = share("0/1");
        report.take(outcome(0, true), true);
        report.set_took(Duration::from_millis(1_500));
        let read: Report = serde_json::from_str(&report.to_json()).unwrap();
        assert_eq!(read, report);
    }

    #[test]
    fn results_of_other_runs_are_refused_with_what_differs() {
        let other = Options {
            servers: Some(3),
            ..options()
        };
        let seeds = Seeds::new(&(20..30), Share::WHOLE);
        let error = share("0/1").add(Report::new(seeds, &other)).unwrap_err();
        assert!(
            error
                .to_string()
                .ends_with("their --servers is `3`, not `any`")
        );
    }

    #[test]
    fn a_sum_of_results_of_two_releases_is_marked() {
        let mut sum = share("0/3");
        sum.add(share("1/3")).unwrap();
        assert!(!sum.mixed_releases);
        let mut released = share("2/3");
        released.runs.sample = "another".into();
        sum.add(released).unwrap();
        assert!(sum.mixed_releases);
    }
}
