//! A client: it asks one server, once, and remembers which versions of each key it has seen.

use std::fmt;
use std::sync::Arc;

use imbl::OrdMap;

use super::QuorumStore;
use super::config::Config;
use super::language::key;
use super::version::{Text, VectorClock, Version, Versions};
use super::wire::Message;
use crate::ids::ServerId;
use crate::kit::{Operation, Reaction, Stub};
use crate::sim::host::{ClientContext, ClientStart};
use crate::time::{Duration, Time};

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Session {
    pub(super) coordinator: ServerId,
    timeout: Duration,
    config: Config,
    /// Dynamo's context: the client's next write of a key replaces these versions.
    contexts: OrdMap<Text, Arc<VectorClock>>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Answer {
    pub(super) is_read: bool,
    pub(super) versions: Versions,
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.is_read, self.versions.values().next()) {
            (false, _) => f.write_str("ok"),
            (true, None) if !self.versions.0.is_empty() => f.write_str("nothing (deleted)"),
            (true, _) => self.versions.fmt(f),
        }
    }
}

impl Stub for Session {
    type Service = QuorumStore;
    type Answer = Answer;

    fn new(start: &ClientStart<'_>) -> Self {
        Self {
            coordinator: start
                .first
                .unwrap_or(start.servers[start.id.position() % start.servers.len()]),
            // The coordinator's refusal must have the time to arrive.
            timeout: Config::of(start.settings).timeout + start.settings.client_latency.1 * 4,
            config: Config::of(start.settings),
            contexts: OrdMap::new(),
        }
    }

    fn timeout(&self) -> Duration {
        self.timeout
    }

    fn request(&mut self, operation: &Operation, _: Time) -> (ServerId, Message) {
        let (key, ticket) = (Text::from(key(&operation.call)), operation.ticket);
        let quorum = self.config.quorum(&operation.call);
        if operation.call.name() == "get" {
            return (self.coordinator, Message::Get(ticket, key, quorum));
        }
        let clock = self.contexts.entry(key.clone()).or_default();
        Arc::make_mut(clock).insert((ticket.client, ticket.life), ticket.number);
        let version = Version {
            ticket,
            value: operation.call.text("VALUE").map(Text::from),
            clock: clock.clone(),
            timestamp: 0,
            coordinator: self.coordinator,
        };
        (self.coordinator, Message::Put(key, version, quorum))
    }

    fn receive(
        &mut self,
        operation: &Operation,
        response: Message,
        _: &mut ClientContext<'_, QuorumStore>,
    ) -> Reaction<Answer> {
        let versions = match response {
            Message::Result(ticket, Some(versions)) if ticket == operation.ticket => versions,
            Message::Result(ticket, None) if ticket == operation.ticket => {
                return Reaction::Finish(Err("UNAVAILABLE"));
            }
            _ => return Reaction::Ignore,
        };
        let context = Arc::make_mut(
            self.contexts
                .entry(key(&operation.call).into())
                .or_default(),
        );
        for (writer, number) in versions.0.iter().flat_map(|it| it.clock.iter()) {
            let seen = context.get_or_default(*writer);
            *seen = (*seen).max(*number);
        }
        let is_read = operation.call.name() == "get";
        Reaction::Finish(Ok(Answer { is_read, versions }))
    }

    /// A repeated write would get a later timestamp, and could undo a newer write.
    fn give_up(&mut self, _: &Operation, _: u32, _: Time) -> Option<&'static str> {
        Some("TIMEOUT")
    }

    fn limit(&self, _: &Operation) -> Option<String> {
        Some(format!(
            "{} (quorum-timeout and two round trips)",
            self.timeout
        ))
    }

    fn prefer(&mut self, server: ServerId) {
        self.coordinator = server;
    }
}
