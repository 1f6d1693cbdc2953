//! A client: it asks the mapper for an edge, and that edge for a page. It publishes at the origin.

use super::language::page;
use super::purge::Purge;
use super::wire::{Content, Message, Request, RequestId};
use super::{CNAME, Cdn, FIRST_EDGE, MAPPER, MAPPING_TTL, ORIGIN, REQUEST_TIMEOUT, Rules};
use crate::gist::FactKind;
use crate::ids::ServerId;
use crate::kit::{Note, Operation, Reaction, Stub};
use crate::rules::Switches;
use crate::sim::host::{ClientContext, ClientStart};
use crate::sorted::SortedMap;
use crate::time::{Duration, Time};

const TIMEOUT: Duration = Duration::from_millis(200);
/// After so many requests without an answer, the client tells the mapper about the edge.
const ATTEMPTS_AT_EDGE: u32 = 5;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Browser {
    rules: Rules,
    mapping_ttl: Duration,
    /// Where the client is: next to this edge.
    pub(super) near: ServerId,
    /// The edge that the mapper named, and until when.
    pub(super) mapping: Option<(ServerId, Time)>,
    /// The number of the latest read, and how often it has been sent to each edge.
    attempts: (u64, SortedMap<ServerId, u32>),
    /// A real alias lasts for hours, so a client asks for it only once.
    knows_alias: bool,
    last_edge: ServerId,
    /// The number of the latest purge, and how far it has come.
    purge: Option<(u64, Purge)>,
}

const fn id(operation: &Operation) -> RequestId {
    (operation.ticket.began, operation.ticket.number)
}

impl Stub for Browser {
    type Service = Cdn;
    type Answer = Content;

    fn new(start: &ClientStart<'_>) -> Self {
        let edges = &start.servers[FIRST_EDGE.position()..];
        let named = start.first.filter(|it| edges.contains(it));
        Self {
            rules: Rules::without(&start.settings.system_rules_off),
            mapping_ttl: start.settings.service.duration(&MAPPING_TTL),
            near: named.unwrap_or(edges[start.id.position() % edges.len()]),
            mapping: None,
            attempts: (0, SortedMap::new()),
            knows_alias: !start.settings.service.switch(&CNAME),
            last_edge: edges[edges.len() - 1],
            purge: None,
        }
    }

    fn timeout(&self) -> Duration {
        TIMEOUT
    }

    fn request(&mut self, operation: &Operation, now: Time) -> (ServerId, Message) {
        let (page, user) = (page(&operation.call).into(), operation.ticket.client);
        if operation.call.name() == "publish" {
            return (ORIGIN, Message::Publish(operation.ticket, page));
        }
        if operation.call.name() == "purge" {
            let ticket = operation.ticket;
            self.purge.take_if(|(number, _)| *number != ticket.number);
            let (_, purge) = self
                .purge
                .get_or_insert((ticket.number, Purge::new(self.last_edge)));
            let (cache, number) = purge.ask();
            return (cache, Message::Purge(ticket, number, page));
        }
        if !self.knows_alias {
            return (ORIGIN, Message::NameQuery);
        }
        self.mapping
            .take_if(|(_, expires)| *expires <= now && self.rules.mappings_expire);
        if self.attempts.0 != operation.ticket.number {
            self.attempts = (operation.ticket.number, SortedMap::new());
        }
        let attempts = &mut self.attempts.1;
        let Some((edge, _)) = self.mapping else {
            let unanswered = attempts
                .iter()
                .filter(|(_, count)| **count >= ATTEMPTS_AT_EDGE);
            let unanswered = unanswered.map(|(edge, _)| *edge).collect();
            return (MAPPER, Message::Resolve(self.near, unanswered));
        };
        *attempts.get_or_default(edge) += 1;
        let (asker, id) = (user.into(), id(operation));
        (
            edge,
            Message::Get(Request {
                asker,
                id,
                page,
                user,
            }),
        )
    }

    fn receive(
        &mut self,
        operation: &Operation,
        response: Message,
        cx: &mut ClientContext<'_, Cdn>,
    ) -> Reaction<Content> {
        match response {
            Message::Mapping(edge) if self.mapping.is_none() && operation.call.name() == "get" => {
                cx.tell(
                    Note::step(format!(
                        "uses the edge {edge} for the next {}",
                        self.mapping_ttl
                    ))
                    .kind(FactKind::Routine),
                );
                self.mapping = Some((edge, cx.now + self.mapping_ttl));
                Reaction::Proceed
            }
            Message::Content(to, content, _) if to == id(operation) => {
                Reaction::Finish(Ok(content))
            }
            Message::Published(ticket, content) if ticket == operation.ticket => {
                Reaction::Finish(Ok(content))
            }
            Message::Cname if !self.knows_alias && operation.call.name() == "get" => {
                self.knows_alias = true;
                let note = Note::turn("asks the CDN's mapper next");
                cx.tell(note.because("the site's name is an alias for a name in the CDN"));
                Reaction::Proceed
            }
            Message::Purged(ticket, number, page) if ticket == operation.ticket => {
                match self
                    .purge
                    .as_mut()
                    .and_then(|(_, purge)| purge.confirm(number))
                {
                    None => Reaction::Ignore,
                    Some(false) => Reaction::Proceed,
                    Some(true) => Reaction::Finish(Ok(Content {
                        page,
                        version: 0,
                        owner: None,
                    })),
                }
            }
            _ => Reaction::Ignore,
        }
    }

    fn give_up(&mut self, operation: &Operation, _: u32, now: Time) -> Option<&'static str> {
        (now >= operation.ticket.began + REQUEST_TIMEOUT).then_some("TIMEOUT")
    }

    fn limit(&self, _: &Operation) -> Option<String> {
        Some(REQUEST_TIMEOUT.to_string())
    }

    fn prefer(&mut self, server: ServerId) {
        if server >= FIRST_EDGE {
            (self.near, self.mapping) = (server, None);
        }
    }
}
