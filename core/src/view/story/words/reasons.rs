//! The reasons of facts that depend on the run's rules, settings or liars, which a fact does not know.

use crate::raft::{MembershipFact, RaftFact, ReadFact};
use crate::sentence::listed;
use crate::sim::{Fact, Record, World};
use crate::zab::ZabFact;
use crate::{contract, file_server};

/// What the server has decided by in this run, if that is not the fact's own reason.
pub(super) fn reason(world: &World, record: &Record) -> Option<String> {
    let fact = &record.fact;
    let settings = world.settings();
    let (raft, zab) = (&settings.rules, &settings.zab_rules);
    Some(match fact {
        Fact::Raft(RaftFact::VoteGranted { again: false, .. }) if !raft.up_to_date_vote => {
            "it remembers no other vote in this term, and with the rule off it \
             does not compare the logs"
                .into()
        }
        Fact::Raft(RaftFact::VoteGranted { again: false, .. }) if !raft.persist_vote => {
            "it remembers no other vote in this term, but with the rule off a \
             crash can make it forget one"
                .into()
        }
        Fact::Raft(RaftFact::Read(ReadFact::Confirmed { .. })) if !raft.read_fresh_acks => {
            "with the rule off, it does not wait until a majority confirms that \
             it still leads"
                .into()
        }
        Fact::Raft(RaftFact::VoteGranted { again: false, .. })
            if !(raft.term_and_vote_together && raft.sync_before_reply) =>
        {
            "it remembers no other vote in this term, and the candidate's log \
             is at least as up-to-date as its own"
                .into()
        }
        Fact::Raft(RaftFact::Read(ReadFact::Confirmed { .. })) if !raft.majority_quorum => {
            "at least half of the voters have confirmed that it still leads".into()
        }
        Fact::Raft(RaftFact::Membership(MembershipFact::Appended { configuration, .. }))
            if configuration.is_joint() && !raft.joint_majorities =>
        {
            "the change goes through a joint configuration".into()
        }
        Fact::Raft(RaftFact::Read(ReadFact::Leased { .. })) if !raft.lease_bounds_drift => {
            "its lease is still valid by its own clock".into()
        }
        Fact::Raft(RaftFact::NoopAppended { .. }) if !raft.commit_only_own_term => {
            "every leader begins its term with one".into()
        }
        Fact::Raft(RaftFact::Committed {
            holders, shares, ..
        }) if world.had_liar_at(record.event) => format!(
            "it counts the confirmations of {}: {}",
            listed(holders),
            shares.extent()
        ),
        Fact::Zab(ZabFact::Committed { acks, .. })
            if !zab.sync_before_ack || !zab.retract_lost_acks =>
        {
            format!(
                "it counts the acknowledgements of {}: a quorum",
                listed(acks)
            )
        }
        Fact::Zab(ZabFact::Truncated { .. }) if !zab.cut_only_uncommitted => {
            "the leader had not applied the later transactions when it sent TRUNC".into()
        }
        Fact::Zab(ZabFact::Established { quorum, .. })
            if !(zab.newleader_after_payload && zab.log_before_newleader_ack) =>
        {
            format!("a quorum has acknowledged NEWLEADER ({})", listed(quorum))
        }
        Fact::System(contract::Fact::Service(fact))
            if matches!(fact.downcast(), Some(file_server::Fact::Stored(_)))
                && settings.file_server.compares
                && !settings.file_server.asks =>
        {
            "it has seen no higher token so far".into()
        }
        _ => return None,
    })
}
