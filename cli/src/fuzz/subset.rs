//! The few kinds of faults and operations that one seed uses.
//!
//! If every run has all kinds, the rare ones hardly ever meet, and some undo what others have prepared. This is swarm
//! testing (Groce et al., ISSTA 2012).

use std::collections::BTreeMap;

use super::dice::{Beside, Dice};

/// How many kinds of a hundred a subset has.
const KEPT: u64 = 35;

pub(crate) struct Subset {
    dice: Dice,
    verdicts: BTreeMap<String, bool>,
}

impl Subset {
    /// Two seeds of three have a subset. The others use every kind, each with its usual weight.
    pub(crate) fn new(seed: u64) -> Option<Self> {
        let mut dice = Beside::Subset.dice(seed);
        (dice.below(3) > 0).then(|| Self {
            dice,
            verdicts: BTreeMap::new(),
        })
    }

    /// At least one of the kinds. All get the same weight, so a kind that is usually rare comes often.
    pub(crate) fn of<T: Copy>(&mut self, kinds: &[(u64, T)]) -> Vec<(u64, T)> {
        let sure = self.dice.below(kinds.len() as u64) as usize;
        let places = kinds.iter().enumerate();
        let kept = places.filter(|(place, _)| self.dice.percent(KEPT) || *place == sure);
        kept.map(|(_, (_, kind))| (1, *kind)).collect()
    }

    /// Whether the run uses the commands with this verb. Dropped lines are not replaced, so half of the verbs stay.
    pub(crate) fn has_verb(&mut self, verb: &str) -> bool {
        let verdict = self.verdicts.entry(verb.to_owned());
        *verdict.or_insert_with(|| self.dice.percent(50))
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
