//! The part that each server plays, and the two simple parts: the origin and the mapper.

use imbl::OrdMap;

use super::cache::Cache;
use super::rules::MAP_TO_LIVE_EDGES;
use super::wire::{Content, Message, Page, is_private};
use super::{Cdn, EDGE_CAPACITY, EDGE_TIMEOUT, FIRST_EDGE, MAPPER, MAPPING_TTL, ORIGIN, Rules};
use crate::gist::FactKind;
use crate::ids::{ClientId, ServerId};
use crate::kit::{self, Mirror, Note, Record, TICK, Ticket};
use crate::rules::Switches;
use crate::server::ServerOutline;
use crate::sim::host::{self, Boot, ServerInput, Storage};
use crate::sorted::SortedMap;
use crate::time::{Duration, Time};

pub(super) type Context<'a> = host::Context<'a, Cdn>;

/// The origin's disk.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Site {
    versions: OrdMap<Page, u64>,
    /// Each client's last publication and the version that it made, so that a repeated message makes no other.
    published: SortedMap<ClientId, (Ticket, u64)>,
}

impl Site {
    /// Every page exists, and begins with version 1.
    pub(super) fn version(&self, page: &str) -> u64 {
        self.versions.get(page).copied().unwrap_or(1)
    }
}

impl Storage for Site {
    type Write = Record<(Ticket, Page)>;

    fn apply(&mut self, Record((ticket, page)): &Self::Write) {
        if self
            .published
            .get(&ticket.client)
            .is_none_or(|(last, _)| last < ticket)
        {
            let version = self.version(page) + 1;
            self.versions.insert(page.clone(), version);
            self.published.insert(ticket.client, (*ticket, version));
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Server {
    Origin(Origin),
    Mapper(Mapper),
    Cache(Cache),
}

impl Server {
    pub(super) const fn cache(&self) -> Option<&Cache> {
        match self {
            Self::Cache(cache) => Some(cache),
            _ => None,
        }
    }
}

impl host::Server<Cdn> for Server {
    fn boot(boot: Boot<'_>, disk: &Site, cx: &mut Context<'_>) -> Self {
        let rules = Rules::without(&boot.settings.system_rules_off);
        match boot.id {
            ORIGIN => Self::Origin(Origin {
                disk: Mirror::of(disk),
                fetches: 0,
            }),
            // Until its first timeout, the mapper assumes that every edge is alive.
            MAPPER => Self::Mapper(Mapper {
                rules,
                timeout: boot.settings.service.duration(&EDGE_TIMEOUT),
                heard: kit::servers_from(FIRST_EDGE, boot.settings.servers)
                    .map(|edge| (edge, (cx.now, Vec::new())))
                    .collect(),
                capacity: boot.settings.service.count(&EDGE_CAPACITY) as usize,
                mapping_ttl: boot.settings.service.duration(&MAPPING_TTL),
                mapped: SortedMap::new(),
            }),
            _ => Self::Cache(Cache::boot(&boot, rules, cx)),
        }
    }

    fn step(&mut self, input: ServerInput<Cdn>, cx: &mut Context<'_>) {
        match (self, input) {
            (Self::Origin(origin), input) => origin.step(input, cx),
            (
                Self::Mapper(mapper),
                ServerInput::Message {
                    from,
                    message: Message::Alive(clients),
                },
            ) => {
                mapper.heard.insert(from, (cx.now, clients));
            }
            (
                Self::Mapper(mapper),
                ServerInput::Request {
                    connection,
                    request: Message::Resolve(near, unanswered),
                },
            ) => {
                mapper.resolve(kit::sender(connection), near, &unanswered, cx);
            }
            (
                Self::Cache(cache),
                ServerInput::Message { message, .. }
                | ServerInput::Request {
                    request: message, ..
                },
            ) => {
                cache.on_message(message, cx);
            }
            (Self::Cache(cache), ServerInput::Timer(TICK)) => cache.heartbeat(cx),
            (Self::Cache(cache), ServerInput::Timer(_)) => cache.repeat_fetches(cx),
            _ => {}
        }
    }

    fn outline(&self) -> ServerOutline {
        kit::OUTLINE
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Origin {
    disk: Mirror<Site>,
    /// How many fetches it has answered since it started.
    pub(super) fetches: u64,
}

impl Origin {
    fn step(&mut self, input: ServerInput<Cdn>, cx: &mut Context<'_>) {
        match input {
            ServerInput::Message {
                from,
                message: Message::Get(request),
            } => {
                self.fetches += 1;
                let content = Content {
                    page: request.page.clone(),
                    version: self.disk.stored.version(&request.page),
                    owner: is_private(&request.page).then_some(request.user),
                };
                cx.tell(Note::turn(format!("sends {content} to {from}")));
                request.answer(content, Duration::ZERO, cx);
            }
            ServerInput::Request {
                request: Message::Publish(ticket, page),
                ..
            } => {
                self.disk.write(Record((ticket, page)), cx);
            }
            ServerInput::Request {
                connection,
                request: Message::NameQuery,
            } => cx.send_datagram(kit::sender(connection), Message::Cname),
            ServerInput::Stored(token) => {
                while let Some(Record((ticket, page))) = self.disk.confirm(token) {
                    let (last, version) = self.disk.stored.published[&ticket.client];
                    if last == ticket {
                        let content = Content {
                            page,
                            version,
                            owner: None,
                        };
                        cx.tell(
                            Note::turn(format!("has stored {content}, and tells no cache"))
                                .kind(FactKind::Effect)
                                .key(&content.page)
                                .of(ticket),
                        );
                        cx.send_datagram(ticket.client, Message::Published(ticket, content));
                    }
                }
            }
            _ => {}
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Mapper {
    rules: Rules,
    timeout: Duration,
    /// The last heartbeat of each edge, and the clients that it named.
    heard: SortedMap<ServerId, (Time, Vec<ClientId>)>,
    capacity: usize,
    mapping_ttl: Duration,
    /// The edge that each client was sent to, and until when. That is all the mapper knows of the load.
    mapped: SortedMap<ClientId, (ServerId, Time)>,
}

impl Mapper {
    /// The edges that the mapper would name.
    pub(super) fn live_edges(&self, now: Time) -> impl Iterator<Item = ServerId> {
        let edges = self.heard.iter();
        let live = edges.filter(move |(_, (heard, _))| {
            now <= *heard + self.timeout || !self.rules.map_to_live_edges
        });
        live.map(|(edge, _)| *edge)
    }

    /// Whether an edge has all the clients that it can take, without counting the one that `asks`.
    pub(super) fn is_full(&self, edge: ServerId, asks: Option<ClientId>, now: Time) -> bool {
        let others = self
            .mapped
            .iter()
            .filter(|(other, _)| Some(**other) != asks);
        let load = others.filter(|(_, (own, until))| *own == edge && now < *until);
        self.capacity > 0 && load.count() >= self.capacity
    }

    /// The edges stand in a row, in the order of their numbers.
    ///
    /// A mapper that hears no edge may be cut off itself. It then names the nearest one, as Amazon's Route 53 does when
    /// all health checks fail.
    fn resolve(
        &mut self,
        client: ClientId,
        near: ServerId,
        unanswered: &[ServerId],
        cx: &mut Context<'_>,
    ) {
        let is_silent = |edge| self.live_edges(cx.now).all(|live| live != edge);
        // An edge that fetches for the client is not at fault, and another edge would wait for the same origin.
        let is_out_of_reach = |edge| {
            self.rules.map_to_live_edges
                && unanswered.contains(&edge)
                && !self.heard[&edge].1.contains(&client)
        };
        let rank = |edge: &ServerId| {
            (
                is_out_of_reach(*edge),
                is_silent(*edge),
                self.is_full(*edge, Some(client), cx.now),
                edge.number().abs_diff(near.number()),
            )
        };
        let edge = self.heard.keys().copied().min_by_key(rank).unwrap_or(near);
        let note = Note::turn(format!("sends {client} to {edge}"));
        if is_silent(edge) {
            cx.tell(note.because(format!(
                "it has heard from no better edge for {}",
                self.timeout
            )));
        } else if edge != near {
            let fault = if is_silent(near) {
                "is silent".into()
            } else if is_out_of_reach(near) {
                format!("does not answer {client}")
            } else {
                "is full".into()
            };
            cx.tell(
                note.because(format!("the nearest edge, {near}, {fault}"))
                    .by(MAP_TO_LIVE_EDGES),
            );
        }
        if self.capacity > 0 {
            self.mapped
                .insert(client, (edge, cx.now + self.mapping_ttl));
        }
        cx.send_datagram(client, Message::Mapping(edge));
    }
}
