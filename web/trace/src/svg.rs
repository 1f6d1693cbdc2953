//! What the pictures draw with, beside the shapes that they share with the simulator's page.

pub(crate) use quorumscope_svg::{geometry, lettering, maths, number, shapes, size};

use geometry::{Point, Segment, Size};
use number::num;
use shapes::{curve, path, translate};
use yew::prelude::*;

/// A small count as a length.
pub(crate) fn real(count: usize) -> f64 {
    f64::from(count as u32)
}

/// Beyond `plain_width` a picture is magnified, so that its text grows with the screen.
pub(crate) fn zoom(width: f64, plain_width: f64) -> f64 {
    maths::clamp(width / plain_width, 1.0, 1.4)
}

/// Draws a picture as large as its room.
#[hook]
pub(crate) fn use_picture<F: FnOnce(Size) -> Html>(
    class: &'static str,
    name: &'static str,
    plain_width: f64,
    draw: F,
) -> Html {
    let host = use_node_ref();
    let unseen = Size {
        width: plain_width,
        height: 300.0,
    };
    let picture = size::use_size(&host, unseen).map(|pixels| {
        let zoom = zoom(pixels.width, plain_width);
        let (width, height) = (pixels.width / zoom, pixels.height / zoom);
        html! {
            <svg {class} role="group" aria-label={name} viewBox={format!("0 0 {} {}", num(width), num(height))}>
                { draw(Size { width, height }) }
            </svg>
        }
    });
    html! { <div class="picture" data-picture={class} ref={host}>{ picture }</div> }
}

pub(crate) fn line(class: impl Into<Classes>, way: Segment) -> Html {
    curve(class.into(), [way.from, way.to].map(|end| (end.x, end.y)))
}

pub(crate) fn cross(class: &'static str, centre: Point, arm: f64) -> Html {
    let (x, y, side) = (num(centre.x - arm), num(centre.y - arm), num(2.0 * arm));
    path(
        class,
        format!("M{x} {y}l{side} {side}m0 -{side}l-{side} {side}"),
    )
}

/// A message's way. It ends in a tip, or in a burst if the message never arrives.
pub(crate) fn arrow(way: Segment, is_reply: bool, arrives: bool) -> Html {
    let (base, side) = (way.to - way.along() * 9.0, way.right() * 3.6);
    html! {
        <>
            { line(classes!("arrow", is_reply.then_some("reply")), way.shortened(0.0, 5.0)) }
            if arrives {
                { curve("point".into(), [base + side, way.to, base - side].map(|corner| (corner.x, corner.y))) }
            } else {
                { cross("burst", way.to, 3.5) }
            }
        </>
    }
}

/// The number of a step, which is counted from 0 here and from 1 on the screen.
pub(crate) fn badge(step: usize, centre: Point) -> Html {
    let number = (step + 1).to_string();
    html! {
        <g class="number" data-step={number.clone()} transform={translate(centre.x, centre.y)}>
            <circle r="11" /><text>{ number }</text>
        </g>
    }
}
