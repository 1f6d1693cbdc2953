//! Runs our recipes on top of a real client.
//!
//! Recipes live inside the simulator's client, so one such client is told what the Java client reports, and its requests
//! go to the Java client. Its timers never run, and nothing of it reaches the outcome but those requests.

use quorumscope_core::client::recipes::Progress;
use quorumscope_core::client::{Client, Input, Output, Settings, Timer};
use quorumscope_core::ids::{ClientId, ConnectionId, ServerId, SessionId};
use quorumscope_core::random::Bits;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zookeeper::frame::{Credentials, ToClient, ToServer};
use quorumscope_core::zookeeper::{Password, Reply, Request, Xid, Zxid};

const TIMEOUT: Duration = Duration::from_secs(1);

/// Names a request of a recipe.
pub(super) type Ticket = (ConnectionId, Xid);

pub(super) struct Recipes {
    host: Client,
    outputs: Vec<Output>,
}

impl Recipes {
    /// The names of a recipe's znodes count the connections of all processes of a client.
    pub(super) fn new(id: ClientId, earlier: Option<&Self>) -> Self {
        let settings = Settings {
            servers: vec![ServerId::new(1)],
            first: None,
            shuffle: None,
            timeout: TIMEOUT,
            tick: TIMEOUT,
            read_only: false,
            connections: earlier.map_or(0, |earlier| earlier.host.connections_opened()),
            session: None,
        };
        let host = Client::start(id, settings, Time::ZERO, Bits(0), &mut Vec::new());
        Self {
            host,
            outputs: Vec::new(),
        }
    }

    pub(super) fn step(&mut self, input: Input) {
        self.host
            .step(Time::ZERO, Bits(0), input, &mut self.outputs);
    }

    pub(super) fn receive(&mut self, frame: ToClient) {
        if self.host.connection().is_none() {
            self.step(Input::Timer(Timer::Retry));
        }
        let connection = self.host.connection().unwrap();
        self.step(Input::Frame { connection, frame });
    }

    pub(super) fn connect(&mut self) {
        let session = Credentials {
            session: SessionId::new(1),
            password: Password::from_bits(0),
        };
        self.receive(ToClient::Connected {
            session,
            timeout: TIMEOUT,
            read_only: false,
        });
    }

    pub(super) fn disconnect(&mut self) {
        if let Some(connection) = self.host.connection() {
            self.step(Input::Disconnected(connection));
        }
    }

    pub(super) fn answer(&mut self, (connection, xid): Ticket, reply: Reply) {
        let frame = ToClient::Reply {
            xid,
            zxid: Zxid::ZERO,
            reply,
        };
        self.step(Input::Frame { connection, frame });
    }

    /// The new requests. Those with negative numbers restore watches, which the Java client does by itself.
    pub(super) fn take_requests(&mut self) -> Vec<(Ticket, Request)> {
        let requests = self.outputs.drain(..).filter_map(|output| match output {
            Output::Frame {
                connection,
                frame: ToServer::Request { xid, request },
            } if xid.number() > 0 => Some(((connection, xid), request)),
            _ => None,
        });
        requests.collect()
    }

    pub(super) fn holds(&self, path: &str) -> bool {
        let mut recipes = self.host.recipes();
        recipes.any(|recipe| *recipe.call().path == *path && recipe.progress() == Progress::Holds)
    }
}
