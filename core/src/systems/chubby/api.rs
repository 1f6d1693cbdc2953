//! What clients ask of the master, and what it answers (§2.3 to §2.6).

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use imbl::OrdSet;

pub(crate) use super::error::Error;
pub(crate) use super::path::Path;
use crate::concern::CallKey;
use crate::digest::Digest;
use crate::ids::ClientId;
use crate::time::Duration;

/// The most bytes of a file (§4.5).
pub(crate) const MAX_FILE: u64 = 256 * 1024;

/// The client names its session, so that it can repeat the request that opens it. Later sessions have higher ids.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct SessionId {
    pub(crate) client: ClientId,
    /// Tells apart the processes that have run under the client's name.
    pub(crate) process: u64,
    pub(crate) number: u64,
}

/// A text, followed by padding that is counted but not stored.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Contents {
    pub(crate) text: Arc<str>,
    pub(crate) length: u64,
    pub(crate) checksum: Digest,
}

impl Contents {
    pub(crate) fn new(text: &str, padded_to: u64) -> Self {
        let length = padded_to.max(text.len() as u64);
        Self {
            text: text.into(),
            length,
            checksum: Digest::of(&(text, length)),
        }
    }
}

impl Default for Contents {
    fn default() -> Self {
        Self::new("", 0)
    }
}

impl Hash for Contents {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.checksum.hash(state);
    }
}

/// One value for each permission: to read, to write, and to change the ACL names.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Permissions<T> {
    pub(crate) read: T,
    pub(crate) write: T,
    pub(crate) change: T,
}

/// The file that lists the clients with a permission. Without a file, everyone has it.
pub(crate) type AclName = Option<Path>;

/// The metadata of a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Stat {
    /// Greater than that of any earlier node.
    pub(crate) instance: u64,
    /// Rises with each write to a file. A directory has 0.
    pub(crate) content_generation: u64,
    /// Rises when the lock goes from free to held.
    pub(crate) lock_generation: u64,
    pub(crate) acl_generation: u64,
    pub(crate) acl: Permissions<AclName>,
    pub(crate) is_directory: bool,
    pub(crate) is_ephemeral: bool,
}

/// All that a client can read of a node. It is read, cached and invalidated as a whole.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Node {
    pub(crate) stat: Stat,
    pub(crate) contents: Contents,
    pub(crate) children: OrdSet<Path>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Mode {
    Exclusive,
    Shared,
}

impl Mode {
    pub(crate) fn conflicts_with(self, other: Self) -> bool {
        self == Self::Exclusive || other == Self::Exclusive
    }
}

/// The state of a lock just after it was acquired (§2.4).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Sequencer {
    pub(crate) path: Path,
    pub(crate) mode: Mode,
    pub(crate) generation: u64,
}

/// The events that a handle subscribes to.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) enum Subscription {
    #[default]
    None,
    Contents,
    Children,
    Lock,
    All,
}

impl Subscription {
    pub(super) fn includes(self, event: &Event) -> bool {
        let needed = match event {
            Event::HandleInvalid => return true,
            Event::ContentsModified => Self::Contents,
            Event::ChildAdded(_) | Event::ChildRemoved(_) | Event::ChildModified(_) => {
                Self::Children
            }
            Event::LockAcquired | Event::ConflictingLock => Self::Lock,
        };
        self == needed || self == Self::All
    }
}

/// Something that has happened to the node of a handle (§2.5).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Event {
    ContentsModified,
    ChildAdded(Path),
    ChildRemoved(Path),
    ChildModified(Path),
    LockAcquired,
    ConflictingLock,
    HandleInvalid,
}

/// A handle holds all that a later master needs to recreate it (§2.9, step 8).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Handle {
    /// The number of the call that opened it.
    pub(crate) number: u64,
    pub(crate) epoch: u64,
    pub(crate) instance: u64,
    pub(crate) rights: Permissions<bool>,
    pub(crate) events: Subscription,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) enum Create {
    #[default]
    Never,
    IfAbsent,
    Always,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
#[allow(
    clippy::struct_excessive_bools,
    reason = "the options of a call are independent"
)]
pub(crate) struct Open {
    pub(crate) create: Create,
    pub(crate) directory: bool,
    pub(crate) ephemeral: bool,
    pub(crate) contents: Contents,
    pub(crate) read_only: bool,
    pub(crate) events: Subscription,
    pub(crate) lock_delay: Duration,
}

impl Open {
    /// An application that only creates a permanent node closes the handle at once.
    pub(super) fn keeps_handle(&self) -> bool {
        self.create != Create::Always || self.ephemeral
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Action {
    Open(Open),
    Close,
    Read,
    Write {
        contents: Contents,
        generation: Option<u64>,
    },
    /// Replaces the names that are given.
    SetAcl(Permissions<Option<AclName>>),
    Delete,
    Acquire {
        mode: Mode,
        waits: bool,
        lock_delay: Duration,
    },
    Release,
    CheckSequencer,
}

impl Action {
    /// Whether it always asks for a change. Opening and closing a handle change the database only sometimes.
    pub(crate) const fn is_write(&self) -> bool {
        !matches!(
            self,
            Self::Read | Self::CheckSequencer | Self::Open(_) | Self::Close
        )
    }
}

/// A request without a handle opens the node, acts on it and closes it, in one step.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Request {
    pub(crate) path: Path,
    pub(crate) handle: Option<Handle>,
    /// The request fails unless this sequencer is valid.
    pub(crate) sequencer: Option<Sequencer>,
    pub(crate) action: Action,
}

impl Request {
    pub(super) fn size(&self) -> u64 {
        let contents = match &self.action {
            Action::Open(Open { contents, .. }) | Action::Write { contents, .. } => contents.length,
            _ => 0,
        };
        32 + self.path.as_str().len() as u64 + contents
    }

    pub(super) const fn is_acquire(&self) -> bool {
        matches!(self.action, Action::Acquire { .. })
    }

    /// Whether the request may change what the caller has cached of the node or its directory. If so, the caller drops
    /// both when it sends the request, and needs no invalidation.
    pub(super) fn invalidates_caller(&self) -> bool {
        match &self.action {
            Action::Open(open) => open.create != Create::Never,
            Action::Close | Action::Read | Action::Release | Action::CheckSequencer => false,
            _ => true,
        }
    }
}

/// A request within its session. Calls are numbered in the order in which the client makes them.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Call {
    pub(crate) session: SessionId,
    pub(crate) number: u64,
    pub(crate) request: Arc<Request>,
}

impl Call {
    pub(crate) const fn key(&self) -> CallKey {
        let SessionId {
            client,
            process,
            number,
        } = self.session;
        CallKey {
            scope: [client.position() as u64, process, number],
            number: self.number,
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Response {
    Opened {
        instance: u64,
        rights: Permissions<bool>,
        created: bool,
    },
    Node(Arc<Node>),
    Written {
        generation: u64,
    },
    Acquired(Sequencer),
    Valid,
    Done,
}

pub(crate) type Outcome = Result<Response, Error>;

/// The text in quotes. A long one is cut short.
impl fmt::Display for Contents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const MAX_CHARS: usize = 32;
        let end = self.text.char_indices().nth(MAX_CHARS);
        let head = &self.text[..end.map_or(self.text.len(), |(at, _)| at)];
        write!(f, "{head:?}")?;
        if self.length > head.len() as u64 {
            write!(f, "… ({} bytes)", self.length)?;
        }
        Ok(())
    }
}

impl fmt::Display for Mode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Exclusive => "exclusive",
            Self::Shared => "shared",
        })
    }
}

impl fmt::Display for Sequencer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}", self.path, self.mode, self.generation)
    }
}

/// A file's contents, or a directory's children.
impl fmt::Display for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const SHOWN: usize = 8;
        if !self.stat.is_directory {
            return self.contents.fmt(f);
        }
        let names: Vec<_> = self.children.iter().take(SHOWN).map(Path::name).collect();
        match self.children.len() - names.len() {
            0 => write!(f, "[{}]", names.join(", ")),
            more => write!(f, "[{}, and {more} more]", names.join(", ")),
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match &self.action {
            Action::Open(open) if open.create == Create::Always => "create",
            Action::Open(_) => "open",
            Action::Close => "close",
            Action::Read => "read",
            Action::Write { contents, .. } => return write!(f, "write {} {contents}", self.path),
            Action::SetAcl(_) => "set-acl",
            Action::Delete => "delete",
            Action::Acquire { waits: true, .. } => "acquire",
            Action::Acquire { .. } => "try-acquire",
            Action::Release => "release",
            Action::CheckSequencer => "check-sequencer",
        };
        write!(f, "{name} {}", self.path)
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Opened {
                instance,
                created: true,
                ..
            } => write!(f, "created as instance {instance}"),
            Self::Opened { instance, .. } => write!(f, "a handle on instance {instance}"),
            Self::Node(node) => node.fmt(f),
            Self::Written { generation } => write!(f, "content generation {generation}"),
            Self::Acquired(sequencer) => write!(f, "the sequencer {sequencer}"),
            Self::Valid => f.write_str("valid"),
            Self::Done => f.write_str("done"),
        }
    }
}

/// An outcome in a few words.
pub(crate) fn describe(outcome: &Outcome) -> String {
    match outcome {
        Ok(response) => response.to_string(),
        Err(error) => error.name().to_owned(),
    }
}
