//! What a row says, as data, so that the stories of two runs can be compared without reading their sentences.

use super::rows::{Row, Topic};
use super::words::recipes::answer;
use crate::base::direct::Assignment;
use crate::client::ClientFact;
use crate::client::recipes::{Kind, Progress};
use crate::explain::Explain;
use crate::gist::FactKind;
use crate::raft::{RaftFact, Term};
use crate::sim::Fact;
use crate::zab::ZabFact;
use crate::zookeeper::Request;

/// The news of a row, beside its actors and the things that it is about. Reasons, times and the numbers of messages
/// and sessions are left out, because they differ between runs in which the same happens.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Substance {
    /// The actors and the things that the row is about say all.
    Plain,
    Writes(Vec<Assignment>),
    Request {
        /// The operation as its client has named it. Under ZooKeeper, only `request` has the data.
        operation: String,
        request: Option<Request>,
        answer: Option<Result<String, String>>,
    },
    /// A candidacy in this term.
    Campaign(Term),
    /// A victory in this term or epoch.
    Victory(u64),
    Recipe(Kind, Progress),
    /// A fact whose every field is news.
    Whole(Fact),
    Other(FactKind),
}

impl Substance {
    pub(super) fn of(row: &Row<'_>) -> Self {
        if let Topic::Writes(own) = &row.topic {
            return Self::Writes(own.writes.iter().map(|write| write.assignment).collect());
        }
        if let Some(own) = row.request() {
            let operation = &own.request.operation;
            return Self::Request {
                operation: operation.text.clone(),
                request: (row.fact().and_then(answer)).map(|(request, _)| request.clone()),
                answer: operation.answer.as_ref().map(|(_, result)| result.clone()),
            };
        }
        match &row.topic {
            Topic::Moments(group) | Topic::Steps(group) => Self::of_fact(&group.last.fact),
            _ => Self::Plain,
        }
    }

    fn of_fact(fact: &Fact) -> Self {
        match fact {
            Fact::Raft(RaftFact::StoodForElection { term, .. }) => Self::Campaign(*term),
            Fact::Raft(RaftFact::BecameLeader { term, .. }) => Self::Victory(term.number()),
            Fact::Zab(ZabFact::Established { epoch, .. }) => Self::Victory(epoch.number().into()),
            Fact::Client(ClientFact::Recipe { call, progress, .. }) => {
                Self::Recipe(call.kind, *progress)
            }
            Fact::System(_) | Fact::Client(ClientFact::Notified { .. }) => {
                Self::Whole(fact.clone())
            }
            _ => Self::Other(fact.gist().kind),
        }
    }
}
