//! Byte limits for a follower that catches up over a link of unknown bandwidth.
//!
//! Heartbeats wait behind a large message, so each message must cross the link within an election
//! timeout (Raft §5.6, §7). In etcd/raft an operator fits `MaxSizePerMsg` and `MaxInflightBytes` to
//! the network. Here a link can change during a run, so the leader finds both limits by timing
//! replies. It sends a *flight* of messages, waits for the acknowledgement, and sizes the next
//! flight by how long this one took. The settings remain the upper bounds.

use super::round_trip::RoundTrips;
use crate::raft::settings::Settings;
use crate::time::{Duration, Time};

/// The assumed size of a message without payload.
pub(super) const HEADER_BYTES: u64 = 80;

const SECOND: Duration = Duration::from_secs(1);

/// The lowest limit. Smaller messages would spend too much of the link on headers.
const MIN_BYTES: u64 = 256;

/// A message up to this size never starts pacing.
const SMALL_BYTES: u64 = 2 * MIN_BYTES;

/// The factor by which a limit may grow with one flight. Jitter can make a small flight look instant.
const MAX_GROWTH: u64 = 4;

/// The link idles for one round trip after each flight, so a flight should last several.
const ROUND_TRIPS_PER_FLIGHT: u64 = 4;

/// Whether a replica may split messages to fit a link. It is off until a link has a bandwidth, because the slow start
/// gains nothing on unlimited links. Large snapshots go in flights either way.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(in crate::raft) enum Pacing {
    #[default]
    Off,
    On,
}

/// Bytes of payload in one message and in one flight.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(in crate::raft) struct Limits {
    pub(in crate::raft) message: u64,
    pub(in crate::raft) flight: u64,
}

/// Messages that were sent together and may still occupy the link.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Flight {
    bytes: u64,
    round: u64,
    sent_at: Time,
    /// The estimate from before the flight delayed any heartbeat.
    round_trip: Duration,
}

/// A leader's measurements of the link to one follower, and the limits that follow from them.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(in crate::raft) struct Pacer {
    round_trips: RoundTrips,
    /// The shortest round trip since pacing started. On a full link, all recent ones include a queue.
    base_round_trip: Duration,
    flight: Option<Flight>,
    limits: Option<Limits>,
    /// When the leader last sent entries into an empty window.
    pub(super) burst_start: Time,
    /// The bytes per second that a rejected burst has proved, and until when that counts.
    burst_rate: (u64, Time),
    /// The offset at which the latest flight of snapshot chunks ends.
    pub(in crate::raft) chunks_end: u64,
}

/// How long one message should occupy the link. The rest of the election timeout is a margin.
fn message_time(settings: &Settings) -> Duration {
    let (shortest, _) = settings.election_timeout;
    shortest.fraction(3, 5).max(settings.heartbeat)
}

/// The bytes that cross a link in `time`, if `bytes` crossed it in `took`.
fn bytes_in(time: Duration, bytes: u64, took: Duration) -> u64 {
    let product = bytes.saturating_mul(time.as_micros());
    product.checked_div(took.as_micros()).unwrap_or(u64::MAX)
}

impl Pacer {
    pub(super) const fn new() -> Self {
        Self {
            round_trips: RoundTrips::new(),
            base_round_trip: Duration::ZERO,
            flight: None,
            limits: None,
            burst_start: Time::ZERO,
            burst_rate: (0, Time::ZERO),
            chunks_end: 0,
        }
    }

    /// The limits, while the follower is paced.
    pub(in crate::raft) const fn limits(&self) -> Option<Limits> {
        self.limits
    }

    /// The payload that crosses the link in `time`, even if a heartbeat and its reply spend their
    /// whole round trip on transmission.
    fn safe_bytes(&self, time: Duration) -> Option<u64> {
        let bytes = bytes_in(time, 2 * HEADER_BYTES, self.round_trips.min()?);
        Some(bytes.saturating_sub(HEADER_BYTES))
    }

    /// Whether a message of `bytes` might take longer than an average election timeout.
    pub(in crate::raft) fn is_too_large(&self, bytes: u64, now: Time, settings: &Settings) -> bool {
        let (shortest, longest) = settings.election_timeout;
        let average = (shortest + longest).fraction(1, 2);
        let (rate, expires) = self.burst_rate;
        let is_proved = now < expires && bytes + HEADER_BYTES <= bytes_in(average, rate, SECOND);
        bytes > SMALL_BYTES
            && !is_proved
            && self.safe_bytes(average).is_some_and(|safe| bytes > safe)
    }

    /// Starts pacing with one message of a safe size, unless the follower is paced already.
    pub(in crate::raft) fn start(&mut self, settings: &Settings) {
        if self.limits.is_some() {
            return;
        }
        self.base_round_trip = self.round_trips.min().unwrap_or_default();
        let safe = self.safe_bytes(message_time(settings));
        let message = safe.unwrap_or(0).max(MIN_BYTES);
        self.limits = Some(Limits {
            message,
            flight: message,
        });
    }

    /// Stops pacing. The link may have changed before the follower next falls behind.
    pub(super) fn stop(&mut self) {
        (self.limits, self.flight) = (None, None);
    }

    /// The leader sends the follower a message of `round`.
    pub(super) fn on_round(&mut self, round: u64, now: Time) {
        self.round_trips.on_round(round, now);
    }

    /// The follower replies to a message of `round`.
    #[inline]
    pub(super) fn on_reply(&mut self, round: u64, now: Time, settings: &Settings) {
        // A follower that was away may return over a different link.
        if self.round_trips.on_reply(round, now) > 1 && self.limits.is_none() {
            self.round_trips.keep_latest(1);
        }
        // A later round waited behind the flight. Unlike an acknowledgement, its reply does not wait for a disk.
        if self.flight.is_some_and(|flight| flight.round < round) {
            self.adjust_limits(now, settings);
        }
    }

    /// The follower rejects a message that ends `bytes` into a burst, so those bytes have crossed the
    /// link. Fast links reorder bursts all the time, and sending one again should not start pacing.
    pub(super) fn on_burst_rejected(&mut self, bytes: u64, now: Time, settings: &Settings) {
        let took = now
            .since(self.burst_start)
            .max(self.round_trips.min().unwrap_or_default());
        let rate = bytes_in(SECOND, bytes + HEADER_BYTES, took);
        let (known, expires) = self.burst_rate;
        if rate > known || expires <= now {
            self.burst_rate = (rate, now + settings.election_timeout.0);
        }
    }

    /// The leader has sent a flight with `bytes` of payload.
    pub(in crate::raft) fn on_flight_sent(&mut self, bytes: u64, round: u64, now: Time) {
        self.flight = Some(Flight {
            bytes,
            round,
            sent_at: now,
            round_trip: self.round_trips.min().unwrap_or_default(),
        });
    }

    /// The follower acknowledges the whole flight. Pacing starts if the flight held up heartbeats.
    pub(in crate::raft) fn on_flight_acked(&mut self, now: Time, settings: &Settings) {
        if let Some(flight) = self.flight
            && flight.bytes > MIN_BYTES
            && now.since(flight.sent_at) > flight.round_trip + settings.heartbeat * 2
        {
            self.start(settings);
        }
        self.adjust_limits(now, settings);
    }

    /// Leaves a flight untimed if it was sent after `round`, whose reply acknowledges an earlier copy
    /// (Karn's algorithm).
    pub(super) fn discard_flight_after(&mut self, round: u64) {
        self.flight.take_if(|flight| flight.round > round);
    }

    /// Whether a paced flight may still occupy the link, which explains why the follower is silent.
    pub(in crate::raft) fn is_link_busy(&self, now: Time, settings: &Settings) -> bool {
        let (_, longest) = settings.election_timeout;
        let is_recent = |flight: Flight| {
            now.since(flight.sent_at) < (longest + flight.round_trip * ROUND_TRIPS_PER_FLIGHT) * 2
        };
        self.limits.is_some() && self.flight.is_some_and(is_recent)
    }

    /// Fits the limits to the rate at which the flight crossed the link.
    fn adjust_limits(&mut self, now: Time, settings: &Settings) {
        let (Some(flight), Some(limits)) = (self.flight.take(), &mut self.limits) else {
            return;
        };
        self.base_round_trip = self.base_round_trip.min(flight.round_trip);
        let fit = |limit: u64, time: Duration, round_trip: Duration| {
            let took = now.since(flight.sent_at).saturating_sub(round_trip);
            let grown = flight.bytes.min(limit).saturating_mul(MAX_GROWTH);
            bytes_in(time, flight.bytes, took).clamp(MIN_BYTES, grown.max(limit))
        };
        let flight_time = (flight.round_trip * ROUND_TRIPS_PER_FLIGHT).max(settings.heartbeat * 2);
        limits.flight = fit(limits.flight, flight_time, flight.round_trip);
        // An oversized message costs an election, so its limit uses the more cautious estimate.
        let message = fit(limits.message, message_time(settings), self.base_round_trip);
        limits.message = message.min(limits.flight);
    }
}
