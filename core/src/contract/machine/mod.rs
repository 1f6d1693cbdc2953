//! The contract between a program and the simulated machine that it runs on.
//!
//! A program gets one [`Input`] at a time and answers with [`Output`]s. These types have a variant for each case of
//! [`crate::server`]'s types, which describe it, and add the cases of the other systems. So the world carries any
//! program's messages without knowing the program. `sim/zookeeper/adapter.rs` converts between the two sets.
#![expect(
    missing_docs,
    reason = "`crate::server` describes the cases of the same name"
)]

mod client;
mod lie;
mod message;
mod program;
mod protocol;
pub(crate) mod service_client;

use crate::contract;
use crate::ids::{ClientId, ConnectionId, ServerId};
use crate::raft;
use crate::server::{Confirmation, Forward, ServerFact, ZabTxn};
use crate::time::Time;
use crate::zab::{self, Channel};
use crate::zookeeper::{Command, SessionId};

pub use crate::contract::Protocol;
pub use crate::server::{Clocks, Operator, Token};
pub use crate::zookeeper::FrameKind;
pub use crate::zookeeper::frame::{ToClient, ToServer};
pub(crate) use client::{ClientInput, ClientOutput, ClientProgram};
pub use lie::LieFact;
pub use protocol::{Durable, Known, Write};

/// What servers say to each other.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum PeerMessage {
    Raft(raft::Message<Command>, Option<Confirmation>),
    Forward(Forward),
    Touch(Vec<SessionId>),
    Zab(Box<zab::Message<ZabTxn>>),
    /// In another system.
    System(Box<contract::Message>),
}

/// A server's timers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Timer {
    Raft(raft::Timer),
    Tick,
    Zab(zab::Timer),
    /// In another system: the place of the timer in its table.
    System(u8),
}

/// What can happen to a server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input {
    Peer {
        from: ServerId,
        message: PeerMessage,
    },
    Timer(Timer),
    Stored(Token),
    Frame {
        connection: ConnectionId,
        frame: ToServer,
    },
    Disconnected(ConnectionId),
    ConnectionUp {
        peer: ServerId,
        channel: Channel,
    },
    ConnectionDown {
        peer: ServerId,
        channel: Channel,
    },
    Operator(Operator),
    /// A message from a client of another system arrived.
    Client {
        client: ClientId,
        message: Box<contract::Message>,
    },
    /// A server or client of a small system is to do this, by its name in the table of requests.
    Request(&'static str),
}

/// What a server wants done.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Output {
    Send {
        to: ServerId,
        message: PeerMessage,
    },
    /// Send a message to a client of another system.
    Answer {
        client: ClientId,
        message: PeerMessage,
    },
    Connect {
        to: ServerId,
        channel: Channel,
    },
    Disconnect {
        peer: ServerId,
        channel: Channel,
    },
    SendOver {
        to: ServerId,
        channel: Channel,
        message: PeerMessage,
    },
    SetTimer {
        timer: Timer,
        at: Time,
    },
    CancelTimer(Timer),
    Persist {
        token: Token,
        write: Write,
    },
    Frame {
        connection: ConnectionId,
        /// A frame is larger than any other output, and the network keeps it in a box anyway.
        frame: Box<ToClient>,
    },
    Close(ConnectionId),
    Fact(Fact),
}

/// What happened at a server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Fact {
    Raft(raft::RaftFact),
    Server(ServerFact),
    Zab(zab::ZabFact),
    /// In another system.
    System(contract::Fact),
    /// Between a server that lies and the network.
    Lie(LieFact),
}
