//! The messages, disks and facts of services, as the world carries them. `sim::host` has the rest of the contract.

use super::{MessageKind, System};
use crate::concern::Concern;
use crate::erased::{Value, erased};
use crate::explain::Explain;
use crate::ids::ConnectionId;
use crate::{paxos, raft};

/// What the network and a reader may know of a message.
pub(crate) trait Message {
    fn kind(&self) -> Kind;

    /// The rows that the inspector shows.
    fn fields(&self) -> Vec<(&'static str, String)>;

    /// Whether a reply grants the request.
    fn says_yes(&self) -> Option<bool> {
        None
    }

    /// The term whose colour the message has.
    fn term(&self) -> Option<u64> {
        None
    }

    /// The words that follow its name in a sentence: `with entry 5`.
    fn summary(&self) -> Option<String> {
        None
    }

    /// Its size without headers.
    fn payload_bytes(&self) -> u64 {
        0
    }

    /// The calls, entries and changes that it carries. Without any, it belongs to the request that has caused it.
    fn concerns(&self) -> Vec<Concern> {
        Vec::new()
    }
}

/// The kind of a message. Raft's messages keep their kinds under every service.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Kind {
    Raft(raft::MessageKind),
    Paxos(paxos::MessageKind),
    Own(MessageKind),
}

/// The contents of a disk. The default is an empty disk.
pub(crate) trait Storage: Value + Default {
    type Write: DiskWrite + Value;

    /// Makes a write durable.
    fn apply(&mut self, write: &Self::Write);
}

/// What a disk and the invariants may know of a write.
pub(crate) trait DiskWrite {
    /// The bytes of log entries that it writes.
    fn entry_bytes(&self) -> u64;
    /// The bytes of a snapshot that it writes.
    fn snapshot_bytes(&self) -> u64;
    /// The lowest index of the log that it changes.
    fn first_index(&self) -> Option<raft::Index>;
    /// Whether the write may pass earlier writes, or be passed by later ones.
    fn lane(&self) -> Lane {
        Lane::Ordered
    }
}

/// A server writes its own snapshots in the background, so they do not hold up its log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Lane {
    /// The write changes nothing that a snapshot needs, so it may pass writes in the background.
    Log,
    /// A server's own snapshot, or the purge of what the snapshot replaces.
    Background,
    /// The write waits for all writes before it.
    Ordered,
}

/// [`Storage`] without its types.
pub(crate) trait AnyStorage {
    fn apply_any(&mut self, write: &ServiceWrite);
}

impl<T: Storage> AnyStorage for T {
    fn apply_any(&mut self, write: &ServiceWrite) {
        self.apply(write.downcast().expect("only one service writes to a disk"));
    }
}

/// A message of a service.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ServiceMessage {
    pub(crate) system: System,
    /// The client connection that carries it. Messages between servers have none.
    pub(crate) connection: Option<ConnectionId>,
    pub(crate) content: AnyMessage,
}

impl ServiceMessage {
    pub(super) fn kind(&self) -> MessageKind {
        match self.content.get().kind() {
            Kind::Raft(kind) => MessageKind::Raft(self.system, kind),
            Kind::Paxos(kind) => MessageKind::Paxos(self.system, kind),
            Kind::Own(kind) => kind,
        }
    }
}

erased! {
    pub(crate) struct AnyMessage(MessageObject: Message);
}

erased! {
    /// The contents of a disk of a service.
    pub struct ServiceDisk(DiskObject: AnyStorage);
}

erased! {
    /// A write to a disk of a service.
    pub struct ServiceWrite(WriteObject: DiskWrite);
}

erased! {
    /// Something that happened in a server or client of a service.
    pub struct ServiceFact(FactObject: Explain);
}
