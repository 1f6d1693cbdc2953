//! What a replica tells of pre-votes, loyalty, transfers and priorities, and the sentences for it.

use serde::Serialize;

use crate::explain::{Explain, Rule, Weight};
use crate::ids::ServerId;
use crate::raft::log::position::Term;
use crate::raft::membership::shares::Shares;
use crate::raft::reasons::{ElectionReason, VoteRefusal};
use crate::raft::reasons::{why_denied, why_stood};
use crate::raft::rules;

/// A step towards a change of leader, or one that prevents it.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(tag = "step", rename_all = "snake_case")]
pub enum CampaignFact {
    /// A server asks for pre-votes.
    AsksForPreVotes {
        /// The term that it would stand in.
        term: Term,
        /// Why the server wants an election.
        reason: ElectionReason,
    },
    /// It would vote for a candidate.
    PreVoteGranted {
        /// The candidate.
        to: ServerId,
        /// The term that the candidate would stand in.
        term: Term,
    },
    /// A server denies a candidate its pre-vote.
    PreVoteDenied {
        /// The candidate.
        to: ServerId,
        /// The term that the candidate would stand in.
        term: Term,
        /// Why the pre-vote was denied.
        reason: VoteRefusal,
    },
    /// It counts an answer to that question.
    PreVoteReceived {
        /// The server that answered.
        from: ServerId,
        /// The answer is its own.
        own: bool,
        /// Whether it would get the vote.
        granted: bool,
        /// The promises that it has now.
        votes: Shares,
    },
    /// A loyal voter takes no notice of a candidate.
    Ignored {
        /// The candidate.
        candidate: ServerId,
        /// The leader that the voter follows. The voter may have forgotten it in a restart.
        leader: Option<ServerId>,
    },
    /// A server that hears a leader takes no notice of a candidate outside its configuration.
    IgnoredOutsider {
        /// The candidate.
        candidate: ServerId,
    },
    /// A loyal voter whose timer ran down too early does not stand for election.
    PutOff {
        /// The leader that the voter follows, if known.
        leader: Option<ServerId>,
    },
    /// A leader shall hand over.
    TransferBegun {
        /// The server that is to take over.
        to: ServerId,
        /// That server lacks entries.
        behind: bool,
    },
    /// A leader tells another server to stand for election at once.
    TransferAnnounced {
        /// The server.
        to: ServerId,
    },
    /// A leader goes on after all.
    TransferAborted {
        /// The server that failed to take over.
        to: ServerId,
    },
    /// A follower no longer holds on to its leader.
    ForgotLeader {
        /// The leader.
        leader: ServerId,
    },
    /// It got a priority in elections.
    PrioritySet {
        /// The priority.
        priority: u8,
    },
}

const PRE_VOTE: Rule = Rule {
    text: "before a server raises its term it asks whether a majority would vote for it",
    source: "dissertation §9.6",
};
const LOYALTY: Rule = Rule {
    text: "a server that has heard from a leader within the shortest election timeout ignores \
           candidates",
    source: "dissertation §4.2.3",
};
const OUTSIDERS: Rule = Rule {
    text: "a server that hears a leader ignores a candidate outside its configuration, unless that \
           candidate's log is ahead of its own",
    source: "after dissertation §4.2.3",
};
const TRANSFER: Rule = Rule {
    text: "a leader hands over by bringing another server up to date and telling it to stand for \
           election at once",
    source: "dissertation §3.10",
};
const TRANSFER_TIMEOUT: Rule = Rule {
    text: "a transfer that is not done after an election timeout is given up",
    source: "dissertation §3.10",
};
/// Of two equally long logs, the better server's wins.
pub(in crate::raft) const PRIORITY: Rule = Rule {
    text: "a voter denies its vote to a candidate of lower priority whose log is no more \
           up-to-date",
    source: "raft-rs, priority election",
};
const FORGET: Rule = Rule {
    text: "a follower that forgets its leader may vote at once, still by term and log",
    source: "etcd/raft, ForgetLeader",
};

impl CampaignFact {
    /// The other server that it speaks of.
    pub const fn about(&self) -> Option<ServerId> {
        match self {
            Self::PreVoteGranted { to, .. }
            | Self::PreVoteDenied { to, .. }
            | Self::TransferBegun { to, .. }
            | Self::TransferAnnounced { to }
            | Self::TransferAborted { to } => Some(*to),
            Self::PreVoteReceived { from, .. } => Some(*from),
            Self::Ignored { candidate, .. } | Self::IgnoredOutsider { candidate } => {
                Some(*candidate)
            }
            Self::PutOff { leader } => *leader,
            Self::ForgotLeader { leader } => Some(*leader),
            Self::AsksForPreVotes { .. } | Self::PrioritySet { .. } => None,
        }
    }
}

impl Explain for CampaignFact {
    fn what(&self) -> String {
        match self {
            Self::AsksForPreVotes { term, .. } => {
                format!("asks whether a majority would vote for it in term {term}")
            }
            Self::PreVoteGranted { to, term } => {
                format!("would vote for {to} in term {term}")
            }
            Self::PreVoteDenied { to, term, .. } => {
                format!("would not vote for {to} in term {term}")
            }
            Self::PreVoteReceived {
                own: true, votes, ..
            } => format!("would vote for itself: {}", votes.progress()),
            Self::PreVoteReceived {
                from,
                granted,
                votes,
                ..
            } => {
                let verb = if *granted {
                    "would get"
                } else {
                    "would not get"
                };
                format!("{verb} {from}'s vote: {}", votes.progress())
            }
            Self::Ignored { candidate, .. } | Self::IgnoredOutsider { candidate } => {
                format!("ignores the candidate {candidate}")
            }
            Self::PutOff { .. } => "does not stand for election yet".into(),
            Self::TransferBegun { to, .. } => format!("starts to transfer leadership to {to}"),
            Self::TransferAnnounced { to } => format!("tells {to} to stand for election at once"),
            Self::TransferAborted { to } => format!("gives up the transfer to {to}"),
            Self::ForgotLeader { leader } => format!("forgets its leader, {leader}"),
            Self::PrioritySet { priority } => format!("has priority {priority} in elections now"),
        }
    }

    fn why(&self) -> Option<String> {
        let loyal = |leader: &Option<ServerId>| match leader {
            Some(leader) => {
                format!("the leader {leader} was heard less than an election timeout ago")
            }
            None => "it may have heard from a leader less than an election timeout ago".into(),
        };
        Some(match self {
            Self::AsksForPreVotes { reason, .. } => why_stood(*reason),
            Self::PreVoteGranted { .. } => "the candidate's log is at least as up-to-date as its \
                                            own"
            .into(),
            Self::PreVoteDenied { to, term, reason } => why_denied(*to, *term, *reason),
            Self::Ignored { leader, .. } | Self::PutOff { leader } => loyal(leader),
            Self::IgnoredOutsider { candidate } => {
                format!("{candidate} is not in its configuration, and the cluster has a leader")
            }
            Self::TransferBegun { to, behind: true } => {
                format!(
                    "it was asked to; {to} still lacks entries, so no new commands are accepted"
                )
            }
            Self::TransferBegun { .. } | Self::ForgotLeader { .. } | Self::PrioritySet { .. } => {
                "it was asked to".into()
            }
            Self::TransferAnnounced { to } => format!("{to} has the whole log"),
            Self::TransferAborted { to } => {
                format!("{to} did not take over within an election timeout")
            }
            Self::PreVoteReceived { .. } => return None,
        })
    }

    fn rule(&self) -> Option<Rule> {
        Some(match self {
            Self::PreVoteDenied {
                reason: VoteRefusal::LogNotUpToDate { .. },
                ..
            } => rules::UP_TO_DATE_VOTE.rule(),
            Self::PreVoteDenied {
                reason: VoteRefusal::LowerPriority { .. },
                ..
            }
            | Self::PrioritySet { .. } => PRIORITY,
            Self::AsksForPreVotes { .. }
            | Self::PreVoteGranted { .. }
            | Self::PreVoteDenied { .. }
            | Self::PreVoteReceived { .. } => PRE_VOTE,
            Self::Ignored { .. } => LOYALTY,
            Self::IgnoredOutsider { .. } => OUTSIDERS,
            Self::PutOff { .. } => rules::STICKY_VOTERS_UNDER_LEASE.rule(),
            Self::TransferBegun { .. } | Self::TransferAnnounced { .. } => TRANSFER,
            Self::TransferAborted { .. } => TRANSFER_TIMEOUT,
            Self::ForgotLeader { .. } => FORGET,
        })
    }

    fn weight(&self) -> Weight {
        match self {
            Self::AsksForPreVotes { .. }
            | Self::TransferBegun { .. }
            | Self::TransferAborted { .. } => Weight::Turn,
            Self::PreVoteGranted { .. }
            | Self::PreVoteDenied { .. }
            | Self::PreVoteReceived { .. }
            | Self::Ignored { .. }
            | Self::IgnoredOutsider { .. }
            | Self::PutOff { .. }
            | Self::TransferAnnounced { .. }
            | Self::ForgotLeader { .. }
            | Self::PrioritySet { .. } => Weight::Step,
        }
    }
}
