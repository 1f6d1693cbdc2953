//! A small host for servers and clients: a clock, disks, and a network that can be split.
//!
//! It uses the public interface alone. Its disks never fail and its links have no bandwidth, so it makes no reports.
//! `wires` has its connections between servers.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::Protocol;
use super::wires::{Packet, Socket, Wire};
use crate::client::{self, Client, ClientFact};
use crate::dice::Dice;
use crate::ids::{ClientId, ConnectionId, Endpoint, ServerId};
use crate::random::Bits;
use crate::server::{
    self, ByProtocol, Clocks, Input, Output, RaftStart, Server, Start, Token, Write, ZabStart,
};
use crate::time::{Duration, Time};
use crate::zookeeper::{Ensemble, Members, Rules, Service};
use crate::{raft, zab};

pub(crate) const fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

const TICK: Duration = ms(100);

/// Every connection has the same latency, so it keeps its order.
pub(super) const LATENCY: Duration = ms(8);

/// The settings of a server, and what a new one of `voters` starts from.
pub(crate) fn founding(
    protocol: Protocol,
    voters: &[ServerId],
    rules: Rules,
) -> (server::Settings, Start) {
    let ensemble = Ensemble::founded(Members::new(voters.iter().copied(), []), false);
    let (replica, start) = match protocol {
        Protocol::Raft => {
            let start = RaftStart {
                configuration: raft::Configuration::new(voters.iter().copied(), []),
                ensemble,
                rules: raft::Rules::default(),
                durable: raft::Durable::default(),
            };
            (
                ByProtocol::Raft(raft::Settings::default()),
                Start::Raft(start),
            )
        }
        Protocol::Zab => {
            let configuration = zab::Configuration::new(voters.iter().copied(), []).unwrap();
            let start = ZabStart {
                rules: zab::Rules::default(),
                durable: zab::Durable::with_state(configuration, Service::of(ensemble, rules)),
            };
            (ByProtocol::Zab(zab::Settings::default()), Start::Zab(start))
        }
    };
    let settings = server::Settings {
        replica,
        tick: TICK,
        session_timeouts: (TICK * 2, TICK * 20),
        sweep: ms(1_000),
        superuser: None,
        service_rules: rules,
    };
    (settings, start)
}

#[derive(Clone, PartialEq)]
pub(super) enum Event {
    ServerTimer(ServerId, server::Timer),
    ClientTimer(ClientId, client::Timer),
    /// The disk has stored its oldest write.
    Stored(ServerId),
    Datagram(ServerId, ServerId, server::PeerMessage),
    Packet(Socket, Wire, Packet),
    ToServer(ConnectionId, Input),
    ToClient(ConnectionId, client::Input),
}

struct Machine {
    server: Option<Server>,
    disk: Start,
    unconfirmed: VecDeque<(Token, Write)>,
}

/// When an event is due, and how many were posted before it.
type Due = (Time, u64);

pub(crate) struct Host {
    pub(crate) dice: Dice,
    now: Time,
    settings: server::Settings,
    queue: BTreeMap<Due, Event>,
    posted: u64,
    machines: Vec<Machine>,
    clients: BTreeMap<ClientId, Client>,
    /// The ends of each connection that a client has ever opened, and whether its server may still use it.
    connections: BTreeMap<ConnectionId, (ClientId, ServerId, bool)>,
    /// The connections between servers that each end believes in, and whether they are up.
    pub(super) sockets: BTreeMap<Socket, (Wire, bool)>,
    /// One side of each partition.
    sides: Vec<BTreeSet<Endpoint>>,
    /// What waits in a connection for the partition to heal.
    stalled: Vec<(u64, Event)>,
    /// What the clients have seen, and the test has not yet taken.
    pub(crate) facts: VecDeque<(ClientId, ClientFact)>,
}

impl Host {
    pub(crate) fn new(protocol: Protocol, servers: u16, rules: Rules, seed: u64) -> Self {
        let voters: Vec<_> = (1..=servers).map(ServerId::new).collect();
        let (settings, disk) = founding(protocol, &voters, rules);
        let machine = |_| Machine {
            server: None,
            disk: disk.clone(),
            unconfirmed: VecDeque::new(),
        };
        let mut host = Self {
            dice: Dice::new(seed),
            now: Time::ZERO,
            settings,
            queue: BTreeMap::new(),
            posted: 0,
            machines: voters.iter().map(machine).collect(),
            clients: BTreeMap::new(),
            connections: BTreeMap::new(),
            sockets: BTreeMap::new(),
            sides: Vec::new(),
            stalled: Vec::new(),
            facts: VecDeque::new(),
        };
        host.mend();
        host
    }

    pub(crate) const fn now(&self) -> Time {
        self.now
    }

    pub(crate) fn ids(&self) -> Vec<ServerId> {
        (0..self.machines.len())
            .map(ServerId::from_position)
            .collect()
    }

    /// A server, while it runs.
    pub(crate) fn server(&self, id: ServerId) -> Option<&Server> {
        self.machines[id.position()].server.as_ref()
    }

    /// The servers that run.
    pub(crate) fn servers(&self) -> impl Iterator<Item = &Server> {
        self.machines
            .iter()
            .filter_map(|machine| machine.server.as_ref())
    }

    /// A client, unless it was killed.
    pub(crate) fn client(&self, id: ClientId) -> Option<&Client> {
        self.clients.get(&id)
    }

    /// Whether a client needs a new session.
    pub(crate) fn is_over(&self, id: ClientId) -> bool {
        self.client(id)
            .is_none_or(|client| client.state().is_over())
    }

    /// Starts a client with a new session, in place of any earlier one of its name.
    pub(crate) fn open(&mut self, id: ClientId, timeout: Duration) {
        self.kill(id);
        let settings = client::Settings {
            servers: self.ids(),
            first: None,
            shuffle: None,
            timeout,
            tick: TICK,
            read_only: false,
            connections: self.connections.len() as u64,
            session: None,
        };
        let mut out = Vec::new();
        let client = Client::start(id, settings, self.now, self.bits(), &mut out);
        self.clients.insert(id, client);
        self.carry_out_for_client(id, out);
    }

    /// A client falls silent for good.
    pub(crate) fn kill(&mut self, id: ClientId) {
        self.clients.remove(&id);
        self.cancel(|event| matches!(event, Event::ClientTimer(owner, _) if *owner == id));
    }

    pub(crate) fn tell(&mut self, id: ClientId, input: client::Input) {
        let (bits, mut out) = (self.bits(), Vec::new());
        if let Some(client) = self.clients.get_mut(&id) {
            client.step(self.now, bits, input, &mut out);
        }
        self.carry_out_for_client(id, out);
    }

    /// The disk keeps a random prefix of its unconfirmed writes, and the server's connections close.
    pub(crate) fn crash(&mut self, id: ServerId) {
        let machine = &mut self.machines[id.position()];
        machine.server = None;
        let kept = self.dice.below(machine.unconfirmed.len() as u64 + 1);
        for (_, write) in machine.unconfirmed.drain(..).take(kept as usize) {
            machine.disk.apply(&write);
        }
        self.cancel(|event| matches!(event, Event::ServerTimer(owner, _) | Event::Stored(owner) if *owner == id));
        self.hang_up_all(id);
        let own = self
            .connections
            .iter()
            .filter(|(_, (_, server, _))| *server == id);
        let own: Vec<_> = own.map(|(connection, _)| *connection).collect();
        for connection in own {
            self.close(connection);
        }
    }

    /// Boots a server from its disk, unless it runs.
    pub(crate) fn restart(&mut self, id: ServerId) {
        if self.server(id).is_some() {
            return;
        }
        let (disk, mut out) = (self.machines[id.position()].disk.clone(), Vec::new());
        let server = Server::boot(
            id,
            self.settings,
            disk,
            Clocks::at(self.now),
            self.bits(),
            &mut out,
        );
        self.machines[id.position()].server = Some(server.expect("it starts from its own disk"));
        self.carry_out_for_server(id, out);
    }

    /// Separates these from all others, in addition to the earlier partitions.
    pub(crate) fn partition(&mut self, side: impl IntoIterator<Item = Endpoint>) {
        self.sides.push(side.into_iter().collect());
    }

    pub(crate) fn heal(&mut self) {
        self.sides.clear();
        // Each event keeps its number, so it stays ahead of what follows it in its connection.
        for (number, event) in self.stalled.drain(..) {
            self.queue.insert((self.now, number), event);
        }
    }

    /// All faults end.
    pub(crate) fn mend(&mut self) {
        self.heal();
        self.ids().into_iter().for_each(|id| self.restart(id));
    }

    /// Lets the next event happen, if it is due by `until`. Otherwise the clock goes on to that time.
    pub(crate) fn step_until(&mut self, until: Time) -> bool {
        let Some(next) = self
            .queue
            .first_entry()
            .filter(|next| next.key().0 <= until)
        else {
            self.now = until;
            return false;
        };
        let ((due, number), event) = next.remove_entry();
        self.now = due;
        if !self.is_cut(&event) {
            self.handle(event);
        } else if !matches!(event, Event::Datagram(..)) {
            self.stalled.push((number, event));
        }
        true
    }

    fn is_cut(&self, event: &Event) -> bool {
        let ends: [Endpoint; 2] = match event {
            Event::Datagram(one, other, _) | Event::Packet((one, other, _), ..) => {
                [(*one).into(), (*other).into()]
            }
            Event::ToServer(connection, _) | Event::ToClient(connection, _) => {
                let (client, server, _) = self.connections[connection];
                [client.into(), server.into()]
            }
            Event::ServerTimer(..) | Event::ClientTimer(..) | Event::Stored(_) => return false,
        };
        (self.sides.iter()).any(|side| side.contains(&ends[0]) != side.contains(&ends[1]))
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::ServerTimer(id, timer) => self.step(id, Input::Timer(timer)),
            Event::ClientTimer(id, timer) => self.tell(id, client::Input::Timer(timer)),
            Event::Stored(id) => {
                let machine = &mut self.machines[id.position()];
                let (token, write) = machine.unconfirmed.pop_front().unwrap();
                machine.disk.apply(&write);
                self.step(id, Input::Stored(token));
            }
            Event::Datagram(from, to, message) => self.step(to, Input::Peer { from, message }),
            Event::Packet(socket, wire, packet) => self.receive(socket, wire, packet),
            Event::ToServer(connection, input) => match self.connections[&connection] {
                (_, id, true) if self.server(id).is_some() => self.step(id, input),
                _ => self.close(connection),
            },
            Event::ToClient(connection, input) => self.tell(self.connections[&connection].0, input),
        }
    }

    pub(super) fn step(&mut self, id: ServerId, input: Input) {
        let (bits, mut out) = (self.bits(), Vec::new());
        if let Some(server) = &mut self.machines[id.position()].server {
            server.step(Clocks::at(self.now), bits, input, &mut out);
        }
        self.carry_out_for_server(id, out);
    }

    fn carry_out_for_server(&mut self, id: ServerId, outputs: Vec<Output>) {
        for output in outputs {
            match output {
                Output::Send { to, message } => {
                    let latency = self.dice.span(4_000, 16_000);
                    self.post(latency, Event::Datagram(id, to, message));
                }
                Output::Connect { to, channel } => self.dial((id, to, channel)),
                Output::Disconnect { peer, channel } => self.hang_up((id, peer, channel)),
                Output::SendOver {
                    to,
                    channel,
                    message,
                } => self.send_over((id, to, channel), message),
                Output::SetTimer { timer, at } => {
                    self.set_timer(Event::ServerTimer(id, timer), Some(at));
                }
                Output::CancelTimer(timer) => self.set_timer(Event::ServerTimer(id, timer), None),
                Output::Persist { token, write } => {
                    self.machines[id.position()]
                        .unconfirmed
                        .push_back((token, write));
                    let latency = self.dice.span(500, 8_000);
                    self.post(latency, Event::Stored(id));
                }
                Output::Frame { connection, frame } => {
                    let input = client::Input::Frame { connection, frame };
                    self.post(LATENCY, Event::ToClient(connection, input));
                }
                Output::Close(connection) => self.close(connection),
                Output::Fact(_) => {}
            }
        }
    }

    fn carry_out_for_client(&mut self, id: ClientId, outputs: Vec<client::Output>) {
        for output in outputs {
            match output {
                client::Output::Open { connection, server } => {
                    self.connections.insert(connection, (id, server, true));
                }
                client::Output::Frame { connection, frame } => {
                    let input = Input::Frame { connection, frame };
                    self.post(LATENCY, Event::ToServer(connection, input));
                }
                client::Output::Close(connection) => {
                    self.post(
                        LATENCY,
                        Event::ToServer(connection, Input::Disconnected(connection)),
                    );
                }
                client::Output::SetTimer { timer, at } => {
                    self.set_timer(Event::ClientTimer(id, timer), Some(at));
                }
                client::Output::CancelTimer(timer) => {
                    self.set_timer(Event::ClientTimer(id, timer), None);
                }
                client::Output::Fact(fact) => self.facts.push_back((id, fact)),
            }
        }
    }

    /// The server's end of a client's connection closes.
    fn close(&mut self, connection: ConnectionId) {
        let (.., is_open) = self.connections.get_mut(&connection).unwrap();
        if std::mem::take(is_open) {
            let input = client::Input::Disconnected(connection);
            self.post(LATENCY, Event::ToClient(connection, input));
        }
    }

    /// Replaces the running timer of this kind, or cancels it.
    fn set_timer(&mut self, timer: Event, at: Option<Time>) {
        self.cancel(|event| *event == timer);
        if let Some(at) = at {
            self.post(at.since(self.now), timer);
        }
    }

    fn cancel(&mut self, is_meant: impl Fn(&Event) -> bool) {
        self.queue.retain(|_, event| !is_meant(event));
    }

    pub(super) fn post(&mut self, delay: Duration, event: Event) {
        self.posted += 1;
        self.queue.insert((self.now + delay, self.posted), event);
    }

    /// A number for a new connection between servers, higher than all earlier ones.
    pub(super) const fn next_wire(&self) -> Wire {
        self.posted
    }

    fn bits(&mut self) -> Bits {
        Bits(self.dice.below(u64::MAX))
    }
}
