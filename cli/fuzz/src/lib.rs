//! Random runs: clusters, faults and clients made up from a seed, with every invariant watching.
//!
//! A run of Raft or Zab has these phases:
//!
//! 1. The `adversary` does its worst while the clients work. Two seeds of three use only a `subset` of its faults.
//! 2. Only a `majority` is repaired, and must serve the old clients while the other faults last. An `outage` follows,
//!    in which no majority exists and no session may expire.
//! 3. All faults end, and the cluster must come back to life: `calm`.
//! 4. The cluster must bear what happens to a healthy one, such as a silent server: `endurance`.
//! 5. In one run of three, an operator carries out `procedures`.
//!
//! Every second seed then gives the same cluster a `quiet` run, with clients that only wait.
//!
//! `small` runs the other systems. Whatever goes wrong is a [`Finding`], with the run as a script that shows it again.
//! A demand that the real system would fail, too, has an [`Excuse`] instead.

mod clients;
mod dice;
mod faults;
pub mod millis;
mod plan;
pub mod pool;
mod quiet;
mod recovery;
mod requests;
mod seeds;
mod small;
mod subset;
mod trial;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use quorumscope_core::machine::Protocol;
use quorumscope_core::script::Setting;
use quorumscope_core::time::{Duration, Time};
#[cfg(test)]
use quorumscope_sample as sample;
use serde::{Deserialize, Serialize};

pub use recovery::excuses::Excuse;
pub use seeds::{Seeds, Share};
pub use trial::{record_for_trace, record_seed, run_seed, script_of_seed, shows};

/// What a fuzzer varies, besides what the seed says.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Options {
    /// What the servers run.
    pub protocol: Protocol,
    /// How many servers there are; the seed says when it is not said.
    pub servers: Option<u16>,
    /// How long the faults go on, in simulated time.
    pub duration: Duration,
    /// The rules that are switched off.
    pub off: Vec<String>,
    /// Settings that every run has, after those that its seed draws.
    pub settings: Vec<Setting>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            protocol: Protocol::default(),
            servers: None,
            duration: Duration::from_secs(8),
            off: Vec::new(),
            settings: Vec::new(),
        }
    }
}

/// Something that went wrong in a run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Finding {
    /// The seed of the run.
    pub seed: u64,
    /// The property that was violated.
    pub property: String,
    /// The simulated time of the violation.
    #[serde(with = "millis")]
    pub time: Time,
    /// What happened, in one sentence without its full stop.
    pub what: String,
    /// The run as a script that shows it again.
    pub script: String,
}

/// What one run came to.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Outcome {
    /// How much happened.
    pub tally: Tally,
    /// What went wrong.
    pub finding: Option<Finding>,
    /// The causes for which the run was allowed to fail a demand.
    pub excuses: BTreeSet<Excuse>,
}

/// How much happened in runs.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub struct Tally {
    /// How many runs there were.
    pub runs: u64,
    /// How many events.
    pub events: u64,
    /// How much simulated time passed.
    #[serde(with = "millis")]
    pub simulated: Duration,
    /// How many faults and acts of clients.
    pub commands: u64,
    /// How many leaders were elected.
    pub leaders: u64,
    /// How many entries or transactions were committed, at the server of each run that knew of most.
    pub entries: u64,
    /// How many operations of clients were answered.
    pub answers: u64,
    /// How many of them were linearizable reads.
    pub reads: u64,
    /// How many recipes came to have what they are for, or to their end.
    pub recipes: u64,
    /// In how many runs a check gave up.
    #[serde(default)]
    pub undecided: u64,
    /// How many runs had an [`Excuse`] for a demand that they failed.
    #[serde(default)]
    pub excused: u64,
}

impl Tally {
    /// Adds what happened in other runs.
    pub fn add(&mut self, other: &Self) {
        self.runs += other.runs;
        self.events += other.events;
        self.simulated = self.simulated + other.simulated;
        self.commands += other.commands;
        self.leaders += other.leaders;
        self.entries += other.entries;
        self.answers += other.answers;
        self.reads += other.reads;
        self.recipes += other.recipes;
        self.undecided += other.undecided;
        self.excused += other.excused;
    }
}

/// What a whole range of seeds came to.
#[derive(Clone, Debug, Default)]
pub struct Summary {
    /// How much happened.
    pub tally: Tally,
    /// What went wrong, by seed.
    pub findings: BTreeMap<u64, Finding>,
}

/// Runs every seed of a half-open range, on as many threads as there are cores. Unless
/// `keep_going`, ends with the lowest seed that goes wrong; a range comes to the same whatever the
/// number of threads. `after_each` is told of every run as it ends.
pub fn run_seeds(
    seeds: Range<u64>,
    options: &Options,
    keep_going: bool,
    after_each: impl Fn(&Outcome) + Sync,
) -> Summary {
    let mut summary = Summary::default();
    let seeds = Seeds::new(&seeds, Share::WHOLE);
    let take = |seed, outcome: Outcome| {
        summary.tally.add(&outcome.tally);
        let finding = outcome.finding.map(|finding| (seed, finding));
        summary.findings.extend(finding);
    };
    pool::run(
        &seeds,
        0,
        |seed| run_seed(seed, options),
        keep_going,
        after_each,
        take,
    );
    summary
}
