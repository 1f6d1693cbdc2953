//! What has become of a client's session. The state line, the cards and the panels all ask here.

use super::campaigns;
use super::claim::{Claim, SessionEnd, Silence, Statement};
use super::health::Health;
use super::standing::{RecipeStanding, is_exclusive};
use crate::client::{Client, State};
use crate::ids::{ClientId, ServerId, SessionId};
use crate::inspect::InspectClient;
use crate::inspect::InspectServer;

use crate::machine::PeerMessage;
use crate::raft::Index;
use crate::sentence::{Topic, Urgency};
use crate::server::Server;
use crate::sim::{Body, ClientNode, Node, World};
use crate::time::Duration;
use crate::view::labels::zookeeper_command;
use crate::view::{SessionStatus, TimerView};
use crate::zab::{self, ToLeader};
use crate::zookeeper::Zxid;

/// Longer than a reader waits for something to happen.
const LONG: Duration = Duration::from_millis(5_000);

/// The client's session, unless only a read-only server knows it.
fn session_of(client: &Client) -> Option<SessionId> {
    Some(
        client
            .session()
            .filter(|_| !client.has_local_session())?
            .session,
    )
}

/// The processes that have the same session as `client`. A takeover makes several.
fn owners<'a>(
    world: &'a World,
    client: &'a Client,
) -> impl Iterator<Item = (ClientId, ClientNode<'a>)> {
    world
        .clients()
        .filter(|(_, node)| session_of(node.process()) == session_of(client))
}

/// Whether the end of a client's session is known to be committed.
pub(in crate::view) fn has_session_ended(world: &World, client: &Client) -> bool {
    let (health, Some(session)) = (Health { world }, session_of(client)) else {
        return false;
    };
    // One ensemble may have ended a session that lives on in another.
    if health.may_be_split() {
        return false;
    }
    // A server that is behind may lack the session because it has not applied the opening yet. Any answer in the session
    // has a zxid at or after the opening, and a leader that has committed in its own term has applied it.
    let knows_opening = || {
        client.last_zxid() > Zxid::ZERO
            || (health.leaders().pop())
                .and_then(|leader| health.server(leader))
                .is_some_and(Server::knows_all_sessions)
    };
    let serving = health
        .nodes()
        .filter_map(Node::server)
        .filter(|server| server.zab().is_none_or(zab::Replica::is_serving));
    let newest = serving.max_by_key(|server| server.applied());
    let lacks_it = |server: &Server| {
        server.applied() >= world.past.commit.1
            && server.service().last_zxid() >= client.last_zxid()
            && server.service().session(session).is_none()
    };
    world.has_expired(session) || newest.is_some_and(lacks_it) && knows_opening()
}

/// How a client's session has ended, if it has.
pub(super) fn end_of(world: &World, client: &Client) -> Option<SessionEnd> {
    has_session_ended(world, client).then(|| {
        if session_of(client).is_some_and(|session| world.has_expired(session)) {
            SessionEnd::Expired
        } else if client.is_closing() {
            SessionEnd::Closing
        } else {
            SessionEnd::Unknown
        }
    })
}

/// The session of a ZooKeeper client, as its ensemble sees it.
pub fn session_status(world: &World, id: ClientId) -> SessionStatus {
    let Some(client) = world
        .client(id)
        .map(ClientNode::process)
        .filter(|client| client.session().is_some())
    else {
        return SessionStatus::Unopened;
    };
    if has_session_ended(world, client) {
        return SessionStatus::Ended;
    }
    let health = Health { world };
    let leader = health
        .leaders()
        .into_iter()
        .rfind(|leader| !health.are_apart(client.server(), *leader));
    leader
        .and_then(|leader| timer(health, leader, session_of(client)?))
        .map_or(SessionStatus::Untimed, SessionStatus::Running)
}

fn timer(health: Health<'_>, leader: ServerId, session: SessionId) -> Option<TimerView> {
    let (server, clock) = (health.server(leader)?, health.world.node(leader)?.clock());
    Some(TimerView {
        remaining: clock
            .true_time(server.session_deadline(session)?)
            .since(health.world.now()),
        total: server.service().session(session)?.timeout(),
    })
}

/// A session that the leader will end, or that has ended without its client knowing.
pub(super) fn tell(health: Health<'_>, id: ClientId, node: ClientNode<'_>) -> Option<Statement> {
    let (client, session) = (node.process(), session_of(node.process())?);
    if let Some(end) = end_of(health.world, client) {
        let urgency = if end == SessionEnd::Closing {
            Urgency::Passing
        } else {
            Urgency::Notable
        };
        // The sentence about a lock says that its holder's session has ended.
        let is_told = client.recipes().any(|recipe| {
            let standing = RecipeStanding::of(health.world, node, recipe);
            is_exclusive(recipe.call().kind) && matches!(standing, RecipeStanding::Mistaken(_))
        });
        return (!client.state().is_over() && !node.is_killed() && !is_told)
            .then(|| Topic::Session.state(urgency, vec![Claim::SessionEnded(id, end)]));
    }
    let leader = health.leader_for(client.server())?;
    let service = health
        .server(leader)
        .filter(|server| server.knows_all_sessions())?
        .service();
    let TimerView { remaining, total } = timer(health, leader, session)?;
    let silence = match (node.is_killed(), node.is_paused()) {
        (true, _) => Silence::Killed,
        (_, true) => Silence::Paused,
        _ if remaining > total.fraction(1, 2) => return None,
        _ => Silence::Unknown,
    };
    let is_active = |owner: ClientNode<'_>| {
        !owner.is_killed() && !owner.is_paused() && !owner.process().state().is_over()
    };
    let is_taken_over =
        owners(health.world, client).any(|(other, owner)| other != id && is_active(owner));
    // The leader looks for silent sessions twice a tick.
    let clock = health.world.node(leader)?.clock();
    let end = clock.true_time(
        health.server(leader)?.session_deadline(session)?
            + health.world.settings().tick.fraction(1, 2),
    );
    // A leader with too many uncommitted bytes cannot propose the expiry, and starts the timer again.
    let may_refuse = health
        .raft(leader)
        .is_some_and(|replica| replica.settings().max_uncommitted_bytes > 0);
    let is_timed =
        !may_refuse && health.is_backed(leader) && !is_news_under_way(health, leader, client);
    let left = is_timed.then(|| end.since(health.world.now()));
    if is_taken_over
        || silence == Silence::Unknown && (left.is_none() || client.state() == State::Expired)
    {
        return None;
    }
    let deleted = service
        .tree()
        .ephemerals(session)
        .filter(|_| service.rules().close_deletes_ephemerals);
    let deleted: Vec<_> = deleted.map(ToString::to_string).collect();
    // Nobody misses a session that owns nothing, and it is a long time until it ends.
    let is_minor = deleted.is_empty() && silence != Silence::Unknown && remaining > LONG;
    let is_contested = health
        .awake()
        .any(|other| campaigns::may_depose(health, other, leader));
    let mut claims = vec![if is_contested {
        Claim::MayExpire(id, silence)
    } else {
        Claim::Expires {
            client: id,
            silence,
            within: left,
        }
    }];
    claims.extend((!deleted.is_empty()).then_some(Claim::Ephemerals(id, deleted)));
    Some(Topic::Session.state(
        if is_minor {
            Urgency::Calm
        } else {
            Urgency::Notable
        },
        claims,
    ))
}

/// The sessions that restarted clients have left behind, while they own znodes.
pub(super) fn tell_former(health: Health<'_>, out: &mut Vec<Statement>) {
    for (session, id) in health.world.former_sessions() {
        let server = health.world.client(id).map(|node| node.process().server());
        let service = server.and_then(|server| health.newest_service(server));
        let Some(service) = service.filter(|service| {
            service.session(session).is_some() && service.rules().close_deletes_ephemerals
        }) else {
            continue;
        };
        let owned: Vec<_> = service
            .tree()
            .ephemerals(session)
            .map(ToString::to_string)
            .collect();
        if !owned.is_empty() {
            out.push(Topic::Session.state(Urgency::Notable, vec![Claim::OldSession(id, owned)]));
        }
    }
}

/// The zxid that a client without a connection has seen, and the latest that a running server has, if that is lower
/// although the leader has applied its whole log. Only a loss of committed data leads there.
pub(in crate::view) fn lost_state(world: &World, id: ClientId) -> Option<(Zxid, Zxid)> {
    let (health, client) = (Health { world }, world.client(id)?.process());
    let servers = health.nodes().filter_map(Node::server);
    let (seen, held) = (
        client.last_zxid(),
        servers.map(Server::last_processed).max()?,
    );
    if seen <= held || client.state() == State::Connected {
        return None;
    }
    let leader = health.server(health.leader_for(client.server())?)?;
    let is_settled = leader.applied() >= leader.outline().last
        || leader.zab().is_some_and(zab::Replica::is_serving);
    (is_settled && leader.service().rules().refuse_client_ahead).then_some((seen, held))
}

/// Whether the leader may yet hear of something that the client has sent, which restarts the session's timer.
fn is_news_under_way(health: Health<'_>, leader: ServerId, client: &Client) -> bool {
    let (world, Some(session)) = (health.world, session_of(client)) else {
        return false;
    };
    // A request or a move counts as news, too, when it gets to the leader and when it is applied.
    let is_asking = owners(world, client).any(|(_, owner)| {
        owner.process().waiting() > 0 || owner.process().state() != State::Connected
    });
    // A request can outlive the connection over which it came, so the client need not be waiting for it.
    let may_be_own = |other: SessionId| is_asking || other == session;
    let is_report = |message: &PeerMessage| match message {
        PeerMessage::Touch(sessions) => sessions.contains(&session),
        PeerMessage::Forward(forward) => {
            let mut commands = forward.commands.iter();
            commands.any(|command| may_be_own(command.session))
        }
        PeerMessage::Zab(message) => match &**message {
            zab::Message::ToLeader(ToLeader::Ping { touched }) => {
                touched.iter().any(|(other, _)| *other == session)
            }
            zab::Message::ToLeader(ToLeader::Request { request }) => {
                may_be_own(request.command.session)
            }
            zab::Message::ToLeader(ToLeader::Revalidate { session, .. }) => may_be_own(*session),
            _ => false,
        },
        PeerMessage::Raft(..) | PeerMessage::System(_) => false,
    };
    let is_sending = |id: ClientId| {
        health
            .moving()
            .any(|message| message.from == id.into() && matches!(message.body, Body::ToServer(..)))
    };
    let may_report = |id| {
        health.has_backlog(id)
            || health
                .server(id)
                .is_some_and(|server| server.will_report(session) || server.has_unapplied(session))
    };
    // The handshake of a connection that the client has long left can reach the log late.
    let has_open_move =
        health
            .raft(leader)
            .zip(world.outline(leader))
            .is_some_and(|(replica, own)| {
                (own.applied + 1..=own.last)
                    .filter_map(|index| zookeeper_command(replica.log(), Index::new(index)))
                    .any(|command| command.session == session && command.session_verb().is_some())
            });
    has_open_move
        || health
            .awake()
            .any(|id| health.carries(id, leader) && may_report(id))
        || is_asking
            && world
                .outline(leader)
                .is_some_and(|leader| leader.applied < leader.last)
        || health
            .arriving(leader)
            .any(|(_, message)| is_report(message))
        || owners(world, client).any(|(id, _)| is_sending(id))
}
