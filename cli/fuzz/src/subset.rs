//! The few kinds of faults and operations that one seed uses.
//!
//! If every run has all kinds, the rare ones hardly ever meet, and some undo what others have prepared. This is swarm
//! testing (Groce et al., ISSTA 2012).

use std::mem::Discriminant;

use quorumscope_core::script::{ClientAction, Command};

use super::dice::{Beside, Dice};

/// How many kinds of a hundred a subset has.
const KEPT: u64 = 35;

/// A kind of line in a script.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Command(Discriminant<Command>),
    Act(Discriminant<ClientAction>),
    /// An operation of a service, by its name.
    Call(&'static str),
}

pub(crate) struct Subset {
    dice: Dice,
    verdicts: Vec<(Kind, bool)>,
}

impl Subset {
    /// Two seeds of three have a subset. The others use every kind, each with its usual weight.
    pub(crate) fn new(seed: u64) -> Option<Self> {
        let mut dice = Beside::Subset.dice(seed);
        (dice.below(3) > 0).then(|| Self {
            dice,
            verdicts: Vec::new(),
        })
    }

    /// At least one of the kinds. All get the same weight, so a kind that is usually rare comes often.
    pub(crate) fn of<T: Copy>(&mut self, kinds: &[(u64, T)]) -> Vec<(u64, T)> {
        let sure = self.dice.below(kinds.len() as u64) as usize;
        let places = kinds.iter().enumerate();
        let kept = places.filter(|(place, _)| self.dice.percent(KEPT) || *place == sure);
        kept.map(|(_, (_, kind))| (1, *kind)).collect()
    }

    /// Whether the run uses the lines of this kind. Dropped lines are not replaced, so half of the kinds stay.
    pub(crate) fn has(&mut self, kind: Kind) -> bool {
        if let Some((_, is_used)) = self.verdicts.iter().find(|(known, _)| *known == kind) {
            return *is_used;
        }
        let is_used = self.dice.percent(50);
        self.verdicts.push((kind, is_used));
        is_used
    }

    /// One of these values of a setting.
    pub(crate) fn one<T: Copy>(&mut self, values: &[T]) -> T {
        self.dice.one(values)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_subset_is_small_but_never_empty_and_every_kind_gets_its_turn() {
        let kinds: Vec<_> = (0..20).map(|kind| (kind + 1, kind)).collect();
        let subsets = (0..60).filter_map(Subset::new);
        let subsets: Vec<_> = subsets.map(|mut subset| subset.of(&kinds)).collect();
        assert!((30..50).contains(&subsets.len()), "{}", subsets.len());
        assert!(subsets.iter().all(|kept| (1..16).contains(&kept.len())));
        for (_, kind) in kinds {
            assert!(subsets.iter().any(|kept| kept.contains(&(1, kind))));
        }
    }
}
