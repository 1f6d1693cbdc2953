//! A step of a trace, and the request that it stands for.

use std::cell::RefCell;

use serde::{Deserialize, Serialize};

use crate::etcd::api::{
    Bytes, Compare, Delete, KeyRange, LeaseId, Op, Put, Range, Relation, Request, SortOrder,
    SortTarget, Target, Txn, Watch,
};

/// The longest text that `repeat` may stand for, in bytes. It is well above etcd's limit for a request.
const MAX_REPEATED: usize = 8 << 20;
/// Traces write a longer value as a repeated character.
const MAX_SPELLED: usize = 4096;

/// One line of a trace, without its recorded outcome. Read it with `serde`.
#[derive(Clone, Debug, Deserialize)]
pub struct Step {
    pub(super) op: Action,
    #[serde(default)]
    pub(super) client: String,
    pub(super) server: Option<String>,
    #[serde(default)]
    pub(super) args: Args,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Action {
    Put,
    Range,
    DeleteRange,
    Txn,
    Compact,
    LeaseGrant,
    LeaseRevoke,
    LeaseKeepAlive,
    LeaseTimeToLive,
    Leases,
    Watch,
    WatchCancel,
    WatchProgress,
    Disconnect,
    Sleep,
    StopServer,
    StartServer,
    WaitServing,
    Partition,
    Heal,
    MoveLeader,
    IsLeader,
}

/// The arguments of all operations and comparisons. An argument that is left out has its zero value.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
#[expect(clippy::struct_excessive_bools, reason = "etcd's own options")]
pub(super) struct Args {
    /// The operation, inside a transaction.
    op: Option<Action>,
    key: Scalar,
    range_end: Scalar,
    value: Scalar,
    lease: Scalar,
    prev_kv: bool,
    ignore_value: bool,
    ignore_lease: bool,
    limit: i64,
    revision: i64,
    sort_order: String,
    sort_target: String,
    serializable: bool,
    keys_only: bool,
    count_only: bool,
    min_mod_revision: i64,
    max_mod_revision: i64,
    min_create_revision: i64,
    max_create_revision: i64,
    compare: Vec<Self>,
    success: Vec<Self>,
    failure: Vec<Self>,
    target: String,
    result: String,
    pub(super) to: Scalar,
    id: Scalar,
    ttl: i64,
    keys: bool,
    /// The name that the trace gives to a new lease or watch.
    #[serde(rename = "as")]
    pub(super) name: String,
    start_revision: i64,
    filters: Vec<Filter>,
    progress_notify: bool,
    pub(super) watch_id: Option<i64>,
    pub(super) watch: String,
    pub(super) ms: u64,
    pub(super) servers: Vec<String>,
    pub(super) groups: Vec<Vec<String>>,
    pub(super) server: Option<String>,
    pub(super) ask: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Filter {
    NoPut,
    NoDelete,
}

/// A key, a value, a number or a lease, as a trace writes it.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(
    untagged,
    expecting = "expected a text, a whole number, or `repeat` with `count`"
)]
pub(super) enum Scalar {
    #[default]
    Missing,
    Number(i64),
    Text(String),
    Repeated {
        repeat: String,
        count: usize,
    },
}

impl Scalar {
    fn bytes(&self) -> Result<Bytes, String> {
        match self {
            Self::Missing => Ok(Bytes::default()),
            Self::Text(text) => Ok(text.as_str().into()),
            Self::Repeated { repeat, count }
                if repeat.len().saturating_mul(*count) <= MAX_REPEATED =>
            {
                Ok(repeat.repeat(*count).into())
            }
            Self::Repeated { .. } => Err(format!(
                "a repeated text may have at most {MAX_REPEATED} bytes"
            )),
            Self::Number(number) => Err(format!("expected a text, found the number {number}")),
        }
    }

    fn number(&self) -> Result<i64, String> {
        match self {
            Self::Missing => Ok(0),
            Self::Number(number) => Ok(*number),
            _ => Err("expected a whole number in `to`, found a text".into()),
        }
    }
}

impl From<&Bytes> for Scalar {
    fn from(bytes: &Bytes) -> Self {
        let text = bytes.to_string();
        match text.chars().next() {
            Some(first) if bytes.len() > MAX_SPELLED && text.chars().all(|it| it == first) => {
                Self::Repeated {
                    repeat: first.into(),
                    count: text.chars().count(),
                }
            }
            _ => Self::Text(text),
        }
    }
}

/// The leases that a trace calls by name, because etcd picked their ids.
///
/// The simulated cluster would pick 1, 2, 3, which a trace may also use as ids of its own. So the replay asks for
/// ids as large as etcd's.
#[derive(Debug, Default)]
pub(super) struct LeaseNames(RefCell<Vec<String>>);

impl LeaseNames {
    const FIRST: i64 = 0x694d_0000_0000_0000;

    fn pick(&self, name: &str) -> LeaseId {
        let mut names = self.0.borrow_mut();
        names.push(name.to_owned());
        LeaseId(Self::FIRST + names.len() as i64 - 1)
    }

    fn id(&self, lease: &Scalar) -> Result<LeaseId, String> {
        let Scalar::Text(name) = lease else {
            return lease.number().map(LeaseId);
        };
        let place = self.0.borrow().iter().rposition(|it| it == name);
        let place =
            place.ok_or_else(|| format!("no earlier step has granted a lease as `{name}`"))?;
        Ok(LeaseId(Self::FIRST + place as i64))
    }

    pub(super) fn name(&self, id: LeaseId) -> Scalar {
        let place = usize::try_from(id.0.saturating_sub(Self::FIRST)).ok();
        let name = place.and_then(|place| self.0.borrow().get(place).cloned());
        name.map_or(Scalar::Number(id.0), Scalar::Text)
    }
}

impl Args {
    pub(super) fn request(&self, action: Action, leases: &LeaseNames) -> Result<Request, String> {
        let id = leases.id(&self.id)?;
        Ok(match action {
            Action::Compact => Request::Compact(self.revision),
            Action::LeaseGrant => Request::LeaseGrant {
                id: if id.is_none() {
                    leases.pick(&self.name)
                } else {
                    id
                },
                ttl: self.ttl,
            },
            Action::LeaseRevoke => Request::LeaseRevoke(id),
            Action::LeaseKeepAlive => Request::LeaseKeepAlive(id),
            Action::LeaseTimeToLive => Request::LeaseTimeToLive {
                id,
                keys: self.keys,
            },
            Action::Leases => Request::Leases,
            _ => self.op(Some(action), leases)?.into(),
        })
    }

    pub(super) fn watch(&self) -> Result<Watch, String> {
        Ok(Watch {
            keys: self.key_range()?,
            start_revision: self.start_revision,
            prev_kv: self.prev_kv,
            no_put: self.filters.contains(&Filter::NoPut),
            no_delete: self.filters.contains(&Filter::NoDelete),
            progress_notify: self.progress_notify,
            require_leader: false,
            watch_id: self.watch_id.unwrap_or(0),
        })
    }

    fn key_range(&self) -> Result<KeyRange, String> {
        Ok(KeyRange::between(
            self.key.bytes()?,
            self.range_end.bytes()?,
        ))
    }

    fn op(&self, action: Option<Action>, leases: &LeaseNames) -> Result<Op, String> {
        let branch = |ops: &[Self]| {
            ops.iter()
                .map(|it| it.op(it.op, leases))
                .collect::<Result<_, _>>()
        };
        Ok(match action {
            Some(Action::Range) => Op::Range(self.range()?),
            Some(Action::Put) => Op::Put(Put {
                key: self.key.bytes()?,
                value: self.value.bytes()?,
                lease: leases.id(&self.lease)?,
                prev_kv: self.prev_kv,
                ignore_value: self.ignore_value,
                ignore_lease: self.ignore_lease,
            }),
            Some(Action::DeleteRange) => Op::Delete(Delete {
                only_lease: None,
                keys: self.key_range()?,
                prev_kv: self.prev_kv,
            }),
            Some(Action::Txn) => Op::Txn(Txn {
                compare: self
                    .compare
                    .iter()
                    .map(|it| it.comparison(leases))
                    .collect::<Result<_, _>>()?,
                success: branch(&self.success)?,
                failure: branch(&self.failure)?,
            }),
            _ => return Err("the `op` in a branch must be put, range, delete_range or txn".into()),
        })
    }

    fn range(&self) -> Result<Range, String> {
        Ok(Range {
            keys: self.key_range()?,
            limit: self.limit,
            revision: self.revision,
            sort_order: match &*self.sort_order {
                "" | "none" => SortOrder::Unspecified,
                "ascend" => SortOrder::Ascend,
                "descend" => SortOrder::Descend,
                other => return Err(unknown("sort_order", other, "none, ascend or descend")),
            },
            sort_target: match &*self.sort_target {
                "" | "key" => SortTarget::Key,
                "version" => SortTarget::Version,
                "create" => SortTarget::Create,
                "mod" => SortTarget::Mod,
                "value" => SortTarget::Value,
                other => {
                    return Err(unknown(
                        "sort_target",
                        other,
                        "key, version, create, mod or value",
                    ));
                }
            },
            serializable: self.serializable,
            keys_only: self.keys_only,
            count_only: self.count_only,
            min_mod_revision: self.min_mod_revision,
            max_mod_revision: self.max_mod_revision,
            min_create_revision: self.min_create_revision,
            max_create_revision: self.max_create_revision,
        })
    }

    fn comparison(&self, leases: &LeaseNames) -> Result<Compare, String> {
        Ok(Compare {
            keys: self.key_range()?,
            relation: match &*self.result {
                "" | "=" => Relation::Equal,
                "!=" => Relation::NotEqual,
                ">" => Relation::Greater,
                "<" => Relation::Less,
                other => return Err(unknown("result", other, "=, !=, > or <")),
            },
            target: match &*self.target {
                "" | "version" => Target::Version(self.to.number()?),
                "create" => Target::Create(self.to.number()?),
                "mod" => Target::Mod(self.to.number()?),
                "value" => Target::Value(self.to.bytes()?),
                "lease" => Target::Lease(leases.id(&self.to)?),
                other => {
                    return Err(unknown(
                        "target",
                        other,
                        "version, create, mod, value or lease",
                    ));
                }
            },
        })
    }
}

fn unknown(field: &str, found: &str, known: &str) -> String {
    format!("`{field}` must be {known}, not `{found}`")
}
