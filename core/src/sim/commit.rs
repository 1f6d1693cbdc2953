//! The moment in which a majority makes an entry permanent.

use crate::ids::ServerId;
use crate::machine::Fact;
use crate::raft::RaftFact;
use crate::time::Time;
use crate::zab::ZabFact;

/// A commit by a leader. Nothing in the cluster depends on it: it is kept so that a picture of the
/// instants after it can show the majority, also when a reader jumps there.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Commit {
    /// The simulated time of the commit.
    pub at: Time,
    /// The leader that counted.
    pub leader: ServerId,
    /// The servers that have the entry on disk, as the leader knows.
    pub holders: Vec<ServerId>,
}

impl Commit {
    /// The epoch and the last transaction that a Zab leader commits with this fact. It applies them a moment later.
    pub(super) fn of_zab(fact: &Fact) -> Option<(u64, u64)> {
        let (epoch, last) = match fact {
            Fact::Zab(ZabFact::Established { epoch, through, .. }) => (epoch.number(), through),
            Fact::Zab(ZabFact::Committed { zxid, .. }) => (zxid.epoch(), zxid),
            _ => return None,
        };
        Some((epoch.into(), last.number()))
    }

    /// The commit that `fact` tells of, if it does.
    pub(super) fn of(fact: &Fact, leader: ServerId, at: Time) -> Option<Self> {
        let holders = match fact {
            Fact::Raft(RaftFact::Committed { holders, .. }) => holders,
            Fact::Zab(ZabFact::Committed { acks, .. }) => acks,
            _ => return None,
        };
        let holders = holders.clone();
        Some(Self {
            at,
            leader,
            holders,
        })
    }
}
