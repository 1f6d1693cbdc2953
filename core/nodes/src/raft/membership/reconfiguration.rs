//! What an operator can ask of the membership, and when it cannot be done.

use serde::Serialize;
use thiserror::Error;

use super::Staged;
use super::configuration::Configuration;
use crate::ids::ServerId;
use crate::raft::Replica;
use crate::raft::log::Payload;
use crate::raft::log::position::Index;
use crate::raft::replication::progress::Progress;
use crate::raft::role::{Role, Standing};
use crate::raft::settings::Membership;
use crate::time::Time;

/// What a cluster is to become.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Reconfiguration {
    /// The voters it shall have.
    pub voters: Vec<ServerId>,
    /// The learners it shall have.
    pub learners: Vec<ServerId>,
    /// How it gets there.
    pub transition: Transition,
}

/// How a cluster gets from one configuration to another.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Transition {
    /// As the setting `membership` says; the leader leaves a joint configuration by itself.
    #[default]
    AsNeeded,
    /// Through a joint configuration, needed or not, which the leader leaves by itself.
    Joint,
    /// Through a joint configuration that lasts until an operator ends it.
    Explicit,
}

/// Why a change of membership cannot be made now; nothing was changed.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Error, Serialize)]
#[serde(tag = "reason", rename_all = "snake_case")]
pub enum ReconfigureError {
    /// Only a leader can.
    #[error("not the leader{}", .leader.map(|leader| format!("; {leader} is believed to be")).unwrap_or_default())]
    NotLeader {
        /// The leader this server knows of.
        leader: Option<ServerId>,
    },
    /// A leader that hands over accepts no proposal (dissertation §3.10), and a change could remove its successor.
    #[error(
        "the leader is transferring leadership to {to}; a change can follow when the transfer is done or given up"
    )]
    Transferring {
        /// The successor.
        to: ServerId,
    },
    /// Nobody could decide anything.
    #[error("a configuration needs at least one voter")]
    NoVoters,
    /// A server is a voter or a learner.
    #[error("{server} cannot be both a voter and a learner")]
    BothVoterAndLearner {
        /// The server.
        server: ServerId,
    },
    /// The cluster is like that.
    #[error("the configuration is {configuration} already")]
    NothingToChange {
        /// What it is.
        configuration: Configuration,
    },
    /// Changes come one at a time.
    #[error(
        "the configuration of entry {index} is not committed yet; another change can follow when it is"
    )]
    NotCommittedYet {
        /// The entry.
        index: Index,
    },
    /// Changes come one at a time.
    #[error(
        "the cluster is between two configurations, {configuration}; another change can follow when it has left the joint one"
    )]
    StillJoint {
        /// Both.
        configuration: Configuration,
    },
    /// Changes come one at a time.
    #[error(
        "a change to {configuration} waits for its new servers to catch up; another can follow when it is done"
    )]
    CatchingUp {
        /// What the cluster is to become.
        configuration: Configuration,
    },
    /// A leader of an earlier term may have left an entry that conflicts.
    #[error(
        "the leader has not committed an entry of its own term yet; it can change the configuration when it has"
    )]
    TermNotSettled,
    /// The cluster changes one server at a time.
    #[error(
        "{voters} voters come or go on the way to {to}, and the setting membership allows one at a time; change one after the other"
    )]
    MoreThanOneVoter {
        /// How many would.
        voters: usize,
        /// What was asked for.
        to: Configuration,
    },
    /// The cluster changes one server at a time.
    #[error(
        "the setting membership allows no joint configuration; change one voter at a time, without `joint` and `explicit`"
    )]
    NoJointAllowed,
    /// There is no joint configuration to leave.
    #[error("the configuration {configuration} is not joint; there is nothing to leave")]
    NotJoint {
        /// What it is.
        configuration: Configuration,
    },
}

impl Reconfiguration {
    /// The configuration that comes of it.
    pub fn target(&self) -> Configuration {
        Configuration::new(self.voters.iter().copied(), self.learners.iter().copied())
    }
}

impl<P: Payload> Replica<P> {
    /// Whether this server, as leader, can begin such a change now.
    pub fn check_reconfiguration(&self, change: &Reconfiguration) -> Result<(), ReconfigureError> {
        let Reconfiguration {
            voters,
            learners,
            transition,
        } = change;
        self.check_leadership()?;
        if voters.is_empty() {
            return Err(ReconfigureError::NoVoters);
        }
        if let Some(&server) = learners.iter().find(|server| voters.contains(server)) {
            return Err(ReconfigureError::BothVoterAndLearner { server });
        }
        if let Some(Staged { target, .. }) = &self.configurations.staged {
            let configuration = target.clone();
            return Err(ReconfigureError::CatchingUp { configuration });
        }
        let current = &self.configurations.latest;
        if current.is_joint() {
            let configuration = current.clone();
            return Err(ReconfigureError::StillJoint { configuration });
        }
        self.may_append_configuration()?;
        let target = change.target();
        if target == *current {
            let configuration = target;
            return Err(ReconfigureError::NothingToChange { configuration });
        }
        if self.settings.membership == Membership::SingleServer {
            if *transition != Transition::AsNeeded {
                return Err(ReconfigureError::NoJointAllowed);
            }
            let voters = current.voters_that_differ(&target);
            if voters > 1 {
                let to = target;
                return Err(ReconfigureError::MoreThanOneVoter { voters, to });
            }
        }
        Ok(())
    }

    /// As leader: this server, and those who follow its log at the time: it knows where their logs end,
    /// and their answers came within an election timeout. A leader whose disk has failed does not count.
    pub fn in_step(&self) -> impl Iterator<Item = ServerId> + '_ {
        let (progress, now) = match &self.standing {
            Standing::Leader {
                progress, rounds, ..
            } => (&progress[..], rounds.last_began()),
            _ => (&[][..], Time::ZERO),
        };
        let stores = self.role() == Role::Leader && !self.stall.has_failed_write;
        let follow = progress.iter().filter(move |(_, follower)| {
            self.has_answered_lately(follower, now) && follower.follows_log(self.log.base().index)
        });
        let follow = follow.map(|(id, _)| *id);
        follow.chain(stores.then_some(self.id))
    }

    /// Whether a follower has answered within the least election timeout before `now`.
    pub(super) fn has_answered_lately(&self, follower: &Progress, now: Time) -> bool {
        let (least, _) = self.settings.election_timeout;
        (follower.answered_at).is_some_and(|answered| now.since(answered) <= least)
    }

    /// Whether this server, as leader, can end a joint configuration now.
    pub fn check_leave_joint(&self) -> Result<(), ReconfigureError> {
        self.check_leadership()?;
        if !self.configurations.latest.is_joint() {
            let configuration = self.configurations.latest.clone();
            return Err(ReconfigureError::NotJoint { configuration });
        }
        self.may_append_configuration()
    }

    /// Whether this server leads, and is not handing over.
    fn check_leadership(&self) -> Result<(), ReconfigureError> {
        if self.role() != Role::Leader {
            let leader = self.leader();
            return Err(ReconfigureError::NotLeader { leader });
        }
        match self.transfer_target() {
            Some(to) => Err(ReconfigureError::Transferring { to }),
            None => Ok(()),
        }
    }

    /// Whether a configuration entry can follow what the log holds.
    pub(in crate::raft) fn may_append_configuration(&self) -> Result<(), ReconfigureError> {
        if !self.has_settled_its_term() {
            return Err(ReconfigureError::TermNotSettled);
        }
        if !self.has_settled_its_configuration() {
            let index = self.configurations.latest_at;
            return Err(ReconfigureError::NotCommittedYet { index });
        }
        Ok(())
    }

    /// A new leader first commits an entry of its own term, and only then changes the members (Ongaro, "bug in
    /// single-server membership changes", raft-dev, 2015). The dissertation lacks this rule. Without it, two leaders
    /// can each change the same configuration by one server, and the two results need not overlap.
    fn has_settled_its_term(&self) -> bool {
        !self.rules.own_term_commit_before_change
            || self.log.term_at(self.commit_index) == Some(self.hard.term)
    }

    /// Two changes at once could yield majorities that do not overlap, so each change waits for the commit of the one
    /// before it (dissertation §4.1).
    fn has_settled_its_configuration(&self) -> bool {
        let last = self.log.last_configuration(self.log.last_index());
        let index = last.map_or(self.log.base().index, |(index, _)| index);
        !self.rules.one_change_at_a_time || self.commit_index >= index
    }
}
