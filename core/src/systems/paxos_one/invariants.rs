//! What must hold, judged by what the disks of the acceptors say.

use std::collections::{BTreeMap, BTreeSet};

use super::{Ballot, Record, Server, Value};
use crate::explain::{Clash, Property, Rule};
use crate::ids::ServerId;
use crate::systems::{Cluster, Invariant};

/// The acceptors that have accepted each proposal so far, and the first value that was chosen.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Memory {
    accepted: BTreeMap<(Ballot, Value), BTreeSet<ServerId>>,
    chosen: Option<(Ballot, Value)>,
    /// The first server that learned a value.
    learned: Option<(ServerId, Value)>,
}

pub(super) const ALL: [Invariant<Server>; 2] = [
    Invariant {
        property: Property {
            name: "one_chosen_value",
            title: "One chosen value",
            rule: Rule {
                text: "only a single value is chosen",
                source: "Paxos Made Simple §2.1",
            },
        },
        check: one_chosen_value,
    },
    Invariant {
        property: Property {
            name: "learners_agree",
            title: "Learners agree",
            rule: Rule {
                text: "no two servers learn that different values have been chosen",
                source: "Paxos Made Simple §2.1",
            },
        },
        check: learners_agree,
    },
];

/// Adds what has been accepted since; the first value that a majority has accepted in another ballot than the one
/// chosen first, and that differs.
fn take_in(cluster: &Cluster<'_, Server>, memory: &mut Memory) -> Option<(Ballot, Value)> {
    for seat in &cluster.seats {
        for record in seat.records {
            if let Record::Accepted(ballot, value) = *record {
                memory
                    .accepted
                    .entry((ballot, value))
                    .or_default()
                    .insert(seat.id);
            }
        }
    }
    let is_chosen = |by: &BTreeSet<ServerId>| 2 * by.len() > cluster.seats.len();
    let mut chosen = memory
        .accepted
        .iter()
        .filter(|(_, by)| is_chosen(by))
        .map(|(what, _)| *what);
    let first = *memory.chosen.get_or_insert(chosen.clone().next()?);
    chosen.find(|(_, value)| *value != first.1)
}

fn one_chosen_value(cluster: &Cluster<'_, Server>, memory: &mut Memory) -> Result<(), Clash> {
    let Some(second) = take_in(cluster, memory) else {
        return Ok(());
    };
    let first = memory.chosen.unwrap_or(second);
    let fact = |(ballot, value): (Ballot, Value)| {
        let by = memory
            .accepted
            .get(&(ballot, value))
            .and_then(BTreeSet::first);
        let by = by.copied().unwrap_or(ballot.by);
        (
            by,
            format!("{} was accepted in ballot {ballot}", value.word()),
        )
    };
    Err(Clash {
        what: format!(
            "{} was chosen, and then {}",
            first.1.word(),
            second.1.word()
        ),
        facts: [fact(first), fact(second)],
    })
}

fn learners_agree(cluster: &Cluster<'_, Server>, memory: &mut Memory) -> Result<(), Clash> {
    for seat in &cluster.seats {
        let Some(value) = seat.program.and_then(|it| it.learned) else {
            continue;
        };
        let (first, known) = *memory.learned.get_or_insert((seat.id, value));
        if known != value {
            let fact = |value: Value| format!("{} is chosen", value.word());
            return Err(Clash {
                what: format!(
                    "{first} has learned {}, and {} {}",
                    known.word(),
                    seat.id,
                    value.word()
                ),
                facts: [(first, fact(known)), (seat.id, fact(value))],
            });
        }
    }
    Ok(())
}
