//! Three ZooKeeper servers run Zab, without the simulator. Client A's ephemeral znode outlives a crashed leader.
//! Then A crashes, its session expires, and client B's watch fires.
//!
//! ```text
//! cargo run -p quorumscope-core --example zookeeper
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;

use quorumscope_core::client::{self, Client, ClientFact};
use quorumscope_core::explain::Explain;
use quorumscope_core::ids::{ClientId, ConnectionId, ServerId};
use quorumscope_core::random::{Bits, Random, Stream};
use quorumscope_core::server::{
    self, ByProtocol, Clocks, Fact, Input, Output, Server, Start, ZabStart,
};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zab::{self, Channel};
use quorumscope_core::zookeeper::{CreateMode, EventKind, Request, Rules, WatchEvent};

const IDS: [ServerId; 3] = [ServerId::new(1), ServerId::new(2), ServerId::new(3)];
const TICK: Duration = Duration::from_millis(100);
const SESSION_TIMEOUT: Duration = Duration::from_secs(2);
const PATH: &str = "/worker";

/// One end of a connection between servers: its owner, the peer, and the connection's purpose.
type Socket = (ServerId, ServerId, Channel);

/// The two ends name a channel differently: a follower's `ToLeader` is the leader's `ToLearner`.
fn other_end((id, peer, channel): Socket) -> Socket {
    (peer, id, channel.other_end())
}

#[derive(PartialEq)]
enum Event {
    Server(ServerId, Input),
    Client(ClientId, client::Input),
    Dial(Socket),
    /// An input for the socket's owner, which is lost if the owner closes the socket first.
    Receive(Socket, Input),
}

/// The clock and the network, which servers and clients do not own. A crashed machine simply falls silent.
struct Host {
    now: Time,
    random: Random,
    queue: Vec<(Time, Event)>,
    servers: BTreeMap<ServerId, Server>,
    clients: BTreeMap<ClientId, Client>,
    sockets: BTreeSet<Socket>,
    connections: BTreeMap<ConnectionId, (ClientId, ServerId)>,
    notifications: Vec<(ClientId, WatchEvent)>,
}

fn main() -> Result<(), Box<dyn Error>> {
    let mut host = Host::boot()?;
    host.run();
    let owner = host.start_client('A', Request::create(PATH, None, CreateMode::Ephemeral));
    host.run();
    let (path, watch) = (PATH.into(), true);
    let watcher = host.start_client('B', Request::Exists { path, watch });
    host.run();
    assert_eq!(host.copies(), 3);

    let leader = host.leader().ok_or("no leader was elected")?;
    println!("-- The leader {leader} crashes.");
    host.servers.remove(&leader);
    host.run();
    let leader = host.leader().ok_or("no new leader was elected")?;
    assert_eq!(host.copies(), 2);
    assert_eq!(host.notifications, []);

    println!("-- {leader} leads, and {PATH} still exists. Now {owner} crashes.");
    host.clients.remove(&owner);
    host.run();
    assert_eq!(host.copies(), 0);
    let (kind, path) = (EventKind::NodeDeleted, PATH.into());
    assert_eq!(host.notifications, [(watcher, WatchEvent { kind, path })]);
    Ok(())
}

impl Host {
    fn boot() -> Result<Self, Box<dyn Error>> {
        let mut host = Self {
            now: Time::ZERO,
            random: Random::new(1, Stream::Workload),
            queue: Vec::new(),
            servers: BTreeMap::new(),
            clients: BTreeMap::new(),
            sockets: BTreeSet::new(),
            connections: BTreeMap::new(),
            notifications: Vec::new(),
        };
        let settings = server::Settings {
            replica: ByProtocol::Zab(zab::Settings::default()),
            tick: TICK,
            session_timeouts: (TICK * 2, TICK * 20),
            sweep: Duration::from_secs(60),
            superuser: None,
            service_rules: Rules::default(),
        };
        for id in IDS {
            let start = Start::Zab(ZabStart::new(&IDS)?);
            let (bits, mut out) = (Bits(host.random.draw()), Vec::new());
            let server = Server::boot(id, settings, start, Clocks::at(host.now), bits, &mut out)?;
            host.servers.insert(id, server);
            host.carry_out_for_server(id, out);
        }
        Ok(host)
    }

    /// Starts a client, which sends the request once it has a session.
    fn start_client(&mut self, letter: char, request: Request) -> ClientId {
        let id = ClientId::from_letter(letter).expect("the name is a capital letter");
        let settings = client::Settings {
            servers: IDS.to_vec(),
            first: self.leader(),
            shuffle: Some(Random::new(self.random.draw(), Stream::Workload)),
            timeout: SESSION_TIMEOUT,
            tick: TICK,
            read_only: false,
            connections: 0,
            session: None,
        };
        let (bits, mut out) = (Bits(self.random.draw()), Vec::new());
        let client = Client::start(id, settings, self.now, bits, &mut out);
        self.clients.insert(id, client);
        self.carry_out_for_client(id, out);
        self.post(Event::Client(id, request.into()));
        id
    }

    /// Runs long enough for a silent session to expire. Time jumps to each event, where a real host would sleep.
    fn run(&mut self) {
        let end = self.now + SESSION_TIMEOUT + SESSION_TIMEOUT;
        while self.now < end {
            // The sort is stable, so each connection keeps its order, as Zab requires.
            self.queue.sort_by_key(|(due, _)| *due);
            let (due, event) = self.queue.remove(0);
            self.now = due;
            let bits = Bits(self.random.draw());
            match event {
                Event::Server(id, input) | Event::Receive((id, ..), input) => {
                    if let Some(server) = self.servers.get_mut(&id) {
                        let mut out = Vec::new();
                        server.step(Clocks::at(due), bits, input, &mut out);
                        self.carry_out_for_server(id, out);
                    }
                }
                Event::Client(id, input) => {
                    if let Some(client) = self.clients.get_mut(&id) {
                        let mut out = Vec::new();
                        client.step(due, bits, input, &mut out);
                        self.carry_out_for_client(id, out);
                    }
                }
                Event::Dial(socket) => self.connect(socket),
            }
        }
    }

    fn carry_out_for_server(&mut self, id: ServerId, outputs: Vec<Output>) {
        let timeout = |timer| Event::Server(id, Input::Timer(timer));
        for output in outputs {
            match output {
                Output::Connect { to, channel } => self.post(Event::Dial((id, to, channel))),
                Output::Disconnect { peer, channel } => self.close((id, peer, channel)),
                Output::SendOver {
                    to,
                    channel,
                    message,
                } => {
                    let socket = other_end((id, to, channel));
                    if self.sockets.contains(&socket) {
                        self.post(Event::Receive(socket, Input::Peer { from: id, message }));
                    }
                }
                Output::Frame { connection, frame } => {
                    self.send_to_client(connection, client::Input::Frame { connection, frame });
                }
                Output::Close(connection) => {
                    self.send_to_client(connection, client::Input::Disconnected(connection));
                    self.connections.remove(&connection);
                }
                Output::SetTimer { timer, at } => self.set_timer(timeout(timer), Some(at)),
                Output::CancelTimer(timer) => self.set_timer(timeout(timer), None),
                // No server restarts here, so the write is not kept. `raft.rs` shows a disk.
                Output::Persist { token, .. } => self.post(Event::Server(id, Input::Stored(token))),
                Output::Fact(Fact::Server(fact)) => println!("{id} {}", fact.what()),
                Output::Fact(_) => {}
                Output::Send { .. } => unreachable!("Zab uses connections"),
            }
        }
    }

    fn carry_out_for_client(&mut self, id: ClientId, outputs: Vec<client::Output>) {
        let timeout = |timer| Event::Client(id, client::Input::Timer(timer));
        for output in outputs {
            match output {
                client::Output::Open { connection, server } => {
                    self.connections.insert(connection, (id, server));
                }
                client::Output::Frame { connection, frame } => {
                    self.send_to_server(connection, Input::Frame { connection, frame });
                }
                client::Output::Close(connection) => {
                    self.send_to_server(connection, Input::Disconnected(connection));
                    self.connections.remove(&connection);
                }
                client::Output::SetTimer { timer, at } => self.set_timer(timeout(timer), Some(at)),
                client::Output::CancelTimer(timer) => self.set_timer(timeout(timer), None),
                client::Output::Fact(fact) => {
                    println!("{id} {}", fact.what());
                    if let ClientFact::Notified { event } = fact {
                        self.notifications.push((id, event));
                    }
                }
            }
        }
    }

    fn connect(&mut self, socket @ (_, peer, channel): Socket) {
        if !self.servers.contains_key(&peer) {
            let refused = Input::ConnectionDown { peer, channel };
            return self.post(Event::Receive(socket, refused));
        }
        for end @ (_, peer, channel) in [socket, other_end(socket)] {
            if self.sockets.insert(end) {
                self.post(Event::Receive(end, Input::ConnectionUp { peer, channel }));
            }
        }
    }

    fn close(&mut self, socket: Socket) {
        self.queue.retain(|(_, event)| !matches!(event, Event::Dial(end) | Event::Receive(end, _) if *end == socket));
        self.sockets.remove(&socket);
        if let Some(other @ (_, peer, channel)) = self.sockets.take(&other_end(socket)) {
            let closed = Input::ConnectionDown { peer, channel };
            self.post(Event::Receive(other, closed));
        }
    }

    fn send_to_client(&mut self, connection: ConnectionId, input: client::Input) {
        if let Some(&(client, _)) = self.connections.get(&connection) {
            self.post(Event::Client(client, input));
        }
    }

    fn send_to_server(&mut self, connection: ConnectionId, input: Input) {
        if let Some(&(_, server)) = self.connections.get(&connection) {
            self.post(Event::Server(server, input));
        }
    }

    fn post(&mut self, event: Event) {
        self.queue.push((self.now, event));
    }

    /// Replaces the running timer of this kind, or cancels it.
    fn set_timer(&mut self, timer: Event, due: Option<Time>) {
        self.queue.retain(|(_, event)| *event != timer);
        self.queue.extend(due.map(|due| (due, timer)));
    }

    fn leader(&self) -> Option<ServerId> {
        self.servers
            .values()
            .find(|server| server.leads())?
            .leader()
    }

    /// How many running servers have the znode.
    fn copies(&self) -> usize {
        let trees = self.servers.values().map(|server| server.service().tree());
        trees.filter_map(|tree| tree.get(PATH)).count()
    }
}

#[test]
fn an_ephemeral_znode_outlives_the_leader_but_not_its_session() {
    main().unwrap();
}
