//! The invariants of services other than ZooKeeper. Each service implements [`ServiceChecker`].

use std::fmt::Debug;
use std::panic::{RefUnwindSafe, UnwindSafe};

use super::{Property, Violations};
use crate::contract::{Protocol, of_service};
use crate::ids::ServerId;
use crate::raft::Index;
use crate::sim::World;

/// What watches the run of one service.
pub(crate) trait ServiceChecker: Debug + Send + Sync + UnwindSafe + RefUnwindSafe {
    /// Looks at a server after an event. `log_from` is the lowest index that the event changed in its log.
    fn look_at(
        &mut self,
        world: &World,
        server: ServerId,
        log_from: Option<Index>,
        violations: &mut Violations,
    );

    /// Looks at what clients have done and seen since the last call.
    fn listen(&mut self, world: &World, violations: &mut Violations);

    fn clone_box(&self) -> Box<dyn ServiceChecker>;
}

impl Clone for Box<dyn ServiceChecker> {
    fn clone(&self) -> Self {
        self.clone_box()
    }
}

/// The invariants of one service: its constant `CHECKS`.
pub(crate) struct Service {
    pub(crate) properties: &'static [Property],
    /// For each rule of the service, the invariants that are violated without it.
    pub(crate) lost: &'static [(&'static str, &'static [&'static str])],
    pub(crate) checker: fn() -> Box<dyn ServiceChecker>,
}

pub(super) fn all() -> impl Iterator<Item = (Protocol, &'static Service)> {
    let protocols = Protocol::NAMES.into_iter();
    protocols.filter_map(|(_, protocol)| Some((protocol, of(protocol)?)))
}

pub(super) fn of(protocol: Protocol) -> Option<&'static Service> {
    of_service!(protocol, CHECKS)
}
