//! A session is where its client is, and nothing that it left behind takes effect.

use imbl::OrdMap;

use crate::check::clients::history::Call;
use crate::check::{Clash, Glance, Invariant, Property, ZabGlance};
use crate::client::State;
use crate::explain::Rule;
use crate::ids::{ClientId, ServerId};
use crate::raft::{Content, Index};
use crate::server::ZabTxn;
use crate::sim::World;
use crate::sorted::SortedMap;
use crate::zookeeper::{
    Command, ErrorCode, Request, Seat, Service, Session, SessionId, Txn, Update, Xid, Zxid,
};

/// What clients have seen of their sessions, and what became of those by the log `through` an index.
/// What a server takes for the place of a session is held against where its client says that it is.
#[derive(Clone, Debug, Default)]
pub(in crate::check) struct MovedSessions {
    through: Index,
    sessions: OrdMap<SessionId, Progress>,
    in_order: InOrder,
}

/// How far a session has come: the last request that each of its clients was answered by the ensemble,
/// and the last write that was carried out. Two processes can share a session. A server that has not
/// heard of the move still answers the reads of one, while the other writes elsewhere.
#[derive(Clone, Debug, Default)]
struct Progress {
    answered: SortedMap<ClientId, Xid>,
    carried_out: Xid,
}

/// Under Zab no transaction says where a session goes on, but a client numbers what it asks: what
/// it sent before it moved has a lower number than what it has sent since. The last write of each
/// session that has taken effect, and the server that it came by way of; through the last
/// transaction that anyone has delivered.
#[derive(Clone, Debug, Default)]
struct InOrder {
    through: Zxid,
    last: OrdMap<SessionId, (Xid, ServerId)>,
}

impl Invariant for MovedSessions {
    const PROPERTY: Property = Property {
        name: "moved_sessions",
        title: "Moved sessions",
        rule: Rule {
            text: "a session stays with the server that serves its client, and what the client has \
                   left behind elsewhere takes no effect",
            source: "ZooKeeper, SessionMovedException",
        },
    };

    fn check(&mut self, glance: &Glance<'_>) -> Result<(), Clash> {
        let Some(server) = glance.world.server(glance.server) else {
            return Ok(());
        };
        while self.through < glance.now.applied {
            self.through = self.through.next();
            let committed = glance.past.committed(self.through);
            if let Some(Content::Command(command)) = committed.map(|it| &it.entry.content) {
                self.take_in(glance, server.service(), command)?;
            }
        }
        Ok(())
    }

    fn check_zab(&mut self, glance: &ZabGlance<'_>) -> Result<(), Clash> {
        for (_, entry) in glance.delivered() {
            if entry.zxid > self.in_order.through {
                self.in_order.through = entry.zxid;
                self.in_order.take_in(glance.server, &entry.txn)?;
            }
        }
        Ok(())
    }

    /// What a server that stands alone answers is older than what its client may have under way.
    fn witness(&mut self, world: &World, call: &Call) -> Result<(), Clash> {
        let Some(node) = world.client(call.id.client) else {
            return Ok(());
        };
        if node.process().was_served_read_only() || call.was_turned_away() || call.zxid().is_none()
        {
            return Ok(());
        }
        if let (Some(xid), Some(known)) = (node.xid_of(call.id.number), node.process().session()) {
            let progress = self.sessions.entry(known.session).or_default();
            let answered = progress.answered.get_or_default(call.id.client);
            *answered = xid.max(*answered);
        }
        Ok(())
    }
}

impl InOrder {
    fn take_in(&mut self, server: ServerId, txn: &ZabTxn) -> Result<(), Clash> {
        let (id, xid, origin) = (txn.session, txn.xid, txn.origin);
        match &txn.txn {
            Txn::CloseSession { .. } => {
                self.last.remove(&id);
            }
            change if txn.ticket.is_some() && changes_something(change) => {
                let previous = self.last.insert(id, (xid, origin));
                if let Some((later, by)) = previous.filter(|(later, _)| *later > xid) {
                    let what = format!("request {xid} of session {id}");
                    return Err(Clash {
                        what: format!(
                            "{what} takes effect by way of {origin} after request {later}, which came by way of {by}"
                        ),
                        facts: [
                            (by, format!("passed on request {later} of session {id}")),
                            (server, format!("carried out `{change}`, {what}")),
                        ],
                    });
                }
            }
            _ => {}
        }
        Ok(())
    }
}

const fn changes_something(txn: &Txn) -> bool {
    match txn {
        Txn::Create { .. }
        | Txn::Delete { .. }
        | Txn::SetData { .. }
        | Txn::SetAcl { .. }
        | Txn::Configure { .. }
        | Txn::Multi(_) => true,
        Txn::Check { .. }
        | Txn::MultiFailed(_)
        | Txn::CreateSession { .. }
        | Txn::AttachSession { .. }
        | Txn::Sync { .. }
        | Txn::CloseSession { .. }
        | Txn::Error(_) => false,
    }
}

impl MovedSessions {
    /// Takes in what a command has done where it was applied first.
    fn take_in(
        &mut self,
        glance: &Glance<'_>,
        service: &Service,
        command: &Command,
    ) -> Result<(), Clash> {
        let id = command.session;
        match &command.update {
            // A new monitor's first look at a server shows old moves, after which the client may have moved again.
            Update::AttachSession { .. } if !glance.before.up => Ok(()),
            Update::AttachSession { .. } => stays_with_its_client(glance, service, id),
            Update::Write(request) => {
                let xid = command.xid;
                let progress = self.sessions.entry(id).or_default();
                if xid <= progress.carried_out || !was_carried_out(service, command) {
                    return Ok(());
                }
                progress.carried_out = xid;
                let client =
                    ClientId::of_programs().nth(command.connection.client_position() as usize);
                let answered = client.and_then(|client| progress.answered.get(&client));
                // A sync changes nothing, so that it does not matter when it is carried out.
                let matters =
                    |answered: &&Xid| xid <= **answered && !matches!(request, Request::Sync { .. });
                let Some(answered) = answered.filter(matters) else {
                    return Ok(());
                };
                let what = format!("request {xid} of session {id}");
                Err(Clash {
                    what: format!(
                        "{what} is carried out after its client was answered request {answered}"
                    ),
                    facts: [
                        (command.origin, format!("passed on `{command}`")),
                        (glance.server, format!("carried out {what}")),
                    ],
                })
            }
            // A server whose clock was set back may have used the same name for a session of its own, without a
            // leader.
            Update::CreateSession { .. } | Update::CloseSession { .. } => {
                self.sessions.remove(&id);
                Ok(())
            }
            Update::Sweep { .. } => Ok(()),
        }
    }
}

/// Whether a write was carried out. A session keeps no reply to a write that was refused because the
/// client had moved. The session's last write does not tell: a server applies several commands at
/// once, so the last write may belong to a later command.
fn was_carried_out(service: &Service, command: &Command) -> bool {
    let reply = service.remembered(command);
    reply.is_some_and(|reply| reply != Err(ErrorCode::ConnectionLoss))
}

/// The client that has moved the session now is not served elsewhere. Nothing is said of a session that two
/// processes hold: each takes it from the other. The servers remember only who took it last, so an old request
/// of the other one takes effect, too. ZooKeeper's leader keeps one owner of a session as well
/// (`SessionTrackerImpl.setOwner`).
fn stays_with_its_client(
    glance: &Glance<'_>,
    service: &Service,
    id: SessionId,
) -> Result<(), Clash> {
    let Some(Seat {
        server: owner,
        connection,
    }) = service.session(id).map(Session::seat)
    else {
        return Ok(());
    };
    let mut clients = glance.world.clients();
    let mover =
        clients.find(|(client, _)| client.position() as u64 == connection.client_position());
    let Some((client, node)) = mover.filter(|(_, node)| !node.is_killed()) else {
        return Ok(());
    };
    let process = node.process();
    let holds = process.session().is_some_and(|known| known.session == id);
    let is_served = process.state() == State::Connected && !process.is_read_only();
    let server = process.server();
    let mut others = glance.world.clients().filter(|(other, _)| *other != client);
    let is_shared = others.any(|(_, other)| {
        let known = other.process().session();
        known.is_some_and(|known| known.session == id)
    });
    if !holds || !is_served || is_shared || server == owner {
        return Ok(());
    }
    Err(Clash {
        what: format!(
            "session {id} moves to {owner}, and its client {client} is served by {server}"
        ),
        facts: [
            (server, format!("serves client {client} with session {id}")),
            (glance.server, format!("has moved session {id} to {owner}")),
        ],
    })
}
