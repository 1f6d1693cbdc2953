//! The settings of a cluster: what `set NAME VALUE` in a header can say.
//!
//! A setting is one row of the table below. The field that the row names has its default.

use std::fmt;
use std::str::FromStr;

use super::Header;
use super::setting_value::{Count, Field, Kind, Switch, Value, Variant};
use super::value::{Percent, Span};
use crate::bandwidth::Bandwidth;
use crate::contract::System;
use crate::machine::{Known, Protocol};
use crate::raft::{self, Membership, PreVote};
use crate::script::names::Names;
use crate::script::parse::cursor::{Cursor, Parsed};
use crate::script::parse::error::Error;
use crate::sim::{self, Given, given};
use crate::spec::{Ability, ServiceSetting};
use crate::time::Duration;

const INSTANT: Duration = Duration::ZERO;
/// The least latency: an answer never arrives at the instant at which its question was sent.
const MICROSECOND: Duration = Duration::from_micros(1);
/// The least period: shorter ones drown a run in events.
const MILLISECOND: Duration = Duration::from_millis(1);
const MINUTE: Duration = Duration::from_secs(60);
const HOUR: Duration = Duration::from_secs(3_600);
/// The largest batch; more entries than a run can have in flight make no difference.
const MAX_BATCH: u32 = 10_000;
/// The most bytes of anything: no message or snapshot of a run is nearly as large.
const MAX_BYTES: u32 = 1 << 30;
/// The most entries of a log that a setting speaks of.
const MAX_ENTRIES: u32 = 1_000_000;
/// The most ticks, attempts or snapshots.
const MAX_TICKS: u32 = 1_000;
/// The largest factor of a backoff: ten doublings.
const MAX_BACKOFF: u32 = 1_024;

/// What errors call the value of `observers`.
pub(in crate::script) const OBSERVERS: &str = "the number of observers";

/// Makes all that is known of a setting from its row: `Variant "name" under Protocol: Kind(bounds) in field, "text";`.
/// `under Service` is a setting of ZooKeeper's service, which small systems do not have. A setting that every system has
/// says nothing.
macro_rules! settings {
    ($($variant:ident $name:literal $(under $protocol:ident $(($system:ident))?)?:
        $kind:ident $(($($bound:expr),+))? in $($field:ident).+, $text:literal;)*) => {
        /// One setting and its value.
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
        #[expect(clippy::large_enum_variant, reason = "a setting is `Copy`, so a given state cannot be boxed")]
        pub enum Setting {
            $(#[doc = concat!($text, ".")] $variant($kind),)*
            /// The state that one server starts from. It is written as a `given` line, without `set`.
            Given(Given),
            /// A setting that a service declares for itself.
            Service(ServiceSetting),
        }

        /// How each setting is read.
        static ROWS: [(&str, Row); Setting::NAMES.len()] = [$(($name, Row {
            name: $name,
            whose: &[$(Whose::$protocol $((System::$system))?)?],
            kind: Kind::$kind(Setting::$variant $($(, $bound)+)?),
        }),)*];

        impl Setting {
            /// The names of all settings but those that a service declares, in the order of the documentation.
            pub const NAMES: &'static [&'static str] = &[$($name),*];

            /// Every setting with the value that it has in a world with these settings.
            pub fn all(of: &sim::Settings) -> Vec<Self> {
                let mut all = vec![$(Self::$variant(of.$($field).+.get())),*];
                for spec in of.protocol.spec().settings {
                    all.push(Self::Service(ServiceSetting { spec, value: of.service.get(spec) }));
                }
                all
            }

            /// Changes the settings of a world.
            pub fn apply(self, to: &mut sim::Settings) {
                match self {
                    $(Self::$variant(value) => to.$($field).+.put(value),)*
                    Self::Given(given) => {
                        to.given.0.retain(|it| it.server != given.server);
                        to.given.0.push(given);
                    }
                    Self::Service(setting) => to.service.set(setting),
                }
            }

            /// The name, as it is written after `set`.
            pub const fn name(&self) -> &'static str {
                match self {
                    $(Self::$variant(_) => $name,)*
                    Self::Given(_) => "given",
                    Self::Service(setting) => setting.spec.name,
                }
            }

            const fn whose(&self) -> &'static [Whose] {
                match self {
                    $(Self::$variant(_) => &[$(Whose::$protocol $((System::$system))?)?],)*
                    Self::Given(given) => match given.kind {
                        given::Kind::Raft => &[Whose::Raft],
                        given::Kind::Zab => &[Whose::Zab],
                        given::Kind::Paxos => &[Whose::System(System::PaxosOne)],
                        given::Kind::MultiPaxos => &[Whose::Only(Ability::Slots)],
                        given::Kind::Ring => &[Whose::Only(Ability::NumberedRing)],
                    },
                    Self::Service(_) => &[Whose::Service],
                }
            }

            /// What it sets, in a few words without a full stop.
            pub const fn text(&self) -> &'static str {
                match self {
                    $(Self::$variant(_) => $text,)*
                    Self::Given(_) => "The state that a server starts from",
                    Self::Service(setting) => setting.spec.text,
                }
            }

            /// The value. Of a given state, it is the number of the server.
            pub const fn value(&self) -> Value {
                match self {
                    $(Self::$variant(value) => Value::$kind(*value),)*
                    Self::Given(given) => Value::Count(given.server.number() as u32),
                    Self::Service(setting) => setting.typed(),
                }
            }
        }
    };
}

settings! {
    Latency "latency": Span(MICROSECOND, MINUTE) in link.latency,
        "How long a message between servers takes";
    ElectionTimeout "election-timeout" under Campaigns: Span(MILLISECOND, MINUTE) in raft.election_timeout,
        "How long a follower waits for its leader before it stands for election";
    Heartbeat "heartbeat" under Campaigns: Duration(MILLISECOND, MINUTE) in raft.heartbeat,
        "How often a leader sends heartbeats";
    Storage "storage": Duration(INSTANT, MINUTE) in storage,
        "How long a disk takes to confirm a write";
    Loss "loss": Percent in link.loss_ppm,
        "How likely a message between servers is lost";
    Duplicate "duplicate" under Datagrams: Percent in link.duplicate_ppm,
        "How likely a message between servers arrives twice";
    Reorder "reorder" under Datagrams: Percent in link.reorder_ppm,
        "How likely a message between servers is overtaken";
    SessionTimeout "session-timeout" under Service: Duration(MILLISECOND, MINUTE) in session_timeout,
        "The session timeout that clients ask for";
    Tick "tick" under Service: Duration(MILLISECOND, MINUTE) in tick,
        "The unit of time for sessions, whose timeouts are 2 to 20 ticks by default";
    MinSessionTimeout "min-session-timeout" under Service: Duration(INSTANT, HOUR) in min_session_timeout,
        "The shortest session timeout that servers grant; 0ms for 2 ticks";
    MaxSessionTimeout "max-session-timeout" under Service: Duration(INSTANT, HOUR) in max_session_timeout,
        "The longest session timeout that servers grant; 0ms for 20 ticks";
    FirstTimers "first-timers" under Campaigns: Percent in first_timers_ppm,
        "How much of the first election timers has run down at the start";
    ClientLatency "client-latency" under Clients: Span(MICROSECOND, MINUTE) in client_latency,
        "How long a message between a client and a server takes";
    Batch "batch" under Raft: Count("a number of entries", 1, MAX_BATCH) in raft.max_entries_per_message,
        "How many entries go in one message between servers, at most";
    Inflight "inflight" under Raft: Count("a number of messages", 1, MAX_BATCH) in raft.max_inflight_messages,
        "How many messages with entries may be on their way to one server";
    InflightBytes "inflight-bytes" under Raft: Count("a number of bytes", 1, MAX_BYTES) in raft.max_inflight_bytes,
        "How many bytes of entries may be on their way to one server";
    Uncommitted "uncommitted" under Raft: Count("a number of bytes", 0, MAX_BYTES) in raft.max_uncommitted_bytes,
        "How many bytes of commands may wait to be committed at a leader; 0 for any";
    SnapshotEvery "snapshot-every" under Campaigns: Count("a number of entries", 0, MAX_ENTRIES) in raft.snapshot_every,
        "How many entries lie between two snapshots; 0 for only on demand";
    SnapshotKeep "snapshot-keep" under Campaigns: Count("a number of entries", 0, MAX_ENTRIES) in raft.snapshot_keep,
        "How many entries stay in a log although a snapshot covers them";
    SnapshotChunk "snapshot-chunk" under Snapshots: Count("a number of bytes", 1, MAX_BYTES) in snapshot_chunk,
        "How many bytes of a snapshot go in one message at most, and in one write to a disk whose bandwidth is unlimited";
    Membership "membership" under Raft: Membership in raft.membership,
        "When a change of members goes through a joint configuration: joint-when-needed, always-joint, or single-server for never";
    CatchUpFirst "catch-up-first" under Raft: Switch in raft.catch_up_first,
        "Whether new servers catch up as learners before they become voters: on or off";
    StepDownOnRemoval "step-down-on-removal" under Raft: Switch in raft.step_down_on_removal,
        "Whether a leader steps down when it is no longer a voter: on or off";
    PreVote "pre-vote" under Raft: PreVote in raft.pre_vote,
        "Whether a server asks if a majority would vote for it before it raises its term: on, off, or strict, with which a server that hears a leader refuses";
    CheckQuorum "check-quorum" under Raft: Switch in raft.check_quorum,
        "Whether a leader steps down when it loses its majority, and voters ignore candidates while they hear a leader";
    LeaseReads "lease-reads" under Raft: Switch in raft.lease_reads,
        "Whether a leader answers linearizable reads under a lease; it needs check-quorum";
    MaxDrift "max-drift" under Campaigns: Percent in raft.max_drift_ppm,
        "How much faster or slower than true time a lease allows clocks to run";
    Observers "observers" under Zab: Count(OBSERVERS, 0, 98) in observers,
        "How many of the servers, the last ones, only observe";
    InitLimit "init-limit" under Zab: Count("a number of ticks", 1, MAX_TICKS) in zab.init_limit,
        "How many ticks finding an epoch, and then bringing a quorum up to date, may take";
    SyncLimit "sync-limit" under Zab: Count("a number of ticks", 1, MAX_TICKS) in zab.sync_limit,
        "How many ticks leader and learner may be silent to each other";
    FinalizeWait "finalize-wait" under Zab: Duration(INSTANT, MINUTE) in zab.finalize_wait,
        "How long a server with a quorum for its vote waits for a better one";
    Resend "resend" under Zab: Span(MILLISECOND, MINUTE) in zab.resend,
        "How long a looking server waits before it sends its vote again: at first, and at most";
    ConnectRetry "connect-retry" under Zab: Duration(MILLISECOND, MINUTE) in zab.connect_retry,
        "How long a learner waits before it tries again to reach its leader";
    ConnectAttempts "connect-attempts" under Zab: Count("a number of attempts", 1, MAX_TICKS) in zab.connect_attempts,
        "How often a learner tries to reach its leader";
    MaxTimeToWaitForEpoch "max-time-to-wait-for-epoch" under Zab: Duration(INSTANT, MINUTE) in zab.max_time_to_wait_for_epoch,
        "How long a new leader waits for an epoch while a quorum looks for another leader; 0ms for as long as init-limit";
    CommittedLog "committed-log" under Zab: Count("a number of transactions", 1, MAX_ENTRIES) in zab.committed_log,
        "How many transactions a server keeps in memory to bring learners up to date";
    LogSyncLimit "log-sync-limit" under Zab: Count("a number of bytes", 0, MAX_BYTES) in zab.log_sync_limit,
        "How many bytes of transactions a leader sends from its disk rather than a snapshot";
    SnapCount "snap-count" under Zab: Count("a number of transactions", 1, MAX_ENTRIES) in zab.snap_count,
        "After how many transactions, or from half as many on, a server takes a snapshot";
    SnapshotsKept "snapshots-kept" under Zab: Count("a number of snapshots", 1, MAX_TICKS) in zab.snapshots_kept,
        "How many snapshots a server keeps";
    CounterLimit "counter-limit" under Zab: Count("a counter", 2, u32::MAX) in zab.counter_limit,
        "The counter of a zxid at which an epoch ends";
    QuorumSync "quorum-sync" under Zab: Switch in zab.quorum_sync,
        "Whether a sync is committed by a quorum; off, the leader answers it alone, as in ZooKeeper";
    Reconfig "reconfig" under Service: Switch in reconfig,
        "Whether clients may ask for another ensemble: on or off";
    Bandwidth "bandwidth": Bandwidth in link.bandwidth,
        "How many bytes a link between servers carries in a second, each way";
    DiskBandwidth "disk-bandwidth": Bandwidth in disk_bandwidth,
        "How many bytes a disk writes in a second";
    VoteTimeout "vote-timeout" under System(TwoPhaseCommit): Duration(MILLISECOND, MINUTE) in timeouts.vote,
        "How long the coordinator waits for votes before it aborts";
    DecisionTimeout "decision-timeout" under System(TwoPhaseCommit): Duration(MILLISECOND, MINUTE) in timeouts.decision,
        "How long a participant waits for the decision before it asks the other servers";
    DecisionResend "decision-resend" under System(TwoPhaseCommit): Duration(MILLISECOND, MINUTE) in timeouts.decision_resend,
        "How long the coordinator waits for acknowledgements before it repeats its decision";
    PrimaryHeartbeat "primary-heartbeat" under System(PrimaryBackup): Duration(MILLISECOND, MINUTE) in timeouts.heartbeat,
        "How often the primary sends heartbeats, and a copy repeats an unanswered question";
    FailoverTimeout "failover-timeout" under System(PrimaryBackup): Duration(MILLISECOND, MINUTE) in timeouts.failover,
        "How long a copy waits for the other copy before it tries to go on alone";
    ClientRetry "client-retry" under System(PrimaryBackup): Duration(MILLISECOND, MINUTE) in timeouts.client_retry,
        "How long a client waits for its ticket before it asks again";
    BallotTimeout "ballot-timeout" under System(PaxosOne): Span(MILLISECOND, MINUTE) in timeouts.ballot,
        "How long a proposer waits for a majority before it tries a higher ballot";
    MaxBackoff "max-backoff" under System(PaxosOne): Count("a factor", 1, MAX_BACKOFF) in timeouts.max_backoff,
        "The largest factor by which repeated timeouts lengthen ballot-timeout; 1 for no backoff";
    TokenHold "token-hold" under System(TokenRing): Duration(MILLISECOND, MINUTE) in timeouts.token_hold,
        "How long a server keeps the token";
    TokenResend "token-resend" under System(TokenRing): Duration(MILLISECOND, MINUTE) in timeouts.token_resend,
        "How long a server waits for the token to come round before it sends the token again";
    FileServer "file-server" under Locks: Switch in file_server.on,
        "Whether a file server stands beside the cluster, to which lock holders upload: on or off";
    FileServerCompares "file-server-compares" under Locks: Switch in file_server.compares,
        "Whether there is a file server that refuses a token below the highest that it has seen: on or off";
    FileServerAsks "file-server-asks" under Sequencers: Switch in file_server.asks,
        "Whether there is a file server that asks the cell about each sequencer: on or off";
    TicketTime "ticket-time" under System(PrimaryBackup): Switch in timeouts.ticket_time,
        "Whether a ticket bears the time of its sale, which a copy reads from its clock: on or off";
    TicketPrice "ticket-price" under System(PrimaryBackup): Switch in timeouts.ticket_price,
        "Whether a ticket has a price, which a timer interrupt raises every primary-heartbeat: on or off";
    LogNondeterminism "log-nondeterminism" under System(PrimaryBackup): Switch in timeouts.log_nondeterminism,
        "Whether the backup takes clock readings and interrupts from the primary's log: on or off";
    QuickReconnect "quick-reconnect" under Service: Switch in quick_reconnect,
        "Whether a reconnecting client waits for each server only for its share of the session timeout, as the Java client does: on or off";
    Behaviour14 "behaviour-14" under Service: Switch in behaviour_14,
        "Whether cuts, handshakes and snapshots work as they did up to release 0.1.5, which older recordings imply: on or off";
    NoOp "no-op" under PlainRaft: Switch in raft.algorithm.no_op,
        "Whether a new leader appends an empty entry, which Figure 2 of the Raft paper does not have: on or off";
    Variant "variant" under PlainRaft: Variant in raft.algorithm.variant,
        "Which classic mistake the servers make";
    FastBacktracking "fast-backtracking" under PlainRaft: Switch in raft.algorithm.fast_backtracking,
        "Whether a leader skips whole terms after a rejection, where Figure 2 of the Raft paper lowers nextIndex by one: on or off";
    Behaviour16 "behaviour-16" under Connections: Switch in behaviour_16,
        "Whether a cut loses the messages on a client's connection, as it did up to release 0.1.7, which older recordings imply: on or off";
    LockTimeouts "lock-timeouts" under Leases: Count("a number of election timeouts", 1, 1_000) in lock_timeouts,
        "How many election timeouts the lease of a lock lasts, unless its client names a time to live";
    ShuffleServers "shuffle-servers" under Service: Switch in shuffle_servers,
        "Whether each client tries the servers in a random order of its own, as ZooKeeper's clients do: on or off";
    IgnoreOutsiders "ignore-outsiders" under PlainRaft: Switch in raft.ignore_outsiders,
        "Whether a server that hears a leader ignores a candidate outside its configuration, such as a removed server: on or off";
    MajorityTimeout "majority-timeout" under PlainRaft: Duration(Duration::ZERO, MINUTE) in raft.majority_timeout,
        "How long a server without a majority serves on before it sends its clients away; 0ms for three ticks or three heartbeat intervals, whichever is longer";
}

#[derive(Clone, Copy)]
struct Row {
    name: &'static str,
    /// The servers that know the setting.
    whose: &'static [Whose],
    kind: Kind,
}

/// The last behaviour in which a Raft leader served clients without a majority, and clients reconnected slowly.
const LAST_WITHOUT_MAJORITY_RULE: u32 = 17;

/// The last behaviour in which a Raft server without a majority served on for its longest election timeout.
const LAST_WITH_LONG_MAJORITY_TIMEOUT: u32 = 18;

/// The protocol or service that alone has a setting.
#[derive(Clone, Copy)]
enum Whose {
    /// Raft and Multi-Paxos.
    Campaigns,
    Raft,
    /// `protocol raft`, but no other service on Raft.
    PlainRaft,
    Zab,
    Service,
    System(System),
    /// Raft and the small systems: their servers send messages without connections.
    Datagrams,
    /// ZooKeeper's service and the small systems that have clients.
    Clients,
    /// The services with locks, and Chord. The clients of the other systems send datagrams.
    Connections,
    Snapshots,
    /// The services with locks.
    Locks,
    /// The service whose sessions have leases. Only its tokens can be checked.
    Sequencers,
    /// The service whose locks have leases of their own.
    Leases,
    /// The one protocol that has this ability.
    Only(Ability),
}

const fn known(whose: &[Whose]) -> Known {
    match whose {
        [
            Whose::Raft | Whose::PlainRaft | Whose::Campaigns | Whose::Datagrams,
            ..,
        ] => Known::Under(Protocol::Raft),
        [Whose::Zab, ..] => Known::Under(Protocol::Zab),
        [
            Whose::Service | Whose::Clients | Whose::Connections | Whose::Snapshots | Whose::Locks,
            ..,
        ] => Known::ToService,
        [Whose::System(system), ..] => Known::Under(Protocol::Of(*system)),
        [Whose::Sequencers, ..] => known(&[Whose::Only(Ability::SessionLeases)]),
        [Whose::Leases, ..] => known(&[Whose::Only(Ability::Revisions)]),
        [Whose::Only(ability), ..] => {
            let mut position = 0;
            while !Protocol::NAMES[position].1.has(*ability) {
                position += 1;
            }
            Known::Under(Protocol::NAMES[position].1)
        }
        [] => Known::Everywhere,
    }
}

fn applies_to(whose: &[Whose], protocol: Protocol) -> bool {
    match whose {
        [Whose::Datagrams] => protocol.has(Ability::Datagrams),
        [Whose::PlainRaft] => protocol.runs_raft() && protocol.has(Ability::Znodes),
        [Whose::Clients] => protocol.has(Ability::Clients),
        [Whose::Connections] => {
            applies_to(&[Whose::Locks], protocol) || protocol.has(Ability::NumberedRing)
        }
        [Whose::Campaigns] => protocol.has(Ability::Campaigns),
        [Whose::Snapshots] => protocol.has(Ability::Snapshots),
        [Whose::Locks] => [Ability::Znodes, Ability::Revisions, Ability::SessionLeases]
            .into_iter()
            .any(|it| protocol.has(it)),
        _ => known(whose).under(protocol),
    }
}

/// Each setting that brings back an earlier release, with the last behaviour that implies it. The oldest comes first, and
/// includes the later ones.
const EARLIER_BEHAVIOURS: [(u32, Setting); 2] = [
    (14, Setting::Behaviour14(true)),
    (16, Setting::Behaviour16(true)),
];

/// Each default that has changed, with the last behaviour that had it.
const EARLIER_DEFAULTS: [(u32, Setting); 3] = [
    (17, Setting::LockTimeouts(1)),
    (18, Setting::ShuffleServers(false)),
    (18, Setting::IgnoreOutsiders(false)),
];

impl Setting {
    /// Whether it makes a run behave as in an earlier release.
    pub fn keeps_earlier_behaviour(&self) -> bool {
        let mut earlier = EARLIER_BEHAVIOURS.iter().chain(&EARLIER_DEFAULTS);
        matches!(self, Self::MajorityTimeout(_)) || earlier.any(|(_, setting)| setting == self)
    }

    /// The servers that the setting mainly belongs to. Small systems share some settings: see [`Self::applies_to`].
    pub const fn known(&self) -> Known {
        known(self.whose())
    }

    /// Whether a script of this protocol may have the setting.
    pub fn applies_to(&self, protocol: Protocol) -> bool {
        match self {
            Self::Service(setting) => protocol.spec().settings.contains(&setting.spec),
            _ => applies_to(self.whose(), protocol),
        }
    }

    /// The line of a header that makes this setting.
    pub(crate) fn line(&self) -> String {
        match self {
            Self::Given(given) => given.to_string(),
            _ => format!("set {self}"),
        }
    }

    /// Reads a name and a value.
    pub(in crate::script) fn parse(cursor: &mut Cursor<'_>) -> Parsed<Self> {
        let protocol = cursor.names().protocol;
        let known_here = |(_, row): &(&str, Row)| match protocol {
            Some(protocol) if applies_to(row.whose, protocol) => Known::Under(protocol),
            // `Known` counts every service on Raft as Raft.
            Some(protocol) if matches!(row.whose, [Whose::PlainRaft]) && protocol.runs_raft() => {
                Known::ToService
            }
            _ => known(row.whose),
        };
        if let Some(row) = cursor.one_known(&ROWS, known_here)? {
            return row.kind.read(row.name, cursor);
        }
        match ServiceSetting::parse(cursor)? {
            Some(setting) => Ok(Self::Service(setting)),
            None => cursor.unexpected(),
        }
    }
}

/// `latency 10ms..15ms`
impl fmt::Display for Setting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Given(given) => given.fmt(f),
            _ => write!(f, "{} {}", self.name(), self.value()),
        }
    }
}

/// Reads what `Display` writes.
impl FromStr for Setting {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        Cursor::read_line(text, 1, &Names::default(), Self::parse)
    }
}

/// The identity that may change the ensemble. No access list grants that to other clients.
const SUPERUSER: &str = "super:secret";

impl Header {
    /// The variant of Raft that the header sets.
    pub fn variant(&self) -> Option<raft::Variant> {
        self.settings.iter().find_map(|setting| match setting {
            Setting::Variant(variant) => *variant,
            _ => None,
        })
    }

    /// The settings that make an older recording run as it did, unless the header has its own.
    pub(in crate::script) fn implied_settings(&self) -> Vec<Setting> {
        let switched_on = (EARLIER_BEHAVIOURS.iter())
            .filter(|(_, setting)| self.settings.contains(setting))
            .map(|(last, _)| *last);
        let oldest = switched_on.chain(self.behaviour).min();
        let defaults = EARLIER_DEFAULTS.iter().filter(|(last, default)| {
            oldest.is_some_and(|oldest| oldest <= *last)
                && default.applies_to(self.protocol)
                && self.settings.iter().all(|own| own.name() != default.name())
        });
        let defaults = defaults.map(|(_, default)| *default);
        let timeout = oldest
            .filter(|oldest| *oldest <= LAST_WITH_LONG_MAJORITY_TIMEOUT)
            .and_then(|_| self.earlier_majority_timeout());
        let switch = self.implied_switch().into_iter();
        switch.chain(defaults).chain(timeout).collect()
    }

    /// The `majority-timeout` of an earlier release, if today's differs under this header's timers.
    fn earlier_majority_timeout(&self) -> Option<Setting> {
        let sim::Settings { raft, tick, .. } = self.world().ok()?;
        let earlier = (tick * 3).max(raft.election_timeout.1).min(MINUTE);
        let setting = Setting::MajorityTimeout(earlier);
        let is_needed = setting.applies_to(self.protocol)
            && self.settings.iter().all(|own| own.name() != setting.name())
            && earlier != raft.unheard_limit(tick);
        is_needed.then_some(setting)
    }

    fn implied_switch(&self) -> Option<Setting> {
        let behaviour = self.behaviour?;
        for (last, implied) in &EARLIER_BEHAVIOURS {
            let mut own = self.settings.iter();
            match own.find(|own| own.name() == implied.name()) {
                Some(own) if own == implied => return None,
                None if behaviour <= *last && implied.applies_to(self.protocol) => {
                    return Some(*implied);
                }
                _ => {}
            }
        }
        None
    }

    /// Leaves out the corrections of sessions that a question's release lacked, so that the question keeps its answer.
    pub(in crate::script) fn keep_answers(&mut self) {
        let slow = Setting::QuickReconnect(false);
        if self.behaviour > Some(LAST_WITHOUT_MAJORITY_RULE) || !slow.applies_to(self.protocol) {
            return;
        }
        if self.settings.iter().all(|own| own.name() != slow.name()) {
            self.settings.push(slow);
        }
        let rule = crate::zookeeper::SERVE_ONLY_WITH_MAJORITY.name;
        if self.rules_off.iter().all(|own| own != rule) {
            self.rules_off.push(rule.to_owned());
        }
    }

    /// What a world is made of that begins as this header says.
    pub fn world(&self) -> Result<sim::Settings, sim::UnknownRule> {
        let mut world = sim::Settings {
            protocol: self.protocol,
            servers: self.servers,
            seed: self.seed,
            ..sim::Settings::default()
        };
        if let Some(service) = self.protocol.service() {
            (service.configure)(&mut world);
        }
        for setting in &self.settings {
            setting.apply(&mut world);
        }
        world.zab.tick = world.tick;
        world.superuser = world.reconfig.then_some(SUPERUSER);
        for name in &self.rules_off {
            world.switch_rule(name, false)?;
        }
        Ok(world)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::script::complete;

    fn error(text: &str) -> String {
        text.parse::<Setting>().unwrap_err().to_string()
    }

    #[test]
    fn every_setting_reads_back() {
        for setting in Setting::all(&sim::Settings::default()) {
            assert_eq!(setting.to_string().parse(), Ok(setting));
        }
    }

    #[test]
    fn every_setting_changes_what_it_names_and_nothing_else() {
        let usual = sim::Settings::default();
        for (place, setting) in Setting::all(&usual).into_iter().enumerate() {
            let other = match setting.value() {
                Value::Span(_) | Value::Duration(_) => "7ms",
                Value::Percent(_) => "7%",
                Value::Count(_) => "7",
                Value::Switch(true) => "off",
                Value::Switch(false) => "on",
                Value::Bandwidth(_) => "7kB/s",
                Value::Membership(_) => "always-joint",
                Value::PreVote(_) => "strict",
                Value::Variant(_) => "match-own-log",
            };
            let changed: Setting = format!("{} {other}", setting.name()).parse().unwrap();
            let mut settings = usual.clone();
            changed.apply(&mut settings);
            let mut expected = Setting::all(&usual);
            expected[place] = changed;
            assert_eq!(Setting::all(&settings), expected);
        }
    }

    /// The words that a setting can be.
    fn words(name: &str) -> String {
        let line = format!("set {name} ");
        let names = Names {
            header: true,
            ..Names::default()
        };
        let words = complete(&line, line.len(), &names).into_iter();
        let words: Vec<_> = words.map(|word| format!("`{}`", word.text)).collect();
        words.join(", ")
    }

    #[test]
    fn the_page_of_the_language_has_the_table_of_settings() {
        let settings = Setting::all(&sim::Settings::default());
        let rows = settings.iter().zip(&ROWS).map(|(setting, (name, row))| {
            let values = match row.kind {
                Kind::Span(_, least, most) | Kind::Duration(_, least, most) => {
                    format!("{least} to {most}")
                }
                Kind::Count(_, _, least, most) => format!("{least} to {most}"),
                Kind::Percent(_) => "0% to 100%".to_owned(),
                Kind::Bandwidth(_) => "1B/s to 1000GB/s, `unlimited`".to_owned(),
                Kind::Switch(_) | Kind::Membership(_) | Kind::PreVote(_) => words(name),
                Kind::Variant(_) => {
                    "`none`, or a [variant](../systems/raft.md#variants)".to_owned()
                }
            };
            let protocols = Protocol::NAMES
                .into_iter()
                .filter(|(_, it)| setting.applies_to(*it));
            let protocol = match row.whose {
                [] => "all".to_owned(),
                [Whose::Datagrams] => "all but zab".to_owned(),
                _ => protocols
                    .map(|(name, _)| name)
                    .collect::<Vec<_>>()
                    .join(", "),
            };
            let value = setting.value();
            format!("| `{name}` | `{value}` | {values} | {protocol} |\n")
        });
        let table: String = rows.collect();
        let page = include_str!("../../../../docs/reference/language.md");
        assert!(
            page.contains(&table),
            "docs/reference/language.md needs:\n{table}"
        );
    }

    #[test]
    fn a_setting_is_accepted_exactly_where_it_has_an_effect() {
        for (setting, expected) in [
            (
                "duplicate 10%",
                "raft 2pc primary-backup paxos-one token-ring",
            ),
            (
                "reorder 10%",
                "raft 2pc primary-backup paxos-one token-ring",
            ),
            ("client-latency 9ms", "raft zab primary-backup"),
            ("vote-timeout 1s", "2pc"),
        ] {
            for name in [
                "raft",
                "zab",
                "2pc",
                "primary-backup",
                "paxos-one",
                "token-ring",
            ] {
                let script = crate::script::parse(&format!("protocol {name}\nset {setting}\n"));
                assert_eq!(script.is_ok(), expected.contains(name), "{name}: {setting}");
            }
        }
    }

    #[test]
    fn bounds_are_stated() {
        assert_eq!(
            error("heartbeat 0ms"),
            "line 1, column 11: heartbeat must be from 1ms to 60s, found 0ms"
        );
        assert_eq!(
            error("latency 10ms..2000s"),
            "line 1, column 9: latency must be from 1us to 60s, found 10ms..2000s"
        );
        assert_eq!(
            error("loss 5"),
            "line 1, column 6: expected a percentage such as 5% or 0.25%, found \"5\""
        );
    }

    #[test]
    fn an_unknown_setting_is_told_which_there_are() {
        assert!(error("foo 5ms").contains("\"election-timeout\""));
        let error = error("latancy 5ms");
        assert!(error.ends_with("did you mean \"latency\"?"), "{error}");
    }
}
