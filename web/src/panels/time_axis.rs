//! Where an instant lies on the time bar. Long quiet stretches fold, so that the events keep their room.
//!
//! Time is linear between two folds and within each. So every place has exactly one instant, and every instant one place.

use quorumscope_core::time::{Duration, Time};

use crate::browser::frames::millis;
use crate::svg::maths;

/// So much time stays unfolded on both sides of a key moment.
const MARGIN: Duration = Duration::from_millis(120);
/// The shortest fold.
const MIN_FOLD: Duration = Duration::from_millis(800);
/// The share of the bar that one fold takes, and that all take together at most.
const FOLD_SHARE: f64 = 0.17;
const ALL_FOLDS_SHARE: f64 = 0.42;

#[derive(Clone, PartialEq, Debug)]
pub(super) struct Axis {
    pub(super) end: Time,
    /// The folded stretches, in order.
    pub(super) folds: Vec<(Time, Time)>,
    /// How many unfolded milliseconds are as wide as a fold.
    fold_width: f64,
}

fn length((from, to): (Time, Time)) -> f64 {
    millis(to) - millis(from)
}

impl Axis {
    pub(super) const fn linear(end: Time) -> Self {
        Self {
            end,
            folds: Vec::new(),
            fold_width: 0.0,
        }
    }

    /// Folds the time between the `busy` spans, which may overlap and come in any order.
    pub(super) fn folded(end: Time, mut busy: Vec<(Time, Time)>) -> Self {
        busy.sort_unstable();
        let (mut axis, mut last) = (Self::linear(end), Time::ZERO);
        for (from, to) in busy.into_iter().chain([(end, end)]) {
            let from = from.min(end);
            if from.since(last) >= MIN_FOLD + MARGIN + MARGIN {
                axis.folds.push((last + MARGIN, from - MARGIN));
            }
            last = last.max(to);
        }
        // A stretch that would hardly shrink stays as it is, which widens the folds that remain.
        loop {
            let count = f64::from(axis.folds.len() as u32);
            let share = FOLD_SHARE.min(ALL_FOLDS_SHARE / count.max(1.0));
            let unfolded = millis(end) - axis.folds.iter().copied().map(length).sum::<f64>();
            let width = unfolded * share / (1.0 - count * share);
            let before = axis.folds.len();
            axis.folds.retain(|fold| length(*fold) > 2.0 * width);
            if axis.folds.len() == before {
                axis.fold_width = width;
                return axis;
            }
        }
    }

    /// How far an instant is from the left edge, in unfolded milliseconds.
    fn distance(&self, time: Time) -> f64 {
        let begun = self.folds.iter().take_while(|(from, _)| *from < time);
        let saved = begun.map(|&(from, to)| {
            length((from, to.min(time))) * (1.0 - self.fold_width / length((from, to)))
        });
        millis(time) - saved.sum::<f64>()
    }

    /// Where an instant lies, in per cent.
    pub(super) fn share(&self, time: Time) -> f64 {
        100.0 * self.distance(time) / self.distance(self.end)
    }

    /// The instant that lies at `share` per cent.
    pub(super) fn time(&self, share: f64) -> Time {
        if share >= 100.0 {
            return self.end;
        }
        let mut ms = share.max(0.0) / 100.0 * self.distance(self.end);
        for &fold in &self.folds {
            let within = maths::clamp((ms - millis(fold.0)) / self.fold_width, 0.0, 1.0);
            ms += within * (length(fold) - self.fold_width);
            if within < 1.0 {
                break;
            }
        }
        Time::from_micros((ms * 1_000.0).round() as u64).min(self.end)
    }
}

/// The length of a fold, rounded down: `58 s`, `16 min`.
pub(super) fn length_in_words((from, to): (Time, Time)) -> String {
    match to.since(from).as_millis() {
        ms @ ..10_000 => format!("{}.{} s", ms / 1_000, ms % 1_000 / 100),
        ms @ ..180_000 => format!("{} s", ms / 1_000),
        ms @ ..10_800_000 => format!("{} min", ms / 60_000),
        ms => format!("{} h", ms / 3_600_000),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn axis(end: u64, busy: &[(u64, u64)]) -> Axis {
        let span = |&(from, to)| (Time::from_millis(from), Time::from_millis(to));
        Axis::folded(Time::from_millis(end), busy.iter().map(span).collect())
    }

    #[test]
    fn events_keep_most_of_the_bar_and_every_instant_has_its_own_place() {
        let axis = axis(1_000_000, &[(60_000, 60_400), (0, 300), (100, 200)]);
        assert_eq!(axis.folds.len(), 2);
        assert!(axis.share(Time::from_millis(300)) > 15.0);
        for ms in [0, 1, 419, 421, 30_000, 60_001, 70_000, 999_999, 1_000_000] {
            let time = Time::from_millis(ms);
            assert_eq!(axis.time(axis.share(time)), time);
        }
    }

    #[test]
    fn a_short_pause_in_a_long_busy_run_does_not_fold() {
        assert_eq!(axis(60_000, &[(0, 30_000), (32_000, 60_000)]).folds, []);
    }
}
