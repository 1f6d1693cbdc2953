//! What of a server speaks Raft: the replica, and the state that committed commands make.

use super::outbox::Outbox;
use crate::ids::{ConnectionId, ServerId};
use crate::raft::{
    self, CompactError, Configuration, Content, Durable, Index, Replica, Role, Rules,
};
use crate::random::Bits;
use crate::server::scratch::Scratch;
use crate::server::session::{Applied, Kind};
use crate::server::{Fact, Input, Output, PeerMessage, ServerFact, Timer, Token, Write};
use crate::time::{Duration, Time};
use crate::zookeeper::{self, Command, Ending, Ensemble, Service, SessionId, Update, Xid, Zxid};

/// A replica of a log of commands, and the service that carries them out.
///
/// `applied` never passes the replica's commit index, and the service holds exactly the effect of
/// the entries up to it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(in crate::zookeeper::server) struct RaftSide {
    pub(in crate::zookeeper::server) replica: Replica<Command>,
    pub(in crate::zookeeper::server) service: Service,
    applied: Index,
    /// The connection of this server whose client waits for the change of the ensemble that is
    /// under way.
    pub(in crate::zookeeper::server) awaits_ensemble: Option<(SessionId, Xid, ConnectionId)>,
    scratch: Scratch<raft::Output<Command>>,
}

/// What a server that runs Raft starts from.
#[derive(Clone, Debug)]
pub struct RaftStart {
    /// The configuration to use if neither the log nor the snapshot holds one.
    pub configuration: Configuration,
    /// What the service knows of the ensemble where there is no snapshot: the same for everybody.
    pub ensemble: Ensemble,
    /// The rules that are in force.
    pub rules: Rules,
    /// What its disk holds.
    pub durable: Durable<Command>,
}

/// What the replica says to the server that it belongs to.
#[derive(Debug, Default)]
pub(in crate::zookeeper::server) struct Told {
    /// The leader's snapshot took the place of the state.
    pub(in crate::zookeeper::server) installed: bool,
    /// The highest index that may be applied, if it rose.
    pub(in crate::zookeeper::server) committed: Option<Index>,
    /// The reads that may be served after that.
    pub(in crate::zookeeper::server) ready: Vec<u64>,
}

impl RaftSide {
    /// The tree is that of the snapshot, or empty, until more of the log is known to be committed
    /// again.
    pub(in crate::zookeeper::server) fn boot(
        id: ServerId,
        (settings, service_rules): (raft::Settings, zookeeper::Rules),
        start: RaftStart,
        now: Time,
        random: Bits,
    ) -> Self {
        let RaftStart {
            configuration,
            ensemble,
            rules,
            durable,
        } = start;
        let mut scratch = Scratch::default();
        let (service, applied) = match &durable.snapshot {
            Some(snapshot) => (snapshot.image.clone(), snapshot.last.index),
            None => (Service::of(ensemble, service_rules), Index::ZERO),
        };
        let replica = Replica::boot(
            id,
            configuration,
            settings,
            rules,
            durable,
            now,
            random,
            &mut scratch.0,
        );
        Self {
            replica,
            service,
            applied,
            awaits_ensemble: None,
            scratch,
        }
    }

    /// Takes a timer, a confirmation of the disk, or a wish of the operator. Raft's servers send each other datagrams, so it never
    /// hears of connections.
    pub(in crate::zookeeper::server) fn take(&mut self, now: Time, random: Bits, input: Input) {
        let input = match input {
            Input::Timer(Timer::Raft(timer)) => raft::Input::Timer(timer),
            Input::Stored(Token(token)) => raft::Input::Stored(raft::Token::new(token)),
            Input::Operator(operator) => operator.into(),
            _ => return,
        };
        self.step(now, random, input);
    }

    pub(in crate::zookeeper::server) fn step(
        &mut self,
        now: Time,
        random: Bits,
        input: raft::Input<Command>,
    ) {
        self.replica.step(now, random, input, &mut self.scratch.0);
    }

    pub(in crate::zookeeper::server) fn recall_commit(&mut self, through: Index) {
        self.replica.recall_commit(through, &mut self.scratch.0);
    }

    /// Proposes a command; whether the replica takes it on.
    pub(in crate::zookeeper::server) fn propose(&mut self, now: Time, command: Command) -> bool {
        let proposed = self.replica.propose(now, command, &mut self.scratch.0);
        proposed.is_ok()
    }

    /// Proposes a command that leaves with the next heartbeat.
    pub(in crate::zookeeper::server) fn propose_unsent(
        &mut self,
        command: Command,
    ) -> Result<Index, raft::ProposeError> {
        self.replica.propose_unsent(command, &mut self.scratch.0)
    }

    pub(in crate::zookeeper::server) fn ask_for_read(&mut self, now: Time, read: u64) {
        // A read draws nothing: it starts no election timer.
        let unused = Bits(0);
        self.step(now, unused, raft::Input::Read { read });
    }

    /// Between two inputs a server takes the snapshot that is due: what an input lets it apply
    /// stays in its log until the next one.
    pub(in crate::zookeeper::server) fn snapshot_if_due(&mut self) {
        if self.replica.is_snapshot_due(self.applied) {
            // One that is due has something new to hold.
            let _ = self.compact();
        }
    }

    pub(in crate::zookeeper::server) fn would_compact(&self) -> Result<(), CompactError> {
        self.replica.would_compact(self.applied).map(drop)
    }

    pub(in crate::zookeeper::server) fn compact(&mut self) -> Result<(), CompactError> {
        let image = self.service.clone();
        self.replica
            .compact(self.applied, image, &mut self.scratch.0)?;
        let last = self.replica.snapshot().map(|snapshot| snapshot.last.index);
        self.applied = last.map_or(self.applied, |last| last.max(self.applied));
        Ok(())
    }

    /// Hands on what the replica wants done, and takes over the leader's snapshot if one came.
    pub(in crate::zookeeper::server) fn pass_on_outputs(&mut self, out: &mut Vec<Output>) -> Told {
        let mut told = Told::default();
        if let Some(deviation) = self.replica.take_deviation().map(Box::new) {
            out.push(Output::Fact(Fact::Server(ServerFact::Deviated(deviation))));
        }
        if self.scratch.0.is_empty() {
            return told;
        }
        let mut installed = None;
        for output in self.scratch.0.drain(..) {
            out.push(match output {
                raft::Output::Send { to, message } => Output::Send {
                    to,
                    message: PeerMessage::Raft(message, None),
                },
                raft::Output::SetTimer { timer, at } => Output::SetTimer {
                    timer: Timer::Raft(timer),
                    at,
                },
                raft::Output::CancelTimer { timer } => Output::CancelTimer(Timer::Raft(timer)),
                raft::Output::Persist { token, write } => Output::Persist {
                    token: Token(token.number()),
                    write: Write::Raft(write),
                },
                raft::Output::Fact(fact) => Output::Fact(Fact::Raft(fact)),
                raft::Output::Commit { through } => {
                    told.committed = Some(through);
                    continue;
                }
                raft::Output::Install { snapshot } => {
                    installed = Some(snapshot);
                    continue;
                }
                raft::Output::Read { read } => {
                    told.ready.push(read);
                    continue;
                }
            });
        }
        if let Some(snapshot) = installed {
            self.restore(snapshot.image.clone(), snapshot.last.index);
            told.installed = true;
        }
        told
    }

    /// Replaces the state by the one after the entry `applied`.
    pub(super) fn restore(&mut self, service: Service, applied: Index) {
        self.service = service;
        self.applied = applied;
        self.awaits_ensemble = None;
    }

    /// Whether the replica wants nothing more done for now.
    pub(in crate::zookeeper::server) fn is_settled(&self) -> bool {
        self.scratch.0.is_empty()
    }

    /// The next entry up to `through` that says something; those that say nothing count as applied.
    pub(in crate::zookeeper::server) fn next_to_apply(
        &mut self,
        through: Index,
    ) -> Option<Content<Command>> {
        while self.applied < through {
            let index = self.applied.next();
            let entry = self
                .replica
                .log()
                .get(index)
                .expect("a committed entry is in the log");
            self.applied = index;
            if entry.content != Content::Noop {
                return Some(entry.content.clone());
            }
        }
        None
    }

    /// Carries out what the entry says that was applied last; nothing to tell anybody while a
    /// change of the ensemble is under way.
    pub(in crate::zookeeper::server) fn apply(
        &mut self,
        content: &Content<Command>,
        outbox: &mut Outbox,
    ) -> Option<Applied> {
        match content {
            Content::Noop => None,
            Content::Command(command) => self.apply_command(command, outbox),
            Content::Configuration(configuration) => self.apply_configuration(configuration),
        }
    }

    /// Strikes the command out of what this server's clients wait for, too.
    fn apply_command(&mut self, command: &Command, outbox: &mut Outbox) -> Option<Applied> {
        let zxid = self.zxid();
        let mut changes = Vec::new();
        let connection = outbox.settle(command);
        let reply = if self.replica.rules().deduplicate {
            self.service.execute(command, zxid, &mut changes)
        } else {
            self.service.carry_out(command, zxid, &mut changes)
        };
        let (session, xid) = (command.session, command.xid);
        let Some(reply) = reply else {
            let awaits = connection.map(|id| (session, xid, id));
            self.awaits_ensemble = awaits.or(self.awaits_ensemble);
            return None;
        };
        Some(Applied {
            session,
            xid,
            zxid,
            kind: Kind::of(&command.update),
            reply,
            changes,
            is_own: command.origin == self.id(),
            connection,
        })
    }

    /// Whether applying an entry would only repeat the success of an earlier one. A session also has an error ready for a
    /// request that has been overtaken, and that is a refusal.
    pub(in crate::zookeeper::server) fn is_duplicate(&self, content: &Content<Command>) -> bool {
        let Content::Command(command) = content else {
            return false;
        };
        self.replica.rules().deduplicate && matches!(self.service.remembered(command), Some(Ok(_)))
    }

    /// The zxid of the entry that was applied last: its place in the log.
    pub(in crate::zookeeper::server) fn zxid(&self) -> Zxid {
        Zxid::new(0, self.applied.number() as u32)
    }

    pub(in crate::zookeeper::server) const fn replica(&self) -> &Replica<Command> {
        &self.replica
    }

    pub(in crate::zookeeper::server) const fn id(&self) -> ServerId {
        self.replica.id()
    }

    pub(in crate::zookeeper::server) const fn service(&self) -> &Service {
        &self.service
    }

    pub(in crate::zookeeper::server) const fn applied(&self) -> Index {
        self.applied
    }

    pub(in crate::zookeeper::server) fn leader(&self) -> Option<ServerId> {
        self.replica.leader()
    }

    pub(in crate::zookeeper::server) fn leads(&self) -> bool {
        self.replica.role() == Role::Leader
    }

    /// How often its leader sends heartbeats.
    pub(in crate::zookeeper::server) const fn heartbeat(&self) -> Duration {
        self.replica.settings().heartbeat
    }

    /// Whether it leads and is handing over: nothing can be proposed meanwhile.
    pub(in crate::zookeeper::server) fn hands_over(&self) -> bool {
        self.replica.transfer_target().is_some()
    }
}

impl Kind {
    /// What a command does to its session.
    pub(in crate::zookeeper::server) fn of(update: &Update) -> Self {
        match update {
            Update::Write(_) | Update::Sweep { .. } => Self::Writes,
            Update::CloseSession(ending) => Self::Closes {
                expired: *ending == Ending::Expired,
            },
            Update::CreateSession { .. } => Self::Opens,
            Update::AttachSession { .. } => Self::Resumes,
        }
    }
}
