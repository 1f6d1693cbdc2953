//! The path of a request on the ring: an arrow for each message, and a number for each step.

use std::rc::Rc;

use quorumscope_core::ids::Endpoint;
use quorumscope_core::view::{Hop, PathView, StepKind, StepView};
use yew::prelude::*;

use super::apart::pair;
use super::client_class;
use super::geometry::{Layout, Point, Segment, rotation};
use crate::input::intent::Intent;
use crate::svg::number::num;

/// The radius of a step's number.
const BADGE: f64 = 10.0;
/// How far the middle of the first arrow between two ends lies beside their link, and of each further one.
const BEND: f64 = 14.0;
const FURTHER: f64 = 16.0;

#[derive(Properties)]
pub(super) struct Props {
    pub(super) path: Rc<PathView>,
    pub(super) step: Option<usize>,
    /// `Earlier` or `Later`, if the ring shows another time than the path.
    pub(super) tense: Option<&'static str>,
    pub(super) layout: Rc<Layout>,
    pub(super) on: Callback<Intent>,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.path, &other.path)
            && Rc::ptr_eq(&self.layout, &other.layout)
            && (self.step, self.tense) == (other.step, other.tense)
    }
}

/// A quadratic curve: its start, its control point and its end.
#[derive(Clone, Copy)]
struct Curve([Point; 3]);

impl Curve {
    /// The `nth` curve from one end to another. It bends to the right, so that a reply has its own side.
    fn between(layout: &Layout, hop: Hop, nth: usize) -> Option<Self> {
        let whole = Segment::new(layout.place(hop.from)?, layout.place(hop.to)?);
        let control = whole.at(0.5) + whole.right() * (2.0 * (BEND + FURTHER * nth as f64));
        let rim = |centre: Point, end: Endpoint| {
            let radius = match end {
                Endpoint::Server(_) => 1.3 * layout.node,
                Endpoint::Client(_) => 19.0,
            };
            centre + Segment::new(centre, control).along() * radius
        };
        Some(Self([
            rim(whole.from, hop.from),
            control,
            rim(whole.to, hop.to),
        ]))
    }

    /// The part up to `share` of the way, by de Casteljau's construction.
    fn up_to(self, share: f64) -> Self {
        let [from, control, to] = self.0;
        let (first, second) = (
            Segment::new(from, control).at(share),
            Segment::new(control, to).at(share),
        );
        Self([from, first, Segment::new(first, second).at(share)])
    }

    fn at(self, share: f64) -> Point {
        self.up_to(share).0[2]
    }

    fn arrow(self, is_lost: bool, is_copy: bool) -> Html {
        let [from, control, to] = if is_lost { self.up_to(0.72).0 } else { self.0 };
        let turn = num(rotation(Segment::new(control, to).bearing()));
        let tip = if is_lost {
            "M-4 -4l8 8M4 -4l-8 8"
        } else {
            "M1 0l-9 -4v8z"
        };
        html! {
            <g class={classes!("hop", is_lost.then_some("lost"), is_copy.then_some("copy"))}>
                <path d={format!("M{}Q{} {}", pair(from), pair(control), pair(to))} />
                <path class="end" d={tip} transform={format!("translate({})rotate({turn})", pair(to))} />
            </g>
        }
    }
}

#[function_component]
pub(super) fn Path(props: &Props) -> Html {
    let layout = &*props.layout;
    let mut drawn: Vec<(Endpoint, Endpoint)> = Vec::new();
    let mut taken: Vec<Point> = Vec::new();
    let (mut arrows, mut numbers) = (Vec::new(), Vec::new());
    for (place, step) in props.path.steps.iter().enumerate() {
        let mut curves = Vec::new();
        for hop in &step.hops {
            let nth = drawn
                .iter()
                .filter(|ends| **ends == (hop.from, hop.to))
                .count();
            drawn.push((hop.from, hop.to));
            curves.extend(Curve::between(layout, *hop, nth).map(|curve| (curve, hop.is_lost)));
        }
        let Some(at) = spot(
            layout,
            step,
            curves.first().map(|(curve, _)| *curve),
            &taken,
        ) else {
            continue;
        };
        taken.push(at);
        let class = classes!(
            step_class(step),
            props
                .step
                .map(|current| if current == place { "current" } else { "other" })
        );
        let lines = curves
            .iter()
            .enumerate()
            .map(|(nth, (curve, is_lost))| curve.arrow(*is_lost, nth > 0));
        arrows.push(html! { <g class={class.clone()}>{ for lines }</g> });
        numbers.push(number(props, place, at, class));
    }
    let caption = props
        .tense
        .map(|tense| html! { <text class="tense" x="16" y="10">{ tense }{ " path" }</text> });
    html! { <g class={classes!("path", props.tense.map(|_| "dated"))}>{ caption }<g aria-hidden="true">{ for arrows }</g>{ for numbers }</g> }
}

/// The class that gives a step its colour, on the ring and in the story.
pub(crate) fn step_class(step: &StepView) -> Classes {
    match step.kind {
        StepKind::Notification(client) => classes!("leg", "notifies", client_class(client)),
        StepKind::Stop => classes!("leg", "stops"),
        _ => classes!("leg"),
    }
}

/// Where a step's number stands: on its arrow, or else beside its server, and clear of the other numbers.
fn spot(layout: &Layout, step: &StepView, curve: Option<Curve>, taken: &[Point]) -> Option<Point> {
    let centre = layout.place(step.at)?;
    let on_arrow = curve
        .into_iter()
        .flat_map(|curve| [0.5, 0.36, 0.64, 0.24].map(|share| curve.at(share)));
    let beside = [-0.9, 0.9, -1.6, 1.6]
        .map(|bearing| centre + Point::towards(bearing) * (1.3 * layout.node + BADGE));
    let mut places = on_arrow.chain(beside);
    let first = places.clone().next();
    places
        .find(|place| {
            taken
                .iter()
                .all(|other| (*other - *place).length() > 2.4 * BADGE)
        })
        .or(first)
}

fn number(props: &Props, place: usize, at: Point, class: Classes) -> Html {
    let (number, text) = (
        (place + 1).to_string(),
        props.path.steps[place].text.replace('`', ""),
    );
    let onclick = props.on.reform(move |_: MouseEvent| Intent::Step(place));
    let on = props.on.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Enter" {
            event.prevent_default();
            on.emit(Intent::Step(place));
        }
    };
    html! {
        <g {class} data-step={number.clone()} role="button" tabindex={if place == props.step.unwrap_or(0) { "0" } else { "-1" }}
            aria-label={format!("{number}: {text}")} transform={format!("translate({})", pair(at))} {onclick} {onkeydown}>
            <circle r={num(BADGE).to_string()} />
            <text>{ number }</text>
        </g>
    }
}
