//! The table of operations.

use super::read::{check_comparison, check_operation};
use crate::spec::{Param, Signature, Type};

pub(super) const KEY: Param = Param::required("KEY", Type::Text);
pub(super) const NAME: Param = Param::required("NAME", Type::Text);
pub(super) const ID: Param = Param::required("ID", Type::Text);
const END: Param = Param::optional("END", Type::Text);
const MEMBER: Param = Param::required("SERVER", Type::Server);
const PREFIX: Param = Param::flag("--prefix");
const FROM_KEY: Param = Param::flag("--from-key");
const PREV_KV: Param = Param::flag("--prev-kv");
const REV: Param = Param::option("--rev", Type::Integer);
const TTL: Param = Param::option("--ttl", Type::Integer);
const SIGN: Param = Param::required("SIGN", Type::Choice(&["=", "!=", "<", ">"]));

const fn row(
    name: &'static str,
    params: &'static [Param],
    text: &'static str,
    example: &'static str,
) -> Signature {
    Signature::new(name, params, text, example).checked(check_operation)
}

const PUT_PARAMS: &[Param] = &[
    KEY,
    Param::optional("VALUE", Type::Text),
    Param::option("--lease", Type::Text),
    PREV_KV,
    Param::flag("--ignore-value"),
    Param::flag("--ignore-lease"),
    Param::option("--fence", Type::Text),
];

const PUT: Signature = row(
    "put",
    PUT_PARAMS,
    "Writes a key. With --fence, the write succeeds only if the client still holds the lock of that name.",
    "put color red",
);

const GET: Signature = row(
    "get",
    &[
        KEY,
        END,
        PREFIX,
        FROM_KEY,
        REV,
        Param::option("--limit", Type::Integer),
        Param::option(
            "--sort-by",
            Type::Choice(&["KEY", "VERSION", "CREATE", "MODIFY", "VALUE"]),
        ),
        Param::option("--order", Type::Choice(&["ASCEND", "DESCEND"])),
        Param::option("--consistency", Type::Choice(&["l", "s"])),
        Param::flag("--keys-only"),
        Param::flag("--count-only"),
        Param::option("--min-mod-rev", Type::Integer),
        Param::option("--max-mod-rev", Type::Integer),
        Param::option("--min-create-rev", Type::Integer),
        Param::option("--max-create-rev", Type::Integer),
    ],
    "Reads a key or a range, now or at a past revision. With --consistency s, the server answers alone and may be behind.",
    "get jobs/ --prefix --rev 3",
);

const DEL: Signature = row(
    "del",
    &[KEY, END, PREFIX, FROM_KEY, PREV_KV],
    "Deletes a key or a range in one revision.",
    "del jobs/ --prefix",
)
.worded("delete");

const TXN: Signature = row(
    "txn",
    &[
        Param::option("if", Type::Calls(|| COMPARISONS)),
        Param::option("then", Type::Calls(|| BRANCH)),
        Param::option("else", Type::Calls(|| BRANCH)),
    ],
    "Runs the first branch if all comparisons hold, and otherwise the second, in one revision.",
    "txn if (create owner = 0) then (put owner A) else (get owner)",
)
.worded("run a transaction");

/// The operations of a transaction. A fence is itself a transaction, so a put has none here.
static BRANCH: &[Signature] = &[
    row(
        "put",
        PUT_PARAMS.split_at(PUT_PARAMS.len() - 1).0,
        "Writes a key.",
        PUT.example,
    ),
    GET,
    DEL,
    TXN,
];

const fn comparison(
    name: &'static str,
    params: &'static [Param],
    text: &'static str,
    example: &'static str,
) -> Signature {
    Signature::new(name, params, text, example).checked(check_comparison)
}

const UP_TO: Param = Param::option("--up-to", Type::Text);
const TO_NUMBER: &[Param] = &[
    KEY,
    SIGN,
    Param::required("NUMBER", Type::Text),
    PREFIX,
    FROM_KEY,
    UP_TO,
];

#[rustfmt::skip]
pub(super) static COMPARISONS: &[Signature] = &[
    comparison("version", TO_NUMBER, "Compares the number of puts since the key was created. A missing key has 0.", "version color > 0"),
    comparison("create", TO_NUMBER, "Compares the revision that created the key. A missing key has 0.", "create color = 0"),
    comparison("mod", TO_NUMBER, "Compares the revision of the key's last put. A missing key has 0.", "mod jobs/ < 5 --prefix"),
    comparison("value", &[KEY, SIGN, Param::required("VALUE", Type::Text), PREFIX, FROM_KEY, UP_TO], "Compares the value. For a missing key, every comparison fails.", "value color = red"),
    comparison("lease", &[KEY, SIGN, ID, PREFIX, FROM_KEY, UP_TO], "Compares the key's lease. A key without one has 0.", "lease color != 1f"),
];

const REVISION: &[Param] = &[
    Param::required("REVISION", Type::Integer),
    Param::flag("--physical"),
];

#[rustfmt::skip]
pub(crate) static OPERATIONS: &[Signature] = &[
    PUT,
    GET,
    DEL,
    TXN,
    row("compact", REVISION, "Discards the history below a revision.", "compact 3").worded("compact the history below revision"),
    row("compaction", REVISION, "Is another name for compact.", "compaction 3").worded("compact the history below revision"),
    row("watch", &[KEY, END, PREFIX, FROM_KEY, REV, PREV_KV, Param::flag("--no-put"), Param::flag("--no-delete"), Param::flag("--progress-notify"), Param::flag("--require-leader")],
        "Reports every change of a key or a range, from now or from a revision. The watch resumes after a disconnect.", "watch jobs/ --prefix --rev 2"),
    row("watch cancel", &[Param::optional("KEY", Type::Text), END, PREFIX, FROM_KEY], "Cancels the client's watches on these keys, or all of them.", "watch cancel jobs/ --prefix").worded("stop watching"),
    row("watch progress", &[], "Asks up to which revision the client's watches have seen everything.", "watch progress").worded("check the progress of its watches"),
    row("lease grant", &[Param::required("SECONDS", Type::Integer), Param::option("--id", Type::Text)], "Creates a lease with a time to live. Lease ids are hexadecimal.", "lease grant 5 --id 1f").worded("get a lease for SECONDS s"),
    row("lease keep-alive", &[ID, Param::flag("--once")], "Renews a lease three times in each time to live, or only once.", "lease keep-alive 1f").worded("renew the lease"),
    row("lease stop", &[ID], "Stops renewing a lease, so that it expires.", "lease stop 1f").worded("stop renewing the lease"),
    row("lease revoke", &[ID], "Ends a lease and deletes its keys in one revision.", "lease revoke 1f").worded("revoke the lease"),
    row("lease timetolive", &[ID, Param::flag("--keys")], "Asks how many seconds a lease has left.", "lease timetolive 1f --keys").worded("check the lease"),
    row("lease list", &[], "Lists the leases.", "lease list").worded("list the leases"),
    row("lock", &[NAME, TTL], "Waits for a lock and holds it, with a lease that the client renews.", "lock printer --ttl 2").worded("take the lock"),
    row("unlock", &[NAME], "Releases a lock, or stops waiting for it.", "unlock printer").worded("release the lock"),
    row("elect", &[NAME, Param::optional("PROPOSAL", Type::Text), TTL, Param::flag("--listen")], "Campaigns in an election, or proclaims a new value as its leader. With --listen, it only observes.", "elect primary node-a").worded("take part in the election"),
    row("resign", &[NAME], "Gives up the leadership of an election, or stops campaigning.", "resign primary").worded("leave the election"),
    row("member list", &[], "Lists the members that the client's server knows.", "member list").worded("list the members"),
    row("member add", &[MEMBER, Param::flag("--learner")], "Makes a server a voter or a learner, if the leader reaches every voter. The command add starts a new server.", "member add S3 --learner").worded("add the member"),
    row("member promote", &[MEMBER], "Makes a learner a voter, if it keeps up with the leader.", "member promote S3").worded("promote the learner"),
    row("member remove", &[MEMBER], "Removes a member, unless the voters that remain would lack a majority.", "member remove S3").worded("remove the member"),
    row("endpoint status", &[], "Asks the client's server for its role, term, commit index and revision.", "endpoint status").worded("read its server's status"),
];

/// What to write in place of a word of ZooKeeper. Each replacement contains a word that can stand in its place.
pub(crate) static EQUIVALENTS: &[(&str, &str)] = &[
    ("create", "put KEY VALUE"),
    ("set", "put KEY VALUE"),
    ("delete", "del KEY"),
    ("deleteall", "del PREFIX --prefix"),
    ("exists", "get KEY --count-only"),
    ("stat", "get KEY"),
    ("children", "get PREFIX --prefix --keys-only"),
    ("ls", "get PREFIX --prefix --keys-only"),
    ("descendants", "get PREFIX --prefix --count-only"),
    ("read", "client A get KEY"),
    ("sync", "get KEY --consistency l"),
    ("multi", "txn then (put KEY VALUE) (del KEY)"),
    ("multiread", "txn then (get KEY) (get KEY)"),
    ("check", "txn if (version KEY = NUMBER)"),
    ("addwatch", "watch KEY --prefix"),
    ("removewatch", "watch cancel KEY"),
    ("checkwatch", "watch progress"),
    ("ephemerals", "lease timetolive ID --keys"),
    ("ephemeral", "--lease ID"),
    ("linearizable", "--consistency l"),
    ("watch", "watch KEY"),
    ("recipe", "lock NAME or elect NAME PROPOSAL"),
    ("release", "unlock NAME"),
    ("znode", "key KEY"),
    ("notified", "events >= NUMBER"),
];
