//! The invariants. Freshness and privacy are judged by the answers that clients saw, and by nothing else.

use imbl::OrdMap;

use super::client::Browser;
use super::wire::{Content, Page, is_private};
use super::{Cdn, STALE_IF_ERROR, TTL};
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
    PURGED_CONTENT "purged_content" "Purged content"
        "a request that begins after a purge has succeeded gets no version older than one seen before that purge", "Fastly, Purging";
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

/// For versions of pages: a time, a client, and the server that it asked.
#[derive(Clone, Debug, Default)]
struct Moments(OrdMap<(Page, u64), (Time, ClientId, ServerId)>);

impl Moments {
    /// Keeps the end of an operation, unless the version has an earlier moment.
    fn add(&mut self, page: &Page, version: u64, finished: &Finished<Content>) {
        let moment = (
            finished.ended,
            finished.operation.ticket.client,
            finished.server,
        );
        self.0.entry((page.clone(), version)).or_insert(moment);
    }

    /// The next higher version, with its moment.
    fn newer(&self, page: &Page, version: u64) -> Option<(u64, (Time, ClientId, ServerId))> {
        let ((found, version), moment) = self.0.get_next(&(page.clone(), version + 1))?;
        (found == page).then_some((*version, *moment))
    }

    /// The highest version whose moment is no later than `time`.
    fn highest(&self, page: &Page, time: Time) -> Option<u64> {
        let mut version = u64::MAX;
        while let Some(((found, lower), (seen, ..))) = self.0.get_prev(&(page.clone(), version))
            && found == page
        {
            if *seen <= time {
                return Some(*lower);
            }
            version = lower - 1;
        }
        None
    }
}

#[derive(Clone, Debug, Default)]
struct Sightings {
    /// The first sighting of each version that was then the highest.
    answers: Moments,
    /// The end of the first purge that began after such a sighting.
    purges: Moments,
}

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
        if content.version == 0 {
            let version = self.answers.highest(page, ticket.began)?;
            self.purges.add(page, version, finished);
            return None;
        }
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
        if let Some((version, (ended, purger, last))) = self.purges.newer(page, content.version)
            && ended < ticket.began
        {
            let what = format!(
                "{client} got {content}, although {purger} purged it after version {version} was seen"
            );
            let facts = [(last, format!("confirmed the purge at {ended}")), served()];
            return Some(Finding::new(PURGED_CONTENT, what, facts));
        }
        let Some((version, (seen, witness, source))) = self.answers.newer(page, content.version)
        else {
            self.answers.add(page, content.version, finished);
            return None;
        };
        // Caches measure the age with their own clocks, which may be 1% slow.
        let [ttl, grace] =
            [&TTL, &STALE_IF_ERROR].map(|spec| world.settings().service.duration(spec));
        let delay = ticket.began.since(seen);
        (delay > (ttl + grace).fraction(102, 100)).then(|| {
            let what = format!(
                "{client} got {content}, although it asked {} ms after {witness} saw version {version}, and the TTL is {ttl}",
                delay.as_millis()
            );
            let facts = [(source, format!("showed version {version} to {witness} at {seen}")), served()];
            Finding::new(FRESH_CONTENT, what, facts)
        })
    }
}
