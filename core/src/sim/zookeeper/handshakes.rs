//! Explains handshakes: those that meet a cut, and those that get another timeout than they ask for.

use crate::client::State;
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::sim::health::{Health, has_quorum, leader_of};
use crate::sim::{BodyKind, Death, Fact, World, WorldFact};
use crate::zookeeper::FrameKind;

impl World {
    /// The ends of a handshake that has reached its server's machine, although the way back is cut.
    pub(in crate::sim) fn one_way_handshake(&self, fact: &Fact) -> Option<(ClientId, ServerId)> {
        match *fact {
            Fact::World(WorldFact::MessageDied {
                kind: BodyKind::Frame(FrameKind::Connect),
                from: Endpoint::Client(client),
                to: Endpoint::Server(server),
                why: Death::ConnectionClosed,
                ..
            }) if self.network.is_cut(server.into(), client.into()) => Some((client, server)),
            _ => None,
        }
    }

    /// The ends of a handshake that is lost at a cut, although its client could reach another server. Only a session that
    /// can still expire counts, so that a long partition does not fill the story.
    pub(in crate::sim) fn futile_handshake(&self, fact: &Fact) -> Option<(ClientId, ServerId)> {
        let Fact::World(WorldFact::MessageDied {
            kind: BodyKind::Frame(FrameKind::Connect | FrameKind::Connected),
            from,
            to,
            why: Death::Cut,
            ..
        }) = *fact
        else {
            return None;
        };
        let ((Endpoint::Client(client), Endpoint::Server(server))
        | (Endpoint::Server(server), Endpoint::Client(client))) = (from, to)
        else {
            return None;
        };
        let (health, process) = (Health { world: self }, self.client(client)?.process());
        let session = process.session()?.session;
        let leader = leader_of(self).and_then(|leader| self.server(leader));
        let can_expire = has_quorum(self)
            && !self.has_expired(session)
            && leader.is_none_or(|leader| leader.service().session(session).is_some());
        let has_choice = process.servers().iter().any(|other| {
            self.server(*other).is_some()
                && health.carries(client, *other)
                && health.carries(*other, client)
        });
        let waits = (process.state(), process.server()) == (State::Connecting, server);
        (waits && can_expire && has_choice).then_some((client, server))
    }
}
