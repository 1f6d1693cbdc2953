//! etcd's operations. Each answer carries a revision, which says where the operation stands among the writes.

use crate::etcd::api::{Bytes, KeyRange, Op, Range, Reply, Request, Response};
use crate::etcd::client::{Answer, Failure, Record};
use crate::etcd::language::Operation;
use crate::etcd::server::Server;
use crate::etcd::{Etcd, committed};
use crate::ids::ClientId;
use crate::sim::{Node, World};
use crate::sorting::SharedSort;
use crate::view::operations::{Access, BarView, CopyView, Judgement, MAX_OPERATIONS, Observed};

/// The most keys of a range that are compared between servers.
const MAX_COUNTED: usize = 100;

/// An operation with the keys that it has read or written.
struct Call<'a> {
    client: ClientId,
    record: &'a Record,
    reply: Option<&'a Reply>,
    /// The request, if it reads the present.
    read: Option<&'a Range>,
    written: Vec<KeyRange>,
}

impl<'a> Call<'a> {
    fn new(client: ClientId, record: &'a Record) -> Self {
        let reply = match &record.answer {
            Some((_, Ok(Answer::Reply(reply)))) => Some(reply),
            _ => None,
        };
        let (mut read, mut written) = (None, Vec::new());
        match (&record.operation, reply.map(|it| &it.response)) {
            (Operation::Request(Request::Range(range)), _) if range.revision <= 0 => {
                read = Some(range);
            }
            (Operation::Request(Request::Put(put)) | Operation::Fenced { put, .. }, _) => {
                written.push(KeyRange::key(put.key.clone()));
            }
            (Operation::Request(Request::Delete(delete)), Some(response)) => {
                add_writes(&Op::Delete(delete.clone()), response, &mut written);
            }
            (Operation::Request(Request::Txn(txn)), Some(response)) => {
                add_writes(&Op::Txn(txn.clone()), response, &mut written);
            }
            _ => {}
        }
        Self {
            client,
            record,
            reply,
            read,
            written,
        }
    }

    /// Whether this write may have changed the result of a read.
    fn touches(&self, read: &Range) -> bool {
        let overlaps = |it: &KeyRange| it.contains(&read.keys.key) || read.keys.contains(&it.key);
        self.written.iter().any(overlaps)
    }

    /// Whether this read lacks a write that was answered before the read began.
    fn misses(&self, write: &Self) -> bool {
        let answered = write.record.answer.as_ref();
        self.read.is_some_and(|read| write.touches(read))
            && answered.is_some_and(|(time, _)| *time < self.record.invoked)
            && matches!((self.reply, write.reply), (Some(own), Some(other)) if own.revision < other.revision)
    }
}

fn add_writes(op: &Op, response: &Response, written: &mut Vec<KeyRange>) {
    match (op, response) {
        (Op::Put(put), _) => written.push(KeyRange::key(put.key.clone())),
        (Op::Delete(delete), Response::Delete { deleted: 1.., .. }) => {
            written.push(delete.keys.clone());
        }
        (
            Op::Txn(txn),
            Response::Txn {
                succeeded,
                responses,
            },
        ) => {
            let branch = if *succeeded {
                &txn.success
            } else {
                &txn.failure
            };
            for (op, response) in branch.iter().zip(responses) {
                add_writes(op, response, written);
            }
        }
        _ => {}
    }
}

/// The latest operations, and whether there are earlier ones.
pub(super) fn observe(world: &World) -> (Vec<Observed>, bool) {
    let clients = world.clients_of::<Etcd>();
    let calls = clients.flat_map(|(id, it)| it.records().map(move |record| Call::new(id, record)));
    let mut all: Vec<_> = calls.collect();
    all.shared_sort_by_key(|it| (it.record.invoked, it.client, it.record.number));
    let first = all.len().saturating_sub(MAX_OPERATIONS);
    // A stale read makes no sense without the write that it misses, however old that is.
    let is_missed = |write: &&Call<'_>| all[first..].iter().any(|it| it.misses(write));
    let older = all[..first].iter().rev().find(is_missed);
    let shown: Vec<_> = older.into_iter().chain(&all[first..]).collect();
    let observed = shown.iter().map(|call| observed(world, call, &shown));
    (observed.collect(), first > 0)
}

fn observed(world: &World, call: &Call<'_>, all: &[&Call<'_>]) -> Observed {
    let access = match call.read {
        Some(_) => Access::Read,
        None if call.written.is_empty() => Access::Other,
        None => Access::Write,
    };
    let misses = all.iter().rposition(|it| call.misses(it));
    let is_local = call.read.is_some_and(|it| it.serializable);
    let answer = call.record.answer.as_ref();
    let judgement = match answer.map(|(_, result)| result) {
        None if world.is_client_killed(call.client) => Judgement::Unknown,
        None => Judgement::Pending,
        Some(Err(Failure::Etcd(error))) if error.is_unavailable() => Judgement::Unknown,
        Some(_) if call.reply.is_none() || access == Access::Other => Judgement::Answered,
        Some(_) if misses.is_none() => Judgement::Linearizable,
        Some(_) if is_local => Judgement::Stale,
        Some(_) => Judgement::Violation,
    };
    // A read of a range depends on each listed write within that range.
    let writes = all
        .iter()
        .filter(|it| call.read.is_some_and(|read| it.touches(read)));
    let ranges = call.read.map(|it| &it.keys).into_iter();
    let ranges = ranges
        .chain(&call.written)
        .chain(writes.flat_map(|it| &it.written));
    Observed {
        bar: BarView {
            client: call.client,
            number: call.record.number,
            server: None,
            text: call.record.operation.to_string(),
            argument: None,
            result: answer
                .map(|(_, it)| result(it, call.read.is_some_and(|it| it.keys.is_single()))),
            invoked: call.record.invoked,
            ended: answer.map(|(time, _)| *time),
            judgement,
            point: None,
            misses,
            why: String::new(),
        },
        access,
        keys: ranges.map(KeyRange::label).collect(),
        revision: call.record.revision(),
        rule: if is_local {
            "a server answers a serializable read from its own store"
        } else {
            "a linearizable read sees every write that was answered before it began"
        }
        .to_owned(),
    }
}

fn result(result: &Result<Answer, Failure>, is_single: bool) -> String {
    match result {
        Ok(Answer::Reply(reply)) => match &reply.response {
            Response::Range(range) if is_single && range.kvs.len() == 1 => {
                quoted(&range.kvs[0].value)
            }
            _ => reply.to_string(),
        },
        Ok(answer) => answer.to_string(),
        Err(failure) => failure.name().to_owned(),
    }
}

pub(super) fn quoted(value: &Bytes) -> String {
    const MAX_BYTES: usize = 32;
    let head = Bytes::new(&value[..value.len().min(MAX_BYTES)]);
    format!("{head:?}{}", if value.len() > MAX_BYTES { "…" } else { "" })
}

/// What each server holds of the keys with this label.
pub(super) fn copies(world: &World, label: Option<&str>) -> Vec<CopyView> {
    let clients = world.clients_of::<Etcd>();
    let calls = clients.flat_map(|(id, it)| it.records().map(move |record| Call::new(id, record)));
    let mut ranges = calls.flat_map(|it| {
        it.read
            .map(|it| it.keys.clone())
            .into_iter()
            .chain(it.written)
    });
    let keys = ranges.find(|it| Some(&*it.label()) == label);
    // The latest write and the number of keys tell two states of a range apart.
    let contents = |server: &Server| {
        let (keys, store) = (keys.as_ref()?, server.store());
        let pairs: Vec<_> = store.pairs(keys, 0).take(MAX_COUNTED + 1).collect();
        let text = match pairs[..] {
            [] if keys.is_single() => "missing".to_owned(),
            [pair] if keys.is_single() => quoted(&pair.value),
            [_] => "1 key".to_owned(),
            _ if pairs.len() > MAX_COUNTED => format!("over {MAX_COUNTED} keys"),
            _ => format!("{} keys", pairs.len()),
        };
        Some((text, pairs.iter().map(|it| it.mod_revision).max()))
    };
    let latest = committed(world).and_then(contents);
    let copy = |node: &Node| {
        let own = node.server_of::<Etcd>().and_then(contents);
        CopyView {
            server: node.id(),
            outdated: own.is_some() && own != latest,
            value: own.map(|(text, _)| text),
        }
    };
    world.nodes().iter().map(copy).collect()
}

#[cfg(test)]
mod tests {
    use crate::history::Player;
    use crate::view::{Judgement, Scope};

    #[test]
    fn a_serializable_read_of_a_range_at_a_server_that_lags_is_stale() {
        let script = "until leader; client A open S1; client B open S3; client A put a 1; until client A idle and client B idle and caught up; \
            partition S3 | S1 S2; client A put b 2; until client A idle and revision = 3 on S2; wait 1ms; client B get \"\" --prefix --consistency s; until client B idle";
        let mut player = Player::open("protocol etcd\n").unwrap();
        player.run("timeout S1").unwrap();
        for line in script.split("; ") {
            player.run(line).unwrap();
        }
        let view = player.history_view(&player.view(&Scope::default()));
        let read = view.operations.last().unwrap();
        assert_eq!((read.judgement, read.misses), (Judgement::Stale, Some(1)));
        assert_eq!(view.key.as_deref(), Some("all keys"));
        let copies = view
            .copies
            .iter()
            .map(|it| (it.value.as_deref().unwrap(), it.outdated));
        assert_eq!(
            copies.collect::<Vec<_>>()[..],
            [("2 keys", false), ("2 keys", false), ("1 key", true)]
        );
    }
}
