//! What nodes and clients tell the story.

use super::circle::Key;
use super::client::Job;
use super::node::Errand;
use super::settings::{HAND_OVER_KEYS, REPLACE_DEAD_PREDECESSOR};
use super::wire::Failure;
use crate::explain::{Explain, Rule, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::ServerId;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[expect(private_interfaces, reason = "only `Explain` looks inside")]
pub(crate) enum Fact {
    /// Between this predecessor and this successor.
    Joined(ServerId, ServerId),
    /// A new successor, and the old one.
    Adopted(ServerId, ServerId),
    /// A silent successor, and the next in the list.
    Dropped(ServerId, Option<ServerId>),
    Rectified {
        new: ServerId,
        old: ServerId,
        is_old_dead: bool,
    },
    Asked(ServerId, Errand),
    /// A lookup leaves out a silent owner.
    PassedOver(ServerId, Errand),
    Stored(Key),
    HandedOver(usize, ServerId),
    Retries(Failure),
    Finished(Box<Job>),
}

/// `1 hop`, `3 hops`.
pub(super) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

impl Explain for Fact {
    fn what(&self) -> String {
        match self {
            Self::Joined(before, after) => format!("joins the ring between {before} and {after}"),
            Self::Adopted(new, _) => format!("takes {new} as its successor"),
            Self::Dropped(dead, Some(next)) if dead == next => {
                format!("replaces its successor with the next virtual node of {next}")
            }
            Self::Dropped(dead, Some(next)) => format!("replaces its successor {dead} with {next}"),
            Self::Dropped(dead, None) => format!("drops {dead}, the last successor that it knows"),
            Self::Rectified { new, .. } => format!("takes {new} as its predecessor"),
            Self::Asked(next, errand) => format!(
                "asks {next} for the owner of `{}`",
                errand.request.operation.key
            ),
            Self::PassedOver(dead, errand) => format!(
                "passes over {dead} as the owner of `{}`",
                errand.request.operation.key
            ),
            Self::Stored(key) => format!("stores `{key}`"),
            Self::HandedOver(keys, to) => format!("hands {} to {to}", count(*keys, "key")),
            Self::Retries(_) => "will repeat its request".into(),
            Self::Finished(job) => match (&job.request.operation, job.outcome()) {
                (operation, Some(Ok(text))) => format!("gets the answer to `{operation}`: {text}"),
                (operation, _) => format!("gives up on `{operation}`"),
            },
        }
    }

    fn why(&self) -> Option<String> {
        Some(match self {
            Self::Joined(..) => "the lookup of its own number ends there".into(),
            Self::Adopted(new, old) => format!("{old} names {new} as its predecessor"),
            Self::Dropped(dead, _) | Self::PassedOver(dead, _) => {
                format!("{dead} does not answer within peer-timeout")
            }
            Self::Rectified {
                old, is_old_dead, ..
            } if *is_old_dead => format!("{old} does not answer"),
            Self::Rectified { new, old, .. } => format!("{new} is closer than {old}"),
            Self::Asked(next, errand) => {
                let number = errand.request.operation.key.number();
                format!("{next} is the next known node on the way to {number}")
            }
            Self::Stored(key) => format!("{} lies on its arc", key.number()),
            Self::HandedOver(_, to) => format!("its arc now begins after {to}"),
            Self::Retries(failure) => failure.text().into(),
            Self::Finished(job) => job.outcome()?.err()?,
        })
    }

    fn rule(&self) -> Option<Rule> {
        let (text, source) = match self {
            Self::Rectified {
                is_old_dead: true, ..
            } => return Some(REPLACE_DEAD_PREDECESSOR.rule()),
            Self::HandedOver(..) => return Some(HAND_OVER_KEYS.rule()),
            Self::Adopted(..) | Self::Rectified { .. } => (
                "a node adopts a neighbour that is closer than the one it knows",
                "Chord §5.1",
            ),
            Self::Dropped(..) => (
                "a node replaces a dead successor with the next entry of its list",
                "Chord §5.2",
            ),
            Self::PassedOver(..) => (
                "a lookup finds the first live node at or after its key",
                "Chord §5.2, Theorem 7",
            ),
            Self::Asked(..) => (
                "a lookup goes to the closest finger before the key",
                "Chord §4.3",
            ),
            Self::Joined(..) | Self::Stored(_) => (
                "a number belongs to the first node at or after it",
                "Chord §4.2",
            ),
            Self::Retries(_) | Self::Finished(_) => return None,
        };
        Some(Rule { text, source })
    }

    fn weight(&self) -> Weight {
        match self {
            Self::Rectified { .. } | Self::Asked(..) | Self::Stored(_) => Weight::Step,
            _ => Weight::Turn,
        }
    }

    fn gist(&self) -> Gist {
        let of = |kind: FactKind, errand: &Errand| {
            kind.gist()
                .peer(crate::kit::sender(errand.connection))
                .operation(errand.request.number)
        };
        match self {
            Self::Asked(_, errand) => of(FactKind::Other, errand),
            Self::PassedOver(_, errand) => of(FactKind::Timeout, errand),
            Self::Dropped(server, _) => FactKind::Timeout.gist().peer(*server),
            Self::Stored(key) => FactKind::Effect.gist().key(Some(key)),
            Self::Retries(_) => FactKind::Retry.gist(),
            Self::Finished(job) => FactKind::Answer.gist().operation(job.request.number),
            Self::Joined(..)
            | Self::Adopted(..)
            | Self::Rectified { .. }
            | Self::HandedOver(..) => FactKind::Recovery.gist(),
        }
    }
}
