//! What is written beside a server, and where.

use super::{CROWN_TOP, FACE, TIMER};
use crate::svg::geometry::{Area, Point, Size};
use crate::svg::maths;

/// How far apart the lines of a label are.
pub(crate) const LINE: f64 = 16.0;
/// What is kept free between a server's timer and its label.
const GAP: f64 = 8.0;

/// Where a label stands.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Label {
    /// The anchor on the first line's middle, relative to what is labelled.
    pub(crate) at: Point,
    /// Which end of the text the anchor is.
    pub(crate) anchor: Anchor,
    /// What it says.
    pub(crate) words: Words,
}

/// What a server's label says, as far as there is room.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Words {
    /// Name and role, and the votes of a candidate on a line of their own.
    All,
    /// Name and role in the fewest words.
    Few,
    /// The name alone: the role can be seen by its shape.
    Name,
}

/// Which end of a text its anchor is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Anchor {
    /// The text runs to the right of it.
    Start,
    /// The text is centred on it.
    Middle,
    /// The text ends at it.
    End,
}

impl Anchor {
    /// As SVG's `text-anchor`.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::Middle => "middle",
            Self::End => "end",
        }
    }
}

impl Words {
    /// The width and height of a label with the longest role.
    const fn size(self) -> Size {
        let (width, lines) = match self {
            Self::All => (88.0, 3.0),
            Self::Few => (64.0, 2.0),
            Self::Name => (21.0, 1.0),
        };
        Size {
            width,
            height: lines * LINE,
        }
    }
}

impl Label {
    /// The label of a server in a picture of this width: beside the server on the outer side, away
    /// from the links; where there is no room beside it, under it and as far out as the picture goes.
    pub(super) fn beside(at: Point, bearing: f64, node: f64, width: f64, words: Words) -> Self {
        let Size {
            width: long,
            height: high,
        } = words.size();
        let outer = if maths::sin(bearing) < -0.01 {
            -1.0
        } else {
            1.0
        };
        let room = if outer > 0.0 { width - at.x } else { at.x };
        let clear = node / FACE * TIMER + GAP;
        if room >= clear + long + 2.0 {
            // Name and role together are level with the server; votes are a line below.
            let rise = if high > LINE { LINE / 2.0 } else { 0.0 };
            // Where room is scarce the labels lean outwards with their servers.
            let lean = match words {
                Words::All if maths::cos(bearing) > 0.5 => LINE,
                Words::All => 0.0,
                Words::Few | Words::Name => maths::cos(bearing) * node * 0.6,
            };
            return Self {
                at: Point::new(outer * clear, -rise - lean),
                anchor: if outer > 0.0 {
                    Anchor::Start
                } else {
                    Anchor::End
                },
                words,
            };
        }
        let half = long / 2.0;
        Self {
            at: Point::new(
                outer * maths::clamp(room - 2.0 - half, 0.0, half),
                node / FACE * TIMER + LINE / 2.0 + 3.0,
            ),
            anchor: Anchor::Middle,
            words,
        }
    }

    /// The name of a server on a crowded ring: straight outwards, beyond its timer and a crown.
    pub(super) fn outside(bearing: f64, node: f64) -> Self {
        let out = Point::towards(bearing);
        let clear = node / FACE * (TIMER + (CROWN_TOP - TIMER) * (-out.y).max(0.0));
        Self {
            at: Point::new(out.x * (clear + 19.0), out.y * (clear + 11.0)),
            anchor: Anchor::Middle,
            words: Words::Name,
        }
    }

    /// The room it takes, whatever the role says.
    pub(crate) fn area(&self, server: Point) -> Area {
        let Size { width, height } = self.words.size();
        let at = server + self.at;
        let left = match self.anchor {
            Anchor::Start => at.x,
            Anchor::Middle => at.x - width / 2.0,
            Anchor::End => at.x - width,
        };
        Area::new(left, at.y - LINE / 2.0, width, height)
    }
}
