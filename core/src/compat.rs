//! Items that programs written for the release 709ade7 use. Each is a thin layer over its successor, and
//! `CHANGELOG.md` lists the items that cannot be kept.

use crate::ids::ServerId;
use crate::machine::{Known, Protocol};
use crate::raft::{self, Membership, PreVote};
use crate::script::{Condition, Counter, Fact, Header, Percent, ServerState, Setting, Span};
use crate::server::Server;
use crate::sim;
use crate::time::Duration;
use crate::zookeeper::Session;

impl raft::MessageKind {
    /// Whether a message of this kind answers another.
    pub const fn is_reply(self) -> bool {
        self.row().is_reply
    }
}

impl Server {
    /// The term or epoch of [`Server::outline`].
    pub fn reign(&self) -> u64 {
        self.outline().term
    }
}

impl Session {
    /// The server of [`Session::seat`].
    pub fn owner(&self) -> ServerId {
        self.seat().server
    }
}

/// A fact or its negation, for [`Condition::new`].
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Claim {
    /// False for the negation.
    pub holds: bool,
    /// The fact that is claimed or denied.
    pub fact: Fact,
}

impl Condition {
    /// The condition that all these claims are true.
    pub fn new(first: Claim, more: impl IntoIterator<Item = Claim>) -> Self {
        let part = |Claim { holds, fact }| {
            if holds {
                Self::Is(fact)
            } else {
                Self::Not(Box::new(Self::Is(fact)))
            }
        };
        let mut parts: Vec<_> = std::iter::once(first).chain(more).map(part).collect();
        if parts.len() == 1 {
            parts.remove(0)
        } else {
            Self::All(parts)
        }
    }
}

const fn only_protocol(known: Known) -> Option<Protocol> {
    match known {
        Known::Under(protocol) => Some(protocol),
        _ => None,
    }
}

impl Counter {
    /// The protocol that has this counter, if only one has it.
    pub const fn protocol(self) -> Option<Protocol> {
        only_protocol(self.known())
    }
}

impl ServerState {
    /// The protocol that has this state, if only one has it.
    pub const fn protocol(self) -> Option<Protocol> {
        only_protocol(self.known())
    }
}

impl Setting {
    /// The length of [`Settings::list`]. [`Setting::NAMES`] also has the later settings.
    pub const COUNT: usize = 39;

    /// The one of Raft and Zab that has this setting, if only one has it.
    pub fn protocol(&self) -> Option<Protocol> {
        match self {
            Self::Duplicate(_) | Self::Reorder(_) => Some(Protocol::Raft),
            _ => only_protocol(self.known()),
        }
    }
}

impl Header {
    /// The defaults, changed by the header. [`Header::world`] also has the later settings.
    pub fn all_settings(&self) -> Settings {
        let mut all = Settings::default();
        for setting in &self.settings {
            all.set(*setting);
        }
        all
    }
}

impl From<bool> for PreVote {
    fn from(on: bool) -> Self {
        if on { Self::On } else { Self::Off }
    }
}

impl From<PreVote> for bool {
    fn from(pre_vote: PreVote) -> Self {
        pre_vote != PreVote::Off
    }
}

macro_rules! settings {
    ($($variant:ident $field:ident: $type:ty,)*) => {
        /// The settings that the language of 709ade7 had. [`sim::Settings`] has all settings.
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
        pub struct Settings {
            $(#[doc = concat!("See [`Setting::", stringify!($variant), "`].")] pub $field: $type,)*
        }

        impl From<&sim::Settings> for Settings {
            fn from(world: &sim::Settings) -> Self {
                let all = Setting::all(world);
                Self {
                    $($field: all.iter().find_map(|setting| match *setting {
                        Setting::$variant(value) => Some(value.into()),
                        _ => None,
                    }).expect("`Setting::all` lists every setting"),)*
                }
            }
        }

        impl Settings {
            /// Changes one setting. A setting that has no field here is ignored.
            pub fn set(&mut self, setting: Setting) {
                match setting {
                    $(Setting::$variant(value) => self.$field = value.into(),)*
                    _ => {}
                }
            }

            /// Every setting with its value.
            #[allow(clippy::large_stack_arrays, reason = "the released signature returns an array")]
            pub fn list(&self) -> [Setting; Setting::COUNT] {
                [$(Setting::$variant(self.$field.into())),*]
            }
        }
    };
}

settings! {
    Latency latency: Span,
    ElectionTimeout election_timeout: Span,
    Heartbeat heartbeat: Duration,
    Storage storage: Duration,
    Loss loss: Percent,
    Duplicate duplicate: Percent,
    Reorder reorder: Percent,
    SessionTimeout session_timeout: Duration,
    Tick tick: Duration,
    FirstTimers first_timers: Percent,
    ClientLatency client_latency: Span,
    Batch batch: u32,
    Inflight inflight: u32,
    InflightBytes inflight_bytes: u32,
    Uncommitted uncommitted: u32,
    SnapshotEvery snapshot_every: u32,
    SnapshotKeep snapshot_keep: u32,
    SnapshotChunk snapshot_chunk: u32,
    Membership membership: Membership,
    CatchUpFirst catch_up_first: bool,
    StepDownOnRemoval step_down_on_removal: bool,
    PreVote pre_vote: bool,
    CheckQuorum check_quorum: bool,
    LeaseReads lease_reads: bool,
    MaxDrift max_drift: Percent,
    Observers observers: u32,
    InitLimit init_limit: u32,
    SyncLimit sync_limit: u32,
    FinalizeWait finalize_wait: Duration,
    Resend resend: Span,
    ConnectRetry connect_retry: Duration,
    ConnectAttempts connect_attempts: u32,
    MaxTimeToWaitForEpoch max_time_to_wait_for_epoch: Duration,
    CommittedLog committed_log: u32,
    LogSyncLimit log_sync_limit: u32,
    SnapCount snap_count: u32,
    SnapshotsKept snapshots_kept: u32,
    CounterLimit counter_limit: u32,
    Reconfig reconfig: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self::from(&sim::Settings::default())
    }
}

impl Settings {
    /// The settings that differ from their defaults.
    pub fn changed(&self) -> Vec<Setting> {
        let defaults = Self::default().list();
        self.list()
            .into_iter()
            .filter(|setting| !defaults.contains(setting))
            .collect()
    }
}
