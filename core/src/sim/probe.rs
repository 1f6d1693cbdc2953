//! What a replay may ask of a world to find exact causes.
//!
//! An ordinary world names the latest *recorded* event as the cause of a message, timer or disk write, and its digest
//! holds those causes. A traced world names the event itself. It runs the same, but its digest means nothing.

use std::cell::Cell;

use super::process::Process;
use super::{Body, BodyKind, InFlight, Lie, World};
use crate::base::notes::{Note, Notes};
use crate::concern::{Applied, CallKey, Concern, EntryId, Execution};
use crate::ids::{ClientId, ConnectionId, Endpoint, EventId, ServerId};
use crate::machine::service_client::ClientEvent;
use crate::machine::{ClientInput, ClientProgram, Input, Output};
use crate::{paxos, raft, zab};

/// What the last move of a traced world has done besides its records.
#[derive(Clone, Debug, Default)]
pub(crate) struct Probe {
    /// The client that took a step.
    pub(crate) client: Option<ClientId>,
    /// Whether the input was queued, because its process is paused or busy.
    pub(crate) is_deferred: bool,
    pub(crate) executions: Vec<Execution>,
    /// The server whose steps are taken down in `handled`.
    watched: Option<ServerId>,
    handled: Vec<Handled>,
}

/// One step of a watched server.
#[derive(Clone, Debug)]
pub(crate) struct Handled {
    pub(crate) input: Input,
    pub(crate) raft: Vec<Note<raft::Check>>,
    pub(crate) zab: Vec<Note<zab::Check>>,
    /// The lie that has falsified this step, if one has.
    pub(crate) lie: Lie,
    /// The messages that really left, each with its receiver. Frames for ZooKeeper's clients have none.
    pub(crate) sent: Vec<(BodyKind, Option<Endpoint>)>,
    /// The connections on which those frames left.
    pub(crate) connections: Vec<ConnectionId>,
    /// The last write that the server has handed to its disk.
    pub(crate) written: Option<crate::machine::Token>,
}

impl Probe {
    #[cold]
    pub(super) fn before_step(&mut self, id: ServerId, process: &mut dyn Process, input: &Input) {
        if let Some(executions) = process.executions() {
            executions.start();
        }
        if self.watched != Some(id) {
            return;
        }
        if let Some(notes) = process.raft_notes() {
            notes.open();
        }
        if let Some(notes) = process.zab_notes() {
            notes.open();
        }
        self.handled.push(Handled {
            input: input.clone(),
            raft: Vec::new(),
            zab: Vec::new(),
            lie: Lie::None,
            sent: Vec::new(),
            connections: Vec::new(),
            written: None,
        });
    }

    #[cold]
    pub(super) fn after_step(
        &mut self,
        id: ServerId,
        process: &mut dyn Process,
        lie: Lie,
        outputs: &[Output],
    ) {
        if let Some(executions) = process.executions() {
            self.executions.extend(executions.finish());
        }
        let Some(handled) = self.handled.last_mut().filter(|_| self.watched == Some(id)) else {
            return;
        };
        handled.raft = process.raft_notes().map(Notes::close).unwrap_or_default();
        handled.zab = process.zab_notes().map(Notes::close).unwrap_or_default();
        handled.lie = lie;
        for output in outputs {
            if let Output::Persist { token, .. } = output {
                handled.written = Some(*token);
            }
            handled.sent.extend(match output {
                Output::Send { to, message } | Output::SendOver { to, message, .. } => {
                    Some((BodyKind::of(message), Some((*to).into())))
                }
                Output::Answer { client, message } => {
                    Some((BodyKind::of(message), Some((*client).into())))
                }
                Output::Frame { frame, connection } => {
                    handled.connections.push(*connection);
                    Some((BodyKind::Frame(frame.kind()), None))
                }
                _ => None,
            });
        }
    }
}

thread_local! {
    static LOG_LOOKUPS: Cell<u64> = const { Cell::new(0) };
}

/// How often this thread has looked up an entry of a log, for the tests of growth. Only debug builds count.
pub fn log_lookups() -> u64 {
    LOG_LOOKUPS.get()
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

    /// Makes this copy of a world a traced one that takes down the steps of `server`.
    pub(crate) fn watch(&mut self, server: ServerId) {
        self.start_tracing();
        if let Some(probe) = &mut self.probe {
            probe.watched = Some(server);
        }
    }

    /// The steps of the watched server since the last call.
    pub(crate) fn take_handled(&mut self) -> Vec<Handled> {
        self.probe.as_deref_mut().map_or_else(Vec::new, |probe| {
            probe.executions.clear();
            std::mem::take(&mut probe.handled)
        })
    }

    pub(crate) fn take_probe(&mut self) -> Probe {
        self.probe
            .as_deref_mut()
            .map(std::mem::take)
            .unwrap_or_default()
    }

    /// The cause to store with an input that has to wait for its process.
    #[cold]
    pub(super) fn defer(&mut self) -> Option<EventId> {
        let Some(probe) = &mut self.probe else {
            return self.cause;
        };
        probe.is_deferred = true;
        Some(self.event)
    }

    /// The entry at an index, slot or zxid of a server's log. A server that is down has the log on its disk.
    pub(crate) fn log_entry(&self, server: ServerId, position: u64) -> Option<LogEntry> {
        if cfg!(debug_assertions) {
            LOG_LOOKUPS.set(log_lookups() + 1);
        }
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
