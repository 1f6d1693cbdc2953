//! Names of the things in a cluster. Each is its own type, so that no two can be mixed up.

use std::fmt;

use serde::{Serialize, Serializer};

use crate::time::Time;

/// A server of the ensemble, counted from 1: `S1`, `S2`, …
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ServerId(u16);

/// A client process, counted from 0 and written as a letter: `A`, `B`, …, `Z`. Outside programs go on with `P27`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ClientId(u8);

/// A message on its way, unique within a run: `m42`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageId(u64);

/// A connection between a client and a server, unique within a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ConnectionId(u64);

/// An event of the world, numbered from 0 in the order in which events happen.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EventId(u64);

/// A session, unique in the life of an ensemble.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SessionId(i64);

/// A transaction's place in the total order: the epoch of the leader that proposed it in the high
/// half, that leader's counter in the low half.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Zxid(u64);

/// One end of a link: a server or a client.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Endpoint {
    /// A server.
    Server(ServerId),
    /// A client.
    Client(ClientId),
}

impl ServerId {
    /// The server with this number.
    ///
    /// # Panics
    /// If `number` is 0: servers are counted from 1.
    pub const fn new(number: u16) -> Self {
        assert!(number > 0, "servers are counted from 1");
        Self(number)
    }

    /// The server at `position` in a list that starts with S1.
    pub fn from_position(position: usize) -> Self {
        let number = u16::try_from(position + 1).expect("an ensemble is bounded by MAX_SERVERS");
        Self(number)
    }

    /// The number, from 1.
    pub const fn number(self) -> u16 {
        self.0
    }

    /// The position in a list that starts with S1.
    pub const fn position(self) -> usize {
        self.0 as usize - 1
    }
}

impl ClientId {
    /// As many clients as there are letters to name them.
    pub const LIMIT: usize = 26;

    /// The client named by this capital letter, if it is one.
    pub const fn from_letter(letter: char) -> Option<Self> {
        if letter.is_ascii_uppercase() {
            Some(Self(letter as u8 - b'A'))
        } else {
            None
        }
    }

    /// The client at `position` in a list that starts with A.
    pub fn from_position(position: usize) -> Option<Self> {
        (position < Self::LIMIT).then_some(Self(position as u8))
    }

    /// All names that an outside program can have: the letters, then `P27` to `P255`.
    pub fn of_programs() -> impl Iterator<Item = Self> {
        (0..u8::MAX).map(Self)
    }

    /// The program after Z with this name, such as `P27`.
    pub fn from_program_name(name: &str) -> Option<Self> {
        let number: u8 = name.strip_prefix('P')?.parse().ok()?;
        let id = Self(number.checked_sub(1)?);
        (id.to_string() == name).then_some(id)
    }

    /// The letter; `P` for every program after Z.
    pub const fn letter(self) -> char {
        if self.position() < Self::LIMIT {
            (b'A' + self.0) as char
        } else {
            'P'
        }
    }

    /// The position in a list that starts with A.
    pub const fn position(self) -> usize {
        self.0 as usize
    }
}

/// Gives a counting id its constructor, its number and its successor.
macro_rules! counting {
    ($($name:ident),*) => {$(
        impl $name {
            /// The one with this number.
            pub const fn new(number: u64) -> Self {
                Self(number)
            }

            /// The number.
            pub const fn number(self) -> u64 {
                self.0
            }

            /// The one that follows.
            #[must_use]
            pub const fn next(self) -> Self {
                Self(self.0 + 1)
            }
        }
    )*};
}
counting!(MessageId, ConnectionId, EventId);

impl ConnectionId {
    /// No connection: what servers do by themselves comes over none.
    pub const NONE: Self = Self(0);

    /// The connection that a client opens as its `count`th: clients name their connections after
    /// themselves and count them.
    pub const fn of_client(client: ClientId, count: u64) -> Self {
        Self((client.position() as u64) << 32 | count)
    }

    /// Marks the connections of outside programs. A simulated client never counts this far.
    const PROGRAM: u64 = 1 << 30;

    /// The connection that an outside program opens as its `count`th.
    pub(crate) const fn of_program(client: ClientId, count: u64) -> Self {
        Self::of_client(client, Self::PROGRAM | count)
    }

    /// Whether an outside program opened it.
    pub const fn is_of_program(self) -> bool {
        self.0 & Self::PROGRAM != 0
    }

    /// The position of the client that opened it.
    pub const fn client_position(self) -> u64 {
        self.0 >> 32
    }

    /// Whether the same client opened this connection after `other`.
    pub const fn is_later_than(self, other: Self) -> bool {
        self.client_position() == other.client_position() && self.0 > other.0
    }
}

/// Gives an id its written form, which is also its debug form and its JSON.
macro_rules! written {
    ($($name:ident => |$id:ident, $f:ident| $write:expr;)*) => {$(
        impl fmt::Display for $name {
            fn fmt(&self, $f: &mut fmt::Formatter<'_>) -> fmt::Result {
                let $id = self;
                $write
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }
    )*};
}
written! {
    ServerId => |id, f| write!(f, "S{}", id.0);
    ClientId => |id, f| if id.position() < ClientId::LIMIT {
        write!(f, "{}", id.letter())
    } else {
        write!(f, "P{}", id.position() + 1)
    };
    MessageId => |id, f| write!(f, "m{}", id.0);
    ConnectionId => |id, f| write!(f, "c{}", id.0);
    EventId => |id, f| write!(f, "e{}", id.0);
    Endpoint => |id, f| match id {
        Endpoint::Server(server) => server.fmt(f),
        Endpoint::Client(client) => client.fmt(f),
    };
}

impl Endpoint {
    /// The server, if this end is one.
    pub const fn server(self) -> Option<ServerId> {
        match self {
            Self::Server(server) => Some(server),
            Self::Client(_) => None,
        }
    }

    /// The client, if this end is one.
    pub const fn client(self) -> Option<ClientId> {
        match self {
            Self::Server(_) => None,
            Self::Client(client) => Some(client),
        }
    }

    /// The one at a place in the list of all servers, S1 first, and then all clients, A first.
    pub fn at(place: usize, servers: u16) -> Self {
        let client = place.checked_sub(servers.into());
        match client.and_then(ClientId::from_position) {
            Some(client) => client.into(),
            None => ServerId::from_position(place).into(),
        }
    }
}

impl From<ServerId> for Endpoint {
    fn from(server: ServerId) -> Self {
        Self::Server(server)
    }
}

impl From<ClientId> for Endpoint {
    fn from(client: ClientId) -> Self {
        Self::Client(client)
    }
}

impl SessionId {
    /// Stands in a command that no session has asked for.
    pub const NONE: Self = Self(0);

    /// The session with this number.
    pub const fn new(number: i64) -> Self {
        Self(number)
    }

    /// The first session that `server` hands out after it started at `now`: the server's number in
    /// the high byte, below it forty bits of milliseconds, then sixteen bits to count in. Two
    /// of the first 255 servers never collide, nor do two starts of one server in different
    /// milliseconds.
    pub const fn first_of(server: ServerId, now: Time) -> Self {
        let millis = (now.as_micros() / 1_000) & 0xff_ffff_ffff;
        let server = (server.number() as u64 & 0xff) << 56;
        Self((server | (millis << 16)) as i64)
    }

    /// The number.
    pub const fn number(self) -> i64 {
        self.0
    }

    /// The number that it shares with all sessions of the server that opened it.
    pub const fn server_number(self) -> u8 {
        (self.0 >> 56) as u8
    }

    /// The one handed out next.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0.wrapping_add(1))
    }
}

impl Zxid {
    /// Before the first transaction.
    pub const ZERO: Self = Self(0);

    /// The transaction `counter` of `epoch`.
    pub const fn new(epoch: u32, counter: u32) -> Self {
        Self((epoch as u64) << 32 | counter as u64)
    }

    /// The one whose halves make this number.
    pub const fn of_number(number: u64) -> Self {
        Self(number)
    }

    /// The epoch.
    pub const fn epoch(self) -> u32 {
        (self.0 >> 32) as u32
    }

    /// The place within the epoch.
    pub const fn counter(self) -> u32 {
        self.0 as u32
    }

    /// Both halves as one number.
    pub const fn number(self) -> u64 {
        self.0
    }
}

impl fmt::Display for SessionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:#x}", self.0)
    }
}

impl fmt::Debug for SessionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// As ZooKeeper prints it: `0x100000002` is the second transaction of epoch 1.
impl fmt::Display for Zxid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:#x}", self.0)
    }
}

impl fmt::Debug for Zxid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// `[epoch, counter]`.
impl Serialize for Zxid {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        [self.epoch(), self.counter()].serialize(serializer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_zxid_is_the_epoch_above_the_counter_and_orders_by_epoch_first() {
        let zxid = Zxid::new(3, u32::MAX);
        assert_eq!(zxid.number(), 0x3_ffff_ffff);
        assert_eq!((zxid.epoch(), zxid.counter()), (3, u32::MAX));
        assert!(zxid < Zxid::new(4, 0));
        assert_eq!(Zxid::new(1, 2).to_string(), "0x100000002");
    }

    #[test]
    fn session_ids_of_two_servers_or_two_starts_never_meet() {
        let first = SessionId::first_of(ServerId::new(1), Time::from_millis(5));
        assert_eq!(first.to_string(), "0x100000000050000");
        assert_eq!(first.next().to_string(), "0x100000000050001");
        let other = SessionId::first_of(ServerId::new(2), Time::from_millis(5));
        assert_eq!(other.to_string(), "0x200000000050000");
        let later = SessionId::first_of(ServerId::new(1), Time::from_millis(6));
        assert_eq!(later.number() - first.number(), 0x1_0000);
    }

    #[test]
    fn a_session_id_with_its_top_bit_set_prints_all_its_digits() {
        let high = SessionId::first_of(ServerId::new(128), Time::ZERO);
        assert_eq!(high.to_string(), "0x8000000000000000");
    }
}
