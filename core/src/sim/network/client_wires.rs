//! The connections between clients and their servers: frames arrive in order, until one is lost or an end closes.

use super::in_flight::{Body, Death, InFlight, Parcel};
use crate::ids::{ClientId, ConnectionId, Endpoint, EventId, ServerId};
use crate::machine::{ClientInput, FrameKind, Input, PeerMessage};
use crate::sim::world::World;

/// A connection, as the network knows it. Each end is open until it closes or learns that the other
/// did; `torn` once a frame was lost: nothing can be delivered in order any more.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(in crate::sim) struct Wire {
    client: ClientId,
    server: ServerId,
    client_open: bool,
    server_open: bool,
    torn: bool,
}

impl Wire {
    pub(in crate::sim) fn is_open_for_client(self) -> bool {
        self.client_open
    }
}

impl World {
    pub(in crate::sim) fn open_wire(
        &mut self,
        connection: ConnectionId,
        client: ClientId,
        server: ServerId,
    ) {
        let wire = Wire {
            client,
            server,
            client_open: true,
            server_open: true,
            torn: false,
        };
        self.wires.insert(connection, wire);
    }

    pub(in crate::sim) fn send_to_server(&mut self, connection: ConnectionId, body: Body) {
        let cause = self.origin();
        let Some(wire) = self.wires.get(&connection) else {
            return;
        };
        let ends = [wire.client.into(), wire.server.into()];
        self.send_over_wire(connection, ends, body, cause);
    }

    pub(in crate::sim) fn send_to_client(
        &mut self,
        connection: ConnectionId,
        body: Body,
        cause: Option<EventId>,
    ) {
        let Some(wire) = self.wires.get(&connection).filter(|wire| wire.server_open) else {
            return;
        };
        let ends = [wire.server.into(), wire.client.into()];
        self.send_over_wire(connection, ends, body, cause);
    }

    fn send_over_wire(
        &mut self,
        connection: ConnectionId,
        [from, to]: [Endpoint; 2],
        body: Body,
        cause: Option<EventId>,
    ) {
        let parcel = Parcel {
            from,
            to,
            body,
            cause,
        };
        self.network
            .send_frame(self.now, connection, parcel, &mut self.queue);
    }

    pub(in crate::sim) fn client_closes(&mut self, connection: ConnectionId) {
        let Some(wire) = self.wires.get_mut(&connection) else {
            return;
        };
        wire.client_open = false;
        self.send_to_server(connection, Body::Closed(connection));
    }

    pub(in crate::sim) fn server_closes(
        &mut self,
        connection: ConnectionId,
        cause: Option<EventId>,
    ) {
        self.send_to_client(connection, Body::Closed(connection), cause);
        if let Some(wire) = self.wires.get_mut(&connection) {
            wire.server_open = false;
        }
    }

    /// A server went down: what it had sent its clients and is still under way is lost, and each
    /// learns that the connection is gone.
    pub(in crate::sim) fn break_connections_of(&mut self, server: ServerId) {
        let broken: Vec<ConnectionId> = self
            .wires
            .iter()
            .filter(|(_, wire)| wire.server == server && wire.server_open)
            .map(|(connection, _)| *connection)
            .collect();
        for connection in broken {
            for frame in self.network.take_frames(connection, server.into()) {
                let place = frame.place(self.now);
                self.network
                    .bury(self.now, frame.tag(), place, Death::ConnectionClosed);
            }
            let cause = self.origin();
            self.server_closes(connection, cause);
        }
    }

    /// A frame was lost: nothing that follows it on its connection can be delivered in order.
    pub(in crate::sim) fn break_connection_of(&mut self, lost: &InFlight) {
        if !matches!(lost.body, Body::Closed(_) | Body::Wire(..))
            && let Some(wire) = lost.connection().and_then(|it| self.wires.get_mut(&it))
        {
            wire.torn = true;
        }
        self.break_wire_of(lost);
    }

    /// A frame, or the news that the other end has closed, arrives.
    pub(in crate::sim) fn arrive_over_connection(&mut self, message: InFlight) {
        let Some(connection) = message.connection() else {
            return;
        };
        let Some(wire) = self.wires.get(&connection).copied() else {
            return self.die(&message, Death::ConnectionClosed);
        };
        if wire.torn && !matches!(message.body, Body::Closed(_)) {
            self.reset(connection);
            return self.die(&message, Death::ConnectionClosed);
        }
        let lane = message.lane();
        match message.to {
            Endpoint::Server(server) => self.arrive_at_server(server, wire, message),
            Endpoint::Client(client) => self.arrive_at_client(client, wire, message),
        }
        self.network.advance_lane(self.now, lane, &mut self.queue);
    }

    fn arrive_at_server(&mut self, server: ServerId, wire: Wire, message: InFlight) {
        let up = self.nodes[server.position()].is_up();
        match message.body {
            Body::ToServer(..) | Body::Peer(_) if !up => {
                // The machine answers for the process that is not there.
                if let Some(connection) = message.connection() {
                    let cause = self.origin();
                    self.server_closes(connection, cause);
                }
                self.die(&message, Death::DeadServer);
            }
            Body::ToServer(..) | Body::Peer(_) if !wire.server_open => self.refuse_frame(&message),
            // TCP opens a connection only if the server's answer gets back, so the process never sees this handshake.
            Body::ToServer(_, ref frame)
                if frame.kind() == FrameKind::Connect
                    && self.network.is_cut(message.to, message.from) =>
            {
                self.die(&message, Death::ConnectionClosed);
            }
            Body::Peer(PeerMessage::System(message)) => {
                let client = wire.client;
                self.input(server, Input::Client { client, message });
            }
            Body::ToServer(connection, frame) => {
                let frame = *frame;
                self.input(server, Input::Frame { connection, frame });
            }
            Body::Closed(connection) => {
                self.forget_connection(connection);
                if up && wire.server_open {
                    self.input(server, Input::Disconnected(connection));
                }
            }
            _ => {}
        }
    }

    fn arrive_at_client(&mut self, client: ClientId, wire: Wire, message: InFlight) {
        if self.arrive_at_socket(wire, &message.body) {
            return;
        }
        if cfg!(feature = "zab") && self.drop_lost_reply(client, &message) {
            return;
        }
        match message.body {
            Body::ToClient(..) | Body::Peer(_) if !wire.client_open => self.refuse_frame(&message),
            Body::Peer(PeerMessage::System(message)) => {
                if let Some(input) = ClientInput::response(*message) {
                    self.reach_process(client, input);
                }
            }
            Body::ToClient(connection, frame) => {
                let frame = *frame;
                self.reach_process(client, ClientInput::frame(connection, frame));
            }
            Body::Closed(connection) => {
                self.forget_connection(connection);
                if wire.client_open
                    && let Some(machine) = self.clients.get(&client)
                {
                    self.reach_process(client, machine.program.disconnected(connection));
                }
            }
            _ => {}
        }
    }

    /// A frame reaches an end that is closed. That end says so again: what it said when it closed may be lost.
    fn refuse_frame(&mut self, late: &InFlight) {
        if let Some(connection) = late.connection()
            && !self.network.is_closing(connection, late.to)
        {
            let (ends, cause) = ([late.to, late.from], self.origin());
            self.send_over_wire(connection, ends, Body::Closed(connection), cause);
        }
        self.die(late, Death::ConnectionClosed);
    }

    /// Both ends are told that the connection is of no use any more.
    pub(in crate::sim) fn reset(&mut self, connection: ConnectionId) {
        let cause = self.origin();
        self.server_closes(connection, cause);
        self.client_closes(connection);
        if let Some(wire) = self.wires.get_mut(&connection) {
            // Each end is still to hear of it.
            (wire.client_open, wire.server_open) = (true, true);
        }
    }

    pub(in crate::sim) fn forget_connection(&mut self, connection: ConnectionId) {
        let Some(wire) = self.wires.get(&connection) else {
            return;
        };
        let ends = [Endpoint::Client(wire.client), Endpoint::Server(wire.server)];
        // The other end's own farewell may still be under way.
        let under_way = ends
            .iter()
            .any(|end| self.network.is_closing(connection, *end));
        if !under_way {
            self.wires.remove(&connection);
            for end in ends {
                self.network.clear_connection(connection, end);
            }
        }
    }

    /// Whether a connection can carry nothing any more, and its client will hear of that only by sending over it.
    pub fn is_silently_broken(&self, connection: ConnectionId) -> bool {
        let is_whole = |wire: &Wire| wire.server_open && !wire.torn;
        let tells_client = |message: &InFlight| {
            message.body == Body::Closed(connection)
                && matches!(message.to, Endpoint::Client(_))
                && message.loss.is_none()
        };
        !self.wires.get(&connection).is_some_and(is_whole)
            && !self.network.flying().any(tells_client)
    }

    /// The client at the other end of a server's connection.
    pub fn client_of(&self, connection: ConnectionId) -> Option<ClientId> {
        self.wires.get(&connection).map(|wire| wire.client)
    }
}
