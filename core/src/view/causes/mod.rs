//! The record of causes: a replayed stretch of a run in which every event knows its trigger, and every message and fact
//! knows the requests and entries that it concerns.
//!
//! Paths, the steps of figures and the causes of a row in the story all come from this record. Its type is `Trace`,
//! which has nothing to do with the Raft traces of the crate `quorumscope-trace`.
//!
//! | what the record knows | where the information comes from |
//! |---|---|
//! | an event's trigger | During the replay, the world notes the event that sent a message, set a timer or began a write (`sim/probe.rs`). |
//! | what a message concerns | `Message::concerns` lists its calls, entries and changes (the nodes' `base/concern.rs`). The client names the operation of each call. |
//! | what a fact is | `Explain::gist` gives its kind and its subjects (the nodes' `base/gist.rs`). |
//! | an entry's fate | The replay reads the logs when a leader proposes or commits, and each server reports the result of every entry that it applies. |
//! | a lost write | No message, server or log holds its call any more (`Process::holds`). |
//!
//! A heuristic decides which timeouts a fault has brought about.
//!
//! The timeline and the chronicle cover more time than this record, so each has its own replay, which keeps up with the
//! instant that the reader is viewing. The timeline's replay fills one short record after another. The records share two helpers. `Deliveries` works out which messages have been
//! sent, delivered or lost. `Frontier` computes the *causal past* of an event, which is all the events that can have
//! influenced it.

mod deliveries;
mod entries;
mod past;
mod requests;

use std::ops::Range;

use super::Family;
use super::build::kind;
use crate::concern::Concern;
use crate::explain::{Explain, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::{ClientId, ConnectionId, Endpoint, EventId, MessageId};
use crate::sim::{Body, BodyKind, Death, Fact, Record, World, WorldFact};
use crate::time::Time;

pub(crate) use crate::sim::fate::Decision;
pub(crate) use deliveries::Deliveries;
pub(crate) use entries::{Entry, Naming};
pub(crate) use past::Frontier;
pub(crate) use requests::Request;

/// The moves of a replay, in order. An index into `moments` or `messages` names its item.
#[derive(Clone, Debug)]
pub(crate) struct Trace {
    pub(crate) moments: Vec<Moment>,
    /// In the order of their ids.
    pub(crate) messages: Vec<Message>,
    pub(crate) requests: Vec<Request>,
    /// The entries that were created within the trace.
    pub(crate) entries: Vec<Entry>,
    pub(crate) naming: Naming,
    /// The messages that no process has handled yet, and that are not lost.
    under_way: Vec<usize>,
    deliveries: Deliveries,
    /// The last event before the trace.
    before: EventId,
}

/// One event, or one command with all its events.
#[derive(Clone, Debug)]
pub(crate) struct Moment {
    /// Its last event.
    pub(crate) event: EventId,
    pub(crate) time: Time,
    /// The process that took a step.
    pub(crate) at: Option<Endpoint>,
    pub(crate) trigger: Trigger,
    /// The moment that sent the message, asked for the disk write, or set the timer.
    pub(crate) parent: Option<usize>,
    pub(crate) sent: Range<usize>,
    /// Its facts, without the quiet ones.
    pub(crate) facts: Vec<(Record, Gist)>,
    /// Whether its input was only queued. The moment that handles the input takes over its trigger.
    is_deferred: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Trigger {
    Command,
    Message(usize),
    Timer,
    /// A finished disk write, or other work that goes on within a process.
    Local,
}

#[derive(Clone, Debug)]
pub(crate) struct Message {
    pub(crate) id: MessageId,
    /// `None` if it was sent before the trace.
    pub(crate) sender: Option<usize>,
    pub(crate) from: Endpoint,
    pub(crate) to: Endpoint,
    connection: Option<ConnectionId>,
    pub(crate) kind: BodyKind,
    pub(crate) says_yes: bool,
    /// Whether it answers a message of the same kind, as some of Zab's do.
    pub(crate) is_echo: bool,
    /// Whether it only says that a connection has ended.
    pub(crate) is_close: bool,
    pub(crate) concerns: Vec<Concern>,
    pub(crate) delivery: Delivery,
    /// The moment at which it began to wait for its link, and the fault.
    pub(crate) stall: Option<(usize, Death)>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Delivery {
    InFlight,
    /// It has reached a process that is paused or busy.
    Queued,
    Handled(usize),
    Lost(usize, Death),
}

impl Message {
    /// The moment at which a fault has stalled or destroyed it, and that fault.
    pub(crate) fn stop(&self) -> Option<(usize, Death)> {
        self.stall.or(match self.delivery {
            Delivery::Lost(moment, why) => Some((moment, why)),
            _ => None,
        })
    }

    pub(crate) fn is_routine(&self) -> bool {
        self.kind.row().family == Family::Beat
    }

    pub(crate) const fn receiver(&self) -> Option<usize> {
        match self.delivery {
            Delivery::Handled(moment) => Some(moment),
            _ => None,
        }
    }

    pub(crate) const fn is_lost(&self) -> bool {
        matches!(self.delivery, Delivery::Lost(..))
    }
}

impl Moment {
    pub(crate) fn fact(&self, kind: FactKind) -> Option<&Record> {
        Some(&self.facts.iter().find(|(_, gist)| gist.kind == kind)?.0)
    }

    pub(crate) fn has(&self, kind: FactKind) -> bool {
        self.fact(kind).is_some()
    }

    pub(crate) const fn client(&self) -> Option<ClientId> {
        match self.at {
            Some(Endpoint::Client(client)) => Some(client),
            _ => None,
        }
    }

    pub(crate) fn world_facts(&self) -> impl Iterator<Item = &WorldFact> {
        self.facts
            .iter()
            .filter_map(|(record, _)| match &record.fact {
                Fact::World(fact) => Some(fact),
                _ => None,
            })
    }
}

impl Trace {
    /// Begins to trace `world`, which must be a copy: see [`World::start_tracing`].
    pub(crate) fn begin(world: &mut World) -> Self {
        world.start_tracing();
        let mut trace = Self {
            moments: Vec::new(),
            messages: Vec::new(),
            requests: Vec::new(),
            entries: Vec::new(),
            naming: Naming::of(world),
            under_way: Vec::new(),
            deliveries: Deliveries::default(),
            before: world.event(),
        };
        trace.take_sent(world, None);
        trace
    }

    pub(crate) const fn len(&self) -> usize {
        self.moments.len()
    }

    /// Takes in the move that `world` has just made.
    pub(crate) fn take(&mut self, world: &mut World, is_command: bool) {
        let (probe, records, now) = (world.take_probe(), world.take_records(), self.len());
        let at = (world.touched().map(|touched| touched.server.into()))
            .or(probe.client.map(Endpoint::from))
            .or_else(|| records.iter().find_map(|record| record.who));
        let (trigger, parent) = if is_command {
            (Trigger::Command, None)
        } else {
            self.trigger(world, at)
        };
        if let Trigger::Message(message) = trigger {
            self.messages[message].delivery = if probe.is_deferred {
                Delivery::Queued
            } else {
                Delivery::Handled(now)
            };
        }
        self.take_losses(world, &records);
        let facts = records
            .into_iter()
            .filter(|record| record.fact.weight() > Weight::Quiet);
        self.moments.push(Moment {
            event: world.event(),
            time: world.now(),
            at,
            trigger,
            parent,
            sent: 0..0,
            facts: facts
                .map(|record| {
                    let gist = record.fact.gist();
                    (record, gist)
                })
                .collect(),
            is_deferred: probe.is_deferred,
        });
        self.take_operations(world);
        self.moments[now].sent = self.take_sent(world, Some(now));
        self.take_entries(world, &probe.executions);
        self.settle_requests(world);
    }

    fn trigger(&self, world: &World, at: Option<Endpoint>) -> (Trigger, Option<usize>) {
        if let Some(message) = world.arrived().and_then(|tag| self.message(tag.id)) {
            return (Trigger::Message(message), self.messages[message].sender);
        }
        let parent = world.cause().and_then(|event| self.moment_of(event));
        // A client has no disk, so its other events are timers that a pause has delayed.
        let is_timer = world.is_timer() || matches!(at, Some(Endpoint::Client(_)));
        match parent.map(|parent| &self.moments[parent]) {
            Some(queued) if queued.is_deferred => (queued.trigger, queued.parent.or(parent)),
            // A timer that fires at once only goes on with the work of its cause.
            Some(setter) if setter.time == world.now() => (Trigger::Local, parent),
            _ if is_timer => (Trigger::Timer, parent),
            _ => (Trigger::Local, parent),
        }
    }

    fn take_losses(&mut self, world: &World, records: &[Record]) {
        let ended = self.deliveries.ended(world).into_iter();
        let mut lost: Vec<_> = ended.filter_map(|(id, loss)| Some((id, loss?.1))).collect();
        for record in records {
            let dead: Endpoint = match record.fact {
                Fact::World(WorldFact::Crashed { server, .. }) => server.into(),
                Fact::World(WorldFact::ClientKilled { client }) => client.into(),
                Fact::World(WorldFact::MessageDied { message, why, .. }) => {
                    lost.push((message, why));
                    continue;
                }
                Fact::Diagnosis(ref finding) if let Some((tag, _, why)) = finding.stalled() => {
                    if let Some(message) = self.message(tag.id) {
                        self.messages[message].stall = Some((self.len(), why));
                    }
                    continue;
                }
                _ => continue,
            };
            let queued = self
                .under_way()
                .filter(|message| message.to == dead && message.delivery == Delivery::Queued);
            lost.extend(queued.map(|message| (message.id, Death::DeadServer)));
        }
        // A message of an old term does reach its receiver, which ignores it.
        for (id, why) in lost.into_iter().filter(|(_, why)| *why != Death::StaleTerm) {
            if let Some(message) = self.message(id) {
                self.messages[message].delivery = Delivery::Lost(self.len(), why);
            }
        }
        self.under_way.retain(|message| {
            matches!(
                self.messages[*message].delivery,
                Delivery::InFlight | Delivery::Queued
            )
        });
    }

    fn take_sent(&mut self, world: &World, sender: Option<usize>) -> Range<usize> {
        let first = self.messages.len();
        for flying in self.deliveries.sent(world) {
            let mut message = Message {
                id: flying.id,
                sender,
                from: flying.from,
                to: flying.to,
                connection: flying.connection(),
                kind: flying.body.kind(),
                says_yes: kind(&flying.body).positive != Some(false),
                is_echo: kind(&flying.body).reply && !flying.body.kind().row().is_reply,
                is_close: matches!(flying.body, Body::Closed(_)),
                concerns: world.concerns(flying),
                delivery: Delivery::InFlight,
                stall: None,
            };
            self.bind(world, &flying.body, &mut message);
            self.under_way.push(self.messages.len());
            self.messages.push(message);
        }
        first..self.messages.len()
    }

    fn message(&self, id: MessageId) -> Option<usize> {
        self.messages
            .binary_search_by_key(&id, |message| message.id)
            .ok()
    }

    pub(crate) fn under_way(&self) -> impl Iterator<Item = &Message> {
        self.under_way
            .iter()
            .map(|message| &self.messages[*message])
    }

    /// A moment, and the earlier ones of its process whose work it goes on with, such as the one that began a disk write.
    fn local_past(&self, moment: Option<usize>) -> impl Iterator<Item = usize> {
        std::iter::successors(moment, |moment| {
            let moment = &self.moments[*moment];
            moment.parent.filter(|_| moment.trigger == Trigger::Local)
        })
    }

    /// The message whose arrival has led to a moment.
    pub(crate) fn cause(&self, moment: usize) -> Option<&Message> {
        self.arrival(self.local_past(Some(moment)).last()?)
    }

    /// The facts that have led its sender to a message.
    pub(crate) fn reasons(&self, message: &Message) -> impl Iterator<Item = &Fact> {
        let moments = self.local_past(message.sender);
        moments.flat_map(|moment| self.moments[moment].facts.iter().map(|(own, _)| &own.fact))
    }

    /// The moment that an event belongs to, if it lies within the trace.
    pub(crate) fn moment_of(&self, event: EventId) -> Option<usize> {
        let moment = self.moments.partition_point(|moment| moment.event < event);
        (event > self.before && moment < self.len()).then_some(moment)
    }

    /// The message that a moment has handled.
    pub(crate) fn arrival(&self, moment: usize) -> Option<&Message> {
        let Trigger::Message(message) = self.moments[moment].trigger else {
            return None;
        };
        Some(&self.messages[message]).filter(|message| message.receiver() == Some(moment))
    }

    /// The messages that the process of a moment has sent. The network's own, such as a reset, are left out.
    pub(crate) fn sent(&self, moment: usize) -> impl Iterator<Item = &Message> {
        let Moment { sent, at, .. } = &self.moments[moment];
        self.messages[sent.clone()]
            .iter()
            .filter(|message| Some(message.from) == *at)
    }
}
