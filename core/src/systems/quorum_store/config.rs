//! The settings, and what follows from them: where a key lives, and what the store promises.

use super::Rules;
use super::version::Resolution;
use crate::ids::ServerId;
use crate::kit::UP_TO_A_MINUTE;
use crate::rules::Switches;
use crate::sim::Settings;
use crate::spec::{Call, Limit, SettingSpec};
use crate::time::Duration;

pub(super) const MAX_SERVERS: u16 = 13;
const COUNT: (u32, u32) = (1, MAX_SERVERS as u32);

const REPLICAS: SettingSpec =
    SettingSpec::count("replicas", 3, COUNT, "N: how many servers hold each key")
        .at_most(Limit::Servers);
const READ_QUORUM: SettingSpec = SettingSpec::count(
    "read-quorum",
    2,
    COUNT,
    "R: how many replies a read waits for",
)
.at_most(Limit::Setting(&REPLICAS));
const WRITE_QUORUM: SettingSpec = SettingSpec::count(
    "write-quorum",
    2,
    COUNT,
    "W: how many replies a write waits for",
)
.at_most(Limit::Setting(&REPLICAS));
const SLOPPY: SettingSpec = SettingSpec::switch(
    "sloppy",
    false,
    "Whether other servers stand in for silent replicas",
);
const LAST_WRITER_WINS: SettingSpec = SettingSpec::switch(
    "last-writer-wins",
    false,
    "Whether only the version with the highest clock time stays",
);
const QUORUM_TIMEOUT: SettingSpec = SettingSpec::duration(
    "quorum-timeout",
    Duration::from_millis(400),
    (Duration::from_millis(4), UP_TO_A_MINUTE.1),
    "How long a coordinator waits for a quorum; it asks again after each quarter",
);
const ANTI_ENTROPY: SettingSpec = SettingSpec::duration(
    "anti-entropy",
    Duration::from_secs(1),
    UP_TO_A_MINUTE,
    "How often a server sends its copies to the other replicas, and hands hints back",
);

const TOMBSTONE_GRACE: SettingSpec = SettingSpec::duration(
    "tombstone-grace",
    Duration::ZERO,
    (Duration::ZERO, UP_TO_A_MINUTE.1),
    "How long a replica keeps a tombstone; 0ms for ever",
);

pub(super) const SETTINGS: &[&SettingSpec] = &[
    &REPLICAS,
    &READ_QUORUM,
    &WRITE_QUORUM,
    &SLOPPY,
    &LAST_WRITER_WINS,
    &QUORUM_TIMEOUT,
    &ANTI_ENTROPY,
    &TOMBSTONE_GRACE,
];

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Config {
    servers: u16,
    pub(super) n: usize,
    pub(super) r: usize,
    pub(super) w: usize,
    pub(super) sloppy: bool,
    pub(super) last_writer_wins: bool,
    pub(super) timeout: Duration,
    pub(super) anti_entropy: Duration,
    /// How long a tombstone is kept, unless that is for ever.
    pub(super) tombstone_grace: Option<Duration>,
    pub(super) rules: Rules,
}

impl Config {
    pub(super) fn of(settings: &Settings) -> Self {
        let own = &settings.service;
        Self {
            servers: settings.servers,
            n: own.count(&REPLICAS) as usize,
            r: own.count(&READ_QUORUM) as usize,
            w: own.count(&WRITE_QUORUM) as usize,
            sloppy: own.switch(&SLOPPY),
            last_writer_wins: own.switch(&LAST_WRITER_WINS),
            timeout: own.duration(&QUORUM_TIMEOUT),
            anti_entropy: own.duration(&ANTI_ENTROPY),
            tombstone_grace: Some(own.duration(&TOMBSTONE_GRACE))
                .filter(|grace| *grace > Duration::ZERO),
            rules: Rules::without(&settings.system_rules_off),
        }
    }

    /// All servers, clockwise from the key's place (Dynamo §4.3). The hash is one that a reader can work out.
    pub(super) fn preference_list(&self, key: &str) -> impl Iterator<Item = ServerId> + use<> {
        let servers = self.servers;
        let first = key
            .bytes()
            .fold(0, |sum, byte| (sum + u16::from(byte)) % servers);
        (0..servers).map(move |step| ServerId::new((first + step) % servers + 1))
    }

    pub(super) fn replicas(&self, key: &str) -> impl Iterator<Item = ServerId> + use<> {
        self.preference_list(key).take(self.n)
    }

    /// How the servers resolve conflicts.
    pub(super) const fn resolution(&self) -> Resolution {
        if !self.last_writer_wins && self.rules.keep_conflicting_versions {
            Resolution::VectorClocks
        } else if self.rules.break_ties_by_writer {
            Resolution::LastWriter
        } else {
            Resolution::LastWriterWithTies
        }
    }

    /// How the settings say that conflicts are resolved, whichever rules are off.
    pub(super) const fn promised_resolution(&self) -> Resolution {
        if self.last_writer_wins {
            Resolution::LastWriter
        } else {
            Resolution::VectorClocks
        }
    }

    /// The R or W of one request.
    pub(super) fn quorum(&self, call: &Call) -> usize {
        let usual = if call.name() == "get" { self.r } else { self.w };
        let own = call.integer("--r").or(call.integer("--w"));
        own.map_or(usual, |own| own as usize)
    }

    /// Whether any two quorums of these sizes share a server.
    pub(super) const fn meet(&self, one: usize, other: usize) -> bool {
        !self.sloppy && one + other > self.n
    }
}
