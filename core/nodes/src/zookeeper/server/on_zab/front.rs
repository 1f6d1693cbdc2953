//! What a server does when its Zab replica says something: a request becomes a transaction, and a
//! transaction becomes an answer.

use super::side::Told;
use crate::ids::ServerId;
use crate::raft::Reconfiguration;
use crate::random::Bits;
use crate::server::session::{Applied, Kind};
use crate::server::{Asked, ByProtocol, Effect, Output, Server, ZabTxn};
use crate::time::Time;
use crate::zab::Configuration;
use crate::zookeeper::{Command, Members, SessionId, Txn, Xid, Zxid};

impl Server {
    pub(in crate::zookeeper::server) fn hear_zab(
        &mut self,
        now: Time,
        random: Bits,
        told: Told,
        out: &mut Vec<Output>,
    ) {
        match told {
            Told::Delivered { zxid, txn, effect } => {
                self.delivered(now, zxid, &txn, effect, out);
            }
            Told::Prepare { origin, asked } => self.prepare(now, random, origin, asked),
            Told::Touched(sessions) => {
                for (session, timeout) in sessions {
                    self.touch(now, session, timeout);
                }
            }
            Told::Revalidate {
                server,
                session,
                timeout,
            } => self.validate_session(now, server, (session, timeout), out),
            Told::Revalidated { session, is_alive } => {
                self.session_validated(session, is_alive, out);
            }
            Told::Synced(tag) => self.serve_reads(now, &[tag], out),
        }
    }

    /// As leader: decides what a request does, on top of everything that was proposed before it
    /// (`PrepRequestProcessor`). The outcome, be it an error, takes a zxid.
    fn prepare(&mut self, now: Time, random: Bits, origin: ServerId, asked: Asked) {
        let (ByProtocol::Zab(side), Some(leading)) = (&mut self.protocol, &mut self.leading) else {
            return;
        };
        let Some(pending) = leading.pending_mut() else {
            return;
        };
        let command = Command {
            time: self.clocks.wall,
            ..asked.command
        };
        let service = side.service();
        let ensemble = side.decide_ensemble(pending, &command);
        let (txn, configuration) = match ensemble {
            None => (service.prepare(pending, &command), None),
            Some(Ok((members, new))) => (Txn::Configure { members }, Some(new)),
            Some(Err(code)) => (Txn::Error(code), None),
        };
        let txn = ZabTxn {
            session: command.session,
            xid: command.xid,
            time: command.time,
            origin,
            ticket: asked.ticket,
            txn,
        };
        if let Some(zxid) = side.propose(now, random, txn.clone(), configuration.as_ref()) {
            pending.add(side.service(), &txn.header(zxid), &txn.txn);
        }
    }

    /// Handles a committed and applied transaction. If a client requested it through this server,
    /// that client is answered.
    fn delivered(
        &mut self,
        now: Time,
        zxid: Zxid,
        txn: &ZabTxn,
        effect: Effect,
        out: &mut Vec<Output>,
    ) {
        if let Some(pending) = self.leading.as_mut().and_then(|it| it.pending_mut()) {
            pending.applied(zxid);
        }
        let is_own = txn.origin == self.protocol.id();
        let redeemed = txn.ticket.filter(|_| is_own);
        let redeemed = redeemed.and_then(|ticket| self.outbox.redeem(ticket));
        let (kind, connection) = match redeemed {
            Some((update, connection)) => (Kind::of(&update), connection),
            None => (kind_of(txn), None),
        };
        let applied = Applied {
            session: txn.session,
            xid: txn.xid,
            zxid,
            kind,
            reply: effect.reply,
            changes: effect.changes.to_vec(),
            is_own,
            connection,
        };
        self.publish(now, applied, out);
    }

    /// As leader: proposes another configuration. Whether it may was asked before.
    pub(in crate::zookeeper::server) fn reconfigure(
        &mut self,
        now: Time,
        random: Bits,
        change: &Reconfiguration,
    ) {
        let ByProtocol::Zab(side) = &mut self.protocol else {
            return;
        };
        let (voters, observers) = (change.voters.iter(), change.learners.iter());
        let members = Members::new(voters.copied(), observers.copied());
        let Ok(configuration) = Configuration::new(members.voters(), members.observers()) else {
            return;
        };
        let txn = ZabTxn {
            session: SessionId::NONE,
            xid: Xid::ZERO,
            time: self.clocks.wall,
            origin: side.id(),
            ticket: None,
            txn: Txn::Configure { members },
        };
        if let Some(zxid) = side.propose(now, random, txn.clone(), Some(&configuration))
            && let Some(pending) = self.leading.as_mut().and_then(|it| it.pending_mut())
        {
            pending.add(side.service(), &txn.header(zxid), &txn.txn);
        }
    }
}

impl ZabTxn {
    /// Whether the leader closes a session by itself. A client's request to close it has a ticket.
    pub const fn is_expiry(&self) -> bool {
        matches!(self.txn, Txn::CloseSession { .. }) && self.ticket.is_none()
    }
}

/// What a transaction that nobody here waits for does to its session.
fn kind_of(txn: &ZabTxn) -> Kind {
    match txn.txn {
        Txn::CreateSession { .. } => Kind::Opens,
        Txn::AttachSession { .. } => Kind::Resumes,
        Txn::CloseSession { .. } => Kind::Closes {
            expired: txn.is_expiry(),
        },
        _ => Kind::Writes,
    }
}
