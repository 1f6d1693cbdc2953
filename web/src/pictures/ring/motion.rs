//! What moves on the ring between two events: messages, their deaths, and timers.
//!
//! In such a frame, the laboratory takes no new view and redraws only this layer.

use std::cell::{Cell, RefCell};

use quorumscope_core::ids::Endpoint;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::View;
use yew::prelude::*;

use super::apart::Groups;
use super::geometry::Layout;
use super::marks::Marks;
use super::message::{self, MessageMark, MessageMarkProps};
use super::{Same, timer, walls};
use crate::fixed::Fixed;
use crate::menus::offers;
use crate::svg::number::num;

/// Tells a ring how much simulated time has passed since its view was taken.
#[derive(Default)]
pub(crate) struct Ticker {
    elapsed: Cell<Duration>,
    redraw: RefCell<Option<UseForceUpdateHandle>>,
}

impl Ticker {
    pub(crate) fn tick(&self, elapsed: Duration) {
        self.elapsed.set(elapsed);
        let redraw = self.redraw.borrow().clone();
        redraw.inspect(UseForceUpdateHandle::force_update);
    }

    /// Prepares for a new view, which redraws the layer anyway.
    pub(crate) fn reset(&self) {
        self.elapsed.take();
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct MotionProps {
    pub(super) view: Same<View>,
    pub(super) layout: Same<Layout>,
    pub(super) marks: Same<Marks>,
}

#[function_component]
pub(super) fn Motion(props: &MotionProps) -> Html {
    let (ticker, redraw) = (use_context::<Fixed<Ticker>>(), use_force_update());
    let elapsed = ticker.map_or(Duration::ZERO, |ticker| {
        ticker.redraw.replace(Some(redraw));
        ticker.elapsed.get()
    });
    let (view, layout) = (&props.view.0, &props.layout.0);
    // A changed arc makes the browser paint the ring again, so all arcs change together, and only by a visible step.
    let stepped = timer::in_steps(view, elapsed, layout);
    let arcs = html! { <Arcs view={Same(view.clone())} layout={Same(layout.clone())} {stepped} /> };
    layer(view, view.time + elapsed, layout, &props.marks.0, arcs)
}

#[derive(Properties, PartialEq)]
struct ArcsProps {
    view: Same<View>,
    layout: Same<Layout>,
    stepped: Duration,
}

/// Yew skips a component whose properties are unchanged, but it copies and compares memoized `Html` in every frame.
#[function_component]
fn Arcs(props: &ArcsProps) -> Html {
    timer::arcs(&props.view.0, props.stepped, &props.layout.0)
}

/// The layer at the time `now`. The small module has no laboratory, and so needs no component for it.
pub(super) fn layer(view: &View, now: Time, layout: &Layout, marks: &Marks, arcs: Html) -> Html {
    html! {
        <>
            { deaths(view, now, layout) }
            { messages(view, now, layout, marks) }
            { arcs }
        </>
    }
}

/// Messages in flight. Only the outer group changes from frame to frame.
fn messages(view: &View, now: Time, layout: &Layout, marks: &Marks) -> Html {
    let era = (!offers::is_system(view)).then(|| view.protocol.traits().term);
    let walls = walls::Walls::of(view, layout);
    let flying = message::drawn(view).into_iter().filter_map(|(message, stalled)| {
        let at = message::whereabouts(message, view, now, layout, &walls)?;
        let mark = MessageMarkProps {
            mark: marks.of_message(message.id),
            stalled,
            cargo: view.labels.value_in(message.id),
            ..MessageMarkProps::of(message, layout, era)?
        };
        Some(html! {
            <g key={message.id.number()} transform={format!("translate({} {})", num(at.x), num(at.y))}>
                <MessageMark ..mark />
            </g>
        })
    });
    html! { <g class="messages">{ for flying }</g> }
}

/// Messages that died a moment ago.
fn deaths(view: &View, now: Time, layout: &Layout) -> Html {
    if view.deaths.is_empty() || super::change::of_step(view).is_some() {
        return Html::default();
    }
    let groups = Groups::of(view);
    let walls = walls::Walls::of(view, layout);
    let deaths = view.deaths.iter();
    let is_down = |end| {
        let mut servers = view.servers.iter();
        servers.any(|server| !server.up && end == Endpoint::from(server.id))
    };
    let marks =
        deaths.filter_map(|death| message::death(death, now, layout, &groups, &walls, is_down));
    html! { <g class="deaths">{ for marks }</g> }
}
