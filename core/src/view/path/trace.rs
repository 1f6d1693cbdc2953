//! A stretch of a run in which every event knows its cause.
//!
//! A record names only the latest *recorded* cause, and a message that is passed on has no record. A path needs every
//! hop, so a replay notes which event sent each message.

use crate::client::ClientFact;
use crate::explain::{Explain, Weight};
use crate::ids::{ClientId, Endpoint, EventId, MessageId, ServerId};
use crate::sim::{Body, BodyKind, Fact, Record, World, WorldFact};
use crate::sorting::SharedSort;
use crate::time::Time;
use crate::view::build::{kind, server};
use crate::view::episode::{Phase, phase_of};
use crate::view::{Family, Scope};

/// How far back the event that a disk or a backlog completes is searched for.
const MAX_SEARCHED: usize = 4_096;

/// The moves of a replay, in order. A place in `moments` or `messages` names its item.
#[derive(Clone, Debug)]
pub(crate) struct Trace {
    pub(super) moments: Vec<Moment>,
    /// In the order of their ids.
    pub(super) messages: Vec<Message>,
    next: MessageId,
    /// The last index of each server's log.
    log_ends: Vec<u64>,
}

/// One event, or one command with all its events.
#[derive(Clone, Debug)]
pub(super) struct Moment {
    /// Its last event.
    pub(super) event: EventId,
    pub(super) time: Time,
    pub(super) at: Option<Endpoint>,
    /// The moment that sent the message, asked for the disk write, or set the timer.
    pub(super) parent: Option<usize>,
    pub(super) is_timer: bool,
    pub(super) is_commit: bool,
    pub(super) arrived: Option<usize>,
    pub(super) sent: std::ops::Range<usize>,
    /// Its steps and turns. Routine and lost messages are left out.
    pub(super) records: Vec<Record>,
    /// The end of the server's log before this moment.
    pub(super) log_end: u64,
    /// The new end of the server's log, if the log has grown.
    pub(super) appended: Option<u64>,
    /// What the records of later events name as their cause.
    origin: Option<EventId>,
}

#[derive(Clone, Debug)]
pub(super) struct Message {
    pub(super) id: MessageId,
    pub(super) sender: usize,
    pub(super) from: Endpoint,
    pub(super) to: Endpoint,
    pub(super) kind: BodyKind,
    pub(super) says_yes: bool,
    /// Whether it only says that a connection has ended.
    pub(super) is_close: bool,
    pub(super) has_arrived: bool,
    /// Why it was lost.
    pub(super) loss: Option<String>,
}

impl Message {
    pub(super) fn is_routine(&self) -> bool {
        self.kind.row().family == Family::Beat
    }
}

impl Moment {
    pub(super) fn has_turn(&self) -> bool {
        let mut records = self.records.iter();
        records.any(|record| record.fact.weight() == Weight::Turn)
    }

    pub(super) const fn client(&self) -> Option<ClientId> {
        match self.at {
            Some(Endpoint::Client(client)) => Some(client),
            _ => None,
        }
    }
}

/// The term and the operation that a server's log holds at an index.
pub(crate) fn entry_at(world: &World, id: ServerId, index: u64) -> Option<(u64, String)> {
    let scope = Scope {
        log: (index, 1),
        details: false,
    };
    let entry = server(world, world.node(id)?, &scope).log.pop()?;
    Some((entry.term, entry.label))
}

fn log_end(world: &World, id: ServerId) -> u64 {
    let scope = Scope {
        log: (1, 0),
        details: false,
    };
    let node = world.node(id);
    node.map_or(0, |node| server(world, node, &scope).last)
}

impl Trace {
    pub(crate) fn begin(world: &World) -> Self {
        let nodes = world.nodes().iter();
        Self {
            moments: Vec::new(),
            messages: Vec::new(),
            next: world.network().next_message(),
            log_ends: nodes.map(|node| log_end(world, node.id())).collect(),
        }
    }

    pub(crate) const fn len(&self) -> usize {
        self.moments.len()
    }

    /// Takes in the move that `world` has just made, with its records.
    pub(crate) fn take(&mut self, world: &World, mut records: Vec<Record>) {
        let mut arrived = world.arrived().and_then(|tag| self.message(tag.id));
        let mut at = world.arrived().map(|tag| tag.to);
        for record in &records {
            if let Fact::World(
                WorldFact::MessageDied { message, .. } | WorldFact::MessageDropped { message, .. },
            ) = &record.fact
                && let Some(lost) = self.message(*message)
            {
                let why = record.fact.why();
                self.messages[lost].loss = Some(why.unwrap_or_else(|| "it was dropped".into()));
                if arrived == Some(lost) {
                    (arrived, at) = (None, None);
                }
            }
        }
        records.retain(|record| {
            record.fact.weight() > Weight::Quiet
                && !matches!(record.fact, Fact::World(WorldFact::MessageDied { .. }))
        });
        let sent = self.take_sent(world);
        let at = at
            .or_else(|| world.touched().map(|touched| touched.server.into()))
            .or_else(|| records.iter().find_map(|record| record.who))
            .or_else(|| self.messages.get(sent.start).map(|message| message.from));
        let parent = match arrived {
            Some(message) => {
                self.messages[message].has_arrived = true;
                Some(self.messages[message].sender)
            }
            None if world.arrived().is_some() => None,
            None => self.earlier_at(at, world.cause()),
        };
        let (log_end, appended) = match at {
            Some(Endpoint::Server(id)) if !records.is_empty() => {
                self.take_log(world, id).unwrap_or_default()
            }
            _ => (0, None),
        };
        // A timer that fires at once only goes on with the work of its cause.
        let is_timer =
            world.is_timer() && parent.is_none_or(|parent| self.moments[parent].time < world.now());
        self.moments.push(Moment {
            event: world.event(),
            time: world.now(),
            at,
            parent,
            is_timer,
            is_commit: records
                .iter()
                .any(|record| phase_of(&record.fact, world.settings().protocol) == Phase::Commit),
            arrived,
            sent,
            records,
            log_end,
            appended,
            origin: world.origin(),
        });
    }

    fn take_sent(&mut self, world: &World) -> std::ops::Range<usize> {
        let first = self.messages.len();
        let (next, sender) = (self.next, self.moments.len());
        self.next = world.network().next_message();
        if self.next != next {
            let fresh = world.network().flying().filter(|flying| flying.id >= next);
            self.messages.extend(fresh.map(|flying| Message {
                id: flying.id,
                sender,
                from: flying.from,
                to: flying.to,
                kind: flying.body.kind(),
                says_yes: kind(&flying.body).positive != Some(false),
                is_close: matches!(flying.body, Body::Closed(_)),
                has_arrived: false,
                loss: None,
            }));
            self.messages[first..].shared_sort_by_key(|message| message.id);
        }
        first..self.messages.len()
    }

    /// The old end of a server's log, and the new one if the log has grown.
    fn take_log(&mut self, world: &World, id: ServerId) -> Option<(u64, Option<u64>)> {
        self.log_ends.resize(world.nodes().len(), 0);
        let end = log_end(world, id);
        let before = std::mem::replace(self.log_ends.get_mut(id.position())?, end);
        Some((before, (end > before).then_some(end)))
    }

    fn message(&self, id: MessageId) -> Option<usize> {
        let found = self
            .messages
            .binary_search_by_key(&id, |message| message.id);
        found.ok()
    }

    /// The moment of the same process that an event without a message goes on from. A heartbeat can carry the same cause
    /// as the request that waits in a backlog, so heartbeats do not count.
    fn earlier_at(&self, at: Option<Endpoint>, cause: Option<EventId>) -> Option<usize> {
        at.and(cause)?;
        let first = self.moments.len().saturating_sub(MAX_SEARCHED);
        (first..self.moments.len()).rev().find(|place| {
            let moment = &self.moments[*place];
            moment.at == at && moment.origin == cause && self.is_notable(moment)
        })
    }

    /// Whether more happened than a heartbeat or its reply.
    pub(super) fn is_notable(&self, moment: &Moment) -> bool {
        let mut messages = moment.arrived.into_iter().chain(moment.sent.clone());
        !moment.records.is_empty() || messages.any(|message| !self.messages[message].is_routine())
    }

    /// The moment that an event belongs to.
    pub(super) fn moment_of(&self, event: EventId) -> Option<usize> {
        let place = self.moments.partition_point(|moment| moment.event < event);
        (place < self.moments.len()).then_some(place)
    }

    /// The moments that led to `place` without a timer between them, the latest first. A client's step ends them.
    pub(super) fn ancestors(&self, place: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(place), move |child| {
            let moment = &self.moments[*child];
            let is_root = moment.is_timer || *child != place && moment.client().is_some();
            moment.parent.filter(|_| !is_root)
        })
    }

    /// The other client whose message led to an event, when it sent that message, and the number of the
    /// operation if it began at that moment.
    pub(crate) fn asker_of(&self, event: EventId) -> Option<(ClientId, Time, Option<u64>)> {
        let place = self.moment_of(event)?;
        let root = &self.moments[self.ancestors(place).last()?];
        let number = root.records.iter().find_map(|record| match record.fact {
            Fact::Client(ClientFact::Invoked { number, .. }) => Some(number),
            _ => None,
        });
        Some((root.client()?, root.time, number))
            .filter(|_| root.at != self.moments[place].at && self.is_notable(root))
    }
}
