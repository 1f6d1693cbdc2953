//! Sizes in bytes, close to those of etcd's protocol buffers.

use super::Store;
use crate::etcd::api::{
    Bytes, Compare, KeyRange, KeyValue, Op, Put, Reply, Request, Response, Target, Txn,
};

/// The header of a request or response.
const HEADER: u64 = 16;
/// The tag and length of a field, or a small number with its tag.
const FIELD: u64 = 4;
/// The id and time to live of a lease.
const LEASE: u64 = 16;

fn bytes(bytes: &Bytes) -> u64 {
    FIELD + bytes.len() as u64
}

fn range(keys: &KeyRange) -> u64 {
    bytes(&keys.key) + bytes(&keys.end)
}

fn put(put: &Put) -> u64 {
    bytes(&put.key) + bytes(&put.value)
}

fn txn(of: &Txn) -> u64 {
    let compare = |compare: &Compare| match &compare.target {
        Target::Value(value) => range(&compare.keys) + bytes(value),
        _ => range(&compare.keys) + FIELD,
    };
    let op = |op: &Op| match op {
        Op::Range(it) => range(&it.keys),
        Op::Put(it) => put(it),
        Op::Delete(it) => range(&it.keys),
        Op::Txn(it) => FIELD + txn(it),
    };
    of.compare.iter().map(compare).chain(of.ops().map(op)).sum()
}

fn response(of: &Response) -> u64 {
    match of {
        Response::Range(range) => range.kvs.iter().map(KeyValue::size).sum(),
        Response::Put { prev_kv } => prev_kv.iter().map(KeyValue::size).sum(),
        Response::Delete { prev_kvs, .. } => prev_kvs.iter().map(KeyValue::size).sum(),
        Response::Txn { responses, .. } => responses.iter().map(|it| FIELD + response(it)).sum(),
        Response::LeaseTimeToLive { keys, .. } => LEASE + keys.iter().map(bytes).sum::<u64>(),
        Response::Leases(ids) => LEASE * ids.len() as u64,
        Response::LeaseGrant { .. } | Response::LeaseKeepAlive { .. } => LEASE,
        Response::Members(members) => LEASE * members.members().len() as u64,
        Response::Status(_) => 5 * FIELD,
        Response::Compact | Response::LeaseRevoke => 0,
    }
}

impl Request {
    pub(crate) fn size(&self) -> u64 {
        HEADER
            + match self {
                Self::Range(it) => range(&it.keys),
                Self::Put(it) => put(it),
                Self::Delete(it) => range(&it.keys),
                Self::Txn(it) => txn(it),
                _ => LEASE,
            }
    }
}

impl Reply {
    pub(crate) fn size(&self) -> u64 {
        HEADER + response(&self.response)
    }
}

impl KeyValue {
    pub(crate) fn size(&self) -> u64 {
        bytes(&self.key) + bytes(&self.value) + 4 * FIELD
    }
}

impl Store {
    /// The size of a snapshot, which holds all history that is not compacted.
    pub(crate) fn size(&self) -> u64 {
        HEADER + self.bytes + LEASE * self.leases.len() as u64
    }
}
