//! What the picture of the logs shows besides the entries of a view.

use std::collections::BTreeMap;

use crate::digest::Digest;
use crate::ids::{ClientId, ServerId, Zxid};
use crate::raft::Index;
use crate::sentence::verb;
use crate::server::{Server, ZabTxn};
use crate::sim::World;
use crate::view::coordination::quoted;
use crate::view::labels::{Labels, find, raft_log, zookeeper_command};
use crate::view::{EntryView, Scope, ServerView, View, build, zab};
use crate::zookeeper::{Data, ErrorCode, Request, SessionId, Txn, Update};

/// How many places stay in sight around the first difference.
pub const PINNED: u64 = 3;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(in crate::view) struct Grid {
    pinned: Option<u64>,
    cells: Vec<(ServerId, u64, Cell)>,
    applied_keys: usize,
    applied_values: Vec<(ServerId, String)>,
}

/// What the grid knows about one server's entry.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
struct Cell {
    /// The digest of the whole entry. A label leaves out too much to identify it.
    identity: Option<Digest>,
    is_of_session: bool,
    is_error: bool,
    /// The client and the data of a write of ZooKeeper's clients. Other entries' labels have them already.
    client: Option<ClientId>,
    data: Option<Data>,
}

type Clients = BTreeMap<SessionId, ClientId>;

/// See [`Player::add_grid`](crate::history::Player::add_grid).
pub(crate) fn add(view: &mut View, world: &World, pins_before: Option<u64>) {
    let pinned = pins_before.and_then(|first| pin_difference(view, world, first));
    add_cells(view, world);
    let (grid, keys) = (&mut view.labels.grid, latest_keys(world));
    grid.pinned = pinned;
    grid.applied_keys = keys.len();
    grid.applied_values = applied_values(world, &keys);
}

/// See [`Player::describe_entries`](crate::history::Player::describe_entries).
pub(crate) fn add_cells(view: &mut View, world: &World) {
    let (clients, mut cells) = (world.clients_by_session(), Vec::new());
    for server in &mut view.servers {
        for entry in &mut server.log {
            let zxid = entry.zxid.filter(|_| cfg!(feature = "zab"));
            let logged = zxid.and_then(|zxid| logged(world, server.id, zxid));
            let cell = match logged {
                Some(logged) => Cell::of_transaction(logged, &clients),
                None => Cell::of_entry(world, server.id, entry.index, &clients),
            };
            cells.push((server.id, entry.index, cell));
            if let Some(logged) = logged
                && let Some(client) = clients.get(&logged.session)
                && let Some((label, error)) = request_label(world, logged, entry.zxid, *client)
            {
                entry.label = label;
                let error = error.filter(|_| entry.committed);
                let refusal = error.map(|error| (server.id, entry.index, error.name()));
                view.labels.refusals.extend(refusal);
            }
        }
    }
    view.labels.grid.cells = cells;
}

impl Cell {
    fn of_transaction(logged: &ZabTxn, clients: &Clients) -> Self {
        let mut cell = Self {
            identity: Some(Digest::of(logged)),
            is_error: error_of(&logged.txn).is_some(),
            ..Self::default()
        };
        match &logged.txn {
            Txn::CreateSession { .. } | Txn::AttachSession { .. } | Txn::CloseSession { .. } => {
                cell.is_of_session = true;
            }
            Txn::Create { data, .. } | Txn::SetData { data, .. } => {
                cell.note_write(logged.session, data.as_ref(), clients);
            }
            Txn::SetAcl { .. } | Txn::Multi(_) | Txn::Error(_) | Txn::Delete { .. } => {
                cell.note_write(logged.session, None, clients);
            }
            _ => {}
        }
        cell
    }

    fn of_entry(world: &World, server: ServerId, index: u64, clients: &Clients) -> Self {
        let (log, index) = (raft_log(world, server), Index::new(index));
        let mut cell = Self {
            identity: log.and_then(|log| log.digest(index)),
            ..Self::default()
        };
        if let Some(command) = log.and_then(|log| zookeeper_command(log, index)) {
            cell.is_of_session = command.session_verb().is_some();
            match &command.update {
                Update::Write(Request::Create { data, .. } | Request::Set { data, .. }) => {
                    cell.note_write(command.session, data.as_ref(), clients);
                }
                Update::Write(_) => cell.note_write(command.session, None, clients),
                _ => {}
            }
        }
        cell
    }

    fn note_write(&mut self, session: SessionId, data: Option<&Data>, clients: &Clients) {
        self.client = clients.get(&session).copied();
        self.data = data.filter(|_| session != SessionId::NONE).cloned();
    }
}

impl Labels {
    fn cell(&self, server: ServerId, index: u64) -> Option<&Cell> {
        find(&self.grid.cells, server, index)
    }

    /// The value and the client of a server's entry, as words that follow its label.
    pub fn entry_request(&self, server: ServerId, index: u64) -> String {
        let cell = self.cell(server, index);
        let value = cell.and_then(|cell| Some(format!(" with {}", quoted(cell.data.as_ref()?))));
        let client = cell.and_then(|cell| Some(format!(" for {}", cell.client?)));
        value.into_iter().chain(client).collect()
    }

    /// Whether both know the same of their entries. Two branches may have entries with one label and different values.
    pub fn has_same_entries(&self, other: &Self) -> bool {
        self.grid.cells == other.grid.cells && self.refusals == other.refusals
    }

    /// The data that a server's entry writes for a client, in quotes.
    pub fn entry_value(&self, server: ServerId, index: u64) -> Option<String> {
        self.cell(server, index)?.data.as_ref().map(quoted)
    }

    /// Whether a server's entry only opens, moves or ends a session.
    pub fn is_of_session(&self, server: ServerId, index: u64) -> bool {
        (self.cell(server, index)).is_some_and(|cell| cell.is_of_session)
    }

    /// Whether a server's entry is a transaction of Zab that only records the error of a write.
    pub fn is_error(&self, server: ServerId, index: u64) -> bool {
        self.cell(server, index).is_some_and(|cell| cell.is_error)
    }

    /// How many keys each of the [`Self::applied_values`] names.
    pub const fn applied_keys(&self) -> usize {
        self.grid.applied_keys
    }

    /// What each server that serves has applied of the direct writes: `x = 3`. It is empty in a run without them.
    pub fn applied_values(&self) -> &[(ServerId, String)] {
        &self.grid.applied_values
    }
}

/// Whether two servers hold the same entry. A rule that is switched off can give one term two entries at a place.
pub(super) fn is_same(
    view: &View,
    one: (ServerId, &EntryView),
    other: (ServerId, &EntryView),
) -> bool {
    // A new master of Multi-Paxos proposes an accepted value again in its own ballot, and it stays the same value.
    let slot = |(server, entry): (ServerId, &EntryView)| view.labels.slot(server, entry.index);
    if let Some((one, other)) = slot(one).zip(slot(other)) {
        return one.value == other.value;
    }
    let identity = |(server, entry): (ServerId, &EntryView)| {
        let cell = view.labels.cell(server, entry.index);
        (entry.term, cell.and_then(|cell| cell.identity))
    };
    identity(one) == identity(other)
}

/// The first of the places around the first difference, if they stand before the rest of the view's logs.
pub const fn pinned(view: &View) -> Option<u64> {
    view.labels.grid.pinned
}

/// Adds the places around the first difference to logs that begin after them, at `first`. Returns where they start.
fn pin_difference(view: &mut View, world: &World, first: u64) -> Option<u64> {
    if first == 1 || view.protocol.system().is_some() {
        return None;
    }
    let start = Some(last_agreed(view, world)?.max(1)).filter(|start| *start < first)?;
    let scope = Scope::of_log(start, PINNED.min(first - start));
    for (server, node) in view.servers.iter_mut().zip(world.nodes()) {
        (server.log).splice(..0, build::server(world, node, &scope).log);
    }
    view.labels = Labels::of(world, &view.servers);
    Some(start)
}

/// The last place up to which all members have the same log.
fn last_agreed(view: &View, world: &World) -> Option<u64> {
    let longest = view.servers.iter().max_by_key(|server| server.last)?;
    let members = world.configuration_of(longest.id)?;
    let agreed = |server: &ServerView| {
        if let Some((own, other)) = world.zab_log(server.id).zip(world.zab_log(longest.id)) {
            return zab::place_of(world, own.last_where(|zxid| other.contains(zxid)));
        }
        let term = |id, index| raft_log(world, id)?.term_at(Index::new(index));
        // Logs that agree at an index agree before it (Raft §5.3), so the search can halve them.
        let (mut agreed, mut last) = (0, server.last);
        while agreed < last {
            let middle = (agreed + last).div_ceil(2);
            match term(server.id, middle).zip(term(longest.id, middle)) {
                Some((own, other)) if own != other => last = middle - 1,
                _ => agreed = middle,
            }
        }
        agreed
    };
    view.servers
        .iter()
        .filter(|server| members.contains(server.id))
        .map(agreed)
        .min()
}

/// The keys of the latest direct writes in alphabetical order, as many as fit beside a log.
fn latest_keys(world: &World) -> Vec<&str> {
    const MAX_KEYS: usize = 3;
    let runs = world
        .direct_writes()
        .chunk_by(|one, next| one.assignment.key == next.assignment.key);
    let mut keys = Vec::new();
    for key in runs.rev().map(|run| run[0].assignment.key()) {
        if let Err(place) = keys.binary_search(&key)
            && keys.len() < MAX_KEYS
        {
            keys.insert(place, key);
        }
    }
    keys
}

fn applied_values(world: &World, keys: &[&str]) -> Vec<(ServerId, String)> {
    let nodes = world.nodes().iter().filter(|node| {
        // A Zab server without a leader has replayed its whole log, committed or not, and answers no client.
        let replica = world.server(node.id()).and_then(Server::zab);
        !keys.is_empty() && replica.is_none_or(crate::zab::Replica::is_serving)
    });
    let values = nodes.filter_map(|node| {
        let process = node.process()?;
        let text = |key: &&str| match process.direct_value(key) {
            Some(value) => format!("{key} = {}", String::from_utf8_lossy(value)),
            None => format!("{key} unset"),
        };
        let texts: Vec<_> = keys.iter().map(text).collect();
        Some((node.id(), texts.join(", ")))
    });
    values.collect()
}

/// The label that a transaction's request would have under Raft, and the error that it met. A transaction holds
/// neither its client's name nor a refused request. Both come from the clients, as long as they remember them.
fn request_label(
    world: &World,
    logged: &ZabTxn,
    zxid: Option<Zxid>,
    client: ClientId,
) -> Option<(String, Option<ErrorCode>)> {
    let mut owners = world.clients().filter(|(_, node)| {
        (node.process().session()).is_some_and(|own| own.session == logged.session)
    });
    let label = match &logged.txn {
        // After a takeover, it is unknown which of the two clients has opened or closed the session.
        Txn::CreateSession { .. } | Txn::CloseSession { .. } if owners.nth(1).is_some() => {
            return None;
        }
        Txn::CreateSession { .. } => format!("open {client}"),
        Txn::CloseSession { ephemerals } => {
            let end = logged.ticket.map_or("expire", |_| "close");
            let noun = verb(ephemerals.len(), "ephemeral", "ephemerals");
            match ephemerals.len() {
                0 => format!("{end} {client}"),
                count => format!("{end} {client}, delete {count} {noun}"),
            }
        }
        txn => {
            error_of(txn)?;
            let mut operations = owners.filter_map(|(_, node)| {
                node.process().operations().rfind(|operation| {
                    (operation.zxid.is_none() || operation.zxid == zxid)
                        && node.xid_of(operation.number) == Some(logged.xid)
                })
            });
            let request = operations.next()?.request.as_ref()?;
            // The request is unknown if two processes of one session have used the same xid.
            (request.is_replicated() && operations.next().is_none()).then(|| request.to_string())?
        }
    };
    Some((label, error_of(&logged.txn)))
}

fn error_of(txn: &Txn) -> Option<ErrorCode> {
    match txn {
        Txn::Error(code) => Some(*code),
        Txn::MultiFailed(failure) => Some(failure.code),
        _ => None,
    }
}

fn logged(world: &World, server: ServerId, zxid: Zxid) -> Option<&ZabTxn> {
    let mut later = world.zab_log(server)?.iter_from(|other| other >= zxid);
    Some(&later.next().filter(|logged| logged.zxid == zxid)?.txn)
}
