//! The feet of the lifelines, and the bar of a wait that leads down to one.

use quorumscope_core::time::Time;

use super::{Lanes, Sequence, TOP, note};
use crate::pictures::form::shapes::{LETTERS, LINE, Pen, width};
use crate::pictures::ring::tone_class;
use crate::svg::geometry::{Area, Point};
use crate::svg::lettering::wrap;

/// The height that the feet take from the sequence.
pub(super) fn height(sequence: &Sequence, lanes: &Lanes<'_>) -> f64 {
    let endings = sequence.endings.iter();
    let lines = endings.map(|ending| wrap(&ending.phrase.0, 0.0, room(lanes), LETTERS).len());
    lines.max().map_or(0.0, |lines| {
        if lines > 1 {
            2.0 * LINE + 8.0
        } else {
            LINE + 8.0
        }
    })
}

/// The room for a foot's words, which are bold. The edge of the picture pushes an outer foot towards its neighbour.
fn room(lanes: &Lanes<'_>) -> f64 {
    ((lanes.pitch.min((lanes.left + lanes.pitch) / 1.5) - 12.0) / 1.1).max(62.0)
}

pub(super) fn draw(pen: &mut Pen<'_>, sequence: &Sequence, lanes: &Lanes<'_>, heights: &[f64]) {
    let high = height(sequence, lanes);
    let top = pen.size.height - high - 2.0;
    for ending in &sequence.endings {
        let Some(x) = lanes.x(ending.who) else {
            continue;
        };
        let (text, colour) = (&ending.phrase.0, tone_class(ending.phrase.1));
        let height_of = |since: Time| {
            let place = sequence.entries.iter().position(|entry| {
                entry.time == since && note(entry).is_some_and(|(who, ..)| who == ending.who)
            });
            place.map_or(TOP, |place| heights[place].max(TOP))
        };
        if let Some(y) = ending.waits_since.map(height_of) {
            pen.rect(
                "fo-box",
                colour,
                [x - 5.0, y, 10.0, (top - y).max(0.0)],
                0.0,
            );
        }
        let padding = if high > 2.0 * LINE { 0.0 } else { 12.0 };
        let wide = 1.1 * width(text).min(room(lanes)) + padding;
        let x = Area::around(Point::new(x, top), wide + 2.0, 1.0)
            .within(pen.size)
            .centre()
            .x;
        let area = [x - wide / 2.0, top, wide, high];
        // A wash is translucent, and the lifeline must not show through it.
        pen.rect("fo-inverse", "", area, 8.0);
        pen.rect("fo-box", colour, area, 8.0);
        pen.lines(
            "fo-middle fo-bold fo-toned",
            colour,
            Point::new(x, top + 12.0),
            text,
            room(lanes),
            2,
        );
    }
}
