//! A server serves clients only while it knows that it is with a majority.
//!
//! A Zab leader that loses its quorum steps down, and drops a follower that it does not hear. Raft's replica does neither,
//! so the service watches for both. Otherwise a client would get answers to its pings, and believe in a lock that the
//! majority has long given to another client (dissertation §6.2).
//!
//! The leader learns of its majority from the answers to its heartbeats. While it has one, each heartbeat carries a
//! [`Confirmation`], from which a follower learns that it is part of that majority's cluster.

use crate::ids::ServerId;
use crate::raft::{self, Index, Term};
use crate::server::{
    ByProtocol, CloseReason, Confirmation, Fact, Output, PeerMessage, Server, ServerFact,
};
use crate::time::{Duration, Time};
use crate::zookeeper::Command;

/// What a leader knows of its majority.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(in crate::zookeeper::server) struct Majority {
    elected_at: Time,
    /// A time since which every server of some majority has answered.
    answered_at: Time,
    /// The commit index, and since when an entry of this term has waited for it to rise.
    commit: (Index, Option<Time>),
    /// Why the leader takes its majority for lost.
    doubt: Option<CloseReason>,
}

impl Majority {
    /// That of a leader for which a majority has just voted.
    pub(in crate::zookeeper::server) const fn new(now: Time) -> Self {
        Self {
            elected_at: now,
            answered_at: now,
            commit: (Index::ZERO, None),
            doubt: None,
        }
    }

    fn update(&mut self, replica: &raft::Replica<Command>, now: Time, limit: Duration) {
        if now.since(self.answered_at) >= limit {
            self.answered_at = self.answered_at.max(replica.majority_answered_at(now));
        }
        // A majority with full disks still answers heartbeats. Entries of earlier terms may wait without any fault.
        let (log, index) = (replica.log(), replica.commit_index());
        let waits =
            index < log.last_index() && log.term_at(log.last_index()) == Some(replica.term());
        let since = self.commit.1.filter(|_| self.commit.0 == index);
        self.commit = (index, waits.then(|| since.unwrap_or(now)));
        let is_stuck = |since| now.since(since) >= replica.settings().stall_limit();
        self.doubt = if now.since(self.answered_at) >= limit {
            Some(CloseReason::NoMajority)
        } else if self.commit.1.is_some_and(is_stuck) {
            Some(CloseReason::CannotCommit)
        } else {
            None
        };
    }
}

/// What a follower knows from the newest message of its leader.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(in crate::zookeeper::server) struct LastHeartbeat {
    term: Term,
    /// The leader's round of heartbeats.
    pub(super) round: u64,
    arrived_at: Time,
    /// How long the leader had not heard this follower. None if the leader had no majority.
    silence: Option<Duration>,
}

impl LastHeartbeat {
    /// That of a server which has just booted.
    pub(in crate::zookeeper::server) const fn none(now: Time) -> Self {
        Self {
            term: Term::ZERO,
            round: 0,
            arrived_at: now,
            silence: Some(Duration::ZERO),
        }
    }
}

impl Server {
    /// As leader: notices that its majority is gone, or back.
    pub(in crate::zookeeper::server) fn watch_majority(
        &mut self,
        now: Time,
        out: &mut Vec<Output>,
    ) {
        let (ByProtocol::Raft(side), Some(leading)) = (&self.protocol, &mut self.leading) else {
            return;
        };
        let (replica, service) = (side.replica(), side.service());
        let limit = replica.settings().unheard_limit(self.settings.tick);
        if service.rules().serve_only_with_majority {
            let had_majority = leading.majority.doubt.is_none();
            leading.majority.update(replica, now, limit);
            // No client is served without a majority, so every session gets its full timeout when the majority returns.
            if !had_majority && leading.majority.doubt.is_none() {
                leading.restart_timers(now, service);
                if leading.watches_sessions() {
                    out.push(Output::Fact(Fact::Server(ServerFact::TimersRestarted)));
                }
            }
        }
    }

    /// Why this server serves no client, although its replica knows a leader.
    pub(in crate::zookeeper::server) fn reason_to_dismiss(&self, now: Time) -> Option<CloseReason> {
        let replica = self.raft()?;
        if let Some(leading) = &self.leading {
            return leading.majority.doubt;
        }
        let (leader, limit) = (
            replica.leader()?,
            replica.settings().unheard_limit(self.settings.tick),
        );
        // A learner has no election timer, so nothing else makes it give up a silent leader.
        let is_silent = now.since(self.heartbeat.arrived_at) >= limit;
        match self.heartbeat.silence {
            _ if replica.is_stalled(now) => Some(CloseReason::Stalled),
            None => Some(CloseReason::LeaderWithoutMajority(leader)),
            Some(silence) if silence >= limit => Some(CloseReason::LeaderUnreachable(leader)),
            Some(_) if is_silent && self.service().rules().serve_only_with_majority => {
                Some(CloseReason::LeaderSilent(leader))
            }
            Some(_) => None,
        }
    }

    /// As leader with a majority: adds a confirmation to each heartbeat, entry or chunk in `out`.
    pub(in crate::zookeeper::server) fn confirm_followers(
        &mut self,
        now: Time,
        out: &mut [Output],
    ) {
        let (ByProtocol::Raft(side), Some(leading)) = (&self.protocol, &mut self.leading) else {
            return;
        };
        if self.dismissal.is_some() {
            return;
        }
        for output in out {
            if let Output::Send {
                to,
                message: PeerMessage::Raft(message, confirmation),
            } = output
                && asserts_leadership(message)
            {
                let progress = side.replica().progress(*to);
                let answered_at = progress.and_then(raft::Progress::answered_at);
                *confirmation = Some(Confirmation {
                    sessions: leading.take_reported(*to),
                    silence: now.since(answered_at.unwrap_or(leading.majority.elected_at)),
                    answered_round: progress.map_or(0, raft::Progress::acknowledged),
                });
            }
        }
    }

    /// Gives a message to the replica. If it comes from the leader, it also tells how this follower stands.
    pub(in crate::zookeeper::server) fn handle_raft_message(
        &mut self,
        (now, random): (Time, crate::random::Bits),
        from: ServerId,
        message: raft::Message<Command>,
        confirmation: Option<&Confirmation>,
        out: &mut Vec<Output>,
    ) {
        let ByProtocol::Raft(side) = &mut self.protocol else {
            return;
        };
        let last = self.heartbeat;
        let (term, asserts_leadership) = (message.term(), asserts_leadership(&message));
        let round = match message {
            raft::Message::AppendEntries { round, .. } => round,
            _ if term == last.term => last.round,
            _ => 0,
        };
        side.step(now, random, raft::Input::Message { from, message });
        if !asserts_leadership || side.leader() != Some(from) || side.replica().term() != term {
            return;
        }
        self.heartbeat.arrived_at = now;
        // A message that was overtaken has older news than this follower.
        if (term, round) >= (last.term, last.round) {
            self.heartbeat = LastHeartbeat {
                term,
                round,
                arrived_at: now,
                silence: confirmation.map(|confirmation| confirmation.silence),
            };
        }
        if let Some(confirmation) = confirmation {
            self.outbox.settle_forwards(confirmation.answered_round);
            self.settle_reports(now, last.arrived_at, from, confirmation, out);
        }
    }
}

/// Whether only a leader sends this message, and keeps its follower from an election with it.
const fn asserts_leadership(message: &raft::Message<Command>) -> bool {
    matches!(
        message,
        raft::Message::AppendEntries { .. } | raft::Message::InstallSnapshot { .. }
    )
}
