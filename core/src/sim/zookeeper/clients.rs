//! ZooKeeper's clients in the world: how they start, what they can be asked, and what an onlooker sees of them.

use crate::server::ServerFact;
use std::collections::BTreeMap;

use crate::client::{self, Client, Input, State, Timer};
use crate::ids::{ClientId, ConnectionId, Endpoint, ServerId};
use crate::machine::{ClientInput, ClientProgram};
use crate::random::{Bits, Random, Stream};
use crate::sim::clients::ClientMachine;
use crate::sim::{Impossible, Node, World, WorldFact};
use crate::spec::Ability;
use crate::time::Duration;
use crate::zookeeper::frame::{Credentials, ToClient};
use crate::zookeeper::{Request, SessionId, WatchEvent, Xid, negotiate};

/// How many sessions the world remembers that restarted clients have left behind.
const FORMER_SESSIONS: usize = 32;

/// A client of ZooKeeper's service on its machine, as an onlooker sees it.
#[derive(Clone, Copy, Debug)]
pub struct ClientNode<'a> {
    machine: &'a ClientMachine,
    process: &'a Client,
    xid_offsets: &'a [(u64, i32)],
}

/// What a client says when it starts.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Opening {
    /// The server it tries first; a random one otherwise.
    pub server: Option<ServerId>,
    /// The session timeout it asks for; otherwise as the settings say.
    pub timeout: Option<Duration>,
    /// Whether it accepts a read-only server.
    pub read_only: bool,
    /// The client with whose session it goes on, because it knows id and password.
    pub session_of: Option<ClientId>,
}

/// Where a client's connection leads.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Reach {
    /// The server.
    pub server: ServerId,
    /// The connection.
    pub connection: ConnectionId,
}

impl<'a> ClientNode<'a> {
    fn of(machine: &'a ClientMachine) -> Option<Self> {
        let ClientProgram::Service {
            client,
            xid_offsets,
        } = &machine.program
        else {
            return None;
        };
        Some(Self {
            machine,
            process: client,
            xid_offsets,
        })
    }

    /// The client library, with everything that it believes.
    pub const fn process(self) -> &'a Client {
        self.process
    }

    /// The number of an operation within its session.
    pub fn xid_of(self, operation: u64) -> Option<Xid> {
        let offset = self
            .xid_offsets
            .iter()
            .rfind(|(first, _)| *first <= operation);
        let number = i32::try_from(operation).ok()?;
        Some(Xid::new(number + offset.map_or(0, |(_, offset)| *offset)))
    }

    /// Its session, and the number of the last request that it made there.
    fn last_request(self) -> Option<(SessionId, Xid)> {
        let session = self.process.session()?;
        Some((session.session, self.process.last_xid()))
    }

    /// Whether the process was killed.
    pub const fn is_killed(self) -> bool {
        self.machine.killed
    }

    /// Whether the process is paused.
    pub fn is_paused(self) -> bool {
        self.machine.is_paused()
    }

    /// The events that wait in the socket of a paused process.
    pub(crate) fn unread_events(self) -> impl Iterator<Item = &'a WatchEvent> {
        let unread = self.machine.standstill.unread();
        unread.filter_map(|input| match input {
            ClientInput::Service(Input::Frame {
                frame: ToClient::Event { event, .. },
                ..
            }) => Some(event),
            _ => None,
        })
    }

    /// Whether the process runs, and has a session or tries to open one.
    pub(super) fn is_live(self) -> bool {
        !self.is_killed() && !self.process.state().is_over()
    }
}

/// Lets a client number its next requests after `last`.
pub(super) fn count_on_after(machine: &mut ClientMachine, last: Xid) {
    if let ClientProgram::Service {
        client,
        xid_offsets,
    } = &mut machine.program
    {
        xid_offsets.extend(client.count_on(last));
    }
}

impl World {
    /// The clients of ZooKeeper's service, A first.
    pub fn clients(&self) -> impl Iterator<Item = (ClientId, ClientNode<'_>)> {
        let machines = self.clients.iter();
        machines.filter_map(|(id, machine)| Some((*id, ClientNode::of(machine)?)))
    }

    /// A client of ZooKeeper's service, once it has been started.
    pub fn client(&self, id: ClientId) -> Option<ClientNode<'_>> {
        ClientNode::of(self.clients.get(&id)?)
    }

    /// Starts a client process that opens a session; one that was killed, or whose session is over,
    /// is started anew.
    pub fn start_client(
        &mut self,
        id: ClientId,
        server: Option<ServerId>,
        timeout: Option<Duration>,
    ) -> Result<(), Impossible> {
        self.open_client(
            id,
            Opening {
                server,
                timeout,
                ..Opening::default()
            },
        )
    }

    /// The same, with everything that a client can say when it starts.
    pub fn open_client(&mut self, id: ClientId, opening: Opening) -> Result<(), Impossible> {
        let Opening {
            server,
            timeout,
            read_only,
            session_of,
        } = opening;
        let protocol = self.settings.protocol;
        if let Some(service) = protocol.service() {
            return self.open_service_client(service, id, opening);
        }
        if protocol.system().is_some() {
            return Err(Impossible::NoSuchClientInSystem(id));
        }
        if let Some(server) = server {
            self.check_server(server)?;
        }
        if self.client(id).is_some_and(ClientNode::is_live) {
            return Err(Impossible::ClientRuns(id));
        }
        let session = session_of.map(|other| self.session_of(other)).transpose()?;
        let timeout = timeout.unwrap_or(self.settings.session_timeout);
        self.begin_act();
        self.tell(
            None,
            match session_of {
                Some(from) => WorldFact::SessionTakenOver { client: id, from },
                None => WorldFact::ClientStarted { client: id },
            },
        );
        let earlier = self.client(id);
        let left = earlier.and_then(ClientNode::last_request);
        let connections = earlier.map_or(0, |it| it.process.connections_opened());
        let mut random =
            earlier.map_or_else(|| self.client_stream(id), |it| it.machine.random.clone());
        let order = Stream::ServerOrder {
            client: id.position() as u8,
            connections,
        };
        let settings = client::Settings {
            servers: (1..=self.servers()).map(ServerId::new).collect(),
            first: server,
            shuffle: (self.settings.shuffle_servers)
                .then(|| Random::new(self.settings.seed, order)),
            timeout,
            tick: self.settings.tick,
            read_only,
            connections,
            session,
        };
        let mut out = Vec::new();
        let draw = Bits(random.draw());
        let program = ClientProgram::Service {
            client: Box::new(Client::start_with(
                id,
                settings,
                self.connect_timeout(),
                self.now,
                draw,
                &mut out,
            )),
            xid_offsets: Vec::new(),
        };
        let machine = ClientMachine::new(program, Timer::ALL.len(), random);
        self.clients.insert(id, machine);
        if let Some((session, last)) = left {
            self.count_on_from(session, last);
            let former = &mut self.past.former_sessions;
            former.push((session, id));
            former.drain(..former.len().saturating_sub(FORMER_SESSIONS));
        }
        if let Some(session) = session {
            self.count_on(id, session.session);
        }
        for output in out {
            self.carry_out_for_client(id, output.into());
        }
        Ok(())
    }

    const fn connect_timeout(&self) -> client::ConnectTimeout {
        if self.settings.behaviour_14 {
            client::ConnectTimeout::SilenceLimit
        } else if self.settings.quick_reconnect {
            client::ConnectTimeout::Shared
        } else {
            client::ConnectTimeout::Opening
        }
    }

    /// A client that can live to see its session opened.
    pub(crate) fn check_patience(
        &self,
        client: ClientId,
        timeout: Duration,
    ) -> Result<(), Impossible> {
        let granted = negotiate(timeout, self.settings.tick);
        let patience = self
            .connect_timeout()
            .for_opening(granted, self.nodes.len());
        let answer = self.least_handshake(client);
        if answer < patience {
            return Ok(());
        }
        Err(Impossible::TooImpatient {
            client,
            answer,
            patience,
        })
    }

    /// How long a client waits at least until the leader has committed that its session is open or goes on.
    fn least_handshake(&self, client: ClientId) -> Duration {
        let ids = || self.nodes.iter().map(|node| Endpoint::from(node.id()));
        let pairs = ids().flat_map(|one| ids().map(move |other| (one, other)));
        let latencies = pairs
            .filter(|(one, other)| one != other)
            .map(|(one, other)| self.network.link(one, other).latency.0);
        let decides_alone = |node: &Node| {
            let known = self.configuration_of(node.id());
            known.is_some_and(|known| known.voters().len() == 1)
        };
        let others = match latencies.min() {
            Some(quickest) if !self.nodes.iter().any(decides_alone) => quickest * 2,
            _ => Duration::ZERO,
        };
        self.network.latency_between(client.into(), client.into()).0 * 2 + others
    }

    /// The session of a client, which another may go on with.
    fn session_of(&self, id: ClientId) -> Result<Credentials, Impossible> {
        let process = self.client(id).map(ClientNode::process);
        let known = process.and_then(Client::session);
        known.ok_or(Impossible::NoSessionToTakeOver(id))
    }

    /// A client begins to use a session: its requests are numbered after those of all other processes
    /// that have used the session.
    fn count_on(&mut self, id: ClientId, session: SessionId) {
        let others = self.clients().filter(|(other, _)| *other != id);
        let requests = others.filter_map(|(_, node)| node.last_request());
        let last = requests
            .filter(|(of, _)| *of == session)
            .map(|(_, last)| last);
        if let Some(last) = last.max()
            && let Some(machine) = self.clients.get_mut(&id)
        {
            count_on_after(machine, last);
        }
    }

    /// A process is gone whose last request in `session` had the number `last`. The processes that share
    /// the session remember the number, because nobody else does.
    fn count_on_from(&mut self, session: SessionId, last: Xid) {
        for machine in self.clients.values_mut() {
            let request = ClientNode::of(machine).and_then(ClientNode::last_request);
            if request.is_some_and(|(of, _)| of == session) {
                count_on_after(machine, last);
            }
        }
    }

    /// Gives a running client something to do: an operation, a move, the end of its session.
    pub fn tell_client(&mut self, id: ClientId, input: Input) -> Result<(), Impossible> {
        self.client(id).ok_or(Impossible::NoSuchClient(id))?;
        self.check_client(id)?;
        self.check_simulated(id, "client")?;
        self.check_input(&input)?;
        self.begin_act();
        self.ask_process(id, ClientInput::Service(input));
        Ok(())
    }

    /// The same; a client that nobody has started yet is started by it.
    pub fn ask_client(&mut self, id: ClientId, input: Input) -> Result<(), Impossible> {
        self.check_input(&input)?;
        if self.client(id).is_none() && self.settings.protocol.service().is_none() {
            self.start_client(id, None, None)?;
        }
        self.tell_client(id, input)
    }

    /// What some client could do here.
    pub(super) fn check_input(&self, input: &Input) -> Result<(), Impossible> {
        match input {
            Input::MoveTo(server) => self.check_server(*server),
            Input::Servers(servers) => servers.iter().try_for_each(|it| self.check_server(*it)),
            Input::Request(Request::Reconfig(change)) => {
                for server in change.coming() {
                    self.check_server(server)?;
                }
                Ok(())
            }
            Input::Request(Request::Linearizable(_)) => {
                self.check_ability(Ability::ReadIndex, "a linearizable read")
            }
            _ => Ok(()),
        }
    }

    /// Refuses a client whose session is over.
    pub(in crate::sim) fn check_session(&self, id: ClientId) -> Result<(), Impossible> {
        match self.client(id).map(|node| node.process.state()) {
            Some(State::Expired) => Err(Impossible::SessionExpired(id)),
            Some(State::Closed) => Err(Impossible::SessionClosed(id)),
            Some(State::AuthFailed) => Err(Impossible::ClientDenied(id)),
            _ => Ok(()),
        }
    }

    /// If this input gives a client a session that other clients have used, the client continues their xids.
    pub(in crate::sim) fn share_session(&mut self, id: ClientId, input: &ClientInput) {
        if let ClientInput::Service(Input::Frame { frame, .. }) = input
            && let ToClient::Connected { session, .. } = frame
        {
            self.count_on(id, session.session);
        }
    }

    /// Where a client's connection leads, as the client believes.
    pub fn reach_of(&self, client: ClientId) -> Option<Reach> {
        let process = self.client(client)?.process();
        process.connection().map(|connection| Reach {
            server: process.server(),
            connection,
        })
    }

    /// The sessions that restarted clients have left behind and that no client has taken over, the oldest first.
    pub(crate) fn former_sessions(&self) -> impl Iterator<Item = (SessionId, ClientId)> {
        self.past
            .former_sessions
            .iter()
            .copied()
            .filter(|(former, _)| {
                let mut held = self.clients().filter_map(|(_, node)| node.last_request());
                held.all(|(session, _)| session != *former)
            })
    }

    /// The client that has left this session behind.
    pub(crate) fn former_owner(&self, session: SessionId) -> Option<ClientId> {
        let mut all = self.former_sessions();
        all.find_map(|(former, client)| (former == session).then_some(client))
    }

    /// All clients by the session that they hold.
    pub fn clients_by_session(&self) -> BTreeMap<SessionId, ClientId> {
        let (clients, mut all) = (self.clients(), BTreeMap::new());
        all.extend(clients.filter_map(|(id, node)| Some((node.process.session()?.session, id))));
        all
    }

    pub(in crate::sim) fn note_expiry(&mut self, server: ServerId, fact: &crate::machine::Fact) {
        /// The story shows far fewer rows than this.
        const REMEMBERED: usize = 256;
        /// A sentence names so many znodes at most.
        const MAX_NAMED: usize = 3;
        let crate::machine::Fact::Server(fact) = fact else {
            return;
        };
        if let ServerFact::SessionSilent { session } = fact
            && let Some(leader) = self.server(server)
            && let owned = leader.service().tree().ephemerals(*session)
            && let mut paths = owned.take(MAX_NAMED + 1).cloned().collect::<Vec<_>>()
            && !paths.is_empty()
        {
            if paths.len() > MAX_NAMED {
                paths.clear();
            }
            self.past.silent_owners.push_front((*session, paths.into()));
            if self.past.silent_owners.len() > REMEMBERED {
                self.past.silent_owners.pop_back();
            }
        } else if let ServerFact::SessionExpired { session } = fact
            && !self.has_expired(*session)
        {
            let known = self.clients_by_session();
            self.past.expired.push(*session);
            self.past
                .expired
                .retain(|session| known.contains_key(session));
        }
    }

    /// Whether a server has applied the expiry of a session that a client still has.
    pub(crate) fn has_expired(&self, session: SessionId) -> bool {
        self.past.expired.contains(&session)
    }
}
