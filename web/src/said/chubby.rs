//! What the page offers under Chubby.

use quorumscope_core::ids::ClientId;
use quorumscope_core::view::View;

use super::etcd::{lines, pair};
use super::offers::{self, Offer, gentle, harmful, path_argument};

pub(super) fn write(id: ClientId, view: &View) -> String {
    let asked = offers::client(view, id).and_then(|it| it.operations.last());
    let number = asked.map_or(0, |it| it.number) + 1;
    format!("client {id} write /config {id}{number}")
}

/// Read, write, lock and delete, as each of `clients`.
pub(super) fn for_file(path: &str, clients: &[(ClientId, String)], view: &View) -> Vec<Offer> {
    let path = path_argument(path);
    let value = view.time.as_micros() / 1_000;
    let rows = [
        ("Read as", format!("read {path}")),
        ("Write as", format!("write {path} v{value}")),
        ("Lock as", format!("acquire {path}")),
        ("Release as", format!("release {path}")),
        ("Watch as", format!("watch {path}")),
        ("Delete as", format!("delete {path}")),
    ];
    let mut offers = Vec::new();
    for (row, request) in rows {
        let offer = if row == "Delete as" { harmful } else { gentle };
        let each = clients.iter();
        offers.extend(
            each.map(|(id, name)| offer(name, format!("client {id} {request}")).in_row(row)),
        );
    }
    offers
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
