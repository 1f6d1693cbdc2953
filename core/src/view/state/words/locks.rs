//! The words for the clients of a lock or an election.

use crate::sentence::{Part, verb, words};
use crate::view::claim::Contenders;
use crate::view::standing::Loss;

impl Contenders {
    pub(super) fn words(&self, path: &str) -> Vec<Part> {
        let (holds, waits) = (&self.holds[..], &self.waits[..]);
        let what = if self.has_lock {
            words!["the lock ", Part::Znode(path.into())]
        } else {
            words!["the leadership at ", Part::Znode(path.into())]
        };
        let mode = if self.readers == holds {
            " for reading"
        } else {
            ""
        };
        let hold = if self.is_belief {
            verb(
                holds.len(),
                " believes that it holds",
                " believe that they hold",
            )
        } else {
            verb(holds.len(), " holds", " hold")
        };
        let has = words![hold, " ", what.clone(), mode];
        let wait = verb(waits.len(), " waits for ", " wait for ");
        let doubts = verb(
            self.unsure.len(),
            " does not know whether it still holds ",
            " do not know whether they still hold ",
        );
        let mut parts = match (holds, &self.mistaken[..], waits) {
            ([], [], []) => return words![&self.unsure[..], doubts, what, "."],
            (_, [_, ..], _) => {
                let parts = self.mistakes(&what);
                let now = match holds {
                    [] => Vec::new(),
                    _ if !mode.is_empty() => {
                        words![" ", holds, hold, " it for reading.", self.waiters()]
                    }
                    _ => words![" ", holds, hold, " it now."],
                };
                words![parts, now]
            }
            ([_, _, ..], _, _) if self.simple.len() == 1 => {
                let reason = words![
                    ", because ",
                    &self.simple[..],
                    " uses simplelock, which ignores the other recipes' line."
                ];
                words![holds, has, reason]
            }
            ([], _, _) if let Some(first) = self.first => {
                let unconfirmed = ", but its server has not confirmed that yet.";
                words![first, " is first in line for ", what, unconfirmed]
            }
            ([], _, _) => words![waits, wait, what, "."],
            (_, _, []) => words![holds, has, "."],
            _ => words![holds, has, ".", self.waiters()],
        };
        if let Some((id, znode)) = &self.blocked {
            let stays = " is persistent, so it stays ahead of ";
            let end = " until a client deletes it.";
            parts = words![parts, " ", Part::Znode(znode.clone()), stays, *id, end];
        }
        if !self.unsure.is_empty() {
            parts = words![parts, " ", &self.unsure[..], doubts, "it."];
        }
        parts
    }

    /// A sentence for each reason why clients are wrong to believe that they hold `what`.
    fn mistakes(&self, what: &[Part]) -> Vec<Part> {
        let losses = [Loss::SessionExpired, Loss::SessionEnded, Loss::Deleted];
        let sentences = losses.into_iter().filter_map(|loss| {
            let alike = self.mistaken.iter().filter(|(_, other)| *other == loss);
            let clients: Vec<_> = alike.map(|(id, _)| *id).collect();
            let (noun, fate) = loss.words();
            let (still, over) = match clients.len() {
                0 => return None,
                1 => ("believes that it holds", format!("its {noun} has {fate}")),
                _ => (
                    "believe that they hold",
                    format!("their {noun}s have {fate}"),
                ),
            };
            let (still, over) = (format!(" still {still} "), format!(", but {over}."));
            Some(words![&clients[..], still, what.to_vec(), over])
        });
        sentences.collect::<Vec<_>>().join(&words![" "][..])
    }

    /// The sentences about the clients that wait behind the holders.
    fn waiters(&self) -> Vec<Part> {
        let (own, others): (Vec<_>, Vec<_>) = self
            .waits
            .iter()
            .copied()
            .partition(|id| self.holds.contains(id));
        let (readers, writers): (Vec<_>, Vec<_>) = others
            .into_iter()
            .partition(|id| self.waiting_readers.contains(id));
        let write = if self.readers.is_empty() {
            " for it."
        } else {
            " to write."
        };
        let mut parts = Vec::new();
        for (clients, end) in [(writers, write), (readers, " to read.")]
            .into_iter()
            .filter(|(clients, _)| !clients.is_empty())
        {
            parts = words![
                parts,
                " ",
                &clients[..],
                verb(clients.len(), " waits", " wait"),
                end
            ];
        }
        for id in own {
            let is_upgrade = self.readers.contains(&id) && !self.waiting_readers.contains(&id);
            let end = if is_upgrade {
                "'s request to write waits behind its own read lock."
            } else {
                " has asked for it again, and that request waits."
            };
            parts = words![parts, " ", id, end];
        }
        parts
    }
}
