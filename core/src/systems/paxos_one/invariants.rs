//! What must hold, judged by what the disks of the acceptors say.

use std::collections::BTreeSet;

use imbl::OrdMap;

use super::{Ballot, Record, Server, Value};
use crate::explain::{Clash, Property, Rule};
use crate::ids::ServerId;
use crate::systems::{Cluster, Invariant, LogCursor};

/// The acceptors that have accepted each proposal so far, and the first value that was chosen.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Memory {
    accepted: OrdMap<(Ballot, Value), BTreeSet<ServerId>>,
    chosen: Option<(Ballot, Value)>,
    /// The first chosen proposal with another value.
    rival: Option<(Ballot, Value)>,
    cursor: LogCursor,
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
        for record in memory.cursor.advance(seat) {
            let Record::Accepted(ballot, value) = *record else {
                continue;
            };
            let by = memory.accepted.entry((ballot, value)).or_default();
            by.insert(seat.id);
            if 2 * by.len() > cluster.seats.len()
                && memory.chosen.get_or_insert((ballot, value)).1 != value
            {
                memory.rival.get_or_insert((ballot, value));
            }
        }
    }
    memory.rival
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
