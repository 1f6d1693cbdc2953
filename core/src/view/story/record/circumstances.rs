//! What a fact's sentence needs from the time of its event, although the fact does not hold it: that a read was stale, or
//! why a request, a connection or a session ended.

use std::sync::Arc;

use super::news::{Detail, Incident};
use super::{HAS_EPISODES, MAX_SEARCHED, Outcomes, Scene};
use crate::check::{Call, Verdict};
use crate::client::{Client, ClientFact, ConnectionEnd, State};
use crate::ids::{ClientId, Endpoint, ServerId, SessionId, Zxid};
use crate::inspect::InspectClient;
use crate::inspect::InspectZab;
use crate::raft::{CampaignFact, ElectionReason, RaftFact};
use crate::server::{CloseReason, ServerFact};
use crate::sim::health::Health;
use crate::sim::{Abandonment, Fact, LinkSettings, Node, Record, World, WorldFact};
use crate::sorting::distinct;
use crate::time::Time;
use crate::view::sessions_of;
use crate::view::state::lost_state;
use crate::zab::{Abstention, ElectionEnd, SyncPlan, Vote, ZabFact};
use crate::zookeeper::{Denial, ErrorCode, Request, Version};

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Circumstance {
    /// The session that a server finds silent, or ends.
    Session(Session),
    /// A new leader gives the sessions of these clients their whole timeouts again.
    Renewed(Vec<ClientId>),
    /// The leader of this epoch has answered a sync, although a later epoch has begun (ZOOKEEPER-1675).
    Replaced(u64),
    /// The znode that a request wants to create belongs to a session that this client has left behind.
    OldSession(ClientId),
    /// A server refuses this client, which has seen the first zxid. The server has the second.
    Ahead(ClientId, Zxid, Zxid),
    /// A command has made the election timer run out, so no leader is silent.
    ForcedTimeout,
    /// The version that a write has asked for, and the version that it has found.
    Conflict(Version, Version),
    /// The access control list that has refused a request.
    Denied(Denial),
    /// The settings of a link after a change, and the run's usual settings.
    Link(LinkSettings, LinkSettings),
    /// The library reports CONNECTIONLOSS in each of the next four cases. Here the request may have been sent.
    ConnectionBroke,
    NeverConnected,
    ClosedUnconnected,
    Moved(ServerId, ServerId),
    /// A server also answers "expired" to a wrong password, and for a session that another client has closed.
    EndedByLeader,
    /// The server of a stale read, and the client and the label of the request whose answer was newer.
    Stale(ServerId, ClientId, String),
    /// The server of a connection, and the fact that has closed the connection.
    Closed(ServerId, Fact),
    /// After a watch event, another watch may still tell the client of the next change.
    StillWatching,
    /// A packet between servers has waited for its link in vain.
    Abandoned(Abandonment),
    /// A SNAP or TRUNC costs this learner its transactions from the first zxid to the second.
    Loses(ServerId, Zxid, Zxid),
    /// This voter would beat the winner of Zab's election, but is no candidate.
    Abstains(ServerId, Abstention),
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Session {
    pub(crate) id: SessionId,
    /// A client that gave up while it connected has never learnt of its session.
    pub(crate) owner: Option<ClientId>,
    /// Whether the owner has been started again without this session.
    pub(crate) is_former: bool,
    pub(crate) has_ephemerals: bool,
    /// The znodes that are deleted with it, if they are known and few.
    pub(crate) deleted: Vec<Arc<str>>,
    /// The server that still hears the client, although the leader has no news of it.
    pub(crate) heard_by: Option<ServerId>,
}

impl Session {
    fn in_world(world: &World, id: SessionId, teller: Endpoint) -> Self {
        let owner = world.clients_by_session().get(&id).copied();
        let mut owners = world.past.silent_owners.iter();
        let owned = owners.find(|(session, _)| *session == id);
        let deleted = owned.filter(|_| world.settings().service_rules.close_deletes_ephemerals);
        Self {
            id,
            owner,
            heard_by: (owner.and_then(|owner| hearing_server(world, owner)))
                .filter(|server| teller != (*server).into()),
            is_former: false,
            has_ephemerals: owned.is_some(),
            deleted: deleted.map_or_else(Vec::new, |(_, paths)| paths.to_vec()),
        }
    }

    /// The session that a server finds silent, or ends.
    pub(crate) const fn ended_by(fact: &Fact) -> Option<SessionId> {
        use ServerFact::{SessionExpired, SessionSilent};
        match fact {
            Fact::Server(SessionSilent { session } | SessionExpired { session }) => Some(*session),
            _ => None,
        }
    }

    /// The client that has connected with a session in one of the `records`.
    pub(crate) fn owner_among<'a>(
        id: SessionId,
        mut records: impl Iterator<Item = &'a Record>,
    ) -> Option<ClientId> {
        records.find_map(|record| match (&record.fact, record.who?) {
            (Fact::Client(ClientFact::Connected { session, .. }), Endpoint::Client(client)) => {
                (*session == id).then_some(client)
            }
            _ => None,
        })
    }
}

/// The server that serves a running client, and gets its pings.
fn hearing_server(world: &World, client: ClientId) -> Option<ServerId> {
    let (node, health) = (world.client(client)?, Health { world });
    let (process, server) = (node.process(), node.process().server());
    let mut connections = world.server(server)?.connections();
    let is_heard = process.state() == State::Connected
        && !(node.is_killed() || node.is_paused() || process.is_program())
        && health.is_awake(server)
        && health.carries(client, server)
        && connections.any(|(id, _)| Some(id) == process.connection());
    is_heard.then_some(server)
}

/// Whether a candidate gives a silent leader as its reason.
const fn blames_leader(fact: &Fact) -> bool {
    matches!(
        fact,
        Fact::Raft(
            RaftFact::StoodForElection {
                reason: ElectionReason::SilentLeader { .. },
                ..
            } | RaftFact::Campaign(CampaignFact::AsksForPreVotes {
                reason: ElectionReason::SilentLeader { .. },
                ..
            })
        )
    )
}

impl Circumstance {
    /// The circumstances that a world still shows shortly after a record.
    pub(crate) fn in_world(world: &World, record: &Record) -> Option<Self> {
        if let Fact::World(WorldFact::MessageDied { message, .. }) = record.fact {
            let (abandoned, cause) = world.past.abandoned?;
            return (abandoned == message).then_some(Self::Abandoned(cause));
        }
        match (&record.fact, record.who?) {
            (
                Fact::Zab(ZabFact::SyncChosen {
                    learner,
                    plan: SyncPlan::Snap { .. } | SyncPlan::Trunc { .. },
                    ..
                }),
                Endpoint::Server(leader),
            ) if cfg!(feature = "zab") => Self::of_sync(world, leader, *learner),
            (
                Fact::Zab(ZabFact::ElectionEnded {
                    vote,
                    how: ElectionEnd::Agreement,
                    ..
                }),
                Endpoint::Server(server),
            ) if cfg!(feature = "zab") => Self::of_election(world, server, *vote),
            (fact, teller) if let Some(id) = Session::ended_by(fact) => {
                Some(Self::Session(Session::in_world(world, id, teller)))
            }
            (
                Fact::Server(ServerFact::ClosedConnection {
                    connection,
                    reason: CloseReason::ClientIsAhead,
                }),
                Endpoint::Server(server),
            ) => {
                let client = ClientId::from_position(connection.client_position() as usize)?;
                let seen = world.client(client)?.process().last_zxid();
                let held = world.server(server)?.last_processed();
                (held < seen).then_some(Self::Ahead(client, seen, held))
            }
            (
                Fact::Client(ClientFact::Answered {
                    request: Some(Request::Sync { .. }),
                    reply: Ok(_),
                    ..
                }),
                Endpoint::Client(client),
            ) if cfg!(feature = "zab") => Self::of_answered_sync(world, client),
            (
                Fact::Client(ClientFact::Answered {
                    request: Some(request),
                    reply,
                    ..
                }),
                Endpoint::Client(client),
            ) if ErrorCode::reported(reply) == Some(ErrorCode::NodeExists) => {
                let server = world.server(world.client(client)?.process().server())?;
                let path = request.decisive_part(reply).path()?;
                let owner = server.service().tree().get(path)?.owner().session()?;
                world.former_owner(owner).map(Self::OldSession)
            }
            (
                Fact::Client(ClientFact::Answered { number, reply, .. }),
                Endpoint::Client(client),
            ) if ErrorCode::reported(reply) == Some(ErrorCode::BadVersion) => {
                let (asked, found) = world.conflict(client, *number, Time::ZERO..=record.time)?;
                Some(Self::Conflict(asked, found))
            }
            (
                Fact::Client(ClientFact::Answered { number, reply, .. }),
                Endpoint::Client(client),
            ) if ErrorCode::reported(reply) == Some(ErrorCode::NoAuth) => {
                let denial = world.denial(client, *number, Time::ZERO..=record.time)?;
                Some(Self::Denied(denial.clone()))
            }
            (fact, _) if blames_leader(fact) => {
                let command = world.forced_timeout?;
                (command == record.event || Some(command) == record.cause)
                    .then_some(Self::ForcedTimeout)
            }
            _ => None,
        }
    }

    /// Whether the leader behind a client's sync has been replaced. With `quorum-sync`, such a leader cannot answer.
    fn of_answered_sync(world: &World, client: ClientId) -> Option<Self> {
        let server = world.client(client)?.process().server();
        world.server(server)?.zab()?;
        let epoch = world.outline(server)?.term;
        // The latest commit names its epoch even if its leader has crashed since.
        let is_replaced = world.past.commit.0 > epoch && !world.past.disturbances.has_wiped_disk;
        (is_replaced && !world.settings().zab.quorum_sync).then_some(Self::Replaced(epoch))
    }

    /// The voter with the highest number among those that would beat the `winner` if they stood.
    fn of_election(world: &World, server: ServerId, winner: Vote) -> Option<Self> {
        let replica = |id| world.server(id)?.zab();
        let mut voters = replica(server)?.membership().voters().into_iter().rev();
        voters.find_map(|voter| Some(Self::Abstains(voter, replica(voter)?.abstention(winner)?)))
    }

    /// The end of a learner's log that its leader's history lacks. That end lies within one epoch, because an epoch has
    /// transactions only once all earlier ones in the log are committed (Zab §4, Phase 2).
    fn of_sync(world: &World, leader: ServerId, learner: ServerId) -> Option<Self> {
        let last = world.zab_log(learner)?.last();
        let kept = world.zab_log(leader)?.last_where(|zxid| zxid <= last);
        let first = Zxid::of_number(kept.max(Zxid::new(last.epoch(), 0)).number() + 1);
        // A leader sends its own proposals again, even those that its log does not have yet.
        let is_earlier = u64::from(last.epoch()) < world.outline(leader)?.accepted;
        (is_earlier && first <= last).then_some(Self::Loses(learner, first, last))
    }
}

impl Outcomes {
    pub(super) fn note_circumstance(&mut self, scene: &Scene<'_>, record: &Record) {
        let shown = Circumstance::in_world(scene.world, record);
        let found = match (shown, &record.fact, record.who) {
            (Some(Circumstance::Session(session)), ..) => Some(Circumstance::Session(
                self.note_session(scene, record, session),
            )),
            (Some(ahead @ Circumstance::Ahead(client, ..)), ..) if HAS_EPISODES => {
                self.note_lost_state(scene, record, client);
                Some(ahead)
            }
            (Some(shown), ..) => Some(shown),
            (_, Fact::Client(fact), Some(Endpoint::Client(client))) => {
                Self::of_client(scene, record, fact, client)
            }
            (_, Fact::World(WorldFact::LinkChanged { link }), _) => of_link(scene.world, *link),
            (
                _,
                Fact::Raft(RaftFact::BecameLeader { .. }) | Fact::Zab(ZabFact::Established { .. }),
                Some(Endpoint::Server(leader)),
            ) if HAS_EPISODES => renewed_by(scene.world, leader),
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

    /// A refusal is news if no other server will take the client, either.
    fn note_lost_state(&mut self, scene: &Scene<'_>, record: &Record, client: ClientId) {
        let is_told =
            |news: &Arc<Incident>| matches!(news.detail, Detail::Ahead(own, ..) if own == client);
        if let Some((seen, held)) = lost_state(scene.world, client)
            && !self.fresh(scene).any(is_told)
        {
            self.note_incident(record, Detail::Ahead(client, seen, held));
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
            session.owner = Session::owner_among(session.id, earlier());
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
            self.note_incident(record, Detail::Expired(session.clone()));
        }
        session
    }

    fn of_client(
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
                let operation = scene.world.client(client)?.process().operation(*number)?;
                let call = scene.history.find(client, operation.invoked, *number)?;
                let Verdict::Stale { misses } = call.verdict else {
                    return None;
                };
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

/// The clients whose sessions a new leader has just begun to time.
fn renewed_by(world: &World, leader: ServerId) -> Option<Circumstance> {
    let timed = sessions_of(world, leader).into_iter();
    let mut clients = distinct(timed.filter_map(|session| session.left.and(session.client)));
    // After a restart of all servers, a leader of Raft learns of the sessions only when it has committed.
    let runs_raft = world.settings().protocol.runs_raft();
    if clients.is_empty() && runs_raft && !world.past.disturbances.has_wiped_disk {
        let sessions = world.clients_by_session().into_iter();
        let alive = sessions.filter(|(session, _)| !world.has_expired(*session));
        clients = distinct(alive.map(|(_, client)| client));
    }
    (!clients.is_empty()).then_some(Circumstance::Renewed(clients))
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
