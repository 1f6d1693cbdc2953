//! The settings of the service. The default times are a twentieth of the paper's.

use crate::sim::Settings;
use crate::sim::host::paxos;
use crate::spec::SettingSpec;
use crate::time::Duration;

const PAPER_SCALE: u64 = 20;
const MILLION: u64 = 1_000_000;

const fn time(name: &'static str, default_ms: u64, text: &'static str) -> SettingSpec {
    let range = (Duration::from_millis(10), Duration::from_secs(3_600));
    SettingSpec::duration(name, Duration::from_millis(default_ms), range, text)
}

const SESSION_LEASE: SettingSpec = time(
    "session-lease",
    600,
    "How long a KeepAlive extends a session",
);
const MAX_SESSION_LEASE: SettingSpec = time(
    "max-session-lease",
    3_000,
    "How long the lease of a session can grow under load",
);
const GRACE_PERIOD: SettingSpec = time(
    "grace-period",
    2_250,
    "How long a client in jeopardy looks for a master before it gives up its session",
);
const MAX_LOCK_DELAY: SettingSpec = time(
    "max-lock-delay",
    3_000,
    "The longest lock-delay that a client may ask for",
);
const IDLE_TIMEOUT: SettingSpec = time(
    "idle-timeout",
    3_000,
    "How long a client keeps a session without handles, cache or calls",
);
const EPHEMERAL_WAIT: SettingSpec = time(
    "ephemeral-wait",
    3_000,
    "How long a new master keeps ephemeral nodes that have no handle",
);
const BUSY_SESSIONS: SettingSpec = SettingSpec::count(
    "busy-sessions",
    8,
    (1, 1_000),
    "How many sessions the master serves before it lengthens their leases",
);
const PAPER_TIMES: SettingSpec = SettingSpec::switch(
    "paper-times",
    false,
    "Whether the times of the service that are not set are the paper's, such as a lease of 12 s",
);

pub(super) const ALL: &[&SettingSpec] = &[
    &SESSION_LEASE,
    &MAX_SESSION_LEASE,
    &BUSY_SESSIONS,
    &GRACE_PERIOD,
    &MAX_LOCK_DELAY,
    &IDLE_TIMEOUT,
    &EPHEMERAL_WAIT,
    &PAPER_TIMES,
    &paxos::ALPHA,
    &paxos::MASTER_LEASE,
    &paxos::BOOST_EVERY,
];

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Timing {
    pub(crate) lease: Duration,
    pub(super) max_lease: Duration,
    busy_sessions: u64,
    pub(crate) grace: Duration,
    pub(super) max_lock_delay: Duration,
    pub(super) idle: Duration,
    pub(super) ephemeral_wait: Duration,
    max_drift_ppm: u64,
}

impl Timing {
    pub(crate) fn of(settings: &Settings) -> Self {
        let own = &settings.service;
        let time = |spec: &SettingSpec| {
            let is_papers = own.switch(&PAPER_TIMES) && !own.is_set(spec);
            own.duration(spec) * if is_papers { PAPER_SCALE } else { 1 }
        };
        Self {
            lease: time(&SESSION_LEASE),
            max_lease: time(&MAX_SESSION_LEASE).max(time(&SESSION_LEASE)),
            busy_sessions: own.get(&BUSY_SESSIONS),
            grace: time(&GRACE_PERIOD),
            max_lock_delay: time(&MAX_LOCK_DELAY),
            idle: time(&IDLE_TIMEOUT),
            ephemeral_wait: time(&EPHEMERAL_WAIT),
            max_drift_ppm: settings.raft.max_drift_ppm.into(),
        }
    }

    /// The lease grows with the number of sessions, so that the rate of `KeepAlives` does not (§3).
    pub(super) fn lease_for(self, sessions: usize) -> Duration {
        let steps = (sessions as u64).div_ceil(self.busy_sessions).max(1);
        (self.lease * steps).min(self.max_lease)
    }

    /// How long the master holds a `KeepAlive`. The rest of the lease covers the round trip, and drift.
    pub(super) fn hold(self, lease: Duration) -> Duration {
        // On the slowest clock, two holds must fit into one hold and one lease on the fastest.
        let (drift, usual) = (
            self.max_drift_ppm,
            lease.saturating_sub(self.lease.fraction(1, 4)),
        );
        let hold = usual.fraction(MILLION.saturating_sub(drift), MILLION + 3 * drift);
        hold.max(lease.fraction(1, 16))
    }

    /// How long a span on a server's clock lasts at least. The clocks of clients do not drift.
    pub(super) fn at_least(self, span: Duration) -> Duration {
        span.fraction(MILLION, MILLION + self.max_drift_ppm)
    }
}
