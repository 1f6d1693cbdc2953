//! The cluster that a seed says.

use quorumscope_core::bandwidth::Bandwidth;
use quorumscope_core::machine::Protocol;
use quorumscope_core::raft::{Membership, PreVote};
use quorumscope_core::script::{Header, Percent, Setting, Span};
use quorumscope_core::search::draw_service_settings;
use quorumscope_core::sim::Settings;
use quorumscope_core::spec::Replication;
use quorumscope_core::time::Duration;

use super::Options;
use super::dice::{Beside, Dice};

/// Ensembles, and how often each is tried. Small ones break soonest.
const SIZES: [(u64, u16); 9] = [
    (42, 3),
    (25, 5),
    (10, 4),
    (6, 2),
    (4, 7),
    (4, 1),
    (3, 6),
    (3, 8),
    (3, 9),
];

/// The sizes of a cluster with the page's defaults. The page itself begins with five servers.
const USUAL_SIZES: [(u64, u16); 3] = [(30, 3), (20, 4), (50, 5)];

/// How many entries a message holds: one at a time, entries of different terms travel apart.
const BATCHES: [(u64, u32); 3] = [(50, 1), (20, 2), (30, 64)];

/// How long messages take, in milliseconds; as the settings say if nothing is said. What a lease
/// allows shows only where an election is short beside an election timeout.
const LATENCIES: [(u64, Option<(u64, u64)>); 3] =
    [(60, None), (25, Some((1, 3))), (15, Some((2, 40)))];

/// By how many parts of a hundred clocks may be wrong where leases count on it.
const DRIFTS: [u32; 4] = [1, 5, 20, 30];

/// How wrong the clocks of a run are made.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Clocks {
    /// They run this much faster or slower than true time at most, in parts per million.
    pub(crate) drift_ppm: u32,
    /// Whether leaders read under leases, which count on them.
    pub(crate) leases: bool,
}

impl Clocks {
    /// A lease is worth what the clocks are: where leaders read under leases, clocks drift as far as the
    /// settings say and no further. Where nothing needs a clock for safety, clocks are bad. The time of
    /// day jumps in every run, for nothing goes by it.
    pub(crate) fn of(header: &Header) -> Self {
        let settings = header
            .world()
            .expect("the names of rules were checked before")
            .raft;
        let leases = settings.lease_reads;
        Self {
            drift_ppm: if leases {
                settings.max_drift_ppm
            } else {
                300_000
            },
            leases,
        }
    }

    /// How fast a clock runs from now on: as wrong as it may be, or anything in between.
    pub(crate) fn drift(self, dice: &mut Dice) -> i32 {
        let most = i64::from(self.drift_ppm);
        let ppm = match dice.below(4) {
            0 => -most,
            1 => most,
            _ => dice.below(2 * most as u64 + 1) as i64 - most,
        };
        ppm as i32
    }
}

/// Whether a seed keeps every setting at its default, as most readers do. Drawn settings would hardly ever all be the
/// defaults at once.
pub(crate) fn has_defaults(seed: u64, protocol: Protocol) -> bool {
    seed % 3 == 2 && protocol.spec().replication != Replication::Own
}

/// The session that a client asks for if it must keep it. The default suits the default settings. Drawn settings have
/// slower disks and longer limits, so they get the longest session that a server grants.
pub(crate) fn session_timeout(settings: &Settings) -> Duration {
    if has_defaults(settings.seed, settings.protocol) {
        settings.session_timeout
    } else {
        settings.session_timeouts().1
    }
}

/// A cluster without any setting.
pub(crate) fn default_header(seed: u64, options: &Options, dice: &mut Dice) -> Header {
    let size = dice.weighted(&USUAL_SIZES);
    Header {
        protocol: options.protocol,
        servers: options.servers.unwrap_or(size),
        seed,
        rules_off: options.off.clone(),
        ..Header::default()
    }
}

/// Draws a cluster.
pub(crate) fn header(seed: u64, options: &Options, dice: &mut Dice) -> Header {
    let size = dice.weighted(&SIZES);
    let sizes = &options.protocol.spec().manual.servers;
    let size = size.clamp(*sizes.start(), *sizes.end());
    let mut settings = Vec::new();
    network(&mut settings, dice);
    timing(&mut settings, dice);
    membership(&mut settings, dice);
    elections(&mut settings, dice);
    logs(&mut settings, dice);
    match options.protocol.spec().replication {
        Replication::Zab => histories(&mut settings, dice),
        Replication::Own => timeouts(&mut settings, dice),
        Replication::Raft => {}
    }
    hardware(&mut settings, &mut Beside::Settings.dice(seed));
    settings.retain(|setting| setting.applies_to(options.protocol));
    let mut header = Header {
        protocol: options.protocol,
        servers: options.servers.unwrap_or(size),
        seed,
        settings,
        rules_off: options.off.clone(),
        ..Header::default()
    };
    draw_service_settings(&mut header);
    header
}

/// Three runs of four have a network that is more or less unreliable.
fn network(settings: &mut Vec<Setting>, dice: &mut Dice) {
    let unreliable = dice.percent(75);
    let mut up_to = |most_ppm: u64| {
        let share = Percent::from_ppm(dice.below(most_ppm + 1) as u32);
        (dice.percent(70) && unreliable).then_some(share)
    };
    settings.extend(up_to(100_000).map(Setting::Loss));
    settings.extend(up_to(150_000).map(Setting::Duplicate));
    settings.extend(up_to(200_000).map(Setting::Reorder));
    let latency = dice.weighted(&LATENCIES);
    settings.extend(latency.map(|(least, most)| {
        let ends = [least, most].map(Duration::from_millis);
        Setting::Latency(Span::new(ends[0], ends[1]))
    }));
    // Where most messages overtake others, a leader gets on by little more than a message a round
    // trip: with one entry in each, a backlog outlasts any patience.
    let overtaking = latency.is_some_and(|(least, most)| most > 2 * least + 1);
    let batch = dice.weighted(&BATCHES);
    settings.push(Setting::Batch(if overtaking { 64 } else { batch }));
}

/// Disks and election timers. A narrow span of timeouts makes servers stand at once; with disks so
/// slow that a vote takes as long, they would hardly ever elect anyone.
fn timing(settings: &mut Vec<Setting>, dice: &mut Dice) {
    let slow_disks = dice.percent(40);
    let storage = dice.span(200, 30_000);
    if slow_disks {
        settings.push(Setting::Storage(storage));
    }
    if dice.percent(30) && !slow_disks {
        let least = Duration::from_millis(150);
        let most = least + Duration::from_millis(20);
        settings.push(Setting::ElectionTimeout(Span::new(least, most)));
    }
}

fn membership(settings: &mut Vec<Setting>, dice: &mut Dice) {
    if dice.percent(50) {
        settings.push(Setting::CatchUpFirst(false));
    }
    if dice.percent(20) {
        settings.push(Setting::StepDownOnRemoval(false));
    }
    let memberships = [
        (60, Membership::JointWhenNeeded),
        (15, Membership::AlwaysJoint),
        (25, Membership::SingleServer),
    ];
    settings.push(Setting::Membership(dice.weighted(&memberships)));
    settings.push(Setting::Reconfig(dice.percent(50)));
}

/// How much is on its way to one follower, and how soon a snapshot stands for it. A server that was
/// removed and does not know it deposes every leader within a few election timeouts, unless voters
/// are loyal: only then is there time for a snapshot in many pieces.
fn logs(settings: &mut Vec<Setting>, dice: &mut Dice) {
    settings.push(Setting::Inflight(dice.one(&[4, 16, 16])));
    settings.push(Setting::InflightBytes(dice.one(&[2_000, 1 << 20, 1 << 20])));
    settings.push(Setting::Uncommitted(dice.one(&[0, 0, 2_000])));
    settings.push(Setting::SnapshotEvery(dice.one(&[0, 0, 4, 20, 100])));
    settings.push(Setting::SnapshotKeep(dice.one(&[0, 4, 20])));
    let chunk = dice.one(&[300, 1_000, 4_096]);
    let loyal = settings.contains(&Setting::CheckQuorum(true));
    settings.push(Setting::SnapshotChunk(if loyal { chunk } else { 4_096 }));
}

/// Under Zab: how much of its history a leader hands on transaction by transaction, how soon a
/// snapshot stands for it, and how soon an epoch has no zxid left.
fn histories(settings: &mut Vec<Setting>, dice: &mut Dice) {
    settings.push(Setting::CommittedLog(dice.one(&[2, 10, 500])));
    settings.push(Setting::LogSyncLimit(dice.one(&[0, 500, 1 << 20])));
    settings.push(Setting::SnapCount(dice.one(&[4, 20, 10_000])));
    settings.push(Setting::SnapshotsKept(dice.one(&[1, 3])));
    settings.push(Setting::CounterLimit(dice.one(&[20, u32::MAX, u32::MAX])));
    settings.push(Setting::SyncLimit(dice.one(&[2, 3, 5])));
}

/// For small systems: long links in some runs, and timeouts that leave time for an answer. Paxos keeps its default,
/// because a proposer must find the right timeout by backing off.
fn timeouts(settings: &mut Vec<Setting>, dice: &mut Dice) {
    if dice.percent(15) {
        let [least, most] = [80, 100].map(Duration::from_millis);
        settings.retain(|setting| !matches!(setting, Setting::Latency(_)));
        settings.push(Setting::Latency(Span::new(least, most)));
    }
    let mut world = Settings::default();
    for setting in &*settings {
        setting.apply(&mut world);
    }
    let answer = (world.link.latency.1 + world.storage) * 2 + world.timeouts.heartbeat;
    let timeouts = [
        Setting::VoteTimeout,
        Setting::DecisionTimeout,
        Setting::DecisionResend,
        Setting::FailoverTimeout,
    ];
    settings.extend(timeouts.map(|timeout| timeout(answer * dice.one(&[1, 2, 3]))));
}

/// Links and disks with a bandwidth, in some runs, and what else can be set without changing the rest.
fn hardware(settings: &mut Vec<Setting>, dice: &mut Dice) {
    let bandwidth = Bandwidth::new(dice.one(&[100_000, 1_000_000]));
    if dice.percent(10) {
        settings.push(Setting::Bandwidth(bandwidth));
    }
    if dice.percent(10) {
        settings.push(Setting::DiskBandwidth(bandwidth));
    }
    if dice.percent(20) {
        settings.push(Setting::QuorumSync(true));
    }
    let strict = dice.percent(20);
    for setting in &mut *settings {
        if *setting == Setting::PreVote(PreVote::On) && strict {
            *setting = Setting::PreVote(PreVote::Strict);
        }
    }
    if dice.percent(10) {
        settings.push(Setting::IgnoreOutsiders(false));
    }
    if dice.percent(10) {
        settings.push(Setting::ShuffleServers(false));
    }
}

/// Every combination of pre-vote, check-quorum and leases that can work. Most runs get the first two, because without them
/// a lasting fault of one server can excuse the others from all progress.
fn elections(settings: &mut Vec<Setting>, dice: &mut Dice) {
    settings.push(Setting::PreVote(if dice.percent(88) {
        PreVote::On
    } else {
        PreVote::Off
    }));
    let check_quorum = dice.percent(88);
    settings.push(Setting::CheckQuorum(check_quorum));
    let drift = Percent::from_ppm(dice.one(&DRIFTS) * 10_000);
    if dice.percent(45) && check_quorum {
        settings.push(Setting::LeaseReads(true));
        settings.push(Setting::MaxDrift(drift));
    }
}
