//! The incidents of elections, logs and sessions. Each holds all that its words need, so no word depends on the present.

use super::{Campaign, Session};
use crate::ids::{ClientId, Endpoint, ServerId, Zxid};
use crate::raft::Term;
use crate::sim::{DirectWrite, Record};
use crate::sorting::SharedSort;
use crate::view::NewsKind;

/// A settled outcome, and the record at which it came about.
#[derive(Debug)]
pub(crate) struct Incident {
    pub(crate) record: Record,
    pub(crate) detail: Detail,
}

/// What a sentence needs besides the record.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Detail {
    Deleted(Cut),
    /// Raft's follower has got the entries or the snapshot that it lacked.
    Repaired,
    /// Zab's leader has sent so many transactions.
    Transactions(ServerId, usize),
    /// Zab's leader has sent a snapshot.
    Snapshot(ServerId),
    /// The term or the epoch that a server has won.
    Elected(u64),
    /// The voters are sorted by their objections.
    Refused(Campaign, Vec<(Objection, Endpoint)>),
    NoLeader(Term, Deadlock),
    SteppedDown,
    /// A leader, its epoch, and how that epoch has ended.
    EpochEnded(ServerId, u64, EpochEnd),
    Expired(Session),
    /// The servers refuse a client that has seen the first zxid. None of them has more than the second.
    Ahead(ClientId, Zxid, Zxid),
    /// A server of etcd or Chubby finds that a lease has run out.
    LeaseOver,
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
    /// It has voted for this winner.
    VotedFor(ServerId),
    TermOver,
}

/// Why no candidate has won.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Deadlock {
    TooFew {
        running: usize,
        voters: usize,
    },
    /// The flag says that the election timeout is not random.
    Split(Vec<Endpoint>, bool),
    Alone(ServerId),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum EpochEnd {
    /// The record holds the leader's own reason.
    Resigned,
    Crashed,
    Paused,
}

impl Incident {
    pub(crate) const fn kind(&self) -> NewsKind {
        match self.detail {
            Detail::Deleted(_) => NewsKind::Deleted,
            Detail::Repaired | Detail::Transactions(..) | Detail::Snapshot(_) => NewsKind::Repaired,
            Detail::Elected(_) => NewsKind::Elected,
            Detail::Refused(..) | Detail::Ahead(..) => NewsKind::Refused,
            Detail::NoLeader(..) => NewsKind::NoLeader,
            Detail::SteppedDown | Detail::EpochEnded(..) => NewsKind::SteppedDown,
            Detail::Expired(_) | Detail::LeaseOver => NewsKind::Expired,
        }
    }

    /// The server that its row is about.
    pub(crate) fn who(&self) -> Option<Endpoint> {
        match self.detail {
            Detail::Refused(campaign, _) => Some(campaign.candidate.into()),
            _ => self.record.who,
        }
    }

    /// Whether the row of its record says too little, or does not exist.
    pub(crate) fn has_own_row(&self) -> bool {
        match &self.detail {
            Detail::Elected(_)
            | Detail::Repaired
            | Detail::SteppedDown
            | Detail::Expired(_)
            | Detail::LeaseOver => false,
            Detail::Deleted(cut) => match cut.method {
                // A given write has no request whose row could tell its loss.
                Method::AppendEntries => {
                    !cut.committed.is_empty() || cut.writes.iter().any(|write| write.is_given)
                }
                Method::Trunc => !cut.writes.is_empty(),
                Method::Snap => true,
            },
            _ => true,
        }
    }

    /// Whether its own row says all that the row of its record would.
    pub(crate) fn replaces_row(&self) -> bool {
        self.has_own_row()
            && matches!(
                self.detail,
                Detail::Deleted(_) | Detail::EpochEnded(.., EpochEnd::Resigned)
            )
    }
}

impl Objection {
    /// Sorts voters by their objections. A voter that is asked again may object for another reason, and keeps one.
    pub(crate) fn one_each(mut voters: Vec<(Self, Endpoint)>) -> Vec<(Self, Endpoint)> {
        voters.shared_sort_by_key(|(objection, voter)| (*voter, *objection));
        voters.dedup_by_key(|(_, voter)| *voter);
        voters.shared_sort();
        voters
    }
}
