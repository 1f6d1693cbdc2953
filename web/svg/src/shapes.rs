//! The shapes and marks that need no simulator.

use yew::prelude::*;

use super::number::num;

/// What a leader wears.
pub const CROWN: &str = "M-13 -37v-13l6.5 6 6.5 -9 6.5 9 6.5 -6v13z";

/// The class that sets a term's colour.
pub fn term_class(term: u64) -> &'static str {
    match term {
        0 => "t0",
        _ => ["t1", "t2", "t3", "t4", "t5"][((term - 1) % 5) as usize],
    }
}

/// A rounded rectangle. `area` holds x, y, width and height.
pub fn rect(class: impl Into<Classes>, area: [f64; 4], radius: f64) -> Html {
    let [x, y, width, height] = area;
    let lengths = [x, y, width.max(0.0), height.max(0.0), radius];
    let [x, y, width, height, rx] = lengths.map(|length| num(length).to_string());
    html! { <rect class={class.into()} {x} {y} {width} {height} {rx} /> }
}

/// One line of text, anchored at a point.
pub fn label(class: impl Into<Classes>, x: f64, y: f64, text: &str) -> Html {
    html! { <text class={class.into()} x={num(x).to_string()} y={num(y).to_string()}>{ text }</text> }
}

/// A shape in SVG's path syntax.
pub fn path(class: impl Into<Classes>, d: String) -> Html {
    html! { <path class={class.into()} {d} /> }
}

/// A line through points.
pub fn curve(class: Classes, points: impl IntoIterator<Item = (f64, f64)>) -> Html {
    let steps = points.into_iter().enumerate().map(|(place, (x, y))| {
        let verb = if place == 0 { 'M' } else { 'L' };
        format!("{verb}{} {}", num(x), num(y))
    });
    path(class, steps.collect())
}

/// The tooltip of the enclosing shape, which is also its name for screen readers.
pub fn title(text: &str) -> Html {
    html! { <title>{ text }</title> }
}

/// The value of a `transform` attribute that moves a shape.
pub fn translate(x: f64, y: f64) -> String {
    format!("translate({} {})", num(x), num(y))
}
