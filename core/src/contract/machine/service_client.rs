//! The client of a service, as its machine sees it.

use std::fmt::Debug;

use super::ClientOutput;
use crate::contract::service::AnyMessage;
use crate::erased::erased;
use crate::ids::{ConnectionId, ServerId};
use crate::random::Bits;
use crate::time::Time;

/// What can happen to a client whose operations are `O` and whose responses are `R`.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum ClientEvent<O = AnyOperation, R = AnyMessage> {
    Operation(O),
    Response {
        connection: ConnectionId,
        response: R,
    },
    /// The connection was refused, was closed by the server, or broke.
    Disconnected(ConnectionId),
    Timer(u8),
    /// The application wants to move to this server.
    Connect(ServerId),
    /// The application knows only these servers from now on.
    Servers(Vec<ServerId>),
    Close,
}

impl ClientEvent {
    pub(crate) fn into_typed<O: 'static, R: 'static>(self) -> ClientEvent<O, R> {
        match self {
            Self::Operation(operation) => ClientEvent::Operation(operation.into_inner()),
            Self::Response {
                connection,
                response,
            } => ClientEvent::Response {
                connection,
                response: response.into_inner(),
            },
            Self::Disconnected(connection) => ClientEvent::Disconnected(connection),
            Self::Timer(timer) => ClientEvent::Timer(timer),
            Self::Connect(server) => ClientEvent::Connect(server),
            Self::Servers(servers) => ClientEvent::Servers(servers),
            Self::Close => ClientEvent::Close,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum ClientState {
    Connecting,
    Connected,
    Disconnected,
    Closed,
}

/// What conditions and views know of every client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct ClientOutline {
    pub(crate) state: ClientState,
    /// The server that the client is connected to, or is trying.
    pub(crate) server: Option<ServerId>,
    /// How many operations have no answer yet.
    pub(crate) pending: usize,
    /// How many watch events the client has received.
    pub(crate) events: u64,
}

/// An operation, as a reader sees it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct OperationOutline {
    pub(crate) number: u64,
    pub(crate) text: String,
    /// The key or file that it names, and whether it asks to change it.
    pub(crate) key: Option<(String, bool)>,
    /// Whether its answer is the stored data.
    pub(crate) reads_data: bool,
    pub(crate) invoked: Time,
    pub(crate) answer: Option<(Time, Result<String, String>)>,
}

/// `sim::host::Client` without its types.
pub(crate) trait ClientProcess {
    fn step(&mut self, now: Time, random: Bits, event: ClientEvent) -> Vec<ClientOutput>;
    fn outline(&self) -> ClientOutline;
    fn operations(&self) -> Vec<OperationOutline>;
    fn answered(&self, number: u64) -> Option<(OperationOutline, Option<u64>)>;

    /// The number of its latest operation.
    fn issued(&self) -> u64;

    /// The operation for which it has just sent `request`.
    fn operation_of(&self, request: &AnyMessage) -> Option<u64>;
}

erased! {
    pub(crate) struct AnyClient(ClientObject: ClientProcess);
}

erased! {
    pub(crate) struct AnyOperation(OperationObject: Debug);
}

/// A client process, and what its operating system knows of it.
#[derive(Clone, Hash, Debug)]
pub(crate) struct ServiceClient {
    pub(crate) process: AnyClient,
    /// How many processes ran on this machine before.
    pub(crate) incarnation: u64,
    /// How many connections all of them have opened.
    pub(crate) opened: u64,
    /// The connections to close when the process is killed.
    pub(crate) open: Vec<ConnectionId>,
}

impl ServiceClient {
    pub(super) fn step(
        &mut self,
        now: Time,
        random: Bits,
        event: ClientEvent,
    ) -> Vec<ClientOutput> {
        if let ClientEvent::Disconnected(connection) = &event {
            self.open.retain(|it| it != connection);
        }
        let outputs = self.process.get_mut().step(now, random, event);
        self.track_connections(&outputs);
        outputs
    }

    pub(crate) fn track_connections(&mut self, outputs: &[ClientOutput]) {
        for output in outputs {
            match output {
                ClientOutput::Open(connection, _) => {
                    self.opened += 1;
                    self.open.push(*connection);
                }
                ClientOutput::Close(connection) => self.open.retain(|it| it != connection),
                _ => {}
            }
        }
    }
}
