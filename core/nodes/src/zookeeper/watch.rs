//! Watches: which connections are notified of which changes.
//!
//! A server keeps the watches of its own connections, and they die with the connection. As in
//! ZooKeeper 3.9.5, a connection can have four independent watches on a path: a one-shot watch of the
//! data, a one-shot watch of the children, a persistent watch and a recursive one (`DataTree.addWatch`
//! and `removeWatch`). However many of them a change triggers, the connection gets each event once.

use std::collections::BTreeSet;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};

use super::{Change, DataTree, Zxid, path};
use crate::digest::Digest;
use crate::ids::ConnectionId;

/// What a watcher is told.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct WatchEvent {
    /// What happened.
    pub kind: EventKind,
    /// To which znode.
    pub path: Arc<str>,
}

/// What happened to a znode that is watched.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum EventKind {
    /// It was created.
    NodeCreated,
    /// It was deleted.
    NodeDeleted,
    /// Its data were set.
    NodeDataChanged,
    /// A child of it was created or deleted.
    NodeChildrenChanged,
}

/// A watch that stays until it is removed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum AddWatchMode {
    /// Told of everything that one-shot watches on the znode are told of.
    Persistent,
    /// Told of the znode and of all below it, but of no children changed: each child tells itself.
    PersistentRecursive,
}

/// Which watches on a path are meant.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum WatchKind {
    /// The one-shot watch of the children.
    Children,
    /// The one-shot watch of the data or the existence.
    Data,
    /// The persistent watch.
    Persistent,
    /// The persistent recursive watch.
    PersistentRecursive,
    /// All.
    Any,
}

impl WatchKind {
    /// The kinds that select one watch, with their words in the command language.
    pub const WORDS: [(&str, Self); 4] = [
        ("data", Self::Data),
        ("children", Self::Children),
        ("persistent", Self::Persistent),
        ("recursive", Self::PersistentRecursive),
    ];

    /// The word from [`Self::WORDS`], or `None` for [`Self::Any`].
    pub fn word(self) -> Option<&'static str> {
        let found = Self::WORDS.iter().find(|(_, kind)| *kind == self);
        found.map(|(word, _)| *word)
    }

    /// The option of `removewatches` in ZooKeeper's shell.
    pub const fn option(self) -> &'static str {
        match self {
            Self::Children => "-c",
            Self::Data => "-d",
            Self::Persistent => "-p",
            Self::PersistentRecursive => "-r",
            Self::Any => "-a",
        }
    }
}

/// The watches that a client had when its connection was lost.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct WatchLists {
    /// The last state that the client saw.
    pub seen: Zxid,
    /// Set by `get`, or by an `exists` that found the znode.
    pub data: Vec<Arc<str>>,
    /// Set by an `exists` that did not find the znode.
    pub exist: Vec<Arc<str>>,
    /// Set by `children`.
    pub child: Vec<Arc<str>>,
    /// Persistent ones.
    pub persistent: Vec<Arc<str>>,
    /// Persistent recursive ones.
    pub recursive: Vec<Arc<str>>,
}

impl WatchLists {
    /// The lists, in the order in which they are gone through.
    pub fn all(&self) -> [&Vec<Arc<str>>; 5] {
        [
            &self.data,
            &self.exist,
            &self.child,
            &self.persistent,
            &self.recursive,
        ]
    }

    /// Whether there is no watch.
    pub fn is_empty(&self) -> bool {
        self.all().into_iter().all(Vec::is_empty)
    }
}

impl EventKind {
    /// The name, as ZooKeeper's documentation writes it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::NodeCreated => "NodeCreated",
            Self::NodeDeleted => "NodeDeleted",
            Self::NodeDataChanged => "NodeDataChanged",
            Self::NodeChildrenChanged => "NodeChildrenChanged",
        }
    }
}

impl fmt::Display for EventKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl WatchEvent {
    /// The same for a reader who does not know the names: `watch on /app fires: its data changed`.
    pub fn in_words(&self) -> String {
        let what = match self.kind {
            EventKind::NodeCreated => "it was created",
            EventKind::NodeDeleted => "it was deleted",
            EventKind::NodeDataChanged => "its data changed",
            EventKind::NodeChildrenChanged => "its list of children changed",
        };
        format!("watch on {} fires: {what}", self.path.escape_debug())
    }
}

/// `NodeCreated /app`.
impl fmt::Display for WatchEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ", self.kind)?;
        super::response::write_path(f, &self.path)
    }
}

/// Which half of the watches a registration or an event belongs to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Half {
    /// Set by `get` and `exists`.
    Data,
    /// Set by `children`.
    Child,
}

/// The kinds of watches that a connection has on a path.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Kinds(u8);

impl Kinds {
    pub(super) const DATA: u8 = 1;
    pub(super) const CHILDREN: u8 = 1 << 1;
    pub(super) const PERSISTENT: u8 = 1 << 2;
    pub(super) const RECURSIVE: u8 = 1 << 3;

    const fn one_shot(half: Half) -> u8 {
        match half {
            Half::Data => Self::DATA,
            Half::Child => Self::CHILDREN,
        }
    }

    const fn lasting(mode: AddWatchMode) -> u8 {
        match mode {
            AddWatchMode::Persistent => Self::PERSISTENT,
            AddWatchMode::PersistentRecursive => Self::RECURSIVE,
        }
    }

    /// The kinds that a request to check or remove watches means.
    pub(super) const fn meant(kind: WatchKind) -> u8 {
        match kind {
            WatchKind::Data => Self::DATA,
            WatchKind::Children => Self::CHILDREN,
            WatchKind::Persistent => Self::PERSISTENT,
            WatchKind::PersistentRecursive => Self::RECURSIVE,
            WatchKind::Any => u8::MAX,
        }
    }

    const fn has(self, bits: u8) -> bool {
        self.0 & bits != 0
    }

    fn words(self) -> Vec<&'static str> {
        let known = WatchKind::WORDS.into_iter();
        let kept = known.filter(|(_, kind)| self.has(Self::meant(*kind)));
        kept.map(|(word, _)| word).collect()
    }
}

/// The watches of a server's connections.
///
/// `exact` maps each path to the connections that watch it. `above` holds only the recursive
/// watchers, so a change can check its ancestors without scanning their other watchers.
/// `by_connection` is the reverse index, and `sum` stands for the whole table when it is hashed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct WatchTable {
    exact: OrdMap<Arc<str>, OrdMap<ConnectionId, Kinds>>,
    above: OrdMap<Arc<str>, OrdSet<ConnectionId>>,
    by_connection: OrdMap<ConnectionId, OrdSet<Arc<str>>>,
    sum: u64,
}

impl Hash for WatchTable {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self {
            exact: _,
            above: _,
            by_connection: _,
            sum,
        } = self;
        sum.hash(state);
    }
}

impl WatchTable {
    /// Registers a one-shot watch.
    pub fn watch_once(&mut self, connection: ConnectionId, path: &Arc<str>, half: Half) {
        self.add(connection, path, Kinds::one_shot(half));
    }

    /// Registers a watch that stays.
    pub fn watch_always(&mut self, connection: ConnectionId, path: &Arc<str>, mode: AddWatchMode) {
        self.add(connection, path, Kinds::lasting(mode));
    }

    /// Registers a client's watches anew and answers what it has missed, to be told at once. A
    /// watch whose event is told is not registered: it was used up (ZooKeeper, `setWatches`).
    pub fn watch_again(
        &mut self,
        connection: ConnectionId,
        lists: &WatchLists,
        tree: &DataTree,
    ) -> Vec<WatchEvent> {
        let mut missed = Vec::new();
        let mut tell = |kind, path: &Arc<str>| {
            let path = path.clone();
            missed.push(WatchEvent { kind, path });
        };
        let stat = |path: &str| tree.get(path).map(super::Znode::stat);
        for path in &lists.data {
            match stat(path) {
                None => tell(EventKind::NodeDeleted, path),
                Some(stat) if stat.mzxid > lists.seen => tell(EventKind::NodeDataChanged, path),
                Some(_) => self.watch_once(connection, path, Half::Data),
            }
        }
        for path in &lists.exist {
            match stat(path) {
                Some(_) => tell(EventKind::NodeCreated, path),
                None => self.watch_once(connection, path, Half::Data),
            }
        }
        for path in &lists.child {
            match stat(path) {
                None => tell(EventKind::NodeDeleted, path),
                Some(stat) if stat.pzxid > lists.seen => {
                    tell(EventKind::NodeChildrenChanged, path);
                }
                Some(_) => self.watch_once(connection, path, Half::Child),
            }
        }
        for path in &lists.persistent {
            self.watch_always(connection, path, AddWatchMode::Persistent);
        }
        for path in &lists.recursive {
            self.watch_always(connection, path, AddWatchMode::PersistentRecursive);
        }
        missed
    }

    /// Whether any connection has such a watch on the path.
    pub fn is_watched(&self, path: &str, kind: WatchKind) -> bool {
        self.watchers(path)
            .any(|connection| self.has(connection, path, kind))
    }

    /// Whether this connection has such a watch on the path (`DataTree.containsWatcher`).
    pub(crate) fn has(&self, connection: ConnectionId, path: &str, kind: WatchKind) -> bool {
        self.kinds(connection, path).has(Kinds::meant(kind))
    }

    /// Takes such watches away; answers whether there were any.
    pub fn unwatch(&mut self, connection: ConnectionId, path: &str, kind: WatchKind) -> bool {
        let meant = Kinds::meant(kind);
        let kinds = self.kinds(connection, path);
        self.put(connection, &path.into(), Kinds(kinds.0 & !meant));
        kinds.has(meant)
    }

    /// The connection is gone, and its watches with it.
    pub fn forget(&mut self, connection: ConnectionId) {
        let paths = self.by_connection.get(&connection).cloned();
        for path in paths.into_iter().flatten() {
            self.put(connection, &path, Kinds::default());
        }
    }

    /// Returns the events that a change triggers, each with the connection to notify. Events for the
    /// znode come before events for its parent's children. No connection is told twice that a znode
    /// was deleted.
    pub fn fire(&mut self, change: &Change, keep: bool) -> Vec<(ConnectionId, WatchEvent)> {
        let (kind, path) = match change {
            Change::Created { path } => (EventKind::NodeCreated, path),
            Change::Deleted { path } => (EventKind::NodeDeleted, path),
            Change::DataChanged { path } => (EventKind::NodeDataChanged, path),
        };
        let mut told = Vec::new();
        let mut tell = |watchers: &BTreeSet<ConnectionId>, kind, path: &Arc<str>| {
            let event = |path: &Arc<str>| WatchEvent {
                kind,
                path: path.clone(),
            };
            told.extend(watchers.iter().map(|watcher| (*watcher, event(path))));
        };
        let mut watchers = self.take(Half::Data, path, kind, keep);
        if kind == EventKind::NodeDeleted {
            watchers.append(&mut self.take(Half::Child, path, kind, keep));
        }
        tell(&watchers, kind, path);
        if kind != EventKind::NodeDataChanged
            && let Some(parent) = path::parent(path)
        {
            let parent: Arc<str> = parent.into();
            let kind = EventKind::NodeChildrenChanged;
            tell(&self.take(Half::Child, &parent, kind, keep), kind, &parent);
        }
        told
    }

    /// Returns the connections to notify that `kind` happened to `path`. Removes their one-shot
    /// watches unless `keep` is set.
    fn take(
        &mut self,
        half: Half,
        path: &Arc<str>,
        kind: EventKind,
        keep: bool,
    ) -> BTreeSet<ConnectionId> {
        let one_shot = Kinds::one_shot(half);
        let here = one_shot | Kinds::PERSISTENT;
        let mut told = BTreeSet::new();
        if let Some(watchers) = self.exact.get(path).cloned() {
            for (connection, kinds) in watchers {
                if kinds.has(here) {
                    told.insert(connection);
                }
                if kinds.has(one_shot) && !keep {
                    self.put(connection, path, Kinds(kinds.0 & !one_shot));
                }
            }
        }
        if kind != EventKind::NodeChildrenChanged && !self.above.is_empty() {
            for ancestor in path::ancestry(path) {
                told.extend(self.above.get(ancestor).into_iter().flatten());
            }
        }
        told
    }

    fn kinds(&self, connection: ConnectionId, path: &str) -> Kinds {
        let watchers = self.exact.get(path);
        let kinds = watchers.and_then(|watchers| watchers.get(&connection));
        kinds.copied().unwrap_or_default()
    }

    fn add(&mut self, connection: ConnectionId, path: &Arc<str>, bits: u8) {
        let kinds = self.kinds(connection, path);
        if kinds.0 | bits != kinds.0 {
            self.put(connection, path, Kinds(kinds.0 | bits));
        }
    }

    /// Writes what a connection has on a path into every table.
    fn put(&mut self, connection: ConnectionId, path: &Arc<str>, kinds: Kinds) {
        let old = self.kinds(connection, path);
        let weigh = |kinds: Kinds| match kinds.0 {
            0 => 0,
            _ => Digest::of(&(connection, path, kinds)).0,
        };
        self.sum = self.sum.wrapping_sub(weigh(old)).wrapping_add(weigh(kinds));
        enter(
            &mut self.above,
            path,
            connection,
            kinds.has(Kinds::RECURSIVE),
        );
        enter(
            &mut self.by_connection,
            &connection,
            path.clone(),
            kinds.0 != 0,
        );
        let watchers = self.exact.entry(path.clone()).or_default();
        if kinds.0 == 0 {
            watchers.remove(&connection);
        } else {
            watchers.insert(connection, kinds);
        }
        if watchers.is_empty() {
            self.exact.remove(path);
        }
    }

    /// The connections that watch a path, in order.
    pub fn watchers(&self, path: &str) -> impl Iterator<Item = ConnectionId> + '_ {
        self.exact
            .get(path)
            .into_iter()
            .flat_map(OrdMap::keys)
            .copied()
    }

    /// Every watch: the path, the connection, and of which kinds, each in a word.
    pub fn all(&self) -> impl Iterator<Item = (&Arc<str>, ConnectionId, Vec<&'static str>)> {
        self.exact.iter().flat_map(|(path, watchers)| {
            let one = move |(id, kinds): (&ConnectionId, &Kinds)| (path, *id, kinds.words());
            watchers.iter().map(one)
        })
    }

    /// The paths that a connection watches, in order.
    pub fn watched_by(&self, connection: ConnectionId) -> impl Iterator<Item = &Arc<str>> {
        self.by_connection.get(&connection).into_iter().flatten()
    }
}

/// Puts `item` into the set at `key`, or takes it out; no set is left empty.
fn enter<K: Ord + Clone, V: Ord + Clone>(
    sets: &mut OrdMap<K, OrdSet<V>>,
    key: &K,
    item: V,
    present: bool,
) {
    if present {
        sets.entry(key.clone()).or_default().insert(item);
    } else if let Some(set) = sets.get_mut(key) {
        set.remove(&item);
        if set.is_empty() {
            sets.remove(key);
        }
    }
}

#[cfg(test)]
mod tests;
