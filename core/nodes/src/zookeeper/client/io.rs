//! The inputs and outputs of a client.

use std::sync::Arc;

use super::{ClientFact, Purpose, recipes};
use crate::ids::{ConnectionId, ServerId};
use crate::time::Time;
use crate::zookeeper::Request;
use crate::zookeeper::frame::{ToClient, ToServer};

/// A client's timers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Timer {
    /// Try to connect again.
    Retry,
    /// Say "still here".
    Ping,
    /// Give up on the server.
    Silence,
    /// Ask another server whether it takes writes.
    Search,
}

impl Timer {
    /// All timers, in the order of their declaration.
    pub const ALL: [Self; 4] = [Self::Retry, Self::Ping, Self::Silence, Self::Search];

    /// The order in which a client checks its timers after a pause. A client that gives up its server need not ping it.
    pub const AFTER_PAUSE: [Self; 4] = [Self::Silence, Self::Retry, Self::Ping, Self::Search];
}

/// What can happen to a client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input {
    /// A frame arrived.
    Frame {
        /// The connection.
        connection: ConnectionId,
        /// The frame.
        frame: ToClient,
    },
    /// A connection was refused, closed by the server, or broke.
    Disconnected(ConnectionId),
    /// A timer ran down.
    Timer(Timer),
    /// The application wants an operation done.
    Request(Request),
    /// The application asks for a [`Request::RemoveWatches`] that succeeds even if the connection is lost.
    RemoveLocally(Request),
    /// The application lists or deletes the subtree at this path, which takes many requests.
    Walk(Arc<str>, Purpose),
    /// The application wants to go on at this server.
    MoveTo(ServerId),
    /// The application knows of these servers from now on, and of no other; at least one. The client keeps their order.
    Servers(Vec<ServerId>),
    /// The application begins a recipe.
    Recipe(recipes::Call),
    /// The application releases what its recipes about a znode hold, or wait for.
    Release(Arc<str>),
    /// The application is done with the session.
    Close,
}

impl From<Request> for Input {
    fn from(request: Request) -> Self {
        Self::Request(request)
    }
}

/// What a client wants done.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Output {
    /// Open a connection; frames may follow at once.
    Open {
        /// Its name, chosen by the client.
        connection: ConnectionId,
        /// The server.
        server: ServerId,
    },
    /// Send a frame.
    Frame {
        /// The connection.
        connection: ConnectionId,
        /// The frame.
        frame: ToServer,
    },
    /// Close a connection.
    Close(ConnectionId),
    /// Set a timer, replacing an earlier one of its kind.
    SetTimer {
        /// The timer.
        timer: Timer,
        /// When it runs down.
        at: Time,
    },
    /// Stop a timer.
    CancelTimer(Timer),
    /// Say what happened.
    Fact(ClientFact),
}
