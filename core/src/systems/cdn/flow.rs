//! The way of a page as a flow: from the origin through the parent and the edges to the clients.

use super::client::Browser;
use super::language::{caches, origin_fetches};
use super::picture::{current_version, focus, standing};
use super::server::Server;
use super::{Cdn, FIRST_EDGE, MAPPER, ORIGIN, PARENT, Rules};
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::kit;
use crate::rules::Switches;
use crate::scene::Tone;
use crate::sentence::verb;
use crate::sim::World;
use crate::view::form::{Card, Edge, Ending, Entry, Flow, Happening, Held, progress_of};

fn version(number: u64) -> Vec<(String, u8)> {
    vec![(format!("version {number}"), number as u8)]
}

/// The version that each cache has of the page in the picture.
pub(super) fn held(world: &World) -> Vec<Held> {
    let page = focus(world);
    let copies = caches(world).filter_map(|(id, cache, _)| {
        let values = vec![Some(cache.copies.get(page)?.content.version.to_string())];
        Some(Held {
            who: id.into(),
            key: page.to_owned(),
            values,
        })
    });
    copies.collect()
}

/// The last version that a cache has had and no longer has.
fn former(entries: &[Entry], page: &str, cache: Endpoint) -> Option<u64> {
    let mut versions = entries.iter().rev().filter_map(|entry| match &entry.what {
        Happening::Holds(held) if held.who == cache && held.key == page => {
            Some(held.values.iter().flatten().next())
        }
        _ => None,
    });
    let now = versions.next()?;
    versions
        .flatten()
        .find(|old| Some(*old) != now)?
        .parse()
        .ok()
}

/// The mapper's latest choice of an edge.
pub(super) fn endings(world: &World, _: &[Entry]) -> Vec<Ending> {
    let mappings = world
        .clients_of::<Cdn>()
        .filter_map(|(id, _)| Some((id, kit::client_of::<Browser>(world, id)?.stub.mapping?)));
    let latest = mappings.max_by_key(|(_, (_, until))| *until);
    let ending = latest
        .map(|(id, (edge, _))| Ending::of(MAPPER, format!("chose {edge} for {id}"), Tone::Good));
    ending.into_iter().collect()
}

fn cache_card(world: &World, page: &str, id: ServerId) -> Card {
    let mut card = Card::of(
        id,
        1 + usize::from(id != PARENT),
        id.to_string(),
        ("no copy".to_owned(), Tone::Quiet),
    );
    let Some((_, cache, now)) = caches(world).find(|(own, ..)| *own == id) else {
        return card;
    };
    let requests = cache.hits + cache.misses;
    if id == PARENT && requests > 1 {
        card.title = format!("{id}: {requests} requests");
    } else if let (Some(Server::Mapper(mapper)), Some(node)) =
        (kit::server_of::<Cdn>(world, MAPPER), world.node(MAPPER))
        && mapper.is_full(id, None, node.clock().local(world.now()))
    {
        card.title = format!("{id}: full");
    }
    if let Some(fetch) = cache
        .fetches
        .iter()
        .find(|fetch| *fetch.request.page == *page)
    {
        let waiting = fetch.waiters.len();
        (card.note, card.tone) = (
            format!(
                "fetches for {waiting} {}",
                verb(waiting, "request", "requests")
            ),
            Tone::Busy,
        );
    } else if let Some(copy) = cache.copies.get(page) {
        let ((word, tone), age) = (standing(world, cache, copy, now), copy.age(now));
        // The age is only HTTP's cautious estimate, so the card tells the time that is left.
        // Tens of milliseconds can be read while they count down.
        let left = cache.ttl.saturating_sub(age).as_millis().div_ceil(10) * 10;
        card.note = match tone {
            Tone::Good if left > 0 => format!("fresh for {left}\u{a0}ms"),
            Tone::Warning if left > 0 => format!("outdated, {left}\u{a0}ms left"),
            _ => word.to_owned(),
        };
        card.tone = tone;
        card.chips = version(copy.content.version);
        card.progress = Some(
            (cache.ttl.saturating_sub(age).as_micros() * 100 / cache.ttl.as_micros().max(1)) as u8,
        );
    }
    card
}

pub(super) fn flow(world: &World, entries: &[Entry]) -> Flow {
    let page = focus(world);
    let current = current_version(world, page);
    let fetches = origin_fetches(world).unwrap_or(0) as usize;
    let served = (
        format!("got {fetches} {}", verb(fetches, "request", "requests")),
        Tone::Plain,
    );
    let mut cards = vec![Card {
        chips: version(current),
        ..Card::of(ORIGIN, 0, format!("{ORIGIN}: {page}"), served)
    }];
    let mut links: Vec<(Endpoint, Endpoint)> = vec![(ORIGIN.into(), PARENT.into())];
    let above = if Rules::without(&world.settings().system_rules_off).ask_parent {
        PARENT
    } else {
        ORIGIN
    };
    cards.push(cache_card(world, page, PARENT));
    for id in kit::servers_from(FIRST_EDGE, world.servers()) {
        cards.push(cache_card(world, page, id));
        links.push((above.into(), id.into()));
    }
    for card in &mut cards {
        let old = card.about.and_then(|cache| former(entries, page, cache));
        card.former = old.map(version).unwrap_or_default();
    }
    for (id, _) in world.clients_of::<Cdn>() {
        let Some(client) = kit::client_of::<Browser>(world, id) else {
            continue;
        };
        cards.push(client_card(world, id, client));
        if client.server != ORIGIN && (client.stub.mapping.is_some() || client.history.len() == 0) {
            links.push((
                client
                    .stub
                    .mapping
                    .map_or(client.stub.near, |(edge, _)| edge)
                    .into(),
                id.into(),
            ));
        }
    }
    let place = |end| cards.iter().position(|card| card.about == Some(end));
    let edge = |(from, to): (Endpoint, Endpoint)| {
        let moving =
            world
                .network()
                .flying()
                .filter_map(|message| match (message.from, message.to) {
                    ends if ends == (from, to) => {
                        Some(("page".to_owned(), progress_of(world, message)))
                    }
                    ends if ends == (to, from) => {
                        Some(("get".to_owned(), 100 - progress_of(world, message)))
                    }
                    _ => None,
                });
        let (least, most) = world.network().link(from, to).latency;
        Some(Edge {
            ends: (place(from)?, place(to)?),
            hue: 0,
            is_used: entries.iter().any(
                |entry| matches!(entry.what, Happening::Sent { ends, .. } if ends == (from, to)),
            ),
            link: Some((from, to)),
            distance: Some(crate::time::Duration::from_micros(
                least.as_micros().midpoint(most.as_micros()),
            )),
            cargo: moving.collect(),
        })
    };
    Flow {
        stages: &["origin", "parent", "edges", "clients"],
        edges: links.into_iter().filter_map(edge).collect(),
        cards,
        aside: vec![(MAPPER.into(), ("mapper".to_owned(), Tone::Quiet))],
    }
}

fn client_card(world: &World, id: ClientId, client: &kit::Requester<Browser>) -> Card {
    let mut card = Card::of(id, 3, id.to_string(), (String::new(), Tone::Quiet));
    match (client.open(), client.history.last()) {
        (Some(open), _) => {
            (card.note, card.tone) = (format!("waits: {}", open.label), Tone::Busy);
        }
        (None, Some(last)) => match &last.result {
            Ok(content) if content.version == 0 => {
                (card.note, card.tone) = ("purged it".to_owned(), Tone::Good);
            }
            Ok(content) => {
                let is_old = content.version < current_version(world, &content.page);
                let did = if last.server == ORIGIN {
                    "published it"
                } else if is_old {
                    "has an old page"
                } else {
                    "got the page"
                };
                (card.note, card.tone) = (
                    did.to_owned(),
                    if is_old { Tone::Warning } else { Tone::Good },
                );
                card.chips = version(content.version);
            }
            Err(error) => (card.note, card.tone) = ((*error).to_owned(), Tone::Bad),
        },
        (None, None) => {}
    }
    card
}
