//! Connects the invariants of a service to the monitor.

use std::fmt::Debug;
use std::panic::{RefUnwindSafe, UnwindSafe};

use super::{Finished, Stub};
use crate::check::Violations;
use crate::check::services::ServiceChecker;
use crate::explain::{Clash, Property};
use crate::ids::{ClientId, ServerId};
use crate::raft::Index;
use crate::sim::host::Service;
use crate::sim::{Node, World};
use crate::sorted::SortedSet;

/// A violated invariant.
pub(crate) struct Finding(&'static str, Clash);

impl Finding {
    pub(crate) fn new(property: Property, what: String, facts: [(ServerId, String); 2]) -> Self {
        Self(property.name, Clash { what, facts })
    }
}

/// The invariants of a service.
pub(crate) trait Judge:
    Clone + Default + Debug + Send + Sync + UnwindSafe + RefUnwindSafe + 'static
{
    type Stub: Stub;

    /// Looks at a server after each of its steps.
    fn look_at(&mut self, world: &World, server: ServerId) -> Option<Finding>;

    /// Judges an operation as soon as its client has seen the answer.
    fn judge(
        &mut self,
        world: &World,
        finished: &Finished<<Self::Stub as Stub>::Answer>,
        answer: &<Self::Stub as Stub>::Answer,
    ) -> Option<Finding>;
}

type ServiceOf<J> = <<J as Judge>::Stub as Stub>::Service;

#[derive(Clone, Default, Debug)]
pub(crate) struct Checker<J> {
    judge: J,
    /// For each client: its life, and how many operations of that life have been judged.
    judged: [(u64, usize); ClientId::LIMIT],
    /// The servers that have crashed with data on their disks.
    had_data: SortedSet<ServerId>,
    /// The server that last lost such data.
    wiped: Option<ServerId>,
}

impl<J: Judge> Checker<J> {
    /// Every service here trusts its disks, so a violation after a wipe names the wipe.
    fn report(&self, Finding(name, mut clash): Finding, world: &World, out: &mut Violations) {
        if let Some(server) = self.wiped {
            clash.what = format!(
                "{}. Before that, the disk of {server} was wiped",
                clash.what
            );
        }
        out.add(world, name, clash);
    }
}

impl<J: Judge> ServiceChecker for Checker<J> {
    fn look_at(
        &mut self,
        world: &World,
        server: ServerId,
        _: Option<Index>,
        violations: &mut Violations,
    ) {
        let crashed = world.node(server).filter(|node| !node.is_up());
        if let Some(disk) = crashed.and_then(Node::disk_of::<ServiceOf<J>>) {
            if *disk != <ServiceOf<J> as Service>::Disk::default() {
                self.had_data.insert(server);
            } else if self.had_data.remove(&server) {
                self.wiped = Some(server);
            }
        }
        if let Some(finding) = self.judge.look_at(world, server) {
            self.report(finding, world, violations);
        }
    }

    fn listen(&mut self, world: &World, violations: &mut Violations) {
        for (id, client) in world.clients_of::<ServiceOf<J>>() {
            let now = (client.life, client.history.len());
            let (life, count) = std::mem::replace(&mut self.judged[id.position()], now);
            for finished in client
                .history
                .since(if life == client.life { count } else { 0 })
            {
                if let Ok(answer) = &finished.result
                    && let Some(finding) = self.judge.judge(world, finished, answer)
                {
                    self.report(finding, world, violations);
                }
            }
        }
    }

    fn clone_box(&self) -> Box<dyn ServiceChecker> {
        Box::new(self.clone())
    }
}
