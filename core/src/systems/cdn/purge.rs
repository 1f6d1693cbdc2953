//! A client's purge: it asks the parent to drop a page, and then each edge.
//!
//! The order matters. An edge that dropped its copy first would fetch the old one from the parent again.

use super::{FIRST_EDGE, PARENT};
use crate::ids::ServerId;

/// After so many messages without an answer, the purge goes on to the next cache.
const ATTEMPTS: u32 = 2;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Purge {
    last_edge: ServerId,
    cache: ServerId,
    /// How many messages it has sent, and how many of them before it came to this cache.
    sent: u32,
    sent_before: u32,
    /// Whether a cache has been silent in this round.
    has_missed: bool,
}

impl Purge {
    pub(super) const fn new(last_edge: ServerId) -> Self {
        Self {
            last_edge,
            cache: PARENT,
            sent: 0,
            sent_before: 0,
            has_missed: false,
        }
    }

    /// The cache to ask now, and the number of that message.
    pub(super) fn ask(&mut self) -> (ServerId, u32) {
        if self.sent - self.sent_before >= ATTEMPTS {
            self.has_missed = true;
            self.advance();
        }
        self.sent += 1;
        (self.cache, self.sent)
    }

    /// Takes the answer to a message, unless it is late. Returns whether every cache has answered within one round.
    pub(super) fn confirm(&mut self, number: u32) -> Option<bool> {
        (number > self.sent_before).then(|| {
            let is_complete = self.cache == self.last_edge && !self.has_missed;
            self.advance();
            is_complete
        })
    }

    /// A silent cache may hand its old copy on, so a round that has missed one is followed by another.
    fn advance(&mut self) {
        self.sent_before = self.sent;
        self.cache = match self.cache {
            PARENT => FIRST_EDGE,
            edge if edge == self.last_edge => {
                self.has_missed = false;
                PARENT
            }
            edge => ServerId::new(edge.number() + 1),
        };
    }
}
