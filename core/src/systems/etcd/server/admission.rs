//! Which frames of clients a server takes: a learner, a restarted member and a removed one each take fewer.

use super::{Context, Server};
use crate::etcd::api::Request;
use crate::etcd::fact::{Fact, ServerFact};
use crate::etcd::wire::{Peer, ToClient, ToServer};
use crate::ids::{ConnectionId, ServerId};
use crate::machine::Timer;
use crate::raft::{Index, Message};
use crate::sorted::SortedSet;

/// Rings at a learner that has heard no leader for [`REDIAL_AFTER`] election timeouts. Views draw the timer before it.
pub(super) const REDIAL: Timer = Timer::System(1);
/// Longer than an election takes, so that a change of leader causes no redial.
const REDIAL_AFTER: u64 = 10;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Admission {
    connections: SortedSet<ConnectionId>,
    start: Option<Start>,
    /// A peer that had applied this entry has said that this server is no member.
    removed_at: Option<Index>,
    /// Whether the server was a member after its last step.
    was_member: bool,
    /// Whether the timer [`REDIAL`] is set.
    will_redial: bool,
}

/// A server that has started late, and whose store may still lack what clients have seen.
///
/// etcd serves no client until it has announced itself through the log (`EtcdServer.publish`).
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Start {
    /// The end of the log on the disk. The server may have applied all of it before.
    stored: Index,
    /// The highest commit index that a leader has sent since.
    committed: Index,
    held: Vec<(ConnectionId, ToServer)>,
}

impl Admission {
    pub(super) fn after_start(stored: Index) -> Self {
        let start = Start {
            stored,
            ..Start::default()
        };
        Self {
            start: Some(start),
            ..Self::default()
        }
    }

    pub(super) fn forget(&mut self, connection: ConnectionId) {
        self.connections.remove(&connection);
        if let Some(start) = &mut self.start {
            start.held.retain(|(of, _)| *of != connection);
        }
    }
}

impl Server {
    /// Whether the server knows that it is no member: it was removed, or has not been added.
    pub(crate) fn is_outside(&self) -> bool {
        let (replica, id) = (&self.replica, self.replica.id());
        self.admission
            .removed_at
            .is_some_and(|at| self.applied < at)
            || !replica.configuration().contains(id)
                && !replica.configuration_at(self.applied).contains(id)
    }

    /// A learner remains one until it has applied its removal.
    pub(crate) fn is_learner(&self) -> bool {
        let (mut members, id) = (self.replica.configuration(), self.replica.id());
        if !members.contains(id) {
            members = self.replica.configuration_at(self.applied);
        }
        members.contains(id) && !members.is_voter(id)
    }

    /// Whether the server keeps its store from clients until it has caught up.
    pub(crate) const fn is_starting(&self) -> bool {
        self.admission.start.is_some()
    }

    pub(super) fn admit(
        &mut self,
        connection: ConnectionId,
        frame: ToServer,
        cx: &mut Context<'_>,
    ) {
        if self.is_outside() || self.replica.is_stalled(cx.now) {
            return cx.close(connection);
        }
        self.admission.connections.insert(connection);
        if let Some(Start { held, .. }) = &mut self.admission.start {
            let must_wait = match &frame {
                ToServer::Dial => false,
                // The silence makes a client that waits here try another server.
                ToServer::Probe => held.iter().any(|(of, _)| *of == connection),
                // Every other request needs a leader, and its answer waits until the store is up to date.
                ToServer::Call { request, .. } => {
                    request.is_local() || matches!(**request, Request::Member(_))
                }
                ToServer::Watch(_) => true,
            };
            if must_wait {
                if held.is_empty() {
                    cx.tell(Fact::Server(ServerFact::HoldsBack));
                }
                return held.push((connection, frame));
            }
        }
        match frame {
            ToServer::Dial | ToServer::Probe => cx.respond(connection, ToClient::Ready),
            ToServer::Call { call, request } => self.on_call(connection, call, request, cx),
            ToServer::Watch(request) => self.on_watch_request(connection, request, cx),
        }
    }

    /// Notes how far a leader has committed, and tells a removed server that campaigns of its removal.
    pub(super) fn overhear<P: crate::raft::Payload>(
        &mut self,
        from: ServerId,
        message: &Message<P>,
        cx: &mut Context<'_>,
    ) {
        match (message, &mut self.admission.start) {
            (Message::AppendEntries { commit, .. }, Some(start)) => {
                start.committed = start.committed.max(*commit);
            }
            (Message::PreVote { .. } | Message::RequestVote { .. }, _) => {
                self.tell_if_removed(from, cx);
            }
            _ => {}
        }
    }

    pub(super) fn tell_if_removed(&self, peer: ServerId, cx: &mut Context<'_>) {
        let (replica, applied) = (&self.replica, self.applied);
        let is_member = replica.configuration().contains(peer)
            || replica.configuration_at(applied).contains(peer);
        if !is_member && !self.is_starting() {
            cx.send(peer, Peer::Removed { applied });
        }
    }

    /// Sets the timer [`REDIAL`] anew at a learner, and cancels it at a server that no longer is one.
    pub(super) fn postpone_redial(&mut self, cx: &mut Context<'_>) {
        let is_learner = self.is_learner() && !self.is_outside();
        let was_set = std::mem::replace(&mut self.admission.will_redial, is_learner);
        if is_learner {
            cx.set_timer(REDIAL, cx.now + self.timing.election * REDIAL_AFTER);
        } else if was_set {
            cx.cancel_timer(REDIAL);
        }
    }

    /// A learner never campaigns, so it must ask to hear of a removal that it has missed. etcd's peers tell it when its
    /// transport dials them again.
    pub(super) fn redial(&mut self, cx: &mut Context<'_>) {
        if !self.is_outside() {
            for voter in self.replica.configuration().voters() {
                cx.send(*voter, Peer::Redial);
            }
        }
        self.postpone_redial(cx);
    }

    /// The peer may be behind, and then it knows nothing of the entry that has added this server.
    pub(super) fn on_removed(&mut self, applied: Index) {
        if self.replica.configured_at() <= applied {
            self.admission.removed_at = self.admission.removed_at.max(Some(applied));
        }
    }

    /// etcd's process exits when it hears of its removal, so it campaigns no more. Later members in its log lift that.
    fn is_retired(&self) -> bool {
        self.is_outside() && self.admission.removed_at >= Some(self.replica.configured_at())
    }

    fn close_connections(&mut self, cx: &mut Context<'_>) {
        for connection in self.admission.connections.clone() {
            cx.close(connection);
            self.on_disconnected(connection);
        }
    }

    /// Ends the service of a removed or stalled server, and begins that of a server that has caught up.
    pub(super) fn tend_admission(&mut self, cx: &mut Context<'_>) {
        if self.is_retired() {
            self.replica.stop_campaigning(&mut self.outputs);
        }
        let is_member = !self.is_outside();
        if std::mem::replace(&mut self.admission.was_member, is_member) && !is_member {
            cx.tell(Fact::Server(ServerFact::ShutDown));
            self.close_connections(cx);
            // If the server is added again, it begins like a new one.
            let start = self.admission.start.get_or_insert_default();
            start.stored = self.applied;
        }
        // etcd exits when it cannot write its log. A member that stayed would keep its watchers waiting for ever.
        if !self.admission.connections.is_empty() && self.replica.is_stalled(cx.now) {
            cx.tell(Fact::Server(ServerFact::Stalled));
            self.close_connections(cx);
        }
        let (replica, applied) = (&self.replica, self.applied);
        let has_caught_up = |start: &mut Start| {
            is_member
                && replica.leader().is_some()
                && replica.log().term_at(applied) == Some(replica.term())
                && applied >= start.committed
                && applied >= start.stored.min(replica.log().last_index())
        };
        let start = self.admission.start.take_if(has_caught_up);
        for (connection, frame) in start.into_iter().flat_map(|start| start.held) {
            self.admit(connection, frame, cx);
        }
    }
}
