//! A write that is in the log twice is carried out once.

use imbl::OrdMap;

use crate::check::raft::describe;
use crate::check::zab::ZabGlance;
use crate::check::{Clash, Glance, Invariant, Property};
use crate::explain::Rule;
use crate::ids::{ConnectionId, ServerId};
use crate::raft::{Content, Entry, Index};
use crate::server::ZabTxn;
use crate::zab::{self, Pair};
use crate::zookeeper::{Command, Request, SessionId, Txn, Update, Xid, Zxid, path};

/// By which entry each write took effect first, as the znodes tell that it is about. A client sends
/// what it asks over one connection, once. `through` says how far the log was looked at.
#[derive(Clone, Debug, Default)]
pub(in crate::check) struct ExactlyOnce {
    first: OrdMap<(ConnectionId, Xid), Index>,
    through: Index,
    /// Where servers run Zab: the transaction that each write first became. Two processes that share a session
    /// can use the same number at two servers.
    delivered: OrdMap<(SessionId, ServerId, Xid), Zxid>,
}

impl Invariant for ExactlyOnce {
    const PROPERTY: Property = Property {
        name: "exactly_once",
        title: "Exactly once",
        rule: Rule {
            text: "a write takes effect once, also if it was asked for twice and reached the log twice",
            source: "Raft §8, dissertation §6.3",
        },
    };

    fn check(&mut self, glance: &Glance<'_>) -> Result<(), Clash> {
        for entry in glance.applied() {
            if entry.index <= self.through {
                continue;
            }
            self.through = entry.index;
            let Content::Command(command) = &entry.content else {
                continue;
            };
            let Some(changed) = changed_by(glance, entry.index, &command.update) else {
                continue;
            };
            let write = (command.connection, command.xid);
            let first = *self.first.entry(write).or_insert(entry.index);
            if first < entry.index {
                return Err(carried_out_again(glance.server, first, entry, changed));
            }
        }
        Ok(())
    }

    fn check_zab(&mut self, glance: &ZabGlance<'_>) -> Result<(), Clash> {
        for entry in glance.delivered_first() {
            self.take_in(glance.server, entry)?;
        }
        Ok(())
    }
}

impl ExactlyOnce {
    /// Takes in a transaction that nobody had delivered before. What the leader does by itself has
    /// no ticket, and no number within its session.
    pub(in crate::check) fn take_in(
        &mut self,
        server: ServerId,
        entry: &zab::Entry<ZabTxn>,
    ) -> Result<(), Clash> {
        let (zxid, txn) = (entry.zxid, &entry.txn);
        if txn.ticket.is_none() || !is_write(&txn.txn) {
            return Ok(());
        }
        let write = (txn.session, txn.origin, txn.xid);
        let first = *self.delivered.entry(write).or_insert(zxid);
        if first == zxid {
            return Ok(());
        }
        let (first, again) = (Pair(first), Pair(zxid));
        Err(Clash {
            what: format!("the write of {first} takes effect again as {again}"),
            facts: [first, again].map(|zxid| {
                let number = txn.xid.number();
                let whose = format!("request {number} of session {}", txn.session);
                (server, format!("delivers {whose} as {zxid}"))
            }),
        })
    }
}

/// Whether a transaction is a write of a client that has an effect.
fn is_write(txn: &Txn) -> bool {
    !matches!(
        txn,
        Txn::Error(_)
            | Txn::MultiFailed(_)
            | Txn::CreateSession { .. }
            | Txn::AttachSession { .. }
            | Txn::CloseSession { .. }
    )
}

/// What the write of an entry has changed, of the znodes that it is about and their parents.
fn changed_by<'a>(glance: &Glance<'_>, index: Index, update: &'a Update) -> Option<&'a str> {
    let Update::Write(request) = update else {
        return None;
    };
    let service = glance.world.server(glance.server)?.service();
    // Where commands are replicated as such, a write's zxid is its place in the log.
    let zxid = Zxid::new(0, index.number() as u32);
    let parts = match request {
        Request::Multi(parts) => &**parts,
        other => std::slice::from_ref(other),
    };
    let named = parts.iter().filter_map(Request::path);
    let mut about = named
        .flat_map(|own| [Some(&**own), path::parent(own)])
        .flatten();
    about.find(|path| {
        let stat = service.tree().get(path).map(crate::zookeeper::Znode::stat);
        stat.is_some_and(|stat| [stat.czxid, stat.mzxid, stat.pzxid].contains(&zxid))
    })
}

fn carried_out_again(
    server: ServerId,
    first: Index,
    again: &Entry<Command>,
    changed: &str,
) -> Clash {
    let index = again.index;
    Clash {
        what: format!("{server} carried the write of entry {first} out again as entry {index}"),
        facts: [
            (server, format!("applied entry {first}")),
            (server, format!("changed {changed} by {}", describe(again))),
        ],
    }
}
