//! What must hold where servers run Raft, whatever service they offer. One property a file.

mod committed_stays_committed;
mod election_safety;
mod glance;
mod leader_append_only;
mod leader_completeness;
mod linearizable_reads;
mod log_matching;
mod one_uncommitted_configuration;
mod one_vote_per_term;
mod past;
mod quorum_commits;
mod quorums_overlap;
mod replicas_agree;
mod snapshots_agree;
mod state_machine_safety;

use super::Violations;
use crate::explain::{Clash, Property};
use crate::ids::ServerId;
use crate::raft::{Index, RaftServer};
use crate::sim::{RaftCluster, World};

use glance::Outline;
pub(super) use glance::{Glance, leaders, log_of};
pub(super) use past::{Committed, Past, describe};

/// A restarted server applies its entries again. Up to so many are judged again, so that a restart costs a bounded time.
const SHORT_REPLAY: u64 = 1_000;

trait Invariant {
    const PROPERTY: Property;

    /// Looks at what an event changed at a server.
    fn check<C: RaftCluster>(&mut self, glance: &Glance<'_, C>) -> Result<(), Clash>;
}

/// Lists the invariants by file and type, in the order in which lamps show them.
macro_rules! invariants {
    ($($file:ident: $Invariant:ident,)*) => {
        #[derive(Clone, Debug, Default)]
        struct Invariants {
            $($file: $file::$Invariant,)*
        }

        pub(super) const PROPERTIES: &[Property] = &[$($file::$Invariant::PROPERTY),*];

        impl Invariants {
            fn check<C: RaftCluster>(&mut self, glance: &Glance<'_, C>, violations: &mut Violations) {
                $(let name = $file::$Invariant::PROPERTY.name;
                if violations.holds(name) && let Err(clash) = self.$file.check(glance) {
                    violations.add(glance.world, name, clash);
                })*
            }
        }
    };
}
invariants! {
    election_safety: ElectionSafety,
    one_vote_per_term: OneVotePerTerm,
    one_uncommitted_configuration: OneUncommittedConfiguration,
    quorums_overlap: QuorumsOverlap,
    quorum_commits: QuorumCommits,
    leader_append_only: LeaderAppendOnly,
    log_matching: LogMatching,
    leader_completeness: LeaderCompleteness,
    state_machine_safety: StateMachineSafety,
    committed_stays_committed: CommittedStaysCommitted,
    linearizable_reads: LinearizableReads,
    replicas_agree: ReplicasAgree,
    snapshots_agree: SnapshotsAgree,
}

/// Checks Raft's invariants in a cluster of service `C`.
#[derive(Clone, Debug)]
pub(crate) struct Checker<C: RaftCluster> {
    /// Each server as it was at its last check.
    outlines: Vec<Outline>,
    /// How far each server has ever applied the entries that its log still holds unchanged.
    applied: Vec<Index>,
    pub(crate) past: Past<C::Command>,
    invariants: Invariants,
}

impl<C: RaftCluster> Default for Checker<C> {
    fn default() -> Self {
        Self {
            outlines: Vec::new(),
            applied: Vec::new(),
            past: Past::default(),
            invariants: Invariants::default(),
        }
    }
}

impl<C: RaftCluster> Checker<C> {
    /// Checks a server after an event. Returns the change, if there was one, for the invariants of the service.
    pub(crate) fn check<'a>(
        &'a mut self,
        world: &'a World,
        server: ServerId,
        log_from: Option<Index>,
        violations: &mut Violations,
    ) -> Option<Glance<'a, C>> {
        let now = Outline::of::<C>(world, server)?;
        if self.outlines.len() <= server.position() {
            self.outlines
                .resize(world.nodes().len(), Outline::default());
            self.applied.resize(world.nodes().len(), Index::ZERO);
        }
        let known = &mut self.outlines[server.position()];
        if *known == now && log_from.is_none() {
            return None;
        }
        let before = std::mem::replace(known, now);
        let uncompacted = (world.past.uncompacted.iter().map(|kept| &**kept))
            .filter(|(event, node)| (*event, node.id()) == (world.event(), server))
            .filter_map(|(_, node)| C::server(node));
        for earlier in uncompacted {
            let log = earlier.replica().log();
            let applied = now.applied.min(log.last_index());
            self.past
                .take_in(log, server, before.applied, &Outline { applied, ..now });
        }
        let log = log_of::<C>(world, server);
        self.past.take_in(log, server, before.applied, &now);
        let ever = &mut self.applied[server.position()];
        let unchanged = (*ever).min(log_from.map_or(now.last, Index::prev));
        *ever = unchanged.max(now.applied);
        let is_long_replay = unchanged.number() > before.applied.number() + SHORT_REPLAY;
        let glance = Glance {
            judged: if is_long_replay {
                unchanged
            } else {
                before.applied
            },
            world,
            past: &self.past,
            server,
            before,
            now,
            log_from,
        };
        self.invariants.check(&glance, violations);
        violations.note_damage(&glance);
        Some(glance)
    }
}
