//! Experiments in the page: the picture `load`, and the plot of a sweep.
#![allow(
    clippy::cast_precision_loss,
    reason = "what is lost of an amount or a count is far less than a pixel"
)]

mod bench;
mod load;
mod plot;
mod scale;
mod sweep;

use yew::prelude::*;

pub(crate) use self::bench::SharedBench;
pub(crate) use self::load::Load;
pub(crate) use self::sweep::SweepPanel;
use crate::maths::clamp;
use crate::number::num;
use crate::stage::Size;

/// The size of a chart that was never laid out.
const DEFAULT_SIZE: Size = Size {
    width: 760.0,
    height: 340.0,
};

/// The room in the units of a chart. They are larger than pixels on a projector, so that the text grows.
fn units_of(room: Size) -> Size {
    let zoom = clamp((room.width / 800.0).min(room.height / 400.0), 1.0, 1.7);
    Size {
        width: room.width / zoom,
        height: room.height / zoom,
    }
}

/// A chart that is as wide as its room.
fn chart(room: Size, drawn: Size, label: String, content: Html) -> Html {
    let height = (drawn.height * room.width / drawn.width).floor();
    html! {
        <svg class="picture chart" role="group" aria-label={label} height={num(height).to_string()}
            viewBox={format!("0 0 {} {}", num(drawn.width), num(drawn.height))}>{ content }</svg>
    }
}

/// A line through points.
fn curve(class: Classes, points: impl IntoIterator<Item = (f64, f64)>) -> Html {
    let steps = points.into_iter().enumerate().map(|(place, (x, y))| {
        let verb = if place == 0 { 'M' } else { 'L' };
        format!("{verb}{} {}", num(x), num(y))
    });
    html! { <path {class} d={steps.collect::<String>()} /> }
}

/// The names of the curves, in rows between `left` and `right`. Returns the drawing and the middle of its last row.
fn legend(entries: Vec<(Classes, String)>, [left, right]: [f64; 2], top: f64) -> (Html, f64) {
    let (mut x, mut y) = (left, top);
    let entry = |(class, name): (Classes, String)| {
        let width = 42.0 + crate::lettering::width(&name, 12.0);
        if x > left && x + width - 16.0 > right {
            (x, y) = (left, y + 17.0);
        }
        x += width;
        let start = x - width;
        html! {
            <>
                { curve(class, [(start, y), (start + 20.0, y)]) }
                { crate::coordination::label("pi-small", start + 25.0, y, &name) }
            </>
        }
    };
    let drawing = entries.into_iter().map(entry).collect();
    (drawing, y)
}
