//! What an invariant of ZooKeeper's service may look at after an event.

use super::Pasts;
use super::clients::history::Call;
use super::zab::ZabPast;
use crate::ids::{ClientId, ServerId};
use crate::sim::{World, ZooKeeperOnRaft};
use crate::zookeeper::{Command, ErrorCode, Request, SessionId, Xid, Zxid};

pub(super) type Glance<'a> = super::raft::Glance<'a, ZooKeeperOnRaft>;
pub(super) type Past = super::raft::Past<Command>;
pub(super) type Committed = super::raft::Committed<Command>;

/// What a client was told of a write that was done.
#[derive(Clone, Copy, Debug)]
pub(super) struct Answer<'a> {
    /// The world after the event.
    pub(super) world: &'a World,
    /// What was seen so far.
    pub(super) past: &'a Past,
    /// The same, where servers run Zab.
    pub(super) zab_past: &'a ZabPast,
    /// The client.
    pub(super) client: ClientId,
    /// Its session.
    pub(super) session: SessionId,
    /// The server that told it.
    pub(super) server: ServerId,
    /// Its number within the session.
    pub(super) xid: Xid,
    /// The write.
    pub(super) request: &'a Request,
    /// The transaction that it became.
    pub(super) zxid: Zxid,
}

impl<'a> Answer<'a> {
    /// What an operation's answer says, if it is that a write is done.
    pub(super) fn of(world: &'a World, pasts: Pasts<'a>, call: &'a Call) -> Option<Self> {
        let request = call.request.as_ref()?;
        if !request.is_write() || ErrorCode::reported(call.reply()?).is_some() {
            return None;
        }
        let node = world.client(call.id.client)?;
        Some(Self {
            world,
            past: pasts.raft,
            zab_past: pasts.zab,
            client: call.id.client,
            session: node.process().session()?.session,
            server: call.server,
            xid: node.xid_of(call.id.number)?,
            request,
            zxid: call.zxid()?,
        })
    }
}
