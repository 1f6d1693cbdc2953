//! The lanes: a labelled bar for each role of a server, and for each belief of a client.

use quorumscope_core::ids::Endpoint;
use quorumscope_core::sorting::SharedSort;
use quorumscope_core::view::form::Belief;
use quorumscope_core::view::{About, Lane, Past, Role, Span, State};
use yew::prelude::*;

use super::chart::Chart;
use super::choice::Fan;
use crate::input::intent::Intent;
use crate::pictures::floor::Floor;
use crate::pictures::form::shapes::target;
use crate::pictures::length;
use crate::pictures::ring::{client_class, term_class};
use crate::svg::lettering;
use crate::svg::pen::{label, menu_button, rect};

/// From the edge of a bar to its words.
const PADDING: f64 = 6.0;
/// Neighbours that are narrower than this become one bar.
const SLIVER: f64 = 3.0;

/// The part of a span that is in sight.
struct Bar<'a> {
    span: &'a Span,
    left: f64,
    right: f64,
    /// Its length in milliseconds, if its beginning is in sight.
    millis: Option<u64>,
    /// Whether it stands for Zab's discovery and synchronisation together.
    is_joined: bool,
}

/// The word by which the style sheet knows a state.
const fn look(state: State) -> &'static str {
    match state {
        State::Server(role) => match role {
            Role::Follows => "follows",
            Role::Waits | Role::Stands | Role::Outnumbered | Role::Looks => "undecided",
            Role::Discovers => "discovers",
            Role::Synchronises => "synchronises",
            Role::Leads => "leads",
            Role::Blocked => "doubts",
            Role::Paused => "paused",
            Role::Down => "down",
        },
        State::Client(belief) => match belief {
            Belief::Idle | Belief::Answered => "idle",
            Belief::Waits | Belief::Barred => "waits",
            Belief::Holds | Belief::Notified => "holds",
            Belief::Mistaken => "mistaken",
            Belief::Caches => "caches",
            Belief::Stale => "stale",
            Belief::Disconnected | Belief::Doubts | Belief::Lingers => "doubts",
            Belief::Stranded | Belief::Expired => "lost",
            Belief::Dead => "down",
        },
    }
}

/// The names of the lanes. With `menus`, each opens the menu of its server or client.
pub(super) fn names(chart: &Chart, lit: &About, menus: Option<&Callback<Intent>>) -> Html {
    let name = |(place, lane): (usize, &Lane)| {
        let (x, y) = (chart.head / 2.0 - 2.0, chart.y(place));
        if chart.diagram.has_one_server_lane && place == 0 {
            return Html::default();
        }
        let (colour, high) = match lane.end {
            Endpoint::Client(client) => (Some(client_class(client)), chart.bar.min(24.0)),
            Endpoint::Server(_) => (None, chart.bar),
        };
        let class = classes!(colour, colour.map(|_| "of-client"));
        let name = lane.end.to_string();
        let wide = (lettering::width(&name, chart.letters) + 8.0).max(24.0 * chart.scale);
        let is_lit = lit.endpoints.contains(&lane.end);
        let content = html! {
            <>{ rect("", [x - wide / 2.0, y - high / 2.0, wide, high], 5.0) }{ label("", x, y, &name) }</>
        };
        match menus {
            Some(on) => menu_button(lit, on, target(lane.end), class, content),
            None => {
                html! { <g class={classes!(class, is_lit.then_some("co-lit"))}>{ content }</g> }
            }
        }
    };
    html! { <g class="heads">{ for chart.diagram.lanes.iter().enumerate().map(name) }</g> }
}

/// The bars of a lane that are in sight, from left to right.
fn bars<'a>(chart: &Chart, lane: &'a Lane) -> Vec<Bar<'a>> {
    let (from, to) = chart.window();
    let is_seen = |span: &&Span| span.from <= to && chart.shows(span.event);
    let mut spans = lane.spans_from(from).take_while(is_seen).peekable();
    let mut bars: Vec<Bar<'_>> = Vec::new();
    while let Some(span) = spans.next() {
        let until = spans.peek().map_or(chart.end, |next| next.from);
        let left = chart.axis.x(span.from).max(chart.scroll);
        let right = chart.axis.x(until).min(chart.scroll + chart.width);
        let is_last = spans.peek().is_none();
        match bars.last_mut() {
            Some(last) if right - last.left < SLIVER && !is_last => {
                (last.span, last.right) = (span, right);
            }
            Some(last) if !is_last && joins(chart, last, span, right) => {
                (last.right, last.is_joined) = (right, true);
            }
            _ => bars.push(Bar {
                span,
                left,
                right,
                millis: (span.from >= from).then(|| until.since(span.from).as_millis()),
                is_joined: false,
            }),
        }
    }
    bars
}

/// Whether Zab's two short phases have no room for a name each.
fn joins(chart: &Chart, last: &Bar<'_>, next: &Span, right: f64) -> bool {
    let phases = [Role::Discovers, Role::Synchronises].map(State::Server);
    let fits = |text, room: f64| lettering::width(text, chart.letters) + PADDING <= room;
    [last.span.state, next.state] == phases
        && !(fits("discovery", last.right - last.left) && fits("sync", right - last.right))
}

/// The longest words of a bar that fit into `room`.
fn words(chart: &Chart, bar: &Bar<'_>, room: f64) -> Option<String> {
    let (state, own) = (bar.span.state, &*bar.span.words);
    let size = chart.letters * boldness(state);
    let mut names = if bar.is_joined {
        vec!["discovery, sync", "sync"]
    } else {
        [&[own], state.short_names()].concat()
    };
    let is_wait = matches!(look(state), "waits" | "doubts");
    let timed = (bar.millis.filter(|millis| is_wait && *millis >= 100))
        .map(|millis| format!("{own} · {}", length(millis)));
    names.splice(..0, timed.as_deref());
    match names
        .iter()
        .find(|name| lettering::width(name, size) <= room)
    {
        Some(name) => Some((*name).to_owned()),
        None if room < 60.0 => None,
        // An answer stands at the end of its words.
        None if state == State::Client(Belief::Answered) => Some(lettering::elide(own, room, size)),
        None if matches!(state, State::Client(_)) => lettering::fitted(own, room, size),
        None => None,
    }
}

/// The estimate of a width is that of a wide font, which covers bold letters, too.
fn boldness(state: State) -> f64 {
    if matches!(look(state), "leads" | "holds" | "mistaken") {
        1.05
    } else {
        0.97
    }
}

/// Where lines strike through a lane, from left to right: each crossing has its left and its right end.
fn crossings(chart: &Chart, fans: &[Fan], y: f64) -> Vec<(f64, f64)> {
    let times =
        (chart.acts().map(|act| act.at)).chain(chart.commits().map(|(_, commit)| commit.at));
    let folds = (chart.axis.folds()).map(|(left, right, _)| f64::midpoint(left, right));
    let upright = times.map(|time| chart.axis.x(time)).chain(folds);
    let arrows = fans.iter().flat_map(|fan| &fan.arrows);
    let slanted = arrows.filter_map(|&(_, [(x1, y1), (x2, y2)])| {
        let x = |y: f64| x1 + (x2 - x1) * ((y - y1) / (y2 - y1)).clamp(0.0, 1.0);
        let half = chart.letters / 2.0;
        let (one, other) = (x(y - half), x(y + half));
        (y1.min(y2) < y + half && y - half < y1.max(y2)).then(|| (one.min(other), one.max(other)))
    });
    let mut all: Vec<_> = upright.map(|x| (x, x)).chain(slanted).collect();
    all.shared_sort_by(|one, other| one.0.total_cmp(&other.0));
    all
}

/// The first place from `left` on at which no line strikes through words of this width.
fn clear_of(crossings: &[(f64, f64)], left: f64, wide: f64) -> f64 {
    crossings.iter().fold(left, |x, (from, to)| {
        if *from < x + wide && x - 2.0 < *to {
            to + PADDING
        } else {
            x
        }
    })
}

/// One bar with its words. Those of a lane's last bar may stand behind it.
fn drawn(
    chart: &Chart,
    floor: &mut Floor,
    bar: &Bar<'_>,
    y: f64,
    is_last: bool,
    crossings: &[(f64, f64)],
) -> Html {
    let (state, wide) = (bar.span.state, bar.right - bar.left);
    let inside = wide - 1.5 * PADDING;
    let behind = chart.scroll + chart.width - bar.right - PADDING;
    let is_behind = is_last
        && behind > inside
        && lettering::width(&bar.span.words, chart.letters * boldness(state)) > inside;
    let (x, room) = if is_behind {
        (bar.right + PADDING, behind)
    } else {
        (bar.left + PADDING, inside)
    };
    let text = words(chart, bar, room).map(|text| {
        let wide = lettering::width(&text, chart.letters);
        let clear = clear_of(crossings, x, wide);
        let x = if clear + wide <= x + room { clear } else { x };
        floor.take([x, y - chart.letters / 2.0, wide, chart.letters]);
        label(is_behind.then_some("after-bar"), x, y, &text)
    });
    let area = [
        bar.left,
        y - chart.bar / 2.0,
        (wide - 1.0).max(1.5),
        chart.bar,
    ];
    html! {
        <g class={classes!("span", term_class(bar.span.colour))} data-is={look(state)}>
            { rect("", area, 4.0_f64.min(wide / 2.0)) }
            { text }
        </g>
    }
}

/// The lanes in sight. What lies outside `past`, if one is asked for, is veiled.
pub(super) fn lanes(chart: &Chart, floor: &mut Floor, fans: &[Fan], past: Option<&Past>) -> Html {
    let lane = |(place, lane): (usize, &Lane)| {
        let bars = bars(chart, lane);
        let (all, y) = (bars.iter().enumerate(), chart.y(place));
        let crossings = crossings(chart, fans, y);
        let drawn: Html = all
            .map(|(turn, bar)| drawn(chart, floor, bar, y, turn + 1 == bars.len(), &crossings))
            .collect();
        let veil = past.map(|past| {
            let begins = past.until.get(place).copied().flatten();
            let left = begins.map_or(0.0, |begins| chart.axis.x(begins));
            let (top, width) = (chart.top_of(place), chart.axis.x(chart.end) - left);
            rect(
                "veil",
                [left, top, width, chart.top_of(place + 1) - top],
                0.0,
            )
        });
        let colour = match lane.end {
            Endpoint::Client(client) => Some(client_class(client)),
            Endpoint::Server(_) => None,
        };
        html! { <g key={lane.end.to_string()} class={colour} data-lane={lane.end.to_string()}>{ drawn }{ veil }</g> }
    };
    html! { <g class="lanes">{ for chart.diagram.lanes.iter().enumerate().map(lane) }</g> }
}
