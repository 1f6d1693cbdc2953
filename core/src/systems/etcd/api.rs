//! The requests and responses of etcd's v3 API (`etcdserverpb/rpc.proto`), under their own names.
//!
//! As in the protocol buffers, zero and empty mean "not given".

use std::fmt;

pub(crate) use super::bytes::{Bytes, KeyRange};
pub(crate) use super::error::Error;
use super::members::{MemberChange, Status};
use crate::raft::Configuration;

/// The store's logical clock. A new store is at revision 1, and every change adds 1.
pub(crate) type Revision = i64;

/// The number of a watch within its stream.
pub(crate) type WatchId = i64;

/// The id of a lease.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub(crate) struct LeaseId(pub(crate) i64);

impl LeaseId {
    pub(crate) const NONE: Self = Self(0);

    /// In a grant, asks the cluster to pick an id for a lock.
    pub(crate) const FOR_LOCK: Self = Self(i64::MIN);
    /// The lease of a lock has this id plus its number. Like etcd's long ids, these stay clear of the ids that people type.
    pub(crate) const LOCKS: i64 = 0x10_c000;

    pub(crate) fn is_none(self) -> bool {
        self == Self::NONE || self == Self::FOR_LOCK
    }

    /// The id that the lease with this number has if a lock has taken it.
    pub(crate) const fn of_lock(self) -> Self {
        Self(self.0.wrapping_add(Self::LOCKS))
    }
}

/// Hexadecimal, as `etcdctl` prints and reads it.
impl fmt::Display for LeaseId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:x}", self.0)
    }
}

/// One version of a key. A tombstone has only `key` and `mod_revision`.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct KeyValue {
    pub(crate) key: Bytes,
    pub(crate) value: Bytes,
    pub(crate) create_revision: Revision,
    pub(crate) mod_revision: Revision,
    /// The number of puts since the key was created.
    pub(crate) version: i64,
    pub(crate) lease: LeaseId,
}

impl KeyValue {
    pub(crate) fn is_tombstone(&self) -> bool {
        self.version == 0
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Request {
    Range(Range),
    Put(Put),
    Delete(Delete),
    Txn(Txn),
    Compact(Revision),
    /// `ttl` is in seconds. The server picks an id if none is given, and raises `ttl` to its minimum.
    LeaseGrant {
        id: LeaseId,
        ttl: i64,
    },
    LeaseRevoke(LeaseId),
    LeaseKeepAlive(LeaseId),
    LeaseTimeToLive {
        id: LeaseId,
        keys: bool,
    },
    Leases,
    Members,
    Member(MemberChange),
    Status,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Response {
    Range(RangeResponse),
    Put {
        prev_kv: Option<KeyValue>,
    },
    Delete {
        deleted: i64,
        prev_kvs: Vec<KeyValue>,
    },
    /// One response for each operation of the branch that ran.
    Txn {
        succeeded: bool,
        responses: Vec<Self>,
    },
    Compact,
    LeaseGrant {
        id: LeaseId,
        ttl: i64,
    },
    LeaseRevoke,
    /// `ttl` is 0 if the lease is unknown.
    LeaseKeepAlive {
        id: LeaseId,
        ttl: i64,
    },
    /// `ttl` is the whole seconds that remain, or -1 if the lease is unknown.
    LeaseTimeToLive {
        id: LeaseId,
        ttl: i64,
        granted_ttl: i64,
        keys: Vec<Bytes>,
    },
    Leases(Vec<LeaseId>),
    Members(Configuration),
    Status(Status),
}

/// A response with its header.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Reply {
    /// The revision of the answering store, after the request.
    pub(crate) revision: Revision,
    pub(crate) response: Response,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Range {
    pub(crate) keys: KeyRange,
    pub(crate) limit: i64,
    pub(crate) revision: Revision,
    pub(crate) sort_order: SortOrder,
    pub(crate) sort_target: SortTarget,
    /// Read from the asked server alone, which may be behind.
    pub(crate) serializable: bool,
    pub(crate) keys_only: bool,
    pub(crate) count_only: bool,
    pub(crate) min_mod_revision: Revision,
    pub(crate) max_mod_revision: Revision,
    pub(crate) min_create_revision: Revision,
    pub(crate) max_create_revision: Revision,
}

impl Range {
    pub(crate) fn of(keys: KeyRange) -> Self {
        Self {
            keys,
            ..Self::default()
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) enum SortOrder {
    #[default]
    Ascend,
    Descend,
    /// Ascending, but etcd reads only the first `limit + 1` keys before it sorts, unless there is a filter.
    Unspecified,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) enum SortTarget {
    #[default]
    Key,
    Version,
    Create,
    Mod,
    Value,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct RangeResponse {
    pub(crate) kvs: Vec<KeyValue>,
    /// Whether the limit cut off a pair that passed the filters.
    pub(crate) more: bool,
    /// The keys in the range, before filters and limit.
    pub(crate) count: i64,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Put {
    pub(crate) key: Bytes,
    pub(crate) value: Bytes,
    pub(crate) lease: LeaseId,
    pub(crate) prev_kv: bool,
    pub(crate) ignore_value: bool,
    pub(crate) ignore_lease: bool,
}

impl Put {
    pub(crate) fn new(key: impl Into<Bytes>, value: impl Into<Bytes>) -> Self {
        Self {
            key: key.into(),
            value: value.into(),
            ..Self::default()
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Delete {
    pub(crate) keys: KeyRange,
    pub(crate) prev_kv: bool,
    /// The release of a lock deletes its key only while the key has this lease.
    ///
    /// etcd has no such field. Its lease ids are too long for a user to write to a lock's key by chance.
    pub(crate) only_lease: Option<LeaseId>,
}

impl Delete {
    pub(crate) fn of(keys: KeyRange) -> Self {
        Self {
            keys,
            ..Self::default()
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Txn {
    pub(crate) compare: Vec<Compare>,
    pub(crate) success: Vec<Op>,
    pub(crate) failure: Vec<Op>,
}

/// An operation in a branch of a transaction.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Op {
    Range(Range),
    Put(Put),
    Delete(Delete),
    Txn(Txn),
}

impl From<Op> for Request {
    fn from(op: Op) -> Self {
        match op {
            Op::Range(range) => Self::Range(range),
            Op::Put(put) => Self::Put(put),
            Op::Delete(delete) => Self::Delete(delete),
            Op::Txn(txn) => Self::Txn(txn),
        }
    }
}

/// A comparison that must hold for every key of a range.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Compare {
    pub(crate) keys: KeyRange,
    pub(crate) relation: Relation,
    pub(crate) target: Target,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Relation {
    Equal,
    NotEqual,
    Greater,
    Less,
}

/// The field of a pair that is compared, with the value that it is compared to.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Target {
    Version(i64),
    Create(Revision),
    Mod(Revision),
    Value(Bytes),
    Lease(LeaseId),
}

/// A change of one key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Event {
    /// The new pair, or a tombstone.
    pub(crate) kv: KeyValue,
    pub(crate) prev_kv: Option<KeyValue>,
}

impl Event {
    pub(crate) fn is_delete(&self) -> bool {
        self.kv.is_tombstone()
    }

    pub(crate) fn revision(&self) -> Revision {
        self.kv.mod_revision
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum WatchRequest {
    Create(Watch),
    Cancel(WatchId),
    Progress,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
#[expect(
    clippy::struct_excessive_bools,
    clippy::struct_field_names,
    reason = "etcd's own options"
)]
pub(crate) struct Watch {
    /// An empty key stands for the byte 0.
    pub(crate) keys: KeyRange,
    /// The first revision to send. 0 means the next one, not the first.
    pub(crate) start_revision: Revision,
    pub(crate) prev_kv: bool,
    pub(crate) no_put: bool,
    pub(crate) no_delete: bool,
    pub(crate) progress_notify: bool,
    /// The client library's `WithRequireLeader`.
    pub(crate) require_leader: bool,
    /// 0 lets the server choose.
    pub(crate) watch_id: WatchId,
}

impl Watch {
    /// The keys that are watched.
    pub(crate) fn range(&self) -> KeyRange {
        let mut keys = self.keys.clone();
        if keys.key.is_empty() {
            keys.key = Bytes::zero();
        }
        keys
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct WatchResponse {
    /// [`Self::NO_WATCH`] for a refusal, and for a progress notice that covers the whole stream.
    pub(crate) watch_id: WatchId,
    pub(crate) revision: Revision,
    pub(crate) notice: Notice,
}

impl WatchResponse {
    pub(crate) const NO_WATCH: WatchId = -1;
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Notice {
    Created,
    /// The events of one or more whole revisions.
    Events(Vec<Event>),
    /// Everything up to the revision of the response has been sent.
    Progress,
    Canceled(Cancellation),
}

/// Why a watch ended or was refused.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Cancellation {
    Requested,
    /// The watch needs events below this compacted revision.
    Compacted(Revision),
    EmptyRange,
    DuplicateWatchId,
    /// The server is a learner, or lacks the leader that the watch requires.
    Failed(Error),
}

/// The reason as a clause without a full stop.
impl fmt::Display for Cancellation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Requested => f.write_str("the client has canceled it"),
            Self::Compacted(revision) => {
                write!(f, "the history before revision {revision} is compacted")
            }
            Self::EmptyRange => f.write_str("the range ends before it begins"),
            Self::DuplicateWatchId => f.write_str("another watch has that id"),
            Self::Failed(error) => f.write_str(error.explain()),
        }
    }
}
