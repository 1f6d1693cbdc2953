//! Operations: what the library answers by itself, from its handles and its cache (§2.7), and what becomes a call.

use std::sync::Arc;

use super::{Cached, Client, Context, Observation, OpenHandle, Pending, Phase, Source};
use crate::chubby::api::{
    Action, Call, Create, Error, Handle, Open, Outcome, Path, Request, Response, Sequencer,
};
use crate::chubby::language::{Operation, SequencerName, Verb};
use crate::chubby::wire::{Return, ToServer};

/// How many closed, invalid and expired handles a client remembers, with the sequencers of their locks.
const MAX_DEAD_HANDLES: usize = 256;

/// What an operation needs next.
enum Step {
    Done(Response),
    Call(Request),
}

impl Client {
    pub(super) fn begin_operations(&mut self, cx: &mut Context<'_>) {
        while self.running.is_none()
            && let Some(record) = self.queued.front().cloned()
        {
            let is_refused = self.handle_failure(&record.operation).is_some();
            match self.phase {
                Phase::Jeopardy { .. } if self.rules.jeopardy_empties_cache => return,
                Phase::Opening if !is_refused => return,
                Phase::None | Phase::Expired if !is_refused => return self.open_session(),
                _ => {}
            }
            let number = record.number;
            self.queued.pop_front();
            self.begun.insert(number, record);
            self.running = Some(number);
            self.advance(number, cx);
        }
    }

    /// Why the handle that the operation would use is of no use.
    fn handle_failure(&self, operation: &Operation) -> Option<Error> {
        let handle = self.handles.get(&operation.path)?;
        match (&operation.verb, handle.failure?) {
            (Verb::Call(Action::Open(_) | Action::CheckSequencer), _)
            | (Verb::Call(Action::Close), Error::Poisoned) => None,
            (Verb::Call(Action::Acquire { .. }), Error::InvalidHandle | Error::SessionExpired)
                if handle.is_implicit =>
            {
                None
            }
            (_, failure) => Some(failure),
        }
    }

    fn advance(&mut self, number: u64, cx: &mut Context<'_>) {
        let operation = self.begun[&number].operation.clone();
        match self.plan(&operation, cx) {
            Err(error) => self.finish(number, Err(error), Source::Library, cx),
            Ok(Step::Done(response)) => self.finish(number, Ok(response), Source::Library, cx),
            Ok(Step::Call(request)) => {
                self.calls_made += 1;
                let cached = self.look_up(&request);
                let call = Call {
                    session: self.session,
                    number: self.calls_made,
                    request: Arc::new(request),
                };
                self.journal.push(Observation::Called(call.clone()));
                if let Some((outcome, source)) = cached {
                    self.journal
                        .push(Observation::Returned(call.number, outcome.clone(), source));
                    self.finish(number, outcome, source, cx);
                } else {
                    let pending = Pending {
                        call,
                        operation: number,
                        is_sent: false,
                    };
                    self.calls.insert(self.calls_made, pending);
                }
            }
        }
    }

    fn plan(&mut self, operation: &Operation, cx: &mut Context<'_>) -> Result<Step, Error> {
        let path = &operation.path;
        match (self.handle_failure(operation), &operation.verb) {
            (Some(_), Verb::Poison | Verb::Call(Action::Close)) => {
                return Ok(Step::Done(Response::Done));
            }
            (Some(failure), _) => return Err(failure),
            (None, _) => {}
        }
        let named = operation
            .sequencer
            .as_ref()
            .map(|it| self.resolve(it))
            .transpose()?;
        let open = self.handles.get(path).filter(|it| it.is_open()).cloned();
        let mut request = Request {
            path: path.clone(),
            handle: open.as_ref().map(|it| it.handle),
            sequencer: named.clone().or_else(|| open.as_ref()?.guard.clone()),
            action: Action::Read,
        };
        request.action = match (&operation.verb, open) {
            (Verb::Read(_), _) => Action::Read,
            (
                Verb::Call(
                    Action::Open(Open { lock_delay, .. }) | Action::Acquire { lock_delay, .. },
                ),
                _,
            ) if *lock_delay > self.timing.max_lock_delay => {
                return Err(Error::DelayTooLong);
            }
            (Verb::Call(action @ (Action::Open(_) | Action::CheckSequencer)), _) => {
                (request.handle, request.sequencer) = (None, named);
                action.clone()
            }
            (Verb::Call(Action::Acquire { .. }), None) => Action::Open(Open {
                create: Create::IfAbsent,
                ..Open::default()
            }),
            (Verb::Call(Action::Acquire { .. }), _) if self.acquiring(path).is_some() => {
                return Err(Error::AlreadyWaiting);
            }
            (
                &Verb::Call(Action::Acquire {
                    mode,
                    waits,
                    lock_delay,
                }),
                Some(open),
            ) => {
                let lock_delay = lock_delay.max(open.lock_delay);
                Action::Acquire {
                    mode,
                    waits,
                    lock_delay,
                }
            }
            (Verb::GetSequencer, open) => {
                let lock = open.and_then(|it| it.lock).ok_or(Error::NotHeld)?;
                return Ok(Step::Done(Response::Acquired(lock)));
            }
            (Verb::Call(Action::Release), open) => {
                if !self.cancel_acquire(path, cx) && open.is_none_or(|it| it.lock.is_none()) {
                    return Err(Error::NotHeld);
                }
                // The client stops relying on the lock before the master can pass it on.
                self.handles[path].lock = None;
                Action::Release
            }
            (Verb::Call(Action::Close) | Verb::Poison | Verb::SetSequencer, None) => {
                return Err(Error::NoHandle);
            }
            (Verb::Call(Action::Close), _) => {
                self.cancel_acquire(path, cx);
                self.handles[path].fail(Error::Closed);
                Action::Close
            }
            (Verb::Poison, Some(open)) => {
                self.handles[path].failure = Some(Error::Poisoned);
                if !self.cancel_acquire(path, cx) || open.lock.is_some() {
                    return Ok(Step::Done(Response::Done));
                }
                Action::Release
            }
            (Verb::SetSequencer, _) => {
                self.handles[path].guard = named;
                return Ok(Step::Done(Response::Done));
            }
            (Verb::Call(action), _) => action.clone(),
        };
        Ok(Step::Call(request))
    }

    fn forget_old_handle(&mut self) {
        let dead = || self.handles.iter().filter(|(_, it)| !it.is_open());
        let oldest = dead().min_by_key(|(_, it)| it.handle.number);
        if let Some(path) = oldest
            .filter(|_| dead().count() > MAX_DEAD_HANDLES)
            .map(|(path, _)| path.clone())
        {
            self.handles.remove(&path);
            self.sequencers.remove(&path);
        }
    }

    fn resolve(&self, name: &SequencerName) -> Result<Sequencer, Error> {
        match name {
            SequencerName::Given(sequencer) => Ok(sequencer.clone()),
            SequencerName::Own(lock) => self.sequencer(lock).cloned().ok_or(Error::NoSequencer),
        }
    }

    /// The number of the call that waits for a lock.
    fn acquiring(&self, path: &Path) -> Option<u64> {
        let mut calls = self.calls.values().map(|it| &it.call);
        calls
            .find(|it| it.request.is_acquire() && it.request.path == *path)
            .map(|it| it.number)
    }

    fn cancel_acquire(&mut self, path: &Path, cx: &mut Context<'_>) -> bool {
        let waiting = self.acquiring(path);
        waiting
            .inspect(|it| self.abandon(*it, Error::Canceled, cx))
            .is_some()
    }

    /// Stops waiting for the answer to a call, and fails its operation.
    pub(super) fn abandon(&mut self, call: u64, error: Error, cx: &mut Context<'_>) {
        if let Some(pending) = self.calls.remove(&call) {
            self.journal
                .push(Observation::Returned(call, Err(error), Source::Library));
            self.finish(pending.operation, Err(error), Source::Library, cx);
        }
    }

    /// The answer to a read, if the cache has it. Only the master can check a sequencer or an ACL file.
    fn look_up(&self, request: &Request) -> Option<(Outcome, Source)> {
        let cached = self.cache.get(&request.path)?;
        let is_enough = match (&cached.node, request.handle) {
            (Some(node), Some(handle)) => {
                handle.rights.read && handle.instance == node.stat.instance
            }
            (Some(node), None) => node.stat.acl.read.is_none(),
            (None, handle) => handle.is_none(),
        };
        let outcome = cached
            .node
            .clone()
            .map(Response::Node)
            .ok_or(Error::NotFound);
        (is_enough && request.action == Action::Read && request.sequencer.is_none())
            .then_some((outcome, Source::Cache(cached.revision)))
    }

    pub(super) fn send_calls(&mut self, cx: &mut Context<'_>) {
        if !self.renewal.is_confirmed || self.phase != Phase::Safe {
            return;
        }
        for pending in self.calls.values_mut().filter(|it| !it.is_sent) {
            pending.is_sent = true;
            let call = pending.call.clone();
            if call.request.invalidates_caller() {
                for path in call.request.path.with_parent() {
                    self.cache.remove(&path);
                }
            }
            self.link.send(
                ToServer::Call {
                    epoch: self.epoch,
                    call,
                },
                cx,
            );
        }
    }

    pub(super) fn on_return(&mut self, reply: Return, cx: &mut Context<'_>) {
        let Some(Pending {
            call, operation, ..
        }) = self.calls.remove(&reply.number)
        else {
            return;
        };
        let (
            path,
            Return {
                outcome, revision, ..
            },
        ) = (&call.request.path, &reply);
        let source = Source::Master(self.link.server, *revision);
        self.journal
            .push(Observation::Returned(call.number, outcome.clone(), source));
        if reply.is_cachable && self.phase == Phase::Safe {
            let node = match outcome {
                Ok(Response::Node(node)) => Some(node.clone()),
                _ => None,
            };
            self.cache.insert(
                path.clone(),
                Cached {
                    node,
                    revision: *revision,
                },
            );
        }
        match (&call.request.action, outcome, self.handles.get_mut(path)) {
            (
                Action::Open(open),
                &Ok(Response::Opened {
                    instance, rights, ..
                }),
                old,
            ) if open.keeps_handle() => {
                let is_implicit = !matches!(
                    self.begun[&operation].operation.verb,
                    Verb::Call(Action::Open(_))
                );
                let (number, epoch, events) = (call.number, self.epoch, open.events);
                let new = OpenHandle {
                    handle: Handle {
                        number,
                        epoch,
                        instance,
                        rights,
                        events,
                    },
                    failure: None,
                    // The new handle replaces the old one, and takes over its lock.
                    lock: old
                        .filter(|it| it.handle.instance == instance)
                        .and_then(|it| it.lock.take()),
                    guard: None,
                    lock_delay: open.lock_delay,
                    is_implicit,
                };
                self.handles.insert(path.clone(), new);
                self.forget_old_handle();
                if is_implicit {
                    return self.advance(operation, cx);
                }
            }
            // The name now belongs to a new node, so a handle that has failed must not stand in its way.
            (Action::Open(_), Ok(_), Some(old)) if !old.is_open() => {
                self.handles.remove(path);
            }
            (_, Ok(Response::Acquired(sequencer)), Some(open)) => {
                if open.is_open()
                    && call
                        .request
                        .handle
                        .is_some_and(|it| it.instance == open.handle.instance)
                {
                    open.lock = Some(sequencer.clone());
                }
                self.sequencers.insert(path.clone(), sequencer.clone());
            }
            (Action::Delete, Ok(_), Some(open)) => open.fail(Error::InvalidHandle),
            (_, Err(Error::InvalidHandle), Some(open))
                if call.request.handle == Some(open.handle) =>
            {
                open.fail(Error::InvalidHandle);
            }
            _ => {}
        }
        self.finish(operation, reply.outcome, source, cx);
    }
}
