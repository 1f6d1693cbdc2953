//! The servers of the workshop. `static/workshop/worker` plays the client library and the faults, and calls this module
//! for all that crosses the network. Like `quorumscope serve`, it records each frame as a `program` line.

mod account;
mod ledger;
mod wire;

use std::fmt::Write as _;

use quorumscope_core::client::{Client, Handshake};
use quorumscope_core::history::BEHAVIOUR;
use quorumscope_core::ids::{ClientId, ConnectionId, Endpoint, ServerId};
use quorumscope_core::script::{self, Command, Header, ProgramAction};
use quorumscope_core::sim::{Body, Network, Node, World};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zookeeper::Service;
use quorumscope_core::zookeeper::frame::ToClient;
use wasm_bindgen::prelude::wasm_bindgen;

use account::Account;
use ledger::Ledger;
use wire::{Call, Frame, Snapshot};

/// A program's open connection.
struct Link {
    client: ClientId,
    connection: ConnectionId,
    /// How many of the program's frames were passed on.
    received: u64,
    /// The reply whose loss is breaking the connection.
    lost: Option<Box<Frame>>,
}

impl Link {
    /// The first reply that is on its way to the program.
    fn next_reply(&self, network: &Network) -> Option<Frame> {
        let replies = network.flying().filter_map(|message| match &message.body {
            Body::ToClient(connection, frame) if *connection == self.connection => {
                matches!(**frame, ToClient::Reply { .. }).then_some((message.id, &**frame))
            }
            _ => None,
        });
        Some(replies.min_by_key(|(id, _)| *id)?.1.into())
    }
}

/// A simulated ensemble with the connections of its programs. Times are milliseconds.
#[wasm_bindgen]
pub struct Ensemble {
    world: World,
    header: Header,
    commands: Vec<(Time, Command)>,
    links: Vec<Link>,
    /// The frames that have reached programs, in order.
    arrived: Vec<(char, Frame)>,
    /// The newest state that any server has served. It outlasts that server, so a closed session stays closed.
    newest: Service,
    ledger: Option<Ledger>,
}

#[wasm_bindgen]
impl Ensemble {
    /// Builds the servers that the header of a script describes.
    #[wasm_bindgen(constructor)]
    pub fn new(header: &str) -> Result<Self, String> {
        let (script, settings) = script::read(header).map_err(|errors| errors.to_string())?;
        let mut world = World::new(settings);
        world.observe(false);
        Ok(Self {
            world,
            header: Header {
                behaviour: Some(BEHAVIOUR),
                ..script.header
            },
            commands: Vec::new(),
            links: Vec::new(),
            arrived: Vec::new(),
            newest: Service::new(),
            ledger: None,
        })
    }

    /// The present instant.
    pub fn now(&self) -> f64 {
        wire::millis(self.world.now())
    }

    /// Simulates until frames reach a program or the ledger has news, at most until `limit`. Returns the frames as JSON.
    pub fn advance(&mut self, limit: f64) -> Option<String> {
        let limit = Time::from_micros((limit * 1e3).round() as u64).max(self.world.now());
        while !self.has_news() && self.step(limit) {}
        self.settle();
        self.has_news()
            .then(|| wire::json(&std::mem::take(&mut self.arrived)))
    }

    /// Runs a line of the language. Returns it as it is recorded, or nothing if it is impossible now.
    pub fn command(&mut self, line: &str) -> Result<Option<String>, String> {
        let command = script::parse_command(line).map_err(|error| error.to_string())?;
        Ok(self.execute(&command).map(ToString::to_string))
    }

    /// Opens a connection for a program, which continues its session if it `resumes`.
    pub fn connect(&mut self, name: char, server: u16, timeout: u32, resumes: bool) {
        let client = client(name);
        let mut handshake = Handshake::new(Duration::from_millis(timeout.into()));
        self.settle();
        self.links.retain(|link| link.client != client);
        let session = self.process(client).and_then(Client::session);
        if resumes {
            handshake.session = session;
        } else if session.is_some() {
            self.act(client, ProgramAction::Exit);
        }
        let action = ProgramAction::Connect(ServerId::new(server), handshake);
        let process = self.act(client, action).then(|| self.process(client));
        let link = process.flatten().and_then(|process| {
            Some(Link {
                client,
                connection: process.connection()?,
                received: process.last_received().map_or(0, |last| last.0),
                lost: None,
            })
        });
        match link {
            Some(link) => self.links.push(link),
            None => self.arrived.push((name, Frame::Closed { lost: None })),
        }
    }

    /// Sends a request, which is a `Call` in JSON, and returns its xid. If the connection has just ended, `advance` reports that.
    pub fn send(&mut self, name: char, call: &str) -> Result<Option<i32>, String> {
        let call: Call = serde_json::from_str(call).map_err(|error| error.to_string())?;
        let is_sent = self.act(client(name), ProgramAction::Request(call.into()));
        let process = self.process(client(name)).filter(|_| is_sent);
        Ok(process.map(|process| process.last_xid().number()))
    }

    /// Starts to note what each transaction changes. The run stays the same.
    #[wasm_bindgen(js_name = keepLedger)]
    pub fn keep_ledger(&mut self) {
        self.ledger = Some(Ledger::new());
    }

    /// The ledger's new entries, as JSON.
    #[wasm_bindgen(js_name = takeChanges)]
    pub fn take_changes(&mut self) -> String {
        let entries = self
            .ledger
            .as_mut()
            .map(|ledger| std::mem::take(&mut ledger.entries));
        wire::json(&entries.unwrap_or_default())
    }

    /// The account of a failure, or `null`. Facts and account are JSON.
    pub fn explain(facts: &str) -> Result<String, String> {
        Ok(wire::json(
            &Account::of(facts).map_err(|error| error.to_string())?,
        ))
    }

    /// Whether the ensemble still has a program's latest session, whatever the program believes.
    #[wasm_bindgen(js_name = hasSession)]
    pub fn has_session(&self, name: char) -> bool {
        let session = self.process(client(name)).and_then(Client::session);
        session.is_some_and(|session| self.newest.session(session.session).is_some())
    }

    /// The servers and the newest tree, as JSON.
    pub fn snapshot(&self) -> String {
        wire::json(&Snapshot::of(&self.world, &self.newest))
    }

    /// The run so far, as a script.
    pub fn recording(&mut self) -> String {
        self.settle();
        let mut text = format!("{}\n", self.header);
        for (time, command) in &self.commands {
            let _ = writeln!(text, "at {time} {command}");
        }
        let _ = writeln!(text, "end {}", self.world.now());
        text
    }
}

impl Ensemble {
    fn has_news(&self) -> bool {
        !self.arrived.is_empty()
            || self
                .ledger
                .as_ref()
                .is_some_and(|ledger| !ledger.entries.is_empty())
    }

    fn process(&self, client: ClientId) -> Option<&Client> {
        Some(self.world.client(client)?.process())
    }

    fn step(&mut self, limit: Time) -> bool {
        // The story says what a lost reply would have told the program, so the reply is read before it is lost.
        let network = self.world.network();
        let at_risk = self.links.iter().enumerate();
        let at_risk: Vec<_> = at_risk
            .filter(|(_, link)| network.will_lose_reply(link.client))
            .filter_map(|(index, link)| Some((index, link.next_reply(network)?)))
            .collect();
        if self.world.step_until(limit).is_none() {
            return false;
        }
        for (index, reply) in at_risk {
            let link = &mut self.links[index];
            if !self.world.network().will_lose_reply(link.client) {
                link.lost = Some(Box::new(reply));
            }
        }
        if let Some(Endpoint::Client(_)) = self.world.arrived().map(|arrival| arrival.to) {
            self.collect();
        }
        // A server that looks for a leader may have replayed transactions that were never committed.
        for server in self.world.nodes().iter().filter_map(Node::server) {
            if server.service().last_zxid() > self.newest.last_zxid() && server.leader().is_some() {
                self.newest = server.service().clone();
                if let Some(ledger) = &mut self.ledger {
                    ledger.catch_up(server);
                }
            }
        }
        true
    }

    /// A recorded command runs after all events of its instant, so these must happen first.
    fn settle(&mut self) {
        while self.step(self.world.now()) {}
    }

    fn act(&mut self, client: ClientId, action: ProgramAction) -> bool {
        self.execute(&Command::Program { client, action }).is_some()
    }

    fn execute(&mut self, command: &Command) -> Option<&Command> {
        self.settle();
        let resolved = script::execute(&mut self.world, command).ok()?;
        self.collect();
        self.commands.push((self.world.now(), resolved));
        self.commands.last().map(|(_, command)| command)
    }

    /// Takes the frames that have reached programs, and notes the connections that have ended.
    fn collect(&mut self) {
        self.links.retain_mut(|link| {
            let Some(node) = self.world.client(link.client) else {
                return false;
            };
            let (name, process) = (link.client.letter(), node.process());
            if let Some((count, frame)) = process.last_received()
                && *count > link.received
            {
                link.received = *count;
                self.arrived.push((name, frame.into()));
            }
            let is_open = !node.is_killed() && process.connection() == Some(link.connection);
            if !is_open {
                let lost = link.lost.take();
                self.arrived.push((name, Frame::Closed { lost }));
            }
            is_open
        });
    }
}

fn client(name: char) -> ClientId {
    ClientId::from_letter(name).expect("the worker names its copies by letters")
}
