//! The replicated state: nodes, locks and sessions. Handles, leases and caches are only in the master's memory.

mod check;

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};

use super::Rules;
use super::api::{
    Action, Call, Contents, Error, Mode, Node, Open, Outcome, Path, Response, Sequencer, SessionId,
    Stat,
};
use crate::digest::Digest;
use crate::ids::ClientId;
use crate::paxos::Payload;
use crate::sorted::SortedMap;
use crate::time::Duration;

/// A value in the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Command {
    OpenSession(SessionId),
    CloseSession(SessionId),
    ExpireSession(SessionId),
    Call(Call),
    /// Deletes an ephemeral node that no client has open.
    Collect(Path),
    EndDelay(Path, SessionId),
    /// Masters may grant leases up to this long. A new master assumes that the old one did.
    AllowLease(Duration),
    /// The value of a `given` line. It changes nothing.
    Given(Arc<str>),
}

/// What a command has done.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Change {
    Created(Path),
    Written(Path),
    Deleted(Path),
    Locked(Path),
    Released(Path),
    Delayed(Path, Delay),
}

/// A lock that is held. Each holder has its lock-delay.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Lock {
    pub(crate) mode: Mode,
    pub(crate) holders: OrdMap<SessionId, Duration>,
}

/// A lock-delay that an expired session has left behind.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Delay {
    pub(crate) session: SessionId,
    pub(crate) mode: Mode,
    pub(crate) duration: Duration,
}

#[derive(Clone, Debug, Default)]
struct Session {
    locks: OrdSet<Path>,
    /// The session's last call in the log: its number, outcome and revision. An acquire can be repeated, and is left out.
    last: Option<(u64, Outcome, u64)>,
}

/// `locks` and the sessions' `locks` name each other, and only nodes that exist.
#[derive(Clone, Debug)]
pub(crate) struct Database {
    nodes: OrdMap<Path, Arc<Node>>,
    locks: OrdMap<Path, Lock>,
    /// By name, so that a delay outlasts an ephemeral lock file.
    delays: OrdMap<(Path, SessionId), Delay>,
    sessions: OrdMap<SessionId, Session>,
    /// Each client's latest session. No earlier one can be opened again.
    latest: SortedMap<ClientId, SessionId>,
    lease: Duration,
    instances: u64,
    /// The highest lock generation of a deleted node. New nodes begin there, so that no old sequencer fits them.
    retired_generation: u64,
    bytes: u64,
    /// How many commands have been applied.
    revision: u64,
    /// The digest of those commands, which determine the rest.
    digest: Digest,
}

impl Default for Database {
    fn default() -> Self {
        let mut root = Node::default();
        root.stat.is_directory = true;
        Self {
            nodes: OrdMap::unit(Path::root(), Arc::new(root)),
            locks: OrdMap::new(),
            delays: OrdMap::new(),
            sessions: OrdMap::new(),
            latest: SortedMap::new(),
            lease: Duration::ZERO,
            instances: 0,
            retired_generation: 0,
            bytes: 0,
            revision: 0,
            digest: Digest::of(&0_u8),
        }
    }
}

impl PartialEq for Database {
    fn eq(&self, other: &Self) -> bool {
        self.digest == other.digest
    }
}

impl Eq for Database {}

impl Hash for Database {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.digest.hash(state);
    }
}

impl Database {
    pub(crate) const fn revision(&self) -> u64 {
        self.revision
    }

    pub(crate) fn node(&self, path: &Path) -> Option<&Node> {
        self.nodes.get(path).map(|node| &**node)
    }

    pub(crate) fn nodes(&self) -> impl ExactSizeIterator<Item = (&Path, &Node)> {
        self.nodes.iter().map(|(path, node)| (path, &**node))
    }

    pub(crate) fn lock(&self, path: &Path) -> Option<&Lock> {
        self.locks.get(path)
    }

    pub(crate) fn locks(&self) -> impl Iterator<Item = (&Path, &Lock)> {
        self.locks.iter()
    }

    pub(crate) fn holds(&self, session: SessionId, path: &Path) -> bool {
        self.lock(path)
            .is_some_and(|it| it.holders.contains_key(&session))
    }

    pub(crate) fn delays(&self) -> impl Iterator<Item = (&Path, Delay)> {
        self.delays.iter().map(|((path, _), delay)| (path, *delay))
    }

    pub(crate) fn sessions(&self) -> impl Iterator<Item = SessionId> {
        self.sessions.keys().copied()
    }

    /// Whether the client has opened neither this session nor a later one.
    pub(super) fn is_new(&self, session: SessionId) -> bool {
        self.latest
            .get(&session.client)
            .is_none_or(|it| *it < session)
    }

    /// The outcome and the revision of a call that is in the log already.
    pub(super) fn recall(&self, call: &Call) -> Option<(Outcome, u64)> {
        let (number, outcome, revision) = self.sessions.get(&call.session)?.last.as_ref()?;
        (*number == call.number).then(|| (outcome.clone(), *revision))
    }

    /// See [`Command::AllowLease`].
    pub(super) const fn allowed_lease(&self) -> Duration {
        self.lease
    }

    pub(super) const fn last_instance(&self) -> u64 {
        self.instances
    }

    /// Whether the node goes away once no client has it open.
    pub(super) fn is_collectable(&self, path: &Path) -> bool {
        self.node(path)
            .is_some_and(|it| it.stat.is_ephemeral && it.children.is_empty())
    }

    pub(super) fn apply(&mut self, command: &Command, rules: Rules) -> (Outcome, Vec<Change>) {
        self.revision += 1;
        self.digest = Digest::of(&(self.digest, command));
        let mut changes = Vec::new();
        match command {
            Command::Call(call) => return (self.execute(call, rules, &mut changes), changes),
            Command::OpenSession(id) => {
                self.sessions.entry(*id).or_default();
                if self.is_new(*id) {
                    self.latest.insert(id.client, *id);
                }
            }
            Command::CloseSession(id) => self.end_session(*id, false, &mut changes),
            Command::ExpireSession(id) => self.end_session(*id, rules.lock_delay, &mut changes),
            Command::Collect(path) if self.is_collectable(path) => self.delete(path, &mut changes),
            Command::Collect(_) | Command::Given(_) => {}
            Command::EndDelay(path, session) => {
                self.delays.remove(&(path.clone(), *session));
            }
            Command::AllowLease(lease) => self.lease = *lease,
        }
        (Ok(Response::Done), changes)
    }

    fn execute(&mut self, call: &Call, rules: Rules, changes: &mut Vec<Change>) -> Outcome {
        if !self.sessions.contains_key(&call.session) {
            return Err(Error::SessionExpired);
        }
        let outcome = self
            .answer(call, rules)
            .unwrap_or_else(|| Ok(self.change(call, changes)));
        if !call.request.is_acquire()
            && let Some(session) = self.sessions.get_mut(&call.session)
        {
            session.last = Some((call.number, outcome.clone(), self.revision));
        }
        outcome
    }

    /// Carries out a call that has passed its checks.
    fn change(&mut self, call: &Call, changes: &mut Vec<Change>) -> Response {
        let path = &call.request.path;
        match &call.request.action {
            Action::Open(open) => {
                self.create(path, open, changes);
                return self.opened(&self.nodes[path], call.session.client, open, true);
            }
            Action::Write { contents, .. } => return self.write(path, contents, changes),
            Action::SetAcl(names) => {
                let stat = &mut self.node_mut(path).stat;
                stat.acl_generation += 1;
                let pick = |new: &Option<_>, old: &Option<Path>| new.clone().unwrap_or(old.clone());
                stat.acl.read = pick(&names.read, &stat.acl.read);
                stat.acl.write = pick(&names.write, &stat.acl.write);
                stat.acl.change = pick(&names.change, &stat.acl.change);
            }
            Action::Delete => self.delete(path, changes),
            &Action::Acquire {
                mode, lock_delay, ..
            } => {
                if !self.locks.contains_key(path) {
                    self.node_mut(path).stat.lock_generation += 1;
                }
                let holders = OrdMap::new();
                let lock = self
                    .locks
                    .entry(path.clone())
                    .or_insert(Lock { mode, holders });
                lock.holders.insert(call.session, lock_delay);
                self.sessions[&call.session].locks.insert(path.clone());
                changes.push(Change::Locked(path.clone()));
                return self.acquired(path, mode);
            }
            Action::Release | Action::Close => self.release(call.session, path, changes),
            Action::Read | Action::CheckSequencer => {}
        }
        Response::Done
    }

    fn acquired(&self, path: &Path, mode: Mode) -> Response {
        Response::Acquired(Sequencer {
            path: path.clone(),
            mode,
            generation: self.nodes[path].stat.lock_generation,
        })
    }

    fn node_mut(&mut self, path: &Path) -> &mut Node {
        Arc::make_mut(&mut self.nodes[path])
    }

    fn create(&mut self, path: &Path, open: &Open, changes: &mut Vec<Change>) {
        let parent = self.node_mut(&path.parent().expect("the root always exists"));
        parent.children.insert(path.clone());
        let acl = parent.stat.acl.clone();
        self.instances += 1;
        let node = Node {
            stat: Stat {
                instance: self.instances,
                content_generation: u64::from(!open.directory),
                lock_generation: self.retired_generation,
                acl_generation: 0,
                acl,
                is_directory: open.directory,
                is_ephemeral: open.ephemeral,
            },
            contents: open.contents.clone(),
            children: OrdSet::new(),
        };
        self.bytes += node_bytes(path, &node);
        self.nodes.insert(path.clone(), Arc::new(node));
        changes.push(Change::Created(path.clone()));
    }

    fn write(&mut self, path: &Path, contents: &Contents, changes: &mut Vec<Change>) -> Response {
        if let Some(old) = self.node(path) {
            self.bytes = self.bytes - old.contents.length + contents.length;
            let node = self.node_mut(path);
            node.contents = contents.clone();
            node.stat.content_generation += 1;
            changes.push(Change::Written(path.clone()));
        } else {
            let contents = contents.clone();
            self.create(
                path,
                &Open {
                    contents,
                    ..Open::default()
                },
                changes,
            );
        }
        let generation = self.nodes[path].stat.content_generation;
        Response::Written { generation }
    }

    fn delete(&mut self, path: &Path, changes: &mut Vec<Change>) {
        let (Some(parent), Some(node)) = (path.parent(), self.nodes.remove(path)) else {
            return;
        };
        self.node_mut(&parent).children.remove(path);
        self.bytes -= node_bytes(path, &node);
        self.retired_generation = self.retired_generation.max(node.stat.lock_generation);
        if let Some(lock) = self.locks.remove(path) {
            for holder in lock.holders.keys() {
                self.sessions[holder].locks.remove(path);
            }
        }
        changes.push(Change::Deleted(path.clone()));
    }

    fn release(&mut self, session: SessionId, path: &Path, changes: &mut Vec<Change>) {
        self.sessions[&session].locks.remove(path);
        let holders = &mut self.locks[path].holders;
        holders.remove(&session);
        if holders.is_empty() {
            self.locks.remove(path);
        }
        changes.push(Change::Released(path.clone()));
    }

    fn end_session(&mut self, session: SessionId, delays_locks: bool, changes: &mut Vec<Change>) {
        let locks = self.sessions.get(&session).map(|it| it.locks.clone());
        for path in locks.unwrap_or_default() {
            let lock = &self.locks[&path];
            let (mode, duration) = (lock.mode, lock.holders[&session]);
            self.release(session, &path, changes);
            if delays_locks && duration > Duration::ZERO {
                let delay = Delay {
                    session,
                    mode,
                    duration,
                };
                self.delays.insert((path.clone(), session), delay);
                changes.push(Change::Delayed(path, delay));
            }
        }
        self.sessions.remove(&session);
    }
}

fn node_bytes(path: &Path, node: &Node) -> u64 {
    48 + path.as_str().len() as u64 + node.contents.length
}

impl Payload for Command {
    type Image = Database;

    fn size(&self) -> usize {
        match self {
            Self::Call(call) => call.request.size() as usize,
            _ => 16,
        }
    }

    fn image_size(image: &Database) -> u64 {
        image.bytes + 32 * (1 + image.sessions.len() + image.locks.len()) as u64
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OpenSession(id) => write!(f, "session of {}", id.client),
            Self::CloseSession(id) => write!(f, "{} closes its session", id.client),
            Self::ExpireSession(id) => write!(f, "{} expires", id.client),
            Self::Call(call) => write!(f, "{} by {}", call.request, call.session.client),
            Self::Collect(path) => write!(f, "delete the ephemeral {path}"),
            Self::EndDelay(path, _) => write!(f, "end the lock-delay of {path}"),
            Self::Given(value) => f.write_str(value),
            Self::AllowLease(lease) => write!(f, "allow leases of {lease}"),
        }
    }
}
