//! What clients wait for, and sessions that are about to end.

use super::ground::Ground;
use crate::client::{Client, Operation, State};
use crate::ids::{ClientId, ServerId};
use crate::sentence::{Part, Say, Sentence, Topic, Urgency, words};
use crate::server::Server;
use crate::sim::{ClientNode, Node, World};
use crate::time::Duration;
use crate::zookeeper::{Request, Session, Zxid};

/// Longer than a reader waits for something to happen.
const LONG: Duration = Duration::from_millis(5_000);

pub(super) fn tell(ground: Ground<'_>, out: &mut Vec<Sentence>) {
    for (id, node) in ground.world.clients() {
        if has_left(ground.world, id) {
            continue;
        }
        let leader = ground.leader_for(node.process().server());
        let ends = leader.and_then(|leader| session(ground, leader, id, node));
        let waits = if node.is_killed() {
            None
        } else if node.is_paused() {
            let idle = || {
                (
                    Urgency::Notable,
                    words![id, " is paused and does not notice what happens."],
                )
            };
            ends.is_none().then(idle)
        } else {
            waits(ground, leader, id, node.process())
        };
        for (topic, said) in [(Topic::Client, waits), (Topic::Session, ends)] {
            out.extend(said.map(|(urgency, parts)| Sentence {
                topic,
                urgency,
                parts,
            }));
        }
    }
}

/// Whether an outside program has closed its connection and lost its session. Its process has probably ended, so it
/// waits for nothing. A program that is cut off may still be trying.
pub fn has_left(world: &World, id: ClientId) -> bool {
    let client = world.client(id).map(ClientNode::process);
    client.is_some_and(|client| {
        client.is_program()
            && client.state() == State::Disconnected
            && Ground { world }.talk(id, client.server())
            && has_session_ended(world, client)
    })
}

/// What a client waits for.
fn waits(
    ground: Ground<'_>,
    leader: Option<ServerId>,
    id: ClientId,
    client: &Client,
) -> Option<(Urgency, Vec<Part>)> {
    let server = client.server();
    let hitch = hitch(ground, id, server);
    match client.state() {
        State::Expired | State::Closed | State::AuthFailed => None,
        State::Disconnected | State::Connecting if is_turned_away(ground, id, client) => {
            let parts = words![
                id,
                " cannot connect: it has seen a newer state than ",
                server,
                " has, so ",
                server,
                " refuses it."
            ];
            Some((Urgency::Notable, parts))
        }
        // The program's own library chooses its next server.
        State::Disconnected if client.is_program() => {
            Some((Urgency::Passing, words![id, " is not connected."]))
        }
        State::Disconnected => {
            let parts = words![id, " is not connected. It will try ", server, " next."];
            Some((Urgency::Passing, parts))
        }
        State::Connecting if hitch.is_some() => {
            let next = ". It will try another server.";
            let parts = words![id, " cannot connect: ", hitch?, next];
            Some((Urgency::Notable, parts))
        }
        State::Connecting => {
            let parts = words![id, " is connecting to ", server, "."];
            Some((Urgency::Passing, parts))
        }
        State::Connected => {
            let oldest = client.operations().find(|it| it.answer.is_none())?;
            let for_ = words![id, " waits for an answer to ", asked(oldest)];
            let why = hitch.or_else(|| no_commit(ground, leader, server, oldest));
            Some(match why {
                Some(why) => (Urgency::Notable, words![for_, ", because ", why, "."]),
                None => (Urgency::Passing, words![for_, "."]),
            })
        }
    }
}

/// Whether a client's next server has a leader, yet refuses the client because it is behind, and cannot catch up now.
fn is_turned_away(ground: Ground<'_>, id: ClientId, client: &Client) -> bool {
    let next = client.server();
    let Some(server) = ground
        .server(next)
        .filter(|_| hitch(ground, id, next).is_none())
    else {
        return false;
    };
    let is_ahead = |server: &Server| server.service().last_zxid() < client.last_zxid();
    let will_catch_up = |leader| {
        ground.obstacle(leader, next).is_none() && !ground.server(leader).is_some_and(is_ahead)
    };
    server.service().rules().refuse_client_ahead
        && is_ahead(server)
        && server.leader().is_some_and(|leader| !will_catch_up(leader))
}

/// `create /app`.
fn asked(operation: &Operation) -> Vec<Part> {
    let Some(request) = &operation.request else {
        return words!["close"];
    };
    let verb = request.verb();
    match request.path() {
        Some(path) => words![verb, " ", Part::Znode(path.to_string())],
        None => words![verb],
    }
}

/// Why a client and a server do not get an answer to each other.
fn hitch(ground: Ground<'_>, client: ClientId, server: ServerId) -> Option<Vec<Part>> {
    if ground.server(server).is_none() {
        Some(words![server, " is down"])
    } else if !ground.is_awake(server) {
        Some(words![server, " is paused"])
    } else if !ground.talk(client, server) {
        Some(words![
            client,
            " and ",
            server,
            " are cut off from each other"
        ])
    } else {
        None
    }
}

/// Why a write that a server took in cannot be committed.
fn no_commit(
    ground: Ground<'_>,
    leader: Option<ServerId>,
    server: ServerId,
    operation: &Operation,
) -> Option<Vec<Part>> {
    let is_write = operation
        .request
        .as_ref()
        .is_none_or(Request::is_replicated);
    let leader = match leader {
        _ if !is_write => return None,
        None => return Some(words!["no leader has ", ground.quorum_word()]),
        Some(leader) => leader,
    };
    let reaches = leader == server || ground.talk(leader, server);
    let cut = if ground.server(server)?.leads() {
        " is cut off from the new leader "
    } else {
        " is cut off from the leader "
    };
    (!reaches).then(|| words![server, cut, leader])
}

/// A new Raft leader applies earlier openings and expiries of sessions only with the first entry of its term.
fn is_current(ground: Ground<'_>, leader: ServerId) -> bool {
    ground
        .raft(leader)
        .is_none_or(|it| it.log().term_at(it.commit_index()) == Some(it.term()))
}

/// Whether a running server has applied the end of a client's session. A server that is behind may lack the session
/// because it has not applied the opening yet.
pub(in crate::view) fn has_session_ended(world: &World, client: &Client) -> bool {
    let Some(own) = client.session().filter(|_| !client.has_local_session()) else {
        return false;
    };
    let ground = Ground { world };
    // Any answer in the session has a zxid at or after the opening.
    let knows_opening = client.last_zxid() > Zxid::ZERO
        || client.state() == State::Expired
        || (ground.leaders().last())
            .is_some_and(|it| ground.can_commit(*it) && is_current(ground, *it));
    let newest = ground.newest_service(client.server());
    knows_opening
        && newest.is_some_and(|it| {
            it.last_zxid() >= client.last_zxid() && it.session(own.session).is_none()
        })
}

/// A session that the leader will end, or has ended without its client knowing.
fn session(
    ground: Ground<'_>,
    leader: ServerId,
    id: ClientId,
    node: ClientNode<'_>,
) -> Option<(Urgency, Vec<Part>)> {
    let client = node.process();
    let own = client.session().filter(|_| !client.has_local_session())?;
    let server = ground
        .server(leader)
        .filter(|_| is_current(ground, leader))?;
    let Some(session) = server.service().session(own.session) else {
        let believes = matches!(
            client.state(),
            State::Connected | State::Connecting | State::Disconnected
        );
        let seen = server.service().last_zxid() >= client.last_zxid();
        let unaware = words![
            id,
            "'s session has expired, but ",
            id,
            " does not know it yet."
        ];
        return (believes && seen && !node.is_killed()).then_some((Urgency::Notable, unaware));
    };
    expiry(ground, leader, id, node, session)
}

fn expiry(
    ground: Ground<'_>,
    leader: ServerId,
    id: ClientId,
    node: ClientNode<'_>,
    session: &Session,
) -> Option<(Urgency, Vec<Part>)> {
    let deadline = ground.server(leader)?.session_deadline(session.id())?;
    let clock = ground.world.node(leader)?.clock();
    let mut left = clock.true_time(deadline).since(ground.world.now());
    let mut servers = ground.world.nodes().iter().filter_map(Node::server);
    if servers.any(|server| server.will_report(session.id())) {
        // The leader will count from when it hears that.
        left = session.timeout();
    }
    let gone = match (node.is_killed(), node.is_paused()) {
        (true, _) => Some(" was killed. Its session expires within "),
        (_, true) => Some(" is paused. Its session expires within "),
        _ => None,
    };
    let mut parts = match gone {
        Some(gone) => words![id, gone, left, "."],
        None if left > session.timeout().fraction(1, 2) => return None,
        None => {
            let expires = "'s session expires within ";
            words![
                "Unless the leader hears from ",
                id,
                ", ",
                id,
                expires,
                left,
                "."
            ]
        }
    };
    let service = ground.server(leader).map(Server::service);
    let service = service.filter(|service| service.rules().close_deletes_ephemerals);
    let owned = service.map(|service| service.tree().ephemerals(session.id()));
    let owned: Vec<String> = owned
        .into_iter()
        .flatten()
        .map(ToString::to_string)
        .collect();
    match &owned[..] {
        // Nobody misses a session that owns nothing, and it is a long time until it ends.
        [] if gone.is_some() && left > LONG => return Some((Urgency::Calm, parts)),
        [] => {}
        [one] => words![" Then ", Part::Znode(one.clone()), " is deleted."].say(&mut parts),
        several => {
            let count = format!(" Then its {} ephemeral znodes are deleted.", several.len());
            count.say(&mut parts);
        }
    }
    Some((Urgency::Notable, parts))
}
