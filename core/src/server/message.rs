//! What the network may know of a message between servers: its size, and a few words about its content.

use super::{PeerMessage, ZabTxn};
use crate::raft::{self, AppendOutcome};
use crate::zab::{self, Pair, Payload, ToLeader, ToLearner};
use crate::zookeeper::{Command, Update};

impl PeerMessage {
    /// The words that follow the name of the message in a sentence: `with entry 5`, `for term 2`.
    pub(crate) fn cargo(&self) -> Option<String> {
        match self {
            Self::Raft(message) => of_raft(message),
            Self::Zab(message) => of_zab(message),
            Self::Forward(forward) => match &forward.commands[..] {
                [only] => Some(of_command(only)),
                commands => Some(format!("with {} commands", commands.len())),
            },
            Self::System(message) => message
                .fields()
                .first()
                .map(|(name, value)| format!("({name} {value})")),
            Self::Touch(_) => None,
        }
    }

    /// The bytes that the message carries, without headers.
    pub(crate) fn payload_bytes(&self) -> u64 {
        match self {
            Self::Raft(message) => bytes_of_raft(message),
            Self::Zab(message) => bytes_of_zab(message),
            Self::Forward(forward) => forward.commands.iter().map(|it| it.size() as u64).sum(),
            Self::Touch(_) | Self::System(_) => 0,
        }
    }
}

fn of_command(command: &Command) -> String {
    match &command.update {
        Update::Write(request) => format!("with `{request}`"),
        _ => format!("about session {}", command.session),
    }
}

fn of_raft(message: &raft::Message<Command>) -> Option<String> {
    Some(match message {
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
            AppendOutcome::Rejected { .. } | AppendOutcome::StaleTerm => "with a refusal".into(),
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

fn of_zab(message: &zab::Message<ZabTxn>) -> Option<String> {
    let zxid = match message {
        zab::Message::Election(notification) => {
            let vote = notification.vote.as_ref()?;
            return Some(format!("with a vote for {}", vote.leader));
        }
        zab::Message::ToLeader(ToLeader::Ack { zxid })
        | zab::Message::ToLearner(
            ToLearner::Commit { zxid } | ToLearner::CommitAndActivate { zxid, .. },
        ) => *zxid,
        zab::Message::ToLearner(
            ToLearner::Proposal { entry }
            | ToLearner::Inform { entry }
            | ToLearner::InformAndActivate { entry, .. },
        ) => entry.zxid,
        zab::Message::ToLeader(ToLeader::Request { request }) => {
            return Some(of_command(&request.command));
        }
        _ => return None,
    };
    Some(format!("of {}", Pair(zxid)))
}

fn bytes_of_raft(message: &raft::Message<Command>) -> u64 {
    match message {
        raft::Message::AppendEntries { entries, .. } => {
            entries.iter().map(|entry| entry.size() as u64).sum()
        }
        raft::Message::InstallSnapshot { length, .. } => *length,
        _ => 0,
    }
}

fn bytes_of_zab(message: &zab::Message<ZabTxn>) -> u64 {
    let zab::Message::ToLearner(message) = message else {
        return 0;
    };
    match message {
        ToLearner::SnapBody { state } => state.size(),
        ToLearner::Proposal { entry }
        | ToLearner::Inform { entry }
        | ToLearner::InformAndActivate { entry, .. } => entry.txn.size() as u64,
        _ => 0,
    }
}
