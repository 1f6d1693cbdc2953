//! What a replica tells of changes of membership, with the sentences.

use serde::Serialize;

use super::configuration::Configuration;
use super::reconfiguration::ReconfigureError;
use crate::explain::{Explain, Rule, Weight};
use crate::grammar::verb;
use crate::ids::ServerId;
use crate::raft::log::position::Index;
use crate::raft::narrate::Servers;
use crate::raft::rules;

/// An event that concerns the cluster's membership.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(tag = "change", rename_all = "snake_case")]
pub enum MembershipFact {
    /// A leader appended a configuration.
    Appended {
        /// The entry.
        index: Index,
        /// What it says.
        configuration: Configuration,
        /// Why the leader appended the configuration.
        cause: Cause,
    },
    /// A follower goes by a new configuration.
    TakenUp {
        /// The entry that says so.
        index: Index,
        /// What it says.
        configuration: Configuration,
    },
    /// A server goes by the configuration of a leader's snapshot.
    CameWithSnapshot {
        /// The last entry that the snapshot stands for.
        index: Index,
        /// What it says.
        configuration: Configuration,
    },
    /// A server goes by an earlier configuration again.
    FellBack {
        /// The entry that is gone.
        from: Index,
        /// What it goes by now.
        configuration: Configuration,
    },
    /// A change waits until its new voters have the log.
    WaitsForNewcomers {
        /// The servers that have to catch up.
        newcomers: Vec<ServerId>,
        /// How far.
        through: Index,
        /// The round, from 1.
        round: u32,
    },
    /// The new voters have the log.
    NewcomersCaughtUp {
        /// The servers that caught up.
        newcomers: Vec<ServerId>,
        /// The round in which they did.
        round: u32,
    },
    /// The new voters did not catch up; they stay learners.
    NewcomersTooSlow {
        /// The servers that did not catch up in time.
        newcomers: Vec<ServerId>,
        /// The last round.
        round: u32,
    },
    /// Its election timer ran down, and it has no part in elections.
    StoodAside {
        /// It is a learner; otherwise no member at all.
        learner: bool,
    },
    /// What an operator asked for has become impossible.
    Refused {
        /// Why the change was refused.
        error: ReconfigureError,
    },
}

/// Why a leader appends a configuration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(tag = "cause", rename_all = "snake_case")]
pub enum Cause {
    /// An operator asked for a change.
    Asked {
        /// How many voters come or go.
        voters: usize,
    },
    /// New voters get the log first.
    Newcomers,
    /// The joint configuration is committed.
    Left,
    /// An operator ended the joint configuration.
    LeftByOperator,
}

const LATEST: Rule = Rule {
    text: "the newest configuration in a server's log counts, even before it is committed",
    source: "Raft §6",
};
const FALL_BACK: Rule = Rule {
    text: "a server whose configuration entry is deleted uses the configuration before it again",
    source: "dissertation §4.1",
};
const CATCH_UP: Rule = Rule {
    text: "a new server gets the log as a non-voting member before it counts for majorities",
    source: "Raft §6, dissertation §4.2.1",
};
const NO_VOICE: Rule = Rule {
    text: "non-voting members are not counted in majorities and do not stand for election",
    source: "Raft §6",
};
const SINGLE: Rule = Rule {
    text: "if at most one voter joins or leaves, any majority of the old voters shares a server with any majority of the new",
    source: "dissertation §4.1",
};

impl Explain for MembershipFact {
    fn what(&self) -> String {
        match self {
            Self::Appended {
                index,
                configuration,
                ..
            } => {
                let kind = kind(configuration);
                format!("appends the {kind} {configuration} as entry {index}")
            }
            Self::TakenUp {
                index,
                configuration,
            } => {
                let kind = kind(configuration);
                format!("uses the {kind} {configuration} from entry {index}")
            }
            Self::CameWithSnapshot {
                index,
                configuration,
            } => {
                let kind = kind(configuration);
                format!("uses the {kind} {configuration} from the snapshot up to entry {index}")
            }
            Self::FellBack { configuration, .. } => {
                format!("falls back to the configuration {configuration}")
            }
            Self::WaitsForNewcomers {
                newcomers, through, ..
            } => {
                format!(
                    "waits for {} to confirm entry {through}",
                    Servers(newcomers)
                )
            }
            Self::NewcomersCaughtUp { newcomers, .. } => {
                let have = if newcomers.len() == 1 { "has" } else { "have" };
                format!("learns that {} {have} caught up", Servers(newcomers))
            }
            Self::NewcomersTooSlow { newcomers, .. } => {
                let voters = if newcomers.len() == 1 {
                    "a voter"
                } else {
                    "voters"
                };
                format!("gives up making {} {voters}", Servers(newcomers))
            }
            Self::StoodAside { .. } => "does not stand for election".into(),
            Self::Refused { .. } => "refuses to change the configuration".into(),
        }
    }

    fn why(&self) -> Option<String> {
        Some(match self {
            Self::Appended {
                configuration,
                cause,
                ..
            } => match cause {
                Cause::Asked { .. } if configuration.is_joint() => {
                    "it was asked to, and both the old and the new voters must agree to the change".into()
                }
                Cause::Asked { voters: 0 } => "it was asked to, and no voter joins or leaves".into(),
                Cause::Asked { .. } => "it was asked to, and only one voter joins or leaves".into(),
                Cause::Newcomers => {
                    "the new servers lack committed entries, so they get the log before they may vote"
                        .into()
                }
                Cause::Left => "the joint configuration is committed".into(),
                Cause::LeftByOperator => {
                    "it was asked to, and the joint configuration is committed".into()
                }
            },
            Self::TakenUp { .. } => "it is the latest in its log".into(),
            Self::CameWithSnapshot { .. } => {
                "its log no longer has the entry that says so".into()
            }
            Self::FellBack { from, .. } => format!("entry {from} was deleted from its log"),
            Self::WaitsForNewcomers { round: 1, .. } => {
                "a new voter that is down or lacks the log could delay every commit".into()
            }
            Self::WaitsForNewcomers { round, .. } => {
                format!("the previous round took longer than an election timeout; this is round {round}")
            }
            Self::NewcomersCaughtUp { round, .. } => {
                format!("round {round} took less than an election timeout")
            }
            Self::NewcomersTooSlow { newcomers, .. } => {
let stay = verb(newcomers.len(), "has not caught up in time, and stays a learner", "have not all caught up in time, and stay learners");
format!("{} {stay}", Servers(newcomers)) }
            Self::StoodAside { learner: true } => "it is a learner".into(),
            Self::StoodAside { learner: false } => "it is no member of a cluster".into(),
            Self::Refused { error } => error.to_string(),
        })
    }

    fn rule(&self) -> Option<Rule> {
        Some(match self {
            Self::Appended { configuration, .. } if configuration.is_joint() => {
                rules::JOINT_MAJORITIES.rule()
            }
            Self::Appended { cause, .. } => match cause {
                Cause::Asked { .. } => SINGLE,
                Cause::Newcomers => CATCH_UP,
                Cause::Left | Cause::LeftByOperator => rules::ONE_CHANGE_AT_A_TIME.rule(),
            },
            Self::TakenUp { .. } => LATEST,
            Self::CameWithSnapshot { .. } => rules::SNAPSHOT_CARRIES_CONFIGURATION.rule(),
            Self::FellBack { .. } => FALL_BACK,
            Self::WaitsForNewcomers { .. }
            | Self::NewcomersCaughtUp { .. }
            | Self::NewcomersTooSlow { .. } => CATCH_UP,
            Self::StoodAside { .. } => NO_VOICE,
            Self::Refused { error } => match error {
                ReconfigureError::TermNotSettled => rules::OWN_TERM_COMMIT_BEFORE_CHANGE.rule(),
                ReconfigureError::NotCommittedYet { .. } | ReconfigureError::StillJoint { .. } => {
                    rules::ONE_CHANGE_AT_A_TIME.rule()
                }
                _ => return None,
            },
        })
    }

    fn weight(&self) -> Weight {
        match self {
            Self::Appended { .. } | Self::FellBack { .. } | Self::Refused { .. } => Weight::Turn,
            Self::TakenUp { .. }
            | Self::CameWithSnapshot { .. }
            | Self::WaitsForNewcomers { .. }
            | Self::NewcomersCaughtUp { .. }
            | Self::NewcomersTooSlow { .. } => Weight::Step,
            Self::StoodAside { .. } => Weight::Quiet,
        }
    }
}

fn kind(configuration: &Configuration) -> &'static str {
    if configuration.is_joint() {
        "joint configuration"
    } else {
        "configuration"
    }
}
