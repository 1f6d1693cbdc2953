//! Locks and elections, as in etcd's `concurrency` package.
//!
//! Each contender puts the key `NAME/LEASE` with a lease that it keeps alive. The key with the lowest create revision
//! holds the lock. Every other contender watches only the key before its own, so a release wakes one client.
//!
//! LEASE is the short number of the lease here, so a user's key may have that name. The contender then takes another, and never
//! overwrites or deletes a key that lacks its lease.

use super::calls::Purpose;
use super::watches::Owner;
use super::{Answer, Client, Context, Failure, Observation, tell};
use crate::etcd::api::{
    Bytes, Compare, Delete, Error, KeyRange, KeyValue, LeaseId, Op, Put, Range, Relation, Reply,
    Request, Response, Revision, SortOrder, SortTarget, Target, Txn, Watch,
};
use crate::etcd::fact::ClientFact;

/// A lock or an election that the client takes part in.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Lock {
    /// The value that a candidate proposes. A plain lock has none.
    pub(crate) proposal: Option<Bytes>,
    pub(crate) lease: LeaseId,
    /// The client's key, once it exists.
    pub(crate) fence: Fence,
    stage: Stage,
    /// The operation that waits for the lock.
    pub(super) operation: u64,
}

/// A contender's key and its create revision. Every later holder of the lock has a higher revision.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Fence {
    pub(crate) key: Bytes,
    pub(crate) revision: Revision,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Stage {
    Granting,
    Enqueueing,
    /// The client reads the key before its own, or waits for its deletion.
    Waiting,
    /// No older key is left, and the client reads its own.
    Checking,
    Held,
    /// The client has held the lock, and its lease has ended.
    Lost,
}

impl Lock {
    /// Whether the client believes that it holds the lock.
    pub(crate) fn is_held(&self) -> bool {
        self.stage == Stage::Held
    }

    pub(crate) fn is_awaited(&self) -> bool {
        !matches!(self.stage, Stage::Held | Stage::Lost)
    }

    /// The keys of all contenders for a name.
    pub(crate) fn keys(name: &Bytes) -> KeyRange {
        KeyRange::prefix(Bytes::new(&[name, &b"/"[..]].concat()))
    }
}

impl Fence {
    fn comparison(&self) -> Compare {
        let keys = KeyRange::key(self.key.clone());
        Compare {
            keys,
            relation: Relation::Equal,
            target: Target::Create(self.revision),
        }
    }
}

/// Reads the oldest or the newest key of a lock.
pub(super) fn end_of_line(name: &Bytes, sort_order: SortOrder) -> Range {
    Range {
        sort_order,
        sort_target: SortTarget::Create,
        limit: 1,
        ..Range::of(Lock::keys(name))
    }
}

pub(super) fn first_pair(response: &Response) -> Option<&KeyValue> {
    match response {
        Response::Range(range) => range.kvs.first(),
        _ => None,
    }
}

impl Client {
    pub(crate) fn locks(&self) -> impl Iterator<Item = (&Bytes, &Lock)> {
        self.locks.iter()
    }

    /// Whether the client believes that it holds a lock, or leads an election.
    pub(crate) fn holds(&self, name: &Bytes) -> bool {
        self.locks.get(name).is_some_and(Lock::is_held)
    }

    pub(super) fn lock(
        &mut self,
        operation: u64,
        name: Bytes,
        proposal: Option<Bytes>,
        ttl: Option<i64>,
        cx: &mut Context<'_>,
    ) {
        match (self.locks.get(&name), proposal) {
            (Some(lock), _) if lock.is_awaited() => {
                self.finish(operation, Err(Failure::AlreadyWaiting), cx);
            }
            (Some(lock), None) if lock.is_held() => {
                self.finish(operation, Ok(Answer::Holds(lock.fence.revision)), cx);
            }
            (Some(lock), Some(value)) if lock.is_held() => {
                let put = Put {
                    lease: lock.lease,
                    ..Put::new(lock.fence.key.clone(), value)
                };
                self.put_fenced(&name, put, cx);
            }
            (_, proposal) => {
                self.running = None;
                let (lease, fence, stage) = (LeaseId::NONE, Fence::default(), Stage::Granting);
                self.locks.insert(
                    name.clone(),
                    Lock {
                        proposal,
                        lease,
                        fence,
                        stage,
                        operation,
                    },
                );
                let ttl = ttl.unwrap_or(self.session_ttl);
                self.call(
                    Request::LeaseGrant {
                        id: LeaseId::FOR_LOCK,
                        ttl,
                    },
                    Purpose::Lock(name),
                    cx,
                );
            }
        }
    }

    pub(super) fn on_lock_step(
        &mut self,
        name: &Bytes,
        request: &Request,
        result: Result<Reply, Error>,
        cx: &mut Context<'_>,
    ) {
        let repeats = result
            .as_ref()
            .is_err_and(|error| self.is_transient(*error));
        let Some(lock) = self.locks.get_mut(name) else {
            return;
        };
        let Reply { revision, response } = match result {
            Ok(reply) => reply,
            // Each step may happen twice. A surplus lease has no keys and expires.
            Err(_) if repeats => {
                return self.call(request.clone(), Purpose::Lock(name.clone()), cx);
            }
            Err(Error::LeaseNotFound) => return self.give_up(name, Failure::SessionExpired, cx),
            Err(error) => return self.give_up(name, Failure::Etcd(error), cx),
        };
        match (lock.stage, &response, first_pair(&response)) {
            (Stage::Granting, &Response::LeaseGrant { id, ttl }, _) => {
                (lock.lease, lock.stage) = (id, Stage::Enqueueing);
                let number = LeaseId(id.0 - LeaseId::LOCKS);
                lock.fence.key = Bytes::new(&[name, format!("/{number}").as_bytes()].concat());
                let txn = enqueue(name, lock);
                self.keep_alive(id, ttl, cx.now);
                self.call(Request::Txn(txn), Purpose::Lock(name.clone()), cx);
            }
            (Stage::Enqueueing, Response::Txn { responses, .. }, _) => {
                let pair = |place: usize| responses.get(place).and_then(first_pair);
                if pair(0).is_some_and(|taken| taken.lease != lock.lease) {
                    lock.fence.key = Bytes::new(&[&lock.fence.key, &b"-lock"[..]].concat());
                    let txn = enqueue(name, lock);
                    return self.call(Request::Txn(txn), Purpose::Lock(name.clone()), cx);
                }
                lock.fence.revision = pair(0).map_or(revision, |own| own.create_revision);
                if pair(1).is_some_and(|oldest| oldest.key == lock.fence.key) {
                    self.acquire(name, revision, cx);
                } else {
                    self.look_ahead(name, cx);
                }
            }
            (Stage::Waiting, _, Some(ahead)) => {
                let (key, is_election) = (ahead.key.clone(), lock.proposal.is_some());
                tell(
                    cx,
                    ClientFact::Queued {
                        name: name.clone(),
                        behind: key.clone(),
                        is_election,
                    },
                );
                let watch = Watch {
                    keys: KeyRange::key(key),
                    start_revision: revision + 1,
                    no_put: true,
                    ..Watch::default()
                };
                self.watch(watch, Owner::Lock(name.clone()));
            }
            (Stage::Waiting, _, None) if self.rules.waiter_checks_own_key => {
                lock.stage = Stage::Checking;
                let own = Range::of(KeyRange::key(lock.fence.key.clone()));
                self.call(Request::Range(own), Purpose::Lock(name.clone()), cx);
            }
            (Stage::Waiting, _, None) => self.acquire(name, revision, cx),
            (Stage::Checking, _, Some(own)) if own.create_revision == lock.fence.revision => {
                self.acquire(name, revision, cx);
            }
            _ => self.give_up(name, Failure::SessionExpired, cx),
        }
    }

    /// Reads the key before the client's own. A deleted key may have been a waiter's, so another can be left.
    pub(super) fn look_ahead(&mut self, name: &Bytes, cx: &mut Context<'_>) {
        self.unwatch_for(&Owner::Lock(name.clone()), cx);
        if let Some(lock) = self.locks.get_mut(name) {
            lock.stage = Stage::Waiting;
            let ahead = Range {
                max_create_revision: lock.fence.revision - 1,
                ..end_of_line(name, SortOrder::Descend)
            };
            self.call(Request::Range(ahead), Purpose::Lock(name.clone()), cx);
        }
    }

    fn acquire(&mut self, name: &Bytes, revision: Revision, cx: &mut Context<'_>) {
        if let Some(lock) = self.locks.get_mut(name) {
            lock.stage = Stage::Held;
            let (operation, fence, lease) = (lock.operation, lock.fence.clone(), lock.lease);
            self.finish(operation, Ok(Answer::Holds(fence.revision)), cx);
            self.journal.push(Observation::Acquired {
                name: name.clone(),
                fence,
                lease,
                revision,
            });
        }
    }

    /// Forgets a lock and stops renewing its lease. An operation that still waits for the lock fails.
    fn give_up(&mut self, name: &Bytes, failure: Failure, cx: &mut Context<'_>) {
        let Some(lock) = self.locks.remove(name) else {
            return;
        };
        self.leases.remove(&lock.lease);
        self.abandon_calls(|it| matches!(it, Purpose::Lock(of) if of == name));
        self.unwatch_for(&Owner::Lock(name.clone()), cx);
        self.finish(lock.operation, Err(failure), cx);
    }

    pub(super) fn unlock(&mut self, name: &Bytes, cx: &mut Context<'_>) {
        let lock = self.locks.get(name).cloned();
        self.give_up(name, Failure::Canceled, cx);
        match lock {
            None => self.finish_running(Err(Failure::NotHolder), cx),
            Some(lock) if lock.lease.is_none() => self.finish_running(Ok(Answer::Done), cx),
            Some(lock) => {
                let delete = Delete {
                    only_lease: Some(lock.lease),
                    ..Delete::of(KeyRange::key(lock.fence.key))
                };
                self.call(Request::Delete(delete), Purpose::Unlock(lock.lease), cx);
            }
        }
    }

    /// A lease has ended, and with it the lock that it belongs to. An operation that waits for the lock fails.
    pub(super) fn end_session(&mut self, lease: LeaseId, failure: Failure, cx: &mut Context<'_>) {
        let Some((name, lock)) = self.locks.iter_mut().find(|(_, it)| it.lease == lease) else {
            return;
        };
        let name = name.clone();
        if lock.is_held() {
            lock.stage = Stage::Lost;
            tell(
                cx,
                ClientFact::LockLost {
                    name,
                    is_election: lock.proposal.is_some(),
                },
            );
        } else if lock.is_awaited() {
            self.give_up(&name, failure, cx);
        }
    }

    /// The client cannot know whether it still holds the lock when the write arrives, so the store decides.
    pub(super) fn put_fenced(&mut self, name: &Bytes, put: Put, cx: &mut Context<'_>) {
        let Some(lock) = self.locks.get(name).filter(|it| !it.is_awaited()) else {
            return self.finish_running(Err(Failure::NotHolder), cx);
        };
        let mut compare = lock.fence.comparison();
        // A proclamation must not replace a value that a user has put under the same key.
        if put.key == lock.fence.key && put.lease == lock.lease {
            compare.target = Target::Lease(lock.lease);
        }
        let compare = self.rules.fence_checks_revision.then_some(compare);
        let txn = Txn {
            compare: compare.into_iter().collect(),
            success: vec![Op::Put(put)],
            failure: Vec::new(),
        };
        self.call(Request::Txn(txn), Purpose::Fenced(lock.fence.clone()), cx);
    }

    pub(super) fn on_fenced(
        &mut self,
        fence: &Fence,
        result: Result<Reply, Error>,
        cx: &mut Context<'_>,
    ) {
        let answer = result
            .map_err(Failure::Etcd)
            .and_then(|Reply { revision, response }| match response {
                Response::Txn {
                    succeeded: true,
                    mut responses,
                } if !responses.is_empty() => Ok(Answer::Reply(Reply {
                    revision,
                    response: responses.remove(0),
                })),
                _ => Err(Failure::Fenced),
            });
        let is_fenced = answer == Err(Failure::Fenced);
        self.finish_running(answer, cx);
        if is_fenced
            && let Some(lease) = self
                .locks
                .values()
                .find(|it| it.fence == *fence)
                .map(|it| it.lease)
        {
            self.leases.remove(&lease);
            self.end_session(lease, Failure::SessionExpired, cx);
        }
    }
}

/// Puts the client's key unless an earlier attempt has, and reads the oldest key.
fn enqueue(name: &Bytes, lock: &Lock) -> Txn {
    let (key, value) = (
        lock.fence.key.clone(),
        lock.proposal.clone().unwrap_or_default(),
    );
    let oldest = Op::Range(end_of_line(name, SortOrder::Ascend));
    Txn {
        compare: vec![lock.fence.comparison()],
        success: vec![
            Op::Put(Put {
                lease: lock.lease,
                ..Put::new(key.clone(), value)
            }),
            oldest.clone(),
        ],
        failure: vec![Op::Range(Range::of(KeyRange::key(key))), oldest],
    }
}
