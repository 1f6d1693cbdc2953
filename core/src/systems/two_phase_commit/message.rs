//! What the servers say to each other.

use super::Txn;
use crate::message_kinds::message_kinds;
use crate::systems::Speech;

/// A message about one transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Message {
    /// The coordinator asks for a vote.
    Prepare(Txn),
    /// A participant votes.
    Vote(Txn, bool),
    /// The sender knows the decision: to commit, or to abort.
    Decision(Txn, bool),
    /// A participant has carried the decision out.
    Ack(Txn),
    /// A participant that has voted yes asks what was decided.
    Question(Txn),
    /// The sender has voted yes, too, and does not know the decision.
    InDoubt(Txn),
}

message_kinds! {
    /// The kind of a message.
    MessageKind {
        /// The coordinator asks for a vote.
        Prepare = asks("Prepare", "?", Family::Vote, Purpose::Election),
            "F asks whether T can commit the transaction." as "asks for a vote";
        /// A participant votes.
        Vote = answers("Vote", Family::Vote, Purpose::Election),
            "F votes yes, and T may count on it." as "votes yes",
            or "F votes no, so T has to abort the transaction." as "votes no";
        /// The transaction is committed.
        GlobalCommit = asks("GlobalCommit", "C", Family::Append, Purpose::Replication),
            "F tells T that the transaction is committed." as "says commit";
        /// The transaction is aborted.
        GlobalAbort = asks("GlobalAbort", "A", Family::Append, Purpose::Replication),
            "F tells T that the transaction is aborted." as "says abort";
        /// A participant has carried the decision out.
        Done = answers("Done", Family::Append, Purpose::Replication),
            "F tells T that it has carried the decision out." as "decision carried out";
        /// A participant asks what was decided.
        Question = asks("Question", "q", Family::Forward, Purpose::Recovery),
            "F asks whether T knows the decision." as "asks for the decision";
        /// The sender does not know it, either.
        InDoubt = answers("InDoubt", Family::Forward, Purpose::Recovery),
            "F tells T that it does not know the decision, either." as "does not know it";
    }
}

impl Message {
    /// The transaction that it is about.
    pub const fn txn(self) -> Txn {
        match self {
            Self::Prepare(txn)
            | Self::Vote(txn, _)
            | Self::Decision(txn, _)
            | Self::Ack(txn)
            | Self::Question(txn)
            | Self::InDoubt(txn) => txn,
        }
    }
}

impl Speech for Message {
    type Kind = MessageKind;

    fn kind(&self) -> MessageKind {
        match self {
            Self::Prepare(_) => MessageKind::Prepare,
            Self::Vote(..) => MessageKind::Vote,
            Self::Decision(_, true) => MessageKind::GlobalCommit,
            Self::Decision(_, false) => MessageKind::GlobalAbort,
            Self::Ack(_) => MessageKind::Done,
            Self::Question(_) => MessageKind::Question,
            Self::InDoubt(_) => MessageKind::InDoubt,
        }
    }

    fn says_yes(&self) -> Option<bool> {
        match self {
            Self::Vote(_, yes) => Some(*yes),
            Self::Ack(_) => Some(true),
            Self::InDoubt(_) => Some(false),
            _ => None,
        }
    }

    fn number(&self) -> u64 {
        self.txn().0.into()
    }

    fn fields(&self) -> Vec<(&'static str, String)> {
        vec![("transaction", self.txn().to_string())]
    }
}
