//! The one mechanism that keeps things in a picture apart.
//!
//! The [`Floor`] knows the room that is taken and the lines that are drawn. A label, a client or a step's number
//! offers places, each with a cost, and gets the cheapest one that is free. Nothing may cover a thing or leave the
//! picture. A line may be crossed, at a cost.

use std::f64::consts::TAU;

use crate::svg::geometry::{Area, Point, Segment, Size};
use crate::svg::maths;

/// What is kept free at the edge of the picture.
pub(super) const RIM: f64 = 3.0;
/// What is kept free between two things.
const APART: f64 = 2.0;

/// A rectangle, or a disc round a rectangle without size.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Shape {
    pub(super) centre: Point,
    /// Half of the rectangle's width and height.
    half: Point,
    radius: f64,
}

impl From<Area> for Shape {
    fn from(area: Area) -> Self {
        let half = Point::new(area.size.width / 2.0, area.size.height / 2.0);
        Self {
            centre: area.corner + half,
            half,
            radius: 0.0,
        }
    }
}

/// The left, the top, the width and the height of some words.
pub(super) type Bounds = [f64; 4];

impl From<Bounds> for Shape {
    fn from([left, top, width, height]: Bounds) -> Self {
        Area::new(left, top, width, height).into()
    }
}

impl Shape {
    pub(super) const fn disc(centre: Point, radius: f64) -> Self {
        Self {
            centre,
            half: Point::new(0.0, 0.0),
            radius,
        }
    }

    /// The smallest rectangle that holds the shape.
    pub(super) fn area(self) -> Area {
        Area::around(self.centre, 2.0 * self.half.x, 2.0 * self.half.y).widened(self.radius)
    }

    /// Whether less than `gap` lies between two shapes.
    pub(super) fn is_near(&self, other: &Self, gap: f64) -> bool {
        let least = self.radius + other.radius + gap;
        let x = (self.centre.x - other.centre.x).abs() - self.half.x - other.half.x;
        if x >= least {
            return false;
        }
        let y = (self.centre.y - other.centre.y).abs() - self.half.y - other.half.y;
        let (x, y) = (x.max(0.0), y.max(0.0));
        x * x + y * y < least * least
    }

    /// Whether a line comes nearer than `gap`.
    fn is_crossed(&self, line: &Segment, gap: f64) -> bool {
        let (Segment { from, to }, reach) = (line, self.radius + gap);
        let x = (2.0 * self.centre.x - from.x - to.x).abs() - (from.x - to.x).abs();
        let y = (2.0 * self.centre.y - from.y - to.y).abs() - (from.y - to.y).abs();
        if x > 2.0 * (self.half.x + reach) || y > 2.0 * (self.half.y + reach) {
            false
        } else if self.radius > 0.0 {
            line.distance(self.centre) < reach
        } else {
            line.crosses(self.area().widened(gap))
        }
    }
}

/// The owner of some room. Servers and clients are counted by their place in the layout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Thing {
    Server(usize),
    Crown(usize),
    Label(usize),
    Client(usize),
    Caption(usize),
    /// A step's number, or any other words.
    Note,
}

impl Thing {
    /// The cost of a line across the thing. All costs compare with a detour of so many units.
    const fn toll(self) -> f64 {
        match self {
            Self::Server(_) => 400.0,
            Self::Client(_) => 160.0,
            Self::Label(_) | Self::Caption(_) => 70.0,
            Self::Crown(_) | Self::Note => 15.0,
        }
    }
}

/// A place that a thing would take, and how far it is from what the thing would like best.
#[derive(Clone, Copy, Debug)]
pub(super) struct Offer {
    pub(super) shape: Shape,
    pub(super) cost: f64,
}

/// A line that things should keep off.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Line {
    way: Segment,
    /// How far things should keep from it.
    gap: f64,
    toll: f64,
}

/// The room of a picture, and what has been put there.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Floor {
    size: Size,
    things: Vec<(Thing, Shape)>,
    lines: Vec<Line>,
}

impl Floor {
    pub(super) const fn new(size: Size) -> Self {
        Self {
            size,
            things: Vec::new(),
            lines: Vec::new(),
        }
    }

    /// A floor that ends only at two sides.
    pub(super) fn between((left, right): (f64, f64)) -> Self {
        const FAR: f64 = 1e6;
        let mut floor = Self::new(Size {
            width: right,
            height: FAR,
        });
        floor.take([left - FAR, -FAR, FAR, 2.0 * FAR]);
        floor.take([right, -FAR, FAR, 2.0 * FAR]);
        floor
    }

    pub(super) fn without_lines(&self) -> Self {
        Self {
            things: self.things.clone(),
            ..Self::new(self.size)
        }
    }

    pub(super) fn take_things_of(&mut self, other: Self) {
        self.things = other.things;
    }

    pub(super) fn put(&mut self, thing: Thing, shape: Shape) {
        self.things.push((thing, shape));
    }

    /// Takes the room of words that have a fixed place.
    pub(super) fn take(&mut self, shape: impl Into<Shape>) {
        self.put(Thing::Note, shape.into());
    }

    /// Whether a shape covers nothing. It may touch its neighbours, as the lines of a text do.
    pub(super) fn is_clear(&self, shape: impl Into<Shape>) -> bool {
        let Shape { centre, half, .. } = shape.into();
        let half = half - Point::new(0.01, 0.01);
        let radius = 0.0;
        let mut near = self.near(
            Shape {
                centre,
                half,
                radius,
            },
            0.001,
        );
        near.next().is_none()
    }

    /// Takes the first of some places that covers nothing. Without one, its words are left out.
    pub(super) fn claim<Place: Into<Shape> + Copy>(
        &mut self,
        places: impl IntoIterator<Item = Place>,
    ) -> Option<Place> {
        let place = places.into_iter().find(|place| self.is_clear(*place))?;
        self.take(place);
        Some(place)
    }

    /// Takes a thing off the floor, and returns the room that it had.
    pub(super) fn lift(&mut self, thing: Thing) -> Option<Shape> {
        let position = self.things.iter().position(|(own, _)| *own == thing)?;
        Some(self.things.swap_remove(position).1)
    }

    /// Notes a line. A thing that comes nearer to it than `gap` pays `toll`.
    pub(super) fn draw(&mut self, way: Segment, gap: f64, toll: f64) {
        self.lines.push(Line { way, gap, toll });
    }

    /// Whether a shape is in the picture and covers nothing.
    pub(super) fn is_free(&self, shape: &Shape) -> bool {
        let mut things = self.things.iter();
        self.holds(shape) && !things.any(|(_, other)| shape.is_near(other, APART))
    }

    /// Whether a shape is in the picture.
    pub(super) fn holds(&self, shape: &Shape) -> bool {
        let (Point { x, y }, reach) = (shape.centre, shape.radius + RIM - 0.01);
        x.min(self.size.width - x) >= shape.half.x + reach
            && y.min(self.size.height - y) >= shape.half.y + reach
    }

    /// The things that are nearer to a shape than `gap`.
    pub(super) fn near(&self, shape: Shape, gap: f64) -> impl Iterator<Item = Thing> {
        let things = self.things.iter();
        things.filter_map(move |(thing, other)| shape.is_near(other, gap).then_some(*thing))
    }

    /// The cost of the lines that a shape would lie on.
    pub(super) fn toll_of_shape(&self, shape: &Shape) -> f64 {
        let lines = self.lines.iter();
        let crossed = lines.filter(|line| shape.is_crossed(&line.way, line.gap));
        crossed.map(|line| line.toll).sum()
    }

    /// The cost of the things that a line of several pieces would cross, apart from its own `ends`.
    pub(super) fn toll_of_line(&self, pieces: &[Segment], gap: f64, ends: &[Thing]) -> f64 {
        let crossed = self.things.iter().filter(|(thing, shape)| {
            pieces.iter().any(|piece| shape.is_crossed(piece, gap)) && !ends.contains(thing)
        });
        crossed.map(|(thing, _)| thing.toll()).sum()
    }

    /// Makes `offer` the `best` one if it is free and cheaper, with the lines under it and its own `drawback`.
    pub(super) fn weigh(
        &self,
        offer: Offer,
        drawback: &dyn Fn(Shape) -> f64,
        best: &mut Option<Offer>,
    ) {
        let limit = best.map_or(f64::INFINITY, |best| best.cost);
        if offer.cost >= limit || !self.is_free(&offer.shape) {
            return;
        }
        let mut cost = offer.cost + self.toll_of_shape(&offer.shape);
        if cost < limit {
            cost += drawback(offer.shape);
        }
        if cost < limit {
            *best = Some(Offer { cost, ..offer });
        }
    }

    /// Weighs places in widening circles round `wish`, until their distance alone costs more than the `best` one.
    pub(super) fn search(
        &self,
        wish: Offer,
        drawback: &dyn Fn(Shape) -> f64,
        best: &mut Option<Offer>,
    ) {
        let reach = wish.shape.half + Point::new(1.0, 1.0) * (wish.shape.radius + RIM);
        let mut radius = 0.0;
        while radius < self.size.width + self.size.height
            && best.is_none_or(|best| wish.cost + radius < best.cost)
        {
            let step = 5.0 + 0.07 * radius;
            // A multiple of four, so that left and right get the same offers.
            let count = ((TAU * radius / step / 4.0).ceil() as u32 * 4).max(1);
            let turn = Point::towards(TAU / f64::from(count));
            let mut way = Point::new(radius, 0.0);
            for _ in 0..count {
                let exact = wish.shape.centre + way;
                way = Point::new(
                    -way.x * turn.y - way.y * turn.x,
                    way.x * turn.x - way.y * turn.y,
                );
                // The last free room is often a strip along the edge, which the circles would miss.
                let centre = Point::new(
                    maths::clamp(exact.x, reach.x, self.size.width - reach.x),
                    maths::clamp(exact.y, reach.y, self.size.height - reach.y),
                );
                if (centre.x - exact.x).abs() + (centre.y - exact.y).abs() < step {
                    let shape = Shape {
                        centre,
                        ..wish.shape
                    };
                    let cost = wish.cost + radius;
                    self.weigh(Offer { shape, cost }, drawback, best);
                }
            }
            radius += step;
        }
    }

    /// Widens a text's room to the `left` and `right`, if that covers no thing and no further line. Returns its room.
    pub(super) fn widen(&mut self, thing: Thing, left: f64, right: f64) -> Option<Area> {
        let old = self.lift(thing)?;
        let Area { corner, size } = old.area();
        let width = size.width + left + right;
        let new = Area::new(corner.x - left, corner.y, width, size.height).into();
        let fits = self.is_free(&new) && self.toll_of_shape(&new) <= self.toll_of_shape(&old);
        let shape = if fits { new } else { old };
        self.put(thing, shape);
        Some(shape.area())
    }
}
