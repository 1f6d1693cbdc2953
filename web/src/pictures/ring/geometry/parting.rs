//! The line that parts a group of servers from the others.

use std::f64::consts::TAU;

use quorumscope_core::ids::ServerId;

use super::Layout;
use crate::svg::geometry::Point;
use crate::svg::maths;

/// How far a line keeps from a server's centre at least, in radii of a server.
const CLEAR: f64 = 1.65;
/// How far beyond the ring an open line begins and ends, in radii of a server.
const BEYOND: f64 = 0.6;

/// How far a line keeps from the centre of a client, in pixels.
const AROUND: f64 = 28.0;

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
        self.parting_with(group, &[])
    }

    /// The same line with the group's clients, which stand at `clients`, on the group's side.
    pub(crate) fn parting_with(&self, group: &[ServerId], clients: &[Point]) -> Option<Curve> {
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
            return Some(self.loop_round(&within, clients));
        }
        // The line bends round the smaller side.
        if 2 * count > servers {
            return Some(self.across(first + count, servers - count));
        }
        // The line leaves the ring through the gaps beside the group. It goes on round a client that stands beyond a gap.
        let mut curve = self.across(first, count);
        let (start, end) = (curve.from, curve.arcs[0][2]);
        let astray = clients
            .iter()
            .filter(|client| !within(self.nearest(**client, &|_| true)));
        let farthest = |own: Point, other: Point| {
            let near = astray
                .clone()
                .filter(|client| (**client - own).length() < (**client - other).length());
            near.max_by_key(|client| (**client - own).length() as u32)
                .copied()
        };
        if let Some(client) = farthest(start, end) {
            let [one, two, to] = self.tail(start, client, -1.0);
            curve.arcs.insert(0, [two, one, start]);
            curve.from = to;
        }
        curve
            .arcs
            .extend(farthest(end, start).map(|client| self.tail(end, client, 1.0)));
        Some(curve)
    }

    /// An arc from a gap that passes inside a client and ends beyond it, clockwise if `way` is 1.
    fn tail(&self, gap: Point, client: Point, way: f64) -> [Point; 3] {
        let bearing = (client - self.centre).bearing();
        let (out, along) = (
            Point::towards(bearing),
            Point::towards(bearing + way * TAU / 4.0),
        );
        let beside = client + (along - out) * (1.3 * AROUND);
        [
            (gap + beside) * 0.5,
            beside,
            client + along * (1.3 * AROUND),
        ]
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

    /// The position of the nearest of some servers.
    fn nearest(&self, point: Point, among: &dyn Fn(usize) -> bool) -> usize {
        let distance = |position: &usize| (self.servers[*position].at - point).length() as u32;
        (0..self.servers.len())
            .filter(|position| among(*position))
            .min_by_key(distance)
            .unwrap_or(0)
    }

    /// A closed line that has the servers of the group inside and the others outside.
    fn loop_round(&self, within: &impl Fn(usize) -> bool, clients: &[Point]) -> Curve {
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
            let own = clients
                .iter()
                .filter(|client| inside && self.nearest(**client, within) == position);
            // The line bulges round the server's clients. Their places count along the ring, and outwards.
            let (out, along) = (Point::towards(bearing), Point::towards(bearing + TAU / 4.0));
            let project = |axis: Point, client: &Point| {
                (client.x - self.centre.x) * axis.x + (client.y - self.centre.y) * axis.y
            };
            let reach = |axis: Point, least: f64| {
                own.clone()
                    .map(|client| project(axis, client) + AROUND)
                    .fold(least, f64::max)
            };
            if own.clone().next().is_none() {
                points.push(self.centre + out * far);
            } else {
                let (before, after) = (
                    along * -reach(along * -1.0, clear),
                    along * reach(along, clear),
                );
                let (near, far) = (out * -reach(out * -1.0, -self.ring), out * reach(out, far));
                points.extend(
                    [near + before, far + before, far + after, near + after]
                        .map(|corner| self.centre + corner),
                );
            }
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
