//! Finds what only the whole run shows of a fact: that a read was stale, or why a request, a connection or a session ended.

use super::{MAX_SEARCHED, Outcomes, Scene};
use crate::check::{Call, Verdict};
use crate::client::{Client, ClientFact, ConnectionEnd};
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::server::ServerFact;
use crate::sim::{Fact, Node, Record, World, WorldFact};
use crate::view::News;
use crate::view::circumstance::{Circumstance, Session, blames_leader};
use crate::view::news::Detail;
use crate::zookeeper::{ErrorCode, Request};

impl Outcomes {
    pub(crate) fn note_circumstance(&mut self, scene: &Scene<'_>, record: &Record) {
        let shown = Circumstance::in_world(scene.world, record);
        let found = match (shown, &record.fact, record.who) {
            (Some(Circumstance::Session(session)), ..) => Some(Circumstance::Session(
                self.note_session(scene, record, session),
            )),
            (Some(shown), ..) => Some(shown),
            (_, Fact::Client(fact), Some(Endpoint::Client(client))) => {
                self.of_client(scene, record, fact, client)
            }
            (_, Fact::World(WorldFact::LinkChanged { link }), _) => of_link(scene.world, *link),
            // A world remembers only the latest command that has set a timer.
            (_, fact, _) if blames_leader(fact) => {
                let mut causes = record
                    .cause
                    .into_iter()
                    .flat_map(|cause| scene.records_of(cause));
                let is_forced =
                    causes.any(|act| matches!(act.fact, Fact::World(WorldFact::TimerSet { .. })));
                is_forced.then_some(Circumstance::ForcedTimeout)
            }
            _ => None,
        };
        if let Some(found) = found {
            self.circumstances
                .push(record.event, (record.clone(), found));
        }
    }

    /// Finds the owner of a session that no client has any more, and notes the session's first end as news.
    fn note_session(
        &mut self,
        scene: &Scene<'_>,
        record: &Record,
        mut session: Session,
    ) -> Session {
        let earlier = || scene.moments.until(record.event).take(MAX_SEARCHED);
        if session.owner.is_none() {
            session.is_former = true;
            session.owner = earlier().find_map(|earlier| match (&earlier.fact, earlier.who?) {
                (
                    Fact::Client(ClientFact::Connected { session: id, .. }),
                    Endpoint::Client(client),
                ) if *id == session.id => Some(client),
                _ => None,
            });
        }
        // Every server applies the end, and applies it again after a restart.
        let proposal = Fact::Server(ServerFact::SessionSilent {
            session: session.id,
        });
        if record.fact != proposal
            && session.owner.is_some()
            && earlier()
                .take_while(|earlier| earlier.fact != record.fact)
                .any(|earlier| earlier.fact == proposal)
        {
            self.incidents
                .push(record.event, News::new(record, Detail::Expired(session)));
        }
        session
    }

    fn of_client(
        &self,
        scene: &Scene<'_>,
        record: &Record,
        fact: &ClientFact,
        client: ClientId,
    ) -> Option<Circumstance> {
        match fact {
            ClientFact::Answered {
                reply: Err(ErrorCode::ConnectionLoss),
                ..
            } => of_loss(scene, record),
            ClientFact::Answered {
                number,
                request: Some(request),
                ..
            } if !request.is_replicated() => {
                let mut ended = self.requests.of(record.event);
                let own = ended
                    .find(|ended| (ended.client, ended.operation.number) == (client, *number))?;
                let Verdict::Stale { misses } = own.verdict? else {
                    return None;
                };
                let call = scene.history.find(client, own.operation.invoked, *number)?;
                let newer = scene
                    .history
                    .call(misses)
                    .map_or("request".into(), Call::label);
                Some(Circumstance::Stale(call.server, misses.client, newer))
            }
            ClientFact::Expired => {
                has_leader_expired(scene, record).then_some(Circumstance::EndedByLeader)
            }
            ClientFact::Disconnected {
                server,
                end: ConnectionEnd::Closed,
                ..
            } => {
                let mut causes = scene.records_of(record.cause?);
                let cause = causes.find(|cause| closes(cause, client, *server))?;
                Some(Circumstance::Closed(*server, cause.fact.clone()))
            }
            ClientFact::Notified { .. } => may_still_watch(scene.world.client(client)?.process())
                .then_some(Circumstance::StillWatching),
            _ => None,
        }
    }
}

/// The settings of the changed links, if they all have the same.
fn of_link(world: &World, link: Option<(ServerId, ServerId)>) -> Option<Circumstance> {
    let servers = || world.nodes().iter().map(Node::id);
    let pairs = servers().flat_map(|from| servers().map(move |to| (from, to)));
    let mut changed = pairs
        .filter(|pair| pair.0 != pair.1 && link.is_none_or(|link| link == *pair))
        .map(|(from, to)| *world.network().link(from.into(), to.into()));
    let first = changed.next()?;
    changed
        .all(|other| other == first)
        .then_some(Circumstance::Link(first, world.settings().link))
}

/// The client's other facts of the event tell whether it has sent a request that ends with CONNECTIONLOSS.
fn of_loss(scene: &Scene<'_>, answer: &Record) -> Option<Circumstance> {
    let mut own = scene
        .records_of(answer.event)
        .filter(|record| record.who == answer.who);
    own.find_map(|record| match record.fact {
        Fact::Client(ClientFact::Disconnected {
            was_served: true, ..
        }) => Some(Circumstance::ConnectionBroke),
        Fact::Client(ClientFact::Disconnected { .. }) => Some(Circumstance::NeverConnected),
        Fact::Client(ClientFact::Invoked { request: None, .. }) => {
            Some(Circumstance::ClosedUnconnected)
        }
        Fact::Client(ClientFact::Moves { from, to }) => Some(Circumstance::Moved(from, to)),
        _ => None,
    })
}

fn has_leader_expired(scene: &Scene<'_>, news: &Record) -> bool {
    let mut expired = Vec::new();
    for record in scene.moments.until(news.event) {
        match record.fact {
            Fact::Server(ServerFact::SessionExpired { session }) => expired.push(session),
            Fact::Client(ClientFact::Connected { session, .. }) if record.who == news.who => {
                return expired.contains(&session);
            }
            Fact::World(
                WorldFact::ClientStarted { client } | WorldFact::SessionTakenOver { client, .. },
            ) if news.who == Some(client.into()) => break,
            _ => {}
        }
    }
    false
}

/// Whether a record tells the end of a client's connection to a server.
fn closes(record: &Record, client: ClientId, server: ServerId) -> bool {
    match record.fact {
        Fact::Server(
            ServerFact::ClosedConnection { connection, .. }
            | ServerFact::SkippedWrite { connection, .. },
        ) => {
            connection.client_position() == client.position() as u64
                && record.who == Some(server.into())
        }
        Fact::World(WorldFact::Crashed {
            server: crashed, ..
        }) => crashed == server,
        Fact::World(WorldFact::MessageDied { from, to, .. }) => [from, to].contains(&client.into()),
        _ => false,
    }
}

/// Whether a client has a watch that fires more than once, or an open request that may set or remove a watch.
fn may_still_watch(client: &Client) -> bool {
    let mut open = client
        .operations()
        .filter(|operation| operation.answer.is_none());
    client.has_persistent_watch()
        || open.any(|operation| !operation.request.as_ref().is_some_and(Request::is_write))
}
