//! The assumptions under which ZooKeeper keeps the promises that depend on time.
//!
//! Crashes, pauses and cuts are allowed. But clocks must not drift, and a link or disk that works must be fast and reliable.

use thiserror::Error;

use crate::check::Doubt;
use crate::client::silence_limit;
use crate::ids::EventId;
use crate::sim::{LinkSettings, Settings, World};
use crate::time::{Duration, Time};
use crate::{raft, zab};

/// Why the promises that depend on time may not hold under some settings. `Display` writes a warning.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub(crate) enum TimingGap {
    #[error(
        "a session of {timeout} can expire while its client is still connected and holds a lock, because a server without a \
         majority may serve on for {serves_on}. To keep the promise `timely_disconnects`, use a `session-timeout` of {}ms or \
         more, and a `max-session-timeout` that allows it",
        (.serves_on.as_micros() * 3).div_ceil(2_000)
    )]
    ShortSession {
        timeout: Duration,
        serves_on: Duration,
    },
    #[error(
        "with links or disks as slow or unreliable as these, a session can expire while its client is still connected. The \
         promises `timely_disconnects`, `expiry_needs_majority` and `timely_removals` may not be decided"
    )]
    SlowHardware,
}

impl TimingGap {
    /// The gap for a client that asks for this session timeout, in a run without faults of links, disks or clocks.
    pub(crate) fn of(settings: &Settings, timeout: Duration) -> Option<Self> {
        let timing = Timing::of_settings(settings);
        if timing.is_fast(settings)
            && is_reliable(&settings.link)
            && settings.disk_bandwidth.is_unlimited()
        {
            timing.short_session(settings.granted_timeout(timeout))
        } else {
            Some(Self::SlowHardware)
        }
    }

    /// The gap for a client with the default timeout, if the timers alone cause one.
    pub(crate) fn of_timers(settings: &Settings) -> Option<Self> {
        let timeout = settings.granted_timeout(settings.session_timeout);
        Timing::with(settings, Duration::ZERO, Duration::ZERO).short_session(timeout)?;
        Self::of(settings, timeout)
    }
}

/// The bounds on time in a run that meets the assumptions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Timing {
    /// How long a server may go unheard before its clients are sent away.
    pub(super) unheard_limit: Duration,
    /// The time between two heartbeats, or between two looks at that limit if that is longer.
    pub(super) period: Duration,
    /// The longest time that a message between servers or a write to a disk takes.
    pub(super) latency: Duration,
    /// The longest time that a frame takes between a client and a server.
    pub(super) client_latency: Duration,
}

impl Timing {
    /// The bounds, if the assumptions have been met for `span`. This looks at every link, so ask only to report a violation.
    pub(super) fn of(world: &World, span: Duration) -> Option<Self> {
        let (settings, network) = (world.settings(), world.network());
        if !is_past(world, world.past.disturbances.retimed, span)
            || !is_protocol_intact(world)
            || !network.dropped_kinds().is_empty()
            || world.load().is_some()
            // Questions of earlier releases run with that release's client, and without the rule that these promises need.
            || !settings.quick_reconnect
        {
            return None;
        }
        let (mut latency, mut client_latency) = (Duration::ZERO, Duration::ZERO);
        for node in world.nodes() {
            let disk = node.disk();
            if node.clock().drift_ppm() != 0 || disk.is_full() || !disk.bandwidth().is_unlimited() {
                return None;
            }
            latency = latency.max(disk.latency());
            for other in world.nodes() {
                let link = network.link(node.id().into(), other.id().into());
                latency = latency.max(is_reliable(link).then_some(link.latency.1)?);
            }
        }
        for (client, _) in world.clients() {
            let (_, slowest) = network.latency_between(client.into(), client.into());
            client_latency = client_latency.max(slowest);
        }
        Some(Self::with(settings, latency, client_latency))
            .filter(|timing| timing.is_fast(settings))
    }

    /// The bounds of the links and disks that a run begins with.
    pub(super) fn of_settings(settings: &Settings) -> Self {
        let latency = settings.link.latency.1.max(settings.storage);
        Self::with(settings, latency, settings.client_latency.1)
    }

    fn with(settings: &Settings, latency: Duration, client_latency: Duration) -> Self {
        let half_tick = settings.tick.fraction(1, 2);
        let period = if settings.protocol.runs_raft() {
            half_tick.max(settings.raft.heartbeat)
        } else {
            half_tick
        };
        Self {
            unheard_limit: unheard_limit(settings),
            period,
            latency,
            client_latency,
        }
    }

    /// Whether a message takes little of a tick, and a server answers a heartbeat well within the limit.
    fn is_fast(&self, settings: &Settings) -> bool {
        self.latency + self.client_latency <= settings.tick.fraction(1, 2)
            && (self.period + self.latency * 2) * 2 <= self.unheard_limit
    }

    /// The gap, if a session with this timeout can expire before a server without a majority has sent its client away.
    pub(super) fn short_session(&self, timeout: Duration) -> Option<TimingGap> {
        let serves_on = self.unheard_limit + self.period + (self.latency + self.client_latency) * 2;
        (serves_on > silence_limit(timeout))
            .then_some(TimingGap::ShortSession { timeout, serves_on })
    }
}

/// The first event at which a check has seen its promise fail, in a run that does not meet the assumptions.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::check) struct Unjudged(Option<EventId>);

impl Unjudged {
    /// Notes such an event. If the protocol is broken, its own invariants report the harm instead, and the clients
    /// of earlier releases were promised nothing.
    pub(super) fn note(&mut self, world: &World) {
        if is_protocol_intact(world) && world.settings().quick_reconnect {
            self.0.get_or_insert(world.event());
        }
    }

    /// The doubt after `event`.
    pub(in crate::check) fn doubt(self, event: EventId) -> Option<Doubt> {
        self.0
            .filter(|since| *since <= event)
            .map(|_| Doubt::Timing)
    }
}

/// See [`Timing::unheard_limit`].
pub(super) fn unheard_limit(settings: &Settings) -> Duration {
    if settings.protocol.runs_raft() {
        settings.raft.unheard_limit(settings.tick)
    } else {
        settings.tick * u64::from(settings.zab.sync_limit)
    }
}

/// Whether a disturbance has never happened, or more than `span` ago.
pub(super) fn is_past(world: &World, disturbance: Option<Time>, span: Duration) -> bool {
    disturbance.is_none_or(|time| time + span < world.now())
}

fn is_reliable(link: &LinkSettings) -> bool {
    (link.loss_ppm, link.duplicate_ppm, link.reorder_ppm) == (0, 0, 0)
        && link.bandwidth.is_unlimited()
}

/// Whether the servers agree on one log. Otherwise the protocol's own invariants report the harm.
fn is_protocol_intact(world: &World) -> bool {
    let settings = world.settings();
    settings.rules == raft::Rules::default()
        && settings.zab_rules == zab::Rules::default()
        && settings.raft.algorithm.variant.is_none()
        && !world.past.has_files
        && !world.past.disturbances.has_wiped_disk
        && !world.had_liar_at(world.event())
}
