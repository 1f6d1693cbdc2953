//! Where everything on the stage stands. No other file knows a position.
//!
//! One unit is one CSS pixel in a small picture, and more in a large one: text and servers grow with
//! the picture, and the ring takes what room there is. A [`Layout`] depends on the size, the number of
//! servers and where the clients sit, never on what the servers do: nothing moves when a role, a
//! term or a label changes.

mod arranged;
mod labels;
mod parting;
mod ring;
mod seats;

use std::f64::consts::PI;

use quorumscope_core::ids::{ClientId, Endpoint, ServerId};

pub(crate) use crate::svg::geometry::{Area, Point, Segment, Size, inside};
pub(crate) use arranged::bearing_of;
pub(crate) use labels::{Anchor, LINE, Label, Words};
pub(crate) use seats::{Homes, Seat};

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
    /// Whether room is scarce: small clients that do not say what they ask.
    pub(crate) terse: bool,
    /// The servers, S1 first.
    pub(crate) servers: Vec<Spot>,
    /// The clients, A first.
    pub(crate) clients: Vec<Place>,
    /// What the servers stand on.
    pub(crate) form: Form,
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

/// How much is shown of what there is; each is tried in turn until the clients fit.
struct Plan {
    /// How many pixels a unit is.
    zoom: f64,
    words: Words,
    terse: bool,
    /// The ring, as a share of the largest that fits.
    share: f64,
}

impl Layout {
    /// Lays out `servers` servers and the clients in `seats`, in that order, in a picture of so many
    /// pixels.
    pub(crate) fn new(pixels: Size, servers: usize, seats: &[Seat]) -> Self {
        let pixels = pixels.at_least(SMALLEST);
        let (mut first_fit, mut last) = (None, None);
        for plan in plans(pixels, servers) {
            let mut layout = plan.ring(pixels, servers);
            let fits = seats::place(&mut layout, seats);
            // A later plan is no cure for a stray client if it drops the servers' roles, or if its labels collide.
            let has_roles = |it: &Self| it.servers.iter().any(|it| it.label.words != Words::Name);
            let is_as_good = first_fit.as_ref().is_none_or(|first| {
                has_roles(&layout) >= has_roles(first) && ring::is_clear(&layout)
            });
            if fits && is_as_good && !seats::has_stray(&layout, seats) {
                return layout;
            }
            if fits && first_fit.is_none() {
                first_fit = Some(layout);
            } else {
                last = Some(layout);
            }
        }
        first_fit
            .or(last)
            .unwrap_or_else(|| ring::crowded(pixels, servers, Words::Name))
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

    /// How far from its centre the links of an endpoint end.
    fn border(&self, endpoint: Endpoint) -> f64 {
        match endpoint {
            Endpoint::Server(_) => self.node,
            Endpoint::Client(_) => seats::radius(self.terse) - 4.0,
        }
    }

    /// Where a note of this size about something at `at` stands: near it, inside the picture, where it
    /// hides the least of the servers and nothing of what it is about.
    pub(crate) fn note(&self, at: Point, size: Size) -> Area {
        const GAP: f64 = 14.0;
        let (across, down) = (size.width / 2.0 + GAP, size.height / 2.0 + GAP);
        let about = Area::around(at, 2.0 * GAP, 2.0 * GAP);
        let cost = |note: &Area| -> f64 {
            let width = 2.0 * TIMER * self.scale();
            let server = |spot: &Spot| note.overlap(Area::around(spot.at, width, width));
            let hidden = self.servers.iter().map(server).sum::<f64>();
            (note.centre() - at).length() + hidden + 1e3 * note.overlap(about)
        };
        let steps = [-2.6, -1.8, -1.0, 0.0, 1.0, 1.8, 2.6];
        steps
            .into_iter()
            .flat_map(|x| steps.map(|y| Point::new(x * across, y * down)))
            .map(|step| Area::around(at + step, size.width, size.height).within(self.size))
            .min_by(|one, other| cost(one).total_cmp(&cost(other)))
            .unwrap_or(Area::around(at, size.width, size.height))
    }

    /// Whether nothing is written there, and no client stands there.
    pub(crate) fn is_free(&self, area: Area) -> bool {
        let labels = self.servers.iter().map(|spot| spot.label.area(spot.at));
        let clients = self
            .clients
            .iter()
            .map(|place| seats::area(place.at, self.terse));
        labels
            .chain(clients)
            .all(|taken| taken.overlap(area) <= 0.0)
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

impl Plan {
    /// The ring with its servers.
    fn ring(&self, pixels: Size, servers: usize) -> Layout {
        let size = Size {
            width: pixels.width / self.zoom,
            height: pixels.height / self.zoom,
        };
        let most = ring::largest(size, servers, self.words)
            .unwrap_or_else(|| ring::crowded(size, servers, self.words));
        let mut layout = if self.share < 1.0 {
            ring::of_radius(size, servers, self.words, most.ring * self.share)
        } else {
            most
        };
        layout.terse = self.terse;
        layout
    }
}

/// What is given up for clients, in the order of its worth: a little of the ring and of the size of
/// everything, then the roles, then what the clients ask.
fn plans(pixels: Size, servers: usize) -> impl Iterator<Item = Plan> {
    let zoom = ring::magnification(pixels);
    let size = Size {
        width: pixels.width / zoom,
        height: pixels.height / zoom,
    };
    let words = ring::words(size, servers);
    let few = if words == Words::All {
        Words::Few
    } else {
        words
    };
    let plan = |zoom, words, terse, share| Plan {
        zoom,
        words,
        terse,
        share,
    };
    let between = f64::midpoint(zoom, 1.0);
    [
        plan(zoom, words, false, 1.0),
        plan(zoom, words, false, 0.85),
        plan(between, words, false, 0.9),
        plan(1.0, few, false, 0.85),
        plan(1.0, Words::Name, false, 0.85),
        plan(1.0, few, true, 1.0),
        plan(1.0, few, true, 0.85),
        plan(1.0, Words::Name, true, 1.0),
        plan(1.0, Words::Name, true, 0.85),
        plan(1.0, Words::Name, true, 0.7),
    ]
    .into_iter()
}

/// Degrees clockwise of a bearing, from 3 o'clock, as SVG's `rotate` counts them.
pub(crate) fn rotation(bearing: f64) -> f64 {
    (bearing - PI / 2.0).to_degrees()
}

#[cfg(test)]
mod tests;
