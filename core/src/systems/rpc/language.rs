//! Operations and conditions in scripts.

use super::client::Caller;
use super::server::Ledger;
use super::wire::Procedure;
use super::{ACCOUNTS, Rpc, exporters};
use crate::ids::{ClientId, ServerId};
use crate::kit::{self, NUMBER, SIGN, compares};
use crate::sim::World;
use crate::spec::{Call, Mistake, Param, Signature, Type};

const ACCOUNT: Param = Param::required("ACCOUNT", Type::Choice(&ACCOUNTS));
const AMOUNT: Param = Param::required("AMOUNT", Type::Integer);
const TAKES: Param = Param::option("--takes", Type::Duration);
const REPEAT: Param = Param::flag("--at-least-once");
const OUTCOME: Param = Param::required(
    "OUTCOME",
    Type::Choice(&["ok", "UNBOUND", "TIMEOUT", "BROKEN_BINDING", "TOO_LATE"]),
);

#[rustfmt::skip]
pub(super) const OPERATIONS: &[Signature] = &[
    Signature::new("deposit", &[ACCOUNT, AMOUNT, TAKES, REPEAT], "Adds to an account, and returns its balance.", "deposit alice 10").worded("deposit AMOUNT for ACCOUNT").checked(check_amount),
    Signature::new("set", &[ACCOUNT, AMOUNT, TAKES, REPEAT], "Replaces the balance of an account.", "set alice 50 --at-least-once").worded("set the balance of ACCOUNT to AMOUNT").checked(check_amount),
    Signature::new("balance", &[ACCOUNT, TAKES, REPEAT], "Returns the balance of an account.", "balance alice --takes 300ms").worded("read the balance of"),
];

#[rustfmt::skip]
pub(super) const CONDITIONS: &[Signature] = &[
    Signature::new("balance", &[ACCOUNT, SIGN, NUMBER], "The account has this balance on its server's disk.", "balance alice = 10"),
    Signature::new("runs", &[ACCOUNT, SIGN, NUMBER], "So many calls have run on the account.", "runs alice = 2"),
];

#[rustfmt::skip]
pub(super) const CLIENT_CONDITIONS: &[Signature] = &[
    Signature::new("answered", &[OUTCOME], "The client's last call returned, or ended with this error.", "answered TIMEOUT"),
    Signature::new("got", &[SIGN, NUMBER], "The client's last call returned this balance.", "got = 10"),
];

fn check_amount(call: &Call) -> Result<(), Mistake> {
    kit::is_between(call, "AMOUNT", (0, 9_999), "an amount from 0 to 9999")
}

pub(super) fn account(call: &Call) -> &'static str {
    let named = ACCOUNTS
        .into_iter()
        .find(|it| call.text("ACCOUNT") == Some(it));
    named.expect("the parser takes only these accounts")
}

pub(super) fn may_repeat(call: &Call) -> bool {
    call.flag("--at-least-once")
}

pub(super) fn procedure(call: &Call) -> Procedure {
    match (call.name(), call.integer("AMOUNT")) {
        ("deposit", Some(amount)) => Procedure::Deposit(amount.unsigned_abs()),
        (_, Some(amount)) => Procedure::Set(amount.unsigned_abs()),
        (_, None) => Procedure::Balance,
    }
}

pub(super) fn ledger(world: &World, server: ServerId) -> Option<&Ledger> {
    world.node(server)?.disk_of::<Rpc>()
}

pub(super) fn actual(world: &World, call: &Call) -> Option<String> {
    let name = call.text("ACCOUNT")?;
    let is_exported = exporters(world).any(|(_, exported)| exported == account(call));
    (!is_exported).then(|| format!("no server has the account {name}"))
}

pub(super) fn holds(world: &World, client: Option<ClientId>, call: &Call) -> bool {
    if let Some(id) = client {
        let last = kit::client_of::<Caller>(world, id).and_then(|it| it.history.last());
        return last.is_some_and(|last| match call.text("OUTCOME") {
            Some(outcome) => last.outcome() == outcome,
            None => last.result.is_ok_and(|balance| compares(call, balance)),
        });
    }
    let server = exporters(world).find(|(_, it)| *it == account(call));
    server
        .and_then(|(id, _)| ledger(world, id))
        .is_some_and(|ledger| match call.name() {
            "runs" => compares(call, ledger.0.len() as u64),
            _ => compares(call, ledger.balance()),
        })
}
