//! What the picture `load` and the plot of a sweep share: axes, curves and a legend.

pub(super) mod scale;

use yew::prelude::*;

use crate::svg::geometry::Size;
use crate::svg::maths::clamp;
use crate::svg::number::num;

/// The size of a chart that was never laid out.
pub(super) const DEFAULT_SIZE: Size = Size {
    width: 760.0,
    height: 340.0,
};

/// The room in the units of a chart. They are larger than pixels on a projector, so that the text grows.
pub(super) fn units_of(room: Size) -> Size {
    let zoom = clamp((room.width / 800.0).min(room.height / 400.0), 1.0, 1.7);
    Size {
        width: room.width / zoom,
        height: room.height / zoom,
    }
}

/// A chart that is as wide as its room.
pub(super) fn chart(room: Size, drawn: Size, label: String, content: Html) -> Html {
    let height = (drawn.height * room.width / drawn.width).floor();
    html! {
        <svg class="picture chart" role="group" aria-label={label} height={num(height).to_string()}
            viewBox={format!("0 0 {} {}", num(drawn.width), num(drawn.height))}>{ content }</svg>
    }
}

/// A line through points.
pub(super) fn curve(class: Classes, points: impl IntoIterator<Item = (f64, f64)>) -> Html {
    let steps = points.into_iter().enumerate().map(|(place, (x, y))| {
        let verb = if place == 0 { 'M' } else { 'L' };
        format!("{verb}{} {}", num(x), num(y))
    });
    html! { <path {class} d={steps.collect::<String>()} /> }
}

/// The names of the curves, in rows between `left` and `right`. Returns the drawing and the middle of its last row.
pub(super) fn legend(
    entries: Vec<(Classes, String)>,
    [left, right]: [f64; 2],
    top: f64,
) -> (Html, f64) {
    let (mut x, mut y) = (left, top);
    let entry = |(class, name): (Classes, String)| {
        let width = 42.0 + crate::svg::lettering::width(&name, 12.0);
        if x > left && x + width - 16.0 > right {
            (x, y) = (left, y + 17.0);
        }
        x += width;
        let start = x - width;
        html! {
            <>
                { curve(class, [(start, y), (start + 20.0, y)]) }
                { super::clients::label("pi-small", start + 25.0, y, &name) }
            </>
        }
    };
    let drawing = entries.into_iter().map(entry).collect();
    (drawing, y)
}
