//! What lies across the lanes: the marks of time, quiet stretches, faults and expiries, commits, and rival holders of a lock.

use std::cmp::Reverse;
use std::fmt::Write;

use quorumscope_core::sorting::SharedSort;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{Act, ActKind, Past, Rivalry};
use yew::prelude::*;

use super::chart::Chart;
use crate::pictures::floor::Floor;
use crate::svg::lettering;
use crate::svg::number::num;
use crate::svg::pen::{label, path, rect, title};

/// The least distance between two marks of time.
const MARKS: f64 = 76.0;
/// Acts that lie closer than so many pixels share a line.
const SAME_PLACE: f64 = 2.0;

fn upright(x: f64, (top, foot): (f64, f64)) -> String {
    format!("M{} {}V{}", num(x), num(top), num(foot))
}

/// Writes a text below the lanes with its middle at `x`, if there is room.
fn at_foot(chart: &Chart, floor: &mut Floor, x: f64, text: &str) -> Option<Html> {
    let wide = lettering::width(text, 0.92 * chart.letters) + 4.0;
    let y = chart.edges().1 + 5.0;
    let areas = [x - wide / 2.0, x - 2.0].map(|left| [left, y, wide, chart.letters]);
    let [left, ..] = floor.claim(areas).filter(|_| chart.has_scale)?;
    Some(label("", left + wide / 2.0, y + 0.6 * chart.letters, text))
}

/// Quiet stretches: the lanes are broken, and the length stands below.
pub(super) fn folds(chart: &Chart, floor: &mut Floor) -> Html {
    let ((top, foot), (left, right)) = (chart.edges(), chart.sides());
    let right = right.min(chart.axis.x(chart.end));
    let seen = (chart.axis.folds()).filter(|(from, to, _)| *to >= left && *from <= right);
    let folds = seen.map(|(from, to, whole)| {
        let middle = f64::midpoint(from, to);
        html! {
            <g class="fold">
                { rect("", [middle - 3.0, top, 6.0, foot - top], 0.0) }
                { path("", upright(middle - 3.0, (top, foot)) + &upright(middle + 3.0, (top, foot))) }
                { at_foot(chart, floor, middle, &length(whole)) }
            </g>
        }
    });
    html! { <g class="folds">{ for folds }</g> }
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

/// The marks of time, counted from `origin`.
pub(super) fn scale(chart: &Chart, floor: &mut Floor, origin: Time) -> Html {
    let step = chart.axis.step(MARKS * chart.scale).as_millis();
    let decimals = [1_000, 100, 10]
        .iter()
        .take_while(|unit| !step.is_multiple_of(**unit))
        .count();
    let (mut lines, mut texts) = (String::new(), Vec::new());
    let (from, to) = chart.window();
    for (from, to) in chart.axis.unfolded(from.max(origin), to) {
        let first = from.since(origin).as_micros().div_ceil(1_000 * step);
        for millis in (first..=to.since(origin).as_millis() / step).map(|count| count * step) {
            let x = chart.axis.x(origin + Duration::from_millis(millis));
            lines += &upright(x, chart.edges());
            let text = format!("{}.{:03}", millis / 1_000, millis % 1_000);
            let text = text[..text.len() - 3 + decimals].trim_end_matches('.');
            texts.extend(at_foot(chart, floor, x, &format!("{text} s")));
        }
    }
    html! { <g class="marks">{ path("", lines) }{ for texts }</g> }
}

/// Faults, repairs and expiries, as lines across the lanes. The gravest and latest get their words first.
pub(super) fn acts(chart: &Chart, floor: &mut Floor) -> Html {
    let seen: Vec<_> = chart.acts().collect();
    let is_close =
        |one: &&Act, next: &&Act| chart.axis.x(next.at) - chart.axis.x(one.at) < SAME_PLACE;
    let kind = |acts: &[&Act]| acts.iter().map(|act| act.kind).max();
    let mut groups: Vec<_> = seen.chunk_by(is_close).collect();
    groups.shared_sort_by_key(|acts| Reverse((kind(acts), acts[0].at)));
    let line = |acts: &[&Act]| {
        let x = chart.axis.x(acts[0].at);
        let all: Vec<_> = acts.iter().map(|act| act.what.as_str()).collect();
        let gravest = acts.iter().find(|act| Some(act.kind) == kind(acts));
        let gravest = gravest.map_or("", |act| &act.what);
        let mut texts = vec![all.join(", ")];
        texts.extend((acts.len() > 1).then(|| format!("{gravest}, …")));
        texts.extend(lettering::fitted(gravest, 130.0, chart.letters));
        let placed = texts.iter().find_map(|text| {
            let wide = lettering::width(text, 1.08 * chart.letters) + 8.0;
            let rows = chart.rows_of_acts();
            let areas = rows.flat_map(|y| [x, x - wide].map(|left| [left, y, wide, chart.letters]));
            Some((text, floor.claim(areas)?))
        });
        let top = placed.map_or(chart.edges().0, |(_, [_, y, ..])| y);
        let words = placed.map(|(text, [left, y, ..])| {
            let (class, x) = if left < x {
                ("before", x - 5.0)
            } else {
                ("", x + 5.0)
            };
            label(class, x, y + chart.letters / 2.0, text)
        });
        let class = match kind(acts) {
            Some(ActKind::Fault) => "fault",
            Some(ActKind::Expiry) => "expiry",
            _ => "harmless",
        };
        html! { <g {class}>{ title(&texts[0]) }{ path("", upright(x, (top, chart.edges().1))) }{ words }</g> }
    };
    html! { <g class="acts">{ for groups.into_iter().map(line) }</g> }
}

/// A red frame around the lanes of two clients, for as long as both count on one lock.
pub(super) fn rivalries(chart: &Chart, floor: &mut Floor) -> Html {
    let (from, to) = chart.window();
    let mut named = Vec::new();
    let frame = |rivalry: &Rivalry| {
        let until = rivalry
            .until
            .map_or(to, |until| until.min(to))
            .min(chart.end);
        if until < from.max(rivalry.from) {
            return None;
        }
        let [one, other] = rivalry.clients;
        let [first, last] = [one, other].map(|client| chart.diagram.lane_of(client.into()));
        let (top, foot) = (chart.top_of(first?) + 1.0, chart.top_of(last? + 1) - 1.0);
        let (left, right) = (chart.axis.x(rivalry.from.max(from)), chart.axis.x(until));
        let whole = format!("{one} and {other} both count on {}", rivalry.lock);
        let middle = f64::midpoint(chart.y(first?), chart.y(first? + 1));
        let is_new = !named.contains(&rivalry.clients);
        named.push(rivalry.clients);
        let words = [whole.as_str(), "two holders"]
            .into_iter()
            .filter(|_| is_new)
            .find_map(|text| {
                let (wide, high) = chart.tag_size(text);
                let lefts = [
                    left + 4.0,
                    right + 4.0,
                    right - wide - 4.0,
                    left - wide - 4.0,
                ];
                let rows = [middle - high / 2.0, foot + 1.0];
                let areas = rows.map(|y| lefts.map(|left| [left, y, wide, high]));
                Some(tag(floor.claim(areas.concat())?, text))
            });
        Some(html! {
            <g class="rivalry">{ title(&whole) }{ rect("frame", [left - 1.0, top, right - left + 2.0, foot - top], 5.0) }{ words }</g>
        })
    };
    html! { <g>{ for chart.diagram.rivalries.iter().filter_map(frame) }</g> }
}

/// Words on a ground of their own, so that they can be read on top of the lanes.
pub(super) fn tag(area: crate::pictures::floor::Bounds, text: &str) -> Html {
    let [left, top, wide, high] = area;
    html! { <g class="tag">{ rect("", area, 4.0) }{ label("", left + wide / 2.0, top + high / 2.0, text) }</g> }
}

/// Commits: a stroke on each lane of the majority, joined by a thin line.
pub(super) fn commits(chart: &Chart, floor: &mut Floor, past: Option<&Past>) -> Html {
    let bars = chart.commits().filter_map(|(_, commit)| {
        let x = chart.axis.x(commit.at);
        let mut strokes = String::new();
        for server in &commit.holders {
            let y = chart.y(server.position()) - chart.bar / 2.0;
            // Writing to a string does not fail.
            let _ = write!(strokes, "M{} {}v{}", num(x), num(y), num(chart.bar));
        }
        let text = format!("{} committed", commit.what);
        let (wide, high) = chart.tag_size(&text);
        let leader = commit.leader.position();
        let rows = [leader + 1, leader].map(|lane| chart.top_of(lane) - high / 2.0);
        let area = floor.claim(rows.map(|y| [x + 3.0, y, wide, high]));
        let is_past = past.is_none_or(|past| past.holds(leader, commit.at));
        Some(html! {
            <g class={classes!("commit", "k-commit", (!is_past).then_some("faded"))} data-commit={commit.what.clone()}>
                { path("join", upright(x, chart.reach(&commit.holders)?)) }
                { path("", strokes) }
                { area.map(|area| tag(area, &text)) }
            </g>
        })
    });
    html! { <g class="commits">{ for bars }</g> }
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
