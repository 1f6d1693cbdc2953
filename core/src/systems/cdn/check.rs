//! The invariants. Freshness and privacy are judged by the answers that clients saw, and by nothing else.

use imbl::OrdMap;

use super::client::Browser;
use super::wire::{Content, Page, is_private};
use super::{Cdn, TTL};
use crate::check::services::Service;
use crate::explain::{Property, properties};
use crate::ids::{ClientId, ServerId};
use crate::kit::{self, Checker, Finding, Finished, Judge};
use crate::sim::World;
use crate::time::Time;

properties! {
    PROPERTIES:
    FRESH_CONTENT "fresh_content" "Fresh content"
        "a request that begins more than one TTL after a client saw a version gets no older version", "HTTP caching";
    ONE_FETCH "one_fetch" "One fetch"
        "a cache has at most one open fetch for each public page", "Fastly, Request collapsing";
    PRIVATE_PAGES "private_pages" "Private pages"
        "a private page reaches only the client that it was made for", "Fastly, Request collapsing";
}

pub(crate) const CHECKS: Service = Service {
    properties: PROPERTIES,
    lost: &[
        ("expire_copies", &["fresh_content"]),
        ("pass_age_on", &["fresh_content"]),
        ("collapse_misses", &["one_fetch"]),
        ("ask_parent", &["liveness"]),
        ("share_nothing_private", &["private_pages"]),
        ("map_to_live_edges", &["liveness"]),
        ("mappings_expire", &["liveness"]),
    ],
    checker: || Box::<Checker<Sightings>>::default(),
};

/// The first sighting of each version that was then the highest: when, by which client, and from which server.
#[derive(Clone, Debug, Default)]
struct Sightings(OrdMap<(Page, u64), (Time, ClientId, ServerId)>);

impl Judge for Sightings {
    type Stub = Browser;

    fn look_at(&mut self, world: &World, server: ServerId) -> Option<Finding> {
        // A step that starts a fetch appends it.
        let (newest, older) = kit::server_of::<Cdn>(world, server)?
            .cache()?
            .fetches
            .split_last()?;
        let page = &newest.request.page;
        let twin = older
            .iter()
            .find(|it| it.request.page == *page && !is_private(page))?;
        let facts =
            [twin, newest].map(|it| (server, format!("fetches {page} for {}", it.request.user)));
        Some(Finding::new(
            ONE_FETCH,
            format!("{server} fetches {page} twice at the same time"),
            facts,
        ))
    }

    fn judge(
        &mut self,
        world: &World,
        finished: &Finished<Content>,
        content: &Content,
    ) -> Option<Finding> {
        let (ticket, server, page) = (finished.operation.ticket, finished.server, &content.page);
        let client = ticket.client;
        let served = || (server, format!("gave {content} to {client}"));
        if let Some(owner) = content.owner.filter(|it| *it != client) {
            let facts = [
                (super::ORIGIN, format!("made the page for {owner}")),
                served(),
            ];
            return Some(Finding::new(
                PRIVATE_PAGES,
                format!("{client} got {owner}'s private page {page}"),
                facts,
            ));
        }
        let newer = self.0.get_next(&(page.clone(), content.version + 1));
        let Some(((_, version), &(seen, witness, source))) =
            newer.filter(|((it, _), _)| it == page)
        else {
            self.0.entry((page.clone(), content.version)).or_insert((
                finished.ended,
                client,
                server,
            ));
            return None;
        };
        // Caches measure the age with their own clocks, which may be 1% slow.
        let ttl = world.settings().service.duration(&TTL);
        let delay = ticket.began.since(seen);
        (delay > ttl.fraction(102, 100)).then(|| {
            let what = format!(
                "{client} got {content}, although it asked {} ms after {witness} saw version {version}, and the TTL is {ttl}",
                delay.as_millis()
            );
            let facts = [(source, format!("showed version {version} to {witness} at {seen}")), served()];
            Finding::new(FRESH_CONTENT, what, facts)
        })
    }
}
