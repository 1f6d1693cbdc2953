//! Starts the servers and clients of a service, and gives access to them.

use super::client::HostedClient;
use super::server::HostedServer;
use super::{AnyService, Boot, ClientEvent, ClientOutline, ClientStart, ClientState, Service};
use crate::contract::Log;
use crate::ids::{ClientId, ServerId};
use crate::machine::service_client::{AnyOperation, ServiceClient};
use crate::machine::{ClientInput, ClientProgram, Durable};
use crate::random::Bits;
use crate::sim::clients::ClientMachine;
use crate::sim::node::Occupant;
use crate::sim::{Impossible, Node, Opening, World, WorldFact};

impl Node {
    /// The server of a service, while it runs.
    pub(crate) fn server_of<S: Service>(&self) -> Option<&S::Server> {
        match &self.occupant {
            Some(Occupant::Hosted(process)) => Some(&process.downcast::<HostedServer<S>>()?.0),
            _ => None,
        }
    }

    /// What the disk of a service has confirmed.
    pub(crate) fn disk_of<S: Service>(&self) -> Option<&S::Disk> {
        match self.disk.image() {
            Durable::System(Log::Service(disk)) => disk.downcast(),
            _ => None,
        }
    }
}

impl ClientMachine {
    const fn hosted(&self) -> Option<&ServiceClient> {
        match &self.program {
            ClientProgram::Hosted(client) => Some(client),
            _ => None,
        }
    }
}

impl World {
    pub(in crate::sim) fn boot_service(&mut self, service: &AnyService, id: ServerId) {
        let boot = Boot {
            id,
            configuration: self.configuration_at_birth(id),
            settings: &self.settings,
        };
        let node = &mut self.nodes[id.position()];
        let mut outputs = Vec::new();
        node.occupant = Some(Occupant::Hosted((service.boot)(
            boot,
            node,
            self.now,
            &mut outputs,
        )));
        self.touch(id);
        self.carry_out(id, &mut outputs);
    }

    /// Starts a client process, in place of one that was killed or closed.
    pub(in crate::sim) fn open_service_client(
        &mut self,
        service: &AnyService,
        id: ClientId,
        opening: Opening,
    ) -> Result<(), Impossible> {
        if let Some(server) = opening.server {
            self.check_server(server)?;
        }
        if self.check_client(id).is_ok() {
            return Err(Impossible::ClientRuns(id));
        }
        self.begin_act();
        self.tell(None, WorldFact::ClientStarted { client: id });
        self.boot_service_client(service, id, opening);
        Ok(())
    }

    /// Starts a client process within the present event.
    pub(in crate::sim) fn boot_service_client(
        &mut self,
        service: &AnyService,
        id: ClientId,
        opening: Opening,
    ) {
        let machine = self.clients.get(&id);
        let mut random = machine.map_or_else(|| self.client_stream(id), |it| it.random.clone());
        let earlier = machine.and_then(ClientMachine::hosted);
        let (incarnation, opened) = earlier.map_or((0, 0), |it| (it.incarnation + 1, it.opened));
        let start = ClientStart {
            id,
            servers: self.nodes.iter().map(Node::id).collect(),
            first: opening.server,
            timeout: opening.timeout,
            connections: opened,
            incarnation,
            settings: &self.settings,
        };
        let mut outputs = Vec::new();
        let process = (service.start_client)(start, self.now, Bits(random.draw()), &mut outputs);
        let mut client = ServiceClient {
            process,
            incarnation,
            opened,
            open: Vec::new(),
        };
        client.track_connections(&outputs);
        let timers = self.settings.protocol.spec().client_timers;
        let machine = ClientMachine::new(ClientProgram::Hosted(client), timers, random);
        self.clients.insert(id, machine);
        for output in outputs {
            self.carry_out_for_client(id, output);
        }
    }

    /// Gives a client an operation. A client that has never run is started first.
    pub(crate) fn submit<S: Service>(
        &mut self,
        id: ClientId,
        operation: S::Operation,
    ) -> Result<(), Impossible> {
        self.instruct_client(id, ClientEvent::Operation(AnyOperation::new(operation)))
    }

    /// Passes an instruction of the application to the client of a service.
    pub(crate) fn instruct_client(
        &mut self,
        id: ClientId,
        event: ClientEvent,
    ) -> Result<(), Impossible> {
        let named = match &event {
            ClientEvent::Connect(server) => std::slice::from_ref(server),
            ClientEvent::Servers(servers) => servers,
            _ => &[],
        };
        named.iter().try_for_each(|it| self.check_server(*it))?;
        let may_start = matches!(event, ClientEvent::Operation(_) | ClientEvent::Servers(_));
        if may_start && !self.clients.contains_key(&id) {
            self.start_client(id, named.first().copied(), None)?;
        }
        self.check_client(id)?;
        self.begin_act();
        self.ask_process(id, ClientInput::Hosted(event));
        Ok(())
    }

    /// How a suggestion names a client, which may not exist until the suggestion is followed.
    pub(crate) fn introduce_client(&self, id: ClientId) -> String {
        match self.clients.get(&id) {
            Some(_) => id.to_string(),
            None => format!("a new client, {id}"),
        }
    }

    /// The clients of any service, A first.
    pub(crate) fn service_clients(&self) -> impl Iterator<Item = (ClientId, &ServiceClient)> {
        self.clients
            .iter()
            .filter_map(|(id, machine)| Some((*id, machine.hosted()?)))
    }

    /// The clients of one service, A first. A killed client keeps its last state.
    pub(crate) fn clients_of<S: Service>(&self) -> impl Iterator<Item = (ClientId, &S::Client)> {
        self.service_clients()
            .filter_map(|(id, client)| Some((id, &client.process.downcast::<HostedClient<S>>()?.0)))
    }

    /// One client of a service.
    pub(crate) fn client_in<S: Service>(&self, id: ClientId) -> Option<&S::Client> {
        let process = &self.clients.get(&id)?.hosted()?.process;
        Some(&process.downcast::<HostedClient<S>>()?.0)
    }

    /// The state of the client of a service. A killed client counts as closed.
    pub(crate) fn client_outline(&self, id: ClientId) -> Option<ClientOutline> {
        let machine = self.clients.get(&id)?;
        let mut outline = machine.hosted()?.process.get().outline();
        if machine.killed {
            (outline.state, outline.server) = (ClientState::Closed, None);
        }
        Some(outline)
    }

    /// The latest operations of the client of a service, oldest first.
    pub(crate) fn client_operations(&self, id: ClientId) -> Vec<super::OperationOutline> {
        let client = self.clients.get(&id).and_then(ClientMachine::hosted);
        client.map_or_else(Vec::new, |client| client.process.get().operations())
    }

    pub(crate) fn answered_operation(
        &self,
        id: ClientId,
        number: u64,
    ) -> Option<(super::OperationOutline, Option<u64>)> {
        let client = self.clients.get(&id)?.hosted()?;
        client.process.get().answered(number)
    }

    pub(crate) fn is_client_killed(&self, id: ClientId) -> bool {
        self.clients.get(&id).is_some_and(|it| it.killed)
    }

    pub(crate) fn is_client_paused(&self, id: ClientId) -> bool {
        self.clients.get(&id).is_some_and(ClientMachine::is_paused)
    }

    /// Whether a client has yet to read what arrived while it was paused.
    pub(crate) fn has_unread_input(&self, id: ClientId) -> bool {
        let client = self.clients.get(&id);
        client.is_some_and(|client| client.standstill.unread().next().is_some())
    }

    /// How often the client of a service has been started again.
    pub(crate) fn client_incarnation(&self, id: ClientId) -> u64 {
        let client = self.clients.get(&id).and_then(ClientMachine::hosted);
        client.map_or(0, |it| it.incarnation)
    }
}
