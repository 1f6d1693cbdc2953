//! The axes of a chart: where a number stands, and which numbers are written.

use yew::prelude::*;

use crate::svg::pen::{curve, label};

/// Numbers that differ by more than this factor get a logarithmic axis.
const LOG_RATIO: f64 = 25.0;

/// A vertical axis, from its first tick to its last.
pub(crate) struct Scale {
    ticks: Vec<f64>,
    pub(crate) is_log: bool,
}

/// 1, 2 and 5 times each power of ten, in rising order.
fn round_numbers() -> impl Iterator<Item = f64> {
    let thousandths = (0..18).flat_map(|power| [1, 2, 5].map(|it| it * 10_u64.pow(power)));
    thousandths.map(|it| it as f64 / 1_000.0)
}

/// The lowest round number that is at least `number`.
pub(crate) fn round_up(number: f64) -> f64 {
    round_numbers().find(|it| *it >= number).unwrap_or(number)
}

impl Scale {
    /// From 0 to at least `most`, in about six steps at most.
    pub(crate) fn linear(most: f64) -> Self {
        let step = round_up(most.max(1.0) / 6.0);
        let steps = (most.max(1.0) / step).ceil() as u32;
        let tick = |it| (f64::from(it) * step * 1_000.0).round() / 1_000.0;
        Self {
            ticks: (0..=steps).map(tick).collect(),
            is_log: false,
        }
    }

    /// An axis that has room for these numbers.
    pub(crate) fn covering(least: f64, most: f64) -> Self {
        if least <= 0.0 || most <= least * LOG_RATIO {
            return Self::linear(most);
        }
        let first = round_numbers().take_while(|it| *it <= least).last();
        let range = first.unwrap_or(least)..=round_up(most);
        Self {
            ticks: round_numbers().filter(|it| range.contains(it)).collect(),
            is_log: true,
        }
    }

    /// The height at which a number stands, if the axis reaches from `bottom` up to `top`.
    pub(crate) fn y(&self, number: f64, [top, bottom]: [f64; 2]) -> f64 {
        let bend = |it: f64| if self.is_log { it.ln() } else { it };
        let (first, last) = (bend(self.ticks[0]), bend(self.ticks[self.ticks.len() - 1]));
        bottom - (bottom - top) * (bend(number) - first) / (last - first)
    }

    /// A line and a number for as many ticks as have room.
    pub(crate) fn grid(&self, [left, right]: [f64; 2], ends: [f64; 2]) -> Html {
        let stride = (self.ticks.len() as f64 * 18.0 / (ends[1] - ends[0])).ceil();
        let tick = |tick: &f64| {
            let y = self.y(*tick, ends);
            html! {
                <>
                    { curve(classes!("co-rule"), [(left, y), (right, y)]) }
                    { label("pi-state", left - 6.0, y, &tick.to_string()) }
                </>
            }
        };
        let ticks = self.ticks.iter().step_by((stride as usize).max(1));
        ticks.map(tick).collect()
    }
}

/// The number in a value such as `5`, `20%` or `1.5s`.
fn number_of(value: &str) -> Option<f64> {
    let units = [("us", 1.0), ("ms", 1e3), ("s", 1e6), ("%", 1.0), ("", 1.0)];
    units.into_iter().find_map(|(unit, factor)| {
        let number: f64 = value.strip_suffix(unit)?.parse().ok()?;
        Some(number * factor)
    })
}

/// Where each value of a setting stands, from 0 to 1. Rising numbers keep their proportions, unless that crowds them.
pub(crate) fn places_of(values: &[String]) -> Vec<f64> {
    let gaps = (values.len() - 1) as f64;
    if values.len() == 1 {
        return vec![0.5];
    }
    let numbers: Option<Vec<f64>> = values.iter().map(|it| number_of(it)).collect();
    let proportional = numbers.map(|all| {
        let (first, last) = (all[0], all[all.len() - 1]);
        let places = all.iter().map(|it| (it - first) / (last - first));
        places.collect::<Vec<_>>()
    });
    proportional
        .filter(|all| all.windows(2).all(|it| it[1] - it[0] >= 0.5 / gaps))
        .unwrap_or_else(|| (0..values.len()).map(|it| it as f64 / gaps).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_axis_is_logarithmic_only_for_positive_numbers_that_are_far_apart() {
        assert_eq!(
            Scale::covering(0.0, 99.0).ticks,
            [0.0, 20.0, 40.0, 60.0, 80.0, 100.0]
        );
        assert_eq!(Scale::covering(120.0, 290.0).ticks.last(), Some(&300.0));
        let log = Scale::covering(128.0, 5_748.0);
        assert_eq!(log.ticks, [100.0, 200.0, 500.0, 1e3, 2e3, 5e3, 1e4]);
        assert!((log.y(1_000.0, [0.0, 200.0]) - 100.0).abs() < 1e-9);
    }

    #[test]
    fn values_keep_their_proportions_where_that_is_legible() {
        let places =
            |text: &str| places_of(&text.split(' ').map(str::to_owned).collect::<Vec<_>>());
        assert_eq!(places("3 5 11"), [0.0, 0.25, 1.0]);
        assert_eq!(places("0ms 250ms 1s"), [0.0, 0.25, 1.0]);
        for even in [
            "1 10 1000",
            "raft zab etcd",
            "3 3 3",
            "1ms..2ms 1ms..3ms 1ms..9ms",
        ] {
            assert_eq!(places(even), [0.0, 0.5, 1.0], "{even}");
        }
    }
}
