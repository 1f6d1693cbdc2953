//! The words for the phases of a Zab recovery. Each sentence begins with the name of its phase.

use super::Clauses;
use crate::ids::ServerId;
use crate::sentence::listed;
use crate::sim::{Fact, Record};
use crate::view::story::Run;
use crate::view::story::rows::PhaseRow;
use crate::zab::{Pair, Phase, SyncPlan, ZabFact};

impl<'a> Run<'a> {
    /// The record with which the winner has ended a phase.
    pub(super) fn end_of_phase(self, row: &PhaseRow<'a>) -> Option<&'a Record> {
        use ZabFact::{ElectionEnded, EpochBegun, Established};
        self.records_of(row.next.event).find(|record| {
            matches!(
                (row.stage.phase, &record.fact),
                (Phase::Election, Fact::Zab(ElectionEnded { .. }))
                    | (Phase::Discovery, Fact::Zab(EpochBegun { .. }))
                    | (Phase::Synchronisation, Fact::Zab(Established { .. }))
            )
        })
    }

    pub(crate) fn phase_words(self, row: &PhaseRow<'a>) -> Clauses {
        let recovery = row.recovery;
        let leader = listed(recovery.leader().as_slice());
        let epoch = listed(recovery.epoch.as_slice());
        match row.stage.phase {
            Phase::Election => {
                let last = recovery.winner.map(|vote| vote.zxid);
                let history = last
                    .filter(|last| last.counter() > 0)
                    .map(|last| format!(" with its history up to {}", Pair(last)));
                let news = if recovery.is_designated {
                    format!("election: {leader} takes over without a vote")
                } else {
                    format!("election: {leader} wins{}", history.unwrap_or_default())
                };
                let end = self.end_of_phase(row);
                (news, end.and_then(|end| self.key_wording().line(end).why))
            }
            Phase::Discovery => (
                format!("discovery: a quorum accepts {leader}'s new epoch {epoch}"),
                Some("these servers promise to follow no leader of an earlier epoch".into()),
            ),
            Phase::Synchronisation | Phase::Broadcast => (
                format!("synchronisation: {}", repairs(&leader, &recovery.plans)),
                Some(format!(
                    "{leader} leads epoch {epoch} as soon as a quorum has stored its history"
                )),
            ),
        }
    }
}

/// `S4 sends S1 a DIFF, and S2 a TRUNC`.
fn repairs(leader: &str, plans: &[(ServerId, SyncPlan)]) -> String {
    let name = |plan: &SyncPlan| match plan {
        SyncPlan::EmptyDiff => None,
        SyncPlan::Diff { .. } => Some("DIFF"),
        SyncPlan::Trunc { .. } => Some("TRUNC"),
        SyncPlan::Snap { .. } => Some("SNAP"),
    };
    let sent = ["DIFF", "TRUNC", "SNAP"].into_iter().filter_map(|kind| {
        let own = plans.iter().filter(|(_, plan)| name(plan) == Some(kind));
        let learners = crate::sorting::distinct(own.map(|(learner, _)| *learner));
        (!learners.is_empty()).then(|| format!("{} a {kind}", listed(&learners)))
    });
    match sent.reduce(|earlier, next| format!("{earlier}, and {next}")) {
        Some(sent) => format!("{leader} sends {sent}"),
        None => format!("a quorum already has {leader}'s history"),
    }
}
