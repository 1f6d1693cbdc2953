//! What a replay may ask of a world to find exact causes.
//!
//! An ordinary world names the latest *recorded* event as the cause of a message, timer or disk write, and its digest
//! holds those causes. A traced world names the event itself. It runs the same, but its digest means nothing.

use super::{Body, InFlight, World};
use crate::concern::{Applied, CallKey, Concern, EntryId, Execution};
use crate::ids::{ClientId, EventId, ServerId};
use crate::machine::service_client::ClientEvent;
use crate::machine::{ClientInput, ClientProgram};
use crate::{paxos, raft};

/// What the last move of a traced world has done besides its records.
#[derive(Clone, Debug, Default)]
pub(crate) struct Probe {
    /// The client that took a step.
    pub(crate) client: Option<ClientId>,
    /// Whether the input was queued, because its process is paused or busy.
    pub(crate) is_deferred: bool,
    pub(crate) executions: Vec<Execution>,
}

/// An entry of a server's log.
pub(crate) struct LogEntry {
    pub(crate) id: EntryId,
    pub(crate) call: Option<CallKey>,
    /// Zab's leader decides the result before it proposes.
    pub(crate) result: Option<Applied>,
}

impl World {
    /// Makes this copy of a world a traced one.
    pub(crate) fn start_tracing(&mut self) {
        self.observe(true);
        self.probe = Some(Box::default());
    }

    pub(crate) fn take_probe(&mut self) -> Probe {
        self.probe
            .as_deref_mut()
            .map(std::mem::take)
            .unwrap_or_default()
    }

    /// The cause to store with an input that has to wait for its process.
    pub(super) fn defer(&mut self) -> Option<EventId> {
        let Some(probe) = &mut self.probe else {
            return self.cause;
        };
        probe.is_deferred = true;
        Some(self.event)
    }

    /// The entry at an index, slot or zxid of a server's log. A server that is down has the log on its disk.
    pub(crate) fn log_entry(&self, server: ServerId, position: u64) -> Option<LogEntry> {
        let (node, protocol) = (self.node(server)?, self.settings.protocol);
        if let Some(raft) = protocol.raft() {
            return raft.entry(node, position);
        }
        if let Some(paxos) = protocol.paxos() {
            return paxos.entry(node, position);
        }
        self.zab_entry(server, position)
    }

    /// The last position that a snapshot has replaced in a server's log.
    pub(crate) fn log_base(&self, server: ServerId) -> u64 {
        let raft = || {
            self.replica(server)
                .map(raft::AnyReplica::log)
                .or_else(|| Some(self.raft_disk(server)?.log))
        };
        let paxos = || {
            self.paxos_replica(server)
                .map(paxos::AnyReplica::log)
                .or_else(|| Some(self.paxos_disk(server)?.log))
        };
        raft()
            .map(|log| log.base().index.number())
            .or_else(|| Some(paxos()?.base().number()))
            .or_else(|| Some(self.zab_log(server)?.begin().number()))
            .unwrap_or(0)
    }

    /// Whether a server keeps a call that it may still put into the log.
    pub(crate) fn is_call_kept(&self, call: CallKey) -> bool {
        self.nodes
            .iter()
            .any(|node| node.process().is_some_and(|process| process.holds(call)))
    }

    /// What a message that has just been sent carries.
    pub(crate) fn concerns(&self, message: &InFlight) -> Vec<Concern> {
        match &message.body {
            Body::Peer(peer) if let Some(message) = peer.of_service() => {
                message.content.get().concerns()
            }
            _ => self.zookeeper_concerns(message),
        }
    }

    /// The number of the operation for which a client has just sent a message.
    pub(crate) fn operation_of(&self, id: ClientId, body: &Body) -> Option<u64> {
        match (&self.clients.get(&id)?.program, body) {
            (_, Body::ToServer(_, frame)) => self.operation_of_frame(id, frame),
            (ClientProgram::Hosted(client), Body::Peer(message)) => client
                .process
                .get()
                .operation_of(&message.of_service()?.content),
            (ClientProgram::System { running, .. }, _) => Some(
                running
                    .operations()
                    .iter()
                    .find(|operation| operation.done.is_none())?
                    .number,
            ),
            _ => None,
        }
    }

    /// The number of the latest operation that a client was asked for, even if the client is paused.
    /// `None` if a recipe waits before it, because a recipe makes any number of requests.
    pub(crate) fn latest_operation(&self, id: ClientId) -> Option<u64> {
        let machine = self.clients.get(&id)?;
        let asked = machine.standstill.asked();
        let ClientProgram::Hosted(client) = &machine.program else {
            return self.latest_request(id, asked);
        };
        let waiting =
            asked.filter(|input| matches!(input, ClientInput::Hosted(ClientEvent::Operation(_))));
        Some(client.process.get().issued() + waiting.count() as u64)
    }
}
