//! The dice of a fuzzer, and those that it has beside them.

pub(crate) use quorumscope_core::search::Dice;

/// What has dice of its own.
#[derive(Clone, Copy)]
pub(crate) enum Beside {
    Settings,
    Incidents,
    Endurance,
    Silence,
    Strangers,
    Procedures,
    Requests,
    Subset,
    Majority,
    Quiet,
}

impl Beside {
    /// Its dice. What is drawn with them changes nothing of what others draw.
    pub(crate) fn dice(self, seed: u64) -> Dice {
        Dice::beside(seed, self as u8)
    }
}
