//! The circle of numbers, and where nodes and keys lie on it (Chord §4.2).

use std::fmt;
use std::sync::Arc;

use sha1_smol::Sha1;

use super::settings::Config;
use crate::ids::ServerId;
use crate::time::Time;

/// The circle has 2 to the power of this many numbers. A given ring with fewer bits uses the upper ones, and a *shift*
/// counts the others. Its short fingers all name the successor, so the protocol needs no other case.
pub(super) const BITS: usize = 16;
const BELOW: u32 = 64 - BITS as u32;
/// The lowest bits of a node's position are free, so that padding never lands on a node.
const PADDING_BITS: u32 = 4;

/// A point on the circle. The upper bits are the number that a reader sees. The lower ones hold a node's time of
/// boot, so a restarted node is a new node right behind its old self, and old pointers stay dead.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Position(u64);

impl Position {
    pub(super) const fn of(number: u16) -> Self {
        Self((number as u64) << BELOW)
    }

    pub(super) const fn number(self) -> u16 {
        (self.0 >> BELOW) as u16
    }

    /// The way from here to `to`, clockwise.
    pub(super) const fn distance(self, to: Self) -> u64 {
        to.0.wrapping_sub(self.0)
    }

    /// Whether it lies in (from, to). With equal ends, that is the rest of the circle.
    pub(super) const fn is_between(self, from: Self, to: Self) -> bool {
        let (own, width) = (from.distance(self), from.distance(to));
        own != 0 && (own < width || width == 0)
    }

    /// Whether it lies in (from, to].
    pub(super) const fn is_within(self, from: Self, to: Self) -> bool {
        self.0 == to.0 || self.is_between(from, to)
    }

    /// The point whose owner is the finger with this index, from 0 (§4.3).
    pub(super) const fn finger_start(self, index: usize) -> Self {
        Self::of(self.number().wrapping_add(1 << index))
    }
}

/// What one node knows of another.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Peer {
    pub(super) position: Position,
    pub(super) server: ServerId,
    pub(super) shift: u8,
}

impl Peer {
    /// The virtual node with this index on a server that booted at `boot`.
    pub(super) fn new(config: &Config, server: ServerId, index: u16, boot: Time) -> Self {
        let life = (boot.as_micros() << PADDING_BITS) & ((1 << BELOW) - 1);
        let position = Position(Position::of(config.place(server, index)).0 | life);
        let shift = config.shift();
        Self {
            position,
            server,
            shift,
        }
    }

    /// When its server booted.
    pub(super) const fn boot(self) -> Time {
        Time::from_micros((self.position.0 & ((1 << BELOW) - 1)) >> PADDING_BITS)
    }

    /// The number that a reader sees.
    pub(super) const fn number(self) -> u16 {
        self.position.number() >> self.shift
    }

    /// The entry that fills a successor list after this one. It is no node (Zave 2016).
    pub(super) const fn padding(self) -> Self {
        Self {
            position: Position(self.position.0 + 1),
            ..self
        }
    }

    pub(super) const fn is_padding(self) -> bool {
        self.position.0.trailing_zeros() < PADDING_BITS
    }
}

/// The hash of a node's name. A Feistel network is a permutation, so no two nodes share a number on so small a circle.
pub(super) fn number_of(seed: u64, server: ServerId, index: u16) -> u16 {
    let [mut left, mut right] = (server.number() << 8 | index).to_be_bytes();
    for round in 0..4 {
        let mut hash = Sha1::from(seed.to_be_bytes());
        hash.update(&[round, right]);
        (left, right) = (right, left ^ hash.digest().bytes()[0]);
    }
    u16::from_be_bytes([left, right])
}

/// A name, and its hash. Keys are ordered as they lie on the circle.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Key {
    pub(super) position: Position,
    name: Arc<str>,
    shift: u8,
}

impl Key {
    pub(super) fn new(name: &str) -> Self {
        let hash = Sha1::from(name).digest().bytes();
        Self {
            position: Position::of(u16::from_be_bytes([hash[0], hash[1]])),
            name: name.into(),
            shift: 0,
        }
    }

    /// The same key on a circle with this shift. On a given ring, a number such as `54` or `K54` is its own hash.
    pub(super) fn shifted(self, shift: u8) -> Self {
        let number = match self
            .name
            .trim_start_matches(['K', 'k', 'N', 'n'])
            .parse::<u64>()
        {
            Ok(number) if shift > 0 => number as u16,
            _ => self.position.number() >> shift,
        };
        let position = Position::of(number << shift);
        Self {
            position,
            shift,
            ..self
        }
    }

    /// The number that a reader sees.
    pub(super) const fn number(&self) -> u16 {
        self.position.number() >> self.shift
    }

    /// A bound below all keys that lie after a point.
    pub(super) fn first_after(point: Position) -> Self {
        Self {
            position: Position(point.0.wrapping_add(1)),
            name: "".into(),
            shift: 0,
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}
