//! The checks that need no store. A server makes them before it proposes, so a failure logs nothing.

use std::collections::BTreeSet;

use crate::etcd::api::{Bytes, Error, KeyRange, Op, Put, Request, Txn};

/// etcd's `--max-txn-ops`.
pub(super) const MAX_TXN_OPS: usize = 128;
/// etcd's `--max-request-bytes`, which limits a log entry.
pub(super) const MAX_REQUEST_BYTES: u64 = 1536 * 1024;
/// A read makes no entry, so only gRPC's limit applies to it.
const MAX_MESSAGE_BYTES: u64 = MAX_REQUEST_BYTES + 512 * 1024;

impl Request {
    pub(crate) fn check(&self) -> Result<(), Error> {
        match self {
            Self::Range(range) => check_key(&range.keys.key)?,
            Self::Put(put) => check_put(put)?,
            Self::Delete(delete) => check_key(&delete.keys.key)?,
            Self::Txn(txn) => {
                check_txn(txn, MAX_TXN_OPS)?;
                Writes::of(&txn.success)?;
                Writes::of(&txn.failure)?;
            }
            _ => {}
        }
        let limit = if self.is_write() {
            MAX_REQUEST_BYTES
        } else {
            MAX_MESSAGE_BYTES
        };
        if self.size() > limit {
            return Err(Error::RequestTooLarge);
        }
        Ok(())
    }

    /// Whether the request goes through the log. As in etcd, an inner transaction counts as a write.
    pub(crate) fn is_write(&self) -> bool {
        match self {
            Self::Put(_)
            | Self::Delete(_)
            | Self::Compact(_)
            | Self::LeaseGrant { .. }
            | Self::LeaseRevoke(_)
            | Self::Member(_) => true,
            Self::Txn(txn) => !txn.ops().all(|op| matches!(op, Op::Range(_))),
            Self::Range(_)
            | Self::LeaseKeepAlive(_)
            | Self::LeaseTimeToLive { .. }
            | Self::Leases
            | Self::Members
            | Self::Status => false,
        }
    }

    /// Whether the asked server answers from its own state, without the leader.
    pub(crate) fn is_local(&self) -> bool {
        self.is_serializable() || matches!(self, Self::Leases | Self::Members | Self::Status)
    }

    /// Whether the asked server answers alone. As in etcd, a transaction without operations is serializable.
    pub(crate) fn is_serializable(&self) -> bool {
        match self {
            Self::Range(range) => range.serializable,
            Self::Txn(txn) => txn
                .ops()
                .all(|op| matches!(op, Op::Range(range) if range.serializable)),
            _ => false,
        }
    }

    /// The key that it names first.
    pub(crate) fn key(&self) -> Option<&Bytes> {
        match self {
            Self::Range(range) => Some(&range.keys.key),
            Self::Delete(delete) => Some(&delete.keys.key),
            Self::Put(put) => Some(&put.key),
            Self::Txn(txn) => txn.success.iter().find_map(|op| match op {
                Op::Put(put) => Some(&put.key),
                _ => None,
            }),
            _ => None,
        }
    }
}

impl Txn {
    /// The operations of both branches.
    pub(crate) fn ops(&self) -> impl Iterator<Item = &Op> {
        self.success.iter().chain(&self.failure)
    }
}

fn check_key(key: &Bytes) -> Result<(), Error> {
    if key.is_empty() {
        Err(Error::EmptyKey)
    } else {
        Ok(())
    }
}

fn check_put(put: &Put) -> Result<(), Error> {
    check_key(&put.key)?;
    if put.ignore_value && !put.value.is_empty() {
        return Err(Error::ValueProvided);
    }
    if put.ignore_lease && !put.lease.is_none() {
        return Err(Error::LeaseProvided);
    }
    Ok(())
}

/// An inner transaction may use what the outer one left of `budget`. That also limits the depth.
fn check_txn(txn: &Txn, budget: usize) -> Result<(), Error> {
    let used = txn
        .compare
        .len()
        .max(txn.success.len())
        .max(txn.failure.len());
    let left = budget.checked_sub(used).ok_or(Error::TooManyOps)?;
    for compare in &txn.compare {
        check_key(&compare.keys.key)?;
    }
    txn.ops().try_for_each(|op| match op {
        Op::Range(range) => check_key(&range.keys.key),
        Op::Put(put) => check_put(put),
        Op::Delete(delete) => check_key(&delete.keys.key),
        Op::Txn(inner) => check_txn(inner, left),
    })
}

/// The keys that a branch may put and the ranges that it may delete.
#[derive(Default)]
struct Writes<'a> {
    puts: BTreeSet<&'a Bytes>,
    deletes: Vec<&'a KeyRange>,
}

impl<'a> Writes<'a> {
    /// Follows etcd's `checkIntervals`, with its two oversights. It misses a delete without an end, and a delete in
    /// an inner transaction after a put in an earlier one. The store then applies both changes in order.
    fn of(ops: &'a [Op]) -> Result<Self, Error> {
        let mut writes = Self::default();
        for op in ops {
            match op {
                Op::Delete(delete) if !delete.keys.is_unbounded() => {
                    writes.deletes.push(&delete.keys);
                }
                _ => {}
            }
        }
        for op in ops {
            if let Op::Txn(inner) = op {
                // Only one of the two branches runs, so both may put the same key.
                let (success, failure) = (Self::of(&inner.success)?, Self::of(&inner.failure)?);
                for key in success.puts.union(&failure.puts) {
                    writes.put(key)?;
                }
                writes
                    .deletes
                    .extend(success.deletes.into_iter().chain(failure.deletes));
            }
        }
        for op in ops {
            if let Op::Put(put) = op {
                writes.put(&put.key)?;
            }
        }
        Ok(writes)
    }

    fn put(&mut self, key: &'a Bytes) -> Result<(), Error> {
        if self.deletes.iter().any(|keys| keys.contains(key)) || !self.puts.insert(key) {
            return Err(Error::DuplicateKey);
        }
        Ok(())
    }
}
