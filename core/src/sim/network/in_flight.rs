//! Messages on their way: what they carry, where they are, and how they die.

use super::messages::BodyKind;
use super::peer_wires::{Packet, PeerWire};
use crate::digest::Unhashed;
use crate::ids::{ConnectionId, Endpoint, EventId, MessageId};
use crate::machine::{PeerMessage, ToClient, ToServer};
use crate::time::Time;

/// What a message carries. What few messages carry is boxed: a simulation's time goes by moving them.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Body {
    /// From server to server.
    Peer(PeerMessage),
    /// From a client, over its connection.
    ToServer(ConnectionId, Box<ToServer>),
    /// To a client, over its connection.
    ToClient(ConnectionId, Box<ToClient>),
    /// The other end has closed the connection, or it broke.
    Closed(ConnectionId),
    /// From server to server, over a connection.
    Wire(PeerWire, Packet),
}

impl Body {
    /// Whether it is the news that its sender has closed a connection.
    pub(crate) const fn is_close(&self) -> bool {
        matches!(self, Self::Closed(_) | Self::Wire(_, Packet::Closed))
    }
}

/// Why a message died.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Death {
    /// The network lost it.
    Lost,
    /// It ran into a cut.
    Cut,
    /// The reader dropped it.
    Dropped,
    /// It reached a server that was down.
    DeadServer,
    /// It came with a term that was over, and was ignored.
    StaleTerm,
    /// It reached a connection that was closed.
    ConnectionClosed,
}

/// Why a packet that has waited for its link is lost after all.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Abandonment {
    Crashed(Endpoint),
    GaveUp(Endpoint),
}

/// A message on its way.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct InFlight {
    /// Its name.
    pub id: MessageId,
    /// The sender.
    pub from: Endpoint,
    /// The receiver.
    pub to: Endpoint,
    /// What it carries.
    pub body: Body,
    /// When it was sent.
    pub sent: Time,
    /// When it arrives, if it does.
    pub arrives: Time,
    /// Whether it is held back.
    pub held: bool,
    /// The event that sent it.
    pub cause: Option<EventId>,
    /// Where it will die, if it will.
    pub(in crate::sim) loss: Option<PlannedLoss>,
    pub(in crate::sim) plan: u32,
    /// See [`Self::is_stalled`].
    pub(in crate::sim) stalled: bool,
    /// Set when an end leaves the connection of a stalled packet. Only the story reads it.
    pub(super) abandoned: Unhashed<Option<Abandonment>>,
}

impl InFlight {
    /// Whether it will die on its way, as things are.
    pub(crate) const fn is_doomed(&self) -> bool {
        self.loss.is_some()
    }

    /// Whether it waits at the middle of a link that it cannot cross, while its sender repeats it.
    pub const fn is_stalled(&self) -> bool {
        self.stalled
    }

    /// The message gets across its link after all.
    pub(super) const fn rescue(&mut self) {
        (self.loss, self.stalled) = (None, false);
    }
}

/// A message to be sent.
#[derive(Clone, Debug)]
pub(in crate::sim) struct Parcel {
    pub(in crate::sim) from: Endpoint,
    pub(in crate::sim) to: Endpoint,
    pub(in crate::sim) body: Body,
    /// The event that sends it.
    pub(in crate::sim) cause: Option<EventId>,
}

/// When and why a message in flight will be lost.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(in crate::sim) struct PlannedLoss {
    pub(in crate::sim) at: Time,
    pub(in crate::sim) why: Death,
}

impl InFlight {
    /// What it is called.
    pub fn tag(&self) -> Tag {
        Tag {
            id: self.id,
            from: self.from,
            to: self.to,
            kind: self.body.kind(),
        }
    }

    /// When something happens to it next.
    pub(in crate::sim) fn due(&self) -> Time {
        match self.loss {
            Some(loss) if self.is_stalled() || loss.at < self.arrives => loss.at,
            _ => self.arrives,
        }
    }

    /// When it is half-way.
    pub(in crate::sim) fn middle(&self) -> Time {
        self.sent + self.arrives.since(self.sent).fraction(1, 2)
    }

    /// How far it has come at `now`, in thousandths.
    pub(in crate::sim) fn place(&self, now: Time) -> u16 {
        if self.is_stalled() {
            return 500;
        }
        let whole = self.arrives.since(self.sent).as_micros().max(1);
        (now.since(self.sent).as_micros() * 1_000 / whole).min(1_000) as u16
    }

    /// Where it travels.
    pub(in crate::sim) fn lane(&self) -> Lane {
        Lane {
            connection: self.connection(),
            from: self.from,
        }
    }

    /// The connection it travels over, in order, if it does.
    pub(crate) fn connection(&self) -> Option<ConnectionId> {
        match self.body {
            Body::Peer(ref message) => message.of_service()?.connection,
            Body::ToServer(connection, _)
            | Body::ToClient(connection, _)
            | Body::Closed(connection)
            | Body::Wire(PeerWire { connection, .. }, _) => Some(connection),
        }
    }
}

/// One direction of a connection; a datagram travels by itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::sim) struct Lane {
    pub(in crate::sim) connection: Option<ConnectionId>,
    pub(in crate::sim) from: Endpoint,
}

/// What a message is called once what it carried is gone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tag {
    /// Its name.
    pub id: MessageId,
    /// The sender.
    pub from: Endpoint,
    /// The receiver.
    pub to: Endpoint,
    /// What it was, in the protocol's words.
    pub kind: BodyKind,
}

/// A message that died, kept for a while to be seen.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DeadMessage {
    /// The message.
    pub message: Tag,
    /// When it died.
    pub at: Time,
    /// How far it had come, in thousandths of its way.
    pub place: u16,
    /// The reason why the message was lost.
    pub why: Death,
}

/// What comes of a message that was due.
pub(in crate::sim) enum Fate {
    /// It arrives.
    Arrives,
    /// It dies.
    Dies(Death),
}

/// A message on a cut link dies half-way, where the wall stands.
pub(in crate::sim) fn run_into_wall(message: &mut InFlight) {
    let wall = PlannedLoss {
        at: message.middle(),
        why: Death::Cut,
    };
    if message.loss.is_none_or(|loss| loss.at > wall.at) {
        message.loss = Some(wall);
    }
}
