//! Where servers stand when their service says so: round a circle of numbers, or in tiers.

use std::f64::consts::{PI, TAU};

use quorumscope_core::ids::Endpoint;
use quorumscope_core::scene::Place as Wish;
use quorumscope_core::sorting::SharedSort;
use quorumscope_core::view::MAX_MESH;

use super::labels::{Anchor, LINE, Label, Words};
use super::{Form, Layout, SMALLEST, Seat, Spot, ring, seats};
use crate::pictures::floor::Thing;
use crate::svg::geometry::{Point, Segment, Size};
use crate::svg::maths;

/// The radius of a server round a circle, at least and at most.
const ON_CIRCLE: (f64, f64) = (5.0, 18.0);
/// The radius of a server in a tier, at least and at most.
const IN_TIER: (f64, f64) = (11.0, 27.0);
/// The room between the circle and the servers round it.
const STALK: f64 = 15.0;
/// The width of a name with its role.
const LABEL: f64 = 66.0;
const RIM: f64 = 7.0;

/// The bearing of a place on the circle.
pub(crate) fn bearing_of(at: u16) -> f64 {
    TAU * f64::from(at) / 65_536.0
}

impl Layout {
    /// Lays out a scene's servers at the places that they ask for.
    pub(crate) fn arranged(pixels: Size, wishes: &[Wish], seats: &[Seat]) -> Self {
        let first = wishes.first().copied().unwrap_or_default();
        if first == Wish::Even && wishes.len() <= MAX_MESH {
            return Self::new(pixels, wishes.len(), seats);
        }
        let pixels = pixels.at_least(SMALLEST);
        let mut layout = Self::empty(pixels, ring::magnification(pixels));
        layout.form = Form::Sparse;
        if matches!(first, Wish::Tier(_)) {
            layout.stack(wishes, seats);
        } else {
            layout.encircle(wishes);
            layout.put_servers();
            let outer = (layout.servers[0].at - layout.centre).length() + layout.node;
            layout.terse = layout.size.width / 2.0 - outer < 74.0 || seats.len() > 6;
            layout.place_clients(seats);
        }
        layout
    }

    /// Whether a service has placed the servers, so that they are no small, even ring.
    pub(crate) fn is_arranged(&self) -> bool {
        crate::FULL && self.form != Form::Ring
    }

    /// The line between the exact places of two servers on a circle of numbers.
    pub(crate) fn chord(&self, a: Endpoint, b: Endpoint) -> Option<Segment> {
        match (&self.form, a, b) {
            (Form::Circle(dots), Endpoint::Server(a), Endpoint::Server(b)) if crate::FULL => Some(
                Segment::new(*dots.get(a.position())?, *dots.get(b.position())?),
            ),
            _ => None,
        }
    }

    fn encircle(&mut self, wishes: &[Wish]) {
        let count = wishes.len() as f64;
        let exact = |(position, wish): (usize, &Wish)| match wish {
            Wish::Circle(at) => bearing_of(*at),
            _ => TAU * position as f64 / count,
        };
        let exact: Vec<_> = wishes.iter().enumerate().map(exact).collect();
        // A narrow picture keeps its corners wide enough for clients.
        let outer = (self.size.height / 2.0 - RIM).min(self.size.width / 2.0 - 3.0 * RIM);
        // Free room on the rim lets servers stand near their places.
        let fill = if wishes.len() > 32 { 0.86 } else { 0.74 };
        self.node = maths::clamp(fill * PI * outer / (count + PI), ON_CIRCLE.0, ON_CIRCLE.1);
        self.disc = maths::clamp(0.5 * self.node, 6.0, 7.5);
        let radius = outer - self.node;
        let gap = ((2.0 * self.node + 1.5) / radius).min(TAU / count);
        let spot = |bearing| Spot {
            at: self.centre + Point::towards(bearing) * radius,
            bearing,
            label: Label::NONE,
        };
        self.servers = spread(&exact, gap).into_iter().map(spot).collect();
        self.ring = radius;
        if wishes[0] != Wish::Even {
            self.ring = radius - self.node - STALK;
            let dot = |bearing: &f64| self.centre + Point::towards(*bearing) * self.ring;
            self.form = Form::Circle(exact.iter().map(dot).collect());
        }
    }

    /// One row for each tier, and one for the clients. A row that is too long wraps.
    fn stack(&mut self, wishes: &[Wish], seats: &[Seat]) {
        let Size { width, height } = self.size;
        let tier = |position: &usize| match wishes[*position] {
            Wish::Tier(tier) => tier,
            _ => 0,
        };
        let mut order: Vec<_> = (0..wishes.len()).collect();
        order.shared_sort_by_key(tier);
        let most = (width / (2.0 * IN_TIER.0 + 8.0)) as usize;
        let tiers = order.chunk_by(|a, b| tier(a) == tier(b));
        let rows: Vec<_> = tiers
            .flat_map(|it| it.chunks(it.len().div_ceil(it.len().div_ceil(most))))
            .collect();
        self.terse = seats.len() as f64 * 100.0 > width || height < 62.0 * (rows.len() + 1) as f64;
        let caption = if self.terse { 0.0 } else { LINE + 3.0 };
        let floor = height - seats::radius(self.terse) - 3.0 - caption - RIM;
        let widest = rows.iter().map(|it| it.len()).max().unwrap_or(1) as f64;
        let room = (0.3 * width / widest).min(0.22 * floor / rows.len() as f64);
        self.node = maths::clamp(room, IN_TIER.0, IN_TIER.1);
        let top = self.node + 2.0 * RIM;
        let pitch = (floor - top) / rows.len() as f64;
        let across = |place: usize, count: usize| {
            let cell = (width / count as f64).min(190.0);
            (
                width / 2.0 + cell * (place as f64 - (count - 1) as f64 / 2.0),
                cell,
            )
        };
        let mut spots = Vec::new();
        for (row, members) in rows.iter().enumerate() {
            for (place, position) in members.iter().enumerate() {
                let (x, cell) = across(place, members.len());
                // Labels stand on the right, so the last one needs more room than half a cell.
                let x = if width / widest >= 120.0 { x - 16.0 } else { x };
                let spot = Spot {
                    at: Point::new(x, top + row as f64 * pitch),
                    bearing: PI,
                    label: self.label_in_tier(x, cell, pitch),
                };
                spots.push((*position, spot));
            }
        }
        spots.shared_sort_by_key(|(position, _)| *position);
        self.servers = spots.into_iter().map(|(_, spot)| spot).collect();
        self.put_servers();
        for (position, spot) in self.servers.iter().enumerate() {
            if spot.label.words != Words::Name {
                let room = spot.label.area(spot.at).into();
                self.floor.put(Thing::Label(position), room);
            }
        }
        for (place, seat) in seats.iter().enumerate() {
            let at = Point::new(across(place, seats.len()).0, floor);
            self.put_client(*seat, at, None);
        }
        self.place_captions(seats);
    }

    /// Beside the server, where no arrow passes. In a crowded row it stands below, or is left out.
    fn label_in_tier(&self, x: f64, cell: f64, pitch: f64) -> Label {
        let clear = self.node + 9.0;
        let room = (cell - self.node).min(self.size.width - x + cell / 2.0 - self.node);
        let is_inside = self.size.width - x >= clear + LABEL - 14.0;
        let (at, anchor) = if room >= clear + LABEL && is_inside {
            (Point::new(clear, -LINE / 2.0), Anchor::Start)
        } else if cell >= LABEL - 10.0 && pitch >= 2.0 * (clear + LINE) + 4.0 {
            (Point::new(0.0, clear + 4.0), Anchor::Middle)
        } else {
            return Label::NONE;
        };
        let (words, width) = (Words::Few, LABEL);
        Label {
            at,
            anchor,
            words,
            width,
        }
    }
}

/// Moves bearings apart until neighbours have this gap. Their order round the circle stays.
fn spread(exact: &[f64], gap: f64) -> Vec<f64> {
    let mut order: Vec<_> = (0..exact.len()).collect();
    order.shared_sort_by(|a, b| exact[*a].total_cmp(&exact[*b]));
    let mut bearings = exact.to_vec();
    for _ in 0..exact.len().pow(2) {
        for (place, one) in order.iter().enumerate() {
            let (next, turn) = order
                .get(place + 1)
                .map_or((order[0], TAU), |it| (*it, 0.0));
            let lack = (gap - (bearings[next] + turn - bearings[*one])).max(0.0);
            bearings[*one] -= lack / 2.0;
            bearings[next] += lack / 2.0;
        }
    }
    bearings
}

#[cfg(test)]
mod tests {
    use quorumscope_core::ids::{ClientId, ServerId};

    use super::*;
    use crate::svg::geometry::Area;

    #[test]
    fn arranged_servers_and_clients_stay_in_the_picture_and_cover_nobody() {
        // Squares crowd at the start of the circle.
        let circle = |count: u16| {
            (0..count)
                .map(|it| Wish::Circle(it * it * 15))
                .collect::<Vec<_>>()
        };
        let tiers = |count: u8| {
            (0..count)
                .map(|it| Wish::Tier(it.min(2)))
                .collect::<Vec<_>>()
        };
        let seat = |position| Seat {
            client: ClientId::from_position(position).unwrap(),
            server: Some(ServerId::new(1)),
            is_file_server: false,
        };
        for wishes in [
            circle(3),
            circle(32),
            circle(64),
            tiers(3),
            tiers(20),
            vec![Wish::Even; 13],
        ] {
            for (width, height) in [(390.0, 300.0), (640.0, 340.0), (1400.0, 800.0)] {
                let layout = Layout::arranged(Size { width, height }, &wishes, &[seat(0), seat(1)]);
                let case = format!("{} of {:?} in {width}", wishes.len(), wishes[0]);
                let servers = layout.servers.iter().map(|it| (it.at, layout.node));
                let all: Vec<_> = servers
                    .chain(layout.clients.iter().map(|it| (it.at, 18.0)))
                    .collect();
                assert_eq!(all.len(), wishes.len() + 2, "{case}");
                for (place, (at, radius)) in all.iter().enumerate() {
                    let area = Area::around(*at, 2.0 * radius, 2.0 * radius);
                    assert!(area.outside(layout.size) < 0.01, "{case}: {place}");
                    for (other, its_radius) in &all[..place] {
                        assert!(
                            (*at - *other).length() >= radius + its_radius,
                            "{case}: {place}"
                        );
                    }
                }
            }
        }
    }

    #[test]
    fn a_server_is_joined_to_its_exact_place_however_far_it_has_to_move() {
        let size = Size {
            width: 400.0,
            height: 300.0,
        };
        let wishes = [16_384, 16_385, 16_386].map(Wish::Circle);
        let layout = Layout::arranged(size, &wishes, &[]);
        let [s1, s3] = [1, 3].map(|it| ServerId::new(it).into());
        let three_o_clock = layout.centre + Point::new(layout.ring, 0.0);
        assert!((layout.chord(s1, s3).unwrap().from - three_o_clock).length() < 0.01);
        assert!(
            layout
                .servers
                .is_sorted_by(|a, b| a.at.y + layout.node < b.at.y)
        );
    }
}
