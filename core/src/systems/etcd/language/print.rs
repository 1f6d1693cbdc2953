//! Operations as `etcdctl` lines and replies as short clauses, for the story and the inspector.

use std::fmt::{self, Display, Formatter};

use super::Operation;
use crate::etcd::api::{
    Bytes, Compare, Delete, Event, KeyRange, KeyValue, LeaseId, Op, Put, Range, Relation, Reply,
    Request, Response, SortOrder, SortTarget, Target, Txn, Watch,
};

/// The most bytes of a key or value that a sentence shows.
const SHOWN_BYTES: usize = 48;
/// The most items of a list that a sentence shows.
const SHOWN_ITEMS: usize = 4;

/// A key or value in a line: in quotes unless it is one plain word, and cut off if it is long.
pub(crate) struct Word<'a>(pub(crate) &'a Bytes);

impl Display for Word<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let is_plain = |byte: &u8| byte.is_ascii_alphanumeric() || b"/_-.".contains(byte);
        let bytes = self.0;
        if bytes.len() > SHOWN_BYTES {
            let start = String::from_utf8_lossy(&bytes[..SHOWN_BYTES / 2]);
            let start = start.trim_end_matches(char::REPLACEMENT_CHARACTER);
            write!(f, "\"{}…\" ({} bytes)", start.escape_debug(), bytes.len())
        } else if bytes.first().is_some_and(|first| *first != b'-') && bytes.iter().all(is_plain) {
            bytes.fmt(f)
        } else {
            write!(f, "{bytes:?}")
        }
    }
}

fn flag(f: &mut Formatter<'_>, name: &str, is_set: bool) -> fmt::Result {
    if is_set { write!(f, " {name}") } else { Ok(()) }
}

/// Writes an option unless its value is zero.
fn option<T: Display + Default + PartialEq>(
    f: &mut Formatter<'_>,
    name: &str,
    value: &T,
) -> fmt::Result {
    if *value == T::default() {
        Ok(())
    } else {
        write!(f, " {name} {value}")
    }
}

fn list<T>(
    f: &mut Formatter<'_>,
    items: &[T],
    item: impl Fn(&mut Formatter<'_>, &T) -> fmt::Result,
) -> fmt::Result {
    for (place, it) in items.iter().take(SHOWN_ITEMS).enumerate() {
        f.write_str(if place == 0 { "" } else { ", " })?;
        item(f, it)?;
    }
    match items.len().saturating_sub(SHOWN_ITEMS) {
        0 => Ok(()),
        rest => write!(f, " and {rest} more"),
    }
}

fn counted(f: &mut Formatter<'_>, count: i64, noun: &str) -> fmt::Result {
    write!(f, "{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Writes how a range ends. `before_end` introduces an end that no flag can express.
fn end(f: &mut Formatter<'_>, keys: &KeyRange, before_end: &str) -> fmt::Result {
    if keys.is_single() {
        Ok(())
    } else if keys.is_unbounded() {
        f.write_str(" --from-key")
    } else if *keys == KeyRange::prefix(keys.key.clone()) {
        f.write_str(" --prefix")
    } else {
        write!(f, "{before_end} {}", Word(&keys.end))
    }
}

fn with_keys(f: &mut Formatter<'_>, name: &str, keys: &KeyRange) -> fmt::Result {
    if *keys == KeyRange::all() {
        return write!(f, "{name} \"\" --prefix");
    }
    write!(f, "{name} {}", Word(&keys.key))?;
    end(f, keys, "")
}

impl Display for Operation {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Request(request) => request.fmt(f),
            Self::KeepAlive(id) => write!(f, "lease keep-alive {id}"),
            Self::StopKeepAlive(id) => write!(f, "lease stop {id}"),
            Self::Watch(watch) => watch.fmt(f),
            Self::CancelWatch(Some(keys)) => with_keys(f, "watch cancel", keys),
            Self::CancelWatch(None) | Self::CancelWatchNumber(_) => f.write_str("watch cancel"),
            Self::Progress => f.write_str("watch progress"),
            Self::Lock { name, ttl } => {
                write!(f, "lock {}", Word(name))?;
                option(f, "--ttl", &ttl.unwrap_or(0))
            }
            Self::Unlock { name } => write!(f, "unlock {}", Word(name)),
            Self::Elect {
                name,
                proposal,
                ttl,
            } => {
                write!(f, "elect {} {}", Word(name), Word(proposal))?;
                option(f, "--ttl", &ttl.unwrap_or(0))
            }
            Self::Resign { name } => write!(f, "resign {}", Word(name)),
            Self::Observe { name } => write!(f, "elect {} --listen", Word(name)),
            Self::Fenced { lock, put } => write!(f, "{put} --fence {}", Word(lock)),
        }
    }
}

impl Display for Request {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Range(range) => range.fmt(f),
            Self::Put(put) => put.fmt(f),
            Self::Delete(delete) => delete.fmt(f),
            Self::Txn(txn) => txn.fmt(f),
            Self::Compact(revision) => write!(f, "compact {revision}"),
            Self::LeaseGrant { id, ttl } => {
                write!(f, "lease grant {ttl}")?;
                option(f, "--id", if id.is_none() { &LeaseId::NONE } else { id })
            }
            Self::LeaseRevoke(id) => write!(f, "lease revoke {id}"),
            Self::LeaseKeepAlive(id) => write!(f, "lease keep-alive {id} --once"),
            Self::LeaseTimeToLive { id, keys } => {
                write!(f, "lease timetolive {id}")?;
                flag(f, "--keys", *keys)
            }
            Self::Leases => f.write_str("lease list"),
            Self::Members => f.write_str("member list"),
            Self::Member(change) => change.fmt(f),
            Self::Status => f.write_str("endpoint status"),
        }
    }
}

impl Display for Range {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        with_keys(f, "get", &self.keys)?;
        option(f, "--rev", &self.revision)?;
        option(f, "--limit", &self.limit)?;
        let target = match self.sort_target {
            SortTarget::Key => "",
            SortTarget::Version => "VERSION",
            SortTarget::Create => "CREATE",
            SortTarget::Mod => "MODIFY",
            SortTarget::Value => "VALUE",
        };
        option(f, "--sort-by", &target)?;
        flag(f, "--order DESCEND", self.sort_order == SortOrder::Descend)?;
        flag(f, "--consistency s", self.serializable)?;
        flag(f, "--keys-only", self.keys_only)?;
        flag(f, "--count-only", self.count_only)?;
        option(f, "--min-mod-rev", &self.min_mod_revision)?;
        option(f, "--max-mod-rev", &self.max_mod_revision)?;
        option(f, "--min-create-rev", &self.min_create_revision)?;
        option(f, "--max-create-rev", &self.max_create_revision)
    }
}

impl Display for Put {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "put {}", Word(&self.key))?;
        if !self.ignore_value || !self.value.is_empty() {
            write!(f, " {}", Word(&self.value))?;
        }
        option(f, "--lease", &self.lease)?;
        flag(f, "--prev-kv", self.prev_kv)?;
        flag(f, "--ignore-value", self.ignore_value)?;
        flag(f, "--ignore-lease", self.ignore_lease)
    }
}

impl Display for Delete {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        with_keys(f, "del", &self.keys)?;
        flag(f, "--prev-kv", self.prev_kv)
    }
}

impl Display for Txn {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        fn part(f: &mut Formatter<'_>, name: &str, items: &[impl Display]) -> fmt::Result {
            flag(f, name, !items.is_empty())?;
            items
                .iter()
                .take(SHOWN_ITEMS)
                .try_for_each(|item| write!(f, " ({item})"))?;
            flag(f, "…", items.len() > SHOWN_ITEMS)
        }
        f.write_str("txn")?;
        part(f, "if", &self.compare)?;
        part(f, "then", &self.success)?;
        part(f, "else", &self.failure)
    }
}

impl Display for Op {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Range(range) => range.fmt(f),
            Self::Put(put) => put.fmt(f),
            Self::Delete(delete) => delete.fmt(f),
            Self::Txn(txn) => txn.fmt(f),
        }
    }
}

impl Display for Compare {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (name, to): (_, &dyn Display) = match &self.target {
            Target::Version(version) => ("version", version),
            Target::Create(revision) => ("create", revision),
            Target::Mod(revision) => ("mod", revision),
            Target::Value(value) => ("value", &Word(value)),
            Target::Lease(lease) => ("lease", lease),
        };
        let sign = match self.relation {
            Relation::Equal => "=",
            Relation::NotEqual => "!=",
            Relation::Greater => ">",
            Relation::Less => "<",
        };
        write!(f, "{name} {} {sign} {to}", Word(&self.keys.key))?;
        end(f, &self.keys, " --up-to")
    }
}

impl Display for Watch {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        with_keys(f, "watch", &self.keys)?;
        option(f, "--rev", &self.start_revision)?;
        flag(f, "--prev-kv", self.prev_kv)?;
        flag(f, "--no-put", self.no_put)?;
        flag(f, "--no-delete", self.no_delete)?;
        flag(f, "--progress-notify", self.progress_notify)?;
        flag(f, "--require-leader", self.require_leader)
    }
}

/// `color = red`, or only the key if the value is empty or was not asked for.
impl Display for KeyValue {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        Word(&self.key).fmt(f)?;
        if self.value.is_empty() {
            Ok(())
        } else {
            write!(f, " = {}", Word(&self.value))
        }
    }
}

/// `PUT color = red`, `DELETE color (was red)`.
impl Display for Event {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} {}",
            if self.is_delete() { "DELETE" } else { "PUT" },
            self.kv
        )?;
        was(f, self.prev_kv.as_ref())
    }
}

fn was(f: &mut Formatter<'_>, previous: Option<&KeyValue>) -> fmt::Result {
    previous.map_or(Ok(()), |old| write!(f, " (was {})", Word(&old.value)))
}

/// `color = red (store at revision 4)`. A read of the past carries the present revision too, so the text names it.
impl Display for Reply {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { response, revision } = self;
        match response {
            Response::Range(_) | Response::Status(_) => {
                write!(f, "{response} (store at revision {revision})")
            }
            Response::Put { .. }
            | Response::Delete { .. }
            | Response::Txn { .. }
            | Response::LeaseRevoke => {
                write!(f, "{response} at revision {revision}")
            }
            _ => response.fmt(f),
        }
    }
}

impl Display for Response {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let pairs = |f: &mut Formatter<'_>, kvs: &[KeyValue]| list(f, kvs, |f, kv| kv.fmt(f));
        match self {
            Self::Range(range) if range.count == 0 => f.write_str("no key"),
            Self::Range(range) if range.kvs.is_empty() => {
                f.write_str("a count of ")?;
                counted(f, range.count, "key")
            }
            Self::Range(range) => {
                pairs(f, &range.kvs)?;
                flag(f, "(more beyond the limit)", range.more)
            }
            Self::Put { prev_kv } => f.write_str("OK").and_then(|()| was(f, prev_kv.as_ref())),
            Self::Delete { deleted, prev_kvs } => {
                counted(f, *deleted, "key")?;
                f.write_str(" deleted")?;
                bracket(f, prev_kvs, |f, kv| kv.fmt(f))
            }
            Self::Txn {
                succeeded,
                responses,
            } => {
                f.write_str(if *succeeded { "SUCCESS" } else { "FAILURE" })?;
                bracket(f, responses, |f, response| response.fmt(f))
            }
            Self::Members(members) => write!(f, "members {members}"),
            Self::Status(status) => status.fmt(f),
            Self::Compact => f.write_str("compacted"),
            Self::LeaseGrant { id, ttl } => write!(f, "lease {id} granted for {ttl} s"),
            Self::LeaseRevoke => f.write_str("lease revoked"),
            Self::LeaseKeepAlive { id, ttl: 0 } | Self::LeaseTimeToLive { id, ttl: -1, .. } => {
                write!(f, "lease {id} expired or revoked")
            }
            Self::LeaseKeepAlive { id, ttl } => write!(f, "lease {id} renewed for {ttl} s"),
            Self::LeaseTimeToLive {
                id,
                ttl,
                granted_ttl,
                keys,
            } => {
                write!(f, "{ttl} of {granted_ttl} s left on lease {id}")?;
                bracket(f, keys, |f, key| Word(key).fmt(f))
            }
            Self::Leases(ids) => {
                counted(f, ids.len() as i64, "lease")?;
                bracket(f, ids, |f, id| id.fmt(f))
            }
        }
    }
}

/// Writes a list in brackets, unless it is empty.
fn bracket<T>(
    f: &mut Formatter<'_>,
    items: &[T],
    item: impl Fn(&mut Formatter<'_>, &T) -> fmt::Result,
) -> fmt::Result {
    if items.is_empty() {
        return Ok(());
    }
    f.write_str(" (")?;
    list(f, items, item)?;
    f.write_str(")")
}
