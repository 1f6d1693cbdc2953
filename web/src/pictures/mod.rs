//! Everything that is drawn, with a file or a folder for each picture.
#![allow(
    clippy::cast_precision_loss,
    reason = "what is lost of a time or a count is far less than a pixel"
)]

mod arcs;
pub(crate) mod board;
pub(crate) mod chart;
pub(crate) mod clients;
pub(crate) mod diagram;
mod disk;
mod floor;
mod flow_and_overlap;
pub(crate) mod form;
mod history;
pub(crate) mod load;
pub(crate) mod log;
pub(crate) mod registry;
mod revisions;
pub(crate) mod ring;
mod sequence;
mod slots;
#[cfg(all(test, not(target_family = "wasm")))]
mod style_tests;
pub(crate) mod sweep;
pub(crate) mod tally;
#[cfg(test)]
mod tests;

use quorumscope_core::ids::{Endpoint, ServerId};
use quorumscope_core::view::View;
use yew::prelude::*;

use crate::menus::offers;
use crate::svg::geometry::Size;
use crate::svg::number::num;
use crate::svg::pen::{css, label, svg, translate};

/// A picture that is too high shrinks this far. Below that it would be illegible, so it scrolls.
const MIN_SCALE: f64 = 0.85;
const LINE_HEIGHT: f64 = 17.0;
const MARGIN: f64 = 8.0;
/// Below this width a picture uses its layout for phones.
const NARROW: f64 = 520.0;

/// The scales at which a picture is tried, the largest first. It grows on a projector, but keeps a page's width.
fn scales(size: Size) -> impl Iterator<Item = f64> {
    let all = [1.8, 1.6, 1.4, 1.25, 1.1, 1.0, 0.92, MIN_SCALE].into_iter();
    all.filter(move |it| *it <= 1.0 || size.width / it >= 700.0)
}

/// A drawing in its own units, and the room that it has.
struct Canvas {
    room: Size,
    scale: f64,
    /// The size of the drawing, which is centred in the room.
    drawn: Size,
}

impl Canvas {
    fn svg(&self, class: &'static str, label: String, content: Html) -> Html {
        let width = self.room.width / self.scale;
        let height = self.drawn.height;
        let left = (width - self.drawn.width) / 2.0;
        let content = html! { <g transform={translate(left, 0.0)}>{ content }</g> };
        let (units, pixels) = (Size { width, height }, (height * self.scale).floor());
        svg(classes!("picture", class), label, units, pixels, content)
    }
}

/// An explanation beside the pointer. It begins at `left` if it fits into `width` there, and `upright` is its `top` or `bottom`.
fn pointer_note(left: f64, width: f64, upright: &str, title: String, text: String) -> Html {
    const WIDEST: f64 = 320.0;
    let left = num(left.min(width - WIDEST).max(0.0));
    let style = format!("--widest:{}px;left:{left}px;{upright}", num(WIDEST));
    html! { <p class="pointer-note" aria-hidden="true" ~style={css(style)}><b>{ title }</b>{ text }</p> }
}

/// The length of a wait: `580 ms`, `1.2 s`.
fn length(millis: u64) -> String {
    let tenths = (millis + 50) / 100;
    match millis {
        ..1_000 => format!("{millis}\u{a0}ms"),
        _ => format!("{}.{}\u{a0}s", tenths / 10, tenths % 10),
    }
}

/// Lines of text below each other. `y` is the top of the first.
fn paragraph(class: &'static str, x: f64, y: f64, lines: &[String]) -> Html {
    let line =
        |(row, text): (usize, &String)| label(class, x, y + (row as f64 + 0.5) * LINE_HEIGHT, text);
    html! { <>{ for lines.iter().enumerate().map(line) }</> }
}

/// What matters most about a server in a word, and whether that is a fault.
fn condition(cluster: &View, id: ServerId, is_behind: bool) -> (&'static str, bool) {
    let own = Endpoint::from(id);
    let cuts = cluster.links.iter().filter(|it| {
        matches!((it.a, it.b), (Endpoint::Server(_), Endpoint::Server(_)))
            && (it.a == own || it.b == own)
            && (it.cut_from_a || it.cut_from_b)
    });
    let others = cluster.servers.len() - 1;
    let is_cut_off = others > 0 && cuts.count() == others;
    match offers::server(cluster, id) {
        Some(server) if !server.up => ("crashed", true),
        Some(server) if server.paused => ("paused", true),
        _ if is_cut_off => ("cut off", true),
        _ if is_behind => ("behind", false),
        Some(server) if server.leads() => ("leader", false),
        _ => ("", false),
    }
}
