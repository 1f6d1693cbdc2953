//! The settings and conditions of load: what work costs a server, what clients ask for, and the remedies for overload.

use super::{SettingSpec, Signature};
use crate::time::Duration;

/// The highest load, in requests a second.
pub(crate) const MAX_LOAD: u32 = 100_000;
/// The most requests of the load that wait at one server. Further ones are lost, as at a full socket buffer.
pub(crate) const MAX_QUEUE: u32 = 10_000;
const MAX_CLIENTS: u32 = 10_000;
const COSTS: (Duration, Duration) = (Duration::ZERO, Duration::from_secs(1));
const MINUTE: Duration = Duration::from_secs(60);

pub(crate) const REQUEST_COST: SettingSpec = SettingSpec::duration(
    "request-cost",
    Duration::ZERO,
    COSTS,
    "How long a server's processor works on one request of a client",
);
pub(crate) const MESSAGE_COST: SettingSpec = SettingSpec::duration(
    "message-cost",
    Duration::ZERO,
    COSTS,
    "How long a server's processor takes to send or receive one message between servers",
);
pub(crate) const LOAD: SettingSpec = SettingSpec::count(
    "load",
    0,
    (0, MAX_LOAD),
    "How many new requests the load brings in a second",
);
pub(crate) const LOAD_WRITES: SettingSpec =
    SettingSpec::percent("load-writes", 0, "How many requests of the load are writes");
pub(crate) const LOAD_CLIENTS: SettingSpec = SettingSpec::count(
    "load-clients",
    300,
    (1, MAX_CLIENTS),
    "How many clients share the load; each has one request open at most",
);
pub(crate) const LOAD_TIMEOUT: SettingSpec = SettingSpec::duration(
    "load-timeout",
    Duration::from_millis(200),
    (Duration::from_millis(1), MINUTE),
    "How long a client of the load waits for an answer before it retries",
);
pub(crate) const OUTSTANDING_LIMIT: SettingSpec = SettingSpec::count(
    "outstanding-limit",
    100,
    (1, MAX_QUEUE),
    "How many requests of the load all servers together have in process; the others stay in the queues",
);
pub(crate) const RETRY_BACKOFF: SettingSpec = SettingSpec::duration(
    "retry-backoff",
    Duration::ZERO,
    (Duration::ZERO, MINUTE),
    "The longest random wait before a retry; 0ms for no backoff",
);
pub(crate) const RETRY_BUDGET: SettingSpec = SettingSpec::percent(
    "retry-budget",
    1_000_000,
    "How many of the requests sent may be retries",
);
pub(crate) const QUEUE_LIMIT: SettingSpec = SettingSpec::count(
    "queue-limit",
    0,
    (0, MAX_QUEUE),
    "How many requests may wait at a server before it rejects further ones; 0 for no rejections",
);
pub(crate) const DROP_ABANDONED: SettingSpec = SettingSpec::switch(
    "drop-abandoned",
    false,
    "Whether a server drops a request whose client will have given up before the answer arrives",
);

pub(super) const SETTINGS: &[&SettingSpec] = if cfg!(feature = "experiments") {
    &[
        &REQUEST_COST,
        &MESSAGE_COST,
        &LOAD,
        &LOAD_WRITES,
        &LOAD_CLIENTS,
        &LOAD_TIMEOUT,
        &OUTSTANDING_LIMIT,
        &RETRY_BACKOFF,
        &RETRY_BUDGET,
        &QUEUE_LIMIT,
        &DROP_ABANDONED,
    ]
} else {
    &[]
};

pub(crate) const OVERLOADED: Signature = Signature::new(
    "overloaded",
    &[],
    "The oldest request in the queue of some server is past its client's timeout.",
    "overloaded",
);
const SERVED: Signature = Signature::new(
    "load served",
    &[],
    "In the last second, the clients of the load got at least nine answers for every ten new requests.",
    "load served",
);

pub(super) const CONDITIONS: &[Signature] = if cfg!(feature = "experiments") {
    &[OVERLOADED, SERVED]
} else {
    &[]
};
