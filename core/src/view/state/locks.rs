//! Locks and elections that clients hold, and the clients that wait for them.

use super::ground::Ground;
use crate::client::Client;
use crate::client::recipes::{Kind, Progress, Running};
use crate::ids::ClientId;
use crate::sentence::{Part, Sentence, Topic, Urgency, verb, words};
use crate::sim::World;
use crate::sorted::SortedMap;

/// The clients that hold a lock or wait for it.
#[derive(Default)]
struct Line {
    holds: Vec<ClientId>,
    waits: Vec<ClientId>,
    /// They believe that they hold it, and their session is over.
    lost: Vec<ClientId>,
    /// They believe that they hold it, and another client has deleted their znodes.
    deleted: Vec<ClientId>,
    /// They held it, and have lost their connection.
    unsure: Vec<ClientId>,
    /// Whether any of them asks for a lock, and not for the leadership.
    has_lock: bool,
    /// The holders that have taken the simple lock, which does not look at the line.
    simple: Vec<ClientId>,
    /// The holders that share it for reading.
    readers: Vec<ClientId>,
    /// The waiting clients that ask to read.
    waiting_readers: Vec<ClientId>,
}

/// Whether a recipe gives something that others have to wait for.
pub(in crate::view) const fn is_exclusive(kind: Kind) -> bool {
    kind.is_lock() || matches!(kind, Kind::Election)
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
            let reader = matches!(
                running.call().kind,
                Kind::ReadLock | Kind::RevocableReadLock
            )
            .then_some(id);
            line.has_lock |= running.call().kind != Kind::Election;
            match running.progress() {
                Progress::Holds if super::has_session_ended(ground.world, node.process()) => {
                    line.lost.push(id);
                }
                Progress::Holds if is_deleted(ground.world, node.process(), running) => {
                    line.deleted.push(id);
                }
                Progress::Holds => {
                    line.holds.push(id);
                    line.readers.extend(reader);
                    line.simple
                        .extend((running.call().kind == Kind::SimpleLock).then_some(id));
                }
                Progress::Unsure if running.had_it() => line.unsure.push(id),
                _ => {
                    line.waits.push(id);
                    line.waiting_readers.extend(reader);
                }
            }
        }
    }
    out.extend(lines.into_iter().filter_map(|(path, line)| line.tell(path)));
}

/// Whether the newest tree lacks the znode by which a live session holds its lock. Only revocable locks watch for that.
pub(in crate::view) fn is_deleted(world: &World, client: &Client, running: &Running) -> bool {
    if running.progress() != Progress::Holds || !is_exclusive(running.call().kind) {
        return false;
    }
    let newest = Ground { world }.newest_service(client.server());
    let (Some(service), Some(own)) = (newest, running.own()) else {
        return false;
    };
    let parent = running.call().path.trim_end_matches('/');
    let created = service
        .tree()
        .get(&format!("{parent}/{own}"))
        .map(|znode| znode.stat().czxid);
    let is_other =
        created.is_none_or(|created| running.token().is_some_and(|token| token != created));
    is_other
        && service.last_zxid() >= client.last_zxid()
        && !super::has_session_ended(world, client)
}

impl Line {
    fn tell(&self, path: &str) -> Option<Sentence> {
        let (holds, waits) = (&self.holds[..], &self.waits[..]);
        let (lost, causes) = if self.lost.is_empty() {
            (
                &self.deleted[..],
                [
                    ", but its znode has been deleted.",
                    ", but their znodes have been deleted.",
                ],
            )
        } else {
            (
                &self.lost[..],
                [
                    ", but its session has expired.",
                    ", but their sessions have expired.",
                ],
            )
        };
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
        let has = words![verb(holds.len(), " holds ", " hold "), what.clone(), mode];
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
                let over = verb(lost.len(), causes[0], causes[1]);
                let parts = words![lost, still, what, over];
                let now = match holds {
                    [] => Vec::new(),
                    _ if !mode.is_empty() => words![
                        " ",
                        holds,
                        verb(holds.len(), " holds", " hold"),
                        " it for reading.",
                        self.waiters()
                    ],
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
            _ => (Urgency::Notable, words![holds, has, ".", self.waiters()]),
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
