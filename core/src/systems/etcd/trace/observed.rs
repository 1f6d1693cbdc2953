//! What a step showed, in the shape of a trace.

use std::collections::BTreeMap;

use serde::Serialize;

use super::step::{LeaseNames, Scalar};
use crate::etcd::api::{Cancellation, Error, KeyValue, Notice, Reply, Response, WatchResponse};

/// The outcome of one step. Write it with `serde`; a trace leaves out the fields that are zero or empty.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Observed {
    result: Outcome,
    error: &'static str,
    code: &'static str,
    message: String,
    /// The responses that each watch received, by its name.
    pub(super) watch: BTreeMap<String, Vec<Outcome>>,
    /// The watches whose connection ended.
    pub(super) broken: Vec<String>,
}

/// The fields of all results and of all responses to a watch.
#[derive(Clone, Debug, Default, Serialize)]
#[expect(clippy::struct_excessive_bools, reason = "the fields of a trace")]
pub(super) struct Outcome {
    op: &'static str,
    revision: i64,
    kvs: Vec<Pair>,
    more: bool,
    count: i64,
    prev_kv: Option<Pair>,
    deleted: i64,
    prev_kvs: Vec<Pair>,
    succeeded: bool,
    responses: Vec<Self>,
    id: Scalar,
    ttl: i64,
    granted_ttl: i64,
    keys: Vec<Scalar>,
    leases: Vec<Scalar>,
    events: Vec<Change>,
    progress: i64,
    compact_revision: i64,
    reason: &'static str,
    pub(super) canceled: bool,
    pub(super) watch_id: i64,
    pub(super) leader: bool,
}

#[derive(Clone, Debug, Serialize)]
struct Pair {
    key: Scalar,
    value: Scalar,
    create_revision: i64,
    mod_revision: i64,
    version: i64,
    lease: Scalar,
}

#[derive(Clone, Debug, Serialize)]
struct Change {
    r#type: &'static str,
    kv: Pair,
    prev_kv: Option<Pair>,
}

impl Observed {
    pub(super) fn answer(&mut self, answer: Result<Outcome, Error>) {
        match answer {
            Ok(result) => self.result = result,
            Err(error) => {
                // A trace has one name for all of etcd's ways to say that there is no quorum.
                let is_timeout = error.is_unavailable() && error != Error::Unreachable;
                self.error = if is_timeout { Error::Timeout } else { error }.name();
                (self.code, self.message) = (error.code(), error.to_string());
            }
        }
    }
}

impl Outcome {
    pub(super) fn at(revision: i64) -> Self {
        Self {
            revision,
            ..Self::default()
        }
    }

    pub(super) fn of_reply(reply: &Reply, leases: &LeaseNames) -> Self {
        Self {
            op: "",
            revision: reply.revision,
            ..Self::of_response(&reply.response, leases)
        }
    }

    fn of_response(response: &Response, leases: &LeaseNames) -> Self {
        let pairs = |kvs: &[KeyValue]| kvs.iter().map(|kv| Pair::new(kv, leases)).collect();
        let mut it = Self::default();
        match response {
            Response::Range(range) => {
                (it.op, it.kvs, it.more, it.count) =
                    ("range", pairs(&range.kvs), range.more, range.count);
            }
            Response::Put { prev_kv } => {
                (it.op, it.prev_kv) = ("put", prev_kv.as_ref().map(|kv| Pair::new(kv, leases)));
            }
            Response::Delete { deleted, prev_kvs } => {
                (it.op, it.deleted, it.prev_kvs) = ("delete_range", *deleted, pairs(prev_kvs));
            }
            Response::Txn {
                succeeded,
                responses,
            } => {
                (it.op, it.succeeded) = ("txn", *succeeded);
                it.responses = responses
                    .iter()
                    .map(|inner| Self::of_response(inner, leases))
                    .collect();
            }
            Response::LeaseGrant { id, ttl } | Response::LeaseKeepAlive { id, ttl } => {
                (it.id, it.ttl) = (leases.name(*id), *ttl);
            }
            Response::LeaseTimeToLive {
                id,
                ttl,
                granted_ttl,
                keys,
            } => {
                (it.id, it.ttl, it.granted_ttl) = (leases.name(*id), *ttl, *granted_ttl);
                it.keys = keys.iter().map(Scalar::from).collect();
            }
            Response::Leases(ids) => it.leases = ids.iter().map(|id| leases.name(*id)).collect(),
            Response::Compact
            | Response::LeaseRevoke
            | Response::Members(_)
            | Response::Status(_) => {}
        }
        it
    }

    pub(super) fn of_watch(response: &WatchResponse, leases: &LeaseNames) -> Self {
        let mut it = Self::at(response.revision);
        match &response.notice {
            Notice::Created => {}
            Notice::Progress => (it.revision, it.progress) = (0, response.revision),
            Notice::Events(events) => {
                it.events.extend(events.iter().map(|event| Change {
                    r#type: if event.is_delete() { "DELETE" } else { "PUT" },
                    kv: Pair::new(&event.kv, leases),
                    prev_kv: event.prev_kv.as_ref().map(|kv| Pair::new(kv, leases)),
                }));
            }
            Notice::Canceled(why) => {
                it.canceled = true;
                match why {
                    Cancellation::Requested => it.revision = 0,
                    Cancellation::Compacted(revision) => {
                        (it.revision, it.compact_revision) = (0, *revision);
                    }
                    Cancellation::EmptyRange => it.reason = "EMPTY_RANGE",
                    Cancellation::DuplicateWatchId => it.reason = "DUPLICATE_WATCH_ID",
                    Cancellation::Failed(error) => it.reason = error.name(),
                }
            }
        }
        it
    }
}

impl Pair {
    fn new(kv: &KeyValue, leases: &LeaseNames) -> Self {
        Self {
            key: (&kv.key).into(),
            value: (&kv.value).into(),
            create_revision: kv.create_revision,
            mod_revision: kv.mod_revision,
            version: kv.version,
            lease: leases.name(kv.lease),
        }
    }
}
