//! etcd's state machine: a multi-version key-value store with a table of leases.
//!
//! The store knows no time and no cluster. It is a function of the requests that it has applied, so every server
//! that applies the same log has the same store. A request that fails changes nothing.

mod history;
mod range;
mod size;
#[cfg(test)]
mod tests;
mod txn;
mod validate;

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use imbl::{OrdMap, OrdSet, Vector};

use super::api::{
    Bytes, Delete, Error, KeyValue, LeaseId, Put, Reply, Request, Response, Revision, Txn,
};
use crate::digest::Digest;

/// The longest time to live of a lease, in seconds.
pub(crate) const MAX_LEASE_TTL: i64 = 9_000_000_000;

/// Keys, their history and their leases. Cloning, comparing and hashing cost the same at any size.
#[derive(Clone, Debug)]
pub(crate) struct Store {
    revision: Revision,
    /// -1 before the first compaction, so that a compaction at 0 succeeds once, as in etcd.
    compacted: Revision,
    /// The current pairs. Reads of the present use these, so deleted keys do not slow them down.
    live: OrdMap<Bytes, Arc<KeyValue>>,
    /// The versions and tombstones of each key that compaction has left, oldest first. No list is empty.
    versions: OrdMap<Bytes, Vector<Arc<KeyValue>>>,
    /// Every change from the compacted revision on, in order.
    changes: Vector<Arc<KeyValue>>,
    leases: OrdMap<LeaseId, Lease>,
    /// The bytes of all `versions`.
    bytes: u64,
    /// A chain over every change so far. Two stores that ever diverged stay different.
    digest: Digest,
}

/// The replicated part of a lease. Only the leader knows how much time remains.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Lease {
    /// The granted time to live, in seconds.
    pub(crate) ttl: i64,
    /// The live keys whose last put named this lease.
    pub(crate) keys: OrdSet<Bytes>,
}

impl Default for Store {
    fn default() -> Self {
        Self {
            revision: 1,
            compacted: -1,
            live: OrdMap::new(),
            versions: OrdMap::new(),
            changes: Vector::new(),
            leases: OrdMap::new(),
            bytes: 0,
            digest: Digest::default(),
        }
    }
}

impl PartialEq for Store {
    fn eq(&self, other: &Self) -> bool {
        self.digest == other.digest
    }
}

impl Eq for Store {}

impl Hash for Store {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.digest.hash(state);
    }
}

impl Store {
    pub(crate) fn revision(&self) -> Revision {
        self.revision
    }

    /// The lowest revision that can be read, or 0 if nothing was compacted.
    pub(crate) fn compacted(&self) -> Revision {
        self.compacted.max(0)
    }

    /// The number of live keys.
    pub(crate) fn len(&self) -> usize {
        self.live.len()
    }

    pub(crate) fn get(&self, key: &Bytes) -> Option<&KeyValue> {
        self.live.get(key).map(|kv| &**kv)
    }

    pub(crate) fn lease(&self, id: LeaseId) -> Option<&Lease> {
        self.leases.get(&id)
    }

    pub(crate) fn leases(&self) -> impl Iterator<Item = (LeaseId, &Lease)> {
        self.leases.iter().map(|(id, lease)| (*id, lease))
    }

    /// Carries out any request. A grant must already have its id and its final time to live.
    pub(crate) fn apply(&mut self, request: &Request) -> Result<Reply, Error> {
        request.check()?;
        let response = match request {
            Request::Put(put) => {
                self.check_lease(put)?;
                self.check_kept(put)?;
                self.put(put)
            }
            Request::Delete(delete) => self.delete(delete),
            Request::Txn(txn) => self.txn(txn)?,
            Request::Compact(revision) => self.compact(*revision)?,
            Request::LeaseGrant { id, ttl } => self.grant(*id, *ttl)?,
            Request::LeaseRevoke(id) => self.revoke(*id)?,
            _ => return self.read(request),
        };
        if let Some(last) = self.changes.last() {
            self.revision = self.revision.max(last.mod_revision);
        }
        Ok(self.reply(response))
    }

    /// Answers a request as [`Self::apply`] would, but changes nothing. Leases show their full time to live.
    pub(crate) fn read(&self, request: &Request) -> Result<Reply, Error> {
        request.check()?;
        let response = match *request {
            Request::Range(ref range) => {
                if range.revision > 0 {
                    self.check_revision(range.revision)?;
                }
                Response::Range(self.range(range))
            }
            Request::LeaseKeepAlive(id) => Response::LeaseKeepAlive {
                id,
                ttl: self.lease(id).map_or(0, |lease| lease.ttl),
            },
            Request::LeaseTimeToLive { id, keys } => {
                let lease = self.lease(id);
                let listed = lease.filter(|_| keys).into_iter();
                Response::LeaseTimeToLive {
                    id,
                    ttl: lease.map_or(-1, |lease| lease.ttl),
                    granted_ttl: lease.map_or(0, |lease| lease.ttl),
                    keys: listed.flat_map(|lease| &lease.keys).cloned().collect(),
                }
            }
            Request::Leases => Response::Leases(self.leases.keys().copied().collect()),
            Request::Members | Request::Member(_) | Request::Status => {
                unreachable!("a server answers `{request}` without its store")
            }
            _ => return self.clone().apply(request),
        };
        Ok(self.reply(response))
    }

    /// The key of the first comparison that fails, if that key does not exist.
    pub(crate) fn missing_key<'a>(&self, txn: &'a Txn) -> Option<&'a Bytes> {
        let keys = &txn
            .compare
            .iter()
            .find(|compare| !self.holds(compare))?
            .keys;
        (keys.is_single() && self.get(&keys.key).is_none()).then_some(&keys.key)
    }

    fn reply(&self, response: Response) -> Reply {
        Reply {
            revision: self.revision,
            response,
        }
    }

    fn check_lease(&self, put: &Put) -> Result<(), Error> {
        let known = put.lease.is_none() || self.leases.contains_key(&put.lease);
        known.then_some(()).ok_or(Error::LeaseNotFound)
    }

    /// A put can keep the value or the lease only of a key that exists.
    fn check_kept(&self, put: &Put) -> Result<(), Error> {
        if (put.ignore_value || put.ignore_lease) && self.get(&put.key).is_none() {
            return Err(Error::KeyNotFound);
        }
        Ok(())
    }

    fn put(&mut self, put: &Put) -> Response {
        let revision = self.revision + 1;
        let old = self.get(&put.key);
        let kept = |ignore: bool| old.filter(|_| ignore);
        let new = KeyValue {
            key: old.map_or(&put.key, |old| &old.key).clone(),
            value: kept(put.ignore_value)
                .map_or(&put.value, |old| &old.value)
                .clone(),
            create_revision: old.map_or(revision, |old| old.create_revision),
            mod_revision: revision,
            version: old.map_or(1, |old| old.version + 1),
            lease: kept(put.ignore_lease).map_or(put.lease, |old| old.lease),
        };
        let prev_kv = old.filter(|_| put.prev_kv).cloned();
        self.write(new);
        Response::Put { prev_kv }
    }

    fn delete(&mut self, delete: &Delete) -> Response {
        let is_meant = |kv: &&KeyValue| delete.only_lease.is_none_or(|lease| lease == kv.lease);
        let pairs = self.pairs(&delete.keys, 0).filter(is_meant);
        let mut prev_kvs: Vec<_> = pairs.cloned().collect();
        for old in &prev_kvs {
            self.write_tombstone(&old.key);
        }
        let deleted = prev_kvs.len() as i64;
        if !delete.prev_kv {
            prev_kvs = Vec::new();
        }
        Response::Delete { deleted, prev_kvs }
    }

    fn write_tombstone(&mut self, key: &Bytes) {
        self.write(KeyValue {
            key: key.clone(),
            mod_revision: self.revision + 1,
            ..KeyValue::default()
        });
    }

    /// Records one change. The revision advances after the whole request, so that its changes share one.
    fn write(&mut self, kv: KeyValue) {
        self.chain(&kv);
        self.bytes += kv.size();
        let kv = Arc::new(kv);
        let old = if kv.is_tombstone() {
            self.live.remove(&kv.key)
        } else {
            self.live.insert(kv.key.clone(), kv.clone())
        };
        let old_lease = old.map_or(LeaseId::NONE, |old| old.lease);
        if old_lease != kv.lease {
            if let Some(lease) = self.leases.get_mut(&old_lease) {
                lease.keys.remove(&kv.key);
            }
            if let Some(lease) = self.leases.get_mut(&kv.lease) {
                lease.keys.insert(kv.key.clone());
            }
        }
        let versions = self.versions.entry(kv.key.clone()).or_default();
        versions.push_back(kv.clone());
        self.changes.push_back(kv);
    }

    fn grant(&mut self, id: LeaseId, ttl: i64) -> Result<Response, Error> {
        if id.is_none() {
            return Err(Error::LeaseNotFound);
        }
        if ttl > MAX_LEASE_TTL {
            return Err(Error::LeaseTtlTooLarge);
        }
        if self.leases.contains_key(&id) {
            return Err(Error::LeaseExists);
        }
        self.chain(&("grant", id, ttl));
        let keys = OrdSet::new();
        self.leases.insert(id, Lease { ttl, keys });
        Ok(Response::LeaseGrant { id, ttl })
    }

    fn revoke(&mut self, id: LeaseId) -> Result<Response, Error> {
        let lease = self.leases.remove(&id).ok_or(Error::LeaseNotFound)?;
        self.chain(&("revoke", id));
        for key in &lease.keys {
            self.write_tombstone(key);
        }
        Ok(Response::LeaseRevoke)
    }

    fn chain(&mut self, change: &impl Hash) {
        self.digest = Digest::of(&(self.digest, change));
    }
}
