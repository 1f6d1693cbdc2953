//! The places that a path asks of the floor: for its arrows, its numbers, and the words that date it.

use quorumscope_core::ids::Endpoint;
use quorumscope_core::view::{Hop, PathView};

use super::{LINE, Layout};
use crate::pictures::floor::{Floor, Offer, Shape, Thing};
use crate::svg::geometry::{Area, Point, Segment};

/// The radius of a step's number.
pub(crate) const BADGE: f64 = 10.0;
/// How far the middle of an arrow may lie to the right of its link, the best first. So a reply has its own side.
const BENDS: [f64; 10] = [
    14.0, 5.0, 24.0, 34.0, -5.0, 44.0, -14.0, -24.0, -34.0, -44.0,
];
/// The share of its way at which a lost message ends.
const LOST_AT: f64 = 0.72;
/// The place that the words which date a path like best.
const HEADING: Area = Area::new(12.0, 3.0, 76.0, LINE);

/// A quadratic curve: its start, its control point and its end.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Arrow(pub(crate) [Point; 3]);

impl Arrow {
    /// The part up to `share` of the way, by de Casteljau's construction.
    fn up_to(self, share: f64) -> Self {
        let [from, control, to] = self.0;
        let first = Segment::new(from, control).at(share);
        let second = Segment::new(control, to).at(share);
        Self([from, first, Segment::new(first, second).at(share)])
    }

    pub(super) fn at(self, share: f64) -> Point {
        self.up_to(share).0[2]
    }

    pub(super) fn pieces(self) -> [Segment; 4] {
        [0.0, 0.25, 0.5, 0.75].map(|share| Segment::new(self.at(share), self.at(share + 0.25)))
    }
}

/// Where a path is drawn.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Route {
    /// The left end of the words that date it.
    pub(crate) heading: Point,
    /// Its steps; none for a step at a client that is not on the stage.
    pub(crate) legs: Vec<Option<Leg>>,
}

/// Where a step is drawn.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Leg {
    /// Its messages, and whether each was lost.
    pub(crate) arrows: Vec<(Arrow, bool)>,
    /// The centre of its number.
    pub(crate) at: Point,
    /// A line from the number to its arrow or its server, if there was no room there.
    pub(crate) tether: Option<Segment>,
}

impl Layout {
    /// The arrows of the messages that `server` has just received and sent. A sent message has not arrived yet, so its arrow ends halfway.
    pub(crate) fn arrows_at(&self, server: Endpoint, hops: &[Hop]) -> Vec<Arrow> {
        let mut steps = Steps::on(self);
        let share = |hop: &Hop| if hop.from == server { 0.45 } else { 1.0 };
        hops.iter()
            .filter_map(|hop| {
                Some(
                    steps
                        .arrow(hop.from, hop.to, hop.is_lost)?
                        .up_to(share(hop)),
                )
            })
            .collect()
    }

    /// Places the steps of a path in their order, so that a new step moves no earlier one.
    pub(super) fn place_path(&mut self, path: &PathView) {
        // The words always get their room, so that no number moves when the path becomes an earlier one.
        let (shape, mut best) = (Shape::from(HEADING), None);
        let drawback = |shape| if self.is_indoors(shape) { 400.0 } else { 0.0 };
        self.floor
            .search(Offer { shape, cost: 0.0 }, &drawback, &mut best);
        let mut steps = Steps::on(self);
        let heading = steps.take(best, shape) - Point::new(HEADING.size.width / 2.0, 0.0);
        let mut legs = Vec::new();
        for step in &path.steps {
            let hops = step.hops.iter();
            let arrows = hops
                .filter_map(|hop| Some((steps.arrow(hop.from, hop.to, hop.is_lost)?, hop.is_lost)))
                .collect();
            legs.push(steps.number(step.at, arrows));
        }
        self.floor.take_things_of(steps.floor);
        self.route = Route { heading, legs };
    }
}

/// A path that is being placed. Its numbers belong on the links, so their floor has none of the layout's lines.
struct Steps<'a> {
    layout: &'a Layout,
    floor: Floor,
    /// The sender, the receiver and the bend of each arrow so far.
    arrows: Vec<(Endpoint, Endpoint, f64)>,
}

impl<'a> Steps<'a> {
    fn on(layout: &'a Layout) -> Self {
        Self {
            layout,
            floor: layout.floor.without_lines(),
            arrows: Vec::new(),
        }
    }

    /// The arrow that crosses the least, and keeps off the other arrows between the same ends.
    fn arrow(&mut self, from: Endpoint, to: Endpoint, is_lost: bool) -> Option<Arrow> {
        let layout = self.layout;
        let link = Segment::new(layout.place(from)?, layout.place(to)?);
        let ends = [layout.thing(from)?, layout.thing(to)?];
        let mut best = (f64::INFINITY, 0.0, Arrow([link.from; 3]));
        for (rank, bend) in (0..).zip(BENDS) {
            let mut cost = 6.0 * f64::from(rank);
            for earlier in &self.arrows {
                let is_same = *earlier == (from, to, bend) || *earlier == (to, from, -bend);
                cost += if is_same { 200.0 } else { 0.0 };
            }
            if cost >= best.0 {
                continue;
            }
            let control = link.at(0.5) + link.right() * (2.0 * bend);
            let rim = |centre, end| centre + Segment::new(centre, control).along() * self.rim(end);
            let arrow = Arrow([rim(link.from, from), control, rim(link.to, to)]);
            cost += self.floor.toll_of_line(&arrow.pieces(), 1.0, &ends);
            let is_inside = |share| self.floor.holds(&Shape::disc(arrow.at(share), 2.0));
            if ![0.25, 0.5, 0.75].into_iter().all(is_inside) {
                cost += 1_000.0;
            }
            if cost < best.0 {
                best = (cost, bend, arrow);
            }
        }
        let (_, bend, arrow) = best;
        self.arrows.push((from, to, bend));
        Some(if is_lost { arrow.up_to(LOST_AT) } else { arrow })
    }

    /// The number of a step at `end`: on the first of its arrows, or else beside `end`.
    fn number(&mut self, end: Endpoint, arrows: Vec<(Arrow, bool)>) -> Option<Leg> {
        let centre = self.layout.place(end)?;
        let offer = |at, cost| Offer {
            shape: Area::around(at, 2.0 * BADGE, 2.0 * BADGE).into(),
            cost,
        };
        let mut best = None;
        let (wish, reach) = if let Some((arrow, _)) = arrows.first() {
            for step in -7..=7 {
                let off = f64::from(step) / 20.0;
                let on_arrow = offer(arrow.at(0.5 + off), 30.0 * off.abs());
                self.floor.weigh(on_arrow, &|_| 0.0, &mut best);
            }
            (offer(arrow.at(0.5), 25.0), 0.0)
        } else {
            (offer(centre, 0.0), self.rim(end))
        };
        self.floor.search(wish, &|_| 0.0, &mut best);
        let at = self.take(best, wish.shape);
        for (arrow, _) in &arrows {
            self.keep_clear(*arrow);
        }
        let tether = Segment::new(wish.shape.centre, at).shortened(reach, BADGE);
        let is_attached = arrows
            .first()
            .map_or(tether.length() < 1.6 * BADGE, |(arrow, _)| {
                let mut pieces = arrow.pieces().into_iter();
                pieces.any(|piece| piece.distance(at) < BADGE)
            });
        let tether = (!is_attached).then_some(tether);
        Some(Leg { arrows, at, tether })
    }

    /// Asks the things that follow to keep off an arrow.
    fn keep_clear(&mut self, arrow: Arrow) {
        for piece in arrow.pieces() {
            self.floor.draw(piece, 0.0, 5.0);
        }
    }

    /// How far from the centre of a server or client its arrows end.
    fn rim(&self, end: Endpoint) -> f64 {
        match end {
            Endpoint::Server(_) => 1.3 * self.layout.node,
            Endpoint::Client(_) => 19.0,
        }
    }

    fn take(&mut self, best: Option<Offer>, wish: Shape) -> Point {
        let shape = best.map_or(wish, |offer| offer.shape);
        self.floor.put(Thing::Note, shape);
        shape.centre
    }
}
