//! Session leases around the lane of their client: the master's view above it, and the client's own below.

use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{LeaseBar, LeaseKind, LeaseOutcome};
use yew::prelude::*;

use super::chart::Chart;
use crate::pictures::floor::Floor;
use crate::pictures::ring::{client_class, term_class};
use crate::svg::lettering;
use crate::svg::pen::{label, rect};
use crate::widgets::clock;

/// The distance between a lane and its bars.
const GAP: f64 = 1.5;

/// A bar with its places.
struct Frame {
    left: f64,
    /// How far the lease has lasted.
    lasted: f64,
    /// How far it is drawn, with the part that it was promised and did not get.
    right: f64,
    top: f64,
    height: f64,
}

const fn is_above(bar: &LeaseBar) -> bool {
    matches!(bar.kind, LeaseKind::Master(_))
}

fn in_sight(chart: &Chart) -> Vec<&LeaseBar> {
    let (from, to) = chart.window();
    // An abandoned lease is drawn beyond the instant at which it was closed.
    let margin = chart.diagram.lease_length.unwrap_or(Duration::ZERO) * 5;
    let bars = chart.diagram.leases_from(from - margin);
    bars.take_while(|_| chart.has_leases)
        .filter(|bar| bar.from <= to.min(chart.end) && bar.ends >= from)
        .collect()
}

/// When the next bar in the same row begins.
fn next_begins(bar: &LeaseBar, all: &[&LeaseBar]) -> Option<Time> {
    let (closed, _) = bar.closed?;
    let row = all
        .iter()
        .filter(|it| it.client == bar.client && is_above(it) == is_above(bar));
    row.filter(|it| **it != bar && it.from >= closed)
        .map(|it| it.from)
        .min()
}

fn frame(chart: &Chart, bar: &LeaseBar, all: &[&LeaseBar]) -> Option<Frame> {
    let lane = chart.y(chart.diagram.lane_of(bar.client.into())?);
    let height = ((chart.client_pitch - chart.bar) / 2.0 - 2.0 * GAP).min(chart.letters + 4.0);
    let closed = bar.closed.filter(|(at, _)| *at <= chart.end);
    let lasted = closed.map_or(chart.end, |(at, _)| at).min(bar.ends);
    let right = match closed {
        Some((_, LeaseOutcome::Renewed)) => lasted,
        _ => next_begins(bar, all).map_or(bar.ends, |next| next.min(bar.ends)),
    };
    Some(Frame {
        left: chart.axis.x(bar.from),
        lasted: chart.axis.x(lasted),
        right: chart.axis.x(right),
        top: if is_above(bar) {
            lane - chart.bar / 2.0 - GAP - height
        } else {
            lane + chart.bar / 2.0 + GAP
        },
        height,
    })
}

/// The bar at a place of the lanes.
pub(super) fn at(chart: &Chart, x: f64, y: f64) -> Option<LeaseBar> {
    let all = in_sight(chart);
    let covers =
        |it: Frame| (it.left..=it.right).contains(&x) && (it.top..=it.top + it.height).contains(&y);
    all.iter()
        .find(|bar| frame(chart, bar, &all).is_some_and(covers))
        .map(|bar| **bar)
}

/// The bars. Of those that are alike, the first with room gets the name.
pub(super) fn bars(chart: &Chart, floor: &mut Floor) -> Html {
    let all = in_sight(chart);
    let mut named = Vec::new();
    let drawn = |bar: &&LeaseBar| {
        let (frame, client) = (frame(chart, bar, &all)?, bar.client);
        let (kind, colour, names) = match bar.kind {
            LeaseKind::Master(server) => {
                let lane = chart.diagram.lanes.get(server.position());
                let term = lane
                    .and_then(|it| it.at(bar.from))
                    .map_or(0, |it| it.colour);
                let names = [
                    format!("lease at master {server}"),
                    format!("lease at {server}"),
                ];
                ("master", term_class(term), names)
            }
            LeaseKind::Grace => ("grace", "", ["grace period".into(), "grace".into()]),
            LeaseKind::Client => {
                let names = [
                    format!("lease as {client} counts it"),
                    format!("lease at {client}"),
                ];
                ("own", client_class(client), names)
            }
        };
        let (left, size) = (frame.left.max(chart.scroll) + 4.0, chart.letters);
        let room = frame.right.min(chart.sides().1) - left - 2.0;
        // A bar that is leaving the picture leaves the name to its successor.
        let is_leaving = frame.left < chart.scroll && frame.right <= frame.lasted;
        let names = &names[..if is_leaving { 1 } else { 2 }];
        let name = (names.iter()).find(|name| lettering::width(name, 1.04 * size) <= room);
        let is_due = frame.height >= size - 2.0 && !named.contains(&(client, bar.kind));
        let name = name.filter(|_| is_due).map(|name| {
            named.push((client, bar.kind));
            floor.take([left, frame.top, lettering::width(name, size), frame.height]);
            label("name", left, frame.top + frame.height / 2.0, name)
        });
        let until = |class, right: f64| {
            rect(
                class,
                [
                    frame.left,
                    frame.top,
                    right - frame.left - 1.5,
                    frame.height,
                ],
                3.0,
            )
        };
        Some(html! {
            <g class={classes!("lease", kind, colour)} data-lease={format!("{client} {kind}")}>
                if frame.right > frame.lasted {
                    { until("promised", frame.right) }
                }
                { until("lasted", frame.lasted) }
                { name }
            </g>
        })
    };
    html! { <g>{ for all.iter().filter_map(drawn) }</g> }
}

/// A title and an explanation, for a reader who points at a bar.
pub(super) fn explain(bar: &LeaseBar) -> (String, String) {
    let (client, from, ends) = (bar.client, clock(bar.from), clock(bar.ends));
    let (title, meaning) = match bar.kind {
        LeaseKind::Master(server) => (
            format!("{client}'s lease at the master {server}"),
            format!("No master may end {client}'s session before {ends}."),
        ),
        LeaseKind::Grace => (
            format!("{client} is in jeopardy"),
            format!(
                "Its own lease ran out at {from}. It uses no cache, and looks for a master until {ends}."
            ),
        ),
        LeaseKind::Client => (
            format!("{client}'s own view of its lease"),
            format!(
                "{client} trusts its cache and its locks until {ends}, a little before the master's lease ends."
            ),
        ),
    };
    let outcome = bar.closed.map_or_else(String::new, |(at, outcome)| {
        let at = clock(at);
        match (bar.kind, outcome) {
            (LeaseKind::Grace, LeaseOutcome::Renewed) => {
                format!(" A master answered at {at}, so the session was safe.")
            }
            (_, LeaseOutcome::Renewed) => format!(" It was renewed at {at}."),
            (_, LeaseOutcome::RanOut) => " It ran out.".to_owned(),
            _ => format!(" Its timer was stopped at {at}."),
        }
    });
    (title, meaning + &outcome)
}
