//! One test for each rule of the store. `model` compares random histories with a naive store.

mod model;

use super::validate::{MAX_REQUEST_BYTES, MAX_TXN_OPS};
use super::*;
use crate::etcd::api::{Compare, KeyRange, Op, Range, Relation, Target, Txn, Watch};

fn put(key: &str, value: &str) -> Op {
    Op::Put(Put::new(key, value))
}

fn del(keys: KeyRange) -> Op {
    Op::Delete(Delete::of(keys))
}

fn get_at(key: &str, revision: Revision) -> Op {
    Op::Range(Range {
        revision,
        ..Range::of(KeyRange::key(key))
    })
}

fn either(success: Vec<Op>, failure: Vec<Op>) -> Op {
    Op::Txn(Txn {
        compare: Vec::new(),
        success,
        failure,
    })
}

fn all(success: Vec<Op>) -> Op {
    either(success, Vec::new())
}

fn store_after(ops: impl IntoIterator<Item = Op>) -> Store {
    let mut store = Store::default();
    for op in ops {
        store.apply(&op.into()).unwrap();
    }
    store
}

fn error(op: Op) -> Option<Error> {
    Store::default().apply(&op.into()).err()
}

/// The key and revision of each event from a revision on.
fn events(store: &Store, from: Revision) -> Result<Vec<(String, Revision)>, Revision> {
    let watch = Watch {
        keys: KeyRange::all(),
        ..Watch::default()
    };
    let events = store.events(&watch, from)?.events;
    Ok(events
        .iter()
        .map(|it| (it.kv.key.to_string(), it.revision()))
        .collect())
}

#[test]
fn a_prefix_ends_at_its_last_byte_that_can_grow() {
    let end = |prefix: &[u8]| KeyRange::prefix(Bytes::new(prefix)).end.to_vec();
    assert_eq!(end(b"a/"), b"a0");
    assert_eq!(end(b"a\xff\xff"), b"b");
    assert_eq!(end(b"\xff"), [0]);
    assert_eq!(KeyRange::prefix(""), KeyRange::between("\0", "\0"));
}

#[test]
fn a_transaction_may_put_a_key_only_once() {
    let (a, duplicate) = (|| put("a", "1"), Some(Error::DuplicateKey));
    let covering = || del(KeyRange::between("a", "b"));
    assert_eq!(error(all(vec![a(), a()])), duplicate);
    assert_eq!(error(either(vec![], vec![a(), covering()])), duplicate);
    assert_eq!(error(all(vec![a(), either(vec![], vec![a()])])), duplicate);
    assert_eq!(error(all(vec![all(vec![a()]), covering()])), duplicate);
    assert_eq!(
        error(all(vec![all(vec![covering()]), all(vec![a()])])),
        duplicate
    );
    assert_eq!(error(all(vec![either(vec![a()], vec![a()])])), None);
    assert_eq!(error(all(vec![either(vec![covering()], vec![a()])])), None);
    assert_eq!(
        error(all(vec![covering(), covering(), put("b", "1")])),
        None
    );
}

#[test]
fn a_delete_without_an_end_escapes_the_check_for_duplicates() {
    let store = store_after([all(vec![put("b", "1"), del(KeyRange::from_key("a"))])]);
    assert_eq!((store.revision(), store.len()), (2, 0));
    assert_eq!(
        events(&store, 1),
        Ok(vec![("b".into(), 2), ("b".into(), 2)])
    );
}

#[test]
fn an_inner_transaction_gets_the_operations_that_the_outer_one_left() {
    let reads = |count| vec![get_at("a", 0); count];
    let too_many = Some(Error::TooManyOps);
    assert_eq!(error(either(reads(MAX_TXN_OPS), reads(MAX_TXN_OPS))), None);
    assert_eq!(error(either(vec![], reads(MAX_TXN_OPS + 1))), too_many);
    assert_eq!(error(either(vec![all(reads(28))], reads(100))), None);
    assert_eq!(error(either(vec![all(reads(29))], reads(100))), too_many);
}

#[test]
fn malformed_requests_get_the_errors_of_etcd() {
    let with = |change: fn(&mut Put)| {
        let mut put = Put::new("a", "1");
        change(&mut put);
        error(Op::Put(put))
    };
    let sized = |bytes| error(put("a", &"x".repeat(bytes as usize)));
    assert_eq!(
        error(either(vec![], vec![get_at("", 0)])),
        Some(Error::EmptyKey)
    );
    assert_eq!(
        error(del(KeyRange::between("", "z"))),
        Some(Error::EmptyKey)
    );
    assert_eq!(
        with(|put| put.key = Bytes::default()),
        Some(Error::EmptyKey)
    );
    assert_eq!(
        with(|put| put.ignore_value = true),
        Some(Error::ValueProvided)
    );
    assert_eq!(
        with(|put| (put.ignore_lease, put.lease) = (true, LeaseId(1))),
        Some(Error::LeaseProvided)
    );
    assert_eq!(sized(MAX_REQUEST_BYTES), Some(Error::RequestTooLarge));
    assert_eq!(sized(MAX_REQUEST_BYTES - 100), None);
    let grant = |ttl| {
        Store::default()
            .apply(&Request::LeaseGrant {
                id: LeaseId(1),
                ttl,
            })
            .err()
    };
    assert_eq!(grant(MAX_LEASE_TTL), None);
    assert_eq!(grant(MAX_LEASE_TTL + 1), Some(Error::LeaseTtlTooLarge));
}

#[test]
fn an_inner_comparison_does_not_see_the_writes_before_it() {
    let inner = Txn {
        compare: vec![Compare {
            keys: KeyRange::key("a"),
            relation: Relation::Greater,
            target: Target::Version(0),
        }],
        success: vec![put("seen", "")],
        failure: vec![put("unseen", "")],
    };
    let store = store_after([all(vec![put("a", "1"), Op::Txn(inner)])]);
    assert_eq!(
        events(&store, 1),
        Ok(vec![("a".into(), 2), ("unseen".into(), 2)])
    );
    assert_eq!(
        error(all(vec![put("a", "1"), get_at("a", 2)])),
        Some(Error::FutureRev)
    );
}

#[test]
fn a_watch_from_the_compacted_revision_gets_the_delete_at_it() {
    let both = all(vec![del(KeyRange::key("a")), put("b", "1")]);
    let mut store = store_after([put("a", "1"), both]);
    store.apply(&Request::Compact(3)).unwrap();
    assert_eq!(events(&store, 2), Err(3));
    assert_eq!(
        events(&store, 3),
        Ok(vec![("a".into(), 3), ("b".into(), 3)])
    );
    store.drop_tombstones_at_compaction();
    assert_eq!(events(&store, 3), Ok(vec![("b".into(), 3)]));
    assert_eq!(store.versions.len(), 1);
}

#[test]
fn a_batch_ends_after_1000_whole_revisions() {
    let store = store_after((0..1001).map(|_| all(vec![put("a", ""), put("b", "")])));
    let watch = Watch {
        keys: KeyRange::all(),
        ..Watch::default()
    };
    let batch = store.events(&watch, 1).unwrap();
    assert_eq!((batch.events.len(), batch.next), (2000, 1002));
    let batch = store.events(&watch, batch.next).unwrap();
    assert_eq!((batch.events.len(), batch.next), (2, 1003));
}

#[test]
fn compaction_keeps_the_store_from_growing() {
    let mut store = Store::default();
    let mut sizes = Vec::new();
    for round in 100..200 {
        let key = format!("job{round}");
        for op in [put(&key, "x"), del(KeyRange::key(&*key)), put("a", "1")] {
            store.apply(&op.into()).unwrap();
        }
        store.apply(&Request::Compact(store.revision())).unwrap();
        sizes.push((store.size(), store.versions.len(), store.changes.len()));
    }
    sizes.dedup();
    assert_eq!(sizes, [(store_after([put("a", "1")]).size(), 1, 1)]);
}

#[test]
fn the_timeline_begins_with_the_version_that_was_current() {
    let gone = del(KeyRange::key("gone"));
    let store = store_after([
        put("gone", ""),
        put("a", ""),
        put("b", ""),
        gone,
        put("b", ""),
        put("a", ""),
        put("a", ""),
    ]);
    let rows: Vec<(String, Vec<Revision>)> = store
        .timeline(6..=7)
        .map(|(key, versions)| {
            (
                key.to_string(),
                versions.iter().map(|kv| kv.mod_revision).collect(),
            )
        })
        .collect();
    assert_eq!(rows, [("a".into(), vec![3, 7]), ("b".into(), vec![6])]);
}

#[test]
fn the_digest_tells_histories_apart() {
    let store = store_after([put("a", "1"), put("a", "2")]);
    assert_eq!(
        store,
        store_after([put("a", "1"), get_at("a", 0), put("a", "2")])
    );
    assert_ne!(store, store_after([put("a", "0"), put("a", "2")]));
    let id = LeaseId(1);
    let mut before = store;
    for request in [
        Request::Compact(2),
        Request::LeaseGrant { id, ttl: 5 },
        Request::LeaseRevoke(id),
    ] {
        let mut after = before.clone();
        after.apply(&request).unwrap();
        assert_ne!(Digest::of(&before), Digest::of(&after), "{request:?}");
        before = after;
    }
}

#[test]
fn only_requests_that_may_write_go_through_the_log() {
    let local = Op::Range(Range {
        serializable: true,
        ..Range::of(KeyRange::all())
    });
    let kind = |op: Op| {
        let request = Request::from(op);
        (request.is_write(), request.is_serializable())
    };
    assert_eq!(kind(all(vec![local.clone()])), (false, true));
    assert_eq!(
        kind(either(vec![local.clone()], vec![get_at("a", 0)])),
        (false, false)
    );
    assert_eq!(kind(either(vec![local], vec![put("a", "")])), (true, false));
}
