//! A leader commits an entry only when a quorum stores it.

use super::glance::log_of;
use super::past::describe;
use super::{Glance, Invariant};
use crate::explain::{Clash, Property, Rule};
use crate::ids::ServerId;
use crate::raft::RaftServer;
use crate::sim::RaftCluster;

/// Nothing to remember: the count is made anew, from the logs themselves.
#[derive(Clone, Debug, Default)]
pub(super) struct QuorumCommits;

impl Invariant for QuorumCommits {
    const PROPERTY: Property = Property {
        name: "quorum_commits",
        title: "Commits by quorum",
        rule: Rule {
            text: "a leader commits an entry only when a majority of its voters store it, a majority of each half while they are joint",
            source: "Raft §5.3, §6",
        },
    };

    fn check<C: RaftCluster>(&mut self, glance: &Glance<'_, C>) -> Result<(), Clash> {
        let (before, now) = (glance.before, glance.now);
        let grew = before.leads && now.leads && before.applied < now.applied;
        if !grew || now.applied > before.last {
            return Ok(());
        }
        let (world, log) = (glance.world, glance.log());
        let Some(entry) = log.get(now.applied) else {
            return Ok(());
        };
        // What the same step appended afterwards did not count yet.
        let known_before = world.configuration_before_log(glance.server);
        let counted = log.last_configuration(before.last);
        let configuration = counted.map_or(&known_before, |(_, configuration)| configuration);
        let forced = glance
            .running()
            .and_then(|server| server.replica().forced_at(before.last));
        let configuration = forced.unwrap_or(configuration);
        let committed = glance.past.committed(entry.index);
        let holds = |id: ServerId| {
            let log = log_of::<C>(world, id);
            let by_snapshot = || committed.is_some_and(|it| glance.past.is_in(it, log));
            log.term_at(entry.index) == Some(entry.term)
                || log.base().index > entry.index && by_snapshot()
        };
        let quorum = world.settings().rules.quorum();
        if configuration.is_quorum(quorum, holds) {
            return Ok(());
        }
        let index = entry.index;
        let voters = configuration.electorate();
        let without = voters.filter(|voter| !holds(*voter)).last();
        let without = without.unwrap_or(glance.server);
        Err(Clash {
            what: format!(
                "{} committed entry {index} without a quorum of {configuration}",
                glance.server
            ),
            facts: [
                (glance.server, format!("committed {}", describe(entry))),
                (without, "does not have that entry".to_owned()),
            ],
        })
    }
}
