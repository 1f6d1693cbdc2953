//! The lines about etcd's store, leases, locks and clients.

use super::{Case, Claim, check_claims};
use crate::etcd::client::Client;
use crate::etcd::client_of;
use crate::ids::ClientId;
use crate::server::Protocol;
use crate::systems::System;

const COMMANDS: &[&str] = &[
    "crash S?",
    "crash leader",
    "pause S?",
    "isolate S?",
    "cut C? S?",
    "isolate C?",
    "restart all; heal all",
    "restart all; heal all",
    "restart all; heal all",
    "restart all; heal all",
    "pause C?",
    "resume A; resume B; resume C",
    "client C? lock l",
    "client C? lock l",
    "client C? unlock l",
    "client C? del l/ --prefix",
    "client C? put x S?",
    "client C? get x --consistency s",
    "client C? compact 2",
    "client C? watch x",
    "client C? lease grant 1 --id a; client C? put e yes --lease a",
    "",
    "",
];

impl Case {
    /// The word after a phrase.
    fn word_after(&self, phrase: &str) -> String {
        let text = self.sentence.to_string();
        let rest = text.split_once(phrase).unwrap().1;
        rest.chars()
            .take_while(char::is_ascii_alphanumeric)
            .collect()
    }

    fn etcd_client(&self, index: usize) -> &Client {
        let id = ClientId::from_letter(self.names[index][0].chars().next().unwrap());
        client_of(&self.world, id.unwrap()).unwrap()
    }
}

const CLAIMS: &[Claim] = &[
    ("The store is at revision", |it| {
        it.now(&format!("revision = {}", it.word_after("revision ")))
    }),
    ("has no keys", |it| it.now("keys \"\" = 0")),
    ("history before revision", |it| {
        it.now(&format!(
            "compacted = {}",
            it.word_after("before revision ")
        ))
    }),
    ("@ is paused", |it| {
        let is_client = !it.names[0][0].starts_with('S');
        if is_client {
            it.after("resume $0").world.event() > it.world.event()
        } else {
            it.now("$0 paused")
        }
    }),
    ("@ is down", |it| it.now("$0 crashed")),
    ("@ is connecting|@ tries to connect", |it| {
        it.now("client $0 disconnected")
    }),
    ("@ waits for @ to answer", |it| {
        it.now("client $0 at $1 and not client $0 idle")
    }),
    ("@ knows no leader", |it| it.now("not $0 serving")),
    ("@ is connected to @, which is at revision", |it| {
        let (own, latest) = (it.word_after("at revision "), it.word_after(" of "));
        it.now(&format!("client $0 at $1 and revision = {own} on $1 and revision = {latest} and revision > {own}"))
    }),
    ("No lease expires", |it| it.now("no leader")),
    ("No client keeps lease", |it| {
        let lease = format!("lease {}", it.word_after("lease "));
        it.now(&lease)
            && it
                .after("restart all; heal all")
                .later(super::HORIZON)
                .soon(&format!("not {lease}"))
    }),
    ("@ is cut off and cannot renew", |case| {
        let lease = case.word_after("lease ");
        let mut kept = case.etcd_client(0).leases();
        case.now(&format!("lease {lease}")) && kept.any(|id| id.to_string() == lease)
    }),
    ("@ has proposed to revoke", |it| {
        it.now("$0 leader") && it.now(&format!("lease {} on $0", it.word_after("lease ")))
    }),
    (
        "@ holds the lock l.|@ holds the lock l,|@ holds it now",
        |it| it.now("client $0 holds l"),
    ),
    ("@ believes that it holds", |it| {
        let (_, lock) = it.etcd_client(0).locks().next().unwrap();
        it.now(&format!("client $0 holds l and not key {}", lock.fence.key))
    }),
    (
        "@ waits for it|@ wait for it|@ waits for the lock|@ wait for the lock",
        |it| it.now("not client $0 holds l and not client $0 idle"),
    ),
    ("@ got", |it| {
        it.now(&format!(
            "client $0 answered {}",
            it.sentence.to_string().split(' ').nth(2).unwrap()
        ))
    }),
    ("@ read with", |it| it.now("client $0 answered ok")),
    // Raft's sentences, which `service` checks.
    ("catch|@ are down|never committed|@ is cut off from", |_| {
        true
    }),
];

#[test]
fn lines_about_etcd_are_true() {
    check_claims(&[Protocol::Of(System::Etcd)], 12, COMMANDS, CLAIMS);
}
