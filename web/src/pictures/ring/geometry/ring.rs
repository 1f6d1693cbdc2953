//! How large the ring is: as large as the picture allows with what is written beside the servers.

use std::f64::consts::TAU;

use quorumscope_core::view::MAX_MESH;

use super::labels::{Anchor, Label, Words};
use super::{CROWN_TOP, Form, Layout, Spot, TIMER};
use crate::svg::geometry::{Area, Point, Size};
use crate::svg::maths;

/// The size in which text and servers are drawn one to one. In a larger picture they grow with it,
/// so that a projected ring can be read from the last row.
const PLAIN: Size = Size {
    width: 460.0,
    height: 320.0,
};
/// How much of a picture's growth goes into text and servers; the rest into the room between them.
const GROWTH: f64 = 0.85;
/// What is kept free at the edge of the picture.
const RIM: f64 = 3.0;
/// What is kept free between two servers, and what is written beside them.
const APART: f64 = 4.0;
/// The smallest ring.
const LEAST: f64 = 36.0;
/// The radius of a server, at least and at most, and as a share of the ring's and of the distance to
/// its neighbour.
const NODE: (f64, f64) = (15.0, 34.0);
const OF_RING: f64 = 0.25;
const OF_GAP: f64 = 0.27;
/// Roles are left out where they would make the ring smaller than this share of what it could be;
/// long ones, where they would make it smaller than the second.
const FOR_ROLES: f64 = 0.72;
const FOR_ALL: f64 = 0.88;
/// The same for labels that all stand beside their servers, against some that stand below.
const FOR_ORDER: f64 = 0.85;

/// How many pixels a unit of the picture is.
pub(super) fn magnification(pixels: Size) -> f64 {
    let growth = (pixels.width / PLAIN.width).min(pixels.height / PLAIN.height);
    maths::pow(growth.max(1.0), GROWTH)
}

/// The words that are worth their room in a picture of this size.
pub(super) fn words(size: Size, servers: usize) -> Words {
    let [all, few, name] = [Words::All, Words::Few, Words::Name]
        .map(|words| largest(size, servers, words).map_or(0.0, |layout| layout.ring));
    if servers < 2 || all > 0.0 && all >= few.max(name) * FOR_ALL {
        Words::All
    } else if few > 0.0 && few >= name * FOR_ROLES {
        Words::Few
    } else {
        Words::Name
    }
}

/// The largest ring that fits with these words; none if something always covers something else. A
/// somewhat smaller one is better if all labels stand beside their servers there.
pub(super) fn largest(size: Size, servers: usize, words: Words) -> Option<Layout> {
    let mut fitting =
        rings(size, servers, words).filter(|layout| is_inside(layout) && is_clear(layout));
    let largest = fitting.next()?;
    let beside = |layout: &Layout| {
        let mut labels = layout.servers.iter().map(|spot| spot.label.anchor);
        labels.all(|anchor| anchor != Anchor::Middle)
    };
    if beside(&largest) {
        return Some(largest);
    }
    let mut smaller = fitting.take_while(|layout| layout.ring > FOR_ORDER * largest.ring);
    Some(smaller.find(beside).unwrap_or(largest))
}

/// The largest ring that is in the picture, though servers may touch what is beside them.
pub(super) fn crowded(size: Size, servers: usize, words: Words) -> Layout {
    let inside = rings(size, servers, words).find(is_inside);
    inside.unwrap_or_else(|| of_radius(size, servers, words, LEAST))
}

/// Rings of all sizes, the largest first.
fn rings(size: Size, servers: usize, words: Words) -> impl Iterator<Item = Layout> {
    let smaller = |ring: &f64| (*ring > LEAST).then_some(ring * 0.98);
    let radii = std::iter::successors(Some(size.height.min(size.width)), smaller);
    radii.map(move |ring| of_radius(size, servers, words, ring))
}

/// A ring of this radius, as high as it must be for everything on it to be in the middle.
pub(super) fn of_radius(size: Size, servers: usize, words: Words, ring: f64) -> Layout {
    let ring = if servers < 2 { 0.0 } else { ring };
    let node = node_radius(size, servers, ring);
    let mut layout = Layout {
        size,
        centre: Point::new(size.width / 2.0, 0.0),
        ring,
        node,
        disc: maths::clamp(node * 0.3, 7.5, 9.0),
        terse: false,
        servers: Vec::with_capacity(servers),
        clients: Vec::new(),
        form: Form::Ring,
    };
    // Two servers stand side by side in a wide picture, where they can be larger.
    let first = if servers == 2 && size.width > size.height {
        0.75
    } else {
        0.0
    };
    for position in 0..servers {
        let bearing = (TAU * first + TAU * position as f64 / servers as f64) % TAU;
        let at = layout.centre + Point::towards(bearing) * ring;
        let label = if servers > MAX_MESH {
            Label::outside(bearing, node)
        } else {
            Label::beside(at, bearing, node, size.width, words)
        };
        layout.servers.push(Spot { at, bearing, label });
    }
    let areas = || layout.servers.iter().flat_map(|spot| areas(&layout, spot));
    let top = areas().map(|area| area.corner.y).fold(0.0, f64::min);
    let bottom = areas().map(Area::bottom).fold(0.0, f64::max);
    let down = Point::new(0.0, (size.height - top - bottom) / 2.0);
    layout.centre = layout.centre + down;
    for spot in &mut layout.servers {
        spot.at = spot.at + down;
    }
    layout
}

/// The room of a server with its timer and a crown, and that of its label.
pub(super) fn areas(layout: &Layout, spot: &Spot) -> [Area; 2] {
    let (crown, clear) = (CROWN_TOP * layout.scale(), (TIMER + 3.0) * layout.scale());
    let Point { x, y } = spot.at;
    [
        Area::new(x - clear, y - crown, 2.0 * clear, crown + clear),
        spot.label.area(spot.at),
    ]
}

/// Whether everything on the ring is in the picture.
fn is_inside(layout: &Layout) -> bool {
    let picture = Area::new(0.0, 0.0, layout.size.width, layout.size.height).widened(-RIM);
    let mut areas = layout.servers.iter().flat_map(|spot| areas(layout, spot));
    areas.all(|area| area.overlap(picture) + 1.0 > area.size.width * area.size.height)
}

/// Whether nothing on the ring covers anything else.
pub(super) fn is_clear(layout: &Layout) -> bool {
    let all: Vec<_> = layout
        .servers
        .iter()
        .flat_map(|spot| areas(layout, spot))
        .collect();
    let clear = |(position, area): (usize, &Area)| {
        let (rest, area) = (&all[position + 1..], area.widened(APART));
        // A server's own label is as near as it shall be.
        let others = rest.iter().skip(usize::from(position % 2 == 0));
        others.into_iter().all(|other| area.overlap(*other) < 1.0)
    };
    all.iter().enumerate().all(clear)
}

/// Large where there is room, smaller where the ring is crowded.
fn node_radius(size: Size, servers: usize, ring: f64) -> f64 {
    let wanted = if servers < 2 {
        size.width.min(size.height) * 0.16
    } else {
        let gap = 2.0 * ring * maths::sin(TAU / 2.0 / servers as f64);
        (ring * OF_RING).min(gap * OF_GAP)
    };
    maths::clamp(wanted, NODE.0, NODE.1)
}
