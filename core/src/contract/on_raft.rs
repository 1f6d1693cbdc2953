//! Raft's messages and disks meet the contract of services, whatever their payload is.

use crate::contract::service::Lane;
use std::fmt::Display;

use super::service::{DiskWrite, Kind, Message, Storage};
use crate::concern::Concern;
use crate::erased::Value;
use crate::raft::{self, AppendOutcome, Index, Payload};

impl<P: Payload + Display> Message for raft::Message<P> {
    fn kind(&self) -> Kind {
        Kind::Raft(self.kind())
    }

    fn fields(&self) -> Vec<(&'static str, String)> {
        self.fields()
    }

    fn says_yes(&self) -> Option<bool> {
        self.granted()
    }

    fn term(&self) -> Option<u64> {
        Some(self.term().number())
    }

    fn summary(&self) -> Option<String> {
        Some(match self {
            raft::Message::RequestVote { term, .. } | raft::Message::PreVote { term, .. } => {
                format!("for term {term}")
            }
            raft::Message::RequestVoteReply { granted, .. }
            | raft::Message::PreVoteReply { granted, .. } => if *granted {
                "with a vote"
            } else {
                "with a refusal"
            }
            .into(),
            raft::Message::AppendEntries { entries, .. } => match &entries[..] {
                [] => return None,
                [only] => format!("with entry {}", only.index),
                [first, .., last] => format!("with entries {} to {}", first.index, last.index),
            },
            raft::Message::AppendEntriesReply { outcome, .. } => match outcome {
                AppendOutcome::Accepted { match_index } => format!("up to entry {match_index}"),
                AppendOutcome::Rejected { .. } | AppendOutcome::StaleTerm => {
                    "with a refusal".into()
                }
            },
            raft::Message::InstallSnapshot { length: 0, .. } => {
                "with a question about an overdue chunk".into()
            }
            raft::Message::InstallSnapshot { snapshot, .. } => {
                format!(
                    "with a part of the snapshot at entry {}",
                    snapshot.last.index
                )
            }
            _ => return None,
        })
    }

    fn payload_bytes(&self) -> u64 {
        match self {
            raft::Message::AppendEntries { entries, .. } => {
                entries.iter().map(|entry| entry.size() as u64).sum()
            }
            raft::Message::InstallSnapshot { length, .. } => *length,
            _ => 0,
        }
    }

    fn concerns(&self) -> Vec<Concern> {
        let Self::AppendEntries { entries, .. } = self else {
            return Vec::new();
        };
        entries
            .iter()
            .map(|entry| Concern::Entry(entry.id()))
            .collect()
    }
}

impl<P: Payload<Image: Value> + Value> Storage for raft::Durable<P> {
    type Write = raft::Write<P>;

    fn apply(&mut self, write: &Self::Write) {
        self.apply(write);
    }
}

impl<P: Payload> DiskWrite for raft::Write<P> {
    fn entry_bytes(&self) -> u64 {
        match self {
            Self::Append { entries } => entries.iter().map(|entry| entry.size() as u64).sum(),
            _ => 0,
        }
    }

    fn snapshot_bytes(&self) -> u64 {
        self.snapshot_bytes()
    }

    fn lane(&self) -> Lane {
        match self {
            Self::HardState(_) | Self::Append { .. } | Self::Truncate { .. } => Lane::Log,
            Self::Snapshot { .. } => Lane::Background,
            Self::Chunk { .. } | Self::Install { .. } => Lane::Ordered,
        }
    }

    fn first_index(&self) -> Option<Index> {
        match self {
            Self::HardState(_) | Self::Snapshot { .. } | Self::Chunk { .. } => None,
            Self::Append { entries } => entries.first().map(|entry| entry.index),
            Self::Truncate { from } => Some(*from),
            Self::Install { .. } => Some(Index::new(1)),
        }
    }
}
