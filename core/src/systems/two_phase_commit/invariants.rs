//! What must hold, judged by what the disks of the servers say.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

use super::{Record, Server, Txn};
use crate::explain::{Clash, Property, Rule};
use crate::ids::ServerId;
use crate::systems::{Cluster, Invariant};

/// What was seen of each transaction so far.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Memory {
    /// The first server that wrote down each decision.
    decided: BTreeMap<(Txn, bool), ServerId>,
    /// The first server that refused.
    refused: BTreeMap<Txn, ServerId>,
    /// How many records of each log have been read.
    read: BTreeMap<ServerId, usize>,
}

/// `read` only saves work, so it must not make two states of an exhaustive search differ.
impl Hash for Memory {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.decided, &self.refused).hash(state);
    }
}

impl Memory {
    fn take_in(&mut self, cluster: &Cluster<'_, Server>) {
        for seat in &cluster.seats {
            let read = self.read.insert(seat.id, seat.records.len()).unwrap_or(0);
            // A log is shorter than before if its disk was wiped.
            for record in seat.records.get(read..).unwrap_or(seat.records) {
                match *record {
                    Record::Decided(txn, commit) => {
                        self.decided.entry((txn, commit)).or_insert(seat.id);
                    }
                    Record::Refused(txn) => {
                        self.refused.entry(txn).or_insert(seat.id);
                    }
                    _ => {}
                }
            }
        }
    }

    /// The transactions that a server has committed, and which one did it first.
    fn commits(&self) -> impl Iterator<Item = (Txn, ServerId)> {
        let decided = self.decided.iter();
        decided.filter_map(|((txn, commit), by)| commit.then_some((*txn, *by)))
    }
}

pub(super) const ALL: [Invariant<Server>; 2] = [
    Invariant {
        property: Property {
            name: "same_decision",
            title: "Same decision",
            rule: Rule {
                text: "no server commits a transaction that another one aborts",
                source: "Bernstein, Hadzilacos and Goodman 1987, §7.2 (AC1)",
            },
        },
        check: same_decision,
    },
    Invariant {
        property: Property {
            name: "unanimous_commit",
            title: "Unanimous commit",
            rule: Rule {
                text: "no transaction is committed that a participant has refused",
                source: "Bernstein, Hadzilacos and Goodman 1987, §7.2 (AC3)",
            },
        },
        check: unanimous_commit,
    },
];

fn same_decision(cluster: &Cluster<'_, Server>, memory: &mut Memory) -> Result<(), Clash> {
    memory.take_in(cluster);
    let clash = memory.commits().find_map(|(txn, committed)| {
        let aborted = memory.decided.get(&(txn, false))?;
        Some((txn, committed, *aborted))
    });
    let Some((txn, committed, aborted)) = clash else {
        return Ok(());
    };
    Err(Clash {
        what: format!("{committed} has committed {txn}, and {aborted} has aborted it"),
        facts: [
            (committed, format!("commit {txn}")),
            (aborted, format!("abort {txn}")),
        ],
    })
}

fn unanimous_commit(cluster: &Cluster<'_, Server>, memory: &mut Memory) -> Result<(), Clash> {
    memory.take_in(cluster);
    let clash = memory.commits().find_map(|(txn, committed)| {
        let refused = memory.refused.get(&txn)?;
        Some((txn, committed, *refused))
    });
    let Some((txn, committed, refused)) = clash else {
        return Ok(());
    };
    Err(Clash {
        what: format!("{committed} has committed {txn}, which {refused} has refused"),
        facts: [
            (committed, format!("commit {txn}")),
            (refused, format!("refused {txn}")),
        ],
    })
}
