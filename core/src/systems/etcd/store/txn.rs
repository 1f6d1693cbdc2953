//! Transactions: decide every comparison, check the chosen operations, then run them.

use std::cmp::Ordering;

use super::Store;
use crate::etcd::api::{Compare, Error, KeyValue, Op, Relation, Response, Target, Txn};

/// The path through a transaction and its inner transactions.
struct Path<'a> {
    /// Whether each transaction on the path succeeded, in the order in which they run.
    outcomes: Vec<bool>,
    ops: Vec<&'a Op>,
}

impl Txn {
    pub(crate) fn branch(&self, succeeded: bool) -> &[Op] {
        if succeeded {
            &self.success
        } else {
            &self.failure
        }
    }
}

impl Store {
    /// Whether a comparison holds for every key of its range. An empty range compares like one missing key.
    pub(crate) fn holds(&self, compare: &Compare) -> bool {
        let mut pairs = self.pairs(&compare.keys, 0).peekable();
        if pairs.peek().is_none() {
            // A missing value is not the empty value, so even `!=` fails.
            return !matches!(compare.target, Target::Value(_))
                && compare.holds_for(&KeyValue::default());
        }
        pairs.all(|kv| compare.holds_for(kv))
    }

    pub(super) fn txn(&mut self, txn: &Txn) -> Result<Response, Error> {
        let mut path = Path {
            outcomes: Vec::new(),
            ops: Vec::new(),
        };
        self.decide(txn, &mut path);
        // etcd checks all puts before any read, which decides the error when both are wrong.
        for op in &path.ops {
            if let Op::Put(put) = op {
                self.check_kept(put)?;
                self.check_lease(put)?;
            }
        }
        for op in &path.ops {
            match op {
                Op::Range(range) if range.revision != 0 => self.check_revision(range.revision)?,
                _ => {}
            }
        }
        Ok(self.run(txn, &mut path.outcomes.into_iter()))
    }

    /// Inner comparisons, too, see the store as it was before the outermost transaction.
    fn decide<'a>(&self, txn: &'a Txn, path: &mut Path<'a>) {
        let succeeded = txn.compare.iter().all(|compare| self.holds(compare));
        path.outcomes.push(succeeded);
        for op in txn.branch(succeeded) {
            match op {
                Op::Txn(inner) => self.decide(inner, path),
                _ => path.ops.push(op),
            }
        }
    }

    fn run(&mut self, txn: &Txn, outcomes: &mut impl Iterator<Item = bool>) -> Response {
        let succeeded = outcomes.next().expect("`decide` took the same path");
        let responses = txn.branch(succeeded).iter().map(|op| match op {
            Op::Range(range) => Response::Range(self.range(range)),
            Op::Put(put) => self.put(put),
            Op::Delete(delete) => self.delete(delete),
            Op::Txn(inner) => self.run(inner, outcomes),
        });
        Response::Txn {
            succeeded,
            responses: responses.collect(),
        }
    }
}

impl Compare {
    fn holds_for(&self, kv: &KeyValue) -> bool {
        let order = match &self.target {
            Target::Version(version) => kv.version.cmp(version),
            Target::Create(revision) => kv.create_revision.cmp(revision),
            Target::Mod(revision) => kv.mod_revision.cmp(revision),
            Target::Value(value) => kv.value.cmp(value),
            Target::Lease(lease) => kv.lease.cmp(lease),
        };
        match self.relation {
            Relation::Equal => order == Ordering::Equal,
            Relation::NotEqual => order != Ordering::Equal,
            Relation::Greater => order == Ordering::Greater,
            Relation::Less => order == Ordering::Less,
        }
    }
}
