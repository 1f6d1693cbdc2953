//! What of a server speaks Zab: the replica, which holds the state, and the transactions that
//! travel.

use super::revalidation::Arrivals;
use crate::ids::ServerId;
use crate::random::Bits;
use crate::server::scratch::Scratch;
use crate::server::under_zab;
use crate::server::{Asked, Effect, Ticket, ZabTxn};
use crate::server::{Fact, Input, Output, PeerMessage, Timer, Token, Write};
use crate::time::{Duration, Time};
use crate::zab::{
    self, Configuration, Durable, Message, Phase, Replica, RestartError, ServerState, ToLeader,
};
use crate::zookeeper::{self, Command, Ensemble, Members, Pending, Service, SessionId, Zxid};

/// What a server that runs Zab starts from.
#[derive(Clone, Debug)]
pub struct ZabStart {
    /// The rules that are in force.
    pub rules: zab::Rules,
    /// What its disk holds.
    pub durable: Durable<ZabTxn>,
}

impl ZabStart {
    /// The first start of a server in a new ensemble of these voters. Every rule is in force, and dynamic
    /// reconfiguration is off.
    pub fn new(voters: &[ServerId]) -> Result<Self, zab::ConfigurationError> {
        let voters = voters.iter().copied();
        let configuration = zab::Configuration::new(voters.clone(), [])?;
        let ensemble = Ensemble::founded(Members::new(voters, []), false);
        let service = Service::of(ensemble, zookeeper::Rules::default());
        Ok(Self {
            rules: zab::Rules::default(),
            durable: Durable::with_state(configuration, service),
        })
    }
}

/// A replica of the state, and the sessions that came here from elsewhere.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(in crate::zookeeper::server) struct ZabSide {
    pub(in crate::zookeeper::server) replica: Replica<ZabTxn>,
    pub(in crate::zookeeper::server) arrivals: Arrivals,
    scratch: Scratch<zab::Output<ZabTxn>>,
}

/// Whether a leader applies what it has committed on this input: its timer says so, or a learner
/// comes that is to be brought up to date.
pub(in crate::zookeeper::server) fn lets_apply(rules: &zab::Rules, input: &Input) -> bool {
    match input {
        Input::Timer(Timer::Zab(zab::Timer::Apply)) => true,
        Input::Peer {
            message: PeerMessage::Zab(message),
            ..
        } => {
            let comes = matches!(**message, Message::ToLeader(ToLeader::AckEpoch { .. }));
            comes && rules.cut_only_uncommitted
        }
        _ => false,
    }
}

/// What the replica says to the server that it belongs to, in order.
#[derive(Debug)]
pub(in crate::zookeeper::server) enum Told {
    /// A transaction was applied to the state.
    Delivered {
        zxid: Zxid,
        txn: ZabTxn,
        effect: Effect,
    },
    /// As leader: a transaction is to be made of a request that `origin` took in.
    Prepare { origin: ServerId, asked: Asked },
    /// As leader: clients of these sessions were heard from elsewhere; each has a timeout there.
    Touched(Vec<(SessionId, Duration)>),
    /// As leader: a client has come to `server` with a session.
    Revalidate {
        server: ServerId,
        session: SessionId,
        timeout: Duration,
    },
    /// The leader says of a session that a client has come with whether it is alive.
    Revalidated { session: SessionId, is_alive: bool },
    /// All that a sync waited for has been delivered.
    Synced(u64),
}

impl ZabSide {
    pub(in crate::zookeeper::server) fn boot(
        id: ServerId,
        settings: zab::Settings,
        start: ZabStart,
        now: Time,
        random: Bits,
    ) -> Result<Self, RestartError> {
        let mut scratch = Scratch::default();
        let ZabStart { rules, durable } = start;
        let replica = Replica::boot(id, settings, rules, durable, now, random, &mut scratch.0)?;
        Ok(Self {
            replica,
            arrivals: Arrivals::default(),
            scratch,
        })
    }

    /// Takes what is meant for the replica. There is nothing here that a hand could set.
    pub(in crate::zookeeper::server) fn take(&mut self, now: Time, random: Bits, input: Input) {
        let input = match input {
            Input::Peer {
                from,
                message: PeerMessage::Zab(message),
            } => zab::Input::Message {
                from,
                message: *message,
            },
            Input::Timer(Timer::Zab(timer)) => zab::Input::Timer(timer),
            Input::Stored(Token(token)) => zab::Input::Stored(zab::Token::new(token)),
            Input::ConnectionUp { peer, channel } => zab::Input::ConnectionUp { peer, channel },
            Input::ConnectionDown { peer, channel } => zab::Input::ConnectionDown { peer, channel },
            _ => return,
        };
        self.replica.step(now, random, input, &mut self.scratch.0);
    }

    /// As leader: applies the next of what is committed, if there is anything.
    pub(in crate::zookeeper::server) fn apply_one(&mut self, now: Time, random: Bits) -> bool {
        self.replica.apply_one(now, random, &mut self.scratch.0)
    }

    /// Writes a snapshot of its state.
    pub(in crate::zookeeper::server) fn take_snapshot(&mut self, now: Time, random: Bits) {
        self.replica.snapshot_now(now, random, &mut self.scratch.0);
    }

    pub(in crate::zookeeper::server) fn write_fuzzy(
        &mut self,
        snapshot: zab::Snapshot<ZabTxn>,
        now: Time,
        random: Bits,
    ) {
        self.replica
            .write_fuzzy(snapshot, now, random, &mut self.scratch.0);
    }

    /// Sends a wish on its way to the leader, which may be this server; whether it is on its way.
    pub(in crate::zookeeper::server) fn request(
        &mut self,
        ticket: Option<Ticket>,
        command: Command,
    ) -> bool {
        let asked = Asked { ticket, command };
        under_zab!(self.replica.request(asked, &mut self.scratch.0).is_ok())
    }

    /// As leader: broadcasts a transaction; the place that it gets, if it gets one.
    pub(in crate::zookeeper::server) fn propose(
        &mut self,
        now: Time,
        random: Bits,
        txn: ZabTxn,
        reconfiguration: Option<&Configuration>,
    ) -> Option<Zxid> {
        let out = &mut self.scratch.0;
        let proposed = self.replica.propose(now, random, txn, reconfiguration, out);
        proposed.ok()
    }

    /// As leader: prepares a command of its own, and proposes a transaction that leaves with the next ping.
    pub(in crate::zookeeper::server) fn propose_unsent(
        &mut self,
        now: Time,
        random: Bits,
        pending: &mut Pending,
        command: &Command,
    ) -> Result<Zxid, zab::ProposeError> {
        let txn = ZabTxn {
            session: command.session,
            xid: command.xid,
            time: command.time,
            origin: command.origin,
            ticket: None,
            txn: self.service().prepare(pending, command),
        };
        let out = &mut self.scratch.0;
        let zxid = self.replica.propose_unsent(now, random, txn.clone(), out)?;
        pending.add(self.service(), &txn.header(zxid), &txn.txn);
        Ok(zxid)
    }

    /// Asks the leader when everything that is outstanding now has been delivered here.
    pub(in crate::zookeeper::server) fn sync(&mut self, tag: u64) -> bool {
        under_zab!(self.replica.sync(tag, &mut self.scratch.0).is_ok())
    }

    /// A session's client was heard from: the leader will be told with the next answer to a ping.
    pub(in crate::zookeeper::server) fn touch(&mut self, session: SessionId, timeout: Duration) {
        self.replica.touch(session, timeout);
    }

    /// Asks the leader, which may be this server, whether a session may go on here; whether the
    /// question is on its way.
    pub(in crate::zookeeper::server) fn revalidate(
        &mut self,
        session: SessionId,
        timeout: Duration,
    ) -> bool {
        let out = &mut self.scratch.0;
        under_zab!(self.replica.revalidate(session, timeout, out).is_ok())
    }

    /// As leader: answers that question.
    pub(in crate::zookeeper::server) fn answer_revalidation(
        &mut self,
        server: ServerId,
        session: SessionId,
        is_alive: bool,
    ) {
        let out = &mut self.scratch.0;
        self.replica.revalidated(server, session, is_alive, out);
    }

    /// Hands on what the replica wants done; what it says besides.
    pub(in crate::zookeeper::server) fn pass_on_outputs(
        &mut self,
        out: &mut Vec<Output>,
    ) -> Vec<Told> {
        let mut told = Vec::new();
        if self.is_settled() {
            return told;
        }
        for output in self.scratch.0.drain(..) {
            use zab::Output as From;
            match output {
                From::Send { to, message } => out.push(Output::SendOver {
                    to,
                    channel: message.channel(),
                    message: PeerMessage::Zab(Box::new(message)),
                }),
                From::Connect { to, channel } => out.push(Output::Connect { to, channel }),
                From::Close { peer, channel } => out.push(Output::Disconnect { peer, channel }),
                From::SetTimer { timer, at } => out.push(Output::SetTimer {
                    timer: Timer::Zab(timer),
                    at,
                }),
                From::CancelTimer { timer } => out.push(Output::CancelTimer(Timer::Zab(timer))),
                From::Persist { token, write } => out.push(Output::Persist {
                    token: Token(token.number()),
                    write: Write::Zab(Box::new(write)),
                }),
                From::Fact(fact) => out.push(Output::Fact(Fact::Zab(fact))),
                From::Deliver { entry, effect } => told.push(Told::Delivered {
                    zxid: entry.zxid,
                    txn: entry.txn,
                    effect,
                }),
                From::Prepare { origin, request } => told.push(Told::Prepare {
                    origin,
                    asked: request,
                }),
                From::Touched { sessions } => told.push(Told::Touched(sessions)),
                From::Revalidate {
                    learner: server,
                    session,
                    timeout,
                } => told.push(Told::Revalidate {
                    server,
                    session,
                    timeout,
                }),
                From::Revalidated {
                    session,
                    valid: is_alive,
                } => told.push(Told::Revalidated { session, is_alive }),
                From::Synced { tag } => told.push(Told::Synced(tag)),
                // No client is served by a server whose state is replaced, but those who only read.
                From::Restored => {}
            }
        }
        told
    }

    pub(in crate::zookeeper::server) fn is_settled(&self) -> bool {
        self.scratch.0.is_empty()
    }

    pub(in crate::zookeeper::server) const fn replica(&self) -> &Replica<ZabTxn> {
        &self.replica
    }

    pub(in crate::zookeeper::server) const fn id(&self) -> ServerId {
        self.replica.id()
    }

    pub(in crate::zookeeper::server) const fn service(&self) -> &Service {
        self.replica.database()
    }

    /// The leader, once this server is up to date with it.
    pub(in crate::zookeeper::server) fn leader(&self) -> Option<ServerId> {
        self.replica
            .leader()
            .filter(|_| self.replica.phase() == Phase::Broadcast)
    }

    pub(in crate::zookeeper::server) fn leads(&self) -> bool {
        self.leader() == Some(self.id())
    }

    pub(in crate::zookeeper::server) fn is_looking(&self) -> bool {
        self.replica.state() == ServerState::Looking
    }
}
