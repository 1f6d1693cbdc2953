//! The calls of clients. A read is answered at once; a write first invalidates the caches (§2.7).

use super::{Master, tell};
use crate::chubby::api::{Action, Call, Error, Outcome, Path, SessionId};
use crate::chubby::database::{Command, Database};
use crate::chubby::fact::MasterFact;
use crate::chubby::server::Context;
use crate::chubby::wire::{Notice, Return, ToClient};
use crate::concern::CallKey;
use crate::ids::ConnectionId;
use crate::sorted::SortedSet;

/// The most nodes in one client's cache. To make room, the master invalidates another.
const MAX_CACHED: usize = 256;

/// A change on its way into the log. The jobs on one node run one at a time, so a check stays true until the change.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Job {
    path: Path,
    /// The call, and the connection that gets its answer. Without a call, the job deletes an ephemeral node.
    call: Option<(ConnectionId, Call)>,
    stage: Stage,
    /// From `Invalidating` on: the nodes that it changes. Nobody may cache them.
    affects: Vec<Path>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Stage {
    Queued,
    /// An acquire waits for the lock, and lets other jobs pass.
    Waiting,
    Invalidating,
    Proposed,
}

/// A change that waits until clients have dropped their copies.
pub(crate) struct WaitingWrite<'a> {
    pub(crate) path: &'a Path,
    /// `None` for the deletion of an ephemeral node.
    pub(crate) call: Option<&'a Call>,
    pub(crate) waits_for: Vec<SessionId>,
}

impl Job {
    const fn new(path: Path, call: Option<(ConnectionId, Call)>) -> Self {
        Self {
            path,
            call,
            stage: Stage::Queued,
            affects: Vec::new(),
        }
    }

    fn call(&self) -> Option<&Call> {
        self.call.as_ref().map(|(_, call)| call)
    }

    fn command(&self) -> Command {
        self.call().map_or_else(
            || Command::Collect(self.path.clone()),
            |it| Command::Call(it.clone()),
        )
    }
}

impl Master {
    pub(crate) fn waiting_writes(&self) -> impl Iterator<Item = WaitingWrite<'_>> {
        let jobs = self
            .jobs
            .iter()
            .filter(|it| it.stage == Stage::Invalidating);
        jobs.map(|job| WaitingWrite {
            path: &job.path,
            call: job.call(),
            waits_for: self.cachers(job).collect(),
        })
    }

    /// The calls that wait for an earlier change of the same node.
    pub(crate) fn queued_calls(&self) -> impl Iterator<Item = &Call> {
        self.jobs
            .iter()
            .filter(|it| it.stage == Stage::Queued)
            .filter_map(Job::call)
    }

    pub(crate) fn holds(&self, key: CallKey) -> bool {
        self.jobs
            .iter()
            .filter_map(Job::call)
            .any(|call| call.key() == key)
    }

    /// The sessions that wait for a lock, in their order.
    pub(crate) fn waiters(&self, path: &Path) -> Vec<SessionId> {
        let jobs = self
            .jobs
            .iter()
            .filter(|it| it.stage == Stage::Waiting && it.path == *path);
        jobs.filter_map(|it| Some(it.call()?.session)).collect()
    }

    fn cachers(&self, job: &Job) -> impl Iterator<Item = SessionId> {
        self.sessions()
            .filter(|(_, it)| it.owes_acknowledgement(&job.affects))
            .map(|(id, _)| id)
    }

    pub(super) fn on_call(
        &mut self,
        connection: ConnectionId,
        call: Call,
        database: &Database,
        cx: &mut Context<'_>,
    ) {
        let (request, id) = (call.request.clone(), call.session);
        let Some(session) = self.sessions.get_mut(&id) else {
            return;
        };
        if request.invalidates_caller() {
            for path in request.path.with_parent() {
                session.cached.remove(&path);
            }
        }
        if let Some(job) = self.jobs.iter_mut().find(|it| it.call() == Some(&call)) {
            if job.stage == Stage::Waiting {
                cx.respond(
                    connection,
                    ToClient::Queued {
                        number: call.number,
                    },
                );
            }
            job.call = Some((connection, call));
            return;
        }
        // A handle must not be opened on a node that is about to be collected.
        let is_collecting = |it: &Job| it.path == request.path && it.call.is_none();
        if matches!(request.action, Action::Open(_)) && self.jobs.iter().any(is_collecting) {
            return self
                .jobs
                .push(Job::new(request.path.clone(), Some((connection, call))));
        }
        if let Some(handle) = request.handle.filter(|it| it.epoch < self.epoch) {
            session.refresh(request.path.clone(), handle, database);
        }
        if self.repeat_answer(connection, &call, database, cx) {
            return;
        }
        let needs_turn = match request.action {
            Action::Read | Action::CheckSequencer | Action::Open(_) => false,
            Action::Release | Action::Close => {
                self.cancel_jobs(|it| it.session == id && it.request.path == request.path);
                true
            }
            _ => true,
        };
        match database.answer(&call, self.rules) {
            Some(outcome) if !needs_turn => self.answer(connection, &call, outcome, database, cx),
            _ => self
                .jobs
                .push(Job::new(request.path.clone(), Some((connection, call)))),
        }
    }

    /// Answers a call that the database has carried out before. Returns whether it is one.
    fn repeat_answer(
        &mut self,
        connection: ConnectionId,
        call: &Call,
        database: &Database,
        cx: &mut Context<'_>,
    ) -> bool {
        let Some((outcome, revision)) = database
            .recall(call)
            .filter(|_| self.rules.remember_last_call)
        else {
            return false;
        };
        tell(cx, MasterFact::Repeated { call: call.clone() });
        self.track_handle(call, &outcome, database);
        let reply = Return {
            number: call.number,
            outcome,
            is_cachable: false,
            revision,
        };
        cx.respond(connection, ToClient::Return(reply));
        true
    }

    pub(super) fn queue_collection(&mut self, path: Path) {
        self.jobs.push(Job::new(path, None));
    }

    /// Drops the jobs of these calls, unless they are in the log already.
    pub(super) fn cancel_jobs(&mut self, is_canceled: impl Fn(&Call) -> bool) {
        self.jobs
            .retain(|it| it.stage == Stage::Proposed || !it.call().is_some_and(&is_canceled));
    }

    pub(super) fn advance_jobs(&mut self, database: &Database, cx: &mut Context<'_>) {
        let running = self
            .jobs
            .iter()
            .filter(|it| matches!(it.stage, Stage::Invalidating | Stage::Proposed));
        let mut busy: SortedSet<_> = running.map(|it| it.path.clone()).collect();
        let mut jobs = std::mem::take(&mut self.jobs);
        jobs.retain_mut(|job| {
            if !busy.contains(&job.path) {
                if !self.start(job, database, cx) {
                    return false;
                }
                if job.stage == Stage::Invalidating {
                    busy.insert(job.path.clone());
                }
            }
            if job.stage == Stage::Invalidating
                && (!self.rules.write_waits_for_caches || self.cachers(job).next().is_none())
            {
                self.propose(job);
            }
            true
        });
        self.jobs = jobs;
    }

    /// Examines a job whose turn it is. Returns whether anything is left to do.
    fn start(&mut self, job: &mut Job, database: &Database, cx: &mut Context<'_>) -> bool {
        let Some((connection, call)) = &job.call else {
            let is_orphan = self.is_orphan(&job.path, database);
            if is_orphan {
                self.invalidate(job, database, cx);
            }
            return is_orphan;
        };
        if self.repeat_answer(*connection, call, database, cx) {
            return false;
        }
        let waits = matches!(call.request.action, Action::Acquire { waits: true, .. });
        match database.answer(call, self.rules) {
            None => self.invalidate(job, database, cx),
            Some(Err(error @ (Error::Busy | Error::Delayed))) if waits => {
                if std::mem::replace(&mut job.stage, Stage::Waiting) == Stage::Queued {
                    self.announce_conflict(&job.path, database);
                    tell(
                        cx,
                        MasterFact::LockWaits {
                            call: call.clone(),
                            error,
                        },
                    );
                    cx.respond(
                        *connection,
                        ToClient::Queued {
                            number: call.number,
                        },
                    );
                }
            }
            Some(outcome) => {
                if outcome == Err(Error::Busy) {
                    self.announce_conflict(&job.path, database);
                }
                self.answer(*connection, call, outcome, database, cx);
                return false;
            }
        }
        true
    }

    fn invalidate(&mut self, job: &mut Job, database: &Database, cx: &mut Context<'_>) {
        job.stage = Stage::Invalidating;
        job.affects = match job.call().map(|it| &it.request.action) {
            // A cache does not say whether a lock is held. It does have the lock generation, which an acquire raises.
            // That can happen to a shared lock that is held now, because its holders' sessions may end first.
            Some(Action::Release | Action::Close) => Vec::new(),
            Some(Action::Write { .. } | Action::SetAcl(_) | Action::Acquire { .. })
                if database.node(&job.path).is_some() =>
            {
                vec![job.path.clone()]
            }
            _ => job.path.with_parent().collect(),
        };
        for path in &job.affects {
            let mut clients = Vec::new();
            for (id, session) in self.sessions.iter_mut() {
                if session.cached.remove(path).is_some() {
                    session.notices.push_back(Notice::Invalidate(path.clone()));
                    clients.push(id.client);
                }
            }
            if !clients.is_empty() {
                tell(
                    cx,
                    MasterFact::Invalidates {
                        path: path.clone(),
                        clients,
                        command: job.command(),
                    },
                );
            }
        }
    }

    fn propose(&mut self, job: &mut Job) {
        if let Some(call) = job.call()
            && self
                .sessions
                .get(&call.session)
                .is_some_and(|it| !it.is_stored)
        {
            self.proposals.push(Command::OpenSession(call.session));
        }
        job.stage = Stage::Proposed;
        self.proposals.push(job.command());
    }

    /// The database has executed the job that was proposed for this node.
    pub(super) fn complete(
        &mut self,
        path: &Path,
        outcome: Outcome,
        database: &Database,
        cx: &mut Context<'_>,
    ) {
        let place = self
            .jobs
            .iter()
            .position(|it| it.stage == Stage::Proposed && it.path == *path);
        if let Some((connection, call)) = place.and_then(|it| self.jobs.remove(it).call) {
            self.answer(connection, &call, outcome, database, cx);
        }
    }

    fn answer(
        &mut self,
        connection: ConnectionId,
        call: &Call,
        outcome: Outcome,
        database: &Database,
        cx: &mut Context<'_>,
    ) {
        self.track_handle(call, &outcome, database);
        let reply = Return {
            number: call.number,
            is_cachable: call.request.action == Action::Read && self.let_cache(call, &outcome, cx),
            outcome,
            revision: database.revision(),
        };
        cx.respond(connection, ToClient::Return(reply));
    }

    /// Whether the client may cache the answer to a read. If so, the master remembers it.
    fn let_cache(&mut self, call: &Call, outcome: &Outcome, cx: &mut Context<'_>) -> bool {
        let path = &call.request.path;
        let (Some(session), Ok(_) | Err(Error::NotFound)) =
            (self.sessions.get_mut(&call.session), outcome)
        else {
            return false;
        };
        if self.rules.uncachable_during_write
            && self.jobs.iter().any(|it| it.affects.contains(path))
        {
            tell(cx, MasterFact::Uncachable { call: call.clone() });
            return false;
        }
        if outcome.is_ok() || self.rules.invalidate_absence {
            if session.cached.len() >= MAX_CACHED && !session.cached.contains(path) {
                session
                    .notices
                    .extend(session.cached.remove_min().map(Notice::Invalidate));
            }
            session.cached.insert(path.clone());
        }
        true
    }
}
