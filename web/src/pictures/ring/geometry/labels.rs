//! The places that a server's label asks of the floor.

use super::{CROWN_TOP, Layout};
use crate::pictures::floor::{Offer, Shape, Thing};
use crate::svg::geometry::{Area, Point, Size};
use crate::svg::maths;

/// How far apart the lines of a label are.
pub(crate) const LINE: f64 = 16.0;
/// What is kept free between a server and its label.
const GAP: f64 = 3.0;
/// The widest label.
const WIDEST: f64 = 120.0;

/// Where a label stands. Its room does not depend on what it says, so it stays when the role changes.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Label {
    /// The anchor on the first line's middle, relative to what is labelled.
    pub(crate) at: Point,
    /// Which end of the text the anchor is.
    pub(crate) anchor: Anchor,
    /// Which lines it has.
    pub(crate) words: Words,
    /// How wide a line may be.
    pub(crate) width: f64,
}

/// The lines of a server's label.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Words {
    /// Name and role, and the votes of a candidate on a line of their own.
    All,
    /// The name, and the role or the votes.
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

    /// The share of a text that lies to the left of the anchor.
    pub(crate) const fn share(self) -> f64 {
        match self {
            Self::Start => 0.0,
            Self::Middle => 0.5,
            Self::End => 1.0,
        }
    }
}

impl Words {
    /// The least room of the label of the server at `position`.
    const fn size(self, position: usize, servers: usize) -> Size {
        let width = match self {
            Self::All => 88.0,
            // Small systems have few servers, and long roles such as "participant".
            Self::Few if servers <= 4 => 72.0,
            Self::Few => 64.0,
            Self::Name if position < 9 => 21.0,
            Self::Name => 31.0,
        };
        let height = self.height();
        Size { width, height }
    }

    const fn height(self) -> f64 {
        match self {
            Self::All => 3.0 * LINE,
            Self::Few => 2.0 * LINE,
            Self::Name => LINE,
        }
    }

    /// The cost of what is left out.
    const fn loss(self) -> f64 {
        match self {
            Self::All => 0.0,
            Self::Few => 12.0,
            Self::Name => 130.0,
        }
    }
}

impl Label {
    /// A server without a label has its name in its disc.
    pub(super) const NONE: Self = Self {
        at: Point::new(0.0, 0.0),
        anchor: Anchor::Middle,
        words: Words::Name,
        width: 0.0,
    };

    /// The label that fills `area`, which is relative to its server. Its text keeps to the server's side.
    fn filling(area: Area, words: Words) -> Self {
        let anchor = match area.centre().x / area.size.width {
            side if side > 0.3 => Anchor::Start,
            side if side < -0.3 => Anchor::End,
            _ => Anchor::Middle,
        };
        let width = area.size.width;
        Self {
            at: area.corner + Point::new(anchor.share() * width, LINE / 2.0),
            anchor,
            words,
            width,
        }
    }

    /// The room it takes, whatever the role says.
    pub(crate) fn area(&self, server: Point) -> Area {
        let at = server + self.at;
        let left = at.x - self.anchor.share() * self.width;
        Area::new(left, at.y - LINE / 2.0, self.width, self.words.height())
    }
}

impl Layout {
    /// Gives each label in turn its best place, with the best of these `forms` that has room. Returns whether all
    /// have a place.
    pub(super) fn place_labels(&mut self, forms: &[Words]) -> bool {
        let mut has_room = true;
        for position in 0..self.servers.len() {
            let (spot, thing) = (self.servers[position], Thing::Label(position));
            let old = self.floor.lift(thing);
            let mut best: Option<Offer> = None;
            let mut label = spot.label;
            for words in forms {
                let before = best.map_or(f64::INFINITY, |offer| offer.cost);
                self.offer_label(position, *words, &mut best);
                if let Some(offer) = best.filter(|offer| offer.cost < before) {
                    let mut area = offer.shape.area();
                    area.corner = area.corner - spot.at;
                    label = Label::filling(area, *words);
                }
            }
            self.servers[position].label = label;
            match best.map(|offer| offer.shape).or(old) {
                Some(shape) => self.floor.put(thing, shape),
                None => has_room = false,
            }
        }
        has_room
    }

    /// Offers the places that touch the server: along its two sides, below it, and above its crown.
    fn offer_label(&self, position: usize, words: Words, best: &mut Option<Offer>) {
        let spot = self.servers[position];
        let Size { width, height } = words.size(position, self.servers.len());
        let clear = self.clearance() + GAP;
        // Text reads best beside its server. On a crowded ring, the neighbours stand there.
        let outwards = Point::towards(spot.bearing);
        let side = if outwards.x < -0.01 { -1.0 } else { 1.0 };
        let lean = if self.servers.len() > 6 { 2.0 } else { 0.35 };
        let wish = Point::new(side, 0.0) + outwards * lean;
        let wish = wish * (1.0 / wish.length());
        // The third line is empty most of the time, so the first two must be near the server.
        let seen = height.min(2.0 * LINE);
        let drawback = |shape: Shape| {
            let is_other = |thing: &Thing| matches!(thing, Thing::Server(own) if *own != position);
            let rivals = self.floor.near(shape, 3.0 * GAP).filter(is_other).count();
            20.0 * f64::from(rivals as u32) + if self.is_indoors(shape) { 150.0 } else { 0.0 }
        };
        let mut offer = |x: f64, y: f64| {
            let label = Label::filling(Area::around(Point::new(x, y), width, height), words);
            let middle = Point::new(label.at.x, y - (height - seen) / 2.0);
            let along = (middle.x * wish.x + middle.y * wish.y) / middle.length();
            let gap = Point::new(
                (x.abs() - width / 2.0).max(0.0),
                (middle.y.abs() - seen / 2.0).max(0.0),
            );
            let cost = words.loss() + 30.0 * (1.0 - along) + 1.5 * (gap.length() - clear).max(0.0);
            let shape = label.area(spot.at).into();
            self.floor.weigh(Offer { shape, cost }, &drawback, best);
        };
        for step in -10..=10 {
            let share = f64::from(step) / 10.0;
            let y = share * (0.9 * clear + height / 2.0);
            let rise = maths::clamp(y.abs() - height / 2.0, 0.0, clear);
            let x = (clear * clear - rise * rise).sqrt() + width / 2.0;
            offer(x, y);
            offer(-x, y);
            if step % 2 == 0 {
                let x = share * width / 2.0;
                offer(x, clear + height / 2.0);
                offer(x, -(CROWN_TOP * self.scale() + GAP + height / 2.0));
            }
        }
    }

    /// Lets each label with a role take a little more of the free room beside it.
    pub(super) fn widen_labels(&mut self, by: f64) {
        for (position, spot) in self.servers.iter_mut().enumerate() {
            let label = &mut spot.label;
            let left = by * label.anchor.share();
            if label.words != Words::Name
                && label.width < WIDEST
                && let Some(area) = self.floor.widen(Thing::Label(position), left, by - left)
            {
                label.width = area.size.width;
            }
        }
    }
}
