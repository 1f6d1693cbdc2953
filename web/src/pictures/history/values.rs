//! The values of a history: equal values have equal hues.

use quorumscope_core::view::HistoryView;
use quorumscope_core::view::form::Hues;
use yew::prelude::*;

use crate::pictures::ring::term_class;
use crate::svg::lettering::width;
use crate::svg::pen::rect;

/// The hue behind `text`, which is drawn from `x` on, if a write of the history has carried `value`.
pub(super) fn tint(
    view: &HistoryView,
    value: &str,
    text: &str,
    (x, y): (f64, f64),
) -> Option<Html> {
    let mut hues = Hues::default();
    // Yellow is taken first, because it would pass for the amber of a stale answer.
    hues.of("yellow");
    let written = view
        .operations
        .iter()
        .filter_map(|bar| bar.argument.as_deref());
    let (_, hue) = written
        .map(|own| (own, hues.of(own.trim_matches('"'))))
        .find(|(own, _)| *own == value)?;
    let area = [x - 3.0, y - 7.0, width(text, super::BOLD) + 6.0, 15.0];
    Some(
        html! { <>{ rect("pi-ground", area, 4.0) }{ rect(classes!("co-tint", term_class(hue.into())), area, 4.0) }</> },
    )
}
