//! Chubby's operations. Each answer carries the revision of the database that gave it, also an answer from a cache.

use crate::chubby::api::{Action, Error, Path, Response};
use crate::chubby::client::{Record, Source};
use crate::chubby::database::Database;
use crate::chubby::language::Verb;
use crate::chubby::{Chubby, Server, chosen_database};
use crate::ids::ClientId;
use crate::sim::{Node, World};
use crate::sorting::SharedSort;
use crate::view::operations::{Access, BarView, CopyView, Judgement, MAX_OPERATIONS, Observed};

struct Call<'a> {
    client: ClientId,
    record: &'a Record,
    access: Access,
    revision: Option<u64>,
}

impl<'a> Call<'a> {
    fn new(client: ClientId, record: &'a Record) -> Self {
        let answer = record.answer.as_ref();
        let access = match (&record.operation.verb, answer.map(|it| &it.outcome)) {
            (Verb::Read(_), None | Some(Ok(_) | Err(Error::NotFound))) => Access::Read,
            (
                Verb::Call(Action::Write { .. } | Action::Delete | Action::SetAcl(_)),
                None | Some(Ok(_) | Err(Error::SessionExpired)),
            )
            | (_, Some(Ok(Response::Opened { created: true, .. }))) => Access::Write,
            _ => Access::Other,
        };
        Self {
            client,
            record,
            access,
            revision: record.revision(),
        }
    }

    /// Whether this read lacks a write that was answered before the read began.
    fn misses(&self, write: &Self) -> bool {
        (self.access, write.access) == (Access::Read, Access::Write)
            && self.record.operation.path == write.record.operation.path
            && write
                .record
                .answer
                .as_ref()
                .is_some_and(|it| it.at <= self.record.invoked)
            && self
                .revision
                .zip(write.revision)
                .is_some_and(|(own, other)| own < other)
    }
}

/// The latest operations, and whether there are earlier ones.
pub(super) fn observe(world: &World) -> (Vec<Observed>, bool) {
    let clients = world.clients_of::<Chubby>();
    let mut all: Vec<_> = clients
        .flat_map(|(id, it)| it.records().map(move |record| Call::new(id, record)))
        .collect();
    all.shared_sort_by_key(|it| (it.record.invoked, it.client, it.record.number));
    let first = all.len().saturating_sub(MAX_OPERATIONS);
    // A stale read makes no sense without the write that it misses, however old that is.
    let is_missed = |write: &&Call<'_>| all[first..].iter().any(|it| it.misses(write));
    let older = all[..first].iter().rev().find(is_missed);
    let shown: Vec<_> = older.into_iter().chain(&all[first..]).collect();
    (
        shown
            .iter()
            .map(|call| observed(world, call, &shown))
            .collect(),
        first > 0,
    )
}

fn observed(world: &World, call: &Call<'_>, all: &[&Call<'_>]) -> Observed {
    let (record, answer) = (call.record, call.record.answer.as_ref());
    let misses = all.iter().rposition(|it| call.misses(it));
    let judgement = match (answer, call.access) {
        (None, _) if world.is_client_killed(call.client) => Judgement::Unknown,
        (None, _) => Judgement::Pending,
        (_, Access::Other) => Judgement::Answered,
        _ if call.revision.is_none() => Judgement::Unknown,
        _ if misses.is_some() => Judgement::Violation,
        _ => Judgement::Linearizable,
    };
    let (server, origin) = match answer.map(|it| it.source) {
        Some(Source::Master(server, _)) => (Some(server), ""),
        Some(Source::Cache(_)) => (None, " from the cache"),
        _ => (None, ""),
    };
    let only_confirms = call.access == Access::Write && call.revision.is_some();
    Observed {
        bar: BarView {
            client: call.client,
            number: record.number,
            server,
            text: record.operation.to_string(),
            argument: None,
            result: record
                .result()
                .filter(|_| !only_confirms)
                .map(|it| it + origin),
            invoked: record.invoked,
            ended: answer.map(|it| it.at),
            judgement,
            point: None,
            misses,
            why: String::new(),
        },
        access: call.access,
        keys: vec![record.operation.path.to_string()],
        revision: call.revision,
        rule: "a read, also one from a cache, sees every write that was answered before it began"
            .into(),
    }
}

/// What each server holds of a node.
pub(super) fn copies(world: &World, key: Option<&str>) -> Vec<CopyView> {
    let path = key.and_then(|it| Path::within_cell(it).ok());
    let read = |database: &Database| Some(database.node(path.as_ref()?).cloned());
    let latest = read(&chosen_database(world));
    let copy = |node: &Node| {
        let own = node
            .server_of::<Chubby>()
            .map(Server::database)
            .and_then(read);
        CopyView {
            server: node.id(),
            outdated: own.is_some() && own != latest,
            value: own.map(|it| it.map_or("missing".into(), |it| it.to_string())),
        }
    };
    world.nodes().iter().map(copy).collect()
}
