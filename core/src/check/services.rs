//! The invariants of services other than ZooKeeper. Each service implements [`ServiceChecker`].

use std::fmt::Debug;
use std::panic::{RefUnwindSafe, UnwindSafe};

use super::{Property, Violations};
use crate::contract::{Protocol, System, enabled};
use crate::etcd::check as etcd;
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

/// The invariants of one service.
pub(crate) struct Service {
    pub(crate) protocol: Protocol,
    pub(crate) properties: &'static [Property],
    /// For each rule of the service, the invariants that are violated without it.
    pub(crate) lost: &'static [(&'static str, &'static [&'static str])],
    pub(crate) checker: fn() -> Box<dyn ServiceChecker>,
}

const ETCD: Service = Service {
    protocol: Protocol::Of(System::Etcd),
    properties: etcd::PROPERTIES,
    lost: etcd::LOST,
    checker: || Box::<etcd::Checker>::default(),
};

/// Every service, or `None` if its Cargo feature is off.
const SERVICES: &[Option<&Service>] = &[
    // The comment keeps one service on each line.
    enabled(cfg!(feature = "etcd"), &ETCD),
    enabled(cfg!(feature = "chubby"), &crate::chubby::check::SERVICE),
    enabled(cfg!(feature = "quorum-store"), &crate::quorum_store::CHECKS),
    enabled(cfg!(feature = "rpc"), &crate::rpc::CHECKS),
    enabled(cfg!(feature = "cdn"), &crate::cdn::CHECKS),
    enabled(cfg!(feature = "mapreduce"), &crate::mapreduce::CHECKS),
    enabled(cfg!(feature = "chord"), &crate::chord::check::SERVICE),
];

pub(super) fn all() -> impl Iterator<Item = &'static Service> {
    SERVICES.iter().flatten().copied()
}

pub(super) fn of(protocol: Protocol) -> Option<&'static Service> {
    all().find(|it| it.protocol == protocol)
}
