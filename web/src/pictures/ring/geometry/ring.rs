//! How large the ring is.
//!
//! The width of the picture gives one limit and its height another. Each limit grows with its side, and nothing that
//! is placed later changes the ring. So a larger picture never has a smaller ring.

use std::f64::consts::{PI, TAU};

use super::{CROWN_TOP, FACE, HALO, Label, Layout, Spot};
use crate::pictures::floor::RIM;
use crate::svg::geometry::{Point, Segment, Size};
use crate::svg::maths;

/// The size in which text is drawn one to one. In a larger picture it grows, so that a projected ring can be read from
/// the last row.
const PLAIN: Size = Size {
    width: 460.0,
    height: 320.0,
};
/// How much of a picture's growth goes into its text.
const GROWTH: f64 = 0.85;
/// The radius of a server as a share of the ring's, and of the distance to its neighbour.
const OF_RING: f64 = 0.25;
const OF_GAP: f64 = 0.25;
/// A server keeps this radius in pixels, unless its crown would then touch a neighbour.
const LEGIBLE: f64 = 15.0;
const OF_GAP_AT_MOST: f64 = 0.3;

/// How many pixels a unit of the picture is, if room allows.
pub(super) fn magnification(pixels: Size) -> f64 {
    growth(pixels.width / PLAIN.width).min(growth(pixels.height / PLAIN.height))
}

fn growth(times: f64) -> f64 {
    maths::pow(times.max(1.0), GROWTH)
}

/// A ring in pixels.
#[derive(Clone, Copy)]
pub(super) struct Ring {
    servers: usize,
    centre: Point,
    radius: f64,
    node: f64,
}

impl Ring {
    /// The largest ring that leaves a margin for the labels and for so many clients.
    pub(super) fn largest(pixels: Size, servers: usize, clients: usize) -> Self {
        // The margin on the left and on the right: in units where there is room, else as a share of the width.
        let (units, share) = match (clients, servers) {
            (0, ..=6) => (92.0, 0.1),
            (0, _) => (92.0, 0.13),
            (1..=3, _) => (120.0, 0.16),
            _ => (150.0, 0.19),
        };
        // On a crowded ring, the highest and the lowest servers have no room beside them.
        let (above, below) = match servers {
            ..=6 => (0.0, 0.0),
            7..=9 => (10.0, 0.0),
            _ => (14.0, 10.0),
        };
        let wide = Self::within(pixels, servers, [units, share, above, below]);
        if clients == 0 || servers > 6 {
            return wide;
        }
        // In a tall picture, the clients of a small ring can stand above and below it.
        let row = if clients > 3 { 60.0 } else { 35.0 };
        let tall = Self::within(pixels, servers, [units, share - 0.05, row, row]);
        if tall.radius > wide.radius {
            tall
        } else {
            wide
        }
    }

    /// The largest ring within these margins.
    fn within(pixels: Size, servers: usize, [units, share, above, below]: [f64; 4]) -> Self {
        let beside = (units * growth(pixels.width / PLAIN.width)).min(share * pixels.width);
        let zoom = growth(pixels.height / PLAIN.height);
        let width = pixels.width - 2.0 * beside;
        let height = pixels.height - (2.0 * RIM + above + below) * zoom;

        let corners = (0..servers).map(|position| Point::towards(bearing(position, servers)));
        let (right, top, bottom) = corners.fold((0.0, 0.0, 0.0), |(right, top, bottom), at| {
            (at.x.max(right), at.y.min(top), at.y.max(bottom))
        });
        let (right, top, bottom) = match servers {
            ..=1 => (0.0, 0.0, 0.0),
            _ => (right, top, bottom),
        };
        let gap = 2.0 * maths::sin(PI / f64::from(servers.max(2) as u32));
        // A pair has no height, and a single server no width either. Their servers get about as large as three would.
        let (of_ring, tallness) = if servers == 2 {
            (0.17, 1.0)
        } else {
            (OF_RING, 1.5)
        };
        let node = |radius: f64| {
            let wanted = (of_ring.min(OF_GAP * gap) * radius).max(LEGIBLE);
            wanted.min(OF_GAP_AT_MOST * gap * radius)
        };
        let fits = |radius: f64| {
            let scale = node(radius) / FACE;
            2.0 * (f64::max(right, 0.8) * radius + HALO * scale) <= width
                && f64::max(bottom - top, tallness) * radius + (CROWN_TOP + HALO) * scale <= height
        };
        let (mut radius, mut step) = (0.0, 4096.0);
        while step > 0.1 {
            if fits(radius + step) {
                radius += step;
            }
            step /= 2.0;
        }
        let node = node(radius);
        let off_centre =
            (top + bottom) * radius + (HALO - CROWN_TOP) * node / FACE + (below - above) * zoom;
        Self {
            servers,
            centre: Point::new(pixels.width / 2.0, (pixels.height - off_centre) / 2.0),
            radius: if servers < 2 { 0.0 } else { radius },
            node,
        }
    }

    /// The servers and their links, in a picture whose unit is `zoom` pixels.
    pub(super) fn layout(self, pixels: Size, zoom: f64) -> Layout {
        let mut layout = Layout::empty(pixels, zoom);
        layout.centre = self.centre * (1.0 / zoom);
        (layout.ring, layout.node) = (self.radius / zoom, self.node / zoom);
        layout.disc = maths::clamp(layout.node * 0.3, 7.5, 9.0);
        for position in 0..self.servers {
            let bearing = bearing(position, self.servers);
            layout.servers.push(Spot {
                at: layout.centre + Point::towards(bearing) * layout.ring,
                bearing,
                label: Label::NONE,
            });
        }
        layout.put_servers();
        // The links to the neighbours enclose all others.
        for (position, spot) in layout.servers.iter().enumerate() {
            let next = layout.servers[(position + 1) % self.servers].at;
            layout.floor.draw(Segment::new(spot.at, next), 4.0, 60.0);
        }
        layout
    }
}

/// S1 stands at the top. Two servers stand side by side.
fn bearing(position: usize, servers: usize) -> f64 {
    let first = if servers == 2 { 0.75 } else { 0.0 };
    TAU * ((first + f64::from(position as u32) / f64::from(servers as u32)) % 1.0)
}
