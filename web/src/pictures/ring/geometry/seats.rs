//! Where clients stand: outside the ring, next to the server that holds their session.
//!
//! Each client in turn takes the best free place round its server: outwards if it can, turned to
//! the side or further out where that is taken. A client without a server waits at the edge.

use std::collections::BTreeMap;
use std::f64::consts::TAU;

use quorumscope_core::ids::{ClientId, Endpoint, ServerId};
use quorumscope_core::view::{ClientView, View};

use super::{Layout, Place, ring};
use crate::svg::geometry::{Area, Point, Segment};
use crate::svg::maths;

/// A client and the server it is connected with or trying.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Seat {
    /// The client to be placed.
    pub(crate) client: ClientId,
    /// Where its session is.
    pub(crate) server: Option<ServerId>,
}

/// Where each client was last seen. One that has lost its server stays there while it looks for
/// another, instead of crossing the stage twice.
#[derive(Default, Debug)]
pub(crate) struct Homes(BTreeMap<ClientId, ServerId>);

impl Homes {
    /// The seats of the clients of `view`.
    pub(crate) fn seats(&mut self, view: &View) -> Vec<Seat> {
        // Next to the file server, a client without a server would leave no room for its upload.
        let far = view
            .file_server
            .as_ref()
            .and(view.servers.last())
            .map(|it| it.id);
        let seat = |client: &ClientView| {
            if let Some(server) = client.server {
                self.0.insert(client.id, server);
            }
            let home = self.0.get(&client.id).copied().or(far);
            Seat {
                client: client.id,
                server: own_side(view, client.id, home).or(home),
            }
        };
        // The file server chooses first and has no server, so it stays in its corner.
        let client = view.file_server.as_ref().map(|it| it.id);
        let corner = client.map(|client| Seat {
            client,
            server: None,
        });
        let others = view.clients.iter().filter(|it| Some(it.id) != client);
        corner.into_iter().chain(others.map(seat)).collect()
    }
}

/// A server that a client can reach, if a partition lies between that server and the client's `home`, or if it has none.
fn own_side(view: &View, client: ClientId, home: Option<ServerId>) -> Option<ServerId> {
    let is_cut = |one: Endpoint, other: ServerId| {
        let mut cuts = view
            .links
            .iter()
            .filter(|link| link.cut_from_a && link.cut_from_b);
        cuts.any(|link| [(link.a, link.b), (link.b, link.a)].contains(&(one, other.into())))
    };
    let mut servers = view.servers.iter().map(|server| server.id);
    let lost = home.or_else(|| servers.clone().find(|id| is_cut(client.into(), *id)));
    let lost = lost.filter(|lost| is_cut(client.into(), *lost))?;
    servers.find(|id| !is_cut(client.into(), *id) && is_cut(lost.into(), *id))
}

/// What a square pixel of overlap costs against a degree of turning away.
const OVERLAP: f64 = 50.0;
/// What standing inside the ring costs, where messages fly.
const INDOORS: f64 = 1.0e4;
/// What a session line across something costs.
const CROSSING: f64 = 160.0;

/// The radius of the session timer round a client.
pub(super) fn radius(terse: bool) -> f64 {
    if terse { 20.0 } else { 24.0 }
}

/// The room a client takes: its box within its timer and, where there is room, its operation.
pub(super) fn area(at: Point, terse: bool) -> Area {
    let outer = radius(terse) + 3.0;
    if terse {
        return Area::around(at, 2.0 * outer, 2.0 * outer);
    }
    Area::new(at.x - 49.0, at.y - outer, 98.0, outer + 46.0)
}

/// The room of the operation under a client.
fn operation(at: Point) -> Area {
    Area::around(at + Point::new(0.0, 36.0), 98.0, 16.0)
}

impl Layout {
    /// How many more characters than usual fit under the client at `at` without touching anything.
    pub(crate) fn spare_letters(&self, at: Point) -> usize {
        let label = |at: Point, letters: usize| {
            Area::around(
                at + Point::new(0.0, 36.0),
                98.0 + 7.0 * letters as f64,
                16.0,
            )
        };
        let fits = |letters: &usize| {
            let own = label(at, *letters);
            let others = self.clients.iter().filter(|it| it.at != at);
            let others = others.flat_map(|it| [area(it.at, false), label(it.at, *letters)]);
            let servers = self.servers.iter().flat_map(|it| ring::areas(self, it));
            own.outside(self.size) < 0.5 && servers.chain(others).all(|it| own.overlap(it) < 0.5)
        };
        [12, 8, 5, 2].into_iter().find(fits).unwrap_or(0)
    }
}

/// Places all clients, in the order of `seats`. Whether they fit.
pub(super) fn place(layout: &mut Layout, seats: &[Seat]) -> bool {
    let mut search = Search::new(layout);
    let mut places = Vec::with_capacity(seats.len());
    let mut fits = true;
    for seat in seats {
        let (cost, at) = match seat.server.and_then(|server| search.layout.spot_of(server)) {
            Some(spot) => search.beside(spot.at, spot.bearing),
            None => search.at_the_edge(),
        };
        fits &= cost < INDOORS;
        search.taken.push(area(at, search.layout.terse));
        places.push(Place {
            client: seat.client,
            at,
        });
    }
    layout.clients = places;
    fits
}

/// Whether the first client of some server stands over a fifth of the ring away from it. Its session line would then
/// pass other servers, and it would seem to be on their side of a partition.
pub(super) fn has_stray(layout: &Layout, seats: &[Seat]) -> bool {
    let is_stray = |(position, (seat, place)): (usize, (&Seat, &Place))| {
        let is_first = seats[..position].iter().all(|it| it.server != seat.server);
        let home = seat.server.and_then(|it| layout.spot_of(it));
        let bearing = (place.at - layout.centre).bearing();
        is_first && home.is_some_and(|it| maths::cos(bearing - it.bearing) < maths::cos(TAU / 5.0))
    };
    layout.servers.len() > 2 && seats.iter().zip(&layout.clients).enumerate().any(is_stray)
}

/// What a place is judged by.
struct Search<'a> {
    layout: &'a Layout,
    taken: Vec<Area>,
    links: Vec<Segment>,
}

impl<'a> Search<'a> {
    fn new(layout: &'a Layout) -> Self {
        let spots = layout.servers.iter();
        let taken = spots.flat_map(|spot| ring::areas(layout, spot)).collect();
        let mut links = Vec::new();
        for (position, a) in layout.servers.iter().enumerate() {
            for b in &layout.servers[position + 1..] {
                links.push(Segment::new(a.at, b.at));
            }
        }
        Self {
            layout,
            taken,
            links,
        }
    }

    /// The best place for a client of the server at `home`, and what is wrong with it.
    fn beside(&self, home: Point, bearing: f64) -> (f64, Point) {
        let near = self.layout.node + radius(self.layout.terse) + 30.0;
        let mut best = (f64::INFINITY, home);
        for ring in 0..16 {
            let distance = near + f64::from(ring) * 14.0;
            for turn in -19..=19 {
                let turned = f64::from(turn) * 8.0;
                let at = home + Point::towards(bearing + turned.to_radians()) * distance;
                let cost = turned.abs() + (distance - near) * 0.7 + self.cost(home, at);
                if cost < best.0 {
                    best = (cost, at);
                }
            }
        }
        if best.0 < INDOORS {
            return best;
        }
        self.anywhere(home, |at| (at - home).length())
    }

    /// The best place for a client without a server: as near to the lower right corner as it gets.
    fn at_the_edge(&self) -> (f64, Point) {
        let corner = Point::new(self.layout.size.width, self.layout.size.height);
        self.anywhere(corner, |at| {
            (corner.x - at.x) * 0.5 + (corner.y - at.y) * 1.5
        })
    }

    /// The cheapest place in the whole picture, and its cost. `far` gives the part of the cost that is due to
    /// distance.
    fn anywhere(&self, home: Point, far: impl Fn(Point) -> f64) -> (f64, Point) {
        const STEP: f64 = 7.0;
        let size = self.layout.size;
        let reach = area(Point::default(), self.layout.terse);
        let columns = ((size.width - reach.size.width) / STEP) as u32;
        let rows = ((size.height - reach.size.height) / STEP) as u32;
        let mut best = (f64::INFINITY, home);
        for (row, column) in (0..=rows).flat_map(|row| (0..=columns).map(move |at| (row, at))) {
            let at = Point::new(
                size.width - reach.right() - f64::from(column) * STEP,
                size.height - reach.bottom() - f64::from(row) * STEP,
            );
            // Most places are worse than the best by their distance alone.
            let distance = far(at);
            if distance >= best.0 {
                continue;
            }
            let cost = distance + self.cost(at, at);
            if cost < best.0 {
                best = (cost, at);
            }
        }
        best
    }

    /// What is wrong with standing at `at`, linked to `home`.
    fn cost(&self, home: Point, at: Point) -> f64 {
        let mine = area(at, self.layout.terse);
        let covered: f64 = self.taken.iter().map(|other| mine.overlap(*other)).sum();
        let clash = covered + mine.outside(self.layout.size);
        let mut cost = clash * OVERLAP;
        if clash > 0.5 {
            cost += INDOORS;
        }
        if (at - self.layout.centre).length() < self.layout.ring {
            cost += INDOORS;
        }
        let crossed = self.links.iter().filter(|link| link.crosses(mine)).count();
        cost += crossed as f64 * INDOORS;
        let session = Segment::new(home, at).shortened(self.layout.node + 12.0, 0.0);
        // Messages fly beside the line: it keeps its distance from what stands there.
        let lane = self.layout.disc;
        let over = self
            .taken
            .iter()
            .filter(|other| session.crosses(other.widened(lane)))
            .count();
        let under = !self.layout.terse && session.crosses(operation(at).widened(lane));
        cost + (over + usize::from(under)) as f64 * CROSSING
    }
}
