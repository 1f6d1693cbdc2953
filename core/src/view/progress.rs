//! How far a place of the log has come in the whole cluster.

use super::{EntryView, ServerView, View};
use crate::paxos::Slot;
use crate::sim::World;
use crate::spec::Ability;

/// What is certain about a place of the log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Progress {
    /// Some server has an entry there, which is not decided yet.
    Open,
    /// Under Raft and Zab: a leader has committed it.
    Committed,
    /// Under Multi-Paxos: its value is final, whether or not a server knows that.
    Chosen,
    /// Under Multi-Paxos: a server has executed it.
    Executed,
}

/// The progress of a place within the scope of `view`. It is unknown if a snapshot or a restart hides it.
pub fn progress_of(world: &World, view: &View, index: u64) -> Option<Progress> {
    let held = view
        .servers
        .iter()
        .filter_map(|server| Some((server, server.entry(index)?)));
    let held: Vec<_> = held.collect();
    let any = |is_so: &dyn Fn(&ServerView, &EntryView) -> bool| {
        held.iter().any(|(server, entry)| is_so(server, entry))
    };
    // The records of a small system are each server's own.
    if view.protocol.system().is_some() || held.is_empty() {
        return None;
    }
    let (term, last) = world.past.commit;
    if view.protocol.has(Ability::Slots) {
        if any(&|_, entry| entry.applied) {
            return Some(Progress::Executed);
        }
        if any(&|server, entry| entry.committed || world.holds_chosen(server.id, Slot::new(index)))
        {
            return Some(Progress::Chosen);
        }
    } else if any(&|_, entry| {
        entry.committed || view.protocol.runs_raft() && entry.term <= term && index <= last
    }) {
        return Some(Progress::Committed);
    }
    // A chosen value can be proposed again in a later ballot, and Zab's servers forget their commits with their leader.
    let may_be_decided = any(&|server, _| {
        let is_forgetful = match world.paxos_disk(server.id) {
            Some(_) => any(&|_, entry| entry.term != held[0].1.term),
            None => !view.protocol.runs_raft() && view.leader().is_none(),
        };
        let has_it = |voter| any(&|other, _| other.id == voter);
        is_forgetful
            && world
                .configuration_of(server.id)
                .is_some_and(|members| members.is_majority(has_it))
    });
    let is_compacted = view
        .servers
        .iter()
        .any(|server| index <= server.snapshot.base);
    (!may_be_decided && !is_compacted).then_some(Progress::Open)
}
