//! Requests. A read is retried when the cluster gives no verdict. A write is not, because it may have happened.

use std::sync::Arc;

use super::{Answer, Client, Context, Failure, Fence, Loss, Observation, tell};
use crate::etcd::api::{Bytes, Error, LeaseId, Reply, Request};
use crate::etcd::fact::ClientFact;
use crate::etcd::state::CallId;
use crate::etcd::wire::ToServer;
use crate::time::Time;

const MAX_ATTEMPTS: u8 = 3;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Call {
    id: CallId,
    request: Arc<Request>,
    purpose: Purpose,
    /// Whether this attempt has left the client.
    sent: bool,
    deadline: Time,
}

/// What waits for the answer to a call.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Purpose {
    /// The running operation is this request.
    Operation,
    /// The running operation is a write under a lock.
    Fenced(Fence),
    /// The running operation releases the lock that has this lease.
    Unlock(LeaseId),
    /// The running operation begins to keep a lease alive.
    Keep(LeaseId),
    Renew(LeaseId),
    /// The next step towards the lock of this name.
    Lock(Bytes),
    Observe(Bytes),
    /// Nothing waits: the lease of a released lock would expire anyway.
    Revoke,
}

impl Purpose {
    fn motive(&self, request: &Request) -> Option<&'static str> {
        Some(match (self, request) {
            (Self::Operation | Self::Keep(_), _) => return None,
            (Self::Fenced(_), _) => "the write must happen only while its key of the lock exists",
            (Self::Unlock(_), _) => "the next waiter watches this key",
            (Self::Renew(_), _) => "it keeps the lease alive",
            (Self::Lock(_), Request::LeaseGrant { .. }) => {
                "its key of the lock must go away if it dies"
            }
            (Self::Lock(_), Request::Range(range)) if range.keys.is_single() => {
                "its own key may have expired while it waited"
            }
            (Self::Lock(_), Request::Range(_)) => "it looks for the key before its own",
            (Self::Lock(_), _) => "it puts its key in line and reads the oldest one",
            (Self::Observe(_), _) => "the oldest key names the leader",
            (Self::Revoke, _) => "the lease of the released lock is no longer needed",
        })
    }
}

impl Purpose {
    /// Locks, renewals and observers repeat their own requests.
    const fn repeats_itself(&self) -> bool {
        matches!(self, Self::Renew(_) | Self::Lock(_) | Self::Observe(_))
    }
}

impl Call {
    fn is_sent_write(&self) -> bool {
        self.sent && self.request.is_write()
    }
}

impl Client {
    pub(super) const fn next_call_id(&mut self) -> CallId {
        self.calls_made += 1;
        CallId {
            client: self.id,
            process: self.process,
            number: self.calls_made,
            attempt: 1,
        }
    }

    pub(super) fn call(&mut self, request: Request, purpose: Purpose, cx: &Context<'_>) {
        let id = self.next_call_id();
        self.attempt(id, Arc::new(request), purpose, cx);
    }

    fn attempt(&mut self, id: CallId, request: Arc<Request>, purpose: Purpose, cx: &Context<'_>) {
        if self.calls.is_empty() {
            self.link.begin_to_expect(cx.now);
        }
        // The server's own timeout comes first, unless the connection fails.
        let deadline =
            cx.now + self.timing.request() + self.timing.election + self.link.round_trip * 2;
        self.calls.insert(
            id.number,
            Call {
                id,
                request,
                purpose,
                sent: false,
                deadline,
            },
        );
    }

    pub(super) fn send_calls(&mut self, cx: &mut Context<'_>) {
        for call in self.calls.values_mut().filter(|it| !it.sent) {
            call.sent = true;
            let (id, request) = (call.id, call.request.clone());
            let fence = match &call.purpose {
                Purpose::Fenced(fence) => Some(fence.clone()),
                _ => None,
            };
            self.journal.push(Observation::Sent {
                call: id,
                request: request.clone(),
                fence,
            });
            if let Some(server) = self.link.server() {
                let motive = call.purpose.motive(&request);
                tell(
                    cx,
                    ClientFact::Sent {
                        server,
                        request: request.clone(),
                        motive,
                    },
                );
            }
            self.link.send(ToServer::Call { call: id, request }, cx);
        }
    }

    pub(super) fn next_call_due(&self) -> Option<Time> {
        self.calls.values().map(|it| it.deadline).min()
    }

    /// The operation that waits for a call. Renewals and other background calls have none.
    pub(super) fn operation_of_call(&self, number: u64) -> Option<u64> {
        match &self.calls.get(&number)?.purpose {
            Purpose::Operation | Purpose::Fenced(_) | Purpose::Unlock(_) | Purpose::Keep(_) => {
                self.running
            }
            Purpose::Lock(name) => Some(self.locks.get(name)?.operation),
            Purpose::Renew(_) | Purpose::Observe(_) | Purpose::Revoke => None,
        }
    }

    pub(super) fn on_return(
        &mut self,
        id: CallId,
        result: Result<Reply, Error>,
        cx: &mut Context<'_>,
    ) {
        if self.calls.get(&id.number).is_none_or(|it| it.id != id) {
            return;
        }
        let loss = match result {
            Err(Error::Learner) => Some(Loss::Learner),
            Err(error) if error.is_unavailable() => Some(Loss::Unavailable),
            _ => None,
        };
        self.end_attempt(id.number, result, cx);
        if let Some(loss) = loss {
            self.try_another_server(loss, cx);
        }
    }

    /// Whether a request that has failed in this way may succeed if the client repeats it.
    pub(super) fn is_transient(&self, error: Error) -> bool {
        error.is_unavailable() || error == Error::Learner && self.link.has_alternative()
    }

    /// Whether a write is under way. If the client left its server, it would lose the answer.
    pub(super) fn has_sent_write(&self) -> bool {
        self.calls.values().any(Call::is_sent_write)
    }

    pub(super) fn try_another_server(&mut self, loss: Loss, cx: &mut Context<'_>) {
        // Two locks that repeat their writes in turns would keep the client here for ever.
        let mut calls = self.calls.values();
        let awaits_answer =
            calls.any(|call| call.is_sent_write() && !call.purpose.repeats_itself());
        if !awaits_answer && self.link.has_alternative() {
            self.fail_over(loss, cx);
        }
    }

    pub(super) fn expire_calls(&mut self, cx: &mut Context<'_>) {
        while let Some(call) = self.calls.values().find(|it| it.deadline <= cx.now) {
            let error = if call.sent {
                Error::Timeout
            } else {
                Error::Unreachable
            };
            self.end_attempt(call.id.number, Err(error), cx);
        }
    }

    /// The connection is gone, and with it the answers to the calls that were sent.
    pub(super) fn break_calls(&mut self, cx: &mut Context<'_>) {
        while let Some(call) = self.calls.values().find(|it| it.sent) {
            self.end_attempt(call.id.number, Err(Error::Unreachable), cx);
        }
    }

    pub(super) fn abandon_calls(&mut self, is_meant: impl Fn(&Purpose) -> bool) {
        for (_, call) in self.calls.extract_if(.., |_, it| is_meant(&it.purpose)) {
            self.journal.push(Observation::Returned {
                call: call.id,
                result: Err(Error::Timeout),
            });
        }
    }

    fn may_retry(&self, id: CallId, request: &Request, purpose: &Purpose, error: Error) -> bool {
        if !self.is_transient(error) {
            return false;
        }
        // A learner has not passed the request on, so even a write can go to each other server.
        if error == Error::Learner {
            return !purpose.repeats_itself() && usize::from(id.attempt) < self.link.servers();
        }
        matches!(purpose, Purpose::Operation | Purpose::Keep(_))
            && id.attempt < MAX_ATTEMPTS
            && (!request.is_write() || !self.rules.never_retry_writes)
    }

    fn end_attempt(&mut self, number: u64, result: Result<Reply, Error>, cx: &mut Context<'_>) {
        let Some(Call {
            id,
            request,
            purpose,
            ..
        }) = self.calls.remove(&number)
        else {
            return;
        };
        self.journal.push(Observation::Returned {
            call: id,
            result: result.clone(),
        });
        if let Err(error) = result
            && self.may_retry(id, &request, &purpose, error)
        {
            tell(
                cx,
                ClientFact::Retried {
                    request: request.clone(),
                    error,
                },
            );
            return self.attempt(
                CallId {
                    attempt: id.attempt + 1,
                    ..id
                },
                request,
                purpose,
                cx,
            );
        }
        match purpose {
            Purpose::Operation => {
                self.finish_running(result.map(Answer::Reply).map_err(Failure::Etcd), cx);
            }
            Purpose::Fenced(fence) => self.on_fenced(&fence, result, cx),
            // The id now names a user's lease, which the client must not revoke.
            Purpose::Unlock(_) if result == Err(Error::LeaseNotFound) => {
                self.finish_running(Ok(Answer::Done), cx);
            }
            Purpose::Unlock(lease) => {
                self.call(Request::LeaseRevoke(lease), Purpose::Revoke, cx);
                self.finish_running(result.map(|_| Answer::Done).map_err(Failure::Etcd), cx);
            }
            Purpose::Keep(lease) => self.on_first_renewal(lease, result, cx),
            Purpose::Renew(lease) => self.on_renewal(lease, &result, cx),
            Purpose::Lock(name) => self.on_lock_step(&name, &request, result, cx),
            Purpose::Observe(name) => self.on_leader_read(name, result, cx),
            Purpose::Revoke => {}
        }
    }
}
