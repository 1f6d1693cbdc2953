//! A shortcut for a simulator that restarts a server again and again.
//!
//! Without a snapshot, a Raft server applies its whole log again after each restart. The result is the state that it had
//! before its crash, so a simulator can hand that state back. The server takes it at the instant of the replay, and
//! clients and peers see no difference.

use std::sync::Arc;

use crate::concern::Executions;
use crate::raft::{Index, LogPosition};
use crate::server::{ByProtocol, Server};
use crate::zookeeper::Service;

/// A replay of up to so many entries is carried out, and reports the old expiries again.
const SHORT_REPLAY: u64 = 1_000;

/// The state of a server's service after an entry.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AppliedState {
    last: LogPosition,
    service: Service,
    executions: Executions,
}

impl Server {
    /// Under Raft: the present state, if a restart would take a long replay to reach it.
    pub(crate) fn applied_state(&self) -> Option<Arc<AppliedState>> {
        let (log, index) = (self.raft()?.log(), Index::new(self.applied()));
        let term = log.term_at(index)?;
        (index.number() > log.base().index.number() + SHORT_REPLAY).then(|| {
            Arc::new(AppliedState {
                last: LogPosition { term, index },
                service: self.service().clone(),
                executions: self.executions.clone(),
            })
        })
    }

    /// Gives a server that has just booted the state that it had before its crash.
    pub(crate) fn recall_state(&mut self, state: Arc<AppliedState>) {
        self.recalled.0 = Some(state);
    }

    /// Takes the recalled state in place of the replay up to `through`. A leader or a server with clients acts on the
    /// entries that it applies, so it takes no shortcut.
    pub(in crate::zookeeper::server) fn skip_replay(&mut self, through: Index) {
        let is_idle =
            self.leading.is_none() && self.connections.is_empty() && self.outbox.is_empty();
        if let Some(state) = self.recalled.0.take()
            && let ByProtocol::Raft(side) = &mut self.protocol
            && is_idle
            && (side.applied()..=through).contains(&state.last.index)
            && side.replica.log().term_at(state.last.index) == Some(state.last.term)
        {
            side.restore(state.service.clone(), state.last.index);
            self.executions.recall(&state.executions);
        }
    }
}
