//! The calls and entries that ZooKeeper's frames, messages and logs carry.

use crate::client::Input;
use crate::concern::{Applied, Concern, EntryId};
use crate::contract::gated;
use crate::contract::service::Message;
use crate::ids::{ClientId, Endpoint, ServerId, Zxid};
use crate::inspect::InspectClient;
use crate::inspect::InspectServer;
use crate::inspect::InspectZab;
use crate::machine::{ClientInput, PeerMessage, ToClient, ToServer};
use crate::server::ZabTxn;
use crate::sim::{Body, InFlight, LogEntry, Packet, World};
use crate::zab::{self, ToLeader, ToLearner};
use crate::zookeeper::{Command, EventKind, Txn, WatchEvent};

impl World {
    /// The log of a server under Zab: in memory while it runs, and else on its disk.
    pub(crate) fn zab_log(&self, server: ServerId) -> Option<&zab::TxnLog<ZabTxn>> {
        let node = self.node(server)?;
        match node.server() {
            Some(server) => server.zab().map(zab::Replica::log),
            None => node.disk().image().zab().map(|image| &image.log),
        }
    }

    /// A transaction that a server has logged, or has queued behind an earlier write.
    pub(in crate::sim) fn zab_entry(&self, server: ServerId, position: u64) -> Option<LogEntry> {
        let zxid = Zxid::of_number(position);
        let entry = self
            .zab_log(server)?
            .iter_from(|other| other >= zxid)
            .next();
        let queued = || self.server(server)?.zab()?.queued_at(zxid);
        let txn = &entry
            .filter(|entry| entry.zxid == zxid)
            .or_else(queued)?
            .txn;
        Some(LogEntry {
            id: zab_id(zxid),
            call: txn.call(),
            result: Some(match txn.txn {
                Txn::Error(code) => Applied::Refused(code.name()),
                Txn::MultiFailed(failure) => Applied::Refused(failure.code.name()),
                _ => Applied::Done,
            }),
        })
    }

    /// What a message that has just been sent carries.
    pub(in crate::sim) fn zookeeper_concerns(&self, message: &InFlight) -> Vec<Concern> {
        match &message.body {
            Body::Peer(peer) | Body::Wire(_, Packet::Frame(peer)) => match peer {
                PeerMessage::Raft(message, _) => message.concerns(),
                PeerMessage::Zab(message) => Vec::from_iter(gated!("zab", zab_concern(message))),
                PeerMessage::Forward(forward) => forward
                    .commands
                    .iter()
                    .filter_map(Command::call)
                    .map(Concern::Call)
                    .collect(),
                PeerMessage::Touch(_) | PeerMessage::System(_) => Vec::new(),
            },
            Body::ToServer(_, frame) => Vec::from_iter(self.frame_concern(message, frame)),
            Body::ToClient(_, frame) => match **frame {
                ToClient::Reply { xid, .. } => vec![Concern::ReplyTo(xid.number() as u64)],
                ToClient::Event {
                    zxid: Some(zxid), ..
                } => vec![Concern::Change(zxid.number())],
                ToClient::Event { ref event, .. } => {
                    Vec::from_iter(self.missed_change(message.from, event))
                }
                _ => Vec::new(),
            },
            Body::Wire(..) | Body::Closed(_) => Vec::new(),
        }
    }

    fn frame_concern(&self, message: &InFlight, frame: &ToServer) -> Option<Concern> {
        let (xid, is_write) = match frame {
            ToServer::Request { xid, request } => (*xid, request.is_write()),
            ToServer::Close { xid } => (*xid, true),
            ToServer::Connect { .. } | ToServer::Ping => return None,
        };
        let (Endpoint::Client(client), Endpoint::Server(server)) = (message.from, message.to)
        else {
            return None;
        };
        let session = self.client(client)?.process().session()?.session;
        Some(Concern::request(
            Command::key(session, server, xid)?,
            is_write,
        ))
    }

    /// The change that a client has missed while it was away. The server goes by the znode's stat.
    fn missed_change(&self, from: Endpoint, event: &WatchEvent) -> Option<Concern> {
        let Endpoint::Server(server) = from else {
            return None;
        };
        let service = self.server(server)?.service();
        let stat = || Some(service.tree().get(&event.path)?.stat());
        let zxid = match event.kind {
            EventKind::NodeCreated => stat()?.czxid,
            EventKind::NodeDataChanged => stat()?.mzxid,
            EventKind::NodeChildrenChanged => stat()?.pzxid,
            EventKind::NodeDeleted => {
                // This server may have the deletion from a snapshot, so every server's executions count.
                let servers = self.nodes().iter().filter_map(|node| node.server());
                let deletions = servers.flat_map(|server| server.deletions_of(&event.path));
                let known = deletions.filter(|zxid| *zxid <= service.last_zxid().number());
                // No entry has the zxid 0, so a replay then looks further back.
                Zxid::of_number(known.max().unwrap_or(0))
            }
        };
        Some(Concern::Change(zxid.number()))
    }

    pub(in crate::sim) fn operation_of_frame(&self, id: ClientId, frame: &ToServer) -> Option<u64> {
        let (ToServer::Request { xid, .. } | ToServer::Close { xid }) = frame else {
            return None;
        };
        self.client(id)?.process().operation_of(*xid)
    }

    /// The number that a client's latest request has, or will have once the client has worked through `asked`.
    pub(in crate::sim) fn latest_request<'a>(
        &self,
        id: ClientId,
        mut asked: impl Iterator<Item = &'a ClientInput>,
    ) -> Option<u64> {
        let last = self.client(id)?.process().operations().next_back();
        asked.try_fold(
            last.map_or(0, |last| last.number),
            |number, input| match input {
                ClientInput::Service(
                    Input::Request(_) | Input::RemoveLocally(_) | Input::Walk(..) | Input::Close,
                ) => Some(number + 1),
                ClientInput::Service(Input::Recipe(_) | Input::Release(_)) => None,
                _ => Some(number),
            },
        )
    }
}

fn zab_id(zxid: Zxid) -> EntryId {
    EntryId {
        term: zxid.epoch().into(),
        index: zxid.counter().into(),
    }
}

fn zab_concern(message: &zab::Message<ZabTxn>) -> Option<Concern> {
    match message {
        zab::Message::ToLeader(ToLeader::Request { request }) => {
            request.command.call().map(Concern::Call)
        }
        zab::Message::ToLearner(
            ToLearner::Proposal { entry }
            | ToLearner::Inform { entry }
            | ToLearner::InformAndActivate { entry, .. },
        ) => Some(Concern::Entry(zab_id(entry.zxid))),
        _ => None,
    }
}
