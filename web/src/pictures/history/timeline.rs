//! Places the bars of a history.
//!
//! Operations take milliseconds and lie seconds apart, so the axis is not to scale. It keeps the order of all calls and
//! answers, which is all that linearizability depends on, and gives each bar room for its text.

use std::collections::BTreeMap;

use quorumscope_core::ids::ClientId;
use quorumscope_core::sorting::distinct;
use quorumscope_core::time::Time;
use quorumscope_core::view::{BarView, Judgement};

use crate::svg::lettering;
use crate::svg::lettering::elide;

/// The width of a stretch in which no operation runs, and the least and most that any other stretch gets.
const IDLE: f64 = 16.0;
const STRETCH: (f64, f64) = (10.0, 240.0);
/// The least and the most room for a bar's text.
const MIN_TEXT: f64 = 66.0;
const MAX_TEXT: f64 = 170.0;

/// Values are bold, and so as wide as plain text of this size.
pub(super) const BOLD: f64 = 13.5;

/// A bar with its place. `index` is its position in the view.
pub(super) struct Placed {
    pub(super) index: usize,
    pub(super) left: f64,
    pub(super) right: f64,
    /// Its row within its client's lane. Operations that overlap get rows of their own.
    pub(super) row: usize,
    pub(super) lines: [String; 2],
}

/// The places of the answers and of the calls of one instant. A call that follows an answer at once stands apart from it.
#[derive(Clone, Copy)]
struct Moment {
    answers: f64,
    calls: f64,
}

pub(super) struct Timeline {
    pub(super) bars: Vec<Placed>,
    moments: BTreeMap<Time, Moment>,
}

/// The request, then its data or its answer.
fn lines(bar: &BarView) -> [String; 2] {
    let detail = match (&bar.result, &bar.argument, bar.judgement) {
        (Some(result), ..) => format!("→ {result}"),
        (None, Some(argument), _) => argument.clone(),
        (None, None, Judgement::Pending) => "waits".into(),
        (None, None, Judgement::Unknown) => "no answer".into(),
        (None, None, _) => "→ ok".into(),
    };
    [
        elide(&bar.text, MAX_TEXT, 12.0),
        elide(&detail, MAX_TEXT, BOLD),
    ]
}

impl Timeline {
    /// Places the operations at `indexes` from 0 on. `stretch` scales the width that time itself takes.
    pub(super) fn new(all: &[BarView], indexes: &[usize], now: Time, stretch: f64) -> Self {
        // An operation may begin and end in one instant, and still needs two places.
        let span = |bar: &BarView| {
            // A waiting operation overlaps one that begins at this very instant.
            let open = (bar.judgement == Judgement::Pending)
                .then(|| Time::from_micros(now.as_micros() + 1));
            let end = bar.ended.or(open).unwrap_or(bar.invoked).as_micros();
            (
                bar.invoked,
                Time::from_micros(end.max(bar.invoked.as_micros() + 1)),
            )
        };
        let spans: Vec<_> = indexes.iter().map(|it| span(&all[*it])).collect();
        let texts: Vec<_> = indexes.iter().map(|it| lines(&all[*it])).collect();
        let times = distinct(spans.iter().flat_map(|it| [it.0, it.1]));
        let mut moments = BTreeMap::<Time, Moment>::new();
        for time in times {
            let mut answers = moments.last_key_value().map_or(0.0, |(last, moment)| {
                let is_busy = spans.iter().any(|it| it.0 <= *last && time <= it.1);
                let millis = time.since(*last).as_micros() as f64 / 1_000.0;
                let busy = (stretch * (17.0 * millis.sqrt()).min(STRETCH.1)).max(STRETCH.0);
                moment.calls + if is_busy { busy } else { IDLE }
            });
            let mut gap = 0.0;
            for ((from, _), lines) in spans.iter().zip(&texts).filter(|(it, _)| it.1 == time) {
                let text = lettering::width(&lines[0], 12.0).max(lettering::width(&lines[1], BOLD));
                answers = answers.max(moments[from].calls + text.max(MIN_TEXT) + 12.0);
                if spans.iter().any(|it| it.0 == time) {
                    gap = IDLE;
                }
            }
            let calls = answers + gap;
            moments.insert(time, Moment { answers, calls });
        }
        let mut ends: BTreeMap<ClientId, Vec<Time>> = BTreeMap::new();
        let bars = indexes.iter().zip(spans).zip(texts);
        let bars = bars.map(|((index, (from, to)), lines)| {
            let ends = ends.entry(all[*index].client).or_default();
            let row = ends.iter().position(|it| *it <= from).unwrap_or(ends.len());
            ends.resize(ends.len().max(row + 1), to);
            ends[row] = to;
            Placed {
                index: *index,
                left: moments[&from].calls,
                right: moments[&to].answers,
                row,
                lines,
            }
        });
        Self {
            bars: bars.collect(),
            moments,
        }
    }

    pub(super) fn width(&self) -> f64 {
        self.moments
            .last_key_value()
            .map_or(0.0, |(_, it)| it.calls)
    }

    /// The place of a time, unless it lies outside the drawn operations.
    pub(super) fn x(&self, time: Time) -> Option<f64> {
        let (before, left) = self.moments.range(..=time).next_back()?;
        let (after, right) = self.moments.range(time..).next()?;
        if before == after {
            return Some(left.answers);
        }
        let (left, right) = (left.calls, right.answers);
        let whole = after.since(*before).as_micros();
        Some(left + (right - left) * time.since(*before).as_micros() as f64 / whole as f64)
    }
}

#[cfg(test)]
mod tests {
    use quorumscope_core::view::Scope;

    use super::Timeline;
    use crate::pictures::tests::{LED, played};

    #[test]
    fn a_waiting_write_overlaps_a_read_that_begins_now() {
        let lines = "client B open S2; wait 200ms; client A create /a; wait 5ms; client B get /a";
        let player = played("servers 3", &format!("{LED}; {lines}"));
        let view = player.history_view(&player.view(&Scope::default()));
        let bars = Timeline::new(&view.operations, &[0, 1], player.now(), 1.0).bars;
        assert!(bars[0].left < bars[1].left && bars[1].left < bars[0].right);
    }
}
