//! Explains handshakes: those that meet a cut, and those that get another timeout than they ask for.

use crate::client::{ClientFact, State};
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::inspect::InspectClient;
use crate::sim::diagnosis::Finding;
use crate::sim::health::{Health, has_quorum, leader_of};
use crate::sim::{BodyKind, Death, Fact, World, WorldFact};
use crate::time::Duration;
use crate::zookeeper::{FrameKind, LEAST_TICKS, MOST_TICKS};

impl World {
    /// Notices that a new session has not got the timeout that its client has asked for.
    pub(in crate::sim) fn diagnose_session_timeout(
        &self,
        client: ClientId,
        fact: &Fact,
    ) -> Option<Finding> {
        let Fact::Client(ClientFact::Connected { resumed: false, .. }) = fact else {
            return None;
        };
        let process = self.client(client)?.process();
        let asked = process.wanted_timeout();
        let granted = process.timeout();
        let (bound, ticks) = if granted < asked {
            (self.settings.max_session_timeout, MOST_TICKS)
        } else {
            (self.settings.min_session_timeout, LEAST_TICKS)
        };
        let ticks = (bound == Duration::ZERO).then_some(ticks);
        (asked != granted).then_some(Finding::OtherTimeout {
            asked,
            granted,
            ticks,
        })
    }

    /// Explains a handshake that meets a cut, or that has reached its server's machine although the way back is cut.
    pub(in crate::sim) fn diagnose_handshake(&self, fact: &Fact) -> Option<(ClientId, Finding)> {
        let (kind, from, to, why) = match *fact {
            Fact::Diagnosis(ref finding) => {
                let (message, _, why) = finding.stalled()?;
                (message.kind, message.from, message.to, why)
            }
            // A handshake that has waited was explained when it began to wait.
            Fact::World(WorldFact::MessageDied {
                message,
                kind,
                from,
                to,
                why,
                ..
            }) if self
                .past
                .abandoned
                .is_none_or(|(abandoned, _)| abandoned != message) =>
            {
                (kind, from, to, why)
            }
            _ => return None,
        };
        if !matches!(
            kind,
            BodyKind::Frame(FrameKind::Connect | FrameKind::Connected)
        ) {
            return None;
        }
        let ((Endpoint::Client(client), Endpoint::Server(server))
        | (Endpoint::Server(server), Endpoint::Client(client))) = (from, to)
        else {
            return None;
        };
        let is_one_way = why == Death::ConnectionClosed
            && from == client.into()
            && self.network.is_cut(to, from);
        if (why == Death::Cut || is_one_way) && self.is_futile(client, server) == Some(true) {
            Some((client, Finding::Unreachable(server)))
        } else {
            is_one_way.then_some((client, Finding::OneWay { client, server }))
        }
    }

    /// Whether a client waits for this server, although it could reach another. Only its first such wait counts,
    /// and only while its session can still expire, so that a partition does not fill the story.
    fn is_futile(&self, client: ClientId, server: ServerId) -> Option<bool> {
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
        Some(waits && can_expire && has_choice && !process.has_timed_out())
    }
}
