//! The reasons that a fact gets from its [`Circumstance`].

use std::fmt;

use super::groups::transactions;
use crate::contract::gated;
use crate::explain::Explain;
use crate::sentence::{decimal, listed};
use crate::server::ServerFact;
use crate::sim::{Abandonment, Fact, LinkSettings, Record, WorldFact};
use crate::view::coordination::knowledge::conflict;
use crate::view::story::record::{Circumstance, Session};
use crate::zab::Abstention;

impl fmt::Display for Session {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.owner {
            Some(owner) if self.is_former => write!(f, "{owner}'s old session"),
            Some(owner) => write!(f, "{owner}'s session"),
            None => write!(f, "session {}", self.id),
        }
    }
}

impl Session {
    /// Why it expires, as a predicate of the leader.
    pub(super) fn silence(&self) -> String {
        let silence = "heard nothing from the client for the whole session timeout";
        match self.heard_by {
            Some(server) => {
                format!("{silence}. {server} has heard from the client, but could not report that")
            }
            None => silence.into(),
        }
    }

    /// `its ephemeral znode /alive is deleted`.
    pub(super) fn deletion(&self) -> String {
        let paths: Vec<_> = (self.deleted.iter().map(|path| path.escape_debug())).collect();
        match &paths[..] {
            [] => "its ephemeral znodes are deleted".to_owned(),
            [path] => format!("its ephemeral znode {path} is deleted"),
            paths => format!("its ephemeral znodes {} are deleted", listed(paths)),
        }
    }
}

impl Circumstance {
    /// What follows from a record, as a sentence after its reason.
    pub(super) fn sequel(&self) -> Option<String> {
        let Self::Renewed(clients) = self else {
            return None;
        };
        Some(match clients[..] {
            [only] => format!("The timeout of {only}'s session starts anew"),
            _ => "The timeouts of all sessions start anew".to_owned(),
        })
    }

    /// The reason that it gives for a record.
    pub(super) fn why(&self, record: &Record) -> Option<String> {
        let who = listed(record.who.as_slice());
        Some(match self {
            Self::Abandoned(Abandonment::Crashed(end)) => {
                format!("{end} crashed before the link recovered")
            }
            Self::Abandoned(Abandonment::GaveUp(end)) => {
                format!("{end} gave up on the connection before the link recovered")
            }
            Self::Loses(learner, first, last) => {
                let lost = transactions(*first, *last);
                format!("{}. So {learner} loses {lost}", record.fact.why()?)
            }
            Self::Abstains(voter, abstention) => {
                let reason = match abstention {
                    Abstention::FailedDisk => "its disk has failed to store a write",
                    Abstention::NoVoterYet => "it is not yet a voter in its own configuration",
                    Abstention::NoWeight => "its weight is 0",
                };
                format!(
                    "{}. {voter} would win, but is no candidate: {reason}",
                    record.fact.why()?
                )
            }
            Self::Session(session)
                if matches!(record.fact, Fact::Server(ServerFact::SessionSilent { .. })) =>
            {
                format!("it has {}", session.silence())
            }
            Self::Replaced(epoch) => gated!(
                "zab",
                format!(
                    "the leader of epoch {epoch} has answered without asking a quorum, although a later epoch has \
                     begun. So {who}'s next read may be stale"
                )
            ),
            Self::OldSession(owner) => format!(
                "the znode belongs to {owner}'s old session, and is deleted when that session expires"
            ),
            Self::Ahead(client, seen, held) => format!(
                "{}. {client} has seen zxid {seen}, and {who} has only {held}",
                record.fact.why()?
            ),
            Self::Session(_) | Self::Renewed(_) | Self::Link(..) | Self::StillWatching => {
                return None;
            }
            Self::ForcedTimeout => "its election timer was made to run out".into(),
            Self::Conflict(asked, found) => {
                format!("it {}", conflict((*asked).into(), (*found).into()))
            }
            Self::Denied(denial) => denial.to_string(),
            Self::ConnectionBroke => {
                "the connection broke before the answer came, so the client cannot know whether \
                 the operation has happened"
                    .into()
            }
            Self::NeverConnected => {
                format!("{who} could not connect, so the request was never sent")
            }
            Self::ClosedUnconnected => {
                format!("{who} was closed without a connection, so the request was never sent")
            }
            Self::Moved(from, to) => {
                format!("{who} left {from} for {to}, and gave up the requests that had no answer")
            }
            Self::EndedByLeader => "the leader has ended it".into(),
            Self::Stale(server, other, newer) => format!(
                "{server} answered from its own copy, as ZooKeeper allows, and that copy was older than the answer to {other}'s {newer}"
            ),
            Self::Closed(server, Fact::World(WorldFact::Crashed { .. })) => {
                format!("{server} has crashed")
            }
            Self::Closed(server, Fact::Server(fact)) => {
                format!("{server} closed the connection: {}", fact.why()?)
            }
            Self::Closed(_, fact) => fact.why()?,
        })
    }
}

/// How a link differs from the usual ones: `it is now slow: a message takes 200 ms`.
pub(super) fn link_words(link: &LinkSettings, usual: &LinkSettings) -> String {
    let mut clauses = Vec::new();
    if link.latency != usual.latency {
        let (least, most) = link.latency;
        let [from, to] = [least, most].map(|span| decimal(span.as_micros(), 3));
        let span = if least == most {
            to
        } else {
            format!("{from} to {to}")
        };
        let slow = if least > usual.latency.1 {
            "it is now slow: "
        } else {
            ""
        };
        clauses.push(format!("{slow}a message takes {span} ms"));
    }
    if !link.bandwidth.is_unlimited() {
        clauses.push(format!("its bandwidth is {}", link.bandwidth));
    }
    for (verb, ppm) in [
        ("lose", link.loss_ppm),
        ("duplicate", link.duplicate_ppm),
        ("reorder", link.reorder_ppm),
    ] {
        if ppm > 0 {
            clauses.push(format!(
                "it is set to {verb} {}% of the messages",
                decimal(ppm.into(), 4)
            ));
        }
    }
    if clauses.is_empty() {
        return "it now has its usual speed".into();
    }
    clauses.join(", and ")
}
