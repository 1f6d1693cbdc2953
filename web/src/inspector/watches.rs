//! The watches of a znode, a client or a server, in words.

use quorumscope_core::ids::ServerId;
use quorumscope_core::view::{View, WatchView};

use super::facts::{Fact, fact};
use crate::input::intent::Target;
use crate::menus::offers;

/// The most watches that are listed.
const MAX_LISTED: usize = 8;

/// The server that holds a watch.
pub(crate) fn server_of(view: &View, watch: &WatchView) -> Option<ServerId> {
    offers::client(view, watch.client?)?.server
}

/// Lists the watches that concern `target`, if there are any.
pub(crate) fn fact_of(view: &View, target: &Target, watches: &[WatchView]) -> Option<Fact> {
    let mut texts = watches.iter().filter_map(|watch| {
        let (client, server, path) = (watch.client?, server_of(view, watch)?, &watch.path);
        match target {
            Target::Server(id) if *id == server => Some(format!("{client} on {path}")),
            Target::Client(id) if *id == client => Some(format!("{path} at {server}")),
            Target::Znode { path: own, .. } if own == path => Some(format!("{client} at {server}")),
            _ => None,
        }
    });
    let mut listed: Vec<_> = texts.by_ref().take(MAX_LISTED).collect();
    let others = texts.count();
    listed.extend((others > 0).then(|| format!("and {others} more")));
    (!listed.is_empty()).then(|| fact("watches", listed.join(", ")))
}
