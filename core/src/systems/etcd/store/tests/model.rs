//! A naive store that keeps a full copy of every revision, and random histories on both stores.

use std::collections::BTreeMap;

use crate::base::sample;
use crate::dice::Dice;
use crate::etcd::api::{
    Bytes, Compare, Delete, Error, Event, KeyRange, KeyValue, LeaseId, Op, Put, Range,
    RangeResponse, Relation, Reply, Request, Response, Revision, SortOrder, SortTarget, Target,
    Txn, Watch,
};
use crate::etcd::store::Store;

type Pairs = BTreeMap<Bytes, KeyValue>;

#[derive(Clone, Default)]
struct Model {
    /// The pairs at revision 1, 2, 3 and so on.
    past: Vec<Pairs>,
    now: Pairs,
    changes: Vec<KeyValue>,
    leases: Vec<LeaseId>,
    compacted: Revision,
}

fn covers(keys: &KeyRange, key: &Bytes) -> bool {
    match &*keys.end {
        [] => *key == keys.key,
        [0] => *key >= keys.key,
        _ => *key >= keys.key && *key < keys.end,
    }
}

fn within(pairs: &Pairs, keys: &KeyRange) -> Vec<KeyValue> {
    pairs
        .values()
        .filter(|kv| covers(keys, &kv.key))
        .cloned()
        .collect()
}

impl Model {
    fn revision(&self) -> Revision {
        self.past.len() as Revision
    }

    fn at(&self, revision: Revision) -> Result<&Pairs, Error> {
        if revision < self.compacted {
            return Err(Error::Compacted);
        }
        self.past.get(revision as usize - 1).ok_or(Error::FutureRev)
    }

    /// Works on a copy, which an error throws away.
    fn apply(&mut self, request: &Request) -> Result<Reply, Error> {
        let mut next = self.clone();
        let response = next.run(request)?;
        if next.changes.len() > self.changes.len() {
            next.past.push(next.now.clone());
        }
        *self = next;
        Ok(Reply {
            revision: self.revision(),
            response,
        })
    }

    fn run(&mut self, request: &Request) -> Result<Response, Error> {
        Ok(match request {
            Request::Range(range) => Response::Range(self.range(range)?),
            Request::Put(put) => self.put(put)?,
            Request::Delete(delete) => {
                let old = within(&self.now, &delete.keys);
                self.delete(&old);
                let deleted = old.len() as i64;
                let prev_kvs = if delete.prev_kv { old } else { Vec::new() };
                Response::Delete { deleted, prev_kvs }
            }
            Request::Txn(txn) => {
                let succeeded = txn.compare.iter().all(|it| self.holds(it));
                let ops = if succeeded {
                    &txn.success
                } else {
                    &txn.failure
                };
                let responses = ops
                    .iter()
                    .map(|op| self.run(&op.clone().into()))
                    .collect::<Result<_, _>>()?;
                Response::Txn {
                    succeeded,
                    responses,
                }
            }
            Request::Compact(revision) if *revision == self.compacted => {
                return Err(Error::Compacted);
            }
            Request::Compact(revision) => {
                self.at(*revision)?;
                self.compacted = *revision;
                Response::Compact
            }
            Request::LeaseGrant { id, .. } if self.leases.contains(id) => {
                return Err(Error::LeaseExists);
            }
            &Request::LeaseGrant { id, ttl } => {
                self.leases.push(id);
                Response::LeaseGrant { id, ttl }
            }
            Request::LeaseRevoke(id) if self.leases.contains(id) => {
                self.leases.retain(|it| it != id);
                let old: Vec<_> = self
                    .now
                    .values()
                    .filter(|kv| kv.lease == *id)
                    .cloned()
                    .collect();
                self.delete(&old);
                Response::LeaseRevoke
            }
            _ => return Err(Error::LeaseNotFound),
        })
    }

    fn put(&mut self, put: &Put) -> Result<Response, Error> {
        let old = self.now.get(&put.key).cloned();
        if !put.lease.is_none() && !self.leases.contains(&put.lease) {
            return Err(Error::LeaseNotFound);
        }
        if old.is_none() && (put.ignore_value || put.ignore_lease) {
            return Err(Error::KeyNotFound);
        }
        let mut kv = old.clone().unwrap_or(KeyValue {
            key: put.key.clone(),
            create_revision: self.revision() + 1,
            ..KeyValue::default()
        });
        kv.version += 1;
        kv.mod_revision = self.revision() + 1;
        if !put.ignore_value {
            kv.value = put.value.clone();
        }
        if !put.ignore_lease {
            kv.lease = put.lease;
        }
        self.changes.push(kv.clone());
        self.now.insert(put.key.clone(), kv);
        Ok(Response::Put {
            prev_kv: old.filter(|_| put.prev_kv),
        })
    }

    fn delete(&mut self, old: &[KeyValue]) {
        for KeyValue { key, .. } in old {
            self.now.remove(key);
            self.changes.push(KeyValue {
                key: key.clone(),
                mod_revision: self.revision() + 1,
                ..KeyValue::default()
            });
        }
    }

    fn range(&self, range: &Range) -> Result<RangeResponse, Error> {
        let pairs = if range.revision > 0 {
            self.at(range.revision)?
        } else {
            &self.now
        };
        let mut kvs = within(pairs, &range.keys);
        let count = kvs.len() as i64;
        let most = |bound| if bound == 0 { Revision::MAX } else { bound };
        kvs.retain(|kv| {
            !range.count_only
                && (range.min_mod_revision..=most(range.max_mod_revision))
                    .contains(&kv.mod_revision)
                && (range.min_create_revision..=most(range.max_create_revision))
                    .contains(&kv.create_revision)
        });
        // Random keys and values have one byte.
        kvs.sort_by_key(|kv| {
            let rank = match range.sort_target {
                SortTarget::Key => kv.key[0].into(),
                SortTarget::Value => kv.value[0].into(),
                SortTarget::Version => kv.version,
                SortTarget::Create => kv.create_revision,
                SortTarget::Mod => kv.mod_revision,
            };
            if range.sort_order == SortOrder::Descend {
                -rank
            } else {
                rank
            }
        });
        let more = kvs.len() as i64 > most(range.limit);
        kvs.truncate(most(range.limit) as usize);
        for kv in kvs.iter_mut().filter(|_| range.keys_only) {
            kv.value = Bytes::default();
        }
        Ok(RangeResponse { kvs, more, count })
    }

    fn holds(&self, compare: &Compare) -> bool {
        let mut kvs = within(self.past.last().unwrap(), &compare.keys);
        if kvs.is_empty() {
            kvs.push(KeyValue::default());
        }
        kvs.iter().all(|kv| {
            let (left, right) = match &compare.target {
                Target::Value(_) if kv.version == 0 => return false,
                Target::Value(to) => (kv.value[0].into(), to[0].into()),
                Target::Version(to) => (kv.version, *to),
                Target::Create(to) => (kv.create_revision, *to),
                Target::Mod(to) => (kv.mod_revision, *to),
                Target::Lease(to) => (kv.lease.0, to.0),
            };
            match compare.relation {
                Relation::Equal => left == right,
                Relation::NotEqual => left != right,
                Relation::Greater => left > right,
                Relation::Less => left < right,
            }
        })
    }

    fn events(&self, watch: &Watch, from: Revision) -> Result<Vec<Event>, Revision> {
        if from < self.compacted {
            return Err(self.compacted);
        }
        let wanted = self.changes.iter().filter(|kv| {
            kv.mod_revision >= from
                && covers(&watch.keys, &kv.key)
                && !(watch.no_put && kv.version > 0 || watch.no_delete && kv.version == 0)
        });
        let event = |kv: &KeyValue| {
            let before = self
                .at(kv.mod_revision - 1)
                .ok()
                .filter(|_| watch.prev_kv && kv.version != 1);
            Event {
                kv: kv.clone(),
                prev_kv: before.and_then(|pairs| pairs.get(&kv.key)).cloned(),
            }
        };
        Ok(wanted.map(event).collect())
    }
}

/// Makes up requests around a revision.
struct Requests {
    dice: Dice,
    now: Revision,
}

impl Requests {
    fn letter(&mut self) -> Bytes {
        self.dice.one(&["a", "b", "c", "d", "e"]).into()
    }

    fn keys(&mut self) -> KeyRange {
        KeyRange::between(self.letter(), self.dice.one(&["", "", "\0", "c", "z"]))
    }

    fn revision(&mut self) -> Revision {
        (self.now + 1 - self.dice.below(12) as i64).max(1)
    }

    fn rare_revision(&mut self) -> Revision {
        if self.dice.percent(20) {
            self.revision()
        } else {
            0
        }
    }

    fn lease(&mut self) -> LeaseId {
        LeaseId(self.dice.one(&[1, 2]))
    }

    fn range(&mut self) -> Range {
        use SortTarget::{Create, Key, Mod, Value, Version};
        Range {
            keys: self.keys(),
            limit: self.dice.below(4) as i64,
            revision: self.rare_revision(),
            sort_order: self.dice.one(&[SortOrder::Ascend, SortOrder::Descend]),
            sort_target: self.dice.one(&[Key, Version, Create, Mod, Value]),
            serializable: false,
            keys_only: self.dice.percent(20),
            count_only: self.dice.percent(10),
            min_mod_revision: self.rare_revision(),
            max_mod_revision: self.rare_revision(),
            min_create_revision: self.rare_revision(),
            max_create_revision: self.rare_revision(),
        }
    }

    fn compare(&mut self) -> Compare {
        use Relation::{Equal, Greater, Less, NotEqual};
        Compare {
            keys: self.keys(),
            relation: self.dice.one(&[Equal, NotEqual, Greater, Less]),
            target: match self.dice.below(5) {
                0 => Target::Version(self.dice.below(3) as i64),
                1 => Target::Create(self.rare_revision()),
                2 => Target::Mod(self.revision()),
                3 => Target::Value(self.letter()),
                _ => Target::Lease(self.lease()),
            },
        }
    }

    fn several<T>(&mut self, one: impl Fn(&mut Self) -> T) -> Vec<T> {
        (0..self.dice.below(3)).map(|_| one(self)).collect()
    }

    fn op(&mut self, depth: u64) -> Op {
        match self.dice.below(if depth < 2 { 10 } else { 7 }) {
            0..4 => {
                // Inside a transaction, etcd checks these flags before any operation runs, and the model cannot.
                let (ignore_value, ignore_lease) = (
                    depth == 0 && self.dice.percent(15),
                    depth == 0 && self.dice.percent(15),
                );
                Op::Put(Put {
                    key: self.letter(),
                    value: if ignore_value {
                        Bytes::default()
                    } else {
                        self.letter()
                    },
                    lease: if self.dice.percent(30) {
                        self.lease()
                    } else {
                        LeaseId::NONE
                    },
                    prev_kv: self.dice.percent(50),
                    ignore_value,
                    ignore_lease,
                })
            }
            4 => Op::Delete(Delete {
                only_lease: None,
                keys: self.keys(),
                prev_kv: self.dice.percent(50),
            }),
            5 | 6 => Op::Range(self.range()),
            _ => Op::Txn(Txn {
                compare: self.several(Self::compare),
                success: self.several(|it| it.op(depth + 1)),
                failure: self.several(|it| it.op(depth + 1)),
            }),
        }
    }

    fn request(&mut self) -> Request {
        match self.dice.below(20) {
            0 => Request::Compact(self.revision()),
            1 => Request::LeaseRevoke(self.lease()),
            2 | 3 => Request::LeaseGrant {
                id: self.lease(),
                ttl: 5,
            },
            _ => self.op(0).into(),
        }
    }

    fn watch(&mut self) -> Watch {
        Watch {
            keys: self.keys(),
            prev_kv: self.dice.percent(70),
            no_put: self.dice.percent(15),
            no_delete: self.dice.percent(15),
            ..Watch::default()
        }
    }
}

#[test]
fn random_histories_are_answered_as_a_naive_store_answers_them() {
    for seed in 0..sample::size(10, 60) {
        let mut make = Requests {
            dice: Dice::new(seed),
            now: 1,
        };
        let mut store = Store::default();
        let mut model = Model {
            past: vec![Pairs::new()],
            ..Model::default()
        };
        for _ in 0..200 {
            let request = make.request();
            let before = store.clone();
            let found = store.apply(&request);
            let expected = request.check().and_then(|()| model.apply(&request));
            match (&found, &expected, &request) {
                // A transaction with two faults may report either.
                (Err(_), Err(_), Request::Txn(_)) => {}
                _ => assert_eq!(found, expected, "seed {seed}: {request:?}"),
            }
            assert_eq!(before.read(&request), found, "seed {seed}: {request:?}");
            assert!(found.is_ok() || store == before, "seed {seed}: {request:?}");

            make.now = store.revision();
            let (watch, from) = (make.watch(), make.revision());
            let events = store.events(&watch, from).map(|batch| batch.events);
            assert_eq!(
                events,
                model.events(&watch, from),
                "seed {seed}: {watch:?} from {from}"
            );
            if let Ok(pairs) = model.at(from) {
                assert!(
                    store.pairs(&KeyRange::all(), from).eq(pairs.values()),
                    "seed {seed}"
                );
            }
        }
        assert!(
            store.revision() > 30 && store.compacted() > 0,
            "seed {seed} did too little"
        );
    }
}
