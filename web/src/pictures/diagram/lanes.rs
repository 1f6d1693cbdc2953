//! The lanes, and what lies on them: terms, times of leadership, timers, commits, quiet stretches and notes.

use std::fmt::Write;

use quorumscope_core::ids::Endpoint;
use quorumscope_core::script::Protocol;
use quorumscope_core::sorting::SharedSort;
use quorumscope_core::spec::Replication;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{Past, State};
use yew::prelude::*;

use super::chart::Chart;
use super::words::name_of_timer;
use crate::pictures::ring::{client_class, term_class};
use crate::svg::lettering;
use crate::svg::number::num;

/// The size of letters of notes.
const NOTE: f64 = 11.5;
/// The size of letters above the lanes.
const SMALL: f64 = 10.5;
/// The least distance between two marks of time.
const MARKS: f64 = 60.0;

/// The names of the lanes.
pub(crate) fn names(chart: &Chart, lit: &[Endpoint]) -> Html {
    let lanes = chart.diagram.lanes.iter().enumerate();
    let x = num(chart.head - 10.0).to_string();
    let size = num(13.0 * chart.scale).to_string();
    html! {
        <g class="names" font-size={size}>
            { for lanes.map(|(place, lane)| html! {
                <text class={lit.contains(&lane.end).then_some("lit")} x={x.clone()} y={num(chart.y(place)).to_string()}>{ lane.end.to_string() }</text>
            }) }
        </g>
    }
}

/// The lanes in sight: coloured by term, thick while their server leads, open while it is down.
pub(crate) fn lanes(chart: &Chart, past: Option<&Past>) -> Html {
    let (from, to) = chart.window();
    let end = chart.diagram.to;
    let thickness = (chart.pitch * 0.32).clamp(6.0, 12.0);
    let lanes = chart.diagram.lanes.iter().enumerate().map(|(place, lane)| {
        let ends = lane.spans.iter().skip(1).map(|span| span.from).chain([end]);
        let is_client = matches!(lane.end, Endpoint::Client(_));
        let spans = lane.spans.iter().zip(ends);
        let seen = spans.filter(|(span, until)| *until >= from && span.from <= to);
        let bars = seen.map(|(span, until)| {
            let (left, right) = (chart.axis.x(span.from), chart.axis.x(until));
            let state = match (is_client, span.state) {
                (true, State::Follows) => "life",
                (true, _) => "life apart",
                (_, State::Leads) => "leading",
                (_, State::Down) => "down",
                (_, State::Waits) => "paused",
                (_, State::Stands | State::Discovers | State::Synchronises) => "stands",
                (_, State::Follows) => "",
            };
            let thickness = match state {
                "leading" => thickness + 4.0,
                "life" | "life apart" => 1.6,
                _ => thickness,
            };
            let class = classes!("lane", state, (!is_client).then(|| term_class(span.term)));
            html! {
                <rect {class} x={num(left).to_string()} y={num(chart.y(place) - thickness / 2.0).to_string()}
                    width={num((right - left).max(0.0)).to_string()} height={num(thickness).to_string()} rx="2" />
            }
        });
        let veil = past.map(|past| {
            let begins = past.until.get(place).copied().flatten();
            let left = begins.map_or(0.0, |begins| chart.axis.x(begins));
            let (top, width) = (chart.top_of(place), chart.axis.x(end) - left);
            html! {
                <rect class="veil" x={num(left).to_string()} y={num(top).to_string()}
                    width={num(width.max(0.0)).to_string()} height={num(chart.top_of(place + 1) - top).to_string()} />
            }
        });
        let colour = match lane.end {
            Endpoint::Client(client) => Some(client_class(client)),
            Endpoint::Server(_) => None,
        };
        html! { <g key={lane.end.to_string()} class={colour} data-lane={lane.end.to_string()}>{ for bars }{ veil }</g> }
    });
    html! { <g class="lanes">{ for lanes }</g> }
}

/// The timers of servers that wait for their leader: each is a wedge below its lane that ends when the timer does.
pub(crate) fn timers(chart: &Chart, runs: Protocol) -> Html {
    let deep = chart.depth();
    let mut d = String::new();
    for wedge in chart.wedges() {
        let y = chart.y(wedge.server.position());
        // Writing to a string does not fail.
        let _ = write!(
            d,
            "M{} {}v{}L{} {}z",
            num(chart.axis.x(wedge.set)),
            num(y),
            num(deep),
            num(chart.axis.x(wedge.rings)),
            num(y)
        );
    }
    html! { <><path class="timers" {d} />{ timer_name(chart, runs) }</> }
}

/// What the wedges are, beside the first of those that still run, where nothing else is drawn.
fn timer_name(chart: &Chart, runs: Protocol) -> Option<Html> {
    let name = name_of_timer(runs);
    let running = chart.diagram.running.iter().filter(|_| !chart.is_overview);
    let server = running.map(|it| it.server).min()?;
    let size = SMALL * chart.scale;
    let left = chart.axis.x(chart.diagram.to) + 8.0;
    let fits = left + lettering::width(name, size) <= chart.scroll + chart.width;
    let y = chart.y(server.position()) - 0.6 * size;
    fits.then(|| {
        html! { <text class="timer-name" x={num(left).to_string()} y={num(y).to_string()} font-size={num(size).to_string()}>{ name }</text> }
    })
}

/// Quiet stretches: the lanes are broken, and the length stands above.
pub(crate) fn folds(chart: &Chart) -> Html {
    let (top, foot) = chart.edges();
    let (left, right) = (chart.scroll, chart.scroll + chart.width);
    let seen = chart
        .axis
        .folds()
        .filter(|(from, to, _)| *to >= left && *from <= right);
    let size = SMALL * chart.scale;
    let folds = seen.map(|(from, to, whole)| {
        let (width, middle) = (to - from, f64::midpoint(from, to));
        let waves = format!(
            "M{} {}V{}M{} {}V{}",
            num(from + 1.0),
            num(top),
            num(foot),
            num(to - 1.0),
            num(top),
            num(foot)
        );
        html! {
            <g class="fold">
                <rect x={num(from).to_string()} y={num(top).to_string()} width={num(width).to_string()} height={num(foot - top).to_string()} />
                <path d={waves} />
                if width > 20.0 && middle - 16.0 * chart.scale > left {
                    <text x={num(middle).to_string()} y={num(0.75 * size).to_string()}>{ length(whole) }</text>
                }
            </g>
        }
    });
    html! { <g class="folds" font-size={num(size).to_string()}>{ for folds }</g> }
}

/// The length of a quiet stretch in the fewest letters.
fn length(span: Duration) -> String {
    let length = match span.as_micros() / 1_000 {
        millis @ 0..1_000 => format!("{millis} ms"),
        millis @ 1_000..60_000 => format!("{} s", millis / 1_000),
        millis @ 60_000..3_600_000 => format!("{} min", millis / 60_000),
        millis => format!("{} h", millis / 3_600_000),
    };
    format!("+{length}")
}

/// Where the length of each quiet stretch is written: from its left to its right end.
fn lengths(chart: &Chart) -> Vec<(f64, f64)> {
    let room = |(from, to, whole): (f64, f64, Duration)| {
        let half = lettering::width(&length(whole), SMALL * chart.scale) / 2.0 + 3.0;
        let middle = f64::midpoint(from, to);
        (middle - half, middle + half)
    };
    let (left, right) = (chart.scroll, chart.scroll + chart.width);
    let folds = chart.axis.folds();
    let seen = folds.filter(|(from, to, _)| *to >= left && *from <= right);
    seen.map(room).collect()
}

/// Marks of time above the lanes. The line of now has its knob there.
pub(crate) fn marks(chart: &Chart, now: Time) -> Html {
    let (from, to) = chart.window();
    let (top, foot) = chart.edges();
    let step = chart.axis.step(MARKS);
    let to = to.min(chart.diagram.to + step * 10);
    let folds: Vec<_> = chart.axis.folds().collect();
    let step = step.as_micros();
    let first = from.as_micros().div_ceil(step);
    let last = (to.as_micros() / step).min(first + 200);
    let lengths = lengths(chart);
    let size = SMALL * chart.scale;
    let y = num(0.75 * size).to_string();
    let knob = chart.axis.x(now);
    let marks = (first..=last).filter_map(|count| {
        let time = Time::from_micros(count * step);
        let x = chart.axis.x(time);
        let is_hidden = folds
            .iter()
            .any(|(from, to, _)| (from - 18.0..to + 18.0).contains(&x));
        (!is_hidden).then(|| {
            let d = format!("M{} {}V{}", num(x), num(top), num(foot));
            let tenths = count * step / 100_000;
            let text = format!("{}.{} s", tenths / 10, tenths % 10);
            let half = lettering::width(&text, size) / 2.0;
            let mut taken = lengths.iter();
            let is_free = (x - knob).abs() > half + 7.0
                && x - half >= chart.scroll
                && !taken.any(|(from, to)| x + half > *from && x - half < *to);
            html! {
                <g key={count}>
                    <path {d} />
                    if is_free {
                        <text x={num(x).to_string()} y={y.clone()}>{ text }</text>
                    }
                </g>
            }
        })
    });
    html! { <g class="marks" font-size={num(size).to_string()}>{ for marks }</g> }
}

/// What the cluster was busy with: a band above the lanes for each phase.
pub(crate) fn phases(chart: &Chart, runs: Protocol) -> Html {
    let names_broadcast = match runs.spec().replication {
        Replication::Raft => false,
        Replication::Zab => true,
        Replication::Own => return Html::default(),
    };
    let (top, foot) = chart.edges();
    let phases = chart.diagram.phases();
    let lengths = lengths(chart);
    let ends = phases.iter().skip(1).map(|(from, _)| *from);
    let ends = ends.chain([chart.diagram.to]);
    let bands = phases.iter().zip(ends).map(|((from, state), until)| {
        let name = match state {
            State::Leads if names_broadcast => "broadcast",
            State::Leads => "normal operation",
            State::Synchronises => "synchronisation",
            State::Discovers => "discovery",
            _ => "election",
        };
        let left = chart.axis.x(*from);
        let width = (chart.axis.x(until) - left).max(0.0);
        // Its name stands where the reader sees its beginning.
        let start = left.max(chart.scroll);
        let rest = left + width - start;
        let mut taken = lengths.iter().map(|(from, _)| *from - start);
        let room = taken.find(|room| *room > 0.0).unwrap_or(rest).min(rest);
        let text = lettering::fitted(name, room - 6.0, SMALL * chart.scale);
        html! {
            <g class="phase" data-phase={name}>
                <rect x={num(left).to_string()} width={num(width).to_string()} height={num(top - 3.0).to_string()} />
                <path d={format!("M{} 0V{}", num(left), num(foot))} />
                <text x={num(start + 4.0).to_string()} y={num((top - 3.0) / 2.0).to_string()}>{ text }</text>
            </g>
        }
    });
    let size = num(SMALL * chart.scale).to_string();
    html! { <g class="phases" font-size={size}>{ for bands }</g> }
}

/// Commits: a bar on each lane of the majority, joined by a thin line.
pub(crate) fn commits(chart: &Chart, past: Option<&Past>) -> Html {
    let (from, to) = chart.window();
    let all = chart.diagram.commits.iter();
    let seen = all.filter(|commit| commit.at >= from && commit.at <= to);
    let half = (chart.pitch * 0.36).min(11.0);
    let bars = seen.filter_map(|commit| {
        let x = chart.axis.x(commit.at);
        let (top, foot) = chart.reach(&commit.holders)?;
        let mut bars = String::new();
        for server in &commit.holders {
            let y = chart.y(server.position());
            // Writing to a string does not fail.
            let _ = write!(bars, "M{} {}v{}", num(x), num(y - half), num(2.0 * half));
        }
        let is_past = past.is_none_or(|past| past.holds(commit.leader.position(), commit.at));
        Some(html! {
            <g class={classes!("commit", (!is_past).then_some("faded"))} data-commit={commit.what.clone()}>
                <path class="join" d={format!("M{} {}V{}", num(x), num(top), num(foot))} />
                <path d={bars} />
            </g>
        })
    });
    html! { <g class="commits">{ for bars }</g> }
}

/// What was done to the cluster: a mark on the lane concerned, or across all.
pub(crate) fn acts(chart: &Chart) -> Html {
    let (from, to) = chart.window();
    let all = chart.diagram.acts.iter();
    let seen = all.filter(|act| act.at >= from && act.at <= to && act.at > Time::ZERO);
    let marks = seen.map(|act| {
        let x = num(chart.axis.x(act.at));
        let lane = act.to.and_then(|end| chart.diagram.lane_of(end));
        let (top, foot) = match lane {
            Some(lane) => (
                chart.y(lane) - chart.pitch / 2.5,
                chart.y(lane) + chart.pitch / 2.5,
            ),
            None => chart.edges(),
        };
        let class = classes!(
            "act",
            lane.is_none().then_some("across"),
            act.harms.then_some("harms")
        );
        html! { <path {class} d={format!("M{x} {}V{}", num(top), num(foot))} /> }
    });
    html! { <g class="acts">{ for marks }</g> }
}

/// Notes below the lanes: what was done and committed, the latest first where there is no room for all.
pub(crate) fn notes(chart: &Chart) -> Html {
    let (from, to) = chart.window();
    let is_seen = |at: Time| at >= from && at <= to.min(chart.horizon) && at > Time::ZERO;
    let diagram = &chart.diagram;
    // The next step of a lecture may begin with an act at this very instant.
    let acts = (diagram.acts.iter()).filter(|act| is_seen(act.at) && act.at < chart.horizon);
    let commits = diagram.commits.iter().filter(|commit| is_seen(commit.at));
    let mut notes: Vec<(f64, &'static str, String)> = acts
        .map(|act| (chart.axis.x(act.at), "done", act.what.clone()))
        .chain(commits.map(|commit| {
            let text = format!("{} committed", commit.what);
            (chart.axis.x(commit.at), "committed", text)
        }))
        .collect();
    notes.shared_sort_by(|one, other| other.0.total_cmp(&one.0));
    let size = NOTE * chart.scale;
    let (_, foot) = chart.edges();
    let y = num(foot + 9.0 * chart.scale).to_string();
    let mut free = chart.right();
    let shown = notes.into_iter().filter_map(|(x, class, text)| {
        let width = lettering::width(&text, size);
        // At the right edge a note ends at its mark's place rather than being cut.
        let left = x.min(chart.right() - width);
        if left + width > free || left < chart.scroll {
            return None;
        }
        free = left - 12.0;
        Some(html! { <text {class} x={num(left).to_string()} y={y.clone()}>{ text }</text> })
    });
    html! { <g class="notes" font-size={num(size).to_string()}>{ for shown }</g> }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_length_has_one_unit() {
        let lengths = [240, 1_999, 61_000, 7_300_000].map(|ms| length(Duration::from_millis(ms)));
        assert_eq!(lengths, ["+240 ms", "+1 s", "+1 min", "+2 h"]);
    }
}
