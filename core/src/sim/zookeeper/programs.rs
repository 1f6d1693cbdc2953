//! Programs outside the simulation as clients of ZooKeeper's service: their traffic, and the faults aimed at them.

use super::clients::{ClientNode, count_on_after};
use crate::arrange::ArrangeClient;
use crate::arrange::ArrangeServer;
use crate::client::{self, Client, Handshake, Input, Output, State, Timer};
use crate::ids::{ClientId, ServerId};
use crate::inspect::InspectClient;
use crate::machine::{ClientInput, ClientProgram};
use crate::sim::Arrangement;
use crate::sim::clients::ClientMachine;
use crate::sim::network::in_flight::{Body, Death, InFlight};
use crate::sim::node::Occupant;
use crate::sim::{Impossible, World};
use crate::spec::Ability;
use crate::time::Time;
use crate::zookeeper::frame::ToClient;

impl World {
    /// No event happens before this time, unless a command causes one.
    pub fn next_event_at(&self) -> Option<Time> {
        self.queue.next_at()
    }

    /// The stand-in of a program that is still there.
    fn program(&self, id: ClientId) -> Result<&Client, Impossible> {
        self.check_client(id)?;
        let process = self.client(id).map(ClientNode::process);
        process
            .filter(|it| it.is_program())
            .ok_or(Impossible::NotAProgram(id))
    }

    /// Refuses to make a running program do something, because its own code decides what it does.
    pub(crate) fn check_simulated(
        &self,
        id: ClientId,
        name: &'static str,
    ) -> Result<(), Impossible> {
        if self.client(id).is_some_and(|it| it.process().is_program()) {
            return Err(Impossible::IsAProgram { client: id, name });
        }
        Ok(())
    }

    /// A program opens a connection. It takes the name, unless a running client with another session has it.
    pub(crate) fn connect_program(
        &mut self,
        id: ClientId,
        server: ServerId,
        handshake: Handshake,
    ) -> Result<(), Impossible> {
        self.check_ability(Ability::Znodes, "a program")?;
        self.check_server(server)?;
        let running = self.client(id).filter(|it| it.is_live());
        match running.map(ClientNode::process) {
            Some(it) if it.is_program() && it.session() == handshake.session => {}
            Some(_) => return Err(Impossible::ClientRuns(id)),
            None => self.add_program(id, server, handshake),
        }
        self.step_program(id, |client, now, out| {
            client.connect_program(now, server, handshake, out);
        });
        Ok(())
    }

    fn add_program(&mut self, id: ClientId, server: ServerId, handshake: Handshake) {
        let earlier = self.client(id).map(ClientNode::process);
        let settings = client::Settings {
            servers: vec![server],
            first: None,
            shuffle: None,
            timeout: handshake.timeout,
            tick: self.settings.tick,
            read_only: handshake.read_only,
            connections: earlier.map_or(0, Client::connections_opened),
            session: handshake.session,
        };
        let program = ClientProgram::Service {
            client: Box::new(Client::for_program(id, settings, earlier, self.now)),
            xid_offsets: Vec::new(),
        };
        let mut machine = ClientMachine::new(program, Timer::ALL.len(), self.client_stream(id));
        // Under Raft an xid that the session has used marks a repeated write. Its earlier holder may be forgotten.
        if handshake.session.is_some()
            && let Some(last) = self.clients().map(|it| it.1.process().highest_xid()).max()
        {
            count_on_after(&mut machine, last);
        }
        self.clients.insert(id, machine);
    }

    fn step_program(
        &mut self,
        id: ClientId,
        step: impl FnOnce(&mut Client, Time, &mut Vec<Output>),
    ) {
        self.begin_act();
        let mut out = Vec::new();
        if let Some(ClientProgram::Service { client, .. }) =
            self.clients.get_mut(&id).map(|it| &mut it.program)
        {
            step(client, self.now, &mut out);
        }
        for output in out {
            self.carry_out_for_client(id, output.into());
        }
    }

    /// A connected program sends a request, a ping or its wish to close the session.
    pub(crate) fn send_for_program(
        &mut self,
        id: ClientId,
        input: Input,
    ) -> Result<(), Impossible> {
        if self.program(id)?.state() != State::Connected {
            return Err(Impossible::NotConnected(id));
        }
        self.check_input(&input)?;
        self.begin_act();
        self.step_client(id, ClientInput::Service(input));
        Ok(())
    }

    /// A program closes its connection.
    pub(crate) fn disconnect_program(&mut self, id: ClientId) -> Result<(), Impossible> {
        self.program(id)?;
        self.step_program(id, Client::disconnect_program);
        Ok(())
    }

    /// A program is taken to be gone, so that another can have its name.
    pub(crate) fn forget_program(&mut self, id: ClientId) -> Result<(), Impossible> {
        self.disconnect_program(id)?;
        if let Some(machine) = self.clients.get_mut(&id) {
            machine.killed = true;
        }
        Ok(())
    }

    /// The leader ends a program's session, as if its timeout had passed.
    pub(crate) fn expire_program(
        &mut self,
        id: ClientId,
        leader: ServerId,
    ) -> Result<(), Impossible> {
        let session = self.program(id)?.session();
        let session = session.ok_or(Impossible::NoSessionToTakeOver(id))?.session;
        self.check_awake(leader)?;
        let server = self.server(leader).filter(|it| it.leads());
        let server = server.ok_or(Impossible::NoLeader)?;
        // A session that the leader has yet to apply stands in its log, before the entry that ends it.
        if server.knows_all_sessions() && server.service().session(session).is_none() {
            return Err(Impossible::SessionExpired(id));
        }
        self.begin_act();
        self.tell_arranged(Arrangement::SessionExpired { client: id, leader });
        let node = &mut self.nodes[leader.position()];
        let (clocks, mut outputs) = (node.clock.read(self.now), Vec::new());
        if let Some(Occupant::Server(hosted)) = &mut node.occupant {
            hosted.call(&mut outputs, |server, out| {
                server.expire_session(clocks, session, out);
            });
        }
        self.touch(leader);
        self.carry_out(leader, &mut outputs);
        Ok(())
    }

    /// Arranges the loss of one reply: the next to `verb`, or to any write, with a path that starts with `prefix`.
    /// The program need not be connected yet.
    pub(crate) fn lose_reply(
        &mut self,
        id: ClientId,
        verb: Option<&'static str>,
        prefix: &str,
        in_multi: bool,
    ) {
        self.begin_act();
        self.network
            .lost_replies()
            .insert(id, (verb, prefix.into(), in_multi));
        self.tell_arranged(Arrangement::LoseReply { client: id, verb });
    }

    /// Drops an arriving reply if its loss was arranged. A connection cannot skip a frame, so it breaks.
    pub(in crate::sim) fn drop_lost_reply(&mut self, id: ClientId, message: &InFlight) -> bool {
        let Body::ToClient(connection, frame) = &message.body else {
            return false;
        };
        let Some((verb, prefix, in_multi)) = self.network.lost_replies().get(&id).cloned() else {
            return false;
        };
        let process = self.client(id).map(ClientNode::process);
        let process = process.filter(|it| it.is_program() && it.connection() == Some(*connection));
        let awaited = process.and_then(Client::awaited);
        let is_meant = awaited.is_some_and(|request| request.fits(verb, &prefix, in_multi));
        if !is_meant || !matches!(**frame, ToClient::Reply { .. }) {
            return false;
        }
        self.network.lost_replies().remove(&id);
        self.die(message, Death::Dropped);
        self.reset(*connection);
        true
    }
}
