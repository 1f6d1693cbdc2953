//! What each committed transaction has changed, and for which request. A program that gets no reply never learns this.

use std::sync::Arc;

use quorumscope_core::raft::{Content, Index};
use quorumscope_core::server::Server;
use quorumscope_core::zab::Payload as _;
use quorumscope_core::zookeeper::{Change, Service, SessionId, Xid, Znode, Zxid};
use serde::Serialize;

use crate::account::Effect;
use crate::wire;

/// One change of one znode.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Entry {
    zxid: u64,
    session: String,
    xid: i32,
    effect: Effect,
    path: Arc<str>,
    data: String,
    is_ephemeral: bool,
}

/// A server may apply several transactions in one event, so the ledger replays them singly on a tree of its own.
pub(crate) struct Ledger {
    service: Service,
    /// The changes that the worker has not fetched yet.
    pub(crate) entries: Vec<Entry>,
}

impl Ledger {
    pub(crate) fn new() -> Self {
        Self {
            service: Service::new(),
            entries: Vec::new(),
        }
    }

    pub(crate) fn catch_up(&mut self, server: &Server) {
        let (known, applied) = (self.service.last_zxid(), server.service().last_zxid());
        if let Some(replica) = server.zab() {
            let entries = replica.log().after(known);
            for entry in entries.take_while(|entry| entry.zxid <= applied) {
                let effect = entry.txn.apply(entry.zxid, &mut self.service);
                self.note(entry.txn.session, entry.txn.xid, &effect.changes);
            }
        } else if let Some(replica) = server.raft() {
            for index in known.number() + 1..=applied.number() {
                if let Some(entry) = replica.log().get(Index::new(index))
                    && let Content::Command(command) = &entry.content
                {
                    let mut changes = Vec::new();
                    self.service
                        .execute(command, Zxid::of_number(index), &mut changes);
                    self.note(command.session, command.xid, &changes);
                }
            }
        }
        self.service = server.service().clone();
    }

    fn note(&mut self, session: SessionId, xid: Xid, changes: &[Change]) {
        for change in changes {
            let (effect, path) = match change {
                Change::Created { path } => (Effect::Created, path),
                Change::Deleted { path } => (Effect::Deleted, path),
                Change::DataChanged { path } => (Effect::Written, path),
            };
            let znode = self.service.tree().get(path);
            self.entries.push(Entry {
                zxid: self.service.last_zxid().number(),
                session: session.to_string(),
                xid: xid.number(),
                effect,
                path: path.clone(),
                data: wire::text(znode.and_then(Znode::data)),
                is_ephemeral: znode.is_some_and(|znode| znode.stat().owner.is_some()),
            });
        }
    }
}
