//! A follower's reports of the sessions whose clients it has heard from. Under Zab, the replica sends them with its
//! answers to the leader's pings.

use crate::ids::{ServerId, SessionId};
use crate::server::{Output, PeerMessage, Server};
use crate::sorted::SortedSet;

/// What a follower owes its present leader, besides the marks on its open connections.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(in crate::zookeeper::server) struct Reports {
    /// The sessions that go with the next report.
    due: SortedSet<SessionId>,
}

impl Reports {
    pub(in crate::zookeeper::server) fn is_due(&self, session: SessionId) -> bool {
        self.due.contains(&session)
    }

    pub(in crate::zookeeper::server) const fn has_any_due(&self) -> bool {
        !self.due.is_empty()
    }
}

impl Server {
    /// The leader of a follower under Raft.
    fn reports_to(&self) -> Option<ServerId> {
        let leader = self.raft()?.leader();
        leader.filter(|leader| *leader != self.id())
    }

    /// A connection ends before its client's last sign of life is reported. That sign counts all the same
    /// (`LearnerSessionTracker`).
    pub(in crate::zookeeper::server) fn keep_for_report(&mut self, session: SessionId) {
        if self.reports_to().is_some() {
            self.reports.0.due.insert(session);
        }
    }

    /// Tells the leader whose clients were heard from since the last time.
    pub(in crate::zookeeper::server) fn report_touched(&mut self, out: &mut Vec<Output>) {
        let mut touched = Vec::new();
        for connection in self.connections.values_mut() {
            touched.extend(connection.take_touched());
        }
        for session in std::mem::take(&mut self.reports.0.due).iter() {
            if !touched.contains(session) && self.service().session(*session).is_some() {
                touched.push(*session);
            }
        }
        if let Some(to) = self.reports_to().filter(|_| !touched.is_empty()) {
            let message = PeerMessage::Touch(touched);
            out.push(Output::Send { to, message });
        }
    }
}
