//! etcd in the command language. Operations are written as `etcdctl` writes them.

mod conditions;
mod operations;
mod print;
mod read;
#[cfg(test)]
mod tests;

use super::api::{Bytes, KeyRange, LeaseId, Put, Request, Watch};

pub(crate) use conditions::{CLIENT_CONDITIONS, CONDITIONS, actual, holds};
pub(crate) use operations::{EQUIVALENTS, OPERATIONS};
pub(crate) use print::Word;
pub(crate) use read::operation;

/// What an application asks of its client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Operation {
    Request(Request),
    /// Renews the lease again and again.
    KeepAlive(LeaseId),
    StopKeepAlive(LeaseId),
    Watch(Watch),
    /// Cancels the client's watches on exactly these keys, or all of them.
    CancelWatch(Option<KeyRange>),
    /// Cancels the watch that the operation of this number created.
    CancelWatchNumber(u64),
    Progress,
    /// `ttl` is the time to live of the session's lease, in seconds.
    Lock {
        name: Bytes,
        ttl: Option<i64>,
    },
    Unlock {
        name: Bytes,
    },
    /// Campaigns. A client that already leads proclaims a new value.
    Elect {
        name: Bytes,
        proposal: Bytes,
        ttl: Option<i64>,
    },
    Resign {
        name: Bytes,
    },
    Observe {
        name: Bytes,
    },
    /// A put that succeeds only while the client's key of the lock exists.
    Fenced {
        lock: Bytes,
        put: Put,
    },
}
