//! What the page offers under Chubby.

use quorumscope_core::ids::ClientId;
use quorumscope_core::view::View;

use super::etcd::{lines, pair};
use super::offers;

pub(super) fn write(id: ClientId, view: &View) -> String {
    let asked = offers::client(view, id).and_then(|it| it.operations.last());
    let number = asked.map_or(0, |it| it.number) + 1;
    format!("client {id} write /config {id}{number}")
}

/// One client caches a file and is cut off, so the write of another has to wait.
pub(crate) fn cache_example(view: &View) -> Vec<String> {
    lines(pair(view).map(|(a, b)| {
        format!("client {a} write /config old; until client {a} idle; client {b} read /config; until client {b} idle; isolate {b}; client {a} write /config new; wait 60ms")
    }))
}

pub(crate) fn lock_example(view: &View) -> Vec<String> {
    lines(pair(view).map(|(a, b)| {
        format!("client {a} acquire /primary --lock-delay 1s; wait 500ms; client {b} acquire /primary; wait 300ms")
    }))
}

/// The cell has no master for longer than the holder's lease lasts.
pub(crate) fn failover_example(view: &View) -> Vec<String> {
    lines(pair(view).map(|(a, _)| {
        format!("client {a} acquire /primary; until client {a} holds /primary; wait 300ms; crash leader; wait 1s")
    }))
}
