//! What a client can do with a znode, a key or a file.

use quorumscope_core::ids::ClientId;
use quorumscope_core::view::View;

use super::offers::{self, Offer, gentle, harmful, path_argument, quoted};
use crate::inspector::facts;

const CHANGE: &str = "Change";
const WRITE: &str = "Write";

/// The running clients and a new one, each with its name on a button.
pub(crate) fn askers(view: &View) -> Vec<(ClientId, String)> {
    let running = view.clients.iter().filter(|client| offers::runs(client));
    let new = offers::free_client(view).map(|id| (id, format!("{id} (new)")));
    running
        .map(|client| (client.id, client.id.to_string()))
        .chain(new)
        .collect()
}

/// The acts of one client on a node. Without a `value`, a change writes a new one that names the client, so that it shows which of two changes has won.
pub(crate) fn acts(view: &View, path: &str, client: ClientId, value: Option<&str>) -> Vec<Offer> {
    let name = path_argument(path);
    let value = value.map(quoted);
    let fresh = || format!("v{}-{client}", view.time.as_micros() / 1_000);
    let requests = if offers::is_etcd(view) {
        // A lock's key is its name with the holder's lease behind it.
        let lock = path_argument(path.rsplit_once('/').map_or(path, |(lock, _)| lock));
        vec![
            ("Read", format!("get {name}")),
            ("Watch", format!("watch {name}")),
            (
                CHANGE,
                format!("put {name} {}", value.unwrap_or_else(fresh)),
            ),
            ("Delete", format!("del {name}")),
            ("Lock", format!("lock {lock}")),
            ("Release", format!("unlock {lock}")),
        ]
    } else if offers::is_chubby(view) {
        vec![
            ("Read", format!("read {name}")),
            (
                WRITE,
                format!("write {name} {}", value.unwrap_or_else(fresh)),
            ),
            ("Lock", format!("acquire {name}")),
            ("Release", format!("release {name}")),
            ("Watch", format!("watch {name}")),
            ("Delete", format!("delete {name}")),
        ]
    } else {
        of_znode(view, path, client, value)
    };
    let offer = |(verb, request): (&str, String)| {
        let offer = if verb == "Delete" { harmful } else { gentle };
        offer(verb, format!("client {client} {request}"))
    };
    requests.into_iter().map(offer).collect()
}

/// The act among [`acts`] that stores a value.
pub(crate) fn change(acts: &[Offer]) -> Option<&Offer> {
    acts.iter()
        .find(|act| [CHANGE, WRITE].contains(&&*act.label))
}

fn of_znode(
    view: &View,
    path: &str,
    client: ClientId,
    value: Option<String>,
) -> Vec<(&'static str, String)> {
    let name = path_argument(path);
    let Some(znode) = view
        .znodes
        .iter()
        .find(|znode| znode.path == path)
        .or_else(|| view.znodes.first().filter(|_| path == "/"))
    else {
        return vec![
            ("Create", format!("create {name}")),
            ("Watch", format!("exists {name} watch")),
        ];
    };
    // Each change that the client still waits for takes a number, too.
    let operations = offers::client(view, client)
        .into_iter()
        .flat_map(|client| &client.operations);
    let waiting = operations
        .filter(|operation| operation.answered.is_none())
        .count();
    let number = i64::from(znode.version) + 1 + waiting as i64;
    let value = value.unwrap_or_else(|| format!("\"value {number} from {client}\""));
    let mut requests = vec![
        ("Read", format!("get {name}")),
        ("Watch", format!("get {name} watch")),
        (CHANGE, format!("set {name} {value}")),
    ];
    if path == "/" {
        return requests;
    }
    requests.push(("Delete", format!("delete {name}")));
    // A znode in a queue stands for the lock of its parent.
    let recipes = |id| {
        offers::client(view, id)
            .into_iter()
            .flat_map(|client| &client.recipes)
    };
    let mut queued = znode.client.into_iter().flat_map(recipes);
    let queue = queued.find(|recipe| {
        path.rsplit_once('/') == recipe.own.as_deref().map(|own| (&*recipe.path, own))
    });
    let lock = queue.map_or(path, |recipe| &recipe.path);
    requests.push(
        if recipes(client).any(|recipe| recipe.path == lock && facts::is_alive(recipe)) {
            ("Release", format!("release {}", path_argument(lock)))
        } else {
            ("Lock", format!("recipe lock {}", path_argument(lock)))
        },
    );
    requests
}

/// The acts of all clients as the rows of a menu: `Read as`, and a button for each client.
pub(super) fn rows(view: &View, path: &str) -> Vec<Offer> {
    let mut rows: Vec<Offer> = Vec::new();
    for (client, label) in askers(view) {
        for act in acts(view, path, client, None) {
            let offer = Offer {
                label: label.clone(),
                ..act.clone()
            }
            .in_row(&format!("{} as", act.label));
            let end = rows.iter().rposition(|other| other.row == offer.row);
            rows.insert(end.map_or(rows.len(), |place| place + 1), offer);
        }
    }
    rows
}

/// The kinds of node that a client can create. The first is the plain one.
pub(crate) fn kinds(view: &View) -> &'static [&'static str] {
    if offers::is_etcd(view) {
        &["plain", "with a lease", "lock"]
    } else if offers::is_chubby(view) {
        &["file", "ephemeral", "directory", "lock"]
    } else {
        &[
            "persistent",
            "ephemeral",
            "sequential",
            "ephemeral sequential",
            "lock",
        ]
    }
}

/// The lines that create a node of one of the [`kinds`].
pub(crate) fn create(
    view: &View,
    client: ClientId,
    path: &str,
    value: &str,
    kind: &str,
) -> Vec<String> {
    let (path, value) = (path_argument(path), quoted(value));
    // The time makes the id of a lease unique within the run.
    let lease = view.time.as_micros() / 1_000 + 1;
    let requests = match (kind, offers::is_etcd(view), offers::is_chubby(view)) {
        ("lock", true, _) => vec![format!("lock {path}")],
        ("lock", _, true) => vec![format!("acquire {path}")],
        ("lock", ..) => vec![format!("recipe lock {path}")],
        ("with a lease", ..) => vec![
            format!("lease grant 1 --id {lease}"),
            format!("put {path} {value} --lease {lease}"),
        ],
        ("plain", ..) => vec![format!("put {path} {value}")],
        ("directory", ..) => vec![format!("create {path} --directory")],
        ("file" | "persistent", ..) => vec![format!("create {path} {value}")],
        (_, _, true) => vec![format!("create {path} {value} --{kind}")],
        _ => vec![format!("create {path} {value} {kind}")],
    };
    requests
        .into_iter()
        .map(|request| format!("client {client} {request}"))
        .collect()
}
