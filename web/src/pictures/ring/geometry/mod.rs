//! Where everything on the stage stands. No other file knows a position.
//!
//! One unit is one CSS pixel in a small picture, and more in a large one, so that text grows with the picture. The ring
//! gets its room first. Then labels, clients and the steps of a path ask the `floor` for theirs.
//!
//! A [`Layout`] depends on the size, the number of servers and where the clients sit, never on what the servers do:
//! nothing moves when a role, a term or a label changes.

mod arranged;
mod labels;
mod overlay;
mod parting;
mod ring;
mod seats;
mod steps;

use std::f64::consts::PI;

use quorumscope_core::ids::{ClientId, Endpoint, ServerId};
use quorumscope_core::view::PathView;

use self::ring::Ring;
use crate::pictures::floor::{Floor, Shape, Thing};

pub(crate) use crate::svg::geometry::{Area, Point, Segment, Size, inside};
pub(crate) use arranged::bearing_of;
pub(crate) use labels::{Anchor, LINE, Label, Words};
pub(crate) use seats::{CAPTION, Homes, Seat};
pub(crate) use steps::{Arrow, BADGE, Route};

/// The radius in which a server is drawn before it is scaled to its place.
pub(crate) const FACE: f64 = 29.0;
/// The radius of the timer round a server, in the same units as [`FACE`].
pub(crate) const TIMER: f64 = 35.0;
/// How far a crown reaches above a server's centre, in the same units as [`FACE`].
const CROWN_TOP: f64 = 54.0;
/// The radius of the selection round a server, in the same units as [`FACE`].
pub(crate) const HALO: f64 = 41.0;
/// The smallest picture that is laid out; anything smaller is scaled down by the browser.
const SMALLEST: Size = Size {
    width: 240.0,
    height: 120.0,
};

/// The plans that are tried: the size of text against the largest, the labels that come before the clients, whether
/// clients are small, and what all that costs. A plan is skipped if an earlier one has cost less in the end.
const PLANS: [(f64, Words, bool, f64); 8] = [
    (1.0, Words::All, false, 0.0),
    (1.0, Words::Few, false, 10.0),
    (1.0, Words::Name, false, 25.0),
    (0.84, Words::Few, false, 35.0),
    (1.0, Words::Name, true, 70.0),
    (0.84, Words::Few, true, 80.0),
    (0.7, Words::Few, false, 80.0),
    (0.7, Words::Name, true, 130.0),
];
/// What a client's place may cost before another plan is worth a try.
const USUAL_DETOUR: f64 = 90.0;
/// The cost of a ring on which no label has its role, or no client its caption.
const WORDLESS: f64 = 260.0;

/// Where a server stands and how it is labelled.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Spot {
    /// The centre.
    pub(crate) at: Point,
    /// The bearing from the ring's centre, in radians clockwise from 12 o'clock.
    pub(crate) bearing: f64,
    /// Its name and role.
    pub(crate) label: Label,
}

/// Where a client stands.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Place {
    /// The client that stands here.
    pub(crate) client: ClientId,
    /// The centre of its box.
    pub(crate) at: Point,
    /// The room for what it asks, if there is any.
    pub(crate) caption: Option<Area>,
}

/// Where everything stands.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Layout {
    /// The picture, in its own units.
    pub(crate) size: Size,
    /// The ring's centre.
    pub(crate) centre: Point,
    /// The ring's radius.
    pub(crate) ring: f64,
    /// A server's radius.
    pub(crate) node: f64,
    /// A message's radius; opposite lanes are far enough apart for two of it.
    pub(crate) disc: f64,
    /// Whether room is scarce: the clients are smaller.
    pub(crate) terse: bool,
    /// The servers, S1 first.
    pub(crate) servers: Vec<Spot>,
    /// The clients, A first.
    pub(crate) clients: Vec<Place>,
    /// What the servers stand on.
    pub(crate) form: Form,
    /// The path that is followed.
    pub(crate) route: Route,
    /// The room that all of them take.
    floor: Floor,
}

/// What the servers stand on.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Form {
    /// A ring with room for every link.
    Ring,
    /// Rows, or a ring of many small servers.
    Sparse,
    /// A circle of numbers, whose radius is [`Layout::ring`]. The servers stand round it, and these are their exact
    /// places on it. Their links begin there.
    Circle(Vec<Point>),
}

/// One way to fill the room round the ring.
#[derive(Clone, Copy, PartialEq)]
struct Plan {
    /// How many pixels a unit is.
    zoom: f64,
    /// The labels that get their room before the clients do.
    words: Words,
    terse: bool,
}

impl Layout {
    /// Lays out `servers` servers and the clients in `seats`, in that order, in a picture of so many
    /// pixels.
    pub(crate) fn new(pixels: Size, servers: usize, seats: &[Seat]) -> Self {
        Self::with_room(pixels, servers, seats, 0)
    }

    /// The same, on a ring that leaves room for so many `clients` in all.
    pub(crate) fn with_room(pixels: Size, servers: usize, seats: &[Seat], clients: usize) -> Self {
        let pixels = pixels.at_least(SMALLEST);
        let ring = Ring::largest(pixels, servers, seats.len().max(clients));
        let most = ring::magnification(pixels);
        let mut best = (f64::INFINITY, ring.layout(pixels, most));
        let mut tried = Vec::new();
        for (shrunk, words, terse, price) in PLANS {
            let zoom = (most * shrunk).max(1.0);
            let plan = Plan { zoom, words, terse };
            if price < best.0 && !tried.contains(&plan) {
                tried.push(plan);
                let mut layout = ring.layout(pixels, zoom);
                let cost = layout.furnish(plan, seats).map(|cost| cost + price);
                if let Some(cost) = cost.filter(|cost| *cost < best.0) {
                    best = (cost, layout);
                }
            }
        }
        // Text gets smaller than usual only if something would be covered otherwise.
        let mut zoom = 1.0;
        while best.0.is_infinite() && zoom > 0.2 {
            zoom *= 0.88;
            let (words, terse) = (Words::Name, true);
            let mut layout = ring.layout(pixels, zoom);
            let cost = layout.furnish(Plan { zoom, words, terse }, seats);
            best = (cost.unwrap_or(f64::INFINITY), layout);
        }
        best.1
    }

    /// A picture with nothing in it.
    fn empty(pixels: Size, zoom: f64) -> Self {
        let size = Size {
            width: pixels.width / zoom,
            height: pixels.height / zoom,
        };
        Self {
            size,
            centre: Point::new(size.width / 2.0, size.height / 2.0),
            ring: 0.0,
            node: 0.0,
            disc: 7.0,
            terse: false,
            servers: Vec::new(),
            clients: Vec::new(),
            form: Form::Ring,
            route: Route::default(),
            floor: Floor::new(size),
        }
    }

    /// Takes the room of the servers. Any of them may come to wear a crown.
    fn put_servers(&mut self) {
        let (clearance, scale) = (self.clearance(), self.scale());
        for (position, spot) in self.servers.iter().enumerate() {
            let disc = Shape::disc(spot.at, clearance);
            self.floor.put(Thing::Server(position), disc);
            if self.form == Form::Ring {
                let middle = spot.at - Point::new(0.0, f64::midpoint(CROWN_TOP, TIMER) * scale);
                let crown = Area::around(middle, 26.0 * scale, (CROWN_TOP - TIMER) * scale);
                self.floor.put(Thing::Crown(position), crown.into());
            }
        }
    }

    /// Places labels and clients. Returns the cost of what is left out or far from its place; none if something has
    /// found no room.
    fn furnish(&mut self, plan: Plan, seats: &[Seat]) -> Option<f64> {
        const FORMS: [Words; 3] = [Words::All, Words::Few, Words::Name];
        self.terse = plan.terse;
        // All names come first, so that no role takes the room of a neighbour's name.
        let has_names = self.place_labels(&FORMS[2..]);
        if plan.words != Words::Name {
            self.place_labels(&FORMS[1..]);
        }
        if plan.words == Words::All {
            self.place_labels(&FORMS);
        }
        let detour = self.place_clients(seats).filter(|_| has_names)?;
        // Now the labels can step off the sessions' lines, and take the room that is left.
        self.place_labels(&FORMS);
        let is_bare = |spot: &&Spot| spot.label.words == Words::Name;
        let bare = self.servers.iter().filter(is_bare).count();
        let mute = self
            .clients
            .iter()
            .filter(|place| place.caption.is_none())
            .count();
        let share = |part: usize, whole: usize| part as f64 / whole.max(1) as f64;
        let left_out = share(bare, self.servers.len()) + share(mute, seats.len());
        Some((detour - USUAL_DETOUR).max(0.0) + WORDLESS * left_out)
    }

    /// Adds a path, if one is followed, and shares the room that is left among the texts. Nothing moves by this.
    pub(crate) fn completed(mut self, path: Option<&PathView>) -> Self {
        if let Some(path) = path.filter(|_| crate::FULL) {
            self.place_path(path);
        }
        // A little at a time, so that neighbours get alike.
        for _ in 0..14 {
            self.widen_labels(8.0);
            self.widen_captions(7.0);
        }
        self
    }

    /// The radius of a server with its timer and the marks on its rim.
    fn clearance(&self) -> f64 {
        (TIMER * self.scale() + 3.5).max((HALO - 1.0) * self.scale())
    }

    /// Whether a shape's centre is among the links between the servers.
    fn is_indoors(&self, shape: Shape) -> bool {
        // The middle of a link between neighbours is nearer to the centre than the servers are.
        let inner = match &self.servers[..] {
            _ if self.is_arranged() => self.ring,
            [one, next, _, ..] => ((one.at + next.at) * 0.5 - self.centre).length(),
            _ => 0.0,
        };
        (shape.centre - self.centre).length() < inner
    }

    /// A server or client as the floor knows it.
    fn thing(&self, endpoint: Endpoint) -> Option<Thing> {
        match endpoint {
            Endpoint::Server(server) => Some(Thing::Server(server.position())),
            Endpoint::Client(client) => {
                let mut places = self.clients.iter();
                let position = places.position(|place| place.client == client);
                position.map(Thing::Client)
            }
        }
    }

    /// How much a server's drawing is scaled.
    pub(crate) fn scale(&self) -> f64 {
        self.node / FACE
    }

    /// The position of a server or client; none if it is not on the stage.
    pub(crate) fn place(&self, endpoint: Endpoint) -> Option<Point> {
        match endpoint {
            Endpoint::Server(server) => self.spot_of(server).map(|spot| spot.at),
            Endpoint::Client(client) => self
                .clients
                .iter()
                .find(|place| place.client == client)
                .map(|place| place.at),
        }
    }

    /// The spot of a server.
    pub(crate) fn spot_of(&self, server: ServerId) -> Option<&Spot> {
        self.servers.get(server.position())
    }

    /// The bearing from one server to another, in radians clockwise from 12 o'clock.
    pub(crate) fn bearing(&self, from: ServerId, to: ServerId) -> Option<f64> {
        let (from, to) = (self.spot_of(from)?.at, self.spot_of(to)?.at);
        Some((to - from).bearing())
    }

    /// The line between two who are linked, from edge to edge.
    pub(crate) fn link(&self, a: Endpoint, b: Endpoint) -> Option<Segment> {
        if let Some(chord) = self.chord(a, b) {
            return Some(chord);
        }
        let whole = Segment::new(self.place(a)?, self.place(b)?);
        Some(whole.shortened(self.border(a), self.border(b)))
    }

    /// The way of a message: beside the link, on the right as the message flies, so that those
    /// that fly the other way have their own lane. It begins and ends outside the timers.
    pub(crate) fn lane(&self, from: Endpoint, to: Endpoint) -> Option<Segment> {
        if let Some(chord) = self.chord(from, to) {
            return Some(chord);
        }
        let whole = Segment::new(self.place(from)?, self.place(to)?);
        let clear = |end| match end {
            // Where the ring is crowded most of the way is still to be seen.
            Endpoint::Server(_) => (TIMER * self.scale() + self.disc).min(0.3 * whole.length()),
            Endpoint::Client(_) => self.border(end),
        };
        let way = whole.shortened(clear(from), clear(to));
        Some(way.shifted(self.disc + 0.5))
    }

    /// The wall that stops messages from `from` to `to`: across their lane, from the middle of the
    /// link outwards, so that two of them make a whole wall.
    pub(crate) fn wall(&self, from: Endpoint, to: Endpoint) -> Option<Segment> {
        let link = self.link(from, to)?;
        let middle = link.at(0.5);
        Some(Segment::new(
            middle,
            middle + link.right() * (2.0 * self.disc + 2.0),
        ))
    }

    /// The centre and the radius of the boundary around a client that reaches no server.
    pub(crate) fn fence(&self, client: ClientId) -> Option<(Point, f64)> {
        Some((self.place(client.into())?, seats::radius(self.terse) + 4.0))
    }

    /// How far from its centre the links of an endpoint end.
    fn border(&self, endpoint: Endpoint) -> f64 {
        match endpoint {
            Endpoint::Server(_) => self.node,
            Endpoint::Client(_) => seats::radius(self.terse) - 4.0,
        }
    }

    /// Whether an area is in the picture, nothing is written there, and no client stands there.
    pub(crate) fn is_free(&self, area: Area) -> bool {
        let is_in_the_way = |thing| !matches!(thing, Thing::Server(_) | Thing::Crown(_));
        let shape = area.into();
        self.floor.holds(&shape) && !self.floor.near(shape, 0.1).any(is_in_the_way)
    }

    /// The server on which something is dropped at `point`.
    pub(crate) fn server_near(&self, point: Point) -> Option<ServerId> {
        let distances = self.servers.iter().map(|spot| (spot.at - point).length());
        let (position, distance) = distances
            .enumerate()
            .min_by(|one, other| one.1.total_cmp(&other.1))?;
        (distance < 2.0 * self.node).then(|| ServerId::from_position(position))
    }

    /// What a lasso caught: the servers whose centre it goes round.
    pub(crate) fn caught(&self, lasso: &[Point]) -> Vec<ServerId> {
        self.servers
            .iter()
            .enumerate()
            .filter(|(_, spot)| inside(lasso, spot.at))
            .map(|(position, _)| ServerId::from_position(position))
            .collect()
    }
}

/// Degrees clockwise of a bearing, from 3 o'clock, as SVG's `rotate` counts them.
pub(crate) fn rotation(bearing: f64) -> f64 {
    (bearing - PI / 2.0).to_degrees()
}

#[cfg(test)]
mod tests;
