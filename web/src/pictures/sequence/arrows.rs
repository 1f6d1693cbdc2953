//! The arrows of a sequence, and their words.

use quorumscope_core::ids::Endpoint;
use quorumscope_core::scene::Tone;
use quorumscope_core::view::form::{Entry, Happening};

use super::{Lanes, Sequence, TOP};
use crate::input::intent::Target;
use crate::pictures::form::shapes::{Pen, width};
use crate::pictures::ring::{client_class, tone_class};
use crate::svg::geometry::Point;

/// An arrow that is drawn.
pub(super) struct Arrow {
    /// The place of its message among the entries.
    place: usize,
    from: Point,
    to: Point,
    /// The colour of its words.
    colour: &'static str,
    /// What has become of the message, unless it travels as usual.
    fate: &'static str,
}

/// The arrow of the message at `place` among the entries.
pub(super) fn arrow(
    pen: &mut Pen<'_>,
    sequence: &Sequence,
    lanes: &Lanes<'_>,
    place: usize,
    heights: &[f64],
) -> Option<Arrow> {
    let Happening::Sent {
        id,
        ends,
        caption: (_, tone),
        is_reply,
        ..
    } = &sequence.entries[place].what
    else {
        return None;
    };
    let (from, x) = (
        Point::new(lanes.x(ends.0)?, heights[place]),
        lanes.x(ends.1)?,
    );
    let ends_at = |entry: &Entry| matches!(entry.what, Happening::Arrived(own) | Happening::Lost(own) if own == *id);
    let end = sequence.entries.iter().position(ends_at);
    let is_lost = end.is_some_and(|end| matches!(sequence.entries[end].what, Happening::Lost(_)));
    let flying = sequence.flying.iter().find(|(own, ..)| own == id);
    let share = flying.map_or(
        if is_lost && pen.state(ends.1) != "down" {
            0.6
        } else {
            1.0
        },
        |(_, share, _)| f64::from(*share) / 100.0,
    );
    let to = Point::new(
        from.x + (x - from.x) * share,
        heights[end.unwrap_or(sequence.entries.len())],
    );
    if to.y < TOP {
        return None;
    }
    // An arrow from before the top of the picture enters it on its way.
    let from = from + (to - from) * ((TOP - from.y).max(0.0) / (to.y - from.y).max(1.0));
    let own = match (ends.0, ends.1) {
        _ if *tone != Tone::Plain => Some(tone_class(*tone)),
        (Endpoint::Client(client), _) if !is_reply => Some(client_class(client)),
        (_, Endpoint::Client(client)) => Some(client_class(client)),
        _ => None,
    };
    let colour = own.unwrap_or("tone-busy");
    let first = pen.shapes.len();
    pen.line(
        if *is_reply {
            "fo-line fo-dashed"
        } else {
            "fo-line"
        },
        colour,
        from,
        to,
    );
    if is_lost {
        pen.cross(to);
    } else {
        pen.tip(colour, from, to);
    }
    let fate = if is_lost {
        "lost"
    } else if flying.is_some_and(|(.., held)| *held) {
        "held back"
    } else {
        ""
    };
    if flying.is_some() {
        pen.disc("fo-halo", "", to, 14.0);
        pen.line("fo-reach", "", from, to);
        pen.button(first, Target::Message(*id));
    }
    Some(Arrow {
        place,
        from,
        to,
        // Blue letters would contradict a value such as "red".
        colour: own.unwrap_or("tone-plain"),
        fate,
    })
}

/// The words of an arrow. They go to the other side of their sender if another arrow would run through them.
pub(super) fn caption(
    pen: &mut Pen<'_>,
    entries: &[Entry],
    lanes: &Lanes<'_>,
    arrows: &[Arrow],
    own: &Arrow,
) {
    let way = (own.to.x - own.from.x).signum();
    pen.text(
        if way > 0.0 {
            "fo-toned fo-over"
        } else {
            "fo-end fo-toned fo-over"
        },
        "tone-bad",
        own.to + Point::new(10.0 * way, 1.0),
        own.fate,
        90.0,
    );
    let Happening::Sent {
        ends,
        caption: (text, _),
        ..
    } = &entries[own.place].what
    else {
        return;
    };
    let length = lanes.x(ends.1).unwrap_or_default() - own.from.x;
    let siblings = || {
        arrows
            .iter()
            .filter(|other| entries[other.place].moves == entries[own.place].moves)
    };
    let is_alongside = |other: &Arrow| (other.to.x - other.from.x) * length > 0.0;
    // A message to several servers has its words once on each side.
    if own.from.y <= TOP + 4.0
        || siblings().any(|other| other.place < own.place && is_alongside(other))
    {
        return;
    }
    let (at, mut reach) = (
        own.from - Point::new(0.0, 7.0),
        length.signum() * (width(text) + 12.0),
    );
    if siblings().all(is_alongside) && dodges(arrows, lanes, at, reach) {
        reach = -reach;
    }
    let kind = if reach > 0.0 {
        "fo-toned fo-over"
    } else {
        "fo-end fo-toned fo-over"
    };
    let room = length.abs().max(lanes.pitch) + 30.0;
    pen.text(
        kind,
        own.colour,
        at + Point::new(8.0 * reach.signum(), 0.0),
        text,
        room,
    );
}

/// Whether a line of text that an arrow runs through has a free place on the other side of its lifeline.
pub(super) fn dodges(arrows: &[Arrow], lanes: &Lanes<'_>, at: Point, reach: f64) -> bool {
    reach.abs() < lanes.pitch
        && (0.0..lanes.right).contains(&(at.x - reach))
        && is_crossed(arrows, at, reach)
        && !is_crossed(arrows, at, -reach)
}

/// Whether an arrow runs through a line of text, which reaches from `at` so far to the right.
fn is_crossed(arrows: &[Arrow], at: Point, reach: f64) -> bool {
    arrows.iter().any(|Arrow { from, to, .. }| {
        (1..=10).any(|tenth| {
            let share = (at.x + reach * f64::from(tenth) / 10.0 - from.x) / (to.x - from.x);
            (0.0..=1.0).contains(&share) && (from.y + (to.y - from.y) * share - at.y).abs() < 7.0
        })
    })
}
