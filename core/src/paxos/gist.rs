//! The kind and the subjects of each fact.

use super::fact::{Fact, Slots};
use crate::gist::{FactKind, Gist};

pub(super) fn of(fact: &Fact) -> Gist {
    let entries = |kind: FactKind, slots: Slots| {
        kind.gist()
            .positions(slots.first.number(), slots.last.number())
    };
    match *fact {
        Fact::Campaigns { .. }
        | Fact::SteppedDown {
            was_master: false, ..
        } => FactKind::Campaign.gist(),
        Fact::Promised { ballot, .. } => FactKind::Vote.gist().peer(ballot.by),
        Fact::Refused { ballot, .. } => FactKind::Refusal.gist().peer(ballot.by),
        Fact::Elected { .. } => FactKind::Victory.gist(),
        Fact::SteppedDown { .. } => FactKind::StepDown.gist(),
        Fact::Follows { ballot } => FactKind::Connection.gist().peer(ballot.by),
        Fact::Proposed { slots, .. } => entries(FactKind::Proposal, slots),
        Fact::Accepted { slots, .. } => entries(FactKind::Append, slots),
        Fact::Chosen { slots, .. } => entries(FactKind::Commit, slots),
        Fact::Executes { slots } => entries(FactKind::Learn, slots),
        Fact::Skipped { slot, .. } => entries(FactKind::Refusal, Slots::new(slot, slot)),
        Fact::Adopted { slot, .. } | Fact::FilledGap { slot } => {
            entries(FactKind::Recovery, Slots::new(slot, slot))
        }
        Fact::Learned { slots, .. } => entries(FactKind::Recovery, slots),
        Fact::Installed { .. } | Fact::Rejoined { .. } | Fact::Boosts { .. } => {
            FactKind::Recovery.gist()
        }
        Fact::WaitsForLease { .. }
        | Fact::Behind { .. }
        | Fact::TookSnapshot { .. }
        | Fact::Reigns { .. } => FactKind::Routine.gist(),
        Fact::MembersChosen { .. } | Fact::MembersChange { .. } | Fact::Abstains => {
            FactKind::Other.gist()
        }
    }
}
