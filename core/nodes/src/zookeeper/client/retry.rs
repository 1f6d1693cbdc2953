//! How long a client waits for a handshake, and how long it rests before it tries the next server.
//!
//! A client must get past all servers of a minority before its session expires. So, as in the Java client, each server
//! gets its share of the session timeout (`ClientCnxn.connectTimeout`), however long an outage has lasted. That client's
//! rests of a second go with a tick of two seconds, and are half a tick here.

use super::silence_limit;
use crate::random::Bits;
use crate::time::Duration;

/// The shortest wait of a client that has no session to lose. Opening a session takes a commit, and may outlast a share.
const MIN_OPENING_TIMEOUT: Duration = Duration::from_millis(400);

/// The Java client's longest rest before it tries the next server.
const LONGEST_REST: Duration = Duration::from_secs(1);

/// How long a client waits for a handshake.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ConnectTimeout {
    /// Each server gets its share of the session timeout.
    Shared,
    /// The client waits as long for every handshake as for its first: `set quick-reconnect off`.
    Opening,
    /// The client waits as long as for any answer, like the C client (`zookeeper_interest`).
    SilenceLimit,
}

impl ConnectTimeout {
    /// The wait of a client that has this session timeout and knows so many servers.
    fn of(self, timeout: Duration, servers: usize, least: Duration) -> Duration {
        let share = match self {
            Self::Shared | Self::Opening => timeout.fraction(1, servers as u64),
            Self::SilenceLimit => timeout,
        };
        share.max(least).min(silence_limit(timeout))
    }

    /// The same for a client that opens a session.
    pub fn for_opening(self, timeout: Duration, servers: usize) -> Duration {
        self.of(timeout, servers, MIN_OPENING_TIMEOUT)
    }
}

/// What the waits of a client depend on.
#[derive(Clone, Copy)]
pub(super) struct Round {
    /// Its session timeout.
    pub(super) timeout: Duration,
    /// How many servers it tries in turn.
    pub(super) servers: usize,
    /// Whether it has a session that could expire meanwhile.
    pub(super) has_session: bool,
}

/// A client's attempts since it was last connected.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Retry {
    connect_timeout: ConnectTimeout,
    /// Half a tick, and at most the longest rest.
    half_tick: Duration,
    /// How many connections have ended.
    failures: u64,
    /// Whether any handshake has met only silence.
    pub(super) has_timed_out: bool,
    /// Whether the present server has said that it is resuming the session.
    pub(super) is_answered: bool,
}

impl Retry {
    pub(super) fn new(connect_timeout: ConnectTimeout, tick: Duration) -> Self {
        Self {
            connect_timeout,
            half_tick: tick.fraction(1, 2).min(LONGEST_REST),
            failures: 0,
            has_timed_out: false,
            is_answered: false,
        }
    }

    /// Whether the client hurries past the servers that do not serve it.
    pub(super) fn is_quick(&self) -> bool {
        self.connect_timeout == ConnectTimeout::Shared
    }

    /// The client is connected.
    pub(super) const fn reset(&mut self) {
        self.failures = 0;
        self.has_timed_out = false;
    }

    /// How long the server may be silent during a handshake.
    pub(super) fn handshake_limit(&self, round: Round) -> Duration {
        let Round {
            timeout,
            servers,
            has_session,
        } = round;
        if self.is_answered {
            silence_limit(timeout)
        } else if has_session && self.is_quick() {
            self.connect_timeout.of(timeout, servers, self.half_tick)
        } else {
            self.connect_timeout.for_opening(timeout, servers)
        }
    }

    /// The rest of a client that is in no hurry, because it has no session to lose or `quick-reconnect` is off.
    fn long_rest(timeout: Duration, random: Bits) -> Duration {
        let rest = timeout.fraction(1, 12).min(LONGEST_REST.fraction(1, 2));
        random.between(rest, rest * 2)
    }

    /// A connection has ended. Returns the rest before the next: a random one, so that clients do not all come at once
    /// (`ClientCnxn.startConnect`), and a longer one when all servers have been tried (`StaticHostProvider.next`).
    pub(super) fn rest(&mut self, round: Round, has_timed_out: bool, random: Bits) -> Duration {
        if !self.is_quick() || !round.has_session {
            return Self::long_rest(round.timeout, random);
        }
        self.failures += 1;
        self.has_timed_out |= has_timed_out;
        let rest = random.between(Duration::ZERO, self.half_tick);
        if self.failures.is_multiple_of(round.servers as u64) {
            rest + self.half_tick
        } else {
            rest
        }
    }
}
