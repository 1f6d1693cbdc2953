//! Settled outcomes, and their sentences. An outcome holds all that its sentence needs, so no word depends on the present.

use std::fmt;

use crate::explain::Explain;
use crate::ids::{Endpoint, ServerId};
use crate::raft::Term;
use crate::sentence::verb;
use crate::sim::{DirectWrite, Record};
use crate::time::Time;
use crate::view::causes::Naming;
use crate::view::direct::{self, WriteEnd};
use crate::view::{List, line_of, sentence};

/// A settled outcome. It is displayed as whole sentences.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct News {
    /// The instant at which the outcome came about.
    pub time: Time,
    /// What has happened.
    pub kind: NewsKind,
    /// The record at which the outcome came about.
    pub(crate) record: Record,
    pub(crate) detail: Detail,
}

/// The kinds of [`News`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum NewsKind {
    /// A direct write is committed.
    Committed,
    /// A direct write can never be committed.
    Lost,
    /// A server has deleted the end of its log.
    Deleted,
    /// A follower has received the entries that it lacked.
    Repaired,
    /// A server has become leader.
    Elected,
    /// Voters have refused a candidate whose log or term is behind theirs.
    Refused,
    /// An election has ended without a winner.
    NoLeader,
    /// A leader has stepped down, or its epoch has ended.
    SteppedDown,
    /// A client's session has expired.
    Expired,
}

/// What a sentence needs besides the record.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Detail {
    Write(Vec<DirectWrite>, WriteEnd),
    Deleted(Cut),
    /// Raft's leader has sent the entries from the first index to the second.
    Entries(ServerId, u64, u64),
    /// Zab's leader has sent so many transactions.
    Transactions(ServerId, usize),
    /// The leader has sent a snapshot.
    Snapshot(ServerId),
    /// The term or the epoch that a server has won.
    Elected(u64),
    Refused {
        candidate: ServerId,
        term: Term,
        is_pre_vote: bool,
        voters: Vec<(Objection, Endpoint)>,
    },
    NoLeader(Term, Deadlock),
    SteppedDown,
    /// A leader, its epoch, and how that epoch has ended.
    EpochEnded(ServerId, u64, EpochEnd),
    Expired(crate::view::circumstance::Session),
}

/// The end of a log that a server has deleted.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Cut {
    pub(crate) method: Method,
    /// The last index or zxid that stays, and the last that goes.
    pub(crate) kept: u64,
    pub(crate) last: u64,
    /// The uncommitted direct writes among the deleted entries.
    pub(crate) writes: Vec<DirectWrite>,
    /// The committed direct writes among them. Only a broken rule of Raft lets a server delete those.
    pub(crate) committed: Vec<DirectWrite>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Method {
    AppendEntries,
    Trunc,
    Snap,
}

/// Why a voter refuses a candidate.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Objection {
    LogBehind,
    AlreadyVoted,
    TermOver,
}

/// Why no candidate has won.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Deadlock {
    TooFew { running: usize, voters: usize },
    Split(Vec<Endpoint>),
    Alone(ServerId),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum EpochEnd {
    /// The record holds the leader's own reason.
    Resigned,
    Crashed,
    Paused,
}

impl News {
    pub(crate) fn new(record: &Record, detail: Detail) -> Self {
        let kind = match detail {
            Detail::Write(_, WriteEnd::Committed(..)) => NewsKind::Committed,
            Detail::Write(_, WriteEnd::Lost(..)) => NewsKind::Lost,
            Detail::Deleted(_) => NewsKind::Deleted,
            Detail::Entries(..) | Detail::Transactions(..) | Detail::Snapshot(_) => {
                NewsKind::Repaired
            }
            Detail::Elected(_) => NewsKind::Elected,
            Detail::Refused { .. } => NewsKind::Refused,
            Detail::NoLeader(..) => NewsKind::NoLeader,
            Detail::SteppedDown | Detail::EpochEnded(..) => NewsKind::SteppedDown,
            Detail::Expired(_) => NewsKind::Expired,
        };
        Self {
            time: record.time,
            kind,
            record: record.clone(),
            detail,
        }
    }

    /// The outcome and its reason, as the two clauses of a row.
    pub(crate) fn clauses(&self) -> (String, Option<String>) {
        let who = List(self.record.who.as_slice());
        let caught_up = |leader, cargo: &str| {
            let why = format!("{leader} sent it {cargo}");
            (format!("{who} has caught up"), Some(why))
        };
        match &self.detail {
            Detail::Write(writes, end) => end.clauses(writes),
            Detail::Deleted(cut) => cut.clauses(&self.record),
            Detail::Entries(leader, first, last) => {
                let entries = crate::view::story::Span::Entries(*first, *last);
                caught_up(leader, &format!("the missing {entries}"))
            }
            Detail::Transactions(leader, count) => {
                let noun = verb(*count, "transaction", "transactions");
                caught_up(leader, &format!("{count} missing {noun}"))
            }
            Detail::Snapshot(leader) => {
                (format!("{who} catches up from {leader}'s snapshot"), None)
            }
            Detail::Elected(_) => (line_of(&self.record).text, None),
            Detail::SteppedDown => (line_of(&self.record).text, self.record.fact.why()),
            Detail::Refused {
                candidate,
                term,
                is_pre_vote,
                voters,
            } => {
                let round = if *is_pre_vote {
                    "pre-vote for"
                } else {
                    "election of"
                };
                let why = objections(*candidate, voters);
                (
                    format!("{candidate} loses the {round} term {term}"),
                    Some(why),
                )
            }
            Detail::NoLeader(term, deadlock) => (
                format!("the election of term {term} ends without a leader"),
                Some(deadlock.to_string()),
            ),
            Detail::EpochEnded(leader, epoch, EpochEnd::Resigned) => (
                format!("{leader} steps down as leader of epoch {epoch}"),
                self.record.fact.why(),
            ),
            Detail::EpochEnded(leader, epoch, EpochEnd::Crashed) => (
                format!("epoch {epoch} ends"),
                Some(format!(
                    "its leader {leader} went down, and {who} is the first to notice"
                )),
            ),
            Detail::EpochEnded(leader, epoch, EpochEnd::Paused) => (
                format!("{leader} loses its last follower in epoch {epoch}"),
                Some("a paused leader sends no pings".into()),
            ),
            Detail::Expired(session) => (
                format!("{session} has expired"),
                Some("the leader had no news of the client for the whole session timeout".into()),
            ),
        }
    }
}

impl fmt::Display for News {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match self.clauses() {
            (what, Some(why)) if self.kind == NewsKind::Lost => format!("{what}, because {why}"),
            (what, Some(why)) => format!("{what}: {why}"),
            (what, None) => what,
        };
        match self.detail {
            // The sentence begins with a key, which keeps its case.
            Detail::Write(..) => write!(f, "{text}."),
            _ => f.write_str(&sentence(&text)),
        }
    }
}

/// The reasons of a candidate's voters, which are sorted by their objections.
fn objections(candidate: ServerId, voters: &[(Objection, Endpoint)]) -> String {
    let clauses = voters.chunk_by(|one, next| one.0 == next.0).map(|group| {
        let names: Vec<_> = group.iter().map(|(_, voter)| *voter).collect();
        let (who, count) = (List(&names), names.len());
        match group[0].0 {
            Objection::LogBehind if count == 1 => {
                format!("{who} refuses, because {candidate}'s log is behind {who}'s")
            }
            Objection::LogBehind => format!("{who} refuse, because its log is behind theirs"),
            Objection::AlreadyVoted => format!("{who} had already voted in that term"),
            Objection::TermOver => format!(
                "{who} {} already in a later term",
                verb(count, "was", "were")
            ),
        }
    });
    clauses.collect::<Vec<_>>().join(". ")
}

impl Cut {
    fn clauses(&self, record: &Record) -> (String, Option<String>) {
        let who = List(record.who.as_slice());
        if !self.committed.is_empty() {
            let noun = verb(self.committed.len(), "write", "writes");
            let values = direct::scattered_values(&self.committed);
            let text = format!("{who} deletes the committed {noun} {values}");
            return (text, record.fact.why());
        }
        let why = match self.method {
            Method::AppendEntries if self.writes.iter().any(|write| write.is_given) => {
                "its leader's log has something else there"
            }
            Method::AppendEntries => return (line_of(record).text, record.fact.why()),
            Method::Trunc => "its leader has told it to cut its log back (TRUNC)",
            Method::Snap => {
                "its leader has a different history, and replaces the log with a snapshot (SNAP)"
            }
        };
        let dropped = match &self.writes[..] {
            [] => format!(
                "the end of its log, up to {}",
                Naming::Zxid.name_at(self.last)
            ),
            writes => direct::scattered_values(writes),
        };
        (format!("{who} drops {dropped}"), Some(why.into()))
    }
}

impl fmt::Display for Deadlock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TooFew { running, voters } => {
                let were = verb(*running, "was", "were");
                write!(
                    f,
                    "only {running} of {voters} voters {were} running, which is not a majority"
                )
            }
            Self::Split(candidates) => {
                let none = if candidates.len() == 2 {
                    "neither"
                } else {
                    "none"
                };
                write!(
                    f,
                    "{} split the votes, and {none} got a majority",
                    List(candidates)
                )
            }
            Self::Alone(candidate) => {
                write!(
                    f,
                    "{candidate} did not collect a majority of the votes in time"
                )
            }
        }
    }
}
