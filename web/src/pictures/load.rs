//! The picture `load`: requests and answers over time, and below them the processor and the queue of each server.

use std::rc::Rc;

use quorumscope_core::experiments::{LoadView, QueueView, RatesView};
use quorumscope_core::time::Time;
use quorumscope_core::view::About;
use yew::prelude::*;

use super::chart::scale::{Scale, round_up};
use super::chart::{chart, legend, units_of};
use crate::fixed::Fixed;
use crate::input::intent::{Intent, Target};
use crate::svg::geometry::Size;
use crate::svg::lettering::width;
use crate::svg::maths::clamp;
use crate::svg::pen::{curve, label, menu_button, rect, title, use_picture};

const LEFT: f64 = 50.0;
/// The heights of a server's row: the least, and the usual one.
const ROW: [f64; 2] = [14.0, 26.0];
const MIN_CHART: f64 = 135.0;
/// The most seconds that the chart shows.
const SECONDS: f64 = 16.0;

type Rate = fn(&RatesView) -> u64;

const CURVES: [(&str, &str, Rate); 3] = [
    ("ex-sent", "sent, with retries", |it| it.sent),
    ("ex-answered", "answered in time", |it| it.answered),
    ("ex-offered", "new", |it| it.offered),
];

/// Properties of [`Load`].
#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) view: Fixed<LoadView>,
    pub(crate) lit: Rc<About>,
    pub(crate) on: Callback<Intent>,
}

/// The picture, as large as its container.
#[function_component]
pub(crate) fn Load(props: &Props) -> Html {
    use_picture(|size| picture(props, size))
}

fn picture(props: &Props, room: Size) -> Html {
    let (view, mut drawn) = (&*props.view, units_of(room));
    let right = drawn.width - 16.0;
    if view.queues.is_empty() {
        let hint = "There is no load. `set load 300` adds one.";
        let content = label("pi-empty", drawn.width / 2.0, 40.0, hint);
        return chart(room, drawn, hint.to_owned(), content);
    }
    let count = (view.queues.len() + 1) as f64;
    let pitch = clamp((drawn.height - MIN_CHART) / count, ROW[0], ROW[1]);
    let rows = pitch * count;
    let top = (drawn.height - rows).max(MIN_CHART);
    drawn.height = top + rows;
    let longest = view.queues.iter().map(|it| it.waiting).max().unwrap_or(0);
    let columns = Columns {
        busy: [LEFT, (drawn.width * 0.14).max(44.0)],
        queue: LEFT + (drawn.width * 0.14).max(44.0) + 92.0,
        pitch,
        right,
        longest: round_up(longest.max(20) as f64),
    };
    let row = |(place, queue): (usize, &QueueView)| {
        let content = queue_row(queue, &columns, top + pitch * (place as f64 + 1.5));
        let target = Target::Server(queue.server);
        menu_button(&props.lit, &props.on, target, Classes::new(), content)
    };
    let y = top + pitch / 2.0;
    let content = html! {
        <>
            { rates(view, right, top - 24.0) }
            { label("pi-heading", LEFT, y, "Processor") }
            { label("pi-heading", columns.queue, y, "Queue") }
            { rect("ex-abandoned", [right - 66.0, y - 5.0, 10.0, 10.0], 2.0) }
            { label("pi-small", right - 51.0, y, "too late") }
            { for view.queues.iter().enumerate().map(row) }
        </>
    };
    let name = "Requests and answers over time, and the queue of each server";
    chart(room, drawn, name.to_owned(), content)
}

fn seconds(time: Time) -> f64 {
    time.as_micros() as f64 / 1e6
}

fn rates(view: &LoadView, right: f64, bottom: f64) -> Html {
    let most = |rate: Rate| view.rates.iter().map(rate).max().unwrap_or(0).max(10);
    let (served, offered) = (most(|it| it.sent.max(it.answered)), most(|it| it.offered));
    // Clients that saturate the servers skip most new requests, and that curve would flatten the other two.
    let (curves, highest) = if offered > 5 * served {
        (&CURVES[..2], served)
    } else {
        (&CURVES[..], served.max(offered))
    };
    let entries = curves.iter();
    let entries =
        entries.map(|(class, name, _)| (classes!("ex-curve", *class), (*name).to_owned()));
    let (legend, y) = legend(entries.collect(), [LEFT, right], 30.0);
    let ends = [y + 18.0, bottom];
    let scale = Scale::linear(highest as f64);
    // The axis grows when the run reaches its end, and slides once it is at its longest.
    let now = seconds(view.time);
    let mut spans = [2.0, 4.0, 6.0, 10.0].into_iter();
    let span = spans.find(|it| *it >= now).unwrap_or(SECONDS);
    let start = (now - span).max(0.0);
    let x = |time: f64| LEFT + (right - LEFT) * (time - start).max(0.0) / span;
    let step = round_up(span * 55.0 / (right - LEFT)).max(1.0);
    let ticks = (start / step).ceil() as u64..=((start + span) / step) as u64;
    let tick = |it: u64| {
        let time = it as f64 * step;
        label("pi-at", x(time), bottom + 12.0, &format!("{time} s"))
    };
    let line = |(class, _, rate): (&'static str, &str, Rate)| {
        let point = |it: &RatesView| (x(seconds(it.time)), scale.y(rate(it) as f64, ends));
        curve(classes!("ex-curve", class), view.rates.iter().map(point))
    };
    let stretches = view.rates.chunk_by(|one, next| one.stopped == next.stopped);
    let faults = stretches.filter(|stretch| stretch[0].stopped > 0).map(|stretch| {
        let [from, to] = [0, stretch.len() - 1].map(|place| x(seconds(stretch[place].time)));
        let count = format!("{} of {} stopped", stretch[0].stopped, view.queues.len());
        let text = [count.as_str(), "fault"].into_iter().find(|text| width(text, 12.0) + 8.0 < to - from);
        html! {
            <>
                { rect("ex-fault", [from, ends[0], (to - from).max(2.0), bottom - ends[0]], 0.0) }
                { for text.map(|text| label("pi-small pi-fault", from + 4.0, ends[0] + 11.0, text)) }
            </>
        }
    });
    html! {
        <>
            { for faults }
            { label("pi-heading", LEFT, 11.0, "Requests a second") }
            { legend }
            { scale.grid([LEFT, right], ends) }
            { for ticks.map(tick) }
            { for curves.iter().copied().map(line) }
        </>
    }
}

/// The measures of the rows.
struct Columns {
    /// The left edge and the width of the processor's bar.
    busy: [f64; 2],
    /// The left edge of the queue's bar.
    queue: f64,
    right: f64,
    /// The height of a row.
    pitch: f64,
    /// How many requests fill that bar.
    longest: f64,
}

fn queue_row(queue: &QueueView, columns: &Columns, y: f64) -> Html {
    let QueueView {
        server,
        waiting,
        abandoned,
        messages,
        busy,
        ..
    } = *queue;
    let half = (columns.pitch / 2.0 - 2.0).min(7.0);
    let bar = |class, left: f64, width: f64| rect(class, [left, y - half, width, 2.0 * half], 2.0);
    let [left, width] = columns.busy;
    let room = columns.right - 42.0 - columns.queue;
    let length = |count: usize| room * count as f64 / columns.longest;
    let (class, state) = match queue.fault {
        Some(fault) => ("pi-small pi-fault", fault.to_owned()),
        None if queue.leads => ("pi-small", format!("{busy}%, leader")),
        None => ("pi-small", format!("{busy}%")),
    };
    html! {
        <>
            { title(&format!("{server} worked {busy}% of the last second. Waiting requests: {waiting}, of which past their client's timeout: {abandoned}. Waiting messages: {messages}.")) }
            { rect("co-hit", [4.0, y - columns.pitch / 2.0, columns.right - 4.0, columns.pitch], 0.0) }
            { rect("co-frame", [10.0, y - half - 1.5, 32.0, 2.0 * half + 3.0], 8.0) }
            { label("co-id", 26.0, y, &server.to_string()) }
            { bar("ex-track", left, width) }
            { bar("ex-busy", left, width * busy as f64 / 100.0) }
            { label(class, left + width + 6.0, y, &state) }
            { bar("ex-track", columns.queue, room) }
            { bar("ex-waiting", columns.queue, length(waiting)) }
            { bar("ex-abandoned", columns.queue, length(abandoned)) }
            { label("pi-small", columns.queue + room + 6.0, y, &waiting.to_string()) }
        </>
    }
}
