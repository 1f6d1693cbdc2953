//! The steps of a run that violates an invariant. They come from the run alone, so a link, a file and a reload have them, too.

use quorumscope_core::raft::Harm;
use quorumscope_core::search::Account;
use quorumscope_core::time::Time;

use super::Model;

/// A branch, and the time of its worst harm.
type Place = (u32, Time);

pub(super) struct Told {
    place: Place,
    /// `None` if the reader has closed the steps.
    account: Option<Account>,
}

impl Model {
    fn place_of_harm(&self) -> Option<Place> {
        let time = self.player.time_of_harm()?;
        Some((self.current_branch(), time))
    }

    /// Tells the current branch anew if it has done new harm. That takes a replay, which a live run has no time for.
    pub(crate) fn follow_violation(&mut self) {
        let has_own_guide = self.disaster.is_some() || self.follows();
        let place = self.place_of_harm().filter(|_| !has_own_guide);
        if place == self.violated.as_ref().map(|told| told.place) {
            return;
        }
        self.violated = place.map(|place| {
            let script = Account::script_until_harm(&self.player);
            let account = script.as_ref().and_then(Account::of);
            Told {
                place,
                account: account.filter(|account| account.harm == Some(Harm::Unsafe)),
            }
        });
    }

    /// The steps that lead to the current branch's harm, unless a search tells them.
    pub(crate) fn violation_steps(&self) -> Option<&Account> {
        self.violated.as_ref()?.account.as_ref()
    }

    /// Puts away a search and its steps. The run stays.
    pub(crate) fn close_disaster(&mut self) {
        self.disaster = None;
        self.violated = self.place_of_harm().map(|place| Told {
            place,
            account: None,
        });
    }

    /// Whether the run has gone wrong under a changed rule, so that it can be replayed with the correct one.
    pub(crate) fn offers_correct_replay(&self) -> bool {
        self.violated.is_some() && self.has_changed_rule() && !self.player.has_open_question()
    }
}
