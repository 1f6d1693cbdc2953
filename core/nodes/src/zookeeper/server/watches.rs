//! Reads, the watches that they set, and the events that changes trigger.
//!
//! Everything that a client is told of one state comes before anything that it is told of a later
//! one: a change is applied, its events go out, and only then is anybody answered
//! (ZooKeeper §2.3, watch events before the state that they announce).

use super::{Fact, Output, Server, ServerFact};
use crate::ids::ConnectionId;
use crate::zookeeper::frame::ToClient;
use crate::zookeeper::{
    Acl, Change, ErrorCode, Half, Perms, Reply, Request, Response, WatchEvent, Znode, Zxid,
};

impl Server {
    /// Answers a read and sets the watch that it asks for; what a set of watches has missed goes
    /// out at once, before the answer.
    pub(super) fn read(
        &mut self,
        id: ConnectionId,
        request: &Request,
        out: &mut Vec<Output>,
    ) -> Reply {
        match request {
            Request::AddWatch { path, mode } => {
                self.watches.watch_always(id, path, *mode);
                Ok(Response::Done)
            }
            Request::CheckWatches { path, kind } => found(self.watches.has(id, path, *kind)),
            Request::RemoveWatches { path, kind } => found(self.watches.unwatch(id, path, *kind)),
            Request::Sync { path } => Ok(Response::Synced { path: path.clone() }),
            Request::SetWatches(lists) => {
                let tree = self.protocol.service().tree();
                for event in self.watches.watch_again(id, lists, tree) {
                    let acl = tree.get(&event.path).map(Znode::acl);
                    out.push(if self.may_read(id, acl) {
                        tell(id, event, None)
                    } else {
                        withheld(event)
                    });
                }
                Ok(Response::Done)
            }
            _ => {
                let reply = self.look_up(id, request);
                self.set_watch(id, request, &reply);
                reply
            }
        }
    }

    fn look_up(&self, id: ConnectionId, request: &Request) -> Reply {
        let connection = self.connections.get(&id).ok_or(ErrorCode::ConnectionLoss)?;
        let session = connection.session().ok_or(ErrorCode::UnknownSession)?;
        self.protocol
            .service()
            .read(request, session, connection.identities_in_turn())
    }

    /// A read that finds its znode sets the watch that it asks for. Only `exists` sets one on a
    /// znode that is not there.
    fn set_watch(&mut self, id: ConnectionId, request: &Request, reply: &Reply) {
        let (path, half) = match request {
            Request::Exists { path, watch: true }
                if matches!(reply, Ok(_) | Err(ErrorCode::NoNode)) =>
            {
                (path, Half::Data)
            }
            Request::Get { path, watch: true } if reply.is_ok() => (path, Half::Data),
            Request::Children { path, watch: true } if reply.is_ok() => (path, Half::Child),
            _ => return,
        };
        self.watches.watch_once(id, path, half);
    }

    /// Notifies the watching clients of a transaction's changes, one change at a time. The transaction
    /// must be the latest that the service has applied.
    ///
    /// An event is sent only if the client may read the znode that it names. A one-shot watch is used up
    /// either way (ZOOKEEPER-4799, `NIOServerCnxn.process`).
    pub(super) fn fire_watches(&mut self, changes: &[Change], zxid: Zxid, out: &mut Vec<Output>) {
        let service = self.protocol.service();
        let keep = !service.rules().one_shot_watches;
        for (position, change) in changes.iter().enumerate() {
            let mut told = self.watches.fire(change, keep);
            let denied = told.extract_if(.., |(id, event)| {
                !self.may_read(*id, service.acl_at_change(&event.path, position))
            });
            out.extend(denied.map(|(_, event)| withheld(event)));
            // A creation or a deletion also has an event for the parent.
            for alike in told.chunk_by(|one, next| one.1 == next.1) {
                out.push(Output::Fact(Fact::Server(ServerFact::WatchesFired {
                    event: alike[0].1.clone(),
                    told: alike.len() as u32,
                })));
            }
            out.extend(
                told.into_iter()
                    .map(|(id, event)| tell(id, event, Some(zxid))),
            );
        }
    }

    /// Whether a connection has READ permission. A znode that was deleted while the client was away has
    /// no list any more, and any client may learn that it is missing.
    fn may_read(&self, id: ConnectionId, acl: Option<&Acl>) -> bool {
        self.connections.get(&id).is_some_and(|connection| {
            acl.is_none_or(|acl| acl.allows(Perms::READ, connection.identities()))
        })
    }
}

fn withheld(event: WatchEvent) -> Output {
    Output::Fact(Fact::Server(ServerFact::EventWithheld { event }))
}

fn found(is_there: bool) -> Reply {
    if is_there {
        Ok(Response::Done)
    } else {
        Err(ErrorCode::NoWatcher)
    }
}

fn tell(connection: ConnectionId, event: WatchEvent, zxid: Option<Zxid>) -> Output {
    Output::Frame {
        connection,
        frame: ToClient::Event { event, zxid },
    }
}
