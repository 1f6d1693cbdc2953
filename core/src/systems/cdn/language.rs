//! Operations and conditions in scripts.

use super::cache::Cache;
use super::client::Browser;
use super::server::Server;
use super::{Cdn, ORIGIN};
use crate::ids::{ClientId, ServerId};
use crate::kit::{self, NUMBER, SIGN, compares};
use crate::sim::World;
use crate::spec::{Call, Mistake, Param, Signature, Type};
use crate::time::Time;

const PAGE: Param = Param::required("PAGE", Type::Text);

#[rustfmt::skip]
pub(super) const OPERATIONS: &[Signature] = &[
    Signature::new("get", &[PAGE], "Reads a page from an edge. A page whose name begins with my/ is private.", "get news").checked(check_page),
    Signature::new("publish", &[PAGE], "Stores the next version of a page at the origin.", "publish news").checked(check_page),
    Signature::new("purge", &[PAGE], "Makes the parent and then every edge drop its copy of a page.", "purge news").checked(check_page),
];

#[rustfmt::skip]
pub(super) const CONDITIONS: &[Signature] = &[
    Signature::new("fresh", &[PAGE, Param::option("on", Type::Server)], "Some cache, or this one, has a fresh copy of the page.", "fresh news on S4"),
    Signature::new("fetches", &[SIGN, NUMBER], "The origin runs, and has answered so many fetches since it started.", "fetches = 1"),
];

#[rustfmt::skip]
pub(super) const CLIENT_CONDITIONS: &[Signature] = &[
    Signature::new("answered", &[Param::required("OUTCOME", Type::Choice(&["ok", "TIMEOUT"]))], "The client's last operation got an answer, or ended with this error.", "answered ok"),
    Signature::new("got", &[SIGN, NUMBER], "The client's last answer had this version.", "got = 2"),
];

fn check_page(call: &Call) -> Result<(), Mistake> {
    if (1..=40).contains(&page(call).chars().count()) {
        return Ok(());
    }
    Err(Mistake::at(
        &kit::brief(page(call)),
        "the name of a page, with 1 to 40 characters",
    ))
}

pub(super) fn page(call: &Call) -> &str {
    call.text("PAGE").unwrap_or_default()
}

/// The caches that run, each with the time on its own clock.
pub(super) fn caches(world: &World) -> impl Iterator<Item = (ServerId, &Cache, Time)> {
    world.nodes().iter().filter_map(|node| {
        let cache = node.server_of::<Cdn>()?.cache()?;
        Some((node.id(), cache, node.clock().local(world.now())))
    })
}

pub(super) fn origin_fetches(world: &World) -> Option<u64> {
    match kit::server_of::<Cdn>(world, ORIGIN)? {
        Server::Origin(origin) => Some(origin.fetches),
        _ => None,
    }
}

pub(super) fn actual(world: &World, call: &Call) -> Option<String> {
    let page = (call.name() == "fresh").then(|| page(call))?;
    let copies = caches(world).filter_map(|(id, cache, now)| {
        let is_fresh = cache.is_fresh(cache.copies.get(page)?, now);
        Some(format!(
            "{} on {id}",
            if is_fresh { "fresh" } else { "expired" }
        ))
    });
    Some(kit::the_list(&format!("copies of {page}"), copies))
}

pub(super) fn holds(world: &World, client: Option<ClientId>, call: &Call) -> bool {
    let client = client.and_then(|id| kit::client_of::<Browser>(world, id));
    match call.name() {
        "answered" => client
            .and_then(|it| it.history.last())
            .is_some_and(|it| call.text("OUTCOME") == Some(it.outcome())),
        "got" => client
            .and_then(|it| it.last_answer())
            .is_some_and(|it| compares(call, it.version)),
        "fetches" => origin_fetches(world).is_some_and(|it| compares(call, it)),
        _ => caches(world).any(|(id, cache, now)| {
            let copy = cache.copies.get(page(call));
            call.server("on").is_none_or(|it| it == id)
                && copy.is_some_and(|it| cache.is_fresh(it, now))
        }),
    }
}
