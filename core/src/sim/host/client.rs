//! The client of a service, and its adapter to a client's machine.

use std::marker::PhantomData;

use super::{ClientEvent, ClientOutline, OperationOutline, Service, Value, envelope};
use crate::contract::service::AnyMessage;
use crate::contract::{Fact, ServiceFact};
use crate::ids::{ClientId, ConnectionId, ServerId};
use crate::machine::ClientOutput;
use crate::machine::service_client::ClientProcess;
use crate::random::Bits;
use crate::sim::Settings;
use crate::time::{Duration, Time};

/// A client library without I/O. A cut link holds frames up silently, so the client needs a timeout of its own.
pub(crate) trait Client<S: Service>: Value {
    fn start(start: ClientStart<'_>, cx: &mut ClientContext<'_, S>) -> Self;
    fn step(&mut self, input: ClientInput<S>, cx: &mut ClientContext<'_, S>);
    fn outline(&self) -> ClientOutline;
    /// The latest operations, oldest first.
    fn operations(&self) -> Vec<OperationOutline>;

    /// An answered operation, and the revision of the data that has answered it. The story keeps such operations, even
    /// when their client has forgotten them.
    fn answered(&self, _number: u64) -> Option<(OperationOutline, Option<u64>)> {
        None
    }

    /// The number of its latest operation.
    fn issued(&self) -> u64;

    /// The operation for which it has just sent `request`.
    fn operation_of(&self, request: &S::Request) -> Option<u64>;
}

pub(crate) type ClientInput<S> = ClientEvent<<S as Service>::Operation, <S as Service>::Response>;

pub(crate) struct ClientStart<'a> {
    pub(crate) id: ClientId,
    pub(crate) servers: Vec<ServerId>,
    /// The server to try first.
    pub(crate) first: Option<ServerId>,
    pub(crate) timeout: Option<Duration>,
    /// How many connections earlier processes of this client have opened.
    pub(crate) connections: u64,
    /// How many processes ran on this machine before.
    pub(crate) incarnation: u64,
    pub(crate) settings: &'a Settings,
}

/// The clock, connections and timers of a client, for one step.
pub(crate) struct ClientContext<'a, S> {
    pub(crate) now: Time,
    pub(crate) random: Bits,
    out: &'a mut Vec<ClientOutput>,
    service: PhantomData<S>,
}

impl<'a, S: Service> ClientContext<'a, S> {
    pub(super) fn new(now: Time, random: Bits, out: &'a mut Vec<ClientOutput>) -> Self {
        Self {
            now,
            random,
            out,
            service: PhantomData,
        }
    }

    /// Opens a connection, named by [`ConnectionId::of_client`] with the next count. Requests may follow at once.
    pub(crate) fn open(&mut self, connection: ConnectionId, server: ServerId) {
        self.out.push(ClientOutput::Open(connection, server));
    }

    pub(crate) fn send(&mut self, connection: ConnectionId, request: S::Request) {
        let message = envelope::<S>(Some(connection), request);
        self.out.push(ClientOutput::Request(connection, message));
    }

    /// Sends a request without a connection. It may be lost, duplicated or overtaken, like a message between servers.
    pub(crate) fn send_datagram(&mut self, server: ServerId, request: S::Request) {
        let message = envelope::<S>(None, request);
        self.out.push(ClientOutput::Send(server, message));
    }

    pub(crate) fn close(&mut self, connection: ConnectionId) {
        self.out.push(ClientOutput::Close(connection));
    }

    pub(crate) fn set_timer(&mut self, timer: u8, at: Time) {
        self.out
            .push(ClientOutput::SetTimer(timer, at.max(self.now)));
    }

    pub(crate) fn cancel_timer(&mut self, timer: u8) {
        self.out.push(ClientOutput::CancelTimer(timer));
    }

    pub(crate) fn tell(&mut self, fact: S::Fact) {
        let fact = Fact::Service(ServiceFact::new(fact));
        self.out.push(ClientOutput::SystemFact(fact));
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct HostedClient<S: Service>(pub(super) S::Client);

impl<S: Service> ClientProcess for HostedClient<S> {
    fn step(&mut self, now: Time, random: Bits, event: ClientEvent) -> Vec<ClientOutput> {
        let mut out = Vec::new();
        let mut cx = ClientContext::new(now, random, &mut out);
        self.0.step(event.into_typed(), &mut cx);
        out
    }

    fn outline(&self) -> ClientOutline {
        self.0.outline()
    }

    fn operations(&self) -> Vec<OperationOutline> {
        self.0.operations()
    }

    fn answered(&self, number: u64) -> Option<(OperationOutline, Option<u64>)> {
        self.0.answered(number)
    }

    fn issued(&self) -> u64 {
        self.0.issued()
    }

    fn operation_of(&self, request: &AnyMessage) -> Option<u64> {
        self.0.operation_of(request.downcast()?)
    }
}
