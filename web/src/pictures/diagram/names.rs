//! The names of the messages in a lecture's step. An audience cannot point at a line to learn what it is.

use quorumscope_core::sim::BodyKind;
use quorumscope_core::time::Time;
use quorumscope_core::view::{Arrow, Family};
use quorumscope_core::zab::MessageKind;
use yew::prelude::*;

use super::chart::Chart;
use crate::pictures::ring::family_class;
use crate::svg::geometry::{Area, Point};
use crate::svg::lettering;
use crate::svg::pen::{label, rect};

/// The size of the letters, and the height of a name.
const LETTERS: f64 = 12.0;
const HEIGHT: f64 = 17.0;
/// The places along a line that its name tries, the best first.
const SHARES: [f64; 5] = [0.5, 0.3, 0.7, 0.15, 0.85];

/// Two of Zab's names say too little: `NOTIFICATION` is a vote, and `REQUEST` looks like the client's own request.
fn name_of(arrow: &Arrow) -> &'static str {
    match arrow.kind {
        BodyKind::Zab(MessageKind::Notification) => "Vote",
        BodyKind::Zab(MessageKind::Request) => "Forward",
        kind => kind.name(),
    }
}

/// One name for each kind of message that was sent since `from`, on the first of its lines that has room.
pub(super) fn names(chart: &Chart, from: Time) -> Html {
    let is_news = |arrow: &&Arrow| {
        arrow.family != Family::Beat && arrow.ends > from && arrow.sent < chart.horizon
    };
    // The leases of an overview have their own names in the same places.
    if chart.is_overview {
        return Html::default();
    }
    let mut placed: Vec<(&Arrow, Area)> = Vec::new();
    for arrow in chart.arrows().filter(is_news) {
        let is_named = placed.iter().any(|(named, _)| named.kind == arrow.kind);
        let Some([(x1, y1), (x2, y2)]) = chart.line(arrow).filter(|_| !is_named) else {
            continue;
        };
        // Capital and bold letters are wider than the estimate.
        let width = lettering::width(name_of(arrow), 1.1 * LETTERS) + 8.0;
        let is_drawn = |share: &f64| x1 + (x2 - x1) * share <= chart.right();
        let mut places = SHARES.into_iter().filter(is_drawn).map(|share| {
            let x = (x1 + (x2 - x1) * share).min(chart.scroll + chart.width - width / 2.0 - 1.0);
            let x = x.max(chart.scroll + width / 2.0 + 1.0);
            Area::around(Point::new(x, y1 + (y2 - y1) * share), width, HEIGHT)
        });
        let is_apart = |one: Area, other: Area| {
            let away = one.centre() - other.centre();
            away.y.abs() > HEIGHT || 2.0 * away.x.abs() > one.size.width + other.size.width
        };
        let free = places.find(|area| placed.iter().all(|(_, taken)| is_apart(*area, *taken)));
        placed.extend(free.map(|area| (arrow, area)));
    }
    let name = |(arrow, area): (&Arrow, Area)| {
        let Point { x, y } = area.centre();
        html! {
            <g class={classes!("message-name", family_class(arrow.family))}>
                { rect("", [area.corner.x, area.corner.y, area.size.width, HEIGHT], 5.0) }
                { label("", x, y, name_of(arrow)) }
            </g>
        }
    };
    placed.into_iter().map(name).collect()
}
