//! Timers and leases as arcs over a faint track. Their beginning runs clockwise, like a hand, and
//! reaches 12 o'clock when the time is up.
//!
//! Each frame changes one attribute an arc: its length is always called 100.

use std::f64::consts::TAU;

use quorumscope_core::ids::Endpoint;
use quorumscope_core::time::Duration;
use quorumscope_core::view::{TimerView, View};
use yew::prelude::*;

use super::client_class;
use super::geometry::{Layout, TIMER};
use crate::svg::number::num;

/// The arcs of all timers that run, `elapsed` after the view was taken.
pub(crate) fn arcs(view: &View, elapsed: Duration, layout: &Layout) -> Html {
    let step = super::change::of_step(view);
    let left = |timer: TimerView, full| {
        let remaining = timer.remaining.saturating_sub(elapsed);
        left(TimerView { remaining, ..timer }, full)
    };
    let full = turn(view);
    let servers = view.servers.iter().filter_map(|server| {
        // A leader has no election timer; what runs down is its lease.
        let (timer, class) = match (server.timer, server.lease) {
            (Some(timer), _) => (timer, "timer"),
            (None, lease) => (lease?, "timer lease"),
        };
        // A lease stays in a resting step, because only a lesson about leases has one.
        let is_shown = step.is_none_or(|step| step.is_about_timers || server.timer.is_none());
        (server.up && is_shown).then_some(())?;
        Some(arc(
            server.id.into(),
            class,
            TIMER * layout.scale(),
            left(timer, full),
            layout,
        ))
    });
    let radius = if layout.terse { 19.0 } else { 23.0 };
    let clients = view.clients.iter().filter_map(|client| {
        let timer = client.timer.filter(|_| step.is_none())?;
        let full = timer.total.as_micros();
        let class = "timer thin";
        Some(arc(
            client.id.into(),
            class,
            radius,
            left(timer, full),
            layout,
        ))
    });
    html! { <g class="timers" aria-hidden="true">{ for servers.chain(clients).flatten() }</g> }
}

/// Rounds `elapsed` down to a time in which the servers' arcs move by whole units of the layout, which are about pixels.
pub(super) fn in_steps(view: &View, elapsed: Duration, layout: &Layout) -> Duration {
    let step = (turn(view) as f64 / (TAU * TIMER * layout.scale())).ceil() as u64;
    Duration::from_micros(elapsed.as_micros() / step * step)
}

/// The microseconds of a whole turn of a server's arc.
fn turn(view: &View) -> u64 {
    let servers = view.servers.iter();
    let timers = servers.filter_map(|server| server.timer.or(server.lease));
    scale(timers.map(|timer| timer.total.as_micros()).max())
}

/// What a whole turn stands for: the longest timer, rounded up to one digit, so that the arcs of
/// different servers can be compared (the shortest fires first) and the scale does not change
/// with each new draw.
fn scale(longest: Option<u64>) -> u64 {
    let longest = longest.unwrap_or(0).max(1);
    let mut unit = 1;
    while unit * 10 <= longest {
        unit *= 10;
    }
    longest.div_ceil(unit) * unit
}

/// What is left of a timer, in hundredths of a whole turn.
fn left(timer: TimerView, full: u64) -> f64 {
    let fraction = timer.remaining.as_micros() as f64 / full.max(1) as f64;
    (fraction * 100.0).min(100.0)
}

/// The arc of one timer.
fn arc(
    whose: Endpoint,
    class: &'static str,
    radius: f64,
    left: f64,
    layout: &Layout,
) -> Option<Html> {
    let at = layout.place(whose)?;
    let r = num(radius).to_string();
    let colour = match whose {
        Endpoint::Client(client) => classes!("of-client", client_class(client)),
        Endpoint::Server(_) => Classes::new(),
    };
    Some(html! {
        <g key={whose.to_string()} class={colour} transform={format!("translate({} {})rotate(-90)", num(at.x), num(at.y))}
            data-explains={format!("timer {whose}")}>
            <circle class={if class == "timer" { "track" } else { "track bare" }} r={r.clone()} />
            <circle {class} {r} pathLength="100" stroke-dasharray="100"
                stroke-dashoffset={num(left - 100.0).to_string()} />
        </g>
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_whole_turn_is_the_longest_timer_rounded_up_to_one_digit() {
        for (longest, full) in [
            (None, 1),
            (Some(7), 7),
            (Some(150_000), 200_000),
            (Some(240_000), 300_000),
            (Some(300_000), 300_000),
            (Some(300_001), 400_000),
        ] {
            assert_eq!(scale(longest), full);
        }
    }

    #[test]
    fn an_arc_is_as_long_as_what_is_left() {
        let timer = TimerView {
            remaining: Duration::from_millis(75),
            total: Duration::from_millis(200),
        };
        assert!((left(timer, 300_000) - 25.0).abs() < 1e-9);
        assert!((left(timer, 50_000) - 100.0).abs() < 1e-9);
    }
}
