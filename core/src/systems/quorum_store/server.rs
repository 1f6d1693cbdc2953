//! A server as a replica: it stores copies, compares them in the background, and hands hints back.

use std::collections::VecDeque;
use std::ops::Bound;

use super::QuorumStore;
use super::config::Config;
use super::coordinator::Coordinator;
use super::disk::{Change, Disk};
use super::rules::{COMPARE_IN_BACKGROUND, HAND_BACK_HINTS, KEEP_CONFLICTING_VERSIONS};
use super::version::{Resolution, Text, Version, Versions};
use super::wire::{CopyId, Message};
use crate::gist::FactKind;
use crate::ids::ServerId;
use crate::kit::{self, Mirror, Note, Record, TICK};
use crate::server::ServerOutline;
use crate::sim::host::{self, Boot, ServerInput};
use crate::sorted::SortedMap;

pub(super) type Context<'a> = host::Context<'a, QuorumStore>;
/// Messages to servers. A coordinator may be one of the replicas, and then sends to itself.
pub(super) type Outbox = VecDeque<(ServerId, Message)>;

/// How many copies a server sends in one round. Dynamo saves this traffic with Merkle trees (§4.7).
const COPIES_PER_ROUND: usize = 16;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Server {
    id: ServerId,
    config: Config,
    pub(super) disk: Mirror<Disk>,
    pub(super) coordinator: Coordinator,
    /// The last copy that a round has sent.
    cursor: Option<CopyId>,
    /// The keys whose copies changed in the last step.
    pub(super) changed: Vec<Text>,
}

impl host::Server<QuorumStore> for Server {
    fn boot(boot: Boot<'_>, disk: &Disk, cx: &mut Context<'_>) -> Self {
        let config = Config::of(boot.settings);
        cx.set_timer(TICK, cx.now + config.anti_entropy);
        Self {
            id: boot.id,
            config,
            disk: Mirror::of(disk),
            coordinator: Coordinator::new(config),
            cursor: None,
            changed: Vec::new(),
        }
    }

    fn step(&mut self, input: ServerInput<QuorumStore>, cx: &mut Context<'_>) {
        let mut outbox = Outbox::new();
        self.changed.clear();
        match input {
            ServerInput::Request { request, .. } => {
                self.coordinator.on_request(request, &mut outbox, cx);
            }
            ServerInput::Message { from, message } => {
                self.on_message(from, message, &mut outbox, cx);
            }
            ServerInput::Timer(TICK) => self.run_round(&mut outbox, cx),
            ServerInput::Timer(_) => self.coordinator.on_timeout(&mut outbox, cx),
            ServerInput::Stored(token) => {
                while let Some(Record(change)) = self.disk.confirm(token) {
                    if let Change::Merge { id, reply, .. } = change {
                        let note = self.describe(&id).key(&id.0);
                        cx.tell(match reply {
                            Some((_, Message::Stored(ticket))) => note.of(ticket),
                            _ => note,
                        });
                        self.changed.push(id.0);
                        outbox.extend(reply);
                    }
                }
            }
            _ => {}
        }
        while let Some((to, message)) = outbox.pop_front() {
            if to == self.id {
                self.on_message(to, message, &mut outbox, cx);
            } else {
                cx.send(to, message);
            }
        }
    }

    fn outline(&self) -> ServerOutline {
        kit::OUTLINE
    }
}

impl Server {
    fn on_message(
        &mut self,
        from: ServerId,
        message: Message,
        outbox: &mut Outbox,
        cx: &mut Context<'_>,
    ) {
        match message {
            Message::Read(ticket, key) => {
                let mut found = Versions::default();
                for (_, versions) in self.disk.stored.of_key(&key) {
                    found.merge(versions, self.config.resolution());
                }
                outbox.push_back((from, Message::Copy(ticket, found)));
            }
            Message::Store(ticket, id, versions) => {
                self.store(id, versions, Some((from, Message::Stored(ticket))), cx);
            }
            Message::Compare(copies) => {
                for (key, versions) in copies {
                    let own = self.disk.stored.copy(&key, self.id);
                    if let Some(missing) = own.lacks(&versions, self.config.resolution()) {
                        let note = Note::turn(match missing.value {
                            Some(_) => format!("gets the version {missing} of {key} from {from}"),
                            None => format!("gets a deletion of {key} from {from}"),
                        })
                        .kind(FactKind::Recovery);
                        cx.tell(
                            note.because("replicas compare their copies in the background")
                                .by(COMPARE_IN_BACKGROUND),
                        );
                        self.store((key, self.id), versions, None, cx);
                    }
                }
            }
            Message::Handoff(key, versions) => {
                let reply = Message::HandedOff(key.clone(), versions.clone());
                self.store((key, self.id), versions, Some((from, reply)), cx);
            }
            Message::HandedOff(key, versions) => {
                let note =
                    Note::turn(format!("has handed {key} back to {from}")).kind(FactKind::Recovery);
                cx.tell(
                    note.because(format!("it only stood in for {from}"))
                        .by(HAND_BACK_HINTS),
                );
                self.disk
                    .write(Record(Change::Drop((key, from), versions)), cx);
            }
            reply => self.coordinator.on_reply(from, reply, outbox, cx),
        }
    }

    fn store(
        &mut self,
        id: CopyId,
        versions: Versions,
        reply: Option<(ServerId, Message)>,
        cx: &mut Context<'_>,
    ) {
        let (own, config) = (self.disk.stored.copy(&id.0, id.1), self.config);
        if let ([kept], [new], true) = (
            &own.0[..],
            &versions.0[..],
            config.resolution() != Resolution::VectorClocks,
        ) && kept.ticket != new.ticket
            && own.covers(new, config.resolution())
        {
            let stamped = |version: &Version| {
                format!(
                    "{version} ({} ms by the clock of {})",
                    version.timestamp, version.coordinator
                )
            };
            let note = Note::shared(
                ["discards", "discard"],
                format!("{} in favour of {}", stamped(new), stamped(kept)),
            )
            .key_moment()
            .kind(FactKind::Refusal);
            cx.tell(note.because("the version with the highest time wins"));
        }
        self.disk.write(
            Record(Change::Merge {
                id,
                versions,
                config,
                reply,
            }),
            cx,
        );
    }

    fn describe(&self, (key, replica): &CopyId) -> Note {
        let copy = self.disk.stored.copy(key, *replica);
        if *replica != self.id {
            Note::turn(format!("keeps {} as a hint for {replica}", copy.of(key)))
                .kind(FactKind::Effect)
        } else if copy.0.len() > 1 && copy.values().next().is_some() {
            let note = Note::shared(["keeps", "keep"], format!("{copy} for {key}"))
                .key_moment()
                .kind(FactKind::Effect);
            note.because("no writer had seen the others' versions")
                .by(KEEP_CONFLICTING_VERSIONS)
        } else {
            Note::step(format!("has {} on its disk", copy.of(key)))
                .or_many(format!("have {} on their disks", copy.of(key)))
                .kind(FactKind::Effect)
        }
    }

    /// Sends the next copies to the other replicas of their keys, and the next hints to their owners.
    fn run_round(&mut self, outbox: &mut Outbox, cx: &mut Context<'_>) {
        cx.set_timer(TICK, cx.now + self.config.anti_entropy);
        let start = self.cursor.take().map_or(Bound::Unbounded, Bound::Excluded);
        let mut rest = self
            .disk
            .stored
            .copies
            .range((start, Bound::Unbounded))
            .peekable();
        // By the time of day, as with Cassandra's `gc_grace_seconds`.
        let horizon = self.config.tombstone_grace.map_or(0, |grace| {
            cx.wall.as_micros().saturating_sub(grace.as_micros()) / 1_000
        });
        let mut expired = Vec::new();
        let mut comparisons = SortedMap::<_, Vec<_>>::new();
        for _ in 0..COPIES_PER_ROUND {
            let Some((id @ (key, replica), versions)) = rest.next() else {
                break;
            };
            self.cursor = rest.peek().map(|_| id.clone());
            if versions.has_tombstone(horizon) {
                expired.push(id.clone());
            } else if *replica != self.id && self.config.rules.hand_back_hints {
                outbox.push_back((*replica, Message::Handoff(key.clone(), versions.clone())));
            } else if *replica == self.id && self.config.rules.compare_in_background {
                for other in self.config.replicas(key).filter(|it| *it != self.id) {
                    comparisons
                        .get_or_default(other)
                        .push((key.clone(), versions.clone()));
                }
            }
        }
        for id in expired {
            let note = Note::shared(
                ["purges its", "purge their"],
                format!("tombstone of {}", id.0),
            )
            .key_moment()
            .kind(FactKind::Expiry)
            .key(&id.0);
            cx.tell(note.because("the tombstone is older than tombstone-grace"));
            self.disk.write(Record(Change::Purge(id, horizon)), cx);
        }
        outbox.extend(
            comparisons
                .into_iter()
                .map(|(to, copies)| (to, Message::Compare(copies))),
        );
    }
}
