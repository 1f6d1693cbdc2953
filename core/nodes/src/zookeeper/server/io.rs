//! The inputs and outputs of a server.

use super::{Confirmation, Forward, ServerFact, ZabTxn};
use crate::ids::{ConnectionId, ServerId};
use crate::raft::{self, Reconfiguration};
use crate::time::Time;
use crate::zab::{self, Channel};
use crate::zookeeper::frame::{ToClient, ToServer};
use crate::zookeeper::{Command, SessionId};

/// What servers say to each other.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum PeerMessage {
    /// Between replicas. A leader that has a majority adds its confirmation.
    Raft(raft::Message<Command>, Option<Confirmation>),
    /// Commands of the sender's clients, for the leader to propose.
    Forward(Forward),
    /// Sessions whose clients the sender has heard from since it last said so.
    Touch(Vec<SessionId>),
    /// Between replicas, under Zab: over a connection of the message's channel. Boxed, so that what
    /// Zab says at length does not make every message of Raft's as large.
    Zab(Box<zab::Message<ZabTxn>>),
}

/// A server's timers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Timer {
    /// The replica's own.
    Raft(raft::Timer),
    /// Half a tick: report touched sessions, expire silent ones, pass on what was not answered.
    Tick,
    /// The replica's own, under Zab.
    Zab(zab::Timer),
}

/// What can happen to a server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input {
    /// A message from another server arrived.
    Peer {
        /// The sender.
        from: ServerId,
        /// The message.
        message: PeerMessage,
    },
    /// A timer ran down.
    Timer(Timer),
    /// The disk has confirmed everything up to this token.
    Stored(Token),
    /// A frame arrived over a client connection; the first one opens it.
    Frame {
        /// The connection.
        connection: ConnectionId,
        /// The frame.
        frame: ToServer,
    },
    /// A client connection broke or was closed by the client.
    Disconnected(ConnectionId),
    /// A connection with another server is up.
    ConnectionUp {
        /// The server at the other end.
        peer: ServerId,
        /// What it is for.
        channel: Channel,
    },
    /// A connection with another server broke, was closed there, or could not be opened.
    ConnectionDown {
        /// The server that is at the other end, or was to be.
        peer: ServerId,
        /// What it was for.
        channel: Channel,
    },
    /// An operator asks for something.
    Operator(Operator),
}

/// What an operator asks of a server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Operator {
    /// The election timer is to run down at this time.
    SetElectionTimer(Time),
    /// The leader is to bring about another configuration.
    Reconfigure(Reconfiguration),
    /// The leader is to end a joint configuration.
    LeaveJoint,
    /// This leader is to hand over to that server.
    Transfer(ServerId),
    /// This follower is not to hold on to its leader.
    ForgetLeader,
    /// The server's priority in elections.
    SetPriority(u8),
}

/// What a server wants done.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Output {
    /// Send a message to another server.
    Send {
        /// The receiver.
        to: ServerId,
        /// The message.
        message: PeerMessage,
    },
    /// Open a connection with another server, unless it is up or being opened;
    /// [`Input::ConnectionUp`] or [`Input::ConnectionDown`] answers.
    Connect {
        /// The server that is to be at the other end.
        to: ServerId,
        /// What it is for.
        channel: Channel,
    },
    /// Close a connection with another server, or stop opening it. What was sent before may still arrive.
    Disconnect {
        /// The server at the other end.
        peer: ServerId,
        /// What it is for.
        channel: Channel,
    },
    /// Send a message over a connection with another server that is up.
    SendOver {
        /// The receiver.
        to: ServerId,
        /// The connection.
        channel: Channel,
        /// The message.
        message: PeerMessage,
    },
    /// Set a timer, replacing an earlier one of its kind.
    SetTimer {
        /// The timer.
        timer: Timer,
        /// When it runs down, on the server's own clock.
        at: Time,
    },
    /// Stop a timer.
    CancelTimer(Timer),
    /// Write to disk and confirm with the token.
    Persist {
        /// What the disk confirms with.
        token: Token,
        /// The record.
        write: Write,
    },
    /// Send a frame over a client connection.
    Frame {
        /// The connection.
        connection: ConnectionId,
        /// The frame.
        frame: ToClient,
    },
    /// Close a client connection after the frames already sent.
    Close(ConnectionId),
    /// Say what happened.
    Fact(Fact),
}

/// What happened at a server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Fact {
    /// In the replica.
    Raft(raft::RaftFact),
    /// Between the server and its clients.
    Server(ServerFact),
    /// In the replica, under Zab.
    Zab(zab::ZabFact),
}

/// A record for a disk.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Write {
    /// Under Raft.
    Raft(raft::Write<Command>),
    /// Under Zab.
    Zab(Box<zab::Write<ZabTxn>>),
}

/// Names a write. Tokens rise with each write of one boot; confirming one confirms all below it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Token(pub u64);

/// What is one thing under Raft and another under Zab.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[repr(u8)] // A step reads the variant often, and a plain tag is the quickest to read.
pub enum ByProtocol<R, Z> {
    /// Under Raft.
    Raft(R),
    /// Under Zab.
    Zab(Z),
}

/// What the two clocks of a server show. Waits, ages and leases go by the one that runs evenly since
/// the machine was made; the other is set by people and can jump either way, so it only dates
/// znodes and seeds the ids of sessions (ZooKeeper, `Time.currentElapsedTime`, `Time.currentWallTime`).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Clocks {
    /// The clock that never jumps.
    pub elapsed: Time,
    /// The time of day.
    pub wall: Time,
}

impl Clocks {
    /// Both show the same.
    pub const fn at(time: Time) -> Self {
        Self {
            elapsed: time,
            wall: time,
        }
    }
}

impl<P: raft::Payload> From<Operator> for raft::Input<P> {
    fn from(operator: Operator) -> Self {
        match operator {
            Operator::SetElectionTimer(at) => Self::SetElectionTimer { at },
            Operator::Reconfigure(change) => Self::Reconfigure(change),
            Operator::LeaveJoint => Self::LeaveJoint,
            Operator::Transfer(to) => Self::Transfer { to },
            Operator::ForgetLeader => Self::ForgetLeader,
            Operator::SetPriority(priority) => Self::SetPriority { priority },
        }
    }
}
