//! Turns calls into operations. The parser runs the same code as a check, so a call that it accepts converts.

use super::{EQUIVALENTS, Operation};
use crate::etcd::api::{
    Bytes, Compare, Delete, KeyRange, LeaseId, Op, Put, Range, Relation, Request, SortOrder,
    SortTarget, Target, Txn, Watch,
};
use crate::etcd::members::{ChangeKind, MemberChange};
use crate::spec::{Call, Mistake};

type Read<T> = Result<T, Mistake>;

pub(crate) fn operation(call: &Call) -> Operation {
    try_operation(call).expect("the parser has checked the call")
}

pub(super) fn check_operation(call: &Call) -> Read<()> {
    // The parser has already checked the parts of a transaction, one by one.
    if call.name() == "txn" {
        return Ok(());
    }
    try_operation(call).map(drop)
}

pub(super) fn check_comparison(call: &Call) -> Read<()> {
    comparison(call).map(drop)
}

fn try_operation(call: &Call) -> Read<Operation> {
    let name = bytes(call, "NAME");
    let ttl = call.integer("--ttl");
    Ok(match call.name() {
        "put" if call.flag("--fence") => Operation::Fenced {
            lock: bytes(call, "--fence"),
            put: put(call)?,
        },
        "watch" => Operation::Watch(Watch {
            keys: keys(call, "END")?,
            start_revision: number(call, "--rev"),
            prev_kv: call.flag("--prev-kv"),
            no_put: call.flag("--no-put"),
            no_delete: call.flag("--no-delete"),
            progress_notify: call.flag("--progress-notify"),
            require_leader: call.flag("--require-leader"),
            watch_id: 0,
        }),
        "watch cancel" => {
            Operation::CancelWatch(Some(keys(call, "END")?).filter(|_| call.flag("KEY")))
        }
        "watch progress" => Operation::Progress,
        "lease keep-alive" if !call.flag("--once") => Operation::KeepAlive(lease(call, "ID")?),
        "lease stop" => Operation::StopKeepAlive(lease(call, "ID")?),
        "lock" => Operation::Lock { name, ttl },
        "unlock" => Operation::Unlock { name },
        "elect" => match (call.text("PROPOSAL"), call.flag("--listen")) {
            (None, true) => Operation::Observe { name },
            (Some(proposal), false) => Operation::Elect {
                name,
                proposal: proposal.into(),
                ttl,
            },
            (Some(_), true) => {
                return Err(Mistake::at("--listen", "either a proposal or --listen"));
            }
            (None, false) => return Err(Mistake::missing("a proposal or --listen")),
        },
        "resign" => Operation::Resign { name },
        _ => Operation::Request(request(call)?),
    })
}

fn request(call: &Call) -> Read<Request> {
    let id = lease(call, "ID")?;
    let change = |kind| {
        let member = call.server("SERVER").ok_or(Mistake::missing("a server"))?;
        Ok(Request::Member(MemberChange { member, kind }))
    };
    Ok(match call.name() {
        "member list" => Request::Members,
        "member add" if call.flag("--learner") => change(ChangeKind::AddLearner)?,
        "member add" => change(ChangeKind::Add)?,
        "member promote" => change(ChangeKind::Promote)?,
        "member remove" => change(ChangeKind::Remove)?,
        "endpoint status" => Request::Status,
        "compact" | "compaction" => Request::Compact(number(call, "REVISION")),
        "lease grant" => Request::LeaseGrant {
            id: lease(call, "--id")?,
            ttl: number(call, "SECONDS"),
        },
        "lease keep-alive" => Request::LeaseKeepAlive(id),
        "lease revoke" => Request::LeaseRevoke(id),
        "lease timetolive" => Request::LeaseTimeToLive {
            id,
            keys: call.flag("--keys"),
        },
        "lease list" => Request::Leases,
        _ => op(call)?.into(),
    })
}

fn op(call: &Call) -> Read<Op> {
    let branch = |name| call.calls(name).iter().map(op).collect::<Read<_>>();
    Ok(match call.name() {
        "put" => Op::Put(put(call)?),
        "get" => Op::Range(range(call)?),
        "del" => Op::Delete(Delete {
            keys: keys(call, "END")?,
            prev_kv: call.flag("--prev-kv"),
            only_lease: None,
        }),
        "txn" => Op::Txn(Txn {
            compare: call
                .calls("if")
                .iter()
                .map(comparison)
                .collect::<Read<_>>()?,
            success: branch("then")?,
            failure: branch("else")?,
        }),
        other => unreachable!("`{other}` is not in the table of operations"),
    })
}

fn put(call: &Call) -> Read<Put> {
    let ignore_value = call.flag("--ignore-value");
    if !ignore_value && !call.flag("VALUE") {
        return Err(Mistake::missing("a value or --ignore-value"));
    }
    Ok(Put {
        key: bytes(call, "KEY"),
        value: bytes(call, "VALUE"),
        lease: lease(call, "--lease")?,
        prev_kv: call.flag("--prev-kv"),
        ignore_value,
        ignore_lease: call.flag("--ignore-lease"),
    })
}

fn range(call: &Call) -> Read<Range> {
    Ok(Range {
        keys: keys(call, "END")?,
        limit: number(call, "--limit"),
        revision: number(call, "--rev"),
        sort_order: match call.text("--order") {
            Some("DESCEND") => SortOrder::Descend,
            _ => SortOrder::Ascend,
        },
        sort_target: match call.text("--sort-by") {
            Some("VERSION") => SortTarget::Version,
            Some("CREATE") => SortTarget::Create,
            Some("MODIFY") => SortTarget::Mod,
            Some("VALUE") => SortTarget::Value,
            _ => SortTarget::Key,
        },
        serializable: call.text("--consistency") == Some("s"),
        keys_only: call.flag("--keys-only"),
        count_only: call.flag("--count-only"),
        min_mod_revision: number(call, "--min-mod-rev"),
        max_mod_revision: number(call, "--max-mod-rev"),
        min_create_revision: number(call, "--min-create-rev"),
        max_create_revision: number(call, "--max-create-rev"),
    })
}

pub(super) fn comparison(call: &Call) -> Read<Compare> {
    // `etcdctl txn` writes numbers in quotes, so they are read as texts.
    let text = call.text("NUMBER").unwrap_or("0");
    let number = text
        .parse()
        .map_err(|_| Mistake::at(text, "a whole number"))?;
    Ok(Compare {
        keys: keys(call, "--up-to")?,
        relation: match call.text("SIGN") {
            Some("!=") => Relation::NotEqual,
            Some("<") => Relation::Less,
            Some(">") => Relation::Greater,
            _ => Relation::Equal,
        },
        target: match call.name() {
            "version" => Target::Version(number),
            "create" => Target::Create(number),
            "mod" => Target::Mod(number),
            "lease" => Target::Lease(lease(call, "ID")?),
            _ => Target::Value(bytes(call, "VALUE")),
        },
    })
}

/// The range that `KEY` begins. `end` is the parameter that can give its end.
fn keys(call: &Call, end: &str) -> Read<KeyRange> {
    const ONE: &str = "only one of the end of a range, --prefix and --from-key";
    let key = bytes(call, "KEY");
    // ZooKeeper's `get /app watch` would otherwise pass for the range from `/app` up to `watch`.
    if let Some(word @ ("watch" | "linearizable")) = call.text(end) {
        let equivalent = EQUIVALENTS.iter().find(|(it, _)| *it == word);
        return Err(Mistake {
            suggestion: equivalent.map(|(_, text)| *text),
            ..Mistake::at(word, "the end of a range or an option")
        });
    }
    match (
        call.flag(end),
        call.flag("--prefix"),
        call.flag("--from-key"),
    ) {
        (_, false, false) => Ok(KeyRange::between(key, bytes(call, end))),
        (false, true, false) => Ok(KeyRange::prefix(key)),
        (false, false, true) => Ok(KeyRange::from_key(key)),
        (true, true, false) => Err(Mistake::at("--prefix", ONE)),
        (_, _, true) => Err(Mistake::at("--from-key", ONE)),
    }
}

pub(super) fn lease(call: &Call, name: &str) -> Read<LeaseId> {
    let text = call.text(name).unwrap_or("0");
    // An id is 64 bits, which `Display` writes without a sign.
    u64::from_str_radix(text, 16)
        .map(|id| LeaseId(id as i64))
        .map_err(|_| Mistake::at(text, "a lease id of up to 16 hexadecimal digits"))
}

pub(super) fn bytes(call: &Call, name: &str) -> Bytes {
    call.text(name).unwrap_or_default().into()
}

fn number(call: &Call, name: &str) -> i64 {
    call.integer(name).unwrap_or(0)
}
