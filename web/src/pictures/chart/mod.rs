//! What the picture `load` and the plot of a sweep share: axes, curves and a legend.

pub(super) mod scale;

use yew::prelude::*;

use crate::svg::geometry::Size;
use crate::svg::maths::clamp;
use crate::svg::pen::{curve, label, svg};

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
    svg("picture chart".into(), label, drawn, height, content)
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
                { label("pi-small", start + 25.0, y, &name) }
            </>
        }
    };
    let drawing = entries.into_iter().map(entry).collect();
    (drawing, y)
}
