//! What was committed is never lost again.

use super::glance::{can_be_elected, log_of};
use super::past::{Committed, describe};
use super::{Glance, Invariant};
use crate::explain::{Clash, Property, Rule};
use crate::ids::ServerId;
use crate::quorum::is_majority;
use crate::raft::{Configuration, Index};
use crate::sim::RaftCluster;

/// How far what was committed has been looked for in the logs.
///
/// A server that runs has an entry if its log has; one that is down, if its disk has: the moment
/// at which an entry is lost is the crash that loses it. It is enough to look for the last one
/// committed, and only where a log may have lost it.
#[derive(Clone, Debug, Default)]
pub(super) struct CommittedStaysCommitted {
    through: Index,
}

impl Invariant for CommittedStaysCommitted {
    const PROPERTY: Property = Property {
        name: "committed_stays_committed",
        title: "Committed entries survive",
        rule: Rule {
            text: "a committed entry is stored on so many servers from then on, whichever of them crash, that nobody can be elected without it",
            source: "Raft §5.3, §5.4",
        },
    };

    fn check<C: RaftCluster>(&mut self, glance: &Glance<'_, C>) -> Result<(), Clash> {
        let last = glance.past.last();
        let grew = self.through < last;
        self.through = last;
        // A server that starts may have a new configuration file, or return from retirement.
        let is_down_or_back = !(glance.now.up && glance.before.up);
        let rewritten = glance
            .log_from
            .is_some_and(|from| from <= last.min(glance.before.last));
        // Where two quorums need not meet, no commit is out of danger. `leader_completeness` says when
        // harm is done.
        let may_hold = glance.world.settings().rules.quorum().always_meets();
        if !may_hold || !(grew || is_down_or_back || rewritten) {
            return Ok(());
        }
        match glance.past.committed(last) {
            Some(committed) => is_held(glance, committed),
            None => Ok(()),
        }
    }
}

fn is_held<C: RaftCluster>(
    glance: &Glance<'_, C>,
    committed: &Committed<C::Command>,
) -> Result<(), Clash> {
    let world = glance.world;
    let holds = |server: ServerId| glance.past.is_in(committed, log_of::<C>(world, server));
    let servers = || world.nodes().iter().map(crate::sim::Node::id);
    let is_threat = |server: &ServerId| !holds(*server) && can_be_elected::<C>(world, *server);
    // Wiped servers may know of no cluster, so an entry can be gone although nobody can be elected without it.
    let is_gone = !servers().any(|server| holds(server) && !world.is_retired(server));
    let Some(threat) = servers()
        .find(is_threat)
        .or(is_gone.then_some(glance.server))
    else {
        return Ok(());
    };
    let configuration = world.configuration_of(threat);
    let voters = || configuration.iter().flat_map(Configuration::electorate);
    let (copies, all) = (voters().filter(|id| holds(*id)).count(), voters().count());
    // In Figure 8 of the Raft paper, a majority has the entry, so the count does not show the danger.
    let danger = if is_majority(copies, all) && is_threat(&threat) {
        format!("but {threat} can still be elected without it")
    } else {
        format!(
            "and then {} had it",
            crate::check::too_few_voters(copies, all)
        )
    };
    let entry = describe(&committed.entry);
    let index = committed.entry.index;
    // Either the server that the event happened at has lost it, or it is the one that took it for
    // committed while a majority was without it.
    let without = servers()
        .filter(|server| !holds(*server))
        .max_by_key(|server| *server == glance.server)
        .unwrap_or(threat);
    // Without this, the count of voters contradicts the members that the reader sees.
    let other_members = world.configuration_of(without).filter(|own| {
        !own.voters().is_empty() && Some(own) != world.configuration_of(committed.by).as_ref()
    });
    let other_members = other_members
        .map(|own| format!(", and uses the configuration {own}"))
        .unwrap_or_default();
    Err(Clash {
        what: format!("entry {index} was committed, {danger}"),
        facts: [
            (committed.by, format!("committed {entry}")),
            (without, format!("does not have that entry{other_members}")),
        ],
    })
}
