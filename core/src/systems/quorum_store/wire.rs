//! The messages. All of them are datagrams.

use super::version::{Text, Version, Versions};
use crate::concern::Concern;
use crate::ids::ServerId;
use crate::kit::Ticket;
use crate::message_kinds::message_kinds;
use crate::sim::host::{self, Kind};

/// Names a copy: its key, and the replica that it is meant for. On another server, the copy is a hint.
pub(super) type CopyId = (Text, ServerId);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Message {
    /// With its R.
    Get(Ticket, Text, usize),
    /// With its W.
    Put(Text, Version, usize),
    /// What a read has found or a write has stored. `None` if there was no quorum.
    Result(Ticket, Option<Versions>),
    Read(Ticket, Text),
    Copy(Ticket, Versions),
    Store(Ticket, CopyId, Versions),
    Stored(Ticket),
    Compare(Vec<(Text, Versions)>),
    Handoff(Text, Versions),
    HandedOff(Text, Versions),
}

message_kinds! {
    /// The kind of a message.
    MessageKind {
        /// A client reads.
        Get = asks("Get", "G", Family::Client, Purpose::Client), "F asks T for a key.";
        /// A client writes or deletes.
        Put = asks("Put", "P", Family::Client, Purpose::Client), "F gives T a new version.";
        /// The coordinator answers.
        Result = answers("Result", Family::Client, Purpose::Client),
            "F answers T.", or "F tells T that it has no quorum." as "no quorum";
        /// The coordinator asks a replica.
        Read = asks("Read", "R", Family::Vote, Purpose::Replication), "F asks T for its copy.";
        /// A replica answers.
        Copy = answers("Copy", Family::Vote, Purpose::Replication), "F sends T its copy.";
        /// A write, or the repair after a read.
        Store = asks("Store", "S", Family::Append, Purpose::Replication), "F asks T to store a version.";
        /// The version is on the disk.
        Stored = answers("Stored", Family::Append, Purpose::Replication), "F tells T that the version is stored.";
        /// Anti-entropy.
        Compare = asks("Compare", "c", Family::Beat, Purpose::Upkeep).routine(), "F sends T its copies to compare.";
        /// A stand-in returns a hint.
        Handoff = asks("Handoff", "H", Family::Forward, Purpose::Forwarding), "F hands T the copy that it has kept for T.";
        /// The replica has stored the hint.
        HandedOff = answers("HandedOff", Family::Forward, Purpose::Forwarding), "F tells T that T may drop its hint.";
    }
}

impl host::Message for Message {
    fn kind(&self) -> Kind {
        Kind::from(match self {
            Self::Get(..) => MessageKind::Get,
            Self::Put(..) => MessageKind::Put,
            Self::Result(..) => MessageKind::Result,
            Self::Read(..) => MessageKind::Read,
            Self::Copy(..) => MessageKind::Copy,
            Self::Store(..) => MessageKind::Store,
            Self::Stored(_) => MessageKind::Stored,
            Self::Compare(_) => MessageKind::Compare,
            Self::Handoff(..) => MessageKind::Handoff,
            Self::HandedOff(..) => MessageKind::HandedOff,
        })
    }

    fn fields(&self) -> Vec<(&'static str, String)> {
        let key = |key: &Text| ("key", key.to_string());
        let versions = |versions: &Versions| ("versions", versions.to_string());
        let request = |ticket: &Ticket| ("request", ticket.to_string());
        match self {
            Self::Get(ticket, it, _) | Self::Read(ticket, it) => vec![key(it), request(ticket)],
            Self::Put(it, version, _) => vec![
                key(it),
                ("version", version.to_string()),
                request(&version.ticket),
            ],
            Self::Result(ticket, Some(it)) | Self::Copy(ticket, it) => {
                vec![versions(it), request(ticket)]
            }
            Self::Result(ticket, None) | Self::Stored(ticket) => vec![request(ticket)],
            Self::Store(ticket, (name, replica), it) => {
                vec![
                    versions(it),
                    key(name),
                    ("for", replica.to_string()),
                    request(ticket),
                ]
            }
            Self::Compare(copies) => copies
                .iter()
                .map(|(key, it)| ("copy", format!("{key}: {it}")))
                .collect(),
            Self::Handoff(name, it) | Self::HandedOff(name, it) => vec![key(name), versions(it)],
        }
    }

    fn says_yes(&self) -> Option<bool> {
        match self {
            Self::Result(_, result) => Some(result.is_some()),
            Self::Copy(..) | Self::Stored(_) | Self::HandedOff(..) => Some(true),
            _ => None,
        }
    }

    fn summary(&self) -> Option<String> {
        self.fields().first().map(|(_, value)| format!("({value})"))
    }

    fn concerns(&self) -> Vec<Concern> {
        match self {
            Self::Get(ticket, ..)
            | Self::Put(_, Version { ticket, .. }, _)
            | Self::Read(ticket, _)
            | Self::Store(ticket, ..) => vec![Concern::Call(ticket.key())],
            Self::Result(ticket, _) | Self::Copy(ticket, _) | Self::Stored(ticket) => {
                vec![Concern::Reply(ticket.key())]
            }
            _ => Vec::new(),
        }
    }
}
