//! Locks and elections that clients hold, and the clients that wait for them.

use super::ground::Ground;
use crate::client::recipes::{Kind, Progress};
use crate::ids::ClientId;
use crate::sentence::{Part, Sentence, Topic, Urgency, verb, words};
use crate::sorted::SortedMap;

/// The clients that hold a lock or wait for it.
#[derive(Default)]
struct Line {
    holds: Vec<ClientId>,
    waits: Vec<ClientId>,
    /// They believe that they hold it, and their session is over.
    lost: Vec<ClientId>,
    /// They held it, and have lost their connection.
    unsure: Vec<ClientId>,
    is_election: bool,
    /// The holders that have taken the simple lock, which does not look at the line.
    simple: Vec<ClientId>,
}

/// Whether a recipe gives something that others have to wait for.
pub(in crate::view) const fn is_exclusive(kind: Kind) -> bool {
    matches!(
        kind,
        Kind::Lock
            | Kind::SimpleLock
            | Kind::RevocableLock
            | Kind::ReadLock
            | Kind::WriteLock
            | Kind::RevocableReadLock
            | Kind::RevocableWriteLock
            | Kind::Election
    )
}

pub(super) fn tell(ground: Ground<'_>, out: &mut Vec<Sentence>) {
    let mut lines: SortedMap<&str, Line> = SortedMap::new();
    for (id, node) in ground.world.clients().filter(|(_, node)| !node.is_killed()) {
        let recipes = node.process().recipes();
        let recipes = recipes.filter(|it| is_exclusive(it.call().kind) && !it.is_leaving());
        for running in recipes {
            let line = match running.progress() {
                Progress::Done | Progress::Failed(_) => continue,
                _ => lines.get_or_default(&running.call().path),
            };
            line.is_election |= running.call().kind == Kind::Election;
            match running.progress() {
                Progress::Holds if !super::has_session_ended(ground.world, node.process()) => {
                    line.holds.push(id);
                    line.simple
                        .extend((running.call().kind == Kind::SimpleLock).then_some(id));
                }
                Progress::Holds => line.lost.push(id),
                Progress::Unsure if running.had_it() => line.unsure.push(id),
                _ => line.waits.push(id),
            }
        }
    }
    out.extend(lines.into_iter().filter_map(|(path, line)| line.tell(path)));
}

impl Line {
    fn tell(&self, path: &str) -> Option<Sentence> {
        let (holds, waits, lost) = (&self.holds[..], &self.waits[..], &self.lost[..]);
        let what = if self.is_election {
            words!["the leadership at ", Part::Znode(path.into())]
        } else {
            words!["the lock ", Part::Znode(path.into())]
        };
        let has = words![verb(holds.len(), " holds ", " hold "), what.clone()];
        let wait = verb(waits.len(), " waits for ", " wait for ");
        let doubts = verb(
            self.unsure.len(),
            " does not know whether it still holds ",
            " do not know whether they still hold ",
        );
        let (urgency, mut parts) = match (holds, lost, waits) {
            ([], [], []) if self.unsure.is_empty() => return None,
            ([], [], []) => (
                Urgency::Notable,
                words![&self.unsure[..], doubts, what, "."],
            ),
            (_, [_, ..], _) => {
                let still = verb(
                    lost.len(),
                    " still believes that it holds ",
                    " still believe that they hold ",
                );
                let over = verb(
                    lost.len(),
                    ", but its session has expired.",
                    ", but their sessions have expired.",
                );
                let parts = words![lost, still, what, over];
                let now = match holds {
                    [] => Vec::new(),
                    _ => words![" ", holds, verb(holds.len(), " holds", " hold"), " it now."],
                };
                (Urgency::Notable, words![parts, now])
            }
            ([_, _, ..], _, _) if self.simple.len() == 1 => {
                let reason = words![
                    ", because ",
                    &self.simple[..],
                    " uses simplelock, which ignores the other recipes' line."
                ];
                (Urgency::Notable, words![holds, has, reason])
            }
            ([], _, _) => (Urgency::Notable, words![waits, wait, what, "."]),
            (_, _, []) => (Urgency::Calm, words![holds, has, "."]),
            _ => (
                Urgency::Notable,
                words![holds, has, ". ", waits, wait, "it."],
            ),
        };
        if !self.unsure.is_empty() && (holds, lost, waits) != (&[], &[], &[]) {
            parts = words![parts, " ", &self.unsure[..], doubts, "it."];
        }
        Some(Sentence {
            topic: Topic::Lock,
            urgency,
            parts,
        })
    }
}
