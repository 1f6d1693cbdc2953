//! The line that parts a group of servers from the others.

use std::f64::consts::TAU;

use quorumscope_core::ids::ServerId;

use super::Layout;
use super::shapes::Point;
use crate::maths;

/// How far a line keeps from a server's centre at least, in radii of a server.
const CLEAR: f64 = 1.65;
/// How far beyond the ring an open line begins and ends, in radii of a server.
const BEYOND: f64 = 0.6;

/// A smooth line through some points.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Curve {
    /// Where it begins.
    pub(crate) from: Point,
    /// Its arcs: two control points and the end of each, as SVG's `C` takes them.
    pub(crate) arcs: Vec<[Point; 3]>,
}

impl Layout {
    /// The line between `group` and all other servers. Servers that stand side by side are parted by
    /// a line across the ring; others by one that goes round them, through the middle. Where a service
    /// has arranged its servers, the line goes round the first of the group alone.
    pub(crate) fn parting(&self, group: &[ServerId]) -> Option<Curve> {
        if self.is_arranged() {
            let at = self.spot_of(*group.first()?)?.at;
            let point = |step| at + Point::towards(TAU * f64::from(step) / 8.0) * (self.node + 4.0);
            return Some(closed(&(0..8).map(point).collect::<Vec<_>>()));
        }
        let servers = self.servers.len();
        let within = |position: usize| group.contains(&ServerId::from_position(position % servers));
        let count = (0..servers).filter(|position| within(*position)).count();
        if count == 0 || count == servers {
            return None;
        }
        let mut firsts = (0..servers).filter(|at| within(*at) && !within(at + servers - 1));
        let first = firsts.next()?;
        if firsts.next().is_some() {
            return Some(self.loop_round(&within));
        }
        // The line bends round the smaller side.
        if 2 * count > servers {
            return Some(self.across(first + count, servers - count));
        }
        Some(self.across(first, count))
    }

    /// A line across the ring that has `count` servers from `first` on one side.
    fn across(&self, first: usize, count: usize) -> Curve {
        let step = TAU / self.servers.len() as f64;
        let half = step * count as f64 / 2.0;
        let middle = self.servers[0].bearing + step * (first as f64 - 0.5) + half;
        // How far each side reaches towards the other, along the way out through the group's middle.
        let clear = CLEAR * self.node;
        let near = self.ring * maths::cos(half - step / 2.0) - clear;
        let far = self.ring * maths::cos(half + step / 2.0) + clear;
        let depth = f64::midpoint(near, far).min(near);
        let end = self.ring + BEYOND * self.node;
        // Both handles lie on the rays through the gaps, so that the line leaves straight between the
        // servers; where they lie decides how deep it bends.
        let ray = maths::cos(half);
        let handle = if ray > 0.05 {
            maths::clamp((8.0 * depth / ray - 2.0 * end) / 6.0, -end, end)
        } else {
            0.0
        };
        let at = |bearing: f64, far: f64| self.centre + Point::towards(bearing) * far;
        let (one, other) = (middle - half, middle + half);
        Curve {
            from: at(one, end),
            arcs: vec![[at(one, handle), at(other, handle), at(other, end)]],
        }
    }

    /// A closed line that has the servers of the group inside and the others outside.
    fn loop_round(&self, within: &impl Fn(usize) -> bool) -> Curve {
        let servers = self.servers.len();
        let step = TAU / servers as f64;
        let clear = CLEAR * self.node;
        let mut points = Vec::with_capacity(2 * servers);
        for position in 0..servers {
            let bearing = step * position as f64;
            let inside = within(position);
            let far = if inside {
                self.ring + clear
            } else {
                (self.ring - clear).max(self.ring * 0.2)
            };
            points.push(self.centre + Point::towards(bearing) * far);
            if inside != within(position + 1) {
                points.push(self.centre + Point::towards(bearing + step / 2.0) * self.ring);
            }
        }
        closed(&points)
    }
}

/// The smooth closed line through all points (Catmull and Rom).
fn closed(points: &[Point]) -> Curve {
    let at = |place: usize| points[place % points.len()];
    let count = points.len();
    let arc = |place: usize| {
        let [before, from, to, after] = [place + count - 1, place, place + 1, place + 2].map(at);
        [
            from + (to - before) * (1.0 / 6.0),
            to - (after - from) * (1.0 / 6.0),
            to,
        ]
    };
    Curve {
        from: at(0),
        arcs: (0..count).map(arc).collect(),
    }
}

impl Curve {
    /// The point at a fraction of one of its arcs.
    pub(crate) fn at(&self, arc: usize, fraction: f64) -> Point {
        let from = if arc == 0 {
            self.from
        } else {
            self.arcs[arc - 1][2]
        };
        let [one, two, to] = self.arcs[arc];
        let rest = 1.0 - fraction;
        from * (rest * rest * rest)
            + one * (3.0 * rest * rest * fraction)
            + two * (3.0 * rest * fraction * fraction)
            + to * (fraction * fraction * fraction)
    }

    /// Its middle, where something about it is said.
    pub(crate) fn middle(&self) -> Point {
        self.at(
            self.arcs.len() / 2,
            if self.arcs.len() == 1 { 0.5 } else { 0.0 },
        )
    }
}
