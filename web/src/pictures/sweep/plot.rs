//! The plot of a sweep: a dot for each run, and a line through the medians.

use quorumscope_core::experiments::{Amount, Outcome, Sample, Summary, Sweep};
use yew::prelude::*;

use crate::pictures::chart::scale::{Scale, places_of};
use crate::pictures::chart::{chart, legend, units_of};
use crate::svg::geometry::Size;
use crate::svg::lettering;
use crate::svg::number::num;
use crate::svg::pen::{curve, label, title};

const LEFT: f64 = 52.0;
const MIN_HEIGHT: f64 = 190.0;
/// The colour and the dashes of each line.
const LINES: [&str; 4] = ["c0", "c1 ex-dashed", "c2 ex-dotted", "c4 ex-dashed"];

/// The attribute of every mark that opens a run.
pub(super) const RUN: &str = "data-run";

fn number(amount: Amount) -> f64 {
    amount.thousandths() as f64 / 1_000.0
}

/// `150ms..300ms` is written `150–300ms`.
fn short(value: &str) -> String {
    let Some((least, most)) = value.split_once("..") else {
        return value.to_owned();
    };
    let unit = most.trim_start_matches(|it: char| !it.is_alphabetic());
    let bare = least.strip_suffix(unit);
    let bare = bare.filter(|it| it.ends_with(|it: char| it.is_ascii_digit()));
    format!("{}–{most}", bare.unwrap_or(least))
}

/// Where the values and amounts of a sweep stand.
struct Frame<'a> {
    sweep: &'a Sweep,
    xs: Vec<f64>,
    /// The least distance between two values.
    gap: f64,
    scale: Scale,
    /// The top and the bottom of the vertical axis.
    ends: [f64; 2],
}

/// `opened` is the run that the reader has looked at last.
pub(super) fn plot(sweep: &Sweep, samples: &[Sample], opened: Option<u64>, room: Size) -> Html {
    let mut drawn = units_of(room);
    drawn.height = drawn.height.max(MIN_HEIGHT);
    let (axis, measure, right) = (sweep.axis(), sweep.measure(), drawn.width - 10.0);
    let names = sweep.lines().into_iter().flat_map(|lines| {
        let names = lines.values.iter();
        names.map(|it| format!("{} {it}", lines.setting))
    });
    let entries = LINES.iter().map(|it| classes!("ex-curve", *it)).zip(names);
    let legend_top = if sweep.lines().is_some() { 30.0 } else { 11.0 };
    let (legend, legend_end) = legend(entries.collect(), [LEFT, right], legend_top);

    let inset = ((right - LEFT) / axis.values.len() as f64 / 2.0).min(60.0);
    let x = |place: f64| LEFT + inset + place * (right - LEFT - 2.0 * inset);
    let xs: Vec<_> = places_of(&axis.values).into_iter().map(x).collect();
    let gap = xs.windows(2).map(|it| it[1] - it[0]).fold(200.0, f64::min);
    let values: Vec<_> = axis.values.iter().map(|it| short(it)).collect();
    let widest = values.iter().map(|it| lettering::width(it, 12.0) + 8.0);
    // Values that would touch take turns in two rows, and some are left out if that is not enough.
    let crowding = widest.fold(0.0, f64::max) / gap;
    let (rows, stride) = (
        1 + usize::from(crowding > 1.0),
        (crowding / 2.0).ceil() as usize,
    );

    let amounts = || samples.iter().filter_map(|it| it.amount);
    let [least, most] = [amounts().min(), amounts().max()].map(|it| it.map_or(0.0, number));
    let bottom = drawn.height - 28.0 - 15.0 * rows as f64;
    let frame = Frame {
        sweep,
        xs,
        gap,
        scale: Scale::covering(least, most),
        ends: [legend_end + 30.0, bottom],
    };
    let value = |(place, (text, x)): (usize, (&String, &f64))| {
        label(
            "ex-value",
            *x,
            bottom + 15.0 * (1 + place % rows) as f64,
            text,
        )
    };
    let written = values.iter().zip(&frame.xs).step_by(stride.max(1));
    let log = if frame.scale.is_log {
        ", logarithmic"
    } else {
        ""
    };
    let heading = format!("{} ({}{log})", measure.name(), measure.unit());
    let summaries = sweep.summaries(samples);
    let lines = summaries.chunks(axis.values.len()).zip(LINES);
    let content = html! {
        <>
            { label("pi-heading", LEFT, 11.0, &heading) }
            { legend }
            if samples.is_empty() {
                { curve(classes!("co-rule"), [(LEFT, bottom), (right, bottom)]) }
                { label("pi-empty", f64::midpoint(LEFT, right), bottom / 2.0 + 10.0, "Each run will be a dot here.") }
            } else {
                { frame.scale.grid([LEFT, right], frame.ends) }
            }
            <g>{ for written.enumerate().map(value) }</g>
            { label("ex-value pi-heading", f64::midpoint(LEFT, right), drawn.height - 9.0, &axis.setting) }
            <g aria-hidden="true">{ for samples.iter().map(|it| frame.dot(it, opened)) }</g>
            { for lines.map(|(summaries, class)| frame.medians(summaries, class)) }
        </>
    };
    chart(
        room,
        drawn,
        format!("{heading} by {}", axis.setting),
        content,
    )
}

impl Frame<'_> {
    fn y(&self, amount: Amount) -> f64 {
        self.scale.y(number(amount), self.ends)
    }

    fn quantity(&self, amount: Amount) -> String {
        format!("{} {}", amount.rounded(), self.sweep.measure().unit())
    }

    /// The seeds of a point stand side by side. A run without an amount lies on the axis.
    fn dot(&self, sample: &Sample, opened: Option<u64>) -> Html {
        let (point, seeds) = (self.sweep.point(sample.run), self.sweep.seeds());
        let count = (seeds.end - seeds.start) as f64;
        let share = ((point.seed - seeds.start) as f64 + 0.5) / count - 0.5;
        let x = self.xs[point.value] + share * (self.gap * 0.6).min(count * 12.0);
        let y = sample.amount.map_or(self.ends[1], |it| self.y(it));
        let (class, result) = match (&sample.outcome, sample.amount) {
            (Outcome::Ok, Some(amount)) => ("", self.quantity(amount)),
            (Outcome::Ok | Outcome::TimedOut, None) => ("ex-open", "nothing to measure".to_owned()),
            (outcome, Some(amount)) => ("ex-open", format!("{}, {outcome}", self.quantity(amount))),
            (outcome, None) => ("ex-broken", outcome.to_string()),
        };
        let is_opened = (opened == Some(sample.run)).then_some("ex-opened");
        html! {
            <circle class={classes!("ex-dot", LINES[point.line], class, is_opened)} data-run={sample.run.to_string()}
                cx={num(x).to_string()} cy={num(y).to_string()} r="3.5">
                { title(&format!("{}, seed {}: {result}", self.sweep.label(point), point.seed)) }
            </circle>
        }
    }

    /// Each median is a button that opens its run, so the keyboard reaches a run of every point.
    fn medians(&self, summaries: &[Option<Summary>], class: &'static str) -> Html {
        let points = summaries.iter().zip(&self.xs);
        let points: Vec<_> = points.filter_map(|(it, x)| Some(((*it)?, *x))).collect();
        let mark = |(summary, x): &(Summary, f64)| {
            let (y, run) = (self.y(summary.median), summary.median_run);
            let name = format!(
                "{}: the median is {}, the lowest {} and the highest {}. Open the median run.",
                self.sweep.label(self.sweep.point(run)),
                self.quantity(summary.median),
                summary.min.rounded(),
                summary.max.rounded()
            );
            html! {
                <g class="ex-median" role="button" tabindex="0" data-run={run.to_string()}>
                    { title(&name) }
                    <circle cx={num(*x).to_string()} cy={num(y).to_string()} r="5.5" />
                    if self.gap > 36.0 {
                        { label("ex-value", *x, y - 15.0, &summary.median.rounded().to_string()) }
                    }
                </g>
            }
        };
        let line = points.iter().map(|(it, x)| (*x, self.y(it.median)));
        html! { <g {class}>{ curve(classes!("ex-curve", class), line) }{ for points.iter().map(mark) }</g> }
    }
}
